import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAction, ExecutorBench } from '../../../../test/support/machines/executor-fixture.ts';
import { instant, milliseconds } from '../../base/time.ts';
import type { ExecutorAction, ExecutorRequest } from '../../messages/executor.ts';
import * as executor from './executor.ts';

const every = (interval: number) => ({ interval: milliseconds(interval) });
const execute = (action: ExecutorAction): ExecutorRequest => ({ kind: 'execute', action: action });

test('actions of one resource run one after another, those of different resources in parallel', () => {
  const bench = new ExecutorBench();
  bench.request(execute(createAction(1, 'start')));
  bench.request(execute(createAction(2, 'promote')));
  bench.request(execute(createAction(3, 'start', { resource: 'db' })));
  assert.deepEqual(bench.takeLog(), ['spawn 1 web start', 'spawn 2 db start']);
  bench.exit(1, 0);
  assert.deepEqual(bench.takeLog(), ['result 1 start 0/0', 'spawn 3 web promote']);
});

test('an action that is requested twice runs once', () => {
  const bench = new ExecutorBench();
  bench.request(execute(createAction(1, 'start')));
  bench.request(execute(createAction(1, 'start')));
  bench.exit(1, 0);
  assert.deepEqual(bench.takeLog(), ['spawn 1 web start', 'result 1 start 0/0']);
});

test('a recurring operation is reported after its first run and when its outcome changes', () => {
  const bench = new ExecutorBench();
  bench.request(execute(createAction(1, 'monitor', every(1000))));
  bench.advanceTo(300);
  bench.exit(1, 0);
  bench.advanceTo(1299);
  assert.deepEqual(bench.takeLog(), ['spawn 1 web monitor', 'result 1 monitor 0/0']);
  bench.advanceTo(1300);
  bench.exit(2, 0);
  bench.advanceTo(2300);
  bench.exit(3, 7, 'ocf-exit-reason:gone\n');
  assert.deepEqual(bench.takeLog(), [
    'spawn 2 web monitor',
    'spawn 3 web monitor',
    'result 1 monitor 0/7 gone',
  ]);
});

test('a recurring operation that is requested again runs at once and is reported again', () => {
  const bench = new ExecutorBench();
  bench.request(execute(createAction(1, 'monitor', every(1000))));
  bench.exit(1, 0);
  bench.request(execute(createAction(9, 'monitor', every(1000))));
  bench.exit(2, 0);
  bench.advanceTo(1000);
  assert.deepEqual(bench.takeLog(), [
    'spawn 1 web monitor',
    'result 1 monitor 0/0',
    'spawn 2 web monitor',
    'result 9 monitor 0/0',
    'spawn 3 web monitor',
  ]);
});

test('a stop cancels recurring operations and waits for the running one', () => {
  const bench = new ExecutorBench();
  bench.request(execute(createAction(1, 'monitor', every(1000))));
  bench.request(execute(createAction(2, 'stop')));
  assert.deepEqual(bench.takeLog(), ['spawn 1 web monitor', 'TERM 1']);
  bench.exit(1, 0);
  bench.exit(2, 0);
  bench.advanceTo(10_000);
  assert.deepEqual(bench.takeLog(), ['spawn 2 web stop', 'result 2 stop 0/0']);
});

test('a recurring operation with a start delay runs first after this delay', () => {
  const bench = new ExecutorBench();
  bench.request(execute(createAction(1, 'monitor', { ...every(1000), startDelay: milliseconds(5000) })));
  bench.advanceTo(4999);
  assert.deepEqual(bench.takeLog(), []);
  bench.advanceTo(5000);
  assert.deepEqual(bench.takeLog(), ['spawn 1 web monitor']);
});

test('an agent that exceeds its timeout gets TERM, then KILL; then the next action starts', () => {
  const bench = new ExecutorBench();
  bench.request(execute(createAction(1, 'start')));
  bench.request(execute(createAction(2, 'stop')));
  bench.advanceTo(23_999);
  assert.deepEqual(bench.takeLog(), ['spawn 1 web start', 'TERM 1', 'KILL 1']);
  bench.advanceTo(24_000);
  assert.deepEqual(bench.takeLog(), [
    'log err',
    'result 1 start 2/1 Agent did not complete within 20s',
    'spawn 2 web stop',
  ]);
});

test('an agent that succeeds after TERM is still reported as timed out', () => {
  const bench = new ExecutorBench();
  bench.request(execute(createAction(1, 'start')));
  bench.advanceTo(20_000);
  bench.exit(1, 0);
  assert.deepEqual(bench.takeLog(), [
    'spawn 1 web start',
    'TERM 1',
    'result 1 start 2/1 Agent did not complete within 20s',
  ]);
});

test('cancelling a recurring operation gives one result, and an error if there is none', () => {
  const bench = new ExecutorBench();
  const cancel = { kind: 'cancel', resource: 'web', operation: 'monitor', ...every(1000) } as const;
  bench.request(execute(createAction(1, 'monitor', every(1000))));
  bench.exit(1, 0);
  bench.takeLog();
  bench.request(cancel);
  bench.request(cancel);
  bench.advanceTo(10_000);
  assert.deepEqual(bench.takeLog(), ['result 1 monitor 1/193', 'nothing-to-cancel']);
});

test('results are kept until pacemakerd acknowledges them', () => {
  const bench = new ExecutorBench();
  bench.request(execute(createAction(1, 'start')));
  bench.feed({ kind: 'disconnected' });
  bench.exit(1, 0);
  bench.feed({ kind: 'connected' });
  assert.deepEqual(bench.takeLog(), ['spawn 1 web start']);
  const listed = () => {
    const [, effects] = executor.step(
      bench.state,
      { kind: 'request', request: { kind: 'list' } },
      env(bench),
    );
    const [effect] = effects;
    assert.ok(effect?.kind === 'reply' && effect.reply.kind === 'listed');
    return effect.reply;
  };
  assert.deepEqual(
    listed().unacknowledged.map(({ result }) => result),
    [1],
  );
  bench.request({ kind: 'acknowledge', result: 1 });
  assert.deepEqual(listed().unacknowledged, []);
});

test('the last result of a recurring operation is listed after its acknowledgement, too', () => {
  const bench = new ExecutorBench();
  bench.request(execute(createAction(1, 'monitor', every(1000))));
  bench.exit(1, 7);
  bench.request({ kind: 'acknowledge', result: 1 });
  const [, [effect]] = executor.step(bench.state, { kind: 'request', request: { kind: 'list' } }, env(bench));
  assert.ok(effect?.kind === 'reply' && effect.reply.kind === 'listed');
  assert.deepEqual(
    effect.reply.unacknowledged.map(({ result, exitStatus }) => [result, exitStatus]),
    [[1, 7]],
  );
});

const env = (bench: ExecutorBench) => ({ now: instant(bench.now) });

test('the list contains running, waiting and recurring actions', () => {
  const bench = new ExecutorBench();
  bench.request(execute(createAction(1, 'start')));
  bench.request(execute(createAction(2, 'promote')));
  bench.request(execute(createAction(3, 'monitor', every(1000))));
  const [, [effect]] = executor.step(bench.state, { kind: 'request', request: { kind: 'list' } }, env(bench));
  assert.ok(effect?.kind === 'reply' && effect.reply.kind === 'listed');
  assert.deepEqual(
    [effect.reply.running, effect.reply.recurring].map(all => all.map(({ call }) => call)),
    [[1, 2], [3]],
  );
});

test('exit statuses of init scripts are converted to those of OCF', () => {
  const bench = new ExecutorBench();
  const lsb = { agent: { standard: 'lsb', type: 'cron' } };
  for (const [call, [status, expected]] of [
    [0, '0/0'],
    [1, '0/7'],
    [3, '0/7'],
    [4, '0/1'],
    [150, '0/5'],
    [151, '0/4'],
  ].entries()) {
    bench.request(execute(createAction(call, 'monitor', lsb)));
    bench.exit(bench.state.nextEffect - 1, Number(status));
    assert.deepEqual(bench.takeLog().slice(1), [`result ${call} monitor ${expected}`]);
  }
  bench.request(execute(createAction(100, 'start', lsb)));
  bench.exit(bench.state.nextEffect - 1, 99);
  assert.deepEqual(bench.takeLog().slice(1), ['result 100 start 0/1']);
});

test('a missing agent is reported as not installed', () => {
  const bench = new ExecutorBench();
  bench.request(execute(createAction(1, 'monitor')));
  bench.feed({ kind: 'spawn-failed', effect: 1, reason: 'not-installed', error: 'no such agent' });
  assert.deepEqual(bench.takeLog(), ['spawn 1 web monitor', 'result 1 monitor 7/5 no such agent']);
});

test('a fence device is active where the cluster started it, and is stopped without its agent', () => {
  const bench = new ExecutorBench();
  const fence = { resource: 'fence', agent: { standard: 'stonith', type: 'fence_x' } };
  bench.request(execute(createAction(1, 'monitor', fence)));
  bench.request(execute(createAction(2, 'start', fence)));
  bench.exit(1, 0);
  bench.request(execute(createAction(3, 'monitor', fence)));
  bench.request(execute(createAction(4, 'stop', fence)));
  bench.request(execute(createAction(5, 'monitor', fence)));
  assert.deepEqual(bench.takeLog(), [
    'result 1 monitor 0/7',
    'spawn 1 fence monitor',
    'result 2 start 0/0',
    'result 3 monitor 0/0',
    'result 4 stop 0/0',
    'result 5 monitor 0/7',
  ]);
});

const createDeviceAction = (operation: string, changes: Partial<ExecutorAction> = {}) =>
  execute(
    createAction(1, operation, {
      resource: 'fence',
      agent: { standard: 'stonith', type: 'fence_x' },
      ...changes,
    }),
  );

test('the monitor of a fence device is repeated after a second, within pcmk_monitor_retries and pcmk_monitor_timeout', () => {
  const parameters = {
    pcmk_monitor_action: 'status',
    pcmk_monitor_retries: '3',
    pcmk_monitor_timeout: '100',
  };
  const bench = new ExecutorBench();
  bench.request(createDeviceAction('start', { parameters }));
  bench.advanceTo(60_000);
  bench.exit(1, 1);
  bench.advanceTo(60_999);
  assert.deepEqual(bench.takeLog(), ['spawn 1 fence status']);
  bench.advanceTo(61_000);
  bench.exit(2, 1);
  bench.advanceTo(101_999);
  bench.exit(3, 1);
  assert.deepEqual(bench.takeLog(), ['spawn 2 fence status', 'spawn 3 fence status', 'result 1 start 0/1']);
});

test('a call of the fencer is not repeated, and neither is a monitor of a fence device that is stopped meanwhile', () => {
  const bench = new ExecutorBench();
  bench.request(createDeviceAction('monitor', { asker: 'fencer' }));
  bench.exit(1, 1);
  bench.request(createDeviceAction('monitor', { interval: milliseconds(60_000) }));
  bench.exit(2, 1);
  bench.request(createDeviceAction('stop', { call: 2 }));
  bench.advanceTo(5000);
  const log = ['spawn 1 fence monitor', 'result 1 monitor 0/1', 'spawn 2 fence monitor', 'result 2 stop 0/0'];
  assert.deepEqual(bench.takeLog(), log);
});

test('one run of the agent answers the pending requests for its metadata, and a later request runs it again', () => {
  const bench = new ExecutorBench();
  const requestMetadata = (request: number) =>
    bench.request({
      kind: 'metadata',
      asker: 'fencer',
      request,
      agent: { standard: 'stonith', type: 'fence_x' },
    });
  requestMetadata(1);
  requestMetadata(2);
  bench.exit(1, 0);
  requestMetadata(3);
  assert.deepEqual(bench.takeLog(), [
    'spawn 1 fence_x metadata',
    'metadata',
    'metadata',
    'spawn 2 fence_x metadata',
  ]);
});

test('the list contains the action with the present parameters of each resource until it is cleared', () => {
  const bench = new ExecutorBench();
  const listResources = () => {
    const [, [effect]] = executor.step(
      bench.state,
      { kind: 'request', request: { kind: 'list' } },
      { now: instant(0) },
    );
    assert.ok(effect?.kind === 'reply' && effect.reply.kind === 'listed');
    return effect.reply.known.map(({ call, operation }) => `${call} ${operation}`);
  };
  bench.request(execute(createAction(1, 'monitor')));
  bench.exit(1, 7);
  assert.deepEqual(listResources(), ['1 monitor']);
  bench.request(execute(createAction(2, 'start')));
  bench.exit(2, 0);
  bench.request(execute(createAction(3, 'stop')));
  bench.exit(3, 0);
  assert.deepEqual(listResources(), ['2 start']);
  bench.request({ kind: 'forget', resource: 'web' });
  assert.deepEqual(listResources(), []);
});

test('a resource is recorded as active from before its start until it is known to be stopped', () => {
  const bench = new ExecutorBench();
  bench.request(execute(createAction(1, 'monitor')));
  bench.exit(1, 7);
  bench.takeLog();
  bench.request(execute(createAction(2, 'start')));
  assert.deepEqual(bench.takeFullLog(), ['save web start', 'spawn 2 web start']);
  bench.exit(2, 1);
  bench.takeLog();
  bench.request(execute(createAction(3, 'stop')));
  bench.exit(3, 1);
  assert.ok(!bench.takeFullLog().includes('save web deleted'), 'a stop that failed proves nothing');
  bench.request(execute(createAction(4, 'stop')));
  bench.exit(4, 0);
  assert.ok(bench.takeFullLog().includes('save web deleted'));
  bench.request(execute(createAction(5, 'monitor')));
  bench.exit(5, 8);
  assert.ok(bench.takeFullLog().includes('save web monitor'), 'a probe found it');
});

test('clearing a resource that may be active reports its last action and keeps the record', () => {
  const bench = new ExecutorBench();
  bench.request(execute(createAction(1, 'monitor')));
  bench.exit(1, 7);
  bench.takeLog();
  bench.request({ kind: 'forget', resource: 'web' });
  assert.deepEqual(bench.takeFullLog(), []);
  bench.request(execute(createAction(2, 'start')));
  bench.exit(2, 1);
  bench.takeLog();
  bench.request({ kind: 'forget', resource: 'web' });
  assert.deepEqual(bench.takeFullLog(), ['forgotten']);
});

test('a record of an earlier executor is kept until a probe finds the resource stopped', () => {
  const bench = new ExecutorBench();
  bench.feed({ kind: 'started', activeResources: [createAction(1, 'start')] });
  bench.request({ kind: 'forget', resource: 'web' });
  const [, [effect]] = executor.step(
    bench.state,
    { kind: 'request', request: { kind: 'list' } },
    { now: instant(0) },
  );
  assert.ok(effect?.kind === 'reply' && effect.reply.kind === 'listed');
  assert.deepEqual(effect.reply.known, []);
  assert.deepEqual(effect.reply.begun, [createAction(1, 'start')]);
  bench.request(execute(createAction(2, 'monitor')));
  bench.exit(1, 7);
  assert.ok(bench.takeFullLog().includes('save web deleted'));
});

test('only the result of a recurring operation has the time of its change', () => {
  const bench = new ExecutorBench();
  bench.request({ kind: 'execute', action: createAction(1, 'start') });
  bench.request({ kind: 'execute', action: createAction(2, 'monitor', { interval: 1000 }) });
  bench.exit(1, 0);
  bench.advanceTo(300);
  bench.exit(2, 0);
  assert.deepEqual(
    bench.state.unacknowledged.map(({ changedAt }) => changedAt),
    [undefined, 300],
  );
});
