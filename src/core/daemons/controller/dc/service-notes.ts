/**
 * The DC writes the service notes that were computed with a transition, and adds the crashes that no transition has seen.
 * The notes are a part of the status. A run lasts from one start of a resource to its end, and a crash is a failure of it that a
 * monitor has found. A probation is the note of a resource that has failed, and names its last failed run.
 */

import { findNotesElement } from '../../../cib/healing-notes.ts';
import { findNodeState } from '../../../cib/node-state.ts';
import {
  formatDeletedCrash,
  formatServiceNotes,
  readServiceNotes,
  SERVICE_NOTES,
  type ServiceNotes,
} from '../../../cib/service-notes.ts';
import { nodeName } from '../../../model/names.ts';
import { findHistoryElement } from '../../../operation-history/node-history.ts';
import { readOperationRecords } from '../../../operation-history/operation-record.ts';
import { findRunFailure } from '../../../operation-history/runs.ts';
import { isEqualTree } from '../../../xml/edit.ts';
import { element, idOf, type XmlElement } from '../../../xml/element.ts';
import { hasJoined, isWriting, type Turn, writeCib, writeClusterState } from '../turn.ts';
import type { CibChange } from './cib-changes.ts';

/** No action depends on the notes, so no recovery waits for this write. */
export function writeServiceNotes(turn: Turn, notes: ServiceNotes): void {
  const present = findNotesElement(turn.state.cib, SERVICE_NOTES);
  const input = formatServiceNotes(notes);
  const purpose = { kind: 'service-notes' } as const;

  // A write in flight is about to change the present notes.
  const isInFlight = isWriting(turn.state, 'service-notes');
  if (present === undefined && !isInFlight) {
    const status = element('status', {}, [input]);
    writeCib(turn, { operation: 'modify', section: 'status', input: status, allowCreate: true }, purpose);
  } else if (present === undefined || isInFlight || !isEqualTree(present, input)) {
    writeCib(turn, { operation: 'replace', xpath: `/cib/status/${SERVICE_NOTES}`, input }, purpose);
  }
}

/**
 * Records the crashes whose failure was deleted before the scheduler has read it.
 * Without a note, the recovery would look like an intended start. So the scheduler waits for this rare write.
 */
export function noteDeletedCrashes(
  turn: Turn,
  before: XmlElement | undefined,
  changes: readonly CibChange[],
): void {
  const deletions = changes
    // Only the deletion of a history or of a failure names a resource.
    .filter(change => 'resource' in change)
    // The services of a fenced node are down anyway, and their failover must not wait.
    .filter(({ node }) => !hasLeft(turn, node));
  if (deletions.length === 0) return;

  // Under a new DC, a merge of CIBs or a join can replace an outdated history, which is no cleanup. After its join, a node's history is current.
  const { probations, dc } = readServiceNotes(turn.state.cib);
  const hasOwnNotes = dc === turn.env.node.name;
  const cleanups = deletions.filter(({ node }) => hasOwnNotes || hasJoined(turn.state, nodeName(node)));

  // The notes already have a crash whose run has a probation.
  const crashes = cleanups.flatMap(({ node, resource }) => {
    const history = findHistoryElement(findNodeState(before, node))?.children.find(
      xml => idOf(xml) === resource,
    );
    const failure = history && findRunFailure({ node, resource }, readOperationRecords(history));
    return failure?.isCrash && !probations.some(({ run }) => run === failure.run) ? failure : [];
  });
  if (crashes.length === 0) return;

  const input = element('status', {}, [element(SERVICE_NOTES, {}, crashes.map(formatDeletedCrash))]);
  writeClusterState(turn, { operation: 'modify', section: 'status', input, allowCreate: true });
}

const hasLeft = ({ state: { cib, view } }: Turn, node: string): boolean =>
  !view.peers.has(nodeName(node)) && findHistoryElement(findNodeState(cib, node)) === undefined;
