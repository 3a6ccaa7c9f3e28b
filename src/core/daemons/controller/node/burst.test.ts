import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Bench, createAction } from '../../../../../test/support/clusters/controller-fixture.ts';

function runUntilStarted(bench: Bench, node: string, agentCount: number): void {
  for (let waited = 0; bench.node(node).agentRuns.length < agentCount; waited += 1) {
    assert.ok(waited < 1000);
    bench.run(1);
  }
}

/** Probes resources on node b, until the agents have started. An agent without an exit status does not end. */
function probe(exitStatuses: Readonly<Record<string, number | undefined>>): Bench {
  const bench = new Bench();
  bench.agent = (_node, resource) => exitStatuses[resource];
  const probes = Object.keys(exitStatuses).map((id, index) => {
    const action = createAction(index + 1, 'b', 'monitor', { CRM_meta_op_target_rc: '7' });
    return { ...action, operationKey: `${id}_monitor_0`, resource: { ...action.resource, id } };
  });
  bench.ordersActions = false;
  bench.startTransition(...probes);
  runUntilStarted(bench, 'b', probes.length);
  bench.run(50);
  return bench;
}

test('results are written as soon as all operations of the burst have ended', () => {
  assert.deepEqual(probe({ x: 7, y: 7 }).history('b'), ['x_last_0 0:7', 'y_last_0 0:7']);
});

test('a slow probe delays other results until the end of the burst, and is then recorded as pending', () => {
  const bench = probe({ slow: undefined, x: 7 });
  assert.deepEqual(bench.history('b'), []);
  bench.run(250);
  assert.deepEqual(bench.history('b').sort(), ['slow_last_0 -1:193', 'x_last_0 0:7']);
});

test('a failure does not wait for the burst', () => {
  assert.ok(probe({ slow: undefined, x: 1 }).history('b').includes('x_last_failure_0 0:1'));
});

test('the restart of a node that had joined the DC delays no start', () => {
  const bench = new Bench();
  bench.killSupervisor('c');
  bench.run(1000);
  bench.startTransition(createAction(1, 'b', 'start'));
  bench.run(1000);
  assert.ok(bench.node('b').agentRuns.includes('r start'));
});
