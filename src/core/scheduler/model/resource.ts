import type { Role } from '../../model/role.ts';
import type {
  MetaAttributes,
  ResourceFlags,
  ResourceKind,
  ResourceStatus,
} from '../../status/cluster-status.ts';
import type { Action } from './action.ts';
import type { ActionCounts } from './action-counts.ts';
import type { ActionsWithKey, TaskActions } from './action-index.ts';
import type { CandidateTable } from './candidates.ts';
import type { Cluster } from './cluster.ts';
import type { Colocation, Location, Ticket } from './constraints.ts';
import type { VariantMethods } from './methods.ts';
import type { Node } from './node.ts';
import type { Displacement } from './origins.ts';
import type { ScoreSum } from './score-sum.ts';

export interface Resource {
  readonly cluster: Cluster;
  readonly status: ResourceStatus;
  readonly id: string;
  /** The number in the id of a clone instance or of a bundle replica. */
  readonly instanceNumber: number;
  readonly kind: ResourceKind;
  readonly methods: VariantMethods;
  readonly flags: { -readonly [K in keyof ResourceFlags]: ResourceFlags[K] };
  readonly meta: MetaAttributes;
  parent: Resource | undefined;
  children: Resource[];
  role: Role;
  nextRole: Role;
  readonly activeOn: readonly Node[];
  /** Replaced only by `setAllowed`, which invalidates sums of these scores. */
  readonly allowedNodes: CandidateTable;
  /** Cached sum of the node scores of this resource and its dependents. */
  scoreSum: ScoreSum | 'not-summable' | undefined;
  assignedNode: Node | undefined;
  /** The colocation or ordering because of which the resource lost its node. */
  displacement: Displacement | undefined;
  /** The score of the assigned node at the time of the assignment. */
  assignedScore: number;
  isAssigned: boolean;
  isAssigning: boolean;
  isUpdatingNodes: boolean;
  isRestarting: boolean;
  /** The resource is active on too many nodes, and only the unexpected instances are stopped. */
  stopsUnexpected: boolean;
  /** The agent will reload changed parameters, unless the resource is stopped or demoted. */
  willReload: boolean;
  /** It runs with other parameters than the configured ones, and must stop for that. */
  hasNewParameters: boolean;
  priority: number;
  stickiness: number;
  promotionPriority: number;
  partialMigration: { readonly source: Node; readonly target: Node } | undefined;
  readonly danglingMigrations: readonly Node[];
  shutdownLock: { readonly node: Node; readonly since: number } | undefined;
  launcher: Resource | undefined;
  launched: readonly Resource[];
  /** Capacity that the resource uses on its node. */
  readonly utilization: readonly { readonly name: string; readonly amount: number }[];
  /** Colocations in which this resource is the dependent. */
  readonly thisWithColocations: Colocation[];
  /** Colocations in which this resource is the primary. */
  readonly withThisColocations: Colocation[];
  readonly locations: Location[];
  readonly tickets: Ticket[];
  /** The actions in the order of creation. */
  readonly actions: Action[];
  /** Actions without interval, by task. The keys are the task in lower case and in its original spelling. */
  readonly actionsByTask: Map<string, TaskActions>;
  /** Recurring operations and notifications, by action key in lower case and in its original spelling. */
  actionsByKey: Map<string, ActionsWithKey> | undefined;
  /** For a group or clone: counts of its members' actions, by task. */
  actionCounts: Map<string, ActionCounts> | undefined;
  /** Cache of the parameters: one value for all nodes, or one per node name where rules depend on the node. */
  parameters: ReadonlyMap<string, string> | undefined;
  parametersByNode: Map<string, ReadonlyMap<string, string>> | undefined;
  readonly clone: CloneState | undefined;
  /** Set when all resources of the bundle are built. */
  bundle: BundleState | undefined;
  /** Set when the clone's actions are created. */
  notifications: Notifications | undefined;
}

interface CloneState {
  readonly max: number;
  readonly nodeMax: number;
  readonly promotedMax: number;
  readonly promotedNodeMax: number;
  readonly ordered: boolean;
  readonly interleave: boolean;
  promotionScoresAdded: boolean;
  promotionsSorted: boolean;
}

interface BundleState {
  readonly replicas: readonly Replica[];
  /** The containers of the replicas, in the same order. */
  readonly containers: readonly Resource[];
}

export interface Replica {
  readonly offset: number;
  readonly address: string | undefined;
  readonly container: Resource;
  readonly child: Resource | undefined;
  readonly ip: Resource | undefined;
  readonly remote: Resource | undefined;
  readonly node: Node | undefined;
}

/** The notifications about a clone's actions. */
interface Notifications {
  start?: Notification | undefined;
  stop?: Notification | undefined;
  promote?: Notification | undefined;
  demote?: Notification | undefined;
}

/**
 * The notifications before (`pre`) and after (`post`) one kind of action. Each side has a pseudo-action that starts
 * the agents' `notify` operations and one that confirms that all of them have ended (`Done`).
 */
export interface Notification {
  readonly action: 'start' | 'stop' | 'promote' | 'demote';
  readonly pre: Action | undefined;
  readonly preDone: Action | undefined;
  readonly post: Action | undefined;
  readonly postDone: Action | undefined;
  /** Instances by state (`active`, `promoted` ...) and by planned action. */
  readonly lists: Map<string, { readonly resource: Resource; readonly node: Node | undefined }[]>;
  /** The `notify_...` variables for the agents. */
  variables: (readonly [string, string])[];
  allowedNodes: CandidateTable | undefined;
}
