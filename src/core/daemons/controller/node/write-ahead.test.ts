import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  Bench,
  createAction,
  createRunningBench,
} from '../../../../../test/support/clusters/controller-fixture.ts';
import { nodeId, nodeName, resourceId } from '../../../model/names.ts';
import { FEATURE_SET } from '../../../model/version.ts';
import { attribute } from '../../../xml/element.ts';

function receive(bench: Bench, from: string, body) {
  bench.stepSupervisor(bench.node('b'), {
    kind: 'message',
    from: nodeName(from),
    message: { to: 'controller', body },
  });
}

/** Node b receives an order of its DC. No other message is delivered. */
function order(bench: Bench, operation: string, parameters = {}, transition = 1) {
  const { attributes, ...action } = createAction(1, 'b', operation);
  const node = { name: nodeName('b'), id: nodeId('2') };
  const order = {
    ...action,
    node,
    transitionKey: `1:${transition}:0:${operation}`,
    attributes: { ...Object.fromEntries(attributes), ...parameters },
  };
  receive(bench, 'a', { kind: 'lrm_invoke', order });
}

const listRuns = (bench: Bench, operation: string) =>
  bench.node('b').agentRuns.filter(run => run === `r ${operation}`);

test('a start or promotion runs only after another node has its pending record', () => {
  for (const operation of ['start', 'promote']) {
    const bench = new Bench();
    const seen: string[][] = [];
    bench.agent = (_node, _resource, action) =>
      void (action === operation && seen.push(bench.history('b', 'a')));
    bench.startTransition(createAction(1, 'b', operation));
    bench.run(2000);
    assert.deepEqual(seen, [['r_last_0 -1:193']]);
  }
});

test('a start is recorded when the running stop has ended', () => {
  const bench = new Bench();
  bench.agent = () => undefined;
  order(bench, 'stop');
  order(bench, 'start');
  bench.run(1000);
  assert.deepEqual(
    bench.entries('b').map(entry => attribute(entry, 'operation')),
    ['stop'],
  );
  bench.stepExecutor(bench.node('b'), { kind: 'exited', effect: 1, status: 0, stdout: '', stderr: '' });
  bench.run(1000);
  assert.deepEqual(
    bench.entries('b').map(entry => attribute(entry, 'operation')),
    ['start'],
  );
  assert.equal(listRuns(bench, 'start').length, 1);
});

test('a start does not run if its record was deleted before the confirmation', () => {
  const bench = new Bench();
  order(bench, 'start');
  receive(bench, 'a', { kind: 'lrm_delete', resource: resourceId('r') });
  bench.run(2000);
  assert.deepEqual(listRuns(bench, 'start'), []);
  assert.deepEqual(bench.history('b'), []);
});

test('the end of the DC withdraws the record of a promotion, and restores that of the start', () => {
  const { bench } = createRunningBench();
  const entries = bench.entries('b');
  order(bench, 'promote');
  receive(bench, 'c', { kind: 'vote', round: 9, featureSet: FEATURE_SET, uptime: 0 });
  bench.run(2000);
  assert.deepEqual([listRuns(bench, 'promote'), bench.entries('b')], [[], entries]);
});

test('the loss of the quorum withdraws a start that is not confirmed', () => {
  const bench = new Bench();
  order(bench, 'start');
  const members = bench.nodes.map(({ id, name }) => ({ id, name }));
  const peers = members.map(({ name }) => name);
  const configuredNodes = peers.map(name => ({ name, votes: 1 }));
  for (const node of bench.nodes)
    bench.stepSupervisor(node, { kind: 'membership', members, peers, quorate: false, configuredNodes });
  bench.run(2000);
  assert.deepEqual(listRuns(bench, 'start'), []);
  assert.deepEqual(bench.history('b'), []);
});
