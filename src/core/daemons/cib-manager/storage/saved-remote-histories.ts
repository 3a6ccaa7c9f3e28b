/**
 * Every node saves the history of each remote node. Its holder can lose its power while the others restart `pacemakerd`, and
 * no probe finds a service that is deleted by then, or a start that is still running.
 */
import { findLastHistory, readRemoteStates, SAVED_HISTORY } from '../../../cib/remote-states.ts';
import { child, element, idOf, withChildren, type XmlElement } from '../../../xml/element.ts';
import type { Turn } from '../turn.ts';

/** Each by itself, so that the cost of a result does not grow with the number of remote nodes. */
export function saveRemoteHistories(turn: Turn, before: XmlElement, after: XmlElement): void {
  const [previous, present] = [readRemoteStates(before), readRemoteStates(after)];
  if (previous === present) return;
  for (const id of new Set([...previous.keys(), ...present.keys()])) {
    const [old, history] = [previous.get(id), present.get(id)].map(state => state && findLastHistory(state));
    if (old === history) continue;
    const content = history && element(SAVED_HISTORY, { id }, [history]);
    turn.effects.push({ kind: 'save-status', name: `remote-${id}/last`, content });
  }
}

/** Not as `lrm`: until the holder has joined, the scheduler would find services on a node without a connection, and fence it. */
export function addSavedHistory(state: XmlElement, parts: readonly XmlElement[]): XmlElement {
  const saved = parts.find(part => part.name === SAVED_HISTORY && idOf(part) === idOf(state));
  return saved === undefined || child(state, 'lrm') !== undefined ? state : withChildren(state, [saved]);
}
