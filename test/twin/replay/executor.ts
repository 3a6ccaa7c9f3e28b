/** The executor of a simulated host. The runners of a real host prepare the environment and the input of its agents. */
import { join } from 'node:path';
import type { ExecutorEffect, ExecutorEvent } from '../../../src/core/daemons/contract.ts';
import * as executor from '../../../src/core/daemons/executor/executor.ts';
import type { ExecutorReply } from '../../../src/core/messages/executor.ts';
import type { Program } from '../../../src/host/agents/agent-process.ts';
import { AgentRunner } from '../../../src/host/agents/agent-runner.ts';
import { AlertRunner } from '../../../src/host/agents/alert-runner.ts';
import { readRemotePort } from '../../../src/host/remote-port.ts';
import type { Process } from '../../../src/sim/world/process.ts';
import type { Host } from './host.ts';
import { Link } from './link.ts';
import { runStandIn } from './stand-in.ts';

const OCF_ROOT = '/usr/lib/ocf';

/** The runners look for programs in threads. One search at a time keeps the order of the agents. */
let lastSpawn: Promise<unknown> = Promise.resolve();

export class Executor {
  readonly process: Process<executor.State, ExecutorEvent, ExecutorEffect, executor.Env>;
  readonly #host: Host;
  readonly #reply: (reply: ExecutorReply) => void;
  readonly #agents: AgentRunner;
  readonly #alerts: AlertRunner;
  readonly #running = new Set<number>();
  readonly #links = new Map<number, Link>();
  #program: Program | undefined;

  constructor(host: Host, reply: (reply: ExecutorReply) => void, environment = host.settings) {
    this.#host = host;
    this.#reply = reply;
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
    const post = (event: ExecutorEvent) => host.schedule(1, () => this.process.handle(event));
    const folders = { ocfRoot: folder, project: join(folder, 'none'), initScripts: folder, fence: [folder] };
    const secretFolder = join(folder, 'none');
    this.#agents = new AgentRunner({ ...settings, folders, secretFolder, environment, post });
    this.#alerts = new AlertRunner({ ...settings, ocfRoot: OCF_ROOT, inherited: host.settings }, post);
    const remotePort = readRemotePort(host.settings, { write: () => undefined });
    this.process = host.createProcess(
      executor,
      () => ({ remotePort }),
      effect => this.#perform(effect),
    );
    this.process.handle({ kind: 'started', activeResources: [] });
    this.process.handle({ kind: 'connected' });
  }

  #perform(effect: ExecutorEffect): void {
    const host = this.#host;
    switch (effect.kind) {
      case 'reply':
        host.schedule(1, () => this.#reply(effect.reply));
        break;
      case 'spawn':
        if (!/^(?:ocf|stonith)$/.test(effect.agent.standard))
          throw new Error(`${effect.resource} is no stand-in`);
        this.#spawn(effect.effect, () => this.#agents.spawn(effect));
        break;
      case 'spawn-alert':
        this.#spawn(effect.effect, () => this.#alerts.spawn(effect));
        break;
      case 'kill-group':
        if (!this.#running.delete(effect.effect)) break;
        host.schedule(1, () =>
          this.process.handle({
            kind: 'exited',
            effect: effect.effect,
            signal: `SIG${effect.signal}`,
            stdout: '',
            stderr: '',
          }),
        );
        break;
      case 'open-link':
        this.#links.set(effect.link, new Link(host, effect, event => this.process.handle(event)));
        break;
      case 'send-on-link':
        this.#links.get(effect.link)?.sendRequest(effect.request);
        break;
      case 'close-link':
        this.#links.get(effect.link)?.closeAtMember();
        break;
      case 'log':
        host.log(effect.text);
        break;
      // Only a restarted daemon would read this, and no replay has one.
      case 'save-active-resource':
        break;
      default:
        throw new Error(`the replay cannot perform the effect ${effect.kind}`);
    }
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
        this.process.handle({ kind: 'exited', effect, ...result });
      },
    });
  }

  end(): void {
    this.process.end();
    this.#running.clear();
    for (const link of this.#links.values()) link.closeAtMember();
  }
}
