import type { Duration, Instant } from '../base/time.ts';
import type { TimeZone } from '../model/calendar.ts';
import type { Role } from '../model/role.ts';
import type { Score } from '../model/score.ts';
import type { NodeHistory } from '../operation-history/node-history.ts';
import type { OperationRecord } from '../operation-history/operation-record.ts';
import type { XmlElement } from '../xml/element.ts';
import type { RuleReader } from './configuration/attribute-sets.ts';
import type { Migration } from './migration.ts';
import type { NodeSet } from './node-set.ts';

export interface ClusterStatusInput {
  /** A CIB of any schema version. */
  readonly cib: XmlElement;
  readonly now: Instant;
  /** Time zone of the dates in rules that have none. Default: UTC. */
  readonly timeZone?: TimeZone;
  /** Private parameters were removed from the CIB, as `crm_report` does. */
  readonly sanitized?: boolean;
  /** Replaces the value that follows from the CIB. */
  readonly hasOwnStatus?: boolean | undefined;
  /** Guests without a holder that the scheduler cannot connect again. They are fenced. */
  readonly lostGuests?: readonly string[];
  /** Resources that the scheduler can place only on a node that they avoid. */
  readonly homeless?: readonly string[];
  /** `nodeHistories` of an earlier CIB. Histories that have not changed since are not read again. */
  readonly previousHistories?: ClusterStatus['nodeHistories'] | undefined;
}

/**
 * The status of the cluster at a time, derived from the configuration and the histories in a CIB. `crm_mon` prints it,
 * and the scheduler plans with it. It never changes.
 */
export interface ClusterStatus {
  readonly cib: XmlElement;
  readonly now: Instant;
  readonly timeZone: TimeZone;
  readonly options: ClusterOptions;
  readonly quorate: boolean;
  /** The daemons of this project have written the status. See `own-rules.ts`. */
  readonly hasOwnStatus: boolean;
  readonly dc?: NodeStatus | undefined;
  /** All nodes, also guest and remote nodes, sorted by name (`node2` before `node10`). */
  readonly nodes: readonly NodeStatus[];
  /** Top-level resources, highest priority first, then removed resources that are still in a history. */
  readonly resources: readonly ResourceStatus[];
  /** All resources, also groups, clones and their members. */
  readonly resourceById: ReadonlyMap<string, ResourceStatus>;
  /** Instances of anonymous clones, by their id in a node's history. */
  readonly resourceByHistoryId: ReadonlyMap<string, ResourceStatus>;
  readonly nodeByName: ReadonlyMap<string, NodeStatus>;
  readonly tickets: readonly TicketStatus[];
  /** Ids with each tag. */
  readonly tags: ReadonlyMap<string, readonly string[]>;
  /** Ids of the resources that use each template. */
  readonly templates: ReadonlyMap<string, readonly string[]>;
  readonly resourceDefaults?: XmlElement | undefined;
  readonly operationDefaults?: XmlElement | undefined;
  readonly rules: RuleReader;
  /** Failed recurring operations whose failure has expired. The scheduler must schedule them again. */
  readonly expiredRecords: ReadonlySet<OperationRecord>;
  readonly digestCache: DigestCache;
  /** Private parameters were removed from the CIB, so only digests without them can be compared. */
  readonly sanitized: boolean;
  /** The operation histories by node name. */
  readonly nodeHistories: ReadonlyMap<string, NodeHistory>;
  /** Failed operations, in the order of the histories. */
  readonly failures: readonly FailedOperation[];
  /** Consequences of the histories that the scheduler turns into actions, in this order. */
  readonly findings: readonly Finding[];
  /** Errors in the configuration, as the tools print them. */
  readonly problems: readonly string[];
  /** The status will change at this time, for example because a failure expires or a rule takes effect. */
  readonly recheckAt?: Instant | undefined;
}

/**
 * Comparisons of `digests.ts`, by node name and operation key: the scheduler needs most of them several times. Part of the
 * status, so that they are released together.
 */
export type DigestCache = Map<string, ReadonlyMap<string, object>>;

export type QuorumPolicy = 'freeze' | 'stop' | 'ignore' | 'fence' | 'demote';
export type PlacementStrategy = 'default' | 'utilization' | 'minimal' | 'balanced';

/** Cluster options, with defaults for those that are not set. */
export interface ClusterOptions {
  /** Only the options that are set, as text. */
  readonly values: ReadonlyMap<string, string>;
  readonly noQuorumPolicy: QuorumPolicy;
  readonly fencingEnabled: boolean;
  readonly fencingAction: string;
  readonly fencingTimeout: Duration;
  readonly priorityFencingDelay: Duration;
  readonly concurrentFencing: boolean;
  readonly startupFencing: boolean;
  readonly haveWatchdog: boolean;
  /** A fence device is configured, or the nodes have a watchdog. */
  readonly haveFencing: boolean;
  readonly symmetric: boolean;
  readonly maintenanceMode: boolean;
  readonly stopAll: boolean;
  readonly stopRemovedResources: boolean;
  readonly cancelRemovedActions: boolean;
  readonly startFailureIsFatal: boolean;
  readonly probes: boolean;
  readonly placementStrategy: PlacementStrategy;
  readonly shutdownLock: boolean;
  readonly shutdownLockLimit: Duration;
  readonly nodePendingTimeout: Duration;
  readonly fenceRemoteWithoutQuorum: boolean;
  readonly unfencing: boolean;
  readonly clusterDelay: string;
  readonly health: HealthOptions;
}

export interface HealthOptions {
  readonly strategy: 'none' | 'migrate-on-red' | 'only-green' | 'progressive' | 'custom';
  readonly base: Score;
  readonly green: Score;
  readonly yellow: Score;
  readonly red: Score;
}

/** Whether a resource is probed on a node (`resource-discovery`). */
export type Discovery = 'always' | 'never' | 'exclusive';

/** A resource's preference for a node, before constraints are applied. */
export interface NodePreference {
  readonly score: Score;
  readonly discovery: Discovery;
}

type NodeKind = 'cluster' | 'remote' | 'guest';

export interface NodeStatus {
  readonly id: string;
  readonly name: string;
  readonly kind: NodeKind;
  /** Position in the order in which the nodes were read. */
  readonly number: number;
  readonly online: boolean;
  readonly standby: boolean;
  /** On standby because an operation with `on-fail=standby` has failed. */
  readonly failStandby: boolean;
  readonly maintenance: boolean;
  readonly pending: boolean;
  readonly unclean: boolean;
  readonly shutdown: boolean;
  readonly expectedUp: boolean;
  /** The node has been in the cluster, so its state is known. */
  readonly seen: boolean;
  /** A remote node that has been fenced since it was last online. */
  readonly remoteFenced: boolean;
  readonly remoteMaintenance: boolean;
  readonly remoteReset: boolean;
  /** The cluster node that gives the orders for a remote node. Pacemaker does not record it. */
  readonly holder: NodeStatus | undefined;
  /** `expected_up`, for `getConnectionState`. */
  readonly isConnectionExpected: boolean;
  readonly isHistoryRead: boolean;
  readonly attributes: ReadonlyMap<string, string>;
  readonly utilization: ReadonlyMap<string, string>;
  readonly featureSet?: string | undefined;
  readonly probesAllowed: boolean;
  readonly nodeState?: XmlElement | undefined;
  /** The connection resource of a remote or guest node. */
  readonly connection?: ResourceStatus | undefined;
  /** Primitives that are active on the node, in the order of the histories. */
  readonly activeResources: readonly ResourceStatus[];
  /** Ids of resources whose history on this node is of another agent than the configured one. */
  readonly resourcesWithOtherAgent: readonly string[];
  /** Preference of all resources that have no other; -INFINITY if the node can run no resources. */
  readonly defaultPreference: NodePreference;
  /** Sum of the priorities of its active resources. */
  readonly priority: number;
}

export type ResourceKind = 'primitive' | 'group' | 'clone' | 'bundle';

export interface AgentName {
  readonly standard: string;
  readonly provider?: string;
  readonly type: string;
}

/** Meta-attributes of a resource, by name. */
export type MetaAttributes = Pick<ReadonlyMap<string, string>, 'get' | 'has'> &
  Iterable<readonly [name: string, value: string]>;

export interface ResourceStatus {
  /** The id, with the instance number if it belongs to a clone (`web:1`). */
  readonly id: string;
  /** Id in the node's history, if it is another one: histories of anonymous clones have no instance numbers. */
  readonly historyId?: string | undefined;
  readonly kind: ResourceKind;
  /** The element, with its template merged into it. */
  readonly xml: XmlElement;
  readonly parent?: ResourceStatus | undefined;
  readonly children: readonly ResourceStatus[];
  readonly meta: MetaAttributes;
  readonly utilization: ReadonlyMap<string, string>;
  readonly agent?: AgentName | undefined;
  /** Class, provider and type of the agent in one text, as in `ResourceHistory`. */
  readonly agentKey: string;
  /** Configured operations, also those of the template. */
  readonly operations: readonly ConfiguredOperation[];
  readonly role: Role;
  /** The role that failures and `target-role` require; Unknown if they require none. */
  readonly nextRole: Role;
  /** A primitive on several nodes is active too often. */
  readonly activeOn: readonly NodeStatus[];
  /** Nodes whose history shows the state of the resource. */
  readonly knownOn: Pick<NodeSet, 'has' | 'isEmpty'>;
  /** Nodes that can run the resource, by node id, before constraints are applied. */
  readonly allowedNodes: ReadonlyMap<string, NodePreference>;
  readonly pendingAction?: string | undefined;
  readonly pendingNode?: NodeStatus | undefined;
  /** The one that was read last comes first. */
  readonly migrations: readonly Migration[];
  readonly flags: ResourceFlags;
  readonly priority: number;
  readonly stickiness: number;
  readonly failureTimeout: Duration;
  readonly migrationThreshold: number;
  readonly multipleActive: 'stop_start' | 'stop_only' | 'block' | 'stop_unexpected';
  readonly shutdownLock?: { readonly node: NodeStatus; readonly at: Instant } | undefined;
  readonly clone?: CloneOptions | undefined;
  readonly bundle?: BundleStatus | undefined;
  /** The resource that it runs in: the container of a bundle replica, or the virtual machine of a guest node. */
  readonly launcher?: ResourceStatus | undefined;
  /** The resources that run in this one. */
  readonly launched: readonly ResourceStatus[];
  /** Time between attempts to reconnect to a remote node (`reconnect_interval`); 0 if it is not set. */
  readonly reconnectInterval: Duration;
  readonly group?: GroupOptions | undefined;
}

export interface GroupOptions {
  /** The members start in order. */
  readonly ordered: boolean;
  /** The members run on the same node. */
  readonly colocated: boolean;
}

/** An `op` element of the configuration. */
export interface ConfiguredOperation {
  readonly xml: XmlElement;
  readonly name: string;
  readonly interval: Duration;
  readonly enabled: boolean;
}

export interface ResourceFlags {
  readonly managed: boolean;
  readonly blocked: boolean;
  readonly maintenance: boolean;
  readonly failed: boolean;
  readonly failureIgnored: boolean;
  readonly stopIfFailed: boolean;
  /** No longer configured, but still in the history (an orphan). */
  readonly removed: boolean;
  readonly removedLaunched: boolean;
  readonly unique: boolean;
  readonly critical: boolean;
  readonly notify: boolean;
  readonly promotable: boolean;
  readonly migratable: boolean;
  readonly fenceDevice: boolean;
  readonly remoteConnection: boolean;
  readonly needsFencing: boolean;
  readonly needsQuorum: boolean;
  readonly needsUnfencing: boolean;
  readonly startPending: boolean;
  readonly bundled: boolean;
  readonly exclusiveDiscovery: boolean;
  /** The container of a bundle's replica. */
  readonly replicaContainer: boolean;
  /** The connection of a bundle replica. Its container may run on a remote node; those of other guest nodes may not. */
  readonly nestingAllowed: boolean;
}

export interface CloneOptions {
  readonly max: number;
  readonly nodeMax: number;
  readonly promotedMax: number;
  readonly promotedNodeMax: number;
  readonly minimum: number;
  readonly interleave: boolean;
  readonly ordered: boolean;
}

export interface BundleStatus {
  readonly image: string;
  readonly replicas: readonly ReplicaStatus[];
  readonly promotedMax: number;
  readonly replicasPerHost: number;
}

export interface ReplicaStatus {
  readonly offset: number;
  readonly address?: string | undefined;
  readonly container: ResourceStatus;
  readonly child?: ResourceStatus | undefined;
  readonly ip?: ResourceStatus | undefined;
  readonly remote?: ResourceStatus | undefined;
  readonly node?: NodeStatus | undefined;
}

export interface TicketStatus {
  readonly id: string;
  readonly granted: boolean;
  readonly standby: boolean;
  readonly lastGranted?: string | undefined;
  readonly state: ReadonlyMap<string, string>;
}

export interface FailedOperation {
  readonly node: NodeStatus;
  readonly resource: string;
  readonly record: OperationRecord;
}

/** A consequence of a node's history or state that the scheduler turns into an action. */
export type Finding =
  | { readonly kind: 'fence'; readonly node: NodeStatus; readonly reason: string; readonly delay: boolean }
  /** A recurring operation that is running, according to the history. */
  | {
      readonly kind: 'recurring';
      readonly resource: ResourceStatus;
      readonly node: NodeStatus;
      readonly operation: string;
      readonly interval: Duration;
    }
  | { readonly kind: 'stop'; readonly resource: ResourceStatus; readonly node: NodeStatus }
  /** Cancels the earlier findings `stop` for this resource and node: the resource is inactive. */
  | { readonly kind: 'stop-is-optional'; readonly resource: ResourceStatus; readonly node: NodeStatus }
  | { readonly kind: 'demote'; readonly resource: ResourceStatus; readonly node: NodeStatus }
  | {
      readonly kind: 'clear-failures';
      readonly resource: ResourceStatus;
      readonly node: NodeStatus;
      readonly reason: string;
      /** Whether the resource was still managed. A node in maintenance makes it unmanaged later. */
      readonly isManaged: boolean;
    }
  /** The scheduler must check whether the parameters of a failed operation have changed. They depend on the node of a container. */
  | {
      readonly kind: 'check-failure-later';
      readonly resource: ResourceStatus;
      readonly node: NodeStatus;
      readonly record: OperationRecord;
    }
  | { readonly kind: 'clear-history'; readonly resource: ResourceStatus; readonly node: NodeStatus }
  /** Orders the preceding `clear-failures` after the fencing of the remote node. */
  | {
      readonly kind: 'clear-failures-after-fencing';
      readonly resource: ResourceStatus;
      readonly node: NodeStatus;
    };
