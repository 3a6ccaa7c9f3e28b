/** A saved file has the rights as they were then. It must neither bring a revoked token back, nor lift the limit of haclient. */

import { findLimit, LIMIT_ROLE } from '../../core/cib/access/permissions.ts';
import { sectionOf } from '../../core/cib/sections.ts';
import { ObjectTable } from '../../core/crm-language/object-table.ts';
import type { CrmObject } from '../../core/crm-language/objects.ts';
import { attribute, idOf, type XmlElement } from '../../core/xml/element.ts';
import { createFinding, type Finding } from './finding.ts';

/** A token of the HTTP API is a role with the digest of its secret. */
export const isToken = ({ kind, id, element }: CrmObject): boolean =>
  kind === 'role' && id.startsWith('token-') && /sha256:\w+$/.test(attribute(element, 'description') ?? '');

export interface KeptAccess {
  readonly cib: XmlElement;
  /** Sentences that name the objects which differ from `loaded` afterwards. */
  readonly warnings: readonly string[];
}

/** Keeps the present tokens and the limit, as a whole configuration must. */
export function keepAccess(present: XmlElement, loaded: XmlElement): KeptAccess {
  const withTokens = keepTokens(present, loaded);
  const withLimit = keepLimit(present, withTokens.cib);
  return { cib: withLimit.cib, warnings: [...withTokens.warnings, ...withLimit.warnings] };
}

export function keepLimit(present: XmlElement, loaded: XmlElement): KeptAccess {
  const element = findLimit(present);
  if (element === undefined || findLimit(loaded) !== undefined) return { cib: loaded, warnings: [] };

  const table = new ObjectTable(loaded);
  table.put({ kind: 'role', id: LIMIT_ROLE, element });
  const warning = `the role ${LIMIT_ROLE} stays, and limits the members of haclient; "crm configure delete ${LIMIT_ROLE}" lifts the limit`;
  return { cib: table.toCib(), warnings: [warning] };
}

function indexTokens(cib: XmlElement): ReadonlyMap<string, CrmObject> {
  const roles = (sectionOf(cib, 'acls')?.children ?? [])
    .filter(({ name }) => name === 'acl_role')
    .map((element): CrmObject => ({ kind: 'role', id: idOf(element) ?? '', element }));
  return new Map(roles.filter(isToken).map(token => [token.id, token]));
}

/** The description has the digest of the secret, the end of the token and its networks. */
const isSameToken = (token: CrmObject, other: CrmObject | undefined): boolean =>
  other !== undefined && attribute(token.element, 'description') === attribute(other.element, 'description');

export function keepTokens(present: XmlElement, loaded: XmlElement): KeptAccess {
  const [presentTokens, loadedTokens] = [indexTokens(present), indexTokens(loaded)];
  const leftOut = [...loadedTokens.values()].filter(
    token => !isSameToken(token, presentTokens.get(token.id)),
  );
  const kept = [...presentTokens.values()].filter(token => !isSameToken(token, loadedTokens.get(token.id)));
  if (leftOut.length + kept.length === 0) return { cib: loaded, warnings: [] };

  const table = new ObjectTable(loaded);
  for (const token of leftOut.filter(({ id }) => !presentTokens.has(id))) table.delete(token);
  for (const token of kept) table.put(token);

  const listIds = (tokens: readonly CrmObject[]): string => tokens.map(({ id }) => id).join(', ');
  const warnings = [
    leftOut.length > 0 &&
      `these API tokens are left out: ${listIds(leftOut)}; the page Access creates new ones`,
    kept.length > 0 &&
      `these API tokens stay as they are: ${listIds(kept)}; "crm configure delete ID" revokes one`,
  ];
  return { cib: table.toCib(), warnings: warnings.filter(warning => warning !== false) };
}

/** `delete`, `edit` and `undo` name the role, so they may delete it. */
export function listLiftedLimit(before: XmlElement, after: XmlElement): readonly Finding[] {
  if (findLimit(before) === undefined || findLimit(after) !== undefined) return [];
  const message = `without the role ${LIMIT_ROLE} and without enable-acl, each member of haclient may do everything, and reads the passwords`;
  return [createFinding('lifted-limit', { object: LIMIT_ROLE, message })];
}
