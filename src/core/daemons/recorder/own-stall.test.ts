import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ALERT, collectAlerts } from '../../../../test/support/clusters/incident-alerts.ts';
import { RecordedCluster } from '../../../../test/support/clusters/recorded-cluster.ts';
import { readStalledNode } from '../../messages/stalled-node.ts';

function startCluster() {
  const cluster = new RecordedCluster(ALERT);
  const take = collectAlerts(cluster);
  assert.deepEqual(take(15_000), []);
  const dc = cluster.readEvents('node1').findLast(({ kind }) => kind === 'settled').author;
  return {
    cluster,
    dc,
    other: dc === 'node1' ? 'node2' : 'node1',
    report: (node: string, isStalled: boolean) =>
      cluster.node(node).supervisor.handle({ kind: 'delivery', isStalled }),
    listAlerts: (ms: number) =>
      take(ms).map(alert => `${alert.CRM_alert_incident_state} from ${alert.CRM_alert_node}`),
  };
}

for (const role of ['dc', 'other'] as const)
  test(`only the stalled node sends the alerts, and no DC resolves them: ${role}`, () => {
    const { report, listAlerts, [role]: node } = startCluster();
    report(node, true);
    assert.deepEqual(listAlerts(6000), [`open from ${node}`]);
    assert.deepEqual(listAlerts(180_000), []);
    report(node, false);
    assert.deepEqual(listAlerts(60_000), [`resolved from ${node}`]);
  });

test('the first delivery resolves the alert from before a reboot', () => {
  const { cluster, report, listAlerts, other } = startCluster();
  report(other, true);
  assert.deepEqual(listAlerts(6000), [`open from ${other}`]);
  cluster.node(other).reset();
  listAlerts(120_000);
  report(other, false);
  assert.deepEqual(listAlerts(60_000), [`resolved from ${other}`]);
});

test('a delivery without a stall leaves no event', () => {
  const { cluster, report, listAlerts, other } = startCluster();
  const before = cluster.readEvents(other);
  report(other, false);
  assert.deepEqual(listAlerts(15_000), []);
  assert.deepEqual(cluster.readEvents(other), before);
});

test('the controller names its node to tools while the stall lasts', () => {
  const { cluster, report, other } = startCluster();
  const read = () =>
    readStalledNode(
      cluster.request(cluster.node(other), { kind: 'controller', operation: 'who-am-i' }).output,
    );
  report(other, true);
  assert.equal(read(), other);
  report(other, false);
  assert.equal(read(), undefined);
});
