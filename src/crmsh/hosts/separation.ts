/** Why nodes do not see each other. Corosync reports only "disconnected", so this compares the hosts. */

import { isIP } from 'node:net';
import { type CorosyncNode, isNodeCalled, readNodes } from '../../core/corosync/configuration.ts';
import { findValue, parseDocument, type Section } from '../../core/corosync/document.ts';
import { readLinkPort } from '../../core/corosync/links.ts';
import { readCorosyncTimes } from '../../core/corosync/times.ts';
import { findNodeByName } from '../../core/model/names.ts';
import { findSbdProblems, SBD_PROBES } from '../../node-check/node.ts';
import { isLoopback } from '../../observation/addresses.ts';
import {
  GLANCE,
  listValues,
  type Observation,
  observeHosts,
  probeLines,
  probeNumber,
  probeText,
} from '../../observation/observe.ts';
import { selectProbes } from '../../observation/probes.ts';
import { normalizeAddress } from '../../system/normalize-address.ts';
import type { Session } from '../session/session.ts';
import type { ClusterHost } from './cluster-hosts.ts';
import { callScript, readScript } from './scripts/script-files.ts';

export interface Cause {
  readonly kind: 'silent' | 'sbd' | 'stopped' | 'address' | 'files' | 'key' | 'network';
  readonly text: string;
  /** No wait helps this host. */
  readonly hopelessHost?: string | undefined;
}

function createProbes(nodes: readonly CorosyncNode[]) {
  const words = nodes.flatMap(({ addresses }) => [...addresses.values()]);
  return {
    ...SBD_PROBES,
    ...selectProbes('votes', 'configuration'),
    key: probeText(readScript('corosync-key')),
    corosyncSeconds: probeNumber('start=$(stat -c %Y /run/corosync.pid) && echo $(($(date +%s) - start))'),
    ownAddresses: probeLines(`ip -o addr show up | sed -En 's|.* inet6? ([^/ ]*).*|\\1|p'`),
    /** The addresses with which the running Corosync has started. */
    boundAddresses: probeLines(
      `timeout 5 corosync-cfgtool -s | sed -n 's/^[[:space:]]*addr[[:space:]]*= //p'`,
    ),
    /** `NAME ADDRESS…` */
    names: probeLines(callScript('look-up-names', ...words.filter(word => isIP(word) === 0))),
    unreachable: probeLines(callScript('list-unreachable', ...words)),
  };
}

interface Peer extends Pick<Observation<ReturnType<typeof createProbes>>, 'facts'> {
  readonly name: string;
  readonly document: Section;
  /** Its entry in its own file. */
  readonly node: CorosyncNode | undefined;
}

/** `hosts` has the order of `nodes`. Only the selected ones are examined. */
export async function findSeparationCauses(
  session: Session,
  nodes: readonly CorosyncNode[],
  hosts: readonly ClusterHost[],
  selected = hosts,
): Promise<readonly Cause[]> {
  const isSelected = (_: unknown, i: number): boolean =>
    findNodeByName(selected, hosts[i]?.name ?? '') !== undefined;
  const selectedNodes = nodes.filter(isSelected);
  const observations = await observeHosts(session, hosts.filter(isSelected), createProbes(selectedNodes), {
    ...GLANCE,
    required: ['units', 'configuration'],
  });
  const peers = observations.flatMap(({ host: { name }, facts, failure }, i): readonly Peer[] => {
    const { document } = parseDocument(facts.configuration);
    const node = readNodes(document).find(entry => isNodeCalled(entry, selectedNodes[i]?.name ?? name));
    return failure === undefined ? [{ name, facts, document, node }] : [];
  });
  const ownCauses = new Map(peers.map(peer => [peer, findOwnCauses(peer, nodes.length)]));
  // One host stands for each partition, and the largest comes first.
  const sound = peers
    .filter(peer => peer.facts.votes !== undefined && ownCauses.get(peer)?.length === 0)
    .toSorted((left, right) => countMembers(right) - countMembers(left));
  const [first, ...others] = sound.filter(
    (peer, i) => !sound.slice(0, i).some(other => areConnected(peer, other)),
  );
  return [
    ...observations.flatMap(({ host: { name }, failure }): readonly Cause[] =>
      failure === undefined ? [] : [{ kind: 'silent', text: `${name} does not answer: ${failure}` }],
    ),
    ...peers.flatMap(({ name, facts }) =>
      findSbdProblems(facts).map((text): Cause => ({ kind: 'sbd', text: `${name}: ${text}` })),
    ),
    ...[...ownCauses.values()].flat(),
    ...(first === undefined
      ? []
      : others.flatMap(peer => comparePeers(peer, first) ?? blameNetwork(peer, first) ?? [])),
  ];
}

const countMembers = ({ facts }: Peer): number => facts.votes?.members.size ?? 0;

const hasMember = ({ facts: { votes } }: Peer, { facts: { votes: other } }: Peer): boolean =>
  other !== undefined && other.ownId !== votes?.ownId && votes?.members.has(other.ownId) === true;

/** The hosts answer at different moments. */
const areConnected = (left: Peer, right: Peer): boolean => hasMember(left, right) || hasMember(right, left);

/** Nothing for a name that the host was not asked for. */
const resolve = ({ facts }: Peer, word: string): readonly string[] | undefined =>
  isIP(word) === 0
    ? facts.names
        .map(line => line.split(' '))
        .find(([name]) => name === word)
        ?.slice(1)
    : [normalizeAddress(word)];

/** Without any setting, Corosync 3.2 encrypts unless its build allows plain traffic, and earlier releases do not. */
function readKeyUse({ document }: Pick<Peer, 'document'>): 'certain' | 'possible' | 'none' {
  const read = (key: string) => findValue(document, `totem.${key}`);
  if (read('key') !== undefined) return 'none';

  const [cipher, hash, secauth] = ['crypto_cipher', 'crypto_hash', 'secauth'].map(read);
  const isOn = (value: string | undefined) => value !== undefined && value !== 'none' && value !== 'off';
  if ([cipher, hash, secauth].some(isOn)) return 'certain';
  return secauth === 'off' || (cipher === 'none' && hash === 'none') ? 'none' : 'possible';
}

/** Whether Corosync cannot start without its key file. */
export const needsKeyFile = (peer: Pick<Peer, 'document'>): boolean => readKeyUse(peer) === 'certain';

/** Whether an existing key file must be the same on all nodes. */
export const mayUseKeyFile = (peer: Pick<Peer, 'document'>): boolean => readKeyUse(peer) !== 'none';

/** The causes that need no comparison with another host. */
function findOwnCauses(peer: Peer, nodeCount: number): readonly Cause[] {
  const { name, facts } = peer;
  if (countMembers(peer) > 1) return [];
  const isTrapped = facts.boundAddresses.length > 0 && facts.boundAddresses.every(isLoopback);
  const problems = nodeCount > 1 ? listAddressProblems(peer) : [];
  if (problems.length > 0)
    return problems.map(text => ({
      kind: 'address',
      text: `${name}: ${text}`,
      hopelessHost: isTrapped ? name : undefined,
    }));
  if (isTrapped && nodeCount > 1)
    return [
      {
        kind: 'address',
        text: `${name}: Corosync has started with the address ${facts.boundAddresses[0]}; restart the cluster there`,
        hopelessHost: name,
      },
    ];
  if (!facts.units.stoppedUnits.includes('corosync')) return [];
  const [missing] = needsKeyFile(peer) ? listValues(facts.key, 'missing') : [];
  return [
    missing === undefined
      ? {
          kind: 'stopped',
          text: `${name}: Corosync does not run; "journalctl -u corosync" there shows why, and "crm cluster start ${name}" starts it`,
        }
      : {
          kind: 'key',
          text: `${name}: Corosync cannot start without its key; copy ${missing} from another node`,
        },
  ];
}

function listAddressProblems(peer: Peer): readonly string[] {
  const { ownAddresses, boundAddresses } = peer.facts;
  return [...(peer.node?.addresses ?? [])].flatMap(([link, word]) => {
    const candidates = resolve(peer, word);
    if (candidates === undefined) return [];
    const address = candidates.find(candidate => boundAddresses.includes(candidate)) ?? candidates[0];
    const setting = `ring${link}_addr in corosync.conf`;
    if (address === undefined) return `the name ${word} (${setting}) does not resolve there`;
    if (isLoopback(address))
      return address === word
        ? `${setting} is the loopback address ${word}, which no other host reaches`
        : `the name ${word} resolves to the loopback address ${address} there, which no other host reaches; correct /etc/hosts or ${setting}, and restart the cluster there`;
    return ownAddresses.length === 0 || ownAddresses.includes(address)
      ? []
      : `no interface that is up has the address ${address} (${setting})`;
  });
}

/** The settings in which nodes must agree. A comment, a timeout or the name of the cluster separates no nodes. */
function readSharedSettings(peer: Peer): ReadonlyMap<string, string> {
  const nodes = readNodes(peer.document);
  const defaults = {
    transport: 'knet',
    crypto_cipher: 'none',
    crypto_hash: 'none',
    secauth: 'off',
    key: '',
    config_version: '',
  };
  return new Map([
    ...Object.entries(defaults).map(
      ([key, value]) => [`totem.${key}`, findValue(peer.document, `totem.${key}`) ?? value] as const,
    ),
    [
      'nodelist',
      nodes
        .map(({ id, addresses }) => `${id} ${[...addresses].sort()}`)
        .sort()
        .join(),
    ],
    ['mcastport', readLinkPort(peer.document, 0)],
  ]);
}

const describePair = (peer: Peer, other: Peer): string =>
  `${peer.name} and ${other.name} do not see each other`;

/** Why two running nodes are in different partitions. The partition of `other` is not the smaller one. */
function comparePeers(peer: Peer, other: Peer): Cause | undefined {
  const pair = describePair(peer, other);
  const settings = readSharedSettings(other);
  const differing = [...readSharedSettings(peer)].flatMap(([key, value]) =>
    settings.get(key) === value ? [] : key,
  );
  if (differing.length > 0)
    return {
      kind: 'files',
      text: `${pair}: their corosync.conf differs in ${differing.join(', ')}; see "crm corosync diff"`,
    };
  const keys = mayUseKeyFile(peer)
    ? [peer, other].flatMap(({ facts }) => listValues(facts.key, 'digest'))
    : [];
  if (new Set(keys).size > 1)
    return {
      kind: 'key',
      text: `${pair}: they have different keys; give both the same authkey, and restart the cluster where it has changed`,
    };
  const mistake = findWrongName(peer, other) ?? findWrongName(other, peer);
  return mistake === undefined ? undefined : { kind: 'address', text: `${pair}: ${mistake}` };
}

/** The cause in the network, for nodes whose settings agree. There is none while the links of a new Corosync may still come up. */
function blameNetwork(peer: Peer, other: Peer): Cause | undefined {
  const { tokenMs } = readCorosyncTimes(peer.document);
  if ([peer, other].some(({ facts }) => Math.abs(facts.corosyncSeconds) * 1000 < 2 * tokenMs))
    return undefined;
  const pair = describePair(peer, other);
  const links = [...(other.node?.addresses ?? [])];
  const firewall = `a firewall may block the UDP port ${links.map(([link]) => readLinkPort(other.document, link)).join(' and ')}`;
  if (links.every(([, word]) => peer.facts.unreachable.includes(word)))
    return {
      kind: 'network',
      text: `${pair}, not even with ping: the network between them is down, or ${firewall}`,
    };
  const stale = [peer, other].find(
    ({ facts }) => mayUseKeyFile(peer) && listValues(facts.key, 'changed').length > 0,
  );
  return stale === undefined
    ? { kind: 'network', text: `${pair}, although their settings agree: ${firewall}` }
    : {
        kind: 'key',
        text: `${pair}: the key of ${stale.name} was written after the start of Corosync; when all nodes have it, run "crm corosync reload" there. Otherwise ${firewall}`,
      };
}

function findWrongName(peer: Peer, { name, node, facts }: Peer): string | undefined {
  const isRight = (address: string): boolean => facts.ownAddresses.includes(address) && !isLoopback(address);
  const word = [...(node?.addresses.values() ?? [])].find(
    text => isIP(text) === 0 && resolve(peer, text)?.some(isRight) === false,
  );
  return (
    word &&
    `on ${peer.name}, the name ${word} resolves to ${resolve(peer, word)?.[0] ?? 'nothing'}, which is no address of ${name}`
  );
}
