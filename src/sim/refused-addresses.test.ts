/** IPaddr2 reports "not configured" on a host that lacks the interface of `nic`, and docker on one that lacks the image. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HealingCluster } from '../../test/support/clusters/healing-cluster.ts';
import { OCF } from '../core/model/operation-status.ts';

const HOUR_MS = 3_600_000;

/** `db` has data, and no declaration. The first member loses its interface on `nodes`. Returns the repair, too. */
function loseInterface(nodes: string[], first = 'ocf:heartbeat:IPaddr2 meta self-heal=true', defaults = '') {
  const cluster = new HealingCluster(`primitive ip ${first} op monitor interval=2s
primitive db ocf:heartbeat:mysql op monitor interval=2s
group site ip db
location home site 50: n1
${defaults}`);
  assert.deepEqual(cluster.locate('db'), ['n1']);

  const repair = cluster.inject({ service: 'ip', nodes, failureStatus: OCF.notConfigured });
  cluster.kill('ip');
  return { cluster, repair };
}

test('an address with self-heal moves on with its group', () => {
  const { cluster } = loseInterface(['n1', 'n2']);
  const starts = cluster.record(20_000, /^start/);
  assert.deepEqual(starts, ['start ip n1', 'start ip n2', 'start ip n3', 'start db n3']);
  assert.deepEqual(cluster.record(HOUR_MS), []);
});

for (const [source, first, defaults] of [
  ['its own self-heal', 'ocf:heartbeat:docker meta self-heal=true', ''],
  ['self-heal from rsc_defaults', 'ocf:heartbeat:docker', 'rsc_defaults self-heal=true'],
])
  test(`a container with ${source} leaves a host without its image`, () => {
    const { cluster } = loseInterface(['n1'], first, defaults);
    assert.deepEqual(cluster.record(8000, /^start/), ['start ip n1', 'start ip n2', 'start db n2']);
  });

test('a resource without self-heal is barred on all nodes, as in Pacemaker', () => {
  const { cluster } = loseInterface(['n1'], 'ocf:heartbeat:IPaddr2 meta self-heal=false');
  assert.deepEqual(cluster.record(8000, /^start/), ['start ip n1']);
  assert.deepEqual(cluster.locate('db'), []);
});

test('after a refusal on each node, a member without a declaration gets no later attempt', () => {
  const { cluster, repair } = loseInterface(['n1', 'n2', 'n3']);
  assert.deepEqual(cluster.record(8000, /^start/), ['start ip n1', 'start ip n2', 'start ip n3']);
  repair();
  assert.deepEqual(cluster.record(HOUR_MS, /^start db/), []);
});

test('the repair of the interface gives no attempt to a member that has failed on the other nodes', () => {
  const { cluster, repair } = loseInterface(['n1']);
  cluster.inject({ service: 'db', nodes: ['n2', 'n3'] });
  assert.deepEqual(cluster.record(20_000, /^start db/), ['start db n2', 'start db n3']);
  repair();
  assert.deepEqual(cluster.record(HOUR_MS, /^start db/), []);
});
