import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  createProcedureBench,
  interruptAt,
  killAt,
  SERVICES,
} from '../../../test/support/clusters/procedure-fixture.ts';
import { createBench } from '../../../test/support/data/shell-fixture.ts';
import { listRecordedIncidents } from '../../core/events/incidents.ts';
import { decodeEvents } from '../../core/messages/recorder.ts';
import { findCommand } from '../shell/find-command.ts';
import { loadLevel } from '../shell/levels.ts';
import { queryVotes } from './votes.ts';

test('a switchover moves a service once, prints its downtime, and leaves the configuration as it was', async context => {
  const { crm, cluster, readConfiguration } = createProcedureBench(context, SERVICES);
  cluster.durationsMs.set('web start', 3000);
  const before = readConfiguration();
  const { status, output } = await crm('resource switchover web c');
  assert.equal(status, 0);
  assert.match(
    output,
    /^move web from a to c\n.*start web on c.*web is on c\nDowntime:\n {2}web: 3\.\d s\n$/s,
  );
  assert.equal(readConfiguration(), before);
  assert.match((await crm('resource switchover web c')).output, /^web is on c\nNo service was interrupted/);
  const plan = await crm('resource switchover web b --plan');
  assert.match(plan.output, /1\. move web from c to b\n.*web: about 3\.\d s/s);
  assert.doesNotMatch(plan.output, /Difference/);
  cluster.run(30_000);
  assert.deepEqual(cluster.listRuns('web'), ['stop a', 'start c']);
});

test('each switchover and drain is one incident', async context => {
  const { crm, cluster } = createProcedureBench(context, SERVICES);
  const countIncidents = () => {
    cluster.run(5000);
    const { output } = cluster.request(cluster.node('a'), { kind: 'events', operation: 'query' });
    return listRecordedIncidents(decodeEvents(output)).length;
  };
  for (const line of ['resource switchover web b', 'resource switchover db b', 'node drain b']) {
    const before = countIncidents();
    assert.equal((await crm(line)).status, 0);
    assert.equal(countIncidents(), before + 1, line);
  }
});

test('a service that would move back keeps a constraint, which clear deletes', async context => {
  const { crm, cluster, readConfiguration } = createProcedureBench(
    context,
    `${SERVICES}; location web-home web 5000: a`.replace('location web-home web 50: a', ''),
  );
  assert.match((await crm('resource switchover web b --plan')).output, /\+ location cli-prefer-web/);
  assert.match(
    (await crm('resource switchover web b')).output,
    /cli-prefer-web stays: without it, web would move to a \(.*web-home/,
  );
  cluster.run(30_000);
  assert.deepEqual(cluster.listRuns('web'), ['stop a', 'start b']);
  assert.equal((await crm('resource switchover web a')).status, 0);
  assert.doesNotMatch(readConfiguration(), /cli-/);
});

test('an infinite stickiness does not prevent a switchover', async context => {
  const { crm, cluster, readConfiguration } = createProcedureBench(
    context,
    `${SERVICES}; rsc_defaults resource-stickiness=INFINITY`,
  );
  assert.equal((await crm('resource switchover web')).status, 0);
  assert.equal((await crm('resource switchover db c')).status, 0);
  cluster.run(30_000);
  assert.equal(cluster.listRuns('web').length, 2);
  assert.deepEqual(cluster.listRuns('store'), ['demote a', 'promote c']);
  assert.doesNotMatch(readConfiguration(), /cli-/);
});

test('a primary goes to the best replica, and keeps no constraint if its agent updates the scores', async context => {
  const bench = createProcedureBench(context, `${SERVICES}; rsc_defaults resource-stickiness=1`);
  bench.onLine = line =>
    line.includes('new promotion scores') && bench.cluster.configure('node 2: b attributes master-store=40');
  const { status, output } = await bench.crm('resource switchover store');
  assert.equal(status, 0);
  assert.match(output, /the primary of db is on b\nDowntime:\n {2}address: .*\n {2}store: /);
  assert.doesNotMatch(bench.readConfiguration(), /cli-/);
  const kept = await bench.crm('resource switchover db c');
  assert.match(
    kept.output,
    /would move to b \(its agent has set the promotion score 40 there, and 10 on c\)/,
  );
  // The constraint that stays does not hold a primary whose agent withdraws the score.
  bench.cluster.configure('node 3: c attributes master-store=-1');
  assert.equal(bench.findPrimary(), 'b');
});

test('a switchover refuses an unfit target, and changes nothing', async context => {
  const statements = `${SERVICES.replace('master-store=10', 'master-store=-1000')}
    primitive pinned ocf:pacemaker:Dummy; location not-b pinned -10: b; location not-c pinned -inf: c
    primitive site ocf:pacemaker:Dummy; colocation apart -inf: pinned site; location site-home site 9000: b
    primitive idle ocf:pacemaker:Dummy meta target-role=Stopped; primitive free ocf:pacemaker:Dummy; clone all free`;
  const { crm, cluster, readConfiguration } = createProcedureBench(context, statements);
  const before = readConfiguration();
  for (const [words, error] of [
    ['db c', /the replica of db on c is not ready to be promoted/],
    ['address c', /address cannot run on c|not ready to be promoted/],
    ['pinned b', /pinned cannot run on b/],
    ['pinned c', /pinned cannot run on c: .*not-c/],
    ['site a', /a move to a would stop pinned/],
    ['web z', /there is no node z/],
    ['nothing', /there is no service nothing/],
    ['idle', /idle is not running/],
    ['all b', /all serves on several nodes/],
    ['web b --timeout soon', /--timeout needs a time/],
    ['web b c', /usage/],
  ] as const) {
    const { status, errors } = await crm(`resource switchover ${words}`);
    assert.match(errors, error);
    assert.equal(status, 1, words);
  }
  assert.equal(readConfiguration(), before);
  assert.deepEqual(cluster.runs, []);
});

test('a failed start ends a switchover with status 2, and the service returns', async context => {
  const { crm, cluster, readConfiguration } = createProcedureBench(context, SERVICES);
  const usual = cluster.world.agentBehaviour;
  cluster.world.agentBehaviour = run => ({ ...usual(run), startFailureShare: Number(run.node === 'c') });
  const { status, errors } = await crm('resource switchover web c');
  assert.match(errors, /the start of web has failed on c/);
  assert.equal(status, 2);
  cluster.run(10_000);
  assert.deepEqual(cluster.locate('web'), ['a']);
  assert.doesNotMatch(readConfiguration(), /cli-/);
});

test('an interrupted or slow switchover leaves no constraint, and a killed one is completed by its repetition', async context => {
  const bench = createProcedureBench(context, SERVICES);
  const { crm, cluster, readConfiguration } = bench;
  cluster.durationsMs.set('web stop', 5000);
  assert.equal((await crm('resource switchover web c --timeout 1s')).status, 2);
  assert.doesNotMatch(readConfiguration(), /cli-/);
  bench.onLine = interruptAt(/^move web/);
  assert.equal((await crm('resource switchover web b')).status, 130);
  assert.doesNotMatch(readConfiguration(), /cli-/);
  cluster.run(20_000);
  cluster.runs.length = 0;
  bench.onLine = killAt(/^move the primary/);
  await assert.rejects(crm('resource switchover db'), /killed/);
  bench.onLine = () => undefined;
  assert.match((await crm('resource switchover db')).output, /the primary of db is on b/);
  assert.deepEqual(cluster.listRuns('store'), ['demote a', 'promote b']);
  assert.doesNotMatch(readConfiguration(), /cli-switchover/);
});

test('a drain promotes a replica before it stops the old primary, and interrupts each service once', async context => {
  const statements = `${SERVICES}; order web-after-db Mandatory: db:promote web:start`;
  const { crm, cluster, readConfiguration } = createProcedureBench(context, statements);
  assert.match(
    (await crm('node drain a --plan')).output,
    /1\. move .*the primary of db.* to b.*\n {2}2\. put a into standby/,
  );
  assert.deepEqual(cluster.runs, []);
  const { status, output } = await crm('node drain a');
  assert.equal(status, 0);
  assert.match(output, /a is in standby, and runs nothing/);
  assert.deepEqual(cluster.listRuns('store'), ['demote a', 'promote b', 'stop a']);
  assert.equal(cluster.listRuns('web').length, 2);
  assert.deepEqual(cluster.listRuns('address'), ['stop a', 'start b']);
  assert.doesNotMatch(readConfiguration(), /cli-/);
});

test('a drain refuses to take the last healthy copy, the last primary or the quorum', async context => {
  const statements = `${SERVICES}; primitive local ocf:pacemaker:Dummy; location only-c local rule -inf: #uname ne c`;
  const { crm, cluster } = createProcedureBench(context, statements);
  const refuse = async (words: string, error: RegExp) => {
    const { status, errors } = await crm(`node drain ${words}`);
    assert.match(errors, error);
    assert.equal(status, 1);
  };
  await refuse('c', /without c, local cannot run anywhere/);
  await refuse('c --plan', /without c, local cannot run anywhere/);
  await refuse('c --may-stop lokal', /there is no service lokal/);
  cluster.configure('node 2: b attributes master-store=-1; node 3: c attributes master-store=-1');
  await refuse('a', /without a, db has no primary/);
  assert.deepEqual(cluster.runs, []);
  assert.equal((await crm('node drain c --may-stop local')).status, 0);
  cluster.destroy('c');
  cluster.run(60_000);
  await refuse('b', /without b, the other nodes would have no quorum/);
});

test('a drain that is killed between its stages is completed by its repetition', async context => {
  const bench = createProcedureBench(context, SERVICES);
  bench.onLine = killAt(/^move /);
  await assert.rejects(bench.crm('node drain a'), /killed/);
  bench.onLine = () => undefined;
  assert.equal((await bench.crm('node drain a')).status, 0);
  assert.equal((await bench.crm('node drain a')).status, 0);
  assert.deepEqual(bench.cluster.listRuns('store'), ['demote a', 'promote b', 'stop a']);
  assert.doesNotMatch(bench.readConfiguration(), /cli-/);
});

test('the votes of Corosync decide on the quorum, also with a quorum device', async context => {
  const output = `Total votes:      4
Quorum:           3
    Nodeid      Votes    Qdevice Name
         1          2    A,V,NMW a (local)
         2          1    A,V,NMW b
         0          1            Qdevice`;
  const runCommand = async () => ({ status: 0, output, errors: '' });
  const { session } = createBench(context, {
    runCommand,
    environment: { CIB_file: undefined },
  }).createShell();
  assert.deepEqual([...'abc'].map(await queryVotes(session)), [false, true, undefined]);
});

test('an abbreviation keeps its meaning beside the names of the procedures', async () => {
  const find = async (level: string, word: string) => findCommand(await loadLevel(level), word).name;
  assert.equal(await find('cluster', 'rest'), 'restart');
  assert.equal(await find('node', 'd'), 'delete');
  assert.equal(await find('cluster', 'resto'), 'restore');
});
