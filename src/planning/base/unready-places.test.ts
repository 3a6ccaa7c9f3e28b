import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withObstacle } from '../../../test/support/clusters/checked-nodes.ts';
import { startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { Planner } from '../planner.ts';
import { hideSecretsAndDigests } from './secrets.ts';

const now = Date.UTC(2026, 0, 1);

/** The page has the CIB without its passwords. */
function listUnready(meta: string) {
  const status = startOnPaper(
    `node 1: node1\nnode 2: node2\nproperty stonith-enabled=false cluster-infrastructure=corosync
primitive vip Dummy\nprimitive shop Dummy params passwd=secret ${meta}\ngroup site vip shop\nlocation home site 1: node1`,
    now,
  );
  const { cib } = withObstacle(status, 'shop', 'node2', '/bin/shop is missing');
  return new Planner({ cib: hideSecretsAndDigests({ cib, now }), now }).unreadyPlaces(null);
}

test('a node with a finding is not ready for that service and its group', () =>
  assert.deepEqual(listUnready(''), { shop: ['node2'], site: ['node2'] }));

test('an accepted finding leaves the node ready', () =>
  assert.deepEqual(listUnready('meta accept-service-check=known'), {}));
