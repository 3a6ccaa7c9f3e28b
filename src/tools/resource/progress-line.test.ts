import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAction } from '../../../test/support/clusters/controller-fixture.ts';
import { createProgressLine } from './progress-line.ts';

function showSteps(columns) {
  let output = '';
  const line = createProgressLine(text => (output += text), columns);
  const [probe, start] = [createAction(1, 'a', 'monitor'), createAction(2, 'b', 'start')];
  for (const actions of [[], [probe, start], [probe], [probe, probe, probe], []]) line.show(actions);
  line.clear();
  return output.split('\r\u001b[K');
}

test('a terminal gets the number of finished actions and a pending one, and is left clean', () => {
  assert.deepEqual(showSteps(80), [
    '',
    '0 of 2 actions done; waiting for start of r on b',
    '1 of 2 actions done; waiting for monitor of r on a',
    '1 of 4 actions done; waiting for monitor of r on a',
    '4 of 4 actions done',
    '',
  ]);
  assert.equal(showSteps(20)[1], '0 of 2 actions done');
});

test('without a terminal nothing is written', () => assert.deepEqual(showSteps(undefined), ['']));
