import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createTestSession } from '../../../test/support/hosts/test-session.ts';
import { withConfigurationLock } from './configuration-lock.ts';

const STATUS_BUSY = 75;

/** Each of the other commands keeps the lock for the same time. */
async function changeAfter(owners: readonly string[], minutes: number) {
  let now = 0;
  const clock = {
    elapsedMs: () => now,
    sleep: async () => {
      now += 60_000;
    },
  };
  const { session, takeOutput, takeErrors } = createTestSession(
    async () => {
      const owner = owners[Math.floor(now / 60_000 / minutes)];
      return { status: owner === undefined ? 0 : STATUS_BUSY, output: owner ?? '', errors: '' };
    },
    { clock },
  );
  const isChanged = await withConfigurationLock(session, [{ name: 'node1' }], async () => true);
  return { isChanged, text: takeOutput() + takeErrors() };
}

test('each command of a queue for the lock gets its own time limit', async () => {
  const { isChanged, text } = await changeAfter(['node2 x', 'node3 y'], 10);
  assert.ok(isChanged, text);
  assert.deepEqual(text.match(/a command on \w+/g), ['a command on node2', 'a command on node3']);
});

test('nothing is changed if one command keeps the lock beyond the time limit', async () => {
  const { isChanged, text } = await changeAfter(['node2 x'], 20);
  assert.ok(!isChanged);
  assert.match(text, /time limit has passed during the wait for a command on node2/);
});
