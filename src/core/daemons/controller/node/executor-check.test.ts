import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRunningBench } from '../../../../../test/support/clusters/controller-fixture.ts';

test('a hanging executor is killed, and its successor continues the monitors', () => {
  const { bench, running } = createRunningBench();
  bench.run(60_000);
  assert.ok(bench.node('b').executor, 'an executor that answers is not killed');
  bench.node('b').execd.process.suspend();
  bench.run(31_000);
  assert.equal(bench.node('b').executor, undefined);
  assert.ok(bench.log.some(line => /^b crit: .* has not answered for 20 s/.test(line)));
  bench.startExecutor('b');
  const runs = bench.node('b').agentRuns;
  runs.length = 0;
  bench.run(2000);
  assert.ok(runs.includes('r monitor'), 'the service is probed');
  assert.ok(running.has('b'));
});

test('a pacemakerd that was stopped itself does not kill the executor', () => {
  const { bench } = createRunningBench();
  bench.node('b').execd.process.suspend();
  bench.run(15_000);
  const { pacemakerd, execd } = bench.node('b');
  pacemakerd.process.suspend();
  bench.run(300_000);
  pacemakerd.process.resume();
  execd.process.resume();
  bench.run(15_000);
  assert.ok(bench.node('b').executor);
});
