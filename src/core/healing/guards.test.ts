/** The conditions under which `self-heal` clears no failure and fences no node. All transitions run on paper. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inject, load, startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { instant, milliseconds } from '../base/time.ts';
import {
  formatHealingNotes,
  formatPlace,
  type HealingNotes,
  OUTDATED_PEERS,
  readHealingNotes,
} from '../cib/healing-notes.ts';
import { formatMark } from '../cib/procedure-records.ts';
import { CibDraft } from '../injection/cib-draft.ts';
import { recordResult } from '../injection/result-record.ts';
import { settle } from '../rehearsal/settle.ts';
import { healsItself } from '../status/fenced-failures.ts';
import { withAttribute, withChildren, type XmlElement } from '../xml/element.ts';
import { listAttemptClearings } from './choices.ts';
import { heal } from './heal.ts';
import { listOutstanding } from './probes.ts';
import { clearFencedCounts, clearOnPaper, rehearseRetry } from './rehearse.ts';
import { listExecutedActions, listFailedServices, listObstacles } from './services.ts';

const now = instant(Date.UTC(2026, 0, 1));
const NODES = ['a', 'b', 'c'];
const [PAUSE_MS, HOUR_MS] = [10_000, 3_600_000];
const define = (id: string, more = ''): string =>
  `primitive ${id} ocf:pacemaker:Dummy op monitor interval=10s ${more}\n`;

/** `web` and `mail` run on a. */
const RUNNING = startOnPaper(
  `node 1: a\nnode 2: b\nnode 3: c
primitive power stonith:fence_x params pcmk_host_list="a b c"
${define('web')}${define('mail')}location home { web mail } 5: a
rsc_defaults resource-stickiness=10 self-heal=true`,
  now,
).cib;

const report = (cib: XmlElement, ...operations: string[]): XmlElement => inject(cib, { operations }, now);
const run = (cib: XmlElement): XmlElement => settle({ cib, now }).status.cib;
const healAfter = (cib: XmlElement, delayMs = 0) => heal({ cib, now: instant(now + delayMs) });

function replaceInStatus(cib: XmlElement, parts: readonly XmlElement[]): XmlElement {
  const replace = (status: XmlElement) =>
    withChildren(status, [
      ...status.children.filter(old => !parts.some(({ name }) => name === old.name)),
      ...parts,
    ]);
  return withChildren(
    cib,
    cib.children.map(section => (section.name === 'status' ? replace(section) : section)),
  );
}

const withNotes = (cib: XmlElement, notes: Partial<HealingNotes>): XmlElement =>
  replaceInStatus(cib, formatHealingNotes({ ...readHealingNotes(cib), ...notes }));
/** The CIB with the notes that the DC would write. */
const step = (cib: XmlElement, delayMs = 0): XmlElement => withNotes(cib, healAfter(cib, delayMs).notes);
const failStarts = (cib: XmlElement, id: string, nodes = NODES): XmlElement =>
  nodes.reduce((failed, node) => run(report(failed, `${id}_start_0@${node}=1`)), cib);

const listClearings = (cib: XmlElement, delayMs = PAUSE_MS) =>
  healAfter(cib, delayMs).clearings.map(formatPlace);
const listStates = (cib: XmlElement) =>
  healAfter(cib, PAUSE_MS).notes.retries.map(({ state, hold }) => hold ?? state);
const listActions = (cib: XmlElement, operation: string) =>
  listExecutedActions(healAfter(cib, PAUSE_MS).plan)
    .flatMap(action => (action.operation === operation ? action.node?.name : []))
    .sort();

const WAITING = step(failStarts(RUNNING, 'web'));
const PROBING = step(WAITING, PAUSE_MS);

function reportProbes(results: Readonly<Record<string, number>>, cib = PROBING): XmlElement {
  const draft = new CibDraft(cib);
  const probe = {
    resource: 'web',
    operation: 'monitor',
    interval: milliseconds(0),
    expected: 7,
    parameters: {},
    completedAt: now,
  };
  for (const [node, exitStatus] of Object.entries(results))
    draft.setHistory(
      node,
      'web',
      recordResult(draft.getHistory(node, 'web') ?? assert.fail(node), { ...probe, node, exitStatus }),
    );
  return draft.toCib();
}

const PROBED = reportProbes({ a: 7, b: 7, c: 7 });

test('an attempt clears the failure of one node, and only after the last probe', () => {
  const partial = reportProbes({ a: 7, b: 7 });
  assert.deepEqual(listActions(partial, 'monitor'), ['c']);
  assert.deepEqual(listClearings(partial), []);
  assert.deepEqual(listClearings(PROBED), ['web a']);
});

test('a probe that is planned stays outstanding, and that of a node which has left does not', () => {
  const partial = reportProbes({ a: 7, b: 7 });
  assert.deepEqual(listActions(step(partial, PAUSE_MS), 'monitor'), ['c']);
  assert.deepEqual(listClearings(load(partial, 'location blind web resource-discovery=never -inf: c')), [
    'web a',
  ]);
});

test('an attempt waits for the probe of a node that is joining', () => {
  const draft = new CibDraft(reportProbes({ a: 7, b: 7 }));
  draft.setNodeState('c', { crmd: 'offline', join: 'down', expected: 'down' });
  const cib = withNotes(draft.toCib(), { deferredAt: now });
  const { notes, clearings } = healAfter(cib, PAUSE_MS);
  assert.deepEqual(listOutstanding(cib, notes.retries[0]).map(formatPlace), ['web c']);
  assert.deepEqual(clearings, []);
});

test('a copy that was started by hand is neither stopped nor started a second time', () => {
  const [early, found] = [reportProbes({ b: 0 }), reportProbes({ a: 7, b: 0, c: 7 })];
  assert.deepEqual(listClearings(early), []);
  assert.deepEqual(listClearings(found), ['web b']);
  for (const cib of [early, found])
    assert.deepEqual([...listActions(cib, 'stop'), ...listActions(cib, 'start')], []);
});

test('a copy that was started by hand does not stay at the cost of another service', () =>
  assert.deepEqual(
    listClearings(load(reportProbes({ a: 0, b: 7, c: 7 }), 'colocation apart -inf: mail web')),
    [],
  ));

for (const [title, text] of [
  ['would move another service', 'colocation apart -inf: mail web'],
  ['would restart another service', 'order first Mandatory: web mail'],
  ['would start nothing', 'location away web -inf: a'],
  ['concerns a node in maintenance', 'node 1: a attributes maintenance=on'],
  ['concerns a service that a person has stopped', define('web', 'meta target-role=Stopped')],
] as const)
  test(`no failure is cleared after a change during the probes, if the attempt ${title}`, () =>
    assert.deepEqual(listClearings(load(PROBED, text)), []));

const markProcedure = (command: string) => replaceInStatus(WAITING, [formatMark(command, now + HOUR_MS)]);

for (const [title, cib, states] of [
  ['is held while a lost node is not fenced', inject(WAITING, { nodesFailed: ['c'] }, now), ['fencing']],
  ['is held during a drain', markProcedure('crm node drain c'), ['procedure']],
  [
    'is held while all nodes are in maintenance',
    load(WAITING, NODES.map((name, i) => `node ${i + 1}: ${name} attributes maintenance=on`).join('\n')),
    ['maintenance'],
  ],
  [
    'is held after a failed stop',
    report(load(WAITING, 'property fencing-enabled=false'), 'web_stop_0@c=1'),
    ['failed-stop'],
  ],
  ['is dropped without self-heal', load(WAITING, define('web', 'meta self-heal=false')), []],
  ['is dropped for a stopped service', load(WAITING, define('web', 'meta target-role=Stopped')), []],
] as const)
  test(`an attempt ${title}`, () => assert.deepEqual(listStates(cib), states));

const BOTH_DOWN = step(failStarts(WAITING, 'mail'));

for (const [title, text, second] of [
  ['unrelated services are retried together', '', 'probing'],
  [
    'services that compete for capacity are retried in turn',
    'property placement-strategy=balanced',
    'waiting',
  ],
  [
    'services beside one without stickiness are retried in turn',
    define('loose', 'meta resource-stickiness=0'),
    'waiting',
  ],
  ['related services are retried in turn', 'colocation near 1: mail web', 'waiting'],
] as const)
  test(title, () => assert.deepEqual(listStates(run(load(BOTH_DOWN, text))), ['probing', second]));

test('an attempt on all nodes clears no failure of a stranger, of an unmanaged relative, or on a node in maintenance', () => {
  const list = (cib: XmlElement, text: string, choice = '*') => {
    const { plan } = healAfter(load(cib, text));
    return listAttemptClearings(plan, listFailedServices(plan)[0], choice).map(formatPlace).join();
  };
  const [near, unmanaged] = ['colocation near 1: mail web\n', define('mail', 'meta is-managed=false')];
  assert.equal(list(BOTH_DOWN, near), 'web a,web b,web c,mail a,mail b,mail c');
  assert.equal(list(BOTH_DOWN, near + unmanaged), 'web a,web b,web c');
  assert.equal(list(BOTH_DOWN, 'node 2: b attributes maintenance=on'), 'web a,web c');
  const mailMoved = failStarts(WAITING, 'mail', ['a']);
  assert.equal(list(mailMoved, near), 'web a,web b,web c');
  assert.equal(list(mailMoved, '', '**'), 'web a,web b,web c,mail a');
  assert.equal(list(mailMoved, unmanaged, '**'), '');
});

test('a rehearsal names the node that another failed start would fence', () => {
  const { plan } = healAfter(
    load(RUNNING, define('new', 'op start on-fail=fence\nlocation there new inf: c')),
  );
  assert.partialDeepStrictEqual(rehearseRetry(plan, [{ resource: 'new', node: 'c' }]).interrupted, ['c']);
});

test('a clearing that keeps the fail count lets nothing start on its node', () => {
  const place = { resource: 'web', node: 'b' };
  assert.deepEqual(listActions(clearOnPaper(BOTH_DOWN, [place]), 'start'), ['b']);
  assert.deepEqual(listActions(clearOnPaper(BOTH_DOWN, [{ ...place, keepsCount: true }]), 'start'), []);
});

const MOVED = failStarts(RUNNING, 'web', ['a']);

test('an old failure is cleared after an hour of work', () => {
  assert.deepEqual(listClearings(MOVED, HOUR_MS - 1), []);
  assert.deepEqual(listClearings(MOVED, HOUR_MS), ['web a']);
});

for (const [title, cib] of [
  ['the service would move back', load(MOVED, 'location back web 100: a')],
  ['the service is unmanaged', load(MOVED, define('web', 'meta is-managed=false'))],
  ['the service is stopped', run(load(MOVED, define('web', 'meta target-role=Stopped')))],
  ['the cluster has other work', load(MOVED, define('new'))],
] as const)
  test(`an old failure stays if ${title}`, () => assert.deepEqual(listClearings(cib, HOUR_MS), []));

const failStop = (cib: XmlElement, ...nodes: string[]) =>
  report(cib, ...nodes.map(node => `web_stop_0@${node}=1`));
const listFenced = (cib: XmlElement) => healAfter(cib).notes.fenced.map(({ node }) => node);
const [FENCED] = healAfter(failStop(RUNNING, 'a')).notes.fenced;
/** Earlier failures of `web` have had these nodes fenced. */
const afterFencings = (cib: XmlElement, nodes: readonly string[], change = {}) =>
  withNotes(cib, {
    fenced: nodes.map((node, time) => ({ ...FENCED, node, time, result: 'earlier', ...change })),
  });
const STOPPED = load(run(load(RUNNING, define('web', 'meta target-role=Stopped'))), define('web'));

test('a failure that fences its node is noted once, and only with self-heal on all nodes', () => {
  const failed = failStop(RUNNING, 'a');
  assert.deepEqual(listFenced(step(failed)), ['a']);
  assert.deepEqual(listFenced(withAttribute(failed, OUTDATED_PEERS, 'c')), []);
  assert.deepEqual(listFenced(load(failed, define('web', 'meta self-heal=false'))), []);
  assert.deepEqual(listFenced(report(failed, 'mail_monitor_10000@a=1')), ['a']);
});

test('after one fencing, the service avoids that node; after two, it starts nowhere until its definition changes', () => {
  assert.notDeepEqual(listActions(afterFencings(STOPPED, ['a']), 'start'), ['a']);
  const braked = afterFencings(STOPPED, ['a', 'b']);
  assert.deepEqual(listActions(braked, 'start'), []);
  assert.deepEqual(listStates(braked), ['braked']);
  const corrected = load(braked, define('web', 'params fake=new'));
  assert.deepEqual(listActions(corrected, 'start'), ['a']);
  assert.deepEqual(listFenced(corrected), []);
});

test('a node that was fenced twice stays barred, although the service has worked elsewhere', () => {
  const onlyA = load(STOPPED, 'location only web rule -inf: #uname ne a');
  const change = { hasRunSince: true, isCounted: false };
  assert.deepEqual(listActions(afterFencings(onlyA, ['a', 'b'], change), 'start'), ['a']);
  assert.deepEqual(listActions(afterFencings(onlyA, ['a', 'a'], change), 'start'), []);
});

test('the second fencing is completed, and a third failed stop blocks the service', () => {
  assert.deepEqual(listActions(failStop(afterFencings(RUNNING, ['b']), 'a'), 'stonith'), ['a']);
  const third = failStop(afterFencings(RUNNING, ['b', 'c']), 'a');
  assert.deepEqual([...listActions(third, 'stonith'), ...listActions(third, 'start')], []);
});

test('only a good monitor on the fenced node ends its note, and the note stops no running service', () => {
  const unmonitored = run(load(STOPPED, 'primitive web ocf:pacemaker:Dummy; location there web 50: b'));
  const started = afterFencings(load(unmonitored, define('web')), ['b']);
  assert.deepEqual(listFenced(started), ['b']);
  assert.deepEqual(listActions(started, 'stop'), []);
  assert.deepEqual(listFenced(run(started)), []);
});

test('the brake outlasts a change of a meta attribute, unless that ends self-heal', () => {
  const braked = afterFencings(STOPPED, ['a', 'b']);
  assert.deepEqual(listActions(load(braked, define('web', 'meta target-role=Started')), 'start'), []);
  assert.deepEqual(listActions(load(braked, define('web', 'meta self-heal=false')), 'start'), ['a']);
});

test('an attempt does not clear the failure of a node that was fenced twice', () => {
  const { plan } = healAfter(afterFencings(WAITING, ['a', 'a'], { hasRunSince: true }));
  assert.deepEqual(listAttemptClearings(plan, listFailedServices(plan)[0], '*').map(formatPlace), [
    'web b',
    'web c',
  ]);
});

test('after two fencings, a node that has returned is not fenced again for a service that does not start', () => {
  const list = (nodes: readonly string[], ...operations: string[]) =>
    listActions(
      failStop(
        report(afterFencings(RUNNING, nodes, { hasRunSince: true, isCounted: false }), ...operations),
        'a',
      ),
      'stonith',
    );
  assert.deepEqual(list(['a', 'b'], 'web_start_0@a=1'), []);
  assert.deepEqual(list(['a', 'b']), ['a']);
  assert.deepEqual(list(['a'], 'web_start_0@a=1'), ['a']);
  assert.deepEqual(list(['b', 'c'], 'web_start_0@a=1'), ['a']);
});

test('a clearing ends the count of a fencing only on its own node', () => {
  const clearings = [
    { resource: 'web', node: 'b' },
    { resource: 'web', node: 'a', keepsCount: true },
  ];
  assert.deepEqual(clearFencedCounts([FENCED], clearings), [FENCED]);
});

test('the failed stop of an attempt fences no node, also after the end of that attempt', () => {
  const failed = failStop(step(PROBED, PAUSE_MS), 'a');
  assert.deepEqual(listActions(failed, 'stonith'), []);
  assert.deepEqual(listActions(withNotes(step(failed, PAUSE_MS), { retries: [] }), 'stonith'), []);
});

const CLONED = run(load(RUNNING, 'location home mail 5: a; clone webs web'));

/** On paper, the key of a result is its number on its node. The monitors make these keys differ. */
const failInstances = (cib: XmlElement, ...nodes: string[]): XmlElement =>
  failStop(
    report(cib, ...nodes.flatMap((node, i) => Array(3 * i).fill(`web_monitor_10000@${node}=0`))),
    ...nodes,
  );

test('failed stops of a clone fence only as many nodes as the quorum allows, and never all', () => {
  assert.deepEqual(listActions(failInstances(CLONED, 'a', 'b'), 'stonith'), ['a']);
  const withoutQuorum = load(CLONED, 'property no-quorum-policy=ignore');
  assert.deepEqual(listActions(failInstances(withoutQuorum, 'a', 'b'), 'stonith'), ['a', 'b']);
  const crashed = report(withoutQuorum, ...NODES.map(node => `web_monitor_10000@${node}=1`));
  assert.deepEqual(listActions(failInstances(crashed, ...NODES), 'stonith'), ['a', 'b']);
});

test('a fencing that would cost the quorum waits for a fenced node, but not for one that a person has stopped', () => {
  const failed = failStop(inject(RUNNING, { nodesDown: ['b'] }, now), 'a');
  assert.deepEqual(listActions(failed, 'stonith'), ['a']);
  assert.deepEqual(listActions(afterFencings(failed, ['b']), 'stonith'), []);
});

test('no attempt is made for nodes in standby', () => {
  const standby = NODES.map((name, i) => `node ${i + 1}: ${name} attributes standby=on`).join(';');
  assert.deepEqual(listStates(run(load(WAITING, standby))), []);
});

test('a copy that a probe finds without an attempt does not clear a failure', () =>
  assert.deepEqual(listClearings(withNotes(reportProbes({ a: 7, b: 0, c: 7 }), { retries: [] })), []));

test('a node whose probe still fails keeps its failure', () =>
  assert.deepEqual(listClearings(run(reportProbes({ a: 5, b: 7, c: 7 }))), []));

test('a fatal failure is retried on one node, also while the node of that failure is in standby and maintenance', () => {
  const fatal = run(report(RUNNING, 'web_start_0@a=6'));
  const cib = step(
    run(
      load(
        run(load(fatal, 'node 1: a attributes standby=on')),
        'node 1: a attributes standby=on maintenance=on',
      ),
    ),
  );
  const { plan } = healAfter(cib);
  const [service] = listFailedServices(plan);
  assert.deepEqual(listObstacles(service).map(formatPlace), ['web a']);
  assert.deepEqual(listAttemptClearings(plan, service, 'b'), [
    { resource: 'web', node: 'a', keepsCount: true },
  ]);
});

test('a copy that was started by hand stays after a fatal failure on another node', () => {
  const probing = step(step(run(report(RUNNING, 'web_start_0@a=6'))), PAUSE_MS);
  const found = reportProbes({ a: 7, b: 0, c: 7 }, probing);
  assert.deepEqual(listClearings(found), ['web a']);
  assert.deepEqual(listActions(found, 'stop'), []);
});

test('an attempt clears neither a failure that bars nothing, nor one with a failure-timeout', () => {
  for (const cib of [
    report(RUNNING, 'web_monitor_10000@a=1'),
    load(WAITING, define('web', 'meta failure-timeout=1h')),
  ]) {
    const { plan } = healAfter(cib);
    assert.deepEqual(listAttemptClearings(plan, listFailedServices(plan)[0], 'a'), []);
  }
});

test('an attempt clears no failure of a stranger that is down, stopped or busy', () => {
  const moved = failStarts(WAITING, 'mail', ['a']);
  const stopping = load(moved, define('mail', 'meta target-role=Stopped'));
  for (const cib of [BOTH_DOWN, stopping, run(stopping)]) {
    const { plan } = healAfter(cib);
    assert.deepEqual(listAttemptClearings(plan, listFailedServices(plan)[0], '**'), []);
  }
});

test('a failed promotion is retried only while the service needs a primary', () => {
  const promotable = 'clone webs web meta promotable=true';
  const promoted = run(load(CLONED, `${promotable}; node 1: a attributes master-web=5`));
  const failed = run(report(promoted, ...Array(3).fill('web_promote_0@a=1')));
  const list = (text: string) => {
    const { plan } = healAfter(run(load(failed, text)));
    return listAttemptClearings(plan, listFailedServices(plan)[0], '*').map(formatPlace);
  };
  assert.deepEqual(list(''), ['web a']);
  assert.deepEqual(list('node 2: b attributes master-web=5'), []);
  assert.deepEqual(list(`${promotable} target-role=Unpromoted`), []);
});

test('a failed stop on a guest is noted, and the guest has the self-heal of its machine', () => {
  const inside = run(load(RUNNING, `${define('vm', 'meta remote-node=box')}location inside web inf: box`));
  assert.deepEqual(listFenced(failStop(inside, 'box')), ['box']);
  const heals = (cib: XmlElement) => healsItself(healAfter(cib).plan.status.resourceById.get('box'));
  assert.equal(heals(inside), true);
  assert.equal(heals(load(inside, define('vm', 'meta remote-node=box self-heal=false'))), false);
});

test('the fencings for one service neither stop another one nor hide its own', () => {
  const failed = report(afterFencings(STOPPED, ['b', 'c']), 'mail_stop_0@a=1');
  assert.deepEqual(listActions(failed, 'stonith'), ['a']);
  assert.deepEqual(listFenced(failed), ['b', 'c', 'a']);
});

test('the fencing of a node that was removed no longer counts', () =>
  assert.deepEqual(listFenced(afterFencings(STOPPED, ['a', 'removed'])), ['a']));

test('a fencing that keeps the quorum does not wait for a fenced node', () => {
  const five = run(inject(load(RUNNING, 'node 4: d; node 5: e'), { nodesUp: ['d', 'e'] }, now));
  const failed = failStop(inject(five, { nodesDown: ['b'] }, now), 'a');
  assert.deepEqual(listActions(afterFencings(failed, ['b']), 'stonith'), ['a']);
});

test('a node that is joining or shuts down is no reserve', () => {
  const joining = new CibDraft(failStop(afterFencings(RUNNING, ['b']), 'a'));
  joining.setNodeState('b', { join: 'pending' });
  assert.deepEqual(listActions(joining.toCib(), 'stonith'), []);
  const leaving = new CibDraft(WAITING);
  leaving.setTransientAttribute('a', 'shutdown', '1');
  const [service] = listFailedServices(healAfter(leaving.toCib()).plan);
  assert.deepEqual(listObstacles(service).map(formatPlace), ['web b', 'web c']);
});

test('the next pause begins with the failure of an attempt', () => {
  const trying = step(PROBED, PAUSE_MS);
  const failed = inject(trying, { operations: ['web_start_0@a=1'] }, instant(now + PAUSE_MS));
  assert.deepEqual(listStates(trying), ['trying']);
  assert.deepEqual(listStates(run(failed)), ['waiting']);
});
