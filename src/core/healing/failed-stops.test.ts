import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load } from '../../../test/support/clusters/paper-cluster.ts';
import {
  apply,
  define,
  failStarts,
  failStop,
  healAfter,
  listActions,
  listStates,
  NEEDS,
  now,
  PAUSE_MS,
  PROBED,
  report,
  reportProbes,
  run,
  step,
  TRYING,
} from '../../../test/support/clusters/paper-healing.ts';
import { judgeChange } from '../../planning/risks/check.ts';
import { readHealingNotes, withHealingNotes } from '../cib/healing-notes.ts';
import { retryOutline } from '../report/status/retries.ts';
import { clearOnPaper } from './rehearse.ts';
import { listExecutedActions } from './services.ts';

const FAILED = failStop(TRYING, 'a');
const BLOCKED = step(FAILED, PAUSE_MS);
const findPhase = (cib, delayMs = PAUSE_MS) => healAfter(cib, delayMs).notes.confined[0].stop?.phase;

test('the failed stop of an attempt blocks the service, and is repeated after growing pauses', () => {
  assert.deepEqual(listExecutedActions(healAfter(BLOCKED, PAUSE_MS).plan), []);
  assert.deepEqual(listStates(BLOCKED), ['failed-stop']);
  assert.equal(healAfter(BLOCKED, PAUSE_MS).deadline, now + 20_000);
  const repeating = step(BLOCKED, 20_000);
  assert.deepEqual(listActions(repeating, 'stop'), ['a']);
  const again = step(failStop(repeating, 'a'), 20_000);
  assert.equal(findPhase(again, 39_999), 'blocked');
  assert.equal(findPhase(again, 40_000), 'repeating');
});

test('after a good repetition the attempts continue, and the end of self-heal fences no node', () => {
  const stopped = step(run(step(BLOCKED, 20_000)), 20_000);
  assert.equal(readHealingNotes(stopped).retries[0].hold, undefined);
  const off = define('web', 'meta self-heal=false');
  assert.deepEqual(listActions(step(load(stopped, off)), 'stonith'), []);
  assert.deepEqual(listActions(load(BLOCKED, off), 'stonith'), ['a']);
});

for (const [need, change] of Object.entries(NEEDS))
  test(`for ${need}, a blocked stop is repeated at once, and its next failure is fenced`, () => {
    const repeating = step(change(run(load(BLOCKED, 'location elsewhere power -inf: a'))), PAUSE_MS);
    assert.equal(findPhase(repeating), 'repeating');
    assert.deepEqual(listActions(repeating, 'stonith'), []);
    const failed = failStop(repeating, 'a');
    assert.deepEqual(listActions(failed, 'stonith'), ['a']);
    assert.partialDeepStrictEqual(healAfter(failed, PAUSE_MS).notes.fenced, [
      { isOfAttempt: true, isCounted: true },
    ]);
  });

const ALONE = failStop(apply(PROBED), 'a');

for (const need of ['a standby', 'a shutdown'])
  test(`${need} gets the node fenced only after the clean stops of its other services`, () => {
    const emptying = NEEDS[need](ALONE);
    assert.equal(findPhase(emptying), 'blocked');
    assert.equal(findPhase(run(emptying)), 'fencing');
    assert.equal(findPhase(NEEDS['a lost ticket'](emptying)), 'fencing');
  });

test('a change that needs a blocked stop has the fencing among its risks', () => {
  const list = cib =>
    judgeChange({ cib: BLOCKED, now }, cib, { interruptions: [] }).map(({ message }) => message);
  assert.deepEqual(list(BLOCKED), []);
  assert.match(list(NEEDS['a standby'](BLOCKED)).join(), /if it fails again, a is fenced/);
  const needed = NEEDS['a standby'](BLOCKED);
  const unrelated = load(needed, define('new'));
  assert.deepEqual(judgeChange({ cib: needed, now }, unrelated, { interruptions: [] }), []);
});

for (const [title, cib] of [
  ['the crash of a stranger', report(ALONE, 'mail_monitor_10000@a=7')],
  ['a start of the same service elsewhere', clearOnPaper(ALONE, [{ resource: 'web', node: 'b' }])],
  ['a ticket with loss-policy=freeze', load(FAILED, 'rsc_ticket here site: web loss-policy=freeze')],
  ['a standby in maintenance mode', load(NEEDS['a standby'](FAILED), 'property maintenance-mode=true')],
])
  test(`no node is fenced for ${title}`, () => assert.equal(findPhase(cib), 'blocked'));

test('failed probes and stops of one attempt on two nodes get neither fenced', () => {
  const first = step(report(step(reportProbes({ a: 1, b: 1 }), PAUSE_MS), 'web_stop_0@a=1'), PAUSE_MS);
  const second = report(first, 'web_stop_0@b=1');
  assert.deepEqual(listStates(first), ['failed-stop']);
  assert.deepEqual(
    healAfter(second, PAUSE_MS).notes.confined.map(({ stop }) => stop.phase),
    ['blocked', 'blocked'],
  );
  assert.deepEqual(listActions(second, 'stonith'), []);
});

test('without fencing, a needed stop is repeated after a pause', () => {
  const cib = step(load(NEEDS['a standby'](FAILED), 'property fencing-enabled=false'), PAUSE_MS);
  assert.equal(findPhase(cib), 'blocked');
  assert.equal(findPhase(cib, 20_000), 'repeating');
});

test('a stop with on-fail=block is not repeated', () =>
  assert.equal(
    findPhase(load(FAILED, `${define('web', 'op stop on-fail=block')}property fencing-enabled=false`)),
    undefined,
  ));

test('the recovery of a resource that a blocked group is ordered after needs the stop', () => {
  const ordered = load(ALONE, 'group site web; order later Mandatory: mail site');
  assert.equal(findPhase(ordered), 'blocked');
  assert.equal(findPhase(report(ordered, 'mail_monitor_10000@a=7')), 'fencing');
});

test('the status promises no repetition during a maintenance', () =>
  assert.deepEqual(listStates(load(step(ALONE, PAUSE_MS), 'property maintenance-mode=true')), [
    'maintenance',
  ]));

test('the status warns of the fencing once, also after a person has stopped the blocked resource', () => {
  const stopped = step(load(BLOCKED, define('web', 'meta target-role=Stopped')), PAUSE_MS);
  for (const cib of [BLOCKED, stopped]) {
    const text = JSON.stringify(retryOutline(healAfter(cib, PAUSE_MS).plan.status, {}));
    assert.equal(text.match(/that node must be fenced/g).length, 1);
  }
});

for (const [title, text, isRetried] of [
  ['an instance that needs it', 'clone mails mail meta clone-max=1; colocation near inf: mails web', false],
  ['a service that needs it', 'colocation near inf: mail web', false],
  ['a service that only prefers it', 'colocation near 1: mail web', true],
  ['a stranger', '', true],
])
  test(`beside a blocked resource, ${title} is ${isRetried ? '' : 'not '}tried again`, () => {
    const down = failStarts(step(ALONE, PAUSE_MS), 'mail');
    let cib = step(load(down, `location home web 5: a; ${text}`));
    // The pause of `mail` is to end before that of the stop.
    cib = withHealingNotes(cib, { confined: readHealingNotes(down).confined });
    // Each run rehearses one scope.
    for (let i = 0; i < 5; i += 1) cib = step(cib, PAUSE_MS);
    assert.deepEqual(listStates(cib), ['failed-stop', isRetried ? 'probing' : 'other-obstacle']);
  });
