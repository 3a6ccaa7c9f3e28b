/** `WEB_SEEDS` sets the number of simulated clusters. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import {
  type SimulatedServer,
  startCluster,
  startServer,
} from '../../test/support/clusters/simulated-server.ts';
import { Random } from '../core/base/random.ts';
import { readCib } from '../sim/steered-cluster.ts';

const SEEDS = Number(process.env.WEB_SEEDS ?? 2);
const PROMOTED = '/role/ms-Drbd-R0/promoted';

test('only a member with quorum confirms its role', async context => {
  const { app, simulation, node } = await startServer(context);
  const read = async (path: string, method = 'GET') => (await app.request(path, { method })).status;
  for (const method of ['GET', 'HEAD', 'OPTIONS']) assert.equal(await read(PROMOTED, method), 200);
  assert.equal(await read('/role/ms-Drbd-R0/running'), 200);
  assert.equal(await read('/role/ms-Drbd-R0/unpromoted'), 503);
  assert.equal(await read('/role/ms-Drbd-R0/primary'), 404);
  simulation.world.network.partition([1, 0, 0, 0]);
  simulation.run(
    60_000,
    () => node.supervisor?.membership?.kind === 'membership' && !node.supervisor.membership.quorate,
  );
  assert.equal(simulation.world.truth.roleOn('res-Drbd-R0', node.member.name), 'promoted');
  for (const path of [PROMOTED, '/health/ready', '/health/member']) assert.equal(await read(path), 503);
});

test('a node that leaves the cluster has no role', async context => {
  const { app, simulation, node } = await startServer(context);
  node.supervisor?.handle({ kind: 'shut-down' });
  simulation.run(500);
  assert.equal(simulation.world.truth.roleOn('res-Drbd-R0', node.member.name), 'promoted');
  assert.equal((await app.request(PROMOTED)).status, 503);
});

const FAULTS: readonly ((primary: SimulatedServer, random: Random) => void)[] = [
  ({ node }) => node.world.network.partition(node.world.nodes.map(other => (other === node ? 1 : 0))),
  ({ node }, random) => node.world.network.partition(node.world.nodes.map(() => random.below(2))),
  ({ node }) => node.reset(),
  ({ node }) => node.endSupervisor(false),
];

/** Requests the role from both nodes with a disk after each change of a CIB, a membership or a DC. Returns the successive answers. */
async function listPrimaries(context: TestContext, seed: number): Promise<readonly string[]> {
  const [simulation, random] = [startCluster('', seed), new Random(seed)];
  const { world } = simulation;
  const servers = [await startServer(context, simulation, 0), await startServer(context, simulation, 1)];
  const readFacts = () =>
    servers.flatMap(({ node }) => [
      readCib(node),
      node.supervisor?.membership,
      node.supervisor?.process.state.controller.join,
    ]);
  const answers: string[] = [];
  let primaries = servers.slice(0, 1);
  for (let round = 0; round < 4; round += 1) {
    random.pick(FAULTS)(primaries[0] ?? random.pick(servers), random);
    world.queue.schedule(random.within(1000, 40_000), () => world.network.heal());
    for (const end = world.now + 70_000; world.now < end; ) {
      const facts = readFacts();
      simulation.run(1000, () => readFacts().some((fact, i) => fact !== facts[i]));
      for (const server of servers) await server.reconnect();
      const replies = await Promise.all(servers.map(({ app }) => app.request(PROMOTED)));
      primaries = servers.filter((_, i) => replies[i]?.ok);
      assert.ok(primaries.length < 2, `seed ${seed}: two nodes answer "promoted" at ${world.now} ms`);
      answers.push(primaries[0]?.node.member.name ?? '');
    }
  }
  return answers;
}

test('through partitions and fencing, two nodes never both answer "promoted"', async context => {
  let [checks, failovers] = [0, 0];
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const answers = await listPrimaries(context, seed);
    checks += answers.length;
    failovers += answers.filter(Boolean).filter((name, i, names) => i > 0 && name !== names[i - 1]).length;
  }
  context.diagnostic(`${checks} checks, ${failovers} failovers`);
  assert.ok(failovers > 0);
});

test('a service that has crashed twice is not well for the monitoring, although it is started', async context => {
  const { app, simulation } = await startServer(
    context,
    startCluster('primitive shop Dummy op monitor interval=5s'),
  );
  const { truth } = simulation.world;
  for (let i = 0; i < 2; i += 1) {
    truth.set('shop', [...truth.activeOn('shop').keys()][0], undefined);
    simulation.run(15_000);
  }
  const health = await app.request('/health/cluster');
  assert.deepEqual([health.status, await health.text()], [503, 'shop is unstable\n']);
  assert.match(
    await (await app.request('/metrics')).text(),
    /^pacemaker_resource_down\{resource="shop"\} 1/m,
  );
});

for (const [statements, text] of [
  ['primitive shop Dummy meta target-role=Stopped', /^stopped on purpose: .*shop/],
  ['primitive shop Dummy op monitor interval=5s', /^all services run/],
] as const)
  test(`a well cluster with "${statements}" answers ${text}`, async context => {
    const { app } = await startServer(context, startCluster(statements));
    assert.match(await (await app.request('/health/cluster')).text(), text);
  });

test('the cluster is not well during a fencing that a person has requested', async context => {
  const { app, simulation, node } = await startServer(context);
  const target = simulation.world.nodes[3].member.name;
  assert.equal((await app.request('/health/cluster')).status, 200);
  node.supervisor.request(
    { kind: 'fencer', operation: 'fence', target, action: 'reboot' },
    'crm',
    () => undefined,
  );
  simulation.run(20);
  assert.equal(await (await app.request('/health/cluster')).text(), `${target} is being fenced\n`);
});
