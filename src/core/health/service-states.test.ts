import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type ClusterFacts,
  formatDevice,
  formatPrimitive,
  formatSet,
  readStatedCluster,
} from '../../../test/support/clusters/stated-cluster.ts';
import { BEGIN, formatShop, Shop } from '../../../test/support/clusters/stated-shop.ts';
import { instant } from '../base/time.ts';
import { formatServiceNotes, listDeletedCrashes, readServiceNotes } from '../cib/service-notes.ts';
import { followServices } from '../healing/follow-services.ts';
import { simpleStatus } from '../report/status/simple-status.ts';
import { schedule } from '../scheduler/schedule.ts';
import { isFailureOld } from '../status/history/doubts.ts';
import { readClusterStatus } from '../status/read-cluster-status.ts';
import { withAttribute, withChildren } from '../xml/element.ts';
import { formatXml } from '../xml/format.ts';
import { parseXml } from '../xml/parse.ts';
import { createOverview } from './overview.ts';
import { findServiceProblems, listHiddenTroubles } from './service-problems.ts';
import { judgeServices } from './service-states.ts';
import { qualifyOutageBegin } from './summary.ts';
import { listLineProblems } from './warning-line.ts';

test('a service is down from its failure until a start has succeeded', () => {
  const shop = new Shop().writeNotes().wait(5).report('monitor', 'failed');
  assert.equal(shop.service.state, 'down');
  shop.writeNotes().wait(10).report('start', 'pending').writeNotes();
  assert.partialDeepStrictEqual(shop.service, { state: 'down', since: (BEGIN + 5) * 1000 });
  assert.match(listHiddenTroubles(shop.status)[0].text, /^shop is down since Nov 14 22:13:25\.$/);
  assert.partialDeepStrictEqual(shop.report('start').service, {
    state: 'running',
    since: (BEGIN + 15) * 1000,
  });
});

test('a promotable clone is down until a promotion has succeeded', () => {
  const shop = new Shop(
    `<clone id="c">${formatSet('meta_attributes', 'c', { promotable: 'true' })}${formatShop()}</clone>`,
  );
  assert.partialDeepStrictEqual(shop.writeNotes().report('promote', 'pending').service, {
    state: 'down',
    lacksPrimary: true,
  });
  assert.match(createOverview(shop.status).problems[0].details, /A promotion is running/);
  assert.equal(shop.report('promote').service.state, 'running');
});

const STOPPED = formatPrimitive('shop', { 'target-role': 'Stopped' });
for (const [subject, resources, last] of [
  ['start of a service', STOPPED, 'stop'],
  [
    'promotion',
    `<clone id="c">${formatSet('meta_attributes', 'shop', { promotable: 'true', 'target-role': 'Unpromoted' })}${formatShop()}</clone>`,
    'start',
  ],
])
  test(`the requested ${subject} is no outage before the next transition`, () => {
    const shop = new Shop(resources).report(last).writeNotes().writeNotes();
    assert.equal(shop.deleteMetaAttribute('shop-target-role').service.state, 'changing');
  });

test('a second crash within a minute makes a service unstable, until it has run for a minute', () => {
  const shop = new Shop().crashAndRestart();
  assert.equal(shop.service.state, 'running');
  assert.partialDeepStrictEqual(shop.wait(59).crashAndRestart().service, {
    state: 'unstable',
    since: BEGIN * 1000,
  });
  assert.match(listHiddenTroubles(shop.status)[0].text, /^shop is unstable since /);
  assert.equal(followServices(schedule(shop.status)).deadline, (BEGIN + 119) * 1000);
  assert.equal(shop.wait(59).writeNotes().service.state, 'unstable');
  assert.equal(shop.wait(1).writeNotes().service.state, 'running');
});

test('a crash after a good minute is a single one, unless no monitor has run in that minute', () => {
  assert.equal(new Shop().crashAndRestart().wait(61).crashAndRestart().service.state, 'running');
  assert.equal(
    new Shop(formatShop('interval="2min"')).crashAndRestart().wait(121).crashAndRestart().service.state,
    'unstable',
  );
});

test('the minute begins with the start, also if the next transition is late', () => {
  const shop = new Shop().crashAndRestart().report('monitor', 'failed').writeNotes().report('start');
  assert.equal(shop.wait(40).writeNotes().service.state, 'unstable');
  assert.equal(shop.wait(20).writeNotes().service.state, 'running');
});

test('a crash that two transitions have seen counts once', () => {
  const shop = new Shop().report('monitor', 'failed').writeNotes().writeNotes();
  assert.equal(shop.report('start').writeNotes().service.state, 'running');
});

test('a dead service with on-fail=ignore is down', () => {
  assert.equal(
    new Shop(formatShop('interval="10s" on-fail="ignore"')).report('monitor', 'failed').service.state,
    'down',
  );
});

test('the expiry of an ignored failure does not end the outage', () => {
  const shop = new Shop(formatShop('interval="10s" on-fail="ignore"'))
    .report('monitor', 'failed')
    .writeNotes();
  assert.equal(shop.deleteRecords(['shop_last_failure_0']).service.state, 'down');
  assert.deepEqual(listDeletedCrashes(shop.status.cib), []);
  assert.equal(shop.wait(100).writeNotes().service.state, 'down');
  assert.equal(shop.report('start').service.state, 'running');
});

test('a crash counts if a cleanup deletes it before the next transition', () => {
  const shop = new Shop().writeNotes().report('monitor', 'failed').deleteRecords();
  assert.equal(shop.writeNotes().service.state, 'down');
  assert.equal(shop.report('start').writeNotes().service.state, 'running');
  assert.equal(shop.crashAndRestart().service.state, 'unstable');
});

test('a crash counts if a cleanup deletes it before the first transition of a new DC', () => {
  const shop = new Shop().writeNotes('former-dc').report('monitor', 'failed').deleteRecords();
  assert.equal(shop.writeNotes().service.state, 'down');
});

test('a history that is replaced before its node has joined a new DC leaves no note of a crash', () => {
  const shop = new Shop().writeNotes('former-dc').report('monitor', 'failed');
  assert.deepEqual(listDeletedCrashes(shop.deleteRecords(undefined, 'accepted').status.cib), []);
});

test('the cleanup of a recovered crash is no outage', () => {
  const shop = new Shop().crashAndRestart().wait(100).writeNotes().deleteRecords();
  assert.equal(shop.writeNotes().service.state, 'changing');
});

test('an unstable member is named while its group waits for the next member', () => {
  const shop = new Shop(`<group id="g">${formatShop()}${formatPrimitive('web')}</group>`).crashAndRestart();
  assert.deepEqual(shop.service.parts, ['web']);
  assert.deepEqual(shop.crashAndRestart().service.parts, ['web', 'shop']);
});

test('a failure counts on a node that must be fenced for another one', () => {
  const status = readStatedCluster({
    resources: formatPrimitive('disk') + formatShop() + formatDevice('power', {}),
    options: { 'stonith-enabled': 'true' },
    history: ['n1 disk stop 1', 'n1 shop start 1'],
  });
  assert.equal(status.resourceById.get('shop').flags.failed, false);
  assert.equal(judgeServices(status).get('shop').state, 'down');
});

test('an old failure does not count again during the next action', () => {
  const { status } = new Shop().crashAndRestart().wait(100).report('migrate_to', 'pending');
  assert.equal(status.resourceById.get('shop').flags.failed, true);
  assert.deepEqual(listLineProblems(createOverview(status)), { outage: '', others: [] });
});

for (const action of ['migrate_to', 'reload', 'reload-agent'])
  test(`a pending ${action} does not end the outage of a resource whose failure has expired`, () => {
    const shop = new Shop(formatShop(), { 'failure-timeout': '20s' })
      .report('monitor', 'failed')
      .writeNotes();
    assert.equal(shop.wait(30).writeNotes().report(action, 'pending').service.state, 'down');
    assert.equal(shop.writeNotes().service.state, 'down');
    assert.equal(shop.report('start').writeNotes().service.state, 'running');
  });

for (const [exitStatus, onTarget, expected] of [
  [0, 'stop', 'running'],
  [0, 'migrate_from 193', 'running'],
  [1, 'stop', 'down'],
  [1, 'migrate_from 193', 'down'],
])
  test(`a service is ${expected} after migrate_to with exit status ${exitStatus}, if the target has "${onTarget}"`, () => {
    const { cib, now } = readStatedCluster({
      resources: formatShop(),
      history: [`n1 shop migrate_to ${exitStatus}`, `n2 shop ${onTarget}`],
    });
    const text = formatXml(cib)
      .replaceAll(/operation="migrate_\w+"/g, '$& migrate_source="n1" migrate_target="n2"')
      .replace('rc-code="193" op-status="0"', 'rc-code="193" op-status="-1"');
    const status = readClusterStatus({ cib: parseXml(text).root, now });
    assert.equal(judgeServices(status).get('shop').state, expected);
  });

test('before its first join, a node does not know whether a service is down', () => {
  const { cib, now } = readStatedCluster({ resources: formatShop(), nodes: { n1: 'unseen', n2: 'unseen' } });
  const overview = createOverview(readClusterStatus({ cib: withAttribute(cib, 'dc-uuid', '0'), now }));
  assert.equal(listLineProblems(overview).outage, 'shop may be down');
  assert.partialDeepStrictEqual(overview.problems[0], { severity: 'failed', text: 'shop may be down' });
});

test('a crash counts if a probe has run since the first run of its monitor', () => {
  const shop = new Shop().report('monitor', 'ok', 3).wait(5).report('monitor', 'failed', 2).writeNotes();
  assert.equal(readServiceNotes(shop.status.cib).probations.length, 1);
});

test('under a DC that keeps no notes, the operation history and the fail counts decide', () => {
  const shop = new Shop();
  assert.equal(shop.report('start', 'pending').service.state, 'changing');
  assert.equal(shop.report('monitor', 'failed').report('start', 'pending').service.state, 'down');
  assert.equal(shop.report('start').service.state, 'running');
  assert.equal(shop.report('monitor', 'failed').report('start').service.state, 'unstable');
  assert.equal(shop.wait(60).service.state, 'running');
});

test('the probation in the notes of a former DC ends by itself', () => {
  const shop = new Shop()
    .crashAndRestart()
    .report('monitor', 'failed')
    .writeNotes('n2')
    .wait(600)
    .report('start');
  assert.equal(shop.service.state, 'unstable');
  assert.equal(shop.wait(60).service.state, 'running');
});

test('the line for monitoring begins with the outage, whatever else is wrong', () => {
  const readLine = (facts: ClusterFacts) => {
    const status = readStatedCluster({
      resources: formatShop(),
      nodes: { n1: 'online', n2: 'offline' },
      ...facts,
    });
    return simpleStatus(status, listLineProblems(createOverview(status)));
  };
  assert.equal(readLine({ history: ['n1 shop start'] }), 'CLUSTER WARN: offline node: n2');
  assert.equal(readLine({}), 'CLUSTER WARN: shop is down; offline node: n2');
  assert.match(
    readLine({ quorate: false }),
    /^CLUSTER WARN: shop may be down; offline node: n2, .*no quorum/,
  );
});

test('the state of a service in maintenance is marked as old', () => {
  const status = readStatedCluster({ resources: formatPrimitive('shop', { maintenance: 'true' }) });
  assert.equal(createOverview(status).problems[0].text, 'shop is not running (last known state)');
  const readOutage = (facts: ClusterFacts) =>
    listLineProblems(createOverview(readStatedCluster(facts))).outage;
  assert.equal(
    readOutage({ resources: formatShop(), options: { 'maintenance-mode': 'true' } }),
    'shop is down (last known state)',
  );
  assert.equal(
    readOutage({ resources: formatShop() + formatPrimitive('web', { 'is-managed': 'false' }) }),
    'shop is down; web is down (last known state)',
  );
});

test('a probe that begins before the notes arrive is no outage', () => {
  assert.equal(new Shop().writeNotes().report('monitor', 'pending').service.state, 'changing');
});

test('a service in maintenance may run on a node that is joining', () => {
  const { problems, resources } = createOverview(
    readStatedCluster({
      resources: formatPrimitive('shop', { maintenance: 'true' }),
      options: { 'stonith-enabled': 'true' },
      nodes: { n1: 'online', n2: 'joining' },
    }),
  );
  assert.equal(problems[0].text, 'shop may be down');
  assert.equal(resources[0].state, 'unknown');
});

test('the begin of an outage is not claimed for a service that has failed later', () => {
  const web = { id: 'web', since: '2026-01-01T10:00:00Z' };
  assert.equal(qualifyOutageBegin([web, { ...web, id: 'db' }]), '');
  assert.equal(qualifyOutageBegin([{ id: 'db', since: '2026-01-01T11:00:00Z' }, web]), ' (the time of web)');
});

test('the service of a host that has rebooted between two transitions is down', () => {
  const shop = new Shop().writeNotes().reboot();
  assert.equal(shop.service.state, 'down');
  assert.equal(shop.writeNotes().service.state, 'down');
});

test('a member that is being fenced is a failure, and one that is being unfenced is none', () => {
  const read = (action: string) =>
    listLineProblems(createOverview(new Shop().status, [{ target: 'n1', state: 'pending', action }])).others;
  assert.deepEqual(read('reboot'), ['n1 is being fenced']);
  assert.deepEqual(read('on'), []);
});

test('a clone in maintenance that has lost its history is down only if it had failed', () => {
  const clone = `<clone id="c">${formatSet('meta_attributes', 'c', { maintenance: 'true' })}${formatShop()}</clone>`;
  assert.equal(new Shop(clone).writeNotes().reboot().service.state, 'unknown');
  assert.equal(
    new Shop(clone).writeNotes().report('monitor', 'failed').deleteRecords().writeNotes().reboot().service
      .state,
    'down',
  );
});

test('a service that is down comes before a fence device', () => {
  const status = readStatedCluster({ resources: formatDevice('power', {}) + formatShop() });
  assert.equal(createOverview(status).problems[0].text, 'shop is not running');
});

test('a fence device that waits for the end of a maintenance is off, unless it has failed', () => {
  const [resources, options] = [formatDevice('shop', {}), { 'maintenance-mode': 'true' }];
  const status = readStatedCluster({ resources, options });
  assert.equal(judgeServices(status).get('shop').state, 'off');
  assert.equal(new Shop(resources, options).report('monitor', 'failed').service.state, 'down');
});

test('until the fencing for its failed stop, a service may still run, unless it had crashed', () => {
  const start = () =>
    new Shop(formatShop() + formatDevice('power', {}), { 'stonith-enabled': 'true' }).writeNotes();
  const failStop = (shop: Shop) =>
    listLineProblems(createOverview(shop.wait(5).report('stop', 'failed').writeNotes().status)).outage;
  assert.equal(failStop(start()), 'shop may be down');
  assert.equal(failStop(start().report('monitor', 'failed').writeNotes()), 'shop is down');
  // Also before the DC has noted the failure, and after a crash that is over.
  for (const shop of [start(), start().crashAndRestart().writeNotes()]) {
    assert.equal(shop.wait(5).report('stop', 'failed').service.state, 'unknown');
    assert.equal(shop.writeNotes().wait(5).writeNotes().service.state, 'unknown');
  }
});

test('only the notes of the present DC show that a failure is old', () => {
  const isOld = (dc: string) => {
    const { status } = new Shop().crashAndRestart().wait(100).report('migrate_to', 'pending').writeNotes(dc);
    return isFailureOld(status, status.resourceById.get('shop'));
  };
  assert.deepEqual(['n1', 'n2'].map(isOld), [true, false]);
});

test('a service whose target-role has a date rule is off during those hours', () => {
  const readState = (hours: string) => {
    const rule = `<rule id="r" score="0"><date_expression id="d" operation="date_spec"><date_spec id="s" hours="${hours}"/></date_expression></rule>`;
    const meta = `<meta_attributes id="night">${rule}<nvpair id="p" name="target-role" value="Stopped"/></meta_attributes>`;
    return judgeServices(readStatedCluster({ resources: formatPrimitive('shop', {}, meta) })).get('shop')
      .state;
  };
  assert.deepEqual(['22-23', '1-2'].map(readState), ['off', 'down']);
});

test('a service that dies in maintenance is down, although the notes still have its start', () => {
  const shop = new Shop(formatShop(), { 'maintenance-mode': 'true' }).reportNotRunning();
  const notes = { ...readServiceNotes(shop.status.cib), dc: 'n1', changing: new Map([['shop', 1]]) };
  assert.equal(shop.writeNotes('n1', notes).service.state, 'down');
});

for (const operation of ['stop', 'start'])
  test(`the expiry of a crash that is dated after the next ${operation} is no second crash`, () => {
    const shop = new Shop().wait(1).report('monitor', 'failed').writeNotes().wait(-1).report(operation);
    shop.wait(20).writeNotes().deleteRecords(['shop_last_failure_0']);
    assert.deepEqual(listDeletedCrashes(shop.status.cib), []);
    assert.equal(shop.writeNotes().report('start').writeNotes().service.state, 'running');
  });

test('a service that is down is a more urgent problem than an unstable one', () => {
  const shop = new Shop(formatShop() + formatPrimitive('web'));
  const rows = [
    ['shop', 'unstable'],
    ['web', 'down'],
  ].map(([id, state]) => ({
    id,
    kind: 'primitive',
    parent: null,
    agent: '',
    cells: {},
    service: { state, parts: [id] },
  }));
  assert.deepEqual(
    findServiceProblems(shop.status, { rows }).map(({ subject }) => subject),
    ['web', 'shop'],
  );
});

for (const [subject, resources] of [
  ['primitive', formatShop()],
  ['clone', `<clone id="c">${formatShop()}</clone>`],
])
  test(`an unstable ${subject} stays unstable while a cleanup probes it`, () => {
    const shop = new Shop(resources).crashAndRestart().crashAndRestart().deleteRecords();
    assert.equal(shop.report('monitor', 'pending').service.state, 'unstable');
    assert.equal(shop.report('stop').service.state, 'down');
  });

test('a move that a DC leaves to its successor is no outage for a minute', () => {
  const { cib, now } = readStatedCluster({ resources: formatShop(), nodes: { n1: 'online', n2: 'offline' } });
  const notes = formatServiceNotes({
    ...readServiceNotes(cib),
    dc: 'n2',
    changing: new Map([['shop', now]]),
  });
  const noted = withChildren(
    cib,
    cib.children.map(xml => (xml.name === 'status' ? withChildren(xml, [...xml.children, notes]) : xml)),
  );
  const judge = (delay: number) =>
    judgeServices(readClusterStatus({ cib: noted, now: instant(now + delay) })).get('shop').state;
  assert.deepEqual([5000, 60_000].map(judge), ['changing', 'down']);
});

test('after the cleanup of a failed stop, a service may still run until its probe', () => {
  const shop = new Shop(formatShop(), { 'stonith-enabled': 'false' }).writeNotes().wait(5);
  shop.report('stop', 'failed').writeNotes().deleteRecords().writeNotes().report('monitor', 'pending');
  assert.equal(listLineProblems(createOverview(shop.status)).outage, 'shop may be down');
  assert.equal(shop.report('stop').service.state, 'down');
  assert.equal(shop.report('start', 'pending').service.state, 'down');
});
