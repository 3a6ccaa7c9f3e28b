import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../../base/time.ts';
import { element } from '../../xml/element.ts';
import { DEFAULT_OPTIONS, readOptions } from './options.ts';

function read(values) {
  const pairs = Object.entries(values).map(([name, value]) => element('nvpair', { id: name, name, value }));
  const section = element('crm_config', {}, [element('cluster_property_set', { id: 'options' }, pairs)]);
  return readOptions(element('cib', {}, [element('configuration', {}, [section])]), { now: instant(0) });
}

test('a limit of 0 for the election, the join or the shutdown counts as its default', () => {
  assert.deepEqual(
    read({ 'election-timeout': '0', 'join-integration-timeout': '0s', 'shutdown-escalation': '0' }),
    DEFAULT_OPTIONS,
  );
});

test('fencing-max-attempts can be INFINITY', () => {
  assert.equal(read({ 'stonith-max-attempts': 'INFINITY' }).maxFencingAttempts, 1_000_000);
  assert.equal(read({ 'fencing-max-attempts': '3' }).maxFencingAttempts, 3);
});
