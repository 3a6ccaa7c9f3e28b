import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tabulate } from '../../../test/support/data/tabulate.ts';
import { EMPTY_OPTION_TABLE, findExecutorOptions } from '../model/executor-options.ts';
import { parseXml } from '../xml/parse.ts';
import { readOptionTable } from './executor-option-table.ts';

const meta = (values, rule = '') =>
  `<meta_attributes>${rule}${Object.entries(values)
    .map(([name, value]) => `<nvpair name="${name}" value="${value}"/>`)
    .join('')}</meta_attributes>`;
const primitive = (id, content = '') =>
  `<primitive id="${id}" class="ocf" provider="heartbeat" type="Dummy">${content}</primitive>`;

function read(resources, defaults = '') {
  const { root } = parseXml(
    `<cib><configuration><resources>${resources}</resources><rsc_defaults>${defaults}</rsc_defaults></configuration></cib>`,
  );
  return readOptionTable(root, { now: Date.UTC(2030, 0, 1) });
}

const EARLY = meta({ 'early-monitor': 'true' });

test('a configuration without the options, or with invalid values, has the empty table', () => {
  assert.equal(read(primitive('web')).table, EMPTY_OPTION_TABLE);
  const invalid = meta({ 'early-monitor': 'soon', 'monitor-retries': '-1', 'stop-escalation': 'true' });
  assert.equal(read(primitive('web', invalid)).table, EMPTY_OPTION_TABLE);
});

test('a primitive overrides its template, that its parents, and those the defaults', () => {
  const retries = count => meta({ 'monitor-retries': count });
  const { table } = read(
    `<template id="t" class="lsb" type="x">${retries(2)}</template>
    <clone id="c">${retries(3)}<group id="g">
      <primitive id="a" template="t">${retries(1)}</primitive><primitive id="b" template="t"/>${primitive('d')}
    </group></clone>${primitive('e')}${primitive('f', retries(0))}${primitive('h', retries(99))}`,
    retries(4),
  );
  const counts = tabulate(
    ['a', 'b', 'd:1', 'e', 'f', 'h', 'deleted', 'constructor'],
    id => findExecutorOptions(table, id).monitorRetries,
  );
  assert.deepEqual(counts, {
    a: 1,
    b: 2,
    'd:1': 3,
    e: 4,
    f: undefined,
    h: 10,
    deleted: undefined,
    constructor: undefined,
  });
});

test('an unmanaged resource, and one in maintenance, has no early monitor', () => {
  const resources = `<group id="g">${meta({ 'is-managed': 'false' })}${primitive('a')}</group>${primitive('b', meta({ maintenance: 'true' }))}${primitive('c')}`;
  assert.deepEqual(read(resources, EARLY).table, {
    a: { isUnmanaged: true },
    b: { isUnmanaged: true },
    c: { monitorsEarly: true },
  });
});

test('the containers of a bundle have its options, a primitive with a similar name has not', () => {
  const { table } = read(
    `<bundle id="web">${EARLY}${primitive('inner')}</bundle>${primitive('web-ip-other')}`,
  );
  const values = tabulate(
    ['web-podman-0', 'inner', 'web-ip-other'],
    id => findExecutorOptions(table, id).monitorsEarly,
  );
  assert.deepEqual(values, { 'web-podman-0': true, inner: true, 'web-ip-other': undefined });
});

test('rules select agents and times', () => {
  const rule =
    '<rule id="r"><rsc_expression id="e" class="systemd"/><date_expression id="d" operation="lt" end="2031-01-01"/></rule>';
  const { table, nextChange } = read(
    `${primitive('a')}<primitive id="b" class="systemd" type="x"/>`,
    meta({ 'stop-escalation': 'Kill' }, rule),
  );
  assert.deepEqual(table, { b: { killsService: true } });
  assert.equal(nextChange, Date.UTC(2031, 0, 1));
});

test('the check is not inherited, a wrong value is ignored, and an unmanaged resource is not restarted', () => {
  const checkUrl = 'http://127.0.0.1/';
  const check = (restart = '20s') => meta({ 'check-url': checkUrl, 'check-restart': restart });
  const { table } = read(
    `<group id="g">${check()}${primitive('member')}${primitive('own', meta({ 'check-url': checkUrl }))}</group>
    <group id="h">${meta({ 'is-managed': 'false' })}${primitive('unmanaged', check())}</group>
    ${primitive('web', check())}${primitive('cut', check('1.5min'))}${primitive('wrong', meta({ 'check-url': 'x' }))}`,
    check(),
  );
  assert.deepEqual(table, {
    own: { checkUrl },
    unmanaged: { checkUrl, isUnmanaged: true },
    web: { checkUrl, restartAfterMs: 20_000 },
    cut: { checkUrl },
  });
});

test('the other options of the check count only beside a URL', () => {
  const others = { 'check-timeout': '1s', 'check-address': '10.0.0.5', 'check-attribute': 'serves' };
  const checkUrl = 'http://shop.example/';
  const { table } = read(
    `${primitive('web', meta({ 'check-url': checkUrl, ...others }))}${primitive('bare', meta(others))}`,
  );
  assert.deepEqual(table, {
    web: { checkUrl, checkTimeoutMs: 1000, checkAddress: '10.0.0.5', checkAttribute: 'serves' },
  });
});

test('of the members of a group, only an address gets reset-connections', () => {
  const address = '<primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2"/>';
  const { table } = read(
    `<group id="g">${meta({ 'reset-connections': 'true' })}${address}${primitive('web')}</group>`,
  );
  assert.deepEqual(table, { ip: { verifiesStop: true, resetsConnections: true } });
});

test('an address has verify-stop, unless it sets or inherits false', () => {
  const address = (id, content = '', type = 'IPaddr2') => primitive(id, content).replace('Dummy', type);
  const off = meta({ 'verify-stop': 'false' });
  const on = { verifiesStop: true };

  assert.deepEqual(
    read(address('v4') + address('v6', '', 'IPv6addr') + address('source', '', 'IPsrcaddr')).table,
    { v4: on, v6: on },
  );
  const template =
    '<template id="t" class="ocf" provider="heartbeat" type="IPaddr"/><primitive id="a" template="t"/>';
  assert.deepEqual(read(template).table, { a: on });

  assert.equal(read(address('own', off)).table, EMPTY_OPTION_TABLE);
  assert.equal(read(address('inherited'), off).table, EMPTY_OPTION_TABLE);
});

const ofType = (type, content = '') => primitive(type, content).replace('Dummy', type);

test('a file system and a database have verify-stop, unless they set or inherit false', () => {
  assert.deepEqual(read(ofType('mysql') + ofType('Filesystem') + ofType('apache')).table, {
    mysql: { verifiesStop: true },
    Filesystem: { verifiesStop: true, watchesWrites: true },
  });
  assert.deepEqual(read(ofType('redis') + ofType('Filesystem'), meta({ 'verify-stop': 'false' })).table, {
    redis: {},
    Filesystem: { watchesWrites: true },
  });
});

test('any value of verify-writes replaces its default', () => {
  const readOptions = value => read(ofType('Filesystem', meta({ 'verify-writes': value }))).table.Filesystem;
  assert.deepEqual(readOptions('true'), { verifiesStop: true, verifiesWrites: true });
  assert.deepEqual(readOptions('false'), { verifiesStop: true });
});

test('the table marks the unmanaged resources, also when the last file system is removed', () => {
  const repair = primitive('repair', meta({ maintenance: 'true' }));
  assert.deepEqual(read(repair + ofType('Filesystem')).table.repair, { isUnmanaged: true });
  assert.deepEqual(read(repair).table.repair, { isUnmanaged: true });
});

test('a database with verify-stop=false has an entry, so that it does not count as removed', () =>
  assert.deepEqual(read(ofType('mysql', meta({ 'verify-stop': 'false' }))).table, { mysql: {} }));
