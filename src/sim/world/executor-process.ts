import type { ExecutorEffect, ExecutorEvent } from '../../core/daemons/contract.ts';
import { nodeName } from '../../core/model/names.ts';
import { EXECUTION } from '../../core/model/operation-status.ts';
import { ServiceWatches } from '../executor-options.ts';
import type { RunPlan } from './agents.ts';
import { type AgentRun, planAgentRun } from './agents.ts';
import { describeExecutorEffect, describeExecutorEvent } from './describe.ts';
import { Execd, type Of } from './execd.ts';
import { planFencing, switchesOff } from './fence-devices.ts';
import type { SimNode } from './node.ts';
import { Links } from './remote/link.ts';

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

/** `pacemaker-execd` on a node of the `World`, with the agents of `agents.ts` and `fence-devices.ts`. */
export class ExecutorProcess extends Execd {
  readonly links: Links;
  readonly watches: ServiceWatches;
  readonly #node: SimNode;
  readonly #children = new Map<number, AgentChild>();
  #lastReplyTime = 0;

  constructor(node: SimNode) {
    const clock = node.clockFromNow();
    super(node, () => ({ now: clock(), clockOffset: node.clock() - clock() }), {
      note: line => node.note(`execd ${line}`),
      describeEvent: describeExecutorEvent,
      describeEffect: describeExecutorEffect,
      fail: message => node.world.fail('assertion', `pacemaker-execd on ${node.member.name}: ${message}`),
    });
    this.#node = node;
    this.links = new Links(node, event => this.handle(event));
    this.watches = new ServiceWatches(node, {
      post: event => this.handle(event),
      isAlive: () => this.process.isAlive,
    });
  }

  get isOnlyMonitoring(): boolean {
    return [...this.#children.values()].every(({ action }) => action === 'monitor');
  }

  /** Running agents as `RESOURCE ACTION`. */
  get running(): readonly string[] {
    return [...this.#children.values()].map(({ run, action }) => `${run.service} ${action}`);
  }

  override handle(event: ExecutorEvent): void {
    for (const executorEvent of this.#node.world.bug?.executorEvent?.(event, this.#node) ?? [event])
      this.process.handle(executorEvent);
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

  protected override perform(original: ExecutorEffect): void {
    for (const effect of this.#node.world.bug?.executorEffect?.(original, this.#node) ?? [original]) {
      if (effect.kind === 'reply' && this.connected) this.#reportResults(effect);
      super.perform(effect);
    }
  }

  #reportResults({ reply }: Of<'reply'>): void {
    const { world, member } = this.#node;
    world.notifyCheckers(checker => checker.executorReplied(member.name, reply));
    const kept =
      reply.kind === 'listed' ? [reply, ...reply.connections].flatMap(part => part.unacknowledged) : [];
    for (const result of reply.kind === 'result' ? [reply.result] : kept)
      world.notifyCheckers(checker =>
        checker.resultReported(nodeName(result.action.node ?? member.name), result),
      );
  }

  protected override findReplyDelay(): number {
    const { world, random } = this.#node;
    this.#lastReplyTime = Math.max(world.now + random.within(0, 3), this.#lastReplyTime);
    return this.#lastReplyTime - world.now;
  }

  /** The checkers read the requests for alerts. */
  protected spawnAlert({ effect }: Of<'spawn-alert'>): void {
    this.#node.schedule(1, () => this.handle({ kind: 'exited', effect, status: 0, stdout: '', stderr: '' }));
  }

  protected spawn(effect: Of<'spawn'>): void {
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

  protected kill(request: Of<'kill-group'>): void {
    const { effect, signal } = request;
    const child = this.#children.get(effect);
    if (child === undefined || (signal === 'TERM' && child.plan.ignoresTerm)) return;
    this.#scheduleForChild(child, this.#node.random.within(1, 30), () => {
      this.#children.delete(effect);
      this.#reportEnd(child, undefined);
      if (child.action === 'migrate_to')
        this.#node.orphans.adopt(child.run, 0, () => this.#applyEffect(child));
      this.reportKill(request);
    });
  }

  /** Schedules a function, which is dropped if the agent has ended. */
  #scheduleForChild(child: AgentChild, delay: number, run: () => void): void {
    this.#node.schedule(delay, () => {
      if (this.process.isAlive && this.#children.get(child.effect) === child) run();
    });
  }

  protected override requestUrl({ effect, resource, request }: Of<'request-url'>): void {
    const { world, member } = this.#node;
    for (const { delay, deliver } of world.programs.request(world.serviceOf(resource), member.name, request))
      this.#node.schedule(delay, () => {
        if (this.process.isAlive) this.handle({ kind: 'url-answered', effect, resource, answer: deliver() });
      });
  }

  protected override killClient(): void {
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
