/** For tests of `host/watch`: shell scripts in the place of agents. Each test has its own folder, and so its own marks. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs, { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { release, tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import type { Service } from '../../../src/core/daemons/contract.ts';
import { trackOperation } from '../../../src/core/daemons/executor/options.ts';
import type { AgentEvent } from '../../../src/host/agents/agent-runner.ts';
import { subscribeToExit } from '../../../src/host/watch/exit-reports.ts';
import { signalProcess } from '../../../src/host/watch/process-handle.ts';
import { ServiceParts } from '../../../src/host/watch/service-parts.ts';
import { ServiceWatch } from '../../../src/host/watch/service-watch.ts';
import { type ProcessEntry, readProcess } from '../../../src/system/process-table.ts';

export async function until(holds: () => unknown): Promise<void> {
  for (const end = performance.now() + 30_000; !holds(); await wait(10))
    assert.ok(performance.now() < end, `timeout: ${holds}`);
}

export function hasExitReports(): boolean {
  const report = subscribeToExit(process.pid);
  report?.close();
  return report !== undefined;
}

/** The options of a test that needs the proof of a crash. */
export const NEEDS_EXIT_STATUS = {
  skip:
    release().localeCompare('6.15', 'en', { numeric: true }) < 0 &&
    !hasExitReports() &&
    'needs Linux 6.15, or root outside a container',
};

export const service = (resource: string, parameters = {}, type = 'Test'): Service => ({
  resource,
  agent: { standard: 'ocf', type },
  parameters,
});

export const awaitFile = (name: string): string => `until [ -s ${name} ]; do sleep 0.01; done`;

/** It leaves the session, has no environment, ignores SIGTERM, and has a worker. */
export const daemon = (name: string): string =>
  `setsid -f env -i sh -c 'trap "" TERM; sleep 100 & echo $! >${name}-worker; echo $$ >${name}; exec sleep 100'; ${awaitFile(name)}`;

/** Until the end of the test, also for modules that have imported the function by its name. */
export function replaceInFs(
  context: TestContext,
  name: keyof typeof fs,
  replacement: (...args: never[]) => unknown,
): void {
  const { mock } = context.mock.method(fs, name, replacement);
  syncBuiltinESMExports();
  context.after(() => {
    mock.restore();
    syncBuiltinESMExports();
  });
}

/** The process seems to belong to a unit of systemd. */
export function moveToUnit(context: TestContext, getPid: () => number): void {
  const read = fs.readFileSync;
  replaceInFs(context, 'readFileSync', (path: string, options: 'utf8') =>
    String(path).endsWith('/cgroup') && path === `/proc/${getPid()}/cgroup`
      ? '0::/system.slice/stranger.service\n'
      : read(path, options),
  );
}

export class ServiceHost {
  readonly folder = mkdtempSync(join(tmpdir(), 'service-host-'));
  /** The reasons of all hints. */
  readonly hints: string[] = [];
  /** The lines of the log about signals of `verify-stop`. */
  readonly signals: string[] = [];
  /** The event of the last agent. */
  lastEvent: AgentEvent | undefined;
  parts!: ServiceParts;
  watches!: ServiceWatch;
  readonly #processes: ProcessEntry[] = [];
  #effect = 0;

  constructor(context: { after: (end: () => void) => void }) {
    this.replaceExecutor();
    context.after(() => {
      this.watches.unwatch('web');
      for (const entry of this.#processes) signalProcess(entry, 'SIGKILL');
      rmSync(this.folder, { recursive: true, maxRetries: 3 });
    });
  }

  replaceExecutor(): void {
    const options = {
      findUnit: ({ standard, type }: Service['agent']) => (standard === 'systemd' ? type : undefined),
      log: (level: string, text: string) => {
        assert.match(text, /^stop of /);
        if (level !== 'info') this.signals.push(text);
      },
    };
    this.parts = new ServiceParts({ ...options, stateFolder: this.folder });
    this.watches = new ServiceWatch({
      ...options,
      parts: this.parts,
      hint: hint => this.hints.push(hint.reason),
    });
  }

  /** Outside the cluster. */
  async run(script: string, variables = {}): Promise<void> {
    const env = { PATH: process.env.PATH, ...variables };
    const child = spawn('bash', ['-c', script], { cwd: this.folder, stdio: 'ignore', detached: true, env });
    assert.deepEqual(await once(child, 'exit'), [0, null], script);
  }

  /** As an agent with `verify-stop`. Returns the parts of the service. */
  async act(
    action: string,
    subject: Service & { readonly timeLeftMs?: number; readonly repeatsStop?: true },
    script = ':',
    status = 0,
  ): Promise<readonly string[] | undefined> {
    const effect = ++this.#effect;
    // Times of processes have hundredths of a second.
    await wait(30);
    const agent = {
      kind: 'spawn',
      effect,
      action,
      listsParts: true,
      ...trackOperation(action),
      ...subject,
    } as const;
    await this.parts.runAgent(agent, () => this.run(script));
    return new Promise(resolve =>
      this.parts.passEvent({ kind: 'exited', effect, status, stdout: '', stderr: '' }, event => {
        this.lastEvent = event;
        resolve(event.kind === 'exited' ? event.parts : undefined);
      }),
    );
  }

  /** The processes whose ids are in these files. The end of the test kills them. */
  async find(...names: readonly string[]): Promise<readonly ProcessEntry[]> {
    const read = (path: string) => (existsSync(path) ? Number(readFileSync(path, 'utf8')) : 0);
    const paths = names.map(name => join(this.folder, name));
    await until(() => paths.every(read));
    const entries = paths.map(path => readProcess(read(path)) ?? assert.fail(`${path} names no process`));
    this.#processes.push(...entries);
    return entries;
  }
}
