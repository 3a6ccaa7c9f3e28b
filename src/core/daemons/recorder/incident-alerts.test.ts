import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Checker } from '../../../sim/world/checker.ts';
import { RecordedCluster } from '../../../testing/recorded-cluster.ts';

const ALERT = 'alert pager /usr/bin/pager meta incidents=true to ops\n';

/** `take` returns the variables of the alerts since its last call. */
function startCluster(text = '') {
  const cluster = new RecordedCluster(`${ALERT}${text}`);
  const alerts = [];
  const collector = new Checker();
  collector.executorRequested = (_node, { alert }) => alert && alerts.push(alert.environment);
  cluster.world.addChecker(collector);
  const take = durationMs => {
    cluster.run(durationMs);
    return alerts.splice(0);
  };
  return { cluster, take };
}

const listStates = alerts => alerts.map(alert => `${alert.CRM_alert_kind} ${alert.CRM_alert_incident_state}`);
const BOTH = ['incident open', 'incident resolved'];

test('each crash of a service gives one alert with its story, and one when it is resolved; routine work gives none', () => {
  const { cluster, take } = startCluster();
  cluster.change('primitive ip ocf:heartbeat:IPaddr2 params ip=192.0.2.15');
  assert.deepEqual(take(15_000), []);
  cluster.kill('web');
  const [open, resolved, ...others] = take(25_000);
  assert.deepEqual(listStates([open, resolved, ...others]), BOTH);
  assert.match(open.CRM_alert_desc, /^monitor of web on node1 failed: .*; web was away for /);
  assert.match(open.CRM_alert_story, /what +monitor of web.*decided +will recover web.*done .*away +web: /s);
  assert.equal(resolved.CRM_alert_incident, open.CRM_alert_incident);
  cluster.kill('web');
  const second = take(25_000);
  assert.deepEqual(listStates(second), BOTH);
  assert.notEqual(second[0].CRM_alert_incident, open.CRM_alert_incident);
});

test('the loss of the DC gives one alert, and is resolved when the node has joined again', () => {
  const { cluster, take } = startCluster();
  const dc = cluster.readEvents('node2').findLast(({ kind }) => kind === 'settled').author;
  cluster.node(dc).reset();
  const alerts = take(90_000);
  assert.deepEqual(listStates(alerts), BOTH);
  assert.match(alerts[0].CRM_alert_desc, new RegExp(`^${dc} was lost.*; ${dc} not back yet$`));
  assert.match(alerts[1].CRM_alert_story, new RegExp(`${dc} joined the cluster`));
});

test('a service that a lost gateway has stopped gives an alert, which is resolved only by its start', () => {
  const { cluster, take } = startCluster(
    'location connected mail rule -inf: #uname ne node3 or pingd eq 0\n',
  );
  const setConnection = value =>
    cluster.send(
      { kind: 'attribute', operation: 'update', node: 'node3', name: 'pingd', value },
      'attrd_updater',
    );
  setConnection('0');
  const alerts = take(45_000);
  assert.deepEqual(listStates(alerts), ['incident open']);
  assert.match(alerts[0].CRM_alert_desc, /mail is down$/);
  setConnection('1');
  assert.deepEqual(listStates(take(15_000)), ['incident resolved']);
});
