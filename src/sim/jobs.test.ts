/** The report on a job, from the executor to the status and the alerts. The simulated hosts have no timers, so the tests send the reports. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ALERT, collectAlerts } from '../../test/support/clusters/incident-alerts.ts';
import { RecordedCluster } from '../../test/support/clusters/recorded-cluster.ts';
import { readJobStates } from '../core/cib/job-states.ts';
import { listEntries } from '../planning/history/history-entries.ts';
import { readCib } from './steered-cluster.ts';

const HOUR_MS = 3_600_000;

function startCluster() {
  const cluster = new RecordedCluster(
    `${ALERT}primitive report systemd:report.timer op monitor interval=10s\nlocation report-home report inf: node3\n`,
  );
  const take = collectAlerts(cluster);
  const readClock = (): number => Math.floor(cluster.node('node3').clock());
  const activeSince = readClock();
  const send = (fields: object): void => {
    const report = {
      resource: 'report',
      time: readClock(),
      activeSince,
      next: activeSince + HOUR_MS,
      ...fields,
    };
    cluster.node('node3').supervisor.handle({ kind: 'executor-reply', reply: { kind: 'job', report } });
  };
  return {
    cluster,
    readClock,
    send,
    sendRun: (state: string) => send({ run: { state, startedAt: readClock(), endedAt: readClock() } }),
    readState: () => readJobStates(readCib(cluster.node('node1'))).get('report'),
    listAlerts: (ms: number) =>
      take(ms).flatMap(alert => (/run of/.test(alert.CRM_alert_desc) ? alert.CRM_alert_incident_state : [])),
  };
}

test('a bad run sends one alert and starts no transition, and the next good run resolves it', () => {
  const { cluster, sendRun, readState, listAlerts } = startCluster();
  const countDecisions = () => cluster.readEvents('node1').filter(({ kind }) => kind === 'settled').length;
  const before = countDecisions();

  sendRun('failed');
  assert.deepEqual(listAlerts(20_000), ['open']);
  sendRun('cut-off');
  assert.deepEqual(listAlerts(20_000), []);
  assert.equal(readState().last.result, 'cut-off');
  sendRun('succeeded');
  assert.deepEqual(listAlerts(60_000), ['resolved']);
  assert.equal(countDecisions(), before);

  const entries = listEntries(cluster.readEvents('node1').filter(({ kind }) => kind === 'job'));
  assert.deepEqual(
    entries.map(({ kind }) => kind),
    ['failure', 'failure'],
    'the page lists only the bad runs',
  );
});

test('the last run and the next due time outlast a restart of all hosts', () => {
  const { cluster, send, sendRun, readClock, readState, listAlerts } = startCluster();
  sendRun('failed');
  assert.deepEqual(listAlerts(20_000), ['open']);
  const dueAt = readClock() + 10_000;
  send({ next: dueAt });
  cluster.run(5000);

  for (const node of cluster.world.nodes) node.reset();
  assert.deepEqual(listAlerts(120_000), []);
  assert.deepEqual([readState().last.result, readState().next], ['failed', dueAt]);

  send({ activeSince: readClock() });
  cluster.run(5000);
  assert.deepEqual([readState().last.result, readState().last.time], ['missed', dueAt]);
});

test('a deleted timer leaves no state', () => {
  const { cluster, sendRun, readState, listAlerts } = startCluster();
  sendRun('failed');
  assert.deepEqual(listAlerts(20_000), ['open']);

  for (const id of ['report-home', 'report'])
    cluster.send(
      { kind: 'cib', operation: 'delete', xpath: `/cib/configuration/*/*[@id='${id}']` },
      'cibadmin',
    );
  assert.deepEqual(listAlerts(60_000), ['resolved']);
  assert.equal(readState(), undefined);
});
