/** The invariants of src/agents/resident.ts, with the agent's real scripts. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { endResident, listResidentProcesses, startResident } from '../../src/agents/resident.ts';
import { runAgent } from '../../src/postgresql/agent.ts';
import { readProcess, sendSignal } from '../../src/system/process-table.ts';
import { waitUntil } from '../../src/system/wait-until.ts';

const OWN_PROCESS = 99;
/** The status of scripted-resident.ts for a notification. */
const NOTIFIED = 5;
const ON_LINUX = { skip: process.platform !== 'linux' && 'the agent needs /proc' };

type Variables = Readonly<Record<string, string>>;

const isRunning = (pid: number): boolean => (readProcess(pid)?.state ?? 'ended') !== 'ended';

const expectSoon = async (condition: () => boolean): Promise<void> =>
  assert.ok(await waitUntil(condition, 60_000), String(condition));

/** Its launcher starts scripted-resident.ts, and exits with `OWN_PROCESS` for each action. */
class Installation {
  readonly root = mkdtempSync(join(tmpdir(), 'resident-'));
  readonly runFolder = join(this.root, 'PostgreSQL-db');

  constructor(context: TestContext) {
    for (const path of ['agents/lib', 'agents/ocf/pacemaker/PostgreSQL'])
      cpSync(join(import.meta.dirname, '../..', path), join(this.root, path), { recursive: true });
    const program = join(import.meta.dirname, 'scripted-resident.ts');
    this.write(
      'bin/launch',
      `#!/bin/sh\n[ "$2" = resident ] || exit ${OWN_PROCESS}\n. ${this.root}/variables\nexec ${process.execPath} ${program}\n`,
    );
    // A busy machine must not make the resident look silent.
    this.write('patient/sleep', '#!/bin/sh\nexec /bin/sleep 60\n');
    mkdirSync(this.runFolder);
    context.after(async () => {
      await endResident(this.runFolder);
      rmSync(this.root, { recursive: true });
    });
  }

  write(path: string, content: string): void {
    mkdirSync(dirname(join(this.root, path)), { recursive: true });
    writeFileSync(join(this.root, path), content, { mode: 0o755 });
  }

  get processes(): readonly number[] {
    return listResidentProcesses(this.runFolder).map(({ pid }) => pid);
  }

  async start(): Promise<this> {
    this.write('variables', 'export OCF_RESKEY_CRM_meta_interval=60000 OCF_RESKEY_status=1');
    startResident(this.runFolder, { program: 'postgresql-agent', root: this.root });
    assert.equal(await this.monitor(), 0);
    return this;
  }

  /** In a process group of its own, as under an executor. */
  spawnMonitor(variables: Variables = {}, root = this.root, action = 'monitor') {
    return spawn(join(root, 'agents/ocf/pacemaker/PostgreSQL'), [action], {
      detached: true,
      env: {
        PATH: `${this.root}/patient:${process.env.PATH}`,
        HA_RSCTMP: this.root,
        OCF_RESOURCE_INSTANCE: 'db:1',
        OCF_RESKEY_CRM_meta_interval: '60000',
        OCF_RESKEY_CRM_meta_timeout: '60000',
        ...variables,
      },
    });
  }

  async monitor(variables?: Variables, root?: string): Promise<number> {
    return (await once(this.spawnMonitor(variables, root), 'close'))[0];
  }

  /** Returns when the resident waits for a program that hangs. */
  async beginHangingMonitor() {
    const sign = join(this.root, 'begun');
    const script = this.spawnMonitor({ OCF_RESKEY_program: `touch ${sign}; exec env -i sleep 600` });
    const end = once(script, 'close');
    await expectSoon(() => existsSync(sign));
    return { script, end };
  }

  expectEnd(processes = this.processes): Promise<void> {
    return expectSoon(() => !processes.some(isRunning));
  }
}

test('one process answers each monitor, with the variables of that monitor', ON_LINUX, async context => {
  const host = await new Installation(context).start();
  const { processes } = host;
  assert.equal(await host.monitor({ OCF_RESKEY_status: '8' }), 8);
  assert.equal(await host.monitor(), 0);
  assert.deepEqual(host.processes, processes);
});

test('the script prints the output of a monitor on its stdout', ON_LINUX, async context => {
  const host = await new Installation(context).start();
  const script = host.spawnMonitor({ OCF_RESKEY_output: 'at rest with the processes 1 2' });
  assert.equal(await text(script.stdout), 'at rest with the processes 1 2\n');
});

test('a failed monitor has its status and its reason, and ends the resident', ON_LINUX, async context => {
  const host = await new Installation(context).start();
  const reason = 'ocf-exit-reason:a \\n  100% wrong\nexit 1 0\n';
  const script = host.spawnMonitor({
    OCF_RESKEY_status: '7',
    OCF_RESKEY_settles: 'no',
    OCF_RESKEY_reason: reason,
  });
  const [output, [status]] = await Promise.all([text(script.stderr), once(script, 'close')]);
  assert.equal(output, reason);
  assert.equal(status, 7);
  await host.expectEnd();
});

test('a probe, and the monitor of another database, have a process of their own', ON_LINUX, async context => {
  const host = await new Installation(context).start();
  assert.equal(await host.monitor({ OCF_RESKEY_CRM_meta_interval: '0' }), OWN_PROCESS);
  assert.equal(await host.monitor({ OCF_RESOURCE_INSTANCE: 'other:1' }), OWN_PROCESS);
  assert.equal(await runAgent('stop', { HA_RSCTMP: host.root, OCF_RESOURCE_INSTANCE: 'other:1' }), 0);
  assert.equal(await host.monitor(), 0);
});

test(
  'the resident performs a notification and stays; without a server, none is needed',
  ON_LINUX,
  async context => {
    const host = await new Installation(context).start();
    const { processes } = host;
    const variables = {
      OCF_RESKEY_CRM_meta_interval: '0',
      OCF_RESKEY_CRM_meta_on_node: 'a',
      OCF_RESKEY_CRM_meta_notify_type: 'pre',
      OCF_RESKEY_CRM_meta_notify_operation: 'promote',
    };
    const run = async (action: string) =>
      (await once(host.spawnMonitor(variables, host.root, action), 'close'))[0];
    assert.equal(await run('notify'), 0);

    host.write('PostgreSQL-db/postgresql.conf', '');
    assert.equal(await run('notify'), NOTIFIED);
    host.write('PostgreSQL-db/server-ended', '');
    assert.equal(await run('notify'), 0);
    assert.equal(await run('promote'), OWN_PROCESS);
    assert.equal(await host.monitor(), 0);
    assert.deepEqual(host.processes, processes);
  },
);

const signalAll = (pids: readonly number[], signal: NodeJS.Signals): void => {
  for (const pid of pids) sendSignal(pid, signal);
};

for (const [title, change] of [
  ['killed', host => signalAll(host.processes, 'SIGKILL')],
  ['stopped', host => signalAll(host.processes, 'SIGSTOP')],
  ['of an earlier installation', host => host.write('dist/program/postgresql-agent.cjs', '')],
  ['without its pipe', host => rmSync(join(host.runFolder, 'resident/request'))],
  [
    'behind a pipe that cannot be opened',
    host => {
      rmSync(join(host.runFolder, 'resident/answer'));
      symlinkSync('missing/answer', join(host.runFolder, 'resident/answer'));
    },
  ],
] satisfies [string, (host: Installation) => void][])
  test(`a monitor has a process of its own if the resident is ${title}`, ON_LINUX, async context => {
    const host = await new Installation(context).start();
    change(host);
    assert.equal(await host.monitor({ PATH: process.env.PATH ?? '' }), OWN_PROCESS);
  });

test('the resident refuses the script of an installation in another folder', ON_LINUX, async context => {
  const host = await new Installation(context).start();
  assert.equal(await host.monitor({}, new Installation(context).root), OWN_PROCESS);
  await host.expectEnd();
});

test('a crash during a monitor ends its program, and the script repeats it', ON_LINUX, async context => {
  const host = await new Installation(context).start();
  assert.equal(await host.monitor({ OCF_RESKEY_program: 'kill -9 $PPID; sleep 600' }), OWN_PROCESS);
  await host.expectEnd();
});

for (const signal of ['SIGTERM', 'SIGKILL'] as const)
  test(`${signal} at the timeout of a monitor ends the resident and its program`, ON_LINUX, async context => {
    const host = await new Installation(context).start();
    const { script } = await host.beginHangingMonitor();
    const { processes } = host;
    sendSignal(-(script.pid ?? assert.fail()), signal);
    await host.expectEnd(processes);
  });

for (const action of ['stop', 'monitor', 'notify'])
  test(`a ${action} first ends the resident, also in the middle of a monitor`, ON_LINUX, async context => {
    const host = await new Installation(context).start();
    const { end } = await host.beginHangingMonitor();
    const { processes } = host;
    signalAll(processes, 'SIGSTOP');
    context.mock.method(process.stderr, 'write', () => true);
    await runAgent(action, { HA_RSCTMP: host.root, OCF_RESOURCE_INSTANCE: 'db:1' });
    assert.deepEqual(processes.filter(isRunning), []);
    assert.equal((await end)[0], OWN_PROCESS);
  });

test('an action spares a later session with the id of the resident', ON_LINUX, async context => {
  const host = new Installation(context);
  const stranger = spawn('sleep', ['600'], { detached: true, stdio: 'ignore' });
  context.after(() => stranger.kill());
  host.write('PostgreSQL-db/resident/session', `${stranger.pid}\n`);
  await endResident(host.runFolder);
  assert.ok(isRunning(stranger.pid ?? 0));
});

test('the resident ends when no monitor comes', ON_LINUX, async context => {
  const host = new Installation(context);
  host.write('variables', `export OCF_RESKEY_CRM_meta_interval=2000 HASTE=1; touch ${host.root}/begun`);
  startResident(host.runFolder, { program: 'postgresql-agent', root: host.root });
  await expectSoon(() => existsSync(join(host.root, 'begun')));
  await host.expectEnd();
});

test('no resident stays for monitors with a short timeout', ON_LINUX, async context => {
  const host = await new Installation(context).start();
  assert.equal(await host.monitor({ OCF_RESKEY_CRM_meta_timeout: '2000' }), 0);
  await host.expectEnd();
});
