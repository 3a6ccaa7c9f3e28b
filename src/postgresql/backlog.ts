/**
 * The files that a former primary has not archived. A standby would delete them, and the next primary takes them for archived (rule 8).
 *
 * They are set aside as hard links, which cost no time and no room. But the server recycles a segment by overwriting it, and so does
 * pg_rewind. So `wal_recycle` is off meanwhile, and a repair first copies the files that it can reach.
 */
import { copyFileSync, existsSync, linkSync, mkdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { flush, isOtherDisk, measureDisk, moveDurably, RESERVE_BYTES } from '../agents/files.ts';
import { describeError } from '../core/base/failure.ts';
import { belongsInArchive, type UnarchivedFile } from '../core/postgresql/archive.ts';
import type { Repair, Report } from '../core/replication/decision.ts';
import type { Position } from '../core/replication/position.ts';
import {
  type Control,
  getStatusPath,
  hasSideFile,
  isSegment,
  isWritten,
  listReady,
  listSegments,
  markDone,
  parseSegment,
  readControl,
  readSideJson,
  readTimelines,
  writeSideFile,
} from './data-folder.ts';
import type { Instance } from './instance.ts';
import { log } from './log.ts';
import { readConfigured, runProgram } from './programs.ts';

interface Backlog {
  /** The last one on which the copy was the primary. */
  readonly timeline: number;
  /** The end of its complete segments there. */
  readonly end: number;
  readonly segmentBytes: number;
  readonly files: readonly UnarchivedFile[];
}

/** A damaged list must not hinder a start or a failover. `readBacklog` reports it. */
function findBacklog(instance: Instance): Backlog | undefined {
  try {
    return readBacklog(instance);
  } catch {
    return undefined;
  }
}

export const readBacklog = (instance: Instance) => readSideJson<Backlog>(instance, 'unarchived');
export const listUnarchived = (instance: Instance): readonly UnarchivedFile[] =>
  findBacklog(instance)?.files ?? [];

export function reportBacklog(instance: Instance): Report['backlog'] {
  const backlog = findBacklog(instance);
  return backlog && { timeline: backlog.timeline, end: backlog.end, count: listUnarchived(instance).length };
}

const getWalPath = ({ data }: Instance, name: string): string => join(data, 'pg_wal', name);

/** The second place is for WAL on another disk, which no hard link can leave. */
const listPlaces = (instance: Instance, name: string) =>
  [join(instance.side, 'unarchived-wal', name), getWalPath(instance, `unarchived-wal/${name}`)] as const;

export const locateUnarchived = (instance: Instance, name: string): string | undefined =>
  listPlaces(instance, name).find(existsSync);

export function dropUnarchived(instance: Instance, dropped: readonly UnarchivedFile[]): void {
  if (dropped.length === 0) return;
  const names = new Set(dropped.map(({ name }) => name));
  const files = listUnarchived(instance).filter(({ name }) => !names.has(name));
  writeSideFile(instance, 'unarchived', JSON.stringify({ ...readBacklog(instance), files }));
  for (const name of names) for (const path of listPlaces(instance, name)) rmSync(path, { force: true });
}

export function recordHole(instance: Instance, reason: string): void {
  log(instance, `the archive has a hole: ${reason}`);
  writeSideFile(instance, 'archive-hole', reason);
}

/** Whether the records of a segment reach its end. */
function isComplete(instance: Instance, name: string): boolean {
  try {
    runProgram(instance, ['pg_waldump', '--quiet', getWalPath(instance, name)]);
    return true;
  } catch {
    return false;
  }
}

/** The server does not flush a file `.ready`, so a power cut can leave a complete segment without any status. */
function listWithoutStatus(instance: Instance, { position, segmentBytes }: Control): readonly string[] {
  const written = listSegments(instance, segmentBytes)
    .filter(
      ({ name, timeline, lsn }) =>
        timeline === position.timeline.id && isWritten(getWalPath(instance, name), lsn),
    )
    .map(({ name }) => name);
  return written
    .filter(
      name =>
        !existsSync(getStatusPath(instance, name, 'done')) &&
        !existsSync(getStatusPath(instance, name, 'ready')),
    )
    .filter(name => name !== written.at(-1) || isComplete(instance, name));
}

function findCompleteEnd(
  instance: Instance,
  { position, segmentBytes }: Control,
  waiting: ReadonlySet<string>,
): number {
  // The server can have deleted all segments before that of its checkpoint.
  const checkpointSegment = position.lsn - (position.lsn % segmentBytes);
  return listSegments(instance, segmentBytes)
    .filter(({ timeline }) => timeline === position.timeline.id)
    .filter(({ name }) => waiting.has(name) || existsSync(getStatusPath(instance, name, 'done')))
    .reduce((end, { lsn }) => Math.max(end, lsn + segmentBytes), checkpointSegment);
}

function placeFile(instance: Instance, { position, segmentBytes }: Control, name: string): UnarchivedFile {
  const { timeline: id, lsn } = parseSegment(name, segmentBytes);
  const timeline =
    position.ancestors.find(ancestor => ancestor.id === id) ?? readTimelines(instance, id).timeline;
  const end = name.endsWith('.history') ? timeline.begin : lsn + segmentBytes;
  return { name, end: { system: position.system, timeline, lsn: end } };
}

/** Returns the folder of the link. */
function linkAside(instance: Instance, name: string): string {
  const link = (path: string): string => {
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    rmSync(path, { force: true });
    linkSync(getWalPath(instance, name), path);
    return dirname(path);
  };
  const [besideData, besideWal] = listPlaces(instance, name);
  try {
    return link(besideData);
  } catch (error) {
    if (!isOtherDisk(error)) throw error;
    return link(besideWal);
  }
}

/** Before a start. It can be repeated after a power cut. */
export function setAsideUnarchived(instance: Instance): void {
  // These files are those of another server.
  if (hasSideFile(instance, 'unusable') || existsSync(join(instance.data, 'backup_label'))) return;
  const control = readControl(instance);
  if (!control.wasPrimary || !/^(?:on|always)$/.test(readConfigured(instance, 'archive_mode'))) return;
  const waiting = [
    ...listReady(instance),
    ...(control.isShutDown ? [] : listWithoutStatus(instance, control)),
  ];
  // No recovery reads a partial segment.
  const names = new Set(
    waiting.filter(name => !name.endsWith('.partial') && existsSync(getWalPath(instance, name))),
  );
  for (const folder of new Set([...names].map(name => linkAside(instance, name)))) {
    flush(folder);
    flush(dirname(folder));
  }
  const files = [
    ...listUnarchived(instance).filter(({ name }) => !names.has(name)),
    ...[...names].map(name => placeFile(instance, control, name)),
  ];
  const backlog: Backlog = {
    timeline: control.position.timeline.id,
    end: findCompleteEnd(instance, control, names),
    segmentBytes: control.segmentBytes,
    files,
  };
  writeSideFile(instance, 'unarchived', JSON.stringify(backlog));
  // With archive_mode=always, or after a later promotion, the server would also send the files that have diverged.
  for (const name of waiting) markDone(instance, name);
  if (names.size > 0)
    log(instance, `set aside for the archive: ${names.size} files from ${[...names][0]} on`);
}

function isLinked(instance: Instance, name: string): boolean {
  const path = locateUnarchived(instance, name);
  const original = statSync(getWalPath(instance, name), { throwIfNoEntry: false });
  return path !== undefined && statSync(path).ino === original?.ino;
}

/** After a promotion, the server archives the files that it still has. Unlike the agent, it can also use an `archive_library`. */
export function returnToServer(instance: Instance, position: Position): void {
  const files = listUnarchived(instance).filter(
    file => belongsInArchive(file, position) && isLinked(instance, file.name),
  );
  if (files.length === 0) return;
  for (const { name } of files)
    renameSync(getStatusPath(instance, name, 'done'), getStatusPath(instance, name, 'ready'));
  flush(getWalPath(instance, 'archive_status'));
  // A checkpoint can have deleted one meanwhile.
  dropUnarchived(
    instance,
    files.filter(({ name }) => isLinked(instance, name)),
  );
}

/** Before a repair changes pg_wal. A file that cannot be saved does not hold the repair up: the archiving reports its loss. */
export function shieldUnarchived(instance: Instance, { kind, primary }: Repair): void {
  for (const { name, end } of listUnarchived(instance).filter(file =>
    belongsInArchive(file, primary.position),
  )) {
    const path = locateUnarchived(instance, name);
    const [besideData, besideWal] = listPlaces(instance, name);
    const isOnPrimary = !isSegment(name) || end.lsn > (primary.oldestLsn ?? 0);
    const isOverwritten = kind === 'rewind' && isOnPrimary && isLinked(instance, name);
    if (path === undefined || (path !== besideWal && !isOverwritten)) continue;
    try {
      if (measureDisk(instance.side).free < statSync(path).size + RESERVE_BYTES)
        throw new Error('there is no room');
      const unfinished = join(instance.side, 'new-segment');
      copyFileSync(path, unfinished);
      flush(unfinished);
      moveDurably(unfinished, besideData);
    } catch (error) {
      log(instance, `${name} is not saved for the archive: ${describeError(error)}`);
    }
  }
}

/** Deletes the backlog if that gives a copy the bytes that it lacks. Returns whether it has. */
export function yieldRoom(instance: Instance, missingBytes: number): boolean {
  const files = listUnarchived(instance);
  const freedBytes = files
    .map(({ name }) => statSync(listPlaces(instance, name)[0], { throwIfNoEntry: false }))
    .reduce((sum, entry) => sum + (entry?.nlink === 1 ? entry.size : 0), 0);
  if (freedBytes < missingBytes) return false;
  recordHole(instance, `the WAL from ${files[0]?.name} on was deleted to make room for a copy`);
  dropUnarchived(instance, files);
  return true;
}
