import type { NodeName } from '../../core/model/names.ts';

/** Role of an active service. */
export type ActiveRole = 'started' | 'promoted';

/** Maximum number of active and of promoted copies of a service in the whole cluster. */
export interface CopyLimit {
  readonly copies: number;
  readonly promoted: number;
}

/**
 * The actual state of all services, independent of the CIB:
 *
 * - `active`: the nodes on which a service is active.
 * - `possiblyActive`: the nodes on which the cluster must assume that it is active. A node is added before a start, and
 *   removed after a proof that the service is stopped: a successful stop, a probe, or fencing of the node.
 */
export class GroundTruth {
  readonly #active = new Map<string, Map<NodeName, ActiveRole>>();
  readonly #possiblyActive = new Map<string, Map<NodeName, ActiveRole>>();
  /** For each node, the services that were possibly active at its last power loss and not started or probed since. */
  readonly #beforePowerLoss = new Map<NodeName, Set<string>>();
  readonly #powerLosses = new Map<NodeName, number>();

  /** The starts by `SERVICE NODE`. */
  readonly #starts = new Map<string, number>();

  /** Identifies the process of the service on the node. */
  countStarts(service: string, node: NodeName): number {
    return this.#starts.get(`${service} ${node}`) ?? 0;
  }

  countPowerLosses(node: NodeName): number {
    return this.#powerLosses.get(node) ?? 0;
  }

  roleOn(service: string, node: NodeName): ActiveRole | undefined {
    return this.#active.get(service)?.get(node);
  }

  activeOn(service: string): ReadonlyMap<NodeName, ActiveRole> {
    return this.#active.get(service) ?? NO_NODES;
  }

  possiblyActiveOn(service: string): ReadonlyMap<NodeName, ActiveRole> {
    return this.#possiblyActive.get(service) ?? NO_NODES;
  }

  isAnythingActiveOn(node: NodeName): boolean {
    return [...this.#active.values()].some(nodes => nodes.has(node));
  }

  services(): readonly string[] {
    return [...this.#active.keys()].sort();
  }

  set(service: string, node: NodeName, activity: ActiveRole | undefined): void {
    if (activity !== undefined && this.roleOn(service, node) === undefined)
      this.#starts.set(`${service} ${node}`, this.countStarts(service, node) + 1);
    setRole(this.#active, service, node, activity);
  }

  setPossiblyActive(service: string, node: NodeName, activity: ActiveRole | undefined): void {
    setRole(this.#possiblyActive, service, node, activity);
    this.#beforePowerLoss.get(node)?.delete(service);
  }

  /** Stops all services of the node. They stay possibly active, because the cluster does not know it yet. */
  handlePowerLoss(node: NodeName): void {
    this.#powerLosses.set(node, this.countPowerLosses(node) + 1);
    for (const nodes of this.#active.values()) nodes.delete(node);
    const claimed = [...this.#possiblyActive]
      .filter(([, nodes]) => nodes.has(node))
      .map(([service]) => service);
    this.#beforePowerLoss.set(node, new Set(claimed));
  }

  /**
   * The node leaves the cluster after a clean shutdown. Services from before its last power loss ended then. If they
   * were not probed since, they are no longer configured, and the cluster has no record of them.
   * Returns their number.
   */
  handleCleanLeave(node: NodeName): number {
    const services = [...(this.#beforePowerLoss.get(node) ?? [])];
    this.#beforePowerLoss.delete(node);
    return services.filter(service => this.#possiblyActive.get(service)?.delete(node)).length;
  }

  /** Removes the node for all services, after it was fenced. */
  confirmAllStopped(node: NodeName): void {
    for (const nodes of this.#possiblyActive.values()) nodes.delete(node);
  }
}

const NO_NODES: ReadonlyMap<NodeName, ActiveRole> = new Map();

function setRole(
  services: Map<string, Map<NodeName, ActiveRole>>,
  service: string,
  node: NodeName,
  activity: ActiveRole | undefined,
): void {
  let nodes = services.get(service);
  if (nodes === undefined) {
    nodes = new Map();
    services.set(service, nodes);
  }
  if (activity === undefined) nodes.delete(node);
  else nodes.set(node, activity);
}
