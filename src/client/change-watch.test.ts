import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { createRecord, LoneRecorder } from '../../test/support/machines/lone-recorder.ts';
import { element } from '../core/xml/element.ts';
import { ChangeWatch } from './change-watch.ts';
import { queryDowntimes } from './procedure.ts';
import { pause } from './procedure-runner.ts';

const hasEnded = (wait: Promise<void>) => Promise.race([wait.then(() => true), nextTurn(false)]);

test('a notification ends the present wait, or else the next one', async ({ mock }) => {
  mock.timers.enable({ apis: ['setTimeout'] });
  const connection = { onNotification: mock.fn(), request: mock.fn(), close: mock.fn() };
  const watch = new ChangeWatch(async () => connection);
  const first = watch.waitForChange(250);
  assert.equal(await hasEnded(first), false);
  const [notify] = connection.onNotification.mock.calls[0].arguments;
  notify();
  assert.equal(await hasEnded(first), true);
  notify();
  assert.equal(await hasEnded(watch.waitForChange(250)), true);
  watch.close();
  assert.equal(await hasEnded(watch.waitForChange(250)), false);
  assert.equal(connection.close.mock.callCount(), 1);
});

test('without a connection, a wait takes its time', async ({ mock }) => {
  mock.timers.enable({ apis: ['setTimeout'] });
  const wait = new ChangeWatch(() => Promise.reject(new Error('refused'))).waitForChange(250);
  assert.equal(await hasEnded(wait), false);
  mock.timers.tick(250);
  assert.equal(await hasEnded(wait), true);
});

test('changes do not cut the long pause after the check of a large cluster', async () => {
  const sleeps = [];
  for (const duration of [250, 4000])
    await pause({ sleep: time => sleeps.push(time), waitForChange: () => undefined }, duration);
  assert.deepEqual(sleeps, [20, 3750]);
});

test('the report of the downtimes waits only while the recorder holds results back', async () => {
  const recorder = new LoneRecorder();
  const askRecorder = async body => {
    recorder.step({ input: { kind: 'client-request', body }, identity: { user: 'root', groups: [] } });
    return recorder.effects.find(({ kind }) => kind === 'reply').reply;
  };
  const measureWait = async request => {
    const start = recorder.now;
    await queryDowntimes({ request, elapsedMs: () => recorder.now, sleep: time => recorder.wait(time) }, 0);
    return recorder.now - start;
  };
  recorder.wait(10_000);
  assert.equal(await measureWait(askRecorder), 0);
  recorder.setNode('n2', { history: { web: [createRecord(1, 'start')] } });
  assert.equal(await measureWait(askRecorder), 500);
  assert.equal(
    await measureWait(async () => ({ ok: true, output: element('events') })),
    1000,
    'a recorder that never completes',
  );
});
