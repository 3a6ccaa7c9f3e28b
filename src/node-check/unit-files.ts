/** The needs of a unit that `systemctl show` does not print: its conditions, the files for its output, and a program that systemd has not loaded yet. */
import { dirname } from 'node:path';
import type { Inquiry } from './inquiry.ts';
import { type Need, type Needs, needPath, needProgram } from './needs.ts';

interface Setting {
  readonly name: string;
  readonly value: string;
}

export interface WrittenNeeds extends Pick<Needs, 'required' | 'paths'> {
  /** systemd tests these only at the start. */
  readonly conditions: readonly Need[];
}

const PATH_CONDITION =
  /^(?:Condition|Assert)(?:PathExists|PathIsDirectory|(?:File|Directory)NotEmpty|FileIsExecutable)$/;

/** `files` are the unit and its drop-ins, in their order. A path with a specifier, and a condition with alternatives, are left out. */
export async function listWrittenNeeds(inquiry: Inquiry, files: readonly string[]): Promise<WrittenNeeds> {
  const text = files.length === 0 ? '' : await inquiry.ask('settings', ...files);
  // systemd ignores a setting in another section, and the section Service in another kind of unit.
  const ofService = files[0]?.match(/\.(?:socket|timer|path)$/) ? [] : readSection(text, 'Service');
  const findValue = (key: string): string => ofService.findLast(({ name }) => name === key)?.value ?? '';
  const outputs = ['StandardOutput', 'StandardError'].flatMap(
    key => /^(?:file|append|truncate):(\/[^%]+)$/.exec(findValue(key))?.[1] ?? [],
  );
  const folders = outputs.map(dirname);
  const required = [
    ...needProgram(findValue('ExecStart').match(/^\/.*/)?.[0]),
    ...folders.flatMap(path => needPath(path, 'folder')),
    ...outputs.flatMap(path => needPath(path, 'output')),
  ];
  return { required, paths: folders, conditions: listConditions(readSection(text, 'Unit')) };
}

const readSection = (text: string, section: string): readonly Setting[] =>
  [...text.matchAll(/^\[(\w+)\] (\w+)\s*?=(.*)$/gm)].flatMap(([, owner, name = '', value = '']) =>
    owner === section ? { name, value: value.trim() } : [],
  );

const listConditions = (settings: readonly Setting[]): readonly Need[] =>
  ['Condition', 'Assert']
    .flatMap(prefix => {
      const all = settings.filter(({ name }) => name.startsWith(prefix));
      // An empty value deletes all earlier ones.
      return all.slice(all.findLastIndex(({ value }) => value === '') + 1);
    })
    .flatMap(({ name, value }): readonly Need[] => {
      // systemd drops a condition whose path has "..".
      if (!PATH_CONDITION.test(name) || /%|\/\.\.(?:\/|$)/.test(value)) return [];
      return value.startsWith('!/') && name.endsWith('PathExists')
        ? [{ kind: 'absence', path: value.slice(1) }]
        : needPath(value);
    });
