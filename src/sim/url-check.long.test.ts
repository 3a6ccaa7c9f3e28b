/** `check-url` in a whole cluster: the note, the health and the alerts. */
import assert from 'node:assert/strict';
import { mock, test } from 'node:test';
import { HealingCluster } from '../../test/support/clusters/healing-cluster.ts';
import { ALERT, collectAlerts } from '../../test/support/clusters/incident-alerts.ts';
import { listAbsences } from '../core/events/absences.ts';
import { createOverview } from '../core/health/overview.ts';
import { listCheckedCopies } from '../core/health/serving.ts';
import { listLineProblems } from '../core/health/warning-line.ts';
import { DEFAULT_CHECK_TIMEOUT } from '../core/model/url-check.ts';
import { element } from '../core/xml/element.ts';
import { UrlChecker } from './self-heal/url-checker.ts';
import type { Ailment } from './world/programs.ts';

const ERROR = 'shop is not serving on n1: 127.0.0.1:80 answers with the status 503';
const MINUTE = 60_000;

const define = (meta = '', node = 'n1'): string =>
  `primitive shop Dummy op monitor interval=10s meta check-url=http://127.0.0.1/shop ${meta}
location home shop 100: ${node}\n`;

function createCluster(statements = define(), remotes?: ConstructorParameters<typeof HealingCluster>[1]) {
  const cluster = new HealingCluster(`${ALERT}${statements}`, remotes);
  const readAlerts = collectAlerts(cluster);
  const transitions: string[] = [];
  cluster.watch({ transitionRequested: node => void transitions.push(node) });
  return {
    cluster,
    countTransitions: () => transitions.length,
    afflict: (symptom: Ailment['symptom'], durationMs = 100 * MINUTE) =>
      cluster.world.programs.afflict({ service: 'shop', symptom, durationMs }),
    /** Runs the cluster. */
    listAlerts: (durationMs: number) =>
      readAlerts(durationMs).flatMap(({ CRM_alert_incident_state: state, CRM_alert_desc: text }) =>
        state === undefined ? [] : `${state}: ${text}`,
      ),
    readStates: () =>
      listCheckedCopies(cluster.status).map(({ node, note }) => `${node.name} ${note?.state}`),
    readWarnings: () => listLineProblems(createOverview(cluster.status)).others,
    readVersion: () => createOverview(cluster.status).version,
  };
}

test('an erring service gets one alert and its resolution, and no transition', () => {
  const { cluster, afflict, listAlerts, readWarnings, readVersion, countTransitions } = createCluster(
    define('check-restart=20s'),
  );
  const version = readVersion();
  assert.deepEqual(listAlerts(MINUTE), []);
  assert.equal(readVersion(), version, 'a good check has written to the CIB');
  afflict('erring', 5 * MINUTE);
  assert.deepEqual(listAlerts(MINUTE), [`open: ${ERROR}`]);
  assert.deepEqual(readWarnings(), [ERROR]);
  const failedVersion = readVersion();
  assert.deepEqual(listAlerts(3 * MINUTE), []);
  assert.equal(readVersion(), failedVersion, 'the same error has written to the CIB');
  assert.deepEqual(listAlerts(2 * MINUTE), [`resolved: ${ERROR}; shop was away for 5 min 6 s (at most)`]);
  assert.deepEqual(readWarnings(), []);
  assert.equal(countTransitions(), 0);
  assert.deepEqual(cluster.status.failures, []);
});

test('the alert stays open over a move, a cleanup and new daemons, while the service errs', () => {
  const { cluster, afflict, listAlerts, readStates } = createCluster();
  afflict('erring');
  assert.deepEqual(listAlerts(MINUTE), [`open: ${ERROR}`]);
  const disturbances = [
    () => cluster.change('location home shop 100: n2'),
    () => cluster.change('refresh shop'),
    () => cluster.node('n2').endSupervisor(false),
    () => cluster.node('n2').endExecutor(),
  ];
  for (const disturb of disturbances) {
    disturb();
    assert.deepEqual(
      listAlerts(2 * MINUTE).filter(text => /not serving/.test(text)),
      [],
      String(disturb),
    );
    assert.deepEqual(readStates(), ['n2 not-serving']);
  }
  cluster.change('stop shop');
  assert.deepEqual(listAlerts(MINUTE), [`resolved: ${ERROR}`]);
});

test('a frozen service is restarted once with check-restart, and never while it is unmanaged', () => {
  const { cluster, afflict, readStates } = createCluster(define('check-restart=20s'));
  afflict('frozen');
  assert.deepEqual(cluster.record(5 * MINUTE), ['stop shop n1', 'start shop n1']);
  assert.deepEqual(
    cluster.status.failures.map(({ record }) => record.exitReason),
    ['silent for 20 s (check-restart): 127.0.0.1:80 does not answer within 10 s'],
  );
  cluster.change('unmanage shop');
  afflict('frozen');
  assert.deepEqual(cluster.record(5 * MINUTE), []);
  assert.deepEqual(readStates(), ['n1 not-serving']);
});

test('a service that answers after 12 s is reported, and not restarted', () => {
  const { cluster, afflict, readStates } = createCluster(define('check-restart=30s'));
  afflict('slow');
  assert.deepEqual(cluster.record(10 * MINUTE), []);
  assert.deepEqual(readStates(), ['n1 not-serving']);
});

test('the downtime of a frozen service counts from its last good outcome', () => {
  const { cluster, afflict } = createCluster(define('check-restart=60s'));
  const frozenAt = cluster.dc.clock();
  afflict('frozen');
  cluster.run(5 * MINUTE);
  const [absence] = listAbsences(cluster.readEvents('n1')).filter(({ resource }) => resource === 'shop');
  const leadMs = frozenAt - absence.from;
  assert.ok(leadMs >= 0 && leadMs < 11_000, `the downtime begins ${leadMs} ms before the fault`);
});

test('a change of the attributes restarts nothing, and maintenance ends the check', () => {
  const { cluster, readStates } = createCluster();
  cluster.change(
    'primitive shop Dummy op monitor interval=10s meta check-url=tcp://127.0.0.1:80 check-restart=1min',
  );
  assert.deepEqual(cluster.record(MINUTE), []);
  assert.deepEqual(readStates(), ['n1 serves']);
  cluster.change('property maintenance-mode=true');
  cluster.run(5000);
  const problem = createOverview(cluster.status).problems.find(({ kind }) => kind === 'not-checked');
  assert.equal(
    `${problem?.text}. ${problem?.details}`,
    'shop is not checked on n1. In maintenance, no monitor and no check runs.',
  );
});

function setTicket(cluster: HealingCluster, granted: boolean): void {
  const input = element('status', {}, [
    element('tickets', {}, [element('ticket_state', { id: 'A', granted })]),
  ]);
  cluster.send({ kind: 'cib', operation: 'modify', section: 'status', input });
}

for (const [event, act] of Object.entries({
  'a stop': cluster => cluster.change('stop shop'),
  'a standby': cluster => cluster.change('standby n1'),
  'the loss of a ticket': cluster => setTicket(cluster, false),
}))
  test(`${event} does not wait for a request without an answer`, () => {
    const { cluster, afflict } = createCluster(`${define()}rsc_ticket site A: shop loss-policy=stop`);
    setTicket(cluster, true);
    cluster.run(MINUTE);
    const { programs } = cluster.world;
    const request = mock.method(programs, 'request');
    afflict('frozen');
    cluster.run(MINUTE, () => request.mock.callCount() > 0);
    assert.equal(request.mock.calls[0].result[0].delay, DEFAULT_CHECK_TIMEOUT);
    act(cluster);
    assert.deepEqual(cluster.record(1000, /^stop/), ['stop shop n1']);
    cluster.run(1000);
    assert.ok(!cluster.locate('shop').includes('n1'));
    cluster.run(MINUTE);
    assert.deepEqual(cluster.status.failures, []);
  });

const REMOTE = `primitive r1 ocf:pacemaker:remote op monitor interval=10s\nlocation holder r1 10: n1\n${define('check-restart=20s', 'r1')}`;

test('our remote node checks its services, also after a move of its connection', () => {
  const { cluster, afflict, readStates } = createCluster(REMOTE, { release: 'own' });
  assert.deepEqual(readStates(), ['r1 serves']);
  afflict('erring', 2 * MINUTE);
  cluster.change('location holder r1 inf: n2');
  cluster.run(MINUTE);
  assert.deepEqual(readStates(), ['r1 not-serving']);
  cluster.run(2 * MINUTE);
  afflict('frozen');
  assert.deepEqual(cluster.record(2 * MINUTE), ['stop shop r1', 'start shop r1']);
});

test("a service on a remote node with Pacemaker's daemon is not checked", () => {
  const { cluster, afflict, readStates, readWarnings } = createCluster(REMOTE, { release: '3.0' });
  afflict('frozen');
  assert.deepEqual(cluster.record(2 * MINUTE), []);
  assert.deepEqual(readStates(), ['r1 undefined']);
  assert.deepEqual(readWarnings(), []);
  assert.equal(
    createOverview(cluster.status).resources.find(({ id }) => id === 'shop')?.remark,
    'not checked',
  );
});

test('the checker notices an executor that takes an error for a silence, or an answer for an error', () => {
  for (const [symptom, wrongKind, violation] of [
    ['erring', 'silent', /the check fails shop n1, which answers/],
    [undefined, 'error', /shop n1 is reported as not serving after 0 bad outcomes/],
  ] as const) {
    const { cluster, afflict } = createCluster(define('check-restart=20s'));
    cluster.world.addChecker(new UrlChecker(cluster.world));
    const executor = cluster.node('n1').executor ?? assert.fail('no executor');
    const handle = executor.handle.bind(executor);
    executor.handle = event =>
      handle(event.kind === 'url-answered' ? { ...event, answer: { kind: wrongKind, text: '' } } : event);
    if (symptom !== undefined) afflict(symptom);
    assert.throws(() => cluster.run(MINUTE), violation);
  }
});
