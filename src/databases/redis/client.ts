/** A connection to Redis, and the two ways in which it fails. */
import { createClient, ErrorReply } from '@redis/client';
import { describeError } from '../../core/base/failure.ts';
import { awaitAnswer, Silence } from '../answer.ts';

export type Fields = Readonly<Record<string, string | undefined>>;
export type Address = { readonly path: string } | { readonly host: string; readonly port: number };

export interface Login {
  readonly user: string;
  readonly password: string;
}

/** Nothing listens at the address. */
export class Absence extends Silence {}
/** The server runs, and has refused the command or closed the connection. `code` is the first word of its reply, such as `OOM`. */
export class Refusal extends Error {
  readonly code: string;

  constructor(message: string) {
    super(message);
    this.code = message.split(' ')[0] ?? '';
  }
}

const ANSWER_MS = 5000;

function classify(error: unknown): Error {
  const { code } = error as NodeJS.ErrnoException;
  if (code === 'ENOENT' || code === 'ECONNREFUSED') return new Absence('the server accepts no connection');
  // The queue of the socket is full.
  if (code === 'EAGAIN') return new Silence('the server accepts no connection');
  if (!(error instanceof ErrorReply))
    return new Refusal('the server closes the connection, as at maxclients');

  const refusal = new Refusal(describeError(error).replace(/\.$/, ''));
  return refusal.code === 'BUSY' ? new Silence('a script keeps the server busy') : refusal;
}

const SERVER = { name: 'the server', classify };

export class Client implements Disposable {
  readonly #connection;

  private constructor(address: Address) {
    // Without a greeting, the first command is ours.
    const socket = {
      ...address,
      tls: false,
      reconnectStrategy: false,
      connectTimeout: 2 * ANSWER_MS,
    } as const;
    this.#connection = createClient({ socket, RESP: 2, disableClientInfo: true });
    // Each request gets the error, too.
    this.#connection.on('error', () => {});
  }

  /** Connects to the first address at which a server listens. */
  static async open(addresses: readonly Address[], login?: Login): Promise<Client> {
    const [address, ...others] = addresses;
    if (address === undefined) throw new Absence('the server accepts no connection');

    const client = new Client(address);
    try {
      await awaitAnswer(SERVER, client.#connection.connect(), ANSWER_MS);
      if (login !== undefined) await client.send('AUTH', login.user, login.password);
      return client;
    } catch (error) {
      client[Symbol.dispose]();
      if (error instanceof Absence) return Client.open(others, login);
      throw error;
    }
  }

  send<Reply = string>(...words: readonly string[]): Promise<Reply> {
    return awaitAnswer(SERVER, this.#connection.sendCommand<Reply>([...words]), ANSWER_MS);
  }

  async readInfo(...sections: readonly string[]): Promise<Fields> {
    const lines = (await this.send('INFO', ...sections)).matchAll(/^(\w+):(.*?)\r?$/gm);
    return Object.fromEntries(lines.map(([, key, value]) => [key, value]));
  }

  async readSettings(...patterns: readonly string[]): Promise<Fields> {
    const words = await this.send<readonly string[]>('CONFIG', 'GET', ...patterns);
    return Object.fromEntries(words.flatMap((name, i) => (i % 2 === 0 ? [[name, words[i + 1]]] : [])));
  }

  async changeSettings(settings: Readonly<Record<string, string>>): Promise<void> {
    await this.send('CONFIG', 'SET', ...Object.entries(settings).flat());
  }

  [Symbol.dispose](): void {
    if (this.#connection.isOpen) this.#connection.destroy();
  }
}

export const countKeys = (info: Fields): number =>
  Object.entries(info)
    .filter(([key]) => /^db\d+$/.test(key))
    .reduce((sum, [, value = '']) => sum + Number(/keys=(\d+)/.exec(value)?.[1] ?? 0), 0);
