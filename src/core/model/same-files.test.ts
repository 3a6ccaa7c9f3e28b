import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findSameFilesMistake, parseSameFiles } from './same-files.ts';

test('the paths are separated by any white space, and lose their trailing slashes', () =>
  assert.deepEqual(parseSameFiles(' /etc/shop/ \t/srv/a,b /'), ['/etc/shop', '/srv/a,b', '/']));

for (const value of ['', '/etc/shop /etc/shop.key', '/srv/a,b', '/usr/bin/['])
  test(`"${value}" is accepted`, () => assert.equal(findSameFilesMistake(value), undefined));

for (const [value, reason] of [
  ['/etc/a,/etc/b', /not by commas: \/etc\/a,\/etc\/b$/],
  ['/etc/a, /etc/b', /not by commas: \/etc\/a,$/],
  ['/etc/a , /etc/b', /not by commas/],
  ['/etc/a shop.conf', /absolute paths: shop\.conf$/],
  ['~/shop', /absolute paths/],
  ['/etc/shop/*.conf', /no wildcard/],
  ['/etc/shop?', /no wildcard/],
  ['/etc/shop.{conf,key}', /no wildcard/],
])
  test(`"${value}" can never be compared`, () => assert.match(findSameFilesMistake(value), reason));
