import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createDatabase } from '../../../test/support/clusters/paper-database.ts';
import type { HeldSlot } from '../../core/postgresql/logical-slots.ts';
import { planDrill } from './drill/drill.ts';
import { selectLosses } from './move-findings.ts';
import { decideMove, planProcedure } from './procedure.ts';
import { planRoll } from './roll/roll.ts';
import { createSlotRenewal } from './slot-renewal.ts';
import type { ProcedureRequest } from './stage.ts';

const SWITCHOVER = { kind: 'switchover', resource: 'shop', node: 'n2' } as const;
const DRAIN = { kind: 'drain', node: 'n1' } as const;

const createInput = (...slots: readonly HeldSlot[]) => createDatabase({ slots });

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

    assert.equal(decide([{ name: 'feed' }], accepting).kind, 'act');

    const [loss] = selectLosses(planProcedure(createInput({ name: 'feed' }), accepting).findings);
    assert.match(loss.message, /slot feed stays behind on n1/);
  });

  test(`a forced ${request.kind} gives up no slot`, () =>
    assert.equal(decide([{ name: 'feed' }], { ...request, isForced: true }).kind, 'stop'));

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

for (const fault of [
  { kind: 'fence', node: 'n1' },
  { kind: 'service', subject: 'db' },
] as const)
  test(`the drill "${fault.kind}" of a primary is refused for its slot`, () => {
    const context = { durations: {}, detectionMs: undefined, keepsQuorum: () => true };
    const plan = (...mayLose: string[]) =>
      planDrill(createInput({ name: 'feed' }), { ...fault, mayStop: [], mayLose }, context);

    const refused = plan();
    assert.ok('refusals' in refused);
    assert.match(refused.refusals.join(), /--may-lose feed/);
    assert.ok('plan' in plan('feed'));
  });

test('only a move of a database requests the monitor of its primary', () => {
  const input = createInput({ name: 'feed' });
  assert.equal(createSlotRenewal(input, ['web']), undefined);
  assert.equal(createSlotRenewal(input, ['shop'])?.kind, 'cib');
});
