import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startWithDc } from '../../../test/support/clusters/paper-cluster.ts';
import { instant } from '../../core/base/time.ts';
import { CibDraft } from '../../core/injection/cib-draft.ts';
import { formatHeldSlots, type HeldSlot } from '../../core/postgresql/logical-slots.ts';
import { createSlotRenewal } from './logical-slots.ts';
import { decideMove, planProcedure } from './procedure.ts';
import { planRoll } from './roll.ts';
import type { ProcedureRequest } from './stage.ts';

const now = instant(Date.UTC(2026, 0, 1));
const SWITCHOVER = { kind: 'switchover', resource: 'shop', node: 'n2' } as const;
const DRAIN = { kind: 'drain', node: 'n1' } as const;

/** n1 is the primary, and n2 its successor. */
function createInput(...slots: readonly HeldSlot[]) {
  const text = `node 1: n1 attributes master-db=1000
node 2: n2 attributes master-db=100
node 3: n3 attributes master-db=10
property stonith-enabled=false
primitive db ocf:pacemaker:PostgreSQL op monitor role=Promoted interval=2s
clone shop db meta promotable=true
`;
  const draft = new CibDraft(startWithDc(text, now));
  draft.setTransientAttribute('n1', 'db-wal-slots', formatHeldSlots(slots) ?? '');
  return { cib: draft.toCib(), now };
}

function decide(slots: readonly HeldSlot[], request: ProcedureRequest, waitedMs = 0) {
  const past = { attempts: [], waitedMs: new Map([['the copies of the logical slots', waitedMs]]) };
  return decideMove(createInput(...slots), { request, timeoutMs: 1000, past });
}

for (const request of [SWITCHOVER, DRAIN]) {
  test(`a ${request.kind} refuses at once for a slot that PostgreSQL does not synchronize`, () => {
    const decision = decide([{ name: 'feed' }, { name: 'orders', copies: [] }], request);
    assert.ok(decision.kind === 'stop');
    assert.match(decision.lines[0], /slot feed of shop would stay behind on n1.*--may-lose feed/);
    assert.match(planProcedure(createInput({ name: 'feed' }), request).refusals.join(), /--may-lose feed/);
  });

  test(`a ${request.kind} leaves only the slots behind that its request names`, () => {
    const accepting = { ...request, mayLose: ['feed'] };
    assert.equal(decide([{ name: 'feed' }, { name: 'audit' }], accepting).kind, 'stop');

    const decision = decide([{ name: 'feed' }], accepting);
    assert.ok(decision.kind === 'act');
    assert.match(decision.action.text ?? '', /slot feed of shop stays behind on n1/);
  });

  test(`a ${request.kind} waits a minute for the copy of a slot on its target`, () => {
    const elsewhere = [{ name: 'orders', copies: ['n3'] }];
    assert.equal(decide(elsewhere, request, 59_000).kind, 'wait');
    assert.equal(decide(elsewhere, request, 60_000).kind, 'stop');
    assert.equal(decide([{ name: 'orders', copies: ['n2', 'n3'] }], request).kind, 'act');
  });
}

test('the drain of a standby needs no slot', () =>
  assert.equal(decide([{ name: 'feed' }], { kind: 'drain', node: 'n3' }).kind, 'act'));

test('the plan of a roll refuses for the slots of its last host', () => {
  const drains = ['n3', 'n2', 'n1'].map(node => ({ kind: 'drain', node }) as const);
  const { refusals } = planRoll(createInput({ name: 'feed' }), drains, { standbyNodes: [], durations: {} });
  assert.match(refusals.join(), /--may-lose feed/);
});

test('only a move of a database requests the monitor of its primary', () => {
  const input = createInput({ name: 'feed' });
  assert.equal(createSlotRenewal(input, ['web']), undefined);
  assert.equal(createSlotRenewal(input, ['shop'])?.kind, 'cib');
});
