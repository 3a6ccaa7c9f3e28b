/** Cancels the starts of an attempt of `self-heal` that other work waits for: see `healing/yielding.ts`. */

import { findAttempt, findNotesElement, RETRIES, readHealingNotes } from '../../../cib/healing-notes.ts';
import type { Retry } from '../../../cib/retry-note.ts';
import { isSafeToCancel } from '../../../model/known-agents.ts';
import type { XmlElement } from '../../../xml/element.ts';
import { sendToExecutor, type Turn, updateLocal } from '../turn.ts';

const listNodes = (retry: Retry | undefined): readonly string[] =>
  retry?.state === 'trying' ? retry.yieldsOn : [];

export const hasYieldingAttempt = (cib: XmlElement | undefined): boolean =>
  findNotesElement(cib, RETRIES) !== undefined &&
  readHealingNotes(cib).retries.some(retry => listNodes(retry).length > 0);

export function interruptYieldingStarts(turn: Turn): void {
  const { cib, local } = turn.state;
  if (local.executor !== 'ready') return;

  const node = turn.env.node.name;
  const starts = [...local.running.values()].filter(
    ({ resource, operation, agent }) =>
      operation === 'start' &&
      isSafeToCancel(agent) &&
      listNodes(findAttempt(cib, { resource, node })).includes(node),
  );

  const added = starts.filter(start => !local.interruptedStarts.includes(start));
  if (added.length === 0) return;
  updateLocal(turn, { interruptedStarts: starts });
  for (const { resource } of added) sendToExecutor(turn, { kind: 'interrupt-start', resource });
}
