/**
 * The identity of a node. Corosync identifies a node by its id; daemons, constraints and fence devices use its name. Rules:
 *
 * 1. The id is `nodeid` in the node list. Without one, it is the IPv4 address of link 0 as a number.
 * 2. The name is `name` in the node list, else the address of link 0 if that is a name, else the host's name. Only the node
 *    itself has its host's name: the others get it from its greeting, or from the CIB if it has joined before.
 * 3. A node whose name is not known yet has a placeholder. It counts for majorities, but the daemons do not see it.
 * 4. The name in a node's greeting takes precedence over all others.
 * 5. No two members have the same name, whatever its case. The established node keeps it, else the one with the lower id.
 *
 * `controller/dc/node-entries.ts` makes the CIB follow these identities.
 */
import { isSameNodeName, type NodeId, type NodeName, nodeName, nodeNameKey } from '../model/names.ts';
import type { Greeting, Node, ProcessKey } from './process-frames.ts';
import type { ConfiguredNode } from './votes.ts';

const IPV4_ADDRESS = /^(\d+)\.(\d+)\.(\d+)\.(\d+)$/;

/** Rule 1. `undefined` if the address is a name or an IPv6 address. */
export function deriveNodeId(
  address: string,
  { clearsHighBit }: { readonly clearsHighBit: boolean },
): number | undefined {
  const id = IPV4_ADDRESS.exec(address)
    ?.slice(1)
    .reduce((sum, octet) => sum * 256 + Number(octet), 0);
  return id !== undefined && clearsHighBit ? id % 2 ** 31 : id;
}

export const isIpAddress = (text: string): boolean => IPV4_ADDRESS.test(text) || text.includes(':');

/** Rule 2: the name that an entry of the node list gives its node, if any. */
export function findConfiguredName(entry: {
  readonly name: string | undefined;
  readonly address: string | undefined;
}): NodeName | undefined {
  const name = entry.name || (isIpAddress(entry.address ?? '') ? undefined : entry.address);
  return name ? nodeName(name) : undefined;
}

/** Rule 3. No host name has this form. */
export const createPlaceholder = (id: NodeId): NodeName => nodeName(`#${id}`);
export const isNamed = ({ name }: { readonly name: NodeName }): boolean => !name.startsWith('#');

export type NamesById = ReadonlyMap<NodeId, NodeName>;

/** Replaces placeholders by the names that are known. */
export const fillNames = <Entry extends Omit<ConfiguredNode, 'votes'>>(
  nodes: readonly Entry[],
  names: NamesById,
): readonly Entry[] =>
  nodes.map(node => {
    const name = isNamed(node) || node.id === undefined ? undefined : names.get(node.id);
    return name === undefined ? node : { ...node, name };
  });

/** Rule 5: the processes that may use their names. */
export function selectUniqueNames(
  greetings: ReadonlyMap<ProcessKey, Greeting>,
): ReadonlyMap<ProcessKey, Greeting> {
  // The established node comes first: a new host with a copied name must not displace the node that runs the services.
  const candidates = [...greetings.values()].sort(
    (left, right) =>
      Number(right.isEstablished) - Number(left.isEstablished) ||
      Number(left.node.id) - Number(right.node.id),
  );
  const findOwner = (name: NodeName) =>
    candidates.find(({ node }) => isSameNodeName(node.name, name))?.node.id;
  return new Map([...greetings].filter(([, { node }]) => findOwner(node.name) === node.id));
}

export interface Identities {
  readonly members: readonly Node[];
  readonly configuredNodes: readonly ConfiguredNode[];
}

/** Names the nodes of the ring and of the node list. All processes with these greetings get the same result. */
export function identifyNodes(
  ringMembers: readonly Node[],
  greetings: readonly Greeting[],
  earlierNames: NamesById,
): Identities {
  const lists = greetings.map(({ configuredNodes }) => configuredNodes);

  // While an administrator adds a node, the nodes have different lists: the longest one is the newest.
  const longest = lists.reduce((selected, list) => (list.length > selected.length ? list : selected));

  // Rule 4: the greetings come first. A new host can have the id of a former one, whose name is still in an old node list.
  const names = assignNames([
    ...greetings.map(({ node }) => node),
    ...longest,
    ...lists.flat(),
    ...[...earlierNames].map(([id, name]) => ({ id, name })),
    ...ringMembers,
  ]);

  const getName = (id: NodeId) => names.get(id) ?? createPlaceholder(id);
  return {
    members: ringMembers.map(({ id }) => ({ id, name: getName(id) })),
    configuredNodes: longest.map(({ id, name, votes }) => {
      if (id === undefined) return { name, votes };
      const isInAllLists = lists.every(list => list.some(node => node.id === id));
      return { ...(isInAllLists ? { id } : {}), name: getName(id), votes };
    }),
  };
}

/** The first claim to an id or to a name wins. */
function assignNames(claims: readonly Omit<ConfiguredNode, 'votes'>[]): NamesById {
  const names = new Map<NodeId, NodeName>();
  const usedNames = new Set<string>();
  for (const { id, name } of claims.filter(isNamed)) {
    if (id === undefined || names.has(id) || usedNames.has(nodeNameKey(name))) continue;
    names.set(id, name);
    usedNames.add(nodeNameKey(name));
  }
  return names;
}
