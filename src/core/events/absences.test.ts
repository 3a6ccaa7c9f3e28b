import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listAbsences } from './absences.ts';

const result = (time: number, node: string, operation: string, rest = {}) => ({
  kind: 'result',
  author: 'a',
  resource: 'db',
  outcome: 'ok',
  time,
  node,
  operation,
  ...rest,
});

test('the stop after a failed probe begins an absence only on the node of the service', () => {
  const listBegins = (node: string) =>
    listAbsences([
      result(1000, 'a', 'start', { isAvailable: true, isAlone: true }),
      result(2000, node, 'probe', { outcome: 'failed' }),
      result(3000, node, 'stop', { awaySince: 2900 }),
    ]).map(({ from }) => from);
  assert.deepEqual([listBegins('a'), listBegins('b')], [[2900], []]);
});

test('an absence is withdrawn if the service runs when the cluster has settled', () => {
  const countAbsences = (rest: object) =>
    listAbsences([
      result(3000, 'a', 'stop', { awaySince: 2900 }),
      { kind: 'settled', author: 'b', time: 4000, hasQuorum: true, ...rest },
    ]).length;
  assert.deepEqual([countAbsences({}), countAbsences({ running: ['db'] })], [1, 0]);
});
