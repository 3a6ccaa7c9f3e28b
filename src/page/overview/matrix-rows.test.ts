import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ResourceRow } from '../../core/health/rows.ts';
import { listVisibleRows } from './matrix-rows.ts';

const row = (id: string, parent: string | null, changes: Partial<ResourceRow> = {}): ResourceRow => ({
  id,
  parent,
  kind: 'primitive',
  agent: 'ocf:heartbeat:Dummy',
  state: 'running',
  remark: '',
  cells: { n1: 'running' },
  ...changes,
});

const RESOURCES = [
  row('site', null, { kind: 'group', agent: '' }),
  row('disk', 'site'),
  row('web', 'site', { state: 'failed', remark: 'not running', cells: {} }),
  row('copies', null, { kind: 'clone', agent: '' }),
  row('db', 'copies', { tags: ['shop'] }),
];

const list = (selection: { notWell?: boolean; find?: string }, toggled: readonly string[] = []) =>
  listVisibleRows(RESOURCES, { notWell: false, find: '', ...selection }, new Set(toggled)).map(
    ({ resource, depth }) => `${'-'.repeat(depth)}${resource.id}`,
  );

test('groups are open and clones are closed, until the user changes that', () => {
  assert.deepEqual(list({}), ['site', '-disk', '-web', 'copies']);
  assert.deepEqual(list({}, ['site', 'copies']), ['site', 'copies', '-db']);
});

test('a search also shows the groups around each match', () => {
  assert.deepEqual(list({ find: 'db' }), ['copies', '-db']);
  assert.deepEqual(list({ find: 'shop' }), ['copies', '-db']);
  assert.deepEqual(list({ find: 'not running' }), ['site', '-web']);
  assert.deepEqual(list({ notWell: true }), ['site', '-web']);
  assert.deepEqual(list({ find: 'nothing' }), []);
});

const listIds = (resources: readonly ResourceRow[], find = '') =>
  listVisibleRows(resources, { notWell: false, find }, new Set()).map(({ resource }) => resource.id);

test('a search finds an address, and a unit with or without its suffix', () => {
  const resources = [
    row('a', null, { agent: 'ocf:heartbeat:IPaddr2', address: '192.0.2.9' }),
    row('b', null, { agent: 'systemd:shop' }),
    row('c', null, { agent: 'service:mail.service' }),
  ];
  assert.deepEqual(listIds(resources, '192.0.2.9'), ['a']);
  assert.deepEqual(listIds(resources, 'shop'), ['b']);
  assert.deepEqual(listIds(resources, 'shop.service'), ['b']);
  assert.deepEqual(listIds(resources, 'mail.service'), ['c']);
});

test('services stand before fence devices, also before a group of devices', () => {
  const device = { agent: 'stonith:fence_ipmilan' };
  const resources = [
    row('power', null, device),
    row('plugs', null, { kind: 'group', agent: '' }),
    row('plug', 'plugs', device),
    ...RESOURCES,
  ];
  assert.deepEqual(listIds(resources), ['site', 'disk', 'web', 'copies', 'power', 'plugs', 'plug']);
});
