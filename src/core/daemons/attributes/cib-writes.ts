/**
 * The CIB writes that bring the transient attributes in `status` in line with the attribute table.
 *
 * The changes of a *damped* attribute wait for the end of its dampening. A *private* attribute is in the table only.
 */

import { memoize } from '../../base/memoize.ts';
import type { Instant } from '../../base/time.ts';
import type { CibCall } from '../../cib/call.ts';
import { isRemoteNode, listConfiguredRemoteNodes } from '../../cib/remote-nodes.ts';
import { sectionOf } from '../../cib/sections.ts';
import type { CibRequest } from '../../messages/client.ts';
import { type NodeId, type NodeName, nodeId, nodeName } from '../../model/names.ts';
import { attribute, child, childrenNamed, element, idOf, type XmlElement } from '../../xml/element.ts';
import { quoteXPath } from '../../xml/xpath/quote.ts';
import type { Member } from '../contract.ts';
import type { Attribute, Table } from './table.ts';

/** An `nvpair` of a node's `transient_attributes`, with the element and the id of its set. */
interface CibAttribute {
  readonly setName: SetName;
  readonly id: string;
  readonly set: string;
  readonly value: string;
}

/**
 * One write for all new and changed values, and one for each deletion, or for all those of a node that keeps no attribute. Leaves out
 * attributes that are damped, and nodes without a known id.
 */
export function createCibWrites(
  table: Table,
  cib: XmlElement,
  members: readonly Member[],
  now: Instant,
): readonly CibRequest[] {
  const nodeStates: XmlElement[] = [];
  const deletions: CibRequest[] = [];
  for (const [node, id] of findNodeIds(cib, members)) {
    const cibAttributes = readTransientAttributes(cib, id);
    deletions.push(...createDeletions(table, node, id, cibAttributes, now));

    const sets = createSetUpdates(table, node, id, cibAttributes, now);
    if (sets.length === 0) continue;

    // The write can create the `node_state`, so that has its name and its kind. The id of a remote node is its name.
    const isRemote = id === (node as string) && isRemoteNode(cib, node);
    const identity = { id, uname: node, remote_node: isRemote ? 'true' : undefined };
    nodeStates.push(element('node_state', identity, [element('transient_attributes', { id }, sets)]));
  }
  if (nodeStates.length === 0) return deletions;

  const input = element('status', {}, nodeStates);
  const update: CibRequest = {
    kind: 'cib',
    operation: 'modify',
    section: 'status',
    input,
    allowCreate: true,
  };
  return [update, ...deletions];
}

/** A change of one attribute on several nodes; without a value, its deletion. */
interface AttributeChange {
  readonly name: string;
  readonly nodes: readonly NodeName[];
  readonly value?: string | undefined;
}

/** The CIB calls that have the effect of this change. They are not sent: they serve the check of a client's permissions. */
export function describeAttributeChanges(
  { cib, members }: { readonly cib: XmlElement | undefined; readonly members: readonly Member[] },
  { name, nodes, value }: AttributeChange,
): readonly CibCall[] {
  if (cib === undefined) return [];

  const ids = findNodeIds(cib, members);
  return nodes.flatMap((node): CibCall[] => {
    // The values of a node without an id are not written to the CIB.
    const id = ids.get(node);
    if (id === undefined) return [];

    // An existing attribute keeps its place in the CIB.
    const present = readTransientAttributes(cib, id).get(name);
    const setName = present?.setName ?? 'instance_attributes';
    const setId = present?.set ?? `status-${id}`;
    const pairId = present?.id ?? createNvpairId(setId, name, new Set());

    if (value === undefined) {
      const transient = `/cib/status/node_state[@id=${quoteXPath(id)}]/transient_attributes`;
      return [{ operation: 'delete', xpath: `${transient}//nvpair[@id=${quoteXPath(pairId)}]` }];
    }

    const pair = element('nvpair', { id: pairId, name, value });
    const sets = element('transient_attributes', { id }, [element(setName, { id: setId }, [pair])]);
    const input = element('status', {}, [element('node_state', { id, uname: node }, [sets])]);
    return [{ operation: 'modify', section: 'status', input, allowCreate: true }];
  });
}

const SET_NAMES = ['instance_attributes', 'utilization'] as const;
type SetName = (typeof SET_NAMES)[number];

type CibAttributes = ReadonlyMap<string, CibAttribute>;

const NO_ATTRIBUTES: CibAttributes = new Map();

/** The transient attributes of a node in the CIB, by name. The same object as long as they do not change. */
export function readTransientAttributes(cib: XmlElement, id: NodeId): CibAttributes {
  const status = sectionOf(cib, 'status');
  const state = status === undefined ? undefined : child(status, 'node_state', id);
  const transient = state === undefined ? undefined : child(state, 'transient_attributes');
  return transient === undefined ? NO_ATTRIBUTES : readSets(transient);
}

const readSets = memoize((transient: XmlElement): CibAttributes => {
  const attributes = new Map<string, CibAttribute>();
  const sets = SET_NAMES.flatMap(setName => childrenNamed(transient, setName).map(set => ({ setName, set })));
  for (const { setName, set } of sets) {
    for (const pair of childrenNamed(set, 'nvpair')) {
      const name = attribute(pair, 'name');
      if (name === undefined || attributes.has(name)) continue;
      attributes.set(name, {
        setName,
        id: idOf(pair) ?? '',
        set: idOf(set) ?? '',
        value: attribute(pair, 'value') ?? '',
      });
    }
  }
  return attributes;
});

const isDamped = ({ dampedUntil }: Attribute, now: Instant): boolean =>
  dampedUntil !== undefined && dampedUntil > now;

/** The attribute sets of one node with the values that the CIB lacks. */
function createSetUpdates(
  table: Table,
  node: NodeName,
  id: NodeId,
  cibAttributes: CibAttributes,
  now: Instant,
): readonly XmlElement[] {
  const sets = new Map<string, Pick<CibAttribute, 'set' | 'setName'> & { readonly pairs: XmlElement[] }>();
  const usedIds = new Set([...cibAttributes.values()].map(({ id }) => id));

  for (const [name, attribute] of table) {
    const value = attribute.values.get(node);
    if (attribute.private || value === undefined || isDamped(attribute, now)) continue;
    const cibAttribute = cibAttributes.get(name);
    if (cibAttribute?.value === value) continue;

    // An existing `nvpair` keeps its set and its id. Otherwise the write would add a second one with that name.
    const { setName, set } = cibAttribute ?? getDefaultSet(attribute, id);
    const pairId = cibAttribute?.id ?? createNvpairId(set, name, usedIds);

    const key = `${setName} ${set}`;
    if (!sets.has(key)) sets.set(key, { set, setName, pairs: [] });
    sets.get(key)?.pairs.push(element('nvpair', { id: pairId, name, value }));
  }
  return [...sets.values()].map(({ set, setName, pairs }) => element(setName, { id: set }, pairs));
}

const getDefaultSet = ({ utilization, set }: Attribute, id: NodeId): Pick<CibAttribute, 'set' | 'setName'> =>
  utilization
    ? { setName: 'utilization', set: set ?? `status-${id}-utilization` }
    : { setName: 'instance_attributes', set: set ?? `status-${id}` };

/** The writes that delete the attributes of one node which the CIB must no longer have. */
function createDeletions(
  table: Table,
  node: NodeName,
  id: NodeId,
  cibAttributes: CibAttributes,
  now: Instant,
): readonly CibRequest[] {
  const obsolete = [...cibAttributes].filter(([name]) => {
    const attribute = table.get(name);
    if (attribute === undefined || attribute.private) return true;
    // A deletion waits for the dampening, like any other change.
    return !attribute.values.has(node) && !isDamped(attribute, now);
  });
  if (obsolete.length === 0) return [];

  // If no attribute stays, as after the loss of the node, one write deletes them all.
  const transient = `/cib/status/node_state[@id=${quoteXPath(id)}]/transient_attributes`;
  if (obsolete.length === cibAttributes.size) return [{ kind: 'cib', operation: 'delete', xpath: transient }];

  return obsolete.map(([, { set, setName, id: pairId }]) => {
    const xpath = `${transient}/${setName}[@id=${quoteXPath(set)}]/nvpair[@id=${quoteXPath(pairId)}]`;
    return { kind: 'cib', operation: 'delete', xpath };
  });
}

/**
 * Replaces characters that are invalid in an XML id by dots, like Pacemaker. Two names can get the same id like this
 * (`disk:1`, `disk.1`): the second one gets a number.
 */
function createNvpairId(set: string, name: string, usedIds: Set<string>): string {
  const base = `${set}-${name.replace(/[^A-Za-z0-9_.-]/g, '.')}`;
  let id = base;
  for (let number = 2; usedIds.has(id); number += 1) id = `${base}-${number}`;
  usedIds.add(id);
  return id;
}

/** Ids of members, configured nodes, remote nodes and nodes in `status`, by name. */
export function findNodeIds(
  cib: XmlElement | undefined,
  members: readonly Member[],
): ReadonlyMap<NodeName, NodeId> {
  const ids = new Map(members.map(({ name, id }) => [name, id]));
  if (cib === undefined) return ids;

  // Until the DC has corrected it, the CIB can have a member's id with another name.
  const add = (node: XmlElement) => {
    const [name, id] = [attribute(node, 'uname'), idOf(node)];
    if (name === undefined || id === undefined || members.some(member => member.id === id)) return;
    if (!ids.has(nodeName(name))) ids.set(nodeName(name), nodeId(id));
  };

  // The first id of a name counts.
  for (const node of sectionOf(cib, 'nodes')?.children ?? []) add(node);
  for (const name of listConfiguredRemoteNodes(cib)) {
    if (!ids.has(name)) ids.set(name, nodeId(name));
  }
  for (const state of sectionOf(cib, 'status')?.children ?? []) add(state);
  return ids;
}
