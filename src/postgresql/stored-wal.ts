/** The WAL on the disk of a standby, where that differs from the position of its server or its control file. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { BareBackup } from '../core/replication/decision.ts';
import { formatLsn, holds, type Position, parseLsn, toMark } from '../core/replication/position.ts';
import { isWritten, listSegments, readTimelines } from './data-folder.ts';
import type { Instance } from './instance.ts';
import { readBackupSign } from './manual-work.ts';
import { runProgram } from './programs.ts';
import type { ServerFacts } from './queries.ts';

/** The last one that the replay reaches without a gap. */
function findLastSegment(instance: Instance, { position, segmentBytes }: ServerFacts) {
  const written = listSegments(instance, segmentBytes).filter(
    ({ name, timeline, lsn }) =>
      timeline >= position.timeline.id &&
      lsn + segmentBytes > position.lsn &&
      isWritten(join(instance.data, 'pg_wal', name), lsn),
  );
  // The list is sorted, so the latest timeline wins each place.
  const byPlace = new Map(written.map(segment => [segment.lsn, segment]));
  let next = position.lsn - (position.lsn % segmentBytes);
  while (byPlace.has(next)) next += segmentBytes;
  return byPlace.get(next - segmentBytes);
}

/** The position that a promotion would reach. After a restart, a server that delays or pauses its replay does not report it. */
export function findStoredPosition(instance: Instance, facts: ServerFacts): Position {
  const { position, flushed, recoveryWait, segmentBytes } = facts;
  const known = { ...position, lsn: flushed };
  // Any other replay reaches the end of its WAL by itself.
  if (recoveryWait !== 'RecoveryApplyDelay' && recoveryWait !== 'RecoveryPause') return known;
  const last = findLastSegment(instance, facts);
  if (last === undefined) return known;
  const timelines = readTimelines(instance, last.timeline);
  // The server has flushed each earlier segment before it has begun the next. The last one may have no whole record.
  const start = Math.max(position.lsn, timelines.timeline.begin, last.lsn - segmentBytes);
  const statistics = runProgram(
    instance,
    [
      'pg_waldump',
      '--stats',
      `--path=${join(instance.data, 'pg_wal')}`,
      `--timeline=${last.timeline}`,
      `--start=${formatLsn(start)}`,
      `--end=${formatLsn(last.lsn + segmentBytes)}`,
    ],
    // The end of the WAL is an error for this program.
    { goodStatuses: [0, 1] },
  );
  const end = /^WAL statistics between \S+ and (\w+\/\w+):/m.exec(statistics)?.[1];
  if (end === undefined) return known;
  const stored = { system: position.system, ...timelines, lsn: parseLsn(end) };
  // The replay does not follow a timeline that has left its own earlier.
  return holds(stored, known) ? stored : known;
}

/** `position` is that of the control file. */
export function findBareBackup({ data }: Instance, position: Position): BareBackup | undefined {
  const [, place, segment = ''] =
    /START WAL LOCATION: (\w+\/\w+) \(file (\w+)\)/.exec(readBackupSign(data) ?? '') ?? [];
  if (place === undefined || existsSync(join(data, 'pg_wal', segment))) return undefined;
  const start = parseLsn(place);
  // The label counts: a backup tool can invalidate the checkpoint in the control file.
  return { start, reached: toMark({ ...position, lsn: Math.max(start, position.lsn) }) };
}
