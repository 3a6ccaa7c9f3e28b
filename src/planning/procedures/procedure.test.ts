import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DRAIN, IDLE, now, ONLY_ON_B, run, WEB } from '../../../test/support/clusters/decision-fixture.ts';
import { load } from '../../../test/support/clusters/paper-cluster.ts';
import { CibDraft } from '../../core/injection/cib-draft.ts';
import { schedule } from '../../core/scheduler/schedule.ts';
import { beginProcedure } from './procedure.ts';
import { listObstacles } from './roll/roll.ts';
import { beginSwitchover } from './switchover.ts';

const SWITCHOVER = { kind: 'switchover', resource: 'web', node: 'a' } as const;

for (const [request, text, refusal] of [
  [SWITCHOVER, `${WEB} meta is-managed=false`, 'the cluster does not manage web now'],
  [SWITCHOVER, 'location avoid web -1: a', 'web cannot run on a'],
  [
    SWITCHOVER,
    'primitive mail Dummy meta critical=false; location only mail rule -inf: #uname ne b; colocation near inf: mail web',
    'a move to a would stop mail',
  ],
  [{ ...SWITCHOVER, resource: 'db', node: 'c' }, '', 'the replica of db on c is not ready'],
  [{ ...DRAIN, mayStop: ['wbe'] }, '', 'there is no service wbe'],
  [{ ...DRAIN, mayStop: ['db'] }, ONLY_ON_B, 'without b, web cannot run anywhere'],
  [{ ...DRAIN, mayStop: ['web'] }, ONLY_ON_B, 'no refusal'],
  [DRAIN, `${WEB} meta is-managed=false`, 'the cluster cannot stop web on b'],
] as const)
  test(`a ${request.kind}: ${refusal}`, () => {
    const input = { cib: run(load(IDLE, text)), now };
    const begun = beginProcedure(input, schedule(input), request);
    assert.match('refusals' in begun ? begun.refusals.join() : 'no refusal', new RegExp(`^${refusal}`));
  });

test('no service is moved to a node that shuts down, and no roll begins while a node joins', () => {
  const draft = new CibDraft(IDLE);
  draft.setTransientAttribute('a', 'shutdown', '1');
  draft.setNodeState('c', { join: 'pending' });
  const input = { cib: draft.toCib(), now };
  assert.deepEqual(beginSwitchover(input, schedule(input), SWITCHOVER), { refusals: ['a is offline'] });
  assert.equal(listObstacles(schedule(input).status, ['b', 'c'])[0], 'c is offline');
});
