/**
 * An outside run: a person or a job of cron has started the server without standby.signal. It has then accepted writes, and has begun
 * no timeline (rule 7).
 *
 * | the copy                                | its new WAL                            | result                                  |
 * | --------------------------------------- | -------------------------------------- | --------------------------------------- |
 * | was a standby, or is from a snapshot    | has the places of other WAL            | conflict                                |
 * | is still the recorded primary           | continues the database                 | no standby is promoted without that WAL |
 * | was the primary, and has a successor    | has diverged, like that of a crash     | conflict if it has a transaction        |
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { readText, writeDurably } from '../agents/files.ts';
import { chooseCourse, type View } from '../core/replication/decision.ts';
import { formatLsn, holds, type Position, type Timeline, withoutEnd } from '../core/replication/position.ts';
import type { Reading } from './cluster.ts';
import type { Context } from './context.ts';
import {
  type Control,
  deleteSideFiles,
  getOptionsPath,
  hasSideFile,
  readControl,
  readMark,
  readSideFile,
  updateSideFile,
  writeSideFile,
} from './data-folder.ts';
import type { Instance } from './instance.ts';
import { log } from './log.ts';
import { findManualWork, stampAsManual } from './manual-work.ts';
import { runProgram } from './programs.ts';
import { moveMark, reportWithoutServer } from './reports.ts';
import { formatSettingsOption, hasStandbySignal } from './server.ts';
import { readSettingsFile } from './settings-file.ts';

/** The control file has the place at which the last record begins. That record is shorter than this, also across two pages. */
const CHECKPOINT_BYTES = 256;

/** Claims the timeline of the running primary, whose WAL is that of the database. */
export function claimTimeline(instance: Instance, timeline: Timeline): void {
  updateSideFile(instance, 'own-timeline', JSON.stringify(timeline));
  deleteSideFiles(instance, 'outside-run');
}

const ownsTimeline = (instance: Instance, { timeline }: Position): boolean =>
  readSideFile(instance, 'own-timeline') === JSON.stringify(timeline);

/** At a stop. `pg_ctl restart` repeats the options of the agent, and only the state under /run shows that no promotion was ordered. */
export function disownRestart(context: Context): void {
  const { instance, run } = context;
  const expectsStandby =
    run.state?.expectsServer && run.state.generation === undefined && !run.state.isPromotionOrdered;
  if (!expectsStandby || hasStandbySignal(instance)) return;
  const path = getOptionsPath(instance);
  const options = readText(path);
  if (options) writeDurably(path, options.replace(` "${formatSettingsOption(context)}"`, ''));
}

function wasStartedOutside(context: Context): boolean {
  const { instance } = context;
  // Before the first action of the agent, each start is one by others.
  if (!hasSideFile(instance, 'timelines')) return false;
  // No server has run on this base backup. Its files describe its source.
  if (existsSync(join(instance.data, 'backup_label'))) return false;
  // The server does not flush this file, so only a whole line is a proof.
  const options = readText(getOptionsPath(instance)) ?? '';
  return options.endsWith('\n') && !options.includes(formatSettingsOption(context));
}

/** A primary has all WAL of its timeline, unless it has returned from a snapshot. */
function isRolledBack(instance: Instance, { position, isShutDown }: Control, { peers }: Reading): boolean {
  // After a crash, the end of the WAL is unknown.
  if (!isShutDown) return false;
  const marks = [readMark(instance), ...peers.map(({ mark }) => mark)];
  if (marks.some(mark => holds(withoutEnd(position), mark) && !holds(position, mark))) return true;
  const beyond = { ...position, lsn: position.lsn + CHECKPOINT_BYTES };
  return peers.some(peer => peer.position !== undefined && holds(peer.position, beyond));
}

/** Each monitor takes such an `ALTER SYSTEM` back. So it is from a maintenance, and commits may not have waited since. */
function noticeEndedWait(instance: Instance): void {
  const settings = readSettingsFile(join(instance.data, 'postgresql.auto.conf'));
  if (!settings.some(([name]) => name.toLowerCase() === 'synchronous_standby_names')) return;
  const { wasPrimary, position } = readControl(instance);
  if (wasPrimary && ownsTimeline(instance, position)) writeSideFile(instance, 'outside-run');
}

/** Before a start, which overwrites the signs of the last run. */
export async function noticeOutsideRun(context: Context): Promise<void> {
  const { instance, cluster, node } = context;
  if (!wasStartedOutside(context)) return noticeEndedWait(instance);
  const control = readControl(instance);
  const { position } = control;
  // A standby has written no WAL, and a person's promotion has its own timeline.
  if (!control.wasPrimary || findManualWork(instance, position) !== undefined) return;
  const reading = await cluster.read();
  if (!ownsTimeline(instance, position) || isRolledBack(instance, control, reading)) {
    stampAsManual(instance, position.timeline);
    return;
  }
  log(instance, 'the server has continued its timeline outside of the cluster');
  writeSideFile(instance, 'outside-run');
  // No commit has waited for the standby. But beside a successor, such a mark would prevent each failover.
  if (reading.record?.primary === node)
    moveMark(context, { ...reportWithoutServer(context), position }, position);
}

function canHaveTransaction(instance: Instance, { timeline, lsn }: Position, fork: number): boolean {
  try {
    const first = runProgram(instance, [
      'pg_waldump',
      `--path=${join(instance.data, 'pg_wal')}`,
      `--timeline=${timeline.id}`,
      `--start=${formatLsn(fork)}`,
      `--end=${formatLsn(lsn)}`,
      '--rmgr=Transaction',
      '--limit=1',
    ]);
    return first.includes('rmgr:');
  } catch {
    // A checkpoint has deleted that WAL.
    return true;
  }
}

/** Before a repair. The last commits before a crash were never confirmed, but those of an outside run were. Returns whether the copy has become a conflict. */
export function protectOutsideCommits(instance: Instance, view: View): boolean {
  const { position } = view.local;
  if (position === undefined || !hasSideFile(instance, 'outside-run')) return false;
  const course = chooseCourse(view);
  const fork = 'fork' in course ? course.fork : undefined;
  if (fork === undefined) return false;
  // The server accepts connections only after all WAL that it has written as a primary.
  const isHarmless = view.local.state === 'standby' && !canHaveTransaction(instance, position, fork);
  if (isHarmless) log(instance, 'the run outside of the cluster has committed nothing');
  else stampAsManual(instance, position.timeline);
  deleteSideFiles(instance, 'outside-run');
  return !isHarmless;
}
