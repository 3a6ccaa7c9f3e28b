import type { NodeName } from '../../core/model/names.ts';
import { OCF } from '../../core/model/operation-status.ts';
import type { AgentRun } from '../world/agents.ts';
import { Checker } from '../world/checker.ts';
import type { ActiveRole, CopyLimit } from '../world/ground-truth.ts';
import type { World } from '../world/world.ts';

/** Time after a partition in which nodes join, and hanging agents reach their timeouts. */
const MERGE_MS = 90_000;

const SINGLE_COPY: CopyLimit = { copies: 1, promoted: 1 };

/**
 * 1. Never more copies of a service are active or promoted than its configuration allows.
 * 2. No node starts or promotes a service while too many other nodes are possibly active: nodes that have started it, and
 *    for which no successful stop, no probe and no fencing proves that it is stopped.
 *
 * With `no-quorum-policy=ignore`, each side of a partition may start a service. The copies must be stopped soon after the
 * sides have merged.
 */
export class ExclusivityChecker extends Checker {
  readonly #world: World;
  readonly #copyLimits: ReadonlyMap<string, CopyLimit>;
  #wasPartitioned = false;
  #mergeEnd = 0;

  constructor(world: World, copyLimits: ReadonlyMap<string, CopyLimit>) {
    super();
    this.#world = world;
    this.#copyLimits = copyLimits;
  }

  override actionStarted({ node, service, action, parameters }: AgentRun): void {
    const { truth } = this.#world;
    switch (action) {
      case 'start':
        this.#checkOtherNodes(service, node, 'started');
        truth.setPossiblyActive(service, node, truth.possiblyActiveOn(service).get(node) ?? 'started');
        return;
      case 'promote':
        this.#checkOtherNodes(service, node, 'promoted');
        truth.setPossiblyActive(service, node, 'promoted');
        return;
      case 'migrate_to': {
        const target = this.#world.findNode(parameters.CRM_meta_migrate_target ?? '');
        if (target !== undefined) truth.setPossiblyActive(service, target.member.name, 'started');
        return;
      }
      default:
    }
  }

  override actionEnded({ node, service, action }: AgentRun, status: number | undefined): void {
    const { truth } = this.#world;
    if (action === 'stop' && status === OCF.ok) truth.setPossiblyActive(service, node, undefined);
    else if (action === 'demote' && status === OCF.ok) truth.setPossiblyActive(service, node, 'started');
    // The agent has checked the service, so the result is as reliable as that of a probe.
    else if (action === 'demote' && status === OCF.notRunning)
      truth.setPossiblyActive(service, node, undefined);
    else if (action === 'monitor') {
      if (status === OCF.notRunning) truth.setPossiblyActive(service, node, undefined);
      else if (status === OCF.ok) truth.setPossiblyActive(service, node, 'started');
      else if (status === OCF.runningPromoted) truth.setPossiblyActive(service, node, 'promoted');
    }
  }

  override membershipReported(): void {
    const { isPartitioned, now } = this.#world;
    if (this.#wasPartitioned) this.#mergeEnd = now + MERGE_MS;
    this.#wasPartitioned = isPartitioned;
  }

  override serviceChanged(service: string): void {
    const active = this.#world.truth.activeOn(service);
    const { copies, promoted } = this.#limitOf(service);
    if (active.size > copies) this.#fail(`${service} is active on ${names(active)}`);
    const promotedNodes = [...active].filter(([, role]) => role === 'promoted');
    if (promotedNodes.length > promoted && promoted > 0) {
      this.#fail(`${service} is promoted on ${names(new Map(promotedNodes))}`);
    }
  }

  #checkOtherNodes(service: string, node: NodeName, newRole: ActiveRole): void {
    const nodes = this.#world.truth.possiblyActiveOn(service);
    const { copies, promoted } = this.#limitOf(service);
    const otherNodes = [...nodes].filter(
      ([otherNode, role]) => otherNode !== node && (newRole === 'started' || role === 'promoted'),
    );
    if (otherNodes.length < (newRole === 'started' ? copies : promoted)) return;
    const verb = newRole === 'started' ? 'started' : 'promoted';
    this.#fail(`${service} is ${verb} on ${node}, but may still be active on ${names(new Map(otherNodes))}`);
  }

  #limitOf(service: string): CopyLimit {
    return this.#copyLimits.get(service) ?? SINGLE_COPY;
  }

  #fail(text: string): void {
    const { settings, isPartitioned, now } = this.#world;
    if (settings.noQuorumPolicy === 'ignore' && (isPartitioned || now < this.#mergeEnd)) return;
    this.#world.fail('exclusivity', text);
  }
}

const names = (nodes: ReadonlyMap<NodeName, ActiveRole>): string => [...nodes.keys()].join(', ');
