import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createMasker } from './secrets.ts';

const PASSWORD = 'p@ss wörd/(1)';
const mask = createMasker({ values: [PASSWORD, 'open%2Fsesame'] });

test('a known value is hidden with the escapes of a URL, and without them', () => {
  const inForm = new URLSearchParams({ a: PASSWORD }).toString().slice(2);
  for (const spelling of [encodeURIComponent(PASSWORD), inForm, 'open/sesame'])
    assert.equal(mask(`sent ${spelling} there`), 'sent ****** there');
});

test('a known value is hidden in base64, also after the name of a user', () => {
  const toBase64 = (text: string) => Buffer.from(text).toString('base64');
  assert.match(mask(toBase64(PASSWORD)), /^\*{6}=*$/);
  for (const user of ['a', 'an', 'ann'])
    assert.match(mask(toBase64(`${user}:${PASSWORD}`)), /^\w{2,6}\*{6}\w?=*$/);
});
