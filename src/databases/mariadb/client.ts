/** A connection of the agent to its server, and the two ways in which it fails. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import type { Connection, SqlError } from 'mariadb';
import { awaitAnswer, Silence } from '../answer.ts';
import type { Instance } from './instance.ts';
import { derivePassword } from './side-files.ts';

export const AGENT_USER = 'pacemaker';

const ANSWER_MS = 10_000;

/** The server has refused the login or the statement, or has closed the connection. */
export class Refusal extends Error {
  readonly errno: number | undefined;

  constructor(message: string, errno?: number) {
    super(message);
    this.errno = errno;
  }
}

export const ERRORS = { tooManyConnections: 1040, unknownThread: 1094 } as const;

/** A wrong password, a missing account, and a locked one. */
const DENIALS = [1045, 1130, 1698, 4151];

export const isDenial = (error: unknown): boolean =>
  error instanceof Refusal && DENIALS.includes(error.errno ?? 0);

/** Nothing that the agent does is logged, unless it says so. The other values do not depend on the settings of the administrator. */
export const SESSION_STATEMENTS = [
  "SET SESSION sql_log_bin = OFF, sql_mode = '', autocommit = ON, max_statement_time = 0, lock_wait_timeout = 3, innodb_lock_wait_timeout = 1, sql_select_limit = DEFAULT",
  'SET SESSION TRANSACTION READ WRITE',
] as const;

export const quote = (text: string): string => `'${text.replaceAll(/['\\]/g, '\\$&')}'`;

function classify(error: unknown): Error {
  // The message of the library repeats the statement, which can have a password.
  const { name, sqlMessage, errno } = error as SqlError;
  if (name === 'SqlError') return new Refusal(sqlMessage ?? 'the connection has failed', errno);

  // The clients of a frozen server fill the queue of its socket.
  const isQueueFull = (error as NodeJS.ErrnoException).code === 'EAGAIN';
  return isQueueFull
    ? new Silence('MariaDB accepts no connection')
    : new Refusal('MariaDB accepts no connection');
}

const SERVER = { name: 'MariaDB', classify };

export class Client implements Disposable {
  readonly #socket: Socket;
  readonly #connection: Connection;

  private constructor(socket: Socket, connection: Connection) {
    this.#socket = socket;
    this.#connection = connection;
    // Each request gets the error, too.
    connection.on('error', () => {});
  }

  static async open(instance: Instance, timeoutMs = ANSWER_MS): Promise<Client> {
    return Client.openAs(
      instance,
      { user: AGENT_USER, password: derivePassword(instance, 'agent') },
      timeoutMs,
    );
  }

  static async openAs(
    instance: Instance,
    account: { readonly user: string; readonly password?: string },
    timeoutMs = ANSWER_MS,
  ): Promise<Client> {
    // The actions of a failover on the crashed node need no connection, and are sooner done without the library.
    const { createConnection } = await import('mariadb');
    const socket = connect(instance.socket);
    const login = createConnection({
      // The library closes a socket only by `destroy`: see below.
      stream: use => use(undefined, socket),
      ...account,
      connectTimeout: 0,
      multipleStatements: true,
      bigIntAsNumber: true,
      decimalAsNumber: true,
      initSql: SESSION_STATEMENTS.join(';'),
    });

    try {
      return new Client(socket, await awaitAnswer(SERVER, login, timeoutMs));
    } catch (error) {
      socket.destroy();
      throw error;
    }
  }

  /** For several statements, the result has one entry for each. */
  query<Result = readonly never[]>(
    statements: string | readonly string[],
    timeoutMs = ANSWER_MS,
  ): Promise<Result> {
    return awaitAnswer(SERVER, this.#connection.query<Result>([statements].flat().join(';\n')), timeoutMs);
  }

  /** Passes each row on as it arrives, also those before an error. */
  async forEachRow<Row>(statement: string, use: (row: Row) => void): Promise<void> {
    const rows = this.#connection.queryStream(statement).on('data', use);
    await awaitAnswer(SERVER, once(rows, 'end'), 6 * ANSWER_MS);
  }

  /** For a command that the library lacks. Returns at the first answer, after which the connection is of no further use. */
  async sendCommand(payload: Buffer): Promise<void> {
    const header = Buffer.alloc(4);
    header.writeUIntLE(payload.length, 0, 3);

    this.#socket.removeAllListeners('data').write(Buffer.concat([header, payload]));
    await awaitAnswer(SERVER, once(this.#socket, 'data'), ANSWER_MS);
    this.#socket.destroy();
  }

  /** The library's `destroy` would kill a running statement. For a waiting commit, that confirms its whole group (rule 9). */
  [Symbol.dispose](): void {
    // Without the request to quit, the server would log an aborted connection.
    this.#connection.end().catch(() => {});
    setImmediate(() => this.#socket.destroySoon());
  }
}
