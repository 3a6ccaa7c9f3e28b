/**
 * A copy that a person makes the primary can lack timelines that the archive has. With one of their numbers, its WAL could not be
 * archived. PostgreSQL takes the first number without a history file, so the promotion borrows those files from the archive (rule 8).
 */
import { existsSync, mkdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { attempt } from '../agents/action.ts';
import { deleteDurably, readText, writeDurably } from '../agents/files.ts';
import { describeError } from '../core/base/failure.ts';
import type { HistoryFile, Report } from '../core/replication/decision.ts';
import { findRestoreCommand, runArchiveCommand } from './archive-commands.ts';
import type { Context } from './context.ts';
import {
  deleteSideFiles,
  getHistoryPath,
  getStatusPath,
  hasSideFile,
  listReady,
  markDone,
  readControl,
  readSideFile,
  readSideJson,
  writeSideFile,
} from './data-folder.ts';
import type { Instance } from './instance.ts';
import { log } from './log.ts';
import { readConfigured } from './programs.ts';
import { startServer, stopServer } from './server.ts';

const SEARCH_MS = 20_000;
const RESTART_PATIENCE_MS = 20_000;

/** Stores the command, because a start deletes it from postgresql.auto.conf. */
export function requestFreeTimeline(instance: Instance): void {
  try {
    const command = findRestoreCommand(instance);
    if (command === '')
      log(instance, 'without a restore_command, the promotion cannot look for a free timeline in an archive');
    else writeSideFile(instance, 'free-timeline', command);
  } catch (error) {
    log(instance, `the promotion will not look for a free timeline: ${describeError(error)}`);
  }
}

const listTaken = (instance: Instance) =>
  readSideJson<readonly HistoryFile[]>(instance, 'taken-timelines') ?? [];

/** A copy that a person has promoted has archived its timeline. A later failover must skip that number without reading the archive. */
export function rememberTaken(instance: Instance, reports: readonly Report[]): void {
  for (const history of reports.flatMap(({ manualWork }) => manualWork?.history ?? [])) {
    const taken = listTaken(instance);
    if (!taken.some(({ timeline }) => timeline === history.timeline))
      writeSideFile(instance, 'taken-timelines', JSON.stringify([...taken, history]));
  }
}

/** A restore follows the highest timeline in the archive, also one that a person has given up. */
export const findRivalTimeline = (instance: Instance, own: number): number | undefined =>
  listTaken(instance).findLast(({ timeline }) => timeline >= own)?.timeline;

/** Adds the remembered timelines that PostgreSQL would choose next. */
function addTaken(instance: Instance, histories: Map<number, string>, own: number): void {
  for (const { timeline, text } of listTaken(instance).toSorted(
    (left, right) => left.timeline - right.timeline,
  )) {
    if (timeline !== Math.max(own, ...histories.keys()) + 1) continue;
    // Without an archive, a number that is used twice does no harm, and is not worth a restart.
    if (readConfigured(instance, 'archive_mode') === 'off') return;
    log(instance, `the promotion skips timeline ${timeline}: a person has begun it`);
    histories.set(timeline, text);
  }
}

const hasHistory = (instance: Instance, id: number): boolean => existsSync(getHistoryPath(instance, id));

/** Returns the texts of the history files that the copy lacks, from the timeline `first` up to the first free one above `own`. */
async function fetchHistories(
  instance: Instance,
  command: string,
  { first, own }: { readonly first: number; readonly own: number },
): Promise<ReadonlyMap<number, string>> {
  const folder = join(instance.side, 'fetched');
  const histories = new Map<number, string>();
  deleteDurably(folder);
  mkdirSync(folder);
  const end = performance.now() + SEARCH_MS;
  for (let id = first; performance.now() < end; id += 1) {
    if (id === own || hasHistory(instance, id)) continue;
    const path = join(folder, basename(getHistoryPath(instance, id)));
    const problem = await runArchiveCommand(instance, { command, path, timeoutMs: end - performance.now() });
    const text = problem === undefined ? readText(path) : undefined;
    if (text) histories.set(id, text);
    else if (id > own) {
      log(
        instance,
        `timeline ${id} counts as free: the archive gives no history of it (${problem ?? 'no file'})`,
      );
      break;
    }
  }
  deleteDurably(folder);
  return histories;
}

/** Directly before a promotion. It reads the archive only if a person has decided it: no failover waits for the archive. */
export async function borrowTimelines(context: Context): Promise<void> {
  const { instance } = context;
  const command = readSideFile(instance, 'free-timeline');
  if (command === undefined && !hasSideFile(instance, 'taken-timelines')) return;
  const { timeline, ancestors } = readControl(instance).position;
  let own = timeline.id;
  while (hasHistory(instance, own + 1)) own += 1;
  // A standby also requests the files of the numbers that a restore has skipped.
  const first = (ancestors.at(-1)?.id ?? own) + 1;
  const histories = new Map(
    command === undefined ? [] : await fetchHistories(instance, command, { first, own }),
  );
  await attempt(() => addTaken(instance, histories, own));
  const later = [...histories.keys()].filter(id => id > own);
  // The running server would follow the latest timeline, and only a restart changes that.
  if (later.length > 0) {
    await stopServer(instance, RESTART_PATIENCE_MS);
    writeSideFile(instance, 'borrowed', JSON.stringify(later));
  }
  for (const [id, text] of histories) {
    const path = getHistoryPath(instance, id);
    writeDurably(getStatusPath(instance, basename(path), 'done'), '');
    writeDurably(path, text, 0o640);
  }
  if (later.length > 0) await startServer(context, readControl(instance), { timeline: own });
}

/** Runs after the promotion. */
export function endBorrowing(instance: Instance): void {
  // Another timeline can have left the old one in the same segment. The archive would then refuse this rest of it for ever, and the
  // archiver would send no later file. No recovery reads it.
  if (hasSideFile(instance, 'free-timeline') || hasSideFile(instance, 'borrowed'))
    for (const name of listReady(instance)) if (name.endsWith('.partial')) markDone(instance, name);
  deleteSideFiles(instance, 'free-timeline', 'borrowed');
}

/** Before a start. After an interrupted promotion, the server would follow the borrowed timelines. */
export function returnTimelines(instance: Instance): void {
  const borrowed = readSideJson<readonly number[]>(instance, 'borrowed');
  if (borrowed === undefined) return;
  // The server finds its new timeline only if no number below it is missing.
  const isPromoted = hasHistory(instance, Math.max(...borrowed) + 1);
  const own = readControl(instance).position.timeline.id;
  for (const id of isPromoted ? [] : borrowed.filter(id => id > own)) {
    const path = getHistoryPath(instance, id);
    deleteDurably(path);
    deleteDurably(getStatusPath(instance, basename(path), 'done'));
  }
  deleteSideFiles(instance, 'borrowed');
}
