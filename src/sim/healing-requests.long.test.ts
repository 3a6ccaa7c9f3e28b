import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HealingCluster } from '../../test/support/clusters/healing-cluster.ts';
import { createRetryRequest, hasDelayedStart } from '../core/cib/retry-note.ts';

const define = id => `primitive ${id} ocf:heartbeat:mysql op monitor interval=10s\n`;
const listMembers = cluster => cluster.world.nodes.filter(node => node !== cluster.dc);
const request = (cluster, node, id) => cluster.request(node, { kind: 'cib', ...createRetryRequest(id) });

function createOutage(...ids) {
  const cluster = new HealingCluster(ids.map(define).join(''));
  const repairs = ids.map(id => cluster.bringDown(id));
  cluster.run(30_000);
  return { cluster, repair: () => repairs.map(repair => repair()) };
}

/** The times from the request to the start: the probes take 200 ms. */
const DELAYS_MS = Array.from({ length: 40 }, (_, i) => i * 10);

for (const victim of ['the DC', 'a member'])
  for (const isRepaired of [true, false])
    test(`a request for a ${isRepaired ? 'repaired' : 'broken'} service gets one attempt, whenever ${victim} is lost`, () => {
      for (const delayMs of DELAYS_MS) {
        const { cluster, repair } = createOutage('db');
        if (isRepaired) repair();
        const [client, other] = listMembers(cluster);
        const lost = (victim === 'the DC' ? cluster.dc : other).member.name;
        assert.ok(request(cluster, client, 'db').ok);
        const early = cluster.record(delayMs, /^start db/);
        cluster.destroy(lost);
        const starts = [...early, ...cluster.record(60_000, /^start db/)].filter(
          text => !text.endsWith(lost),
        );
        assert.equal(starts.length, isRepaired ? 1 : 2, `after ${delayMs} ms`);
        assert.equal(cluster.locate('db').length, isRepaired ? 1 : 0);
      }
    });

test('no write of the DC overwrites the request for another service', () => {
  for (const delayMs of DELAYS_MS) {
    const { cluster, repair } = createOutage('db', 'mail');
    repair();
    const [client] = listMembers(cluster);
    request(cluster, client, 'db');
    cluster.run(delayMs);
    request(cluster, client, 'mail');
    assert.equal(cluster.record(20_000, /^start mail/).length, 1, `after ${delayMs} ms`);
  }
});

test('a request waits for a node that runs only Corosync, and starts the service when that ends', () => {
  const { cluster, repair } = createOutage('db');
  repair();
  const [client, other] = listMembers(cluster);
  other.supervisor.handle({ kind: 'shut-down' });
  cluster.run(20_000);
  request(cluster, client, 'db');
  assert.deepEqual(cluster.record(60_000, /^start db/), []);
  cluster.destroy(other.member.name);
  assert.equal(cluster.record(10_000, /^start db/).length, 1);
});

test('the log has the wait of a request, and its end', () => {
  const { cluster, repair } = createOutage('db');
  repair();
  const [client, other] = listMembers(cluster);
  cluster.breakFencing();
  request(cluster, client, 'db');
  cluster.destroy(other.member.name);
  assert.deepEqual(cluster.record(320_000, /^start db/), []);
  assert.deepEqual(
    cluster.readLog(cluster.dc.member.name).match(/the request to retry .*/g),
    ['waits', 'has ended'].map(
      verb => `the request to retry db ${verb}: ${other.member.name} must be fenced first`,
    ),
  );
});

for (const victim of ['the DC', 'a member'])
  for (const [title, agent] of [
    ['a requested', 'mysql'],
    ['an automatic', 'nginx'],
  ])
    test(`${title} attempt finds a copy that was started during the fencing of ${victim}`, () => {
      let delayed = 0;
      for (const delayMs of DELAYS_MS.map(time => 2 * time)) {
        const cluster = new HealingCluster(`primitive ip ocf:heartbeat:IPaddr2 op monitor interval=10s
primitive app ocf:heartbeat:${agent} op monitor interval=10s\ngroup site ip app`);
        cluster.bringDown('ip')();
        const [client, other] = listMembers(cluster);
        const [lost, home] = victim === 'the DC' ? [cluster.dc, other] : [other, cluster.dc];
        cluster.change(`location home site 100: ${home.member.name}`);
        if (agent === 'mysql') request(cluster, client, 'site');
        cluster.run(20_000, () => cluster.notes.retries[0].state === 'probing');
        cluster.run(delayMs);
        const { world } = cluster;
        const { fencingBehaviour } = world;
        world.fencingBehaviour = () => ({ ...world.settings.fencing, duration: 15_000 });
        cluster.destroy(lost.member.name);
        cluster.run(8000);
        if (cluster.locate('app').length > 0) continue;
        delayed += cluster.notes.retries.filter(hasDelayedStart).length;
        world.truth.set('app', client.member.name, 'started');
        cluster.observers.add(() => assert.ok(cluster.locate('app').length < 2, `after ${delayMs} ms`));
        world.fencingBehaviour = fencingBehaviour;
        cluster.run(60_000);
        assert.equal(cluster.locate('app').length, 1, `after ${delayMs} ms`);
      }
      assert.ok(delayed > 0);
    });

test('an attempt for a further instance finds a copy that was started during a fencing', () => {
  let delayed = 0;
  for (let delayMs = 0; delayMs < 800; delayMs += 70) {
    const cluster = new HealingCluster(
      `primitive r1 ocf:pacemaker:remote op monitor interval=10s\n${define('base')}${define('app')}
group site base app\nclone sites site meta clone-max=2\nlocation first sites 100: r1`,
      {},
    );
    const [client, lost] = listMembers(cluster);
    const home = cluster.dc.member.name;
    cluster.change(`location second sites 50: ${home}\nlocation link r1 100: ${home}`);
    cluster.run(20_000);
    cluster.bringDown('base', { nodes: ['n1', 'n2', 'n3'] })();
    request(cluster, client, 'sites');
    cluster.run(20_000, () => cluster.notes.retries[0].state === 'probing');
    cluster.run(delayMs);
    const { world } = cluster;
    world.fencingBehaviour = () => ({ ...world.settings.fencing, duration: 15_000 });
    cluster.destroy(lost.member.name);
    cluster.run(8000);
    if (cluster.locate('app').length > 1) continue;
    delayed += cluster.notes.retries.filter(hasDelayedStart).length;
    world.truth.set('app', client.member.name, 'started');
    cluster.observers.add(() => assert.ok(cluster.locate('app').length < 3, `after ${delayMs} ms`));
    // With parts on three nodes, the scheduler stops the instance on the last one as an orphan.
    const hasOrphan = cluster.locate('base').length > 1;
    assert.equal(cluster.record(60_000, /^stop app r1/).length, hasOrphan ? 1 : 0);
    assert.equal(cluster.locate('app').length, 2, `after ${delayMs} ms`);
  }
  assert.ok(delayed > 0);
});
