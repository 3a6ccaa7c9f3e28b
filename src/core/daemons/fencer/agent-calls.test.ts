import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defineDevice, FencerCluster } from '../../../../test/support/machines/fencer-cluster.ts';
import { nodeName } from '../../model/names.ts';
import { EXECUTION } from '../../model/operation-status.ts';

const n1 = nodeName('n1');
const startCluster = (parameters: Record<string, string> = {}, agent?: string) =>
  new FencerCluster({ devices: [defineDevice('d', parameters, agent)], nodes: [n1] });
const listTimeouts = ({ runningAgents }: FencerCluster) => runningAgents.map(({ action }) => action.timeout);

const TRIGGERS = {
  on: (cluster: FencerCluster) => cluster.requestFencing(n1, 'n3', { action: 'on' }),
  off: (cluster: FencerCluster) => cluster.requestFencing(n1, 'n3', { action: 'off' }),
  reboot: (cluster: FencerCluster) => cluster.requestFencing(n1, 'n3'),
  monitor: (cluster: FencerCluster) => cluster.sendRequest(n1, { operation: 'query-device', device: 'd' }),
  list: (cluster: FencerCluster) => cluster.requestFencing(n1, 'n3'),
  status: (cluster: FencerCluster) => cluster.requestFencing(n1, 'n3'),
};

for (const [action, trigger] of Object.entries(TRIGGERS)) {
  test(`pcmk_${action}_action, pcmk_${action}_timeout and pcmk_${action}_retries apply`, () => {
    const cluster = startCluster({
      pcmk_host_check: { list: 'dynamic-list', status: 'status' }[action] ?? 'none',
      [`pcmk_${action}_action`]: 'other',
      [`pcmk_${action}_timeout`]: '500s',
      [`pcmk_${action}_retries`]: '3',
      fails: 'other',
    });
    trigger(cluster);
    cluster.advanceTo(cluster.now + 100_000);
    assert.deepEqual(listTimeouts(cluster), [500_000]);
    cluster.finishAgent(1);
    assert.deepEqual(listTimeouts(cluster), [400_000]);
    assert.equal(cluster.finishAllAgents().filter(call => call.includes('other')).length, 2);
    assert.equal(cluster.takeAnswers().length, 1);
  });
}

test('a reboot that becomes off has the retries of off', () => {
  const cluster = startCluster(
    { pcmk_off_retries: '3', pcmk_reboot_retries: '1', fails: 'off' },
    'fence_no_reboot',
  );
  cluster.requestFencing(n1, 'n3');
  assert.equal(cluster.finishAllAgents().length, 3);
});

test('a failed agent starts again after a second, but not after a timeout or after 70 % of its time', () => {
  for (const [duration, status, isRepeated] of [
    [41_999, EXECUTION.done, true],
    [42_000, EXECUTION.done, false],
    [0, EXECUTION.timeout, false],
  ] as const) {
    const cluster = startCluster();
    cluster.requestFencing(n1, 'n3');
    cluster.advanceTo(1000 + duration);
    cluster.finishAgent(1, '', status);
    assert.deepEqual(
      [cluster.runningAgents.length, cluster.now - duration],
      isRepeated ? [1, 2000] : [0, 1000],
    );
  }
});

test('an agent that did not end by itself has not fenced, whatever its exit status', () => {
  const cluster = startCluster();
  cluster.requestFencing(n1, 'n3');
  cluster.finishAgent(0, '', EXECUTION.cancelled);
  assert.deepEqual(cluster.takeAnswers(), ['failed']);
});

test('exit status 2 is a success only for status', () => {
  const cluster = startCluster({ pcmk_host_check: 'status', pcmk_reboot_retries: '1' });
  cluster.requestFencing(n1, 'n3');
  cluster.finishAgent(2);
  assert.deepEqual(cluster.listRunningAgents(), ['n1 d reboot n3']);
  cluster.finishAgent(2);
  assert.deepEqual(cluster.takeAnswers(), ['failed']);
});

test('the action limit covers all calls and their pauses, and a fencing is first', () => {
  const cluster = startCluster({ pcmk_action_limit: '2', fails: 'reboot' });
  cluster.requestFencing(n1, 'n2');
  for (const _ of [1, 2]) TRIGGERS.monitor(cluster);
  TRIGGERS.off(cluster);
  assert.deepEqual(cluster.listRunningAgents(), ['n1 d reboot n2', 'n1 d monitor']);
  assert.deepEqual(cluster.finishAllAgents().slice(2), ['n1 d reboot n2', 'n1 d off n3', 'n1 d monitor']);
});

test('a run that has waited for its device keeps its whole timeout, but waits no longer than that', () => {
  const cluster = startCluster();
  for (const target of ['n2', 'n3', 'spare']) cluster.requestFencing(n1, target);
  for (const _ of [1, 2]) {
    cluster.advanceTo(cluster.now + 50_000);
    assert.deepEqual(listTimeouts(cluster), [60_000]);
    cluster.finishAgent(0);
  }
  assert.deepEqual([cluster.takeAnswers(), cluster.runningAgents], [['ok', 'failed', 'ok'], []]);
});

test('a call ends if the executor is lost or silent, and its late result is ignored', () => {
  const lost = startCluster();
  TRIGGERS.monitor(lost);
  lost.feed(n1, { kind: 'executor-disconnected' });
  assert.deepEqual(lost.takeAnswers(), ['failed']);
  const silent = startCluster();
  TRIGGERS.reboot(silent);
  silent.advanceTo(78_000);
  silent.finishAgent(0);
  assert.deepEqual(silent.takeAnswers(), ['timeout']);
});

test('a delayed run does not start after its device was removed, or after a manual confirmation', () => {
  const removed = startCluster({ pcmk_delay_base: '10' });
  TRIGGERS.reboot(removed);
  removed.configure([]);
  removed.advanceTo(20_000);
  assert.deepEqual([removed.takeAnswers(), removed.runningAgents], [['failed'], []]);
  const confirmed = startCluster({ pcmk_delay_base: '10' });
  TRIGGERS.reboot(confirmed);
  confirmed.sendRequest(n1, { operation: 'confirm', target: nodeName('n3') });
  confirmed.advanceTo(20_000);
  assert.deepEqual(confirmed.runningAgents, []);
});

test('a delayed unfencing still runs after its coordinator has left', () => {
  const cluster = new FencerCluster();
  const order = {
    kind: 'run',
    id: 'x',
    run: 1,
    peer: 'n1',
    device: 'switch',
    target: 'n3',
    action: 'on',
    delay: 500,
  };
  const body = {
    ...order,
    timeout: 1000,
    maxWait: 1000,
    requestedAction: 'reboot',
    client: 'a',
    last: false,
  };
  cluster.feed(n1, { kind: 'message', from: 'n2', body });
  cluster.join(['n1']);
  cluster.advanceTo(1500);
  assert.deepEqual(cluster.listRunningAgents(), ['n1 switch on n3']);
});

test('the pause between two attempts is no wait for a busy device', () => {
  const cluster = startCluster({ pcmk_action_limit: '1' });
  cluster.sendRequest(n1, { operation: 'query-device', device: cluster.devices[0].id });
  cluster.requestFencing(n1, 'n3');
  cluster.advanceTo(60_500);
  for (const exitStatus of [0, 1, 0]) cluster.finishAgent(exitStatus);
  assert.deepEqual(cluster.takeAnswers(), ['ok', 'ok']);
});
