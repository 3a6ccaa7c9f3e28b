/** The statements of a whole cluster about its services, after each change of its CIB. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ALERT, collectAlerts } from '../../test/support/clusters/incident-alerts.ts';
import { RecordedCluster } from '../../test/support/clusters/recorded-cluster.ts';
import { describeEvent } from '../core/events/sentences.ts';
import { createOverview } from '../core/health/overview.ts';
import { selectFailures } from '../core/health/problems.ts';
import { judgeServices } from '../core/health/service-states.ts';
import { listCauses } from '../core/health/summary.ts';
import { listLineProblems } from '../core/health/warning-line.ts';
import { RemedySearch } from '../core/rehearsal/find-remedy.ts';
import { answerLines, describeAnswer } from '../core/report/explanation/answer.ts';
import { resourceLine } from '../core/report/status/resource-line.ts';
import { explain } from '../core/scheduler/explain/explain.ts';
import { schedule } from '../core/scheduler/schedule.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { element } from '../core/xml/element.ts';
import { summarizeIncidents } from '../planning/history/incident-summaries.ts';
import { listOutages } from '../planning/procedures/census.ts';
import { readCib } from './steered-cluster.ts';

const SHOP = 'primitive shop Dummy op monitor interval=10s';
const CLONE = 'primitive dns Dummy op monitor interval=10s\nclone dns-clone dns';

class WatchedCluster extends RecordedCluster {
  /** The states of the watched service, and the verdicts on the cluster, without repetitions. */
  readonly states: string[] = [];
  readonly verdicts: string[] = [];
  readonly #takeAlerts = collectAlerts(this);
  isBroken = true;

  constructor(service: string, text = '') {
    super(`${ALERT}primitive spare-pdu stonith:fence_apc\n${text}\n`);
    const add = (list: string[], word: string) => list.at(-1) === word || list.push(word);
    let cib: unknown;
    this.observers.add(() => {
      if (cib === readCib(this.node('node2'))) return;
      const status = this.readStatus();
      cib = status.cib;
      add(this.states, judgeServices(status).get(service).state);
      add(this.verdicts, selectFailures(createOverview(status).problems).length === 0 ? 'well' : 'not well');
    });
    this.run(1);
  }

  readStatus = () => readClusterStatus({ cib: readCib(this.node('node2')), now: this.node('node2').clock() });
  takeAlerts = (durationMs: number) =>
    this.#takeAlerts(durationMs).map(alert => alert.CRM_alert_incident_state);
  listIncidents = () =>
    summarizeIncidents(this.readEvents('node2')).filter(({ state }) => state !== 'routine');

  ask(resource: string): string {
    const { cib, now } = this.readStatus();
    const [explanation] = explain(schedule({ cib, now }), { about: 'resource', resource });
    return answerLines(describeAnswer(explanation, new RemedySearch({ cib, now }).advise(explanation)), {
      scores: false,
    }).join('\n');
  }

  /** The program ends now, and 500 ms after each such action. */
  crashAfter(operation: string, id: string, nodes = this.locate(id)): void {
    for (const node of nodes) this.kill(id, node);
    this.watch({
      actionEnded: ({ service, action, node }) => {
        if (this.isBroken && service === id && action === operation)
          this.world.queue.schedule(500, () => this.kill(id, node));
      },
    });
  }

  failStarts(id: string): void {
    const original = this.world.agentBehaviour.bind(this.world);
    this.world.agentBehaviour = run =>
      this.isBroken && run.service === id && run.action === 'start'
        ? { ...original(run), duration: 15_000, startFailureShare: 1 }
        : original(run);
    this.kill(id);
  }
}

test('a single crash is over with the next start, and so is another one after a good minute', () => {
  const cluster = new WatchedCluster('shop', SHOP);
  for (let i = 0; i < 2; i += 1) {
    cluster.kill('shop');
    assert.deepEqual(cluster.takeAlerts(80_000), ['open', 'resolved']);
  }
  assert.deepEqual(cluster.states, ['running', 'down', 'running', 'down', 'running']);
  assert.equal(cluster.listIncidents().length, 2);
});

for (const [title, service, text, ...fault] of [
  ['a primitive', 'shop', SHOP, 'start', 'shop'],
  ['a primitive with self-heal', 'shop', `${SHOP} meta self-heal=true`, 'start', 'shop'],
  ['a primitive whose failures expire', 'shop', `${SHOP} meta failure-timeout=5s`, 'start', 'shop'],
  ['a member of a group', 'site', '', 'start', 'web'],
  ['all instances of a clone', 'dns-clone', CLONE, 'start', 'dns'],
  ['a primary', 'db-clone', '', 'promote', 'db', ['node1']],
])
  test(`the crash loop of ${title} is one incident, which ends a minute after the last start`, () => {
    const cluster = new WatchedCluster(service, text);
    cluster.crashAfter(...fault);
    assert.equal(cluster.takeAlerts(45_000).at(-1), 'open');
    cluster.verdicts.length = 0;
    assert.deepEqual(cluster.takeAlerts(90_000), []);
    cluster.isBroken = false;
    assert.deepEqual(cluster.takeAlerts(55_000), []);
    assert.deepEqual([cluster.states.at(-1), cluster.verdicts], ['unstable', ['not well']]);
    assert.deepEqual(
      cluster.listIncidents().map(({ state }) => state),
      ['open'],
    );
    assert.match(cluster.listIncidents()[0].cost, / is unstable/);
    if (text !== CLONE) assert.match(cluster.listIncidents()[0].cost, /away for (2 min|1\d\d)/);
    assert.deepEqual(cluster.takeAlerts(30_000), ['resolved']);
    assert.deepEqual([cluster.states.at(-1), cluster.verdicts], ['running', ['not well', 'well']]);
    assert.deepEqual(
      cluster.listIncidents().map(({ state }) => state),
      ['resolved'],
    );
  });

test('a clone with one unstable instance serves', () => {
  const cluster = new WatchedCluster('dns-clone', CLONE);
  cluster.crashAfter('start', 'dns', ['node1']);
  assert.equal(cluster.takeAlerts(45_000).at(-1), 'open');
  assert.deepEqual(cluster.takeAlerts(60_000), []);
  assert.deepEqual(cluster.states, ['running']);
});

test('a new DC continues a crash loop', () => {
  const cluster = new WatchedCluster('shop', `${SHOP}\nlocation home shop inf: node2`);
  cluster.crashAfter('start', 'shop');
  cluster.run(45_000);
  cluster.states.length = 0;
  const { name } = cluster.readStatus().dc;
  cluster.destroy(name);
  cluster.run(90_000);
  assert.notEqual(cluster.readStatus().dc.name, name);
  assert.deepEqual(new Set(cluster.states), new Set(['down', 'unstable']));
});

test('attempts do not end an outage, and its time outlasts the DC', () => {
  const cluster = new WatchedCluster('shop', `${SHOP} op start timeout=60s meta self-heal=true`);
  const readSince = () => judgeServices(cluster.readStatus()).get('shop').since;
  cluster.failStarts('shop');
  cluster.run(15_000);
  const since = readSince();
  assert.deepEqual(cluster.takeAlerts(200_000), ['open']);
  assert.ok(cluster.listRuns('shop').filter(run => run.startsWith('start')).length > 5);
  cluster.destroy(cluster.readStatus().dc.name);
  cluster.run(60_000);
  assert.ok(since > 0);
  assert.equal(readSince(), since);
  cluster.isBroken = false;
  cluster.run(320_000);
  assert.deepEqual(cluster.states, ['running', 'down', 'running']);
});

test('a standby moves a primary and a group without a problem', () => {
  const cluster = new WatchedCluster('site');
  cluster.change('node 1: node1 attributes master-db=100 standby=on');
  assert.deepEqual(cluster.takeAlerts(30_000), []);
  assert.deepEqual([cluster.states, cluster.verdicts], [['running', 'changing', 'running'], ['well']]);
});

test('a service that has no node left is down', () => {
  const cluster = new WatchedCluster('shop', SHOP);
  cluster.change('location nowhere shop rule -inf: defined #uname');
  cluster.run(3000);
  assert.deepEqual(cluster.states, ['running', 'changing', 'down']);
});

test('a service that is restarted for a failed one is down', () => {
  const cluster = new WatchedCluster('site');
  cluster.kill('db', 'node1');
  cluster.run(30_000);
  assert.deepEqual(cluster.states, ['running', 'down', 'running']);
});

test('the service of a lost node is down from the fencing to its start', () => {
  const cluster = new WatchedCluster('mail');
  cluster.destroy('node3');
  cluster.run(40_000);
  assert.deepEqual(cluster.states, ['running', 'unknown', 'down', 'running']);
});

test('a refresh of a running service is no outage', () => {
  const cluster = new WatchedCluster('mail');
  cluster.send({ kind: 'controller', operation: 'refresh', resource: 'mail' }, 'crm_resource');
  cluster.run(5000);
  assert.deepEqual([cluster.states, cluster.verdicts], [['running', 'changing', 'running'], ['well']]);
});

test('a move after a recovered crash is no outage', () => {
  const cluster = new WatchedCluster('mail');
  cluster.kill('mail');
  cluster.run(20_000);
  cluster.misbehave('mail', 'stop', 'node3', { duration: 15_000 });
  cluster.change('node 3: node3 attributes standby=on');
  cluster.run(8000);
  const status = cluster.readStatus();
  assert.match(resourceLine(status, status.resourceById.get('mail'), { pending: true }), /Stopping node3/);
  assert.doesNotMatch(
    JSON.stringify(explain(schedule(status), { about: 'resource', resource: 'mail' })),
    /failed-operation/,
  );
  cluster.change('primitive other Dummy');
  cluster.run(17_000);
  const decisions = summarizeIncidents(cluster.readEvents('node2')).flatMap(({ decisions }) => decisions);
  assert.deepEqual(decisions.join().match(/will (?:recover|move) mail/g), [
    'will recover mail',
    'will move mail',
  ]);
  assert.deepEqual(cluster.states, ['running', 'down', 'running', 'changing', 'running']);
  assert.deepEqual(cluster.verdicts, ['well', 'not well', 'well']);
});

test('the alert after the deletion of a failed service does not call it down', () => {
  const cluster = new WatchedCluster('mail', `${SHOP} on-fail=stop`);
  const take = collectAlerts(cluster);
  cluster.kill('shop');
  assert.match(take(20_000)[0].CRM_alert_desc, /shop is down/);
  cluster.send({ kind: 'cib', operation: 'delete', xpath: '//primitive[@id="shop"]' }, 'crm');
  assert.doesNotMatch(take(15_000)[0].CRM_alert_desc, /is down/);
});

test('a dead service stays down when its ignored failure expires, until its monitor succeeds', () => {
  const cluster = new WatchedCluster('shop', `${SHOP} on-fail=ignore meta failure-timeout=20s`);
  const [node] = cluster.locate('shop');
  cluster.kill('shop');
  assert.deepEqual(new Set(cluster.takeAlerts(100_000)), new Set(['open']));
  assert.deepEqual(cluster.states, ['running', 'down']);
  cluster.world.truth.set('shop', node, 'started');
  assert.equal(cluster.takeAlerts(30_000).at(-1), 'resolved');
  assert.deepEqual(cluster.states, ['running', 'down', 'running']);
});

test('the explanation of a slow recovery has no second restart, and no advice', () => {
  const cluster = new WatchedCluster('mail');
  cluster.misbehave('mail', 'start', 'node3', { duration: 19_000 });
  cluster.kill('mail');
  cluster.run(15_000);
  assert.match(cluster.ask('mail'), /^mail is being started on node3\n/);
  assert.doesNotMatch(cluster.ask('mail'), /To change this/);
});

test('the dead member of an unmanaged group is down for that reason alone', () => {
  const cluster = new WatchedCluster('site');
  cluster.change('group site ip web meta is-managed=false');
  cluster.kill('web');
  cluster.run(15_000);
  assert.match(cluster.ask('web'), /To change this: .*is-managed/);
  assert.doesNotMatch(cluster.ask('web'), /must run with/);
  assert.match(createOverview(cluster.readStatus()).problems[0].details, /unmanaged/);
});

test('the follower of a service with further attempts is not given up', () => {
  const cluster = new WatchedCluster(
    'shop',
    `${SHOP} meta self-heal=true\nprimitive till Dummy\ncolocation both inf: till shop\norder first Mandatory: shop till`,
  );
  cluster.failStarts('shop');
  cluster.run(100_000);
  cluster.run(100_000, () => cluster.locate('shop').length === 0);
  cluster.run(1000);
  assert.match(cluster.ask('till'), /^till is not running and cannot start now/);
});

test('the services of a node that leaves in maintenance are unknown, and not missing', () => {
  const cluster = new WatchedCluster('mail', CLONE);
  cluster.change('property cib-bootstrap-options: stonith-enabled=true maintenance-mode=true');
  cluster.run(3000);
  cluster.node('node3').supervisor.handle({ kind: 'shut-down' });
  assert.deepEqual(cluster.takeAlerts(45_000), ['open']);
  assert.equal(listLineProblems(createOverview(cluster.readStatus())).outage, 'mail, vm may be down');
  const texts = createOverview(cluster.readStatus())
    .problems.map(({ text }) => text)
    .join();
  assert.deepEqual(cluster.verdicts, ['well', 'not well']);
  assert.doesNotMatch(texts, /no instance/);
});

test('the alert after a cleanup without a repair has the whole outage', () => {
  const cluster = new WatchedCluster('shop', SHOP);
  const take = collectAlerts(cluster);
  const cleanUp = () => cluster.send({ kind: 'controller', operation: 'refresh', failuresOnly: true }, 'crm');
  cluster.failStarts('shop');
  take(100_000);
  cleanUp();
  assert.match(take(100_000)[0].CRM_alert_desc, /^start of shop .*; shop is down$/);
  cluster.isBroken = false;
  cleanUp();
  assert.match(
    take(80_000)
      .map(alert => alert.CRM_alert_desc)
      .join('\n'),
    /^start of shop .*; shop was away for 3 min/m,
  );
});

test('an incident that another member opens again names that member', () => {
  const cluster = new WatchedCluster('site');
  const take = collectAlerts(cluster);
  cluster.kill('ip');
  take(25_000);
  cluster.kill('web');
  assert.match(take(25_000)[0].CRM_alert_desc, /; then monitor of web on node1 failed; /);
});

for (const offMs of [300, 2000, 4000, 7000])
  test(`the recovery after a reset of ${offMs} ms is no planned work`, () => {
    const cluster = new WatchedCluster('mail');
    cluster.node('node3').powerOff();
    cluster.run(offMs);
    cluster.node('node3').powerOn();
    cluster.run(60_000);
    assert.deepEqual(cluster.states.slice(-2), ['down', 'running']);
    assert.ok(!cluster.states.includes('changing'), cluster.states.join());
  });

test('a service whose address has no carrier is down', () => {
  const cluster = new WatchedCluster(
    'site',
    'primitive cable ocf:pacemaker:carrier params ip=192.0.2.14\nclone cables cable',
  );
  const cut = (node: string) => {
    cluster.send(
      { kind: 'attribute', operation: 'update', node, name: 'carrier', value: '0' },
      'attrd_updater',
    );
    cluster.run(2000);
    return listLineProblems(createOverview(cluster.readStatus())).outage;
  };
  assert.equal(cut('node2'), '');
  assert.equal(cut('node1'), 'site is down');
});

for (const [hasCrashed, words] of [
  [false, 'shop may be down'],
  [true, 'shop is down'],
] as const)
  test(`after a failed stop ${hasCrashed ? 'with' : 'without'} a crash before it, ${words}`, () => {
    const cluster = new WatchedCluster('shop', `${SHOP} op stop timeout=6s on-fail=block`);
    const [take, [node]] = [collectAlerts(cluster), cluster.locate('shop')];
    cluster.misbehave('shop', 'stop', node, { duration: 25_000 });
    if (hasCrashed) cluster.kill('shop');
    else cluster.change(`location away shop -inf: ${node}`);
    assert.ok(take(40_000)[0].CRM_alert_desc.endsWith(words));
    assert.equal(listLineProblems(createOverview(cluster.readStatus())).outage, words);
    assert.deepEqual(cluster.verdicts, ['well', 'not well']);
    assert.match(listOutages(cluster.readStatus(), { shop: [1, 0, 0] })[0].text, /or still run/);
  });

test('the advice for a granted ticket in standby is its activation', () => {
  const cluster = new WatchedCluster('shop', `${SHOP}\nrsc_ticket needs-a A: shop`);
  const input = element('tickets', {}, [element('ticket_state', { id: 'A', granted: true, standby: true })]);
  cluster.send({ kind: 'cib', operation: 'create', section: 'status', input }, 'crm');
  assert.match(cluster.ask('shop'), /To change this: run "crm site ticket activate A"\n/);
});

test('a slow start that a person has asked for gets no advice either', () => {
  const cluster = new WatchedCluster('mail');
  cluster.misbehave('shop', 'start', 'node3', { duration: 19_000 });
  cluster.change(`${SHOP}\ncolocation both inf: shop mail`);
  cluster.run(8000);
  assert.match(cluster.ask('shop'), /^shop is being started/);
  assert.doesNotMatch(cluster.ask('shop'), /To change this/);
});

for (const [service, host] of [
  ['mail', 'node3'],
  ['db-clone', 'node1'],
])
  test(`${service} is never well while its host returns from a reset in maintenance mode`, () => {
    const cluster = new WatchedCluster(service);
    cluster.change('property maintenance-mode=true');
    cluster.run(5000);
    cluster.node(host).reset();
    cluster.run(60_000);
    assert.deepEqual(cluster.states, ['running', 'unknown', 'down']);
    assert.deepEqual(cluster.verdicts, ['well', 'not well']);
  });

test('a stop of the whole cluster is no change after which a service returns', () => {
  const cluster = new WatchedCluster('mail');
  for (const node of cluster.world.nodes) node.supervisor.handle({ kind: 'shut-down' });
  for (let ms = 0; ms < 5000 && cluster.states.length === 1; ms++) cluster.run(1);
  assert.deepEqual(cluster.states, ['running', 'down']);
});

function startUnstableShop(): WatchedCluster {
  const cluster = new WatchedCluster('shop', `${SHOP}\nlocation home shop 50: node1`);
  for (let i = 0; i < 2; i += 1) {
    cluster.kill('shop');
    cluster.run(12_000);
  }
  cluster.states.length = 0;
  cluster.verdicts.length = 0;
  return cluster;
}

test('an unstable shop is not down after a refresh, or a restart of the DC in maintenance', () => {
  const cluster = startUnstableShop();
  cluster.send({ kind: 'controller', operation: 'refresh' }, 'crm');
  cluster.run(4000);
  assert.deepEqual(cluster.states, ['unstable']);
  cluster.change('property maintenance-mode=true');
  cluster.run(2000);
  assert.equal(cluster.readStatus().dc.name, 'node1');
  cluster.node('node1').supervisor.handle({ kind: 'shut-down' });
  cluster.run(5000);
  cluster.node('node1').startSupervisor();
  cluster.run(20_000);
  assert.deepEqual(new Set(cluster.states), new Set(['unstable', 'unknown']));
  assert.deepEqual([cluster.states.at(-1), cluster.verdicts], ['unstable', ['not well']]);
  assert.doesNotMatch(JSON.stringify(cluster.listIncidents()), /went down/);
});

test('an unstable shop gets the advice to move only on the node of its failure', () => {
  const cluster = startUnstableShop();
  const advise = () =>
    createOverview(cluster.readStatus()).problems.find(({ kind }) => kind === 'unstable').details;
  assert.match(advise(), /crm resource move/);
  cluster.change('location away shop -inf: node1');
  cluster.run(8000);
  assert.doesNotMatch(advise(), /crm resource move/);
});

test('a refresh takes no running service for down while a tied one is', () => {
  const cluster = new WatchedCluster('mail', `${SHOP}\norder mail-first Mandatory: mail shop`);
  cluster.failStarts('shop');
  cluster.run(70_000);
  cluster.send({ kind: 'controller', operation: 'refresh' }, 'crm');
  cluster.run(20_000);
  assert.deepEqual(cluster.states, ['running', 'unknown', 'running']);
});

test('an incident calls no service unstable that a later one has left down', () => {
  const cluster = new WatchedCluster('shop', SHOP);
  for (let i = 0; i < 2; i += 1) {
    cluster.kill('shop');
    cluster.run(20_000);
  }
  cluster.change('location nowhere shop rule -inf: defined #uname');
  cluster.run(10_000);
  const [{ state, cost }] = cluster.listIncidents();
  assert.equal(state, 'open');
  assert.doesNotMatch(cost, /unstable/);
});

test('an unstable member that has started is not down while the next one starts', () => {
  const members = ['disk', 'app', 'proxy'].map(id => SHOP.replace('shop', id)).join('\n');
  const cluster = new WatchedCluster('store', `${members}\ngroup store disk app proxy`);
  const lines = new Set<string>();
  cluster.kill('app');
  cluster.run(20_000);
  cluster.kill('app');
  for (let i = 0; i < 150; i += 1) {
    cluster.run(100);
    lines.add(listLineProblems(createOverview(cluster.readStatus())).outage);
  }
  assert.ok(lines.has('proxy is down; app is unstable'), [...lines].join('|'));
});

test('failures with one reason keep their own nodes', () => {
  const cluster = new WatchedCluster('mail');
  cluster.kill('mail');
  cluster.kill('web');
  cluster.run(20_000);
  const causes = listCauses(createOverview(cluster.readStatus())).filter(({ failure }) => failure);
  assert.deepEqual(causes.flatMap(({ text }) => text.split('; ')).sort(), [
    'mail failed on node3',
    'web failed on node1',
  ]);
});

test('the reason of a promotion is the rule that has moved the primary', () => {
  const cluster = new RecordedCluster();
  cluster.change('location away db-clone role=Promoted rule inf: #uname eq node2');
  cluster.run(15_000);
  const lines = cluster.readEvents('node2').flatMap(event => describeEvent(event));
  assert.match(lines.join('\n'), /will promote db on node2: location constraint away/);
});
