/** `crm cluster join`: adds this host to a cluster. */

import {
  addNode,
  type CorosyncNode,
  getNextNodeId,
  isNodeCalled,
  readNodes,
  removeNode,
} from '../../core/corosync/configuration.ts';
import { formatDocument, parseDocument, type Section } from '../../core/corosync/document.ts';
import { findQuorumDeviceHost } from '../../core/corosync/quorum-device.ts';
import { isSameNodeName } from '../../core/model/names.ts';
import { checkCorosyncConfiguration } from '../hosts/check-corosync.ts';
import { findClusterHosts } from '../hosts/cluster-hosts.ts';
import { copySbdSettings } from '../sbd/hosts.ts';
import type { Session } from '../shell/session.ts';
import {
  type CandidateHost,
  checkHosts,
  confirmReplacement,
  inspectHosts,
  waitForCluster,
} from './candidates.ts';
import { withConfigurationLock } from './configuration-lock.ts';
import { installNode, readClusterFiles } from './install-node.ts';
import { isInNetwork } from './links.ts';
import { distributeConfiguration } from './reconfigure.ts';
import { copyKey } from './remote-key.ts';
import { copySecrets } from './secrets.ts';
import { authorizeThrough, ensureAccess, exchangeKeys } from './ssh-access.ts';

export interface JoinOptions {
  /** Name or address of a node of the cluster. */
  readonly member: string;
  /** Interfaces or addresses of this host, one for each link. */
  readonly interfaces: readonly string[];
}

export async function joinCluster(session: Session, { member, interfaces }: JoinOptions): Promise<boolean> {
  if (!(await ensureAccess(session, member))) return false;
  const hosts = await inspectHosts(session, [undefined, member]);
  const [own, memberHost] = hosts ?? [];
  if (hosts === undefined || own === undefined || memberHost === undefined) return false;
  if (!checkHosts(session, hosts) || !(await confirmReplacement(session, [own]))) return false;
  const parties = { own, member, memberHost };
  const cluster = await reachCluster(session, parties);
  return (
    cluster !== undefined &&
    withConfigurationLock(session, cluster.members, () => addOwnNode(session, parties, interfaces))
  );
}

interface Parties {
  readonly own: CandidateHost;
  /** The name or address that the administrator has given, and that host. */
  readonly member: string;
  readonly memberHost: CandidateHost;
}

/** Reads the files of the cluster, and gets access to all its nodes. Prints the errors. */
async function reachCluster(session: Session, { own, member, memberHost }: Parties) {
  const files = await readClusterFiles(session, memberHost);
  if (files === undefined) return undefined;
  const { document } = parseDocument(files.configuration);
  const memberNodes = readNodes(document).filter(entry => !isEntryOf(entry, own));
  const members = (await findClusterHosts(session, memberNodes, { member: memberHost })).map(
    (host, index) => ({
      ...host,
      ...(isSameNodeName(host.name, memberHost.name) ? { host: member } : {}),
      addresses: [...(memberNodes[index]?.addresses.values() ?? [])],
    }),
  );
  for (const { host } of members) {
    if (host === undefined || host === member) continue;
    await authorizeThrough(session, { member, host });
    if (!(await ensureAccess(session, host))) return undefined;
  }
  return { files, document, members };
}

/** Ends when this node is online: the votes of several nodes that have not started yet could cost the cluster its quorum. */
async function addOwnNode(
  session: Session,
  parties: Parties,
  interfaces: readonly string[],
): Promise<boolean> {
  const { own, memberHost } = parties;
  // Other hosts may have joined during the wait for the lock.
  const cluster = await reachCluster(session, parties);
  if (cluster === undefined) return false;
  const { files, document, members } = cluster;
  const node = createNode(document, own, {
    interfaces,
    ownClientAddress: memberHost.facts.connection?.client,
  });
  if (typeof node === 'string') return session.error(node);
  if (!(await copySbdSettings(session, { from: memberHost, to: own }))) return false;
  if (!(await copyKey(session, { from: memberHost, to: own }))) return false;
  await copySecrets(session, { from: memberHost, to: own });

  const ownHost = { name: own.name, addresses: [...node.addresses.values()] };
  if (!(await exchangeKeys(session, [ownHost, ...members]))) return false;

  const changed = addNode(
    removeNode(
      document,
      readNodes(document).findIndex(entry => isEntryOf(entry, own)),
    ),
    node,
  );
  const configuration = formatDocument(changed);
  if (!(await checkCorosyncConfiguration(session, [ownHost], configuration))) return false;
  if (!(await distributeConfiguration(session, members, changed))) return false;
  if (!(await installNode(session, { name: own.name }, { ...files, configuration }))) return false;
  if (!(await waitForCluster(session, [own, memberHost]))) return false;
  const device = findQuorumDeviceHost(document);
  if (device !== undefined) {
    session.warn(
      `the quorum device needs the new node, too. On any node: crm cluster init qdevice --qnetd-hostname ${device}`,
    );
  }
  return true;
}

/** An entry without a name has the address in its place. */
const isEntryOf = (node: CorosyncNode, { name, facts }: CandidateHost): boolean =>
  isNodeCalled(node, name) || facts.addresses.some(({ address }) => address === node.name);

interface AddressChoice {
  readonly interfaces: readonly string[];
  /** The address of this host in its ssh connection to the member. */
  readonly ownClientAddress: string | undefined;
}

/** Returns an error message if this host has no address for one of the links. */
function createNode(
  document: Section,
  host: CandidateHost,
  { interfaces, ownClientAddress }: AddressChoice,
): CorosyncNode | string {
  const { name, facts } = host;
  const nodes = readNodes(document);
  const [member] = nodes.filter(node => !isEntryOf(node, host));
  const addresses = new Map<number, string>();
  for (const [link, memberAddress] of member?.addresses ?? []) {
    const selected = interfaces[addresses.size];
    const found = facts.addresses.find(candidate =>
      selected === undefined
        ? isInNetwork(candidate, memberAddress)
        : candidate.device === selected || candidate.address === selected,
    );
    const address = found?.address ?? (selected === undefined && link === 0 ? ownClientAddress : undefined);
    if (address === undefined) {
      return selected === undefined
        ? `${name} has no address in the network of link ${link} (${memberAddress}); select one with -i`
        : `${name} has no interface or address ${selected}`;
    }
    addresses.set(link, address);
  }
  // A host that was installed again gets back its entry.
  const id = nodes.find(node => isEntryOf(node, host))?.id ?? getNextNodeId(document);
  return { id, name, addresses };
}
