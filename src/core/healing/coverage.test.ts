import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inject, load } from '../../../test/support/clusters/paper-cluster.ts';
import {
  define,
  failStarts,
  HOUR_MS,
  healAfter,
  listClearings,
  now,
  PAUSE_MS,
  PROBED,
  RUNNING,
  reportCrash,
  reportProbes,
  request,
  run,
  setAll,
  step,
} from '../../../test/support/clusters/paper-healing.ts';
import { readHealingNotes } from '../cib/healing-notes.ts';
import { formatPlace } from '../cib/note-fields.ts';
import { formatAdvice, retryOutline } from '../report/status/retries.ts';
import { listAttemptClearings } from './choices.ts';
import { listFailedServices } from './services.ts';

const FILES = 'primitive files ocf:heartbeat:Filesystem\n';
const DATABASE = 'primitive app ocf:heartbeat:mysql';
const bringDown = (text, id = 'app', cib = RUNNING) => step(failStarts(run(load(cib, text)), id));

/** Returns the state after the rehearsals of all scopes. */
function decide(cib) {
  const next = step(cib, PAUSE_MS);
  const [retry] = readHealingNotes(next).retries;
  return retry.refused?.length > 0
    ? decide(next)
    : { cib: next, retry, verdict: retry.hold?.resources ?? retry.state };
}

for (const [text, verdict] of [
  ...[
    'ocf:heartbeat:IPaddr2',
    'ocf:heartbeat:Route',
    'ocf:pacemaker:PostgreSQL',
    'ocf:pacemaker:MariaDB',
    'systemd:nginx',
    'systemd:haproxy.service',
    'stonith:fence_x',
  ].map(agent => [`primitive app ${agent}`, 'probing']),
  ...[
    'ocf:heartbeat:Filesystem',
    'ocf:heartbeat:pgsql',
    'ocf:site:nginx',
    'systemd:redis-server',
    'systemd:nginx-cache',
    'systemd:srv.mount',
  ].map(agent => [`primitive app ${agent}`, ['app']]),
  [`${DATABASE} meta self-heal=true`, 'probing'],
  [`${DATABASE}; group apps app meta self-heal=true`, 'probing'],
  [`${DATABASE}; clone apps app meta self-heal=true`, 'probing'],
  [`${DATABASE}; clone apps app`, ['apps']],
])
  test(`"${text}" ${verdict === 'probing' ? 'is tried again' : 'needs its own setting'}`, () =>
    assert.deepEqual(decide(bringDown(text)).verdict, verdict));

test('an attempt needs a setting for each resource that it would start', () => {
  const judge = text => decide(bringDown(define('app') + text)).verdict;
  assert.deepEqual(judge(`${FILES}group apps app files`), ['files']);
  assert.deepEqual(judge(`${FILES}order later Mandatory: app files`), ['files']);
  assert.deepEqual(judge(`${FILES.trim()} meta self-heal=false; group apps app files meta self-heal=true`), [
    'files',
  ]);
  assert.equal(judge(`${FILES}group apps files app`), 'probing');
});

test('the default covers no resource that needs a ticket', () => {
  const granted = inject(RUNNING, { ticketsGranted: ['site'] }, now);
  const judge = text => decide(bringDown(text, 'app', granted)).verdict;
  assert.deepEqual(judge(`${define('app')}rsc_ticket here site: app`), ['app']);
  assert.deepEqual(judge(`${define('app')}group apps app; rsc_ticket here site: apps`), ['app']);
  assert.deepEqual(judge(`${define('app')}colocation near inf: app web; rsc_ticket here site: web`), ['app']);
  assert.equal(judge(`${define('app', 'meta self-heal=true')}rsc_ticket here site: app`), 'probing');
});

for (const trait of ['endless', 'storage', 'disruptive', 'unanswered', 'halted', 'plain', undefined])
  test(`the trait ${trait} and a stop by hand, as 0.6.0 has recorded them, decide nothing`, () => {
    const mark = cib =>
      setAll(setAll(cib, 'lrm_rsc_op', 'unit-trait', trait), 'lrm_rsc_op', 'halted-at', now / 1000);
    assert.deepEqual(decide(mark(bringDown('primitive app systemd:app'))).verdict, ['app']);
    for (const text of ['systemd:nginx', 'systemd:app meta self-heal=true']) {
      const { cib, verdict } = decide(mark(bringDown(`primitive app ${text}`)));
      assert.equal(verdict, 'probing');
      assert.equal(listClearings(mark(reportProbes({ a: 7, b: 7, c: 7 }, cib, 'app'))).length, 1);
    }
  });

const HELD = bringDown(DATABASE);

test('the status names both commands at once', () =>
  assert.match(
    formatAdvice(healAfter(HELD).plan.status, readHealingNotes(HELD).retries[0]),
    /"crm resource retry app".*"crm resource meta app set self-heal true"/,
  ));

test('the status advises a cleanup if a running member keeps an attempt from the other nodes', () => {
  const cib = bringDown(`${FILES}${DATABASE}; group apps files app`);
  assert.match(
    formatAdvice(healAfter(cib).plan.status, readHealingNotes(cib).retries[0]),
    /^After the repair, run "crm resource cleanup apps"/,
  );
});

test('a request stands in for the setting, also for that of a later member', () => {
  assert.equal(decide(request(HELD)).verdict, 'probing');
  const { cib } = decide(bringDown(`${define('app')}${FILES}group apps app files`));
  assert.equal(decide(request(cib)).verdict, 'probing');
});

test('a request does not outlast a maintenance', () => {
  const paused = step(load(request(HELD), 'property maintenance-mode=true'));
  assert.deepEqual(decide(load(paused, 'property maintenance-mode=false')).verdict, ['app']);
});

test('a request clears no failure of a relative with data', () => {
  const { plan } = healAfter(bringDown(`${FILES}colocation near 1: files app`, 'files', HELD));
  const clearings = listAttemptClearings(
    plan,
    listFailedServices(plan)[0],
    { kind: 'family' },
    { isRequested: true },
  );
  assert.deepEqual(clearings.map(formatPlace), ['app a', 'app b', 'app c']);
});

test('a resource with data that is added during the probes ends the attempt', () =>
  assert.deepEqual(listClearings(run(load(PROBED, `${FILES}order later Mandatory: web files`))), []));

test('after an hour, the failed start of a database stays, and its crash is cleared', () => {
  const moved = failStarts(
    run(load(RUNNING, `${DATABASE} op monitor interval=10s; location there app 100: b`)),
    'app',
    ['a'],
  );
  assert.deepEqual(listClearings(run(reportCrash(moved, { resource: 'app', node: 'b' })), HOUR_MS), [
    'app b',
  ]);
});

test('an address that a host has on another link is not started, and is probed again', () => {
  const missed = setAll(PROBED, 'lrm_rsc_op', 'unit-trait', 'run-by-hand');
  assert.notDeepEqual(listClearings(PROBED), []);
  assert.deepEqual(listClearings(missed), []);
  const waiting = step(missed, PAUSE_MS);
  assert.match(
    JSON.stringify(retryOutline(healAfter(waiting).plan.status, {})),
    /No attempt starts web while a has/,
  );
  assert.equal(readHealingNotes(step(waiting, HOUR_MS)).retries[0].state, 'probing');
});

test('a stand-in on the only node of its unit does not end the probes', () => {
  const failed = step(
    failStarts(
      run(load(RUNNING, 'primitive app systemd:nginx\nlocation only app rule -inf: #uname ne a')),
      'app',
      ['a'],
    ),
  );
  const { cib, verdict } = decide(step(setAll(failed, 'lrm_rsc_op', 'unit-trait', 'run-by-hand')));
  assert.equal(verdict, 'probing');
  const probed = reportProbes({ a: 7, b: 7, c: 7 }, cib, 'app');
  assert.deepEqual(listClearings(setAll(probed, 'lrm_rsc_op', 'unit-trait', 'run-by-hand')), []);
});
