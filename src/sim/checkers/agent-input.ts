import type { NodeName } from '../../core/model/names.ts';
import { OCF } from '../../core/model/operation-status.ts';
import type { AgentRun } from '../world/agents.ts';
import { Checker } from '../world/checker.ts';
import type { World } from '../world/world.ts';
import { InterruptedStarts } from './interrupted-starts.ts';

const NOTIFICATION = /^(pre|post) (start|stop|promote|demote)$/;

/**
 * Agents get what they need: the node on which they run, both nodes of a migration, and the kind of a notification. A
 * service is stopped with the parameters with which it was started, even if its configuration has changed since.
 */
export class AgentInputChecker extends Checker {
  readonly #world: World;
  /** The settings by service and node. */
  readonly #settings = new Map<string, string | undefined>();
  /** Until the stop, which gets the parameters of that start and not those of a probe. */
  readonly #interruptedStarts: InterruptedStarts;

  constructor(world: World) {
    super();
    this.#world = world;
    this.#interruptedStarts = new InterruptedStarts(world);
  }

  override actionStarted({ node, service, action, parameters }: AgentRun): void {
    const meta = (name: string) => parameters[`CRM_meta_${name}`];
    if (action === 'meta-data') return;
    if (meta('on_node') !== node && meta('on_node') !== undefined)
      this.#fail(`${action} of ${service} on ${node} gets the name of ${meta('on_node')}`);
    if (action === 'notify') {
      const kind = `${meta('notify_type')} ${meta('notify_operation')}`;
      if (!NOTIFICATION.test(kind)) this.#fail(`${service} on ${node} gets the notification '${kind}'`);
    }
    if (action === 'migrate_to' || action === 'migrate_from') {
      const ownRole = action === 'migrate_to' ? 'migrate_source' : 'migrate_target';
      if (meta(ownRole) !== node) this.#fail(`${action} of ${service} on ${node} is for ${meta(ownRole)}`);
    }
    const started = this.#settings.get(this.#keyOf(service, node));
    const isActive = this.#world.truth.roleOn(service, node) !== undefined;
    if (action === 'stop' && started === undefined && isActive && parameters.setting !== undefined)
      this.#world.verdicts.excuse('unknown-parameters');
    else this.#world.verdicts.judge('agent-input');
    if (action === 'stop' && started !== undefined && started !== parameters.setting)
      this.#fail(
        `${service} on ${node} was started with ${started} and is stopped with ${parameters.setting}`,
      );
  }

  override actionEnded(run: AgentRun, status: number | undefined): void {
    const { node, service, action, parameters } = run;
    const key = this.#keyOf(service, node);
    // After a refresh, the cluster knows only the parameters with which a probe has found the service.
    const isProbe = action === 'monitor' && (parameters.CRM_meta_interval ?? '0') === '0';
    const isActive = status === OCF.ok || status === OCF.runningPromoted;
    if (
      action === 'start' ||
      action === 'migrate_from' ||
      (isProbe && isActive && !this.#interruptedStarts.has(run))
    ) {
      this.#settings.set(key, isActive ? parameters.setting : undefined);
    }
    const isStopped = action === 'stop' ? status === OCF.ok : isProbe && status === OCF.notRunning;
    if (isStopped) this.#settings.delete(key);
    this.#interruptedStarts.actionEnded(run, status);
  }

  override actionInterrupted(run: AgentRun): void {
    this.#interruptedStarts.actionInterrupted(run);
  }

  readonly #keyOf = (service: string, node: NodeName): string =>
    `${service} ${node} ${this.#world.findHost(node)?.boots}`;

  #fail(text: string): never {
    return this.#world.fail('agent-input', text);
  }
}
