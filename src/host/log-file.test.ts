import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import {
  appendFileSync,
  existsSync,
  lchownSync,
  linkSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { createTestFolder, NOBODY, REQUIRES_ROOT } from '../../test/support/hosts/test-folder.ts';
import { waitForDisks } from '../system/blocking-queue.ts';
import { AgentLog } from './agents/agent-log.ts';
import { openNodeLog } from './log.ts';
import { openSystemLog } from './service/system-log.ts';

const LIMIT = 16 * 1024 * 1024;
/** Like a daemon, the tests keep their files open. */
const logs: unknown[] = [];

function openLog(path: string): (text: string) => Promise<void> {
  const environment = { PCMK_logfile: path, PCMK_logfacility: 'none' };
  const { log } = openSystemLog({ daemon: 'test', environment, owner: undefined });
  logs.push(log);
  return text => {
    log.write('info', text);
    return waitForDisks();
  };
}

const read = (path: string) => readFileSync(path, 'utf8');

test(
  'the link or pipe of another account is moved aside, and the log continues',
  REQUIRES_ROOT,
  async context => {
    const folder = createTestFolder(context);
    writeFileSync(`${folder}/existing`, '');
    symlinkSync('existing', `${folder}/a`);
    symlinkSync('missing', `${folder}/b`);
    execFileSync('mkfifo', [`${folder}/c`]);
    for (const name of 'abc') {
      lchownSync(`${folder}/${name}`, NOBODY, NOBODY);
      await openLog(`${folder}/${name}`)('line');
      assert.ok(statSync(`${folder}/${name}`).isFile());
      assert.match(read(`${folder}/${name}`), /info: line\n.*moved a foreign link/);
    }
    assert.equal(read(`${folder}/existing`), '');
    assert.ok(!existsSync(`${folder}/missing`));
  },
);

test("an administrator's link is followed, and a hard link is not", async context => {
  const folder = createTestFolder(context);
  writeFileSync(`${folder}/target`, '');
  symlinkSync('target', `${folder}/soft`);
  linkSync(`${folder}/target`, `${folder}/hard`);
  for (const name of ['soft', 'hard']) await openLog(`${folder}/${name}`)(name);
  assert.match(read(`${folder}/target`), /^.*info: soft\n$/);
});

test('the log of a host is left to logrotate, and continues after copytruncate', async context => {
  const folder = createTestFolder(context);
  const path = `${folder}/pacemaker.log`;
  writeFileSync(path, '');
  truncateSync(path, 100 * LIMIT);
  const write = openLog(path);
  await write('last');
  assert.deepEqual(readdirSync(folder), ['pacemaker.log']);
  assert.ok(statSync(path).size > 100 * LIMIT);
  truncateSync(path);
  await write('first');
  assert.match(read(path), /^\w.*info: first\n$/);
});

test('a full log in the folder of a node becomes NAME.1', async context => {
  const folder = createTestFolder(context);
  writeFileSync(`${folder}/test.log`, '');
  truncateSync(`${folder}/test.log`, LIMIT - 1);
  const log = openNodeLog({ folder, node: 'node1', daemon: 'test' });
  logs.push(log);
  for (const text of ['last', 'first']) {
    log.write('info', text);
    await waitForDisks();
  }
  assert.ok(read(`${folder}/test.log.1`).endsWith('info: last\n'));
  assert.match(read(`${folder}/test.log`), /^.*info: first\n$/);
});

test('after logrotate has renamed the file, a new one has the configured mode', {
  timeout: 60_000,
}, async context => {
  const path = `${createTestFolder(context)}/pacemaker.log`;
  const write = openLog(path);
  await write('before');
  renameSync(path, `${path}-old`);
  while (!existsSync(path)) await wait(100).then(() => write('after'));
  assert.match(read(path), /after/);
  assert.equal(statSync(path).mode & 0o777, 0o660);
});

test('each line of an agent is moved once, and the file is emptied when no agent runs', context => {
  const moved: string[] = [];
  const log = new AgentLog(`${createTestFolder(context)}/agents.log`, text => moved.push(text));
  log.moveLines({ isIdle: true });
  for (const line of ['één\n', 'two']) {
    appendFileSync(log.path, line);
    log.moveLines({ isIdle: false });
  }
  assert.notEqual(read(log.path), '');
  log.moveLines({ isIdle: true });
  assert.equal(read(log.path), '');
  assert.deepEqual(moved, ['één\n', 'two\n']);
});
