/** A simulated cluster with the service of one row. The daemons, the shell, the tools and the API are the real ones. */

import assert from 'node:assert/strict';
import { sectionOf } from '../../src/core/cib/sections.ts';
import { listLeaves } from '../../src/core/health/copies.ts';
import { getDisplayId } from '../../src/core/report/status/resource-properties.ts';
import type { ClusterStatus } from '../../src/core/status/cluster-status.ts';
import { readClusterStatus } from '../../src/core/status/read-cluster-status.ts';
import type { XmlElement } from '../../src/core/xml/element.ts';
import { formatText } from '../../src/planning/change.ts';
import { readCib } from '../../src/sim/steered-cluster.ts';
import { SimulatedSite } from '../support/hosts/simulated-site.ts';
import { NODE_NAMES, type Row, SURROUNDINGS } from './rows.ts';

const SETTLE_MS = 6000;
const OUTAGE_MS = 25_000;

export const CHANGING_ACTION = /^(?:start|stop|promote|demote|migrate_to)$/;

/** A value that only states the default is no difference. */
const DEFAULT_VALUES =
  /target-role=(?:Started|Promoted)|is-managed=true|(?:maintenance|standby)=(?:false|off)|last-lrm-refresh=\d+/g;

const listStatements = (cib: XmlElement): readonly string[] =>
  formatText(cib)
    .replaceAll('\\\n', '')
    .replace(DEFAULT_VALUES, '')
    .split('\n')
    .map(line => line.replace(/\s+/g, ' ').trim())
    .map(line => line.replace(/ (?:meta|attributes)(?= op |$)/g, ''))
    .filter(Boolean);

export class Site {
  readonly hosts = new SimulatedSite(NODE_NAMES.length);
  readonly cluster = this.hosts.cluster;
  readonly row: Row;
  /** The CIB without the service, and with it. */
  readonly empty: XmlElement;
  readonly first: XmlElement;
  /** The node that served before the commands of a cell, and another one. */
  here = '';
  there = '';

  constructor(row: Row) {
    this.row = row;
    this.cluster.watch({ actionStarted: run => this.#dropIdleStop(run) });

    this.cluster.configure(SURROUNDINGS);
    this.empty = this.readCib();
    this.cluster.configure(row.text);
    this.settle();
    this.first = this.readCib();
  }

  /** A mount first stops its units, which do not run. No plan shows that. */
  #dropIdleStop({ action, service, node }: Record<'action' | 'service' | 'node', string>): void {
    const isIdle = action === 'stop' && !this.cluster.locate(service).includes(node);
    if (isIdle && !this.listActions().some(text => text.startsWith('migrate'))) this.cluster.runs.pop();
  }

  now(): number {
    return Math.floor(this.cluster.node('a').clock());
  }

  readCib(): XmlElement {
    return readCib(this.cluster.node('a')) ?? assert.fail('no CIB');
  }

  readStatus(): ClusterStatus {
    return readClusterStatus({ cib: this.readCib(), now: this.now() });
  }

  settle(): void {
    this.cluster.run(SETTLE_MS);
  }

  replaceConfiguration(cib: XmlElement): void {
    const input = sectionOf(cib, 'configuration');
    const request = { kind: 'cib', operation: 'replace', section: 'configuration', input } as const;
    assert.ok(this.cluster.request(this.cluster.node('a'), request).ok);
  }

  /** The kinds and ids of the objects in which the configuration differs from another one. */
  listDifferences(other: XmlElement): readonly string[] {
    const lines = new Set(listStatements(this.readCib())).symmetricDifference(new Set(listStatements(other)));
    return [...lines].map(line => line.split(' ', 2).join(' '));
  }

  listRunning(node?: string): readonly string[] {
    return this.row.parts.filter(id => this.cluster.locate(id).some(name => name === (node ?? name)));
  }

  /** The actions on the hosts since `cluster.runs` was emptied. */
  listActions(ids?: readonly string[]): readonly string[] {
    return this.cluster.runs
      .filter(({ action, service }) => CHANGING_ACTION.test(action) && (ids?.includes(service) ?? true))
      .map(({ action, service, node }) => `${action} ${service} on ${node}`);
  }

  /** The nodes on which a client is served: by the hosts, or by a status on paper. */
  listServing(status?: ClusterStatus): readonly string[] {
    const { parts, program, shape } = this.row;
    const findRole = (id: string, node: string): string | undefined =>
      status === undefined ? this.cluster.world.truth.roleOn(id, node) : findRoleOnPaper(status, id, node);
    const serves = (id: string, node: string): boolean =>
      id === program && shape.startsWith('primar')
        ? findRole(id, node) === 'promoted'
        : findRole(id, node) !== undefined;
    return NODE_NAMES.filter(node => parts.every(id => serves(id, node)));
  }

  /** The part fails, and so do its starts on all nodes. Then the cause is repaired. */
  breakDown(id: string): void {
    const { world } = this.cluster;
    const healthy = world.agentBehaviour;
    world.agentBehaviour = run => ({
      ...healthy(run),
      startFailureShare: Number(run.service === id),
      failedEffectShare: 0,
    });
    this.cluster.kill(id);
    this.cluster.run(OUTAGE_MS);
    world.agentBehaviour = healthy;
  }
}

const findRoleOnPaper = (status: ClusterStatus, id: string, node: string): string | undefined =>
  status.resources
    .flatMap(listLeaves)
    .filter(leaf => getDisplayId(leaf) === id && !leaf.flags.failed)
    .find(({ activeOn }) => activeOn.some(({ name, online }) => name === node && online))
    ?.role.toLowerCase();
