/** The executor of a simulated host. The runners of a real host prepare the environment and the input of its agents. */
import { join } from 'node:path';
import type { ExecutorEvent } from '../../../src/core/daemons/contract.ts';
import type { LinkEffect } from '../../../src/core/daemons/remote-link.ts';
import type { Program } from '../../../src/host/agents/agent-process.ts';
import { AgentRunner } from '../../../src/host/agents/agent-runner.ts';
import { AlertRunner } from '../../../src/host/agents/alert-runner.ts';
import { readRemotePort } from '../../../src/host/remote-port.ts';
import { Execd, type Of, refuseEffect } from '../../../src/sim/world/execd.ts';
import type { Host } from './host.ts';
import { Link } from './link.ts';
import { runStandIn } from './stand-in.ts';

const OCF_ROOT = '/usr/lib/ocf';

/** The runners look for programs in threads. One search at a time keeps the order of the agents. */
let lastSpawn: Promise<unknown> = Promise.resolve();

export class Executor extends Execd {
  readonly #host: Host;
  readonly #agents: AgentRunner;
  readonly #alerts: AlertRunner;
  readonly #running = new Set<number>();
  readonly #links = new Map<number, Link>();
  #program: Program | undefined;

  constructor(host: Host, environment = host.settings) {
    const remotePort = readRemotePort(host.settings, { write: () => undefined });
    super(host, () => ({ remotePort, now: host.world.time.now() }));
    this.#host = host;
    const { folder } = host.world;
    const settings = {
      commandFolder: '/usr/lib/pacemaker-ts/bin',
      stateFolder: '/run/resource-agents',
      usesHostLog: true,
      spawner: {
        start: (program: Program) => {
          this.#program = program;
          return undefined;
        },
      },
    };
    const post = (event: ExecutorEvent) => host.schedule(1, () => this.handle(event));
    const folders = { ocfRoot: folder, project: join(folder, 'none'), initScripts: folder, fence: [folder] };
    const secretFolder = join(folder, 'none');
    this.#agents = new AgentRunner({ ...settings, folders, secretFolder, environment, post });
    this.#alerts = new AlertRunner({ ...settings, ocfRoot: OCF_ROOT, inherited: host.settings }, post);
    this.start();
  }

  readonly watches = { perform: refuseEffect };
  readonly links = {
    perform: (effect: LinkEffect): void => {
      if (effect.kind === 'open-link')
        this.#links.set(effect.link, new Link(this.#host, effect, event => this.handle(event)));
      else if (effect.kind === 'send-on-link') this.#links.get(effect.link)?.sendRequest(effect.request);
      else this.#links.get(effect.link)?.closeAtMember();
    },
  };

  protected spawn(effect: Of<'spawn'>): void {
    if (!/^(?:ocf|stonith)$/.test(effect.agent.standard))
      throw new Error(`${effect.resource} is no stand-in`);
    this.#spawn(effect.effect, () => this.#agents.spawn(effect));
  }

  protected spawnAlert(effect: Of<'spawn-alert'>): void {
    this.#spawn(effect.effect, () => this.#alerts.spawn(effect));
  }

  protected kill(request: Of<'kill-group'>): void {
    if (this.#running.delete(request.effect)) this.#host.schedule(1, () => this.reportKill(request));
  }

  #spawn(effect: number, callRunner: () => Promise<unknown>): void {
    this.#running.add(effect);
    const spawn = lastSpawn.then(() => this.#runProgram(effect, callRunner));
    lastSpawn = spawn.catch(() => undefined);
    void this.#host.world.time.track(spawn);
  }

  /** A runner passes the program to its spawner, or it reports in the next turn that there is none. */
  async #runProgram(effect: number, callRunner: () => Promise<unknown>): Promise<void> {
    const host = this.#host;
    this.#program = undefined;
    await callRunner();
    const program = this.#program as Program | undefined;
    if (program === undefined) {
      this.#running.delete(effect);
      return new Promise(resolve => setImmediate(resolve));
    }
    if (!this.#running.has(effect)) return;
    const environment = { ...program.environment, ...('OCF_ROOT' in program.environment && { OCF_ROOT }) };
    runStandIn({
      host,
      program: host.world.alterProgram({ ...program, environment }),
      schedule: (delay, run) => host.schedule(delay, () => this.#running.has(effect) && run()),
      exit: result => {
        this.#running.delete(effect);
        this.handle({ kind: 'exited', effect, ...result });
      },
    });
  }

  end(): void {
    this.process.end();
    this.#running.clear();
    for (const link of this.#links.values()) link.closeAtMember();
  }
}
