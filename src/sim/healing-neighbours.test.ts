/** An attempt of `self-heal` beside a running service, judged by the calls of the agents. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HealingCluster } from '../../test/support/clusters/healing-cluster.ts';
import { schedule } from '../core/scheduler/schedule.ts';
import { listServices } from '../planning/procedures/copies.ts';
import { describeActivity, findTrouble, listFailureKeys } from '../planning/procedures/outlook.ts';

const createSite = (agent, node) =>
  new HealingCluster(
    `primitive web ocf:heartbeat:nginx op monitor interval=5s
primitive job ${agent} op monitor interval=5s op start timeout=60s meta self-heal=true
group site web job
location only site rule -inf: #uname ne ${node}
${node === 'r1' ? 'primitive r1 ocf:pacemaker:remote op monitor interval=30s' : ''}`,
    node === 'r1' ? { release: 'own' } : undefined,
  );

function beginHangingAttempt(agent, node) {
  const cluster = createSite(agent, node);
  cluster.bringDown('job')();
  cluster.inject({ service: 'job', duration: 3_600_000 });
  assert.deepEqual(cluster.record(15_000), [`start job ${node}`]);
  return cluster;
}

for (const node of ['n2', 'r1']) {
  test(`the crash of a neighbour on ${node} cancels the start of a web server`, () => {
    const cluster = beginHangingAttempt('ocf:heartbeat:apache', node);
    cluster.kill('web');
    assert.deepEqual(cluster.record(10_000), [`stop job ${node}`, `stop web ${node}`, `start web ${node}`]);
  });

  test(`a route without its device is not started on ${node}, until the device is back`, () => {
    const cluster = createSite('ocf:heartbeat:Route', node);
    cluster.bringDown('job')();
    const repair = cluster.inject({ service: 'job', actions: ['start', 'stop', 'status'] });
    assert.deepEqual(cluster.record(15_000), [`status job ${node}`, `stop job ${node}`]);
    assert.equal(cluster.notes.retries[0].state, 'waiting');
    repair();
    assert.deepEqual(cluster.record(25_000), [`status job ${node}`, `start job ${node}`]);
  });
}

test('the start of a database runs to its end', () => {
  const cluster = beginHangingAttempt('ocf:heartbeat:mysql', 'n2');
  cluster.kill('web');
  assert.deepEqual(cluster.record(30_000), []);
});

test('a procedure neither waits for an attempt nor ends with its failure', () => {
  const cluster = beginHangingAttempt('ocf:heartbeat:apache', 'n2');
  const { cib, now } = cluster.status;
  assert.equal(describeActivity(schedule({ cib, now })), undefined);
  assert.deepEqual(listServices(cluster.status)[0].missing, ['job']);
  assert.deepEqual(cluster.record(65_000), ['stop job n2']);
  assert.equal(listFailureKeys(cluster.status).length, 1);
  assert.equal(findTrouble(cluster.status, []), undefined);
});

test('after a cleanup during an attempt, commands wait for its start', () => {
  const cluster = beginHangingAttempt('ocf:heartbeat:apache', 'n2');
  cluster.change('cleanup site');
  cluster.run(1000);
  const { cib, now } = cluster.status;
  assert.notEqual(describeActivity(schedule({ cib, now })), undefined);
});

const CAPACITY = 'property placement-strategy=balanced\n';

for (const [order, calls] of [
  ['', ['stop web n1', 'start web n1']],
  ['order later Mandatory: web job', []],
])
  test(`the hanging stop of an attempt ${order ? 'holds the stop that is ordered after it' : 'does not delay a colocated service'}`, () => {
    const primitives = ['web', 'job']
      .map(id => `primitive ${id} ocf:heartbeat:nginx op monitor interval=5s utilization cpu=1\n`)
      .join('');
    const cluster = new HealingCluster(
      `${primitives}colocation near inf: job web\nlocation only web rule -inf: #uname ne n1\n${CAPACITY}${order}`,
    );
    cluster.change('node 1: n1 utilization cpu=2');
    cluster.run(3000);
    cluster.bringDown('job');
    cluster.inject({ service: 'job', actions: ['stop'], duration: 3_600_000 });
    assert.deepEqual(cluster.record(12_000), ['start job n1', 'stop job n1']);
    cluster.kill('web');
    assert.deepEqual(cluster.record(8000), calls);
  });

test('a replica of redis is tried without a probe, which would record a copy by hand as the primary', () => {
  const cluster = new HealingCluster(
    'primitive db ocf:heartbeat:redis op monitor interval=10s\nclone dbs db meta promotable=true self-heal=true',
  );
  cluster.bringDown('db', { nodes: ['n2'] })();
  assert.deepEqual(cluster.record(15_000, /./), ['start db n2']);
});

test('the loss of the primary cancels the hanging start of a replica of redis', () => {
  const cluster = new HealingCluster(
    'primitive db ocf:heartbeat:redis op monitor interval=10s op start timeout=120s\nclone dbs db meta promotable=true notify=true self-heal=true',
  );
  for (const [node, value] of [
    ['n1', '10'],
    ['n3', '5'],
  ])
    cluster.send({ kind: 'attribute', operation: 'update', node, name: 'master-db', value });
  cluster.run(3000);
  cluster.bringDown('db', { nodes: ['n2'] })();
  cluster.inject({ service: 'db', duration: 3_600_000 });
  assert.deepEqual(cluster.record(15_000, /^start/), ['start db n2']);
  cluster.destroy('n1');
  assert.deepEqual(cluster.record(30_000, /^promote/), ['promote db n3']);
});

test('a move of the group cancels the start of a member that has failed on all nodes', () => {
  const primitives = ['web', 'job'].map(
    id => `primitive ${id} ocf:heartbeat:nginx op monitor interval=5s op start timeout=60s\n`,
  );
  const cluster = new HealingCluster(`${primitives.join('')}group site web job`);
  cluster.bringDown('job')();
  cluster.inject({ service: 'job', duration: 3_600_000 });
  const [from] = cluster.locate('web');
  const to = from === 'n1' ? 'n2' : 'n1';
  assert.deepEqual(cluster.record(20_000), [`start job ${from}`]);
  cluster.change(`location moved site inf: ${to}`);
  assert.deepEqual(cluster.record(6000).slice(0, 3), [
    `stop job ${from}`,
    `stop web ${from}`,
    `start web ${to}`,
  ]);
});

test('a dying service returns if its address is not configured on the other nodes', () => {
  const cluster = new HealingCluster(
    'primitive ip ocf:heartbeat:IPaddr2\nprimitive db ocf:heartbeat:mysql op monitor interval=2s meta self-heal=true\ngroup site ip db\nlocation home site 50: n1',
  );
  cluster.inject({ service: 'ip', nodes: ['n2', 'n3'], failureStatus: 6 });
  const starts = [1, 2, 3].flatMap(() => {
    cluster.kill('db');
    return cluster.record(8000, /^start ip/);
  });
  assert.deepEqual(starts.toSorted(), ['start ip n1', 'start ip n2', 'start ip n3']);
  assert.deepEqual(cluster.record(20_000), []);
  assert.deepEqual(cluster.locate('db'), ['n1']);
});

test('a copy that was started by hand stays on a node from which it has once migrated', () => {
  const cluster = new HealingCluster(
    'primitive vm ocf:heartbeat:nginx meta allow-migrate=true op monitor interval=5s\nlocation first vm 50: n1',
  );
  cluster.change('location second vm 500: n2');
  assert.ok(cluster.record(10_000).includes('migrate_to vm n1'));
  cluster.bringDown('vm')();
  cluster.change('location second vm 0: n2');
  cluster.world.truth.set('vm', 'n1', 'started');
  assert.deepEqual(cluster.record(30_000), []);
});

test('an attempt is not cancelled for the move that the failure of a later start would cause', () => {
  const define = id =>
    `primitive ${id} ocf:heartbeat:nginx op monitor interval=5s meta resource-stickiness=0`;
  const cluster = new HealingCluster(`${['first', 'later', 'ip'].map(define).join('\n')}
order after Mandatory: first later
colocation near inf: later ip
location home ip 5: n2`);
  cluster.bringDown('first')();
  cluster.inject({ service: 'first', startFailureShare: 0, hasStorage: true, duration: 8000 });
  assert.match(cluster.record(25_000).join(), /^start first n\d,start later n2$/);
});

test('the instances of a clone return after a threshold, also with on-fail=ignore', () => {
  const cluster = new HealingCluster(
    'primitive web ocf:heartbeat:nginx op monitor interval=5s on-fail=ignore meta migration-threshold=1\nclone webs web',
  );
  cluster.kill('web', 'n1');
  assert.deepEqual(cluster.record(30_000), ['stop web n1', 'start web n1']);
});

test('a maintenance does not send a service back to the node where it kept dying', () => {
  const web = 'primitive web ocf:heartbeat:nginx op monitor interval=5s meta self-heal=true';
  const cluster = new HealingCluster(`${web}\nlocation home web 100: n1`);
  for (let i = 0; i < 3; i += 1) {
    cluster.kill('web');
    cluster.run(8000);
  }
  assert.notDeepEqual(cluster.locate('web'), ['n1']);
  for (const value of [true, false]) {
    cluster.change(`${web} maintenance=${value}`);
    assert.deepEqual(cluster.record(8000), []);
  }
});

/** `db` has kept dying on n1, and has returned there after a failed start on each other node. */
function failMove() {
  const db = 'primitive db ocf:heartbeat:mysql op monitor interval=2s';
  const cluster = new HealingCluster(`${db} meta self-heal=true\nlocation home db 50: n1`);
  const repair = cluster.inject({ service: 'db', nodes: ['n2', 'n3'] });
  const starts = [1, 2, 3].flatMap(() => {
    cluster.kill('db');
    return cluster.record(8000, /^start db n[23]/);
  });
  // Like a short-lived unit under the default, it gets no attempts from now on.
  cluster.change(db);
  assert.deepEqual([starts.length, cluster.record(90_000), cluster.locate('db')], [2, [], ['n1']]);
  return { cluster, repair };
}

test('a failover uses a node where the move of a dying service has failed', () => {
  const { cluster, repair } = failMove();
  repair();
  cluster.change('location home db -inf: n1');
  assert.equal(cluster.record(5000, /^start db/).length, 1);
  assert.match(cluster.locate('db').join(), /^n[23]$/);
});

test('a failover tries such a node only once', () => {
  const { cluster } = failMove();
  cluster.change('location home db -inf: n1');
  assert.deepEqual(cluster.record(90_000, /^start db/).toSorted(), ['start db n2', 'start db n3']);
});

test('an attempt with slow probes does not wait for the hanging start of an unrelated service', () => {
  const cluster = new HealingCluster('primitive web ocf:heartbeat:nginx op monitor interval=2s');
  cluster.bringDown('web')();
  cluster.inject({ service: 'web', actions: ['probe'], monitorFailureShare: 0, duration: 15_000 });
  cluster.inject({ service: 'db', hangShare: 1 });
  // The ends of these starts use up the early runs of the scheduler.
  cluster.inject({ service: 'mail', startFailureShare: 0, duration: 14_000 });
  cluster.inject({ service: 'news', startFailureShare: 0, duration: 17_000 });
  cluster.change(
    ['db', 'mail', 'news'].map(id => `primitive ${id} ocf:heartbeat:mysql op start timeout=900s`).join('\n'),
  );
  assert.equal(cluster.record(50_000, /^start web/).length, 1);
});

for (const [action, before, after] of [
  ['stop', 'Started', 'Stopped'],
  ['start', 'Stopped', 'Started'],
])
  test(`a move does not wait for the long ${action} of an unrelated service`, () => {
    const defineGroup = role => `group jobs slow later meta target-role=${role}`;
    const cluster = new HealingCluster(`primitive slow Dummy op monitor interval=10s op ${action} timeout=200s
primitive later Dummy\n${defineGroup(before)}\nprimitive other Dummy\nlocation home other 100: n1`);
    cluster.inject({
      service: 'slow',
      actions: [action],
      duration: 150_000,
      startFailureShare: 0,
      stopFailureShare: 0,
      hasStorage: true,
    });
    cluster.change(defineGroup(after));
    cluster.run(3000);
    cluster.change('location home other 100: n2');
    assert.deepEqual(cluster.record(5000, /other/), ['stop other n1', 'start other n2']);
    assert.equal(cluster.status.resourceById.get('slow').pendingAction, action);
  });
