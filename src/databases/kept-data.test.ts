import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { test } from 'node:test';
import { createTestFolder } from '../../test/support/hosts/test-folder.ts';
import { keepAside } from './kept-data.ts';

type Files = Readonly<Record<string, string>>;

function readFiles(root: string): Files {
  const entries = readdirSync(root, { recursive: true, withFileTypes: true }).filter(entry => entry.isFile());
  const paths = entries.map(({ parentPath, name }) => join(parentPath, name));
  return Object.fromEntries(paths.map(path => [relative(root, path), readFileSync(path, 'utf8')]));
}

const CASES: readonly (readonly [title: string, before: Files, after: Files])[] = [
  ['the data are moved beside their folder', { 'db/dump': 'a' }, { 'db.replaced-1/dump': 'a' }],
  [
    'data that were kept earlier stay',
    { 'db/dump': 'new', 'db.replaced-1/dump': 'old' },
    { 'db.replaced-1/dump': 'old', 'db.replaced-2/dump': 'new' },
  ],
  [
    'an interrupted move continues in the same folder',
    { 'db/log': 'b', 'db.replacing/dump': 'a' },
    { 'db.replaced-1/dump': 'a', 'db.replaced-1/log': 'b' },
  ],
  [
    'the file of a server that has run since the interruption does not overwrite the moved one',
    { 'db/dump': 'empty', 'db.replacing/dump': 'keys' },
    { 'db.replaced-1/dump': 'keys', 'db.replaced-2/dump': 'empty' },
  ],
];

for (const [title, before, after] of CASES)
  test(title, context => {
    const root = createTestFolder(context);
    for (const [path, text] of Object.entries(before)) {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      writeFileSync(join(root, path), text);
    }

    keepAside(join(root, 'db'), readdirSync(join(root, 'db')));
    assert.deepEqual(readFiles(root), after);
  });
