import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defineDevice, FencerCluster } from '../../../../test/support/machines/fencer-cluster.ts';

const DEVICES = [
  defineDevice('d', { pcmk_reboot_retries: '1', pcmk_monitor_retries: '1' }),
  defineDevice('other', { pcmk_host_list: 'n2' }),
];

function failFencing(): FencerCluster {
  const cluster = new FencerCluster({ devices: DEVICES, nodes: ['n1'] });
  cluster.requestFencing('n1', 'n3');
  cluster.finishAgent(1);
  assert.deepEqual(cluster.takeAnswers(), ['failed']);
  return cluster;
}

function awaitTests(cluster: FencerCluster): readonly string[] {
  cluster.advanceTo(cluster.now + 11_000);
  return cluster.listRunningAgents();
}

for (const [title, results, log] of [
  ['a silent device that answers again ends the pause of the DC', [1, 1, 0], ['n1 device answers for n3']],
  ['a device that has always answered does not, because it may have rebooted the target', [0], []],
] as const)
  test(title, () => {
    const cluster = failFencing();
    for (const status of results) {
      assert.deepEqual(awaitTests(cluster), ['n1 d monitor']);
      cluster.finishAgent(status);
    }
    assert.deepEqual(cluster.takeLog(), log);
    assert.deepEqual(awaitTests(cluster), []);
  });

test('no device is tested during a fencing, or after its success', () => {
  const cluster = failFencing();
  cluster.requestFencing('n1', 'n3', { request: 2 });
  assert.deepEqual(awaitTests(cluster), ['n1 d reboot n3']);
  cluster.finishAgent(0);
  assert.deepEqual(awaitTests(cluster), []);
});

test('the tests end when the target has joined again, or the device is deleted', () => {
  const [joined, deleted] = [failFencing(), failFencing()];
  joined.recordIncarnation('n3', 'new/1');
  deleted.configure([]);
  for (const cluster of [joined, deleted]) assert.deepEqual(awaitTests(cluster), []);
});
