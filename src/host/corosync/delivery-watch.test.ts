import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DeliveryWatch } from './delivery-watch.ts';

const USUAL_TIMES = { detectionTime: 8000, deviceSyncTime: 0 };

/** A watch whose first frame has returned. */
function startWatch(times = USUAL_TIMES) {
  const reports: string[] = [];
  let seconds = 0;
  const watch = new DeliveryWatch(isStalled =>
    reports.push(isStalled ? `stalled at ${seconds} s` : 'passes'),
  );
  watch.noteDelivery();
  assert.deepEqual(reports.splice(0), ['passes']);

  /** Sends frames that do not return, each followed by the gap. */
  const send = ({ count, gapSeconds = 5 }: { readonly count: number; readonly gapSeconds?: number }) => {
    for (let i = 0; i < count; i += 1) {
      watch.noteSending(seconds * 1000, times);
      seconds += gapSeconds;
    }
  };
  return { watch, reports, send };
}

test('a stall is reported once after 30 s, and ends with the next delivery', () => {
  const { watch, reports, send } = startWatch();
  send({ count: 100 });
  watch.noteDelivery();
  watch.noteDelivery();
  assert.deepEqual(reports, ['stalled at 30 s', 'passes']);
});

test('many frames do not shorten the wait', () => {
  const { reports, send } = startWatch();
  send({ count: 1000, gapSeconds: 0.125 });
  assert.deepEqual(reports, ['stalled at 30 s']);
});

test('a slow ring that still delivers is no stall', () => {
  const { watch, reports, send } = startWatch();
  for (let round = 0; round < 10; round += 1) {
    send({ count: 5 });
    watch.noteDelivery();
  }
  assert.deepEqual(reports, []);
});

test('a pause of the host is no stall', () => {
  const { reports, send } = startWatch();
  send({ count: 1, gapSeconds: 3600 });
  send({ count: 3 });
  assert.deepEqual(reports, []);
});

test('a long token or a quorum device extends the wait beyond a change of the ring', () => {
  for (const [times, report] of [
    [{ detectionTime: 66_000, deviceSyncTime: 0 }, 'stalled at 135 s'],
    [{ detectionTime: 8000, deviceSyncTime: 30_000 }, 'stalled at 50 s'],
  ] as const) {
    const { reports, send } = startWatch(times);
    send({ count: 100 });
    assert.deepEqual(reports, [report]);
  }
});

test('a new connection begins the wait again, and ends no stall', () => {
  const { watch, reports, send } = startWatch();
  send({ count: 5 });
  watch.restart();
  send({ count: 7 });
  watch.restart();
  send({ count: 1 });
  assert.deepEqual(reports, ['stalled at 55 s']);
});
