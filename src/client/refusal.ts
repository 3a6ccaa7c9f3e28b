import type { Refusal } from '../core/messages/client.ts';
import { FAILED_REPETITION, UNKNOWN_OUTCOME } from '../core/messages/repeatable.ts';
import type { ExitCode } from '../core/model/exit-code.ts';

const REFUSALS: Readonly<Record<Refusal, readonly [ExitCode, string]>> = {
  'no-such-object': ['no-such-object', 'No such device or address'],
  exists: ['exists', 'File exists'],
  invalid: ['software', 'Invalid argument'],
  schema: ['config', 'Update does not conform to the configured schema'],
  denied: ['insufficient-privileges', 'Permission denied'],
  'old-data': ['old-data', 'Update was older than existing configuration'],
  'diff-failed': ['error', 'Application of update diff failed'],
  'diff-resync': ['error', 'Application of update diff failed, requesting full refresh'],
  'no-dc': ['disconnected', 'Transport endpoint is not connected'],
  'no-quorum': ['no-quorum', 'Operation requires quorum'],
  timeout: ['timeout', 'Timer expired'],
  'not-connected': ['disconnected', 'Transport endpoint is not connected'],
  'no-device': ['no-such-object', 'No such device'],
  failed: ['error', 'Error'],
  unsupported: ['unimplemented', 'Operation not supported'],
};

/** Exit code of a command-line tool whose request was refused. */
export const refusalExitCode = (refusal: Refusal): ExitCode => REFUSALS[refusal][0];

/**
 * Pacemaker's error message for a refusal, printed after `Error performing operation:`. Pacemaker has none that fits
 * `failed`: the message of the reply, if it has one, is printed instead, as is a denial with its reason.
 * For an invalid request, a timeout or an unknown outcome it is added.
 */
export function refusalMessage(refusal: Refusal, message = ''): string {
  const [, text] = REFUSALS[refusal];
  if (message === '' || message === text) return text;
  if (refusal === 'failed') return message;
  if (refusal === 'denied' && message.startsWith(text)) return message;
  const isOutcomeUnknown = message === UNKNOWN_OUTCOME || message === FAILED_REPETITION;
  return refusal === 'invalid' || refusal === 'timeout' || isOutcomeUnknown ? `${text} (${message})` : text;
}
