import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HealingCluster } from '../../test/support/clusters/healing-cluster.ts';
import { readServiceNotes } from '../core/cib/service-notes.ts';
import { judgeServices } from '../core/health/service-states.ts';

const readState = cluster => judgeServices(cluster.status).get('copies').state;

test('a clone is unstable if its only instance moves after each crash', () => {
  const cluster = new HealingCluster(
    'primitive copy ocf:heartbeat:nginx op monitor interval=5s meta migration-threshold=1\nclone copies copy meta clone-max=1',
  );
  const visited = new Set(cluster.locate('copy'));
  const states = [1, 2].map(() => {
    cluster.kill('copy');
    cluster.run(10_000);
    visited.add(cluster.locate('copy')[0]);
    return readState(cluster);
  });
  assert.equal(visited.size, 3);
  assert.deepEqual(states, ['running', 'unstable']);
  cluster.run(70_000);
  assert.equal(readState(cluster), 'running');
});

test('a clone stays well while one instance is stable, and another moves after each crash', () => {
  const cluster = new HealingCluster(
    'primitive copy ocf:heartbeat:nginx op monitor interval=5s meta migration-threshold=2\nclone copies copy meta clone-max=2',
  );
  const [stable] = cluster.locate('copy');
  for (let i = 0; i < 3; i += 1) {
    cluster.kill(
      'copy',
      cluster.locate('copy').find(node => node !== stable),
    );
    cluster.run(10_000);
    assert.deepEqual([cluster.locate('copy').length, readState(cluster)], [2, 'running']);
  }
  const { probations } = readServiceNotes(cluster.status.cib);
  assert.deepEqual(
    probations.map(({ node, isUnstable }) => [node, isUnstable]),
    [[cluster.locate('copy').find(node => node !== stable), true]],
  );
});

test('an ignored failure on a node whose clock is behind expires only after its failure-timeout', () => {
  const cluster = new HealingCluster(
    'primitive copy ocf:heartbeat:nginx op monitor interval=5s on-fail=ignore meta failure-timeout=20s\nclone copies copy',
  );
  const slow = cluster.world.nodes.find(node => node !== cluster.dc);
  cluster.dc.setClock(60_000);
  cluster.run(5000);
  cluster.kill('copy', slow.member.name);
  const countTransitions = () => cluster.dc.supervisor.process.state.controller.dcState.lastTransition;
  const before = countTransitions();
  cluster.run(60_000);
  const count = countTransitions() - before;
  assert.ok(count >= 3 && count < 20, `${count} transitions`);
});

for (const [node, maxSeconds, minSeconds] of [
  ['n2', 20, 0],
  ['n1', 330, 150],
] as const)
  test(`after long attempts on n1, an instance on ${node} is tried again within ${maxSeconds} s`, () => {
    const cluster = new HealingCluster(
      'primitive copy ocf:heartbeat:nginx op monitor interval=5s\nclone copies copy',
    );
    const repair = cluster.bringDown('copy', { nodes: ['n1'] });
    cluster.run(200_000);
    repair();
    cluster.run(400_000, () => cluster.notes.retries[0].state === 'recovered');
    assert.equal(cluster.notes.retries[0].attempts, 5);
    cluster.bringDown('copy', { nodes: [node] })();
    const [start] = cluster.time(400_000, /^start/);
    assert.equal(start.text, `start copy ${node}`);
    assert.ok(start.seconds > minSeconds && start.seconds < maxSeconds, `after ${start.seconds} s`);
  });
