/** Carries out a switchover, a drain or a rebalancing. The caller provides the connection, the clock and the output. */

import { REBALANCE_COMMAND } from '../core/cib/procedure-records.ts';
import { listAbsences, type Precision } from '../core/events/absences.ts';
import type { ClusterEvent } from '../core/events/event.ts';
import type { ClientReply, ClientRequest } from '../core/messages/client.ts';
import { decodeEvents } from '../core/messages/recorder.ts';
import type { ScheduleInput } from '../core/scheduler/schedule.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { attribute } from '../core/xml/element.ts';
import type { Write } from '../planning/procedures/aftermath.ts';
import { type ActionResult, type Decision, OK } from '../planning/procedures/decision.ts';
import {
  decideMove,
  type MoveAction,
  type MoveGoal,
  type MoveQuestion,
} from '../planning/procedures/procedure.ts';
import { formatProcedure } from '../planning/procedures/procedure-run.ts';
import { listTiedAddresses } from '../planning/procedures/reachability.ts';
import type { ProcedureRequest } from '../planning/procedures/stage.ts';
import { withMark } from './procedure-mark.ts';
import {
  DEFAULT_TIMEOUT_MS,
  pause,
  type RunContext,
  type RunResult,
  runSteps,
  type Steps,
} from './procedure-runner.ts';
import { findReachablePorts, verifyReachablePorts } from './reachable-ports.ts';

export interface ProcedureClient extends RunContext {
  /** Throws if the CIB cannot be read. */
  readonly readInput: () => Promise<ScheduleInput>;
  readonly request: (request: ClientRequest) => Promise<ClientReply>;
  /** Runs the scheduler in another thread. */
  readonly decideMove?: (input: ScheduleInput, question: MoveQuestion) => Promise<Decision<MoveAction>>;
}

export interface Downtime {
  readonly resource: string;
  readonly precision?: Precision | undefined;
  readonly durationMs: number;
}

export interface ProcedureResult extends RunResult {
  /** Absent if they are unknown. */
  readonly downtimes?: readonly Downtime[] | undefined;
  /** Present while a program has yet to answer. Returns the downtimes of this procedure by a later record. */
  readonly measureAgain?: (events: readonly ClusterEvent[]) => readonly Downtime[] | undefined;
}

export async function runProcedure(
  client: ProcedureClient,
  request: ProcedureRequest,
  { timeoutMs = DEFAULT_TIMEOUT_MS, watchMs }: Partial<Omit<MoveGoal, 'request'>> = {},
): Promise<ProcedureResult> {
  const input = await client.readInput();
  const clockOffset = input.now - client.elapsedMs();
  const reachable =
    request.kind === 'switchover'
      ? await findReachablePorts(client, listTiedAddresses(readClusterStatus(input), request.resource))
      : [];

  const mark = {
    // Each rebalancing completes a killed one, whichever services that has named.
    command: request.kind === 'rebalance' ? REBALANCE_COMMAND : formatProcedure(request),
    request: client.request,
    now: () => client.elapsedMs() + clockOffset,
  };
  let events = await queryEvents(client);
  let hasMoved = false;
  const result = await withMark(client, mark, async marked => {
    const steps = createMoveSteps(marked, { request, timeoutMs, watchMs });
    const perform = async (action: MoveAction): Promise<ActionResult> => {
      // The first move waits for an idle cluster. An outage that has ended meanwhile is not its downtime.
      if (!hasMoved && action.text !== undefined) {
        hasMoved = true;
        await waitForRecorder(marked);
        events = await queryEvents(client);
      }
      return steps.perform(action);
    };
    const moved = await runSteps(marked, { ...steps, perform }, { timeoutMs });
    if (moved.outcome !== 'done') return moved;

    const reach = await verifyReachablePorts(marked, reachable);
    return { outcome: reach.outcome, lines: [...moved.lines, ...reach.lines] };
  });
  if (result.outcome !== 'done' || events === undefined) return result;
  const measured = await measureProcedure(client, events.at(-1)?.order ?? 0);
  // The further lines of a drain name services that may be interrupted right now.
  const hasCautions = request.kind === 'drain' && result.lines.length > 1;
  return hasCautions && measured.downtimes?.length === 0 ? result : { ...result, ...measured };
}

/** A drain and a switchover end with the last start, but the clients wait for the first answer. */
async function measureProcedure(
  client: ProcedureClient,
  lastOrder: number,
): Promise<Pick<ProcedureResult, 'downtimes' | 'measureAgain'>> {
  await waitForRecorder(client);
  const events = await queryEvents(client);
  const downtimes = events && measureDowntimes(events, lastOrder);
  if (!downtimes?.some(({ precision }) => precision === 'lower-limit')) return { downtimes };

  const endOrder = events?.at(-1)?.order;
  return { downtimes, measureAgain: later => measureDowntimes(later, lastOrder, endOrder) };
}

export function createMoveSteps(client: ProcedureClient, goal: MoveGoal): Steps<ScheduleInput, MoveAction> {
  const decide: Steps<ScheduleInput, MoveAction>['decide'] = (input, past) =>
    (client.decideMove ?? decideMove)(input, { ...goal, past });
  return {
    observe: client.readInput,
    decide,
    perform: async action => {
      const result = await performWrite(client, action);
      if (result.kind === 'ok' && action.text !== undefined) client.report(action.text);
      return result;
    },
    giveBack: decide,
    advice: `its constraints${goal.request.kind === 'drain' ? ' and the standby' : ''} may stay; repeat the command on a node that runs`,
  };
}

export const describeFailedWrite = (
  { message, isApplied }: Extract<ClientReply, { readonly ok: false }>,
  hint = '',
): string => (isApplied ? message : `the cluster refused the change: ${message}${hint}`);

export async function performWrite(
  client: ProcedureClient,
  { request }: Pick<Write, 'request'>,
): Promise<ActionResult> {
  const reply = request && (await client.request(request));
  if (reply?.ok !== false) return OK;
  // Agents write to the configuration, too.
  if (reply.refusal === 'old-data') return { kind: 'outdated' };
  if (reply.refusal === 'not-connected')
    return { kind: 'unknown', lines: [`the cluster has not confirmed the change: ${reply.message}`] };
  const lines = [describeFailedWrite(reply)];
  return { kind: reply.refusal === 'denied' ? 'refused' : 'failed', lines };
}

/** `from`: the order of the first one. */
export async function queryEvents(
  client: Pick<ProcedureClient, 'request'>,
  from = 0,
): Promise<readonly ClusterEvent[] | undefined> {
  const reply = await client.request({ kind: 'events', operation: 'query', ...(from > 1 && { from }) });
  return reply.ok ? decodeEvents(reply.output) : undefined;
}

const MAX_RECORDER_DELAY_MS = 1000;

/** The recorder collects results for a moment before it adds them. */
async function waitForRecorder(client: ProcedureClient): Promise<void> {
  for (
    const end = client.elapsedMs() + MAX_RECORDER_DELAY_MS;
    client.elapsedMs() < end;
    await pause(client)
  ) {
    const reply = await client.request({ kind: 'events', operation: 'query', from: Number.MAX_SAFE_INTEGER });
    if (reply.output && attribute(reply.output, 'complete') === 'true') return;
  }
}

export const queryDowntimes = async (
  client: ProcedureClient,
  lastOrder: number,
): Promise<readonly Downtime[] | undefined> => (await measureProcedure(client, lastOrder)).downtimes;

/** An empty list means that no service was interrupted, so an absence without a length gives none. */
export function measureDowntimes(
  events: readonly ClusterEvent[],
  lastOrder: number,
  endOrder = Number.POSITIVE_INFINITY,
): Downtime[] | undefined {
  const absences = listAbsences(events).filter(
    ({ cause, end = cause }) => end.order > lastOrder && end.order <= endOrder,
  );
  const downtimes = absences.flatMap(({ resource, from, to, precision, hasUnknownBegin }) =>
    to === undefined || hasUnknownBegin ? [] : { resource, durationMs: to - from, precision },
  );
  return downtimes.length === 0 && absences.length > 0 ? undefined : downtimes;
}
