import type { Instant } from '../../base/time.ts';
import type { OperationRecord } from '../../operation-history/operation-record.ts';
import type { ClusterStatus, ResourceStatus } from '../../status/cluster-status.ts';
import type { RuleReader } from '../../status/configuration/attribute-sets.ts';
import type { Action } from './action.ts';
import type { Colocation, Location } from './constraints.ts';
import type { Node } from './node.ts';
import type { Ordering } from './ordering.ts';
import type { Resource } from './resource.ts';
import type { ScoreRecord } from './score-records.ts';
import { getTopResource } from './tree.ts';

/** The working model of one scheduler run. It is built from the cluster status and changed by every pass. */
/** Kept for a top resource while the actions of its members are blocked one after the other. */
export interface BlockedTop {
  /** The mandatory colocations with the resource. They do not change while orderings are applied. */
  readonly dependents: readonly Colocation[];
  /** By task, the index of a member whose action was runnable at the last look. */
  readonly runnableMembers: Map<string, number>;
}

export interface Cluster {
  readonly status: ClusterStatus;
  readonly nodes: Node[];
  readonly nodeByName: ReadonlyMap<string, Node>;
  readonly nodeById: ReadonlyMap<string, Node>;
  readonly dc: Node | undefined;
  /**
   * All values of `#uname` are distinct (ignoring case; two missing ones count as equal), so colocations may compare
   * nodes by identity. The attribute is missing on a remote node that was never online.
   */
  readonly hasDistinctNodeNames: boolean;
  resources: Resource[];
  readonly resourceByStatus: ReadonlyMap<ResourceStatus, Resource>;
  /** In the order of creation, which is also the order of their ids. */
  readonly actions: Action[];
  /** Actions without a resource, by key: fencing, shutdowns and pseudo-actions. */
  readonly clusterActions: Map<string, Action>;
  readonly orderings: Ordering[];
  readonly locations: Location[];
  readonly problems: string[];
  readonly scoreRecords: ScoreRecord[];
  /** Seconds since 1970. */
  readonly now: number;
  /** Reads attribute sets. The time at which a rule changes its result is added to `status.recheckAt`. */
  readonly rules: RuleReader;
  /** Whether rules determine attributes of operations. Then they must be read for each action. */
  readonly hasOperationRules: boolean;
  nextActionId: number;
  hasRemoteNodes: boolean;
  readonly deferredChecks: DeferredCheck[];
  readonly updates: {
    /** Nesting depth of action updates. */
    depth: number;
    /** The actions to update when the current input is done. */
    readonly waiting: Action[];
    /** The actions that a colocation has blocked. */
    readonly blockedDependents: Action[];
  };
  readonly blockedTops: Map<Resource, BlockedTop>;
}

/**
 * A comparison of parameter digests that must wait until resources are assigned: for an operation that ran
 * (`definition`) or for the last failed one (`failure`).
 */
interface DeferredCheck {
  readonly resource: Resource;
  readonly node: Node;
  readonly record: OperationRecord;
  readonly of: 'definition' | 'failure';
}

/** Makes sure that the scheduler runs again at this time or earlier. */
export const scheduleRecheck = ({ rules }: Cluster, time: Instant): void => rules.onNextChange(time);

/** Finds a resource by its id or by its id in the operation history. */
function findResource(cluster: Cluster, id: string): Resource | undefined {
  const byId = cluster.status.resourceById.get(id);
  if (byId !== undefined) return cluster.resourceByStatus.get(byId);
  const byHistory = cluster.status.resourceByHistoryId.get(id);
  return byHistory === undefined ? undefined : cluster.resourceByStatus.get(byHistory);
}

/** Finds the resource that a constraint refers to. The id of a cloned resource refers to the clone. */
export function findConstraintResource(cluster: Cluster, id: string | undefined): Resource | undefined {
  const resource = id === undefined ? undefined : findResource(cluster, id);
  return resource === undefined || resource.id === id ? resource : getTopResource(resource);
}
