/** Random faults, judged by their alerts. `INCIDENT_SEEDS` sets their number. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ALERT, collectAlerts } from '../../test/support/clusters/incident-alerts.ts';
import { Random } from '../core/base/random.ts';
import { createCib } from '../playground/example.ts';
import { findIncidentProblems } from './incident-ends.ts';
import { SteeredCluster } from './steered-cluster.ts';

function startCluster(seed: number, nodeCount: number): SteeredCluster {
  const nodes = Array.from({ length: nodeCount }, (_, i) => `node ${i + 1}: n${i + 1}\n`).join('');
  const cluster = new SteeredCluster(
    seed,
    createCib(`${nodes}${ALERT}primitive power stonith:fence_sim params pcmk_delay_base=n1:8s
primitive web ocf:pacemaker:Dummy op monitor interval=10s meta resource-stickiness=100
location home web 10: n2
`),
  );
  cluster.run(60_000);
  return cluster;
}

function crashService({ world }: SteeredCluster): void {
  for (const node of [...world.truth.activeOn('web').keys()]) world.truth.set('web', node, undefined);
}

function split(cluster: SteeredCluster, random: Random): void {
  const { nodes, network } = cluster.world;
  const isolated = random.pick(nodes);
  network.partition(nodes.map(node => Number(node === isolated)));
  cluster.run(random.within(5000, 70_000));
  network.partition(nodes.map(() => 0));
}

const FAULTS: readonly ((cluster: SteeredCluster, random: Random) => void)[] = [
  split,
  crashService,
  ({ world }, random) => random.pick(world.nodes).reset(),
  ({ world }, random) => random.pick(world.nodes).endSupervisor(false),
  ({ world }) => world.nodes.map(node => node.reset()),
];

for (let seed = 1; seed <= Number(process.env.INCIDENT_SEEDS ?? 6); seed += 1) {
  test(`after a split and further faults, each alert is resolved, and a new fault gets new ones: seed ${seed}`, () => {
    const random = new Random(seed);
    const cluster = startCluster(seed, seed % 3 === 0 ? 3 : 2);
    const take = collectAlerts(cluster);
    split(cluster, random);
    for (let count = random.below(3); count > 0; count -= 1) {
      cluster.run(random.below(40_000));
      random.pick(FAULTS)(cluster, random);
    }
    const states = new Map(
      take(200_000).map(alert => [alert.CRM_alert_incident, alert.CRM_alert_incident_state]),
    );
    assert.deepEqual(
      [...states].filter(([, state]) => state !== 'resolved'),
      [],
    );
    assert.deepEqual(findIncidentProblems(cluster.world), []);
    crashService(cluster);
    const alerts = take(90_000);
    assert.deepEqual(
      alerts.map(alert => alert.CRM_alert_incident_state),
      ['open', 'resolved'],
    );
    assert.ok(!states.has(alerts[0].CRM_alert_incident));
  });
}
