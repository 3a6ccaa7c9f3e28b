/**
 * The DC carries out the steps of `self-heal`, which `core/healing` computes with each transition. Invariants:
 *
 * 1. A step is taken only on the notes from which it was computed.
 * 2. The CIB has the new notes before an action of the transition starts, also a fencing, and before the scheduler runs again.
 * 3. Each fail count leaves the CIB in its own write. Only the end of all was rehearsed, so the scheduler waits for that.
 */

import { addDuration, earliest, seconds } from '../../../base/time.ts';
import {
  findNotesElement,
  formatHealingNotes,
  type HealingStep,
  readHealingNotes,
} from '../../../cib/healing-notes.ts';
import { findNodeState } from '../../../cib/node-state.ts';
import type { Place } from '../../../cib/note-fields.ts';
import { createRetryRequest, getHoldKind, hasDelayedStart } from '../../../cib/retry-note.ts';
import { nodeName, resourceId } from '../../../model/names.ts';
import { isEqualTree } from '../../../xml/edit.ts';
import { attribute, child, element, type XmlElement } from '../../../xml/element.ts';
import { sendHistoryRequest } from '../remote/routing.ts';
import {
  deleteClusterState,
  getDcState,
  isWriting,
  log,
  type Turn,
  updateDcState,
  writeClusterState,
} from '../turn.ts';
import type { CibChange } from './cib-changes.ts';
import { clearFailCounts } from './fail-counts.ts';
import { requestTransition } from './transition-requests.ts';

/** A recovery waits this long at most. */
const CLEARING_TIMEOUT = seconds(1);
/** The starts of the failover come first. */
const RECHECK_AFTER_FENCING = seconds(1);

export function takeHealingStep(turn: Turn, { notes, clearings }: HealingStep): void {
  for (const input of formatHealingNotes(notes)) writeNotes(turn, input);

  for (const clearing of clearings) {
    const resource = resourceId(clearing.resource);
    const node = nodeName(clearing.node);
    log(turn, 'info', `self-heal: clearing the failures of ${resource} on ${node}`);
    sendHistoryRequest(turn, node, { kind: 'clear_failcount', resource });
    // With `keepsCount`, only the record goes, which bars all nodes. The count still bars the node of the failure.
    if (!clearing.keepsCount) clearFailCounts(turn, { resource, node });
  }

  // Between several clearings, the scheduler would plan for a state that was not rehearsed (invariant 3).
  if (clearings.length < 2) return;
  const places = clearings.filter(({ keepsCount }) => !keepsCount);
  updateDcState(turn, { awaitedClearings: { places, until: addDuration(turn.env.now, CLEARING_TIMEOUT) } });
  confirmClearings(turn);
}

/** Writes one kind of notes if it has changed. Actions and the scheduler wait for each write of the cluster state (invariant 2). */
function writeNotes(turn: Turn, input: XmlElement): void {
  const present = findNotesElement(turn.state.cib, input.name);
  const xpath = `/cib/status/${input.name}`;

  if (input.children.length === 0) {
    if (present !== undefined) deleteClusterState(turn, xpath);
  } else if (present === undefined) {
    const status = element('status', {}, [input]);
    writeClusterState(turn, { operation: 'modify', section: 'status', input: status, allowCreate: true });
  } else if (!isEqualTree(present, input)) {
    writeClusterState(turn, { operation: 'replace', xpath, input });
  }
}

/** Called when attributes have changed in the CIB. */
export function confirmClearings(turn: Turn): void {
  const { cib, dcState } = turn.state;
  if (cib === undefined || dcState?.awaitedClearings === undefined) return;

  const hasCount = ({ resource, node }: Place): boolean => {
    const state = findNodeState(cib, node);
    const sets = (state && child(state, 'transient_attributes'))?.children ?? [];
    return sets.some(({ children }) =>
      children.some(pair => attribute(pair, 'name')?.startsWith(`fail-count-${resource}#`)),
    );
  };
  if (!dcState.awaitedClearings.places.some(hasCount)) updateDcState(turn, { awaitedClearings: undefined });
}

/** Lets the scheduler read the changed notes, without an abort if possible. */
export function handleChangedNotes(
  turn: Turn,
  { hasReleasedBrake, requested }: Extract<CibChange, { readonly kind: 'healing' }>,
): void {
  // Notes whose write is pending lack these requests, and will replace them.
  if (isWriting(turn.state, 'cluster-state'))
    for (const id of requested) writeClusterState(turn, createRetryRequest(id));

  const { computing, activeTransition } = getDcState(turn);
  // After `multiple-active=stop_only`, a further run would start the resource.
  if (activeTransition?.graph.isFinal) return;

  // A change during a scheduler run is that of an administrator, and outdates the step of that run (invariant 1).
  // Otherwise the running transition continues, unless a brake was released: it was planned without a node that the resource may use again.
  if (computing !== undefined || activeTransition === undefined || hasReleasedBrake)
    requestTransition(turn, 'the notes of self-heal changed');
  else updateDcState(turn, { recheckAt: turn.env.now });
}

/** A fencing that the DC has requested causes no scheduler run by itself, but `self-heal` can need one. */
export function recheckAfterFencing(turn: Turn): void {
  const { retries } = readHealingNotes(turn.state.cib);
  // A person may have started a copy while this start waited for the fencing.
  if (retries.some(hasDelayedStart)) requestTransition(turn, 'an attempt needs new probes before its start');

  // An attempt that the fencing has held would otherwise wait for the end of the transition, also for a long start.
  if (!retries.some(retry => getHoldKind(retry) === 'fencing')) return;
  const due = addDuration(turn.env.now, RECHECK_AFTER_FENCING);
  updateDcState(turn, { recheckAt: earliest(getDcState(turn).recheckAt, due) });
}
