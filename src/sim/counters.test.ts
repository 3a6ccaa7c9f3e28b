import assert from 'node:assert/strict';
import { test } from 'node:test';
import { performCall } from '../core/cib/perform-call.ts';
import { buildCib } from './configuration.ts';
import { COUNTERS, readCounter, writeCounter } from './counters.ts';
import { drawSettings } from './settings.ts';

test('each operation changes its own counter only', () => {
  for (const counter of COUNTERS) {
    const outcome = performCall(buildCib(drawSettings(1)), writeCounter(counter, 2) ?? assert.fail(), {
      validate: () => [],
    });
    assert.ok(outcome.ok, counter);
    for (const other of COUNTERS) assert.equal(readCounter(outcome.cib, other), other === counter ? 2 : 0);
  }
});
