/** Waits for the answer of a database server, for a limited time. */
import { waitAtMost } from '../system/blocking-queue.ts';

/** The server gives no answer in time. */
export class Silence extends Error {}

interface Server {
  readonly name: string;
  /** Turns an error of the library into one that the agent knows. */
  readonly classify: (error: unknown) => Error;
}

export async function awaitAnswer<Result>(
  { name, classify }: Server,
  request: Promise<Result>,
  timeoutMs: number,
): Promise<Result> {
  const settled = request.then(
    result => ({ result }),
    (error: unknown) => Promise.reject(classify(error)),
  );
  const answer = await waitAtMost(settled, timeoutMs);
  if (answer === undefined) throw new Silence(`${name} does not answer`);
  return answer.result;
}
