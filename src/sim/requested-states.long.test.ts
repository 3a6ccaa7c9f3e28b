/** A state that a person has requested does not last for ever in silence. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HealingCluster } from '../../test/support/clusters/healing-cluster.ts';
import { ALERT, collectAlerts } from '../../test/support/clusters/incident-alerts.ts';
import { listRecordedIncidents } from '../core/events/incidents.ts';
import { listTroubles } from '../core/events/trouble.ts';
import { createOverview } from '../core/health/overview.ts';
import { selectWarnings } from '../core/health/problems.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

function startCluster() {
  const cluster = new HealingCluster(`primitive ip IPaddr2 params ip=192.0.2.1 op monitor interval=5min
primitive shop ocf:heartbeat:anything op monitor interval=5min\ngroup site ip shop\n${ALERT}`);
  const take = collectAlerts(cluster);
  const wait = (durationMs: number) =>
    take(durationMs).map(alert => `${alert.CRM_alert_incident_state}: ${alert.CRM_alert_desc}`);
  const setClocks = (offsetMs: number) => {
    for (const node of cluster.world.nodes) node.setClock(offsetMs);
  };
  return { cluster, take, wait, setClocks };
}

function switchOff(cluster: HealingCluster, name: string): void {
  cluster.node(name).supervisor.handle({ kind: 'shut-down' });
  cluster.run(20_000);
  cluster.node(name).powerOff();
}

function restartDaemons(cluster: HealingCluster, names: readonly string[]): void {
  for (const name of names) {
    cluster.node(name).endSupervisor(false);
    cluster.run(40_000);
  }
}

test('a reboot that hangs gives one alert after 15 minutes, which the join resolves even in a maintenance', () => {
  const { cluster, wait } = startCluster();
  switchOff(cluster, 'n3');
  assert.deepEqual(wait(14 * MINUTE), []);
  assert.deepEqual(wait(2 * MINUTE), ['open: n3 is offline']);

  restartDaemons(cluster, ['n1', 'n2']);
  cluster.change('property maintenance-mode=true');
  assert.deepEqual(wait(20 * MINUTE), []);

  cluster.node('n3').powerOn();
  assert.deepEqual(wait(MINUTE), ['resolved: n3 is offline']);
});

test('a node that boots without its pacemakerd gives that alert, too', () => {
  const { cluster, wait } = startCluster();
  switchOff(cluster, 'n3');
  cluster.node('n3').startSupervisor = () => undefined;
  cluster.node('n3').powerOn();
  assert.deepEqual(wait(17 * MINUTE), ['open: n3 runs Corosync, but has not joined']);
});

test('a crashed node that stays off gets no second alert, also from a restarted DC', () => {
  const { cluster, wait } = startCluster();
  cluster.destroy('n3');
  assert.match(wait(MINUTE).join('\n'), /^open: n3 was lost; .*n3 not back yet$/);

  restartDaemons(cluster, ['n1', 'n2']);
  assert.deepEqual(wait(20 * MINUTE), []);
});

test('a node that is off in standby gets one reminder after a day, across changes of the DC, and no incident', () => {
  const { cluster, take, wait, setClocks } = startCluster();
  cluster.change('node 3: n3 attributes standby=on');
  cluster.run(20_000);
  switchOff(cluster, 'n3');
  assert.deepEqual(wait(20 * MINUTE), []);

  restartDaemons(cluster, ['n1', 'n2']);
  setClocks(23.5 * HOUR);
  assert.deepEqual(wait(5 * MINUTE), []);
  const [reminder, ...others] = take(5 * MINUTE);
  assert.deepEqual(others, []);
  assert.equal(reminder.CRM_alert_incident_state, 'reminder');
  assert.equal(reminder.CRM_alert_desc, 'n3 is still in standby, and offline');
  assert.match(reminder.CRM_alert_story, /next +If the work is done, run "crm node online n3"/);
  assert.deepEqual(listRecordedIncidents(cluster.readEvents('n1')).flatMap(listTroubles), []);

  // The node that returns has missed the reminder, and becomes the DC.
  setClocks(50 * HOUR);
  cluster.node('n3').powerOn();
  cluster.run(MINUTE);
  restartDaemons(cluster, ['n1', 'n2']);
  assert.equal(cluster.dc.member.name, 'n3');
  assert.deepEqual(wait(MINUTE), []);
  assert.deepEqual(selectWarnings(createOverview(cluster.status, []).problems), []);
});

test('the states of one piece of work share their reminder, and a state that begins again has a new day', () => {
  const { cluster, wait, setClocks } = startCluster();
  for (const text of ['group site ip shop meta maintenance=true', 'node 2: n2 attributes maintenance=on']) {
    cluster.change(text);
    cluster.run(MINUTE);
  }
  cluster.change('property maintenance-mode=true');
  cluster.run(MINUTE);

  setClocks(12 * HOUR);
  for (const value of [false, true]) {
    cluster.change(`property maintenance-mode=${value}`);
    cluster.run(MINUTE);
  }

  setClocks(25 * HOUR);
  assert.deepEqual(wait(MINUTE), ['reminder: n2 is still in maintenance; site is still in maintenance']);
  setClocks(37 * HOUR);
  assert.deepEqual(wait(MINUTE), ['reminder: the cluster is still in maintenance mode']);
});
