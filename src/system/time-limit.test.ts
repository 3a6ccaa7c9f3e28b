import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { needsLinux } from '../../test/support/hosts/needs-linux.ts';
import { limitTime } from './time-limit.ts';

const OPTIONS = { skip: needsLinux };

/** Returns when no process has the pipes open any more. */
function run(seconds: number, script: string, input = '') {
  const [program, ...words] = limitTime(seconds, ['sh', '-c', script]);
  const { status, signal, stdout, error } = spawnSync(program, words, {
    input,
    encoding: 'utf8',
    timeout: 20_000,
  });
  assert.ifError(error);
  return { status, signal, stdout };
}

test('a command within its time keeps its input, its output and its status', OPTIONS, () =>
  assert.deepEqual(run(60, 'cat; exit 3', 'text'), { status: 3, signal: null, stdout: 'text' }),
);

test('the limit also kills a child that ignores SIGTERM', OPTIONS, () =>
  assert.deepEqual(run(0.2, "trap '' TERM; sleep 60 | cat"), { status: null, signal: 'SIGKILL', stdout: '' }),
);

test('a daemon of a command that has ended outlives the limit', OPTIONS, () =>
  assert.equal(run(1, '{ sleep 1.3; echo alive; } &').stdout, 'alive\n'),
);
