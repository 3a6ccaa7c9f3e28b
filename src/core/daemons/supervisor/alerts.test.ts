import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  Bench,
  createDummyAgent,
  createStart,
} from '../../../../test/support/clusters/controller-fixture.ts';
import { element } from '../../xml/element.ts';

/** Configures one alert for all events. */
function createBench(): Bench {
  const bench = new Bench();
  bench.agent = createDummyAgent(new Set());
  const kinds = ['nodes', 'fencing', 'resources', 'attributes'].map(kind => element(`select_${kind}`));
  const alert = element('alert', { id: 'a', path: '/a' }, [element('select', {}, kinds)]);
  const input = element('alerts', {}, [alert]);
  bench.request('a', { kind: 'cib', operation: 'modify', section: 'alerts', input, allowCreate: true });
  bench.run(1000);
  return bench;
}

/** The alerts that the agents of all nodes got since the last call: `RUNS_ON: NODE DETAILS`. */
const takeAlerts = (bench: Bench): string[] =>
  bench.nodes.flatMap(({ name, alerts }) =>
    alerts.splice(0).map(environment => {
      const details = ['desc', 'task', 'attribute_name', 'attribute_value']
        .map(variable => environment[`CRM_alert_${variable}`])
        .filter(value => value !== undefined);
      return `${name}: ${environment.CRM_alert_node} ${details.join(' ')}`;
    }),
  );

test('every other node sends an alert when a node leaves or joins', () => {
  const bench = createBench();
  takeAlerts(bench);
  bench.killNode('c');
  assert.deepEqual(takeAlerts(bench), []);
  bench.run(500);
  assert.deepEqual(takeAlerts(bench), ['a: c lost', 'b: c lost']);
  bench.startNode('c');
  bench.run(5000);
  const joined = takeAlerts(bench).filter(alert => !alert.includes('#feature-set'));
  assert.deepEqual(joined, ['a: c member', 'b: c member']);
});

test('the node that runs an action sends its alerts', () => {
  const bench = createBench();
  takeAlerts(bench);
  bench.startTransition(...createStart('b'));
  bench.run(5000);
  assert.deepEqual(takeAlerts(bench), ['b: b ok start', 'b: b ok monitor']);
});

test('a node whose disk is full sends an alert, and another one when the disk works again', () => {
  const bench = createBench();
  takeAlerts(bench);
  const addNode = (id: string) =>
    bench.request('a', {
      kind: 'cib',
      operation: 'create',
      section: 'nodes',
      input: element('node', { id }),
    });
  bench.node('b').disk.fail('ENOSPC');
  addNode('x');
  bench.run(8000);
  const reason = 'unable to save the CIB: ENOSPC';
  assert.deepEqual(takeAlerts(bench), ['a: b #health-cib red', 'a: b cib-problem ENOSPC', `b: b ${reason}`]);
  bench.node('b').disk.repair();
  bench.run(8000);
  assert.deepEqual(takeAlerts(bench), [
    'a: b #health-cib green',
    'a: b cib-problem ',
    'b: b able to save the CIB again',
  ]);
});

test('one node sends an alert for a changed attribute', () => {
  const bench = createBench();
  takeAlerts(bench);
  const setValue = (value: string) => {
    bench.request('c', { kind: 'attribute', operation: 'update', name: 'ping', value });
    bench.run(1000);
  };
  setValue('5');
  setValue('5');
  assert.deepEqual(takeAlerts(bench), ['a: c ping 5']);
  bench.request('b', { kind: 'attribute', operation: 'delete', name: 'ping', node: 'all' });
  bench.run(1000);
  assert.deepEqual(takeAlerts(bench), ['a: c ping ']);
});
