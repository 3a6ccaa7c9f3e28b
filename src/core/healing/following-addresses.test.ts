import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load } from '../../../test/support/clusters/paper-cluster.ts';
import {
  apply,
  failStarts,
  healAfter,
  listActions,
  PAUSE_MS,
  RUNNING,
  report,
  reportProbes,
  request,
  run,
  step,
} from '../../../test/support/clusters/paper-healing.ts';
import { readHealingNotes } from '../cib/healing-notes.ts';
import { formatScope } from '../cib/retry-note.ts';
import { CibDraft } from '../injection/cib-draft.ts';

const DECLARED = 'meta self-heal=true';

/** The start of `shop` has failed on a, b and c in turn, and `ip` has stayed on c. */
function bringDown({ shop = `systemd:shop ${DECLARED}`, ip = 'IPaddr2', more = '', group = 'ip shop' } = {}) {
  const text = `primitive ip ocf:heartbeat:${ip}\nprimitive shop ${shop}\n${more}\ngroup all ${group}
location first all 2: a\nlocation second all 1: b`;
  return step(failStarts(run(load(RUNNING, text)), 'shop'));
}

/** The scope of the next attempt, after the rehearsals that rule others out. */
function findScope(cib) {
  const next = step(cib, PAUSE_MS);
  const [retry] = readHealingNotes(next).retries;
  if (retry.state === 'probing') return formatScope(retry.scope);
  return retry.refused.length > 0 ? findScope(next) : retry.hold.kind;
}

for (const [title, settings, scope] of [
  ['takes the address of a declared application along', {}, 'a'],
  ['takes it along by the setting of the group', { shop: 'systemd:shop', group: `ip shop ${DECLARED}` }, 'a'],
  ['takes IPv6addr along', { ip: 'IPv6addr' }, 'a'],
  ['takes two addresses along', { more: 'primitive ip2 ocf:heartbeat:IPaddr', group: 'ip ip2 shop' }, 'a'],
  ['leaves the address of a web server that only the default covers', { shop: 'systemd:nginx' }, 'c'],
  ['leaves an address with self-heal=false', { ip: 'IPaddr2 meta self-heal=false' }, 'c'],
  ['leaves IPsrcaddr', { ip: 'IPsrcaddr' }, 'c'],
  ['leaves a route', { ip: 'Route' }, 'c'],
  ['leaves a file system', { more: 'primitive files ocf:heartbeat:Filesystem', group: 'files ip shop' }, 'c'],
  [
    'leaves an address that a running member needs',
    { more: 'primitive proxy systemd:haproxy', group: 'ip proxy shop' },
    'c',
  ],
  ['leaves an address that another service needs', { more: 'colocation near inf: mail ip' }, 'c'],
  [
    'leaves an address that an unmanaged service needs',
    { more: 'primitive job systemd:job meta is-managed=false; order late Mandatory: ip job' },
    'c',
  ],
  ['takes along an address that needs a running service', { more: 'order late Mandatory: mail all' }, 'a'],
])
  test(`an attempt ${title}`, () => assert.equal(findScope(bringDown(settings)), scope));

test('a request takes the address along without a setting, and lets the scheduler try all nodes', () => {
  const held = bringDown({ shop: 'systemd:shop' });
  assert.equal(findScope(held), 'no-setting');
  assert.equal(findScope(request(held)), '+');
});

test('the address moves to no node that has lost a connection of its group', () => {
  const more = `primitive ping ocf:pacemaker:ping params host_list=gateway; clone pings ping
location online all rule -1: pingd eq 0`;
  const draft = new CibDraft(bringDown({ more }));
  draft.setTransientAttribute('a', 'pingd', '0');
  assert.equal(findScope(draft.toCib()), 'b');
});

test('an attempt also clears the node where only the address has failed', () => {
  const text = `primitive ip ocf:heartbeat:IPaddr2; primitive shop systemd:shop ${DECLARED}; group all ip shop`;
  const failed = failStarts(failStarts(run(load(RUNNING, text)), 'ip', ['a']), 'shop', ['b', 'c']);
  assert.equal(findScope(step(failed)), 'a');
});

const PROBING = step(bringDown(), PAUSE_MS);
const TRYING = apply(reportProbes({ a: 7, b: 7, c: 7 }, reportProbes({ a: 7, b: 7 }, PROBING, 'ip'), 'shop'));

test('the address is probed on the other nodes before it moves', () => {
  assert.deepEqual(listActions(PROBING, 'monitor'), ['a', 'a', 'b', 'b', 'c']);
  assert.deepEqual(listActions(PROBING, 'stop'), []);
  assert.deepEqual(listActions(TRYING, 'stop'), ['c']);
  assert.deepEqual(listActions(TRYING, 'start'), ['a', 'a']);
});

test('the stop of the address is no other work, for which the start would be cancelled', () => {
  const [{ state, yieldsOn }] = healAfter(TRYING, PAUSE_MS).notes.retries;
  assert.deepEqual({ state, yieldsOn }, { state: 'trying', yieldsOn: [] });
});

test('a failed stop of the address blocks it, and gets no node fenced', () => {
  const failed = step(report(TRYING, 'ip_stop_0@c=1'), PAUSE_MS);
  assert.deepEqual(listActions(failed, 'stonith'), []);
  assert.deepEqual(listActions(failed, 'start'), []);
  assert.equal(readHealingNotes(failed).confined[0].stop.phase, 'blocked');
});
