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
import { rewrite } from '../scheduler/explain/edit-parts.ts';
import { attribute, withAttribute } from '../xml/element.ts';
import { listAttemptClearings } from './choices.ts';
import { listFailedServices } from './services.ts';

const FILES = 'primitive files ocf:heartbeat:Filesystem\n';
const DATABASE = 'primitive app ocf:heartbeat:mysql';
const bringDown = (text, id = 'app', cib = RUNNING) => step(failStarts(run(load(cib, text)), id));

/** After the rehearsals of all scopes. */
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
  assert.deepEqual(judge(`${FILES}group apps app files`), ['apps']);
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
  assert.deepEqual(judge(`${define('app')}group apps app; rsc_ticket here site: apps`), ['apps']);
  assert.deepEqual(judge(`${define('app')}colocation near inf: app web; rsc_ticket here site: web`), ['app']);
  assert.equal(judge(`${define('app', 'meta self-heal=true')}rsc_ticket here site: app`), 'probing');
});

test('a unit that systemd would restart without end is covered, unless it may need storage of the cluster', () => {
  const judge = text =>
    decide(setAll(bringDown(`primitive app systemd:app\n${text}`), 'lrm_rsc_op', 'unit-trait', 'endless'))
      .verdict;
  assert.equal(judge(FILES), 'probing');
  assert.deepEqual(judge(`${FILES}order later Mandatory: files app`), ['app']);
  assert.deepEqual(judge('primitive disk ocf:vendor:Array; group apps disk app'), ['apps']);
});

test('a stop by hand on one node ends the attempts on all, unless it is older than the outage', () => {
  const halt = (agoMs, text = 'primitive app systemd:app') =>
    rewrite(setAll(bringDown(text), 'lrm_rsc_op', 'unit-trait', 'endless'), xml =>
      xml.name === 'node_state' && attribute(xml, 'uname') === 'c'
        ? setAll(xml, 'lrm_rsc_op', 'halted-at', String(Math.floor((now - agoMs) / 1000)))
        : xml,
    );
  const { cib, retry } = decide(halt(0));
  assert.equal(retry.hold?.halt, 'app on c');
  assert.equal(decide(request(cib)).verdict, 'probing');
  assert.deepEqual(decide(request(cib)).retry.scope, { kind: 'service' });
  assert.equal(decide(halt(HOUR_MS)).verdict, 'probing');
  assert.equal(decide(halt(0, 'primitive app systemd:app meta self-heal=true')).verdict, 'probing');
});

test('a stop by hand on a barred node protects that node in a later outage', () => {
  const failed = failStarts(run(load(RUNNING, 'primitive app systemd:app')), 'app');
  const listCleared = haltedAtMs => {
    const cib = rewrite(setAll(failed, 'lrm_rsc_op', 'unit-trait', 'endless'), xml =>
      xml.name === 'node_state' && attribute(xml, 'uname') === 'a'
        ? setAll(xml, 'lrm_rsc_op', 'halted-at', String(haltedAtMs / 1000))
        : xml,
    );
    const { plan } = healAfter(setAll(step(cib, HOUR_MS), 'retry', 'since', String(now + HOUR_MS)), HOUR_MS);
    return listAttemptClearings(plan, listFailedServices(plan)[0], { kind: 'family' }).map(formatPlace);
  };
  assert.deepEqual(listCleared(now), ['app b', 'app c']);
  assert.deepEqual(listCleared(now - HOUR_MS), ['app a', 'app b', 'app c']);
});

for (const isHalted of [false, true])
  test(`an endless unit that a person has started stays${isHalted ? ', also after a stop by hand on the other nodes' : ''}`, () => {
    const mark = cib => setAll(cib, 'lrm_rsc_op', 'unit-trait', 'endless');
    const { cib } = decide(mark(bringDown('primitive app systemd:app')));
    const partial = mark(reportProbes({ a: 7, c: 7 }, cib, 'app'));
    const next = step(
      isHalted ? setAll(partial, 'lrm_rsc_op', 'halted-at', String(now / 1000)) : partial,
      PAUSE_MS,
    );
    assert.equal(readHealingNotes(next).retries[0].state, isHalted ? 'held' : 'probing');
    const found = rewrite(reportProbes({ b: 0 }, next, 'app'), xml =>
      attribute(xml, 'rc-code') === '0' ? withAttribute(xml, 'unit-trait', undefined) : xml,
    );
    assert.deepEqual(listClearings(found), ['app b']);
  });

test('a unit that 0.5.0 has stopped is probed, and its trait then decides', () => {
  const old = setAll(
    bringDown('primitive app systemd:app'),
    'lrm_rsc_op',
    'crm-debug-origin',
    'do_update_resource',
  );
  assert.match(
    JSON.stringify(retryOutline(healAfter(step(old), 0).plan.status, {})),
    /first examines the unit of app/,
  );
  const { cib, verdict } = decide(step(old));
  assert.equal(verdict, 'probing');
  const probed = reportProbes({ a: 7, b: 7, c: 7 }, cib, 'app');
  const withTrait = trait => setAll(probed, 'lrm_rsc_op', 'unit-trait', trait);
  assert.notDeepEqual(listClearings(withTrait('endless')), []);
  for (const trait of ['plain', undefined]) {
    assert.deepEqual(listClearings(withTrait(trait)), []);
    assert.deepEqual(decide(withTrait(trait)).verdict, ['app']);
  }
});

test('a missing answer of systemd clears no failure, and does not end the attempts', () => {
  const withTrait = (cib, trait) => setAll(cib, 'lrm_rsc_op', 'unit-trait', trait);
  const { cib } = decide(withTrait(bringDown('primitive app systemd:app'), 'endless'));
  const probed = withTrait(reportProbes({ a: 7, b: 7, c: 7 }, cib, 'app'), 'unanswered');
  assert.notDeepEqual(listClearings(withTrait(probed, 'endless')), []);
  assert.deepEqual(listClearings(probed), []);
  assert.equal(readHealingNotes(step(step(probed, PAUSE_MS), HOUR_MS)).retries[0].state, 'probing');
});

test('after an hour, the failed start of a unit that may hold data stays', () => {
  const moved = failStarts(run(load(RUNNING, 'primitive app systemd:app')), 'app', ['a']);
  for (const trait of ['unanswered', 'endless'])
    assert.deepEqual(listClearings(setAll(moved, 'lrm_rsc_op', 'unit-trait', trait), HOUR_MS), []);
});

test('a unit that mounts a disk on one node is tried on none', () => {
  const cib = rewrite(bringDown('primitive app systemd:nginx'), xml =>
    xml.name === 'node_state' && attribute(xml, 'uname') === 'c'
      ? setAll(xml, 'lrm_rsc_op', 'unit-trait', 'storage')
      : xml,
  );
  assert.deepEqual(decide(cib).verdict, ['app']);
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

test('a unit whose start would change another one is probed again, unless it has its own setting', () => {
  const found = setAll(PROBED, 'lrm_rsc_op', 'unit-trait', 'disruptive');
  assert.deepEqual(listClearings(found), []);
  assert.notDeepEqual(listClearings(load(found, define('web', 'meta self-heal=true'))), []);
  const waiting = step(found, PAUSE_MS);
  assert.match(
    JSON.stringify(retryOutline(healAfter(waiting).plan.status, {})),
    /No attempt starts web on a while/,
  );
  assert.equal(readHealingNotes(step(waiting, HOUR_MS)).retries[0].state, 'probing');
});

test('a web server on a remote node is tried again only if the daemon there has examined its unit', () => {
  const text =
    'primitive far ocf:pacemaker:remote; primitive app systemd:nginx; location there app rule -inf: #uname ne far';
  const failed = failStarts(run(load(RUNNING, text)), 'app', ['far']);
  assert.deepEqual(decide(step(failed)).verdict, ['app']);
  assert.equal(decide(step(setAll(failed, 'lrm_rsc_op', 'unit-trait', 'plain'))).verdict, 'probing');
});

test('a web server whose probe has not examined its unit is not started, and is probed again', () => {
  const probing = step(bringDown('primitive app systemd:nginx'), PAUSE_MS);
  const probed = reportProbes({ a: 7, b: 7, c: 7 }, probing, 'app');
  assert.notDeepEqual(listClearings(setAll(probed, 'lrm_rsc_op', 'unit-trait', 'plain')), []);
  assert.deepEqual(listClearings(probed), []);
  assert.equal(readHealingNotes(step(step(probed, PAUSE_MS), HOUR_MS)).retries[0].state, 'probing');
});

test('a stand-in on the only node of its unit does not end the probes', () => {
  const failed = step(
    failStarts(
      run(load(RUNNING, 'primitive app systemd:app\nlocation only app rule -inf: #uname ne a')),
      'app',
      ['a'],
    ),
  );
  const { cib, verdict } = decide(step(setAll(failed, 'lrm_rsc_op', 'unit-trait', 'run-by-hand')));
  assert.equal(verdict, 'probing');
  const probed = reportProbes({ a: 7, b: 7, c: 7 }, cib, 'app');
  assert.deepEqual(listClearings(setAll(probed, 'lrm_rsc_op', 'unit-trait', 'run-by-hand')), []);
});
