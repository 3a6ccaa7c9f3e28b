import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConnectionBench } from '../../../../../test/support/machines/connection-fixture.ts';
import { Random } from '../../../base/random.ts';
import { milliseconds } from '../../../base/time.ts';
import { deadline } from '../executor.ts';

const CONNECTION_OPERATIONS = ['start', 'start', 'migrate_from', 'monitor', 'migrate_to', 'stop'];

function listSteps(bench: ConnectionBench, random: Random, nextCall: () => number): (() => unknown)[] {
  const finishes: ((exitStatus: number, properties: object) => void)[] = [];
  const has = (kind: string) => bench.requests.some(request => request.kind === kind);
  const interval = milliseconds(5000);
  const resource = () => random.pick(['a', 'b']);
  const accept = () =>
    bench.state.remoteNodes.get('far')?.attempts !== undefined &&
    bench.state.remoteNodes.get('far')?.link !== undefined &&
    bench.accept({ version: '1.1', ...(random.chance(0.5) && { keepsResults: true }) });
  const acceptCall = () => has('execute') && finishes.push(bench.acceptCall());
  const finish = () => finishes.shift()?.(random.pick([0, 7]), { status: random.pick([0, 0, 2, -1]) });
  const order = () =>
    bench.orderService(nextCall(), random.pick(['start', 'stop']), { resource: resource() });
  return [
    ...[accept, acceptCall, finish, order].flatMap(step => [step, step, step]),
    () => bench.orderConnection(nextCall(), random.pick(CONNECTION_OPERATIONS)),
    () => bench.orderConnection(0, 'monitor', { interval }),
    () => bench.orderService(0, 'monitor', { resource: resource(), interval }),
    () =>
      bench.request({ kind: 'cancel', node: 'far', resource: resource(), operation: 'monitor', interval }),
    () =>
      bench.request({
        kind: 'forget',
        ...random.pick([{ resource: 'far' }, { node: 'far', resource: 'a' }]),
      }),
    () => has('poke') && bench.answer('poke'),
    () => bench.advanceTo(bench.now + random.pick([100, 2000, 15_000])),
    () => random.chance(0.3) && bench.closeLink(),
    () => random.chance(0.3) && bench.receive({ kind: 'new-client' }),
  ];
}

test('in any order of events each action gets exactly one result, and no process is started', () => {
  let successes = 0;
  for (let seed = 1; seed <= 100; seed += 1) {
    const random = new Random(seed);
    const bench = new ConnectionBench();
    let calls = 0;
    const steps = listSteps(bench, random, () => ++calls);
    for (let i = 0; i < 150; i += 1) {
      random.pick(steps)();
      assert.ok(
        (deadline(bench.state) ?? Number.POSITIVE_INFINITY) > bench.now,
        `seed ${seed}: a deadline has passed`,
      );
    }
    bench.advanceTo(bench.now + 600_000);
    const results = bench.replies.flatMap(reply =>
      reply.kind === 'result' && reply.result.action.call > 0 ? reply.result : [],
    );
    assert.deepEqual(
      results.map(({ action }) => action.call).sort((left, right) => left - right),
      Array.from({ length: calls }, (_, i) => i + 1),
      `seed ${seed}`,
    );
    assert.deepEqual(
      bench.log.filter(line => /^(spawn|log err|KILL)/.test(line)),
      [],
      `seed ${seed}`,
    );
    successes += results.filter(({ action, status }) => action.node !== undefined && status === 0).length;
  }
  assert.ok(successes > 50, `${successes}`);
});
