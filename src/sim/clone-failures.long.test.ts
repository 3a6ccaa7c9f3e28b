import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HealingCluster } from '../../test/support/clusters/healing-cluster.ts';
import { readServiceNotes } from '../core/cib/service-notes.ts';
import { createOverview } from '../core/health/overview.ts';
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

const BLOCKS = {
  'an attempt': (cluster, node) => {
    cluster.bringDown('copy', { nodes: [node] });
    cluster.inject({ service: 'copy', actions: ['stop'], nodes: [node] });
  },
  'the brake': (cluster, node) => {
    cluster.inject({ service: 'copy', actions: ['probe', 'start', 'stop'], nodes: [node] });
    cluster.kill('copy', node);
  },
};

/** n3 has the primary, n2 the next one, and n1 a blocked instance. */
function createBlockedClone(agent: string, block): HealingCluster {
  const cluster = new HealingCluster(
    `primitive copy ocf:heartbeat:${agent} op monitor interval=5s role=Promoted op monitor interval=6s role=Unpromoted\n` +
      'clone copies copy meta promotable=true notify=true self-heal=true',
  );
  for (const i of [3, 2, 1]) cluster.change(`node ${i}: n${i} attributes master-copy=${i}`);
  cluster.run(10_000);
  block(cluster, 'n1');
  cluster.run(200_000);
  assert.deepEqual([findPrimary(cluster), cluster.notes.confined[0].stop.phase], ['n3', 'blocked']);
  return cluster;
}

const findPrimary = cluster =>
  [...cluster.world.truth.activeOn('copy')].find(([, role]) => role === 'promoted')?.[0];

/** Returns the nodes that are fenced before n2 is promoted. */
function failOver(cluster, cause: () => void): readonly string[] {
  const { length } = cluster.fenced;
  cause();
  cluster.run(60_000, () => findPrimary(cluster) === 'n2');
  assert.equal(findPrimary(cluster), 'n2');
  return cluster.fenced.slice(length);
}

for (const [title, block] of Object.entries(BLOCKS)) {
  for (const [agent, fenced] of [
    ['pgsqlms', ['n1']],
    ['pgsql', []],
  ] as const)
    test(`a promotion of ${agent} gets ${fenced[0] ?? 'no node'} fenced for an instance that ${title} has blocked`, () => {
      const cluster = createBlockedClone(agent, block);
      assert.deepEqual(
        failOver(cluster, () => cluster.change('node 3: n3 attributes standby=on')),
        fenced,
      );
    });

  test(`an instance that ${title} has blocked is fenced after a promotion has timed out`, () => {
    const cluster = createBlockedClone('pgsql', block);
    const { length } = cluster.fenced;
    cluster.inject({ service: 'copy', actions: ['promote'], duration: 60_000, failedEffectShare: 0 });
    cluster.change('node 3: n3 attributes standby=on');
    cluster.run(40_000, () => cluster.fenced.length > length);
    assert.deepEqual(cluster.fenced.slice(length), ['n1']);
  });

  test(`a promotion beside an instance that ${title} has blocked does not cost the quorum`, () => {
    const cluster = createBlockedClone('pgsqlms', block);
    assert.deepEqual(
      failOver(cluster, () => cluster.destroy('n3')),
      ['n3'],
    );
  });
}

test('the health names a failed promotion, and no missing score', () => {
  const cluster = new HealingCluster(
    'primitive copy ocf:heartbeat:pgsqlms op monitor interval=5s\nclone copies copy meta promotable=true self-heal=true',
  );
  const readDetails = () =>
    createOverview(cluster.status).problems.find(({ kind }) => kind === 'no-primary').details;
  assert.match(readDetails(), /needs a score/);
  cluster.inject({ service: 'copy', actions: ['promote'] });
  cluster.change('node 1: n1 attributes master-copy=1');
  cluster.run(5000);
  assert.match(readDetails(), /A promotion has failed on n1/);
});

test('a monitor with an ignored failure runs again after a maintenance', () => {
  const cluster = new HealingCluster(
    'primitive copy ocf:heartbeat:nginx op monitor interval=5s on-fail=ignore\nclone copies copy',
  );
  const monitored = new Set();
  const { agentBehaviour } = cluster.world;
  cluster.world.agentBehaviour = run => {
    if (run.service === 'copy' && run.action === 'monitor') monitored.add(run.node);
    return agentBehaviour(run);
  };
  const repair = cluster.inject({ service: 'copy', actions: ['monitor'], nodes: ['n2'] });
  cluster.run(10_000);
  repair();
  cluster.run(10_000);
  for (const [isOn, nodes] of [
    [true, []],
    [false, ['n1', 'n2', 'n3']],
  ]) {
    cluster.change(`property maintenance-mode=${isOn}`);
    cluster.run(10_000);
    monitored.clear();
    cluster.run(10_000);
    assert.deepEqual([...monitored].sort(), nodes);
  }
  const countTransitions = () => cluster.dc.supervisor.process.state.controller.dcState.lastTransition;
  const before = countTransitions();
  cluster.run(30_000);
  assert.equal(countTransitions(), before);
});
