/** `crm cluster start`, `stop`, `restart`, `enable` and `disable`. */

import { findNodeByName } from '../../core/model/names.ts';
import { formatNeededStop } from '../../core/report/status/retries.ts';
import { awaitsRepeatedStop } from '../../core/status/fenced-failures.ts';
import { describeBlockedShutdown } from '../../planning/procedures/blocked-shutdown.ts';
import {
  describeSilence,
  type Facts,
  hasQuorum,
  isActive,
  isOnline,
  listIds,
  listNames,
  listUnmanaged,
  selectStates,
} from '../../planning/procedures/setup/facts.ts';
import {
  decideServices,
  findDanger,
  findStopObstacle,
  giveServicesBack,
  listApart,
  type Peers,
  precedesOtherStarts,
  type ServiceGoal,
  type Verb,
} from '../../planning/procedures/setup/service-steps.ts';
import { describeUnvoted, listUnvoted } from '../../planning/procedures/setup/units.ts';
import { withRunContext } from '../cib/client.ts';
import { type ClusterHost, selectHosts } from '../hosts/cluster-hosts.ts';
import type { Session } from '../session/session.ts';
import { observeCluster, observeWithRetry } from './observation.ts';
import { probePeers } from './peers.ts';
import { runSetup } from './run-setup.ts';
import { findStartCauses } from './start-causes.ts';

/** Printed for each node afterwards. */
const RESULTS = {
  start: ['started'],
  stop: ['stopped'],
  restart: ['stopped', 'started'],
  enable: ['starts after a boot'],
  disable: ['does not start after a boot'],
} as const;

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
      decide: now => decideServices(now, goal, peers),
      giveBack: (now, taken) => giveServicesBack(now, taken, goal),
    }),
  );
  if (last === undefined) return false;
  const isEarly = precedesOtherStarts(last, goal, peers);
  // A look at a silent host would use up the time in which the other nodes must start.
  const isStart = verb === 'start' || verb === 'restart';
  // A host whose answer about its votes was lost is not known to be apart.
  const apart = isStart ? listApart(selectStates(last, selected).filter(({ votes }) => votes)) : [];
  if (isStart && (!hasQuorum(last) || apart.length > 0))
    await warnOfSeparation(session, last, isEarly ? selected : undefined);
  const ok = reportResults(session, last, goal);
  if (apart.length > 0)
    return session.error(
      `${listNames(selected)} have started, but have not met; "crm cluster health" checks their network`,
    );
  if (isEarly)
    session.info(
      'start the other nodes now: after dc-deadtime, a cluster with quorum fences those that are absent',
    );
  return ok;
}

/** It is no mistake that the other nodes start later. */
async function warnOfSeparation(
  session: Session,
  facts: Facts,
  only?: readonly ClusterHost[],
): Promise<void> {
  for (const { kind, text } of await findStartCauses(session, facts, only))
    if (kind === 'silent') session.info(text);
    else if (kind !== 'stopped') session.warn(text);
}

/** A stopped node cannot write the mark. A node that stops cannot delete it, but the mark ends with the last node. */
async function surveyOthers(
  session: Session,
  goal: ServiceGoal,
): Promise<{ readonly markHosts: readonly ClusterHost[]; readonly peers: Peers }> {
  const { verb, all, selected, first } = goal;
  const others = all.filter(({ name }) => findNodeByName(selected, name) === undefined);
  const peers = others.filter(host => first.status?.dc === undefined || isOnline(first, host));
  const staying = verb === 'stop' || verb === 'restart' ? selectStates(first, others) : first.hosts;
  const needsPeer =
    (verb === 'start' && first.status?.dc === undefined) ||
    !staying.some(host => isActive(host, 'pacemaker'));
  return {
    markHosts: verb === 'stop' && peers.length > 0 ? staying : first.hosts,
    peers: needsPeer ? await probePeers(session, peers, goal) : { quorate: [], mayRun: true },
  };
}

async function confirmStop(session: Session, goal: ServiceGoal): Promise<boolean> {
  const { first, selected, verb, all } = goal;
  const obstacle = findStopObstacle(first, goal);
  if (obstacle !== undefined) return session.error(`${obstacle}; nothing was changed`);
  const { repeated = [], left = [] } = Object.groupBy(listUnmanaged(first, selected), resource =>
    first.status?.options.fencingEnabled &&
    !resource.flags.maintenance &&
    awaitsRepeatedStop(first.status, resource)
      ? 'repeated'
      : 'left',
  );
  for (const { id, activeOn } of repeated)
    session.warn(formatNeededStop({ resource: id, node: activeOn[0]?.name ?? '' }));
  const unmanaged = listIds(left).join(', ');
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
    session.error('not confirmed; nothing was changed ("crm --yes" confirms)')
  );
}

function reportResults(session: Session, last: Facts, { verb, selected, first }: ServiceGoal): boolean {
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
