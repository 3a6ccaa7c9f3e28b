import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAction, createRunningBench } from '../../../../testing/controller-fixture.ts';
import { milliseconds } from '../../../base/time.ts';
import { FEATURE_SET } from '../../../model/version.ts';
import { beginTransition } from '../../../transition/active-transition.ts';
import { findDelayedActions } from './unplanned-stops.ts';

const start = createAction(1, 'c', 'start');
const otherStart = { ...start, operationKey: 'other_start_0', resource: { ...start.resource, id: 'other' } };

function createStoppingBench() {
  const { bench } = createRunningBench();
  bench.agent = (_node, _resource, operation) => (operation === 'stop' ? undefined : 0);
  bench.startTransition(createAction(1, 'b', 'stop', { CRM_meta_timeout: '600000' }));
  bench.run(1000);
  return bench;
}

test('a running stop is unplanned unless the transition stops the resource on that node', () => {
  const state = createStoppingBench().controller('a');
  const findAwaited = (...actions) => {
    const synapses = [otherStart, ...actions].map(action => ({ actions: [action], inputs: [] }));
    return findDelayedActions(state, beginTransition({ id: 1, settings: {}, synapses })).get(otherStart.id)
      ?.operationKey;
  };
  assert.equal(findAwaited(), 'r_stop_0');
  assert.equal(findAwaited(createAction(2, 'c', 'stop')), 'r_stop_0');
  assert.equal(findAwaited(createAction(2, 'b', 'stop')), undefined);
});

test('the unfencing of a node waits for its running operation', () => {
  const state = createStoppingBench().controller('a');
  const findAwaited = (name: string) => {
    const attributes = [['CRM_meta_stonith_action', 'on']];
    const action = { kind: 'crm_event', id: 1, operation: 'stonith', node: { name }, attributes };
    const transition = beginTransition({
      id: 1,
      settings: {},
      synapses: [{ actions: [action], inputs: [] }],
    });
    return findDelayedActions(state, transition).get(1)?.operationKey;
  };
  assert.deepEqual([findAwaited('b'), findAwaited('c')], ['r_stop_0', undefined]);
});

test('a new DC starts no resource during a stop that the previous DC has ordered', () => {
  const bench = createStoppingBench();
  const vote = { kind: 'vote', round: 9, featureSet: FEATURE_SET, uptime: milliseconds(0) } as const;
  bench.stepSupervisor(bench.node('a'), {
    kind: 'message',
    from: bench.node('c').name,
    message: { to: 'controller', body: vote },
  });
  bench.run(1000);
  bench.startTransition(otherStart);
  bench.run(1000);
  assert.ok(bench.log.some(line => line.includes('dependent actions wait for the stop of r on b')));
  assert.ok(!bench.node('c').agentRuns.includes('other start'));
});
