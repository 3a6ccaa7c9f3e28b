import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAction, ExecutorBench } from '../../../../test/support/machines/executor-fixture.ts';
import { OCF } from '../../model/operation-status.ts';
import { formatRestLine } from '../../model/rest-line.ts';
import * as executor from './executor.ts';

const POSTGRESQL = { standard: 'ocf', provider: 'pacemaker', type: 'PostgreSQL' };
const AT_REST = `${formatRestLine([70, 71])}\n`;

/** The first monitor has ended at the time 0. */
function setUp({
  agent = POSTGRESQL,
  interval = 10_000,
  status = OCF.runningPromoted,
  stdout = AT_REST,
  options = { web: { monitorsEarly: true } },
} = {}) {
  const bench = new ExecutorBench();
  bench.request({ kind: 'set-options', options });
  bench.request({ kind: 'execute', action: createAction(1, 'monitor', { agent, interval }) });
  bench.feed({ kind: 'exited', effect: 1, status, stdout, stderr: '' });
  return bench;
}

for (const [title, situation, expected] of [
  ['a copy at rest', {}, 10_000],
  ['a primary with work', { stdout: '' }, 2000],
  ['a standby with work', { stdout: '', status: OCF.ok }, 3000],
  ['a copy that has failed', { status: OCF.notRunning }, 3000],
  ['a copy at rest without early-monitor', { options: {} }, 2000],
  ['a copy with work and a shorter interval', { stdout: '', interval: 500 }, 500],
  ['another agent', { stdout: '', agent: { ...POSTGRESQL, type: 'Redis' } }, 10_000],
] as const)
  test(`the next monitor of ${title} comes after ${expected} ms`, () => {
    assert.equal(executor.deadline(setUp(situation).state), expected);
  });

test('the host watches the processes that a monitor at rest has named', () => {
  assert.ok(setUp().takeLog().includes('watch web 70 71'));
});

test('a notification ends the rest', () => {
  const bench = setUp();
  bench.advanceTo(1000);
  bench.request({ kind: 'execute', action: createAction(2, 'notify', { agent: POSTGRESQL }) });
  bench.exit(2, OCF.ok);
  assert.equal(executor.deadline(bench.state), 3000);
});

test('the end of early-monitor ends the rest', () => {
  const bench = setUp();
  bench.request({ kind: 'set-options', options: {} });
  assert.equal(executor.deadline(bench.state), 2000);
});

test('new options do not make the host watch the processes of an earlier monitor', () => {
  const bench = setUp();
  bench.takeLog();
  bench.request({ kind: 'set-options', options: { web: { monitorsEarly: true }, other: {} } });
  assert.deepEqual(bench.takeLog(), ['watch web']);
});

test('a hint beyond the limit of early monitors still ends the rest', () => {
  const bench = setUp();
  const hint = () => bench.feed({ kind: 'hint', resource: 'web', reason: 'a sender has ended' });
  for (const effect of [2, 3, 4]) {
    hint();
    bench.feed({ kind: 'exited', effect, status: OCF.runningPromoted, stdout: AT_REST, stderr: '' });
  }
  hint();
  assert.equal(executor.deadline(bench.state), 2000);
});
