/** The variables of the server. Its `archive_command` often needs some, such as the keys of an object store. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { readText, writeDurably } from '../agents/files.ts';
import type { Instance } from './instance.ts';
import { readSettingsFile, unlessUnreadable } from './settings-file.ts';

export type Variables = Readonly<Record<string, string>>;

const isVariableName = (name: string): boolean => /^[A-Za-z_]\w*$/.test(name);

/** These describe one login, one start by systemd or by a cluster, or one run of pg_ctl. */
const OF_ONE_START = [
  /^(?:_|PWD|OLDPWD|SHLVL|SHELL|TERM|MAIL|LS_COLORS|DISPLAY|LANG|LANGUAGE|(?:LC|SSH|SUDO|XDG|DBUS)_.*)$/,
  /^(?:INVOCATION_ID|JOURNAL_STREAM|NOTIFY_SOCKET|PIDFILE|(?:SYSTEMD|LISTEN|WATCHDOG|MEMORY_PRESSURE)_.*)$/,
  /^(?:OCF|PCMK|HA|SBD)_/,
  /^PG(?:DATA|LOCALEDIR|SYSCONFDIR|_GRANDPARENT_PID|_OOM_.*)$/,
];

const getSavedPath = ({ side }: Instance): string => join(side, 'environment');

/** The later one wins. */
const listFiles = (instance: Instance): readonly string[] => [
  getSavedPath(instance),
  ...(instance.debianName === undefined ? [] : [join(instance.configuration, 'environment')]),
];

const readVariables = (path: string): Variables =>
  Object.fromEntries(readSettingsFile(path).filter(([name]) => isVariableName(name)));

/** The database's account can write these files, so no process of root may get the result as its environment. */
export const readServerEnvironment = (instance: Instance): Variables =>
  Object.assign({}, ...listFiles(instance).map(readVariables));

/** An assignment that the reader takes whole, a comment, or both. In a quoted value, it drops any other backslash. */
const WHOLE_LINE =
  /^[ \t]*(?:[A-Za-z_]\w*[ \t]*[= \t][ \t]*(?:'(?:[^'\\]|''|\\['\\n])*'|[^\s#'"=]+(?!#)))?\s*(?:#.*\s*)?$/;

/** Such as a value in double quotes, or a key that ends with `=`. Returns their places, because the lines can have secrets. */
export const listMisreadLines = (instance: Instance): readonly string[] =>
  listFiles(instance).flatMap(path =>
    (unlessUnreadable(() => readText(path)) ?? '')
      .split('\n')
      .flatMap((line, i) => (WHOLE_LINE.test(line) ? [] : `${path}, line ${i + 1}`)),
  );

/** The variables that the server would lose under the cluster. */
export function selectUnsaved(instance: Instance, variables: Variables): Variables {
  const present = readServerEnvironment(instance);
  return Object.fromEntries(
    Object.entries(variables).filter(
      ([name]) =>
        isVariableName(name) &&
        !Object.hasOwn(present, name) &&
        !OF_ONE_START.some(pattern => pattern.test(name)),
    ),
  );
}

export function saveVariables(instance: Instance, variables: Variables): void {
  if (Object.keys(variables).length === 0) return;
  const lines = Object.entries({ ...readVariables(getSavedPath(instance)), ...variables }).map(
    ([name, value]) => `${name} = '${value.replace(/['\\]/g, '$&$&').replaceAll('\n', '\\n')}'\n`,
  );
  mkdirSync(instance.side, { recursive: true, mode: 0o700 });
  writeDurably(
    getSavedPath(instance),
    `# The cluster starts PostgreSQL with these variables.\n${lines.join('')}`,
  );
}
