import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { test } from 'node:test';
import { PLAIN_LOGIN, withFakeSsh } from '../../../test/support/hosts/fake-ssh.ts';
import { type HostResult, isUnknownResult, type Script } from './host-command.ts';
import { runCommand, withOpenShells } from './run-command.ts';

const run = (script: string, options: Partial<Script> = {}): Promise<HostResult> =>
  runCommand({ host: 'open.invalid', script, ...options });

/** `countCommands` has the ssh commands after the login. */
const withHost = (work: (countCommands: () => number) => Promise<void>, login = PLAIN_LOGIN) =>
  withFakeSsh(login, async listCalls => {
    await run(':');
    const logins = listCalls().length;
    await withOpenShells(() => work(() => listCalls().length - logins));
  });

for (const shell of ['/bin/sh', '/bin/bash', '/bin/zsh']) {
  const skip = !existsSync(shell) && `${shell} is not installed`;
  test(`scripts share one ssh command behind ${shell} and its greeting, and nothing else`, { skip }, () =>
    withHost(async countCommands => {
      const input = `it's $HOME \\n %s\n\n`;
      const first = await run(`name=ä; cd /usr; printf '%s\\0' $name; cat; echo bad >&2; exit 3`, { input });
      assert.deepEqual(first, { status: 3, output: `ä\0${input}`, errors: 'bad' });

      const second = await run('echo "[$name]"; [ "$PWD" != /usr ] && cat');
      assert.deepEqual(second, { status: 0, output: '[]\n', errors: '' });
      assert.equal(countCommands(), 1);
    }, `printf Welcome; echo Beware >&2; SHELL=${shell} exec ${shell} -c "$line"`),
  );
}

test('a script with a syntax error or an unread input leaves its shell usable', () =>
  withHost(async countCommands => {
    assert.equal((await run("echo 'open")).status, 2);
    assert.equal((await run('true', { input: 'x'.repeat(100_000) })).status, 0);
    assert.equal((await run('echo next')).output, 'next\n');
    assert.equal(countCommands(), 1);
  }));

test('the output of a child that outlives its script belongs to that script', () =>
  withHost(async () => {
    assert.equal((await run('(sleep 0.1; echo late) 2>/dev/null & echo early')).output, 'early\nlate\n');
    assert.equal((await run('echo next')).output, 'next\n');
  }));

test('a script that hangs delays no other, and ends at its timeout with its output so far', () =>
  withHost(async countCommands => {
    await run(':');
    const hanging = run('echo begun; while printf .; do sleep 0.05; done', { timeoutSeconds: 1 });
    assert.equal((await run('echo beside')).output, 'beside\n');

    const result = await hanging;
    assert.ok(isUnknownResult(result));
    assert.match(result.output, /^begun\n\.+$/);
    assert.equal(result.errors, 'no result within 1 s\n');
    assert.equal((await run('echo next')).output, 'next\n');
    assert.equal(countCommands(), 2);
  }));

test('a lost connection gives an unknown result with the reason, and the next script a new shell', () =>
  withHost(async () => {
    const result = await run('kill $SESSION');
    assert.ok(isUnknownResult(result));
    assert.match(result.errors, /Connection closed\n$/);
    assert.equal((await run('echo next')).output, 'next\n');
  }, `sh -c "export SESSION=\\$\\$; $line" || { echo Connection closed >&2; exit 255; }`));

test('an input with any bytes gets an ssh command of its own', () =>
  withHost(async countCommands => {
    assert.equal((await run('cat', { input: 'a\0b' })).output, 'a\0b');
    assert.equal((await run('cat', { input: Buffer.from('c') })).output, 'c');
    assert.equal(countCommands(), 2);
  }));
