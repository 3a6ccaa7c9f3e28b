/** The connections and the agents of a simulated `pacemaker-remoted`. A subclass adds the protocol. */

import { type Instant, instant } from '../../../core/base/time.ts';
import { MIN_START_TIME } from '../../../core/daemons/executor/run.ts';
import type { ExecutorResult } from '../../../core/messages/executor.ts';
import type { RemoteAction, RemoteMessage, RemoteRequest } from '../../../core/messages/remote.ts';
import { EXECUTION, OCF } from '../../../core/model/operation-status.ts';
import { type AgentRun, planAgentRun, type RunPlan } from '../agents.ts';
import { AgentTools } from './agent-tools.ts';
import type { RemoteHost } from './host.ts';

/** A connection, as the daemon sees it. */
export interface Client {
  readonly name: string;
  receive(message: RemoteMessage): void;
  disconnect(reason: string): void;
}

interface Call {
  readonly number: number;
  readonly action: RemoteAction;
  readonly run: AgentRun;
  /** Present while the agent runs. `takesEffectAt` is in virtual time. */
  child?: { readonly plan: RunPlan; readonly takesEffectAt: number };
}

export interface EndedCall extends Call {
  readonly outcome: Pick<ExecutorResult, 'status' | 'exitStatus' | 'output'>;
}

export abstract class RemoteDaemon {
  protected readonly host: RemoteHost;
  /** The newest last, each with its place among all connections. */
  protected readonly clients = new Map<Client, number>();
  protected readonly tools: AgentTools;
  /** The calls by resource. The first call runs. */
  readonly #queues = new Map<string, Call[]>();
  #lastClient = 0;
  /** The newest connection that has given an order. */
  #commander = { name: '', place: 0 };

  constructor(host: RemoteHost) {
    this.host = host;
    this.tools = new AgentTools(host);
  }

  abstract readonly newestClient: Client | undefined;
  abstract readonly isShuttingDown: boolean;
  abstract remove(client: Client): void;
  abstract handle(client: Client, request: RemoteRequest): void;
  /** SIGTERM. */
  abstract terminate(): void;
  protected abstract report(call: EndedCall): void;

  /** Runs before the agent of a call starts. */
  protected recordStart(_call: number): void {}

  protected get clock(): Instant {
    const { world } = this.host;
    return instant(world.node(0).clock() + 1000 * (world.settings.remotes?.clockOffset ?? 0));
  }

  get runningActions(): readonly AgentRun[] {
    return [...this.#queues.values()].flat().map(({ run }) => run);
  }

  get unansweredRequests(): number {
    return this.tools.unansweredRequests;
  }

  accept(client: Client): void {
    this.host.note(`accepts a connection of ${client.name}`);
    this.#lastClient += 1;
    this.clients.set(client, this.#lastClient);
  }

  /** No two holders give orders to one daemon: after an order of a newer connection, no older one sends an order. */
  checkCommander(client: Client): void {
    const { world, name } = this.host;
    const place = this.clients.get(client) ?? 0;
    if (place < this.#commander.place)
      world.fail('single-holder', `${client.name} gives an order to ${name} after ${this.#commander.name}`);
    world.verdicts.judge('single-holder');
    this.#commander = { name: client.name, place };
  }

  protected exit(): void {
    this.host.endDaemon(this.host.random.within(2000, 30_000));
  }

  /** With `leavesAgents` only the process ends, and the system closes its connections. */
  end({ leavesAgents }: { readonly leavesAgents: boolean }): void {
    const { world, orphans } = this.host;
    for (const call of [...this.#queues.values()].flat()) {
      if (call.child === undefined) continue;
      world.notifyCheckers(checker => checker.actionInterrupted(call.run));
      world.notifyCheckers(checker => checker.actionEnded(call.run, undefined));
      const delay = call.child.takesEffectAt - world.now;
      if (leavesAgents && delay > 0) orphans.adopt(call.run, delay, () => this.#applyEffect(call));
    }
    this.#queues.clear();
    if (leavesAgents) for (const client of this.clients.keys()) client.disconnect('connection closed');
  }

  protected enqueue(number: number, action: RemoteAction): void {
    const { world, name: node } = this.host;
    const { resource, operation, parameters } = action;
    const run = { node, service: world.serviceOf(resource), action: operation, parameters };
    const queue = [...(this.#queues.get(resource) ?? []), { number, action, run }];
    this.#queues.set(resource, queue);
    if (queue.length === 1) this.#startNext(resource);
  }

  /** As the executor does for the request `interrupt-start`. */
  protected interruptStart(resource: string): void {
    const [call] = this.#queues.get(resource) ?? [];
    if (call?.run.action !== 'start') return;
    this.host.schedule(MIN_START_TIME, () => {
      if (this.#queues.get(resource)?.[0] === call) this.#finish(call, undefined);
    });
  }

  #startNext(resource: string): void {
    const host = this.host;
    const { world, random } = host;
    const [call] = this.#queues.get(resource) ?? [];
    if (call === undefined) return;
    const { run, action } = call;
    this.recordStart(call.number);
    const plan = planAgentRun(run, world.agentBehaviour(run), {
      random,
      truth: world.truth,
      canMigrate: world.canMigrate,
    });
    call.child = { plan, takesEffectAt: world.now + (plan.takesEffectAfter ?? 0) };
    host.note(`runs ${run.action} of ${resource}`);
    if (run.action === 'stop') host.orphans.cancelStart(run.service);
    world.notifyCheckers(checker => checker.actionStarted(run));
    const whileRunning = (delay: number, perform: () => void) =>
      host.schedule(delay, () => {
        if (this.#queues.get(resource)?.[0] === call) perform();
      });
    if (plan.takesEffectAfter !== undefined)
      whileRunning(plan.takesEffectAfter, () => this.#applyEffect(call));
    const duration = Math.min(plan.exitsAfter ?? action.timeout, action.timeout);
    whileRunning(duration, () => {
      const outcome = duration < action.timeout ? plan.outcome() : undefined;
      if (outcome === undefined && run.action === 'migrate_to')
        host.orphans.adopt(run, 0, () => this.#applyEffect(call));
      this.#finish(call, outcome);
    });
  }

  #applyEffect({ child, run }: Call): void {
    if (run.action === 'stop') this.host.orphans.finishMigration(run.service);
    child?.plan.effect?.();
    this.host.world.notifyCheckers(checker => checker.serviceChanged(run.service));
  }

  /** Without an outcome, the agent was killed at its timeout. */
  #finish({ number, action, run }: Call, outcome: ReturnType<RunPlan['outcome']> | undefined): void {
    const { world } = this.host;
    this.#queues.set(action.resource, this.#queues.get(action.resource)?.slice(1) ?? []);
    this.host.note(`${run.action} of ${action.resource} ends with ${outcome?.status ?? 'a timeout'}`);
    world.notifyCheckers(checker => checker.actionEnded(run, outcome?.status));
    const result = {
      status: outcome === undefined ? EXECUTION.timeout : EXECUTION.done,
      exitStatus: outcome?.status ?? OCF.unknownError,
      ...(outcome?.stdout === undefined ? {} : { output: outcome.stdout }),
    };
    this.report({ number, action, run, outcome: result });
    this.#startNext(action.resource);
  }
}
