import assert from 'node:assert/strict';
import { test } from 'node:test';
import { md5Of } from '../core/cib/digest.ts';
import { enableNativeMd5 } from './native-md5.ts';

test('the digests are those of nodes with the portable MD5', () => {
  const texts = ['', 'a\0b', 'Grüße 😀', 'half \ud800 of a pair', 'x'.repeat(100_000)];
  const portable = texts.map(md5Of);
  enableNativeMd5();
  assert.deepEqual(texts.map(md5Of), portable);
});
