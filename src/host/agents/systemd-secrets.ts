/**
 * The values of a unit that can be secrets. Its error line goes into the CIB, the log and reports, which more people can read than the
 * journal, and no parameter of its resource names a secret.
 */
import { readFile } from 'node:fs/promises';
import { createMasker, isSecret, listSecretValues } from '../../core/model/secrets.ts';
import { findSystemError } from '../../core/model/system-errors.ts';
import { VARIABLE_PREFIX } from '../../core/model/unit-variables.ts';
import { MIN_DISTINCT_LENGTH } from '../../core/model/value-spellings.ts';
import { waitAtMost } from '../../system/blocking-queue.ts';
import { listAssignments } from '../../system/systemd/environment-file.ts';
import { isVariableFile } from '../../system/systemd/variable-files.ts';
import { readProgram } from './agent-files.ts';
import { readCommands, START_SETTINGS, STOP_SETTINGS } from './systemd-commands.ts';
import { readServiceProperties, type Unit, type UnitState } from './systemd-unit.ts';

const FILE_PATIENCE_MS = 500;

/** `assignments` are the variables and options of the unit, as `NAME=VALUE`. If they are unknown, only the message of the C library is safe. */
export function hideUnitSecrets(
  line: string,
  assignments: readonly string[] | undefined,
): string | undefined {
  const systemError = findSystemError(line);
  if (assignments === undefined) return systemError;
  const hidden = createMasker({
    values: addSecretLines(listUnitSecrets(assignments)),
    hasUnknownSecrets: true,
  })(line);
  return systemError === undefined || hidden.includes(systemError) ? hidden : `${hidden}: ${systemError}`;
}

export const listUnitSecrets = (assignments: readonly string[]): readonly string[] => [
  ...assignments.flatMap(listPrivateValues),
  ...assignments.flatMap(listPasswords),
];

/** Each line of a secret is an entry of its own in the journal, however short it is. */
export function addSecretLines(secrets: readonly string[]): readonly string[] {
  const lines = secrets.flatMap(secret => secret.split(/\r?\n/)).filter(line => /[\p{L}\p{N}]/u.test(line));
  return [...new Set([...secrets, ...lines.map(line => line.trim())])];
}

/** A line without a name continues a value. */
function parseAssignment(assignment: string): readonly [name: string, value: string] {
  const [, name = '', value = ''] =
    /^(?:((?:env-)?\w+)\s*=\s*)?["']?(.*?)["'\\]?$/s.exec(assignment.trim()) ?? [];
  return [name, value];
}

/** A variable with any name can have a secret. */
function listPrivateValues(assignment: string): readonly string[] {
  const [name, value] = parseAssignment(assignment);
  const isPrivate = isSecret(name) || (value.length >= MIN_DISTINCT_LENGTH && !value.startsWith('/'));
  return listSecretValues([[name, value]], () => isPrivate);
}

/** The certain secrets, and their words: a program that stumbles over the `#` in a password prints the part before it. */
function listPasswords(assignment: string): readonly string[] {
  const [name, value] = parseAssignment(assignment);
  if (value.startsWith('/')) return [];
  // Also with characters that a URL must not have there.
  const ofUrl = /:\/\/[^:/@\s]*:(.+)@/.exec(value)?.[1] ?? [];
  // Each variable of the cluster is hidden as a whole, but the words of its URL or path are no passwords.
  return listSecretValues([[name.replace(VARIABLE_PREFIX, ''), value]])
    .concat(ofUrl)
    .flatMap(password => [password, ...(password.match(/[\p{L}\p{N}]{4,}/gu) ?? [])]);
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

/** The assignments of `Environment=`, `EnvironmentFile=` and the commands. Returns nothing if a file cannot be read in time. */
export async function readAssignments(unit: Unit, state: UnitState): Promise<readonly string[] | undefined> {
  if (!unit.name.endsWith('.service')) return [];
  const properties = await readServiceProperties(unit, state, ['Environment', 'EnvironmentFiles']);
  const reading = Promise.all(properties.listEnvironmentFiles().map(({ path }) => readFileAssignments(path)));
  const variables = (await waitAtMost(reading, FILE_PATIENCE_MS).catch(() => undefined))?.flat();
  const commands = await readCommands(unit, state, [...START_SETTINGS, ...STOP_SETTINGS]);
  const options = commands.flatMap(({ words }) => listOptionValues(words));
  // A program can print one line of a value.
  const lines = variables?.flatMap(variable => [...new Set([variable, ...variable.split('\n')])]);
  return lines && [...properties.list('Environment'), ...options, ...lines];
}

/** The variables of the cluster get the names of their parameters, which mark them as secrets. */
async function readFileAssignments(path: string): Promise<readonly string[]> {
  const prefix = isVariableFile(path) ? VARIABLE_PREFIX : '';
  const text = await readProgram(path, readVariableFile);
  return listAssignments(text).map(([name, value]) => `${prefix}${name}=${value}`);
}

/** A missing file has no secrets, unless its name is a pattern for other files. */
const readVariableFile = (path: string): Promise<string> =>
  readFile(path, 'utf8').catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT' && !/[*?[]/.test(path)) return '';
    throw error;
  });
