/** The probes of an attempt must cost nothing that the cluster would have kept without them. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HealingCluster } from '../../test/support/clusters/healing-cluster.ts';
import { formatMark } from '../core/cib/procedure-records.ts';
import { createRetryRequest } from '../core/cib/retry-note.ts';
import { readServiceNotes } from '../core/cib/service-notes.ts';
import { clearOnPaper } from '../core/healing/rehearse.ts';
import { isAwaited } from '../core/healing/yielding.ts';
import { judgeServices } from '../core/health/service-states.ts';
import { retryOutline } from '../core/report/status/retries.ts';
import { schedule } from '../core/scheduler/schedule.ts';
import { describeActivity } from '../planning/procedures/outlook.ts';

const PARTS = `primitive web ocf:heartbeat:nginx op monitor interval=10s
primitive ip ocf:heartbeat:IPaddr2 op monitor interval=10s\n`;
const FOLLOWING = [
  'group site web ip',
  'clone site web\ncolocation near inf: ip site\norder later Mandatory: site ip',
];
const name = text => text.split('\n')[0] || 'a lone resource';

for (const ties of ['', 'group site ip web', ...FOLLOWING])
  for (const nodes of [
    ['n1', 'n3'],
    ['n1', 'n2', 'n3'],
  ])
    for (const isStaggered of [false, true])
      test(`probes and stops that hang ${isStaggered ? 'in turn ' : ''}on ${nodes} cost no fencing, with ${name(ties)}`, () => {
        const cluster = new HealingCluster(PARTS + ties);
        cluster.bringDown('web')();
        const service = FOLLOWING.includes(ties) ? /web|ip/ : 'web';
        const repairs = nodes.map((node, i) =>
          cluster.inject({
            service,
            actions: ['probe', 'stop'],
            nodes: [node],
            duration: isStaggered ? 2000 + 7000 * i : 60_000,
          }),
        );
        const calls = cluster.record(150_000);
        assert.ok(calls.some(call => call.startsWith('stop')));
        assert.deepEqual(cluster.fenced, []);
        if (service === 'web')
          assert.deepEqual(
            calls.filter(call => call.includes(' ip ')),
            [],
          );
        for (const repair of repairs) repair();
        cluster.run(400_000);
        assert.deepEqual(cluster.fenced, []);
        assert.notDeepEqual(cluster.locate('web'), []);
      });

for (const [title, interrupt] of Object.entries({
  'a stop of the service': cluster =>
    cluster.change('primitive web ocf:heartbeat:nginx op monitor interval=10s meta target-role=Stopped'),
  'a drain': cluster =>
    cluster.send({
      kind: 'cib',
      operation: 'create',
      section: 'status',
      input: formatMark('crm node drain n3', cluster.status.now + 600_000),
    }),
  'a short maintenance': cluster => {
    cluster.change('property maintenance-mode=true');
    cluster.run(3000);
    cluster.change('property maintenance-mode=false');
  },
}))
  test(`a probe that hangs during ${title} costs no fencing`, () => {
    const cluster = new HealingCluster(PARTS);
    cluster.bringDown('web');
    const repair = cluster.inject({
      service: 'web',
      actions: ['probe', 'stop'],
      nodes: ['n2'],
      duration: 60_000,
    });
    cluster.run(12_000);
    assert.equal(cluster.notes.retries[0].state, 'probing');
    interrupt(cluster);
    assert.ok(cluster.record(100_000).includes('stop web n2'));
    repair();
    cluster.run(200_000);
    assert.deepEqual([cluster.fenced, cluster.notes.lateProbes], [[], []]);
  });

const ENDS = {
  'a retry': cluster => cluster.send({ kind: 'cib', ...createRetryRequest('site') }),
  'a cleanup': cluster => cluster.send({ kind: 'controller', operation: 'refresh', failuresOnly: true }),
  'its removal': cluster => cluster.kill('ip', 'n3'),
  'a standby': cluster => cluster.change('node 3: n3 attributes standby=on'),
};

for (const ties of FOLLOWING)
  for (const [title, end] of Object.entries(ENDS))
    test(`an address for an emergency page stays until ${title}, with ${name(ties)}`, () => {
      const cluster = new HealingCluster(`${PARTS}${ties}\nlocation home ip 50: n1`);
      const repair = cluster.bringDown('web');
      cluster.world.truth.set('ip', 'n3', 'started');
      assert.deepEqual(cluster.record(100_000), []);
      const { status } = cluster;
      assert.equal(describeActivity(schedule({ cib: status.cib, now: status.now })), undefined);
      assert.match(JSON.stringify(retryOutline(status, {})), /ip was found running on n3/);
      repair();
      end(cluster);
      cluster.run(400_000, () => cluster.locate('ip').length > 1);
      assert.equal(cluster.locate('ip').length, 1);
      assert.ok(cluster.locate('web').includes(cluster.locate('ip')[0]));
    });

const UNIT = 'primitive app systemd:app op monitor interval=10s meta self-heal=true\n';

for (const ties of ['', 'clone apps app', `${PARTS}group site app ip`])
  for (const nodes of [['n2'], ['n2', 'n3'], ['n3']])
    test(`a unit by hand on n2 outlasts probes that time out on ${nodes}, with ${ties.split('\n').at(-1) || 'no ties'}`, () => {
      const cluster = new HealingCluster(UNIT + ties);
      cluster.bringDown('app');
      const repair = cluster.inject({ service: 'app', actions: ['probe'], nodes, duration: 60_000 });
      cluster.world.truth.set('app', 'n2', 'started');
      assert.deepEqual(cluster.record(100_000, /^st.* app n2/), []);
      assert.match(JSON.stringify(retryOutline(cluster.status, {})), /while its probe on n. times out/);
      repair();
      assert.deepEqual(cluster.record(400_000, /^st.* app n2/), []);
      assert.deepEqual([cluster.locate('app'), cluster.fenced], [['n2'], []]);
      assert.equal(readServiceNotes(cluster.status.cib).down.size, 0);
    });

for (const standard of ['systemd', 'service'])
  for (const hasStarted of [true, false])
    test(`after a join, a new probe decides about a ${standard} resource that ${hasStarted ? 'has started' : 'still hangs'}`, () => {
      const cluster = new HealingCluster(UNIT.replace('systemd', standard));
      const repair = cluster.bringDown('app');
      const endHang = cluster.inject({ service: 'app', actions: ['probe'], nodes: ['n2'], duration: 60_000 });
      cluster.world.truth.set('app', 'n2', 'started');
      cluster.run(400_000);
      cluster.run(
        400_000,
        () =>
          cluster.notes.retries[0].due > cluster.status.now + 150_000 &&
          cluster.notes.retries[0].state === 'waiting',
      );
      repair();
      if (hasStarted) endHang();
      cluster.node('n3').reset();
      const calls = cluster.record(100_000, /^(st.* app|probe app n2)/);
      assert.deepEqual(
        calls,
        hasStarted ? ['probe app n2'] : ['probe app n2', 'stop app n2', 'start app n3'],
      );
      assert.deepEqual(cluster.locate('app'), [hasStarted ? 'n2' : 'n3']);
    });

test('the attempts continue after a fencing, also during a long start of the failover', () => {
  const cluster = new HealingCluster(
    `${PARTS}primitive db ocf:heartbeat:mysql op monitor interval=10s op start timeout=100s\nlocation home db 10: n2`,
  );
  cluster.bringDown('web');
  cluster.inject({ service: 'db', duration: 60_000, startFailureShare: 0 });
  cluster.node('n2').powerOff();
  cluster.run(30_000, () => cluster.notes.retries[0].hold?.kind === 'fencing' && cluster.fenced.length > 0);
  assert.equal(cluster.notes.retries[0].hold.kind, 'fencing');
  cluster.run(3000);
  assert.equal(cluster.status.resourceById.get('db').pendingAction, 'start');
  assert.notEqual(cluster.notes.retries[0].state, 'held');
});

test('the attempts of a unit continue after a probe that has timed out', () => {
  const cluster = new HealingCluster(UNIT);
  cluster.bringDown('app')();
  const repair = cluster.inject({ service: 'app', actions: ['probe'], nodes: ['n2'], duration: 60_000 });
  assert.deepEqual(cluster.record(100_000), []);
  repair();
  assert.match(cluster.record(400_000).join(), /^start app n.$/);
});

for (const [mayMigrate, expected] of [
  [false, ['stop copy n2', 'start copy n1']],
  [true, ['migrate_to copy n2', 'migrate_from copy n1', 'stop copy n2']],
] as const)
  test(`a cleanup starts no second copy beside a stand-in with allow-migrate=${mayMigrate}`, () => {
    const cluster = new HealingCluster(
      `${PARTS}primitive copy ocf:heartbeat:IPaddr2 op monitor interval=10s meta allow-migrate=${mayMigrate}\n` +
        'group site ip copy\nlocation only ip rule -inf: #uname ne n1',
    );
    const repair = cluster.bringDown('copy');
    cluster.world.truth.set('copy', 'n2', 'started');
    assert.deepEqual(cluster.record(100_000), []);
    repair();
    ENDS['a cleanup'](cluster);
    assert.deepEqual(cluster.record(30_000), expected);
  });

test('a command waits for the migration of a former stand-in', () => {
  const cluster = new HealingCluster(
    `${PARTS}primitive copy ocf:heartbeat:IPaddr2 op monitor interval=10s meta allow-migrate=true\n` +
      'group site ip copy\nlocation only ip rule -inf: #uname ne n1',
  );
  const repair = cluster.bringDown('copy');
  cluster.world.truth.set('copy', 'n2', 'started');
  cluster.run(100_000);
  repair();
  const { cib, now } = cluster.status;
  assert.equal(isAwaited(schedule({ cib, now }), 'copy'), false);
  const cleared = clearOnPaper(cib, [{ resource: 'copy', node: 'n1' }]);
  assert.equal(isAwaited(schedule({ cib: cleared, now }), 'copy'), true);
});

for (const id of ['app', 'web'])
  test(`${id}, started by hand apart from its address, stays, and its group counts as down`, () => {
    const cluster = new HealingCluster(`${PARTS}${UNIT}group site ip ${id}`);
    const repair = cluster.bringDown(id);
    const node = cluster.locate('ip')[0] === 'n1' ? 'n2' : 'n1';
    cluster.world.truth.set(id, node, 'started');
    assert.deepEqual(cluster.record(200_000), []);
    assert.equal(judgeServices(cluster.status).get('site').state, 'down');
    repair();
    ENDS['a cleanup'](cluster);
    cluster.run(30_000);
    assert.deepEqual(cluster.locate(id), cluster.locate('ip'));
  });

for (const agent of ['redis', 'galera'])
  test(`the status does not offer the setting for ${agent}`, () => {
    const cluster = new HealingCluster(
      `primitive db ocf:heartbeat:${agent} op monitor interval=10s\nclone dbs db meta promotable=true`,
    );
    cluster.bringDown('db');
    assert.match(
      JSON.stringify(retryOutline(cluster.status, {})),
      /crm resource retry dbs(?!.*set self-heal)/,
    );
  });

test('a web server that a person has started starts no database that waits for its own setting', () => {
  const cluster = new HealingCluster(
    `${PARTS}primitive db ocf:heartbeat:mysql op monitor interval=10s\ncolocation near inf: db web\n` +
      'location only db rule -inf: #uname ne n3',
  );
  cluster.bringDown('web');
  cluster.world.truth.set('web', 'n3', 'started');
  assert.deepEqual(cluster.record(100_000), []);
});
