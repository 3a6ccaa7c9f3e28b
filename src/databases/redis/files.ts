/** Reads the content of a Redis from its files. No server is started for that: with the wrong settings, its stop would overwrite the dump. */
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Account } from '../../postgresql/account.ts';
import { listFolder } from '../../postgresql/files.ts';
import { run } from '../programs.ts';
import type { Settings } from './settings.ts';

/** A damaged file counts as one with keys. */
function hasKeys(path: string, account: Account): boolean {
  if (!statSync(path, { throwIfNoEntry: false })?.size) return false;
  const { status, stdout } = run('redis-check-rdb', [path], { account });
  return status !== 0 || !/\[info\] 0 keys read/.test(stdout);
}

export const hasKeysInDump = ({ dataFolder, dump }: Settings, account: Account): boolean =>
  hasKeys(join(dataFolder, dump), account);

export const listPresent = (dataFolder: string, entries: readonly string[]): readonly string[] =>
  entries.filter(entry => existsSync(join(dataFolder, entry)));

/** Whether the append-only file has a key or a command. Its first part has the format of a dump. */
export function hasWritesInLog({ dataFolder, logEntries }: Settings, account: Account): boolean {
  const parts = listPresent(dataFolder, logEntries)
    .map(entry => join(dataFolder, entry))
    .flatMap(path => (statSync(path).isDirectory() ? listFolder(path).map(name => join(path, name)) : path))
    .filter(path => !path.endsWith('.manifest'));
  return parts.some(path => (path.endsWith('.rdb') ? hasKeys(path, account) : statSync(path).size > 0));
}
