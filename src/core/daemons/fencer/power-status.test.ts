import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defineDevice, FencerCluster } from '../../../../test/support/machines/fencer-cluster.ts';
import { formatFencerQueue } from '../../messages/executor.ts';
import { nodeName } from '../../model/names.ts';
import { EXECUTION } from '../../model/operation-status.ts';
import { attribute } from '../../xml/element.ts';

const createCluster = (parameters = {}, agent = 'fence_status'): FencerCluster =>
  new FencerCluster({ devices: [defineDevice('power', { pcmk_host_map: 'n2:vm-2', ...parameters }, agent)] });

const requestStatus = (cluster: FencerCluster, target = 'n2'): void =>
  cluster.sendRequest('n1', { operation: 'power-status', device: 'power', target: nodeName(target) });

const listStates = ({ replies }: FencerCluster): readonly string[] =>
  replies.map(({ output }) => ['state', 'reason'].flatMap(name => attribute(output, name) ?? []).join(': '));

test('status gets the arguments of a real fencing, without its delay', () => {
  const cluster = createCluster({ pcmk_delay_base: '10s' });
  requestStatus(cluster);
  assert.deepEqual(cluster.listRunningAgents(), ['n1 power status vm-2']);
  const { parameters, timeout } = cluster.runningAgents[0].action;
  assert.equal(timeout, 30_000);
  cluster.finishAgent(0);
  assert.deepEqual(listStates(cluster), ['on']);
  cluster.requestFencing('n1', 'n2');
  cluster.advanceTo(cluster.now + 10_000);
  assert.deepEqual(cluster.runningAgents[0].action.parameters, parameters);
});

test('the exit status 2 means off', () => {
  const cluster = createCluster();
  requestStatus(cluster);
  cluster.finishAgent(2);
  assert.deepEqual(listStates(cluster), ['off']);
});

test('a status fails after its retries', () => {
  const cluster = createCluster({ fails: 'status' });
  requestStatus(cluster);
  assert.equal(cluster.finishAllAgents().length, 2);
  assert.deepEqual(listStates(cluster), ['failed: the agent failed with exit status 1']);
});

test('the device can set the name and the timeout of the action', () => {
  const cluster = createCluster({ pcmk_status_action: 'state', pcmk_status_timeout: '90s' }, 'fence_x');
  requestStatus(cluster);
  assert.deepEqual(cluster.listRunningAgents(), ['n1 power state vm-2']);
  assert.equal(cluster.runningAgents[0].action.timeout, 90_000);
});

for (const [reason, parameters, agent] of [
  ['the agent has no action "status"', {}, 'fence_x'],
  ['the agent has no metadata', {}, 'fence_no_metadata'],
  ['a plugin of cluster-glue has no status of a node', {}, 'external/ssh'],
  ['pcmk_status_action is metadata', { pcmk_status_action: 'metadata' }],
  ['pcmk_status_action is Reboot', { pcmk_status_action: 'Reboot' }],
  ['pcmk_status_action is cut', { pcmk_status_action: 'cut', pcmk_off_action: 'cut' }],
  ['n1 cannot fence n2 with the device power', { pcmk_host_list: 'n3', pcmk_host_map: '' }],
] as const)
  test(`no agent runs if ${reason}`, () => {
    const cluster = createCluster(parameters, agent);
    requestStatus(cluster);
    assert.deepEqual(cluster.listRunningAgents(), []);
    assert.deepEqual(listStates(cluster), [`untested: ${reason}`]);
  });

test('no status runs while a fencing is pending', () => {
  const cluster = createCluster();
  cluster.requestFencing('n2', 'n3');
  requestStatus(cluster);
  assert.deepEqual(listStates(cluster), ['untested: a fencing is pending']);
});

test('a fencing interrupts a running status once, and follows without a retry or a waiting status', () => {
  const cluster = createCluster();
  requestStatus(cluster);
  requestStatus(cluster, 'n3');
  const { call } = cluster.runningAgents[0].action;
  cluster.requestFencing('n1', 'n3');
  const interruptions = cluster.effects.flatMap(effect =>
    effect.kind === 'send-to-executor' && effect.request.kind === 'interrupt-start'
      ? effect.request.resource
      : [],
  );
  assert.deepEqual(interruptions, [formatFencerQueue(call)]);
  const { now } = cluster;
  cluster.finishAgent(1, '', EXECUTION.error);
  assert.deepEqual(cluster.listRunningAgents(), ['n1 power reboot n3']);
  assert.equal(cluster.now, now);
  assert.deepEqual(listStates(cluster), Array(2).fill('untested: a fencing is pending'));
});

test('off does not count if a fencing has begun during the status', () => {
  const cluster = createCluster();
  requestStatus(cluster);
  cluster.requestFencing('n3', 'n2');
  cluster.finishAgent(2);
  assert.deepEqual(listStates(cluster), ['untested: a fencing is pending']);
});
