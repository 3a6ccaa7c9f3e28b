/**
 * The one loop of all procedures: observe, decide, act or wait. See docs/internals/procedures.md.
 *
 * 1. Each action follows from facts that were observed after the last action or wait. An unknown result is no success.
 * 2. After a stop, the procedure reverts its temporary changes, and describes the remaining ones.
 * 3. Only a decision ends it with success, never the result of an action.
 * 4. One lost read or write does not end a give-back: it observes and decides again, within a limit.
 */
import type { ActionResult, Attempt, Decision, Past } from '../planning/procedures/decision.ts';

export interface RunContext {
  readonly sleep: (milliseconds: number) => Promise<void>;
  /** Like `sleep`, but a change of the CIB or a new event ends it. */
  readonly waitForChange?: (milliseconds: number) => Promise<void>;
  /** A monotonic clock. */
  readonly elapsedMs: () => number;
  /** Shows a step. */
  readonly report: (text: string) => void;
  readonly isInterrupted: () => boolean;
}

/** Pure. A promise lets a server compute it in another thread. */
type Decide<Facts, Action> = (
  facts: Facts,
  past: Past<Action>,
) => Decision<Action> | Promise<Decision<Action>>;

export interface Steps<Facts, Action> {
  /** Changes nothing. May throw `ObservationError`. */
  readonly observe: (past: Past<Action>) => Promise<Facts>;
  readonly decide: Decide<Facts, Action>;
  readonly perform: (action: Action) => Promise<ActionResult>;
  /**
   * Replaces `decide` after a failure or an interruption, if something may have changed. The lines of its `done` are the last
   * ones: the services that are down, the remaining changes, and the command that helps. No signal ends this phase.
   * An action without success is no attempt here, unless it `mayFail`: it is repeated if the facts still call for it.
   */
  readonly giveBack?: Decide<Facts, Action>;
  /** The last line if `giveBack` is absent, or does not reach its end. */
  readonly advice?: string;
}

export interface RunResult {
  /** After `refused`, nothing has been changed. */
  readonly outcome: 'done' | 'refused' | 'failed' | 'interrupted';
  readonly lines: readonly string[];
}

/** The facts cannot be read. */
export class ObservationError extends Error {}

export const DEFAULT_TIMEOUT_MS = 1_800_000;
export const INTERRUPTED: RunResult = { outcome: 'interrupted', lines: ['interrupted'] };

const POLL_INTERVAL_MS = 250;
/** Changes come in groups, such as a result and the record of the next action. */
const MIN_PAUSE_MS = 20;
const MAX_ATTEMPTS = 1000;
/** A short time limit must not cut off the return of a service. */
const MIN_GIVE_BACK_MS = 120_000;
/** Together longer than a restart of `pacemakerd` with an election. */
const RETRY_PAUSES_MS = [500, 2000, 8000, 20_000];
/** From the first setback of a series. Each try can take a timeout of its own. */
const MAX_RETRY_MS = 60_000;
const AWAIT_WRITERS = { kind: 'wait', activity: 'the writes of other clients' } as const;

/** `timeoutMs` limits the waits between two actions. */
export async function runSteps<Facts, Action>(
  context: RunContext,
  steps: Steps<Facts, Action>,
  { timeoutMs = DEFAULT_TIMEOUT_MS }: { readonly timeoutMs?: number } = {},
): Promise<RunResult> {
  const attempts: Attempt<Action>[] = [];
  const result = await runPhase(context, steps, { attempts, timeoutMs });
  if (result.outcome === 'done') return result;
  if (attempts.every(attempt => attempt.result.kind === 'refused'))
    return result.outcome === 'failed' ? { ...result, outcome: 'refused' } : result;
  const rest =
    steps.giveBack &&
    (await runPhase(
      { ...context, isInterrupted: () => false },
      { ...steps, decide: steps.giveBack },
      { attempts, timeoutMs: Math.max(timeoutMs, MIN_GIVE_BACK_MS), trouble: result.lines },
    ));
  const advice = rest?.outcome === 'done' || steps.advice === undefined ? [] : [steps.advice];
  return { ...result, lines: [...new Set([...result.lines, ...(rest?.lines ?? []), ...advice])] };
}

const fail = (...lines: readonly string[]): RunResult => ({ outcome: 'failed', lines });

interface Phase<Action> {
  readonly attempts: Attempt<Action>[];
  readonly timeoutMs: number;
  /** Present in a give-back. */
  readonly trouble?: readonly string[];
}

/** The facts could not be read, or an action has had no success. */
interface Setback<Action> {
  readonly outcome: 'setback';
  readonly lines: readonly string[];
  readonly attempt?: Attempt<Action>;
}

async function runPhase<Facts, Action>(
  context: RunContext,
  steps: Steps<Facts, Action>,
  phase: Phase<Action>,
): Promise<RunResult> {
  let end: RunResult | undefined;
  while (end === undefined && phase.attempts.length < MAX_ATTEMPTS)
    end = await takeStep(context, steps, phase);
  // Ctrl-C also ends the program of a step, which then looks like a failure.
  if (end?.outcome !== 'done' && context.isInterrupted()) return INTERRUPTED;
  return end ?? fail(`the goal is not reached after ${MAX_ATTEMPTS} steps`);
}

/** Returns a result if the phase ends. The first phase ends at its first setback. */
async function takeStep<Facts, Action>(
  context: RunContext,
  steps: Steps<Facts, Action>,
  phase: Phase<Action>,
): Promise<RunResult | undefined> {
  const pausesMs = phase.trouble === undefined ? [] : [...RETRY_PAUSES_MS];
  let deadline: number | undefined;
  for (;;) {
    const end = await tryStep(context, steps, phase).catch((error: unknown): Setback<Action> => {
      if (!(error instanceof ObservationError)) throw error;
      return { outcome: 'setback', lines: [error.message] };
    });
    if (end?.outcome !== 'setback') return end;
    deadline ??= context.elapsedMs() + MAX_RETRY_MS;
    const pauseMs = pausesMs.shift();
    if (pauseMs === undefined || context.elapsedMs() > deadline) {
      if (end.attempt !== undefined) phase.attempts.push(end.attempt);
      return fail(...end.lines);
    }
    context.report(['  waiting for another try', ...end.lines].join(': '));
    await context.sleep(pauseMs);
  }
}

/** Waits for the next action, and performs it. */
async function tryStep<Facts, Action>(
  context: RunContext,
  { observe, decide, perform }: Steps<Facts, Action>,
  { attempts, timeoutMs, trouble }: Phase<Action>,
): Promise<RunResult | Setback<Action> | undefined> {
  const waiter = new Waiter(context, timeoutMs);
  const past = { attempts, trouble, waitedMs: waiter.waitedMs, isWatching: false };
  for (;;) {
    let decision = await decide(await observe(past), past);
    if (decision.kind === 'done') return { outcome: 'done', lines: decision.lines };
    if (decision.kind === 'stop') return fail(...decision.lines);
    if (context.isInterrupted()) return INTERRUPTED;
    if (decision.kind === 'act') {
      if (decision.text !== undefined) waiter.show(decision.text);
      const result = await perform(decision.action);
      if (result.kind !== 'outdated') {
        const attempt = { action: decision.action, result };
        const continues = result.kind === 'ok' || decision.mayFail;
        if (!continues) return { outcome: 'setback', lines: result.lines, attempt };
        attempts.push(attempt);
        return undefined;
      }
      decision = AWAIT_WRITERS;
    }
    past.isWatching ||= decision.isWatch === true;
    const end = await waiter.wait(decision.activity, decision.limitMs);
    if (end !== undefined) return end;
  }
}

interface Wait<Facts> {
  readonly observe: () => Promise<Facts>;
  /** Completes "waiting for". `undefined` ends the wait. */
  readonly findActivity: (facts: Facts) => string | undefined;
  readonly timeoutMs: number;
}

/** A wait without actions. Returns the last facts, and an `end` after the time limit or an interruption. */
export async function waitFor<Facts>(
  context: RunContext,
  { observe, findActivity, timeoutMs }: Wait<Facts>,
): Promise<{ readonly facts: Facts; readonly end?: RunResult }> {
  const waiter = new Waiter(context, timeoutMs);
  for (;;) {
    const facts = await observe();
    const activity = findActivity(facts);
    if (activity === undefined) return { facts };
    const end = await waiter.wait(activity);
    if (end !== undefined) return { facts, end };
  }
}

/** A change in the cluster shortens the pause, by one interval of the polls at most. */
export async function pause(
  { sleep, waitForChange }: RunContext,
  durationMs: number = POLL_INTERVAL_MS,
): Promise<void> {
  if (waitForChange === undefined) return sleep(durationMs);
  const fixedMs = Math.max(MIN_PAUSE_MS, durationMs - POLL_INTERVAL_MS);
  await sleep(fixedMs);
  await waitForChange(durationMs - fixedMs);
}

/** The waits of a procedure: each is shown once, and all end at a deadline or an interruption. */
class Waiter {
  readonly waitedMs = new Map<string, number>();
  readonly #context: RunContext;
  readonly #timeoutMs: number;
  readonly #begunAt: number;
  #shown = '';
  #wokenAt: number;

  constructor(context: RunContext, timeoutMs: number) {
    this.#context = context;
    this.#timeoutMs = timeoutMs;
    this.#begunAt = context.elapsedMs();
    this.#wokenAt = this.#begunAt;
  }

  show(text: string): void {
    if (text !== this.#shown) this.#context.report(text);
    this.#shown = text;
  }

  /** Returns a result if the procedure must end. */
  async wait(activity: string, limitMs = this.#timeoutMs): Promise<RunResult | undefined> {
    const { elapsedMs, isInterrupted } = this.#context;
    if (elapsedMs() > this.#begunAt + limitMs)
      return fail(`the time limit has passed during the wait for ${activity}`);
    this.show(`  waiting for ${activity}`);
    // The check of a large cluster takes a second, which its transition needs more.
    await pause(this.#context, Math.max(POLL_INTERVAL_MS, 4 * Math.min(elapsedMs() - this.#wokenAt, 1000)));
    this.waitedMs.set(activity, (this.waitedMs.get(activity) ?? 0) + elapsedMs() - this.#wokenAt);
    this.#wokenAt = elapsedMs();
    return isInterrupted() ? INTERRUPTED : undefined;
  }
}
