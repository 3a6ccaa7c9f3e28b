/** A service that is not serving is a weakness of the record. Its note starts no transition, so it is read from the CIB. */
import { memoize } from '../../base/memoize.ts';
import { formatNotServing, readCheckNote } from '../../cib/check-notes.ts';
import { formatWeaknessId, type Weakness } from '../../events/weaknesses.ts';
import { stripInstanceNumber } from '../../model/names.ts';
import { findHistoryElement } from '../../operation-history/node-history.ts';
import { idOf, type XmlElement } from '../../xml/element.ts';
import { listChangedChildren } from './changed-children.ts';
import { isInTrouble } from './service-states.ts';
import { isOnline, listNodeStates, nameOf } from './services.ts';

const readNotes = memoize((nodeState: XmlElement) =>
  (findHistoryElement(nodeState)?.children ?? []).flatMap(history => {
    const note = readCheckNote(history);
    return note ? { resource: stripInstanceNumber(idOf(history) ?? ''), node: nameOf(nodeState), note } : [];
  }),
);

const listNotes = (cib: XmlElement) => listNodeStates(cib).filter(isOnline).flatMap(readNotes);

/** One for each primitive: a lost database concerns all instances of a clone, and follows a move. */
export function listNotServing(cib: XmlElement): readonly Weakness[] {
  const failing = listNotes(cib).filter(({ note }) => note.state === 'not-serving');
  return [...Map.groupBy(failing, ({ resource }) => resource)].map(([resource, places]) => ({
    id: formatWeaknessId('serving', resource),
    text: places.map(place => formatNotServing(place, place.note)).join('; '),
    subjects: [resource],
  }));
}

/** A restart, a move or a crash ends the note, and not the outage. */
export const awaitsServing = (cib: XmlElement, { id, subjects: [resource = ''] }: Weakness): boolean =>
  id === formatWeaknessId('serving', resource) &&
  (isInTrouble(cib, resource) ||
    listNotes(cib).some(place => place.resource === resource && place.note.state === 'starting'));

export const hasServingChanged = (before: XmlElement | undefined, after: XmlElement): boolean =>
  listChangedChildren(findHistoryElement(before), findHistoryElement(after)).some(
    ([old, history]) =>
      (readCheckNote(old)?.state === 'not-serving') !== (readCheckNote(history)?.state === 'not-serving'),
  );
