/** The parts that all procedures of the shell share: their options, their connection, the interruption and the exit status. */

import { setTimeout as sleep } from 'node:timers/promises';
import { ChangeWatch } from '../../client/change-watch.ts';
import type { Downtime, ProcedureClient, ProcedureResult } from '../../client/procedure.ts';
import { withMark } from '../../client/procedure-mark.ts';
import { DEFAULT_TIMEOUT_MS, ObservationError, type RunContext } from '../../client/procedure-runner.ts';
import { formatElapsed } from '../../core/base/duration-text.ts';
import { type Failure, failWith } from '../../core/base/failure.ts';
import { formatPrecision } from '../../core/events/sentences.ts';
import type { ClientReply, ClientRequest } from '../../core/messages/client.ts';
import { parseInterval } from '../../core/model/interval.ts';
import { element } from '../../core/xml/element.ts';
import type { ActionResult } from '../../planning/procedures/decision.ts';
import { hostTime } from '../../system/clock.ts';
import { describeFailure, type HostResult, isUnknownResult } from '../../system/ssh/host-command.ts';
import type { Session } from '../session/session.ts';
import { withInterruption } from './interruption.ts';

export const PLAN_OPTION = { plan: { type: 'boolean' } } as const;
export const WAIT_OPTIONS = { ...PLAN_OPTION, timeout: { type: 'string' } } as const;
export const MOVE_OPTIONS = { ...WAIT_OPTIONS, watch: { type: 'string' } } as const;
export const MAY_STOP_OPTION = { 'may-stop': { type: 'string', multiple: true } } as const;

export function parseTimeout(text: string | undefined, option = '--timeout'): number | Failure {
  const timeoutMs = text === undefined ? DEFAULT_TIMEOUT_MS : parseInterval(text);
  // A timer of Node.js cannot be longer than 24 days.
  if (timeoutMs !== undefined && timeoutMs > 0 && timeoutMs < 2 ** 31) return timeoutMs;
  return failWith(`${option} needs a time such as 90s or 2h, not "${text}"`);
}

export function parseWatchTime(text: string | undefined, defaultMs: number): number | Failure {
  const watchMs = text === undefined ? defaultMs : parseInterval(text);
  return watchMs !== undefined && watchMs >= 0
    ? watchMs
    : failWith(`--watch needs a time such as 30s or 5min, not "${text}"`);
}

export const requireLiveCluster = (session: Session): boolean =>
  !session.usesCibFile ||
  session.error('the command acts on the running cluster, but the shell uses a shadow CIB or a CIB file');

const REAL_CLOCK = { sleep: (time: number) => sleep(time), elapsedMs: () => performance.now(), hostTime };

export const getClock = ({ io }: Session): typeof REAL_CLOCK => io.clock ?? REAL_CLOCK;

/** An upgrade of the package restarts `pacemakerd`. */
const RECONNECT_MS = 60_000;
const RECONNECT_PAUSE_MS = 500;

/** Calls `run` with the context for `runSteps`. It needs no cluster. */
export const withRunContext = <Result>(
  session: Session,
  run: (context: RunContext) => Promise<Result>,
): Promise<Result> =>
  withInterruption(isInterrupted =>
    run({ ...getClock(session), report: text => session.writeLine(text), isInterrupted }),
  );

/** Shows the procedure in the health while `run` runs. `command` must have no secret. */
export function markProcedure<Context extends RunContext, Result>(
  session: Session,
  context: Context,
  command: string,
  run: (context: Context) => Promise<Result>,
): Promise<Result> {
  const request = async (message: ClientRequest): Promise<ClientReply> => {
    const reply = await session.requestUnjudged(message);
    if (reply.ok || reply.refusal !== 'not-connected') return reply;
    // The procedure may have restarted `pacemakerd`.
    await session.close();
    return session.requestUnjudged(message);
  };
  const now = (): number => getClock(session).hostTime().now;
  return withMark(context, { command, request, now }, run);
}

/** `purpose` completes "cannot …". */
export function toActionResult(result: HostResult, purpose: string): ActionResult {
  if (result.status === 0) return { kind: 'ok', output: result.output };
  const kind = isUnknownResult(result) ? 'unknown' : 'failed';
  const doubt = kind === 'unknown' ? ' (the result is unknown)' : '';
  return { kind, lines: [`cannot ${purpose}: ${describeFailure(result)}${doubt}`] };
}

export const withClient = (
  session: Session,
  run: (client: ProcedureClient) => Promise<boolean>,
): Promise<boolean> =>
  withRunContext(session, async context => {
    const clock = getClock(session);
    let hasConnected = false;
    const request = async (message: ClientRequest): Promise<ClientReply> => {
      for (const end = clock.elapsedMs() + RECONNECT_MS; ; await clock.sleep(RECONNECT_PAUSE_MS)) {
        const reply = await session.requestUnjudged(message);
        hasConnected ||= reply.ok;
        if (reply.ok || reply.refusal !== 'not-connected') return reply;
        await session.close();
        // Any other request may have been carried out.
        const isQuery = 'operation' in message && message.operation === 'query';
        if (!isQuery || !hasConnected || context.isInterrupted() || clock.elapsedMs() > end) return reply;
      }
    };
    const readInput = async () => {
      const reply = await request({ kind: 'cib', operation: 'query' });
      if (!reply.ok) throw new ObservationError(reply.message);
      return { cib: reply.output ?? element('cib'), ...clock.hostTime() };
    };
    const watch = new ChangeWatch(() => session.io.connect(session.environment));
    // The watch has real timers.
    const waits = clock === REAL_CLOCK && { waitForChange: watch.waitForChange };
    try {
      return await run({ ...context, ...waits, request, readInput });
    } catch (error) {
      if (!(error instanceof ObservationError)) throw error;
      const lines = [error.message, ...(hasConnected ? ['repeat the command on a node that runs'] : [])];
      return reportResult(session, { outcome: hasConnected ? 'failed' : 'refused', lines });
    } finally {
      watch.close();
    }
  });

const EXIT_STATUS = { refused: 1, failed: 2, interrupted: 130 } as const;

export function reportResult(session: Session, { outcome, lines, downtimes }: ProcedureResult): boolean {
  if (outcome === 'done') {
    for (const line of lines) session.writeLine(line);
    if (downtimes !== undefined) printDowntimes(session, downtimes);
    return true;
  }
  session.failureStatus = EXIT_STATUS[outcome];
  for (const line of lines) session.error(line);
  return false;
}

function printDowntimes(session: Session, downtimes: readonly Downtime[]): void {
  const lines = [...Map.groupBy(downtimes, ({ resource }) => resource)].map(
    ([resource, parts]) =>
      `${resource}: ${parts.map(({ durationMs, precision }) => `${formatElapsed(durationMs)}${formatPrecision(precision)}`).join(', ')}`,
  );
  session.writeLine(
    lines.length === 0 ? 'No service was interrupted.' : ['Downtime:', ...lines].join('\n  '),
  );
}
