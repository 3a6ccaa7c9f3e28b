/** `crm cluster join`: adds this host to a cluster. */

import { isIP } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import type { RunContext } from '../../client/procedure-runner.ts';
import { type Failure, failWith, isExpectedFailure } from '../../core/base/failure.ts';
import {
  addNode,
  type CorosyncNode,
  getNextNodeId,
  readNodes,
  removeNode,
} from '../../core/corosync/configuration.ts';
import { formatDocument, parseDocument, type Section } from '../../core/corosync/document.ts';
import { adjustPings } from '../../core/corosync/pings.ts';
import { hasQuorumDevice } from '../../core/corosync/quorum-device.ts';
import { deleteShortConsensus } from '../../core/corosync/timing.ts';
import { countsMemory } from '../../core/health/capacities.ts';
import { isSameNodeName } from '../../core/model/names.ts';
import { type InterfaceAddress, isInNetwork } from '../../observation/addresses.ts';
import { listNodesWithoutCapacity } from '../../planning/edits/capacities.ts';
import type { Task } from '../../planning/procedures/setup/actions.ts';
import { type Facts, findErasureProblem, selectStates } from '../../planning/procedures/setup/facts.ts';
import {
  awaitCluster,
  awaitJoin,
  decideJoin,
  findFencingGap,
  giveJoinBack,
  hasJoined,
} from '../../planning/procedures/setup/join-steps.ts';
import type { Next, Situation } from '../../planning/procedures/setup/steps.ts';
import { describeUnvoted, listUnvoted } from '../../planning/procedures/setup/units.ts';
import { normalizeAddress } from '../../system/normalize-address.ts';
import { readHostFile } from '../../system/ssh/host-files.ts';
import { findUser, splitDestination, USERS_FILE } from '../../system/ssh/logins.ts';
import { withRunContext } from '../cib/client.ts';
import { checkCorosyncConfiguration } from '../hosts/check-corosync.ts';
import { findClusterHosts } from '../hosts/cluster-hosts.ts';
import { runOperation, toHost } from '../hosts/operations.ts';
import type { Session } from '../session/session.ts';
import {
  type CandidateHost,
  checkHosts,
  confirmReplacement,
  inspectHosts,
  isConfigured,
  printOnlineNodes,
} from './candidates.ts';
import { setCapacities } from './capacities.ts';
import { withConfigurationLock } from './configuration-lock.ts';
import {
  findEntry,
  isEntryOf,
  listStrangers,
  printStoppedNodes,
  readClusterFiles,
} from './existing-cluster.ts';
import { prepareGalera } from './join-galera.ts';
import { runSetup, surveyHosts } from './run-setup.ts';
import { authorizeThrough, ensureAccess } from './ssh-access.ts';

export interface JoinOptions {
  /** Name or address of a node of the cluster. */
  readonly member: string;
  /** Interfaces or addresses of this host, one for each link. */
  readonly interfaces: readonly string[];
  /** Replaces the cluster that this host has. */
  readonly erases: boolean;
  /** Also joins if nothing can fence this host. */
  readonly isForced: boolean;
  readonly usesAgent: boolean;
  /** The name of this host, if its databases may be moved aside for a Galera. */
  readonly replaced?: string | undefined;
}

export async function joinCluster(session: Session, options: JoinOptions): Promise<boolean> {
  const { member } = options;
  if (!(await ensureAccess(session, member))) return false;
  const [own, memberHost] = session.accept(await inspectHosts(session, [undefined, member])) ?? [];
  if (own === undefined || memberHost === undefined) return false;
  if (own.facts.addresses.length > 0 && isDeepStrictEqual(own.facts.addresses, memberHost.facts.addresses))
    return session.error(`${member} is this host; name a node of the cluster`);
  if (!checkHosts(session, [own, memberHost])) return false;
  if (options.replaced !== undefined && !isSameNodeName(options.replaced, own.name))
    return session.error(`replace= must name this host, ${own.name}`);
  const first = session.accept(await surveyHosts(session, [own, memberHost], own.name));
  if (first === undefined) return false;

  const parties = { own, member, memberHost };
  const isKept = !options.erases && selectStates(first, [own]).some(({ hasResources }) => hasResources);
  if (isKept && !(await checkMembership(session, first, parties, options))) return false;
  if (isKept && !hasJoined(first, own)) {
    session.info(`${own.name} is a node of this cluster already; nothing was changed`);
    printStoppedNodes(session, first.hosts);
    return true;
  }

  const facts = await awaitMember(session, first, parties);
  if (facts === undefined) return false;
  if (hasJoined(facts, own)) {
    session.info(`${own.name} is a node of this cluster already`);
    const decide = (now: Situation) => awaitJoin(now, own);
    const setup = { command: formatCommand(own), first: facts, decide };
    return finishJoin(
      session,
      own,
      await withRunContext(session, context => runSetup(session, context, setup)),
    );
  }

  const gap = options.isForced ? undefined : findFencingGap(facts, own.name);
  if (gap !== undefined) return session.error(`${gap}; nothing was changed`);

  const cluster = (await confirmReplacement(session, [own]))
    ? await reachCluster(session, parties)
    : undefined;
  if (cluster === undefined) return false;

  const join = { own, members: cluster.members, replaces: options.replaced !== undefined };
  return (
    session.accept(await prepareGalera(session, facts.status, join)) === true &&
    withConfigurationLock(session, cluster.members, context => addOwnNode(session, context, parties, options))
  );
}

const formatCommand = ({ name }: CandidateHost): string => `crm cluster join (on ${name})`;

/** For a host that has a cluster with resources: it must be the cluster of the member. Prints the errors. */
async function checkMembership(
  session: Session,
  facts: Facts,
  { own, memberHost }: Parties,
  { interfaces }: JoinOptions,
): Promise<boolean> {
  const isMember = hasJoined(facts, own) || (await listStrangers(session, memberHost, [own])).length === 0;
  if (!isMember) {
    session.error(
      `${own.name} and ${memberHost.name} do not have the same cluster; "crm corosync diff" compares their files, and "crm cluster remove" takes a node out`,
    );
    return session.error(`${findErasureProblem(selectStates(facts, [own]))}; nothing was changed`);
  }

  const { document } = parseDocument(own.facts.configuration);
  const linkAddresses = [...(findEntry(document, own)?.addresses.values() ?? [])];
  const unused = interfaces.find(
    word =>
      !selectAddresses(own.facts.addresses, word).some(({ address }) => linkAddresses.includes(address)),
  );
  return (
    unused === undefined ||
    session.error(
      `${own.name} is a node of this cluster, but has no link on ${unused}; "crm corosync link add" adds one. Nothing was changed`,
    )
  );
}

/** `word`: an interface or an address. */
const selectAddresses = (addresses: readonly InterfaceAddress[], word: string): readonly InterfaceAddress[] =>
  addresses.filter(({ device, address }) => device === word || address === normalizeAddress(word));

function awaitMember(
  session: Session,
  first: Facts,
  { own, memberHost: member }: Parties,
): Promise<Facts | undefined> {
  const decide = (now: Situation): Next =>
    awaitCluster(now, { ...member, isConfigured: selectStates(now, [member]).every(isConfigured) });
  const setup = { command: formatCommand(own), first, outsider: own.name, markHosts: [], decide };
  return withRunContext(session, context => runSetup(session, context, setup));
}

async function finishJoin(session: Session, own: CandidateHost, facts: Facts | undefined): Promise<boolean> {
  if (facts === undefined) return false;
  printOnlineNodes(session, facts);
  const unvoted = listUnvoted(facts.hosts);
  if (unvoted.length > 0) session.warn(describeUnvoted(unvoted));

  // Without a capacity, the node would take no service with `memory`. It is a member even if this fails.
  const needsCapacity =
    facts.status !== undefined &&
    countsMemory(facts.status) &&
    listNodesWithoutCapacity(facts.status, own.name).length > 0;
  if (needsCapacity && !(await setCapacities(session, { node: own.name, isConfirmed: true })))
    session.warn(`${own.name} has joined, but has no capacity for memory`);
  return true;
}

interface Parties {
  readonly own: CandidateHost;
  /** The name or address that the administrator has given, and that host. */
  readonly member: string;
  readonly memberHost: CandidateHost;
}

/** Reads the files of the cluster, and gets access to all its nodes. Prints the errors. */
async function reachCluster(session: Session, { own, member, memberHost }: Parties) {
  const files = session.accept(await readClusterFiles(session, memberHost));
  if (files === undefined) return undefined;
  const { document } = parseDocument(files.configuration);
  const { output: users } = await readHostFile(session.io.runCommand, { host: member, path: USERS_FILE });
  const addUser = (host: string): string => {
    const user = findUser(users, host) ?? splitDestination(member).user;
    return user === undefined ? host : `${user}@${host}`;
  };
  const memberNodes = readNodes(document).filter(entry => !isEntryOf(entry, own));
  const members = (await findClusterHosts(session, memberNodes, { member: memberHost })).map(
    (host, index) => ({
      ...host,
      host: isSameNodeName(host.name, memberHost.name) ? member : addUser(host.host ?? host.name),
      addresses: [...(memberNodes[index]?.addresses.values() ?? [])],
    }),
  );
  for (const { host } of members) {
    if (host === member || (await runOperation(session, toHost(host), { kind: 'log-in' })).status === 0)
      continue;
    await authorizeThrough(session, { member, host });
    if (!(await ensureAccess(session, host))) return undefined;
  }
  return { files, document, members, users };
}

/** Ends when this node is online: the votes of several nodes that have not started yet could cost the cluster its quorum. */
async function addOwnNode(
  session: Session,
  context: RunContext,
  parties: Parties,
  options: JoinOptions,
): Promise<boolean> {
  const { own, memberHost } = parties;
  // Other hosts may have joined during the wait for the lock.
  const cluster = await reachCluster(session, parties);
  if (cluster === undefined) return false;
  const { files, document, members, users } = cluster;
  const node = createNode(document, own, {
    interfaces: options.interfaces,
    ownClientAddress: memberHost.facts.connection?.client,
  });
  if (isExpectedFailure(node)) return session.error(node.message);
  const hasDevice = hasQuorumDevice(document);
  if (hasDevice && !own.facts.programs.includes('corosync-qdevice'))
    return session.error(
      `the cluster has a quorum device, so ${own.name} needs the package corosync-qdevice`,
    );
  const position = readNodes(document).findIndex(entry => isEntryOf(entry, own));
  const isListed = isDeepStrictEqual(readNodes(document)[position], node);
  const extended = isListed
    ? document
    : adjustPings(addNode(removeNode(document, position), node), { before: document });
  // The members load this file before the new node starts, so three nodes never have the consensus of two.
  const changed = deleteShortConsensus(extended);
  if (changed !== extended)
    session.info('totem.consensus is too short for more than two nodes, and is deleted');
  const configuration = formatDocument(changed);
  const first = session.accept(await surveyHosts(session, [own, ...members], own.name));
  if (first === undefined || !(await checkCorosyncConfiguration(session, first.hosts, configuration)))
    return false;
  const to = { name: own.name, addresses: [...node.addresses.values()] };
  const copy: Task<'copy-to-node'> = {
    kind: 'copy-to-node',
    from: memberHost,
    to,
    members,
    users: users.split('\n'),
    usesAgent: options.usesAgent,
    hasDevice,
  };
  const change = { hosts: selectStates(first, members), document: changed };
  const goal = {
    node,
    change,
    files: { ...files, configuration },
    copy,
    isNew: position < 0,
    erases: options.erases,
  };
  const last = await runSetup(session, context, {
    command: formatCommand(own),
    first,
    outsider: own.name,
    decide: now => decideJoin(now, goal),
    giveBack: (now, taken) => giveJoinBack(now, taken, goal),
  });
  return finishJoin(session, own, last);
}

interface AddressChoice {
  readonly interfaces: readonly string[];
  /** The address of this host in its ssh connection to the member. */
  readonly ownClientAddress: string | undefined;
}

/** Fails if this host has no address for one of the links. */
function createNode(
  document: Section,
  host: CandidateHost,
  { interfaces, ownClientAddress }: AddressChoice,
): CorosyncNode | Failure {
  const { name, facts } = host;
  const nodes = readNodes(document);
  const [member] = nodes.filter(node => !isEntryOf(node, host));
  const linkCount = member?.addresses.size ?? 0;
  if (interfaces.length > linkCount)
    return failWith(`-i names ${interfaces.length} links, and the cluster has ${linkCount}`);
  const addresses = new Map<number, string>();
  for (const [link, memberAddress] of member?.addresses ?? []) {
    const selected = interfaces[addresses.size];
    // An interface usually has addresses of both families. The member can have a name in place of an address.
    const family = isIP(memberAddress);
    const usable = facts.addresses.filter(({ address }) => family === 0 || isIP(address) === family);
    const named = selectAddresses(usable, selected ?? '');
    const found =
      (selected === undefined ? usable : named).find(candidate => isInNetwork(candidate, memberAddress)) ??
      named[0];
    const address = found?.address ?? (selected === undefined && link === 0 ? ownClientAddress : undefined);
    if (address === undefined) {
      return failWith(
        selected === undefined
          ? `${name} has no address in the network of link ${link} (${memberAddress}); select one with -i`
          : `${name} has no interface or address ${selected} for link ${link} (${memberAddress})`,
      );
    }
    if ([...addresses.values()].includes(address))
      return failWith(`two links would have the address ${address}; select others with -i`);
    addresses.set(link, address);
  }
  // A host that was installed again gets back its entry.
  const id = nodes.find(node => isEntryOf(node, host))?.id ?? getNextNodeId(document);
  return { id, name, addresses };
}
