/** The permissions that the section `acls` gives to a user. */

import { lookUp } from '../../base/table.ts';
import type { Instant } from '../../base/time.ts';
import { attribute, child, idOf, type XmlElement } from '../../xml/element.ts';
import { type Match, select } from '../../xml/select.ts';
import { readClusterOptions } from '../cluster-options.ts';
import { sectionOf } from '../sections.ts';

export interface CibUser {
  readonly name: string;
  readonly groups?: readonly string[];
}

export type PermissionKind = 'read' | 'write' | 'deny';

export interface Permission {
  readonly kind: PermissionKind;
  readonly xpath: string;
}

/** These users can do everything. */
const UNRESTRICTED_USERS: ReadonlySet<string> = new Set(['root', 'hacluster']);

const KINDS: Readonly<Record<string, PermissionKind>> = { read: 'read', write: 'write', deny: 'deny' };

export const isUnrestricted = (userName: string): boolean => UNRESTRICTED_USERS.has(userName);

/**
 * The user `role:ID` has the permissions of one `acl_role`, also without `enable-acl`: a token of the HTTP API. No account
 * has a colon in its name.
 */
export const ROLE_USER_PREFIX = 'role:';

/** The group of the local accounts that may connect to `pacemakerd`. */
export const CLUSTER_GROUP = 'haclient';

/**
 * The *limit*: while this role exists and `enable-acl` is off, a member of haclient has its permissions and those of its own roles.
 * `enable-acl` would also lock out bundles and remote nodes, whose users have no group.
 */
export const LIMIT_ROLE = 'haclient-limit';

export function findLimit(cib: XmlElement): XmlElement | undefined {
  const acls = sectionOf(cib, 'acls');
  return acls && child(acls, 'acl_role', LIMIT_ROLE);
}

export const isMember = ({ name, groups }: CibUser): boolean =>
  !isUnrestricted(name) && groups?.includes(CLUSTER_GROUP) === true;

/** Whether the limit restricts the user, and not `enable-acl`. */
export const isLimited = (cib: XmlElement, user: CibUser, now: Instant): boolean =>
  isMember(user) && findLimit(cib) !== undefined && !areAclsEnabled(cib, now);

/** Returns the permissions of a user, or `undefined` if ACLs do not restrict the user. */
export function readPermissions(
  cib: XmlElement,
  user: CibUser,
  now: Instant,
): readonly Permission[] | undefined {
  if (user.name.startsWith(ROLE_USER_PREFIX)) return readRole(cib, user.name.slice(ROLE_USER_PREFIX.length));
  if (user.name === '' || isUnrestricted(user.name)) return undefined;
  if (isLimited(cib, user, now)) return [...readRole(cib, LIMIT_ROLE), ...readOwnPermissions(cib, user)];
  return areAclsEnabled(cib, now) ? readOwnPermissions(cib, user) : undefined;
}

export const mayWriteAnything = (cib: XmlElement, user: CibUser, now: Instant): boolean =>
  readPermissions(cib, user, now)?.some(({ kind }) => kind === 'write') ?? true;

function readOwnPermissions(cib: XmlElement, user: CibUser): readonly Permission[] {
  const acls = sectionOf(cib, 'acls');
  if (acls === undefined) return [];
  return acls.children
    .filter(entry => appliesToUser(entry, user))
    .flatMap(entry => readEntry(entry, acls, new Set()));
}

function readRole(cib: XmlElement, id: string): readonly Permission[] {
  const acls = sectionOf(cib, 'acls');
  const role = acls && child(acls, 'acl_role', id);
  return acls === undefined || role === undefined ? [] : readEntry(role, acls, new Set([id]));
}

export const areAclsEnabled = (cib: XmlElement, now: Instant): boolean =>
  readClusterOptions(cib, { now }).flag('enable-acl');

/** Schemas before 2.0 have `acl_user` instead of `acl_target`. */
function appliesToUser(entry: XmlElement, user: CibUser): boolean {
  const name = attribute(entry, 'name') ?? idOf(entry) ?? '';
  if (entry.name === 'acl_group') return user.groups?.includes(name) === true;
  return (entry.name === 'acl_target' || entry.name === 'acl_user') && name === user.name;
}

/** Reads the permissions of a user or role. Schemas before 2.0 have `role_ref`, `read`, `write` and `deny`. */
function readEntry(
  entry: XmlElement,
  acls: XmlElement,
  enclosingRoles: ReadonlySet<string>,
): readonly Permission[] {
  return entry.children.flatMap(part => {
    if (part.name === 'role' || part.name === 'role_ref') {
      const id = idOf(part) ?? '';
      const role = child(acls, 'acl_role', id);
      if (role === undefined || enclosingRoles.has(id)) return [];
      return readEntry(role, acls, new Set([...enclosingRoles, id]));
    }
    const kind = lookUp(KINDS, part.name === 'acl_permission' ? (attribute(part, 'kind') ?? '') : part.name);
    const xpath = selectorOf(part);
    return kind === undefined || xpath === undefined ? [] : [{ kind, xpath }];
  });
}

/** The XPath expression of a permission, which can also name a tag, an id or an attribute. */
function selectorOf(permission: XmlElement): string | undefined {
  const tag = attribute(permission, 'object-type') ?? attribute(permission, 'tag');
  const reference = attribute(permission, 'reference') ?? attribute(permission, 'ref');
  const attributeName = attribute(permission, 'attribute');
  const xpath = attribute(permission, 'xpath');
  if (xpath !== undefined) return xpath;
  if (tag === undefined && reference === undefined) return undefined;
  const conditions = [
    ...(reference === undefined ? [] : [`@id='${reference}'`]),
    ...(attributeName === undefined ? [] : [`@${attributeName}`]),
  ];
  return `//${tag ?? '*'}${conditions.length === 0 ? '' : `[${conditions.join(' and ')}]`}`;
}

/** The permissions that select an element directly, for each element that has some. */
export type SelectedElements = ReadonlyMap<XmlElement, ReadonlySet<PermissionKind>>;

export function selectPermittedElements(
  cib: XmlElement,
  permissions: readonly Permission[],
): SelectedElements {
  const selected = new Map<XmlElement, Set<PermissionKind>>();
  for (const { kind, xpath } of permissions) {
    const selection = select(cib, xpath);
    // The target of such a permission is unknown, so it denies everything.
    if (kind === 'deny' && !selection.ok && selection.isBeyondLimit) return new Map();
    const matches: readonly Match[] = selection.ok ? selection.matches : [];
    for (const { element } of matches) selected.getOrInsert(element, new Set()).add(kind);
  }
  return selected;
}

/**
 * The access of a user to an element: the permission that selects the element itself, or else that of its nearest
 * ancestor. `deny` has priority over the others, and `write` over `read`.
 */
export function accessOf(
  element: XmlElement,
  inherited: PermissionKind,
  selected: SelectedElements,
): PermissionKind {
  const kinds = selected.get(element);
  if (kinds === undefined) return inherited;
  if (kinds.has('deny')) return 'deny';
  return kinds.has('write') ? 'write' : 'read';
}
