import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { findProcessor, LIBRARIES, MINIMUM_VERSIONS } from './platforms.ts';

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

test('the packages require the oldest glibc that their binaries accept', () => {
  const modules = join(import.meta.dirname, '../node_modules');
  const binaries = globSync([`${modules}/node/bin/node`, `${modules}/@koromix/*/linux_*/koffi.node`]);
  assert.equal(binaries.length, 2);
  // The names of the symbol versions are near the start of a file.
  const minors = binaries
    .flatMap(file => [
      ...readFileSync(file)
        .toString('latin1', 0, 2 ** 23)
        .matchAll(/\0GLIBC_2\.(\d+)/g),
    ])
    .map(([, minor]) => Number(minor));
  assert.equal(`2.${Math.max(...minors)}`, MINIMUM_VERSIONS.glibc);
});

test('no package is built for another processor', context => {
  const { arch } = process;
  context.after(() => Object.defineProperty(process, 'arch', { value: arch }));
  Object.defineProperty(process, 'arch', { value: 's390x' });
  assert.throws(findProcessor, /only for Linux on x64 and arm64, not for \w+ on s390x/);
});
