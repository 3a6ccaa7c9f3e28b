/** Runs a program in a session and process group of its own, and captures its output. */

import type { ChildProcess } from 'node:child_process';
import type { EventEmitter } from 'node:events';
import { platform } from '../../system/platform/platform.ts';
import { sendSignal } from '../../system/process-table.ts';
import { signalGroup } from './process-records.ts';

/** Default limit for stdout, and limit for stderr. Of a longer output, the middle is discarded: the end has the error. */
const MAX_OUTPUT_BYTES = 64 * 1024;
const END_BYTES = 16 * 1024;
export const OUTPUT_GAP = '\n[...]\n';
/** Time to read the remaining output after the process has exited. */
const OUTPUT_GRACE_MS = 20;

export interface Program {
  readonly path: string;
  readonly arguments: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** Text for standard input. Default: none. */
  readonly input?: string;
  readonly maxOutputBytes?: number;
  /** Signals go to the program alone, not to its process group. */
  readonly sparesChildren?: boolean;
  /** Default: the account of this process. */
  readonly account?: { readonly uid: number; readonly gid: number };
}

export interface ExitResult {
  readonly status?: number;
  readonly signal?: string;
  readonly stdout: string;
  readonly stderr: string;
  /** See the executor's event `exited`. */
  readonly executedNothing?: true;
}

export interface ExitHandlers {
  readonly exited: (result: ExitResult) => void;
  readonly failed: (error: NodeJS.ErrnoException) => void;
}

/** A started process. It emits `exit` and `error` as a child process of Node.js does. */
export type Child = Pick<ChildProcess, 'pid' | 'stdin'> &
  Readonly<Record<'stdout' | 'stderr', Output | null>> &
  EventEmitter;

/** It emits `data` and `end` as a stream does. */
type Output = EventEmitter & { readonly readable: boolean; readonly destroy: () => unknown };

/** Starts processes in the place of Node.js, see `posix-spawn.ts`. */
export interface Spawner {
  /** Calls `fallback` for a program that only Node.js can start. */
  readonly start: (program: Program, fallback: () => Child | undefined) => Child | undefined;
}

export class AgentProcess {
  readonly #process: Child | undefined;
  readonly #stdout: OutputBuffer;
  readonly #stderr: OutputBuffer;
  readonly #sparesChildren: boolean;
  #isKilled = false;
  #hasEnded = false;

  constructor(program: Program, { exited, failed }: ExitHandlers, spawner?: Spawner) {
    const startWithNode = () => startProcess(program, error => setImmediate(() => failed(error)));
    const child = spawner === undefined ? startWithNode() : spawner.start(program, startWithNode);
    this.#process = child;
    this.#sparesChildren = program.sparesChildren === true;
    this.#stdout = new OutputBuffer(child?.stdout, program.maxOutputBytes);
    this.#stderr = new OutputBuffer(child?.stderr);
    if (child === undefined) return;
    // A write error only means that the program did not read its input. Its exit status decides.
    child.stdin?.on('error', () => {});
    child.stdin?.end(program.input);
    child.once('error', error => {
      if (this.#hasEnded || child.pid !== undefined) return;
      this.#hasEnded = true;
      failed(error);
    });
    child.once('exit', (status, signal) => {
      if (this.#hasEnded) return;
      this.#hasEnded = true;
      if (this.#isKilled) this.#signalGroup('SIGKILL');
      this.#waitForOutput(() => exited({ ...exitStatusOf(status, signal), ...this.output }));
    });
  }

  get pid(): number | undefined {
    return this.#process?.pid;
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  /** Signals the whole process group. When the program has exited, remaining processes of the group are killed. */
  kill(signal: 'TERM' | 'KILL'): void {
    this.#isKilled = true;
    this.#signalGroup(`SIG${signal}`);
  }

  /** Like `kill`, when `work` has ended. If the program exits before, the rest of its group is killed then. */
  killAfter(work: Promise<unknown>, signal: 'TERM' | 'KILL'): void {
    if (this.#hasEnded) this.kill(signal);
    this.#isKilled = true;
    void work.finally(() => this.#hasEnded || this.kill(signal));
  }

  #signalGroup(signal: NodeJS.Signals): void {
    const { pid } = this;
    if (pid === undefined) return;
    if (!this.#sparesChildren) signalGroup(pid, signal);
    else if (!this.#hasEnded) sendSignal(pid, signal);
  }

  /** Waits for the end of the output, but not for long: a daemon started by the program may keep it open forever. */
  #waitForOutput(callback: () => void): void {
    let finished = false;
    const finish = () => {
      if (finished) return;
      finished = true;
      clearTimeout(timer);
      this.#process?.stdin?.destroy();
      this.#stdout.close();
      this.#stderr.close();
      callback();
    };
    // In a busy process the timer can expire before the pipes are read. The event loop reads them before an immediate.
    const timer = setTimeout(() => setImmediate(finish), OUTPUT_GRACE_MS);
    this.#stdout.afterEnd(() => this.#stderr.afterEnd(finish));
  }

  /** The output so far. */
  get output(): Pick<ExitResult, 'stdout' | 'stderr'> {
    return { stdout: this.#stdout.text(), stderr: this.#stderr.text() };
  }
}

/** Calls `failed` and returns undefined if the parameters or the permissions do not allow a process. */
function startProcess(
  { path, arguments: words, environment, input, account }: Program,
  failed: (error: NodeJS.ErrnoException) => void,
): Child | undefined {
  try {
    return platform.startSession(path, words, {
      env: environment,
      cwd: '/',
      ...account,
      stdio: [input === undefined ? 'ignore' : 'pipe', 'pipe', 'pipe'],
    });
  } catch (error) {
    // One such error is E2BIG: a parameter has more than 128 KiB.
    failed(error as NodeJS.ErrnoException);
    return undefined;
  }
}

const exitStatusOf = (status: number | null, signal: string | null): Pick<ExitResult, 'status' | 'signal'> =>
  status === null ? { signal: signal ?? 'unknown' } : { status };

class OutputBuffer {
  readonly #stream: Output | null | undefined;
  readonly #chunks: Buffer[] = [];
  #size = 0;
  #end = Buffer.alloc(0);
  #hasGap = false;

  constructor(stream: Output | null | undefined, maxBytes = MAX_OUTPUT_BYTES) {
    this.#stream = stream;
    stream?.on('data', (chunk: Buffer) => {
      const part = chunk.subarray(0, maxBytes - END_BYTES - this.#size);
      if (part.length > 0) this.#chunks.push(part);
      this.#size += part.length;
      if (part.length === chunk.length) return;
      const end = Buffer.concat([this.#end, chunk.subarray(part.length)]);
      this.#hasGap ||= end.length > END_BYTES;
      this.#end = end.subarray(-END_BYTES);
    });
  }

  text(): string {
    if (this.#size === 0) return '';
    const end = this.#hasGap ? [Buffer.from(OUTPUT_GAP), this.#end.subarray(OUTPUT_GAP.length)] : [this.#end];
    return Buffer.concat([...this.#chunks, ...end]).toString('utf8');
  }

  afterEnd(callback: () => void): void {
    if (this.#stream?.readable) this.#stream.once('end', callback);
    else callback();
  }

  close(): void {
    this.#stream?.destroy();
  }
}
