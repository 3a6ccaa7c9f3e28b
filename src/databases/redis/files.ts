/** Reads the content of a Redis from its files. No server is started for that: with the wrong settings, its stop would overwrite the dump. */
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { listFolder } from '../../agents/files.ts';
import { run } from '../programs.ts';
import type { Installation } from './installation.ts';
import type { Settings } from './settings.ts';

/** A dump without keys has only its header and the functions. The check of a large one would delay each start. */
const MAX_EMPTY_BYTES = 2 ** 20;

/** A damaged file counts as one with keys. */
function hasKeys(path: string, { product, program, account }: Installation): boolean {
  const size = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  if (size === 0 || size > MAX_EMPTY_BYTES) return size > 0;

  // Under this name, the server is the checker.
  const { status, stdout } = run(program, [path], { account, name: `${product}-check-rdb` });
  return status !== 0 || !/\[info\] 0 keys read/.test(stdout);
}

export const hasKeysInDump = ({ dataFolder, dump }: Settings, installation: Installation): boolean =>
  hasKeys(join(dataFolder, dump), installation);

export const listPresent = (dataFolder: string, entries: readonly string[]): readonly string[] =>
  entries.filter(entry => existsSync(join(dataFolder, entry)));

/** Whether the append-only file has a key or a command. Its first part has the format of a dump. */
export function hasWritesInLog({ dataFolder, logEntries }: Settings, installation: Installation): boolean {
  const parts = listPresent(dataFolder, logEntries)
    .map(entry => join(dataFolder, entry))
    .flatMap(path => (statSync(path).isDirectory() ? listFolder(path).map(name => join(path, name)) : path))
    // Redis loads no temporary part. It has the writes beside a first rewrite that has not ended.
    .filter(path => !path.endsWith('.manifest') && !/\/temp-[^/]*$/.test(path));
  return parts.some(path => (path.endsWith('.rdb') ? hasKeys(path, installation) : statSync(path).size > 0));
}
