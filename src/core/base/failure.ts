/** The one form of an expected failure. A function returns it in place of its result, and the command or daemon prints it. */
export interface Failure {
  readonly ok: false;
  readonly message: string;
  /** Several independent errors, such as one for each host. `message` has them all. */
  readonly parts?: readonly string[];
}

export const failWith = (message: string): Failure => ({ ok: false, message });

export const failWithAll = (parts: readonly string[]): Failure => ({ ...failWith(parts.join('\n')), parts });

/** Without a problem, there is no failure. */
export const failWithAny = (problems: readonly string[]): Failure | undefined =>
  problems.length === 0 ? undefined : failWithAll(problems);

export const isExpectedFailure = (result: unknown): result is Failure =>
  typeof result === 'object' && result !== null && 'ok' in result && result.ok === false;

/** The message of a thrown value. */
export const describeError = (error: unknown): string =>
  error instanceof Error ? error.message : String(error);
