import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAction, ExecutorBench } from '../../../../test/support/machines/executor-fixture.ts';

const INTERVAL = 20_000;
const RECURRING = { interval: INTERVAL };

function setUp(operation, { parameters = {}, options = { verifiesWrites: true }, ...properties } = {}) {
  const bench = new ExecutorBench();
  bench.request({ kind: 'set-options', options: { web: options } });
  const action = createAction(1, operation, {
    parameters: { directory: '/srv', ...parameters },
    ...properties,
  });
  bench.request({ kind: 'execute', action });

  /** Lets the agent succeed, and returns the results. */
  const finish = (writeFault, tookWrites) => {
    bench.takeLog();
    bench.feed({
      kind: 'exited',
      effect: bench.lastSpawn.effect,
      status: 0,
      stdout: '',
      stderr: '',
      writeFault,
      tookWrites,
    });
    const results = bench.takeLog();
    bench.advanceTo(bench.now + INTERVAL);
    return results;
  };
  return { isTested: bench.lastSpawn.testsWrites !== undefined, finish };
}

test('a test follows the start and the recurring monitor, but no probe or stop', () => {
  assert.ok(setUp('start').isTested);
  assert.ok(setUp('monitor', RECURRING).isTested);
  assert.ok(!setUp('monitor').isTested);
  assert.ok(!setUp('stop').isTested);
  assert.ok(!setUp('start', { options: {} }).isTested);
});

test('the daemon of a remote node knows a recurring monitor by its parameter', () => {
  assert.ok(setUp('monitor', { parameters: { CRM_meta_interval: '20000' } }).isTested);
});

test('a mount that the configuration makes read-only has no test', () => {
  const isTested = parameters => setUp('start', { parameters }).isTested;
  assert.ok(!isTested({ options: 'noatime,ro' }));
  assert.ok(!isTested({ fstype: 'squashfs' }));
  assert.ok(isTested({ options: 'errors=remount-ro' }));
  assert.ok(isTested({ options: 'ro,rw' }));
});

test('EROFS and EIO fail the action', () => {
  assert.deepEqual(setUp('start').finish('EROFS'), [
    'result 1 start 0/1 /srv takes no writes (verify-writes): Read-only file system',
  ]);
  assert.deepEqual(setUp('monitor', RECURRING).finish('EIO'), [
    'result 1 monitor 0/1 /srv takes no writes (verify-writes): Input/output error',
  ]);
});

test('another fault is no failure, and each change of it is reported once', () => {
  const { finish } = setUp('monitor', RECURRING);
  assert.deepEqual(finish(undefined), ['result 1 monitor 0/0']);
  assert.deepEqual(finish('ENOSPC'), ['result 1 monitor 0/0 the test of verify-writes gets ENOSPC']);
  assert.deepEqual(finish('ENOSPC'), []);
  assert.deepEqual(finish('no answer'), ['result 1 monitor 0/0 the test of verify-writes gets no answer']);
  assert.deepEqual(finish(undefined), ['result 1 monitor 0/0']);
});

test('without a setting, only a mount that has taken writes fails', () => {
  const options = { watchesWrites: true };
  assert.deepEqual(setUp('monitor', { ...RECURRING, options }).finish('EROFS', true), [
    'result 1 monitor 0/1 /srv takes no writes (verify-writes): Read-only file system',
  ]);
  assert.deepEqual(setUp('start', { options }).finish('EROFS'), [
    'result 1 start 0/0 the test of verify-writes gets EROFS',
  ]);
});

test('without a setting, a read-only bind mount gives no warning', () => {
  const { finish } = setUp('start', { options: { watchesWrites: true }, parameters: { options: 'bind' } });
  assert.deepEqual(finish('EROFS'), ['result 1 start 0/0']);
});
