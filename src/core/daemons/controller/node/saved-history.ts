/**
 * Saves the history of this node's resources for the next `pacemakerd`. If all nodes restart theirs at once, no CIB has it
 * any more, and probes would not bring back the failures that block a resource.
 */

import { findChangedKeys } from '../../../base/map-edits.ts';
import type { XmlElement } from '../../../xml/element.ts';
import type { History, ResourceHistory } from '../state.ts';
import { type Turn, updateLocal } from '../turn.ts';
import { formatResource, readResources, withOnlyLock } from './history.ts';

export function loadSavedHistory(turn: Turn, status: readonly XmlElement[]): void {
  updateLocal(turn, { savedHistory: readResources(status) });
}

/**
 * The history with which a new `pacemakerd` continues: for each resource of the element `lrm_resources`, the one with the
 * later call. The CIB of another partition can be older than the saved history, and a full `/run` has the opposite effect.
 */
export function restoreHistory(recorded: XmlElement | undefined, saved: History): History {
  const history = new Map(recorded === undefined ? saved : readResources(recorded.children));
  for (const [id, resource] of history) {
    const savedResource = saved.get(id) ?? resource;
    const later = findLastCall(savedResource) > findLastCall(resource) ? savedResource : resource;
    history.set(id, later.lock === undefined ? later : withOnlyLock(later));
  }
  return history;
}

const findLastCall = ({ records }: ResourceHistory): number =>
  Math.max(0, ...[...records.values()].map(({ call }) => call));

/** Saves each changed resource by itself, so that the cost of a result does not grow with the history. */
export function saveHistory(turn: Turn): void {
  const { history, savedHistory } = turn.state.local;
  if (history === undefined || history === savedHistory) return;
  updateLocal(turn, { savedHistory: history });

  for (const id of findChangedKeys(savedHistory, history)) {
    const resource = history.get(id);
    turn.effects.push({
      kind: 'save-status',
      name: `history-${id}`,
      content: resource && formatResource(id, resource),
    });
  }
}
