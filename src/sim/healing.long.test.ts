/** `self-heal` in whole clusters, judged by the calls of the agents. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HealingCluster } from '../../test/support/clusters/healing-cluster.ts';
import { formatMark } from '../core/cib/procedure-records.ts';
import { simulateNodeLosses } from '../core/healing/node-losses.ts';
import { OCF } from '../core/model/operation-status.ts';
import { element } from '../core/xml/element.ts';

const primitive = (id, rest = '') => `primitive ${id} ocf:heartbeat:nginx op monitor interval=10s ${rest}\n`;
const at = (id, node, score = 50) => `location ${id}-at-${node} ${id} ${score}: ${node}\n`;
const WEB = primitive('web') + at('web', 'n1');
const SITE = `${primitive('ip')}${primitive('web')}group site ip web\n${at('site', 'n1')}`;
const CLONE = `${primitive('web')}clone webs web\n`;
const DATABASE = `${primitive('db', 'op monitor interval=9s role=Promoted meta migration-threshold=1')}clone dbs db meta promotable=true\n`;
const TWICE_EACH = ['n1', 'n1', 'n2', 'n2', 'n3', 'n3'];
const holdOf = cluster => cluster.notes.retries[0]?.hold?.kind;
const setScore = (cluster, node, value) =>
  cluster.send({ kind: 'attribute', operation: 'update', node, name: 'master-db', value });

test('the pauses double from 10 s to 5 min, the nodes take turns, and the service returns after the cause', () => {
  const cluster = new HealingCluster(WEB);
  const repair = cluster.bringDown('web');
  const starts = cluster.time(930_000, /^start/);
  const pauses = starts.map(
    ({ seconds }, i) => Math.floor((seconds - (starts[i - 1]?.seconds ?? -0.5)) / 5) * 5,
  );
  assert.deepEqual(pauses, [10, 20, 40, 80, 160, 300, 300]);
  assert.equal(starts.map(({ text }) => text.slice(-2)).join(), 'n1,n2,n3,n1,n2,n3,n1');
  repair();
  assert.deepEqual(cluster.record(600_000), ['start web n2']);
  assert.deepEqual(cluster.notes.retries, []);
});

test('without the switch, the service stays down and the status has no notes', () => {
  const cluster = new HealingCluster(primitive('web', 'meta self-heal=false'));
  cluster.bringDown('web')();
  assert.deepEqual(cluster.record(30_000, /./), []);
  assert.deepEqual(cluster.notes.retries, []);
});

for (const status of ['notInstalled', 'invalidParameter', 'notConfigured'])
  test(`a start that reports ${status} is tried again, also on other nodes`, () => {
    const cluster = new HealingCluster(WEB);
    cluster.bringDown('web', { failureStatus: OCF[status] })();
    cluster.inject({ service: 'web', nodes: ['n1'], failureStatus: OCF[status] });
    cluster.run(40_000);
    assert.deepEqual(cluster.locate('web'), ['n2']);
  });

test('a probe that reports notInstalled is repeated, and no start precedes its success', () => {
  const cluster = new HealingCluster('');
  const repair = cluster.inject({ service: 'web', actions: ['probe'], failureStatus: OCF.notInstalled });
  cluster.change(WEB);
  assert.deepEqual(cluster.record(40_000), []);
  assert.equal(cluster.notes.retries[0].attempts, 2);
  repair();
  cluster.run(40_000);
  assert.equal(cluster.locate('web').length, 1);
});

test('a node with an old failure is tried at once when the last good node is lost', () => {
  const cluster = new HealingCluster(WEB + at('web', 'n3', '-inf'));
  cluster.bringDown('web', { nodes: ['n1'] })();
  assert.deepEqual(cluster.locate('web'), ['n2']);
  const { cib, now } = cluster.status;
  assert.deepEqual(simulateNodeLosses({ cib, now })[1], { nodes: ['n2'], inactive: [], retried: ['web'] });
  cluster.destroy('n2');
  cluster.run(60_000, () => cluster.fenced.length > 0);
  assert.deepEqual(cluster.record(5000), ['start web n1']);
});

test('the pause outlasts the DC and a restart of all pacemakerd', () => {
  const cluster = new HealingCluster(WEB);
  cluster.bringDown('web');
  assert.equal(cluster.record(80_000, /^start/).length, 3);
  for (const node of cluster.world.nodes) node.endSupervisor(false);
  assert.deepEqual(cluster.record(30_000), []);
  cluster.destroy(cluster.dc.member.name);
  assert.deepEqual(cluster.record(35_000), []);
  assert.equal(cluster.record(30_000, /^start/).length, 1);
});

test('a group is tried only where its first member runs', () => {
  const cluster = new HealingCluster(SITE);
  const repair = cluster.bringDown('web');
  const [node] = cluster.locate('ip');
  assert.deepEqual(new Set(cluster.record(80_000)), new Set([`start web ${node}`, `stop web ${node}`]));
  repair();
  assert.deepEqual(cluster.record(90_000), [`start web ${node}`]);
});

test('no attempt is made whose success would stop another service, until that one has gone', () => {
  const cluster = new HealingCluster(
    `${WEB}${primitive('batch')}colocation apart -inf: batch web\nlocation only-n1 { web batch } rule -inf: #uname ne n1\n`,
  );
  cluster.bringDown('web')();
  assert.deepEqual(cluster.locate('batch'), ['n1']);
  assert.deepEqual(cluster.record(60_000, /./), []);
  assert.partialDeepStrictEqual(cluster.notes.retries, [
    { hold: { kind: 'interruption', victimList: 'batch' } },
  ]);
  cluster.change('stop batch');
  assert.deepEqual(cluster.record(15_000), ['stop batch n1', 'start web n1']);
});

test('no attempt is made whose failure would empty the node', () => {
  const web = primitive('web', 'op start on-fail=standby meta migration-threshold=1');
  const cluster = new HealingCluster(
    `${web}${primitive('mail')}location only-n1 { web mail } rule -inf: #uname ne n1\n`,
  );
  cluster.bringDown('web');
  assert.deepEqual(cluster.record(30_000), []);
  assert.equal(holdOf(cluster), 'interruption');
});

for (const failureStatus of [OCF.unknownError, OCF.notConfigured])
  test(`all instances of a clone return within one pause after exit status ${failureStatus}`, () => {
    const cluster = new HealingCluster(CLONE);
    cluster.bringDown('web', { failureStatus })();
    assert.deepEqual(cluster.record(25_000).toSorted(), ['start web n1', 'start web n2', 'start web n3']);
  });

test('a replica returns beside the primary, but not if its score would move the primary', () => {
  for (const [preference, calls] of [
    ['', ['start db n2']],
    ['location primary dbs role=Promoted 100: n2', []],
  ]) {
    const cluster = new HealingCluster(DATABASE + preference);
    setScore(cluster, 'n1', '10');
    setScore(cluster, 'n3', '5');
    cluster.run(5000);
    cluster.bringDown('db', { nodes: ['n2'] })();
    assert.deepEqual(cluster.record(20_000), calls);
  }
});

test('a promotion that has failed on all nodes is tried again', () => {
  const cluster = new HealingCluster(DATABASE);
  const repair = cluster.inject({ service: 'db', actions: ['promote'] });
  for (const node of ['n1', 'n2', 'n3']) setScore(cluster, node, '10');
  cluster.run(20_000);
  repair();
  assert.deepEqual(
    cluster.record(40_000).map(call => call.split(' ')[0]),
    ['start', 'promote', 'start', 'start'],
  );
});

test('a fence device starts again after it was unreachable', () => {
  const cluster = new HealingCluster('');
  const { world } = cluster;
  const original = world.fencingBehaviour;
  world.fencingBehaviour = () => ({ ...world.settings.fencing, hangShare: 1 });
  cluster.run(400_000, () => cluster.notes.retries.length > 0);
  assert.deepEqual(cluster.status.resourceById.get('power').activeOn, []);
  world.fencingBehaviour = original;
  cluster.run(50_000);
  assert.equal(cluster.status.resourceById.get('power').activeOn.length, 1);
});

test('a remote node is connected again after a long absence, and fenced once', () => {
  const cluster = new HealingCluster(
    `primitive r1 ocf:pacemaker:remote op monitor interval=10s\n${primitive('app')}location there app rule -inf: #uname ne r1`,
    {},
  );
  assert.deepEqual(cluster.locate('app'), ['r1']);
  const host = cluster.world.findRemoteHost('r1');
  const powerOn = host.powerOn.bind(host);
  host.powerOn = () => {};
  host.powerOff();
  cluster.run(600_000, () => cluster.notes.retries[0]?.attempts === 3);
  assert.equal(cluster.notes.retries[0].attempts, 3);
  powerOn();
  cluster.run(150_000);
  assert.deepEqual(cluster.locate('app'), ['r1']);
  assert.deepEqual(cluster.fenced, ['r1']);
});

const BUNDLE = `${primitive('store')}bundle cell podman image=service replicas=2 network ip-range-start=198.51.100.1 primitive store meta self-heal=true\n`;
for (const service of ['store', 'cell-podman-0'])
  test(`a bundle is complete again after failed starts of ${service}`, () => {
    const cluster = new HealingCluster(BUNDLE, { remoteNodes: [], replicas: 2 });
    assert.equal(cluster.locate('store').length, 2);
    cluster.bringDown(service)();
    assert.equal(cluster.notes.retries[0].id, 'cell');
    assert.deepEqual(cluster.record(60_000, /^stop/), []);
    assert.equal(cluster.locate('store').length, 2);
  });

test('a guest and its service return after failed starts of the machine', () => {
  const text = `${primitive('machine', 'meta remote-node=guest')}${primitive('app')}location there app rule -inf: #uname ne guest`;
  const cluster = new HealingCluster(text, { remoteNodes: [], hasGuest: true });
  cluster.bringDown('machine')();
  assert.deepEqual(cluster.locate('app'), []);
  cluster.run(60_000);
  assert.deepEqual(cluster.locate('app'), ['guest']);
});

test('an instance that would start after the failure of another one is probed, too', () => {
  const cluster = new HealingCluster('');
  cluster.inject({ service: 'web' });
  cluster.change(
    `${primitive('web')}clone webs web meta globally-unique=true clone-max=2 clone-node-max=1\nlocation only-n1 webs rule -inf: #uname ne n1`,
  );
  cluster.run(5000);
  const actions = cluster.record(15_000, /^probe|^start/).map(call => call.split(' ')[0]);
  assert.deepEqual(actions, [...Array(6).fill('probe'), 'start', 'start']);
});

test('each resource that an attempt starts is probed on all nodes first', () => {
  const cluster = new HealingCluster(SITE);
  cluster.bringDown('ip')();
  const calls = cluster.record(15_000, /./);
  assert.deepEqual(
    calls.slice(0, 6).toSorted(),
    ['ip', 'web'].flatMap(id => [1, 2, 3].map(i => `probe ${id} n${i}`)),
  );
  assert.deepEqual(calls.slice(6), ['start ip n1', 'start web n1']);
});

for (const failureStatus of [OCF.unknownError, OCF.notConfigured])
  test(`a group that was started by hand after exit status ${failureStatus} stays, also with a slow probe`, () => {
    const cluster = new HealingCluster(SITE.replace('50:', '1:'));
    cluster.bringDown('ip', { failureStatus })();
    cluster.inject({ service: 'ip', actions: ['probe'], monitorFailureShare: 0, duration: 5000 });
    for (const id of ['ip', 'web']) cluster.world.truth.set(id, 'n3', 'started');
    assert.deepEqual(cluster.record(60_000), []);
    assert.deepEqual(
      cluster.status.resourceById.get('web').activeOn.map(({ name }) => name),
      ['n3'],
    );
    assert.deepEqual(cluster.notes.retries, []);
  });

for (const [hold, settings, actions] of [
  ...['block', 'stop', 'standby'].map(value => ['on-fail', `op start on-fail=${value}`, ['start']]),
  ['failed-stop', 'op stop on-fail=block', ['stop']],
  ['failure-timeout', 'meta failure-timeout=1h', ['start']],
])
  test(`no attempt follows a failure with ${settings}`, () => {
    const cluster = new HealingCluster(primitive('web', settings));
    cluster.bringDown('web', { actions })();
    assert.deepEqual(cluster.record(40_000, /./), []);
    assert.equal(holdOf(cluster), hold);
  });

for (const [hold, begin, end] of [
  [undefined, 'stop web', 'start web'],
  ['unmanaged', 'unmanage web', 'manage web'],
  ['maintenance', 'property maintenance-mode=true', 'property maintenance-mode=false'],
  ['maintenance', primitive('web', 'meta maintenance=true'), primitive('web', 'meta maintenance=false')],
])
  test(`the attempts pause after "${begin.trim()}"`, () => {
    const cluster = new HealingCluster(WEB);
    cluster.bringDown('web')();
    cluster.change(begin);
    assert.deepEqual(cluster.record(40_000, /./), []);
    assert.equal(holdOf(cluster), hold);
    cluster.change(end);
    assert.deepEqual(cluster.record(5000), ['start web n1']);
  });

test('the attempts wait for a procedure, but not for the switchover of another service', () => {
  for (const [command, isAwaited] of [
    ['crm node drain n2', true],
    ['crm resource switchover mail', false],
    ['crm cluster stop n3', false],
  ]) {
    const cluster = new HealingCluster(WEB + primitive('mail'));
    cluster.bringDown('web')();
    const input = element('status', {}, [formatMark(command, cluster.status.now + 45_000)]);
    cluster.send({ kind: 'cib', operation: 'modify', section: 'status', input, allowCreate: true });
    assert.equal(cluster.time(60_000, /^start web/)[0].seconds > 44, isAwaited, command);
  }
});

test('no attempt is made without quorum, even if the policy allows starts', () => {
  const cluster = new HealingCluster(`${WEB}property no-quorum-policy=ignore`);
  cluster.bringDown('web')();
  for (const node of ['n2', 'n3']) cluster.destroy(node);
  assert.deepEqual(cluster.record(60_000, /web/), []);
  assert.equal(holdOf(cluster), 'no-quorum');
});

test('a request ends the pause, and is refused for a service that runs', () => {
  const cluster = new HealingCluster(WEB);
  const repair = cluster.bringDown('web');
  cluster.run(40_000);
  repair();
  cluster.change('retry web');
  assert.deepEqual(cluster.record(3000), ['start web n1']);
  assert.throws(() => cluster.change('retry web'), /web does not wait for an attempt/);
});

test('a failure is cleared after an hour of good running, unless that would move its service', () => {
  const slow = text => text.replaceAll('10s', '120s');
  const cluster = new HealingCluster(slow(WEB + primitive('mail', 'meta migration-threshold=2')));
  cluster.kill('mail');
  cluster.bringDown('web', { nodes: ['n1'] })();
  const listFailed = () => cluster.status.failures.map(({ resource }) => resource).sort();
  assert.deepEqual(cluster.record(3_400_000, /./), []);
  assert.deepEqual(listFailed(), ['mail', 'web']);
  assert.deepEqual(cluster.record(300_000, /./), []);
  assert.deepEqual(listFailed(), ['web']);
  const [node] = cluster.locate('mail');
  cluster.kill('mail');
  assert.deepEqual(cluster.record(130_000), [`stop mail ${node}`, `start mail ${node}`]);
});

for (const [name, text, actions] of [
  ['a service', WEB, ['start', 'stop']],
  ['a clone', CLONE, ['start', 'stop']],
  ['a service with a failing probe', WEB, ['probe', 'start', 'stop']],
])
  test(`${name} whose stop fails gets each node fenced twice, and starts after a cleanup`, () => {
    const cluster = new HealingCluster('');
    const repair = cluster.inject({ service: 'web', actions });
    cluster.change(text);
    cluster.run(400_000);
    assert.deepEqual(cluster.fenced.toSorted(), TWICE_EACH);
    assert.equal(holdOf(cluster), 'braked');
    repair();
    assert.deepEqual(cluster.record(60_000, /^start/), []);
    cluster.change('cleanup web');
    cluster.run(10_000);
    assert.ok(cluster.locate('web').includes('n1'));
    assert.deepEqual(cluster.notes.fenced, []);
    assert.equal(cluster.fenced.length, 6, 'the cleanup fences no node');
  });

test('a barred node whose probe and stop keep failing does not keep the service down', () => {
  const cluster = new HealingCluster(WEB);
  const repair = cluster.inject({ service: 'web', nodes: ['n1'], actions: ['probe', 'start', 'stop'] });
  cluster.kill('web');
  cluster.run(200_000);
  const starts = cluster.record(100_000, /^start web/);
  assert.ok(starts.length > 0 && !starts.includes('start web n1'), starts.join());
  repair();
  cluster.run(60_000);
  assert.equal(cluster.locate('web').length, 1);
  assert.deepEqual([...new Set(cluster.fenced)], ['n1']);
});

test('a new parameter releases the brake, and a stop and a start do not', () => {
  const cluster = new HealingCluster(WEB);
  const repair = cluster.bringDown('web', { actions: ['start', 'stop'] });
  cluster.run(200_000);
  repair();
  for (const verb of ['stop', 'start']) cluster.change(`${verb} web`);
  assert.deepEqual(cluster.record(30_000), []);
  cluster.change(primitive('web', 'params setting=b'));
  assert.deepEqual(cluster.record(5000), ['start web n1']);
});

test('a service with data returns to a node that its reboot has cured', () => {
  const cluster = new HealingCluster(
    'primitive db ocf:heartbeat:mysql op monitor interval=10s\nlocation only db rule -inf: #uname ne n1',
  );
  cluster.inject({ service: 'db', actions: ['stop'] });
  cluster.kill('db');
  assert.deepEqual(cluster.record(90_000), ['stop db n1', 'start db n1']);
  assert.deepEqual(cluster.fenced, ['n1']);
});

test('the instances of a clone that have failed at once return with their fenced nodes', () => {
  const cluster = new HealingCluster(`${primitive('web', 'on-fail=fence')}clone webs web`);
  cluster.kill('web');
  cluster.run(120_000);
  assert.equal(new Set(cluster.fenced).size, 3);
  assert.equal(cluster.locate('web').length, 3);
});

test('the fencings for a broken clone end, although a lost quorum would end all nodes with the notes', () => {
  const cluster = new HealingCluster('property no-quorum-policy=suicide');
  cluster.inject({ service: 'web', actions: ['start', 'stop'] });
  cluster.change(CLONE);
  cluster.run(400_000);
  assert.deepEqual(cluster.fenced.toSorted(), TWICE_EACH);
});

test('the last of two members is fenced for a clone only when the first is back, so that the brake holds', () => {
  const cluster = new HealingCluster('property no-quorum-policy=ignore');
  cluster.destroy('n3');
  cluster.run(30_000);
  cluster.inject({ service: 'web', actions: ['start', 'stop'] });
  cluster.change(CLONE);
  cluster.run(300_000);
  assert.deepEqual(cluster.fenced.toSorted(), ['n1', 'n1', 'n2', 'n2', 'n3']);
  assert.equal(holdOf(cluster), 'braked');
});

test('a copy that was started by hand beside a service that excludes it moves, and the other service stays', () => {
  const cluster = new HealingCluster(`${WEB}${primitive('batch')}colocation apart -inf: batch web\n`);
  cluster.bringDown('web')();
  const [node] = cluster.locate('batch');
  cluster.world.truth.set('web', node, 'started');
  const calls = cluster.record(15_000);
  assert.deepEqual(calls, [`stop web ${node}`, `start web ${cluster.locate('web')}`]);
  assert.notDeepEqual(cluster.locate('web'), [node]);
});

test('a stop that fails during an attempt is repeated until it succeeds, and fences no node', () => {
  const cluster = new HealingCluster(WEB);
  const repairs = [cluster.bringDown('web'), cluster.inject({ service: 'web', actions: ['stop'] })];
  assert.deepEqual(cluster.record(90_000), ['start web n1', ...Array(4).fill('stop web n1')]);
  assert.deepEqual(cluster.fenced, []);
  assert.equal(holdOf(cluster), 'failed-stop');
  assert.ok(cluster.status.resourceById.get('web').flags.blocked);
  for (const repair of repairs) repair();
  assert.deepEqual(cluster.record(90_000), ['stop web n1', 'start web n2']);
  assert.deepEqual(cluster.fenced, []);
});

test('an attempt that reports notConfigured stops no other instance', () => {
  const cluster = new HealingCluster(CLONE);
  cluster.bringDown('web', { nodes: ['n2'] })();
  cluster.inject({ service: 'web', failureStatus: OCF.notConfigured });
  assert.deepEqual(cluster.record(40_000), ['start web n2', 'stop web n2', 'start web n2', 'stop web n2']);
});

for (const operation of ['', 'op promote on-fail=demote'])
  test(`promotions that keep failing take turns and have pauses, without a threshold ${operation}`, () => {
    const cluster = new HealingCluster(DATABASE.replace('meta migration-threshold=1', operation));
    const repair = cluster.inject({ service: 'db', actions: ['promote'] });
    setScore(cluster, 'n1', '10');
    setScore(cluster, 'n2', '5');
    const listNodes = durationMs =>
      cluster
        .record(durationMs, /^promote/)
        .map(call => call.slice(-2))
        .join(' ');
    assert.equal(listNodes(90_000), 'n1 n2 n1 n2 n1 n2 n1 n2 n1');
    assert.equal(cluster.locate('db').length, 3);
    repair();
    assert.deepEqual(cluster.record(400_000), ['promote db n2']);
  });
