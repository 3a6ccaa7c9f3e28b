import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  describe,
  FENCED,
  IDLE,
  lose,
  NODE_B,
  now,
  recall,
  run,
} from '../../../../test/support/clusters/decision-fixture.ts';
import { load } from '../../../../test/support/clusters/paper-cluster.ts';
import { writeProgress } from './progress.ts';
import { decideRoll, giveRollBack } from './steps.ts';

const DRAINED = run(load(IDLE, `${NODE_B} standby=on`));
const RUNNER = { node: 'a', pid: 7, start: 'x' };

/** It is the turn of b. */
function continueRoll(
  { cib = DRAINED, attempts = ['drain'], facts = {}, goal = {}, ...changes },
  decide = decideRoll,
) {
  const progress = {
    format: 1,
    nodes: ['a', 'b'],
    standbyNodes: [],
    census: {},
    firstEvent: 0,
    position: 1,
    runner: RUNNER,
    ...changes,
  };
  const options = {
    first: progress,
    command: 'patch',
    reboots: true,
    mayStop: [],
    members: ['a', 'b'],
    knownFailures: [],
  };
  return decide(
    { input: { cib: writeProgress(cib, progress), now }, boot: 'old', ...facts },
    { ...options, ...goal },
    recall(attempts),
  );
}

for (const [title, situation, expected] of [
  [
    'drains no node while a replica is missing',
    { step: 'drain', cib: IDLE, attempts: ['write'], census: { db: [4, 1, 2] } },
    /^wait: .*db/,
  ],
  ['does not run its command twice', { step: 'command', attempts: ['drain', 'command'] }, /^write$/],
  [
    'waits for a host that may be booting',
    { step: 'reboot', boot: 'old', facts: { boot: undefined } },
    /^wait: the boot of b/,
  ],
  ['does not start a node that is not fenced yet', { step: 'join', cib: lose('b') }, /^stop: b is lost/],
  [
    'does not continue before its node has joined',
    { step: 'join', cib: FENCED.cib, attempts: ['start'] },
    /^wait: the join of b/,
  ],
  ['without a command runs none', { step: 'command', goal: { command: undefined } }, /^write$/],
  [
    'ends after the request to reboot its own host',
    { step: 'reboot', boot: 'old', runner: { ...RUNNER, node: 'b' }, attempts: ['drain', 'reboot'] },
    /^done: No other host/,
  ],
  ['ends its own standby', { step: 'join', attempts: ['start'] }, /^readmit$/],
  ["keeps an administrator's standby", { step: 'join', attempts: ['start'], standbyNodes: ['b'] }, /^write$/],
] as const)
  test(`a roll ${title}`, () => assert.match(describe(continueRoll(situation)), expected));

test('a roll that stops keeps the record of a reboot that an earlier process has requested for this node', () => {
  const keepsBoot = (goal: object): boolean => {
    const { request } = continueRoll({ step: 'reboot', boot: 'old', goal }, giveRollBack).action;
    return !/"delete"[^}]*boot/.test(JSON.stringify(request));
  };
  const saved = { nodes: ['a', 'b'], boot: 'old', position: 1 };
  assert.equal(keepsBoot({ saved }), true);
  assert.equal(keepsBoot({ saved, isHandover: true }), false);
  assert.equal(keepsBoot({ saved: { ...saved, position: 0 } }), false);
});
