/** `--executor-options`: all options of the executor, and the world that answers their effects. */
import { Random } from '../core/base/random.ts';
import type { ExecutorEffect, ExecutorEvent } from '../core/daemons/contract.ts';
import type { Settings } from './settings.ts';
import type { AgentRun, RunPlan } from './world/agents.ts';
import type { SimNode } from './world/node.ts';

export interface ExecutorOptionSettings {
  /** The meta attributes in `rsc_defaults`. */
  readonly defaults: Readonly<Record<string, string>>;
  /** The share of a service's ends that no watch notices, and of the kills that miss. */
  readonly missedShare: number;
  /** The share of the monitors after which a hint follows although the service is well. */
  readonly wrongHintShare: number;
  /** The share of the verified stops in which the agent stops nothing, whatever it reports. */
  readonly emptyStopShare: number;
}

/** The options have a `Random` of their own, so that a seed keeps its other settings. */
export function addExecutorOptions(settings: Settings): Settings {
  const random = new Random(settings.seed ^ 0xea71);
  const defaults = {
    'early-monitor': 'true',
    'monitor-retries': String(random.pick([1, 1, 2, 3])),
    'stop-escalation': 'kill',
    'verify-stop': 'true',
  };
  const shares = { missedShare: random.pick([0, 0, 0.3]), wrongHintShare: random.pick([0, 0.05, 0.5]) };
  return {
    ...settings,
    executorOptions: { defaults, ...shares, emptyStopShare: random.pick([0, 0.1, 0.4]) },
  };
}

type Effect = Extract<ExecutorEffect, { readonly kind: 'watch' | 'unwatch' | 'kill-service' }>;

/** The watches and kills of one executor. */
export class ServiceWatches {
  readonly #node: SimNode;
  readonly #post: (event: ExecutorEvent) => void;
  readonly #isAlive: () => boolean;
  readonly #watched = new Set<string>();

  constructor(
    node: SimNode,
    executor: { readonly post: (event: ExecutorEvent) => void; readonly isAlive: () => boolean },
  ) {
    this.#node = node;
    this.#post = executor.post;
    this.#isAlive = executor.isAlive;
  }

  perform(effect: Effect): void {
    const { random, world } = this.#node;
    if (effect.kind === 'unwatch') this.#watched.delete(effect.resource);
    else if (effect.kind === 'kill-service') this.#kill(effect.effect, effect.resource);
    else {
      this.#watched.add(effect.resource);
      if (random.chance(world.settings.executorOptions?.wrongHintShare ?? 0))
        this.#hint(effect.resource, random.below(10_000));
    }
  }

  /** Called when a service of this node has ended unexpectedly. */
  handleEnd(service: string): void {
    const { random, world } = this.#node;
    for (const resource of this.#watched)
      if (world.serviceOf(resource) === service && !this.#isMissed())
        this.#hint(resource, random.within(1, 20));
  }

  /** Adds the parts of the service to the outcome of an agent whose effect has `listsParts`. */
  inspect(plan: RunPlan, { service, node, action }: AgentRun): RunPlan {
    const { random, world } = this.#node;
    const isEmpty = action === 'stop' && random.chance(world.settings.executorOptions?.emptyStopShare ?? 0);
    const listParts = () =>
      world.truth.roleOn(service, node) === undefined ? [] : [`process 1 (${service})`];
    return {
      ...plan,
      ...(isEmpty && { effect: () => {} }),
      outcome: () => ({ ...plan.outcome(), parts: listParts() }),
    };
  }

  #isMissed(): boolean {
    return this.#node.random.chance(this.#node.world.settings.executorOptions?.missedShare ?? 0);
  }

  #hint(resource: string, delay: number): void {
    this.#schedule(delay, () => this.#post({ kind: 'hint', resource, reason: 'a process has ended' }));
  }

  /** A kill can miss the service, and can hang. */
  #kill(effect: number, resource: string): void {
    const { world, member, random } = this.#node;
    const service = world.serviceOf(resource);
    const isMissed = this.#isMissed();
    if (isMissed && random.chance(0.3)) return;
    this.#schedule(random.within(1, 300), () => {
      if (!isMissed) {
        world.truth.set(service, member.name, undefined);
        world.notifyCheckers(checker => checker.serviceChanged(service));
      }
      this.#post({ kind: 'service-killed', effect, processes: isMissed ? [] : [service] });
    });
  }

  #schedule(delay: number, run: () => void): void {
    this.#node.schedule(delay, () => {
      if (this.#isAlive()) run();
    });
  }
}
