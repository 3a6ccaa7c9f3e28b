import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inject, load } from '../../../test/support/clusters/paper-cluster.ts';
import {
  CLONED,
  define,
  failStarts,
  healAfter,
  listActions,
  listClearings,
  listStates,
  NODES,
  now,
  PAUSE_MS,
  PROBED,
  RUNNING,
  report,
  reportFatalFailure,
  run,
  step,
  WAITING,
} from '../../../test/support/clusters/paper-healing.ts';
import { instant } from '../base/time.ts';
import { formatPlace } from '../cib/note-fields.ts';
import type { XmlElement } from '../xml/element.ts';
import { listAttemptClearings } from './choices.ts';
import { clearOnPaper, rehearseRetry } from './rehearse.ts';
import { listFailedServices, listObstacles } from './services.ts';

for (const [title, text] of [
  ['would move another service', 'colocation apart -inf: mail web'],
  ['would restart another service', 'order first Mandatory: web mail'],
  ['would start nothing', 'location away web -inf: a'],
  ['concerns a node in maintenance', 'node 1: a attributes maintenance=on'],
  ['concerns a service that a person has stopped', define('web', 'meta target-role=Stopped')],
] as const)
  test(`no failure is cleared after a change during the probes, if the attempt ${title}`, () =>
    assert.deepEqual(listClearings(load(PROBED, text)), []));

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
  const list = (cib: XmlElement, text: string, choice = { kind: 'family' }) => {
    const { plan } = healAfter(load(cib, text));
    return listAttemptClearings(plan, listFailedServices(plan)[0], choice).map(formatPlace).join();
  };
  const [near, unmanaged] = ['colocation near 1: mail web\n', define('mail', 'meta is-managed=false')];
  assert.equal(list(BOTH_DOWN, near), 'web a,web b,web c,mail a,mail b,mail c');
  assert.equal(list(BOTH_DOWN, near + unmanaged), 'web a,web b,web c');
  assert.equal(list(BOTH_DOWN, 'node 2: b attributes maintenance=on'), 'web a,web c');
  const mailMoved = failStarts(WAITING, 'mail', ['a']);
  assert.equal(list(mailMoved, near), 'web a,web b,web c');
  assert.equal(list(mailMoved, '', { kind: 'cluster' }), 'web a,web b,web c,mail a');
  assert.equal(list(mailMoved, unmanaged, { kind: 'cluster' }), '');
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

test('no attempt is made for nodes in standby', () => {
  const standby = NODES.map((name, i) => `node ${i + 1}: ${name} attributes standby=on`).join(';');
  assert.deepEqual(listStates(run(load(WAITING, standby))), []);
});

test('a fatal failure is retried on one node, also while the node of that failure is in standby and maintenance', () => {
  const fatal = run(reportFatalFailure(RUNNING));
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
  assert.deepEqual(listAttemptClearings(plan, service, { kind: 'node', node: 'b' }), [
    { resource: 'web', node: 'a', keepsCount: true },
  ]);
});

test('an attempt clears neither a failure that bars nothing, nor one with a failure-timeout', () => {
  for (const cib of [
    report(RUNNING, 'web_monitor_10000@a=1'),
    load(WAITING, define('web', 'meta failure-timeout=1h')),
  ]) {
    const { plan } = healAfter(cib);
    assert.deepEqual(
      listAttemptClearings(plan, listFailedServices(plan)[0], { kind: 'node', node: 'a' }),
      [],
    );
  }
});

test('an attempt clears no failure of a stranger that is down, stopped or busy', () => {
  const moved = failStarts(WAITING, 'mail', ['a']);
  const stopping = load(moved, define('mail', 'meta target-role=Stopped'));
  for (const cib of [BOTH_DOWN, stopping, run(stopping)]) {
    const { plan } = healAfter(cib);
    assert.deepEqual(listAttemptClearings(plan, listFailedServices(plan)[0], { kind: 'cluster' }), []);
  }
});

test('a failed promotion is retried only while the service needs a primary', () => {
  const promotable = 'clone webs web meta promotable=true';
  const promoted = run(load(CLONED, `${promotable}; node 1: a attributes master-web=5`));
  const failed = run(report(promoted, ...Array(3).fill('web_promote_0@a=1')));
  const list = (text: string) => {
    const { plan } = healAfter(run(load(failed, text)));
    return listAttemptClearings(plan, listFailedServices(plan)[0], { kind: 'family' }).map(formatPlace);
  };
  assert.deepEqual(list(''), ['web a']);
  assert.deepEqual(list('node 2: b attributes master-web=5'), []);
  assert.deepEqual(list(`${promotable} target-role=Unpromoted`), []);
});

test('the next pause begins with the failure of an attempt', () => {
  const trying = step(PROBED, PAUSE_MS);
  const failed = inject(trying, { operations: ['web_start_0@a=1'] }, instant(now + PAUSE_MS));
  assert.deepEqual(listStates(trying), ['trying']);
  assert.deepEqual(listStates(run(failed)), ['waiting']);
});

test('a rehearsal counts the demotion of a primary as an interruption', () => {
  const promoted = run(
    load(CLONED, 'clone webs web meta promotable=true; node 1: a attributes master-web=5'),
  );
  const { plan } = healAfter(load(failStarts(promoted, 'web', ['b']), 'node 2: b attributes master-web=50'));
  assert.deepEqual(rehearseRetry(plan, [{ resource: 'web', node: 'b' }]).interrupted, ['web']);
});

test('the hold of a service without its ticket names no stranger that would move', () => {
  const moved = load(failStarts(WAITING, 'mail', ['a']), 'location back mail 100: a');
  let cib = load(moved, `${define('web', 'meta self-heal=true')}rsc_ticket here site: web`);
  for (let i = 0; i < 5; i += 1) cib = step(cib, 10_000);
  assert.deepEqual(listStates(cib), ['other-obstacle']);
});
