import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CS_ERR_TRY_AGAIN, CS_OK } from './libraries.ts';
import { stopCorosync } from './stop-corosync.ts';

/** Corosync gives these replies, and then stays busy. */
function stop(...replies: number[]) {
  const reply = () => replies.shift() ?? CS_ERR_TRY_AGAIN;
  let pauses = 0;
  const problem = stopCorosync(
    { initialize: reply, tryShutdown: reply, finalize: () => CS_OK },
    () => pauses++,
  );
  return { problem, pauses };
}

test('the connection and the stop are repeated while Corosync is busy', () => {
  assert.deepEqual(stop(CS_ERR_TRY_AGAIN, CS_OK, CS_ERR_TRY_AGAIN, CS_OK), { problem: undefined, pauses: 2 });
});

test('the repetitions have a limit, and another error has none', () => {
  assert.deepEqual(stop(CS_OK), { problem: 'cfg_try_shutdown: 6', pauses: 100 });
  assert.deepEqual(stop(2), { problem: 'cfg_initialize: 2', pauses: 0 });
});
