/**
 * The scripts for hosts are the `.sh` files below `src`, which shellcheck reads. A host gets the text of a script, because it can have
 * another release, or Pacemaker. Values arrive as arguments; secrets as input, because a list of processes shows the script.
 */
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { expectDefined } from '../../core/base/assert.ts';
import { quoteForShell } from './host-command.ts';

/** `scripts/build.ts` puts the files into each bundle: `crm cluster adopt` continues after it has removed its own package. */
declare const SHELL_FILES: Readonly<Record<string, string>> | undefined;

const readText = (path: string): string =>
  typeof SHELL_FILES === 'undefined'
    ? readFileSync(join(import.meta.dirname, '../..', path), 'utf8')
    : expectDefined(SHELL_FILES[path], `the script ${path}`);

/** `path` is below `src`. A line such as `. ./other.sh` is replaced by that file, and lines of comment are left out. */
export const readShellFile = (path: string): string =>
  readText(path)
    .replace(/^ *#.*\n/gm, '')
    .replace(/^\. (\.\S+\.sh)$/gm, (_, other: string) => readShellFile(posix.join(path, '..', other)))
    .trim();

/** The script of a file, with these values in `"$@"`. */
export const formatShellCall = (path: string, ...values: readonly (string | number)[]): string =>
  `set -- ${values.map(value => quoteForShell(String(value))).join(' ')}\n${readShellFile(path)}`;
