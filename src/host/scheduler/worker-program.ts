/** The program of the scheduler's thread. A new DC starts it from memory: its disk may be stalled, or have another release by now. */
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { Worker } from 'node:worker_threads';

export interface WorkerProgram {
  readonly start: () => Worker;
  /** Whether `start` needs no disk. */
  readonly isInMemory: boolean;
}

const resourceLimits = { maxOldGenerationSizeMb: 2048 };

export const SOURCE_PROGRAM: WorkerProgram = {
  start: () => new Worker(new URL('./scheduler-worker.ts', import.meta.url), { resourceLimits }),
  isInMemory: false,
};

/** A bundle is one function: see `scripts/build.ts`. */
const STARTER = `const { filename, text, cachedData } = require('node:worker_threads').workerData;
const script = new (require('node:vm').Script)(Buffer.from(text).toString('latin1'), { filename, cachedData });
script.runInThisContext()({}, require, {}, filename, require('node:path').dirname(filename));`;

/** The thread gets no copy of shared memory. */
function readShared(path: string): Uint8Array {
  const content = readFileSync(path);
  const shared = new Uint8Array(new SharedArrayBuffer(content.length));
  shared.set(content);
  return shared;
}

export function loadBundle(filename: string): WorkerProgram {
  const code = `${filename}.code`;
  const workerData = {
    filename,
    text: readShared(filename),
    cachedData: existsSync(code) ? readShared(code) : undefined,
  };
  // With the options of the process, the thread would read the file of `--require`.
  return {
    start: () => new Worker(STARTER, { eval: true, execArgv: [], workerData, resourceLimits }),
    isInMemory: true,
  };
}

export const loadWorkerProgram = (): WorkerProgram =>
  import.meta.url.endsWith('.ts')
    ? SOURCE_PROGRAM
    : loadBundle(fileURLToPath(new URL('./program/scheduler-worker.cjs', import.meta.url)));
