/** Reads files in the syntax of postgresql.conf without a program of PostgreSQL, on which a stop must not depend. */
import { readFileSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { listFolder } from '../agents/files.ts';

type Setting = readonly [name: string, value: string];

const SETTING = /^[ \t]*([\w.]+)[ \t]*[= \t][ \t]*(?:'((?:[^'\\\n]|''|\\.)*)'|([^\s#'=]+))/gm;
/** Ends a cycle of includes. */
const MAX_FILES = 1000;

/** In their order, with those of the included files. It skips what it cannot read: the server reports that at its start. */
export function readSettingsFile(path: string, visited = new Set<string>()): readonly Setting[] {
  if (visited.has(path) || visited.size >= MAX_FILES) return [];
  visited.add(path);
  const text = unlessUnreadable(() => (statSync(path).isFile() ? readFileSync(path, 'utf8') : '')) ?? '';
  return [...text.matchAll(SETTING)].flatMap(([, name = '', quoted, bare = '']): readonly Setting[] => {
    const value = quoted?.replace(/['\\](.)/g, (_, letter) => (letter === 'n' ? '\n' : letter)) ?? bare;
    if (!/^include(?:_if_exists|_dir)?$/i.test(name)) return [[name, value]];
    const target = resolve(dirname(path), value);
    if (!/_dir$/i.test(name)) return readSettingsFile(target, visited);

    visited.add(target);
    return listIncludedFiles(target).flatMap(file => readSettingsFile(file, visited));
  });
}

const listIncludedFiles = (folder: string): readonly string[] =>
  (unlessUnreadable(() => listFolder(folder)) ?? [])
    .filter(name => /^[^.].*\.conf$/.test(name))
    .map(name => join(folder, name));

export function unlessUnreadable<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

export const formatSettings = (settings: Readonly<Record<string, string>>): string =>
  Object.entries(settings)
    .map(([name, value]) => `${name} = '${value.replace(/['\\]/g, '$&$&')}'\n`)
    .join('');
