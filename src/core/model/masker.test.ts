import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createMasker } from './secrets.ts';

const mask = createMasker();
const maskService = createMasker({ hasUnknownSecrets: true });

for (const [text, expected] of [
  ['with {"user": "shop", "password": "plum"}', 'with {"user": "shop", "password": ******}'],
  ["with {'apiKey':'plum pie', 'a': 1}", "with {'apiKey':******, 'a': 1}"],
  [String.raw`body "{\"db_pass\": \"plum\"}"`, String.raw`body "{\"db_pass\": ******}"`],
  [">>> 'requirepass plum'", ">>> 'requirepass ******"],
  ['masterauth "plum pie" is wrong', 'masterauth ****** is wrong'],
  ['redis-server --requirepass plum --port 1', 'redis-server --requirepass ****** --port 1'],
  ['ERROR: the password is plum', 'ERROR: the password is ******'],
  ['ERROR: wrong password: plum for shop', 'ERROR: wrong password: ****** for shop'],
  ['sets DB_PASSWORD = plum', 'sets DB_PASSWORD = ******'],
  ['sent Bearer plum', 'sent Bearer ******'],
  ['a\n  snmp_community: plum pie\nb', 'a\n  snmp_community: ******\nb'],
  ['with a=1,secret_id=plum', 'with a=1,secret_id=******'],
  ['with db.pwd=plum,pie', 'with db.pwd=******'],
  ['with passwd=&quot;plum pie&quot; a=1', 'with passwd=****** a=1'],
  ['<nvpair name="passwd" value="plum pie"/>', '<nvpair name="passwd" value="******"/>'],
  ['<nvpair value="plum pie" name="passwd"/>', '<nvpair value="******" name="passwd"/>'],
  ['got http://shop/up?key=plum&full=1', 'got http://shop/up?key=******&full=1'],
  ['GET /up?full=1&amp;X-Amz-Signature=plum', 'GET /up?full=1&amp;X-Amz-Signature=******'],
  ['got https://shop/up?code=plum&sig=pie', 'got https://shop/up?code=******&sig=******'],
  ['pg://shop:plum@db is down', 'pg://shop:******@db is down'],
])
  test(`the masker hides the secret in ${JSON.stringify(text)}`, () => {
    assert.equal(mask(text), expected);
    assert.equal(mask(expected), expected);
    assert.doesNotMatch(maskService(text), /plum|pie/);
  });

for (const text of [
  'cannot load certificate key "/etc/ssl/shop.key": No such file or directory',
  'cannot read the password file /etc/shop/login',
  'cp: /etc/passwd: Permission denied',
  'Starting MariaDB 10.11.14-MariaDB-0+deb12u2 as process 712',
  'HAProxy version 2.6.12-1+deb12u1-lts',
  'GET /up?monkey=1&zip_code=2 fails',
  'password authentication failed for user shop',
])
  test(`the masker keeps "${text}"`, () => {
    assert.equal(mask(text), text);
    assert.equal(maskService(text), text);
  });

for (const text of [
  'Failed: You have to enter password or password script',
  'Secret value of parameter passwd is not available: the file cannot be read',
  '[TOTEM ] Token has not been received in 2250 ms',
  'forming new configuration: token timed out (3000ms)',
  'runtime.config.totem.token (u32) = 3000',
  '\ttoken: 3000\n\ttoken_coefficient: 650',
  'start of rsc_SAPHana_HA1_HDB00 on prod-db-node01: instance i-0123456789abcdef0 is unknown',
])
  test(`a line of an agent or of the cluster stays: ${JSON.stringify(text)}`, () =>
    assert.equal(mask(text), text));

test('a known value is hidden with other blanks and with the escapes of XML and JSON', () => {
  const hide = createMasker({ values: [String.raw`a&b "c" d\e`] });
  for (const text of [String.raw`a&amp;b &quot;c&quot; d\e`, String.raw`a&b   \\\"c\\\" d\\\\e`])
    assert.equal(hide(`[${text}]`), '[******]');
});

test('a random word after a version is hidden', () =>
  assert.equal(maskService('with 1.2-h7Kq29xWm4Lp0z'), 'with 1.******'));

test('a further name is hidden as the usual ones are', () =>
  assert.equal(createMasker({ names: ['log(in|on)'] })('a=1 my_login=plum'), 'a=1 my_login=******'));

test('the rest of a value is hidden if its beginning is a known value', () =>
  assert.equal(createMasker({ values: ['cherry'] })('passwd=cherry-pie'), 'passwd=******'));
