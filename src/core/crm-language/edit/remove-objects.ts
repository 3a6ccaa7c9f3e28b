import { lookUp } from '../../base/table.ts';
import { parseRole } from '../../model/role.ts';
import {
  attribute,
  attributePairs,
  idOf,
  withAttribute,
  withAttributes,
  type XmlElement,
} from '../../xml/element.ts';
import { isReference } from '../assign-ids.ts';
import { isSequential } from '../contradictions.ts';
import { ObjectTable } from '../object-table.ts';
import {
  type CrmObject,
  type Entry,
  getMemberIds,
  getObjectKey,
  isContainer,
  listEntries,
  listObjects,
  replaceEntries,
} from '../objects.ts';
import { PAIR_ATTRIBUTES } from '../parse/statements/constraint.ts';
import { REFERENCE_ATTRIBUTES } from '../references.ts';
import { getAttributeValue, setAttributeValue } from './attribute-values.ts';
import { passConstraintsToMembers } from './leave-container.ts';

const META = 'meta_attributes';

export interface RemovalResult {
  readonly cib: XmlElement;
  /** Other objects that were deleted because they are invalid without the given ones. */
  readonly dependents: readonly CrmObject[];
  readonly missingIds: readonly string[];
}

/**
 * Deletes objects and all references to them. Constraints that need the reference are deleted, too, and so are containers
 * and tags that become empty. The members of a deleted container are kept, and its constraints and its stop then apply to each of them.
 * `ids` can also have keys, such as `acl_target web`.
 */
export function removeObjects(cib: XmlElement, ids: readonly string[]): RemovalResult {
  const objects = listObjects(cib);
  const deletedKeys = new Set(ids.flatMap(id => findNamedObjects(objects, id)).map(getObjectKey));
  const dependents: CrmObject[] = [];
  let entries = listEntries(passOnConstraints(passOnStops(cib, objects, ids), objects, ids)).filter(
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
  const missingIds = ids.filter(id => findNamedObjects(objects, id).length === 0);
  return { cib: replaceEntries(cib, entries), dependents, missingIds };
}

/** A node or a user can have the name of another object. Their id then means that object, and only their key means them. */
function findNamedObjects(objects: readonly CrmObject[], name: string): readonly CrmObject[] {
  const namesakes = objects.filter(({ id }) => id === name);
  const owner = objects.find(object => getObjectKey(object) === name);
  if (owner === undefined) return namesakes.slice(0, 1);

  // A remote node exists only by the resource of its connection.
  const isRemoteNode = ({ kind, element }: CrmObject): boolean =>
    kind === 'node' && attribute(element, 'type') === 'remote';
  return [owner, ...namesakes.filter(isRemoteNode)];
}

/** Otherwise the deletion of a stopped group would start its members, each on a node of its own. */
function passOnStops(
  cib: XmlElement,
  objects: readonly CrmObject[],
  deletedIds: readonly string[],
): XmlElement {
  const stopped = new Set<string>();
  let changed = cib;

  // Containers precede their members, so the stop of a clone reaches the members of its deleted group.
  for (const object of objects.filter(({ kind }) => isContainer(kind) || kind === 'primitive')) {
    const { kind, id, element } = object;
    const isStopped =
      stopped.has(id) || parseRole(getAttributeValue(element, META, 'target-role') ?? '') === 'Stopped';

    if (deletedIds.includes(id)) {
      if (isStopped) for (const member of getMemberIds(object)) stopped.add(member);
    } else if (stopped.has(id)) {
      changed = setAttributeValue(changed, { kind, object: id, set: META, name: 'target-role' }, 'Stopped');
    }
  }
  return changed;
}

/** Containers precede their members, so the constraints of a clone reach the members of its deleted group. */
function passOnConstraints(
  cib: XmlElement,
  objects: readonly CrmObject[],
  deletedIds: readonly string[],
): XmlElement {
  const table = new ObjectTable(cib);
  const hasKeptPart = (id: string): boolean => {
    const object = table.get(id);
    const members = object === undefined ? [] : getMemberIds(object);
    return members.length === 0 ? !deletedIds.includes(id) : members.some(hasKeptPart);
  };
  for (const container of objects.filter(({ kind, id }) => isContainer(kind) && deletedIds.includes(id))) {
    const members = getMemberIds(container).filter(hasKeptPart);
    if (members.length > 0) passConstraintsToMembers(table, container, members);
  }
  return table.toCib();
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
    .filter(child => !(isReference(child) && deletedKeys.has(idOf(child) ?? '')))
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
  if (isOneSet && !isSequential(first.set)) return constraint;
  // A pair cannot express these options of a set.
  if (
    members.some(({ set }) => ['score', 'kind', 'ordering'].some(name => attribute(set, name) !== undefined))
  )
    return constraint;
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
      // The default of `then-action` is `first-action`, but that of a set is `start`.
      [names.secondQualifier]:
        attribute(pairSecond.set, names.qualifier) ?? (attribute(pairFirst.set, 'action') && 'start'),
    },
  );
}

/** Deletes the whole configuration, except the nodes unless `nodes` is set. */
export const eraseObjects = (cib: XmlElement, { nodes }: { readonly nodes: boolean }): XmlElement =>
  replaceEntries(
    cib,
    listEntries(cib).filter(entry => entry.kind === 'node' && !nodes),
  );
