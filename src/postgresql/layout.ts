/** The folders over which a copy is spread: the data, the WAL and the tablespaces (rule 12). */
import { constants, lstatSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { listFolder } from '../agents/files.ts';
import { hasData, listContents, readSideFile, STAGE, updateSideFile } from './data-folder.ts';
import { type Instance, resolveLinks } from './instance.ts';

/** A folder whose contents are replaced apart from those of the data folder. */
export interface Part {
  /** Its name in the data folder: `pg_wal` or `pg_tblspc/OID`. */
  readonly link: string;
  readonly folder: string;
  /** Only the entries that begin so belong to the copy. The versions of PostgreSQL can share the folder of a tablespace. */
  readonly prefix: string;
}

export interface Layout {
  /** Otherwise the entries of the data folder move one by one. */
  readonly canRename: boolean;
  readonly parts: readonly Part[];
}

/** A tablespace of the primary. */
export interface Tablespace {
  readonly link: string;
  readonly location: string;
}

export const getStage = ({ folder }: Part): string => join(folder, STAGE);
export const getDataStage = ({ data, side }: Instance, { canRename }: Layout): string =>
  canRename ? join(side, 'new-data') : join(data, STAGE);

export const listOfPart = ({ folder, prefix }: Part): readonly string[] =>
  listContents(folder).filter(name => name.startsWith(prefix));

/** The contents of the data folder, without a mount point pg_wal. */
export const listOfData = ({ data }: Instance, { parts }: Layout): readonly string[] =>
  listContents(data).filter(name => !parts.some(({ folder }) => folder === join(data, name)));

/** A bind mount can have the device of its parent. */
const isMountPoint = (path: string): boolean =>
  readFileSync('/proc/self/mountinfo', 'utf8')
    .split('\n')
    .some(line => line.split(' ')[4]?.replaceAll('\\040', ' ') === path);

function isWritable(folder: string, { account }: Instance): boolean {
  const { uid, gid, mode } = lstatSync(folder);
  if (uid === account.uid) return (mode & constants.S_IWUSR) !== 0;
  return gid === account.gid && (mode & constants.S_IWGRP) !== 0;
}

const findTarget = (path: string): string | undefined =>
  lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() ? resolveLinks(path) : undefined;

/** The link is lost with the data, and the primary does not send it. */
export const rememberWalFolder = (instance: Instance): void =>
  updateSideFile(instance, 'wal-folder', findTarget(join(instance.data, 'pg_wal')) ?? '');

function findWalFolder(instance: Instance): string | undefined {
  const path = join(instance.data, 'pg_wal');
  if (isMountPoint(path)) return path;
  if (lstatSync(path, { throwIfNoEntry: false }) !== undefined) rememberWalFolder(instance);
  return readSideFile(instance, 'wal-folder');
}

/** A tablespace stays where this host has it. A new one gets the folder that it has on the primary. */
export function findLayout(instance: Instance, version: string, tablespaces: readonly Tablespace[]): Layout {
  const { data } = instance;
  const prefix = `PG_${version}_`;
  const local = listFolder(join(data, 'pg_tblspc')).flatMap(oid => {
    const folder = findTarget(join(data, 'pg_tblspc', oid));
    return folder === undefined ? [] : { link: `pg_tblspc/${oid}`, folder, prefix };
  });
  const added = tablespaces
    .filter(({ link }) => !local.some(part => part.link === link))
    .map(({ link, location }) => ({ link, folder: resolveLinks(location), prefix }));
  for (const part of [...local, ...added]) {
    if (`${part.folder}/`.startsWith(`${data}/`))
      throw new Error(
        `the tablespace ${part.folder} is inside the data folder, so the copy must be made by hand`,
      );
    // Without data, these are the remains of the deleted copy.
    if (
      hasData(instance) &&
      listOfPart(part).length > 0 &&
      !local.some(({ folder }) => folder === part.folder)
    )
      throw new Error(`${part.folder} has files that ${data} does not use: move them away`);
  }
  const wal = findWalFolder(instance);
  return {
    canRename: isWritable(dirname(data), instance) && !isMountPoint(data) && wal !== join(data, 'pg_wal'),
    parts: [...local, ...added, ...(wal === undefined ? [] : [{ link: 'pg_wal', folder: wal, prefix: '' }])],
  };
}
