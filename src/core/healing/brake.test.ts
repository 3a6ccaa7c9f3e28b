import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inject, load } from '../../../test/support/clusters/paper-cluster.ts';
import {
  CLONED,
  define,
  failStop,
  HOUR_MS,
  healAfter,
  listActions,
  listStates,
  NODES,
  now,
  RUNNING,
  report,
  run,
  step,
  WAITING,
} from '../../../test/support/clusters/paper-healing.ts';
import { withHealingNotes } from '../cib/healing-notes.ts';
import { formatPlace } from '../cib/note-fields.ts';
import { CibDraft } from '../injection/cib-draft.ts';
import { retryOutline } from '../report/status/retries.ts';
import { healsItself } from '../status/healing-settings.ts';
import type { XmlElement } from '../xml/element.ts';
import { listAttemptClearings } from './choices.ts';
import { clearFencedCounts } from './rehearse.ts';
import { listExecutedActions, listFailedServices, listObstacles } from './services.ts';

const listFenced = (cib: XmlElement) => healAfter(cib).notes.fenced.map(({ node }) => node);
const [FENCED] = healAfter(failStop(RUNNING, 'a')).notes.fenced;
/** Earlier failures of `web` have had these nodes fenced. */
const afterFencings = (cib: XmlElement, nodes: readonly string[], change = {}) =>
  withHealingNotes(cib, {
    fenced: nodes.map((node, time) => ({ ...FENCED, node, time, result: 'earlier', ...change })),
  });
const STOPPED = load(run(load(RUNNING, define('web', 'meta target-role=Stopped'))), define('web'));

test('a failure that fences its node is noted once, and only with self-heal', () => {
  const failed = failStop(RUNNING, 'a');
  assert.deepEqual(listFenced(step(failed)), ['a']);
  assert.deepEqual(listFenced(load(failed, define('web', 'meta self-heal=false'))), []);
  assert.deepEqual(listFenced(report(failed, 'mail_monitor_10000@a=1')), ['a']);
});

test('the brake outlasts a change of a meta attribute, unless that ends self-heal', () => {
  const braked = afterFencings(STOPPED, [...NODES, ...NODES]);
  assert.deepEqual(listActions(load(braked, define('web', 'meta target-role=Started')), 'start'), []);
  assert.deepEqual(listActions(load(braked, define('web', 'meta self-heal=false')), 'start'), ['a']);
});

test('an attempt does not clear the failure of a node that was fenced twice', () => {
  const { plan } = healAfter(afterFencings(WAITING, ['a', 'a']));
  assert.deepEqual(
    listAttemptClearings(plan, listFailedServices(plan)[0], { kind: 'family' }).map(formatPlace),
    ['web b', 'web c'],
  );
});

test('a clearing ends the count of a fencing only on its own node', () => {
  const clearings = [
    { resource: 'web', node: 'b' },
    { resource: 'web', node: 'a', keepsCount: true },
  ];
  assert.deepEqual(clearFencedCounts([FENCED], clearings), [FENCED]);
});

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

test('a failed stop on a guest is noted, and the guest has the self-heal of its machine', () => {
  const inside = run(load(RUNNING, `${define('vm', 'meta remote-node=box')}location inside web inf: box`));
  assert.deepEqual(listFenced(failStop(inside, 'box')), ['box']);
  const heals = (cib: XmlElement) => healsItself(healAfter(cib).plan.status.resourceById.get('box'));
  assert.equal(heals(inside), true);
  assert.equal(heals(load(inside, define('vm', 'meta remote-node=box self-heal=false'))), false);
});

test('a failed stop is also noted if its guest has lost the connection since', () => {
  const inside = run(load(RUNNING, `${define('vm', 'meta remote-node=box')}location inside web inf: box`));
  const host = healAfter(inside).plan.status.resourceById.get('vm').activeOn[0].name;
  const disconnect = cib => report(cib, `box_stop_0@${host}=0`);
  assert.deepEqual(listFenced(disconnect(failStop(inside, 'box'))), ['box']);
  assert.deepEqual(listFenced(disconnect(inside)), []);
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

test('a node gets one start after its first fencing, also if all nodes were fenced', () =>
  assert.deepEqual(listActions(afterFencings(STOPPED, NODES), 'start'), ['a']));

test('the second fencing bars its node, and no other', () => {
  const second = failStop(afterFencings(RUNNING, ['a']), 'a');
  assert.deepEqual(listActions(second, 'stonith'), ['a']);
  assert.deepEqual(
    healAfter(second).notes.fenced.map(({ isCounted }) => isCounted),
    [false, true],
  );
  assert.deepEqual(listActions(afterFencings(STOPPED, ['a', 'a', 'b', 'b']), 'start'), ['c']);
});

test('the brake of a resource in a bundle outlasts its fail count', () => {
  const bundle =
    'xml <bundle id="pods"><podman image="web"/><network control-port="3125"/><crmsh-ref id="web"/></bundle>';
  const inside = run(load(RUNNING, bundle));
  const [noted] = healAfter(failStop(inside, 'pods-0')).notes.fenced;
  const stopped = report(inside, 'web_stop_0@pods-0=0');
  const listStarts = (fencings: number) =>
    listActions(afterFencings(stopped, Array(fencings).fill('pods-0'), { ...noted, result: '' }), 'start');

  assert.deepEqual(listStarts(1), ['pods-0']);
  assert.deepEqual(listStarts(2), []);
});

test('a new definition releases the brake', () => {
  const braked = afterFencings(STOPPED, [...NODES, ...NODES], { isCounted: true });
  assert.deepEqual(listStates(braked), ['braked']);
  const corrected = load(braked, define('web', 'params port=81'));
  assert.deepEqual(listActions(corrected, 'start'), ['a']);
  assert.deepEqual(listFenced(corrected), []);
});

const LOST_TICKET = 'rsc_ticket web-at-site site: web';

test('a third failed stop fences the node if the service can then run on a good one', () => {
  const third = failStop(afterFencings(RUNNING, ['a', 'a']), 'a');
  assert.deepEqual(listActions(third, 'stonith'), ['a']);
  assert.ok(
    listExecutedActions(healAfter(third).plan).some(
      ({ operation, resource }) => operation === 'start' && resource.id === 'web',
    ),
  );
  assert.deepEqual(listActions(report(third, 'web_monitor_0@b=1', 'web_monitor_0@c=1'), 'stonith'), []);
  assert.deepEqual(listActions(failStop(afterFencings(CLONED, ['a', 'a']), 'a'), 'stonith'), []);
});

test('without a good node, a third failed stop blocks the service, and fences the node only for a ticket', () => {
  const third = failStop(afterFencings(RUNNING, [...NODES, ...NODES]), 'a');
  assert.deepEqual([...listActions(third, 'stonith'), ...listActions(third, 'start')], []);
  assert.deepEqual(listActions(load(third, 'node 1: a attributes standby=on'), 'stonith'), []);
  assert.deepEqual(listActions(load(third, LOST_TICKET), 'stonith'), ['a']);
});

test('a fencing does not wait for another node after the loss of a ticket', () => {
  const deferred = step(afterFencings(failStop(inject(RUNNING, { nodesDown: ['b'] }, now), 'a'), ['b']));
  assert.deepEqual(listActions(deferred, 'stonith'), []);
  assert.deepEqual(listActions(load(deferred, LOST_TICKET), 'stonith'), ['a']);
});

test('a fencing that waits does not count after its failure has ended, unless its node has left', () => {
  const waiting = { isDeferred: true };
  assert.deepEqual(listFenced(afterFencings(RUNNING, ['a'], waiting)), []);
  assert.deepEqual(listFenced(afterFencings(inject(RUNNING, { nodesDown: ['b'] }, now), ['b'], waiting)), [
    'b',
  ]);
});

test('one fencing is dropped after an hour of good running, and two of one node stay', () => {
  const list = (cib, delayMs) =>
    healAfter(afterFencings(cib, ['a', 'b', 'b']), delayMs).notes.fenced.map(({ node }) => node);
  assert.deepEqual(list(RUNNING, HOUR_MS - 1), ['a', 'b', 'b']);
  assert.deepEqual(list(RUNNING, HOUR_MS), ['b', 'b']);
  assert.deepEqual(list(STOPPED, HOUR_MS), ['a', 'b', 'b']);
});

test('the fencing for an attempt bars its node, and ends the attempts on all', () => {
  const change = { isOfAttempt: true, isCounted: true };
  assert.notDeepEqual(listActions(afterFencings(STOPPED, ['a'], change), 'start'), ['a']);
  assert.deepEqual(listStates(afterFencings(WAITING, ['a'], change)), ['fenced-attempt']);
});

test('a planned fencing that has not ended the boot of its node does not count', () => {
  const draft = new CibDraft(failStop(RUNNING, 'a'));
  draft.setNodeState('a', { incarnation: 'second/2' });
  const listAfter = incarnation => listFenced(afterFencings(draft.toCib(), ['a'], { incarnation }));
  assert.deepEqual(listAfter('second/1'), ['a']);
  assert.deepEqual(listAfter('first/1'), ['a', 'a']);
  assert.deepEqual(listAfter(''), ['a', 'a'], 'a note of 0.5.0 has no incarnation');
});

test('a fencing does not wait if a resource would stop under the blocked group', () => {
  const ordered = run(
    load(
      RUNNING,
      `${define('ip')}group site ip web; order late Mandatory: mail site; location home site inf: a; location near mail 500: a`,
    ),
  );
  const failed = afterFencings(failStop(inject(ordered, { nodesDown: ['b'] }, now), 'a'), ['b']);
  assert.deepEqual(listActions(failed, 'stonith'), []);
  assert.deepEqual(listActions(load(failed, 'location near mail -inf: a'), 'stonith'), ['a']);
});

test('the status names a barred node while the service runs on another', () => {
  const { status } = healAfter(afterFencings(RUNNING, ['b', 'b', 'c'])).plan;
  assert.deepEqual(JSON.stringify(retryOutline(status, {})).match(/does not start on \w+/g), [
    'does not start on b',
  ]);
});
