import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { test } from 'node:test';
import { setImmediate as nextTurn, setTimeout as wait } from 'node:timers/promises';
import { createTestFolder } from '../../test/support/hosts/test-folder.ts';
import { addDuration, type Instant, milliseconds } from '../core/base/time.ts';
import { now } from '../system/clock.ts';
import { Loop } from './loop.ts';

type Event = { readonly kind: 'set-deadline'; readonly deadline: Instant } | { readonly kind: 'tick' };

interface State {
  readonly deadline?: Instant;
}

/** Records how long after its deadline each tick arrives. */
function createLoop(isReading?: () => boolean) {
  const delays: number[] = [];
  const loop = new Loop<State, Event, never, boolean>({
    machine: {
      initial: {},
      step: (state, event, isReading) => {
        assert.equal(isReading, event.kind !== 'tick');
        if (event.kind === 'set-deadline') return [{ deadline: event.deadline }, []];
        delays.push(now() - (state.deadline ?? Number.NaN));
        return [{}, []];
      },
      deadline: ({ deadline }) => deadline,
    },
    performers: {},
    isReading,
    env: isReading => isReading,
  });
  const setDeadline = (delay: number): void =>
    loop.post({ kind: 'set-deadline', deadline: addDuration(now(), milliseconds(delay)) });
  return { loop, delays, setDeadline };
}

test('a tick follows the last deadline, whether it was moved forwards or backwards', async () => {
  const { delays, setDeadline } = createLoop();
  setDeadline(100);
  setDeadline(600);
  await wait(300);
  assert.deepEqual(delays, [], 'not at the first deadline');
  await wait(800);
  setDeadline(100_000);
  setDeadline(100);
  await wait(800);
  assert.equal(delays.length, 2);
  assert.ok(delays.every(delay => delay >= 0 && delay < 500));
});

test('a stopped loop has no tick', async () => {
  const { loop, delays, setDeadline } = createLoop();
  setDeadline(10);
  loop.stop();
  await wait(30);
  assert.deepEqual(delays, []);
});

const pause = (duration: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, duration);

test('after a pause, a message that has arrived is read before the tick', async context => {
  const path = `${createTestFolder(context)}/socket`;
  const server = createServer().listen(path);
  const sender = connect(path);
  const [[receiver]] = await Promise.all([once(server, 'connection'), once(sender, 'connect')]);
  server.close();
  const { delays, setDeadline } = createLoop();
  // The timers follow the immediates.
  await nextTurn();
  setDeadline(5);
  sender.end('result');
  pause(20);
  await once(receiver, 'data');
  assert.deepEqual(delays, []);
  while (delays.length === 0) await wait(5);
});

test('after a long pause, the senders of results get time to continue', async () => {
  const { delays, setDeadline } = createLoop();
  setDeadline(1);
  pause(550);
  while (delays.length === 0) await wait(5);
  assert.ok(delays[0] >= 1000);
});

test('the tick waits for a result that is being read, but only for a second', {
  timeout: 60_000,
}, async () => {
  const { delays, setDeadline } = createLoop(() => true);
  setDeadline(1);
  while (delays.length === 0) await wait(20);
  assert.ok(delays[0] >= 990);
});
