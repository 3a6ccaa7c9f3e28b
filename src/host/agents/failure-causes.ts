/** Adds the causes that a failed agent has not printed to its result. */
import { findSystemError } from '../../core/model/system-errors.ts';
import { waitAtMost } from '../../system/blocking-queue.ts';
import { readProgram } from './agent-files.ts';
import type { ExitResult, Program } from './agent-process.ts';
import { findHeaderMistake, lacksEnvInterpreter } from './script-header.ts';

/** The result of an agent does not wait longer for the explanation of its failure. */
const HEADER_PATIENCE_MS = 3000;

export const readHeaderMistake = (path: string): Promise<string | undefined> =>
  waitAtMost(readProgram(path, findHeaderMistake), HEADER_PATIENCE_MS).catch(() => undefined);

/**
 * With CRLF, `env` does not find the interpreter (127, or 126 if PATH has an unreadable folder), and a shell refuses an
 * option in the first line (2).
 */
export async function addHeaderMistake(result: ExitResult, { path }: Program): Promise<ExitResult> {
  const mistake = [2, 126, 127].includes(result.status ?? 0) ? await readHeaderMistake(path) : undefined;
  return mistake === undefined
    ? result
    : { ...result, stderr: `ocf-exit-reason:${mistake}\n${result.stderr}` };
}

/** The result stays an exit: as a missing agent, its probe would count as "stopped". */
export async function markMissingInterpreter(
  result: ExitResult,
  { path, environment }: Program,
): Promise<ExitResult> {
  const { PATH } = environment;
  if (PATH === undefined || (result.status !== 126 && result.status !== 127)) return result;
  const search = readProgram(path, () => lacksEnvInterpreter(path, PATH));
  const isMissing = await waitAtMost(search, HEADER_PATIENCE_MS).catch(() => false);
  return isMissing ? { ...result, executedNothing: true } : result;
}

/** `ocf_log` and `ocf_run` print nothing, and many agents report a failure only with these. */
export function addLoggedError(result: ExitResult, error: string | undefined): ExitResult {
  const { status, stderr } = result;
  if (!error || status === 0) return result;
  // An exit reason is also logged as an error.
  const isNewCause = findSystemError(error) !== undefined && findSystemError(stderr) === undefined;
  if (stderr.includes('ocf-exit-reason:') && !isNewCause) return result;
  return { ...result, stderr: `${stderr.trimEnd()}\n${error}\n`.trimStart() };
}
