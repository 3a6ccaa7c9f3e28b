import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inject } from '../../../test/support/clusters/paper-cluster.ts';
import {
  failStop,
  healAfter,
  NEEDS,
  now,
  PAUSE_MS,
  step,
  TRYING,
} from '../../../test/support/clusters/paper-healing.ts';
import { CibDraft } from '../injection/cib-draft.ts';
import { listExecutedActions } from './services.ts';

/** These nodes shut down while the failed stop of an attempt gets `a` fenced. */
function fenceBeside(nodes) {
  const draft = new CibDraft(NEEDS['a lost ticket'](failStop(TRYING, 'a')));
  for (const node of nodes) draft.setTransientAttribute(node, 'shutdown', '1');
  return inject(step(draft.toCib(), PAUSE_MS), { nodesDown: ['a'] }, now);
}

const countShutdowns = (cib, delayMs = 0) =>
  listExecutedActions(healAfter(cib, PAUSE_MS + delayMs).plan).filter(
    ({ operation }) => operation === 'do_shutdown',
  ).length;

test('the last nodes shut down when the fenced one is back, or after five minutes', () => {
  const held = fenceBeside(['b', 'c']);
  assert.equal(countShutdowns(held), 0);
  assert.ok(healAfter(held, PAUSE_MS + 299_999).deadline <= now + PAUSE_MS + 300_000);
  assert.equal(countShutdowns(held, 300_000), 2);
  assert.equal(countShutdowns(inject(held, { nodesUp: ['a'] }, now)), 2);
});

test('no shutdown waits if another node stays, or the whole cluster stops', () => {
  assert.equal(countShutdowns(fenceBeside(['b'])), 1);
  assert.equal(countShutdowns(fenceBeside(['a', 'b', 'c'])), 2);
});
