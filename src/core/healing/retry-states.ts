/**
 * The transitions of an outage. No other file creates a state. Invariants:
 *
 * 1. Failures are cleared only on the way from `probing` to `trying`, and `probing` follows only a pause or a refusal.
 * 2. Each attempt counts once, at the begin of its probes.
 * 3. The request of a person covers one attempt. A failure, a refusal or a hold ends it, so it never clears failures hours later.
 *    `requests.ts` renews it after a short hold. After the clearing, the start can wait without a limit: `delayed-starts.ts`.
 */

import { assert } from '../base/assert.ts';
import type {
  Attempt,
  AttemptPlace,
  Held,
  Hold,
  Objection,
  OpenRetry,
  Probing,
  Recovered,
  Retry,
  Scope,
  Trying,
  Waiting,
} from '../cib/retry-note.ts';

type State = Retry['state'] | 'none';

/** Each state can also end, when no failure keeps the service down any more. */
const TRANSITIONS = {
  /** Failures bar a part of the service, and its family has no action left. A good attempt can leave further instances down. */
  begin: { from: ['none', 'recovered', 'trying'], to: 'waiting' },
  /** Rehearsals have ruled out all scopes. They are repeated after a change, or after the longest pause. */
  refuse: { from: ['waiting', 'held'], to: 'held' },
  /** The pause is over, and the rehearsal is harmless. Somebody may have started the service by hand. */
  probe: { from: ['waiting', 'held'], to: 'probing' },
  /** All probes have ended, and the rehearsal is still harmless. */
  try: { from: ['probing'], to: 'trying' },
  /** A probe or a start has failed, or the cluster has changed during the probes. */
  fail: { from: ['probing', 'trying'], to: 'waiting' },
  /** A setting, a failure or the state of the cluster forbids attempts. */
  hold: { from: ['waiting', 'probing', 'trying', 'held'], to: 'held' },
  /** The hold has ended; or a pause has passed without an effect of the attempt, because the DC was lost before the clearing. */
  resume: { from: ['held', 'trying'], to: 'waiting' },
  /** The service runs. The note stays for a probation, so that an early failure continues with longer pauses. */
  recover: { from: ['trying'], to: 'recovered' },
} satisfies Record<string, { readonly from: readonly State[]; readonly to: State }>;

function checkTransition<Next extends Retry>(
  name: keyof typeof TRANSITIONS,
  old: Retry | undefined,
  next: Next,
): Next {
  const from: readonly State[] = TRANSITIONS[name].from;
  assert(
    from.includes(old?.state ?? 'none') && next.state === TRANSITIONS[name].to,
    `the table has the transition ${name}`,
  );
  if (name !== 'begin')
    assert(
      next.attempts === (old?.attempts ?? 0) + (name === 'probe' ? 1 : 0),
      'an attempt counts at the begin of its probes',
    );
  return next;
}

export const FIRST_PAUSE_MS = 10_000;
export const MAX_PAUSE_MS = 300_000;
const MIN_PROBATION_MS = 60_000;

export const findPause = (attempts: number): number => Math.min(FIRST_PAUSE_MS * 2 ** attempts, MAX_PAUSE_MS);

/** Whether rehearsals have ruled out all scopes. Only another rehearsal ends such a hold. */
export const isRefused = (retry: Retry): boolean => retry.state === 'held' && retry.situation !== undefined;

type Core = Pick<
  OpenRetry,
  'id' | 'since' | 'attempts' | 'at' | 'scope' | 'spares' | 'isRequested' | 'unmet'
>;

const copyCore = ({ id, since, attempts, at, scope, spares, isRequested, unmet }: Core): Core => ({
  id,
  since,
  attempts,
  at,
  scope,
  spares,
  isRequested,
  unmet,
});

const createPause = (core: Core, due: number, objection?: Objection): Waiting => ({
  ...copyCore(core),
  state: 'waiting',
  due,
  refused: [],
  situation: undefined,
  objection,
});

export const beginOutage = (earlier: Recovered | Trying | undefined, core: Core): Waiting =>
  checkTransition('begin', earlier, createPause(core, core.at + findPause(core.attempts)));

export const dropSpare = <Open extends OpenRetry>(retry: Open, scope: Scope): Open =>
  scope.kind === 'node' ? { ...retry, spares: retry.spares.filter(spare => spare !== scope.node) } : retry;

interface Refusal {
  readonly scope: Scope;
  /** The harm that the rehearsal has found; absent if the attempt would start nothing. */
  readonly objection: Objection | undefined;
  readonly situation: string;
}

/** A rehearsal has ruled out one scope. The state stays, and the next run of the scheduler rehearses the next scope. */
export function passOver(retry: Waiting | Held, { scope, objection, situation }: Refusal): Waiting | Held {
  return { ...dropSpare(retry, scope), refused: [...retry.refused, scope], situation, objection };
}

export const refuseAttempts = (retry: Waiting | Held, { objection, situation }: Refusal, now: number): Held =>
  checkTransition('refuse', retry, {
    ...copyCore(retry),
    state: 'held',
    hold: objection ?? { kind: 'other-obstacle' },
    situation,
    at: now,
    due: now + MAX_PAUSE_MS,
    spares: [],
    refused: [],
    objection: undefined,
    isRequested: false,
  });

export function beginProbes(
  retry: Waiting | Held,
  scope: Scope,
  places: readonly AttemptPlace[],
  now: number,
): Probing {
  assert(retry.state === 'waiting' || isRefused(retry), 'no attempt begins during a hold');
  return checkTransition('probe', retry, {
    ...copyCore(dropSpare(retry, scope)),
    state: 'probing',
    attempts: retry.attempts + 1,
    at: now,
    scope,
    places,
    objection: findObjection(retry),
  });
}

/** The objection against a scope of the coming attempt. Without a refused scope, the one in the note belongs to an earlier attempt. */
export const findObjection = ({ refused, objection }: Waiting | Held): Objection | undefined =>
  refused.length > 0 ? objection : undefined;

export const beginTrial = (
  retry: Probing,
  before: Pick<Trying, 'failedAt' | 'copies'>,
  now: number,
): Trying =>
  checkTransition('try', retry, {
    ...retry,
    ...before,
    state: 'trying',
    due: now + findPause(retry.attempts),
    yieldsOn: [],
    unmet: undefined,
  });

export const failAttempt = (retry: Attempt, now: number): Waiting =>
  checkTransition(
    'fail',
    retry,
    createPause({ ...retry, at: now, isRequested: false }, now + findPause(retry.attempts), retry.objection),
  );

export function holdAttempts(retry: OpenRetry, hold: Hold): Held {
  // A request is written as `due=0`, so that time must not stay (invariant 3).
  const due = retry.state === 'probing' ? retry.at : Math.max(retry.due, retry.at);
  return checkTransition('hold', retry, {
    ...copyCore(retry),
    state: 'held',
    hold,
    due,
    refused: [],
    objection: undefined,
    situation: undefined,
    isRequested: false,
  });
}

export const resumeAttempts = (retry: Held | Trying): Waiting =>
  checkTransition('resume', retry, createPause(retry, retry.due));

export const endRequest = (retry: OpenRetry, now: number): OpenRetry =>
  retry.state === 'probing' ? failAttempt(retry, now) : { ...retry, isRequested: false };

/** Like a new request, this ends the pause. */
export const renewRequest = (retry: OpenRetry, now: number): OpenRetry =>
  retry.state === 'probing' ? { ...retry, isRequested: true } : { ...retry, isRequested: true, due: now };

export function beginProbation(retry: Trying, now: number): Recovered {
  const { id, since, attempts, scope, failedAt } = retry;
  const due = now + Math.max(MIN_PROBATION_MS, findPause(attempts));
  return checkTransition('recover', retry, {
    id,
    since,
    attempts,
    scope,
    failedAt,
    state: 'recovered',
    at: now,
    due,
  });
}
