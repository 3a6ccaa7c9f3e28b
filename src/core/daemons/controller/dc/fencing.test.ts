import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TEST_HOST } from '../../../../../test/support/machines/host-properties.ts';
import { Random } from '../../../base/random.ts';
import { instant } from '../../../base/time.ts';
import { updateState } from '../../../base/turn.ts';
import { nodeId, nodeName } from '../../../model/names.ts';
import {
  type ActiveTransition,
  beginTransition,
  getActionPhase,
  selectActions,
} from '../../../transition/active-transition.ts';
import type { GraphAction } from '../../../transition/graph.ts';
import { element } from '../../../xml/element.ts';
import { handleMembership } from '../membership.ts';
import { INITIAL_STATE } from '../state.ts';
import { type Turn, updateDcState } from '../turn.ts';
import { createDcState, type DcState } from './dc-state.ts';
import {
  dropSettledFencings,
  enforceFencingTimeouts,
  handleFencingEvent,
  handleFencingOutcome,
  requestFencing,
} from './fencing.ts';
import { handleCibChanges } from './results.ts';

const [a, b] = [nodeName('a'), nodeName('b')];

const fence: GraphAction = {
  kind: 'crm_event',
  id: 1,
  operation: 'stonith',
  operationKey: 'stonith-b-reboot',
  node: { name: 'b', uuid: '2' },
  attributes: [['CRM_meta_stonith_action', 'reboot']],
};

function createCib({ incarnation = '7/1', expected = 'member' } = {}) {
  const nodeState = element('node_state', { id: 2, uname: 'b', expected, incarnation });
  return element('cib', {}, [element('status', {}, [nodeState])]);
}

const fencingEnded = {
  ...{
    kind: 'fencing-ended',
    id: 'x',
    target: b,
    action: 'off',
    ok: true,
    origin: a,
    client: 'stonith_admin',
  },
  ...{ completedAt: instant(1000), targetIncarnation: '7/1', isManual: false },
} as const;

const listFenced = ({ state }: Turn): string[] => [...state.unrecordedFencings.keys()];

/** The DC `a` during the fencing of `b`. */
function fencingTurn({ isTargetMember }: { readonly isTargetMember: boolean }): Turn {
  const now = instant(1000);
  const members = new Map([[a, nodeId('1')]]);
  if (isTargetMember) members.set(b, nodeId('2'));
  const view = { members, peers: new Set(members.keys()), graceEnds: new Map(), quorate: true };
  const turn: Turn = {
    state: {
      ...INITIAL_STATE,
      view,
      dc: a,
      cib: createCib(),
      cibAgreed: true,
      dcState: { ...createDcState('run', now), activeTransition: fencingTransition(1) },
    },
    effects: [],
    env: { now, node: { id: nodeId('1'), name: a }, random: new Random(1), host: TEST_HOST },
    messagesToSelf: [],
  };
  requestFencing(turn, fence);
  return turn;
}

/** A transition whose only action, the fencing, is running. */
function fencingTransition(id: number, timeout = '60s'): ActiveTransition {
  const synapses = [{ id: 0, priority: 0, actions: [fence], inputs: [] }];
  const graph = { id, settings: { 'fencing-timeout': timeout }, synapses };
  return selectActions(beginTransition(graph), { batch: 0, hasRoom: () => true }).activeTransition;
}

const dcStateOf = (turn: Turn): DcState => {
  assert.ok(turn.state.dcState !== undefined);
  return turn.state.dcState;
};

const fencingPhase = (turn: Turn): string => {
  const { activeTransition } = dcStateOf(turn);
  return activeTransition === undefined ? 'none' : getActionPhase(activeTransition, fence.id);
};

const success = { kind: 'fence-outcome', request: 1, target: b, ok: true } as const;
const failure = {
  kind: 'fence-outcome',
  request: 1,
  target: b,
  ok: false,
  refusal: 'failed',
  message: 'no',
} as const;

test('a lost node counts as fenced only after the success of the fencer', () => {
  const turn = fencingTurn({ isTargetMember: false });
  handleFencingEvent(turn, { ...fencingEnded, ok: false });
  handleFencingEvent(turn, { ...fencingEnded, action: 'on' });
  assert.deepEqual([fencingPhase(turn), listFenced(turn)], ['running', []]);
  handleFencingEvent(turn, fencingEnded);
  handleFencingOutcome(turn, success);
  assert.deepEqual([fencingPhase(turn), listFenced(turn)], ['confirmed', ['b']]);
});

test('deleted history aborts a transition, except that of a node which the transition has fenced', () => {
  const deletions = (node: string) =>
    [
      { kind: 'history-deleted', node, resource: 'r' },
      { kind: 'attributes', node },
    ] as const;
  const turnWithoutRequest = (isTargetMember: boolean): Turn => {
    const turn = fencingTurn({ isTargetMember });
    updateDcState(turn, { transitionRequest: undefined });
    return turn;
  };
  const afterFencing = turnWithoutRequest(false);
  handleFencingOutcome(afterFencing, success);
  handleCibChanges(afterFencing, deletions('b'));
  assert.equal(dcStateOf(afterFencing).transitionRequest, undefined);
  for (const deletion of deletions('a')) {
    const turn = turnWithoutRequest(false);
    handleCibChanges(turn, [deletion]);
    assert.notEqual(dcStateOf(turn).transitionRequest, undefined);
  }
  const afterRejoin = turnWithoutRequest(true);
  handleCibChanges(afterRejoin, deletions('b'));
  assert.notEqual(dcStateOf(afterRejoin).transitionRequest, undefined);
});

test('a result does not count after another incarnation has joined, and ends the transition', () => {
  const joins = new Map([[b, { id: 2, phase: 'confirmed' as const, incarnation: '8/1' }]]);
  for (const rejoin of [
    (turn: Turn) => updateDcState(turn, { joins }),
    (turn: Turn) => updateState(turn, { cib: createCib({ incarnation: '8/1' }) }),
  ]) {
    const turn = fencingTurn({ isTargetMember: false });
    rejoin(turn);
    handleFencingEvent(turn, fencingEnded);
    assert.deepEqual([listFenced(turn), dcStateOf(turn).activeTransition?.completion], [[], 'restart']);
  }
});

test('every node keeps a result until the CIB shows it, or the target has joined again', () => {
  const members = [a, b].map(name => ({ id: nodeId(name === a ? '1' : '2'), name }));
  const keeps = (change: (turn: Turn) => void): boolean => {
    const turn = fencingTurn({ isTargetMember: false });
    updateState(turn, { dcState: undefined, dc: undefined });
    handleFencingEvent(turn, fencingEnded);
    change(turn);
    dropSettledFencings(turn);
    return listFenced(turn).length > 0;
  };
  assert.equal(
    keeps(() => {}),
    true,
  );
  assert.equal(
    keeps(turn => updateState(turn, { cib: createCib({ expected: 'down' }) })),
    false,
  );
  assert.equal(
    keeps(turn => updateState(turn, { cib: createCib({ incarnation: '8/1' }) })),
    false,
  );
  const membership = {
    kind: 'membership',
    members,
    peers: [a, b],
    quorate: true,
    configuredNodes: [],
  } as const;
  assert.equal(
    keeps(turn => handleMembership(turn, membership)),
    false,
  );
});

test('failed fencing is retried up to fencing-max-attempts; then the DC pauses', () => {
  const turn = fencingTurn({ isTargetMember: false });
  handleFencingOutcome(turn, failure);
  assert.equal(fencingPhase(turn), 'failed');
  assert.equal(dcStateOf(turn).activeTransition?.completion, 'restart');
  for (let attempt = 2; attempt <= 10; attempt += 1) {
    const request = turn.state.nextRequest;
    updateDcState(turn, { activeTransition: fencingTransition(attempt) });
    requestFencing(turn, fence);
    handleFencingOutcome(turn, { ...failure, request });
    assert.equal(
      dcStateOf(turn).activeTransition?.completion,
      attempt < 10 ? 'restart' : 'wait',
      `attempt ${attempt}`,
    );
  }
});

test('a fencing without an answer of the fencer fails when its time is over', () => {
  const turn = fencingTurn({ isTargetMember: false });
  enforceFencingTimeouts(turn);
  assert.equal(fencingPhase(turn), 'running');
  const { deadline } = [...dcStateOf(turn).fencingRequests.values()][0] ?? assert.fail();
  const lateTurn = { ...turn, env: { ...turn.env, now: deadline } };
  enforceFencingTimeouts(lateTurn);
  assert.equal(fencingPhase(lateTurn), 'failed');
});

test('without a fence device the DC pauses after the first attempt', () => {
  const turn = fencingTurn({ isTargetMember: false });
  handleFencingOutcome(turn, { ...failure, refusal: 'no-device' });
  assert.equal(dcStateOf(turn).activeTransition?.completion, 'wait');
});

test('a fencing by an administrator causes a transition', () => {
  const turn = fencingTurn({ isTargetMember: true });
  updateDcState(turn, { fencingRequests: new Map(), transitionRequest: undefined });
  handleFencingEvent(turn, fencingEnded);
  assert.deepEqual([listFenced(turn), dcStateOf(turn).transitionRequest], [['b'], 'b was fenced']);
});

test('a node that receives the report of its own fencing reacts as fencing-reaction says', () => {
  for (const [fencingReaction, reaction] of [
    ['panic', 'panic'],
    ['stop', 'exit'],
  ] as const) {
    const turn = fencingTurn({ isTargetMember: true });
    updateState(turn, { options: { ...turn.state.options, fencingReaction } });
    handleFencingEvent(turn, { ...fencingEnded, target: a, origin: b, targetIncarnation: 'earlier-boot/1' });
    assert.ok(!turn.effects.some(({ kind }) => kind === reaction), 'the report is for the previous boot');
    handleFencingEvent(turn, { ...fencingEnded, target: a, origin: b, targetIncarnation: 'boot/0' });
    assert.ok(turn.effects.some(({ kind }) => kind === reaction));
  }
});

test('the fencer gets fencing-timeout in any unit', () => {
  const turn = fencingTurn({ isTargetMember: false });
  updateDcState(turn, { activeTransition: fencingTransition(2, '5min') });
  requestFencing(turn, fence);
  const order = turn.effects.findLast(effect => effect.kind === 'send-to-fencer')?.body;
  assert.equal(order?.kind === 'fence' && order.timeout, 300_000);
});
