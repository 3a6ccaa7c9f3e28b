/** A person frees a full disk by `rm` of the binary logs. The server keeps their names in its index, and fails at each attempt to open one. */
import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { readText } from '../../../agents/files.ts';
import { BINARY_LOG } from '../../../core/mariadb/server-options.ts';
import { writeOwnFile } from '../data-folder.ts';
import type { Instance } from '../instance.ts';

const INDEX = `${BINARY_LOG}.index`;

const readIndex = ({ data }: Instance): readonly string[] =>
  readText(join(data, INDEX))
    ?.match(/.+\.\d{6,}$/gm)
    ?.map(path => basename(path)) ?? [];

/** The files after the last missing one. Nothing if none is missing. */
export function findRemainingLogs(instance: Instance): readonly string[] | undefined {
  const names = readIndex(instance);
  const lastMissing = names.findLastIndex(name => !existsSync(join(instance.data, name)));
  return lastMissing < 0 ? undefined : names.slice(lastMissing + 1);
}

/** For a stopped server. After a crash, the recovery needs the last file, so that start must fail. */
export function pruneIndex(instance: Instance): void {
  const remaining = findRemainingLogs(instance);
  const isShutDown = existsSync(join(instance.data, `${BINARY_LOG}.state`));
  if (remaining !== undefined && isShutDown)
    writeOwnFile(instance, INDEX, remaining.map(name => `./${name}\n`).join(''));
}
