import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openConnection } from '../../../../test/support/machines/connection-fixture.ts';
import { CheckBench, INTERVAL, repeat, URL } from '../../../../test/support/machines/url-check-fixture.ts';
import { milliseconds } from '../../base/time.ts';
import { OCF } from '../../model/operation-status.ts';

const RESTART = { restartAfterMs: 20_000 };

const FAILED_MONITOR = 'result 2 monitor 0/1 silent for 20 s (check-restart): is silent';

test('the start and the first monitor have their results while the request is pending', () => {
  const bench = new CheckBench();
  assert.notEqual(bench.pending, undefined);
  assert.deepEqual(bench.takeReplies(), ['result 1 start 0/0', 'check starting', 'result 2 monitor 0/0']);
});

test('a stop runs at once beside a pending request, whose late outcome is ignored', () => {
  const bench = new CheckBench();
  const { pending } = bench;
  bench.takeLog();
  bench.run(3, 'stop');
  assert.deepEqual(bench.takeReplies(), ['check ended', 'result 3 stop 0/0']);
  bench.run(4, 'start');
  bench.orderMonitor(5);
  bench.takeLog();
  bench.answer('serves', pending);
  assert.deepEqual(bench.takeReplies(), []);
});

test('only a change is reported: the third bad outcome in a row, another reason, and the next good one', () => {
  const bench = new CheckBench();
  assert.deepEqual(bench.play(...repeat('serves', 5)), ['check serves']);
  assert.deepEqual(bench.play('error', 'silent', 'serves', 'error', 'unsent'), []);
  assert.deepEqual(bench.play('error'), ['check not-serving is error']);
  assert.deepEqual(bench.play(...repeat('error', 5)), []);
  assert.deepEqual(bench.play('silent'), ['check not-serving is silent']);
  assert.deepEqual(bench.play('serves'), ['check serves']);
});

test('the note has the time of the first bad request', () => {
  const bench = new CheckBench();
  bench.play('serves', ...repeat('error', 5));
  assert.equal(bench.state.checks.get('web')?.note?.since, 10);
});

test('bad outcomes within the timeout of the start count only after the first good one', () => {
  const slow = new CheckBench();
  // The requests of the seconds 0, 1 and 10 do not count.
  assert.deepEqual(slow.play(...repeat('silent', 5)), []);
  assert.deepEqual(slow.play('silent'), ['check not-serving is silent']);
  const quick = new CheckBench();
  assert.deepEqual(quick.play('serves', ...repeat('error', 3)), [
    'check serves',
    'check not-serving is error',
  ]);
});

test('a request follows each second after a start, until the first good one', () => {
  const bench = new CheckBench();
  for (const second of [1, 2, 3]) {
    bench.answer('silent');
    bench.advanceTo(second * 1000 - 1);
    assert.equal(bench.pending, undefined);
    bench.advanceTo(second * 1000);
  }
  bench.answer('serves');
  assert.equal(bench.state.checks.get('web')?.note?.awayMs, 3000);

  bench.advanceTo(INTERVAL - 1);
  assert.equal(bench.pending, undefined);
});

test('the notes of an outage have the time since the last good answer', () => {
  const bench = new CheckBench();
  bench.play('serves', ...repeat('error', 5));
  assert.equal(bench.state.checks.get('web')?.note?.awayMs, 30_000);
  bench.play('serves', 'serves');
  assert.equal(bench.state.checks.get('web')?.note?.awayMs, 60_000);
});

test('without check-restart, no silence fails the monitor', () => {
  const replies = new CheckBench().play('serves', ...repeat('silent', 50));
  assert.deepEqual(replies, ['check serves', 'check not-serving is silent']);
});

test('check-restart fails the monitor at once when a service that has served is silent for its time', () => {
  const bench = new CheckBench(RESTART);
  bench.play('serves');
  assert.deepEqual(bench.play('silent', 'silent'), []);
  bench.answer('silent');
  assert.equal(bench.takeReplies().at(-1), FAILED_MONITOR);
});

test('an error during the warm-up does not arm check-restart', () => {
  const replies = new CheckBench(RESTART).play('error', ...repeat('silent', 50));
  assert.deepEqual(replies, ['check not-serving is silent']);
});

test('a request waits for the longer of check-timeout and check-restart', () => {
  const readTimes = options => {
    const { timeoutMs, waitMs } = new CheckBench(options).state.checks.get('web').request;
    return [timeoutMs, waitMs];
  };
  assert.deepEqual(readTimes({ checkTimeoutMs: 1000 }), [1000, 1000]);
  assert.deepEqual(readTimes(RESTART), [10_000, 20_000]);
  assert.deepEqual(readTimes({ ...RESTART, checkTimeoutMs: 60_000 }), [60_000, 60_000]);
});

test('a service that answers each request late is not serving, and is not restarted', () => {
  const bench = new CheckBench(RESTART);
  bench.play('serves');
  const replies = bench.play(...Array(20).fill(['overdue', 'serves']).flat());
  assert.deepEqual(replies, ['check not-serving is overdue']);
});

test('the end of an overdue request is no further bad outcome', () => {
  const bench = new CheckBench({ restartAfterMs: 60_000 });
  bench.play('serves');
  assert.deepEqual(bench.play('overdue', 'error', 'overdue', 'error'), []);
  assert.deepEqual(bench.play('overdue'), ['check not-serving is overdue']);
});

test('a request that is overdue for the time of check-restart fails the monitor', () => {
  const bench = new CheckBench(RESTART);
  bench.play('serves');
  bench.now += 10_000;
  assert.deepEqual(bench.play('overdue'), []);
  assert.match(bench.play('overdue').at(-1) ?? '', /^result 2 monitor 0\/1 silent for 20 s/);
});

test('a failed monitor of a service that was not serving dates from the last good outcome', () => {
  const bench = new CheckBench();
  bench.play('serves', ...repeat('error', 6));
  bench.status = OCF.notRunning;
  bench.play('error');
  const { exitStatus, queuedAt } = bench.state.unacknowledged.at(-1);
  assert.equal(exitStatus, OCF.notRunning);
  assert.equal(queuedAt - INTERVAL, 0);
});

test('another check-address begins a new check', () => {
  const bench = new CheckBench();
  bench.play('serves');
  bench.setOptions({ checkUrl: URL, checkAddress: '10.0.0.5' });
  assert.deepEqual(bench.takeReplies(), ['check ended', 'check starting']);
});

test('the failure of check-restart shows that an instance is promoted', () => {
  const bench = new CheckBench(RESTART);
  bench.status = OCF.runningPromoted;
  bench.play('serves', 'silent', 'silent');
  assert.match(bench.play('silent').at(-1) ?? '', /^result 2 monitor 0\/9 silent/);
});

test('check-restart ignores errors, requests that were not sent, and a silence with a break', () => {
  const bench = new CheckBench(RESTART);
  const pattern = ['silent', 'silent', 'error', 'silent', 'silent', 'unsent', 'silent', 'silent'] as const;
  const replies = bench.play('serves', ...repeat('error', 9), ...repeat('unsent', 9), ...pattern);
  assert.deepEqual(
    replies.filter(line => line.startsWith('result')),
    [],
  );
});

test('check-restart restarts once: the next run has not answered', () => {
  const bench = new CheckBench(RESTART);
  assert.ok(bench.play('serves', ...repeat('silent', 3)).includes(FAILED_MONITOR));
  bench.run(3, 'stop');
  bench.run(4, 'start');
  bench.orderMonitor(5);
  assert.deepEqual(bench.play(...repeat('silent', 50)), ['check not-serving is silent']);
});

test('a pause of the executor does not lengthen the silence of one request', () => {
  const bench = new CheckBench(RESTART);
  bench.play('serves');
  bench.now += 300_000;
  bench.answer('overdue');
  bench.advanceTo(bench.now);
  bench.endAgent(OCF.ok);
  assert.deepEqual(bench.takeReplies(), []);
});

test('a monitor that on-fail has left running succeeds again after an answer', () => {
  const bench = new CheckBench(RESTART);
  bench.play('serves', ...repeat('silent', 4));
  assert.deepEqual(bench.play('serves'), ['check serves', 'result 2 monitor 0/0']);
});

test('one request is pending at a time, and an overdue request follows it', () => {
  const bench = new CheckBench();
  const { pending } = bench;
  bench.advanceTo(INTERVAL);
  bench.endAgent(OCF.ok);
  assert.equal(bench.pending, pending);
  bench.answer('silent');
  assert.ok((bench.pending ?? 0) > (pending ?? 0));
});

test('only the most frequent monitor is followed by a request', () => {
  const bench = new CheckBench();
  bench.answer('serves');
  bench.orderMonitor(3, milliseconds(60_000));
  assert.equal(bench.pending, undefined);
});

test('a monitor that is requested again gets a new note with its next good answer', () => {
  const bench = new CheckBench();
  bench.answer('serves');
  bench.orderMonitor(7);
  bench.answer('error');
  assert.deepEqual(bench.state.checks.get('web')?.note, { state: 'serves', call: 2, awayMs: 0 });
  bench.advanceTo(INTERVAL);
  bench.endAgent(OCF.ok);
  bench.answer('serves');
  assert.deepEqual(bench.state.checks.get('web')?.note, { state: 'serves', call: 7, awayMs: 0 });
});

test('the check ends with its monitor, its service, its resource and its option', () => {
  const ends: readonly ((bench: CheckBench) => void)[] = [
    bench => bench.request({ kind: 'cancel', resource: 'web', operation: 'monitor', interval: INTERVAL }),
    bench => {
      bench.advanceTo(bench.now + INTERVAL);
      bench.endAgent(OCF.notRunning);
    },
    bench => bench.request({ kind: 'forget', resource: 'web' }),
    bench => bench.setOptions({}),
  ];
  for (const end of ends) {
    const bench = new CheckBench();
    bench.play('serves');
    end(bench);
    assert.equal(bench.takeReplies()[0], 'check ended');
    assert.equal(bench.state.checks.size, 0);
  }
});

test('another URL is requested at once, and its silence restarts nothing', () => {
  const bench = new CheckBench(RESTART);
  bench.play('serves');
  bench.setOptions({ checkUrl: 'tcp://127.0.0.1:1', ...RESTART });
  assert.match(bench.takeLog().join(), /^check ended,check starting,request-url \d+ tcp:/);
  assert.deepEqual(bench.play(...repeat('silent', 9)), ['check not-serving is silent']);
});

test('a new pacemakerd gets no note before its listing', () => {
  const upgraded = new CheckBench();
  upgraded.feed({ kind: 'disconnected' });
  upgraded.feed({ kind: 'connected' });
  assert.deepEqual(upgraded.play('serves'), []);
});

function monitorRemoteService(daemon: { readonly supportsOptions?: true }, options = {}) {
  const bench = openConnection({ version: '1.1', ...daemon });
  bench.request({ kind: 'list' });
  bench.request({ kind: 'set-options', options: { web: { checkUrl: URL, ...options } } });
  bench.orderService(10, 'monitor', { interval: INTERVAL });
  bench.acceptCall()(OCF.ok);
  return bench;
}

test('the daemon of a remote node requests the URL, and its holder keeps the note', () => {
  const bench = monitorRemoteService({ supportsOptions: true });
  assert.ok(!bench.log.some(line => line.startsWith('request-url')), 'the holder requests the URL itself');
  const { id, request } = bench.takeRequest('request-url');
  assert.deepEqual(request, { url: URL, timeoutMs: 10_000, waitMs: 10_000 });
  bench.receive({ kind: 'reply', id, code: 0, call: 0, answer: { kind: 'serves', text: 'ok' } });
  const note = { state: 'serves', call: 10 };
  assert.deepEqual(bench.replies.at(-1), { kind: 'check', node: 'far', resource: 'web', note });
  assert.deepEqual(bench.list().connections?.[0]?.checks, [['web', note]]);
});

test('a request whose reply is lost is repeated after 30 s', () => {
  const bench = monitorRemoteService({ supportsOptions: true });
  const counts = [1, 2, 3].map(round => {
    bench.advanceTo(round * INTERVAL);
    bench.acceptCall()(OCF.ok);
    return bench.requests.filter(({ kind }) => kind === 'request-url').length;
  });
  assert.deepEqual(counts, [1, 1, 2]);
});

test("Pacemaker's daemon gets no request, and its service no note", () => {
  const bench = monitorRemoteService({});
  assert.ok(!bench.requests.some(({ kind }) => kind === 'request-url'));
  assert.ok(!bench.replies.some(({ kind }) => kind === 'check'));
});

test('a daemon gets the address and the times, and sends several outcomes for one request', () => {
  const options = { checkAddress: '10.0.0.5', checkTimeoutMs: 1000, ...RESTART };
  const bench = monitorRemoteService({ supportsOptions: true }, options);
  const { id, request } = bench.takeRequest('request-url');
  assert.deepEqual(request, { url: URL, address: '10.0.0.5', timeoutMs: 1000, waitMs: 20_000 });

  for (const kind of repeat('overdue', 3))
    bench.receive({ kind: 'reply', id, code: 0, call: 0, answer: { kind, text: '' } });
  assert.equal(bench.replies.at(-1).note.state, 'not-serving');
});
