import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { findProcessor, LIBRARIES } from './platforms.ts';

test('the packages require each library that the source loads', () => {
  const files = globSync(join(import.meta.dirname, '../src/**/*.ts')).filter(
    file => !file.endsWith('.test.ts'),
  );
  const loaded = files.flatMap(
    file => readFileSync(file, 'utf8').match(/(?<=')lib[\w+-]+\.so[\d.]*(?=')/g) ?? [],
  );
  assert.ok(loaded.includes('libpam.so.0'));
  assert.deepEqual(
    loaded.filter(name => !Object.hasOwn(LIBRARIES, name)),
    [],
  );
});

test('no package is built for another processor', context => {
  const { arch } = process;
  context.after(() => Object.defineProperty(process, 'arch', { value: arch }));
  Object.defineProperty(process, 'arch', { value: 's390x' });
  assert.throws(findProcessor, /only for Linux on x64 and arm64, not for \w+ on s390x/);
});
