/**
 * Survivors are peers with quorum but without a majority of the votes: one of two nodes, half of the nodes with a quorum
 * device, or a few `pacemakerd` among hosts that run only Corosync. The absent nodes can form a partition with quorum, too.
 *
 * 1. Survivors start a term as soon as no absent node is awaited (`findAwaitedNodes`), and not before. So the loser of a fencing race
 *    has none, and neither has an outdated node whose `pacemakerd` is the first to start. A cluster's first term also needs a change.
 */

import { memoize } from '../../../base/memoize.ts';
import { addDuration, seconds } from '../../../base/time.ts';
import { updateState } from '../../../base/turn.ts';
import { readClusterOptions } from '../../../cib/cluster-options.ts';
import { FENCING_ORIGIN, findNodeState, isConfirmedManually, isReturning } from '../../../cib/node-state.ts';
import { sectionOf } from '../../../cib/sections.ts';
import { hasMajority } from '../../../cluster/votes.ts';
import type { NodeName } from '../../../model/names.ts';
import { findHistoryElement } from '../../../operation-history/node-history.ts';
import { attribute, walk, type XmlElement } from '../../../xml/element.ts';
import { hostNow } from '../../host-clock.ts';
import type { PendingWrite } from '../state.ts';
import { getAgreed, getCib, isOfClient, log, refusePendingWrites, type Turn } from '../turn.ts';

/** Longest wait of a client's write for a term. Agents also write, within a timeout of 20 s. */
const TERM_PATIENCE = seconds(15);

/** The absent nodes that prevent a term of the survivors. A node can be in both lists. */
interface AwaitedNodes {
  /** They may run services, and return with a status of their own: they restart, or are still to be fenced. */
  readonly active: readonly NodeName[];
  /** Their disks may have confirmed changes that the survivors lack. That can be true of a fenced node, too. */
  readonly unheard: readonly NodeName[];
}

/**
 * `undefined` unless the peers are survivors without an own term. A node that is *off* is not awaited.
 *
 * | an absent node that | is | because | if nothing will fence it |
 * | --- | --- | --- | --- |
 * | has left cleanly or was fenced, and has not begun to return | off | it returns only by a join | off |
 * | is a member whose `pacemakerd` restarts | active | it keeps its status | active |
 * | is lost, or has not returned from a restart in time | active | it keeps its status | off |
 * | was never seen, and is no member | active | after a reboot no node is known; it can be fencing this one | off |
 * | was never seen, and runs only Corosync | unheard | it may have been the last survivor | unheard |
 *
 * Nothing will fence a node if the cluster cannot fence, or if the node was never seen and `startup-fencing` is false. Where the last
 * column changes to "off", the wait would otherwise never end.
 *
 * More nodes are unheard if a member runs only Corosync and the absent nodes have a majority: all but those of the first row, with or
 * without fencing. The fenced ones stay unheard, too, until enough nodes are back, have left cleanly, or are confirmed by an administrator.
 */
function findAwaitedNodes(turn: Turn): AwaitedNodes | undefined {
  const { view } = turn.state;
  if (!view.quorate || view.hasMajority || getAgreed(turn)?.hasOwnTerm) return undefined;

  const cib = getCib(turn);
  const options = readClusterOptions(cib, { now: hostNow(turn.env) });
  const hasWatchdog = Number.parseInt(options.text('fencing-watchdog-timeout') ?? '0', 10) !== 0;
  const resources = sectionOf(cib, 'resources');
  // Without a watchdog or a device, no fencing can succeed, so a wait for it would never end: the last column of the table.
  const isFenceable = options.flag('fencing-enabled') && (hasWatchdog || (resources && hasDevice(resources)));

  const stateOf = (name: NodeName) => findNodeState(cib, name);
  // The DC sets `expected` for each node that has joined, left or been fenced.
  const wasNeverSeen = (name: NodeName) => read(stateOf(name), 'expected') === undefined;
  const absent = view.configuredNodes.map(({ name }) => name).filter(name => !view.peers.includes(name));
  const uncertain = absent.filter(name => !isOff(stateOf(name)));

  const isActive = (name: NodeName) => {
    const isMember = view.members.includes(name);
    if (wasNeverSeen(name)) return !isMember && isFenceable && options.flag('startup-fencing');
    // The host is up and its `pacemakerd` has not left cleanly. It can return with its status, even in a cluster without fencing.
    const isRestarting = isMember && read(stateOf(name), 'crmd') === 'online';
    return isFenceable || isRestarting;
  };
  const active = uncertain.filter(isActive);

  // Hosts that run only Corosync can give quorum to a few outdated peers, while a majority with newer changes is absent.
  // Without such a host, the quorum comes from a setting that lets a minority continue, such as `last_man_standing` or a quorum device
  // with `lms`. There the fencing is enough, or the last node would wait for an administrator after it has fenced the others.
  const hasMemberWithoutDaemon = view.members.length !== view.peers.length;
  if (hasMemberWithoutDaemon && hasMajority(absent, view.configuredNodes)) {
    // A node that has neither left cleanly nor been confirmed may have such changes on its disk, even after its fencing. If these nodes are
    // too few to have confirmed a change alone, only those count that are not known to be off.
    const withOwnDisk = absent.filter(name => !hasHandedOver(stateOf(name)));
    return { active, unheard: hasMajority(withOwnDisk, view.configuredNodes) ? withOwnDisk : uncertain };
  }

  const isUnheard = (name: NodeName) => view.members.includes(name) && wasNeverSeen(name);
  return { active, unheard: uncertain.filter(isUnheard) };
}

/** The reason for which this node requests a term now, if any. A cluster gets its first term only by a change. */
export function findTermRequest(turn: Turn): 'change' | 'fencing' | undefined {
  const awaited = findAwaitedNodes(turn);
  if (awaited === undefined || awaited.active.length + awaited.unheard.length > 0) return undefined;

  if ([...turn.state.pending.values()].some(({ confirmsChange }) => confirmsChange)) return 'change';
  return turn.state.lineage.term > 0 ? 'fencing' : undefined;
}

/**
 * The nodes for which a client's write waits. A cluster that has never had a term is often configured on its first node, so
 * there the write does not wait, and is provisional.
 */
export function listBlockingNodes(turn: Turn): readonly NodeName[] {
  if (turn.state.lineage.term === 0) return [];
  const { active = [], unheard = [] } = findAwaitedNodes(turn) ?? {};
  return [...new Set([...active, ...unheard])];
}

/** Whether an absent node can return with a status that lacks the writes of this agreement. */
export const isStatusContested = (turn: Turn): boolean => (findAwaitedNodes(turn)?.active.length ?? 0) > 0;

/** Answers the writes that have waited too long. They stay applied: one of them may repair the fence device. */
export function refuseOverdueWrites(turn: Turn): void {
  const { pending, termAwaitedUntil: until } = turn.state;
  // A write has a `target` once it is applied here. Daemons get their answer without a term, so that the DC can fence.
  const isWaiting = (write: PendingWrite) => isOfClient(write) && write.target !== undefined;
  // During a round, the CIB by which the absent nodes are judged is not settled.
  const nodes = getAgreed(turn) && [...pending.values()].some(isWaiting) ? listBlockingNodes(turn) : [];

  if (nodes.length === 0) {
    if (until !== undefined) updateState(turn, { termAwaitedUntil: undefined });
    return;
  }

  if (until === undefined) {
    log(turn, 'notice', `a change waits for ${nodes.join(', ')}. ${describeWayOut(nodes)}`);
    updateState(turn, { termAwaitedUntil: addDuration(turn.env.now, TERM_PATIENCE) });
  } else if (until <= turn.env.now) {
    const message = `The change was applied but is not confirmed: it waits for ${nodes.join(', ')}, whose CIB can replace this one. ${describeWayOut(nodes)}`;
    refusePendingWrites(turn, isWaiting, message, { isApplied: true });
    updateState(turn, { termAwaitedUntil: undefined });
  }
}

const describeWayOut = (nodes: readonly NodeName[]): string =>
  `Start Pacemaker there, or, if that host is off, run: ${nodes.map(name => `stonith_admin --confirm ${name}`).join('; ')}`;

const read = (state: XmlElement | undefined, name: string): string | undefined =>
  state && attribute(state, name);

/** The DC records a fenced node like one that it has ordered to exit. */
const isOff = (state: XmlElement | undefined): boolean =>
  state !== undefined && attribute(state, 'expected') === 'down' && !isReturning(state);

/** Only a node that has left cleanly keeps its history. */
const hasKeptHistory = (state: XmlElement | undefined): boolean =>
  findHistoryElement(state) !== undefined && read(state, 'crm-debug-origin') !== FENCING_ORIGIN;

const hasHandedOver = (state: XmlElement | undefined): boolean =>
  isOff(state) && (hasKeptHistory(state) || isConfirmedManually(state));

const hasDevice = memoize((resources: XmlElement): boolean =>
  [...walk(resources)].some(resource => attribute(resource, 'class') === 'stonith'),
);
