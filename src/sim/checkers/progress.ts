import type { AgentRun } from '../world/agents.ts';
import { Checker } from '../world/checker.ts';
import type { World } from '../world/world.ts';

/** A client can give up a plan and return to it, and a result can be lost. Both repeat a notification. */
const MAX_EQUAL_NOTIFICATIONS = 4;

const PLANNED_OPERATIONS = ['demote', 'stop', 'start', 'promote'];

/**
 * Unrelated events never prevent a recovery. Each event aborts the transition, and the next one must get further: no instance
 * gets the same notification again and again, without an action of its service or a fault in between.
 */
export class ProgressChecker extends Checker {
  readonly #world: World;
  /** By service, then by notification. */
  readonly #counts = new Map<string, Map<string, number>>();

  constructor(world: World) {
    super();
    this.#world = world;
  }

  override actionStarted({ service, node, action, parameters }: AgentRun): void {
    if (PLANNED_OPERATIONS.includes(action)) this.#counts.delete(service);
    if (action !== 'notify') return;

    const kind = `${parameters.CRM_meta_notify_type}-${parameters.CRM_meta_notify_operation}`;
    const plan = PLANNED_OPERATIONS.map(operation => parameters[`CRM_meta_notify_${operation}_uname`]);
    const notification = [node, kind, ...plan].join();

    const counts = this.#counts.getOrInsert(service, new Map());
    const count = (counts.get(notification) ?? 0) + 1;
    counts.set(notification, count);
    if (count > MAX_EQUAL_NOTIFICATIONS)
      this.#world.fail('recovery', `${service} on ${node} gets the same notification ${kind} ${count} times`);
  }

  override faultInjected(): void {
    this.#counts.clear();
  }

  override remoteFaultInjected(): void {
    this.#counts.clear();
  }

  override daemonInterrupted(): void {
    this.#counts.clear();
  }
}
