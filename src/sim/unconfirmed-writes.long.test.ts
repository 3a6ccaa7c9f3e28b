/** Whole clusters in which a write reaches too few nodes, or an older status returns. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startServer } from '../../test/support/clusters/simulated-server.ts';
import { element, idOf, walk } from '../core/xml/element.ts';
import { createCib } from '../playground/example.ts';
import { withCib } from '../tools/shared/session.ts';
import { readCib, SteeredCluster } from './steered-cluster.ts';
import { Checker } from './world/checker.ts';

const modify = (section: string, part) => ({
  ...{ kind: 'cib', operation: 'modify', section, allowCreate: true },
  input: element(section, {}, [part]),
});
const addOptions = (id: string) => modify('crm_config', element('cluster_property_set', { id }));

/** A start of `db` while it is active elsewhere fails the test. */
function startCluster(nodes: string, text = '', meta = '') {
  const cluster = new SteeredCluster(
    1,
    createCib(`${[...nodes].map((name, i) => `node ${i + 1}: ${name}`).join('\n')}
primitive power stonith:fence_apc params pcmk_host_list="${[...nodes].join(' ')}"
primitive db ocf:pacemaker:Dummy ${meta} op monitor interval=10s
${text}`),
  );
  const { world } = cluster;
  world.settings.unfencing = false;
  const locate = () => [...world.truth.activeOn('db').keys()].join();
  const watcher = new Checker();
  watcher.actionStarted = ({ node, service, action }) => {
    if (service === 'db' && action === 'start') assert.ok(['', node].includes(locate()), 'db runs twice');
  };
  world.addChecker(watcher);
  const run = (seconds: number, isDone?: () => boolean) => cluster.run(seconds * 1000, isDone);
  run(40);
  const dc = world.nodes.find(({ supervisor }) => supervisor.process.state.controller.dcState);
  const prefer = ({ member: { name: node } }, score: number) =>
    cluster.request(dc, modify('constraints', element('rsc_location', { id: node, rsc: 'db', node, score })));
  const cutOff = (...part) => world.network.partition(world.nodes.map(node => Number(part.includes(node))));
  return { cluster, world, run, locate, prefer, cutOff, dc, others: world.nodes.filter(node => node !== dc) };
}

/** `db` prefers the node `late`, which is stopped. */
function startWithStoppedNode(nodes: string, meta?: string) {
  const setup = startCluster(nodes, 'property no-quorum-policy=freeze', meta);
  const [late, ...rest] = setup.others;
  setup.prefer(late, 5000);
  setup.prefer(setup.dc, 100);
  late.supervisor.handle({ kind: 'shut-down' });
  setup.run(25);
  assert.equal(setup.locate(), setup.dc.member.name);
  return { ...setup, late, rest };
}

test('a node that joins while most pacemakerd restart starts nothing: their status has it as stopped', () => {
  const { run, locate, cutOff, dc, late, rest } = startWithStoppedNode('abcde');
  for (const node of rest) node.endSupervisorForGood();
  late.startSupervisor();
  run(8);
  assert.equal(locate(), '');
  cutOff(...rest);
  for (const node of rest) node.startSupervisor();
  run(60);
  assert.ok(![late.member.name, dc.member.name, ''].includes(locate()));
});

test('the start follows as soon as they are back', () => {
  const { run, locate, late, rest } = startWithStoppedNode('abcde');
  for (const node of rest) node.endSupervisorForGood();
  late.startSupervisor();
  run(3);
  for (const node of rest) node.startSupervisor();
  run(8);
  assert.equal(locate(), late.member.name);
});

test('a resource that does not require fencing does not wait for them', () => {
  const { run, locate, late, rest } = startWithStoppedNode('abcde', 'meta requires=quorum');
  for (const node of rest) node.endSupervisorForGood();
  late.startSupervisor();
  run(8);
  assert.equal(locate(), late.member.name);
});

test('a hanging disk delays no start, and the start outranks an older status', () => {
  const { world, run, locate, cutOff, dc, late, rest } = startWithStoppedNode('abc');
  dc.disk.hang(world.now + 15_000);
  rest[0].endSupervisorForGood();
  late.startSupervisor();
  run(6);
  assert.equal(locate(), late.member.name);
  cutOff(late);
  dc.endSupervisorForGood();
  rest[0].startSupervisor();
  run(1);
  dc.startSupervisor();
  run(60);
  assert.equal(locate(), dc.member.name);
});

test('the revocation of a ticket is not confirmed while the others restart with the granted ticket', () => {
  const { cluster, run, locate, dc, others } = startCluster(
    'abc',
    'rsc_ticket needs site: db loss-policy=stop',
  );
  const setTicket = granted =>
    modify('status', element('tickets', {}, [element('ticket_state', { id: 'site', granted })]));
  cluster.request(dc, setTicket(true));
  for (const node of others) node.endSupervisorForGood();
  run(1);
  const replies = [];
  dc.supervisor.request(setTicket(false), 'crm_ticket', reply => replies.push(reply));
  run(3);
  assert.deepEqual(replies, []);
  others[0].startSupervisor();
  run(2);
  assert.deepEqual(replies, [{ ok: true }]);
  dc.endSupervisorForGood();
  for (const node of [others[1], dc]) node.startSupervisor();
  run(60);
  assert.equal(locate(), '');
});

test('an outdated node of two whose pacemakerd starts first does not displace confirmed changes', async () => {
  const {
    cluster,
    world,
    run,
    dc: survivor,
    others: [outdated],
  } = startCluster('ab');
  const stop = node => {
    node.supervisor.handle({ kind: 'shut-down' });
    run(20);
  };
  stop(outdated);
  assert.deepEqual(cluster.request(survivor, addOptions('kept')), { ok: true });
  stop(survivor);
  outdated.startSupervisor();
  run(1);
  const connection = { request: async body => cluster.request(outdated, body) };
  await assert.rejects(
    withCib('crm_attribute', { connection }, session => session.changeCib(addOptions('late'))),
    RegExp(`waits for ${survivor.member.name}.*stonith_admin --confirm`),
  );
  survivor.startSupervisor();
  run(20);
  for (const node of world.nodes) assert.ok([...walk(readCib(node))].some(xml => idOf(xml) === 'kept'));
});

test('a change without quorum is provisional in the tools and refused by the API, and its loss is reported', async context => {
  const { cluster, world, run, cutOff } = startCluster('abc', 'property stonith-enabled=false');
  const node = world.node(0);
  const { call, settle } = await startServer(context, cluster);
  cutOff(node);
  let errors = '';
  const invocation = {
    connection: { request: async body => cluster.request(node, body) },
    writeError: text => (errors += text),
  };
  await withCib('cibadmin', invocation, session => session.changeCib(addOptions('lost')));
  assert.match(errors, /^warning: This change is provisional: the partition has no quorum/);
  await settle();
  const refused = await call('POST nodes/b/standby');
  assert.equal(refused.status, 409);
  assert.match(JSON.stringify(refused.body), /no quorum/);
  world.network.heal();
  run(20);
  await settle();
  const problem = (await call('GET status')).body.problems.find(({ kind }) => kind === 'dropped-changes');
  assert.match(problem.details, /Dropped: lost \(saved in cib\.replaced\.\d+\.xml\)/);
  assert.equal(problem.command, 'crm node attribute a delete dropped-changes');
  assert.match(JSON.stringify((await call('GET history')).body), /dropped changes that were made on a: lost/);
});
