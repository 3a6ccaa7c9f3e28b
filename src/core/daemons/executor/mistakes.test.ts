import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAction, ExecutorBench } from '../../../../test/support/machines/executor-fixture.ts';
import { interpretExit } from './outcome.ts';

test('the exit reason names a common mistake, unless the agent has printed a reason', () => {
  for (const [operation, status, stderr, reason] of [
    ['start', 127, '/a/Web: 12: httpd: not found', 'exit status 127: the command httpd was not found'],
    [
      'start',
      127,
      '/a/Web: line 3: /opt/httpd: No such file or directory',
      'exit status 127: the command /opt/httpd was not found',
    ],
    [
      'start',
      127,
      "/usr/bin/env: 'python': No such file or directory",
      'exit status 127: the command python was not found',
    ],
    [
      'start',
      127,
      '/a/Web: 12: httpd: Permission denied',
      'exit status 127: the command httpd was not found',
    ],
    ['monitor', 7, '/a/Web: 9: pidof: Permission denied', 'the command pidof was not found'],
    ['start', 1, '/a/Web: 9: /opt/httpd: Permission denied', undefined],
    ['start', 1, 'waiting...ocf-exit-reason:no disk', 'no disk'],
    ['start', 127, '', 'exit status 127: a command of the agent was not found'],
    [
      'start',
      126,
      '/a/Web: 3: /opt/httpd: Permission denied',
      'exit status 126: no permission to execute /opt/httpd',
    ],
    ['monitor', 7, '/a/Web: line 9: pidof: command not found\nstopped', 'the command pidof was not found'],
    [
      'monitor',
      3,
      '',
      'monitor exited 3, which means "stopped" only for init scripts: an OCF agent must exit 7',
    ],
    ['start', 1, 'cat: /a: No such file or directory\nError: user: not found', undefined],
    ['start', 0, '/a/Web: 12: logger: not found', undefined],
    ['start', 127, 'a: 1: b: not found\nocf-exit-reason:\u001b[31mno\u0000disk\u001b[0m', 'no disk'],
  ] as const) {
    assert.equal(
      interpretExit(createAction(1, operation), { status, stdout: '', stderr }).exitReason,
      reason,
    );
  }
  const script = createAction(1, 'monitor', { agent: { standard: 'lsb', type: 'web' } });
  assert.equal(interpretExit(script, { status: 3, stdout: '', stderr: '' }).exitReason, undefined);
});

test('the log and the result of a failed action have both outputs', () => {
  const bench = new ExecutorBench();
  for (const status of [0, 1]) {
    bench.request({ kind: 'execute', action: createAction(status, 'start') });
    bench.feed({
      kind: 'exited',
      effect: status + 1,
      status,
      stdout: `out ${status}\n`,
      stderr: `err ${status}\n`,
    });
  }
  assert.deepEqual(
    bench.messages.flatMap(message => message.split('printed: ')[1] ?? []),
    ['err 0', 'out 1', 'err 1'],
  );
  assert.deepEqual(
    bench.state.unacknowledged.map(({ errorOutput }) => errorOutput),
    [undefined, 'err 1'],
  );
});

test('the flight record explains a timeout, also if the agent survives SIGKILL', () => {
  for (const isKilled of [true, false]) {
    const bench = new ExecutorBench();
    bench.request({ kind: 'execute', action: createAction(1, 'stop') });
    bench.advanceTo(20_000);
    const record = {
      summary: 'stop hung in `umount /srv` (state D) for 19 s',
      details: ['load'],
      file: '/file',
    };
    bench.feed({ kind: 'recorded', effect: 1, record });
    if (isKilled)
      bench.feed({ kind: 'exited', effect: 1, signal: 'SIGTERM', stdout: 'unmounting', stderr: '' });
    bench.advanceTo(24_000);
    const [result] = bench.state.unacknowledged;
    assert.equal(result.exitReason, `Agent did not complete within 20s: ${record.summary}`);
    assert.equal(result.output, isKilled ? 'unmounting' : undefined);
    assert.equal(result.errorOutput, 'the flight record is in /file');
    assert.ok(bench.messages.includes('info stop of web at its timeout: load'));
  }
});

test('each problem of metadata has its own message in the log', () => {
  const bench = new ExecutorBench();
  for (const [i, [status, stdout]] of [
    [0, '<resource-agent/>'],
    [3, ''],
    [0, ''],
    [0, '\n<a>'],
    [0, '<a/>'],
  ].entries()) {
    bench.request({
      kind: 'metadata',
      asker: 'controller',
      request: i,
      agent: createAction(1, 'start').agent,
    });
    bench.feed({ kind: 'exited', effect: i + 1, status, stdout, stderr: '' });
  }
  assert.match(
    bench.messages.join('\n'),
    /^warning agent ocf:heartbeat:Dummy: .* failed with exit status 3\n.* printed nothing.*\n.* not valid XML: line 2.*\n.* <a> instead of <resource-agent>$/,
  );
});

test('an exit status that OCF does not define is reported as 1, with the number in the reason', () => {
  const report = (status: number) => {
    const bench = new ExecutorBench();
    bench.request({ kind: 'execute', action: createAction(1, 'start') });
    bench.feed({ kind: 'exited', effect: 1, status, stdout: '', stderr: '' });
    const [{ exitStatus, exitReason }] = bench.state.unacknowledged;
    return [exitStatus, exitReason];
  };
  assert.deepEqual(report(193), [1, 'exit status 193, which OCF does not define']);
  assert.deepEqual(report(127), [1, 'exit status 127: a command of the agent was not found']);
  assert.deepEqual(report(190), [190, undefined]);
});

test('the log names the signal that has ended the action meta-data', () => {
  const bench = new ExecutorBench();
  bench.request({ kind: 'metadata', asker: 'controller', request: 1, agent: createAction(1, 'start').agent });
  bench.feed({ kind: 'exited', effect: 1, signal: 'SEGV', stdout: '', stderr: '' });
  assert.match(bench.messages.join(), /meta-data was ended by signal SEGV/);
});

test('a refused login is the reason of a failed monitor of Galera, and not its "Unknown state"', () => {
  const stderr = `ERROR 1045 (28000): Access denied for user 'root'@'localhost' (using password: NO)
ocf-exit-reason:local node <a> is started, but not in primary mode. Unknown state.`;
  const readReason = (type: string) =>
    interpretExit(
      { agent: { standard: 'ocf', provider: 'heartbeat', type }, operation: 'monitor' },
      { status: 1, stdout: '', stderr },
    ).exitReason;

  assert.match(readReason('galera'), /^the agent cannot log in to MariaDB: Access denied for user 'root'/);
  assert.match(readReason('Dummy'), /Unknown state/);
});
