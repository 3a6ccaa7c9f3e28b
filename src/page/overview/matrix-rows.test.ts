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
