/** The daemons and tools of this project on the simulator's Corosync, in virtual time. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Random } from '../../../src/core/base/random.ts';
import type { Program } from '../../../src/host/agents/agent-process.ts';
import { Network } from '../../../src/sim/corosync/network.ts';
import type { Call, Cluster, CommandResult, HostAction } from '../cluster.ts';
import { listHosts, type Scenario } from '../scenario.ts';
import { listStandIns, type Metadata } from '../stand-ins.ts';
import { Host } from './host.ts';
import { splitWords } from './tools.ts';
import { VirtualTime } from './virtual-time.ts';

/** The detection takes Corosync's token and consensus times of the lab. */
const NETWORK_TIMES = { base: 1, jitter: 1, slowShare: 0, slow: 0, detectionTime: 11_000, mergeTime: 300 };
/** As on lab hosts. */
const COMMAND_TIMEOUT_MS = 150_000;
const TOOL_START_MS = 20;

export class SimulatedCluster implements Cluster {
  readonly time = new VirtualTime();
  readonly random = new Random(1);
  readonly network: Network;
  readonly hosts: ReadonlyMap<string, Host>;
  readonly standIns: Metadata;
  readonly calls: Call[] = [];
  readonly log: string[] = [];
  /** Has a file for each stand-in, and the output schema of a host with Pacemaker 2.1.5. */
  readonly folder = mkdtempSync(join(tmpdir(), 'twin-'));
  /** For tests of the comparison. */
  alterProgram = (program: Program): Program => program;
  readonly #members: readonly Host[];
  readonly #faults = new Map<string, { readonly result: string; readonly repetition: string }>();
  readonly #restoreClocks = this.time.replaceClocks();
  #events = 0;

  constructor(scenario: Scenario) {
    const { all, members, remotes } = listHosts(scenario);
    this.standIns = listStandIns(scenario);
    this.#createFiles();
    this.hosts = new Map(all.map(name => [name, new Host(this, scenario, name)]));
    this.#members = this.#selectHosts(members);
    this.network = new Network({
      queue: this.time.queue,
      random: this.random.fork(),
      nodes: this.#members.map(({ member }) => member),
      quorum: { votes: members.map(() => 1), option: members.length === 2 ? 'two-node' : 'none' },
      times: NETWORK_TIMES,
      note: () => undefined,
    });
    for (const host of this.#selectHosts(remotes)) host.startDaemons();
    if (!scenario.isStopped) for (const host of this.#members) host.startCorosync();
  }

  #createFiles(): void {
    const { folder } = this;
    for (const name of ['resource.d/twin', 'api']) mkdirSync(join(folder, name), { recursive: true });
    writeFileSync(join(folder, 'api/api-result.rng'), 'result-2.25.rng');
    for (const [name, metadata] of Object.entries(this.standIns)) {
      const file = join(folder, name.startsWith('fence_') ? '' : 'resource.d/twin', name);
      writeFileSync(file, `#!/bin/sh\ncat <<'END'\n${metadata}\nEND\n`, { mode: 0o755 });
    }
  }

  #selectHosts(names: readonly string[]): readonly Host[] {
    return names.flatMap(name => this.hosts.get(name) ?? []);
  }

  /** Returns a new, higher number. */
  countEvent(): number {
    this.#events += 1;
    return this.#events;
  }

  async runTool(name: string, command: string, input?: string): Promise<CommandResult> {
    const host = this.hosts.get(name);
    if (!host?.isOn) return { status: 255, output: '', errors: 'the host is off' };
    let result: CommandResult | undefined;
    await this.pause(TOOL_START_MS);
    const timer = this.time.queue.schedule(COMMAND_TIMEOUT_MS, () => {
      result = { status: 124, output: '', errors: '' };
    });
    host.runTool(
      splitWords(command) ?? [],
      {},
      value => {
        result = value;
      },
      input,
    );
    await this.time.runUntil(() => result !== undefined);
    timer.run = undefined;
    return result as CommandResult;
  }

  async runShell(): Promise<undefined> {}

  async control(action: HostAction, names: readonly string[]): Promise<void> {
    const hosts = this.#selectHosts(names);
    for (const host of action === 'heal' ? this.hosts.values() : hosts) {
      if (action === 'start' || action === 'power-on') host.powerOn();
      if (action === 'start') host.startDaemons();
      else if (action === 'stop') host.daemon?.shutDown();
      else if (action === 'power-off') host.powerOff();
      else if (action !== 'power-on') host.isIsolated = action === 'isolate';
    }
    if (action === 'isolate' || action === 'heal')
      this.network.partition(this.#members.map(host => (host.isIsolated ? host.index + 1 : 0)));
    if (action !== 'stop') return;
    const end = this.now() + COMMAND_TIMEOUT_MS;
    await this.time.runUntil(() => hosts.every(host => host.daemon === undefined) || this.now() > end);
    await this.pause(TOOL_START_MS);
    for (const host of hosts) if (host.daemon === undefined) host.endCorosync('stopped');
  }

  setFault(calls: string, result: string, repetition: string): void {
    this.#faults.set(calls, { result, repetition });
  }

  takeFault({ node, subject, action }: Call): string | undefined {
    const key =
      [node, 'any'].map(name => `${name}.${subject}.${action}`).find(name => this.#faults.has(name)) ?? '';
    const fault = this.#faults.get(key);
    if (fault?.repetition === 'once') this.#faults.delete(key);
    return fault?.result;
  }

  clearFaults(): void {
    this.#faults.clear();
  }

  async setService(name: string, resource: string, role: 'started' | 'promoted' | undefined): Promise<void> {
    const services = this.hosts.get(name)?.services;
    if (role === undefined) services?.delete(resource);
    else services?.set(resource, role);
  }

  readCalls(): readonly Call[] {
    return this.calls;
  }

  async observeHosts(): Promise<undefined> {}

  pause(milliseconds: number): Promise<void> {
    return this.time.pause(milliseconds);
  }

  now(): number {
    return this.time.queue.now;
  }

  remove(): void {
    this.#restoreClocks();
    rmSync(this.folder, { recursive: true, force: true });
  }
}
