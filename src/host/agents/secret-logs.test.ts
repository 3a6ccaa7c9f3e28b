import assert from 'node:assert/strict';
import { appendFileSync, existsSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createTestFolder } from '../../../test/support/hosts/test-folder.ts';
import { SecretStore } from '../../system/secrets/secret-store.ts';
import { AgentLog } from './agent-log.ts';
import { AgentRunner } from './agent-runner.ts';
import { parseAgentMessages, SecretLogs } from './secret-logs.ts';

const LIBRARY = '/usr/lib/ocf/lib/heartbeat/ocf-shellfuncs';
const skip = !existsSync(LIBRARY) && 'resource-agents is not installed';

/** Runs a shell script as an agent whose parameter `login` is kept by `cibsecret`. Its `logger` prints a word. */
async function runScript(
  context: TestContext,
  script: string,
  { value = 'Sesame-4711', login = 'lrm://', standard = 'ocf', action = 'start', isTool = false } = {},
) {
  const root = createTestFolder(context);
  const program = join(root, 'Agent');
  writeFileSync(program, `#!/bin/sh\nlogger() { echo syslog; }\n${script}`, { mode: 0o755 });
  new SecretStore(root).write({ resource: 'db', parameter: 'login' }, value);
  const lines: string[] = [];
  const append = (text: string) => lines.push(text);
  const logs = {
    logFolder: root,
    agentLog: new AgentLog(join(root, 'log'), append),
    secretLogs: new SecretLogs(root, append),
  };
  const { promise, resolve } = Promise.withResolvers<{ stdout: string; stderr: string }>();
  await new AgentRunner({
    program,
    post: resolve,
    secretFolder: root,
    stateFolder: root,
    commandFolder: root,
    environment: { HA_debug: '1' },
    folders: { ocfRoot: '/usr/lib/ocf', project: root, initScripts: root, fence: [] },
    ...(!isTool && logs),
  }).spawn({
    kind: 'spawn',
    effect: 1,
    resource: 'db',
    agent: { standard, type: 'Agent' },
    action,
    parameters: { login },
  });
  return { ...(await promise), log: lines.join('') };
}

for (const value of [
  'Sesame-4711',
  'two  blanks',
  'first line\nsecond',
  String.raw`a\tb\\c\101d`,
  String.raw`an-early\cend`,
  `it's "$1"`,
])
  test(`the log hides the stored value ${JSON.stringify(value)}`, async context => {
    const script =
      'exec >>"$HA_LOGFILE"; echo "-p$OCF_RESKEY_login"; echo -p$OCF_RESKEY_login; printf %s "-p$OCF_RESKEY_login"';
    assert.match((await runScript(context, script, { value })).log, /^(?:-p\*{6}\n?){3}$/);
  });

test('only an agent without secrets gets a facility, and its log hides an evident password', async context => {
  const script = 'echo "[$HA_LOGFACILITY] password=evident" >>"$HA_LOGFILE"';
  assert.equal((await runScript(context, script)).log, '[] password=******\n');
  assert.equal((await runScript(context, script, { login: 'public' })).log, '[daemon] password=******\n');
});

test('the library of resource-agents logs each message once, without the secret', { skip }, async context => {
  const script = `. ${LIBRARY}; ocf_log debug "$OCF_RESKEY_login"; ocf_run false "admin:$OCF_RESKEY_login"`;
  const { log, stdout, stderr } = await runScript(context, script);
  const error = 'ERROR: command failed: false admin:******';
  assert.deepEqual(
    parseAgentMessages(log).map(({ text }) => text),
    ['DEBUG: ******', error],
  );
  assert.equal(stdout, '');
  assert.equal(stderr, `${error}\n`);
});

test('a validation neither prints a stored value nor lets the agent use the system log', async context => {
  const { stdout } = await runScript(context, 'echo "[$HA_LOGFACILITY] $OCF_RESKEY_login"', {
    isTool: true,
    action: 'validate-all',
  });
  assert.equal(stdout, '[] ******\n');
});

test('a successful fence agent has its secrets hidden, except in its list of hosts', async context => {
  const run = (action: string) =>
    runScript(context, 'echo node1', { standard: 'stonith', action, value: 'node1' });
  assert.equal((await run('reboot')).stdout, '******\n');
  assert.equal((await run('list')).stdout, 'node1\n');
});

function openLogs(folder: string) {
  const lines: string[] = [];
  return { lines, logs: new SecretLogs(folder, text => lines.push(text)) };
}

test('half a line waits for its end, in a file that only its owner reads', context => {
  const { lines, logs } = openLogs(createTestFolder(context));
  const { path } = logs.open('db', ['Sesame-4711']);
  for (const part of ['one\nwith Sesa', 'me-4711\n']) {
    appendFileSync(path, part);
    logs.moveLines();
  }
  assert.deepEqual(lines, ['one\n', 'with ******\n']);
  assert.equal(statSync(path).mode & 0o777, 0o600);
});

test('a child that logs after its action has the earlier secret hidden', context => {
  const { lines, logs } = openLogs(createTestFolder(context));
  for (const secret of ['old-value', 'new-value']) {
    const { path } = logs.open('db', [secret]);
    logs.close('db');
    appendFileSync(path, 'old-value\n');
    logs.moveLines();
    assert.deepEqual(lines.splice(0), ['******\n']);
    assert.equal(statSync(path).size, 0);
  }
});

test('after a restart of the executor, old lines wait for the secrets of their resource', context => {
  const folder = createTestFolder(context);
  appendFileSync(openLogs(folder).logs.open('db', ['db-value']).path, 'db-value\n');
  const { lines, logs } = openLogs(folder);
  for (const resource of ['web', 'db']) {
    logs.open(resource, [`${resource}-value`]);
    logs.close(resource);
  }
  assert.deepEqual(lines, ['******\n']);
});

test('the system log gets the tag and the level of a message from the shell or from Python', () =>
  assert.deepEqual(
    parseAgentMessages(
      'Dec 30 03:00:00 mysql(db)[7]:    ERROR: one\ntwo\nazure(ip)[8]:\tDec 30 03:00:01 WARNING: three\n',
    ),
    [
      { tag: 'mysql(db)[7]', level: 'err', text: 'ERROR: one' },
      { tag: 'mysql(db)[7]', level: 'err', text: 'two' },
      { tag: 'azure(ip)[8]', level: 'warning', text: 'WARNING: three' },
    ],
  ));
