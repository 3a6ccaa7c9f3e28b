import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAction } from '../../../../test/support/machines/executor-fixture.ts';
import { CheckBench, repeat } from '../../../../test/support/machines/url-check-fixture.ts';
import { OCF } from '../../model/operation-status.ts';
import { FOLLOWED_CHECK } from '../../model/url-check.ts';

/** Each outcome of `play` takes 10 s, which is also the timeout. */
const LATE_ANSWER = ['overdue', 'overdue', 'overdue', 'serves'] as const;

function runOnAddress(bench: CheckBench, operation: string, parameters = {}): void {
  const call = operation === 'start' ? 10 : 11;
  bench.request({ kind: 'execute', action: createAction(call, operation, { resource: 'ip', parameters }) });
  bench.endAgent(OCF.ok);
}

/** `web` serves, and the address has just started beside it. */
function arrive(parameters: object = { [FOLLOWED_CHECK]: 'serves' }): CheckBench {
  const bench = new CheckBench({ checkAttribute: 'serves' });
  bench.play('serves', 'serves');
  runOnAddress(bench, 'start', parameters);
  return bench;
}

const serves = (bench: CheckBench) => bench.state.verdicts.get('web')?.serves;

test('timeouts soon after an arrival keep the yes for five minutes, and no longer', () => {
  const bench = arrive();
  while (bench.now < 300_000) {
    bench.play(...LATE_ANSWER);
    assert.equal(serves(bench), true, `after ${bench.now} ms`);
  }
  assert.equal(bench.state.checks.get('web')?.note?.state, 'not-serving');

  bench.play(...LATE_ANSWER, ...repeat('overdue', 3));
  assert.equal(serves(bench), false);
});

const NO_OVERLOADS: Readonly<Record<string, () => CheckBench>> = {
  'after a start without the mark': () => arrive({}),
  'after an arrival for another attribute': () => arrive({ [FOLLOWED_CHECK]: 'other' }),
  'more than 30 s after an arrival': () => {
    const bench = arrive();
    bench.play(...repeat('serves', 3));
    return bench;
  },
  'after the address has left an overloaded node': () => {
    const bench = arrive();
    bench.play(...LATE_ANSWER);
    runOnAddress(bench, 'stop');
    return bench;
  },
};

for (const [situation, create] of Object.entries(NO_OVERLOADS))
  test(`three timeouts give a no ${situation}`, () => {
    const bench = create();
    bench.play(...repeat('overdue', 3));
    assert.equal(serves(bench), false);
  });

for (const [name, outcomes] of [
  ['errors', ['error']],
  ['late errors', ['overdue', 'error']],
  ['refusals', ['silent']],
] as const)
  test(`three ${name} give a no during an overload`, () => {
    const bench = arrive();
    bench.play(...LATE_ANSWER, ...outcomes, ...outcomes);
    assert.equal(serves(bench), true);
    bench.play(...outcomes);
    assert.equal(serves(bench), false);
  });

test('60 s without any answer give a no during an overload', () => {
  const bench = arrive();
  bench.play(...LATE_ANSWER);
  assert.equal(bench.state.checks.get('web')?.request?.waitMs, 60_000);

  bench.play(...repeat('overdue', 5));
  assert.equal(serves(bench), true);
  bench.play('overdue');
  assert.equal(serves(bench), false);
});

test('the note is unsteady until 30 s after the arrival, and after the last timeout of an overload', () => {
  const bench = arrive();
  const isUnsteady = () => bench.state.checks.get('web')?.note?.isUnsteady === true;
  assert.ok(isUnsteady());

  bench.play(...LATE_ANSWER, 'serves');
  assert.ok(isUnsteady());
  bench.play('serves');
  assert.ok(!isUnsteady());
});
