import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readStatedCluster } from '../../../test/support/clusters/stated-cluster.ts';
import { createOverview } from './overview.ts';

test('the health names each stalled disk of an online node once', () => {
  const status = readStatedCluster({ nodes: { n1: 'online', n2: 'offline' } });
  for (const { attributes } of status.nodes)
    (attributes as Map<string, string>)
      .set('#stall-pacemakerd', 'the disk of /cib; the disk of /log')
      .set('#stall-pacemaker-execd', 'the disk of /log');
  const stalls = createOverview(status).problems.filter(({ kind }) => kind === 'node-stalled');
  assert.deepEqual(
    stalls.map(({ text }) => text),
    ['n1 gets no answer from the disk of /cib, the disk of /log'],
  );
});
