/** The nodes in corosync.conf, and the settings that depend on their number. */

import { parseInteger } from '../base/integer.ts';
import { deriveNodeId, findConfiguredName, isIpAddress } from '../cluster/node-identity.ts';
import { isSameNodeName } from '../model/names.ts';
import {
  appendSubsection,
  changeSections,
  changeSetting,
  createSection,
  createSetting,
  findSections,
  findValue,
  findValues,
  getItemIndentation,
  listSubsections,
  parseDocument,
  type Section,
} from './document.ts';
import { adjustTuning, formatTuning } from './tuning.ts';

export interface CorosyncNode {
  /** `undefined` if Corosync derives it from the address of a host name. */
  readonly id: number | undefined;
  /** The address of link 0 if the node has the name of its host. */
  readonly name: string;
  /** Its setting `name` is an address, as pcs writes it. The node then has that name in the cluster. */
  readonly isNamedByAddress?: true;
  /** The address of each link, by the number of the link. */
  readonly addresses: ReadonlyMap<number, string>;
}

export interface NewCluster {
  readonly name: string;
  readonly nodes: readonly CorosyncNode[];
}

/**
 * The time without an answer after which a node counts as failed is Corosync's default, written down so that it is easy to
 * find. A shorter time fences healthy virtual machines that their host has paused.
 */
const TEMPLATE = `# See corosync.conf(5) and votequorum(5). All nodes need the same file: change it with "crm corosync".
totem {
  version: 2
  cluster_name:
  transport: knet
  # All messages are encrypted with the key in /etc/corosync/authkey.
  crypto_cipher: aes256
  crypto_hash: sha256
  # Milliseconds until a silent node counts as failed; token_coefficient is added for each node after the second.
  # Change it with "crm corosync set" or "crm corosync edit", which keep knet_ping_timeout at half of it.
  token: 3000
  # The next three follow the number of nodes until you change them.
${formatTuning(0)}
}

nodelist {
}

quorum {
  provider: corosync_votequorum
}

logging {
  to_stderr: no
  to_syslog: yes
  to_logfile: yes
  logfile: /var/log/corosync/corosync.log
  timestamp: hires
}
`;

export function createConfiguration({ name, nodes }: NewCluster): Section {
  const document = changeSections(parseDocument(TEMPLATE).document, 'totem', totem =>
    changeSetting(totem, 'cluster_name', name),
  );
  return nodes.reduce(addNode, document);
}

export const readNodes = (document: Section): readonly CorosyncNode[] =>
  findSections(document, 'nodelist.node').map(section => readNode(document, section));

function readNode(document: Section, section: Section): CorosyncNode {
  const addresses = new Map<number, string>();
  for (const item of section.items) {
    if (item.kind !== 'setting') continue;
    const [, link] = /^ring(\d)_addr$/.exec(item.key) ?? [];
    if (link !== undefined) addresses.set(Number(link), item.value);
  }
  const address = addresses.get(0);
  const clearsHighBit = findValue(document, 'totem.clear_node_high_bit') === 'yes';
  const name = findValue(section, 'name');
  return {
    id: parseInteger(findValue(section, 'nodeid') ?? '') ?? deriveNodeId(address ?? '', { clearsHighBit }),
    name: findConfiguredName({ name, address }) ?? address ?? '',
    ...(isIpAddress(name ?? '') && { isNamedByAddress: true }),
    addresses,
  };
}

/** Whether corosync.conf gives the node no name, so that it has that of its host. */
export const usesHostName = ({ name, isNamedByAddress }: CorosyncNode): boolean =>
  isIpAddress(name) && !isNamedByAddress;

/** The name of the node in the cluster. */
export const getNodeName = (node: CorosyncNode | undefined, hostName: string): string =>
  node === undefined || usesHostName(node) ? hostName : node.name;

/** Whether the word is the node's name or one of its addresses. */
export const isNodeCalled = ({ name, addresses }: CorosyncNode, word: string): boolean =>
  [name, ...addresses.values()].some(text => isSameNodeName(text, word));

/** Returns the lowest id above all configured ids: the CIB may still have the history of a removed node with a lower one. */
export const getNextNodeId = (document: Section): number =>
  Math.max(0, ...findValues(document, 'nodelist.node.nodeid').map(id => parseInteger(id) ?? 0)) + 1;

export function addNode(document: Section, { id, name, addresses }: CorosyncNode): Section {
  const hasList = findSections(document, 'nodelist').length > 0;
  const base = hasList
    ? document
    : appendSubsection(document, 'nodelist', () => createSection('nodelist', []));
  const changed = changeSections(base, 'nodelist', (list, index) => {
    if (index > 0) return list;
    return appendSubsection(list, 'node', indentation => {
      const sibling = listSubsections(list).find(section => section.name === 'node');
      const inner = sibling === undefined ? `${indentation}  ` : getItemIndentation(sibling);
      const settings = [...addresses].map(([link, address]) =>
        createSetting(`ring${link}_addr`, address, inner),
      );
      // An address is no name. Without a name, Corosync and Pacemaker use that of the host.
      const nameSettings = name === addresses.get(0) ? [] : [createSetting('name', name, inner)];
      const idSettings = id === undefined ? [] : [createSetting('nodeid', String(id), inner)];
      const items = [...nameSettings, ...idSettings, ...settings];
      return createSection('node', items, indentation);
    });
  });
  return adjustToNodes(changed, document);
}

const adjustToNodes = (document: Section, previous: Section): Section =>
  adjustQuorum(
    adjustTuning(document, { before: readNodes(previous).length, after: readNodes(document).length }),
  );

/** `position`: the index of the node in the result of `readNodes`. Not all nodes have a name or an id. */
export const removeNode = (document: Section, position: number): Section =>
  adjustToNodes(
    changeSections(document, 'nodelist.node', (section, index) => (index === position ? undefined : section)),
    document,
  );

/**
 * Sets `two_node` exactly if two nodes share the votes: then one node alone has quorum, and fencing decides which one
 * survives. A quorum device replaces it. Also removes a fixed number of votes, which would no longer be true.
 */
export function adjustQuorum(document: Section): Section {
  const hasDevice = findSections(document, 'quorum.device').length > 0;
  const isTwoNode = readNodes(document).length === 2 && !hasDevice;
  return changeSections(document, 'quorum', quorum =>
    changeSetting(
      changeSetting(quorum, 'two_node', isTwoNode ? '1' : undefined),
      'expected_votes',
      undefined,
    ),
  );
}
