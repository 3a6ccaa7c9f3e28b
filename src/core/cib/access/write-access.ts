import type { Instant } from '../../base/time.ts';
import { updateElementAt } from '../../xml/edit.ts';
import { attribute, attributePairs, COMMENT, type XmlElement } from '../../xml/element.ts';
import { pairChildren } from '../patchset/pairing.ts';
import { ensureSection, pathOfSection } from '../sections.ts';
import {
  accessOf,
  type CibUser,
  type PermissionKind,
  readPermissions,
  type SelectedElements,
  selectPermittedElements,
} from './permissions.ts';

/** Whether a user may change one CIB into another. The permissions are those of the old CIB. */
export function isChangePermitted(
  before: XmlElement,
  after: XmlElement,
  user: CibUser,
  now: Instant,
): boolean {
  if (before === after) return true;
  const permissions = readPermissions(before, user, now);
  if (permissions === undefined) return true;
  if (permissions.length === 0) return false;
  return new ChangeCheck(
    selectPermittedElements(before, permissions),
    selectPermittedElements(after, permissions),
  ).permits(before, after, { old: 'deny', new: 'deny' });
}

/** Whether a user has the permission to write a section itself, not only parts of it. */
export function canWriteSection(cib: XmlElement, section: string, user: CibUser, now: Instant): boolean {
  if (readPermissions(cib, user, now) === undefined) return true;

  const before = ensureSection(cib, section);
  const after = updateElementAt(before, pathOfSection(before, section) ?? [], element => ({
    ...element,
    attributes: [...element.attributes, 'changed', 'true'],
  }));
  return isChangePermitted(before, after, user, now);
}

/** The access to the parent of an element, in the old and in the new CIB. */
interface Inherited {
  readonly old: PermissionKind;
  readonly new: PermissionKind;
}

class ChangeCheck {
  readonly #oldSelected: SelectedElements;
  readonly #newSelected: SelectedElements;

  constructor(oldSelected: SelectedElements, newSelected: SelectedElements) {
    this.#oldSelected = oldSelected;
    this.#newSelected = newSelected;
  }

  permits(before: XmlElement, after: XmlElement, inherited: Inherited): boolean {
    if (before === after) return true;
    const access: Inherited = {
      old: writeAccessOf(before, inherited.old, this.#oldSelected),
      new: writeAccessOf(after, inherited.new, this.#newSelected),
    };
    if (access.new !== 'write' && hasChangedAttributes(before, after)) return false;
    const { removedPositions, newChildren } = pairChildren(before.children, after.children);
    return (
      removedPositions.every(position => {
        const removed = before.children[position] as XmlElement;
        return writeAccessOf(removed, access.old, this.#oldSelected) === 'write';
      }) &&
      newChildren.every(({ element, oldChild, isMoved }) =>
        oldChild === undefined
          ? this.#permitsCreation(element, access.new, after.name === 'acls')
          : (!isMoved || access.new === 'write') && this.permits(oldChild.element, element, access),
      )
    );
  }

  /** Elements without attributes other than the id can be created by everybody, as parents of permitted elements. */
  #permitsCreation(element: XmlElement, inherited: PermissionKind, isInAcls: boolean): boolean {
    const access = writeAccessOf(element, inherited, this.#newSelected);
    const isOnlyParent =
      !isInAcls && element.name !== COMMENT && [...attributePairs(element)].every(([name]) => name === 'id');
    return (
      (access === 'write' || isOnlyParent) &&
      element.children.every(child =>
        this.#permitsCreation(child, access, isInAcls || element.name === 'acls'),
      )
    );
  }
}

/** A permission to read leaves the permission to write as it is. */
function writeAccessOf(
  element: XmlElement,
  inherited: PermissionKind,
  selected: SelectedElements,
): PermissionKind {
  const access = accessOf(element, inherited, selected);
  return access === 'read' ? inherited : access;
}

const hasChangedAttributes = (before: XmlElement, after: XmlElement): boolean =>
  before.attributes.length !== after.attributes.length ||
  [...attributePairs(before)].some(([name, value]) => attribute(after, name) !== value);
