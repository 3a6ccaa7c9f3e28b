import type { NodeName } from '../../core/model/names.ts';
import { OCF } from '../../core/model/operation-status.ts';
import type { ResourceSpec } from '../settings.ts';
import type { AgentRun } from '../world/agents.ts';
import { Checker } from '../world/checker.ts';
import type { World } from '../world/world.ts';

/** What the cluster knows of a service on a node. `unknown`: it is stopping, or a monitor did not find it active. */
type Activity = 'active' | 'inactive' | 'unknown';

/**
 * The members of a group start in their order and stop in the opposite one: no member starts before the previous one has
 * started on the same node, or stops before the next one has stopped.
 */
export class GroupOrderChecker extends Checker {
  readonly #world: World;
  readonly #previous = new Map<string, string>();
  readonly #next = new Map<string, string>();
  readonly #activities = new Map<string, Activity>();

  constructor(world: World, resources: readonly ResourceSpec[]) {
    super();
    this.#world = world;
    for (const resource of resources) {
      if (resource.kind !== 'group') continue;
      for (const [index, { id }] of resource.members.entries()) {
        const previous = resource.members[index - 1]?.id;
        if (previous === undefined) continue;
        this.#previous.set(id, previous);
        this.#next.set(previous, id);
      }
    }
  }

  override actionStarted({ node, service, action }: AgentRun): void {
    if (action !== 'start' && action !== 'stop') return;
    const { verdicts } = this.#world;
    const neighbour = (action === 'start' ? this.#previous : this.#next).get(service);
    const activity = neighbour === undefined ? undefined : this.#read(neighbour, node);
    // A stop that a former DC ordered may still run when a new DC continues.
    if (action === 'stop') this.#write(service, node, 'unknown');
    if (activity === undefined) return;
    if (activity === 'unknown') verdicts.excuse('uncertain-member');
    else if ((activity === 'active') === (action === 'start')) verdicts.judge('group-order');
    else if (action === 'stop' && this.#world.findNode(node)?.isFenced) verdicts.excuse('cut-off-node');
    else {
      const verb = action === 'start' ? 'started' : 'stopped';
      this.#world.fail('group-order', `${service} is ${verb} on ${node} before ${neighbour}`);
    }
  }

  override actionEnded({ node, service, action }: AgentRun, status: number | undefined): void {
    const activates = action === 'start' || action === 'migrate_from';
    if (activates || (action === 'monitor' && status === OCF.ok)) {
      this.#write(service, node, status === OCF.ok ? 'active' : 'inactive');
    } else if (action === 'stop' && status === OCF.ok) {
      this.#write(service, node, 'inactive');
    } else if (action === 'monitor' && this.#read(service, node) === 'active') {
      this.#write(service, node, 'unknown');
    }
  }

  /** After a power loss, all services are inactive. */
  #keyOf(service: string, node: NodeName): string {
    return `${service} ${node} ${this.#world.findHost(node)?.boots}`;
  }

  #read(service: string, node: NodeName): Activity {
    return this.#activities.get(this.#keyOf(service, node)) ?? 'inactive';
  }

  #write(service: string, node: NodeName, activity: Activity): void {
    this.#activities.set(this.#keyOf(service, node), activity);
  }
}
