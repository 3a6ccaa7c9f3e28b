/** Whole clusters in which work must end, or must wait, during the long actions of other services. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createService, ScriptedCluster } from '../../test/support/clusters/scripted-cluster.ts';

test('the DC shuts down while two services on other nodes restart in turns', () => {
  const cluster = new ScriptedCluster();
  const { dc, others, durationsMs, failing } = cluster;
  durationsMs.set('shop start', 31_000).set('wiki start', 47_000);
  failing.add('shop').add('wiki');
  cluster.configure(`${createService('shop', others[0])}; ${createService('wiki', others[1])}`);
  cluster.run(60_000);
  cluster.node(dc).supervisor.handle({ kind: 'shut-down' });
  cluster.run(10_000, () => cluster.node(dc).supervisor === undefined);
  assert.equal(cluster.node(dc).supervisor, undefined);
  cluster.run(30_000);
  assert.deepEqual(cluster.fenced, []);
});

test('a service that gets a new id during its start does not run twice', () => {
  const cluster = new ScriptedCluster();
  const [first, second] = cluster.others;
  cluster.durationsMs.set('db start', 120_000).set('db stop', 20_000);
  cluster.configure(createService('db', first));
  assert.deepEqual(cluster.locate('db'), [], 'a probe would miss the service');
  cluster.configure(createService('db-renamed', second, 'meta target-role=Stopped'), ['db', 'db-home']);
  cluster.configure(createService('db-renamed', second));
  cluster.run(300_000, () => cluster.locate('db').length > 1);
  assert.deepEqual(cluster.locate('db'), [second]);
});

/** The instance on `slow` is starting; those on the other nodes run. */
function startReplicas() {
  const cluster = new ScriptedCluster(4);
  const [primary, slow, replica] = cluster.others;
  const node = (name: string, more: string) =>
    `node ${cluster.node(name).member.id}: ${name} attributes ${more}`;
  cluster.configure(`primitive pg ocf:pacemaker:Stateful op notify interval=0 timeout=20s
    clone replicas pg meta promotable=true notify=true
    ${node(primary, 'master-pg=1000')}; ${node(slow, 'standby=on')}`);
  cluster.durationsMs.set('pg start', 200_000);
  cluster.configure(node(slow, 'standby=off'));
  /** The notifications on the DC's node that name the lost node. */
  const listAnnouncements = (lost: string) =>
    cluster.runs
      .filter(({ action, node }) => action === 'notify' && node === cluster.dc)
      .map(({ parameters }) => parameters)
      .filter(meta => meta[`CRM_meta_notify_${meta.CRM_meta_notify_operation}_uname`] === lost)
      .map(meta => `${meta.CRM_meta_notify_type}-${meta.CRM_meta_notify_operation}`);
  cluster.runs.length = 0;
  return { cluster, primary, replica, listAnnouncements };
}

for (const [role, expected] of Object.entries({
  replica: ['pre-stop', 'post-stop'],
  primary: ['pre-demote', 'post-demote', 'pre-stop', 'post-stop'],
}))
  test(`a ${role} that is fenced during the start of another instance is announced once`, () => {
    const { cluster, listAnnouncements, ...nodes } = startReplicas();
    cluster.destroy(nodes[role]);
    cluster.run(260_000);
    assert.deepEqual(cluster.fenced, [nodes[role]]);
    assert.deepEqual(listAnnouncements(nodes[role]), expected);
  });

test('a fenced instance is announced once, also if a change aborts the transition during the fencing', () => {
  for (const change of ['', 'property batch-limit=9']) {
    const { cluster, replica, listAnnouncements } = startReplicas();
    cluster.run(200_000);
    cluster.runs.length = 0;
    cluster.world.fencingDuration = 20_000;
    cluster.destroy(replica);
    cluster.run(10_000);
    if (change !== '') cluster.configure(change);
    cluster.run(60_000);
    assert.equal(listAnnouncements(replica).filter(name => name === 'post-stop').length, 1, change);
  }
});
