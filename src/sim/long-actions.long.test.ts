/** Whole clusters in which an action takes minutes. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sectionOf } from '../core/cib/sections.ts';
import { Draft } from '../core/crm-language/draft.ts';
import { formatXml } from '../core/xml/format.ts';
import { createCib } from '../playground/example.ts';
import { readCib, SteeredCluster } from './steered-cluster.ts';
import { Checker } from './world/checker.ts';

const TEXT = `node 1: a
node 2: b
node 3: c
primitive power stonith:fence_apc params pcmk_host_list="a b c"
primitive web ocf:pacemaker:Dummy op monitor interval=1s
primitive app ocf:pacemaker:Dummy op monitor interval=1s
rsc_defaults resource-stickiness=1000
op_defaults timeout=600s
`;
const DB = 'primitive db ocf:pacemaker:Dummy op monitor interval=10s';

/** A running cluster in which the operation `slow` takes 100 to 400 s. `db` prefers `home`; `web` and `app` run on `away`. */
function startCluster({ slow = 'db start', text = '', behaviour = {} } = {}) {
  const cluster = new SteeredCluster(1, createCib(TEXT));
  const { world } = cluster;
  const run = (seconds: number, isDone?: () => boolean) => cluster.run(seconds * 1000, isDone);
  const log: string[] = [];
  const watcher = new Checker();
  watcher.powerSwitchedOff = target => void log.push(`fence ${target}`);
  watcher.actionStarted = ({ service, action }) =>
    void (action !== 'monitor' && action !== 'meta-data' && log.push(`${service} ${action}`));
  watcher.actionEnded = ({ service, action }) => void (`${service} ${action}` === slow && log.push('ended'));
  world.addChecker(watcher);
  const normal = world.agentBehaviour.bind(world);
  world.agentBehaviour = agentRun =>
    `${agentRun.service} ${agentRun.action}` === slow && !log.includes(slow)
      ? { ...normal(agentRun), start: 200_000, stop: 200_000, monitor: 200_000, ...behaviour }
      : { ...normal(agentRun), start: 100, stop: 100 };
  run(40);
  const dc = world.nodes.find(node => node.supervisor.process.state.controller.dcState !== undefined);
  const [home, away] = world.nodes.filter(node => node !== dc);
  const configure = (statements: string) => {
    const node = world.nodes.find(({ supervisor }) => supervisor?.isStarted);
    const draft = new Draft(readCib(node));
    assert.deepEqual(draft.load(statements, 'update'), []);
    const input = sectionOf(draft.cib, 'configuration');
    assert.ok(
      cluster.request(node, { kind: 'cib', operation: 'replace', section: 'configuration', input }).ok,
    );
    run(5);
  };
  configure(['web', 'app'].map(id => `location ${id}-home ${id} 2000: ${away.member.name}`).join('\n'));
  log.length = 0;
  configure(`${DB}\nlocation db-home db 100: ${home.member.name}\n${text}`);
  const locate = (service: string) => [...world.truth.activeOn(service).keys()].join();
  const crash = (service: string) => {
    for (const node of [...world.truth.activeOn(service).keys()]) world.truth.set(service, node, undefined);
  };
  const finish = () => {
    run(700, () => log.includes('ended'));
    run(30);
  };
  const isIdle = () =>
    world.nodes.every(
      ({ supervisor }) => supervisor?.process.state.controller.dcState?.activeTransition === undefined,
    );
  return { world, dc, home, away, log, run, configure, locate, crash, finish, isIdle };
}

test('a crashed service is back within 3 s during a start of minutes, again and again, and a dependent one waits', () => {
  const { log, run, locate, crash, finish, isIdle } = startCluster({ text: 'order after Optional: db app' });
  crash('app');
  for (let count = 0; count < 3; count += 1) {
    crash('web');
    run(3);
    assert.notEqual(locate('web'), '');
    run(10);
  }
  finish();
  const recovery = ['web stop', 'web start'];
  assert.deepEqual(log, [
    'db start',
    ...recovery,
    ...recovery,
    ...recovery,
    'ended',
    'app stop',
    'app start',
  ]);
  assert.ok(isIdle());
});

test('a node is fenced and its services fail over during a start of minutes', () => {
  const { log, run, away } = startCluster();
  away.powerOff();
  run(15);
  assert.deepEqual(log.filter(line => !line.startsWith('power')).sort(), [
    'app start',
    'db start',
    `fence ${away.member.name}`,
    'web start',
  ]);
});

test('the node of a carried action is fenced when it is lost, and only then the action is repeated', () => {
  const { log, run, home, crash, locate } = startCluster();
  crash('web');
  run(5);
  home.powerOff();
  run(15);
  assert.deepEqual(
    log.filter(line => /^(db|fence)/.test(line)),
    ['db start', `fence ${home.member.name}`, 'db start'],
  );
  assert.notEqual(locate('db'), '');
});

for (const [name, behaviour] of Object.entries({
  fails: { startFailureShare: 1 },
  'times out': { hangShare: 1 },
}))
  test(`a carried start that ${name} is counted and recovered`, () => {
    const { dc, home, crash, locate, finish } = startCluster({ behaviour });
    crash('web');
    finish();
    assert.match(formatXml(readCib(dc)), /name="fail-count-db#start_0" value="INFINITY"/);
    assert.ok(!['', home.member.name].includes(locate('db')));
  });

test('the notifications about a carried start follow it', () => {
  const { log, crash, finish } = startCluster({ text: 'clone copies db meta notify=true clone-max=1' });
  crash('web');
  finish();
  assert.deepEqual(log, ['db start', 'web stop', 'web start', 'ended', 'db notify']);
});

test('each of two long actions releases its own dependents', () => {
  const { world, log, run, crash, configure } = startCluster();
  const behaviour = world.agentBehaviour;
  world.agentBehaviour = agentRun => ({
    ...behaviour(agentRun),
    ...(agentRun.service === 'disk' && { start: 15_000 }),
  });
  configure('primitive disk ocf:pacemaker:Dummy\norder after Mandatory: disk app');
  crash('web');
  run(40);
  assert.deepEqual(log.slice(-3), ['web stop', 'web start', 'app start']);
  assert.ok(!log.includes('ended'));
});

test('a failure expires during a long action', () => {
  const { log, run, crash, configure } = startCluster();
  configure(
    'primitive web ocf:pacemaker:Dummy op monitor interval=1s meta migration-threshold=1 failure-timeout=20s',
  );
  crash('web');
  run(40);
  assert.deepEqual(log, ['db start', 'web stop', 'web start', 'web stop', 'web start']);
});

for (const [operation, change] of Object.entries({
  start: '',
  stop: `${DB} meta target-role=Stopped`,
}))
  test(`a new DC recovers independent services during a ${operation} of the previous one, and no dependent one`, () => {
    const cluster = startCluster({ slow: `db ${operation}`, text: 'order after Optional: db app' });
    const { log, run, dc, crash, configure, locate, finish } = cluster;
    if (change !== '') for (const statement of [change, DB]) configure(statement);
    dc.endSupervisor(false);
    run(20);
    crash('app');
    crash('web');
    run(5);
    assert.equal(locate('web') !== '', true);
    assert.equal(locate('app'), '');
    assert.equal(log.includes('ended'), false);
    finish();
    assert.ok(locate('db') !== '' && locate('app') !== '' && !log.some(line => line.startsWith('fence')));
  });

test('a new DC starts no service during the start of a clone that it depends on', () => {
  const { log, run, dc, finish } = startCluster({
    text: 'clone copies db meta clone-max=1\nprimitive user ocf:pacemaker:Dummy\nclone users user\norder after Mandatory: copies users',
  });
  dc.endSupervisor(false);
  run(20);
  finish();
  assert.ok(log.indexOf('user start') > log.indexOf('ended'), log.join());
});

test('a new DC stops no storage during the stop of its user on a node whose pacemakerd is restarting', () => {
  const { log, run, dc, home, configure, finish } = startCluster({
    slow: 'db stop',
    text: 'order after Mandatory: app db',
  });
  configure('primitive app ocf:pacemaker:Dummy op monitor interval=1s meta target-role=Stopped');
  const { startSupervisor } = home;
  home.startSupervisor = () => {};
  for (const node of [home, dc]) node.endSupervisor(false);
  run(8);
  startSupervisor.call(home);
  finish();
  assert.ok(log.indexOf('app stop') > log.indexOf('ended'), log.join());
});

test('a long action does not take the only place that a high load leaves', () => {
  const { world, away, run, crash, locate } = startCluster({ text: 'property load-threshold=1%' });
  run(40);
  const { loads } = world.nodes.map(node => node.supervisor.process.state.controller.dcState).find(Boolean);
  assert.equal(loads.get(away.member.name).level, 'high');
  crash('web');
  run(3);
  assert.notEqual(locate('web'), '');
});

test('monitors with a start delay of an hour delay no transition, and do not run early', () => {
  const ids = Array.from({ length: 12 }, (_, index) => `late${index}`);
  const define = (id: string) => `primitive ${id} ocf:pacemaker:Dummy op monitor interval=1s start-delay=1h`;
  const { log, run, configure, locate, crash, isIdle } = startCluster({
    slow: '',
    text: ids.map(define).join('\n'),
  });
  run(30);
  assert.ok(isIdle());
  configure(`${define('late0')} meta target-role=Stopped`);
  assert.equal(locate('late0'), '');
  crash('late1');
  log.length = 0;
  run(60);
  assert.deepEqual(log, []);
});
