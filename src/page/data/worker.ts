/** Runs the scheduler on a copy of the cluster's CIB, so that questions put no load on the cluster. */
import { instant } from '../../core/base/time.ts';
import { CibCopy } from '../../planning/cib-copy.ts';
import { type Argument, answer, type Kind, readXml } from '../../planning/planner.ts';

export interface WorkerRequest {
  readonly kind: Kind;
  readonly argument: Argument<Kind>;
  /** Version of the CIB that the page shows. */
  readonly version: string;
  readonly time: number;
}

export interface WorkerReply {
  readonly result?: unknown;
  readonly error?: string;
}

const LOAD_TIMEOUT_MS = 30_000;

const copy = new CibCopy();
let loaded = { version: '', id: '' };
let queue = Promise.resolve();

/** While the server does not answer, the last copy stays in use. */
async function update(version: string): Promise<void> {
  const url = `/api/v1/cib?revisions&since=${loaded.id}`;
  loaded = { version: '', id: '' };
  const response = await fetch(url, { signal: AbortSignal.timeout(LOAD_TIMEOUT_MS) }).catch(() => undefined);
  if (!response?.ok) return;
  copy.receive(readXml(await response.text()));
  loaded = { version, id: response.headers.get('Cib-Copy') ?? '' };
}

const timeZone = (time: number): number => -new Date(time).getTimezoneOffset();

async function handleRequest({ kind, argument, version, time }: WorkerRequest): Promise<WorkerReply> {
  if (version !== loaded.version) await update(version);
  return {
    result: answer(copy.getPlanner({ now: instant(time), timeZone }), kind, argument),
  };
}

addEventListener('message', ({ data }: MessageEvent<WorkerRequest>) => {
  queue = queue.then(async () =>
    postMessage(await handleRequest(data).catch((error: Error) => ({ error: error.message }))),
  );
});
