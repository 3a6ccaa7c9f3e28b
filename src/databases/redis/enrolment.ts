/** The changes of the set-up to the configuration of Redis. The last line for a setting counts, but a user may have only one. */
import {
  closeSync,
  fchmodSync,
  fchownSync,
  globSync,
  openSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { moveDurably, readText, writeDurably } from '../../agents/files.ts';
import { TEMPORARY_SUFFIX } from '../../system/replace-file.ts';
import { hasWritesInLog } from './files.ts';
import { type Installation, locateSecret } from './installation.ts';
import { formatSecret, listRules, readSecret, USER } from './login.ts';
import type { Settings } from './settings.ts';

const USER_LINE = new RegExp(`^[ \\t]*user[ \\t]+${USER}[ \\t].*\\r?\\n?`, 'gim');

/** Latin-1 keeps each byte of the administrator's file. */
const readFile = (path: string): string => readText(path, 'latin1') ?? '';

/** The owner, the mode and a link to the file stay. A kill leaves the old text or the new one. */
function changeFile(path: string, change: (text: string) => string): void {
  const target = realpathSync(path);
  const { mode, uid, gid } = statSync(target);

  // The account of Redis can write this folder, so the owner and the mode are set by the descriptor.
  const draft = `${target}${TEMPORARY_SUFFIX}`;
  rmSync(draft, { force: true });
  const descriptor = openSync(draft, 'wx', 0o600);
  try {
    writeFileSync(descriptor, change(readFile(target)), { encoding: 'latin1', flush: true });
    fchownSync(descriptor, uid, gid);
    fchmodSync(descriptor, mode & 0o777);
  } finally {
    closeSync(descriptor);
  }
  moveDurably(draft, target);
}

const addLine = (text: string, line: string): string =>
  `${text}${text === '' || text.endsWith('\n') ? '' : '\n'}${line}\n`;

export const addSetting = ({ file }: Installation, line: string): void =>
  changeFile(file, text => addLine(text, line));

function listValues(file: string, directive: string): readonly string[] {
  const lines = readFile(file).matchAll(
    /^[ \t]*(?<name>\w+)[ \t]+(?<quote>["']?)(?<value>.*?)\k<quote>[ \t]*\r?$/gm,
  );
  return [...lines].flatMap(({ groups }) =>
    groups?.name?.toLowerCase() === directive ? (groups.value ?? '') : [],
  );
}

/** The file, and those that it includes. A trial server has accepted them, so they form no loop. */
const listFiles = (file: string): readonly string[] => [
  file,
  ...listValues(file, 'include').flatMap(pattern => globSync(pattern).toSorted().flatMap(listFiles)),
];

/**
 * Redis refuses users in redis.conf beside an ACL file, and a second line for one user. A trial server cannot report `aclfile`,
 * because its own user excludes that setting.
 */
function locateUsers({ file }: Installation): string {
  const files = listFiles(file);
  const aclFile = files.flatMap(part => listValues(part, 'aclfile')).at(-1);
  return aclFile || (files.find(part => readFile(part).match(USER_LINE)) ?? file);
}

/** The secret of this host, if the next start has the user for it. `CONFIG REWRITE` and `ACL SAVE` keep the digest. */
export function readEnrolledSecret(installation: Installation): string | undefined {
  const secret = readSecret(installation);
  const [line = ''] = readFile(locateUsers(installation)).match(USER_LINE) ?? [];
  const words = line.trim().split(/\s+/);
  return secret !== undefined && listRules(secret).every(rule => words.includes(rule)) ? secret : undefined;
}

export function enrolInFiles(installation: Installation, secret: string): void {
  if (readEnrolledSecret(installation) === secret) return;

  writeDurably(locateSecret(installation.file), formatSecret(secret));
  const line = `user ${USER} ${listRules(secret).join(' ')}`;
  changeFile(locateUsers(installation), text => addLine(text.replace(USER_LINE, ''), line));
}

/**
 * A template from before the set-up takes both of its lines out of redis.conf. Without the user no copy could be promoted, and without
 * `appendonly` the server would return with its last dump. Returns the settings afterwards.
 */
export function renewEnrolment(installation: Installation, settings: Settings): Settings {
  const secret = readSecret(installation);
  if (secret === undefined || readEnrolledSecret(installation) !== undefined) return settings;

  // The agent renames an append-only file that the server no longer writes, so this one is current.
  const lacksSetting = !settings.isAppendOnly && hasWritesInLog(settings, installation);
  if (lacksSetting) addSetting(installation, 'appendonly yes');
  enrolInFiles(installation, secret);
  return { ...settings, isAppendOnly: settings.isAppendOnly || lacksSetting };
}
