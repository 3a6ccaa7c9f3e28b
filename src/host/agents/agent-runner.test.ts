import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import type { ExecutorEvent } from '../../core/daemons/contract.ts';
import { waitForDisks } from '../../system/blocking-queue.ts';
import { readProcess, sendSignal } from '../../system/process-table.ts';
import { SecretStore } from '../../system/secrets/secret-store.ts';
import { AgentRunner } from './agent-runner.ts';

const root = mkdtempSync(join(tmpdir(), 'agents-'));
after(() => rmSync(root, { recursive: true, force: true }));

type AgentEvent = Extract<ExecutorEvent, { readonly kind: 'exited' | 'spawn-failed' }>;

class RunnerUnderTest {
  readonly agents: AgentRunner;
  readonly #callbacks = new Map<number, (event: AgentEvent) => void>();

  constructor() {
    this.agents = new AgentRunner({
      folders: {
        ocfRoot: join(root, 'ocf'),
        project: join(root, 'project'),
        initScripts: join(root, 'init.d'),
        fence: [join(root, 'sbin')],
      },
      commandFolder: join(root, 'bin'),
      stateFolder: join(root, 'run'),
      secretFolder: join(root, 'secrets'),
      processRecordFolder: join(root, 'run', 'actions'),
      environment: {
        PATH: process.env.PATH,
        HOME: '/root',
        NODE_OPTIONS: '--no-warnings',
        UV_THREADPOOL_SIZE: '32',
        LC_ALL: 'de_DE',
        OCF_TRACE_RA: '1',
        OCF_RESKEY_other: '1',
      },
      post: event => this.#callbacks.get(event.effect)?.(event),
    });
  }

  run(
    effect: number,
    standard: string,
    type: string,
    action: string,
    parameters = {},
    { before, ...more } = {},
  ): Promise<AgentEvent> {
    const event = new Promise<AgentEvent>(resolve => this.#callbacks.set(effect, resolve));
    const provider = standard === 'ocf' ? { provider: 'test' } : {};
    const request = {
      kind: 'spawn',
      effect,
      agent: { standard, ...provider, type },
      action,
      parameters,
      resource: 'thing:1',
      ...more,
    };
    this.agents.spawn(request, undefined, before);
    return event;
  }
}

function script(path: string, body: string): void {
  const file = join(root, path);
  mkdirSync(join(file, '..'), { recursive: true });
  writeFileSync(file, `#!/bin/sh\n${body}\n`);
  chmodSync(file, 0o755);
}

const output = async (run: Promise<AgentEvent>): Promise<string> => {
  const event = await run;
  assert.ok(event.kind === 'exited', JSON.stringify(event));
  return event.stdout;
};

test('an OCF agent gets the variables of the OCF standard, and none of Node.js', async () => {
  script('ocf/resource.d/test/Env', '[ -z "$UV_THREADPOOL_SIZE" ] || exit; echo "action=$1"; env | sort');
  const runner = new RunnerUnderTest();
  const text = await output(
    runner.run(1, 'ocf', 'Env', 'monitor', {
      ip: '10.0.0.1',
      'CRM_meta_on-node': 'n1',
      'CRM_meta_a#b': 'x',
      OCF_CHECK_LEVEL: '10',
    }),
  );
  const lines = text.split('\n');
  for (const line of [
    'action=monitor',
    'OCF_RESKEY_ip=10.0.0.1',
    'OCF_RESKEY_CRM_meta_on_node=n1',
    'OCF_CHECK_LEVEL=10',
    'OCF_RA_VERSION_MAJOR=1',
    'OCF_RA_VERSION_MINOR=1',
    'OCF_RESOURCE_INSTANCE=thing:1',
    'OCF_RESOURCE_PROVIDER=test',
    'OCF_RESOURCE_TYPE=Env',
    'OCF_EXIT_REASON_PREFIX=ocf-exit-reason:',
    `OCF_ROOT=${join(root, 'ocf')}`,
    `HA_SBIN_DIR=${join(root, 'bin')}`,
    'HA_cluster_type=corosync',
    'PCMK_service=pacemaker-execd',
    'LC_ALL=C',
    'OCF_TRACE_RA=1',
  ]) {
    assert.ok(lines.includes(line), `${line} in ${text}`);
  }
  assert.doesNotMatch(text, /NODE_OPTIONS|CRM_meta_a|OCF_RESKEY_other/);
  assert.match(text, new RegExp(`^PATH=${join(root, 'bin')}:`, 'm'));
});

test('an agent gets secret values from the store; without them, only a stop runs', async () => {
  script('ocf/resource.d/test/Secret', 'echo "$OCF_RESKEY_password"');
  const runner = new RunnerUnderTest();
  const run = (effect: number, action: string) =>
    runner.run(effect, 'ocf', 'Secret', action, { password: 'lrm://' });
  const failed = await run(1, 'start');
  assert.ok(failed.kind === 'spawn-failed' && failed.reason === 'no-secrets');
  assert.equal(await output(run(2, 'stop')), 'lrm://\n');
  const needless = await runner.run(
    4,
    'ocf',
    'Secret',
    'stop',
    { password: 'lrm://' },
    { needsSecrets: true },
  );
  assert.ok(needless.kind === 'spawn-failed' && needless.reason === 'no-secrets');
  new SecretStore(join(root, 'secrets')).write({ resource: 'thing', parameter: 'password' }, 'x');
  assert.equal(await output(run(3, 'start')), 'x\n');
});

test('agents of this project take precedence over those in OCF_ROOT', async () => {
  script('ocf/resource.d/test/Twice', 'echo ocf-root');
  script('project/ocf/test/Twice', 'echo project');
  assert.equal(await output(new RunnerUnderTest().run(1, 'ocf', 'Twice', 'start')), 'project\n');
});

test('a missing agent and an agent without permission to execute are distinguished', async () => {
  mkdirSync(join(root, 'ocf/resource.d/test'), { recursive: true });
  writeFileSync(join(root, 'ocf/resource.d/test/Plain'), '');
  const runner = new RunnerUnderTest();
  const reasons = [];
  for (const type of ['Missing', 'Plain', '../test/Plain', '.hidden']) {
    const event = await runner.run(1, 'ocf', type, 'start');
    reasons.push(event.kind === 'spawn-failed' && event.reason);
  }
  assert.deepEqual(reasons, ['not-installed', 'denied', 'not-installed', 'not-installed']);
});

for (const [text, executedNothing] of [
  ['#!/usr/bin/env missing-interpreter\n', true],
  ['#!/usr/bin/env sh\r\n', true],
  ['#!/usr/bin/env sh\nenv missing-command\n', undefined],
  ['#!/bin/sh\nmissing-command\n', undefined],
])
  test(`the agent ${JSON.stringify(text)} has executed ${executedNothing ? 'nothing' : 'something'}`, async () => {
    script('ocf/resource.d/test/Header', '');
    writeFileSync(join(root, 'ocf/resource.d/test/Header'), text);
    const event = await new RunnerUnderTest().run(1, 'ocf', 'Header', 'start');
    assert.ok(event.kind === 'exited' && event.status >= 126);
    assert.equal(event.executedNothing, executedNothing);
  });

test('the result has the exit status and at most 64 KiB of each output', async () => {
  script('ocf/resource.d/test/Loud', 'head -c 200000 /dev/zero | tr "\\0" x; echo bad >&2; exit 7');
  const event = await new RunnerUnderTest().run(1, 'ocf', 'Loud', 'start');
  assert.ok(event.kind === 'exited');
  assert.deepEqual([event.status, event.stdout.length, event.stderr], [7, 65_536, 'bad\n']);
});

test('an action ends when its agent exits, even if a daemon keeps the output open', async () => {
  script('ocf/resource.d/test/Daemon', `sleep 30 & echo $! >${root}/daemon; echo started`);
  const startedAt = Date.now();
  assert.equal(await output(new RunnerUnderTest().run(1, 'ocf', 'Daemon', 'start')), 'started\n');
  assert.ok(Date.now() - startedAt < 5000);
  const daemon = Number(readFileSync(join(root, 'daemon'), 'utf8'));
  assert.ok(process.kill(daemon, 0), 'the daemon is still running');
  process.kill(daemon, 'SIGKILL');
});

test('a signal ends the whole process group, including processes that ignore TERM', async () => {
  script(
    'ocf/resource.d/test/Stubborn',
    `sh -c 'trap "" TERM; echo $$ >${root}/stubborn; sleep 30; sleep 30' & wait`,
  );
  const runner = new RunnerUnderTest();
  const ended = runner.run(1, 'ocf', 'Stubborn', 'start');
  while (!existsSync(join(root, 'stubborn')) || readFileSync(join(root, 'stubborn'), 'utf8') === '') {
    await wait(5);
  }
  runner.agents.signal(1, 'TERM');
  const end = await ended;
  assert.ok(end.kind === 'exited');
  assert.equal(end.signal, 'SIGTERM');
  const pid = Number(readFileSync(join(root, 'stubborn'), 'utf8'));
  // Without /proc, a killed orphan counts as alive until the first process has collected it.
  for (let waitedMs = 0; waitedMs < 5000 && isAlive(pid); waitedMs += 5) await wait(5);
  assert.equal(isAlive(pid), false);
});

test('with on-fail=block, a signal ends the agent and leaves the service that it has started', async context => {
  const file = join(root, 'blocked');
  script('ocf/resource.d/test/Blocked', `sleep 30 >/dev/null 2>&1 & echo $! >${file}; wait`);
  const runner = new RunnerUnderTest();
  const ended = runner.run(1, 'ocf', 'Blocked', 'start', { CRM_meta_on_fail: 'block' });
  while (!existsSync(file) || readFileSync(file, 'utf8') === '') await wait(5);
  const pid = Number(readFileSync(file, 'utf8'));
  context.after(() => process.kill(pid));
  runner.agents.signal(1, 'TERM');
  await ended;
  assert.equal(isAlive(pid), true);
});

/** Whether the process exists and is not a zombie. */
const isAlive = (pid: number): boolean => readProcess(pid)?.state !== 'ended' && sendSignal(pid, 0);

test('a fence agent gets its parameters on standard input', async () => {
  script('sbin/fence_test', 'cat; echo $PCMK_service');
  const text = await output(
    new RunnerUnderTest().run(1, 'stonith', 'fence_test', 'off', { port: 'n1', note: 'a\nb=c' }),
  );
  assert.equal(text, 'port=n1\nnote=a b=c\naction=off\npacemaker-fenced\n');
});

test('lsb and service run an init script, whose header becomes its metadata', async () => {
  script(
    'init.d/thing',
    '### BEGIN INIT INFO\n# Provides: thing\n# Short-Description: A thing\n### END INIT INFO\n[ "$1" = status ] && exit 3',
  );
  const runner = new RunnerUnderTest();
  for (const standard of ['lsb', 'service']) {
    const event = await runner.run(1, standard, 'thing', 'status');
    assert.equal(event.kind === 'exited' && event.status, 3);
  }
  assert.match(await output(runner.run(1, 'lsb', 'thing', 'meta-data')), /<shortdesc lang="en">A thing</);
});

test('an agent runs again for its metadata only after its file has changed, or after a failure', async () => {
  const runner = new RunnerUnderTest();
  const readMetadata = () => output(runner.run(1, 'ocf', 'Upgraded', 'meta-data'));
  script('ocf/resource.d/test/Upgraded', 'echo $$; exit 1');
  assert.notEqual(await readMetadata(), await readMetadata());
  script('ocf/resource.d/test/Upgraded', 'echo old $$');
  assert.equal(await readMetadata(), await readMetadata());
  script('ocf/resource.d/test/Upgraded', 'echo new');
  assert.equal(await readMetadata(), 'new\n');
});

test('a stalled read of a secret holds up no other agent, and its action does not begin after its kill', async () => {
  script('ocf/resource.d/test/Counted', `echo $1 >>${root}/calls; cat ${root}/calls`);
  const [store, name] = [new SecretStore(join(root, 'secrets')), { resource: 'thing:1', parameter: 'slow' }];
  store.write(name, 'value');
  rmSync(store.pathOf(name));
  spawnSync('mkfifo', [store.pathOf(name)]);
  const runner = new RunnerUnderTest();
  const stalled = runner.run(1, 'ocf', 'Counted', 'start', { slow: 'lrm://' });
  assert.equal(await output(runner.run(2, 'ocf', 'Counted', 'monitor')), 'monitor\n');
  runner.agents.signal(1, 'TERM');
  assert.partialDeepStrictEqual(await stalled, { kind: 'exited', signal: 'SIGTERM' });
  writeFileSync(store.pathOf(name), 'value');
  await waitForDisks();
  await runner.run(3, 'ocf', 'Counted', 'stop');
  assert.equal(await output(runner.run(4, 'ocf', 'Counted', 'monitor')), 'monitor\nstop\nmonitor\n');
});

test('the result of an agent counts as arrived while its service keeps the output open', async () => {
  script('ocf/resource.d/test/Parent', 'sleep 2 &');
  const runner = new RunnerUnderTest();
  const result = runner.run(1, 'ocf', 'Parent', 'start');
  let wasReading = false;
  const timer = setInterval(() => {
    wasReading ||= runner.agents.isReading;
  }, 1);
  await result;
  clearInterval(timer);
  assert.ok(wasReading);
  assert.ok(!runner.agents.isReading);
});

test('an agent waits for the work before it, which is left out if the agent will not run', async () => {
  script('ocf/resource.d/test/Second', `cat ${root}/first`);
  const runner = new RunnerUnderTest();
  let count = 0;
  async function before(): Promise<void> {
    count += 1;
    await wait(100);
    writeFileSync(`${root}/first`, 'done');
  }

  const killed = runner.run(1, 'ocf', 'Second', 'stop', {}, { before });
  runner.agents.signal(1, 'TERM');
  await killed;
  await runner.run(2, 'ocf', 'Missing', 'stop', {}, { before });
  assert.equal(await output(runner.run(3, 'ocf', 'Second', 'stop', {}, { before })), 'done');
  assert.equal(count, 1);
});
