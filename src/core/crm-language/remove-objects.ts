import { lookUp } from '../base/table.ts';
import {
  attribute,
  attributePairs,
  idOf,
  withAttribute,
  withAttributes,
  type XmlElement,
} from '../xml/element.ts';
import {
  type CrmObject,
  type Entry,
  getMemberIds,
  getObjectKey,
  isContainer,
  listEntries,
  listObjects,
  replaceEntries,
} from './objects.ts';
import { REFERENCE_ATTRIBUTES, REFERENCE_ELEMENTS, redirectConstraints } from './rename-object.ts';
import { PAIR_ATTRIBUTES } from './statements/constraint.ts';

export interface RemovalResult {
  readonly cib: XmlElement;
  /** Other objects that were deleted because they are invalid without the given ones. */
  readonly dependents: readonly CrmObject[];
  readonly missingIds: readonly string[];
}

/**
 * Deletes objects and all references to them. Constraints that need the reference are deleted, too, and so are containers
 * and tags that become empty. The members of a deleted container are kept, and its constraints then refer to a member.
 */
export function removeObjects(cib: XmlElement, ids: readonly string[]): RemovalResult {
  const objects = listObjects(cib);
  const deletedKeys = new Set(objects.filter(({ id }) => ids.includes(id)).map(getObjectKey));
  const dependents: CrmObject[] = [];
  let entries = listEntries(redirectConstraintsToMembers(cib, objects, ids)).filter(
    entry => entry.kind === 'other' || !deletedKeys.has(getObjectKey(entry)),
  );
  let previousCount: number;
  do {
    previousCount = deletedKeys.size;
    entries = entries.flatMap((entry): readonly Entry[] => {
      if (entry.kind === 'other') return [entry];
      const remaining = removeReferences(entry, deletedKeys);
      if (remaining !== undefined) return [remaining];
      deletedKeys.add(getObjectKey(entry));
      dependents.push(entry);
      return [];
    });
  } while (deletedKeys.size > previousCount);
  const missingIds = ids.filter(id => !objects.some(object => object.id === id));
  return { cib: replaceEntries(cib, entries), dependents, missingIds };
}

/** Changes the constraints of deleted containers so that they refer to the first member that is kept. */
function redirectConstraintsToMembers(
  cib: XmlElement,
  objects: readonly CrmObject[],
  deletedIds: readonly string[],
): XmlElement {
  const ids = [...deletedIds];
  // A container is also deleted if all its members are. Members follow their containers, hence the reverse order.
  for (const object of [...objects].reverse()) {
    const members = getMemberIds(object);
    if (members.length > 0 && members.every(id => ids.includes(id)) && !ids.includes(object.id)) {
      ids.push(object.id);
    }
  }
  const findKeptMember = (containerId: string): string | undefined => {
    const container = objects.find(({ id }) => id === containerId);
    for (const member of container === undefined ? [] : getMemberIds(container)) {
      const keptMember = ids.includes(member) ? findKeptMember(member) : member;
      if (keptMember !== undefined) return keptMember;
    }
    return undefined;
  };
  let redirectedCib = cib;
  for (const from of ids) {
    const to = findKeptMember(from);
    if (to !== undefined) redirectedCib = redirectConstraints(redirectedCib, { from, to });
  }
  return redirectedCib;
}

/** Returns the object without references to deleted objects, or nothing if it is invalid without them. */
function removeReferences(object: CrmObject, deletedKeys: ReadonlySet<string>): CrmObject | undefined {
  for (const [name, value] of attributePairs(object.element)) {
    if (REFERENCE_ATTRIBUTES.includes(name) && deletedKeys.has(value)) return undefined;
    if (name === 'node' && deletedKeys.has(`node ${value}`)) return undefined;
  }
  const element = removeReferenceElements(object.element, deletedKeys);
  if (element === object.element) return object;
  const hadMembers = isContainer(object.kind) && getMemberIds(object).length > 0;
  if (hadMembers && getMemberIds({ ...object, element }).length === 0) return undefined;
  const isEmptied = element.children.length === 0;
  if (isEmptied && (object.kind === 'tag' || object.kind === 'fencing_topology')) return undefined;
  const hadSets = object.element.children.some(({ name }) => name === 'resource_set');
  const setMembers = element.children.flatMap(({ name, children }) =>
    name === 'resource_set' ? children : [],
  );
  const requiredMembers = object.kind === 'colocation' || object.kind === 'order' ? 2 : 1;
  if (hadSets && setMembers.length < requiredMembers) return undefined;
  return { ...object, element: replaceSetsByPair(element) };
}

function removeReferenceElements(element: XmlElement, deletedKeys: ReadonlySet<string>): XmlElement {
  const children = element.children
    .filter(child => !(REFERENCE_ELEMENTS.includes(child.name) && deletedKeys.has(idOf(child) ?? '')))
    .flatMap(child => (child.name === 'fencing-level' ? removeDevices(child, deletedKeys) : [child]))
    .map(child => removeReferenceElements(child, deletedKeys))
    .filter(child => child.name !== 'resource_set' || child.children.length > 0);
  const isUnchanged =
    children.length === element.children.length &&
    children.every((child, index) => child === element.children[index]);
  return isUnchanged ? element : { ...element, children };
}

/** A level without devices is deleted. */
function removeDevices(level: XmlElement, deletedKeys: ReadonlySet<string>): readonly XmlElement[] {
  const devices = attribute(level, 'devices')?.split(',') ?? [];
  const remainingDevices = devices.filter(device => !deletedKeys.has(device));
  if (remainingDevices.length === devices.length) return [level];
  return remainingDevices.length === 0 ? [] : [withAttribute(level, 'devices', remainingDevices.join(','))];
}

/** Simplifies a constraint whose resource sets have only two members. */
function replaceSetsByPair(constraint: XmlElement): XmlElement {
  const names = lookUp(PAIR_ATTRIBUTES, constraint.name);
  const members = constraint.children
    .filter(({ name }) => name === 'resource_set')
    .flatMap(set => set.children.map(member => ({ set, id: idOf(member) ?? '' })));
  const [first, second] = members;
  if (names === undefined || first === undefined || second === undefined || members.length > 2) {
    return constraint;
  }
  const isOneSet = first.set === second.set;
  if (isOneSet && attribute(first.set, 'sequential') === 'false') return constraint;
  // In `rsc_colocation`, `rsc` depends on `with-rsc`, but within a set the second member depends on the first.
  const isReversed = isOneSet && constraint.name === 'rsc_colocation';
  const [pairFirst, pairSecond] = isReversed ? [second, first] : [first, second];
  const children = constraint.children.filter(({ name }) => name !== 'resource_set');
  return withAttributes(
    { ...constraint, children },
    {
      [names.first]: pairFirst.id,
      [names.firstQualifier]: attribute(pairFirst.set, names.qualifier),
      [names.second]: pairSecond.id,
      [names.secondQualifier]: attribute(pairSecond.set, names.qualifier),
    },
  );
}

/** Deletes the whole configuration, except the nodes unless `nodes` is set. */
export const eraseObjects = (cib: XmlElement, { nodes }: { readonly nodes: boolean }): XmlElement =>
  replaceEntries(
    cib,
    listEntries(cib).filter(entry => entry.kind === 'node' && !nodes),
  );
