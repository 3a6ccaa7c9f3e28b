import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readSbdSettings } from '../core/model/sbd-settings.ts';
import { findStaleDeviceTimes, readNodeTimes } from './times.ts';

const FAST_DEVICE = 'quorum {\ndevice {\ntimeout: 3000\nsync_timeout: 5000\n}\n}\n';

const createFacts = ({
  configuration = FAST_DEVICE,
  disk = '',
  activeUnits = ['sbd'],
  deviceStatus = '',
} = {}) => ({
  configuration,
  deviceStatus,
  units: { activeUnits },
  sbd: { settings: readSbdSettings({ SBD_WATCHDOG_TIMEOUT: '10', SBD_DEVICE: disk }) },
});

/** The second heartbeat is that of the connection to the server. */
const formatStatus = (timeoutMs: number, syncMs: number): string =>
  `Node ID:\t\t1\nHB interval:\t\t${timeoutMs}ms\nSync HB interval:\t${syncMs}ms\n\nHB interval:\t\t2400ms\n`;

test('the watchdog counts only for a running sbd without disks', () => {
  const corosync = {
    nodeCount: 0,
    tokenMs: 3000,
    consensusMs: 3600,
    quorumDeviceMs: 5000,
    deviceTimeoutMs: 3000,
  };
  assert.deepEqual(readNodeTimes(createFacts()), { ...corosync, watchdogMs: 10_000 });
  assert.deepEqual(readNodeTimes(createFacts({ disk: '/dev/a' })), corosync);
  assert.deepEqual(readNodeTimes(createFacts({ activeUnits: [] })), corosync);
});

test('a time that would spoil the stored check is left out', () => {
  assert.equal(readNodeTimes(createFacts({ configuration: 'totem {\ntoken: -1\n}\n' })), undefined);
  assert.equal(readNodeTimes(createFacts({ configuration: '' })), undefined);
});

test('a corosync-qdevice that runs with other times than the file is a finding', () => {
  const find = (deviceStatus: string) => findStaleDeviceTimes(createFacts({ deviceStatus })).join();
  assert.match(find(formatStatus(10_000, 5000)), /\(timeout 10 s, sync_timeout 5 s\)/);
  assert.match(find(formatStatus(3000, 30_000)), /sync_timeout 30 s/);
  assert.equal(find(formatStatus(3000, 5000)), '');
  assert.equal(find(''), '');
});
