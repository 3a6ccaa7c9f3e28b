/** The decisions of `crm cluster remove`. */

import { readNodes } from '../../../core/corosync/configuration.ts';
import { parseDocument } from '../../../core/corosync/document.ts';
import { findNodeByName } from '../../../core/model/names.ts';
import type { Past } from '../decision.ts';
import type { Action } from './actions.ts';
import { type Facts, type HostState, listIds, listServices, listUnmanaged, selectStates } from './facts.ts';
import type { ClusterHost } from './operations.ts';
import { applyChange, type Change, checkChange, deleteFromCib } from './reconfigure.ts';
import { hasTried, type Next, pursue, refuseIf, type Situation, waitOrStop } from './steps.ts';
import { restoreNodes, stopUnit } from './units.ts';
import { findLossByStop } from './votes.ts';

export interface RemovalOptions {
  /** Allows to remove this host, and to lose the quorum. */
  readonly isForced: boolean;
}

interface Removal extends RemovalOptions {
  readonly node: ClusterHost;
  /** The new corosync.conf, and the remaining hosts that get it. */
  readonly change: Change;
}

const LEAVE_SECONDS = 60;

/** The host of the node, if it answers and has the files of this cluster. It may have become a part of another one. */
function selectInstalled(facts: Facts, { node, change }: Removal): readonly HostState[] {
  const staying = readNodes(change.document).flatMap(({ addresses }) => [...addresses.values()]);
  return selectStates(facts, [node]).filter(({ configuration }) =>
    readNodes(parseDocument(configuration).document).some(
      ({ addresses }) =>
        staying.length === 0 || [...addresses.values()].some(address => staying.includes(address)),
    ),
  );
}

/** After the removal, the cluster counts all services of the node as stopped, and cannot fence it. */
export function findRemovalObstacle(facts: Facts, removal: Removal): string | undefined {
  const { node, change, isForced } = removal;
  const { name } = node;
  const unmanaged = listIds(listUnmanaged(facts, [node])).join(', ');
  if (unmanaged !== '')
    return `${unmanaged} would continue on ${name}, and then run twice: the cluster stops nothing that is in maintenance, unmanaged or blocked. End that while ${name} is online`;
  if (change.hosts.length === 0) return undefined;
  if (facts.status === undefined)
    return 'the cluster must run on a node that stays: "crm cluster start" starts it';
  const state = findNodeByName(facts.status.nodes, name);
  if (state?.unclean)
    return `the state of ${name} is unknown. If it is off, confirm that first: crm node clearstate ${name}`;
  const hosts = selectInstalled(facts, removal);
  if (hosts.length === 0 && state?.online)
    return `${name} is a running member that this host cannot stop over ssh, so it would be fenced. First type "crm cluster stop" there`;
  const loss = isForced ? undefined : findLossByStop(hosts);
  return loss && `${loss}. Start the other nodes first, or add --force`;
}

export function decideRemoval(now: Situation, removal: Removal): Next {
  const { node, change } = removal;
  const hosts = selectInstalled(now, removal);
  const state = findNodeByName(now.status?.nodes ?? [], node.name);
  const hasLeft = !state?.online && listServices(now, [node]).length === 0;
  const isLast = change.hosts.length === 0;
  // The others need a moment to notice a stop, and to elect a DC.
  const isUnsettled =
    !isLast &&
    now.status !== undefined &&
    (now.status.dc === undefined ||
      (hasTried(now, { kind: 'unit', verb: 'stop', unit: 'corosync' }) && !hasLeft));
  const problem = findRemovalObstacle(now, removal);
  const awaitCluster = () =>
    waitOrStop(
      now,
      'the other nodes',
      LEAVE_SECONDS,
      problem ?? `${node.name} has not left cleanly; see "crm status"`,
    );
  if (isUnsettled) return awaitCluster();
  return (
    refuseIf(problem) ??
    checkChange(
      now,
      change,
      hosts.length > 0 && state !== undefined ? Number(state.id) : hosts[0]?.votes?.ownId,
    ) ??
    stopUnit(now, hosts, 'pacemaker') ??
    stopUnit(now, hosts, 'corosync') ??
    (hasLeft ? undefined : awaitCluster()) ??
    pursue(now, { kind: 'uninstall-node', hosts }) ??
    applyChange(now, change) ??
    deleteFromCib(now, node)
  );
}

export const giveRemovalBack = (
  now: Situation,
  taken: Past<Action>,
  removal: Removal & { readonly first: Facts },
): Next =>
  hasTried(taken, { kind: 'unit', verb: 'stop', unit: 'pacemaker' })
    ? restoreNodes(now, removal.first, selectInstalled(now, removal))
    : undefined;
