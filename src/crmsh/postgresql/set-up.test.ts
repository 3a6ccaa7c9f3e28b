import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AUDIT, DatabaseHosts, NODES } from '../../../test/support/hosts/database-hosts.ts';

const SET_UP = 'script run postgresql ip=192.0.2.9 primary=a replace=b';
const UNIT = { name: 'db.service', isOwn: true, isEnabled: true, dependents: [] };

test('the first run warns of unlogged tables, admits addresses for names, and accepts the copies that it keeps', async () => {
  const hosts = new DatabaseHosts({ text: NODES });
  hosts.copies.a.audit = { ...AUDIT, starters: [UNIT], unloggedTables: ['baskets'] };
  const { status, output, errors } = await hosts.crm(SET_UP, { force: false });
  assert.equal(status, 0, errors);
  assert.match(output, /a: disable db.service/);
  assert.match(errors, /unlogged tables: baskets/);
  assert.equal(
    hosts.changes.slice(2).join(', '),
    'c: admit 192.0.2.1,192.0.2.2,192.0.2.3, a: take over, a: seek timeline, a: accept, b: take over, b: give up data, c: take over, c: accept',
  );
});

for (const [title, node, change, reason] of [
  [
    'an unknown unit starts the data',
    'b',
    { audit: { ...AUDIT, starters: [{ ...UNIT, isOwn: false }] } },
    /b: db.service starts/,
  ],
  ['a copy would have no settings', 'b', { hasSeparateSettings: false }, /b: no postgresql.conf/],
  ['a restore is unfinished', 'a', { needsRecovery: true }, /a is in the recovery/],
] as const)
  test(`the first run changes nothing if ${title}`, async () => {
    const hosts = new DatabaseHosts({ text: NODES });
    hosts.copies.a.hasSeparateSettings = true;
    Object.assign(hosts.copies[node], change);
    assert.match((await hosts.crm(SET_UP)).errors, reason);
    assert.deepEqual(hosts.changes, []);
  });

const MANUAL = { isManual: true };

for (const [line, copies, errors, changes] of [
  ['postgresql replace=b keep=false', {}, /^$/, 'b: delete data'],
  ['postgresql replace=b keep=flase', {}, /true or false/, ''],
  ['postgresql keep=false', {}, /needs the nodes/, ''],
  ['postgresql replace=c keep=false', { c: { format: undefined } }, /upgrade it/, ''],
  ['postgresql replace=b', { b: MANUAL }, /^$/, 'a: seek timeline, c: seek timeline, b: give up data'],
  ['postgresql replace=b --plan', { b: MANUAL }, /^$/, ''],
  ['postgresql replace=c', { b: MANUAL }, /has no primary/, ''],
  ['postgresql replace=a keep=false', { a: MANUAL }, /needs a running primary/, ''],
  ['postgresql replace=a', { a: MANUAL, b: { hasData: false } }, /no other online node/, ''],
  ['postgresql-takeover primary=a', { b: MANUAL }, /b has data that were restored/, ''],
  [
    'postgresql-takeover primary=c',
    { c: { ...MANUAL, role: 'stopped', needsRecovery: true } },
    /step=finish/,
    '',
  ],
  [
    'postgresql-takeover primary=b replace=a',
    { b: { ...MANUAL, audit: { ...AUDIT, cannotReadArchive: true } } },
    /^WARNING: b has no restore_command.*\n$/,
    'b: seek timeline, record, a: give up data, b: accept',
  ],
] as const)
  test(`the changes of "${line}"`, async () => {
    const hosts = new DatabaseHosts();
    for (const [name, change] of Object.entries(copies)) Object.assign(hosts.copies[name], change);
    hosts.settle();
    assert.match((await hosts.crm(`script run ${line}`)).errors, errors);
    assert.equal(hosts.changes.filter(change => !change.includes('admit')).join(', '), changes);
  });
