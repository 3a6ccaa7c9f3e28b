import type { ExecutorEffect, ExecutorEvent } from '../../core/daemons/contract.ts';
import * as executor from '../../core/daemons/executor/executor.ts';
import { nodeName } from '../../core/model/names.ts';
import { EXECUTION } from '../../core/model/operation-status.ts';
import { ServiceWatches } from '../executor-options.ts';
import { Links } from '../remote/link.ts';
import type { RunPlan } from './agents.ts';
import { type AgentRun, planAgentRun } from './agents.ts';
import { describeExecutorEffect, describeExecutorEvent } from './describe.ts';
import { planFencing, switchesOff } from './fence-devices.ts';
import type { SimNode } from './node.ts';
import { Process } from './process.ts';
import type { SupervisorProcess } from './supervisor-process.ts';

type Of<Kind extends ExecutorEffect['kind']> = Extract<ExecutorEffect, { readonly kind: Kind }>;

/** A running agent. */
interface AgentChild {
  readonly effect: number;
  readonly plan: RunPlan;
  readonly run: AgentRun;
  readonly fencing: boolean;
  readonly action: string;
  /** Virtual time. Undefined if the run has no effect. */
  readonly takesEffectAt: number | undefined;
}

/** A process `pacemaker-execd` of a simulated node, with its running agents. */
export class ExecutorProcess {
  readonly process: Process<executor.State, ExecutorEvent, ExecutorEffect, executor.Env>;
  readonly links: Links;
  readonly watches: ServiceWatches;
  readonly #node: SimNode;
  readonly #children = new Map<number, AgentChild>();
  #client: SupervisorProcess | undefined;
  #lastReplyTime = 0;

  constructor(node: SimNode) {
    this.#node = node;
    this.links = new Links(node, event => this.handle(event));
    this.watches = new ServiceWatches(node, {
      post: event => this.handle(event),
      isAlive: () => this.process.isAlive,
    });
    const clock = node.clockFromNow();
    this.process = new Process<executor.State, ExecutorEvent, ExecutorEffect, executor.Env>(executor, {
      env: () => ({ now: clock(), clockOffset: node.clock() - clock() }),
      tick: { kind: 'tick' },
      perform: effect => {
        for (const executorEffect of node.world.bug?.executorEffect?.(effect, node) ?? [effect])
          this.#perform(executorEffect);
      },
      schedule: (delay, run) => node.schedule(delay, run),
      note: line => node.note(`execd ${line}`),
      describeEvent: describeExecutorEvent,
      describeEffect: describeExecutorEffect,
      fail: message => node.world.fail('assertion', `pacemaker-execd on ${node.member.name}: ${message}`),
    });
  }

  get connected(): boolean {
    return this.#client !== undefined;
  }

  get isOnlyMonitoring(): boolean {
    return [...this.#children.values()].every(({ action }) => action === 'monitor');
  }

  /** Running agents as `RESOURCE ACTION`. */
  get running(): readonly string[] {
    return [...this.#children.values()].map(({ run, action }) => `${run.service} ${action}`);
  }

  handle(event: ExecutorEvent): void {
    for (const executorEvent of this.#node.world.bug?.executorEvent?.(event, this.#node) ?? [event])
      this.process.handle(executorEvent);
  }

  connect(supervisor: SupervisorProcess): void {
    this.#client = supervisor;
    this.handle({ kind: 'connected' });
  }

  disconnect(): void {
    if (this.#client === undefined) return;
    this.#client = undefined;
    this.handle({ kind: 'disconnected' });
  }

  /** The process ends. Its agents end with it, unless `leavesAgents` is set. */
  end({ leavesAgents = false } = {}): void {
    const { world, orphans } = this.#node;
    this.process.end();
    this.links.end();
    for (const child of this.#children.values()) {
      if (!child.fencing) world.notifyCheckers(checker => checker.actionInterrupted(child.run));
      this.#reportEnd(child, undefined);
      const delay = (child.takesEffectAt ?? 0) - world.now;
      if (leavesAgents && delay > 0) orphans.adopt(child.run, delay, () => this.#applyEffect(child));
    }
    this.#children.clear();
  }

  #perform(effect: ExecutorEffect): void {
    const perform = PERFORMERS[effect.kind] as (process: this, effect: ExecutorEffect) => void;
    perform(this, effect);
  }

  reply({ reply }: Of<'reply'>): void {
    const supervisor = this.#client;
    if (supervisor === undefined) return;
    const node = this.#node;
    const kept =
      reply.kind === 'listed'
        ? [reply, ...(reply.connections ?? [])].flatMap(part => part.unacknowledged)
        : [];
    for (const result of reply.kind === 'result' ? [reply.result] : kept)
      node.world.notifyCheckers(checker =>
        checker.resultReported(nodeName(result.action.node ?? node.member.name), result),
      );
    this.#lastReplyTime = Math.max(node.world.now + node.random.within(0, 3), this.#lastReplyTime);
    node.schedule(this.#lastReplyTime - node.world.now, () => {
      if (node.supervisor === supervisor && supervisor.executor === this) {
        supervisor.handle({ kind: 'executor-reply', reply });
      }
    });
  }

  keep({ resource, action }: Of<'save-active-resource'>): void {
    const { activeResources } = this.#node;
    if (action === undefined) activeResources.delete(resource);
    else activeResources.set(resource, action);
  }

  spawn(effect: Of<'spawn'>): void {
    const { world, member, random } = this.#node;
    const fencing = effect.agent.standard === 'stonith';
    const { action, parameters } = effect;
    const run: AgentRun = {
      node: member.name,
      service: world.serviceOf(effect.resource),
      action,
      parameters,
    };
    if (!this.#node.canFork) {
      if (!fencing) world.notifyCheckers(watcher => watcher.actionEnded(run, undefined));
      const failure = { kind: 'spawn-failed', reason: 'failed', error: 'spawn EAGAIN' } as const;
      this.#node.schedule(1, () => this.handle({ ...failure, effect: effect.effect }));
      return;
    }
    const agentPlan = fencing
      ? planFencing({ action, parameters }, world.fencingBehaviour(run), {
          random,
          powerSwitches: world.powerSwitches,
        })
      : planAgentRun(run, world.agentBehaviour(run), {
          random,
          truth: world.truth,
          canMigrate: world.canMigrate,
        });
    const plan = effect.listsParts ? this.watches.inspect(agentPlan, run) : agentPlan;
    const takesEffectAt = plan.takesEffectAfter === undefined ? undefined : world.now + plan.takesEffectAfter;
    const child: AgentChild = { effect: effect.effect, plan, run, fencing, action, takesEffectAt };
    if (action === 'stop') this.#node.orphans.cancelStart(run.service);
    this.#children.set(effect.effect, child);
    if (!fencing) world.notifyCheckers(watcher => watcher.actionStarted(run));
    if (plan.takesEffectAfter !== undefined)
      this.#scheduleForChild(child, plan.takesEffectAfter, () => this.#applyEffect(child));
    if (plan.exitsAfter !== undefined)
      this.#scheduleForChild(child, plan.exitsAfter, () => this.#handleExit(child));
  }

  #applyEffect({ plan, run, fencing }: AgentChild): void {
    const { world, isCutOff } = this.#node;
    if (isCutOff && !fencing) return;
    if (run.action === 'stop') this.#node.orphans.finishMigration(run.service);
    plan.effect?.();
    if (!fencing) world.notifyCheckers(checker => checker.serviceChanged(run.service));
  }

  kill({ effect, signal }: Of<'kill-group'>): void {
    const child = this.#children.get(effect);
    if (child === undefined || (signal === 'TERM' && child.plan.ignoresTerm)) return;
    this.#scheduleForChild(child, this.#node.random.within(1, 30), () => {
      this.#children.delete(effect);
      this.#reportEnd(child, undefined);
      if (child.action === 'migrate_to')
        this.#node.orphans.adopt(child.run, 0, () => this.#applyEffect(child));
      this.handle({ kind: 'exited', effect, signal: `SIG${signal}`, stdout: '', stderr: '' });
    });
  }

  /** Schedules a function, which is dropped if the agent has ended. */
  #scheduleForChild(child: AgentChild, delay: number, run: () => void): void {
    this.#node.schedule(delay, () => {
      if (this.process.isAlive && this.#children.get(child.effect) === child) run();
    });
  }

  killClient(): void {
    this.#node.endSupervisor(false);
  }

  #handleExit(child: AgentChild): void {
    const { effect, plan } = child;
    const { status, stdout = '', parts } = plan.outcome();
    this.#children.delete(effect);
    this.#reportEnd(child, status);
    this.handle({ kind: 'exited', effect, status, stdout, stderr: '', ...(parts && { parts }) });
  }

  #reportEnd({ fencing, run, action }: AgentChild, status: number | undefined): void {
    const { world } = this.#node;
    if (!fencing) world.notifyCheckers(watcher => watcher.actionEnded(run, status));
    else if (status === EXECUTION.done && switchesOff(action)) {
      world.confirmFencing(run.parameters);
    }
  }
}

type Performers = {
  readonly [Kind in ExecutorEffect['kind']]: (process: ExecutorProcess, effect: Of<Kind>) => void;
};

const PERFORMERS: Performers = {
  reply: (process, effect) => process.reply(effect),
  spawn: (process, effect) => process.spawn(effect),
  // The simulated cluster has no alerts, and its executors end without a request.
  'spawn-alert': () => {},
  exit: () => {},
  'kill-group': (process, effect) => process.kill(effect),
  'kill-client': process => process.killClient(),
  'save-active-resource': (process, effect) => process.keep(effect),
  log: () => {},
  watch: ({ watches }, effect) => watches.perform(effect),
  unwatch: ({ watches }, effect) => watches.perform(effect),
  'kill-service': ({ watches }, effect) => watches.perform(effect),
  'open-link': ({ links }, effect) => links.perform(effect),
  'send-on-link': ({ links }, effect) => links.perform(effect),
  'close-link': ({ links }, effect) => links.perform(effect),
};
