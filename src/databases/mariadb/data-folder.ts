/**
 * Tells the agent's own data from all others. Its files are inside the data folder, where no backup takes them, so a person
 * who replaces the data also removes them.
 */
import { randomInt } from 'node:crypto';
import { existsSync, lchownSync } from 'node:fs';
import { join } from 'node:path';
import {
  deleteDurably,
  listFolder,
  MEGABYTE,
  measureDisk,
  readText,
  writeDurably,
} from '../../agents/files.ts';
import { STAMP_FILE } from '../../core/mariadb/files.ts';
import { formatGtids } from '../../core/mariadb/gtid.ts';
import { hasOwnTables } from '../mariadb-common/data-files.ts';
import type { Instance } from './instance.ts';
import { deleteSideFile, readSideFile } from './side-files.ts';

/** Shows that the data are a copy of this database. */
export interface Stamp {
  /** The GTID domain. */
  readonly domain: number;
  /** The next start begins a new binary log with these GTIDs. */
  readonly initialState?: string | undefined;
  /** The server was promoted, and has not been demoted or started since. */
  readonly wasPrimary?: boolean | undefined;
  /** A digest of the checkpoints of InnoDB, from a stop by the agent until its next start. */
  readonly checkpoints?: string | undefined;
}

/** A person has given these data up. */
export const REPLACE_FILE = 'pacemaker-replace';
/** A primary has run beside these foreign data. */
const BYPASSED_FILE = 'pacemaker-bypassed';
/** A new copy arrives here: the data folder can be a mount point. */
export const NEW_FOLDER = 'pacemaker-new';

/** A full disk stops MariaDB before its last byte is used. */
const FULL_DISK_BYTES = 16 * MEGABYTE;

/** For a domain or a server. People choose small numbers. */
export const drawId = (): number => randomInt(1000, 2 ** 31);

export function readStamp({ data }: Instance): Stamp | undefined {
  const text = readText(join(data, STAMP_FILE));
  try {
    return text === undefined ? undefined : JSON.parse(text);
  } catch {
    // The message of the error would quote the file, which can be a link to a secret of root.
    return undefined;
  }
}

export function writeOwnFile({ account, data }: Instance, name: string, text: string): void {
  writeDurably(join(data, name), text);
  lchownSync(join(data, name), account.uid, account.gid);
}

export const writeStamp = (instance: Instance, stamp: Stamp): void =>
  writeOwnFile(instance, STAMP_FILE, `${JSON.stringify(stamp)}\n`);

export const isGivenUp = ({ data }: Instance): boolean => existsSync(join(data, REPLACE_FILE));

/**
 * - `own`: a copy that the agent runs.
 * - `replaceable`: nothing, a new installation, or data that a person has given up. A new copy moves them aside.
 * - `foreign`: tables that the agent has not written, as from a backup. A person decides.
 */
export function classifyData(instance: Instance): 'own' | 'replaceable' | 'foreign' {
  if (isGivenUp(instance) || readSideFile(instance, 'exchange') !== undefined) return 'replaceable';
  if (readStamp(instance) !== undefined) return 'own';
  return hasOwnTables(instance.data) ? 'foreign' : 'replaceable';
}

export const isBypassed = ({ data }: Instance): boolean => existsSync(join(data, BYPASSED_FILE));

export const markBypassed = (instance: Instance): void => writeOwnFile(instance, BYPASSED_FILE, '');

/** The flag belongs to Debian's package, which reads it at an upgrade. */
export const listDataEntries = ({ data }: Instance): readonly string[] =>
  listFolder(data).filter(name => name !== NEW_FOLDER && !/^(?:lost\+found|debian-.*\.flag)$/.test(name));

export const isDiskFull = ({ data }: Instance): boolean =>
  existsSync(data) && measureDisk(data).free < FULL_DISK_BYTES;

/** Makes the data of a stopped server the first copy of a new database. Returns its domain, which is the `system` of the record. */
export function adoptData(instance: Instance, domain = drawId()): number {
  deleteSideFile(instance, 'exchange');
  deleteSideFile(instance, 'mark');
  for (const name of [REPLACE_FILE, BYPASSED_FILE]) deleteDurably(join(instance.data, name));

  writeStamp(instance, { domain, initialState: formatGtids([{ domain, serverId: drawId(), sequence: 1 }]) });
  return domain;
}

/** The next monitor beside a primary takes a new copy, and then moves these data aside. The server can be running. */
export function giveUpData(instance: Instance): void {
  // Without its mark, a copy that is not given up yet could be promoted with commits missing.
  if (existsSync(instance.data)) writeOwnFile(instance, REPLACE_FILE, '');
  deleteSideFile(instance, 'mark');
}
