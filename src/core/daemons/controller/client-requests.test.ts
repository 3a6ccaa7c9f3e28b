import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Bench, createRunningBench } from '../../../testing/controller-fixture.ts';
import { attribute } from '../../xml/element.ts';

function cleanUp(selection) {
  const { bench } = createRunningBench();
  for (const operation of ['monitor_10000', 'monitor_20000', 'start_0']) {
    const name = `fail-count-r#${operation}`;
    bench.request('a', { kind: 'attribute', operation: 'update', node: 'b', name, value: '1' });
  }
  bench.run(1000);
  bench.request('a', { kind: 'controller', operation: 'refresh', failuresOnly: true, ...selection });
  bench.run(1000);
  return bench.attributes('b').flatMap(text => /^fail-count-r#(.*)=/.exec(text)?.[1] ?? []);
}

test('a cleanup of one operation leaves the fail counts of the others', () => {
  assert.deepEqual(cleanUp({ failedOperation: 'monitor', interval: 10_000 }), ['monitor_20000', 'start_0']);
  assert.deepEqual(cleanUp({ failedOperation: 'monitor' }), ['start_0']);
  assert.deepEqual(cleanUp({}), []);
});

test('a simulated failure is recorded as the exit status of an agent', () => {
  const { bench } = createRunningBench();
  bench.request('a', { kind: 'controller', operation: 'fail', resource: 'r', node: 'b' });
  bench.run(1000);
  assert.ok(bench.history('b').includes('r_last_failure_0 0:1'), bench.history('b').join());
});

test('a node without pacemakerd is a member as long as the cluster layer has it', () => {
  const bench = new Bench();
  bench.killSupervisor('b');
  bench.killNode('c');
  bench.run(1000);
  bench.request('a', { kind: 'controller', operation: 'members' });
  const states = bench.replies.at(-1).output.children.map(node => attribute(node, 'state'));
  assert.deepEqual(states, ['member', 'member', 'lost']);
});
