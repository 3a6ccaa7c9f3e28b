import assert from 'node:assert/strict';
import { test } from 'node:test';
import { summarizeIncidents } from './incident-summaries.ts';

test('a deleted service is not down', () => {
  const stop = {
    kind: 'result',
    resource: 'web',
    node: 'a',
    operation: 'stop',
    outcome: 'ok',
    awaySince: 0,
    durationMs: 0,
  };
  const readCost = (closed: readonly string[]) =>
    summarizeIncidents(
      [stop, { kind: 'settled', hasQuorum: true, closed }].map((fact, i) => ({
        ...fact,
        author: 'a',
        order: i,
        time: i,
      })),
    )[0].cost;
  assert.equal(readCost([]), 'web is down');
  assert.equal(readCost(['web']), '');
});
