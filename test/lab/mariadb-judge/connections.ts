/** Lasting connections to servers of MariaDB in a network that the test itself cannot reach. One process holds them all. */
import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';

export interface Route {
  /** Queries with the same name share a connection. After its loss, the next query connects again. */
  readonly name: string;
  readonly host: string;
  readonly user: string;
  readonly connectMs: number;
  /** The connection is closed after this time without an answer. */
  readonly silenceMs: number;
}

export interface Request extends Route {
  readonly id: number;
  readonly sql: string;
}

export interface Answer {
  readonly id: number;
  readonly rows?: unknown;
  readonly error?: string;
}

export class Connections implements Disposable {
  readonly #process: ChildProcess;
  readonly #pending = new Map<number, PromiseWithResolvers<unknown>>();
  #nextId = 0;

  /** `network` is the path of a namespace. */
  constructor(network: string) {
    const program = join(import.meta.dirname, 'connection-process.ts');
    this.#process = spawn('nsenter', [`--net=${network}`, process.execPath, program], {
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    });

    this.#process.on('message', (answer: Answer) => this.#settle(answer));
    this.#process.on('exit', () => {
      for (const id of this.#pending.keys()) this.#settle({ id, error: 'the clients have ended' });
    });
  }

  #settle({ id, rows, error }: Answer): void {
    if (error === undefined) this.#pending.get(id)?.resolve(rows);
    else this.#pending.get(id)?.reject(new Error(error));
    this.#pending.delete(id);
  }

  query<Rows>(route: Route, sql: string): Promise<Rows> {
    const id = this.#nextId++;
    const result = Promise.withResolvers<unknown>();
    this.#pending.set(id, result);
    this.#process.send({ ...route, id, sql }, error => error && this.#settle({ id, error: error.message }));
    return result.promise as Promise<Rows>;
  }

  [Symbol.dispose](): void {
    this.#process.kill();
  }
}
