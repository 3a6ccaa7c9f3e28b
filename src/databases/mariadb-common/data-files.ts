/** The files in the data folder of MariaDB. All questions are answered without a server. */
import { existsSync, globSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { SYSTEM_DATABASES } from '../../core/model/galera.ts';
import { run } from '../programs.ts';

/** A new or a half-copied folder has files of InnoDB, but no system tables. */
export const hasDatabase = (dataFolder: string): boolean => existsSync(join(dataFolder, 'mysql'));

/** The paths are relative to the data folder. */
export const listTableFiles = (dataFolder: string, ending: string): readonly string[] =>
  globSync(`*/*.${ending}`, { cwd: dataFolder }).filter(path => !SYSTEM_DATABASES.includes(dirname(path)));

export const hasOwnTables = (dataFolder: string): boolean => listTableFiles(dataFolder, 'frm').length > 0;

/** `du` also prints the sum if a running server deletes a file meanwhile. */
export const measureData = (dataFolder: string): number =>
  Number.parseInt(run('du', ['-sk', dataFolder]).stdout, 10) * 1024;
