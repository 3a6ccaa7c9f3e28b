/** An action on hosts prints nothing. Its result has the errors, and the other messages for the administrator. */

import { type ActionResult, OK } from '../../planning/procedures/decision.ts';
import type { ClusterHost } from '../../planning/procedures/setup/operations.ts';
import { describeFailure, type HostResult, isUnknownResult } from '../../system/ssh/host-command.ts';
import type { Session } from '../session/session.ts';
import { findHostFailure } from './run-on-hosts.ts';

export type Outcome = ActionResult & {
  readonly notes?: readonly string[];
  readonly warnings?: readonly string[];
};

export const failAction = (...lines: readonly string[]): Outcome => ({ kind: 'failed', lines });

/** `line` is the error after a failure. */
export const judgeResult = (result: HostResult, line = describeFailure(result)): Outcome =>
  result.status === 0 ? OK : { kind: isUnknownResult(result) ? 'unknown' : 'failed', lines: [line] };

/** `purpose` completes "cannot …". */
export function judgeResults(
  hosts: readonly ClusterHost[],
  results: readonly HostResult[],
  purpose: string,
): Outcome {
  const lines = findHostFailure(hosts, results, purpose)?.parts;
  return lines === undefined ? OK : { kind: results.some(isUnknownResult) ? 'unknown' : 'failed', lines };
}

/** A success only if all parts are. */
export function combineOutcomes(parts: readonly Outcome[]): Outcome {
  const messages = {
    notes: parts.flatMap(({ notes = [] }) => notes),
    warnings: parts.flatMap(({ warnings = [] }) => warnings),
  };
  if (parts.every(({ kind }) => kind === 'ok')) return { ...OK, ...messages };
  const lines = parts.flatMap(part => ('lines' in part ? part.lines : []));
  return { kind: parts.some(({ kind }) => kind === 'unknown') ? 'unknown' : 'failed', lines, ...messages };
}

/** Ends after the first part without success. */
export async function performInTurn(
  ...parts: readonly (() => Outcome | Promise<Outcome>)[]
): Promise<Outcome> {
  const outcomes: Outcome[] = [];
  for (const perform of parts) {
    const outcome = await perform();
    outcomes.push(outcome);
    if (outcome.kind !== 'ok') break;
  }
  return combineOutcomes(outcomes);
}

/** Prints the notes and warnings of an action. The loop of a procedure prints the errors in its last lines. */
export function printNotes(session: Session, outcome: Outcome): ActionResult {
  for (const text of outcome.notes ?? []) session.info(text);
  for (const text of outcome.warnings ?? []) session.warn(text);
  return outcome;
}

/** Prints the notes and errors of an action outside of a procedure's loop. Returns whether the action has succeeded. */
export function printOutcome(session: Session, outcome: Outcome): boolean {
  printNotes(session, outcome);
  for (const line of 'lines' in outcome ? outcome.lines : []) session.error(line);
  return outcome.kind === 'ok';
}
