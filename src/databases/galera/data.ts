/** The files of one MariaDB. All questions are answered without a server. */
import { chownSync, existsSync, mkdirSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { deleteDurably, listFolder, readText } from '../../agents/files.ts';
import type { Options } from '../../core/mariadb/server-options.ts';
import { isInFolder } from '../../core/model/data-folders.ts';
import { parseGaleraUuid } from '../../core/model/galera.ts';
import { keepAside, locateKeptData } from '../kept-data.ts';
import { hasDatabase, listTableFiles } from '../mariadb-common/data-files.ts';

/** From `grastate.dat`, by which the agent chooses the first server. */
export interface GaleraState {
  /** The same for all servers of one Galera. */
  readonly uuid: string;
  /** This server was the last one of its Galera. */
  readonly isLast: boolean;
}

export interface Folders {
  readonly dataFolder: string;
  /** The other folders of InnoDB and Aria. A copy empties them, too. */
  readonly engineFolders: readonly string[];
}

const STATE_FILE = 'grastate.dat';
const ENGINE_FOLDERS = [
  'innodb_data_home_dir',
  'innodb_log_group_home_dir',
  'innodb_undo_directory',
  'aria_log_dir_path',
];

const resolveLinks = (path: string): string => (existsSync(path) ? realpathSync(path) : path);

/** `variables` are those of the server. */
export function locateFolders(variables: Options): Folders {
  if (!variables.datadir) throw new Error('MariaDB has not named its datadir');
  const dataFolder = realpathSync(variables.datadir);
  const folders = ENGINE_FOLDERS.map(name => resolveLinks(resolve(dataFolder, variables[name] ?? '')));
  const engineFolders = [...new Set(folders)].filter(folder => folder !== dataFolder);

  const parent = engineFolders.find(folder => isInFolder(dataFolder, folder));
  if (parent !== undefined)
    throw new Error(`each copy would empty ${parent}, a folder of InnoDB or Aria that contains the datadir`);
  return { dataFolder, engineFolders };
}

/** The folders that no other one contains. The data folder is first. */
export function listTopFolders({ dataFolder, engineFolders }: Folders): readonly string[] {
  const all = [dataFolder, ...engineFolders];
  return all.filter(folder => !all.some(other => other !== folder && isInFolder(folder, other)));
}

/** The flag belongs to Debian's package, which reads it at an upgrade. */
const listEntries = (folder: string): readonly string[] =>
  listFolder(folder).filter(name => !/^(?:lost\+found|debian-.*\.flag)$/.test(name));

/** An empty folder of an engine stays after a replacement, and is no data. */
export const hasData = ({ dataFolder, engineFolders }: Folders): boolean =>
  [dataFolder, ...engineFolders].some(folder =>
    listEntries(folder).some(name => !engineFolders.some(other => isInFolder(other, join(folder, name)))),
  );

export const hasAllowlistTable = (dataFolder: string): boolean =>
  existsSync(join(dataFolder, 'mysql/wsrep_allowlist.frm'));

/** As `DATABASE.TABLE`. Each table of these engines has one such file. */
export function listUnreplicatedTables(dataFolder: string, options: Options): readonly string[] {
  const { wsrep_mode: mode = '', wsrep_replicate_myisam: oldSwitch = '' } = options;
  const replicatesMyIsam = /REPLICATE_MYISAM/i.test(mode) || /^(?:on|1|true)$/i.test(oldSwitch);
  const endings = [...(replicatesMyIsam ? [] : ['MYD']), ...(/REPLICATE_ARIA/i.test(mode) ? [] : ['MAD'])];

  return endings
    .flatMap(ending => listTableFiles(dataFolder, ending))
    .map(path => `${dirname(path)}.${basename(path).replace(/[#.].*/, '')}`)
    .sort();
}

export function readState(dataFolder: string): GaleraState | undefined {
  const text = readText(join(dataFolder, STATE_FILE)) ?? '';
  const uuid = parseGaleraUuid(/^uuid:\s*(\S+)/m.exec(text)?.[1]);
  if (uuid === undefined || !hasDatabase(dataFolder)) return undefined;
  return { uuid, isLast: /^safe_to_bootstrap:\s*1/m.test(text) };
}

/** Takes the data out of their Galera. */
export function deleteState(dataFolder: string): void {
  for (const name of [STATE_FILE, 'gvwstate.dat']) deleteDurably(join(dataFolder, name));
}

export function moveDataAside(folders: Folders): void {
  const { uid, gid } = statSync(folders.dataFolder);
  if (hasData(folders) || listTopFolders(folders).some(folder => locateKeptData(folder).unfinishedFolder))
    for (const folder of listTopFolders(folders)) keepAside(folder, listEntries(folder));

  // InnoDB does not create its folders, and the agent starts it before the copy.
  for (const folder of folders.engineFolders)
    if (mkdirSync(folder, { recursive: true }) !== undefined) chownSync(folder, uid, gid);
}
