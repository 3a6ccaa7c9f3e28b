import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defineDevice, FencerCluster } from '../../../../test/support/machines/fencer-cluster.ts';
import { TEST_HOST } from '../../../../test/support/machines/host-properties.ts';
import { seconds } from '../../base/time.ts';
import { attribute } from '../../xml/element.ts';
import type { DevicePlacement } from '../contract.ts';

function startCluster({
  devices = [] as DevicePlacement,
  timeout = '-1',
  hosts = '',
  level = '',
  hasSbd = true,
  status = '',
} = {}) {
  const options = `<cluster_property_set id="s"><nvpair id="t" name="stonith-watchdog-timeout" value="${timeout}"/></cluster_property_set>`;
  const list = `<instance_attributes id="p"><nvpair id="h" name="pcmk_host_list" value="${hosts}"/></instance_attributes>`;
  const restriction =
    hosts && `<primitive id="watchdog" class="stonith" type="fence_watchdog">${list}</primitive>`;
  const levels = level && `<fencing-level id="l" target="n3" index="1" devices="${level}"/>`;
  const sections = `<crm_config>${options}</crm_config><resources>${restriction}</resources><fencing-topology>${levels}</fencing-topology>`;
  const cluster = new FencerCluster({
    devices,
    cib: `<cib><configuration>${sections}</configuration><status>${status}</status></cib>`,
  });
  if (hasSbd) cluster.host = { ...TEST_HOST, watchdogTimeout: seconds(5) };
  return cluster;
}

test('without a device, a lost node counts as fenced after fencing-watchdog-timeout', () => {
  const cluster = startCluster();
  cluster.join(['n1', 'n2']);
  cluster.requestFencing('n1', 'n3');
  cluster.advanceTo(10_999);
  assert.deepEqual(cluster.takeLog(), []);
  cluster.advanceTo(11_000);
  assert.deepEqual(cluster.takeAnswers(), ['ok']);
});

test('a running target resets its host, and counts as fenced only if it is away at the end', () => {
  for (const isAway of [true, false]) {
    const cluster = startCluster();
    cluster.requestFencing('n1', 'n3');
    assert.deepEqual(cluster.takeLog(), ['n3 panic']);
    if (isAway) cluster.join(['n1', 'n2']);
    cluster.advanceTo(10_999);
    assert.deepEqual(cluster.takeLog(), []);
    cluster.advanceTo(11_000);
    assert.deepEqual(cluster.takeAnswers(), [isAway ? 'ok' : 'failed']);
  }
});

test('the fencing fails if the target rejoins before its watchdog has reset it', () => {
  for (const wasPeer of [true, false]) {
    const cluster = startCluster();
    if (!wasPeer) cluster.join(['n1', 'n2']);
    cluster.requestFencing('n1', 'n3');
    cluster.join(['n1', 'n2']);
    cluster.join(['n1', 'n2', 'n3']);
    cluster.settle();
    assert.deepEqual(cluster.takeAnswers(), ['failed']);
  }
});

test('a partition without quorum uses no watchdog: the target may have quorum', () => {
  const cluster = startCluster();
  cluster.join(['n1'], { quorate: false });
  cluster.requestFencing('n1', 'n3');
  cluster.advanceTo(20_000);
  assert.deepEqual(cluster.takeAnswers(), ['no-device']);
});

test('the fencing fails if the coordinator is without quorum for a part of the timeout', () => {
  const cluster = startCluster();
  cluster.join(['n1', 'n2']);
  cluster.requestFencing('n1', 'n3');
  cluster.join(['n1'], { quorate: false });
  cluster.settle();
  cluster.join(['n1', 'n2']);
  cluster.advanceTo(20_000);
  assert.deepEqual(cluster.takeAnswers(), ['failed']);
});

test('no watchdog is used without the option, without sbd, or to unfence', () => {
  for (const [settings, action] of [
    [{ timeout: '0' }, 'off'],
    [{ timeout: '10s', hasSbd: false }, 'off'],
    [{}, 'on'],
  ] as const) {
    const cluster = startCluster(settings);
    cluster.requestFencing('n1', 'n3', { action });
    assert.deepEqual(cluster.takeAnswers(), ['no-device']);
  }
});

test('watchdogs are used only after all devices, and only for the targets of a configured fence_watchdog', () => {
  const devices = [defineDevice('switch', { fails: 'reboot', pcmk_reboot_retries: '1' })];
  const cluster = startCluster({ devices, hosts: 'N3', timeout: '10s', hasSbd: false });
  cluster.join(['n1']);
  cluster.requestFencing('n1', 'n3');
  cluster.requestFencing('n1', 'n2', { request: 2 });
  assert.deepEqual(cluster.finishAllAgents(), ['n1 switch reboot n3', 'n1 switch reboot n2']);
  assert.deepEqual(cluster.takeLog(), ['n1 ended reboot n2 false', 'n1 outcome 2 failed']);
  cluster.advanceTo(20_000);
  assert.deepEqual(cluster.takeLog(), ['n1 ended reboot n3 true', 'n1 outcome 1 ok']);
});

test('the watchdog can be a step of a level', () => {
  const cluster = startCluster({ devices: [defineDevice('disk', {}, 'fence_disk')], level: 'watchdog,disk' });
  cluster.join(['n1']);
  cluster.requestFencing('n1', 'n3');
  assert.deepEqual(cluster.runningAgents, []);
  cluster.advanceTo(11_000);
  assert.deepEqual([cluster.finishAllAgents(), cluster.takeAnswers()], [['n1 disk off n3'], ['ok']]);
});

test('the device watchdog answers queries while fencing by watchdog is enabled', () => {
  const cluster = startCluster({ hosts: 'n2' });
  cluster.sendRequest('n1', { operation: 'list-targets', device: 'watchdog' });
  const [reply] = cluster.replies;
  assert.deepEqual(reply?.ok && reply.output?.children.map(target => attribute(target, 'name')), ['n2']);
  cluster.sendRequest('n1', { operation: 'query-device', device: 'other' });
  assert.deepEqual(cluster.takeAnswers(), ['ok', 'no-such-object']);
  const disabled = startCluster({ timeout: '0' });
  disabled.sendRequest('n1', { operation: 'query-device', device: 'watchdog' });
  assert.deepEqual(disabled.takeAnswers(), ['no-such-object']);
});

test('a remote node counts as fenced by its watchdog only if it has no connection at the end', () => {
  for (const isConnected of [true, false]) {
    const status = `<node_state id="r1" uname="r1" remote_node="true" in_ccm="${isConnected}"/>`;
    const cluster = startCluster({ status });
    cluster.requestFencing('n1', 'r1');
    cluster.advanceTo(11_000);
    assert.deepEqual(cluster.takeAnswers(), [isConnected ? 'failed' : 'ok']);
  }
});

test('the log says how long the coordinator waits for the watchdog', () => {
  const cluster = startCluster({ timeout: '30s' });
  cluster.requestFencing('n1', 'n3');
  assert.ok(cluster.listLogLines('n1').includes('notice: waiting 30 s for n3 to be reset by its watchdog'));
});
