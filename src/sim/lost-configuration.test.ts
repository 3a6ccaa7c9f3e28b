import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../core/base/random.ts';
import { createCib } from '../playground/example.ts';
import { Clients, setTargetRole } from './clients.ts';
import { LostConfiguration } from './lost-configuration.ts';
import { SteeredCluster } from './steered-cluster.ts';
import { Checker } from './world/checker.ts';

function startCluster(configuration = '') {
  const cluster = new SteeredCluster(1, createCib(`node 1: a\nnode 2: b\n${configuration}`));
  cluster.run(40_000);
  return cluster.world;
}

test('a client does not repeat the start of a resource that the configuration lacks', () => {
  const world = startCluster();
  const refusals = [];
  const watcher = new Checker();
  watcher.clientReplied = (_node, _request, reply) => void refusals.push(reply.refusal);
  world.addChecker(watcher);
  const clients = new Clients(world, new Random(1), { acknowledged: () => {} });
  clients.sendUntilAccepted(setTargetRole('primitive', 'db', 'Started'));
  world.queue.runFor(10_000);
  assert.deepEqual(refusals, ['no-such-object']);
});

for (const [configuration, isLost] of [
  ['', true],
  ['primitive power stonith:fence_apc', false],
  ['property stonith-enabled=false', false],
]) {
  test(`the fence devices of "${configuration}" count as lost ${isLost ? 'only' : 'not even'} after the loss of a disk`, () => {
    const loss = new LostConfiguration(startCluster(configuration));
    assert.equal(loss.hasLostFenceDevices, false);
    loss.diskLost();
    assert.equal(loss.hasLostFenceDevices, isLost);
  });
}
