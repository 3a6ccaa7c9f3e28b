/**
 * When the DC repeats a fencing that keeps failing. A device can reboot its target and still report an error, so the target must
 * get the time to boot and to join. Invariants:
 *
 * 1. After `fencing-max-attempts` failures in a row, or one without a device, each failure is followed by a pause. The pauses
 *    double, up to `cluster-recheck-interval`. A transition for another reason does not wait for them.
 * 2. A silent device that answers again ends the pause. Each further answer leaves a longer part of it: a management board can be
 *    silent after each reboot that it has caused.
 * 3. Every controller counts the failures, so that a new DC continues with the same pause.
 */

import { withEntry, withoutEntry } from '../../../base/map-edits.ts';
import { addDuration, type Duration, type Instant, milliseconds, seconds } from '../../../base/time.ts';
import { updateState } from '../../../base/turn.ts';
import { readIncarnation } from '../../../cib/incarnations.ts';
import type { FencingRefusal } from '../../../messages/fencer.ts';
import type { NodeName } from '../../../model/names.ts';
import { DEFAULT_OPTIONS } from '../options.ts';
import type { ControllerState, FencingFailures } from '../state.ts';
import type { Turn } from '../turn.ts';
import { requestTransition } from './transition-requests.ts';

const NO_PAUSE = seconds(0);
const FIRST_PAUSE = seconds(10);
/** If no attempt has failed for so long after a pause, the fencing was no longer needed. */
const MAX_GAP = seconds(3600);

export function countFencingFailure(turn: Turn, target: NodeName, refusal: FencingRefusal): FencingFailures {
  const { state, env } = turn;
  const earlier = findPresentFailures(turn, target);
  const count = (earlier?.count ?? 0) + 1;
  const needsPause = count >= state.options.maxFencingAttempts || refusal === 'no-device';
  const pause = needsPause ? findNextPause(turn, earlier) : NO_PAUSE;

  const failures: FencingFailures = {
    incarnation: readIncarnation(state.cib, target),
    count,
    failedAt: env.now,
    pause,
    shortestPause: earlier?.shortestPause ?? NO_PAUSE,
    retryAt: needsPause ? addDuration(env.now, pause) : undefined,
  };
  setFailures(turn, target, failures);
  return failures;
}

/** The failures of an earlier incarnation, and old ones, do not count. */
function findPresentFailures({ state, env }: Turn, target: NodeName): FencingFailures | undefined {
  const failures = state.fencingFailures.get(target);
  if (failures?.incarnation !== readIncarnation(state.cib, target)) return undefined;
  return env.now - failures.failedAt > failures.pause + MAX_GAP ? undefined : failures;
}

function findNextPause({ state, env }: Turn, earlier: FencingFailures | undefined): Duration {
  // Otherwise a burst of changes in the cluster would lead to the longest pause within seconds.
  if (earlier?.retryAt !== undefined && earlier.retryAt > env.now) return earlier.pause;
  return doublePause(state, earlier?.pause ?? NO_PAUSE);
}

function doublePause({ options }: ControllerState, pause: Duration): Duration {
  const longest = options.recheckInterval || DEFAULT_OPTIONS.recheckInterval;
  return milliseconds(Math.min(Math.max(2 * pause, FIRST_PAUSE), longest));
}

/** A silent device has answered again, which shortens the pause (invariant 2). */
export function handleDeviceAnswer(turn: Turn, target: NodeName): void {
  const failures = turn.state.fencingFailures.get(target);
  if (failures?.retryAt === undefined) return;

  const { failedAt, shortestPause } = failures;
  const retryAt = addDuration(failedAt, shortestPause);
  if (retryAt >= failures.retryAt) return;
  setFailures(turn, target, { ...failures, retryAt, shortestPause: doublePause(turn.state, shortestPause) });
}

/** The scheduler decides whether the fencing is still needed. */
export function retryDueFencings(turn: Turn): void {
  for (const [target, failures] of turn.state.fencingFailures) {
    if (failures.retryAt === undefined || failures.retryAt > turn.env.now) continue;
    setFailures(turn, target, { ...failures, retryAt: undefined });

    // A pending request is the next attempt already.
    const requests = [...(turn.state.dcState?.fencingRequests.values() ?? [])];
    if (!requests.some(request => request.target === target))
      requestTransition(turn, `the next attempt to fence ${target} is due`);
  }
}

export const listFencingRetries = ({ fencingFailures }: ControllerState): readonly (Instant | undefined)[] =>
  [...fencingFailures.values()].map(({ retryAt }) => retryAt);

export function clearFencingFailures(turn: Turn, target: NodeName): void {
  updateState(turn, { fencingFailures: withoutEntry(turn.state.fencingFailures, target) });
}

function setFailures(turn: Turn, target: NodeName, failures: FencingFailures): void {
  updateState(turn, { fencingFailures: withEntry(turn.state.fencingFailures, target, failures) });
}
