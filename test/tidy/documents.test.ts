import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';

const ROOT = join(import.meta.dirname, '../..');
const FOLDERS = ['agents', 'bench', 'bin', 'docs', 'packaging', 'schema', 'scripts', 'src', 'test'];

const files = [
  ...readdirSync(ROOT),
  ...FOLDERS.flatMap(folder =>
    readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }).map(name => join(folder, name)),
  ),
];
const documents = files
  .filter(path => path.endsWith('.md'))
  .map(path => ({ path, text: readFileSync(join(ROOT, path), 'utf8') }));

test('each link of a document leads to a file of the repository', () => {
  const broken = documents.flatMap(({ path, text }) =>
    [...text.matchAll(/\]\((?![a-z]+:|#)([^)#]+)/g)]
      .map(([, target = '']) => join(dirname(path), target))
      .filter(target => target.startsWith('..') || !existsSync(join(ROOT, target)))
      .map(target => `${path}: ${target}`),
  );
  assert.deepEqual(broken, []);
});

test('each source file and document that a document names is in the repository', () => {
  const missing = documents.flatMap(({ path, text }) =>
    [...text.matchAll(/(?<=[\s`(])[\w./-]*\w\.(?:tsx?|md|mjs|cjs)\b/g)]
      .map(([name]) => name)
      .filter(name => !existsSync(join(ROOT, dirname(path), name)) || name.includes('../shared'))
      .filter(name => !files.some(file => `/${file}`.endsWith(`/${name}`)))
      .map(name => `${path}: ${name}`),
  );
  assert.deepEqual(missing, []);
});
