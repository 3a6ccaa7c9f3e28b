/** The connection to `pacemaker-web`, and to the worker with the scheduler. */

import type { Login } from '../../core/api/inventory.ts';
import { applyChange } from '../../core/health/change.ts';
import type { ChangeProblem } from '../../planning/change.ts';
import { dropSavedDraft, exportDraft } from './draft.ts';
import { type Backend, type Live, live, NoAnswerError, publish, type RequestOptions } from './live.ts';
import type { WorkerReply, WorkerRequest } from './worker.ts';

/** The server sends a heartbeat every 5 seconds. */
const STALE_MS = 15_000;
const CHECK_INTERVAL_MS = 4000;
const ACTIVITY_INTERVAL_MS = 60_000;
/** A new offset repeats the questions to the scheduler, so the delays of the network must not change it. */
const CLOCK_TOLERANCE_MS = 1000;

interface Refusal {
  readonly code: string;
  readonly message: string;
  readonly problems: readonly ChangeProblem[];
}

const readClusterTime = (): number => Date.now() + live.get().clockOffsetMs;

function reportNoAnswer(cause: unknown): never {
  throw new NoAnswerError('The server does not answer', { cause });
}

/** The fields of a form have the names of those in the request, but no positions. */
function describeRefusal({ code, message, problems }: Refusal): string {
  const isMalformed = code === 'malformed' && problems.length > 0;
  const details = problems.map(({ object = '', message }) => {
    const place = isMalformed ? object.replace(/\.\d+$/, '') : object;
    return place === '' ? message : `${place}: ${message}`;
  });
  return (isMalformed ? details : [message, ...details]).join('. ');
}

async function request<Reply>(line: string, { query, body, version }: RequestOptions = {}): Promise<Reply> {
  const [method = '', path] = line.split(' ');
  const response = await fetch(`/api/v1/${path}?${new URLSearchParams(query)}`, {
    method,
    headers: { 'Content-Type': 'application/json', ...(version && { 'If-Match': `"${version}"` }) },
    body: body === undefined ? null : JSON.stringify(body),
  }).catch(reportNoAnswer);
  // A proxy answers with a page of its own.
  const reply = await response.json().catch(reportNoAnswer);
  if (response.ok) return reply;
  if (response.status === 401) disconnect();
  throw new Error(describeRefusal(reply), { cause: reply });
}

let worker: Worker | undefined;
/** The worker answers in the order of the questions. */
const pending: ((reply: WorkerReply) => void)[] = [];

/** The worker starts at the first question, after the first paint. */
const query: Backend['query'] = (kind, argument) =>
  new Promise((resolve, reject) => {
    worker ??= new Worker('planner.js', { type: 'module' });
    worker.onmessage = ({ data }) => pending.shift()?.(data);
    pending.push(({ result, error }) =>
      error === undefined ? resolve(result as never) : reject(new Error(error)),
    );
    const version = live.get().overview?.version ?? '';
    worker.postMessage({ kind, argument, version, time: readClusterTime() } satisfies WorkerRequest);
  });

export const server: Backend = { request, query };

let source: EventSource | undefined;
let staleTimer: number | undefined;

const markStale = (): void =>
  publish({ connection: live.get().overview === undefined ? 'connecting' : 'stale' });

function confirm(change: Partial<Live>): void {
  clearTimeout(staleTimer);
  staleTimer = window.setTimeout(markStale, STALE_MS);
  publish({ connection: 'live', time: readClusterTime(), ...change });
}

export function disconnect(): void {
  source?.close();
  source = undefined;
  clearTimeout(staleTimer);
  publish({ connection: 'refused', overview: undefined });
}

export function connect(): void {
  source?.close();
  source = new EventSource('/api/v1/events');
  const listen = (name: string, handle: (data: never) => void) =>
    source?.addEventListener(name, ({ data }) => handle(JSON.parse(data) as never));
  listen('overview', overview => confirm({ overview }));
  listen('change', change => {
    const { overview } = live.get();
    confirm({ overview: overview && applyChange(overview, change) });
  });
  listen('history', publish);
  listen('heartbeat', ({ time }) => {
    if (Math.abs(Date.parse(time) - readClusterTime()) > CLOCK_TOLERANCE_MS)
      publish({ clockOffsetMs: Date.parse(time) - Date.now() });
    confirm({});
  });
  listen('disconnected', markStale);
  listen('denied', () => publish({ connection: 'denied', overview: undefined }));
  source.addEventListener('error', markStale);
  readLogin();
}

const readLogin = (): void =>
  void request<Login>('GET session').then(
    login => publish({ login, abilities: login.abilities }),
    () => undefined,
  );

/** Keeps the session active and its ticket fresh, and looks for another node while this one does not answer. */
export function watchConnection(): void {
  let wasStale = false;
  setInterval(() => {
    if (source === undefined) return;
    const isStale = live.get().connection === 'stale';
    if (isStale && wasStale) void switchNode();
    wasStale = isStale;
    // After a refusal, the browser does not connect again by itself.
    if (source.readyState === EventSource.CLOSED) connect();
    else if (!isStale) readLogin();
  }, CHECK_INTERVAL_MS);
  let reportedAt = 0;
  const reportActivity = (): void => {
    if (source === undefined || Date.now() - reportedAt < ACTIVITY_INTERVAL_MS) return;
    reportedAt = Date.now();
    request('POST session').catch(() => undefined);
  };
  for (const event of ['pointerdown', 'keydown']) addEventListener(event, reportActivity);
}

let isLeaving = false;

/** Opens the same view, with the session and the draft, on the first node that has quorum. */
async function switchNode(): Promise<void> {
  const { peers = [], ticket = '' } = live.get().login ?? {};
  const probe = async (origin: string): Promise<string> => {
    const { ok } = await fetch(`${origin}/health/member`, { signal: AbortSignal.timeout(CHECK_INTERVAL_MS) });
    return ok ? origin : Promise.reject();
  };
  const origin = await Promise.any(peers.map(probe)).catch(() => undefined);
  if (origin === undefined || isLeaving || live.get().connection !== 'stale') return;
  isLeaving = true;
  const url = new URL(`/${location.search}${exportDraft()}`, origin);
  url.searchParams.set('key', ticket);
  dropSavedDraft();
  location.replace(url);
}
