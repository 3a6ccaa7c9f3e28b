/** Login with the name and the password of an account of the host. */
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { z } from 'zod';
import { describeError } from '../core/base/failure.ts';
import { USER, type User } from '../core/messages/client.ts';
import { ApiError } from './errors.ts';

export const CREDENTIALS = z.strictObject({
  user: z.string().min(1).max(256),
  password: z.string().max(1024),
});
type Credentials = z.infer<typeof CREDENTIALS>;

type LoginReply =
  | { readonly ok: true; readonly user: User }
  | { readonly ok: false; readonly status: 401 | 503; readonly message: string };

export type CheckPassword = (credentials: Credentials, address: string) => Promise<LoginReply>;

/** A line of the log. The client chooses the name, so it is quoted, and comes after the address. */
export const formatLogin = ({ account, address }: Attempt, outcome: string): string =>
  `login from ${address} as ${JSON.stringify(account)}: ${outcome}`.replace(/\p{Cc}/gu, ' ');

/** One address alone cannot lock an account. */
const MAX_FAILURES = { address: 10, account: 30 };
const BLOCK_MS = 10 * 60 * 1000;

type Attempt = Readonly<Record<keyof typeof MAX_FAILURES, string>>;

/** Limits the guessing of passwords. */
export class LoginLimit {
  readonly #attempts = new Set<Attempt>();

  /** Counts an attempt for ten minutes, or until the result is called. Parallel attempts count before their check. */
  count(attempt: Attempt): () => void {
    for (const key of ['address', 'account'] as const) {
      if ([...this.#attempts].filter(other => other[key] === attempt[key]).length >= MAX_FAILURES[key])
        throw new ApiError(
          429,
          'login-refused',
          `Too many failed logins for this ${key}: try again in ten minutes`,
        );
    }
    const release = (): void => void this.#attempts.delete(attempt);
    this.#attempts.add(attempt);
    setTimeout(release, BLOCK_MS).unref();
    return release;
  }
}

const LOGIN_TIMEOUT_MS = 30_000;

/** Asks `pacemaker-login`, which systemd starts as root for each connection to the socket. */
export const checkPasswordAt =
  (socketPath: string): CheckPassword =>
  async ({ user, password }, address) => {
    try {
      const socket = connect(socketPath).setTimeout(LOGIN_TIMEOUT_MS, () =>
        socket.destroy(new Error('timeout')),
      );
      socket.end(JSON.stringify({ user, password, address }));
      const reply: { readonly ok: boolean; readonly groups?: unknown; readonly message?: string } =
        JSON.parse(await text(socket));
      const account = { user, groups: reply.groups };
      return reply.ok && USER.check(account) === undefined
        ? { ok: true, user: account as User }
        : { ok: false, status: 401, message: `Login refused: ${reply.message}` };
    } catch (error) {
      const message = `Passwords cannot be checked (${describeError(error)}): run "systemctl start pacemaker-login.socket" on the host`;
      return { ok: false, status: 503, message };
    }
  };
