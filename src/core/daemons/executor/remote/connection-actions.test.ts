import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  ConnectionBench,
  createConnectionAction,
  openConnection,
} from '../../../../../test/support/machines/connection-fixture.ts';
import { instant, milliseconds } from '../../../base/time.ts';
import * as executor from '../executor.ts';
import { canBeTakenOver } from '../takeover.ts';

const EVERY_SECOND = { interval: milliseconds(1000) };
const LOST = 'Lost the connection to 10.0.0.9:3121';
const lastResult = (bench: ConnectionBench) => bench.state.unacknowledged.at(-1);

test('a probe finds the connection only between its start and its stop, and nothing is saved for a later executor', () => {
  const bench = new ConnectionBench();
  bench.orderConnection(1, 'monitor');
  bench.orderConnection(2, 'start');
  bench.accept({ version: '1.2', uptimeSeconds: 5 });
  assert.deepEqual(lastResult(bench)?.daemon, { version: '1.2', uptimeSeconds: 5 });
  bench.request({ kind: 'forget', resource: 'far' });
  bench.orderConnection(3, 'monitor');
  bench.orderConnection(4, 'stop');
  bench.orderConnection(5, 'monitor');
  assert.deepEqual(
    bench.takeFullLog().filter(line => line !== 'save far deleted'),
    [
      'result 1 monitor 0/7',
      `open-link ${bench.link}`,
      `send ${bench.link} register`,
      'result 2 start 0/0',
      'forgotten',
      'result 3 monitor 0/0',
      `close-link ${bench.link}`,
      'result 4 stop 0/0',
      'result 5 monitor 0/7',
    ],
  );
  assert.deepEqual(bench.list().connections, []);
});

test('a start tries again each second, and fails at its timeout with the address and the last problem', () => {
  const bench = new ConnectionBench();
  bench.orderConnection(1, 'start', {
    timeout: milliseconds(2500),
    parameters: { addr: 'fd00::9', port: '3125' },
  });
  for (const time of [1000, 2000]) {
    const { link } = bench;
    bench.closeLink('connection refused');
    bench.advanceTo(time - 1);
    assert.equal(bench.link, link);
    bench.advanceTo(time);
    assert.notEqual(bench.link, link);
  }
  bench.advanceTo(60_000);
  assert.deepEqual(bench.takeResults(), [
    'result 1 start 4/1 Could not connect to [fd00::9]:3125: connection refused',
  ]);
});

test('an attempt without an answer is repeated, and its late events are ignored', () => {
  const bench = new ConnectionBench();
  bench.orderConnection(1, 'start');
  const first = bench.link;
  bench.advanceTo(11_000);
  bench.feed({ kind: 'link-closed', link: first, reason: 'late' });
  bench.accept();
  assert.deepEqual(bench.takeResults(), ['result 1 start 0/0']);
});

test('a missing key, a refusal and a wrong port fail the start at once', () => {
  const bench = new ConnectionBench();
  bench.orderConnection(1, 'start', { parameters: {} });
  bench.feed({ kind: 'link-closed', link: bench.link, reason: 'no key', isLocalProblem: true });
  bench.orderConnection(2, 'start', { parameters: {} });
  bench.accept({ version: '9' }, -71);
  bench.orderConnection(3, 'start', { parameters: { port: '70000' } });
  assert.deepEqual(bench.takeResults(), [
    'result 1 start 4/2 Could not connect to far:3121: no key',
    'result 2 start 4/1 Could not connect to far:3121: the daemon has refused the connection (error -71, protocol 9)',
    'result 3 start 4/6 The parameter port is no number from 1 to 65535: 70000',
  ]);
});

const LOSSES: Record<string, (bench: ConnectionBench) => void> = {
  'connection reset': bench => bench.closeLink(),
  'the node was fenced': bench => bench.request({ kind: 'node-fenced', node: 'far' }),
  'another client has connected to pacemaker-remoted': bench => bench.receive({ kind: 'new-client' }),
};

for (const [reason, lose] of Object.entries(LOSSES)) {
  test(`the monitor and then the unfinished actions fail at once: ${reason}`, () => {
    const bench = openConnection();
    bench.orderService(1, 'monitor', { resource: 'other', ...EVERY_SECOND });
    bench.acceptCall()(0);
    bench.orderService(2, 'start');
    bench.orderService(3, 'stop');
    const finish = bench.acceptCall();
    bench.takeLog();
    lose(bench);
    finish(0);
    bench.advanceTo(100_000);
    bench.orderService(4, 'stop');
    assert.deepEqual(bench.takeLog(), [
      `close-link ${bench.link}`,
      'connection',
      `result 2 monitor 4/1 ${LOST}: ${reason}`,
      ...['2 start', '3 stop', '4 stop'].map(
        call => `result ${call} 8/1 No connection to the remote node far`,
      ),
    ]);
    assert.equal(bench.list().connections?.[0]?.phase, 'lost');
  });
}

test('a poke without an answer times out, and a start opens the connection again with empty records', () => {
  const bench = openConnection();
  bench.orderService(1, 'start');
  bench.acceptCall()(0);
  bench.takeLog();
  bench.advanceTo(65_000);
  assert.deepEqual(bench.takeResults(), [`result 2 monitor 2/1 ${LOST}: no answer within 5 s`]);
  bench.orderConnection(3, 'start');
  bench.accept();
  const [connection] = bench.list().connections ?? [];
  assert.deepEqual([connection?.phase, connection?.known, connection?.unacknowledged], ['open', [], []]);
});

test('a stop does not wait for a poke', () => {
  const bench = openConnection();
  bench.advanceTo(60_000);
  bench.orderConnection(3, 'stop');
  assert.deepEqual(bench.takeResults(), ['result 3 stop 0/0']);
});

test('a move waits for actions and for the next holder, and orders no monitor meanwhile', () => {
  const bench = openConnection();
  bench.orderService(1, 'monitor', { resource: 'other', ...EVERY_SECOND });
  bench.acceptCall()(0);
  bench.orderService(2, 'stop');
  bench.takeLog();
  bench.orderConnection(3, 'migrate_to');
  assert.deepEqual(bench.takeLog(), []);
  bench.acceptCall()(0);
  bench.orderConnection(4, 'stop');
  bench.advanceTo(9000);
  assert.deepEqual(bench.takeLog(), ['result 2 stop 0/0', 'result 3 migrate_to 0/0']);
  bench.receive({ kind: 'new-client' });
  assert.deepEqual(bench.takeLog(), [`close-link ${bench.link}`, 'result 4 stop 0/0']);
  assert.equal(lastResult(bench)?.isHandedOver, true);
});

test('without a next holder, the stop after migrate_to is a plain stop after half its timeout', () => {
  const bench = openConnection();
  bench.orderConnection(3, 'migrate_to');
  bench.orderConnection(4, 'stop');
  bench.advanceTo(10_000);
  assert.deepEqual(bench.takeResults(), ['result 3 migrate_to 0/0', 'result 4 stop 0/0']);
  assert.equal(lastResult(bench)?.isHandedOver, undefined);
});

test('a probe after migrate_to lets the monitors continue', () => {
  const bench = openConnection();
  bench.orderService(1, 'monitor', EVERY_SECOND);
  bench.acceptCall()(0);
  bench.orderConnection(3, 'migrate_to');
  bench.advanceTo(5000);
  bench.orderConnection(4, 'monitor');
  bench.acceptCall()(7);
  assert.equal(bench.takeResults().at(-1), 'result 1 monitor 0/7');
});

test('a lost connection does not move', () => {
  const bench = openConnection();
  bench.closeLink();
  bench.orderConnection(3, 'migrate_to');
  assert.equal(bench.takeResults().at(-1), `result 3 migrate_to 4/1 ${LOST}: connection reset`);
});

test('a request for a shutdown is listed until its answer, and delays an upgrade', () => {
  const bench = openConnection();
  bench.acknowledgeAll();
  bench.receive({ kind: 'shutdown-request' });
  assert.deepEqual(bench.replies.at(-1), {
    kind: 'connection',
    node: 'far',
    change: { kind: 'shutdown-requested' },
  });
  assert.equal(bench.list().connections?.[0]?.shutdown, 'requested');
  bench.request({ kind: 'answer-shutdown', node: 'far', isAccepted: true });
  assert.equal(bench.takeRequest('shutdown-answer').isAccepted, true);
  assert.equal(bench.list().connections?.[0]?.shutdown, 'accepted');
  assert.equal(canBeTakenOver(bench.list()), false);
});

test('the watchdog timeout of the cluster is sent to the daemon', () => {
  const bench = openConnection();
  bench.request({ kind: 'check-watchdog', node: 'far', timeout: milliseconds(10_000) });
  assert.equal(bench.takeRequest('check').watchdogTimeout, 10_000);
});

test('a watchdog timeout that arrives while the link is broken is sent once, on the next link', () => {
  const daemon = { version: '1.2', keepsResults: true };
  const bench = openConnection(daemon);
  bench.advanceTo(30_000);
  bench.closeLink();
  bench.request({ kind: 'check-watchdog', node: 'far', timeout: '10000ms' });
  bench.accept(daemon);
  assert.equal(bench.takeRequest('check').watchdogTimeout, '10000ms');

  bench.advanceTo(60_000);
  bench.closeLink();
  bench.accept(daemon);
  assert.throws(() => bench.takeRequest('check'), /no request check/);
});

test('a connection is not resumed after the fencing of its node', () => {
  const bench = openConnection({ version: '1.2', keepsResults: true });
  bench.advanceTo(30_000);
  bench.closeLink();
  assert.match(bench.takeLog().join(), /open-link/);
  bench.request({ kind: 'node-fenced', node: 'far' });
  bench.takeLog();
  bench.advanceTo(200_000);
  assert.doesNotMatch(bench.takeLog().join(), /open-link/);
});

function upgrade(): { old: ConnectionBench; successor: ConnectionBench } {
  const old = openConnection();
  old.orderService(1, 'start');
  assert.equal(canBeTakenOver(old.list()), false);
  old.acceptCall()(0);
  old.orderService(2, 'monitor', EVERY_SECOND);
  old.acceptCall()(0);
  old.acknowledgeAll();
  assert.equal(canBeTakenOver(old.list()), true);
  const successor = new ConnectionBench();
  successor.request({ kind: 'take-over', listing: old.list() });
  return { old, successor };
}

test('after an upgrade the new executor connects again, and reports only changes', () => {
  const { old, successor } = upgrade();
  assert.deepEqual(successor.list(), old.list());
  successor.closeLink('connection refused');
  successor.advanceTo(1000);
  successor.accept();
  successor.answer('poke');
  successor.acceptCall()(0);
  assert.deepEqual(successor.takeResults(), []);
  successor.advanceTo(2000);
  successor.acceptCall()(7);
  assert.deepEqual(successor.takeResults(), ['result 2 monitor 0/7']);
  assert.ok((lastResult(successor)?.result ?? 0) >= old.state.nextResult);
});

test('the monitor fails if the new executor cannot connect', () => {
  const { successor } = upgrade();
  successor.advanceTo(5000);
  assert.deepEqual(successor.takeResults(), [`result 2 monitor 2/1 ${LOST}: no answer within 5 s`]);
});

test('a connection without a port uses that of PCMK_remote_port', () => {
  const findPort = (parameters: Record<string, string>) => {
    const action = createConnectionAction(1, 'start', { parameters });
    const request = { kind: 'request', request: { kind: 'execute', action } } as const;
    const [, effects] = executor.step(executor.initial, request, { now: instant(0), remotePort: 3200 });
    return effects.find(effect => effect.kind === 'open-link')?.port;
  };
  assert.equal(findPort({}), 3200);
  assert.equal(findPort({ port: '0' }), 3200);
  assert.equal(findPort({ port: '3121' }), 3121);
});

test('after a handover, a probe finds no connection and closes the link', () => {
  const bench = openConnection();
  bench.orderConnection(3, 'migrate_to');
  bench.receive({ kind: 'new-client' });
  bench.takeLog();
  bench.orderConnection(4, 'monitor');
  assert.deepEqual(bench.takeLog(), [`close-link ${bench.link}`, 'result 4 monitor 0/7']);
});

test('a holder that connects after a probe still takes the connection over, and the monitors end', () => {
  const bench = openConnection();
  bench.orderConnection(3, 'migrate_to');
  bench.orderConnection(4, 'monitor');
  bench.receive({ kind: 'new-client' });
  assert.equal(bench.list().connections?.[0]?.phase, 'leaving');
});

test('migrate_to and the stop after a handover wait for an action, each for half its timeout', () => {
  const bench = openConnection();
  bench.orderService(1, 'start', { timeout: milliseconds(100_000) });
  bench.acceptCall();
  bench.orderConnection(3, 'migrate_to');
  bench.advanceTo(10_000);
  bench.receive({ kind: 'new-client' });
  bench.orderConnection(4, 'stop');
  bench.advanceTo(19_999);
  assert.deepEqual(bench.takeResults(), ['result 3 migrate_to 0/0']);
  bench.advanceTo(20_000);
  assert.deepEqual(bench.takeResults(), [
    'result 1 start 8/1 No connection to the remote node far',
    'result 4 stop 0/0',
  ]);
});

test('while a connection moves, another timer starts no monitor on its node', () => {
  const bench = openConnection();
  bench.orderService(1, 'monitor', EVERY_SECOND);
  bench.acceptCall()(0);
  bench.orderConnection(3, 'migrate_to');
  bench.advanceTo(60_000);
  assert.ok(bench.requests.every(({ kind }) => kind !== 'execute'));
});

test('after a request for a shutdown that was not accepted, the monitor of a lost connection waits for a stop', () => {
  for (const isAccepted of [undefined, false, true]) {
    const bench = openConnection();
    bench.receive({ kind: 'shutdown-request' });
    if (isAccepted !== undefined) bench.request({ kind: 'answer-shutdown', node: 'far', isAccepted });
    bench.closeLink();
    assert.equal(bench.takeResults().length, isAccepted ? 1 : 0);
    bench.advanceTo(5000);
    assert.equal(lastResult(bench)?.exitReason, `${LOST}: connection reset`);
  }
});

test('an answer to a shutdown that nobody has requested is not sent', () => {
  const bench = openConnection();
  bench.request({ kind: 'answer-shutdown', node: 'far', isAccepted: true });
  assert.deepEqual(bench.requests, []);
});

test('a monitor sends its own poke, although that of a cancelled one has no answer', () => {
  const bench = openConnection();
  bench.orderConnection(3, 'monitor', EVERY_SECOND);
  bench.request({ kind: 'cancel', resource: 'far', operation: 'monitor', ...EVERY_SECOND });
  bench.orderConnection(4, 'monitor', EVERY_SECOND);
  assert.deepEqual(
    bench.requests.map(({ kind }) => kind),
    ['poke', 'poke'],
  );
});

test('the loss of a connection is not repeated, whatever the options of its resource are', () => {
  const bench = openConnection();
  bench.request({ kind: 'set-options', options: { far: { monitorRetries: 3 } } });
  bench.closeLink();
  assert.equal(bench.takeResults().length, 1);
});
