/** A *run* is the time of a primitive on a node from one start, promotion or probe to its next action. */

import type { Place } from '../cib/note-fields.ts';
import { identifyRun, type RunFailure } from '../cib/service-notes.ts';
import {
  concernsPrimary,
  isFailure,
  isLastFailure,
  isPending,
  isProbe,
  isRecurring,
  type OperationRecord,
} from './operation-record.ts';

/** The start, the promotion or the probe with which the present run began. */
export const findRunBegin = (records: readonly OperationRecord[]): OperationRecord | undefined =>
  records
    .filter(record => !isRecurring(record) && !isPending(record))
    .sort((left, right) => left.call - right.call)
    .at(-1);

/** Nothing if the last failure is that of an earlier run, or if its monitor has succeeded since. */
export function findRunFailure(place: Place, records: readonly OperationRecord[]): RunFailure | undefined {
  const failure = records.find(record => isLastFailure(record) && isFailure(record));
  const begin = findRunBegin(records);
  if (failure === undefined || begin === undefined) return undefined;
  const { call, lastChange = 0 } = failure;
  // A failure in the second of its monitor's last result is dated a second later, and so can seem to follow its own recovery.
  const earliestTime = isProbe(begin) ? lastChange : lastChange - 1;
  // The call alone does not show an earlier run: a monitor outlasts a probe.
  if (begin.call > call && (begin.lastChange ?? 0) >= earliestTime) return undefined;
  if (
    records.some(
      record => record.call === call && !isFailure(record) && (record.lastChange ?? 0) > lastChange,
    )
  )
    return undefined;
  const run = identifyRun(place.node, begin);
  return { ...place, run, isCrash: isRecurring(failure), isOfPrimary: concernsPrimary(failure) };
}
