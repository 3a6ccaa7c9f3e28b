/** A switchover and a drill let other nodes connect to the address. The test states the sockets and the firewalls of the hosts. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createProcedureBench } from '../../../test/support/clusters/procedure-fixture.ts';
import { ProcedureSite } from '../../../test/support/hosts/procedure-site.ts';
import { formatPassedDrill } from '../../core/events/drills.ts';
import { createOverview } from '../../core/health/overview.ts';
import { encodeTaskAnswer } from '../../core/messages/node-tasks.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { formatXml } from '../../core/xml/format.ts';

type PortsByNode = Record<string, readonly number[]>;

/** `shop` and its address run on b. By default, it listens on the ports 80 and 443, and no firewall closes one. */
function addShop(site: Pick<ProcedureSite, 'cluster' | 'crm'>) {
  const { cluster } = site;
  cluster.configure(`primitive shop-ip ocf:heartbeat:IPaddr2 params ip=192.0.2.80 op monitor interval=10s
primitive shop-unit ocf:pacemaker:Dummy op monitor interval=10s
group shop shop-ip shop-unit; location shop-home shop 50: b`);
  const network = {
    listening: {} as PortsByNode,
    closed: {} as PortsByNode,
    /** These nodes perform no such task. */
    silent: [] as string[],
    findHolder: () => cluster.locate('shop-ip')[0] ?? '',
  };

  const send = cluster.request.bind(cluster);
  cluster.request = (origin, request) => {
    if (request.kind !== 'list-ports' && request.kind !== 'connect') return send(origin, request);
    if (network.silent.includes(request.node)) return { ok: false, refusal: 'unsupported', message: '' };

    const holder = network.findHolder();
    const listening = network.listening[holder] ?? [80, 443];
    // No firewall is between a host and its own address.
    const closed = request.node === holder ? [] : (network.closed[holder] ?? []);
    const ports = listening.filter(port => !closed.includes(port) && (request.ports?.includes(port) ?? true));
    return { ok: true, output: encodeTaskAnswer({ kind: 'ports', ports }) };
  };
  return Object.assign(site, { network });
}

const createSite = (count = 2) => addShop(new ProcedureSite(count));

const WAY_BACK = /"crm resource switchover shop b" moves it back/;

test('a switchover behind a closed firewall fails, leaves the service there, and prints a way back that works', async () => {
  const site = createSite();
  site.network.closed.a = [443];

  const { status, errors } = await site.crm('resource switchover shop a');
  assert.equal(status, 2);
  assert.match(errors, /no other node has reached port 443 of 192.0.2.80 on a within 60 s, unlike on b/);
  assert.match(errors, WAY_BACK);
  assert.equal(site.network.findHolder(), 'a');
  assert.doesNotMatch(site.readConfiguration(), /cli-switchover/);

  assert.equal((await site.crm('resource switchover shop b')).status, 0);
});

const WARNING = /No other node has reached port 443 of shop-ip on a/;

function listWarnings({ cluster }: ProcedureSite): string {
  const cib = cluster.request(cluster.node('a'), { kind: 'cib', operation: 'query' }).output;
  const problems = createOverview(readClusterStatus({ cib, now: 0 })).problems;
  return problems.flatMap(({ kind, warns, text }) => (kind === 'unreached' && warns ? text : [])).join();
}

async function failSwitchover(site = createSite()) {
  site.network.closed.a = [443];
  assert.equal((await site.crm('resource switchover shop a')).status, 2);
  assert.match(listWarnings(site), WARNING);
  return site;
}

test('after a failed test, the health warns until it reaches the port', async context => {
  const site = await failSwitchover(addShop(createProcedureBench(context, '')));
  assert.match((await site.crm('cluster health')).errors, WARNING);

  // Neither a program without ports nor a node without an answer proves anything.
  site.network.closed.a = [];
  site.network.listening.a = [];
  await site.crm('cluster health');
  site.network.listening = {};
  site.network.silent = ['b', 'c'];
  await site.crm('cluster health');
  assert.match(listWarnings(site), WARNING);

  site.network.silent = [];
  assert.doesNotMatch((await site.crm('cluster health')).errors, WARNING);
  assert.equal(listWarnings(site), '');
});

test('the way back ends the warning, and a move behind a further firewall renews it', async () => {
  const site = await failSwitchover(createSite(3));
  site.network.closed = { a: [80, 443], c: [80, 443] };

  const { status, errors } = await site.crm('resource switchover shop c');
  assert.equal(status, 2);
  assert.doesNotMatch(errors, /unlike on|moves it back/);
  assert.equal(listWarnings(site), 'No other node has reached port 443 of shop-ip on c');

  assert.equal((await site.crm('resource switchover shop b')).status, 0);
  assert.equal(listWarnings(site), '');
});

test('a move without a test keeps the warning, and an accepted firewall gives none', async () => {
  const site = await failSwitchover();
  site.cluster.configure('location away shop -inf: a');
  await site.crm('--wait resource cleanup shop');
  assert.match(listWarnings(site), /on a, and none has tested it on b/);

  await site.crm('resource meta shop-ip set accept-unreached only-clients');
  assert.equal(listWarnings(site), '');
});

test('a program that listens only after 20 s is tested then', async () => {
  const site = createSite();
  Object.assign(site.network, { listening: { a: [] }, closed: { a: [80] } });
  site.onLine = line =>
    line.includes('a connection') &&
    site.cluster.world.queue.schedule(20_000, () => delete site.network.listening.a);

  assert.match((await site.crm('resource switchover shop a')).errors, /reached port 80 of/);
});

test('a port that opens within the minute lets the switchover succeed', async () => {
  const site = createSite();
  site.network.closed.a = [80];
  site.onLine = line =>
    line.includes('a connection') &&
    site.cluster.world.queue.schedule(50_000, () => delete site.network.closed.a);

  const { status, output } = await site.crm('resource switchover shop a');
  assert.equal(status, 0);
  assert.match(output, /waiting for a connection from another node/);
});

for (const [title, network] of [
  ['was closed before', { closed: { a: [443], b: [443] } }],
  [
    'the program has chosen for one start',
    { listening: { a: [80, 40_001], b: [80, 40_002] }, closed: { a: [40_001, 40_002] } },
  ],
] as const)
  test(`a port that ${title} neither fails nor delays a switchover`, async () => {
    const site = createSite();
    Object.assign(site.network, network);

    const { status, output } = await site.crm('resource switchover shop a');
    assert.equal(status, 0);
    assert.doesNotMatch(output, /a connection|WARNING/);
  });

test('a switchover warns if the service listens on none of its ports, or if no node can test them', async () => {
  const site = createSite();
  site.network.listening.a = [];
  const deaf = await site.crm('resource switchover shop a');
  assert.equal(deaf.status, 0);
  assert.match(deaf.output, /WARNING: shop does not listen on ports 80, 443 on a, as it did on b/);

  site.network.listening = {};
  site.onLine = line => line.startsWith('move') && site.network.silent.push('a');
  const untested = await site.crm('resource switchover shop b');
  assert.equal(untested.status, 0);
  assert.match(untested.output, /WARNING: the nodes could not test whether 192.0.2.80 is reachable on b/);
});

for (const count of [2, 3])
  test(`a drill of ${count} nodes whose failover ends behind a closed firewall fails, and is not recorded as passed`, async () => {
    const site = createSite(count);
    site.network.closed = { a: [80], c: [80] };

    const { status, errors } = await site.crm('cluster drill fence b -y');
    assert.equal(status, 2);
    assert.match(errors, /the drill has failed.*reached port 80 of/s);
    assert.match(errors, WAY_BACK);
    assert.notEqual(site.network.findHolder(), 'b');
    const history = site.cluster.request(site.cluster.node('a'), { kind: 'events', operation: 'query' });
    assert.ok(!formatXml(history.output).includes(formatPassedDrill(['fence', 'b'])));
  });
