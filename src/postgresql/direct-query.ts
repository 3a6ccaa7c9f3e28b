/**
 * The start of psql costs more than all other work of a monitor. So the usual case, a local login without a password and statements
 * that succeed, uses the server's protocol directly: see "Frontend/Backend Protocol" in PostgreSQL's manual. psql handles every other case:
 * a password in .pgpass, a server without a local socket, and the text of an error.
 *
 * The package `pg` 8.23 is asynchronous, unlike the callers. It needs 53 instead of 37 ms of processor time from the start of Node.js
 * to the first facts, 1.2 instead of 1.0 ms for each later reading, and 6 MB more in the resident.
 */
import { once } from 'node:events';
import { readSync, writeSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { ProgramTimeout } from './programs.ts';

/** The names are those of a connection string. */
export type Login = {
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly dbname: string;
  readonly replication: string;
  readonly application_name: string;
  readonly options: string;
};

interface Message {
  readonly type: string;
  readonly body: Buffer;
}

const PROTOCOL_3_0 = '\0\x03\0\0';
/** The type and the length of a message. */
const HEADER_BYTES = 5;
const MAX_PAUSE_MS = 50;

function encodeMessage(type: string, text: string): Buffer {
  const body = Buffer.from(text);
  const length = Buffer.alloc(4);
  length.writeInt32BE(length.length + body.length);
  return Buffer.concat([Buffer.from(type), length, body]);
}

function encodeLogin({ host, port, dbname, ...parameters }: Login): Buffer {
  const words = Object.entries({ ...parameters, database: dbname }).flat();
  return encodeMessage('', `${PROTOCOL_3_0}${words.join('\0')}\0\0`);
}

/** A row as `psql -At` prints it. */
function formatRow(body: Buffer): string {
  const values: string[] = [];
  for (let offset = 2; offset < body.length;) {
    // NULL has the length -1.
    const end = offset + 4 + Math.max(body.readInt32BE(offset), 0);
    values.push(body.toString('utf8', offset + 4, end));
    offset = end;
  }
  return `${values.join('|')}\n`;
}

class RefusedLogin extends Error {}

/** A request for a password, or an error of the class 28: "invalid authorization specification". */
const refusesLogin = ({ type, body }: Message): boolean =>
  (type === 'R' && body.readInt32BE() !== 0) || (type === 'E' && body.includes('\0C28'));

/** Blocks the process like a run of psql. The socket of Node.js does not block, so each read is repeated after a pause. */
class Exchange {
  readonly #descriptor: number;
  readonly #deadline: number;
  readonly #chunk = Buffer.allocUnsafe(4000);
  #unread = Buffer.alloc(0);

  constructor(descriptor: number, deadline: number) {
    this.#descriptor = descriptor;
    this.#deadline = deadline;
  }

  /** Returns the rows. Throws at an error, and at a request for a password. */
  request(message: Buffer): string {
    if (writeSync(this.#descriptor, message) < message.length) throw new Error('the request is too long');
    let rows = '';
    for (let { type, body } = this.#readMessage(); type !== 'Z'; { type, body } = this.#readMessage()) {
      if (refusesLogin({ type, body })) throw new RefusedLogin();
      if (type === 'E') throw new Error('the server refuses');
      if (type === 'D') rows += formatRow(body);
    }
    return rows;
  }

  #readMessage(): Message {
    while (this.#unread.length < HEADER_BYTES) this.#receive();
    const end = 1 + this.#unread.readUInt32BE(1);
    while (this.#unread.length < end) this.#receive();
    const message = {
      type: this.#unread.toString('latin1', 0, 1),
      body: this.#unread.subarray(HEADER_BYTES, end),
    };
    this.#unread = this.#unread.subarray(end);
    return message;
  }

  #receive(): void {
    let count: number | undefined;
    for (let pauseMs = 3; count === undefined; pauseMs = Math.min(2 * pauseMs, MAX_PAUSE_MS)) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pauseMs);
      count = this.#read();
      if (count === undefined && performance.now() > this.#deadline) throw new Error('the server is silent');
    }
    if (count === 0) throw new Error('the server has closed the connection');
    this.#unread = Buffer.concat([this.#unread, this.#chunk.subarray(0, count)]);
  }

  #read(): number | undefined {
    try {
      return readSync(this.#descriptor, this.#chunk);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EAGAIN') return undefined;
      throw error;
    }
  }
}

type Place = Pick<Login, 'host' | 'port'>;

const isSocket = ({ host }: Place): boolean => host.startsWith('/');

const openSocket = ({ host, port }: Place) => connect(join(host, `.s.PGSQL.${port}`)).on('error', () => {});

/** The server authenticates the effective user of this process. */
function runStatements(login: Login, statements: readonly string[], deadline: number): string {
  // Node.js connects a local socket before it returns, but has no public name for its descriptor.
  const socket = openSocket(login);
  try {
    const { fd } = Reflect.get(socket, '_handle');
    const exchange = new Exchange(fd, deadline);
    exchange.request(encodeLogin(login));
    const rows = statements.map(statement => exchange.request(encodeMessage('Q', `${statement}\0`)));
    writeSync(fd, encodeMessage('X', ''));
    return rows.join('');
  } finally {
    socket.destroy();
  }
}

/** Returns the output of `psql -At`, or nothing if psql must run the statements: so they may run twice. Throws only at the timeout. */
export function queryDirectly(
  login: Login,
  statements: readonly string[],
  timeoutMs: number,
): string | undefined {
  if (!isSocket(login)) return undefined;

  const deadline = performance.now() + timeoutMs;
  try {
    return runStatements(login, statements, deadline);
  } catch {
    if (performance.now() < deadline) return undefined;
    throw new ProgramTimeout(`PostgreSQL has not answered within ${timeoutMs / 1000} s`);
  }
}

/** Whether the login rules of the server reject this login, or demand a password for it. */
export function isLoginRefused(login: Login, timeoutMs: number): boolean {
  try {
    if (isSocket(login)) runStatements(login, [], performance.now() + timeoutMs);
    return false;
  } catch (error) {
    return error instanceof RefusedLogin;
  }
}

/** Whether the kernel refuses a connection because the server has not accepted the earlier ones. */
export async function hasFullQueue(place: Place): Promise<boolean> {
  if (!isSocket(place)) return false;

  const socket = openSocket(place);
  try {
    await once(socket, 'connect');
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EAGAIN';
  } finally {
    socket.destroy();
  }
}
