import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { addDuration, type Instant, milliseconds } from '../core/base/time.ts';
import { now } from '../system/clock.ts';
import { Loop } from './loop.ts';

type Event = { readonly kind: 'set-deadline'; readonly deadline: Instant } | { readonly kind: 'tick' };

interface State {
  readonly deadline?: Instant;
}

/** Records how long after its deadline each tick arrives. */
function createLoop() {
  const delays: number[] = [];
  const loop = new Loop<State, Event, never, undefined>({
    machine: {
      initial: {},
      step: (state, event) => {
        if (event.kind === 'set-deadline') return [{ deadline: event.deadline }, []];
        delays.push(now() - (state.deadline ?? Number.NaN));
        return [{}, []];
      },
      deadline: ({ deadline }) => deadline,
    },
    performers: {},
    env: () => undefined,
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
