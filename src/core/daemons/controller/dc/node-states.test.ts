import assert from 'node:assert/strict';
import { test } from 'node:test';
import { a, b, createDcTurn, NOW } from '../../../../../test/support/machines/dc-turn.ts';
import { instant } from '../../../base/time.ts';
import { updateState } from '../../../base/turn.ts';
import { nodeId } from '../../../model/names.ts';
import type { XmlElement } from '../../../xml/element.ts';
import { type AttributeValues, attribute, element } from '../../../xml/element.ts';
import type { ControllerState } from '../state.ts';
import type { DcState, Join } from './dc-state.ts';
import { handleFencingOutcome } from './fencing.ts';
import { deleteOutdatedNodeStates, writeNodeStates } from './node-states.ts';

const ONLINE = {
  in_ccm: 'true',
  crmd: 'online',
  join: 'member',
  expected: 'member',
};

const FENCED = { unrecordedFencings: new Map([[b, { incarnation: '0/1', isManual: false }]]) };

interface Situation {
  /** The `node_state` of `b`; `undefined` if there is none. */
  readonly nodeState?: AttributeValues | undefined;
  /** `left`: the node is no member. `no-daemon`: it is a member without `pacemakerd`. */
  readonly membership?: 'peer' | 'no-daemon' | 'restarting' | 'left';
  readonly phase?: Join['phase'];
  readonly dcState?: Partial<DcState>;
  readonly pairs?: readonly XmlElement[];
  readonly state?: Partial<ControllerState>;
}

/** Returns the fields that the DC writes for `b`, and the paths that it deletes. */
function writeState({
  nodeState,
  membership = 'peer',
  phase,
  dcState = {},
  state,
  pairs = [],
}: Situation): string[] {
  const joins = new Map(phase === undefined ? [] : [[b, { id: 1, phase }]]);
  const turn = createDcTurn({ joins, ...dcState });
  const content = [element('transient_attributes', { id: 2 }, pairs), element('lrm', { id: 2 })];
  const states =
    nodeState === undefined ? [] : [element('node_state', { id: 2, uname: 'b', ...nodeState }, content)];
  const members = new Map([[a, nodeId('1')]]);
  if (membership !== 'left') members.set(b, nodeId('2'));
  const peers = new Set(membership === 'peer' ? [a, b] : [a]);
  const graceEnds = new Map(membership === 'restarting' ? [[b, instant(NOW + 1)]] : []);
  updateState(turn, {
    cib: element('cib', {}, [element('configuration'), element('status', {}, states)]),
    view: { members, peers, graceEnds, quorate: true },
    ...state,
  });
  writeNodeStates(turn);
  return turn.effects.flatMap(effect => {
    if (effect.kind !== 'send-to-cib' || effect.body.kind !== 'cib-write') return [];
    const { xpath, input } = effect.body.body;
    if (xpath !== undefined) return [xpath.replace(/^.*\//, 'delete ')];
    const written = input?.children.find(state => attribute(state, 'uname') === 'b');
    if (written === undefined) return [];
    return [['in_ccm', 'crmd', 'join', 'expected'].map(name => attribute(written, name) ?? '-').join(' ')];
  });
}

test('one of two nodes that is lost while it returns is expected, because it has quorum, too', () => {
  const state = { configuredNodes: [{ name: a }, { name: b }] };
  const write = (join: string) =>
    writeState({ nodeState: { ...ONLINE, join, expected: 'down' }, membership: 'left', state })[0];
  assert.deepEqual([write('down'), write('member')], ['false offline down member', 'false offline down -']);
});

test('the node_state of a peer follows its join', () => {
  const phases = ['offered', 'accepted', 'confirmed', 'refused'] as const;
  assert.deepEqual(
    phases.map(phase => writeState({ phase }).join()),
    ['true online down -', 'true online down -', 'true online member member', 'true online banned -'],
  );
  assert.deepEqual(
    writeState({ phase: 'offered', nodeState: ONLINE }),
    [],
    'it stays a member while it joins again',
  );
  assert.deepEqual(writeState({ phase: 'confirmed', nodeState: ONLINE }), [], 'no change, no write');
});

test('a lost node that returns during its fencing stays lost', () => {
  const nodeState = { in_ccm: 'false', crmd: 'offline', join: 'down', expected: 'member' };
  const write = (action: string) =>
    writeState({
      phase: 'integrated',
      nodeState,
      dcState: { fencingRequests: new Map([[1, { target: b, action }]]) },
    });
  assert.deepEqual(write('reboot'), []);
  assert.deepEqual(write('on'), ['true online down -']);
});

test('a node that a transition shuts down is expected to be down', () => {
  const dcState = { shutdownOrders: new Map([[b, 'unsent' as const]]) };
  assert.deepEqual(writeState({ phase: 'confirmed', nodeState: ONLINE, dcState }), [
    'true online member down',
  ]);
});

test('a lost member stays expected, and its transient attributes are deleted', () => {
  assert.deepEqual(writeState({ membership: 'left', nodeState: ONLINE }), [
    'false offline down -',
    'delete transient_attributes',
  ]);
});

test('a lost node that has never joined has no node_state', () => {
  assert.deepEqual(writeState({ membership: 'left' }), []);
  const nodeState = { in_ccm: 'true', crmd: 'online', join: 'down' };
  assert.deepEqual(writeState({ membership: 'left', nodeState }), [
    "delete node_state[@id='2']",
    'delete transient_attributes',
  ]);
});

test('while its pacemakerd restarts, a node keeps its fields, unless it was shut down', () => {
  assert.deepEqual(writeState({ membership: 'restarting', nodeState: ONLINE }), []);
  assert.deepEqual(writeState({ membership: 'no-daemon', nodeState: ONLINE }), ['true offline down -']);
  assert.deepEqual(writeState({ membership: 'restarting', nodeState: { ...ONLINE, expected: 'down' } }), [
    'true offline down -',
    'delete transient_attributes',
  ]);
});

test('a fenced node counts as offline even while it is a member, and its history is deleted', () => {
  assert.deepEqual(writeState({ phase: 'confirmed', nodeState: ONLINE, state: FENCED }), [
    'false offline down down',
    'delete transient_attributes',
    'delete lrm',
  ]);
});

test('a stopped node counts as never seen when a partition without a majority regains quorum', () => {
  const isDeleted = ({ hadQuorum = 0, votes = 1, expected = 'down', origin = '' }): boolean => {
    const turn = createDcTurn();
    updateState(turn, {
      view: { ...turn.state.view, members: new Map([[a, nodeId('1')]]), peers: new Set([a]) },
      configuredNodes: [
        { name: a, votes },
        { name: b, votes: 1 },
      ],
    });
    const status = element('status', {}, [
      element('node_state', { id: 2, uname: 'b', expected, 'crm-debug-origin': origin }),
    ]);
    return deleteOutdatedNodeStates(turn, element('cib', { 'have-quorum': hadQuorum }, [status]));
  };
  assert.equal(isDeleted({}), true);
  assert.equal(isDeleted({ hadQuorum: 1 }), false);
  assert.equal(isDeleted({ votes: 2 }), false);
  assert.equal(isDeleted({ origin: 'manual_confirmation' }), false);
  assert.equal(isDeleted({ expected: 'member' }), false, 'a lost node keeps its history');
});

test('the loss of a peer from the saved status deletes the node_state of a stopped node, but not after its fencing by this DC', () => {
  const isDeleted = (action?: string): boolean => {
    const turn = createDcTurn({ fencingRequests: new Map([[1, { target: b, action, actionId: 1 }]]) });
    updateState(turn, {
      view: { ...turn.state.view, members: new Map([[a, nodeId('1')]]), peers: new Set([a]) },
      configuredNodes: [a, b, 'c'].map(name => ({ name, votes: 1 })),
    });
    if (action !== undefined)
      handleFencingOutcome(turn, { kind: 'fence-outcome', request: 1, target: b, ok: true });
    const status = element('status', {}, [
      element('node_state', { id: 2, uname: 'b', expected: 'down' }),
      element('node_state', { id: 3, uname: 'c', ...ONLINE, join: 'down' }),
    ]);
    return deleteOutdatedNodeStates(turn, element('cib', { 'have-quorum': 1 }, [status]));
  };
  assert.equal(isDeleted(), true);
  assert.equal(isDeleted('reboot'), false);
});

test('a fenced node that is a member again before the result of its fencing is expected to be down', () => {
  assert.equal(
    writeState({ nodeState: ONLINE, membership: 'no-daemon', state: FENCED })[0],
    'false offline down down',
  );
});

test('an overdue node is offline, and expected unless it is known to be down', () => {
  const state = { joinLimits: new Map([[b, 'overdue' as const]]) };
  const write = (expected: string | undefined, membership: Situation['membership'] = 'peer') =>
    writeState({ phase: 'accepted', nodeState: { ...ONLINE, expected }, membership, state })[0];
  assert.equal(write('member'), 'true offline down member');
  assert.equal(
    write('member', 'restarting'),
    'true offline down member',
    'the grace period does not protect it',
  );
  assert.equal(write(undefined), 'true offline down member');
  assert.equal(write('down'), 'false offline down -');
});

test('the attribute shutdown ends with the pacemakerd of the node', () => {
  const pairs = [element('instance_attributes', {}, [element('nvpair', { name: 'shutdown', value: 1 })])];
  assert.deepEqual(writeState({ phase: 'confirmed', nodeState: ONLINE, pairs }), []);
  assert.deepEqual(writeState({ membership: 'restarting', nodeState: ONLINE, pairs }), [
    "delete nvpair[@name='shutdown']",
  ]);
});

test('in_ccm is a time only until the first pacemakerd of a member has run', () => {
  const write = (in_ccm: string) =>
    writeState({ membership: 'no-daemon', nodeState: { in_ccm, crmd: 'online', expected: 'down' } })[0];
  assert.deepEqual(['false', '42', 'true'].map(write), [
    '100 offline down -',
    '42 offline down -',
    'true offline down -',
  ]);
});
