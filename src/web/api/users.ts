/** Login, sessions and tokens. */
import { z } from 'zod';
import { ABILITIES } from '../../core/api/inventory.ts';
import { areAclsEnabled } from '../../core/cib/access/permissions.ts';
import { waitAtMost, waitForDisks } from '../../system/blocking-queue.ts';
import { type Caller, findClientAddress, listAbilities, readState, setSessionCookie } from '../access.ts';
import { commitChange } from '../commit.ts';
import { ApiError, reportMissing } from '../errors.ts';
import { CREDENTIALS, formatLogin, LoginLimit } from '../login.ts';
import { createSession, isIdle, markActive } from '../sessions.ts';
import { createToken, getRoleId, readTokens, TOKEN } from '../tokens.ts';
import { defineRoute, type Route } from './route.ts';
import { COMMIT, COMMIT_OPTIONS, NAME, NAMES } from './schemas.ts';

const SAVE_PATIENCE_MS = 5000;
const NOTHING = z.strictObject({});

const ROUTES = [
  defineRoute({
    method: 'get',
    path: '/session',
    summary:
      'The user, the servers of the other nodes, and a ticket that continues the session there as /?key=TICKET',
    reply: z.strictObject({
      user: z.string(),
      abilities: z.array(z.enum(ABILITIES)),
      areAclsEnabled: z.boolean(),
      peers: NAMES,
      ticket: z.string(),
    }),
    handle: async caller => {
      const { user, session, sessions, peers, cluster } = caller;
      return {
        user: user.user,
        abilities: listAbilities(caller),
        areAclsEnabled: cluster.cib !== undefined && areAclsEnabled(cluster.cib, cluster.clock().now),
        peers: peers.origins,
        ticket: session === undefined ? '' : await sessions.sign(session, 'ticket'),
      };
    },
  }),
  defineRoute({
    method: 'post',
    path: '/session',
    summary: 'Report input of the user: after 30 minutes without, a session can only read',
    access: 'idle',
    reply: NOTHING,
    handle: async caller => {
      const { context, session } = caller;
      if (session !== undefined && !isIdle(session))
        await setSessionCookie(context, caller, markActive(session));
      return {};
    },
  }),
  defineRoute({
    method: 'post',
    path: '/logout',
    summary: 'End the session on all nodes',
    access: 'idle',
    reply: NOTHING,
    handle: async caller => {
      if (caller.session !== undefined) caller.sessions.end(caller.session);
      await Promise.all([setSessionCookie(caller.context, caller), caller.peers.exchange()]);
      // The next server must find the logout.
      await waitAtMost(waitForDisks(), SAVE_PATIENCE_MS);
      return {};
    },
  }),
  defineRoute({
    method: 'get',
    path: '/tokens',
    summary: 'The tokens, without their secrets',
    reply: z.array(TOKEN),
    handle: listTokens,
  }),
  defineRoute({
    method: 'post',
    path: '/tokens',
    summary: 'Create a token for "Authorization: Bearer SECRET". Only this reply has the secret',
    parameters: COMMIT_OPTIONS.pick({ reason: true }),
    body: TOKEN,
    reply: z.strictObject({ secret: z.string() }),
    handle: async (caller, options, token) => {
      if (listTokens(caller).some(({ name }) => name === token.name))
        throw new ApiError(409, 'exists', `The token ${token.name} exists`);
      const { secret, statement } = createToken(token);
      await commitChange(caller, { newToken: statement }, options);
      return { secret };
    },
  }),
  defineRoute({
    method: 'delete',
    path: '/tokens/:name',
    summary: 'Revoke a token on all nodes',
    parameters: COMMIT_OPTIONS.extend({ name: NAME }),
    reply: COMMIT,
    handle: (caller, { name, ...options }) => {
      if (!listTokens(caller).some(token => token.name === name)) reportMissing(`token ${name}`);
      return commitChange(caller, { steps: [{ verb: 'delete', subject: getRoleId(name) }] }, options);
    },
  }),
];

export function createUserRoutes(): readonly Route[] {
  const limit = new LoginLimit();
  const login = defineRoute({
    method: 'post',
    path: '/login',
    summary: 'Log in with an account of the host; the reply sets a cookie',
    access: 'anybody',
    body: CREDENTIALS,
    reply: z.strictObject({ user: z.string() }),
    handle: async (caller, _, credentials) => {
      // PAM would take an empty address for the console.
      const attempt = { address: findClientAddress(caller.context) || 'unknown', account: credentials.user };
      const release = limit.count(attempt);
      const reply = await caller.checkPassword(credentials, attempt.address);
      caller.log?.(formatLogin(attempt, reply.ok ? 'accepted' : reply.message));
      if (reply.ok || reply.status !== 401) release();
      if (!reply.ok) throw new ApiError(reply.status, 'login-refused', reply.message);
      await setSessionCookie(caller.context, caller, createSession(reply.user));
      return { user: reply.user.user };
    },
  });
  return [login, ...ROUTES];
}

function listTokens(caller: Caller) {
  return [...readTokens(readState(caller).cib).values()];
}
