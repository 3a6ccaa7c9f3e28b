/** Cancels the starts of an attempt of `self-heal` that other work waits for: see `healing/yielding.ts`. */

import { findAttempt, findNotesElement, RETRIES } from '../../../cib/healing-notes.ts';
import { isSafeToCancel } from '../../../model/known-agents.ts';
import { sendToExecutor, type Turn, updateLocal } from '../turn.ts';

export function interruptYieldingStarts(turn: Turn): void {
  const { cib, local } = turn.state;
  if (local.executor !== 'ready' || findNotesElement(cib, RETRIES) === undefined) return;
  const starts = [...local.running.values()].filter(({ resource, operation, agent }) => {
    const attempt =
      operation === 'start' ? findAttempt(cib, { resource, node: turn.env.node.name }) : undefined;
    return attempt?.state === 'trying' && attempt.isYielding && isSafeToCancel(agent);
  });
  const added = starts.filter(start => !local.interruptedStarts.includes(start));
  if (added.length === 0) return;
  updateLocal(turn, { interruptedStarts: starts });
  for (const { resource } of added) sendToExecutor(turn, { kind: 'interrupt-start', resource });
}
