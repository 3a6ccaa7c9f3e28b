import { type Instant, instant } from '../../base/time.ts';
import { type ExecutorAction, type ExecutorResult, setsParameters } from '../../messages/executor.ts';
import type { Outcome } from './outcome.ts';
import { recordResourceAction, type Turn } from './state.ts';

/** Limits the memory used while `pacemakerd` is not running. */
const MAX_UNACKNOWLEDGED = 5000;

export interface FinishedAction {
  readonly action: ExecutorAction;
  readonly outcome: Outcome;
  readonly queuedAt: Instant;
  readonly startedAt: Instant;
  /** The time at which the outcome of a recurring operation has changed. */
  readonly changedAt?: Instant;
  /** The time of the hint that this monitor answers; see `early-monitor.ts`. */
  readonly hintedAt?: Instant | undefined;
}

/** Sends the result to `pacemakerd` and keeps it until it is acknowledged. */
export function reportResult(turn: Turn, { action, outcome, ...times }: FinishedAction): ExecutorResult {
  // All times of a result get the same offset, so that a step of the clock does not change its durations.
  const toHostTime = (time: Instant): Instant => instant(time + turn.env.clockOffset);
  const result: ExecutorResult = {
    result: turn.state.nextResult,
    action,
    ...outcome,
    queuedAt: toHostTime(times.queuedAt),
    startedAt: toHostTime(times.startedAt),
    ...(times.changedAt === undefined ? {} : { changedAt: toHostTime(times.changedAt) }),
    ...(times.hintedAt === undefined ? {} : { hintedAt: toHostTime(times.hintedAt) }),
    endedAt: toHostTime(turn.env.now),
  };

  const unacknowledged = [...turn.state.unacknowledged, result];
  turn.state = {
    ...turn.state,
    nextResult: result.result + 1,
    unacknowledged: unacknowledged.slice(-MAX_UNACKNOWLEDGED),
  };
  if (unacknowledged.length > MAX_UNACKNOWLEDGED) {
    turn.effects.push({
      kind: 'log',
      level: 'warning',
      text: `dropped the oldest result: more than ${MAX_UNACKNOWLEDGED} are not acknowledged by pacemakerd`,
    });
  }

  // A later stop needs the parameters with which the service runs.
  if (setsParameters(result)) recordResourceAction(turn, action);

  // A `pacemakerd` that connects later gets the result in the reply `listed`.
  if (turn.state.connected) turn.effects.push({ kind: 'reply', reply: { kind: 'result', result } });
  return result;
}
