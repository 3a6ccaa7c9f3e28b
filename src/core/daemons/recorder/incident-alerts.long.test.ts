import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ALERT, collectAlerts } from '../../../../test/support/clusters/incident-alerts.ts';
import { RecordedCluster } from '../../../../test/support/clusters/recorded-cluster.ts';
import { summarizeIncidents } from '../../../planning/history/incident-summaries.ts';
import { formatMark } from '../../cib/procedure-records.ts';
import { listRecordedIncidents } from '../../events/incidents.ts';
import { isResolved } from '../../events/trouble.ts';

function startCluster(text = '') {
  const cluster = new RecordedCluster(`${ALERT}${text}`);
  return { cluster, take: collectAlerts(cluster) };
}

const listTexts = alerts => alerts.map(alert => `${alert.CRM_alert_incident_state}: ${alert.CRM_alert_desc}`);
const listStates = alerts => alerts.map(alert => `${alert.CRM_alert_kind} ${alert.CRM_alert_incident_state}`);
const listPage = cluster =>
  summarizeIncidents(cluster.readEvents('node2')).flatMap(({ state, cost }) =>
    state === 'routine' ? [] : `${state}: ${cost}`,
  );
const BOTH = ['incident open', 'incident resolved'];
/** A service must run for a minute after its failure. */
const RECOVERY_MS = 85_000;

test('each crash of a service gives one alert with its story, and one when it is resolved; routine work gives none', () => {
  const { cluster, take } = startCluster();
  cluster.change('primitive ip ocf:heartbeat:IPaddr2 params ip=192.0.2.15');
  assert.deepEqual(take(15_000), []);
  cluster.printErrors(() => 'private words');
  cluster.kill('web');
  const [open, resolved, ...others] = take(RECOVERY_MS);
  assert.ok(cluster.readEvents('node1').some(({ errorLine }) => errorLine === 'private words'));
  assert.doesNotMatch(JSON.stringify([open, resolved]), /private words/);
  assert.deepEqual(listStates([open, resolved, ...others]), BOTH);
  assert.match(open.CRM_alert_desc, /^monitor of web on node1 failed; web was away for /);
  assert.match(open.CRM_alert_story, /what +monitor of web.*decided +will recover web.*done .*away +web: /s);
  assert.equal(resolved.CRM_alert_incident, open.CRM_alert_incident);
  cluster.run(60_000);
  cluster.kill('web');
  const second = take(RECOVERY_MS);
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
  assert.equal(alerts[0].CRM_alert_desc, 'mail was stopped on node3 without a request; mail is down');
  setConnection('1');
  assert.deepEqual(listStates(take(15_000)), ['incident resolved']);
});

test('the subject of a demotion by a score names the service, and no score', () => {
  const { cluster, take } = startCluster();
  // Until then, the score would belong to the start of the cluster.
  take(70_000);
  const request = { kind: 'attribute', operation: 'update', name: 'master-db', value: '-INFINITY' };
  cluster.send({ ...request, node: 'node1' }, 'crm_attribute');
  const [text] = listTexts(take(60_000));
  assert.match(text, /^open: \w+ was (stopped|demoted) on node1 without a request; .*db.* away/);
  assert.doesNotMatch(text, /score|INFINITY/);
});

const UNREADY = 'db-clone on node2 is not ready to take over';

test('a replica that stays unready is an incident of its own, which a standby does not resolve', () => {
  const { cluster, take } = startCluster();
  const setAttributes = (text, durationMs) => {
    cluster.change(`node 2: node2 attributes ${text}`);
    return listTexts(take(durationMs));
  };
  assert.deepEqual(setAttributes('master-db=-1000', 20_000), []);
  assert.deepEqual(setAttributes('master-db=90', 20_000), []);
  assert.deepEqual(setAttributes('master-db=-1000', 20_000), []);
  assert.deepEqual(listTexts(take(20_000)), [`open: ${UNREADY}`]);
  cluster.kill('mail');
  assert.deepEqual(listStates(take(RECOVERY_MS)), BOTH);
  assert.deepEqual(setAttributes('master-db=-1000 standby=on', 40_000), []);
  assert.deepEqual(setAttributes('master-db=-1000 standby=off', 50_000), []);
  assert.deepEqual(setAttributes('master-db=90', 20_000), [`resolved: ${UNREADY}`]);
});

test('a replica that cannot start again is an incident until its cleanup', () => {
  const { cluster, take } = startCluster();
  cluster.misbehave('db', 'start', 'node2', { startFailureShare: 1 });
  cluster.kill('db', 'node2');
  assert.equal(listTexts(take(70_000)).at(-1), `open: ${UNREADY}`);
  cluster.send({ kind: 'controller', operation: 'refresh', failuresOnly: true }, 'crm');
  assert.deepEqual(listTexts(take(30_000)), [`resolved: ${UNREADY}`]);
});

test('a missing vote of the quorum device gives one alert, also across a restart of each pacemakerd', () => {
  const { cluster, take } = startCluster();
  const report = isMissing => cluster.node('node3').supervisor.handle({ kind: 'device-vote', isMissing });
  const text = 'node3 has no vote from the quorum device';
  report(true);
  assert.deepEqual(listTexts(take(45_000)), [`open: ${text}`]);
  for (const node of cluster.world.nodes) {
    node.endSupervisor(false);
    assert.deepEqual(listTexts(take(40_000)), []);
  }
  report(false);
  assert.deepEqual(listTexts(take(20_000)), [`resolved: ${text}`]);
});

test('a procedure gives an alert a minute after its mark has expired', () => {
  const { cluster, take } = startCluster();
  const input = formatMark('crm cluster drill', cluster.node('node2').clock() + 45_000);
  cluster.send({ kind: 'cib', operation: 'create', section: 'status', input }, 'crm');
  assert.deepEqual(take(95_000), []);
  assert.deepEqual(listTexts(take(30_000)), ['open: "crm cluster drill" is unfinished']);
  cluster.send({ kind: 'cib', operation: 'delete', xpath: '//procedure' }, 'crm');
  assert.deepEqual(listStates(take(15_000)), ['incident resolved']);
});

test('the failure of a further service gives an alert while a long start keeps the incident open', () => {
  const { cluster, take } = startCluster('op_defaults timeout=600s\n');
  cluster.misbehave('web', 'start', 'node1', { duration: 300_000 });
  cluster.kill('web');
  assert.deepEqual(listStates(take(50_000)), ['incident open']);
  cluster.kill('mail');
  assert.match(listTexts(take(50_000)).join(), /^open: .*mail was away/);
  assert.deepEqual(listStates(take(300_000)), ['incident resolved']);
});

test('a failure just after the resolution opens the incident again', () => {
  const { cluster, take } = startCluster();
  cluster.kill('web');
  assert.deepEqual(listStates(take(RECOVERY_MS)), BOTH);
  cluster.breakFencing();
  // The recorder has no event for a request of the web server, and this failure starts no transition.
  cluster.request(cluster.node('node2'), {
    kind: 'fencer',
    operation: 'fence',
    target: 'node3',
    action: 'reboot',
  });
  assert.deepEqual(listStates(take(200_000)), BOTH);
});

test('an incident ends with the deletion of its service', () => {
  const { cluster, take } = startCluster(
    'primitive old ocf:heartbeat:Dummy op monitor interval=5s on-fail=stop\n',
  );
  cluster.kill('old');
  assert.deepEqual(listStates(take(45_000)), ['incident open']);
  cluster.send({ kind: 'cib', operation: 'delete', xpath: "//primitive[@id='old']" }, 'crm');
  const alerts = take(15_000);
  assert.deepEqual(listStates(alerts), ['incident resolved']);
  assert.match(alerts[0].CRM_alert_desc, /; old was away for (about )?[45]\d/);
  const events = cluster.readEvents('node2');
  assert.ok(listRecordedIncidents(events).every(incident => isResolved(incident, events)));
});

test('a fault gives its alerts after the clocks were set back', () => {
  const { cluster, take } = startCluster();
  for (const node of cluster.world.nodes) node.setClock(-3_600_000);
  take(40_000);
  cluster.kill('web');
  assert.deepEqual(listStates(take(RECOVERY_MS)), BOTH);
});

test('the alerts of both sides of a split are resolved, once each', () => {
  const { cluster, take } = startCluster('property stonith-enabled=false\n');
  const listIds = (alerts, state) =>
    alerts
      .flatMap(alert => (alert.CRM_alert_incident_state === state ? alert.CRM_alert_incident : []))
      .sort();
  cluster.world.network.partition([0, 0, 1]);
  const alerts = take(50_000);
  assert.match(alerts.find(alert => alert.CRM_alert_node === 'node3').CRM_alert_desc, /mail.* may be down/);
  const open = listIds(alerts, 'open');
  assert.equal(new Set(open).size, 2);
  cluster.world.network.partition([0, 0, 0]);
  assert.deepEqual(listIds(take(90_000), 'resolved'), open);
});

test('a node that boots alone gives an alert, which is resolved when the services run', () => {
  const { cluster, take } = startCluster();
  for (const name of ['node1', 'node3']) cluster.node(name).powerOff();
  cluster.node('node2').reset();
  const text = 'no quorum without node1, node3, so db-clone, site, mail, vm may be down';
  assert.deepEqual(listTexts(take(120_000)), [`open: ${text}`]);
  cluster.misbehave('web', 'start', 'node1', { duration: 15_000 });
  for (const name of ['node1', 'node3']) cluster.node(name).powerOn();
  assert.deepEqual(take(15_000), []);
  const texts = listTexts(take(60_000)).filter(other => !other.includes('power cut'));
  assert.deepEqual(texts, [`resolved: ${text}`]);
});

test('a clean stop and start of all hosts is routine', () => {
  const { cluster, take } = startCluster();
  for (const node of cluster.world.nodes) node.supervisor.handle({ kind: 'shut-down' });
  take(40_000);
  for (const node of cluster.world.nodes) node.reset(25_000);
  assert.deepEqual(listTexts(take(70_000)), []);
  assert.deepEqual(listPage(cluster), []);
});

test('a reset of all hosts gives an alert, which stays open in maintenance mode', () => {
  const { cluster, take } = startCluster();
  for (const node of cluster.world.nodes) node.reset(25_000);
  assert.deepEqual(listStates(take(70_000)), BOTH);
  cluster.change('property maintenance-mode=true');
  take(5000);
  for (const node of cluster.world.nodes) node.reset(25_000);
  assert.match(listTexts(take(70_000)).join(), /^open: [^:]* went down without a recorded stop[^:]*$/);
  assert.match(listPage(cluster).at(-1), /^open/);
  cluster.change('property maintenance-mode=false');
  assert.deepEqual(listStates(take(40_000)), ['incident resolved']);
});

test('the subject has a fencing that fails', () => {
  const { cluster, take } = startCluster();
  cluster.breakFencing();
  cluster.destroy('node3');
  assert.match(
    listTexts(take(200_000)).at(-1),
    /^open: node3 was lost.*; fencing of node3 failed; .*may be down/,
  );
});

test('the subject has the fencing after a failed stop', () => {
  const { cluster, take } = startCluster();
  cluster.misbehave('mail', 'stop', 'node3', { duration: 200_000 });
  cluster.kill('mail');
  assert.match(listTexts(take(220_000)).at(-1), /monitor of mail .*; node3 was fenced; /);
});

for (const stopMs of [100, 15_000])
  test(`the downtime after a lost carrier is a lower limit, with a stop of ${stopMs} ms`, () => {
    const { cluster, take } = startCluster(
      'primitive cable ocf:pacemaker:carrier params ip=192.0.2.14\nclone cables cable\nlocation wired mail rule -inf: carrier eq 0\n',
    );
    cluster.misbehave('mail', 'stop', 'node3', { duration: stopMs });
    cluster.send(
      { kind: 'attribute', operation: 'update', node: 'node3', name: 'carrier', value: '0' },
      'attrd_updater',
    );
    assert.match(listTexts(take(28_000))[0], /mail was away for [\d.]+ s \(at least\)$/);
  });

test('a clone that the majority has kept was not away', () => {
  const { cluster, take } = startCluster('primitive proxy ocf:heartbeat:nginx\nclone proxies proxy\n');
  cluster.breakFencing();
  cluster.world.network.partition([0, 0, 1]);
  take(25_000);
  cluster.world.network.partition([0, 0, 0]);
  const texts = listTexts(take(200_000)).join('\n');
  assert.match(texts, /mail.* away/);
  assert.doesNotMatch(texts, /proxy/);
});

for (const [service, home, other] of [
  ['web', 'node1', 'node3'],
  ['mail', 'node3', 'node1'],
])
  test(`a second copy on ${other} gives an alert, and is the reason for the restart on ${home}`, () => {
    const { cluster, take } = startCluster();
    const { truth } = cluster.world;
    truth.set(service, other, truth.activeOn(service).get(home));
    cluster.send({ kind: 'controller', operation: 'refresh' }, 'crm');
    const alerts = take(30_000);
    assert.deepEqual(listStates(alerts), BOTH);
    assert.match(
      alerts[0].CRM_alert_story,
      new RegExp(`will restart ${service} on ${home}: ${service} is active on several nodes`),
    );
  });

test('an alert without quorum names the services of the lost nodes, too', () => {
  const { cluster, take } = startCluster();
  for (const name of ['node2', 'node3']) cluster.destroy(name);
  assert.match(listTexts(take(50_000)).at(-1), /; web, ip, db and 2 more may be down/);
});

test('a requested restart between two crashes does not hide that the service is unstable', () => {
  const { cluster, take } = startCluster();
  cluster.kill('web');
  take(20_000);
  for (const role of ['Stopped', 'Started']) {
    cluster.change(`group site ip web meta target-role=${role}`);
    take(6000);
  }
  cluster.kill('web');
  assert.match(listTexts(take(25_000)).at(-1), /^open: .*web is unstable/);
  assert.deepEqual(listStates(take(70_000)), ['incident resolved']);
});

test('the reset of a host in maintenance mode is resolved only when its services run again', () => {
  const { cluster, take } = startCluster();
  cluster.change('property maintenance-mode=true');
  take(5000);
  cluster.node('node3').reset();
  assert.deepEqual(listStates(take(120_000)), ['incident open']);
  assert.match(listPage(cluster).join(), /^open: .*mail.* are down$/);
  cluster.change('property maintenance-mode=false');
  assert.deepEqual(listStates(take(40_000)), ['incident resolved']);
  assert.match(listPage(cluster).join(), /^resolved: \w+ was away for 2 min/);
});

test('a split in maintenance mode is resolved when the node returns with its services', () => {
  const { cluster, take } = startCluster();
  cluster.change('property maintenance-mode=true');
  take(5000);
  cluster.world.network.partition([0, 0, 1]);
  const open = take(60_000);
  assert.deepEqual(listStates(open), ['incident open', 'incident open']);
  cluster.world.network.partition([0, 0, 0]);
  assert.deepEqual(listStates(take(60_000)), ['incident resolved', 'incident resolved']);
  assert.deepEqual(listPage(cluster), ['resolved: ']);
});

test('the return of a node that has booted without quorum opens no alert', () => {
  const { cluster, take } = startCluster();
  cluster.world.network.partition([0, 0, 1]);
  assert.match(listTexts(take(120_000)).at(-1), /^open: no quorum/);
  cluster.world.network.partition([0, 0, 0]);
  assert.deepEqual([...new Set(listStates(take(60_000)))], ['incident resolved']);
});

const CLEANUP = { kind: 'controller', operation: 'refresh', failuresOnly: true };

test('a start that fails again after a cleanup is open on the page, too', () => {
  const { cluster, take } = startCluster();
  const behave = cluster.world.agentBehaviour.bind(cluster.world);
  cluster.world.agentBehaviour = run => ({ ...behave(run), startFailureShare: 1 });
  cluster.kill('mail');
  take(40_000);
  cluster.send(CLEANUP, 'crm');
  take(40_000);
  assert.deepEqual(listPage(cluster), ['open: mail is down', 'open: mail is down']);
});

test('the incident of a fence device is open on the page until the device runs', () => {
  const { cluster, take } = startCluster();
  const { world } = cluster;
  const behave = world.fencingBehaviour;
  world.fencingBehaviour = () => ({ ...world.settings.fencing, failureShare: 1 });
  cluster.change('primitive spare stonith:fence_apc');
  assert.deepEqual(listStates(take(90_000)), ['incident open']);
  assert.deepEqual(listPage(cluster), ['open: ']);
  world.fencingBehaviour = behave;
  cluster.send(CLEANUP, 'crm');
  assert.deepEqual(listStates(take(RECOVERY_MS)), ['incident resolved']);
  assert.deepEqual(listPage(cluster), ['resolved: ']);
});

test('a start by hand on another node keeps the downtime in the record', () => {
  const { cluster, take } = startCluster();
  const { truth } = cluster.world;
  const copy = truth.activeOn('mail').get('node3');
  cluster.change('rsc_defaults rsc-options: is-managed=false');
  cluster.kill('mail');
  take(60_000);
  truth.set('mail', 'node1', copy);
  cluster.send({ kind: 'controller', operation: 'refresh' }, 'crm');
  take(30_000);
  assert.match(listPage(cluster).join(), /^resolved: mail was away for /);
});

test('no alert resolves an incident just after the next failure of its service', () => {
  const crash = () => {
    const { cluster, take } = startCluster('primitive app ocf:heartbeat:nginx op monitor interval=200ms\n');
    cluster.kill('app');
    return { cluster, take };
  };
  const undisturbed = crash();
  let resolvedAfterMs = 0;
  do resolvedAfterMs += 50;
  while (!listStates(undisturbed.take(50)).includes('incident resolved'));
  const { cluster, take } = crash();
  assert.deepEqual(listStates(take(resolvedAfterMs - 400)), ['incident open']);
  for (const { supervisor } of cluster.world.nodes)
    supervisor.findDelay = work => (work === 'compute-transition' ? 5000 : 1);
  cluster.kill('app');
  assert.deepEqual(take(3000), []);
});
