/** Recognizes a command that starts the server of a copy. */
import { spawnSync } from 'node:child_process';
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { runAsRoot } from '../agents/account.ts';
import { type Instance, resolveLinks } from './instance.ts';
import { unlessUnreadable } from './settings-file.ts';

export const STARTS_SERVER =
  /bin\/post(?:gres|master)(?![\w./-])(?! +-[CV])|\bpost(?:gres|master) +-D|\bpg_ctl(?:cluster)?\b.*\b(?:re)?start\b|\bsystemctl\b.* (?:re)?start +postgresql@/;
const MAX_FILE_BYTES = 65_536;

export function readSmallFile(path: string): string {
  const read = (): string => {
    const entry = statSync(path);
    return entry.isFile() && entry.size <= MAX_FILE_BYTES ? readFileSync(path, 'utf8') : '';
  };
  return runAsRoot(() => unlessUnreadable(read)) ?? '';
}

/** SUSE names the data as `~postgres/data`. */
export const expandHome = (path: string): string =>
  path.replace(/^~([\w-]+)/, (word, name) => {
    const { stdout } = spawnSync('getent', ['passwd', '--', name], { encoding: 'utf8' });
    return stdout?.split(':')[5] ?? word;
  });

/** `values` are those of the command's variables. */
export function namesCopy(
  { data, configuration, debianName }: Instance,
  command: string,
  values: readonly string[],
): boolean {
  const clusters = [...command.matchAll(/(?:pg_ctlcluster\b.*? |start +postgresql@)(\d+)[ /-]([\w.-]+)/g)];
  if (clusters.some(([, version, name]) => `${version}-${name}`.replace(/\.service$/, '') === debianName))
    return true;
  const paths = [command, ...values].join(' ').match(/[~/][^\s;'"}]+/g) ?? [];
  const places = [data, configuration, join(configuration, 'postgresql.conf')];
  return [...values, ...paths]
    .map(expandHome)
    .filter(path => path.startsWith('/'))
    .some(path => places.includes(runAsRoot(() => unlessUnreadable(() => resolveLinks(path))) ?? ''));
}
