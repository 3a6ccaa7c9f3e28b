/** The one form of an expected failure. A function returns it in place of its result, and the command or daemon prints it. */
export interface Failure {
  readonly ok: false;
  readonly message: string;
}

export const failWith = (message: string): Failure => ({ ok: false, message });

export const isExpectedFailure = (result: unknown): result is Failure =>
  typeof result === 'object' && result !== null && 'ok' in result && result.ok === false;

/** The message of a thrown value. */
export const describeError = (error: unknown): string =>
  error instanceof Error ? error.message : String(error);
