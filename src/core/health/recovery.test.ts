import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatPrimitive } from '../../../test/support/clusters/stated-cluster.ts';
import { BEGIN, Shop } from '../../../test/support/clusters/stated-shop.ts';
import { judgeRecovery } from './recovery.ts';
import { listHiddenTroubles } from './service-problems.ts';

test('an unstable service keeps failing, or runs again until the end of its probation', () => {
  const shop = new Shop().crashAndRestart().wait(10).report('monitor', 'failed').writeNotes();
  assert.deepEqual(judgeRecovery(shop.status, ['shop']), {
    lastFailure: (BEGIN + 10) * 1000,
    run: undefined,
  });

  shop.wait(2).report('start').writeNotes();
  assert.match(
    listHiddenTroubles(shop.status)[0].text,
    / It runs again since Nov 14 22:13:32, and counts as stable at Nov 14 22:14:32 unless/,
  );
});

test('an unstable service with a check keeps failing until a good answer', () => {
  const shop = new Shop(formatPrimitive('shop', { 'check-url': 'http://localhost/' }));
  shop.crashAndRestart().wait(10).crashAndRestart();
  const describe = (state: string): string => listHiddenTroubles(shop.noteCheck(state).status)[0].text;
  assert.match(describe('starting'), / It keeps failing, last at Nov 14 22:13:30\.$/);
  assert.match(describe('serves'), / It runs again since /);
});
