/**
 * The one line of the journal that explains the failure of a unit. It goes into the CIB, which more people can read than the journal,
 * and the cluster does not know the secrets of a unit. So all that can be a secret is hidden.
 */
import { readFile } from 'node:fs/promises';
import {
  HIDDEN_VALUE,
  hideSecretValues,
  isSecret,
  listSecretValues,
  MIN_DISTINCT_LENGTH,
  SECRET_WORDS,
} from '../../core/model/secrets.ts';
import { findSystemError } from '../../core/model/system-errors.ts';
import { waitAtMost } from '../../system/blocking-queue.ts';
import { readProgram } from './agent-files.ts';
import { readCommands, START_SETTINGS, STOP_SETTINGS } from './systemd-commands.ts';
import type { JournalLine } from './systemd-journal.ts';
import type { Unit, UnitState } from './systemd-unit.ts';

/** An earlier error has not ended the service. */
const LAST_WORDS_MS = 2000;
/** A program that ends so soon has served nobody, so its last line is no ordinary output. */
const SHORT_RUN_MS = 5000;
const FILE_PATIENCE_MS = 500;

const ERROR =
  /error|exception|fatal|panic|emerg|alert|fail|cannot|can't|could not|unable|invalid|unknown|missing|not found|not set|denied|refused|expired|^u?mount\b/i;
/** Also the indented lines of a stack trace. */
const HARMLESS = /^\s|\b(?:warn|warning|notice|info|debug|ignoring)\b/i;

/** The first error counts, because the later ones are its consequences. */
export function selectCause(journal: readonly JournalLine[], startedAtMs: number): string | undefined {
  const endMs = journal.at(-1)?.timeMs ?? 0;
  const lines = journal.filter(({ text, timeMs }) => endMs - timeMs <= LAST_WORDS_MS && !HARMLESS.test(text));
  // The other lines of systemd only repeat that the unit has failed.
  const cause =
    lines.find(({ text }) => findSystemError(text)) ??
    lines.find(({ text, isFromSystemd }) => !isFromSystemd && ERROR.test(text));
  if (cause !== undefined || endMs - startedAtMs > SHORT_RUN_MS) return cause?.text;
  return lines.findLast(({ text, isFromSystemd }) => !isFromSystemd && text !== '')?.text;
}

/** After a cause, systemd only repeats that the unit has failed. */
export function dropClosingLines(journal: readonly JournalLine[]): readonly JournalLine[] {
  const last = journal.findLastIndex(({ text, isFromSystemd }) => !isFromSystemd || findSystemError(text));
  return last < 0 ? journal : journal.slice(0, last + 1);
}

/** Usual messages, in which no value follows the word. */
const NO_VALUE =
  ' authentication failed for user |: No such process$| (?:is |has )?(?:missing|not set|required|expired)$';
/** In `password is x` and `"token": "x"`, but not in a path. */
const AFTER_SECRET_WORD = new RegExp(
  String.raw`(?<![\w/.-])([\w.-]*(?:${SECRET_WORDS}|credential)\w*|key|pass|pwd|pin|bearer)(?=[\s:="'])(?!${NO_VALUE}).*`,
  'i',
);
/** A long word of letters and digits, unless it is part of a path or a file name. */
const RANDOM_WORD = /(?<![\w/+-])(?=[\w+-]*\d)(?=[\w+-]*[a-z]{2})[\w+-]{12,}(?![\w+-]|\.\w)/gi;

/** `assignments` are the variables and options of the unit, as `NAME=VALUE`. If they are unknown, only the message of the C library is safe. */
export function hideUnitSecrets(
  line: string,
  assignments: readonly string[] | undefined,
): string | undefined {
  const systemError = findSystemError(line);
  if (assignments === undefined) return systemError;
  const hidden = hideSecretValues(line, assignments.flatMap(listPrivateValues))
    .replace(AFTER_SECRET_WORD, `$1 ${HIDDEN_VALUE}`)
    .replace(RANDOM_WORD, HIDDEN_VALUE);
  return systemError === undefined || hidden.includes(systemError) ? hidden : `${hidden}: ${systemError}`;
}

/** A variable with any name can have a secret. A line without a name continues a value. */
function listPrivateValues(assignment: string): readonly string[] {
  const [, name = '', value = ''] = /^(?:(\w+)\s*=\s*)?["']?(.*?)["'\\]?$/s.exec(assignment.trim()) ?? [];
  const isPrivate = isSecret(name) || (value.length >= MIN_DISTINCT_LENGTH && !value.startsWith('/'));
  return listSecretValues([[name, value]], () => isPrivate);
}

/** A script, a module, a file, an address or a number. A password can look like these, but they explain most failures. */
const PLAIN_ARGUMENT = /^[cme]=|=(?:[\w./-]+\.[a-z]{1,5}|[\d.:]+|[\w.-]*:\d+)$/;

/** The values of a command's options, as `NAME=VALUE`: in `--name value`, `name=value`, `-pVALUE` and `-u name:password`. */
export const listOptionValues = (words: readonly string[]): readonly string[] =>
  words
    .flatMap((word, i) => {
      const own = /^-*([\w.-]+)=(.+)/s.exec(word) ?? /^-(p)(.+)/s.exec(word);
      const option = word.startsWith('-') ? undefined : /^-+([\w-]+)$/.exec(words[i - 1] ?? '')?.[1];
      const [name, value] = own ? own.slice(1) : [option, word];
      if (name === undefined || value === undefined) return [];
      if (/^(?:u|user)$/.test(name)) return value.includes(':') ? value.replace(/^[^:]*:/, 'password=') : [];
      return `${name.replace(/\W/g, '_')}=${value}`;
    })
    .filter(assignment => isSecret(assignment.replace(/=.*/s, '')) || !PLAIN_ARGUMENT.test(assignment));

/** Of `Environment=`, `EnvironmentFile=` and the commands. Returns nothing if a file cannot be read in time. */
async function readAssignments(unit: Unit, state: UnitState): Promise<readonly string[] | undefined> {
  if (!unit.name.endsWith('.service')) return [];
  const direct = (await unit.readProperty(state, 'Service.Environment')) as readonly string[];
  const files = (await unit.readProperty(state, 'Service.EnvironmentFiles')) as readonly (readonly [
    string,
  ])[];
  const reading = Promise.all(files.map(([path]) => readProgram(path, readVariableFile)));
  const texts = await waitAtMost(reading, FILE_PATIENCE_MS).catch(() => undefined);
  const commands = await readCommands(unit, state, [...START_SETTINGS, ...STOP_SETTINGS]);
  const options = commands.flatMap(({ words }) => listOptionValues(words));
  return texts && [...direct, ...options, ...texts.flatMap(text => text.split('\n'))];
}

/** A missing file has no secrets, unless its name is a pattern for other files. */
const readVariableFile = (path: string): Promise<string> =>
  readFile(path, 'utf8').catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT' && !/[*?[]/.test(path)) return '';
    throw error;
  });

/** The required unit that has made a start fail with the result `dependency`. */
export async function findFailedRequirement(unit: Unit, state: UnitState): Promise<Unit | undefined> {
  for (const property of ['Unit.Requires', 'Unit.BindsTo'] as const)
    for (const name of (await unit.readProperty(state, property)) as readonly string[]) {
      const required = unit.selectOther(name);
      if ((await required.readState())?.activeState === 'failed') return required;
    }
  return undefined;
}

/** The exit statuses with which systemd ends before it has executed the program: see systemd.exec(5). */
const FAILED_STEPS = new Map([
  [200, 'enter the WorkingDirectory='],
  [203, 'execute the program'],
  [209, 'open the StandardOutput='],
  [216, 'find a group of the unit'],
  [217, 'find the account of User='],
  [226, 'mount a path such as those of ReadWritePaths='],
]);

/** On a busy host, the journal can lack the message of a process that has ended at once. */
async function describeExitStatus(unit: Unit, state: UnitState): Promise<string | undefined> {
  if ((await unit.readFailure(state)) !== 'exit-code') return undefined;
  const step = FAILED_STEPS.get(await unit.readNumber(state, 'Service.ExecMainStatus'));
  return step && `with that status, systemd reports that it cannot ${step}`;
}

export async function describeCause(
  unit: Unit,
  journal: readonly JournalLine[],
  startedAtMs: number,
): Promise<string | undefined> {
  const line = selectCause(journal, startedAtMs);
  const state = await unit.readState();
  if (state === undefined) return undefined;
  if (line === undefined) return describeExitStatus(unit, state);
  // A killed program has had no time for last words.
  if (['signal', 'oom-kill'].includes((await unit.readFailure(state)) ?? '')) return undefined;
  return hideUnitSecrets(line.replace(`${unit.name}: `, ''), await readAssignments(unit, state));
}
