import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readStatedCluster } from '../../../test/support/clusters/stated-cluster.ts';
import { createOverview } from './overview.ts';

for (const [strategy, color, texts] of [
  ['migrate-on-red', 'red', ['The health of n1 is red']],
  ['only-green', 'yellow', ['The health of n1 is yellow']],
  ['migrate-on-red', 'yellow', []],
  ['none', 'red', []],
])
  test(`with ${strategy}, a ${color} node gives ${texts.length} findings`, () => {
    const status = readStatedCluster({ options: { 'node-health-strategy': strategy } });
    status.nodeByName.get('n1').attributes.set('#health-disk', color);
    assert.deepEqual(
      createOverview(status).problems.flatMap(({ kind, text }) => (kind === 'node-unhealthy' ? text : [])),
      texts,
    );
  });
