/** After a pause, a daemon handles other events before a result that was in time. They must not enforce its timeout. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRunningBench } from '../../../test/support/clusters/controller-fixture.ts';
import { openConnection } from '../../../test/support/machines/connection-fixture.ts';
import { FencerCluster } from '../../../test/support/machines/fencer-cluster.ts';
import { Random } from '../base/random.ts';
import * as controller from './controller/controller.ts';
import * as executor from './executor/executor.ts';
import * as fencer from './fencer/fencer.ts';

function expectTimeoutAfterReading(machine, state, env, timeout: RegExp): void {
  const other =
    machine === executor ? { kind: 'request', request: { kind: 'ping' } } : { kind: 'cib-storage' };
  const [waiting, effects] = machine.step(state, other, { ...env, isReading: true });
  assert.doesNotMatch(JSON.stringify(effects), timeout);
  assert.ok(machine.deadline(waiting) <= env.now, 'the tick is still due');
  assert.match(JSON.stringify(machine.step(waiting, { kind: 'tick' }, env)[1]), timeout);
}

const createEnv = (name: string, now: number) => ({
  now,
  node: { id: '2', name },
  random: new Random(1),
  host: new FencerCluster().host,
});

test('the monitor of a remote connection times out only after the reading', () => {
  const bench = openConnection();
  bench.advanceTo(60_000);
  expectTimeoutAfterReading(executor, bench.state, { now: 70_000 }, /no answer within 5 s/);
});

for (const [subject, node, holds, timeout] of [
  [
    'a fence agent',
    'n1',
    effect => effect.request?.action?.operation === 'reboot',
    /no result from the executor/,
  ],
  ['a fencing by a peer', 'n2', effect => effect.message?.body.kind === 'run-result', /no result from n1/],
]) {
  test(`${subject} times out only after the reading`, () => {
    const cluster = new FencerCluster({ nodes: ['n1', 'n2'] });
    cluster.feed('n2', { kind: 'executor-disconnected' });
    cluster.holds = holds;
    cluster.requestFencing('n2', 'n3');
    cluster.advanceTo(10_000);
    expectTimeoutAfterReading(fencer, cluster.states.get(node), createEnv(node, 200_000), timeout);
  });
}

test('the wait for a watchdog ends only after the reading, which can show that the target has returned', () => {
  const option = '<nvpair id="t" name="stonith-watchdog-timeout" value="10s"/>';
  const cluster = new FencerCluster({
    devices: [],
    cib: `<cib><configuration><crm_config><cluster_property_set id="s">${option}</cluster_property_set></crm_config></configuration><status/></cib>`,
  });
  cluster.host = { ...cluster.host, watchdogTimeout: 5000 };
  cluster.join(['n1', 'n2']);
  cluster.requestFencing('n1', 'n3');
  cluster.advanceTo(5000);

  expectTimeoutAfterReading(fencer, cluster.states.get('n1'), createEnv('n1', 20_000), /"kind":"result"/);
});

test('an executor is killed only after the reading', () => {
  const { bench } = createRunningBench();
  bench.node('b').execd.process.suspend();
  bench.run(15_000);
  const state = bench.node('b').supervisor.controller;
  expectTimeoutAfterReading(
    controller,
    state,
    createEnv('b', state.local.executorCheck.until),
    /kill-executor/,
  );
});
