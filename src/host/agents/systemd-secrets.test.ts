import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hideUnitSecrets, listOptionValues } from './systemd-secrets.ts';

for (const [line, assignments, expected] of [
  ['cannot log in with swordfish', ['LOGIN="swordfish"'], 'cannot log in with ******'],
  ['cannot log in with abc', ['DB_PASS=abc'], 'cannot log in with ******'],
  ['cannot log in with abc', ['URL=pg://shop:abc@db'], 'cannot log in with ******'],
  ["invalid port 'Sommerregen'", ['URL="pg://shop:Sommerregen#7@db"'], "invalid port '******'"],
  ["invalid port 'Sommer' of shop", ['URL=pg://shop:Sommer/regen@db'], "invalid port '******' of shop"],
  ['no folder /srv/a for ab', ['env-HOME=/srv/a', 'env-USER=ab'], 'no folder ****** for ******'],
  ['bad line cd', ['env-LINES=ab\r\ncd\n'], 'bad line ******'],
  ['shop is down', ['env-URL=pg://db/shop'], 'shop is down'],
  ['sesame: not found', ['DB_PASS=open sesame'], '******: not found'],
  ['pg://shop:abc@db: Connection refused', [], 'pg://shop:******@db: Connection refused'],
  ['the password is open sesame: Permission denied', [], 'the password ******: Permission denied'],
  ['invalid {"apiKey": "abc"}', [], 'invalid {"apiKey ******'],
  ['password authentication failed for user shop', [], 'password authentication failed for user shop'],
  ['API_TOKEN is not set', [], 'API_TOKEN is not set'],
  ['rejected sk_live_4eC39HqLyjWD', [], 'rejected ******'],
  [
    '/etc/shop/secret.key: Permission denied',
    ['FILE=/etc/shop/secret.key'],
    '/etc/shop/secret.key: Permission denied',
  ],
  [
    'cannot load certificate key "/etc/ssl/shop.key": No such file or directory',
    [],
    'cannot load certificate key "/etc/ssl/shop.key": No such file or directory',
  ],
  ['swordfish: Permission denied', undefined, 'Permission denied'],
  ['cannot log in with swordfish', undefined, undefined],
] as const)
  test(`"${line}" with the variables [${assignments}] has no secret`, () =>
    assert.equal(hideUnitSecrets(line, assignments), expected));

for (const [words, line, expected = line] of [
  ['DBPW=swordfish /bin/shop', 'Failed to locate DBPW=swordfish', 'Failed to locate DBPW=******'],
  ['shop -u bob -pswordfish', 'cannot connect: -u bob -pswordfish', 'cannot connect: -u bob -p******'],
  ['shop --user bob:abc', 'cannot connect: --user bob:abc', 'cannot connect: --user bob:******'],
  ['shop -a swordfish', 'cannot log in with swordfish', 'cannot log in with ******'],
  ['shop --login=swordfish', 'cannot log in with swordfish', 'cannot log in with ******'],
  ['shop --db-password 1234', 'cannot log in with 1234', 'cannot log in with ******'],
  ['python3 -m shopserver', 'No module named shopserver'],
  ['shop server --config shop.toml -f /etc/shop', 'server: cannot read shop.toml in /etc/shop'],
  ['shop --bind 0.0.0.0:8080 --db store1:5432 -u postgres', 'postgres: 0.0.0.0:8080 or store1:5432 fails'],
])
  test(`the cause after "${words}" keeps no password`, () =>
    assert.equal(hideUnitSecrets(line, listOptionValues(words.split(' '))), expected));
