/** Sessions of users. They are signed with the secret of the cluster, so the server of any node accepts them. */
import { createHmac, randomBytes } from 'node:crypto';
import { sign, verify } from 'hono/jwt';
import type { User } from '../core/messages/client.ts';

export const SESSION_SECONDS = 12 * 60 * 60;
const IDLE_SECONDS = 30 * 60;
const TICKET_SECONDS = 5 * 60;

/** Times are seconds since 1970. */
export interface Session extends User {
  readonly id: string;
  readonly endsAt: number;
  /** The last input of the user. */
  readonly activeAt: number;
}

/** Signs data as a JSON Web Token. Each purpose has its own key, so that a token is valid only for its purpose. */
export class Signer<Data> {
  readonly #key: string;

  constructor(secret: Buffer, purpose: string) {
    this.#key = createHmac('sha256', secret).update(purpose).digest('hex');
  }

  sign(data: Data, endsAt?: number): Promise<string> {
    return sign({ data, ...(endsAt !== undefined && { exp: endsAt }) }, this.#key, 'HS256');
  }

  read(token: string): Promise<Data | undefined> {
    return verify(token, this.#key, 'HS256').then(
      ({ data }) => data as Data,
      () => undefined,
    );
  }
}

const getSeconds = (): number => Math.floor(Date.now() / 1000);

export const createSession = ({ user, groups }: User): Session => ({
  user,
  groups,
  id: randomBytes(9).toString('base64url'),
  endsAt: getSeconds() + SESSION_SECONDS,
  activeAt: getSeconds(),
});

/** An idle session can still read. */
export const isIdle = ({ activeAt }: Session): boolean => getSeconds() - activeAt > IDLE_SECONDS;

export const markActive = (session: Session): Session => ({ ...session, activeAt: getSeconds() });

/** A cookie lasts as long as its session. A ticket is part of an address, and takes a session to another node. */
type Form = 'cookie' | 'ticket';

export type EndedSession = Pick<Session, 'id' | 'endsAt'>;

export interface EndedSessionStore {
  readonly initial: readonly EndedSession[];
  readonly save: (sessions: readonly EndedSession[]) => void;
}

export class Sessions {
  readonly #signers: Readonly<Record<Form, Signer<Session>>>;
  readonly #ended: Map<string, EndedSession>;
  readonly #store: EndedSessionStore;

  constructor(secret: Buffer, store: EndedSessionStore) {
    this.#store = store;
    this.#ended = new Map(store.initial.map(session => [session.id, session]));
    this.#signers = { cookie: new Signer(secret, 'cookie'), ticket: new Signer(secret, 'ticket') };
  }

  /** The sessions whose users have logged out, until their signatures expire. */
  get ended(): readonly EndedSession[] {
    for (const { id, endsAt } of this.#ended.values()) if (endsAt < getSeconds()) this.#ended.delete(id);
    return [...this.#ended.values()];
  }

  sign(session: Session, form: Form): Promise<string> {
    const limit = form === 'ticket' ? getSeconds() + TICKET_SECONDS : session.endsAt;
    return this.#signers[form].sign(session, Math.min(limit, session.endsAt));
  }

  async read(text: string, form: Form): Promise<Session | undefined> {
    const session = await this.#signers[form].read(text);
    return session === undefined || this.#ended.has(session.id) ? undefined : session;
  }

  end({ id, endsAt }: EndedSession): void {
    if (this.#ended.has(id) || endsAt < getSeconds()) return;
    this.#ended.set(id, { id, endsAt });
    this.#store.save(this.ended);
  }
}
