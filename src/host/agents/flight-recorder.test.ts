import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { listProcesses } from '../../system/process-table.ts';
import { SecretStore } from '../../system/secrets/secret-store.ts';
import { AgentRunner } from './agent-runner.ts';
import { findBlockingProcess } from './process-tree.ts';
import { abbreviateCommand, createSecretFilter } from './secret-filter.ts';

async function waitUntil(condition: () => boolean): Promise<void> {
  while (!condition()) await wait(10);
}

function createRunner(context: TestContext, script: string, logFolder = '') {
  const root = mkdtempSync(join(tmpdir(), 'recorder-'));
  context.after(() => rmSync(root, { recursive: true }));
  const program = join(root, 'Agent');
  writeFileSync(program, `#!/bin/sh\ncd ${root}\n${script}\n`, { mode: 0o755 });
  new SecretStore(root).write({ resource: 'db', parameter: 'login' }, 'stored-value');
  const events = [];
  const runner = new AgentRunner({
    folders: { ocfRoot: root, project: root, initScripts: root, fence: [] },
    commandFolder: root,
    stateFolder: root,
    secretFolder: root,
    logFolder: join(root, logFolder),
    program,
    environment: { PATH: process.env.PATH },
    post: event => events.push(event),
  });
  const start = (parameters = {}) =>
    runner.spawn({
      kind: 'spawn',
      effect: 1,
      agent: { standard: 'ocf', type: 'Agent' },
      action: 'stop',
      parameters,
      resource: 'db',
    });
  const takeEvents = async () => {
    await waitUntil(() => events.at(-1)?.kind === 'exited');
    return events.splice(0);
  };
  /** The script writes its id to the file `ready`, and then runs `tail`. */
  const killWhenHung = async () => {
    const readSession = () =>
      existsSync(join(root, 'ready')) && Number(readFileSync(join(root, 'ready'), 'utf8'));
    await waitUntil(() =>
      listProcesses().some(({ session, name }) => name === 'tail' && session === readSession()),
    );
    await wait(500);
    // Without its time limit, the record has the arguments on a busy host, too.
    context.mock.timers.enable({ apis: ['setTimeout'] });
    runner.signalAfterRecord(1, 'TERM');
    context.mock.timers.reset();
    return takeEvents();
  };
  return { root, start, takeEvents, killWhenHung };
}

test('the record of a hanging agent has its processes, output and durations, and no secret', async context => {
  const { root, start, takeEvents, killWhenHung } = createRunner(
    context,
    `[ -n "$OCF_RESKEY_login" ] || exit 0
    seq 100000; echo "logging in with $OCF_RESKEY_login and $OCF_RESKEY_passwd" >&2
    touch $OCF_RESKEY_login other-key; echo $$ >ready
    tail -qf /dev/null $OCF_RESKEY_login other-key | cat`,
  );
  for (let i = 10; i < 40; i += 1)
    writeFileSync(join(root, `timeout-200001${i}T000000.000Z-db-stop.txt`), '');
  start();
  await takeEvents();
  start({ login: 'lrm://', passwd: 'hunter2' });
  const [{ record }, exit] = await killWhenHung();
  assert.match(record.summary, /^stop .* in `tail … \/dev\/null …` \(state S\)/);
  assert.match(
    record.details.join('\n'),
    /WAITS IN.*\n.* sh \S+Agent …\n.* {3}tail .*\n.* {3}cat\nload average: \d.*\npressure.*\nearlier durations.*: \d+ ms$/,
  );
  assert.equal(exit.signal, 'SIGTERM');
  assert.equal(exit.stderr, 'logging in with ****** and ******\n');
  const listFiles = () => readdirSync(root).filter(name => name.startsWith('timeout-'));
  await waitUntil(() => listFiles().length === 20);
  const text = readFileSync(record.file, 'utf8');
  assert.match(
    text,
    /tail -qf \/dev\/null \*{6} other-key\n.*\n {2}100000\nstandard error:\n {2}logging in/s,
  );
  assert.doesNotMatch(text + JSON.stringify([record, exit]), /hunter2|stored-value/);
  assert.doesNotMatch(JSON.stringify(record), /other-key/);
  assert.equal(statSync(record.file).mode & 0o777, 0o600);
  assert.ok(text.length < 5000 && !listFiles().some(name => name.includes('20000120')));
});

test('an agent is killed even if its record cannot be saved', async context => {
  const { start, killWhenHung } = createRunner(context, 'echo $$ >ready; tail -f /dev/null', 'missing');
  start();
  assert.deepEqual(
    (await killWhenHung()).map(({ kind }) => kind),
    ['recorded', 'exited'],
  );
});

test('the exit reason survives a long output', async context => {
  const { start, takeEvents } = createRunner(
    context,
    'seq 100000 >&2; echo ocf-exit-reason:disk full >&2; exit 1',
  );
  start({ password: 'exit' });
  assert.match((await takeEvents())[0].stderr, /^1\n2\n.*\n\[\.\.\.\]\n.*\nocf-exit-reason:disk full\n$/s);
});

test('a blocked process is blamed before a newer one, and neither a daemon nor the reader of a pipe is', () => {
  const create = (pid, parent, depth, properties = {}) => ({
    pid,
    parent,
    depth,
    state: 'S',
    waitChannel: '',
    ageSeconds: 100 - pid,
    name: '',
    ...properties,
  });
  const find = (...tree) =>
    findBlockingProcess([create(2, 1, 0), create(3, 2, 1), ...tree], { session: 2 })?.pid;
  assert.equal(find(create(4, 2, 1)), 4);
  assert.equal(find(create(4, 2, 1, { waitChannel: 'anon_pipe_read' })), 3);
  assert.equal(find(create(4, 2, 1, { state: 'D' }), create(5, 2, 1)), 4);
  assert.equal(find(create(4, 1, 0)), 3);
});

test('passwords are hidden by their name, and inside other values', () => {
  const hide = createSecretFilter({ db_password: 'a.b', options: 'ro,password=x(yz)123', user: 'ann' });
  assert.equal(
    hide('ann a.b axb data.bin -px(yz)123 token=abc'),
    'ann ****** axb data.bin -p****** token=******',
  );
  assert.equal(abbreviateCommand('umount', ['/bin/umount', '/srv']), 'umount /srv');
  assert.equal(abbreviateCommand('redis-cli', ['redis-cli', '-a', 'word', 'save']), 'redis-cli …');
  assert.equal(abbreviateCommand('psql', ['psql: ann word']), 'psql');
});
