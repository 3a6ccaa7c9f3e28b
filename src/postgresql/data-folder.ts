/** The facts on the disk of a copy. None needs a running server. */
import { closeSync, existsSync, mkdirSync, openSync, readSync, rmSync, writeFileSync } from 'node:fs';
import { endianness } from 'node:os';
import { join } from 'node:path';
import { deleteDurably, listFolder, MEGABYTE, measureDisk, readText, writeDurably } from '../agents/files.ts';
import { type Mark, type Position, parseHistory, parseLsn } from '../core/replication/position.ts';
import type { Instance } from './instance.ts';
import { runProgram } from './programs.ts';

/** Files beside the data. */
type SideFile =
  | 'mark'
  | 'pgpass'
  | 'address'
  /** A person has given up the data and the mark. */
  | 'replace'
  /** A repair has begun to change the data, or has failed. */
  | 'unusable'
  /** The server has not accepted a connection since the end of a rewind. */
  | 'rewound'
  /** The timelines without a stamp that count as the agent's. */
  | 'timelines'
  /** The last timeline on which the agent has run this copy as the primary. */
  | 'own-timeline'
  /** A server outside of the cluster has continued that timeline. */
  | 'outside-run'
  /** The recovery targets in the settings at the last start. */
  | 'old-targets'
  /** The manual work beside which a primary has run. */
  | 'bypassed'
  /** A person has decided the next promotion. It has the command that reads the archive. */
  | 'free-timeline'
  /** The history files of timelines that a person has begun on any node. */
  | 'taken-timelines'
  /** The foreign timelines whose history files a pending promotion has put into pg_wal. */
  | 'borrowed'
  /** The files that this copy owes to the archive. */
  | 'unarchived'
  /** How far the primary had archived at its last report. */
  | 'archived'
  /** The former primaries that can owe files to the archive. */
  | 'archive-debts'
  /** The archive lacks WAL for good. A person deletes this file after a new backup. */
  | 'archive-hole'
  /** The logical slots that the copy had when it was last the primary. */
  | 'logical-slots'
  /** Identifies the files of the last start. */
  | 'started-files'
  /** The links in pg_tblspc of the tablespaces that have tables. */
  | 'tablespaces'
  /** The target of the link pg_wal. */
  | 'wal-folder';

export const getSidePath = ({ side }: Instance, name: SideFile): string => join(side, name);
export const hasSideFile = (instance: Instance, name: SideFile): boolean =>
  existsSync(getSidePath(instance, name));

export function writeSideFile(instance: Instance, name: SideFile, text = ''): void {
  mkdirSync(instance.side, { recursive: true, mode: 0o700 });
  writeDurably(getSidePath(instance, name), text);
}

export const readSideFile = (instance: Instance, name: SideFile): string | undefined =>
  readText(getSidePath(instance, name));

export function readSideJson<Content>(instance: Instance, name: SideFile): Content | undefined {
  const text = readSideFile(instance, name);
  try {
    return text === undefined ? undefined : JSON.parse(text);
  } catch {
    throw new Error(`${getSidePath(instance, name)} is damaged`);
  }
}

export function deleteSideFiles(instance: Instance, ...names: readonly SideFile[]): void {
  for (const name of names) if (hasSideFile(instance, name)) deleteDurably(getSidePath(instance, name));
}

/** An empty text deletes the file. */
export function updateSideFile(instance: Instance, name: SideFile, text: string): void {
  if (text === '') deleteSideFiles(instance, name);
  else if (readSideFile(instance, name) !== text) writeSideFile(instance, name, text);
}

/** In a folder that cannot be renamed, a new copy arrives in a subfolder of this name. */
export const STAGE = 'pacemaker-new';

export const listContents = (folder: string): readonly string[] =>
  listFolder(folder).filter(name => name !== 'lost+found' && name !== STAGE);

/** A mount point pg_wal stays when the data are deleted. */
export const hasData = ({ data }: Instance): boolean => listContents(data).some(name => name !== 'pg_wal');

export const hasUsableData = (instance: Instance): boolean =>
  hasData(instance) && !hasSideFile(instance, 'replace') && !hasSideFile(instance, 'unusable');

/** No copy holds this mark, so a person decides. */
const DAMAGED_MARK: Mark = { system: 'unknown', timeline: { id: 0, begin: 0 }, lsn: 0 };

export function readMark(instance: Instance): Mark | undefined {
  const text = hasSideFile(instance, 'replace') ? undefined : readText(getSidePath(instance, 'mark'));
  if (text === undefined) return undefined;
  try {
    const mark: Mark = JSON.parse(text);
    return mark.timeline.id > 0 && mark.lsn >= 0 ? mark : DAMAGED_MARK;
  } catch {
    return DAMAGED_MARK;
  }
}

/** Each start of a server writes its command line there. */
export const getOptionsPath = ({ data }: Instance): string => join(data, 'postmaster.opts');

export const getHistoryPath = ({ data }: Instance, timeline: number): string =>
  join(data, 'pg_wal', `${timeline.toString(16).toUpperCase().padStart(8, '0')}.history`);

export const readTimelines = (instance: Instance, timeline: number) =>
  parseHistory(timeline, readText(getHistoryPath(instance, timeline)) ?? '');

/** With the ending `.ready`, this file asks for the archiving of a file of the WAL. With `.done`, it allows its deletion. */
export const getStatusPath = ({ data }: Instance, name: string, status: 'ready' | 'done'): string =>
  join(data, 'pg_wal/archive_status', `${name}.${status}`);

/** The files of the WAL that wait for the archiver. */
export const listReady = ({ data }: Instance): readonly string[] =>
  listFolder(join(data, 'pg_wal/archive_status')).flatMap(name => /^(.+)\.ready$/.exec(name)?.[1] ?? []);

/** The server then does not archive the file. */
export function markDone(instance: Instance, name: string): void {
  writeFileSync(getStatusPath(instance, name, 'done'), '');
  rmSync(getStatusPath(instance, name, 'ready'), { force: true });
}

export interface Control {
  /** The WAL can go further. */
  readonly position: Position;
  readonly isShutDown: boolean;
  /** No standby has recovered these data since a primary has written them. */
  readonly wasPrimary: boolean;
  readonly hasChecksums: boolean;
  readonly segmentBytes: number;
  /** A standby does not run with lower values of these settings. */
  readonly limits: Readonly<Record<string, number>>;
}

export function readControl(instance: Instance): Control {
  const text = runProgram(instance, ['pg_controldata', instance.data]);
  if (text.includes('WARNING'))
    throw new Error(`the control file in ${instance.data} is damaged, or of another version`);
  const read = (label: string): string => new RegExp(`^${label}: *(.*)`, 'm').exec(text)?.[1] ?? '';
  const checkpoint = parseLsn(read('Latest checkpoint location'));
  const recovered = parseLsn(read('Minimum recovery ending location'));
  const timeline = Number(
    read(recovered > checkpoint ? "Min recovery ending loc's timeline" : "Latest checkpoint's TimeLineID"),
  );
  const readLimit = (name: string): number => Number(read(`${name} setting`));
  return {
    position: {
      system: read('Database system identifier'),
      ...readTimelines(instance, timeline),
      lsn: Math.max(checkpoint, recovered),
    },
    isShutDown: read('Database cluster state').startsWith('shut down'),
    wasPrimary: /^(?:in production|shut(?:ting)? down|in crash recovery)$/.test(
      read('Database cluster state'),
    ),
    hasChecksums: Number(read('Data page checksum version')) > 0,
    segmentBytes: Number(read('Bytes per WAL segment')),
    limits: {
      max_connections: readLimit('max_connections'),
      max_worker_processes: readLimit('max_worker_processes'),
      max_wal_senders: readLimit('max_wal_senders'),
      max_prepared_transactions: readLimit('max_prepared_xacts'),
      max_locks_per_transaction: readLimit('max_locks_per_xact'),
    },
  };
}

export const isSegment = (name: string): boolean => /^[\dA-F]{24}$/.test(name);

/** `lsn` is the position of the first byte. */
export const parseSegment = (name: string, segmentBytes: number) => ({
  name,
  timeline: Number.parseInt(name.slice(0, 8), 16),
  lsn:
    Number.parseInt(name.slice(8, 16), 16) * 2 ** 32 + Number.parseInt(name.slice(16, 24), 16) * segmentBytes,
});

export const listSegments = ({ data }: Instance, segmentBytes: number) =>
  listFolder(join(data, 'pg_wal'))
    .filter(isSegment)
    .map(name => parseSegment(name, segmentBytes));

/** A file that is recycled for later use still has the address of its former place in the header of its first page. */
export function isWritten(path: string, lsn: number): boolean {
  const descriptor = openSync(path, 'r');
  const address = Buffer.alloc(8);
  readSync(descriptor, address, { position: 8 });
  closeSync(descriptor);
  return Number(endianness() === 'LE' ? address.readBigUInt64LE() : address.readBigUInt64BE()) === lsn;
}

/** With less than the usual size of a WAL file, the server can fail at any commit. */
const FULL_DISK_BYTES = 16 * MEGABYTE;

export const findFullFolder = ({ data }: Instance): string | undefined =>
  [data, join(data, 'pg_wal')].find(folder => measureDisk(folder).free < FULL_DISK_BYTES);

export const isDiskFull = (instance: Instance): boolean => findFullFolder(instance) !== undefined;

export const readPassword = (instance: Instance): string | undefined =>
  /:(\w+)\n/.exec(readText(getSidePath(instance, 'pgpass')) ?? '')?.[1];
