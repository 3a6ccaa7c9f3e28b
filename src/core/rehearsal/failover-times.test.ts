import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import {
  formatDevice,
  formatPrimitive,
  readStatedCluster,
} from '../../../test/support/clusters/stated-cluster.ts';
import { instant } from '../base/time.ts';
import { predictFailovers } from './failover-times.ts';

const corosync = {
  nodeCount: 3,
  tokenMs: 3000,
  consensusMs: 4000,
  quorumDeviceMs: 0,
  deviceTimeoutMs: 0,
  isTwoNode: false,
};

const predict = (device: Record<string, string>, constraints = '') =>
  predictFailovers(
    readStatedCluster({
      options: { 'stonith-enabled': 'true', 'enable-startup-probes': 'false' },
      resources: `${formatDevice('f', device)}<group id="g">${formatPrimitive('disk')}${formatPrimitive('web')}</group>`,
      history: ['n1 disk start 0 2000', 'n1 web start 0 500'],
      constraints,
    }),
    { corosync },
  );

test('a failover takes the detection, the fencing and the starts in their order', () => {
  assert.deepEqual(predict({ pcmk_delay_max: '5s', pcmk_reboot_timeout: '30s' }), [
    { resource: 'disk', node: 'n1', times: { expectedMs: 9000, slowestMs: 62_000 } },
    { resource: 'web', node: 'n1', times: { expectedMs: 9500, slowestMs: 82_000 } },
  ]);
});

test('a service has no failover time if its node cannot be fenced, or no other node may run it', () => {
  const bans = ['n2', 'n3'].map(
    node => `<rsc_location id="l-${node}" rsc="g" node="${node}" score="-INFINITY"/>`,
  );
  for (const failovers of [predict({ pcmk_host_list: 'n2 n3' }), predict({}, bans.join(''))])
    assert.deepEqual(failovers, [
      { resource: 'disk', node: 'n1' },
      { resource: 'web', node: 'n1' },
    ]);
});

test('a primary needs no failover if another node has one, too', () => {
  const predictWith = (count: number) => {
    const text = `node 1: a attributes master-db=1\nnode 2: b attributes master-db=1\nproperty stonith-enabled=false
primitive db galera\nclone dbs db meta promotable=true promoted-max=${count} clone-max=${count}`;
    return predictFailovers(startOnPaper(text, instant(Date.UTC(2026, 0, 1))), { corosync });
  };
  assert.deepEqual(predictWith(2), []);
  assert.equal(predictWith(1).length, 1);
});

function predictSlowest(facts, times = {}) {
  const ids = ['a', 'b', 'c', 'd', 'e'];
  const status = readStatedCluster({
    nodes: { n1: 'online', n2: 'online' },
    resources: formatDevice('f', {}) + formatDevice('g', {}) + ids.map(id => formatPrimitive(id)).join(''),
    history: ids.map(id => `n1 ${id} start`),
    ...facts,
    options: {
      'stonith-enabled': 'true',
      'enable-startup-probes': 'false',
      'no-quorum-policy': 'ignore',
      ...facts.options,
    },
  });
  return predictFailovers(status, times)[0].times.slowestMs / 1000;
}

test('the limits of parallel actions lengthen a failover', () => {
  assert.equal(predictSlowest({}, { processors: 8 }), 60 + 20);
  // The starts of four services and of two devices can come first.
  assert.equal(predictSlowest({}, { processors: 1 }), 60 + (6 * 20) / 2 + 20);
  assert.equal(predictSlowest({ options: { 'node-action-limit': '1' } }, { processors: 8 }), 60 + 7 * 20);
  assert.equal(predictSlowest({ options: { 'batch-limit': '1' } }), 60 + 7 * 20);
});

test('all devices of a level, the quorum device and transition-delay lengthen a failover', () => {
  const sections =
    '<fencing-topology><fencing-level id="l" target="n1" index="1" devices="f,g"/></fencing-topology>';
  assert.equal(predictSlowest({ sections, options: { 'stonith-action': 'off' } }), 2 * 60 + 20);
  assert.equal(predictSlowest({ sections }), 4 * 60 + 20);
  assert.equal(predictSlowest({ options: { 'transition-delay': '5s' } }), 5 + 60 + 20);
  assert.equal(predictSlowest({}, { corosync: { ...corosync, quorumDeviceMs: 30_000 } }), 7 + 30 + 60 + 20);
});

function predictByWatchdog({ wait = '20s', devices = '', times = {} }): number {
  const status = readStatedCluster({
    options: {
      'stonith-enabled': 'true',
      'enable-startup-probes': 'false',
      'have-watchdog': 'true',
      'stonith-watchdog-timeout': wait,
    },
    resources: devices + formatPrimitive('web'),
    history: ['n1 web start 0 500'],
  });
  return predictFailovers(status, { corosync, ...times })[0].times.expectedMs / 1000;
}

test('the usual time includes the wait for the watchdog, unless a device comes first', () => {
  assert.equal(predictByWatchdog({}), 7 + 20 + 0.5);
  assert.equal(predictByWatchdog({ wait: '-1', times: { sbd: { watchdogMs: 15_000 } } }), 7 + 30 + 0.5);
  assert.equal(predictByWatchdog({ devices: formatDevice('f', {}) }), 7 + 0.5);
});

test('the usual time includes the vote of a quorum device that notices the loss after Corosync', () => {
  const withDevice = (deviceTimeoutMs: number) => ({
    times: { corosync: { ...corosync, quorumDeviceMs: 30_000, deviceTimeoutMs } },
  });
  assert.equal(predictByWatchdog(withDevice(10_000)), 12 + 20 + 0.5);
  assert.equal(predictByWatchdog(withDevice(3000)), 7 + 20 + 0.5);
});

test('the failover from the first of two nodes includes the wait of the second, unless a device has a delay', () => {
  const predictOfTwo = (node: string, device: Record<string, string>) => {
    const status = readStatedCluster({
      nodes: { n1: 'online', n2: 'online' },
      options: { 'stonith-enabled': 'true', 'enable-startup-probes': 'false', 'no-quorum-policy': 'ignore' },
      resources: formatDevice('f', device) + formatPrimitive('web'),
      history: [`${node} web start 0 500`],
    });
    const [failover] = predictFailovers(status, { corosync: { ...corosync, nodeCount: 2, isTwoNode: true } });
    return failover?.times?.expectedMs;
  };
  assert.equal(predictOfTwo('n1', {}), 12_500);
  assert.equal(predictOfTwo('n2', {}), 7500);
  assert.equal(predictOfTwo('n1', { pcmk_delay_base: '0' }), 7500);
});
