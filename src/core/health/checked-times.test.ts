import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withCheck } from '../../../test/support/clusters/checked-nodes.ts';
import { startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { createOverview } from './overview.ts';

const FAST = {
  nodeCount: 2,
  tokenMs: 3000,
  consensusMs: 600,
  quorumDeviceMs: 5000,
  deviceTimeoutMs: 3000,
  watchdogMs: 10_000,
};

/** Both nodes have stored these times. */
function listUnsafeSettings(times, { wait = '20s', resources = '' } = {}): readonly string[] {
  const start = startOnPaper(
    `node 1: node1\nnode 2: node2\n${resources}
property have-watchdog=true stonith-watchdog-timeout=${wait} cluster-infrastructure=corosync`,
    Date.UTC(2026, 0, 1),
  );
  const status = withCheck(withCheck(start, 'node1', { times }), 'node2', { times });
  return createOverview(status).problems.flatMap(({ kind, text }) => (kind === 'unsafe-setting' ? text : []));
}

test('the short times are no unsafe setting, and neither is the check of a release without times', () => {
  assert.deepEqual(listUnsafeSettings(FAST), []);
  assert.deepEqual(listUnsafeSettings(undefined, { wait: '15s' }), []);
});

test('the times of the hosts are judged with the wait of the present CIB, once for all nodes', () => {
  assert.deepEqual(listUnsafeSettings(FAST, { wait: '15s' }), [
    'Unsafe setting: with the watchdog timeout of sbd (10 s) and sync_timeout of the quorum device (5 s), a lost node can run for 19 s, but counts as fenced after 15 s: its services can run twice',
  ]);
});

test('the wait does not matter for nodes that no watchdog fences', () => {
  const resources = 'primitive watchdog stonith:fence_watchdog params pcmk_host_list=node3';
  assert.deepEqual(listUnsafeSettings(FAST, { wait: '15s', resources }), []);
});

test('times of Corosync that do not fit together are an unsafe setting', () => {
  assert.match(listUnsafeSettings({ ...FAST, deviceTimeoutMs: 10_000 }).join(), /can lose their quorum/);
  assert.match(listUnsafeSettings({ ...FAST, nodeCount: 3 }).join(), /totem.consensus \(0.6 s\)/);
});
