/** The needs of a unit that `systemctl show` does not print: its conditions, the files for its output, and a program that systemd has not loaded yet. */
import { dirname } from 'node:path';
import type { Inquiry } from './inquiry.ts';
import { type Need, type Needs, needPath, needProgram } from './needs.ts';

/** `files` are the unit and its drop-ins, in their order. A path with a specifier, and a condition with alternatives, are left out. */
export async function listWrittenNeeds(inquiry: Inquiry, files: readonly string[]): Promise<Needs> {
  const text = files.length === 0 ? '' : await inquiry.ask('settings', ...files);
  const settings = [...text.matchAll(/^ *(\w+) *= *(.*?) *$/gm)].map(([, name = '', value = '']) => ({
    name,
    value,
  }));
  const conditions = ['Condition', 'Assert'].flatMap(prefix => {
    const all = settings.filter(({ name }) => name.startsWith(prefix));
    // An empty value deletes all earlier ones.
    return all.slice(all.findLastIndex(({ value }) => value === '') + 1);
  });
  const outputs = ['StandardOutput', 'StandardError'].flatMap(
    key =>
      /^(?:file|append|truncate):(\/[^%]+)$/.exec(
        settings.findLast(({ name }) => name === key)?.value ?? '',
      )?.[1] ?? [],
  );
  const folders = outputs.map(dirname);
  const required = [
    ...needProgram(settings.findLast(({ name }) => name === 'ExecStart')?.value.match(/^\/.*/)?.[0]),
    ...conditions.flatMap(({ name, value }): readonly Need[] => {
      if (value.includes('%') || !/(?:PathExists|PathIsDirectory|NotEmpty|FileIsExecutable)$/.test(name))
        return [];
      return value.startsWith('!/') && name.endsWith('PathExists')
        ? [{ kind: 'absence', path: value.slice(1) }]
        : needPath(value);
    }),
    ...folders.flatMap(path => needPath(path, 'folder')),
    ...outputs.flatMap(path => needPath(path, 'output')),
  ];
  return { required, paths: folders };
}
