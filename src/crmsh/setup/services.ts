/** `crm cluster start`, `stop`, `restart`, `enable` and `disable`. */

import { parseDocument } from '../../core/corosync/document.ts';
import { readCorosyncTimes } from '../../core/corosync/times.ts';
import { findNodeByName } from '../../core/model/names.ts';
import { describeBlockedShutdown } from '../../planning/procedures/blocked-shutdown.ts';
import { waitAtMost } from '../../planning/procedures/decision.ts';
import { type ClusterHost, selectHosts } from '../hosts/cluster-hosts.ts';
import { withRunContext } from '../procedures/client.ts';
import type { Session } from '../shell/session.ts';
import { type Peers, probePeers } from './marks.ts';
import {
  describeSilence,
  type Facts,
  hasQuorum,
  isActive,
  isOnline,
  isStopped,
  listIds,
  listNames,
  listUnmanaged,
  observeCluster,
  observeWithRetry,
  selectStates,
} from './observation.ts';
import { findStartCauses } from './start-causes.ts';
import { hasTried, type Next, pursue, refuseIf, runSetup, type Situation } from './steps.ts';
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

/** Printed for each node afterwards. */
const RESULTS = {
  start: ['started'],
  stop: ['stopped'],
  restart: ['stopped', 'started'],
  enable: ['starts after a boot'],
  disable: ['does not start after a boot'],
} as const;

const QUORUM_MS = 20_000;

type Verb = keyof typeof RESULTS;

interface Goal {
  readonly verb: Verb;
  readonly all: readonly ClusterHost[];
  readonly selected: readonly ClusterHost[];
  readonly first: Facts;
}

/** Controls the cluster's services on the given nodes, on all with `--all`, and otherwise on this host. */
export async function controlServices(
  session: Session,
  verb: Verb,
  words: readonly string[],
): Promise<boolean> {
  const names = words.filter(word => word !== '--all');
  const all = session.accept(await selectHosts(session, []));
  const named = all && names.length > 0 ? session.accept(await selectHosts(session, names)) : all;
  if (all === undefined || named === undefined) return false;
  const selected = words.length === 0 ? all.filter(({ host }) => host === undefined) : named;
  if (selected.length === 0)
    return session.error('this host is not in corosync.conf; name the nodes or use --all');
  const bystanders = all.filter(
    ({ name, host }) => host === undefined && findNodeByName(selected, name) === undefined,
  );
  const observe = verb === 'stop' ? observeWithRetry : observeCluster;
  const first = await observe(session, [...bystanders, ...selected]);
  const goal = { verb, all, selected, first };
  const isStop = verb === 'stop' || verb === 'restart';
  if (isStop && !(await confirmStop(session, goal))) return false;
  const { markHosts, peers } = await surveyOthers(session, goal);
  const last = await withRunContext(session, context =>
    runSetup(session, context, {
      command: ['crm cluster', verb, ...(words.length > 0 ? words : [listNames(selected)])].join(' '),
      first,
      markHosts,
      markPeers: peers.quorate,
      decide: now => decide(now, goal, peers),
      giveBack: now => (verb === 'restart' ? restoreNodes(now, first, selected) : undefined),
    }),
  );
  if (last === undefined) return false;
  if ((verb === 'start' || verb === 'restart') && !hasQuorum(last)) await warnOfSeparation(session, last);
  return reportResults(session, last, goal);
}

/** It is no mistake that the other nodes start later. */
async function warnOfSeparation(session: Session, facts: Facts): Promise<void> {
  for (const { kind, text } of await findStartCauses(session, facts))
    if (kind === 'silent') session.info(text);
    else if (kind !== 'stopped') session.warn(text);
}

/** A stopped node cannot write the mark. A node that stops cannot delete it, but the mark ends with the last node. */
async function surveyOthers(
  session: Session,
  { verb, all, selected, first }: Goal,
): Promise<{ readonly markHosts: readonly ClusterHost[]; readonly peers: Peers }> {
  const others = all.filter(({ name }) => findNodeByName(selected, name) === undefined);
  const peers = others.filter(host => first.status?.dc === undefined || isOnline(first, host));
  const staying = verb === 'stop' || verb === 'restart' ? selectStates(first, others) : first.hosts;
  const needsPeer = !staying.some(host => isActive(host, 'pacemaker'));
  return {
    markHosts: verb === 'stop' && peers.length > 0 ? staying : first.hosts,
    peers: needsPeer ? await probePeers(session, peers) : { quorate: [], mayRun: true },
  };
}

function decide(now: Situation, goal: Goal, peers: Peers): Next {
  const { verb } = goal;
  if (verb === 'enable' || verb === 'disable') return decideBoot(now, verb, goal);
  if (verb === 'stop') return decideStop(now, goal);
  return (
    (verb === 'start' || hasTried(now, START) ? undefined : decideStop(now, goal)) ??
    decideStart(now, goal, peers)
  );
}

/** The client of the quorum device would start Corosync, too. */
function decideBoot(now: Situation, verb: 'enable' | 'disable', { selected }: Goal): Next {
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
function decideStop(now: Situation, goal: Goal): Next {
  const next = stopUnit(now, goal.selected, 'pacemaker') ?? stopUnit(now, goal.selected, 'corosync');
  const isConfirmed = findDanger(goal.first, goal) !== undefined;
  return (
    next && (refuseIf(findObstacle(now, goal)) ?? refuseIf(!isConfirmed && findDanger(now, goal)) ?? next)
  );
}

/** The first nodes of a cluster have started even though they have no quorum yet. */
function decideStart(now: Situation, goal: Goal, peers: Peers): Next {
  const { all, selected, first, verb } = goal;
  const hosts = selectStates(now, selected);
  const rejoins = verb === 'restart' && hasQuorum(first) && findDanger(first, goal) === undefined;
  const expectsQuorum = hasQuorum(now) || rejoins || peers.quorate.length > 0 || hosts.length === all.length;
  const broken = listUnvoted(hosts).filter(host => !isActive(host, 'corosync-qdevice'));
  return (
    startNodes(now, hosts) ??
    (expectsQuorum ? awaitOnline(now, hosts) : awaitQuorum(now, goal, peers)) ??
    refuseIf(broken.length > 0 && describeUnvoted(broken)) ??
    awaitVotes(now, hosts)
  );
}

/** Corosync's links come up after a part of the token time. Until then, a started node is alone beside running ones. */
function awaitQuorum(now: Situation, { all, selected }: Goal, { mayRun }: Peers): Next {
  const hosts = selectStates(now, selected);
  const { tokenMs, consensusMs } = readCorosyncTimes(parseDocument(hosts[0]?.configuration ?? '').document);
  const ringMs = tokenMs + consensusMs;
  if (2 * hosts.length > all.length) return waitAtMost(now, 'the quorum', Math.max(ringMs, QUORUM_MS));
  return mayRun ? waitAtMost(now, 'the quorum', ringMs) : undefined;
}

function findObstacle(facts: Facts, { selected, first }: Goal): string | undefined {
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
function findDanger(facts: Facts, goal: Goal): string | undefined {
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
function stopsLastNodes(facts: Facts, { selected, first }: Goal): boolean {
  const haveStopped = selectStates(facts, selected).every(host => isStopped(host, 'pacemaker'));
  return areAllMembers(facts, selected) && (areAllMembers(first, selected) || haveStopped);
}

async function confirmStop(session: Session, goal: Goal): Promise<boolean> {
  const { first, selected, verb, all } = goal;
  const obstacle = findObstacle(first, goal);
  if (obstacle !== undefined) return session.error(`${obstacle}; nothing was changed`);
  const unmanaged = listIds(listUnmanaged(first, selected)).join(', ');
  const waits =
    first.status === undefined
      ? []
      : describeBlockedShutdown(
          first.status,
          selected.map(({ name }) => name),
        );
  if (unmanaged !== '' && verb === 'stop')
    session.warn(
      `the cluster does not stop ${unmanaged}. Start ${selected.length < all.length ? listNames(selected) : 'all nodes'} again before the maintenance ends, or a service can run twice`,
    );
  const danger = findDanger(first, goal);
  for (const text of [...waits, danger ?? []].flat()) session.warn(text);
  // The wait ends when a colleague lifts its cause, so a script continues.
  if (
    danger === undefined &&
    (waits.length === 0 || !session.io.isTerminal || session.promptUser === undefined)
  )
    return true;
  return (
    (await session.confirm('Stop anyway')) ||
    session.error('not confirmed; nothing was changed ("crm --force" confirms)')
  );
}

function reportResults(session: Session, last: Facts, { verb, selected, first }: Goal): boolean {
  const hosts = selectStates(last, selected);
  for (const result of RESULTS[verb])
    for (const { name } of hosts) session.info(`${name}: the cluster ${result}`);
  if (verb === 'start' || verb === 'restart') {
    if (listUnvoted(hosts).length > 0) session.warn(describeUnvoted(listUnvoted(hosts)));
    if (!hasQuorum(last)) session.info('the cluster has no quorum yet');
  }
  let ok = true;
  for (const host of first.silentHosts.filter(({ name }) => findNodeByName(selected, name))) {
    const node = findNodeByName(first.status?.nodes ?? [], host.name);
    if (verb === 'stop' && node?.online === false && !node.unclean)
      session.warn(`${describeSilence(host)}. It has left the cluster before`);
    else ok = session.error(`${describeSilence(host)}. When it is back: crm cluster ${verb} ${host.name}`);
  }
  return ok;
}
