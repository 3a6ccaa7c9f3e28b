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
import { moveDurably, readText, writeDurably } from '../../postgresql/files.ts';
import { TEMPORARY_SUFFIX } from '../../system/replace-file.ts';
import { type Installation, locateSecret } from './installation.ts';
import { formatSecret, listRules, readSecret, USER } from './login.ts';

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

/** The values of the lines with this directive, also in included files. A trial server cannot report `aclfile`, which its own user excludes. */
function listValues(file: string, directive: string): readonly string[] {
  const lines = readFile(file).matchAll(/^[ \t]*(\w+)[ \t]+(["']?)(.*?)\2[ \t]*\r?$/gm);
  return [...lines].flatMap(([, name = '', , value = '']) => {
    if (name.toLowerCase() === 'include')
      return globSync(value)
        .toSorted()
        .flatMap(part => listValues(part, directive));
    return name.toLowerCase() === directive ? value : [];
  });
}

/** Redis refuses users in redis.conf beside an ACL file. */
const locateUsers = ({ file }: Installation): string => listValues(file, 'aclfile').at(-1) || file;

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
