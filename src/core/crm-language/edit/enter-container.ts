/** Keeps the meaning of constraints when their resources become members of a group, clone or bundle. */

import { type Failure, failWith } from '../../base/failure.ts';
import { attribute, childrenNamed, idOf, withChildren, type XmlElement } from '../../xml/element.ts';
import { findContradictions, hasGroupRule } from '../contradictions.ts';
import { collectObjects, type ObjectTable } from '../object-table.ts';
import { type CrmObject, getMemberIds, isConstraint, isContainer } from '../objects.ts';
import { listReferences, mapAttributes, replaceReferences } from '../references.ts';

/** Messages about the changed constraints, or the reason why the container must be refused. */
export type Adjustment = { readonly notes: readonly string[] } | Failure;

/** Call it after the table has got the container with its new members. `old` is the container before that change. */
export function adjustConstraints(table: ObjectTable, container: CrmObject, old?: CrmObject): Adjustment {
  const oldMembers = new Set(old === undefined ? [] : getMemberIds(old));
  const newMembers = getMemberIds(container).flatMap(id => (oldMembers.has(id) ? [] : (table.get(id) ?? [])));
  const ids = new Set(listWithMembers(table, newMembers).map(({ id }) => id));
  const listConstraints = () =>
    [...new Set([...ids].flatMap(id => table.listReferrers(id)))].filter(({ kind }) => isConstraint(kind));
  if (listConstraints().length === 0) return { notes: [] };
  const earlier = findContradictions(
    listConnected(table, container).flatMap(object => (object === container ? (old ?? []) : object)),
  );
  const findProblem = () => {
    const added = findContradictions(listConnected(table, container)).filter(
      ({ object }) => !earlier.some(other => other.object === object),
    );
    if (added.length === 0) return undefined;
    const reasons = added.map(({ object, message }) => `${object} ${message}`).join('; ');
    return failWith(
      `with these members of ${container.id}, ${reasons}. Change or delete the constraints first`,
    );
  };
  const notes: string[] = [];
  const changeAll = (change: (constraint: CrmObject) => XmlElement | undefined) => {
    for (const constraint of listConstraints())
      notes.push(...storeChange(table, constraint, change(constraint)));
  };
  const containers = collectObjects([container], ({ id }) => listContainers(table, id));
  const containerIds = containers.map(({ id }) => id);
  if (old !== undefined)
    changeAll(({ element }) => replaceGroupByEnds(element, containerIds, getMemberIds(old)));
  const problem = findProblem();
  if (problem !== undefined) return problem;
  const clone = containers.findLast(({ kind }) => kind !== 'group');
  if (clone !== undefined) {
    const clonedIds = new Set(listWithMembers(table, [clone]).map(({ id }) => id));
    changeAll(({ element }) => moveToClone(element, clone.id, clonedIds));
  } else if (old === undefined) changeAll(({ element }) => moveToGroup(element, container));
  return findProblem() ?? { notes };
}

const listWithMembers = (table: ObjectTable, objects: readonly CrmObject[]): readonly CrmObject[] =>
  collectObjects(objects, object => getMemberIds(object).map(id => table.get(id)));

export const listContainers = (table: ObjectTable, id: string): readonly CrmObject[] =>
  table.listReferrers(id).filter(object => isContainer(object.kind) && getMemberIds(object).includes(id));

/** Everything that orderings, colocations, tags and containers connect with the container. */
const listConnected = (table: ObjectTable, container: CrmObject): readonly CrmObject[] =>
  collectObjects([container], ({ kind, id, element }) => [
    ...(kind === 'primitive' ? [] : listReferences(element).map(reference => table.get(reference))),
    ...table
      .listReferrers(id)
      .filter(other => isContainer(other.kind) || ['order', 'colocation', 'tag'].includes(other.kind)),
  ]);

function storeChange(
  table: ObjectTable,
  constraint: CrmObject,
  element: XmlElement | undefined,
): readonly string[] {
  if (element === constraint.element) return [];
  if (element === undefined) {
    table.delete(constraint);
    return [`also deleted: ${constraint.kind} ${constraint.id}, whose resources are now in one clone`];
  }
  table.put({ ...constraint, element });
  return [
    `${constraint.kind} ${constraint.id} now refers to ${[...new Set(listReferences(element))].join(', ')}`,
  ];
}

/** A constraint between a group, or its clone, and a new member becomes one between that member and an earlier one. */
function replaceGroupByEnds(
  constraint: XmlElement,
  containerIds: readonly string[],
  members: readonly string[],
): XmlElement {
  const comesFirst =
    constraint.name === 'rsc_order' && containerIds.includes(listReferences(constraint)[0] ?? '');
  if (constraint.name !== 'rsc_order' && constraint.name !== 'rsc_colocation') return constraint;
  return replaceReferences(constraint, id =>
    containerIds.includes(id) ? (members.at(comesFirst ? -1 : 0) ?? id) : id,
  );
}

/**
 * Moves a reference to the group only if it means the same there. The group can start when its first member can, and
 * has started when its last member has. All other references stay with their members.
 */
function moveToGroup(constraint: XmlElement, group: CrmObject): XmlElement {
  const members = getMemberIds(group);
  const isInternal =
    listReferences(constraint).filter(id => id === group.id || members.includes(id)).length > 1;
  const hasOtherAction = ['first-action', 'then-action'].some(name =>
    /stop|demote/.test(attribute(constraint, name) ?? ''),
  );
  if (isInternal || hasOtherAction || !hasGroupRule(group, 'ordered') || !hasGroupRule(group, 'collocated'))
    return constraint;
  const isMandatory = /^\+?INFINITY$/.test(attribute(constraint, 'score') ?? '');
  const replace = (member: string | undefined) => (id: string) => (id === member ? group.id : id);
  const moved = mapAttributes(
    constraint,
    ['rsc', 'then', ...(isMandatory ? [] : ['with-rsc'])],
    replace(members[0]),
  );
  return mapAttributes(moved, ['first', ...(isMandatory ? ['with-rsc'] : [])], replace(members.at(-1)));
}

/** The scheduler reads each reference into a clone as the whole clone. Returns nothing if only the clone remains. */
function moveToClone(
  constraint: XmlElement,
  clone: string,
  clonedIds: ReadonlySet<string>,
): XmlElement | undefined {
  const moved = replaceReferences(constraint, id => (clonedIds.has(id) ? clone : id));
  const [first, then] = ['first-action', 'then-action'].map(name => attribute(moved, name));
  const hasTwoActions = then !== undefined && then !== (first ?? 'start');
  const isWithinClone =
    listReferences(moved).every(id => id === clone) && ['rsc_order', 'rsc_colocation'].includes(moved.name);
  if (isWithinClone && !hasTwoActions) return undefined;
  let previous: string | undefined;
  const removeRepetitions = (set: XmlElement): XmlElement => ({
    ...set,
    children: set.children.filter(member => {
      const key = `${idOf(member)} ${attribute(set, 'action')} ${attribute(set, 'role')}`;
      const isRepeated = idOf(member) === clone && key === previous;
      previous = key;
      return !isRepeated;
    }),
  });
  if (childrenNamed(moved, 'resource_set').length === 0) return moved;
  return withChildren(
    moved,
    moved.children
      .map(part => (part.name === 'resource_set' ? removeRepetitions(part) : part))
      .filter(part => part.name !== 'resource_set' || part.children.length > 0),
  );
}
