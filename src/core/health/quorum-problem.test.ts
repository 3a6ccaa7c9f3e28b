import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatPrimitive, readStatedCluster } from '../../../test/support/clusters/stated-cluster.ts';
import { createOverview } from './overview.ts';

test('a node without quorum does not count 0 nodes before its first join', () => {
  const status = readStatedCluster({
    resources: formatPrimitive('shop'),
    nodes: { n1: 'unseen', n2: 'unseen' },
    quorate: false,
  });
  assert.match(
    createOverview(status).problems.find(({ kind }) => kind === 'no-quorum').details,
    /^Too few nodes /,
  );
});
