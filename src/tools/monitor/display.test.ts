import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { seconds } from '../../core/base/time.ts';
import { runDisplay } from './display.ts';

test('an interval of 720 h does not update the display without a pause', async () => {
  const ignore = () => undefined;
  let [draws, press] = [0, ignore];
  const exit = runDisplay({
    interval: seconds(720 * 3600),
    connect: async () => ({ read: ignore, onChange: ignore, onClose: ignore, close: ignore }),
    format: () => '',
    onKey: () => true,
    screen: { draw: () => (draws += 1), onKey: listener => (press = listener), close: ignore },
  });
  await sleep(30);
  press('q');
  assert.deepEqual([await exit, draws], ['ok', 1]);
});
