/** Keeps the outcome of a failed alert agent of this node in the CIB, until its next good run. */

import { findFailedOutcome, formatAlertFailure, xpathOfAlertFailure } from '../../../cib/alert-failures.ts';
import type { ExecutorReply } from '../../../messages/executor.ts';
import { element } from '../../../xml/element.ts';
import { type Turn, writeCib } from '../turn.ts';

export function recordAlertResult(
  turn: Turn,
  { key, failure }: Extract<ExecutorReply, { readonly kind: 'alert-ended' }>,
): void {
  const { cib } = turn.state;
  const place = { node: turn.env.node.name, key };
  if (cib === undefined || findFailedOutcome(cib, place) === failure) return;

  if (failure === undefined) {
    writeCib(turn, { operation: 'delete', xpath: xpathOfAlertFailure(place) }, { kind: 'other' });
  } else {
    const input = element('status', {}, [formatAlertFailure(place, failure)]);
    writeCib(turn, { operation: 'modify', section: 'status', input }, { kind: 'other' });
  }
}
