/**
 * Checks a client's write on this node's CIB before it is sent. Every node applies it, so an error in this program would
 * stop all of them at once.
 */
import type { CibFailure, CibOutcome } from '../../../cib/call.ts';
import { findExceededLimit } from '../../../cib/limits.ts';
import type { XmlElement } from '../../../xml/element.ts';

type CheckedWrite = { readonly ok: true; readonly outcome: CibOutcome } | CibFailure;

/** A refusal of the change itself does not count here: earlier writes that are pending may change the result. */
export function checkWrite(
  before: XmlElement,
  perform: () => CibOutcome,
  { hasLimits = true } = {},
): CheckedWrite {
  let outcome: CibOutcome;
  try {
    outcome = perform();
  } catch (error) {
    return { ok: false, refusal: 'failed', message: `The change was not made: ${describeError(error)}` };
  }

  if (!hasLimits || !outcome.ok || outcome.cib === before) return { ok: true, outcome };
  const message = findExceededLimit(before, outcome.cib);
  return message === undefined ? { ok: true, outcome } : { ok: false, refusal: 'invalid', message };
}

/** The message of an exception and the place of its cause, in one line. */
export function describeError(error: unknown): string {
  const [message = '', place = ''] =
    error instanceof Error ? (error.stack ?? '').split('\n') : [String(error)];
  return `it causes an error in this program, please report it: ${message.slice(0, 500)} ${place.trim()}`;
}
