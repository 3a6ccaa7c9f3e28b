/** `check-attribute` in a whole cluster: an address prefers a node whose program serves, and moves for no other reason. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HealingCluster } from '../../test/support/clusters/healing-cluster.ts';
import { ALERT, collectAlerts } from '../../test/support/clusters/incident-alerts.ts';
import { nodeName } from '../core/model/names.ts';
import { UrlChecker } from './self-heal/url-checker.ts';
import type { Ailment } from './world/programs.ts';

const MINUTE = 60_000;
const NODES = ['n1', 'n2', 'n3'];

const defineProgram = (meta: string): string =>
  `primitive proxy Dummy op monitor interval=500ms meta check-url=http://127.0.0.1/proxy check-timeout=1s ${meta}`;

const STATEMENTS = `${defineProgram('check-attribute=serves')}
clone proxies proxy
primitive ip ocf:heartbeat:IPaddr2 params ip=192.0.2.9 op monitor interval=10s
colocation with-proxy inf: ip proxies
order after-proxy Optional: proxies ip
location serving ip rule 100: serves eq 1
`;

/** The address is on `holder`, and only its stickiness keeps it there. */
function createCluster(holder = 'n2') {
  const cluster = new HealingCluster(STATEMENTS);
  cluster.change(`location first ip inf: ${holder}`);
  cluster.run(10_000);
  cluster.change(`location first ip 0: ${holder}`);
  cluster.run(10_000);
  assert.deepEqual(cluster.locate('ip'), [holder]);
  assert.deepEqual(readValues(cluster), ['1', '1', '1']);
  return cluster;
}

const readValues = ({ status }: HealingCluster) =>
  status.nodes.map(({ attributes }) => attributes.get('serves'));
const recordMoves = (cluster: HealingCluster, durationMs: number) =>
  cluster.record(durationMs, /^(?:start|stop) ip/);

function afflict(
  cluster: HealingCluster,
  symptom: Ailment['symptom'],
  durationMs: number,
  node?: string,
): void {
  cluster.world.programs.afflict({ service: 'proxy', symptom, durationMs, node: node && nodeName(node) });
}

for (const symptom of ['erring', 'frozen'] as const) {
  test(`the address leaves the node of a program that is ${symptom}, and does not return`, () => {
    const cluster = createCluster();
    afflict(cluster, symptom, MINUTE, 'n2');
    const calls = cluster.time(30_000, /^(?!probe)/);
    assert.deepEqual(
      calls.map(({ text }) => text),
      ['stop ip n2', 'start ip n3'],
    );
    assert.ok(calls[1].seconds < 6, `the start begins after ${calls[1].seconds} s`);
    assert.deepEqual(readValues(cluster), ['1', '0', '1']);

    assert.deepEqual(cluster.record(MINUTE), []);
    assert.deepEqual(readValues(cluster), ['1', '1', '1']);
  });

  test(`a program that is ${symptom} on all nodes moves nothing, however long that lasts`, () => {
    for (const holder of NODES) {
      const cluster = createCluster(holder);
      for (let durationMs = 900; durationMs < 8000; durationMs += 230) {
        afflict(cluster, symptom, durationMs);
        assert.deepEqual(recordMoves(cluster, durationMs + 9000), [], `${holder} ${durationMs} ms`);
      }
      afflict(cluster, symptom, MINUTE);
      cluster.run(10_000);
      assert.deepEqual(readValues(cluster), ['0', '0', '0']);
    }
  });
}

/** The program beside the address answers late for this time. */
function overload(cluster: HealingCluster, durationMs: number): void {
  for (let time = 0; time < durationMs; time += 250) {
    for (const node of cluster.locate('ip')) afflict(cluster, 'slow', 250, node);
    cluster.run(250);
  }
}

test('an overload of five minutes moves the address once, and is one incident', () => {
  const cluster = createCluster();
  cluster.change(ALERT);
  const readAlerts = collectAlerts(cluster);
  const before = cluster.listRuns('ip').length;

  overload(cluster, 5 * MINUTE);
  assert.deepEqual(cluster.listRuns('ip').slice(before), ['stop n2', 'start n3']);
  assert.deepEqual(readValues(cluster), ['1', '1', '1']);

  const alerts = readAlerts(3 * MINUTE).filter(({ CRM_alert_kind }) => CRM_alert_kind === 'incident');
  assert.deepEqual(
    alerts.map(({ CRM_alert_incident_state }) => CRM_alert_incident_state),
    ['open', 'open', 'resolved'],
  );
  assert.equal(new Set(alerts.map(({ CRM_alert_incident }) => CRM_alert_incident)).size, 1);
  assert.match(alerts[2].CRM_alert_desc, /^proxy is not serving on .*; ip was away for /);
});

for (const [symptom, limit] of [
  ['erring', 20],
  ['frozen', 80],
] as const)
  test(`the address leaves an overloaded node whose program is ${symptom} within ${limit} s`, () => {
    const cluster = createCluster();
    overload(cluster, MINUTE);
    afflict(cluster, symptom, 2 * MINUTE, 'n3');
    assert.equal(recordMoves(cluster, limit * 1000)[0], 'stop ip n3');
  });

test('a hang just after a switchover moves the address without a delay', () => {
  const cluster = createCluster();
  cluster.change('location first ip inf: n1');
  cluster.run(3000);
  cluster.change('location first ip 0: n1');
  afflict(cluster, 'frozen', MINUTE, 'n1');
  assert.equal(recordMoves(cluster, 6000)[0], 'stop ip n1');
});

test('the address leaves the node of a crashed program without a dampening', () => {
  const cluster = createCluster();
  cluster.kill('proxy', 'n2');
  const [start] = cluster.time(MINUTE, /^start ip/);
  assert.ok(start.seconds < 1.5, `the start begins after ${start.seconds} s`);
});

function inMaintenance(cluster: HealingCluster, disturb: () => void): void {
  cluster.change('property maintenance-mode=true');
  cluster.run(5000);
  disturb();
  cluster.change('property maintenance-mode=false');
}

/** Each happens once to the node of the address, and once to the other nodes, of which one is the DC. */
const DISTURBANCES: Readonly<Record<string, (cluster: HealingCluster, node: string) => void>> = {
  'a restart of pacemakerd': (cluster, node) => cluster.node(node).endSupervisor(false),
  'a restart of the executor': (cluster, node) => cluster.node(node).endExecutor(),
  'a refresh': cluster => cluster.change('refresh proxy'),
  'a cleanup': cluster => cluster.change('cleanup proxy'),
  'a maintenance': cluster => inMaintenance(cluster, () => cluster.run(MINUTE)),
  'a restart of the cluster services in maintenance': (cluster, node) =>
    inMaintenance(cluster, () => {
      const hasJoined = () =>
        cluster.node(node).supervisor?.process.state.controller.join?.phase === 'joined';
      cluster.node(node).supervisor.handle({ kind: 'shut-down' });
      cluster.run(15_000);
      assert.equal(readValues(cluster)[NODES.indexOf(node)], undefined);
      cluster.node(node).endExecutor();
      // On a real host, pacemakerd is ready before Corosync has found the other nodes.
      cluster.world.network.partition(NODES.map(name => Number(name === node)));
      cluster.run(10_000);
      cluster.node(node).startSupervisor();
      cluster.run(1000);
      cluster.world.network.heal();
      cluster.run(MINUTE, hasJoined);
      cluster.run(1000);
    }),
};

for (const [name, disturb] of Object.entries(DISTURBANCES))
  test(`${name} does not move the address`, () => {
    const cluster = createCluster();
    const runs = cluster.listRuns('ip');
    for (const node of NODES) {
      disturb(cluster, node);
      cluster.run(MINUTE);
      assert.deepEqual(cluster.listRuns('ip'), runs, node);
      assert.deepEqual(readValues(cluster), ['1', '1', '1'], node);
    }
  });

test('a node that joins does not move the address, also while no node serves', () => {
  const cluster = createCluster();
  for (const node of ['n1', 'n3']) {
    cluster.node(node).reset();
    assert.deepEqual(recordMoves(cluster, 2 * MINUTE), [], node);
    afflict(cluster, 'erring', 3 * MINUTE);
  }
  assert.deepEqual(recordMoves(cluster, 4 * MINUTE), []);
  assert.deepEqual(readValues(cluster), ['1', '1', '1']);
});

test('a deleted attribute returns, and the removal of the option deletes it without a move', () => {
  const cluster = createCluster();
  cluster.send({ kind: 'attribute', operation: 'delete', name: 'serves', node: nodeName('n3') });
  cluster.run(30_000);
  assert.deepEqual(readValues(cluster), ['1', '1', '1']);

  cluster.change(defineProgram('check-attribute=other'));
  assert.deepEqual(recordMoves(cluster, MINUTE), []);
  assert.deepEqual(readValues(cluster), [undefined, undefined, undefined]);
});

test('the holder writes the attribute of our remote node, and a move of the connection keeps it', () => {
  const cluster = new HealingCluster(
    `primitive r1 ocf:pacemaker:remote op monitor interval=10s
location holder r1 10: n1
${defineProgram('check-attribute=serves')}
location home proxy inf: r1
`,
    { release: 'own' },
  );
  const readValue = () => cluster.status.nodes.find(({ name }) => name === 'r1')?.attributes.get('serves');
  assert.equal(readValue(), '1');

  cluster.change('location holder r1 inf: n2');
  cluster.run(MINUTE, () => readValue() !== '1');
  assert.equal(readValue(), '1');

  afflict(cluster, 'frozen', MINUTE);
  cluster.run(10_000);
  assert.equal(readValue(), '0');
});

test('the checker notices a verdict that no outcomes justify', () => {
  const cluster = createCluster();
  cluster.world.addChecker(new UrlChecker(cluster.world));
  afflict(cluster, 'erring', MINUTE, 'n1');
  cluster.run(10_000);

  const executor = cluster.node('n1').executor ?? assert.fail('no executor');
  const handle = executor.handle.bind(executor);
  executor.handle = event =>
    handle(event.kind === 'url-answered' ? { ...event, answer: { kind: 'serves', text: '' } } : event);
  assert.throws(() => cluster.run(10_000), /the verdict of proxy n1 is true after 0 such outcomes/);
});
