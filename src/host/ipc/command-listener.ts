/**
 * Socket on which `pacemakerd` runs command-line tools for `packaging/run-in-pacemakerd.c`. The client sends the name of
 * the command, the number of its arguments, the arguments and some variables (`NAME=value`), separated by zero bytes, and ends
 * its side of the connection. The reply is `started`, then each output as `output LENGTH` or `error LENGTH` and the text,
 * then `exit STATUS`. If `pacemakerd` does not run the command, it closes the connection without a reply. It does so for a
 * client whose variable `version` is newer; the command then uses the client socket.
 *
 * Three variables carry what only the client can read: `zone_offset` (minutes east of UTC), `output_grammar` (the host's schema for
 * XML output) and `piped_cib` (the content of a pipe in `CIB_file`).
 *
 * For `crm_mon`, `crmadmin` and `stonith_admin`, the client can give up after a moment and start a process. Only their queries may run here.
 *
 * If `pacemakerd` ends before `exit`, the empty parts after `started` show how far the command had come:
 *
 * - `repeat 0`, or no reply at all: it has only queried. The client runs it again.
 * - `written 0` precedes the first repeatable write. The client runs it again, but a failure then leaves the outcome unknown.
 * - `once 0` precedes the first write that must not be repeated. The outcome is unknown, as it is without any of these parts.
 */
import { isUtf8 } from 'node:buffer';
import { createServer, type Server, type Socket } from 'node:net';
import { hasForbiddenCharacter } from '../../core/base/text.ts';
import { addSudoUser, type ClientIdentity } from '../../core/messages/client.ts';
import type { Repetition } from '../../core/messages/repeatable.ts';
import { findVersionProblem } from '../../core/model/formats.ts';
import { ClientGate } from './client-gate.ts';
import { authenticate } from './peer-credentials.ts';
import { FOR_ALL_ACCOUNTS, listenAt } from './socket-path.ts';

const MAX_CONNECTIONS = 1000;
/** The kernel allows 2 MiB of arguments by default. */
const MAX_REQUEST_BYTES = 4 * 1024 * 1024;

const MARKS: Readonly<Record<Repetition, string>> = {
  query: 'repeat 0\n',
  repeatable: 'written 0\n',
  once: 'once 0\n',
};

export interface Command {
  readonly name: string;
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly identity: ClientIdentity;
  /** Whether the client has closed its connection, as after the timeout of its caller. */
  readonly hasClientEnded?: () => boolean;
}

export interface CommandOutput {
  readonly stream: 'output' | 'error';
  readonly text: string;
}

export interface CommandResult {
  /** In the order in which the command has written it. */
  readonly output: readonly CommandOutput[];
  readonly exitStatus: number;
}

/** `undefined` for a command that has to run in a process of its own. It has not written anything. */
export type CommandRun = Promise<CommandResult | undefined> | undefined;

export type RunCommand = (
  command: Command,
  /** Called before each request of the command. It throws if that request is a write whose client has ended. */
  announce: (repetition: Repetition) => void,
) => CommandRun;

export class CommandListener {
  readonly #run: RunCommand;
  readonly #gate: ClientGate;
  readonly #server: Server;

  constructor(run: RunCommand, gate = new ClientGate()) {
    this.#gate = gate;
    this.#run = run;
    this.#server = createServer(
      { pauseOnConnect: true, allowHalfOpen: true },
      socket => void this.#accept(socket),
    );
    this.#server.maxConnections = MAX_CONNECTIONS;
  }

  listen(path: string): Promise<void> {
    // Every account may connect. `authenticate` then rejects those without permission.
    return listenAt(this.#server, path, FOR_ALL_ACCOUNTS);
  }

  close(): void {
    this.#server.close();
  }

  async #accept(socket: Socket): Promise<void> {
    // A client that ends early closes the connection, which needs no further handling.
    socket.on('error', () => undefined);
    const identity = await authenticate(socket, 'clients');
    if (identity === undefined) {
      socket.destroy();
      return;
    }
    const pieces: Buffer[] = [];
    let size = 0;
    socket.on('data', data => {
      pieces.push(data as Buffer);
      size += data.length;
      if (size > MAX_REQUEST_BYTES) socket.destroy();
    });
    const run = () => this.#handleRequest(socket, Buffer.concat(pieces), identity);
    socket.on('end', () => this.#gate.enter({ owner: socket, run, giveBack: () => socket.end() }));
    socket.on('close', () => this.#gate.drop(socket));
    socket.resume();
  }

  #handleRequest(socket: Socket, request: Buffer, identity: ClientIdentity): void {
    let result: ReturnType<RunCommand>;
    let announced: Repetition = 'query';
    const announce = (repetition: Repetition): void => {
      if (repetition === 'query' || repetition === announced || announced === 'once') return;
      // The buffer of the socket is empty, so the kernel has the lines when `write` returns.
      socket.write(`${announced === 'query' ? 'started\n' : ''}${MARKS[repetition]}`);
      // A person can interrupt a command while the daemon hangs. Its change must not take effect minutes later.
      if (!socket.writable) throw new Error('the client has ended');
      announced = repetition;
    };
    try {
      const command = parseCommand(request.toString(), identity);
      // A process of its own refuses the characters that the CIB cannot store.
      const isStorable = isUtf8(request) && !command.args.some(hasForbiddenCharacter);
      const hasClientEnded = () => isClosedByPeer(socket);
      if (isStorable && !hasClientEnded()) result = this.#run({ ...command, hasClientEnded }, announce);
    } catch {
      // The client runs the command itself, and shows the error.
    }
    if (result === undefined) {
      socket.end();
      return;
    }
    void result.then(end => {
      if (end === undefined) return void socket.end();
      const { output, exitStatus } = end;
      const texts = output.map(({ stream, text }) => `${stream} ${Buffer.byteLength(text)}\n${text}`);
      const head = announced === 'query' ? `started\n${MARKS.query}` : '';
      socket.end(`${head}${texts.join('')}exit ${exitStatus}\n`);
    });
  }
}

/** A living client has ended its side of the connection, too. So only a write shows the difference, and an empty one suffices. */
function isClosedByPeer(socket: Socket): boolean {
  if (socket.writable) socket.write('');
  return !socket.writable;
}

/** Reads a request, see the protocol above. Throws if its version is newer. */
export function parseCommand(request: string, identity: ClientIdentity): Command {
  const [name = '', count, ...fields] = request.split('\0');
  const args = fields.splice(0, Number(count));
  const { version = 1, ...environment } = Object.fromEntries(
    fields.map(field => [field.slice(0, field.indexOf('=')), field.slice(field.indexOf('=') + 1)]),
  );
  const problem = findVersionProblem('command socket', Number(version));
  if (problem !== undefined) throw new Error(problem);
  return { name, args, environment, identity: addSudoUser({ ...identity, name }, environment.SUDO_USER) };
}
