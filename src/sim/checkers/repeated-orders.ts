import type { ExecutorRequest, ExecutorResult } from '../../core/messages/executor.ts';
import { isConnectionAgent } from '../../core/messages/executor-remote.ts';
import type { NodeName } from '../../core/model/names.ts';
import { EXECUTION } from '../../core/model/operation-status.ts';
import { NO_DC } from '../../core/operation-history/transition-key.ts';
import { Checker } from '../world/checker.ts';
import type { World } from '../world/world.ts';
import { isFailedResult } from './operations.ts';

const CHANGES: ReadonlySet<string> = new Set([
  'start',
  'stop',
  'promote',
  'demote',
  'migrate_to',
  'migrate_from',
]);

interface LastOrder {
  readonly operation: string;
  readonly call: number;
  readonly hasEnded: boolean;
}

/**
 * No DC orders an operation again that is still running, or that has succeeded: a second `migrate_to` fails, and its failure
 * would justify a restart. A probe, a failure or a new executor ends that knowledge. A finished stop may be repeated, because
 * the failure of a migration or a restart of a group stops the resource wherever it might be. So may the `migrate_to` of a
 * connection, which only announces the next holder.
 */
export class RepeatedOrderChecker extends Checker {
  readonly #world: World;
  /** By executor, then by resource. */
  readonly #lastOrders = new WeakMap<object, Map<string, LastOrder>>();

  constructor(world: World) {
    super();
    this.#world = world;
  }

  override executorRequested(index: number, request: ExecutorRequest): void {
    if (request.kind !== 'execute' || request.action.asker !== 'controller') return;
    const { node, resource, agent, operation, interval, call, userData = '' } = request.action;
    if (node !== undefined || interval > 0 || operation === 'notify') return;
    const { name } = this.#world.node(index).member;
    const orders = this.#findOrders(name);
    const last = orders.get(resource);
    orders.set(resource, { operation, call, hasEnded: false });
    if (operation === 'monitor') this.#endMigrations(resource);
    // A fenced node stops its services itself. No DC has ordered that, so the order of one is no repetition.
    if (userData.endsWith(NO_DC)) orders.delete(resource);
    if (!CHANGES.has(operation) || userData.endsWith(NO_DC)) return;
    const isRepeatable = operation === 'stop' || (operation === 'migrate_to' && isConnectionAgent(agent));
    if (last?.operation !== operation || (last.hasEnded && isRepeatable)) return;
    const when = last.hasEnded ? 'after its success' : 'while it is running';
    this.#world.fail(
      'single-dispatch',
      `the ${operation} of ${resource} on ${name} is ordered again ${when}`,
    );
  }

  override resultReported(node: NodeName, result: ExecutorResult): void {
    const { asker, resource, call, node: remoteNode } = result.action;
    if (asker !== 'controller' || remoteNode !== undefined) return;
    const orders = this.#findOrders(node);
    const last = orders.get(resource);
    if (last === undefined || call < last.call) return;
    if (isFailedResult(result) || (call === last.call && result.status === EXECUTION.cancelled))
      orders.delete(resource);
    else if (call === last.call) orders.set(resource, { ...last, hasEnded: true });
  }

  /** The outcome of a finished `migrate_to` is on its target, so a probe there replaces it. */
  #endMigrations(resource: string): void {
    for (const { member } of this.#world.nodes) {
      const orders = this.#findOrders(member.name);
      const last = orders.get(resource);
      if (last?.operation === 'migrate_to' && last.hasEnded) orders.delete(resource);
    }
  }

  #findOrders(node: NodeName): Map<string, LastOrder> {
    const executor = this.#world.findNode(node)?.executor ?? {};
    const orders = this.#lastOrders.get(executor) ?? new Map<string, LastOrder>();
    this.#lastOrders.set(executor, orders);
    return orders;
  }
}
