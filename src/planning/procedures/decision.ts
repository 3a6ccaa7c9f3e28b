/** The terms of the pure function that chooses the next step of a procedure. See docs/internals/procedures.md. */

export type Decision<Action> =
  /** `text` is printed first. After a result other than `ok`, the procedure stops, unless the action `mayFail`. */
  | { readonly kind: 'act'; readonly action: Action; readonly text?: string; readonly mayFail?: boolean }
  /** `activity` completes "waiting for". `limitMs` replaces the time limit of the procedure. `isWatch`: see `watch.ts`. */
  | {
      readonly kind: 'wait';
      readonly activity: string;
      readonly limitMs?: number;
      readonly isWatch?: boolean;
    }
  /** The facts show the goal. */
  | { readonly kind: 'done'; readonly lines: readonly string[] }
  /** Before the first action, this is a refusal. */
  | { readonly kind: 'stop'; readonly lines: readonly string[] };

export type ActionResult =
  | { readonly kind: 'ok'; readonly output?: string }
  /** `refused`: it has changed nothing. `unknown`: it may have happened, or may still run. */
  | { readonly kind: 'refused' | 'failed' | 'unknown'; readonly lines: readonly string[] }
  /** Nothing has happened, because the facts were out of date. It is no attempt, and the procedure decides again. */
  | { readonly kind: 'outdated' };

export interface Attempt<Action> {
  readonly action: Action;
  readonly result: ActionResult;
}

/** All that a procedure remembers. */
export interface Past<Action> {
  readonly attempts: readonly Attempt<Action>[];
  /** For each activity, the time that the procedure has waited for it since its last attempt. */
  readonly waitedMs: ReadonlyMap<string, number>;
  /** One of these waits is a watch. */
  readonly isWatching?: boolean;
  /** Why the procedure has stopped, while it gives back. */
  readonly trouble?: readonly string[] | undefined;
}

export const OK: ActionResult = { kind: 'ok' };

export const act = <Action>(action: Action, text?: string): Decision<Action> & { readonly kind: 'act' } => ({
  kind: 'act',
  action,
  ...(text !== undefined && { text }),
});
export const waitFor = (activity: string): Decision<never> => ({ kind: 'wait', activity });
export const done = (...lines: readonly string[]): Decision<never> => ({ kind: 'done', lines });
export const stop = (...lines: readonly string[]): Decision<never> => ({ kind: 'stop', lines });

/** A wait that is no failure when its time has passed: then the result is nothing. */
export const waitAtMost = (
  { waitedMs }: Past<unknown>,
  activity: string,
  patienceMs: number,
): (Decision<never> & { readonly kind: 'wait' }) | undefined =>
  (waitedMs.get(activity) ?? 0) < patienceMs
    ? { kind: 'wait', activity, limitMs: Number.POSITIVE_INFINITY }
    : undefined;
