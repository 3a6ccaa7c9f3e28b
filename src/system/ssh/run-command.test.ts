import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { withFakeSsh } from '../../../test/support/hosts/fake-ssh.ts';
import { withTemporaryFolder } from '../temporary-folder.ts';
import { isUnknownResult } from './host-command.ts';
import { writeHostFile } from './host-files.ts';
import { findUser, listLogins } from './logins.ts';
import { runCommand } from './run-command.ts';

const runWithLogin = (login: string, command) =>
  withFakeSsh(login, () => runCommand({ host: 'localhost', ...command }));

for (const shell of ['/bin/sh', '/bin/bash', '/bin/zsh']) {
  const skip = !existsSync(shell) && `${shell} is not installed`;
  test(`the login shell ${shell} and its greeting change no result`, { skip }, async () => {
    const login = `printf Welcome; echo Beware >&2; SHELL=${shell} exec ${shell} -c "$line"`;
    // zsh reserves both variables, does not split words, and refuses a pattern without a match.
    const script = `path='ä b'; status=3; printf '%s,' $path /none*; cat; echo bad >&2; exit $status`;
    const result = await runWithLogin(login, { script, input: 'one\ntwo' });
    assert.deepEqual(result, { status: 3, output: 'ä,b,/none*,one\ntwo', errors: 'bad\n' });
  });
}

test('a login that does not run the script is no success', async () => {
  const result = await runWithLogin('echo Please log in as admin', { script: 'true' });
  assert.ok(isUnknownResult(result));
  assert.match(result.errors, /log in as admin/);
});

test('a login that hangs ends at its own time limit', async () => {
  const result = await runWithLogin('exec sleep 100', {
    host: 'other@localhost',
    script: 'true',
    loginSeconds: 0.1,
  });
  assert.match(result.errors, /no result within 0.1 s/);
});

test('a command ends at its timeout, even if its child keeps the output open', async () => {
  const script = '(while echo; do sleep 0.05; done) & wait';
  const result = await runCommand({ script, timeoutSeconds: 0.1 });
  assert.ok(isUnknownResult(result));
  assert.match(result.errors, /no result within 0.1 s/);
});

test('a file stays as it was if the connection ends in the middle of its content', () =>
  withTemporaryFolder(async folder => {
    const path = `${folder}/corosync.conf`;
    await writeHostFile(runCommand, { path, content: 'öld' });
    const result = await writeHostFile(command => runCommand({ ...command, input: 'ne' }), {
      path,
      content: 'new',
    });
    assert.match(result.errors, /has not arrived whole/);
    assert.equal(readFileSync(path, 'utf8'), 'öld');
    assert.deepEqual(readdirSync(folder), ['corosync.conf']);
  }));

const USERS = 'alice@node1\nadmin@node2\n';

for (const [title, destination, sudoUser, users, expected] of [
  ['root without sudo logs in as itself', 'node2', undefined, '', 'root>node2'],
  ['the person behind sudo is tried after root', 'node2', 'bob', '', 'root>node2 bob>node2'],
  ['a named account first gets the keys of the person', 'x@node2', 'bob', '', 'bob>x@node2 root>x@node2'],
  [
    'root is tried last if the set-up has used other accounts',
    'NODE2',
    'bob',
    USERS,
    'alice>admin@NODE2 bob>NODE2 alice>NODE2 root>NODE2',
  ],
  [
    'a job of root uses the accounts of the set-up',
    'node2',
    undefined,
    USERS,
    'alice>admin@node2 alice>node2 root>node2',
  ],
]) {
  test(title, () => {
    const logins = listLogins(destination, { hostName: 'node1', sudoUser, users });
    assert.equal(logins.map(login => `${login.account ?? 'root'}>${login.destination}`).join(' '), expected);
  });
}

test('the file of the accounts can have comments, any end of lines, and names with a domain', () => {
  assert.equal(findUser('\ufeffa@n1\r\n# b@n1\r\nn1\n@n1', 'n1'), 'a');
  assert.equal(findUser('a@n1\r b@example.org@n1 # new', 'n1'), 'b@example.org');
});

for (const [signal, status] of [
  ['HUP', 0],
  ['INT', 255],
]) {
  test(`after SIG${signal} for the job of a procedure, its step has the status ${status}`, () => {
    // The shell of the step is a child of the procedure, which leads the process group of the job.
    const script = `kill -${signal} -$PPID; ${status === 0 ? '' : 'exec sleep 60'}`;
    const source = `import { runCommand } from '${import.meta.resolve('./run-command.ts')}';
      process.on('SIGHUP', () => {}).once('SIGINT', () => {});
      process.stdout.write(String((await runCommand({ script: '${script}' })).status));`;
    const { stdout } = spawnSync('setsid', ['-w', process.execPath, '--input-type=module', '-e', source]);
    assert.equal(String(stdout), String(status));
  });
}
