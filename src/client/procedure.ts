/** Carries out a switchover or a drain. The caller provides the connection, the clock and the output. */
import { listAbsences } from '../core/events/absences.ts';
import type { ClusterEvent } from '../core/events/event.ts';
import type { ClientReply, ClientRequest } from '../core/messages/client.ts';
import { decodeEvents } from '../core/messages/recorder.ts';
import type { ScheduleInput } from '../core/scheduler/schedule.ts';
import {
  abandonProcedure,
  beginProcedure,
  findNextStep,
  type ProcedureStep,
} from '../planning/procedures/procedure.ts';
import type { Procedure, ProcedureRequest } from '../planning/procedures/stage.ts';
import { DEFAULT_TIMEOUT_MS, Waiter } from './procedure-runner.ts';

const DECIDER = { beginProcedure, findNextStep, abandonProcedure };

type Decider = {
  readonly [Name in keyof typeof DECIDER]: (
    ...args: Parameters<(typeof DECIDER)[Name]>
  ) => ReturnType<(typeof DECIDER)[Name]> | Promise<ReturnType<(typeof DECIDER)[Name]>>;
};

export interface ProcedureClient {
  /** Throws if the CIB cannot be read. */
  readonly readInput: () => Promise<ScheduleInput>;
  readonly request: (request: ClientRequest) => Promise<ClientReply>;
  readonly sleep: (milliseconds: number) => Promise<void>;
  /** A monotonic clock. */
  readonly elapsedMs: () => number;
  /** Shows a step. */
  readonly report: (text: string) => void;
  readonly isInterrupted: () => boolean;
  /** Runs the scheduler in another thread. */
  readonly decider?: Decider;
}

export interface Downtime {
  readonly resource: string;
  readonly durationMs: number;
}

export interface ProcedureResult {
  /** After `refused`, nothing has been changed. */
  readonly outcome: 'done' | 'refused' | 'failed' | 'interrupted';
  readonly lines: readonly string[];
  /** Absent if the user may not read the record of events. */
  readonly downtimes?: readonly Downtime[] | undefined;
}

const POLL_INTERVAL_MS = 250;
/** Agents write to the configuration, too, so a write can find another version than it was made for. */
const MAX_WRITES = 20;

export const INTERRUPTED: ProcedureResult = { outcome: 'interrupted', lines: ['interrupted'] };

export async function runProcedure(
  client: ProcedureClient,
  request: ProcedureRequest,
  { timeoutMs = DEFAULT_TIMEOUT_MS } = {},
): Promise<ProcedureResult> {
  const { beginProcedure: begin, abandonProcedure: abandon } = client.decider ?? DECIDER;
  const waiter = new Waiter(client, timeoutMs);
  let begun = await begin(await client.readInput(), request);
  while ('refusals' in begun) {
    if (begun.activity === undefined) return { outcome: 'refused', lines: begun.refusals };
    const end = await waiter.wait(begun.activity);
    if (end !== undefined) return end.outcome === 'failed' ? { ...end, outcome: 'refused' } : end;
    begun = await begin(await client.readInput(), request);
  }
  const { procedure } = begun;
  const lastOrder = (await queryEvents(client))?.at(-1)?.order ?? 0;
  const result = await runStages(client, procedure, waiter);
  if (result.outcome === 'done') return { ...result, downtimes: await queryDowntimes(client, lastOrder) };
  const refusal = await writeWithRetries(client, input => abandon(input, procedure));
  const rest = refusal && `its constraints stay (${refusal}); a repetition of the command deletes them`;
  return { ...result, lines: [...result.lines, ...(rest ? [rest] : [])] };
}

async function runStages(
  client: ProcedureClient,
  first: Procedure,
  waiter: Waiter,
): Promise<ProcedureResult> {
  const { findNextStep: decide } = client.decider ?? DECIDER;
  let procedure = first;
  let endSince = Number.POSITIVE_INFINITY;
  while (!client.isInterrupted()) {
    let step: ProcedureStep = await decide(await client.readInput(), procedure);
    if (step.kind === 'trouble') return { outcome: 'failed', lines: step.lines };
    if (step.kind === 'end') {
      endSince = Math.min(endSince, client.elapsedMs());
      if (client.elapsedMs() < endSince + step.patienceMs) step = AWAIT_SCORES;
    }
    const reply =
      step.kind === 'wait' || step.write === undefined ? undefined : await client.request(step.write);
    if (reply?.ok === false && reply.refusal !== 'old-data') return describeRefusal(reply, procedure);
    if (reply?.ok === false) step = AWAIT_WRITERS;
    if (step.kind === 'end') return { outcome: 'done', lines: step.lines };
    if (step.kind === 'stage') {
      client.report(step.text);
      procedure = step.next;
      continue;
    }
    const end = await waiter.wait(step.activity);
    if (end !== undefined) return end;
  }
  return INTERRUPTED;
}

const describeRefusal = (reply: ClientReply & { ok: false }, { position }: Procedure): ProcedureResult => ({
  outcome: position === 0 && reply.refusal === 'denied' ? 'refused' : 'failed',
  lines: [`the cluster refused the change: ${reply.message}`],
});

const AWAIT_SCORES = { kind: 'wait', activity: 'new promotion scores' } as const;
const AWAIT_WRITERS = { kind: 'wait', activity: 'the writes of other clients' } as const;

/** Computes and sends a write until no other one comes between. Returns the message of a refusal. */
export async function writeWithRetries(
  client: ProcedureClient,
  createWrite: (input: ScheduleInput) => ClientRequest | undefined | Promise<ClientRequest | undefined>,
): Promise<string | undefined> {
  for (let count = 1; ; count += 1) {
    const write = await createWrite(await client.readInput());
    const reply = write === undefined ? undefined : await client.request(write);
    if (reply?.ok !== false) return undefined;
    if (reply.refusal !== 'old-data' || count === MAX_WRITES) return reply.message;
    await client.sleep(POLL_INTERVAL_MS);
  }
}

export async function queryEvents(
  client: Pick<ProcedureClient, 'request'>,
): Promise<readonly ClusterEvent[] | undefined> {
  const reply = await client.request({ kind: 'events', operation: 'query' });
  return reply.ok ? decodeEvents(reply.output) : undefined;
}

/** The recorder collects results for a moment before it adds them. */
const RECORDER_DELAY_MS = 1000;

export async function queryDowntimes(
  client: ProcedureClient,
  lastOrder: number,
): Promise<Downtime[] | undefined> {
  await client.sleep(RECORDER_DELAY_MS);
  const events = await queryEvents(client);
  return (
    events &&
    listAbsences(events).flatMap(({ resource, from, to, end, hasUnknownBegin }) =>
      to === undefined || hasUnknownBegin || (end?.order ?? 0) <= lastOrder
        ? []
        : { resource, durationMs: to - from },
    )
  );
}
