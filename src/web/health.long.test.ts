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
    for (const end = world.now + 70_000; world.now < end;) {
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
