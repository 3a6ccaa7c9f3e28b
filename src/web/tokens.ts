/**
 * Tokens for scripts. A token is an ACL role with the digest of a secret in its description. So it is valid on all nodes,
 * `pacemakerd` enforces its permissions, and only a user who may write the ACLs can create or revoke one.
 */
import { hash, randomBytes } from 'node:crypto';
import { BlockList, isIPv4 } from 'node:net';
import { z } from 'zod';
import type { Token } from '../core/api/inventory.ts';
import { ROLE_USER_PREFIX } from '../core/cib/access/permissions.ts';
import { sectionOf } from '../core/cib/sections.ts';
import { formatRole, ROLE_NAMES } from '../core/crm-language/acl-roles.ts';
import type { User } from '../core/messages/client.ts';
import { attribute, childrenNamed, idOf, type XmlElement } from '../core/xml/element.ts';

const describeNetworkError = ({ input }: { readonly input?: unknown }): string =>
  `${JSON.stringify(input)} is no network; write an address with its prefix length, such as 192.0.2.0/24`;

export const TOKEN = z.strictObject({
  name: z.string().regex(/^[a-zA-Z0-9_-]{1,40}$/, 'use at most 40 letters, digits, "-" and "_"'),
  role: z.enum(ROLE_NAMES),
  expires: z.iso.datetime(),
  networks: z
    .array(z.union([z.cidrv4(), z.cidrv6()], { error: describeNetworkError }))
    .max(20)
    .default([])
    .describe('Empty: any address'),
});

const ID_PREFIX = 'token-';
const DESCRIPTION = /^(\w+) until (\S+) from (\S+) sha256:(\w+)$/;

export const getRoleId = (name: string): string => `${ID_PREFIX}${name}`;

/** The secret for the script, and the statement for the configuration. */
export function createToken({ name, role, expires, networks }: Token) {
  const secret = `pcmk_${randomBytes(24).toString('base64url')}`;
  const description = `${role} until ${expires} from ${networks.join() || 'anywhere'} sha256:${hash('sha256', secret)}`;
  return { secret, statement: formatRole(role, { id: getRoleId(name), description }) };
}

/** The tokens by the digest of their secret. */
export function readTokens(cib: XmlElement): ReadonlyMap<string, Token> {
  const tokens = new Map<string, Token>();
  for (const element of childrenNamed(sectionOf(cib, 'acls') ?? cib, 'acl_role')) {
    const id = idOf(element) ?? '';
    const [, role, expires, from = '', digest = ''] =
      DESCRIPTION.exec(attribute(element, 'description') ?? '') ?? [];
    const networks = from === 'anywhere' ? [] : from.split(',');
    const { data } = TOKEN.safeParse({ name: id.slice(ID_PREFIX.length), role, expires, networks });
    if (data !== undefined && id.startsWith(ID_PREFIX)) tokens.set(digest, data);
  }
  return tokens;
}

export function findTokenUser(
  cib: XmlElement,
  { secret, address }: { readonly secret: string; readonly address: string },
): User | undefined {
  const token = readTokens(cib).get(hash('sha256', secret));
  if (
    token === undefined ||
    Date.parse(token.expires) <= Date.now() ||
    !isInNetworks(address, token.networks)
  )
    return undefined;
  return { user: `${ROLE_USER_PREFIX}${getRoleId(token.name)}`, groups: [] };
}

function isInNetworks(address: string, networks: readonly string[]): boolean {
  const getFamily = (text: string) => (isIPv4(text) ? 'ipv4' : 'ipv6');
  const list = new BlockList();
  for (const [network = '', length] of networks.map(text => text.split('/')))
    list.addSubnet(network, Number(length), getFamily(network));
  return networks.length === 0 || list.check(address, getFamily(address));
}
