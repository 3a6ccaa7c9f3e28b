/** `crm cluster remove`: takes nodes out of the cluster. */

import { readNodes, removeNode } from '../../core/corosync/configuration.ts';
import { formatDocument, parseDocument } from '../../core/corosync/document.ts';
import { findNodeByName } from '../../core/model/names.ts';
import { splitDestination } from '../../system/ssh/logins.ts';
import { checkCorosyncConfiguration } from '../hosts/check-corosync.ts';
import {
  type ClusterHost,
  findClusterHosts,
  findNodePosition,
  readCorosyncConfiguration,
} from '../hosts/cluster-hosts.ts';
import type { Session } from '../shell/session.ts';
import { withConfigurationLock } from './configuration-lock.ts';
import {
  describeSilence,
  type Facts,
  type HostState,
  listIds,
  listServices,
  listUnmanaged,
  observeWithRetry,
  selectStates,
} from './observation.ts';
import { applyChange, type Change, checkChange, deleteFromCib, warnOfTwoVotes } from './reconfigure.ts';
import { hasTried, type Next, pursue, refuseIf, runSetup, type Situation, waitOrStop } from './steps.ts';
import { restoreNodes, stopUnit } from './units.ts';
import { findLossByStop } from './votes.ts';

interface Options {
  /** Allows to remove this host, and to lose the quorum. */
  readonly isForced: boolean;
}

interface Removal extends Options {
  readonly node: ClusterHost;
  /** Of the nodes that stay. */
  readonly change: Change;
}

const LEAVE_SECONDS = 60;

export async function removeNodes(
  session: Session,
  names: readonly string[],
  options: Options,
): Promise<boolean> {
  for (const name of names) if (!(await removeOneNode(session, name, options))) return false;
  return true;
}

async function removeOneNode(session: Session, word: string, { isForced }: Options): Promise<boolean> {
  const document = session.accept(await readCorosyncConfiguration(session));
  if (document === undefined) return false;
  const nodes = readNodes(document);
  const hosts = await findClusterHosts(session, nodes);
  const { user, host: name } = splitDestination(word);
  const position = findNodePosition(nodes, hosts, name);
  const listed = hosts[position];
  const others = hosts.filter(host => host !== listed);
  if (listed !== undefined && listed.host === undefined && !isForced)
    return session.error(
      `${listed.name} is this host; to remove it${others.length === 0 ? ' and the cluster' : ''}, add --force`,
    );
  const target = listed?.host !== undefined && user !== undefined ? { ...listed, host: word } : listed;
  const outsider = others.length > 0 ? target?.name : undefined;
  const first = await observeWithRetry(session, [...others, ...(target ? [target] : [])], outsider);
  // An interrupted removal has left the node in the CIB.
  const node =
    target ?? findNodeByName(first.status?.nodes.filter(({ kind }) => kind === 'cluster') ?? [], name);
  if (node === undefined)
    return session.error(`the cluster has no node ${name}; "crm node remove-remote" removes a remote node`);
  const silent = first.silentHosts.find(host => host.name !== node.name);
  if (silent !== undefined || first.hosts.length === 0)
    return session.error(`${first.silentHosts.map(describeSilence).join('; ')}; nothing was changed`);
  const change = {
    hosts: selectStates(first, others),
    document: listed ? removeNode(document, position) : document,
  };
  const removal = { node, change, isForced };
  const obstacle = findObstacle(first, removal);
  if (obstacle !== undefined) return session.error(`${obstacle}; nothing was changed`);
  if (!(await checkCorosyncConfiguration(session, others, formatDocument(change.document)))) return false;
  warnOfTwoVotes(session, first, change);
  if (!(await session.confirm(`Stop all services on ${node.name} and remove it from the cluster`)))
    return session.error('not confirmed; nothing was changed (-y confirms)');
  return withConfigurationLock(session, first.hosts, async context => {
    const last = await runSetup(session, context, {
      command: `crm cluster remove ${node.name}`,
      first,
      outsider,
      decide: now => decideRemoval(now, removal),
      giveBack: (now, taken) =>
        hasTried(taken, { kind: 'unit', verb: 'stop', unit: 'pacemaker' })
          ? restoreNodes(now, first, selectInstalled(now, removal))
          : undefined,
      advise: () =>
        `the removal of ${node.name} is unfinished; correct the problem, and repeat the command on a node that stays`,
    });
    if (last === undefined) return false;
    if (first.silentHosts.length > 0)
      session.warn(
        `${node.name} cannot be reached. If it still runs, stop its services: systemctl disable --now pacemaker corosync`,
      );
    if (others.length > 0) session.writeLine(`${node.name} is no longer part of the cluster`);
    return true;
  });
}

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
function findObstacle(facts: Facts, removal: Removal): string | undefined {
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

function decideRemoval(now: Situation, removal: Removal): Next {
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
  const problem = findObstacle(now, removal);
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
