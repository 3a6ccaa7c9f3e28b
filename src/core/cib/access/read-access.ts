import type { Instant } from '../../base/time.ts';
import { idOf, type XmlElement } from '../../xml/element.ts';
import {
  accessOf,
  type CibUser,
  type Permission,
  type PermissionKind,
  readPermissions,
  type SelectedElements,
  selectPermittedElements,
} from './permissions.ts';

/**
 * Returns the part of a CIB that a user can read, `undefined` if there is none. Unreadable elements with readable
 * descendants are kept with only their ids.
 */
export function selectReadablePart(cib: XmlElement, user: CibUser, now: Instant): XmlElement | undefined {
  const permissions = readPermissions(cib, user, now);
  return permissions === undefined || permitsAll(permissions)
    ? cib
    : removeUnreadable(cib, 'deny', selectPermittedElements(cib, permissions));
}

const permitsAll = (permissions: readonly Permission[]): boolean =>
  permissions.some(({ xpath }) => xpath === '/cib') && permissions.every(({ kind }) => kind !== 'deny');

function removeUnreadable(
  element: XmlElement,
  inherited: PermissionKind,
  selected: SelectedElements,
): XmlElement | undefined {
  const access = accessOf(element, inherited, selected);
  const children = element.children.flatMap(child => removeUnreadable(child, access, selected) ?? []);
  if (access !== 'deny') {
    const isUnchanged =
      children.length === element.children.length &&
      children.every((child, index) => child === element.children[index]);
    return isUnchanged ? element : { ...element, children };
  }
  if (children.length === 0) return undefined;
  const id = idOf(element);
  return { name: element.name, attributes: id === undefined ? [] : ['id', id], children };
}
