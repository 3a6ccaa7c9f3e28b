/**
 * A model of Pacemaker's `pacemaker-remoted`, with its traps: it obeys every connection, sends each result to all of them and
 * keeps none, numbers its calls from 1 at each start, and reports times by its own clock.
 */
import { milliseconds } from '../../core/base/time.ts';
import type { RemoteAction, RemoteMessage, RemoteRequest } from '../../core/messages/remote.ts';
import { EXECUTION, OCF } from '../../core/model/operation-status.ts';
import { type AgentRun, planAgentRun, type RunPlan } from '../world/agents.ts';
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

const NOT_REGISTERED = -19;

export class RemoteDaemon {
  readonly #host: RemoteHost;
  readonly #startedAt: number;
  /** The newest last, each with its place among all connections. */
  readonly #clients = new Map<Client, number>();
  readonly #resources = new Set<string>();
  /** By resource. The first call runs. */
  readonly #queues = new Map<string, Call[]>();
  readonly #tools: AgentTools;
  #lastClient = 0;
  /** The newest connection that has given an order. */
  #commander = { name: '', place: 0 };
  #lastCall = 0;
  #isShuttingDown = false;
  #isAlive = true;

  constructor(host: RemoteHost) {
    this.#host = host;
    this.#startedAt = host.world.now;
    this.#tools = new AgentTools(host);
  }

  get newestClient(): Client | undefined {
    return [...this.#clients.keys()].at(-1);
  }

  get isShuttingDown(): boolean {
    return this.#isShuttingDown;
  }

  get runningActions(): readonly AgentRun[] {
    return [...this.#queues.values()].flat().map(({ run }) => run);
  }

  get unansweredRequests(): number {
    return this.#tools.unansweredRequests;
  }

  accept(client: Client): void {
    this.#host.note(`accepts a connection of ${client.name}`);
    for (const other of this.#clients.keys()) other.receive({ kind: 'new-client' });
    this.#lastClient += 1;
    this.#clients.set(client, this.#lastClient);
    this.#tools.dropChannels();
  }

  remove(client: Client): void {
    if (client === this.newestClient) this.#tools.dropChannels();
    if (!this.#clients.delete(client) || !this.#isAlive) return;
    if (this.#isShuttingDown && this.#clients.size === 0) this.#exit();
  }

  handle(client: Client, request: RemoteRequest): void {
    const reply = { kind: 'reply', id: request.id, code: 0, call: 0 } as const;
    if (request.kind === 'execute') {
      // A cut can delay a request from before a move. These two change nothing.
      if (!['monitor', 'meta-data'].includes(request.action.operation)) this.checkCommander(client);
      const isRegistered = this.#resources.has(request.action.resource);
      client.receive({ ...reply, code: isRegistered ? this.#lastCall + 1 : NOT_REGISTERED });
      if (isRegistered) this.#enqueue(request.action);
      return;
    }
    client.receive(request.kind === 'register' ? { ...reply, daemon: this.#describe() } : reply);
    if (request.kind === 'register-resource') this.#resources.add(request.resource);
    else if (request.kind === 'unregister-resource') this.#resources.delete(request.resource);
    else if (request.kind === 'channel') this.#tools.handle(client, request.message);
    else if (request.kind === 'shutdown-answer' && !request.isAccepted) this.#exit();
  }

  get #isOldRelease(): boolean {
    return this.#host.world.settings.remotes?.release === '2.1.5';
  }

  #describe() {
    const uptimeSeconds = Math.floor((this.#host.world.now - this.#startedAt) / 1000);
    return { version: '1.1', ...(this.#isOldRelease ? {} : { uptimeSeconds }) };
  }

  /** No two holders give orders to one daemon: after an order of a newer connection, no older one sends an order. */
  checkCommander(client: Client): void {
    const { world, name } = this.#host;
    const place = this.#clients.get(client) ?? 0;
    if (place < this.#commander.place)
      world.fail('single-holder', `${client.name} gives an order to ${name} after ${this.#commander.name}`);
    world.verdicts.judge('single-holder');
    this.#commander = { name: client.name, place };
  }

  /** SIGTERM. */
  terminate(): void {
    const client = this.newestClient;
    this.#isShuttingDown = true;
    client?.receive({ kind: 'shutdown-request' });
    if (client === undefined || this.#isOldRelease) this.#exit();
  }

  #exit(): void {
    this.#host.endDaemon(this.#host.random.within(2000, 30_000));
  }

  /** With `leavesAgents` only the process ends, and the system closes its connections. */
  end({ leavesAgents }: { readonly leavesAgents: boolean }): void {
    const { world, orphans } = this.#host;
    this.#isAlive = false;
    for (const call of [...this.#queues.values()].flat()) {
      if (call.child === undefined) continue;
      world.notifyCheckers(checker => checker.actionInterrupted(call.run));
      world.notifyCheckers(checker => checker.actionEnded(call.run, undefined));
      const delay = call.child.takesEffectAt - world.now;
      if (leavesAgents && delay > 0) orphans.adopt(call.run, delay, () => this.#applyEffect(call));
    }
    this.#queues.clear();
    if (leavesAgents) for (const client of this.#clients.keys()) client.disconnect('connection closed');
  }

  #enqueue(action: RemoteAction): void {
    const { world, name: node } = this.#host;
    const { resource, operation, parameters } = action;
    this.#lastCall += 1;
    const run = { node, service: world.serviceOf(resource), action: operation, parameters };
    const queue = [...(this.#queues.get(resource) ?? []), { number: this.#lastCall, action, run }];
    this.#queues.set(resource, queue);
    if (queue.length === 1) this.#startNext(resource);
  }

  #startNext(resource: string): void {
    const host = this.#host;
    const { world, random } = host;
    const [call] = this.#queues.get(resource) ?? [];
    if (call === undefined) return;
    const { run, action } = call;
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
    if (run.action === 'stop') this.#host.orphans.finishMigration(run.service);
    child?.plan.effect?.();
    this.#host.world.notifyCheckers(checker => checker.serviceChanged(run.service));
  }

  /** Without an outcome, the agent was killed at its timeout. */
  #finish({ number, action, run }: Call, outcome: ReturnType<RunPlan['outcome']> | undefined): void {
    const { world } = this.#host;
    this.#queues.set(action.resource, this.#queues.get(action.resource)?.slice(1) ?? []);
    this.#host.note(`${run.action} of ${action.resource} ends with ${outcome?.status ?? 'a timeout'}`);
    world.notifyCheckers(checker => checker.actionEnded(run, outcome?.status));
    this.#tools.setPromotionScore(this.newestClient, run);
    const seconds = Math.floor(world.node(0).clock() / 1000) + (world.settings.remotes?.clockOffset ?? 0);
    for (const client of this.#clients.keys()) {
      client.receive({
        ...{ kind: 'result', call: number, action, isResourceDeleted: false },
        status: outcome === undefined ? EXECUTION.timeout : EXECUTION.done,
        exitStatus: outcome?.status ?? OCF.unknownError,
        ...(outcome?.stdout === undefined ? {} : { output: outcome.stdout }),
        ...{ startedAtSeconds: seconds, changedAtSeconds: seconds },
        ...{ runTime: milliseconds(0), queueTime: milliseconds(0) },
      });
    }
    this.#startNext(action.resource);
  }
}
