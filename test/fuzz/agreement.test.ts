/** Messages that are damaged or repeated in the middle of a protocol, where they are not ignored as outdated. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../src/core/base/random.ts';
import { CONTROL_FRAME } from '../../src/core/cluster/process-frames.ts';
import { CIB_MESSAGE } from '../../src/core/messages/cib.ts';
import { addNode, addStatus, startCibCluster } from '../support/machines/cib-cluster.ts';
import { FakeCorosync } from '../support/machines/fake-corosync.ts';
import { mutateJson } from './mutation.ts';

const ROUNDS = Number(process.env.FUZZ_ROUNDS ?? 20);

/** Returns a function that changes some values into others of the same shape, or into earlier ones. */
function createDamager(shape, random: Random) {
  const seen = [];
  const damager = value => {
    seen.push(value);
    if (!random.chance(0.3)) return value;
    const copy = structuredClone(random.chance(0.2) ? random.pick(seen) : value);
    mutateJson(copy, seen, random);
    if (shape.check(copy) !== undefined) return value;
    damager.count += 1;
    return copy;
  };
  damager.count = 0;
  return damager;
}

test('no message of a CIB manager reaches an assertion', () => {
  let count = 0;
  for (let seed = 1; seed <= ROUNDS; seed += 1) {
    const cluster = startCibCluster(seed, 2 + (seed % 2));
    const { random, nodes } = cluster;
    const damage = createDamager(CIB_MESSAGE, random);
    const perform = cluster.perform.bind(cluster);
    cluster.perform = (node, effect) => {
      const body = effect.message?.body;
      const isIntact = body === undefined || ['writes', 'document', 'patchset'].includes(body.kind);
      perform(node, isIntact ? effect : { ...effect, message: { to: 'cib', body: damage(body) } });
    };
    cluster.hostsHaveQuorum = seed % 3 === 0;
    for (let i = 0; i < 300; i += 1) {
      const node = random.pick(nodes);
      const choice = random.below(20);
      if (!node.isUp) cluster.start(node);
      else if (choice === 0) cluster.crash(node);
      else if (choice === 1) cluster.request(node, i, random.pick([addNode, addStatus])(`x${i}`));
      else if (choice === 2) node.hasFullDisk = random.chance(0.3);
      else if (choice < 6) cluster.finishStore(node);
      else for (const other of nodes) cluster.deliver(other);
    }
    count += damage.count;
  }
  assert.ok(count > ROUNDS);
});

test('no frame of a process reaches an assertion', () => {
  let count = 0;
  for (let seed = 1; seed <= ROUNDS; seed += 1) {
    const random = new Random(seed);
    const cluster = new FakeCorosync();
    const damage = createDamager(CONTROL_FRAME, random);
    const transmit = cluster.transmit.bind(cluster);
    cluster.transmit = (from, frame) => transmit(from, frame.kind === 'payload' ? frame : damage(frame));
    for (let i = 0; i < 400; i += 1) {
      const host = random.pick(cluster.hosts);
      const choice = random.below(40);
      if (host.key === undefined) cluster.start(host);
      else if (choice === 0) cluster.stop(host);
      else if (choice === 1) cluster.partition(cluster.hosts.map(() => random.below(2)));
      else if (choice === 2) cluster.tick(5000);
      else if (choice < 6) cluster.send(host);
      else for (const stream of [0, 1]) cluster.deliver(host, stream);
    }
    count += damage.count;
  }
  assert.ok(count > ROUNDS);
});
