import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readExecutorOptions } from './executor-options.ts';

test('no option lets the executor end the timer that the stop of a gate leaves', () => {
  const meta = new Map([
    ['verify-stop', 'true'],
    ['stop-escalation', 'kill'],
  ]);
  const read = type => readExecutorOptions(meta, { agent: { standard: 'ocf', provider: 'pacemaker', type } });

  assert.partialDeepStrictEqual(read('Dummy'), { verifiesStop: true, killsService: true });
  assert.equal(read('gate').verifiesStop, undefined);
  assert.equal(read('gate').killsService, undefined);
});
