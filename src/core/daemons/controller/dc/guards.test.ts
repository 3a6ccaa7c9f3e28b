/** The conditions of the DC for the shields of a deletion, the pauses between fencings, and the steps of `self-heal`. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatPrimitive } from '../../../../../test/support/clusters/stated-cluster.ts';
import { advance, b, createDcTurn, NOW } from '../../../../../test/support/machines/dc-turn.ts';
import {
  type LoneController,
  parseAction,
  startDc,
  startMember,
} from '../../../../../test/support/machines/lone-controller.ts';
import { addDeletionRequest, listDeletionRequests } from '../../../cib/deletion-request.ts';
import { type Clearing, OUTDATED_PEERS, readHealingNotes } from '../../../cib/healing-notes.ts';
import { formatPlace } from '../../../cib/note-fields.ts';
import { sectionOf } from '../../../cib/sections.ts';
import { CONTROLLER_CLIENT } from '../../../messages/fencer.ts';
import { attribute, element, type XmlElement } from '../../../xml/element.ts';
import type { Turn } from '../turn.ts';
import { dropEndedShields } from './deletions.ts';
import {
  countFencingFailure,
  handleDeviceAnswer,
  listFencingRetries,
  retryDueFencings,
} from './fencing-retries.ts';
import { markOutdatedPeers } from './healing.ts';

const REQUEST = { key: 'k', stopped: ['disk'], shielded: ['db'], affected: ['web'] };
const RESOURCES = ['disk', 'db', 'web', 'other'].map(id => formatPrimitive(id)).join('');
const formatTicket = (fields: string): string => `<tickets><ticket_state id="site" ${fields}/></tickets>`;
const countShields = (cib: XmlElement): number =>
  listDeletionRequests(cib).flatMap(({ shielded }) => shielded).length;

function requestDeletion(dc: LoneController): LoneController {
  const input = sectionOf(addDeletionRequest(dc.cib, REQUEST), 'resources');
  return dc.write({ operation: 'replace', section: 'resources', input });
}

const startDeletion = (): LoneController =>
  requestDeletion(startDc({ resources: RESOURCES }).merge('status', formatTicket('granted="true"')));

for (const [title, disturb, shields] of [
  ['hold during the foreseen stops', dc => dc.plan(['stop disk b', 'stop web b']), 1],
  ['hold during the start of another resource', dc => dc.plan(['start other b']), 1],
  ['hold after the change of a node attribute', dc => dc.setAttributes('b', { shutdown: 0, load: 5 }), 1],
  ['end when a node shuts down', dc => dc.setAttributes('b', { shutdown: 9 }), 0],
  ['end when a ticket is revoked', dc => dc.merge('status', formatTicket('granted="false"')), 0],
  ['end when a ticket is in standby', dc => dc.merge('status', formatTicket('standby="true"')), 0],
  ['end with the quorum', dc => dc.setMembers(['a', 'b', 'c'], { quorate: false }), 0],
])
  test(`the shields of a deletion ${title}`, () =>
    assert.equal(countShields(dropEndedShields(disturb(startDeletion()).advance(1000))), shields));

test('no other resource stops under a shielded one, and the next deletion has its shields again', () => {
  const dc = startDeletion().plan(['stop other b']).advance(1000);
  assert.deepEqual(dc.orders, []);
  assert.equal(countShields(dropEndedShields(dc)), 0);
  dc.plan(['stop db b']).advance(1000);
  assert.equal(dc.orders.length, 1);
  dc.record('stop db b').advance(60_000);
  assert.equal(countShields(dropEndedShields(requestDeletion(dc).advance(1000))), 1);
});

test('the DC withdraws the stop of a deletion after 30 s without its client, and the shields after the start', () => {
  const dc = startDeletion().advance(29_000);
  assert.partialDeepStrictEqual(listDeletionRequests(dc.cib), [REQUEST]);
  const { inputs, ...start } = parseAction('start disk b');
  dc.graphs.push({}, { synapses: [{ id: 0, priority: 0, actions: [start], inputs }] });
  assert.deepEqual(listDeletionRequests(dc.advance(3000).cib)[0].stopped, []);
  assert.equal(countShields(dc.cib), 1);
  assert.deepEqual(listDeletionRequests(dc.record('start disk b').advance(6000).cib), []);
});

test('the pause between failed fencings doubles only after its end, and a device that answers shortens it less each time', () => {
  const turn = createDcTurn();
  const fail = (when: Turn) => countFencingFailure(when, b, 'no-device').pause;
  assert.equal(fail(turn), 10_000);
  assert.equal(fail(advance(turn, 9000)), 10_000);
  assert.equal(fail(advance(turn, 10_000)), 20_000);
  const pauses = [1, 2, 3].map(() => {
    handleDeviceAnswer(turn, b);
    const [retryAt] = listFencingRetries(turn.state);
    fail(turn);
    return retryAt - NOW;
  });
  assert.deepEqual(pauses, [0, 10_000, 20_000]);
});

test('a failed fencing is repeated at the end of its pause, unless another attempt runs', () => {
  const isRepeated = (delayMs: number, fencingRequests = new Map()): boolean => {
    const turn = createDcTurn({ fencingRequests, transitionRequest: undefined });
    countFencingFailure(turn, b, 'no-device');
    const later = advance(turn, delayMs);
    retryDueFencings(later);
    return later.state.dcState?.transitionRequest !== undefined;
  };
  assert.equal(isRepeated(9999), false);
  assert.equal(isRepeated(10_000), true);
  assert.equal(isRepeated(10_000, new Map([[1, { target: b }]])), false);
});

test('each controller counts the failed fencings of the DC until a success, and not those of a person', () => {
  const member = startMember();
  const count = (client: string, ok: boolean) =>
    member
      .feed({ kind: 'fencing-ended', target: 'c', action: 'reboot', origin: 'b', client, ok })
      .state.fencingFailures.get('c')?.count;
  assert.equal(count(CONTROLLER_CLIENT, false), 1);
  assert.equal(count('stonith_admin', false), 1);
  assert.equal(count(CONTROLLER_CLIENT, true), undefined);
});

const NO_NOTES = readHealingNotes(undefined);
const fence = (resource: string, node: string) => ({ resource, node, operation: 'stop', time: 1 });
const listFenced = ({ cib }: LoneController) => readHealingNotes(cib).fenced.map(formatPlace);

/** A run of the scheduler has this step of `self-heal`. */
function heal(dc: LoneController, notes: object, clearings: readonly Clearing[] = []): LoneController {
  dc.advance(5000).holds = /^compute/;
  const { effect } = dc.plan([]).advance(300).state.dcState.computing;
  const result = {
    graph: { settings: {}, synapses: [] },
    problems: [],
    healing: { notes: { ...NO_NOTES, ...notes }, clearings },
  };
  return dc.clear().feed({ kind: 'transition-computed', effect, result }).release();
}

test('the DC writes each change of the failures that have caused a fencing, and nothing else', () => {
  const dc = startDc();
  for (const fenced of [[fence('db', 'b')], [fence('db', 'c')], []]) {
    assert.deepEqual(listFenced(heal(dc, { fenced })), fenced.map(formatPlace));
    assert.deepEqual(heal(dc, { fenced }).take(/^write/), []);
  }
});

test('the scheduler waits for the end of all fail counts that an attempt clears, and a kept one stays', () => {
  const counts = { 'fail-count-db#start_0': 'INFINITY' };
  const dc = startDc().setAttributes('b', counts).setAttributes('c', counts);
  heal(dc, {}, [
    { resource: 'db', node: 'b' },
    { resource: 'db', node: 'c', keepsCount: true },
  ]);
  assert.deepEqual(
    dc.take(/^attribute/).map(line => line.match(/ ([bc])\b/)?.[1]),
    ['b'],
  );
  assert.deepEqual(
    dc
      .plan([])
      .advance(300)
      .take(/^compute/),
    [],
  );
  assert.equal(
    dc
      .delete('//node_state[@uname="b"]//nvpair')
      .advance(300)
      .take(/^compute/).length,
    1,
  );
});

test('the input of self-heal names only the peers whose release lacks it', () => {
  const turn = createDcTurn();
  const env = { ...turn.env, protocolOf: (node: string) => (node === b ? 3 : 4) };
  assert.equal(attribute(markOutdatedPeers({ ...turn, env }, element('cib')), OUTDATED_PEERS), 'b');
});

test('a cleanup releases the brake only for its resource, node and operation', () => {
  const dc = heal(startDc({ resources: RESOURCES }), {
    fenced: [fence('db', 'b'), fence('db', 'c'), fence('web', 'b')],
  });
  dc.request({ operation: 'refresh', resource: 'db', node: 'b', failuresOnly: true });
  dc.request({ operation: 'refresh', resource: 'web', failuresOnly: true, failedOperation: 'start' });
  assert.deepEqual(listFenced(dc), ['db c', 'web b']);
});

test('a resource that has failed and stopped does not count as active during its next probe', () => {
  const member = startMember().run('start db', 1).run('stop db').advance(5000);
  const before = member.readHistory();
  assert.deepEqual(member.order('monitor db op_target_rc=7').advance(5000).readHistory(), before);
});
