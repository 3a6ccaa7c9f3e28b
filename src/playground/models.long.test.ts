import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createCib, EXAMPLE } from './example.ts';
import { SimulatedModel } from './models.ts';

test('a seed and the recorded faults reproduce the history', () => {
  const first = new SimulatedModel(createCib(EXAMPLE), 7, []);
  for (const [kind, subject] of [
    ['kill', 'res-Apache'],
    ['cut', 'pannier'],
    ['random', ''],
  ] as const) {
    first.addFault(kind, subject);
    for (let i = 0; i < 100; i += 1) first.advance();
  }
  const second = new SimulatedModel(createCib(EXAMPLE), 7, first.faults);
  while (second.now < first.now) second.advance();
  assert.deepEqual(second.journal.entries, first.journal.entries);
  const texts = first.journal.entries.map(({ text }) => text).join();
  assert.match(texts, /res-Apache failed.*res-Apache restarted.*pannier was fenced/);
});
