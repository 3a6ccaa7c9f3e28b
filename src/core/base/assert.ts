/** A failed assertion is a bug in this program, never an error in its input. It ends the process, in production too. */
class AssertionError extends Error {
  override readonly name = 'AssertionError';
}

export function assert(condition: unknown, message: string): asserts condition {
  if (!condition) throw new AssertionError(message);
}

/** The default of a `switch` over a union: a missing case is a type error. */
export function unreachable(value: never): never {
  throw new AssertionError(`unreachable: ${JSON.stringify(value)}`);
}

/** Returns a value that cannot be undefined although its type allows it. `name` describes it in the error message. */
export function expectDefined<T>(value: T | undefined | null, name: string): T {
  assert(value !== undefined && value !== null, `${name} is missing`);
  return value;
}
