import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openConnection } from '../../../../test/support/machines/connection-fixture.ts';
import { createAction, ExecutorBench } from '../../../../test/support/machines/executor-fixture.ts';
import { decodeRequest, encodeRequest } from '../../messages/remote-request-codec.ts';
import { EXECUTION, OCF } from '../../model/operation-status.ts';
import { listNode } from './listing.ts';

const exit = (status, more = {}) => ({ kind: 'exited', status, stdout: '', stderr: '', ...more });
const spawnFailure = reason => ({ kind: 'spawn-failed', reason, error: reason });
const ENDS = {
  missing: spawnFailure('not-installed'),
  denied: spawnFailure('denied'),
  'no-process': spawnFailure('failed'),
  'no-secrets': spawnFailure('no-secrets'),
  'no-interpreter': exit(127, { executedNothing: true }),
};
const SERVER = { parts: ['process 812 (nginx)'] };
const OPERATIONS = {
  probe: { operation: 'monitor' },
  monitor: { parameters: { CRM_meta_interval: '10000' } },
  'first-probe': { operation: 'monitor', isFirstProbe: true },
};

function replaceExecutor(old: ExecutorBench, how: string): ExecutorBench {
  const [bench, listing] = [new ExecutorBench(), listNode(old.state, [])];
  bench.feed({ kind: 'started', activeResources: listing.begun });
  if (how === 'upgrade') bench.request({ kind: 'take-over', listing: { ...listing, connections: [] } });
  return bench;
}

const endAgent = (bench: ExecutorBench, end) => bench.feed({ ...end, effect: bench.lastSpawn.effect });

/** `steps`: operations with their ends, such as `probe 7, cleanup, start missing`. */
function play(steps: string, options = {}): ExecutorBench {
  let bench = new ExecutorBench();
  bench.request({ kind: 'set-options', options: { web: options } });
  for (const [call, step] of steps.split(', ').entries()) {
    const [name, end] = step.split(' ');
    if (name === 'cleanup') bench.request({ kind: 'forget', resource: 'web' });
    else if (/crash|upgrade/.test(name)) bench = replaceExecutor(bench, name);
    else if (name !== 'then')
      bench.request({ kind: 'execute', action: createAction(call, name, OPERATIONS[name]) });
    if (end !== undefined) endAgent(bench, ENDS[end] ?? exit(Number(end)));
  }
  return bench;
}

function hasStopped({ state }: ExecutorBench): boolean {
  const { action, exitStatus } = state.unacknowledged.at(-1);
  assert.equal(action.operation, 'stop');
  return exitStatus === OCF.ok;
}

for (const steps of [
  ...Object.keys(ENDS).map(end => `probe 7, start ${end}, stop ${end}`),
  'probe 0, stop 0, start missing, stop missing',
  'probe 7, monitor 7, start missing, notify missing, stop missing',
  'probe 7, start missing, stop missing, start missing, stop missing',
  'probe 7, start denied, stop denied, probe denied, stop denied',
  'probe 7, upgrade, start missing, upgrade, stop missing',
])
  test(`the stop succeeds without a kill: ${steps}`, () => {
    const bench = play(steps, { killsService: true });
    assert.ok(hasStopped(bench));
    assert.equal(bench.state.activeResources.size, 0);
  });

for (const [reason, steps] of Object.entries({
  'no probe has run': 'start missing, stop missing',
  'the probe had no agent': 'probe missing, start missing, stop missing',
  'the probe has failed': 'probe 7, probe 1, start missing, stop missing',
  'a later probe has found the service': 'probe 7, start missing, probe 0, stop missing',
  'the agent has run for the start': 'probe 7, start 5, stop missing',
  'a command of the start was missing': 'probe 7, start 127, stop no-interpreter',
  'an earlier start has run': 'probe 7, start 1, start missing, stop missing',
  'the service has only crashed': 'probe 7, start 0, monitor 7, start missing, stop missing',
  'an earlier stop has failed': 'probe 7, stop 1, start missing, stop missing',
  'the agent has run for the stop': 'probe 7, start missing, stop 1',
  'a migration has arrived': 'probe 7, migrate_from missing, start missing, stop missing',
  'a failed migration may have arrived': 'probe 7, start missing, stop missing, stop missing',
  'a monitor of the stopped role has failed': 'probe 7, monitor denied, stop denied',
  'only a probe has executed nothing': 'probe 7, probe no-process, stop no-process',
  'the agent has worked since that start': 'probe 7, start denied, stop 0, probe denied, stop denied',
  'a cleanup has followed': 'probe 7, start denied, cleanup, probe denied, stop denied',
  'a cleanup has overtaken the probe': 'probe, cleanup, then 7, start missing, stop missing',
  'the connection host has had a cleanup': 'probe 7, start denied, first-probe denied, stop denied',
  'the executor has crashed': 'probe 7, crash, start missing, stop missing',
  'a start was interrupted': 'probe 7, start, crash, probe 7, start missing, stop missing',
  'the previous executor had no proof': 'probe 1, upgrade, start missing, stop missing',
}))
  test(`the stop fails if ${reason}`, () => assert.equal(hasStopped(play(steps)), false));

test('only a needless stop requires the secrets', () => {
  assert.equal(play('probe 7, start no-secrets, stop').lastSpawn.needsSecrets, true);
  assert.equal(play('probe 7, start 1, stop').lastSpawn.needsSecrets, undefined);
});

test('the stop fails if verify-stop finds a process', () => {
  const bench = play('probe 7, start no-interpreter, stop', { verifiesStop: true });
  endAgent(bench, { ...ENDS['no-interpreter'], ...SERVER });
  assert.equal(hasStopped(bench), false);
});

test('the repetition of a stop that has left a process needs the agent', () => {
  const bench = play('probe 7, start missing, stop', { verifiesStop: true });
  endAgent(bench, exit(0, SERVER));
  bench.advanceTo(100);
  endAgent(bench, ENDS.missing);
  assert.equal(hasStopped(bench), false);
});

test('the stop after a kill needs the agent', () => {
  const bench = play('probe 7, start missing, stop 1', { killsService: true });
  bench.feed({ kind: 'service-killed', effect: bench.lastSpawn.effect + 1, processes: [] });
  endAgent(bench, ENDS.missing);
  assert.equal(hasStopped(bench), false);
});

/** Returns the order as the daemon reads it. */
function runOnRemoteNode(bench, call: number, operation: string, outcome) {
  bench.orderService(call, operation);
  const request = bench.takeRequest('execute');
  bench.receive({ kind: 'reply', id: request.id, code: call, call });
  bench.receive({ kind: 'result', call, action: request.action, ...outcome });
  return decodeRequest(encodeRequest(request)).value.action;
}

const NOT_RUNNING = { status: EXECUTION.done, exitStatus: OCF.notRunning };

for (const [cause, status, exitStatus, isStopped] of [
  ['is missing', EXECUTION.notInstalled, OCF.notInstalled, true],
  ['is not executable', EXECUTION.error, OCF.insufficientPrivileges, true],
  ['reports a lack of privileges', EXECUTION.done, OCF.insufficientPrivileges, false],
  ['is killed', EXECUTION.error, OCF.unknownError, false],
])
  test(`with Pacemaker's remote daemon, the stop ${isStopped ? 'succeeds' : 'fails'} if the agent ${cause}`, () => {
    const bench = openConnection({ version: '1.1' });
    runOnRemoteNode(bench, 10, 'monitor', NOT_RUNNING);
    runOnRemoteNode(bench, 11, 'start', { status, exitStatus });
    runOnRemoteNode(bench, 12, 'stop', { status, exitStatus });
    assert.equal(hasStopped(bench), isStopped);
  });

test('the first probe after a cleanup is marked for the remote daemon', () => {
  const bench = openConnection({ version: '1.1', supportsOptions: true });
  runOnRemoteNode(bench, 10, 'monitor', NOT_RUNNING);
  assert.equal(runOnRemoteNode(bench, 11, 'monitor', NOT_RUNNING).isFirstProbe, undefined);
  bench.request({ kind: 'forget', node: 'far', resource: 'web' });
  assert.equal(runOnRemoteNode(bench, 12, 'monitor', NOT_RUNNING).isFirstProbe, true);
});
