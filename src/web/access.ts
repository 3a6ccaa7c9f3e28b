/**
 * Access to the API requires a session, a token, or the key of the server. The key has the permissions of the server's
 * account, and only root and that account can read its file.
 */

import { hash, timingSafeEqual } from 'node:crypto';
import { isIP } from 'node:net';
import type { HttpBindings } from '@hono/node-server';
import type { Context, MiddlewareHandler } from 'hono';
import { getCookie, setCookie } from 'hono/cookie';
import { ABILITIES, type Ability } from '../core/api/inventory.ts';
import { explainLimit } from '../core/cib/access/limit.ts';
import { mayWriteAnything, readPermissions } from '../core/cib/access/permissions.ts';
import { canWriteSection } from '../core/cib/access/write-access.ts';
import { ROLES } from '../core/crm-language/acl-roles.ts';
import type { User } from '../core/messages/client.ts';
import type { XmlElement } from '../core/xml/element.ts';
import { hideSecretsAndDigests } from '../planning/base/secrets.ts';
import { type ClusterState, NO_CONNECTION } from './cluster.ts';
import { ApiError } from './errors.ts';
import { formatLogin } from './login.ts';
import type { Services } from './services.ts';
import { createSession, SESSION_SECONDS, type Session } from './sessions.ts';
import { findTokenUser } from './tokens.ts';

/** A request with a verified user. */
export interface Caller extends Services {
  readonly context: Context;
  readonly user: User;
  /** Absent for a token and for the key. */
  readonly session?: Session;
}

const COOKIE = 'pacemaker-web';

/** Without a session, deletes the cookie. */
export async function setSessionCookie(
  context: Context,
  { sessions, proxy }: Services,
  session?: Session,
): Promise<void> {
  setCookie(context, COOKIE, session === undefined ? '' : await sessions.sign(session, 'cookie'), {
    httpOnly: true,
    sameSite: 'Strict',
    secure: new URL(context.req.url).protocol === 'https:' || isFromProxy(context, proxy),
    maxAge: session === undefined ? 0 : SESSION_SECONDS,
    path: '/',
  });
}

/** `/?key=KEY` opens a session, `/?key=TICKET` continues one. Both lead to the same address without the key. */
export const acceptKey =
  (services: Services): MiddlewareHandler =>
  async (context, next) => {
    const url = new URL(context.req.url);
    const key = url.searchParams.get('key');
    if (key === null) return next();
    const session = isKey(services, key)
      ? createSession(services.account)
      : await services.sessions.read(key, 'ticket');
    if (session !== undefined) await setSessionCookie(context, services, session);
    const attempt = { account: (session ?? services.account).user, address: findClientAddress(context) };
    services.log?.(
      formatLogin(attempt, session === undefined ? 'Login refused: wrong key' : 'accepted with a key'),
    );
    url.searchParams.delete('key');
    if (session === undefined) url.searchParams.set('refused', 'key');
    return context.redirect(`/${url.search}`);
  };

/** The time of the comparison does not depend on the text. */
const isKey = ({ key }: Services, text: string): boolean =>
  timingSafeEqual(hash('sha256', text, 'buffer'), hash('sha256', key, 'buffer'));

/** A server on `::` gets IPv4 addresses with a prefix, which no rule of the host matches. A closed connection has none. */
export const findClientAddress = (context: Context): string =>
  (context.env as Partial<HttpBindings> | undefined)?.incoming?.socket.remoteAddress?.replace(
    /^::ffff:(?=\d+\.)/,
    '',
  ) ?? '';

/** Accepts a session in the cookie, and a token or the key as `Authorization: Bearer …`. */
export async function authenticate(context: Context, services: Services): Promise<Caller> {
  const secret = /^Bearer (\S+)$/.exec(context.req.header('Authorization') ?? '')?.[1];
  if (secret === undefined) {
    const session =
      (await services.sessions.read(getCookie(context, COOKIE) ?? '', 'cookie')) ?? refuseLogin();
    return { ...services, context, session, user: { user: session.user, groups: session.groups } };
  }
  const address = findClientAddress(context);
  const user = isKey(services, secret)
    ? services.account
    : findTokenUser(requireCib(services), { secret, address });
  return { ...services, context, user: user ?? refuseLogin() };
}

function refuseLogin(): never {
  throw new ApiError(
    401,
    'no-login',
    'Log in, or open the address that "pacemaker-web --show-address" prints on the host',
  );
}

/** A proxy passes on the browser's `Origin`, and its `Host` either unchanged or as `X-Forwarded-Host`. */
const isFromProxy = ({ req: request }: Context, proxy: URL | undefined): boolean =>
  proxy !== undefined &&
  (request.header('Origin') === proxy.origin ||
    [request.header('Host'), request.header('X-Forwarded-Host')].includes(proxy.host));

/** A page of another site must not change anything with the cookie of this one. */
export const refuseForeignPages =
  ({ proxy }: Services): MiddlewareHandler =>
  async ({ req: request }, next) => {
    const origin = request.header('Origin');
    if (request.method === 'GET' || [undefined, new URL(request.url).origin, proxy?.origin].includes(origin))
      return next();
    throw new ApiError(403, 'foreign-origin', `Requests from pages of ${origin} are refused`);
  };

/** Without TLS, a page of another site can reach this server by a name of that site that resolves to a loopback address. */
export const refuseForeignHosts =
  ({ plainHostName, proxy }: Services): MiddlewareHandler =>
  async ({ req: request }, next) => {
    const { hostname } = new URL(request.url);
    const isAddress = isIP(hostname.replace(/^\[|\]$/g, '')) !== 0;
    if (
      plainHostName === undefined ||
      isAddress ||
      ['localhost', plainHostName.toLowerCase(), proxy?.hostname].includes(hostname)
    )
      return next();
    const remedy = 'start pacemaker-web with --name or, behind a proxy, with --proxy';
    throw new ApiError(403, 'foreign-host', `This server is not ${hostname}; if it should be, ${remedy}`);
  };

/** The whole CIB, regardless of any user. */
export function requireCib({ cluster }: Services) {
  if (cluster.cib === undefined) throw new ApiError(503, NO_CONNECTION.refusal, NO_CONNECTION.message);
  return cluster.cib;
}

export function readState(caller: Caller): ClusterState {
  requireCib(caller);
  return caller.cluster.readState(caller.user) ?? deny(caller, 'read the configuration');
}

/** Requires access to the whole configuration, for replies that ACLs cannot filter. */
export function readWholeState(caller: Caller): ClusterState {
  const state = readState(caller);
  return state.cib === caller.cluster.cib ? state : deny(caller, 'read the whole configuration');
}

/** A user who may configure resources can run programs as root, and so read their passwords. */
export function mayUseSecrets(caller: Caller): boolean {
  const { user: name, groups } = caller.user;
  return canWriteSection(requireCib(caller), 'resources', { name, groups }, caller.cluster.clock().now);
}

export const hideFrom = ({ cluster }: Caller, cib: XmlElement): XmlElement =>
  hideSecretsAndDigests({ cib, ...cluster.clock() });

/** The CIB for the user's plans and questions. Their answers would show whether a text equals a password. */
export function readPlanningCib(caller: Caller): XmlElement {
  const { cib } = readState(caller);
  return mayUseSecrets(caller) ? cib : hideFrom(caller, cib);
}

/** Requires write access to a section, for programs that the server runs itself. */
export function requireWriteAccess(caller: Caller, section: string): void {
  const { user: name, groups } = caller.user;
  if (!canWriteSection(requireCib(caller), section, { name, groups }, caller.cluster.clock().now))
    deny(caller, `write the section ${section}`);
}

export function requireAnyWriteAccess(caller: Caller): void {
  const { user: name, groups } = caller.user;
  if (!mayWriteAnything(requireCib(caller), { name, groups }, caller.cluster.clock().now))
    deny(caller, 'change the cluster');
}

const SECTION_ABILITIES = [
  ['resources', 'run-agents'],
  ['status', 'fence'],
  ['alerts', 'test-alerts'],
  ['acls', 'give-access'],
] as const;

export function listAbilities({ cluster, user: { user: name, groups } }: Caller): readonly Ability[] {
  const [{ cib }, { now }] = [cluster, cluster.clock()];
  if (cib === undefined) return [];
  const permissions = readPermissions(cib, { name, groups }, now);
  if (permissions === undefined) return ABILITIES;
  const writes = permissions.filter(({ kind }) => kind === 'write');
  if (writes.length === 0) return [];
  return [
    'operate',
    ...(writes.every(({ xpath }) => ROLES.operate.writes.includes(xpath)) ? [] : (['configure'] as const)),
    ...SECTION_ABILITIES.flatMap(([section, ability]) =>
      canWriteSection(cib, section, { name, groups }, now) ? ability : [],
    ),
  ];
}

function deny({ user: { user: name, groups }, cluster }: Caller, action: string): never {
  const reason = cluster.cib && explainLimit(cluster.cib, { name, groups }, cluster.clock().now);
  const message = `${name} has no permission to ${action}`;
  throw new ApiError(403, 'denied', reason === undefined ? message : `${message}: ${reason}`);
}
