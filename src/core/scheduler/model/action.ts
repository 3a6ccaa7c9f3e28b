import { readOperationParameters } from '../../status/configuration/operation-definitions.ts';
import { findOperation, readOperationMeta } from '../../status/operations.ts';
import type { XmlElement } from '../../xml/element.ts';
import type { ActionCounts } from './action-counts.ts';
import type { Cluster } from './cluster.ts';
import { ACTION } from './flags.ts';
import type { Node } from './node.ts';
import type { Demand, Obstacle } from './origins.ts';
import { getParameters } from './parameters.ts';
import type { Relation } from './relation.ts';
import type { Resource } from './resource.ts';

/** A request for an action. */
export interface ActionSpec {
  readonly task: string;
  readonly key: string;
  readonly node?: Node | undefined;
  readonly optional: boolean;
  /** Why the action is required. Ignored for an optional action. */
  readonly demand?: Demand | undefined;
}

type Requirement = 'nothing' | 'quorum' | 'fencing';

const NO_PARAMETERS: ReadonlyMap<string, string> = new Map();

/**
 * An action that the cluster may carry out. Most actions never become part of the graph, so the operation's
 * configuration, meta-attributes and parameters are read only on demand.
 */
export class Action {
  id: number;
  readonly cluster: Cluster;
  readonly resource: Resource | undefined;
  task: string;
  readonly key: string;
  node: Node | undefined;
  flags: number;
  requires: Requirement;
  priority = 0;
  reason: string | undefined = undefined;
  /** Why the action is required. */
  demand: Demand | undefined;
  /** Why the action is unrunnable. */
  obstacle: Obstacle | undefined = undefined;
  /** For a `cancel`: the recurring operation that it cancels. */
  cancelledTask: string | undefined = undefined;
  /** In milliseconds; 0 for an action that is not recurring. */
  interval: number;
  /** For a pseudo-action that needs only some of its inputs: how many must be runnable, and how many are. */
  requiredInputs = 0;
  runnableInputs = 0;
  /** Relations to the actions before this one. */
  inputs: Relation[] = [];
  /** Relations to the actions after this one. */
  readonly outputs: Relation[] = [];
  /** The action of the same resource and task that was created before this one. */
  previous: Action | undefined = undefined;
  /** Merged flags of `outputs` by action. Built when there are many outputs. */
  outputFlags: Map<Action, number> | undefined = undefined;
  /** The counts that change with the flags of this action. */
  countedIn: ActionCounts | undefined = undefined;
  readonly #configuredTask: string;
  readonly #firstNode: Node | undefined;
  #meta: Map<string, string> | undefined = undefined;

  constructor(cluster: Cluster, resource: Resource | undefined, spec: ActionSpec) {
    const { task, key, node, optional, demand = 'role' } = spec;
    this.id = cluster.nextActionId;
    this.cluster = cluster;
    this.resource = resource;
    this.task = task;
    this.key = key;
    this.node = node;
    this.flags =
      ACTION.runnable | (optional ? ACTION.optional : 0) | (task === 'lrm_delete' ? ACTION.runsOnDc : 0);
    this.requires = resource === undefined ? 'nothing' : getRequirement(resource, task);
    this.demand = optional ? undefined : demand;
    this.interval = resource === undefined ? 0 : parseInterval(key);
    this.#configuredTask = task;
    this.#firstNode = node;
  }

  get config(): XmlElement | undefined {
    return this.resource === undefined
      ? undefined
      : findConfiguration(this.resource, this.#configuredTask, this.key);
  }

  get meta(): Map<string, string> {
    this.#meta ??= this.#readMeta();
    return this.#meta;
  }

  /** Parameters that are configured for the operation. An action that never had a node has none. */
  get operationParameters(): ReadonlyMap<string, string> {
    const { node, config, cluster } = this;
    if ((this.flags & ACTION.placed) === 0 || config === undefined) return NO_PARAMETERS;
    return readOperationParameters(cluster.rules, config, node?.attributes);
  }

  /** Evaluates the rules of the operation. The time of their next change counts even if the action is never needed. */
  evaluateRules(): void {
    this.#meta ??= this.#readMeta();
    readOperationParameters(this.cluster.rules, this.config, this.node?.attributes);
  }

  #readMeta(): Map<string, string> {
    const { cluster, resource } = this;
    if (resource === undefined) return new Map();
    return readOperationMeta(cluster.status, resource.status, {
      name: this.#configuredTask,
      interval: parseInterval(this.key),
      config: this.config,
      parameters: () => getParameters(resource, this.#firstNode),
    });
  }
}

/** Returns the interval at the end of an action key, in milliseconds. */
function parseInterval(key: string): number {
  if (key.endsWith('_0')) return 0;
  return Number(/_(\d+)$/.exec(key)?.[1] ?? 0);
}

function findConfiguration(resource: Resource, task: string, key: string): XmlElement | undefined {
  const exact = findOperation(resource.status, task, parseInterval(key), { includeDisabled: true });
  if (exact !== undefined) return exact.xml;
  if (!key.includes('_notify_')) return undefined;
  return findOperation(resource.status, 'notify', 0, { includeDisabled: true })?.xml;
}

function getRequirement({ flags }: Resource, task: string): Requirement {
  if (task !== 'start' && task !== 'promote') return 'nothing';
  return flags.needsFencing ? 'fencing' : flags.needsQuorum ? 'quorum' : 'nothing';
}
