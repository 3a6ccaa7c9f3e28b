import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openConnection } from '../../../../../test/support/machines/connection-fixture.ts';
import { HINT_NOTIFICATION } from '../../../messages/remote.ts';
import { decodeRequest, encodeRequest } from '../../../messages/remote-request-codec.ts';

const OPTIONS = { monitorsEarly: true, monitorRetries: 1, killsService: true };

function setUp(daemon) {
  const bench = openConnection({ version: '1.1', ...daemon });
  bench.request({ kind: 'set-options', options: { web: OPTIONS, far: OPTIONS } });
  let call = 100;
  /** Answers the next order with this exit status, and returns its options as the daemon reads them. */
  const finish = exitStatus => {
    const request = bench.takeRequest('execute');
    call += 1;
    bench.receive({ kind: 'reply', id: request.id, code: call, call });
    bench.receive({ kind: 'result', call, action: request.action, status: 0, exitStatus });
    return decodeRequest(encodeRequest(request)).value.action.options;
  };
  const listResults = () =>
    bench.replies.flatMap(({ kind, result }) =>
      kind === 'result' && result.action.node ? result.exitStatus : [],
    );
  return { bench, finish, listResults };
}

test('the holder runs a monitor at a hint of its daemon, and repeats it', () => {
  const { bench, finish, listResults } = setUp({ supportsOptions: true });
  bench.orderService(10, 'monitor', { interval: 60_000 });
  assert.deepEqual(finish(0), { monitorsEarly: true, killsService: true });
  bench.receive({ kind: 'notification', name: HINT_NOTIFICATION, code: 0, call: 0, resource: 'web' });
  finish(1);
  bench.advanceTo(bench.now + 1000);
  finish(7);
  assert.deepEqual(listResults(), [0, 7]);
});

test('the holder kills nothing on its own host for a failed stop on a remote node', () => {
  const { bench, finish, listResults } = setUp({ supportsOptions: true });
  bench.orderService(10, 'stop');
  finish(1);
  assert.deepEqual(listResults(), [1]);
});

test("the options have no effect with Pacemaker's daemon", () => {
  const { bench, finish, listResults } = setUp({});
  bench.orderService(10, 'monitor', { interval: 60_000 });
  assert.equal(finish(1), undefined);
  assert.deepEqual(listResults(), [1]);
});

test('verify-stop reaches the daemon', () => {
  const { bench, finish } = setUp({ supportsOptions: true });
  bench.request({ kind: 'set-options', options: { web: { verifiesStop: true } } });
  bench.orderService(10, 'start');
  assert.deepEqual(finish(0), { verifiesStop: true });
});

test('reset-connections reaches the daemon', () => {
  const { bench, finish } = setUp({ supportsOptions: true });
  bench.request({ kind: 'set-options', options: { web: { resetsConnections: true } } });
  bench.orderService(10, 'stop');
  assert.deepEqual(finish(0), { resetsConnections: true });
});

test('verify-writes reaches the daemon', () => {
  const { bench, finish } = setUp({ supportsOptions: true });
  bench.request({ kind: 'set-options', options: { web: { verifiesWrites: true } } });
  bench.orderService(10, 'start');
  assert.deepEqual(finish(0), { verifiesWrites: true });
});
