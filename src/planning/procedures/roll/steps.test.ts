import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ProcedureSite } from '../../../../test/support/hosts/procedure-site.ts';
import { Draft } from '../../../core/crm-language/draft.ts';
import { applyAssumptions } from '../../../core/rehearsal/node-loss.ts';
import { lookAhead } from '../outlook.ts';
import { writeProgress } from './progress.ts';
import { decideRoll, giveRollBack } from './steps.ts';

const { cib: IDLE, now } = new ProcedureSite().readStatus();
const RUNNER = { node: 'a', pid: 7, start: 'x' };
const STANDBY = 'node 2: b attributes master-store=30 standby=on';
const ONLY_ON_B = `${STANDBY}\nlocation broken web -inf: a`;

/** It is the turn of b. `attempts`: `KIND [RESULT [NODE]]`. Returns the decision in words. */
function decide(
  { text = STANDBY, attempts = ['drain'], facts = {}, faults = {}, goal = {}, ...changes },
  choose = decideRoll,
): string {
  const draft = new Draft(IDLE);
  assert.deepEqual(draft.load(text, 'update'), []);
  const census = { web: [1, 0, 0], db: [2, 1, 2] };
  const progress = {
    format: 1,
    nodes: ['a', 'b'],
    standbyNodes: [],
    census,
    firstEvent: 0,
    position: 1,
    runner: RUNNER,
    ...changes,
  };
  const cib = writeProgress(
    applyAssumptions(lookAhead({ cib: IDLE, now }, draft.cib).status, faults),
    progress,
  );
  const past = attempts
    .map(words => words.split(' '))
    .map(([kind, result = 'ok', node = 'b']) => ({
      action: { kind, node },
      result: { kind: result, lines: [`${kind} ${result}`] },
    }));
  const options = {
    command: 'patch',
    reboots: true,
    mayStop: [],
    timeoutMs: 1000,
    watchMs: 0,
    members: ['a', 'b'],
    knownFailures: [],
  };
  const decision = choose(
    { input: { cib, now }, boot: 'old', ...facts },
    { ...options, first: { ...progress, runner: progress.runner ?? RUNNER }, ...goal },
    { attempts: past, waitedMs: new Map() },
  );
  const { kind, action, activity, lines } = decision;
  return kind === 'act'
    ? `${action.kind} ${action.node ?? decision.text ?? ''}`.trim()
    : `${kind}: ${activity ?? lines}`;
}

const [COMMAND, REBOOT] = [{ step: 'command' }, { step: 'reboot', boot: 'old' }];
const LOCAL = { ...REBOOT, runner: { ...RUNNER, node: 'b' } };

for (const [situation, setting, expected] of [
  ['another process has begun a roll meanwhile', { ...COMMAND, attempts: [] }, /^stop: another process/],
  [
    'another process is the runner',
    { ...COMMAND, goal: { first: { runner: { ...RUNNER, pid: 8 } } } },
    /^stop: another process/,
  ],
  [
    'the host does not answer before its drain',
    { step: 'drain', text: '', attempts: ['write'], facts: { boot: undefined } },
    /^stop: b does not answer/,
  ],
  ['a colleague has begun the standby before the drain', { step: 'drain', attempts: ['write'] }, /^write/],
  [
    'an earlier process has begun it',
    { step: 'drain', attempts: ['write'], goal: { saved: { nodes: ['a', 'b'], position: 1 } } },
    /^drain b/,
  ],
  ['the node is empty', COMMAND, /^command b/],
  ['a stopped roll finds its node in use', { ...COMMAND, text: '', attempts: ['write'] }, /^drain b/],
  [
    'a colleague has ended the standby',
    { ...COMMAND, text: '' },
    /^stop: another command has ended the standby/,
  ],
  [
    'that has happened during the handover',
    { ...REBOOT, text: '', attempts: ['write'], goal: { isHandover: true } },
    /^stop: another command/,
  ],
  [
    'the cluster is in maintenance',
    { ...REBOOT, text: `${STANDBY}\nproperty maintenance-mode=true` },
    /^stop: the cluster is in maintenance/,
  ],
  [
    'the node is in maintenance',
    { ...REBOOT, text: `${STANDBY} maintenance=on` },
    /^stop: b is in maintenance/,
  ],
  [
    'an unmanaged service runs on the node',
    { ...REBOOT, text: `${STANDBY}\nrsc_defaults is-managed=false` },
    /^stop: \S+ runs on b/,
  ],
  ['a service is down', { ...REBOOT, text: ONLY_ON_B }, /^stop: web is not running/],
  ['that service may stop', { ...REBOOT, text: ONLY_ON_B, goal: { mayStop: ['web'] } }, /^reboot b/],
  ['another node of the roll is offline', { ...REBOOT, nodes: ['a', 'b', 'c'] }, /^stop: c is offline/],
  [
    'an operation has failed',
    { ...REBOOT, faults: { failedResources: ['store@a'] } },
    /^stop: .*store.* failed/,
  ],
  ['the quorum device has gone', { ...REBOOT, facts: { keepsQuorum: false } }, /^stop: .*no quorum/],
  [
    'the reboot has closed the connection',
    { ...REBOOT, attempts: ['reboot unknown'] },
    /^wait: the boot of b/,
  ],
  ['the reboot is refused', { ...REBOOT, attempts: ['reboot failed'] }, /^stop: reboot failed/],
  [
    'a repeated reboot is refused',
    {
      ...REBOOT,
      attempts: ['reboot failed'],
      goal: { saved: { nodes: ['a', 'b'], boot: 'old', position: 1 } },
    },
    /^wait: the boot/,
  ],
  ['it must reboot its own host', LOCAL, /^hand-over a/],
  [
    'a successor may have started',
    { ...LOCAL, attempts: ['drain', 'hand-over unknown a'] },
    /^wait: a to take/,
  ],
  ['no successor has started', { ...LOCAL, attempts: ['drain', 'hand-over failed a'] }, /^reboot b/],
  ['the host has booted', { step: 'join' }, /^start b/],
  ['the node has joined', { step: 'join', attempts: ['start'] }, /^readmit b/],
  [
    'a colleague has begun a new standby',
    { step: 'join', attempts: ['start', 'readmit'] },
    /^wait: db \(1 of 2 healthy/,
  ],
])
  test(`the next step of a roll if ${situation}`, () => assert.match(decide(setting), expected));

for (const [situation, setting, expected] of [
  ['its command has failed', { ...COMMAND, attempts: ['command failed'] }, /^write end the standby of b/],
  [
    'its command may still run',
    { ...COMMAND, attempts: ['command unknown'] },
    /^done: web is not running.*stays in standby.*may still run on b/,
  ],
  ['its reboot is requested', { ...REBOOT, attempts: ['reboot'] }, /^done: .*stays in standby/],
  ['its reboot was refused', { ...REBOOT, attempts: ['reboot failed'] }, /^write end the standby/],
  [
    'an administrator has chosen the standby',
    { ...COMMAND, standbyNodes: ['b'] },
    /^done: .*stays in standby/,
  ],
  ['a colleague has begun it again', { step: 'join', attempts: ['readmit'] }, /^done: .*stays in standby/],
  [
    'another process continues the roll',
    { ...COMMAND, runner: { ...RUNNER, pid: 8 }, goal: { first: { runner: RUNNER } } },
    /^done: $/,
  ],
])
  test(`the standby of the only node for a service, after a stop: ${situation}`, () =>
    assert.match(decide({ text: ONLY_ON_B, runner: undefined, ...setting }, giveRollBack), expected));
