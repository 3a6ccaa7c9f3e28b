/** The decisions of `crm cluster start`, `stop`, `restart`, `enable` and `disable`. */

import { parseDocument } from '../../../core/corosync/document.ts';
import { readCorosyncTimes } from '../../../core/corosync/times.ts';
import { findNodeByName } from '../../../core/model/names.ts';
import type { NodeStatus } from '../../../core/status/cluster-status.ts';
import { act, type Past, waitAtMost } from '../decision.ts';
import type { Action } from './actions.ts';
import {
  describeSilence,
  type Facts,
  type HostState,
  hasQuorum,
  isActive,
  isOnline,
  isStopped,
  listNames,
  listServices,
  listUnmanaged,
  selectStates,
} from './facts.ts';
import type { ClusterHost } from './operations.ts';
import { hasTried, type Next, performOnce, pursue, refuseIf, type Situation } from './steps.ts';
import {
  awaitOnline,
  awaitVotes,
  describeUnvoted,
  listUnits,
  listUnvoted,
  restoreNodes,
  START,
  startNodes,
  stopUnit,
} from './units.ts';
import { findLossByStop } from './votes.ts';

export interface Peers {
  /** The hosts that answer, and run a node with quorum. */
  readonly quorate: readonly ClusterHost[];
  /** Whether a host runs a node, or does not answer. */
  readonly mayRun: boolean;
  /** The hosts that are not seen to run a node. Only while no peer has a DC. */
  readonly missing?: Readonly<Record<'stopped' | 'silent', readonly ClusterHost[]>>;
}

const QUORUM_MS = 20_000;

export type Verb = 'start' | 'stop' | 'restart' | 'enable' | 'disable';

export interface ServiceGoal {
  readonly verb: Verb;
  readonly all: readonly ClusterHost[];
  readonly selected: readonly ClusterHost[];
  readonly first: Facts;
}

export function decideServices(now: Situation, goal: ServiceGoal, peers: Peers): Next {
  const { verb } = goal;
  if (verb === 'enable' || verb === 'disable') return decideBoot(now, verb, goal);
  if (verb === 'stop') return decideStop(now, goal);
  return (
    (verb === 'start' || hasTried(now, START) ? undefined : decideStop(now, goal)) ??
    decideStart(now, goal, peers)
  );
}

/** The client of the quorum device would start Corosync, too. */
function decideBoot(now: Situation, verb: 'enable' | 'disable', { selected }: ServiceGoal): Next {
  const steps = (['corosync', 'pacemaker', 'corosync-qdevice'] as const).map(unit => {
    const hosts = selectStates(now, selected).filter(host =>
      host.enabledUnits.includes(unit)
        ? verb === 'disable'
        : verb === 'enable' && listUnits(host).includes(unit),
    );
    return pursue(now, { kind: 'unit', verb, unit, hosts });
  });
  return steps.find(step => step !== undefined);
}

/** All nodes stop their services before the first one leaves Corosync. Otherwise the last nodes would lose the quorum. */
function decideStop(now: Situation, goal: ServiceGoal): Next {
  const next =
    beginStandby(now, goal) ??
    stopUnit(now, goal.selected, 'pacemaker') ??
    stopUnit(now, goal.selected, 'corosync');
  const isConfirmed = findDanger(goal.first, goal) !== undefined;
  return (
    next && (refuseIf(findStopObstacle(now, goal)) ?? refuseIf(!isConfirmed && findDanger(now, goal)) ?? next)
  );
}

/**
 * The stops reach the hosts one after the other. Meanwhile the cluster would start the services of the first node on another one,
 * which stops next, and may lack their files. A failure of this step must not prevent the stop, as before a power cut.
 */
function beginStandby(now: Situation, { selected }: ServiceGoal): Next {
  const nodes = listAvailableNodes(now);
  const hosts = selectStates(now, selected).filter(host => isActive(host, 'pacemaker') && hasQuorum(host));
  const canMove = nodes.length > 1 && listServices(now).length > 0;
  const areAllSelected = nodes.every(({ name }) => findNodeByName(selected, name) !== undefined);
  if (!canMove || !areAllSelected || !areAllMembers(now, selected) || now.attempts.length > 0)
    return undefined;

  const action = {
    kind: 'begin-standby',
    nodeIds: nodes.map(({ id }) => id),
    hosts: hosts.slice(0, 1),
  } as const;
  return { ...act(action), mayFail: true };
}

const listAvailableNodes = ({ status }: Facts): readonly NodeStatus[] =>
  (status?.nodes ?? []).filter(({ kind, online, standby }) => kind === 'cluster' && online && !standby);

/** After a failure, the nodes that still run must not stay in the standby of the stop. */
export function giveServicesBack(
  now: Situation,
  taken: Past<Action>,
  { verb, first, selected }: ServiceGoal,
): Next {
  const attempt = taken.attempts.find(({ action }) => action.kind === 'begin-standby')?.action;
  const nodeIds = attempt?.kind === 'begin-standby' ? attempt.nodeIds : [];
  const names = (now.status?.nodes ?? [])
    .filter(({ id, online, standby }) => nodeIds.includes(id) && online && standby)
    .map(({ name }) => name);
  const hosts = now.hosts.filter(host => isActive(host, 'pacemaker')).slice(0, 1);

  return (
    (names.length > 0 ? performOnce(now, { kind: 'end-standby', names, hosts }) : undefined) ??
    (verb === 'restart' ? restoreNodes(now, first, selected) : undefined)
  );
}

/** The first nodes of a cluster have started even though they have no quorum yet. */
function decideStart(now: Situation, goal: ServiceGoal, peers: Peers): Next {
  const { all, selected, first, verb } = goal;
  const hosts = selectStates(now, selected);
  const rejoins = verb === 'restart' && hasQuorum(first) && findDanger(first, goal) === undefined;
  const expectsQuorum = hasQuorum(now) || rejoins || peers.quorate.length > 0 || hosts.length === all.length;
  const broken = listUnvoted(hosts).filter(host => !isActive(host, 'corosync-qdevice'));
  const refusal = refuseIf(broken.length > 0 && describeUnvoted(broken));
  if (precedesOtherStarts(now, goal, peers))
    return startNodes(now, hosts) ?? awaitMeeting(now, hosts) ?? awaitLinks(now, peers) ?? refusal;
  return (
    startNodes(now, hosts) ??
    (expectsQuorum ? awaitOnline(now, hosts) : awaitQuorum(now, goal, peers)) ??
    awaitMeeting(now, hosts) ??
    refusal ??
    awaitVotes(now, hosts)
  );
}

/**
 * Whether a script may have to start further hosts after this command. The first nodes wait `dc-deadtime` for the others,
 * then elect a DC, which fences the absent ones. No node is online before that election, so a wait would cause that fencing.
 */
export function precedesOtherStarts(
  { status, votes }: Facts,
  { verb, all, selected }: ServiceGoal,
  { missing }: Peers,
): boolean {
  // With a DC, the time for the other hosts is over.
  if (verb !== 'start' || missing === undefined || status?.dc !== undefined) return false;
  if (missing.stopped.length > 0) return true;
  // A command for several hosts has ssh, so a silent host is off. Otherwise only Corosync shows that all have started.
  return selected.length === 1 && missing.silent.length > 0 && votes?.members.size !== all.length;
}

/** The links of Corosync come up within the token time. If no peer answers, only they can show a running cluster. */
function awaitLinks(now: Situation, { missing }: Peers): Next {
  const { tokenMs, nodeCount } = readTimes(now);
  const isAlone = missing?.silent.length === nodeCount - 1 && (now.votes?.members.size ?? 1) === 1;
  return isAlone ? waitAtMost(now, 'the other nodes', tokenMs) : undefined;
}

/** Until the started hosts have one membership, the next command, such as the confirmation of a fencing, reaches only one of them. */
function awaitMeeting(now: Situation, hosts: readonly HostState[]): Next {
  const { tokenMs, consensusMs } = readTimes(now);
  return listApart(hosts).length === 0
    ? undefined
    : waitAtMost(now, 'the started nodes to meet', Math.max(tokenMs + consensusMs, QUORUM_MS));
}

/** The hosts whose membership is not seen to have all the others. */
export const listApart = (hosts: readonly HostState[]): readonly HostState[] =>
  hosts.filter(host =>
    hosts.some(other => other !== host && !(other.votes && host.votes?.members.has(other.votes.ownId))),
  );

const readTimes = ({ hosts }: Facts): ReturnType<typeof readCorosyncTimes> =>
  readCorosyncTimes(parseDocument(hosts[0]?.configuration ?? '').document);

/** Corosync's links come up after a part of the token time. Until then, a started node is alone beside running ones. */
function awaitQuorum(now: Situation, { all, selected }: ServiceGoal, { mayRun }: Peers): Next {
  const hosts = selectStates(now, selected);
  const { tokenMs, consensusMs } = readTimes(now);
  const ringMs = tokenMs + consensusMs;
  if (2 * hosts.length > all.length) return waitAtMost(now, 'the quorum', Math.max(ringMs, QUORUM_MS));
  return mayRun ? waitAtMost(now, 'the quorum', ringMs) : undefined;
}

export function findStopObstacle(facts: Facts, { selected, first }: ServiceGoal): string | undefined {
  const member = first.silentHosts.find(host => findNodeByName(selected, host.name) && isOnline(facts, host));
  if (member !== undefined)
    return `${describeSilence(member)}. It is a running member: type the command there, or name the other nodes`;
  const isHeld = (host: ClusterHost): boolean =>
    facts.status?.options.maintenanceMode ||
    listUnmanaged(facts, [host]).some(({ agent }) => agent?.type === 'controld');
  const held = selectStates(facts, selected).filter(host => host.hasDlm && isHeld(host));
  return held.length === 0
    ? undefined
    : `DLM would continue on ${listNames(held)} without Corosync, which ends in a fencing: end the maintenance first`;
}

/** A loss of all services that the administrator may not expect. */
export function findDanger(facts: Facts, goal: ServiceGoal): string | undefined {
  const { verb, all, selected } = goal;
  const hosts = selectStates(facts, selected);
  const loss =
    selected.length < all.length && !stopsLastNodes(facts, goal) ? findLossByStop(hosts) : undefined;
  if (loss !== undefined || verb === 'stop' || !hasQuorum(facts)) return loss;
  // A restart of all running nodes deletes the record that the others have left cleanly.
  const absent = all.filter(({ name }) => findNodeByName(hosts, name) === undefined);
  return areAllMembers(facts, selected) && absent.length > 0
    ? `after the restart, no service would start until ${listNames(absent)} has joined or is fenced`
    : undefined;
}

const areAllMembers = (facts: Facts, hosts: readonly ClusterHost[]): boolean =>
  selectStates(facts, hosts).filter(hasQuorum).length === facts.votes?.members.size;

/** Then no other node loses the quorum. If the others have left since the begin, the caller may still count on them. */
function stopsLastNodes(facts: Facts, { selected, first }: ServiceGoal): boolean {
  const haveStopped = selectStates(facts, selected).every(host => isStopped(host, 'pacemaker'));
  return areAllMembers(facts, selected) && (areAllMembers(first, selected) || haveStopped);
}
