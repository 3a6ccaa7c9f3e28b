/** The file of options that the set-up owns. The agent passes the same options itself, so the file is for a start by hand. */

import { join } from 'node:path';
import { listFolder, readText, writeDurably } from '../../../agents/files.ts';
import { OPTIONS_FILE } from '../../../core/mariadb/files.ts';
import { FIXED_OPTIONS, type Options } from '../../../core/mariadb/server-options.ts';
import { findIncludedFolder, listIncludedFolders, parseOptions } from '../../mariadb-common/options.ts';

/** MariaDB reads the files of a folder by their names, and the last value counts. */
export const locateOwnFile = (mainFile: string): string => join(findIncludedFolder(mainFile), OPTIONS_FILE);

const HEADER = [
  '# "crm script run mariadb" writes this file. Put your own settings into another one.',
  '# With it, a server that is started outside of the cluster accepts no write, and keeps its binary log.',
  '# Delete it only when the cluster does not run this database.',
];

/**
 * With a binary log, only an administrator could create a trigger or a function. That rule protects the replication of statements, and
 * the agent replicates rows.
 */
export const trustsCreators = (configured: Options): boolean =>
  configured.log_bin_trust_function_creators === undefined;

/** The last file that sets this option. */
export function findFileOf(mainFile: string, option: string): string {
  const included = listIncludedFolders(mainFile).flatMap(folder =>
    listFolder(folder)
      .filter(name => name.endsWith('.cnf'))
      .toSorted()
      .map(name => join(folder, name)),
  );
  const setsOption = (path: string): boolean => {
    const lines = (readText(path) ?? '').replaceAll(/[ \t]/g, '');
    return parseOptions(lines).some(([name]) => name === option);
  };
  return included.findLast(setsOption) ?? mainFile;
}

interface OptionFiles {
  readonly mainFile: string;
  /** The options of the administrator. */
  readonly configured: Options;
  readonly printOptions: () => string;
}

export function writeOwnOptions({ mainFile, configured, printOptions }: OptionFiles): void {
  const path = locateOwnFile(mainFile);
  const options = Object.entries({
    ...FIXED_OPTIONS,
    ...(trustsCreators(configured) && { log_bin_trust_function_creators: 'ON' }),
  });
  const lines = [...HEADER, '[mariadbd]', ...options.map(([name, value]) => `${name}=${value}`)];
  writeDurably(path, `${lines.join('\n')}\n`, 0o644);

  const effective = new Map(parseOptions(printOptions()));
  const [overridden] = options.find(([name, value]) => effective.get(name) !== value) ?? [];
  if (overridden !== undefined)
    throw new Error(`MariaDB does not use ${overridden} of ${path}; delete that option from later files`);
}
