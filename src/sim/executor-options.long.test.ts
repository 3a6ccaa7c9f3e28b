/** The options of the executor in a whole cluster: the table that reaches the executor, the DC's timers, and the history. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RecordedCluster } from '../../test/support/clusters/recorded-cluster.ts';
import { listAbsences } from '../core/events/absences.ts';
import { describeEvent } from '../core/events/sentences.ts';
import { run } from './run.ts';

const createCluster = meta =>
  new RecordedCluster(`primitive shop ocf:heartbeat:anything op monitor interval=60s timeout=20s op stop timeout=200s meta ${meta}
location shop-home shop 5000: node3
`);

const readLines = cluster =>
  cluster
    .readEvents('node1')
    .flatMap(event => describeEvent(event))
    .join('\n');

function endShop(cluster) {
  cluster.kill('shop');
  cluster.node('node3').executor.watches.handleEnd('shop');
}

test('the history dates a downtime from its hint', () => {
  const cluster = createCluster('early-monitor=true');
  const endedAt = cluster.world.now;
  endShop(cluster);
  cluster.run(20_000, () => cluster.world.truth.activeOn('shop').size > 0);
  const downtime = cluster.world.now - endedAt;
  cluster.run(10_000);
  const { from, to, precision } = listAbsences(cluster.readEvents('node1')).findLast(
    ({ resource }) => resource === 'shop',
  );
  assert.ok(downtime < 10_000 && Math.abs(to - from - downtime) < 2000, `${to - from} ms for ${downtime} ms`);
  assert.equal(precision, 'exact');
});

test('a change of the options reaches the executor, also one during a restart of pacemakerd', () => {
  const cluster = createCluster('early-monitor=true');
  const node = cluster.node('node3');
  const defaults = { db: { verifiesStop: true }, ip: { verifiesStop: true } };
  assert.deepEqual(node.executor.process.state.options, { ...defaults, shop: { monitorsEarly: true } });
  node.endSupervisor(false);
  cluster.change(
    'primitive shop ocf:heartbeat:anything op monitor interval=60s timeout=20s op stop timeout=200s',
  );
  cluster.run(20_000);
  assert.deepEqual(node.executor.process.state.options, defaults);
});

test('a stalled monitor is an event on all nodes, and restarts nothing', () => {
  const cluster = createCluster('monitor-retries=1');
  cluster.misbehave('shop', 'monitor', 'node3', { hangShare: 1 });
  cluster.run(120_000);
  assert.match(readLines(cluster), /monitor of shop on node3 is repeated: timed out/);
  assert.doesNotMatch(readLines(cluster), /failed|shop stopped/);
});

test('the DC waits for the second stop, although both take longer than one timeout and cluster-delay', () => {
  const cluster = createCluster('stop-escalation=kill');
  cluster.misbehave('shop', 'stop', 'node3', { hangShare: 1 });
  cluster.change('location shop-home shop -inf: node3');
  cluster.run(100_000);
  cluster.misbehave('shop', 'stop', 'node3', { duration: 150_000 });
  cluster.run(300_000);
  assert.match(
    readLines(cluster),
    /stop of shop on node3 is repeated after a kill.*shop stopped on node3.*shop started/s,
  );
  assert.doesNotMatch(readLines(cluster), /fence|failed/);
});

test('a seed with all options has no violation', () => {
  assert.equal(run({ seed: 1, nodes: 2, hasExecutorOptions: true }).violation, undefined);
});

for (const [isVerified, nodes] of [
  [false, 2],
  [true, 1],
])
  test(`after a stop that stops nothing, verify-stop=${isVerified} leaves the service on ${nodes} of the nodes`, () => {
    const cluster = createCluster(`verify-stop=${isVerified}`);
    cluster.misbehave('shop', 'stop', 'node3', { hasStorage: false });
    cluster.change('location shop-home shop -inf: node3');
    cluster.run(30_000);
    assert.equal(cluster.world.truth.activeOn('shop').size, nodes);
    assert.equal(cluster.world.truth.roleOn('shop', 'node3') === undefined, isVerified);
    assert.doesNotMatch(readLines(cluster), /fence|failed/);
  });
