import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type ConnectionBench,
  openConnection,
} from '../../../../../test/support/machines/connection-fixture.ts';
import { createAction } from '../../../../../test/support/machines/executor-fixture.ts';
import { milliseconds } from '../../../base/time.ts';

const EVERY_SECOND = { interval: milliseconds(1000) };
const KEEPS_RESULTS = { version: '1.1', keepsResults: true } as const;
const listKinds = (bench: ConnectionBench) => bench.requests.map(({ kind }) => kind);

test('a resource is registered once, and its actions run one at a time, beside those of the same name on this node', () => {
  const bench = openConnection();
  bench.request({ kind: 'execute', action: createAction(3, 'stop') });
  bench.orderService(3, 'start');
  bench.orderService(4, 'promote');
  assert.deepEqual(listKinds(bench), ['register-resource', 'execute']);
  bench.acceptCall()(0);
  assert.deepEqual(listKinds(bench), ['register-resource', 'execute']);
  const { running, unacknowledged, connections } = bench.list();
  assert.deepEqual([running.map(({ operation }) => operation), unacknowledged.length], [['stop'], 2]);
  assert.deepEqual(
    connections?.[0]?.running.map(({ operation }) => operation),
    ['promote'],
  );
  assert.equal(bench.takeFullLog().filter(line => /^(spawn|save web start)/.test(line)).length, 1);
});

test('each run of a monitor is ordered, and only changes are reported', () => {
  const bench = openConnection();
  bench.orderService(1, 'monitor', EVERY_SECOND);
  for (const [i, exitStatus] of [0, 0, 7, 7].entries()) {
    bench.advanceTo(i * 1000);
    assert.ok(bench.requests.every(request => request.kind !== 'execute' || request.action.interval === 0));
    bench.acceptCall()(exitStatus);
  }
  const cancel = {
    kind: 'cancel',
    node: 'far',
    resource: 'web',
    operation: 'monitor',
    ...EVERY_SECOND,
  } as const;
  bench.request(cancel);
  bench.request(cancel);
  assert.deepEqual(bench.takeResults(), [
    'result 1 monitor 0/0',
    'result 1 monitor 0/7',
    'result 1 monitor 1/193',
  ]);
  assert.deepEqual(bench.replies.at(-1), { ...cancel, kind: 'nothing-to-cancel' });
});

test('the result of a call of another holder is no result of a stop', () => {
  const bench = openConnection();
  bench.orderService(1, 'stop');
  const finish = bench.acceptCall();
  finish(0, { call: 77 });
  assert.deepEqual(bench.takeResults(), []);
  finish(1, { exitReason: 'busy\u0007' });
  assert.deepEqual(bench.takeResults(), ['result 1 stop 0/1 busy']);
});

test('an order without a reply is not transmitted after the end of the connection', () => {
  const bench = openConnection();
  bench.orderService(1, 'start');
  bench.orderConnection(3, 'stop');
  assert.ok(bench.takeLog().includes(`close-link ${bench.link} at once`));
});

test('a refusal and an impossible status are errors', () => {
  const bench = openConnection();
  bench.orderService(1, 'stop');
  bench.answer('execute', -19);
  for (const status of [1, 99, -2]) {
    bench.orderService(2, 'stop');
    bench.acceptCall()(0, { status });
  }
  assert.deepEqual(
    bench.takeResults().map(line => line.split(' ')[3]),
    ['4/1', '4/1', '4/1', '4/1'],
  );
  assert.deepEqual(listKinds(bench), ['register-resource', 'register-resource']);
});

test('the monitor of a unit that systemd is still starting is repeated until its timeout', () => {
  const bench = openConnection();
  bench.orderService(1, 'monitor', { timeout: milliseconds(2000) });
  for (const time of [0, 1000, 2000]) {
    bench.advanceTo(time);
    assert.deepEqual(bench.takeResults(), []);
    bench.acceptCall()(193, { status: -1 });
  }
  assert.match(bench.takeResults().join(), /^result 1 monitor 2\/1/);
});

test('an overdue result fails the connection, and not the service, if the daemon does not answer', () => {
  const bench = openConnection();
  bench.orderService(1, 'monitor', EVERY_SECOND);
  bench.acceptCall()(0);
  bench.takeLog();
  bench.advanceTo(36_000);
  assert.match(
    bench.takeResults().join(),
    /^result 2 monitor 4\/1 Lost [^,]*, and the daemon does not answer$/,
  );
});

test('an overdue result gets its time once more if the daemon answers', () => {
  const bench = openConnection();
  bench.orderService(1, 'start');
  bench.acceptCall();
  bench.advanceTo(30_000);
  bench.answer('poke');
  bench.advanceTo(59_999);
  assert.deepEqual(bench.takeResults(), []);
  bench.advanceTo(60_000);
  assert.match(bench.takeResults().join(), /^result 1 start 2\/1/);
});

test('metadata come from the remote node, with their line breaks', () => {
  const bench = openConnection();
  const request = { kind: 'metadata', node: 'far', asker: 'controller', request: 1 } as const;
  const { agent } = createAction(1, 'start');
  bench.request({ ...request, agent });
  bench.acceptCall()(0, { output: '<a>\\nä\n\\n</a>' });
  assert.deepEqual(bench.replies.at(-1), { ...request, xml: '<a>\nä\n\\n</a>' });
  bench.request({ ...request, agent });
  bench.closeLink();
  assert.deepEqual(bench.replies.at(-1), { ...request, error: 'No connection to the remote node far' });
});

test('a monitor that the daemon refuses after a move has not failed', () => {
  const bench = openConnection(KEEPS_RESULTS);
  bench.orderService(1, 'monitor', EVERY_SECOND);
  bench.acceptCall()(0);
  bench.advanceTo(1000);
  bench.orderConnection(3, 'migrate_to');
  bench.takeLog();
  bench.answer('execute', -1);
  assert.deepEqual(bench.takeResults(), []);
});

test('with a daemon that keeps results, an action outlasts a broken link', () => {
  const bench = openConnection(KEEPS_RESULTS);
  const { link } = bench;
  bench.advanceTo(5000);
  bench.orderService(1, 'start');
  const finish = bench.acceptCall();
  bench.closeLink();
  assert.equal(bench.accept(KEEPS_RESULTS).resumes, `client${link}`);
  finish(0, { resultId: 8, isResent: true });
  assert.deepEqual(bench.takeResults(), ['result 1 start 0/0']);
  assert.equal(bench.takeRequest('acknowledge').resultId, 8);
});

test('a broken link is a loss if the daemon is gone or new, if an order may be lost, or if it breaks again', () => {
  const cases: ((bench: ConnectionBench) => void)[] = [
    bench => bench.closeLink(),
    bench => {
      bench.closeLink();
      bench.accept(KEEPS_RESULTS);
    },
    bench => bench.orderService(1, 'start'),
    bench => {
      bench.closeLink();
      bench.accept(KEEPS_RESULTS, -116);
    },
  ];
  for (const [i, prepare] of cases.entries()) {
    const bench = openConnection(KEEPS_RESULTS);
    bench.advanceTo(5000);
    prepare(bench);
    if (i < 3) bench.closeLink();
    assert.match(bench.takeResults()[0] ?? '', /^result 2 monitor 4\/1 Lost/, `case ${i}`);
  }
});

test('an order has the transition key, and 20 s if its action has no timeout', () => {
  const bench = openConnection();
  bench.orderService(1, 'start', { timeout: milliseconds(0), userData: 'key' });
  const { timeout, userData } = bench.takeRequest('execute').action;
  assert.deepEqual([timeout, userData], [20_000, 'key']);
});

test('an action on a remote node starts after its delay', () => {
  const bench = openConnection();
  bench.orderService(1, 'start', { startDelay: milliseconds(500) });
  bench.advanceTo(499);
  assert.deepEqual(listKinds(bench), []);
  bench.advanceTo(500);
  assert.deepEqual(listKinds(bench), ['register-resource', 'execute']);
});

test('a pending action is repeated after its pause, whatever happens meanwhile', () => {
  const bench = openConnection();
  bench.orderService(1, 'monitor');
  bench.acceptCall()(0, { status: -1 });
  assert.deepEqual(listKinds(bench), ['register-resource']);
});

test('a result with the number of a call, but for another resource, is not its result', () => {
  const bench = openConnection();
  bench.orderService(1, 'stop');
  const finish = bench.acceptCall();
  for (const [operation, isResent] of [
    ['start', true],
    ['monitor', true],
    ['stop', undefined],
  ])
    finish(0, { action: { resource: 'other', operation }, isResent });
  assert.deepEqual(bench.takeResults(), []);
  assert.deepEqual(
    bench.messages.filter(line => line.includes('other')),
    ['notice remote node far: start of other ended without a connection (exit status 0)'],
  );
});

test('a reply after the timeout of its action is ignored', () => {
  const bench = openConnection();
  bench.orderService(1, 'start', { timeout: milliseconds(1000) });
  bench.advanceTo(11_000);
  bench.answer('poke');
  bench.advanceTo(22_000);
  assert.match(bench.takeResults().join(), /^result 1 start 2\/1/);
  bench.answer('execute', -1);
  assert.deepEqual(bench.takeResults(), []);
});

test('an action that the daemon refuses after a move has no connection', () => {
  const bench = openConnection();
  bench.orderConnection(3, 'migrate_to');
  bench.orderService(1, 'stop');
  bench.answer('execute', -1);
  assert.match(bench.takeResults().at(-1), /^result 1 stop 8\/1/);
});

test('without a monitor of the connection, the daemon has 30 s to answer after an overdue result', () => {
  const bench = openConnection();
  bench.request({ kind: 'cancel', resource: 'far', operation: 'monitor', interval: milliseconds(60_000) });
  bench.orderService(1, 'start');
  bench.acceptCall();
  const phases = [59_999, 60_000].map(time => {
    bench.advanceTo(time);
    return bench.list().connections?.[0]?.phase;
  });
  assert.deepEqual(phases, ['open', 'lost']);
});

test('a cancelled monitor gets its result when the connection is lost', () => {
  const bench = openConnection();
  bench.orderService(1, 'monitor', EVERY_SECOND);
  bench.acceptCall()(0);
  bench.advanceTo(1000);
  bench.request({ kind: 'cancel', node: 'far', resource: 'web', operation: 'monitor', ...EVERY_SECOND });
  bench.closeLink();
  assert.equal(bench.takeResults().at(-1), 'result 1 monitor 1/193');
});

test('only the XML of a successful meta-data counts as metadata', () => {
  for (const [exitStatus, output] of [
    [7, '<a/>'],
    [0, 'a warning'],
  ]) {
    const bench = openConnection();
    bench.request({
      kind: 'metadata',
      node: 'far',
      asker: 'controller',
      request: 1,
      agent: { standard: 'lsb', type: 'x' },
    });
    bench.acceptCall()(exitStatus, { output });
    assert.equal(bench.replies.at(-1).error, 'the agent has no metadata');
  }
});

test('the output of a failed action counts as its errors, and an impossible exit status as an error', () => {
  const run = (exitStatus: number, properties) => {
    const bench = openConnection();
    bench.orderService(1, 'start');
    bench.acceptCall()(exitStatus, properties);
    const { status, output, errorOutput } = bench.state.unacknowledged.at(-1);
    return { status, output, errorOutput };
  };
  assert.deepEqual(run(0, { output: 'x' }), { status: 0, output: 'x', errorOutput: undefined });
  assert.deepEqual(run(0, {}), { status: 0, output: undefined, errorOutput: undefined });
  assert.deepEqual(run(1, { output: 'x' }), { status: 0, output: undefined, errorOutput: 'x' });
  assert.deepEqual(run(0, { output: 'x', status: 2 }), { status: 2, output: undefined, errorOutput: 'x' });
  for (const exitStatus of [-1, 256])
    assert.deepEqual(run(exitStatus, {}), { status: 4, output: undefined, errorOutput: undefined });
});

test('the log names the remote node of an action', () => {
  const bench = openConnection();
  bench.orderService(1, 'start');
  bench.acceptCall()(0);
  assert.match(bench.messages.at(-1), /^notice remote node far: start of web: /);
});

test('clearing a resource on a remote node leaves the one of the same name on this node', () => {
  const bench = openConnection();
  bench.request({ kind: 'execute', action: createAction(3, 'monitor', EVERY_SECOND) });
  bench.orderService(1, 'monitor', EVERY_SECOND);
  bench.request({ kind: 'forget', node: 'far', resource: 'web' });
  const { recurring, connections } = bench.list();
  assert.equal(recurring.length, 2);
  assert.equal(connections?.[0]?.recurring.length, 0);
});

for (const [title, daemon, parameters, errorLine] of [
  ["of Pacemaker's daemon has no password", undefined, { passwd: 'sesame' }, 'denied: ******'],
  [
    "of Pacemaker's daemon is dropped if it can have a value of cibsecret",
    undefined,
    { login: 'lrm://' },
    undefined,
  ],
  [
    'of our daemon, which hides the secrets itself, is kept',
    KEEPS_RESULTS,
    { login: 'lrm://' },
    'denied: sesame',
  ],
] as const) {
  test(`the error line ${title}`, () => {
    const bench = openConnection(daemon);
    bench.orderService(1, 'start', { parameters });
    bench.acceptCall()(7, { output: 'denied: sesame\n' });
    const { result } = bench.replies.findLast(({ kind }) => kind === 'result');
    assert.deepEqual([result.errorLine, result.errorOutput], [errorLine, errorLine]);
  });
}
