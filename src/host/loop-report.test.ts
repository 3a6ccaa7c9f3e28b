import assert from 'node:assert/strict';
import { test } from 'node:test';
import { element } from '../core/xml/element.ts';
import { createDelayMeter } from '../system/loop-delay.ts';
import { createAttribute } from './loop-report.ts';

test('an attribute follows its value after a restart and a rejoin, and costs no request at rest', async () => {
  let stored: string | undefined = 'of the previous process';
  let [isConnected, requests] = [false, 0];
  const set = createAttribute(
    async ({ operation, value }) => {
      requests += 1;
      if (!isConnected) return undefined;
      if (operation !== 'query') stored = value;
      return { ok: true, output: element('attributes', {}, [element('attribute', { value: stored })]) };
    },
    { name: 'a' },
  );
  await set('');
  isConnected = true;
  await set('');
  assert.equal(stored, undefined);
  await set('');
  requests = 0;
  await set('');
  assert.equal(requests, 0);
  await set('disk');
  stored = undefined;
  await set('disk');
  assert.equal(stored, 'disk');
  await set('');
  assert.equal(stored, undefined);
});

test('a delay of the event loop is reported for one minute', context => {
  let time = 0;
  context.mock.method(performance, 'now', () => time);
  context.mock.timers.enable({ apis: ['setInterval'] });
  const readDelay = createDelayMeter();
  const sampleAfter = (milliseconds: number) => {
    time += milliseconds;
    context.mock.timers.tick(500);
    return readDelay();
  };
  assert.equal(sampleAfter(590), 0);
  assert.equal(sampleAfter(3000), 2.5);
  for (let i = 1; i < 120; i += 1) assert.equal(sampleAfter(500), 2.5);
  assert.equal(sampleAfter(500), 0);
});
