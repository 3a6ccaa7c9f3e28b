/** Recognizes data that a person has restored, promoted or copied, and stores the person's decision about them (rule 7). */
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { deleteDurably, readText, writeDurably } from '../agents/files.ts';
import type { HistoryFile } from '../core/replication/decision.ts';
import {
  holds,
  isManualTimeline,
  listTimelines,
  type Position,
  STAMP_PREFIX,
  type Timeline,
  withoutEnd,
} from '../core/replication/position.ts';
import { BY_HAND } from '../core/replication/states.ts';
import {
  deleteSideFiles,
  getHistoryPath,
  getOptionsPath,
  hasSideFile,
  readControl,
  readMark,
  readSideFile,
  writeSideFile,
} from './data-folder.ts';
import type { Instance } from './instance.ts';
import { log } from './log.ts';

export interface ManualWork {
  readonly kind: 'recovery' | 'timeline' | 'run';
  readonly reason: string;
  /** One line that differs for each restore, so that a decision about one does not count for the next. */
  readonly sign: string;
  readonly history?: HistoryFile;
}

const hasControlFile = ({ data }: Instance): boolean => existsSync(join(data, 'global/pg_control'));

/** Data without a readable control file are not started, and not replaced unasked. */
export function findPosition(instance: Instance): Position | undefined {
  try {
    return hasControlFile(instance) ? readControl(instance).position : undefined;
  } catch {
    return undefined;
  }
}

function listAccepted(instance: Instance, position: Position | undefined): readonly Timeline[] {
  const text = readSideFile(instance, 'timelines');
  if (text !== undefined)
    return [...text.matchAll(/^(\d+) (\d+)$/gm)].map(([, id, begin]) => ({
      id: Number(id),
      begin: Number(begin),
    }));
  // 0.5.0 has no such file, and a power cut could prevent its stamp. But it has never begun a timeline behind the mark.
  return position !== undefined && holds(withoutEnd(position), readMark(instance))
    ? listTimelines(position)
    : [];
}

/** Also creates the file, after which no timeline counts as one of 0.5.0. */
export function addAccepted(instance: Instance, timelines: readonly Timeline[]): void {
  const isFirst = !hasSideFile(instance, 'timelines');
  const accepted = listAccepted(instance, isFirst ? findPosition(instance) : undefined);
  const added = timelines.filter(timeline => isManualTimeline(timeline, accepted));
  if (!isFirst && added.length === 0) return;
  const unstamped = [...accepted, ...added].filter(timeline => isManualTimeline(timeline, []));
  writeSideFile(instance, 'timelines', unstamped.map(({ id, begin }) => `${id} ${begin}\n`).join(''));
}

const MANUAL_STAMP = 'by hand ';
const hasManualStamp = ({ stamp }: Timeline): boolean => stamp?.startsWith(MANUAL_STAMP) === true;

export const createStamp = (): string => Math.random().toString(36).slice(2, 10);

function replaceStamp(instance: Instance, { id }: Timeline, stamp: string): void {
  const path = getHistoryPath(instance, id);
  writeDurably(path, `${readText(path) ?? ''}${STAMP_PREFIX}${stamp}\n`, 0o640);
}

/** Stamps work that has begun no timeline. With a stamp of its own, no node takes its WAL for that of the other copies. */
export function stampAsManual(instance: Instance, timeline: Timeline): void {
  replaceStamp(instance, timeline, `${MANUAL_STAMP}${createStamp()}`);
}

function detectWork(instance: Instance, position: Position | undefined): ManualWork | undefined {
  const signal = statSync(join(instance.data, 'recovery.signal'), { throwIfNoEntry: false });
  if (signal !== undefined)
    return {
      kind: 'recovery',
      reason: `it has recovery.signal from a restore ${BY_HAND}`,
      sign: `recovery ${signal.mtimeMs}`,
    };
  if (position === undefined) return undefined;
  const { id, begin, stamp } = position.timeline;
  const history = { timeline: id, text: readText(getHistoryPath(instance, id)) ?? '' };
  if (hasManualStamp(position.timeline))
    return {
      kind: 'run',
      history,
      reason: `it was started as a primary ${BY_HAND} or by a script, or had its wait turned off`,
      sign: `run ${stamp}`,
    };
  if (!isManualTimeline(position.timeline, listAccepted(instance, position))) return undefined;
  return {
    kind: 'timeline',
    history,
    reason: `it was restored or promoted ${BY_HAND}, to timeline ${id}`,
    sign: `timeline ${id} ${begin} ${statSync(getHistoryPath(instance, id)).mtimeMs}`,
  };
}

/** Both files have the signs of the data that they were written for. */
const readLines = (instance: Instance, name: 'replace' | 'unusable'): readonly string[] =>
  readSideFile(instance, name)?.split('\n') ?? [];

/** Nothing for work that the person has given up. */
export function findManualWork(
  instance: Instance,
  position = findPosition(instance),
): ManualWork | undefined {
  const work = detectWork(instance, position);
  return work === undefined || readLines(instance, 'replace').includes(work.sign) ? undefined : work;
}

/** The sign of a base backup that no server has started yet. */
export function readBackupSign(folder: string): string | undefined {
  const label = readText(join(folder, 'backup_label'));
  return label?.includes('BACKUP METHOD: pg_rewind') ? undefined : label?.replaceAll('\n', ' ');
}

/** From now on, the agent can promote the present data, and can also repair them. */
export function acceptTimelines(instance: Instance): void {
  const position = findPosition(instance);
  if (detectWork(instance, position)?.kind === 'recovery')
    throw new Error(
      `${instance.data} has recovery.signal: start PostgreSQL by hand, and let it end its recovery`,
    );
  deleteSideFiles(instance, 'started-files');
  noticeNewData(instance);
  addAccepted(instance, position === undefined ? [] : listTimelines(position));
  // The next start would take the accepted run for new work.
  if (existsSync(getOptionsPath(instance))) deleteDurably(getOptionsPath(instance));
  if (position !== undefined && hasManualStamp(position.timeline))
    replaceStamp(instance, position.timeline, createStamp());
  deleteSideFiles(instance, 'replace', 'bypassed', 'outside-run', 'old-targets');
}

export const markUnusable = (instance: Instance): void =>
  writeSideFile(instance, 'unusable', readBackupSign(instance.data));

const DISCARD = 'keep=false';

export function giveUpData(instance: Instance, { keepsOld }: { readonly keepsOld: boolean }): void {
  const signs = [detectWork(instance, findPosition(instance))?.sign, readBackupSign(instance.data)];
  writeSideFile(instance, 'replace', [...signs, keepsOld ? '' : DISCARD].join('\n'));
}

/** No repair has changed such data yet, so a person can take the decision back. */
export const isOnlyGivenUp = (instance: Instance): boolean =>
  hasSideFile(instance, 'replace') && !hasSideFile(instance, 'unusable') && hasControlFile(instance);

export const mayDiscardData = (instance: Instance): boolean =>
  readLines(instance, 'replace').includes(DISCARD);

/** Cancels a pending copy if a person has put other data into the folder. No repair may be running. */
export function noticeNewData(instance: Instance): void {
  const oldSigns = [...readLines(instance, 'replace'), ...readLines(instance, 'unusable')];
  // The backup tools write the control file last.
  if (oldSigns.length === 0 || !hasControlFile(instance)) return;
  const sign = findManualWork(instance)?.sign ?? readBackupSign(instance.data);
  if (sign === undefined || oldSigns.includes(sign)) return;
  log(instance, 'the pending copy is cancelled: a person has put new data into the folder');
  if (hasSideFile(instance, 'replace')) deleteSideFiles(instance, 'mark');
  deleteSideFiles(instance, 'rewound', 'replace', 'unusable');
}
