/** The CIB writes that bring the transient attributes in `status` in line with the attribute table. */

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

/** Leaves out attributes that are damped, and nodes without a known id. */
export function createCibWrites(
  table: Table,
  cib: XmlElement,
  members: readonly Member[],
  now: Instant,
): readonly CibRequest[] {
  const ids = findNodeIds(cib, members);
  const updates: XmlElement[] = [];
  const deletions: CibRequest[] = [];
  for (const [node, id] of ids) {
    const cibAttributes = readTransientAttributes(cib, id);
    const sets = createSetUpdates(table, node, id, cibAttributes, now);
    if (sets.length > 0) {
      const remote_node = id === (node as string) && isRemoteNode(cib, node) ? 'true' : undefined;
      updates.push(
        element('node_state', { id, uname: node, remote_node }, [
          element('transient_attributes', { id }, sets),
        ]),
      );
    }
    deletions.push(...createDeletions(table, node, id, cibAttributes, now));
  }
  if (updates.length === 0) return deletions;
  const input = element('status', {}, updates);
  const update: CibRequest = {
    kind: 'cib',
    operation: 'modify',
    section: 'status',
    input,
    allowCreate: true,
  };
  return [update, ...deletions];
}

/** The calls that write one attribute of these nodes to the CIB, or without a value delete it. */
export function describeAttributeChanges(
  { cib, members }: { readonly cib: XmlElement | undefined; readonly members: readonly Member[] },
  {
    name,
    nodes,
    value,
  }: { readonly name: string; readonly nodes: readonly NodeName[]; readonly value?: string | undefined },
): readonly CibCall[] {
  if (cib === undefined) return [];
  const ids = findNodeIds(cib, members);
  return nodes.flatMap((node): CibCall[] => {
    const id = ids.get(node);
    if (id === undefined) return [];
    const present = readTransientAttributes(cib, id).get(name);
    const {
      setName,
      set,
      id: pairId,
    } = present ?? {
      setName: 'instance_attributes',
      set: `status-${id}`,
      id: createNvpairId(`status-${id}`, name, new Set()),
    };
    const transient = `/cib/status/node_state[@id=${quoteXPath(id)}]/transient_attributes`;
    if (value === undefined)
      return [{ operation: 'delete', xpath: `${transient}//nvpair[@id=${quoteXPath(pairId)}]` }];
    const pair = element('nvpair', { id: pairId, name, value });
    const sets = element('transient_attributes', { id }, [element(setName, { id: set }, [pair])]);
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
    if (attribute.private || value === undefined || (attribute.dampedUntil ?? now) > now) continue;
    const cibAttribute = cibAttributes.get(name);
    if (cibAttribute?.value === value) continue;
    const { setName, set } = cibAttribute ?? getDefaultSet(attribute, id);
    const pair = element('nvpair', {
      id: cibAttribute?.id ?? createNvpairId(set, name, usedIds),
      name,
      value,
    });
    const key = `${setName} ${set}`;
    if (!sets.has(key)) sets.set(key, { set, setName, pairs: [] });
    sets.get(key)?.pairs.push(pair);
  }
  return [...sets.values()].map(({ set, setName, pairs }) => element(setName, { id: set }, pairs));
}

const getDefaultSet = ({ utilization, set }: Attribute, id: NodeId): Pick<CibAttribute, 'set' | 'setName'> =>
  utilization
    ? { setName: 'utilization', set: set ?? `status-${id}-utilization` }
    : { setName: 'instance_attributes', set: set ?? `status-${id}` };

function createDeletions(
  table: Table,
  node: NodeName,
  id: NodeId,
  cibAttributes: CibAttributes,
  now: Instant,
): readonly CibRequest[] {
  const obsolete = [...cibAttributes].filter(([name]) => {
    const attribute = table.get(name);
    return (
      attribute === undefined ||
      attribute.private ||
      (!attribute.values.has(node) && (attribute.dampedUntil ?? now) <= now)
    );
  });
  if (obsolete.length === 0) return [];
  const transient = `/cib/status/node_state[@id=${quoteXPath(id)}]/transient_attributes`;
  const paths =
    obsolete.length === cibAttributes.size
      ? [transient]
      : obsolete.map(
          ([, { set, setName, id: pair }]) =>
            `${transient}/${setName}[@id=${quoteXPath(set)}]/nvpair[@id=${quoteXPath(pair)}]`,
        );
  return paths.map(xpath => ({ kind: 'cib', operation: 'delete', xpath }));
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
  for (const node of sectionOf(cib, 'nodes')?.children ?? []) add(node);
  for (const name of listConfiguredRemoteNodes(cib)) {
    if (!ids.has(name)) ids.set(name, nodeId(name));
  }
  for (const state of sectionOf(cib, 'status')?.children ?? []) add(state);
  return ids;
}
