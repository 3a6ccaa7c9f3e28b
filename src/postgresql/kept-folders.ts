/**
 * The folders that repairs leave beside the data. `wal`: WAL that the primary lacks. `data`: the folder from before a new copy.
 * `replaced`: data that a person has given up; only a person deletes these.
 */
import { copyFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import {
  deleteDurably,
  flush,
  listFolder,
  measureDisk,
  measureFolder,
  moveDurably,
} from '../agents/files.ts';
import type { Repair } from '../core/replication/decision.ts';
import { isWritten, listSegments, readControl } from './data-folder.ts';
import type { Instance } from './instance.ts';

type Kind = 'wal' | 'data' | 'replaced';

/** The share of the disk for kept WAL. The newest folder stays in any case. */
const WAL_SHARE = 0.05;

/** Oldest first. */
export const listKept = ({ side }: Instance, kind?: Kind): readonly string[] =>
  listFolder(side)
    .filter(name => /^kept-\d+-/.test(name) && name.endsWith(kind ?? ''))
    .map(name => join(side, name));

export const findNewestKept = (instance: Instance): string | undefined => listKept(instance).at(-1);

/** A number gives the order, because a clock can be wrong. */
export function nameKept(instance: Instance, kind: Kind): string {
  const last = Number(/kept-(\d+)-[^/]*$/.exec(findNewestKept(instance) ?? '')?.[1] ?? 0);
  return join(instance.side, `kept-${String(last + 1).padStart(5, '0')}-${kind}`);
}

export function keepWal(instance: Instance, { primary, fork = 0 }: Repair): void {
  // Earlier timelines can have a file for the same place, whose WAL the primary has.
  const common = primary.position.ancestors.findLast(({ begin }) => begin < fork)?.id ?? 0;
  const { segmentBytes } = readControl(instance);
  const source = join(instance.data, 'pg_wal');
  const unfinished = join(instance.side, 'new-wal');
  const segments = listSegments(instance, segmentBytes).filter(
    ({ name, timeline, lsn }) =>
      timeline >= common && lsn + segmentBytes > fork && isWritten(join(source, name), lsn),
  );
  mkdirSync(unfinished, { recursive: true, mode: 0o700 });
  try {
    for (const name of [
      ...segments.map(({ name }) => name),
      ...listFolder(source).filter(name => name.endsWith('.history')),
    ]) {
      copyFileSync(join(source, name), join(unfinished, name));
      flush(join(unfinished, name));
    }
    flush(unfinished);
    moveDurably(unfinished, nameKept(instance, 'wal'));
  } finally {
    deleteDurably(unfinished);
  }
  let room = measureDisk(instance.side).size * WAL_SHARE;
  for (const [i, folder] of listKept(instance, 'wal').toReversed().entries()) {
    room -= measureFolder(folder);
    if (i > 0 && room < 0) deleteDurably(folder);
  }
}
