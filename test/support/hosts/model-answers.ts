/** The operations that reach the Corosync or the cluster manager of a `ModelCluster`. */

import assert from 'node:assert/strict';
import type { CibEdit } from '../../../src/planning/procedures/setup/operations.ts';
import { type Answer, type ClusterOperation, failCommand } from './fake-operations.ts';
import type { ModelCluster, ModelHost } from './model-cluster.ts';
import { formatCib, formatLinks, formatMonitor } from './model-outputs.ts';

export function answerOnModel(cluster: ModelCluster, host: ModelHost, operation: ClusterOperation): Answer {
  switch (operation.kind) {
    case 'read-links':
      return formatLinks(cluster, host);
    case 'reload-corosync':
      return void cluster.reload();
    case 'read-last-cib':
      return formatCib(cluster);
    default:
      return cluster.online.includes(host)
        ? askManager(cluster, host, operation)
        : failCommand(102, 'not connected');
  }
}

function askManager(cluster: ModelCluster, host: ModelHost, operation: ClusterOperation): Answer {
  switch (operation.kind) {
    case 'read-cib':
      return formatCib(cluster);
    case 'read-status':
      return formatMonitor(cluster);
    case 'read-quorum':
      return `${Number(cluster.countVotes(host).isQuorate)}\n`;
    case 'simulate-end':
      return '<result><actions></actions></result>';
    case 'mark':
      cluster.status.mark = operation.verb === 'delete' ? '' : /<procedure .*?>/s.exec(operation.xml)[0];
      return '';
    case 'set-defaults':
      cluster.cib.hasDefaults = true;
      return '';
    case 'begin-standby':
      for (const [name, id] of cluster.cib.nodes)
        if (operation.nodeIds.includes(String(id))) cluster.status.standby.add(name);
      return '';
    case 'end-standby':
      for (const name of operation.names) cluster.status.standby.delete(name);
      return '';
    case 'delete-node':
      return void deleteNode(cluster, operation.name);
    case 'edit-cib':
      for (const edit of operation.edits) applyEdit(cluster, host, edit);
      return '';
    default:
      return assert.fail(`the model has no answer to ${operation.kind}`);
  }
}

function deleteNode(cluster: ModelCluster, name: string): void {
  if (cluster.host(name).runsShop || cluster.unclean.includes(name))
    cluster.unsafeActions.push(`${name} was deleted, and may run shop`);
  cluster.cib.nodes.delete(name);
  cluster.cib.closed.delete(name);
}

/** The model has no parameters, temporary attributes or holds, and is always idle. */
function applyEdit(cluster: ModelCluster, host: ModelHost, edit: CibEdit): void {
  const { resources } = cluster.cib;
  if (edit.kind === 'property') setProperty(cluster, edit.name, edit.value);
  if (edit.kind === 'status') cluster.status.hasTicket = true;
  if (edit.kind === 'create-disk-device')
    resources.set(edit.id, `<primitive id="${edit.id}" class="stonith" type="fence_sbd"/>`);
  if (edit.kind === 'delete-resource') resources.delete(edit.id);
  if (edit.kind === 'delete-record') cluster.files.delete(`${host.name}:${edit.path}`);
}

function setProperty(cluster: ModelCluster, name: string, value: string | undefined): void {
  if (value === undefined) return void cluster.cib.properties.delete(name);
  cluster.cib.properties.set(name, value);
  if (name.endsWith('watchdog-timeout') && cluster.online.some(({ active }) => !active.has('sbd')))
    cluster.unsafeActions.push('the cluster relies on a watchdog that does not run');
}
