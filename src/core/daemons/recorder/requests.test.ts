import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LoneRecorder } from '../../../../test/support/machines/lone-recorder.ts';
import { createCib } from '../../../playground/example.ts';
import { assumeRestart } from '../../cib/restart-request.ts';
import { describeEvent } from '../../events/sentences.ts';
import { DROPPED_CHANGES } from '../../model/dropped-changes.ts';
import { describeWrite } from './configuration.ts';

const identity = { user: 'root', name: 'crm' };
const WEB = 'primitive web ocf:pacemaker:Dummy';
const write = (before, after, more = {}) =>
  describeWrite({ before: createCib(before), after: createCib(after), identity, origin: 'n1', ...more });

for (const [before, after, verb, text] of [
  ['', WEB, 'added', `added ${WEB}`],
  [WEB, '', 'deleted', 'deleted primitive web'],
  [`${WEB} params a=1 b=1 c=1`, `${WEB} params a=2 c=1`, 'changed', 'set a=2 and deleted b for web'],
  [
    `${WEB}\nlocation l web 1: n1`,
    `${WEB}\nlocation l web 2: n1`,
    'changed',
    'changed l to: location l web 2: n1',
  ],
  ['', 'property maintenance-mode=true', 'added', 'set maintenance-mode=true for the cluster'],
  ['', 'rsc_defaults priority=1', 'added', 'set priority=1 for rsc_defaults'],
  [
    'node 1: n1',
    'node 1: n1 attributes master-db=5 standby=on',
    'changed',
    'set master-db=5 standby=on for n1',
  ],
])
  test(`a write: ${text}`, () => {
    const fact = write(before, after);
    assert.deepEqual(describeEvent(fact), [`root (crm on n1) ${text}`]);
    assert.equal(fact.verb, verb);
    assert.equal(fact.differences.length, 1);
  });

test('a write without a change is no event', () => assert.equal(write(WEB, WEB), undefined));

test('the request for a restart is named as such', () => {
  const after = assumeRestart(createCib(WEB), { resource: 'web' });
  assert.deepEqual(write(WEB, '', { after }).summaries, ['requested a restart of web']);
});

test('only a new note about dropped changes is a drop', () => {
  const note = text => `node 1: n1 attributes "${DROPPED_CHANGES}"="${text}"`;
  const fact = write(note('a'), note('a; b'), { isByCluster: true });
  assert.deepEqual(describeEvent(fact), ['the cluster dropped changes that were made on n1: b']);
  assert.equal(write(note('a'), `${note('a')} x=1`, { isByCluster: true }).isDrop, undefined);
});

const request = (body, more = {}) =>
  new LoneRecorder()
    .step({ input: { kind: 'client-request', client: 1, body }, identity, ...more })
    .flatMap(event => describeEvent(event));
const FENCE = { kind: 'fencer', operation: 'fence', target: 'n2', action: 'off' };

for (const [body, text] of [
  [{ kind: 'attribute', operation: 'update', name: 'standby', value: 'on' }, 'standby=on for n1'],
  [{ kind: 'attribute', operation: 'delete', name: 'standby', node: 'n2' }, 'the deletion of standby for n2'],
  [{ kind: 'controller', operation: 'refresh' }, 'a refresh of all resources'],
  [
    { kind: 'controller', operation: 'refresh', failuresOnly: true, resource: 'web', node: 'n2' },
    'a cleanup of web on n2',
  ],
  [{ kind: 'controller', operation: 'fail', resource: 'web', node: 'n2' }, 'a failure of web on n2'],
  [{ kind: 'controller', operation: 'remove-node', node: 'n2' }, 'the removal of n2'],
  [{ kind: 'controller', operation: 'shut-down' }, 'the shutdown of n1'],
  [FENCE, 'the fencing of n2 (off)'],
  [{ ...FENCE, operation: 'confirm' }, 'that n2 counts as fenced'],
  [
    { kind: 'events', operation: 'add-request', text: 'a\ndrill', details: 'why', subjects: [] },
    'a drill; why',
  ],
])
  test(`a request: ${text}`, () => assert.deepEqual(request(body), [`root (crm on n1) requested ${text}`]));

test('queries, other attributes and refused requests are no events', () => {
  assert.deepEqual(request({ kind: 'attribute', operation: 'query', name: 'standby' }), []);
  assert.deepEqual(request({ kind: 'attribute', operation: 'update', name: 'pingd' }), []);
  assert.deepEqual(request(FENCE, { effects: [{ kind: 'reply', client: 1, reply: { ok: false } }] }), []);
});
