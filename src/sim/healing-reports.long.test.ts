/** The reports of `self-heal`, and the cost of endless attempts. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HealingCluster } from '../../test/support/clusters/healing-cluster.ts';
import { ALERT, collectAlerts } from '../../test/support/clusters/incident-alerts.ts';
import { createMarkDeletion } from '../client/procedure-mark.ts';
import { formatMark } from '../core/cib/procedure-records.ts';
import { createRetryRequest, isAttempting } from '../core/cib/retry-note.ts';
import { listRecordedIncidents } from '../core/events/incidents.ts';
import { describeIncident } from '../core/events/story.ts';
import { createOverview } from '../core/health/overview.ts';
import { judgeServices } from '../core/health/service-states.ts';
import { answerLines, describeAnswer } from '../core/report/explanation/answer.ts';
import { explain } from '../core/scheduler/explain/explain.ts';
import { schedule } from '../core/scheduler/schedule.ts';
import { beginDrain } from '../planning/procedures/drain.ts';

const WEB = 'primitive web ocf:heartbeat:nginx op monitor interval=10s\nlocation home web 50: n1\n';
const findProblem = (cluster, kind) =>
  createOverview(cluster.status).problems.find(problem => problem.kind === kind);

const listStates = alerts =>
  alerts.flatMap(alert => (alert.CRM_alert_kind === 'incident' ? alert.CRM_alert_incident_state : []));

function explainWeb({ status: { cib, now } }) {
  const [explanation] = explain(schedule({ cib, now }), { about: 'resource', resource: 'web' });
  return answerLines(describeAnswer(explanation), { scores: false }).join('\n');
}

test('two hours of attempts are one incident with one alert at each end, and add no event', () => {
  const cluster = new HealingCluster(`${WEB}${ALERT}alert plain /usr/bin/mail to ops`);
  const runAndListAlerts = collectAlerts(cluster);
  const repair = cluster.bringDown('web');
  assert.deepEqual(listStates(runAndListAlerts(8000)), ['open']);
  const { length } = cluster.readEvents('n2');
  assert.deepEqual(runAndListAlerts(3_600_000), []);
  assert.equal(cluster.record(3_600_000, /^start/).length, 12);
  assert.deepEqual(cluster.readEvents('n2').slice(length), []);
  cluster.change('property batch-limit=30');
  repair();
  assert.deepEqual(listStates(runAndListAlerts(400_000)), ['resolved']);
  const { causes, actions, isComplete } = describeIncident(
    listRecordedIncidents(cluster.readEvents('n2')).at(-2),
  );
  assert.match(causes[0], /^monitor of web on n1 failed/);
  assert.equal(actions.at(-1).text, 'after 28 attempts, web recovered by itself');
  assert.ok(isComplete);
});

for (const agent of ['nginx', 'mysql'])
  test(`the alert about a clone of ${agent} that was down is resolved while one host stays broken`, () => {
    const cluster = new HealingCluster(
      `primitive web ocf:heartbeat:${agent} op monitor interval=10s\nclone webs web\n${ALERT}`,
    );
    const runAndListAlerts = collectAlerts(cluster);
    cluster.inject({ service: 'web', nodes: ['n3'] });
    const repair = cluster.bringDown('web');
    assert.deepEqual(listStates(runAndListAlerts(60_000)), ['open']);
    repair();
    cluster.send({ kind: 'cib', ...createRetryRequest('webs') });
    assert.deepEqual(listStates(runAndListAlerts(80_000)), ['resolved']);
    assert.deepEqual(listStates(runAndListAlerts(900_000)), []);
    assert.deepEqual(cluster.locate('web').toSorted(), ['n1', 'n2']);
  });

test('a drain refuses the node with the last stable instance of a clone', () => {
  const cluster = new HealingCluster(
    'primitive web ocf:heartbeat:nginx op monitor interval=10s\nclone webs web',
  );
  for (let i = 0; i < 2; i += 1) {
    for (const node of ['n1', 'n3']) cluster.kill('web', node);
    cluster.run(15_000);
  }
  const input = { cib: cluster.status.cib, now: cluster.status.now };
  const findRefusals = request => beginDrain(input, schedule(input), { kind: 'drain', ...request }).refusals;
  assert.deepEqual(findRefusals({ node: 'n2' }), ['without n2, webs has only unstable instances']);
  assert.equal(findRefusals({ node: 'n1' }), undefined);
  assert.equal(findRefusals({ node: 'n2', mayStop: ['webs'] }), undefined);
});

test('the hold for a procedure ends with its mark', () => {
  const cluster = new HealingCluster(WEB);
  const input = formatMark('crm node drain n3', cluster.status.now + 600_000);
  cluster.send({ kind: 'cib', operation: 'create', section: 'status', input });
  cluster.bringDown('web');
  cluster.run(1000);
  assert.equal(cluster.notes.retries[0].state, 'held');
  cluster.send(createMarkDeletion('crm node drain n3'));
  cluster.run(500);
  assert.equal(cluster.notes.retries[0].state, 'waiting');
});

test('a service that a retry has started has not recovered by itself', () => {
  const cluster = new HealingCluster(WEB);
  const repair = cluster.bringDown('web');
  repair();
  cluster.send({ kind: 'cib', ...createRetryRequest('web') });
  cluster.record(30_000);
  const { actions } = describeIncident(listRecordedIncidents(cluster.readEvents('n2')).at(-1));
  assert.equal(actions.at(-1).text, 'after 1 attempt, web recovered in a requested retry');
});

test('the health and the explanation have the cause, the attempts and the next one', () => {
  const cluster = new HealingCluster(WEB);
  cluster.bringDown('web');
  cluster.run(35_000);
  const { text, details, command, retry } = findProblem(cluster, 'retry');
  assert.equal(
    text,
    `web is tried again at ${retry.next.slice(11, 19)} (2 attempts so far), if that is safe`,
  );
  assert.equal(
    details,
    `The start of web on n2 returned 'error'. To prevent an attempt, run "crm resource maintenance web on".`,
  );
  assert.equal(command, 'crm resource retry web');
  assert.match(explainWeb(cluster), /^web is not running and waits for its next attempt\n/);
  assert.ok(explainWeb(cluster).includes(text));
  const announced = (Date.parse(retry.next) - cluster.status.now) / 1000;
  assert.ok(Math.abs(cluster.time(60_000, /^start/)[0].seconds - announced) < 2);
});

test('the health and the explanation name the brake, and both fencings', () => {
  const cluster = new HealingCluster(WEB);
  cluster.bringDown('web', { actions: ['start', 'stop'] });
  cluster.run(90_000);
  assert.partialDeepStrictEqual(findProblem(cluster, 'no-retry'), {
    text: 'web is not tried again, because its failures have caused two fencings',
    command: 'crm resource cleanup web',
    retry: { next: null, hold: 'braked' },
  });
  for (const node of cluster.fenced)
    assert.match(explainWeb(cluster), new RegExp(`${node} was fenced after a failed stop of web`));
});

test('the health recommends the switch only for a service that is down and has no setting', () => {
  const cluster = new HealingCluster(WEB);
  cluster.send({ kind: 'cib', operation: 'delete', xpath: "//nvpair[@name='self-heal']" });
  cluster.bringDown('web', { nodes: ['n1'] });
  assert.equal(findProblem(cluster, 'healing-disabled'), undefined);
  cluster.bringDown('web');
  assert.equal(findProblem(cluster, 'healing-disabled').command, 'crm configure rsc_defaults self-heal=true');
  cluster.change('rsc_defaults self-heal=false');
  assert.equal(findProblem(cluster, 'healing-disabled'), undefined);
});

test('attempts that hang in all slots of all nodes do not delay a recovery', () => {
  const cluster = new HealingCluster(`${WEB}property node-action-limit=2`);
  const timeRecovery = () => {
    cluster.send({ kind: 'controller', operation: 'fail', resource: 'web', node: 'n1' });
    return cluster.time(4000, /^start web/)[0]?.seconds;
  };
  const alone = timeRecovery();
  const endQuickFailures = cluster.inject({ service: /bad\d+/ });
  cluster.change(Array.from({ length: 20 }, (_, i) => `primitive bad${i} ocf:heartbeat:nginx`).join('\n'));
  cluster.run(60_000, () => cluster.notes.retries.length === 20);
  endQuickFailures();
  cluster.inject({ service: /bad\d+/, hangShare: 1 });
  const times = Array.from({ length: 11 }, timeRecovery);
  assert.equal(cluster.notes.retries.filter(isAttempting).length, 10);
  assert.ok(Math.max(...times) < alone + 1, `${times} s, and ${alone} s alone`);
});

test('the service of a fenced node is down, also while a node that has joined still probes it', () => {
  const cluster = new HealingCluster('primitive shop ocf:heartbeat:nginx op monitor interval=10s');
  const [host] = cluster.locate('shop');
  const joining = cluster.world.nodes.find(node => node !== cluster.dc && node.member.name !== host);
  cluster.inject({ service: 'shop', actions: ['probe'], duration: 15_000, monitorFailureShare: 0 });
  joining.reset();
  cluster.run(60_000, () => cluster.record(100, /^probe shop/).length > 0);
  cluster.send({ kind: 'fencer', operation: 'fence', target: host, action: 'off' });
  cluster.run(3000);
  assert.deepEqual([cluster.fenced.at(-1), cluster.locate('shop')], [host, []]);
  assert.equal(judgeServices(cluster.status).get('shop').state, 'down');
});
