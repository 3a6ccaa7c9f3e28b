import { failWith, isExpectedFailure } from '../../base/failure.ts';
import { element, type XmlElement } from '../../xml/element.ts';
import { ObjectTable } from '../object-table.ts';
import {
  type ChangeResult,
  type CrmObject,
  getMemberIds,
  isResource,
  listObjects,
  MEMBER_REFERENCE,
} from '../objects.ts';
import { adjustConstraints } from './enter-container.ts';

/** Adds a primitive to a group: before or after the neighbor, or at the end. */
export function addGroupMember(
  cib: XmlElement,
  groupId: string,
  id: string,
  position?: { readonly side: 'before' | 'after'; readonly neighbor: string },
): ChangeResult {
  const objects = listObjects(cib);
  const group = findGroup(objects, groupId);
  if (group === undefined) return failWith(`group ${groupId} does not exist`);
  const resource = objects.find(object => object.id === id && isResource(object.kind));
  if (resource === undefined) {
    return failWith(`resource ${id} does not exist`);
  }
  if (resource.kind !== 'primitive') return failWith(`${id} is not a primitive`);
  const container = objects.find(object => getMemberIds(object).includes(id));
  if (container !== undefined) return failWith(`${id} is already a member of ${container.id}`);
  const members = getMemberIds(group);
  if (position === undefined) return setMembers(cib, group, [...members, id]);
  const neighborIndex = members.indexOf(position.neighbor);
  if (neighborIndex < 0) return failWith(`${position.neighbor} is not a member of group ${groupId}`);
  const index = position.side === 'after' ? neighborIndex + 1 : neighborIndex;
  return setMembers(cib, group, members.toSpliced(index, 0, id));
}

export function removeGroupMember(cib: XmlElement, groupId: string, id: string): ChangeResult {
  const group = findGroup(listObjects(cib), groupId);
  if (group === undefined) return failWith(`group ${groupId} does not exist`);
  const members = getMemberIds(group);
  if (!members.includes(id)) return failWith(`${id} is not a member of group ${groupId}`);
  if (members.length === 1) {
    return failWith(`${id} is the only member of group ${groupId}; delete the group instead`);
  }
  const otherMembers = members.filter(member => member !== id);
  return setMembers(cib, group, otherMembers);
}

/** Replaces all members of a group. */
export function setGroupMembers(cib: XmlElement, groupId: string, members: readonly string[]): ChangeResult {
  const objects = listObjects(cib);
  const group = findGroup(objects, groupId);
  if (group === undefined) return failWith(`group ${groupId} does not exist`);
  if (members.length === 0) return failWith(`group ${groupId} needs a member; delete the group instead`);
  const [problem] = members.flatMap(id => {
    const container = objects.find(object => object !== group && getMemberIds(object).includes(id));
    if (container !== undefined) return `${id} is already a member of ${container.id}`;
    return objects.some(object => object.id === id && object.kind === 'primitive')
      ? []
      : `${id} is not a primitive`;
  });
  return problem === undefined ? setMembers(cib, group, members) : failWith(problem);
}

const findGroup = (objects: readonly CrmObject[], id: string): CrmObject | undefined =>
  objects.find(object => object.kind === 'group' && object.id === id);

function setMembers(cib: XmlElement, group: CrmObject, members: readonly string[]): ChangeResult {
  const otherChildren = group.element.children.filter(child => child.name !== MEMBER_REFERENCE);
  const references = members.map(id => element(MEMBER_REFERENCE, { id }));
  const children = [...otherChildren, ...references];
  const changed = { ...group, element: { ...group.element, children } };
  const table = new ObjectTable(cib);
  table.put(changed);
  const adjustment = adjustConstraints(table, changed, group);
  return isExpectedFailure(adjustment) ? adjustment : { ...adjustment, cib: table.toCib() };
}
