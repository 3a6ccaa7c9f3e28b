/** `src/sim/crash-loop.test.ts` has whole clusters. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatSet } from '../../../../test/support/clusters/stated-cluster.ts';
import { TEST_HOST } from '../../../../test/support/machines/host-properties.ts';
import { INTERNAL_ERROR } from '../../model/internal-errors.ts';
import { parseXml } from '../../xml/parse.ts';
import { initial } from './controller.ts';
import {
  addError,
  continueCrashLoop,
  deleteOldErrorAttribute,
  hideMissingDc,
  loadCrashLoop,
} from './crash-loop.ts';
import { renewCandidacy } from './dc-election.ts';

const { root: cib } = parseXml(`<cib><status><node_state id="1" uname="a"><transient_attributes id="1">
  ${formatSet('instance_attributes', 's', { [INTERNAL_ERROR]: 'bug' })}</transient_attributes></node_state></status></cib>`);

/** The start of `pacemakerd` after three errors at the time 0, under this DC. */
function startAt(now, dc) {
  const state = { ...initial, cib, cibAgreed: true };
  const [error] = addError([], { ...state, dc }, { time: 0, text: 'bug' }).children;
  const turn = { state, effects: [], env: { now, node: { id: '1', name: 'a' }, host: TEST_HOST } };
  loadCrashLoop(turn, [addError([error, error], { ...state, dc }, { time: 0, text: 'bug' })]);
  return turn;
}

test('errors that are five minutes old do not count, and their attribute is deleted', () => {
  const turn = startAt(300_000);
  assert.equal(turn.state.crashLoop, undefined);
  assert.equal(hideMissingDc(turn.state, cib, '1'), cib);
  deleteOldErrorAttribute(turn);
  assert.match(JSON.stringify(turn.effects), new RegExp(`delete.*${INTERNAL_ERROR}`));
});

for (const [refusal, dc, until] of [
  ['be the DC', undefined, 300_000],
  ['join', 'b', 400_000],
])
  test(`a node that starts 100 s after its errors declines to ${refusal} until ${until / 1000} s`, () => {
    const turn = startAt(100_000, dc);
    assert.equal(turn.state.crashLoop.until, until);
    assert.match(turn.effects.pop().text, new RegExp(`declines to ${refusal}: bug`));
    continueCrashLoop(turn);
    assert.deepEqual(turn.effects, [], 'an alert needs the executor');
    turn.env.now = until;
    assert.ok(continueCrashLoop(turn));
    assert.match(turn.effects[0].text, /the internal errors are old/);
  });

test('a node that stops declining while it waits for the offer of a DC starts no election', () => {
  const turn = startAt(300_000);
  const state = { ...turn.state, dcDeadline: 320_000 };
  renewCandidacy(Object.assign(turn, { state }));
  assert.equal(turn.state, state);
});
