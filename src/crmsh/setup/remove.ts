/** `crm cluster remove`: takes nodes out of the cluster. */

import { readNodes, removeNode } from '../../core/corosync/configuration.ts';
import { formatDocument } from '../../core/corosync/document.ts';
import { adjustPings } from '../../core/corosync/pings.ts';
import { findNodeByName } from '../../core/model/names.ts';
import { describeSilence, findErasureProblem, selectStates } from '../../planning/procedures/setup/facts.ts';
import { listVoteWarnings } from '../../planning/procedures/setup/reconfigure.ts';
import {
  decideRemoval,
  findRemovalObstacle,
  giveRemovalBack,
  type RemovalOptions,
} from '../../planning/procedures/setup/remove-steps.ts';
import { splitDestination } from '../../system/ssh/logins.ts';
import { checkCorosyncConfiguration } from '../hosts/check-corosync.ts';
import { findClusterHosts, findNodePosition, readCorosyncConfiguration } from '../hosts/cluster-hosts.ts';
import type { Session } from '../session/session.ts';
import { withConfigurationLock } from './configuration-lock.ts';
import { admitDeparture } from './departure.ts';
import { observeWithRetry } from './observation.ts';
import { runSetup } from './run-setup.ts';

interface Options extends RemovalOptions {
  /** Allows to remove the last node of a cluster with resources. */
  readonly erases: boolean;
}

export async function removeNodes(
  session: Session,
  names: readonly string[],
  options: Options,
): Promise<boolean> {
  for (const name of names) if (!(await removeOneNode(session, name, options))) return false;
  return true;
}

async function removeOneNode(
  session: Session,
  word: string,
  { isForced, erases }: Options,
): Promise<boolean> {
  const document = session.accept(await readCorosyncConfiguration(session));
  if (document === undefined) return false;
  const nodes = readNodes(document);
  const hosts = await findClusterHosts(session, nodes);
  const { user, host: name } = splitDestination(word);
  const position = findNodePosition(nodes, hosts, name);
  const listed = hosts[position];
  const others = hosts.filter(host => host !== listed);
  if (listed !== undefined && listed.host === undefined && !isForced && !(erases && others.length === 0))
    return session.error(
      `${listed.name} is this host; to remove it${others.length === 0 ? ' and the cluster, add --erase' : ', add --force'}`,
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

  // The configuration ends with the last node.
  const erasure = others.length === 0 && !erases ? findErasureProblem(first.hosts) : undefined;
  if (erasure !== undefined) return session.error(`${erasure}; nothing was changed`);

  const change = {
    hosts: selectStates(first, others),
    document: listed ? adjustPings(removeNode(document, position), { before: document }) : document,
  };
  const removal = { node, change, isForced };
  const obstacle = findRemovalObstacle(first, removal);
  if (obstacle !== undefined) return session.error(`${obstacle}; nothing was changed`);
  if (!(await admitDeparture(session, first.status, node.name))) return false;
  if (!(await checkCorosyncConfiguration(session, others, formatDocument(change.document)))) return false;
  for (const text of listVoteWarnings(first, change)) session.warn(text);
  if (!(await session.confirm(`Stop all services on ${node.name} and remove it from the cluster`)))
    return session.error('not confirmed; nothing was changed (-y confirms)');
  return withConfigurationLock(session, first.hosts, async context => {
    const last = await runSetup(session, context, {
      command: `crm cluster remove ${node.name}`,
      first,
      outsider,
      decide: now => decideRemoval(now, removal),
      giveBack: (now, taken) => giveRemovalBack(now, taken, { ...removal, first }),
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
