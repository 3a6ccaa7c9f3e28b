import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { findFunctions } from './functions.ts';
import { DAEMONS, LAYERS, PACKAGES, PLANNING_FOLDERS, SCHEDULER_PARTS, SHELL_FOLDERS } from './layers.ts';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const files = readdirSync(join(ROOT, 'src'), { recursive: true, encoding: 'utf8' })
  .filter(name => /\.tsx?$/.test(name))
  .sort()
  .map(name => ({ path: name, text: readFileSync(join(ROOT, 'src', name), 'utf8') }));
const sources = files.filter(({ path }) => !path.endsWith('.test.ts'));

const FILE_LINES = 500;
const FUNCTION_LINES = 70;

/** The room of a file under `src`: the longest matching folder in the table. */
function roomOf(path: string): string {
  const folder = dirname(path);
  if (folder.startsWith(`${DAEMONS}/`) && LAYERS[folder.split('/').slice(0, 3).join('/')] === undefined) {
    return folder.split('/').slice(0, 3).join('/');
  }
  const parts = folder.split('/');
  for (let length = parts.length; length > 0; length -= 1) {
    const room = parts.slice(0, length).join('/');
    if (LAYERS[room] !== undefined) return room;
  }
  return folder;
}

const allowedIn = (room: string): readonly string[] | undefined =>
  LAYERS[room] ?? (room.startsWith(`${DAEMONS}/`) ? LAYERS[DAEMONS] : undefined);

function mayImport(from: string, to: string): boolean {
  if (from === to) return true;
  return (allowedIn(from) ?? []).some(
    room =>
      room === to || (room === 'core/*' && to.startsWith('core/')) || (to === DAEMONS && room === DAEMONS),
  );
}

const IMPORT = /^(?:import|export)\s[^;]*?from\s+'([^']+)'|^import\s+'([^']+)'|\bimport\('([^']+)'\)/gm;
const importsOf = (text: string): string[] =>
  [...text.matchAll(IMPORT)].map(([, named, bare, dynamic]) => named ?? bare ?? dynamic ?? '');

test('all imports are allowed by the table of layers', () => {
  const violations: string[] = [];
  for (const { path, text } of sources) {
    const room = roomOf(path);
    if (allowedIn(room) === undefined) violations.push(`${path}: its room ${room} is not in the table`);
    for (const target of importsOf(text)) {
      if (target.startsWith('.')) {
        const to = roomOf(relative(join(ROOT, 'src'), join(ROOT, 'src', dirname(path), target)));
        if (!mayImport(room, to)) violations.push(`${path}: ${room} may not import ${to}`);
      } else if (room.startsWith('core/')) {
        const packages = PACKAGES[room] ?? [];
        if (!packages.some(name => target === name || target.startsWith(`${name}/`))) {
          violations.push(`${path}: ${room} may not import the package ${target}`);
        }
      }
    }
  }
  assert.deepEqual(violations, []);
});

test('the top-level rooms form layers: each may import only the rooms before it in the table', () => {
  const topOf = (room: string) => room.split('/')[0] ?? '';
  const order = [...new Set(Object.keys(LAYERS).map(topOf))];
  const upward = Object.entries(LAYERS).flatMap(([room, imported]) =>
    imported
      .filter(other => order.indexOf(topOf(other)) > order.indexOf(topOf(room)))
      .map(other => `${room} -> ${other}`),
  );
  assert.deepEqual(upward, []);
  assert.deepEqual(
    Object.keys(LAYERS).filter(room => room.includes('/') && topOf(room) !== 'core'),
    [],
  );
});

test('ARCHITECTURE.md lists the folders of src and src/core, and no others', () => {
  const foldersIn = (folder: string) =>
    readdirSync(join(ROOT, folder), { withFileTypes: true })
      .filter(entry => entry.isDirectory())
      .map(({ name }) => name)
      .sort();
  const tree = /^src\/\n((?: .*\n)+)/m.exec(readFileSync(join(ROOT, 'ARCHITECTURE.md'), 'utf8'))?.[1] ?? '';
  const listed = (indent: number) =>
    [...tree.matchAll(new RegExp(`^ {${indent}}([a-z-]+)/`, 'gm'))].map(([, name]) => name).sort();
  assert.deepEqual(listed(2), foldersIn('src'));
  assert.deepEqual(listed(4), foldersIn('src/core'));
});

test('a part of the scheduler imports only parts below it', () => {
  const partOf = (path: string): string => {
    const [first = '', ...rest] = relative('core/scheduler', path).split('/');
    return rest.length > 0 || SCHEDULER_PARTS.includes(first) ? first : '.';
  };
  const violations: string[] = [];
  for (const { path, text } of sources) {
    if (!path.startsWith('core/scheduler/')) continue;
    const from = partOf(path);
    if (!SCHEDULER_PARTS.includes(from)) violations.push(`${path}: its part ${from} is not in the list`);
    for (const target of importsOf(text)) {
      const imported = join(dirname(path), target);
      if (!imported.startsWith('core/scheduler/')) continue;
      const to = partOf(imported);
      if (SCHEDULER_PARTS.indexOf(to) > SCHEDULER_PARTS.indexOf(from)) {
        violations.push(`${path}: ${from} may not import ${to}`);
      }
    }
  }
  assert.deepEqual(violations, []);
});

test('a folder of the shell imports only folders below it, but a command may run other commands', () => {
  const rankOf = (path: string): number =>
    SHELL_FOLDERS.indexOf(path.split('/').length > 2 ? path.split('/')[1] : 'shell');
  const mayRunCommands = (path: string): boolean => rankOf(path) >= SHELL_FOLDERS.indexOf('setup');
  const violations = sources
    .filter(({ path }) => path.startsWith('crmsh/'))
    .flatMap(({ path, text }) =>
      importsOf(text)
        .filter(target => target.startsWith('.'))
        .map(target => join(dirname(path), target))
        .filter(target => target.startsWith('crmsh/') && rankOf(target) > rankOf(path))
        .filter(target => !(/shell\/(?:shell|levels)\.ts$/.test(target) && mayRunCommands(path)))
        .map(target => `${path} may not import ${target}`),
    );
  assert.deepEqual(violations, []);
});

test('a folder of planning imports only folders below it', () => {
  const folderOf = (path: string): string | undefined => /^planning\/([^/]+)\//.exec(path)?.[1];
  const violations = sources.flatMap(({ path, text }) => {
    const own = folderOf(path);
    if (own === undefined) return [];
    if (!PLANNING_FOLDERS.includes(own)) return [`${path} is in a folder without a rank`];

    const higher = PLANNING_FOLDERS.slice(PLANNING_FOLDERS.indexOf(own) + 1);
    return importsOf(text)
      .map(target => join(dirname(path), target))
      .filter(target => higher.includes(folderOf(target) ?? ''))
      .map(target => `${path} may not import ${target}`);
  });
  assert.deepEqual(violations, []);
});

test('no two sibling folders import each other, at any depth', () => {
  const pairs = new Set<string>();
  for (const { path, text } of sources) {
    const from = dirname(path).split('/');
    for (const [, target] of text.matchAll(/from '(\.[^']+)'/g)) {
      const to = dirname(join(dirname(path), target)).split('/');
      const depth = from.findIndex((name, i) => name !== to[i]);
      if (depth >= 0 && depth < to.length)
        pairs.add([from, to].map(names => names.slice(0, depth + 1).join('/')).join(' -> '));
    }
  }
  assert.deepEqual(
    [...pairs].filter(pair => pairs.has(pair.split(' -> ').reverse().join(' -> '))),
    [],
  );
});

const NAMED_IMPORT = /^(?:import|export)\s(?!type\b)([^;]*?)\sfrom\s+'(\.[^']+)'/gm;
const ONLY_TYPES = /^\{(?:\s*type\s[^,}]*,?)+\s*\}$/;

/** Returns the files that a file imports at run time, without imports of types. */
const runtimeImportsOf = ({ path, text }: { readonly path: string; readonly text: string }): string[] =>
  [...text.matchAll(NAMED_IMPORT)]
    .filter(([, names = '']) => !ONLY_TYPES.test(names))
    .map(([, , target = '']) => join(dirname(path), target));

/** The shell loads its commands, and some commands start a shell. */
const COMMAND_LOADER = 'crmsh/shell/levels.ts';

const lazyImportsOf = ({ path, text }: { readonly path: string; readonly text: string }): string[] =>
  path === COMMAND_LOADER
    ? []
    : [...text.matchAll(/\bimport\('(\.[^']+)'\)/g)].map(([, target = '']) => join(dirname(path), target));

test('no import cycle exists at run time, not even through `await import()`', () => {
  const imports = new Map(
    files.map(file => [file.path, [...runtimeImportsOf(file), ...lazyImportsOf(file)]]),
  );
  const cycles: string[] = [];
  const done = new Set<string>();
  const visit = (path: string, importers: readonly string[]): void => {
    if (importers.includes(path))
      cycles.push([...importers.slice(importers.indexOf(path)), path].join(' -> '));
    if (done.has(path)) return;
    done.add(path);
    for (const target of imports.get(path) ?? []) visit(target, [...importers, path]);
  };
  for (const path of imports.keys()) visit(path, []);
  assert.deepEqual(cycles, []);
});

const IMPURE =
  /\bDate\.now\b|\bnew Date\(\)|\bMath\.random\b|\basync[ (]|\bawait\b|\bsetTimeout\b|\bsetInterval\b|\blocaleCompare\b|\bPromise\b|'node:/;

test('core uses no clock, randomness, promises or Node.js modules', () => {
  const violations = sources
    .filter(({ path }) => /^(?:core|planning)\//.test(path))
    .flatMap(({ path, text }) =>
      text.split('\n').flatMap((line, index) => {
        const code = line.replace(/^\s*(\*|\/\/|\/\*).*/, '').replace(/\s\/\/ .*/, '');
        return IMPURE.test(code) ? [`${path}:${index + 1}: ${line.trim()}`] : [];
      }),
    );
  assert.deepEqual(violations, []);
});

const TABLE = /^(?:export )?const ([A-Z_]+): [^=]*?Record<\s*string,/gm;

test('tables with texts as keys are read with lookUp: `TABLE[text]` also finds `constructor`', () => {
  const violations = sources.flatMap(({ path, text }) =>
    [...text.matchAll(TABLE)]
      .filter(([, name]) => new RegExp(`\\b${name}\\[(?!')`).test(text))
      .map(([, name]) => `${path}: ${name}`),
  );
  assert.deepEqual(violations, []);
});

test(`no file is longer than ${FILE_LINES} lines`, () => {
  const large = files
    .filter(({ text }) => text.split('\n').length > FILE_LINES)
    .map(({ path, text }) => `${path}: ${text.split('\n').length} lines`);
  assert.deepEqual(large, []);
});

test(`no function is longer than ${FUNCTION_LINES} lines`, () => {
  // The markup of a component is not logic.
  const logic = sources.filter(({ path }) => !path.endsWith('.tsx'));
  const large = logic.flatMap(({ path, text }) =>
    findFunctions(text)
      .filter(({ lines }) => lines > FUNCTION_LINES)
      .map(({ name, lines }) => `${path}: ${name} has ${lines} lines`),
  );
  assert.deepEqual(large, []);
});

/** `Function not implemented` is the text of a system error. */
const BANNED =
  /\b(?:TODO|FIXME|XXX|HACK)\b|\benum [A-Z]|\b(?<!Function )not implemented\b|@ts-ignore|\bas any\b/;

test('the source has no banned words', () => {
  const violations = files.flatMap(({ path, text }) =>
    text
      .split('\n')
      .flatMap((line, index) => (BANNED.test(line) ? [`${path}:${index + 1}: ${line.trim()}`] : [])),
  );
  assert.deepEqual(violations, []);
});
