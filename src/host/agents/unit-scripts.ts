/** The shell scripts that the commands of a unit run, also through other scripts. A child process reads them, because their file system may hang. */
import { basename, dirname, join } from 'node:path';
import { readOutput } from './read-output.ts';
import type { UnitCommand } from './systemd-commands.ts';

const MAX_SCRIPT_BYTES = 32_768;
const MAX_FILES = 40;
const SHELL = /(?:^|\/)(?:ba|da|k|z)?sh$/;
/** The programs of the site, which a script can call without a folder. */
const LOCAL_FOLDERS = ['/usr/local/sbin', '/usr/local/bin'];
/** These errors prove that a path has no script. After any other, such as a refusal by SELinux or a file server, it may have one that mounts a disk. */
const NO_SCRIPT =
  /: (?:No such file or directory|No such device or address|Not a directory|Is a directory|File name too long|Too many levels of symbolic links)$/;

const hasReadFailure = (stderr: string): boolean =>
  stderr.split('\n').some(line => line !== '' && !NO_SCRIPT.test(line));

interface Call {
  readonly path: string;
  /** Then the file needs no first line that names a shell. */
  readonly isRunByShell: boolean;
}

export interface UnitScripts {
  /** Without their comments. */
  readonly texts: readonly string[];
  /** False if a limit or an error has left a part unread. */
  readonly isComplete: boolean;
}

/** Keywords, assignments, options and programs that come before the command itself. */
const PREFIX =
  /^(?:if|then|elif|else|while|until|do|!|\{|exec|command|time|(?:.*\/)?(?:env|sudo|nice|nohup|setsid|timeout)|\w+=.*|-.*|\d+s?)$/;
const OWN_FOLDER = /\$\(\s*dirname\s[^()]*\)|`dirname\s[^`]*`/g;

/** Only commands, included files and names with `.sh`: to open another argument, such as a pipe or a device, could have an effect. */
function listCalls(text: string): readonly Call[] {
  const commands = text
    .replace(OWN_FOLDER, '$folder')
    .replace(/\$\{[^}]*\}/g, '$variable')
    .replace(/["']/g, '')
    .split(/[\n;&|()`]/);
  return commands.flatMap(command => {
    const words = command.trim().split(/\s+/);
    const [program = '', ...rest] = words.slice(words.findIndex(word => !PREFIX.test(word)));
    const isIncluding = SHELL.test(program) || program === '.' || program === 'source';
    const path = isIncluding ? rest.find(word => !PREFIX.test(word)) : program;
    const named = words.filter(word => word.endsWith('.sh')).map(word => word.replace(/^\w+=/, ''));
    return [
      ...(path ? [{ path, isRunByShell: isIncluding }] : []),
      ...named.map(other => ({ path: other, isRunByShell: true })),
    ];
  });
}

/** `folder` is that of the calling script. It stands in for a variable and for the working directory. */
function locate(
  path: string,
  folder: string | undefined,
  localPrograms: readonly string[],
): readonly string[] {
  if (path.startsWith('/') && !path.includes('$')) return path.startsWith('/dev/') ? [] : [path];
  const local = localPrograms.filter(program => basename(program) === path);
  const tail = path.replace(/^.*\$[^/]*(?:\/|$)/, '');
  const mayBeNeighbour = tail !== '' && (path.includes('/') || path.endsWith('.sh'));
  return folder !== undefined && mayBeNeighbour
    ? [...local, join(folder, tail), join(folder, basename(tail))]
    : local;
}

/** False for another kind of program, or one that is missing. */
const isScript = ({ isRunByShell }: Call, text: string): boolean =>
  text.startsWith('#!') ? /^#!.*sh\b/.test(text) : isRunByShell && text !== '' && !text.startsWith('\x7fELF');

export async function readUnitScripts(
  commands: readonly Pick<UnitCommand, 'program' | 'line'>[],
  signal: AbortSignal,
  localFolders: readonly string[] = LOCAL_FOLDERS,
): Promise<UnitScripts> {
  const listing = await readOutput(
    'find',
    ['-H', ...localFolders, '-mindepth', '1', '-maxdepth', '1'],
    signal,
  );
  const localPrograms = listing.stdout.split('\n');
  const calls = new Map<string, Call>();
  const addCalls = (text: string, folder?: string): void => {
    for (const { path, isRunByShell } of listCalls(text))
      for (const file of locate(path, folder, localPrograms))
        if (isRunByShell || !calls.has(file)) calls.set(file, { path: file, isRunByShell });
  };
  for (const { program, line } of commands) {
    addCalls(line.replace(/^\S+/, () => program));
    // systemd reports the text after `-c` without its quotes.
    if (SHELL.test(program)) addCalls(line.replace(/^\S+/, ''));
    if (!calls.has(program) && !SHELL.test(program))
      calls.set(program, { path: program, isRunByShell: false });
  }
  const texts: string[] = [];
  let isComplete = !hasReadFailure(listing.stderr);
  // The loop also visits the files that it adds.
  for (const call of calls.values()) {
    if (calls.size > MAX_FILES) return { texts, isComplete: false };
    const { stdout, stderr } = await readOutput('head', ['-c', String(MAX_SCRIPT_BYTES), call.path], signal);
    if (hasReadFailure(stderr)) isComplete = false;
    if (!isScript(call, stdout)) continue;
    const text = stdout.replace(/^[ \t]*#.*/gm, '');
    texts.push(text);
    addCalls(text, dirname(call.path));
  }
  return { texts, isComplete };
}
