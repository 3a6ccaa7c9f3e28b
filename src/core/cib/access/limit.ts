/** The role that limits the members of haclient to reading, and the denial that such a member gets. */

import type { Instant } from '../../base/time.ts';
import { child, element, type XmlElement } from '../../xml/element.ts';
import { sectionOf } from '../sections.ts';
import { type CibUser, findLimit, isMember, LIMIT_ROLE, mayWriteAnything } from './permissions.ts';

/** The result of `crm configure role haclient-limit read xpath:/cib`. */
export const NEW_LIMIT: XmlElement = element('acl_role', { id: LIMIT_ROLE }, [
  element('acl_permission', { id: `${LIMIT_ROLE}-rule`, kind: 'read', xpath: '/cib' }),
]);

/** Returns the denial for a member that may write nothing in a cluster with the limit, and `undefined` for any other user. */
export function explainLimit(cib: XmlElement, user: CibUser, now: Instant): string | undefined {
  if (!isMember(user) || findLimit(cib) === undefined || mayWriteAnything(cib, user, now)) return undefined;
  return `${user.name} may change nothing; root can permit everything with: ${formatGrant(cib, user.name)}`;
}

const ADMINISTRATOR_ROLE = 'haclient-admin';

function formatGrant(cib: XmlElement, user: string): string {
  const acls = sectionOf(cib, 'acls') ?? element('acls');
  const hasRole = child(acls, 'acl_role', ADMINISTRATOR_ROLE) !== undefined;
  const account = /^[\w.@-]+$/.test(user) ? user : `'${user}'`;

  return [
    ...(hasRole ? [] : [`crm configure role ${ADMINISTRATOR_ROLE} write xpath:/cib`]),
    // An account has only one `acl_target`. Its name alone could also be that of a resource, such as `postgres`.
    ...(child(acls, 'acl_target', user) === undefined ? [] : [`crm configure delete 'acl_target ${user}'`]),
    `crm configure acl_target ${account} ${ADMINISTRATOR_ROLE}`,
  ].join(' && ');
}
