/** The options of the shell that a user can change, and the files that keep them. */

import { mkdirSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Environment } from '../../client/open.ts';
import { lookUp } from '../../core/base/table.ts';
import { COLORS, DISPLAYS } from '../../core/crm-language/format/style.ts';
import { parseBoolean } from '../../core/model/boolean.ts';
import { writePrivateFile } from '../../system/private-file.ts';
import { DEFAULT_OPTIONS, type ShellOptions } from './session.ts';

export interface Setting {
  readonly field: keyof ShellOptions;
  readonly summary: string;
  readonly usage: string;
  /** The values that the completion offers. */
  readonly values: readonly string[];
  /** Returns nothing for an invalid value. */
  readonly parse: (text: string) => string | boolean | undefined;
}

type ValueType = Pick<Setting, 'usage' | 'values' | 'parse'>;

const createChoice = (...values: readonly string[]): ValueType => ({
  usage: `{${values.join(' | ')}}`,
  values,
  parse: text => values.find(value => value === text),
});

const BOOLEAN: ValueType = { ...createChoice('yes', 'no'), parse: parseBoolean };
const PROGRAM: ValueType = { usage: 'PROGRAM', values: [], parse: text => text };
const COLOR = `(normal|${COLORS.join('|')})`;
const COLOR_SCHEME: ValueType = {
  usage: `KEYWORD,ID,NAME,VALUE,REFERENCE,SCORE, each ${COLOR}`,
  values: [],
  parse: text => new RegExp(`^${COLOR}(,${COLOR}){5}$`).exec(text)?.[0],
};

export const SETTINGS: Readonly<Record<string, Setting>> = {
  'add-quotes': { field: 'addQuotes', summary: 'print all values in quotes', ...BOOLEAN },
  'check-frequency': {
    field: 'checkFrequency',
    summary: 'when primitives are compared with the metadata of their agents',
    ...createChoice('always', 'on-verify', 'never'),
  },
  'check-mode': {
    field: 'checkMode',
    summary: 'whether a primitive that does not fit its agent is an error or causes a warning',
    ...createChoice('strict', 'relaxed'),
  },
  colorscheme: { field: 'colorScheme', summary: 'colors of the printed configuration', ...COLOR_SCHEME },
  editor: { field: 'editor', summary: 'text editor (default: $EDITOR, or vi)', ...PROGRAM },
  force: {
    field: 'force',
    summary: 'override refusals and errors, and answer all questions with yes',
    ...BOOLEAN,
  },
  'manage-children': {
    field: 'manageChildren',
    summary: 'whether commands for a group or clone delete contradicting meta attributes of its members',
    ...createChoice('ask', 'always', 'never'),
  },
  output: { field: 'display', summary: 'style of the printed configuration', ...createChoice(...DISPLAYS) },
  pager: { field: 'pager', summary: 'program that shows long texts (default: $PAGER, or less)', ...PROGRAM },
  'sort-elements': { field: 'sortElements', summary: 'sort the printed configuration by id', ...BOOLEAN },
  wait: {
    field: 'wait',
    summary: 'after each change, wait until the cluster has no pending actions',
    ...BOOLEAN,
  },
};

/** Also accepts the names in crmsh's crm.conf: `core.check_mode`, `color.style`. */
export const findSetting = (name: string): Setting | undefined =>
  lookUp(
    SETTINGS,
    name
      .replace(/^(core|color)\./, '')
      .replace(/^style$/, 'output')
      .replaceAll('_', '-'),
  );

export const describeUnknownSetting = (name: string): string =>
  `unknown option "${name}"; valid: ${Object.keys(SETTINGS).join(', ')}`;

/** Returns an error message if the name or the value is invalid. */
export function changeSetting(options: ShellOptions, name: string, text: string): string | undefined {
  const setting = findSetting(name);
  if (setting === undefined) return describeUnknownSetting(name);
  const value = setting.parse(text);
  if (value === undefined) return `invalid value "${text}" for ${name}; valid: ${setting.usage}`;
  Object.assign(options, { [setting.field]: value });
  return undefined;
}

/** A line `NAME = VALUE` for each selected setting. */
export const formatSettings = (options: ShellOptions, isSelected: (setting: Setting) => boolean): string =>
  Object.entries(SETTINGS)
    .filter(([, setting]) => isSelected(setting))
    .map(([name, { field }]) => `${name} = ${formatValue(options[field])}\n`)
    .join('');

const formatValue = (value: unknown): string =>
  value === true ? 'yes' : value === false ? 'no' : String(value);

/** The path of a file of this shell in the home folder. crmsh's files are in the folder above. */
export const getUserPath = (environment: Environment, name: string): string =>
  join(
    environment.XDG_CONFIG_HOME ?? join(environment.HOME ?? homedir(), '.config'),
    'crm/pacemaker-ts',
    name,
  );

/** Returns nothing if the file cannot be read. */
export function readUserFile(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return undefined;
  }
}

/** Only the user can read the file, because it can contain passwords. Returns an error message if writing fails. */
export function writeUserFile(path: string, text: string): string | undefined {
  try {
    mkdirSync(dirname(path), { recursive: true });
    writePrivateFile(path, text);
    return undefined;
  } catch (error) {
    return `cannot write ${path}: ${(error as Error).message}`;
  }
}

/** Reads crmsh's files, then that of `options save`. Ignores the settings that only crmsh has. */
export function readSavedOptions(environment: Environment): ShellOptions {
  const options = { ...DEFAULT_OPTIONS };
  for (const path of [
    '/etc/crm/crm.conf',
    getUserPath(environment, '../crm.conf'),
    getUserPath(environment, 'options'),
  ]) {
    for (const [, name = '', value = ''] of readUserFile(path)?.matchAll(/^([\w-]+) *=(.*)$/gm) ?? [])
      changeSetting(options, name, value.trim().replace(/^\$\w+$/, ''));
  }
  return options;
}
