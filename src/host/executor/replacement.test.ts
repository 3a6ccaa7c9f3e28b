import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { describe, type TestContext, test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { createAction } from '../../../test/support/machines/executor-fixture.ts';
import type { ExecutorListing } from '../../core/messages/executor.ts';
import { readProcess, sendSignal } from '../../system/process-table.ts';
import { ExecutorReplacement } from './replacement.ts';

const IDLE: ExecutorListing = {
  kind: 'listed',
  stopped: [],
  connections: [],
  running: [],
  recurring: [],
  unacknowledged: [],
  known: [],
  begun: [],
};

/** A process in the place of the executor, with an agent that has the argument `action` and runs until it is killed. */
async function startExecutor(context: TestContext, action: string) {
  const script = `setsid sh -c 'echo $$; sleep 60; true' agent ${action} & wait; read line`;
  const process = spawn('sh', ['-c', script], { stdio: ['pipe', 'pipe', 'ignore'] });
  const pid = process.pid as number;
  const agent = Number(String((await once(process.stdout, 'data'))[0]));
  const state = { listing: IDLE, messages: 0, listings: 0, isKilled: false, onListing: () => {} };
  const replacement = new ExecutorReplacement({
    pid,
    countMessages: () => state.messages,
    list: async () => {
      state.listings += 1;
      state.onListing();
      return state.listing;
    },
    killed: () => {
      state.isKilled = true;
    },
    staysBusy: () => assert.fail(),
  });
  const endAgent = () => void sendSignal(-agent, 'SIGKILL');
  context.after(() => {
    replacement.cancel();
    endAgent();
    process.kill('SIGKILL');
  });
  const until = async (condition: () => boolean) => {
    while (!condition()) await wait(5);
  };
  return {
    state,
    replacement,
    endAgent,
    until,
    exit: once(process, 'exit'),
    isPaused: () => readProcess(pid)?.state === 'stopped',
    /** Resolves when a whole attempt has failed. */
    nextAttempt: () => until(() => state.listings >= 2 || state.isKilled),
  };
}

describe('the replacement of an executor', { concurrency: true, timeout: 60_000 }, () => {
  for (const action of ['monitor', '']) {
    test(`waits for the end of ${action === '' ? 'an alert agent' : 'a monitor'}`, async context => {
      const executor = await startExecutor(context, action);
      void executor.replacement.run();
      await executor.nextAttempt();
      assert.equal(executor.state.isKilled, false);
      executor.endAgent();
      assert.deepEqual(await executor.exit, [null, 'SIGKILL']);
      assert.equal(executor.state.isKilled, true);
    });
  }

  test('waits for an action without a process, such as a job of systemd', async context => {
    const executor = await startExecutor(context, 'monitor');
    executor.endAgent();
    executor.state.listing = { ...IDLE, running: [createAction(1, 'start')] };
    void executor.replacement.run();
    await executor.nextAttempt();
    assert.equal(executor.state.isKilled, false);
  });

  test('starts again if a message follows the listing', async context => {
    const executor = await startExecutor(context, 'monitor');
    executor.endAgent();
    executor.state.onListing = () => void setImmediate(() => (executor.state.messages += 1));
    void executor.replacement.run();
    await executor.nextAttempt();
    assert.equal(executor.state.isKilled, false);
  });

  test('does not leave the executor paused when it is cancelled', async context => {
    const executor = await startExecutor(context, 'monitor');
    void executor.replacement.run();
    await executor.until(executor.isPaused);
    executor.replacement.cancel();
    assert.equal(executor.isPaused(), false);
  });
});
