import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Bench } from '../../../../../test/support/clusters/controller-fixture.ts';
import { nodeName } from '../../../model/names.ts';
import { element } from '../../../xml/element.ts';

/** `LEVEL LIMIT` of each node, as the DC knows it. */
const loadsOf = (bench: Bench): string[] =>
  ['a', 'b', 'c'].map(node => {
    const report = bench.controller('a').dcState?.loads.get(nodeName(node));
    return `${report?.level} ${report?.actionLimit}`;
  });

function setOption(bench: Bench, name: string, value: string): void {
  const pair = element('nvpair', { id: `o-${name}`, name, value });
  const input = element('crm_config', {}, [element('cluster_property_set', { id: 'o' }, [pair])]);
  bench.request('b', { kind: 'cib', operation: 'modify', section: 'crm_config', input, allowCreate: true });
  bench.run(500);
}

test('each node reports its limit when it joins, and when an option changes', () => {
  const bench = new Bench();
  assert.deepEqual(loadsOf(bench), ['normal 16', 'normal 16', 'normal 16'], 'twice the processors');
  setOption(bench, 'node-action-limit', '5');
  assert.deepEqual(loadsOf(bench), ['normal 5', 'normal 5', 'normal 5']);
});

test('each node reports its load when it has changed', () => {
  const bench = new Bench();
  bench.loadAverage = 14;
  bench.run(31_000);
  assert.deepEqual(loadsOf(bench), ['high 16', 'high 16', 'high 16']);
  setOption(bench, 'load-threshold', '200%');
  bench.run(31_000);
  assert.deepEqual(loadsOf(bench), ['normal 16', 'normal 16', 'normal 16']);
});

test('PCMK_node_action_limit=0 means twice the processors, whatever the cluster option is', () => {
  const bench = new Bench();
  bench.host = { actionLimit: 0 };
  setOption(bench, 'node-action-limit', '5');
  assert.deepEqual(loadsOf(bench), ['normal 16', 'normal 16', 'normal 16']);
});
