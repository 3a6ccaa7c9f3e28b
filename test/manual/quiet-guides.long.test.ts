/** The clusters of the guides, with the defaults of `init`, in the simulator. test/lab/quiet-day.test.ts has that of PostgreSQL. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../../src/core/base/time.ts';
import { applyChange } from '../../src/planning/change.ts';
import { createCib } from '../../src/playground/example.ts';
import { ALERT, collectAlerts } from '../support/clusters/incident-alerts.ts';
import { ScenarioCluster } from '../support/clusters/scenario-cluster.ts';
import { formatNodes, readGuide } from './guides.ts';

const MINUTE = 60_000;
const DEFAULTS = 'rsc_defaults resource-stickiness=1 early-monitor=true self-heal=true';
const POWER = 'primitive power stonith:fence_apc';

function startGuide(page: string): ScenarioCluster {
  const changes = readGuide(page);
  const cib = [DEFAULTS, ALERT, ...(changes.join().includes('stonith:') ? [] : [POWER]), ...changes].reduce(
    (before, update) => applyChange(before, { update }, instant(0)).cib,
    createCib(formatNodes(3)),
  );
  const cluster = new ScenarioCluster(1, cib);
  cluster.run(2 * MINUTE);
  return cluster;
}

for (const page of ['start/three-servers.md', 'operating/own-application.md'])
  test(`in the cluster of ${page}, reboots send no alert, and a node that stays off sends one`, () => {
    const cluster = startGuide(page);
    const take = collectAlerts(cluster);
    const wait = (minutes: number) =>
      take(minutes * MINUTE).map(alert => `${alert.CRM_alert_incident_state}: ${alert.CRM_alert_desc}`);
    const switchOff = (name: string): void => {
      cluster.node(name).supervisor.handle({ kind: 'shut-down' });
      cluster.run(MINUTE);
      cluster.node(name).powerOff();
    };

    // Together, the three reboots take longer than the delay of the alert.
    for (const name of ['node1', 'node2', 'node3']) {
      switchOff(name);
      assert.deepEqual(wait(6), [], name);
      cluster.node(name).powerOn();
      assert.deepEqual(wait(1), [], name);
    }

    switchOff('node2');
    assert.deepEqual(wait(17), ['open: node2 is offline']);
    cluster.node('node2').powerOn();
    assert.deepEqual(wait(1), ['resolved: node2 is offline']);
    assert.deepEqual(cluster.fenced, []);
  });
