import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { Planner } from '../planner.ts';

const now = Date.UTC(2026, 0, 1);

function listWarnings(text) {
  const { cib } = startOnPaper(
    `node 1: n1\nproperty stonith-enabled=false\nprimitive web Dummy op monitor interval=10s\nlocation home web 1: n1\n${text}`,
    now,
  );
  const { warnings } = new Planner({ cib, now }).plan({
    steps: [{ verb: 'move', subject: 'web', node: 'n2' }],
  });
  return warnings.map(({ object, message }) => `${object}: ${message}`);
}

test('the plan of a move that moves nothing says why', () => {
  assert.deepEqual(listWarnings('node 2: n2 attributes standby=on'), [
    'web: it does not move to n2: n2 is in standby',
  ]);
  assert.match(
    listWarnings('node 2: n2\nlocation never web -inf: n2').join(),
    /^web: it does not move to n2: .*never/,
  );
});

test('a move that works has no warning', () => assert.deepEqual(listWarnings('node 2: n2'), []));
