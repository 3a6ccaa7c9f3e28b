/**
 * After the end of a standby, a replica has no promotion score, and `ping` no attribute, until the first monitors. For that time, the node
 * cannot take over, and nobody has to act.
 */

import { listOutages } from '../report/status/retries.ts';
import { isConnectionTest } from '../scheduler/explain/connectivity.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../status/cluster-status.ts';
import { listRecords } from '../status/history/doubts.ts';
import { getFailCount } from '../status/history/fail-counts.ts';

/** The time for the run of the first monitor, and the `dampen` of an attribute. */
const MARGIN_MS = 20_000;

interface WarmingInstance {
  readonly clone: ResourceStatus;
  readonly primitive: ResourceStatus;
  readonly node: NodeStatus;
  /** In milliseconds since 1970. */
  readonly warmAt: number;
}

const listPrimitives = (resource: ResourceStatus): readonly ResourceStatus[] =>
  resource.kind === 'primitive' ? [resource] : resource.children.flatMap(listPrimitives);

/** The clones whose agents report in a node attribute. */
export const listReportingClones = ({ resources }: ClusterStatus): readonly ResourceStatus[] =>
  resources.filter(
    resource =>
      resource.clone !== undefined &&
      (resource.clone.promotedMax > 0 || listPrimitives(resource).some(isConnectionTest)),
  );

/** The instances that have just joined a working clone. After a failure, a start is no reason for trust. */
export const listWarmingInstances = (status: ClusterStatus): readonly WarmingInstance[] =>
  listReportingClones(status).flatMap(clone => {
    // An attempt has cleared the fail count.
    if (listOutages(status).some(({ id }) => id === clone.id)) return [];
    const instances = listPrimitives(clone).flatMap(primitive =>
      primitive.activeOn.map(node => {
        const { operation, endedAt } = readLastAction(status, primitive, node);
        const limitMs = MARGIN_MS + Math.max(0, ...primitive.operations.map(({ interval }) => interval));
        return { clone, primitive, node, operation, endedAt, limitMs, warmAt: endedAt + limitMs };
      }),
    );
    const working = instances.filter(
      ({ primitive }) => primitive.role === 'Promoted' || isConnectionTest(primitive),
    );
    return instances.filter(({ primitive, node, operation, endedAt, limitMs }) => {
      const failures = getFailCount(primitive, node, { now: Math.floor(status.now / 1000), effective: true });
      // The clock of that node can be ahead.
      const isRecent = operation === 'start' && Math.abs(status.now - endedAt) < limitMs;
      return isRecent && working.some(other => other.endedAt < endedAt) && failures.count === 0;
    });
  });

export const listWarmingEnds = (status: ClusterStatus): readonly number[] =>
  listWarmingInstances(status).map(({ warmAt }) => warmAt);

/** A running action counts from its begin. */
function readLastAction(status: ClusterStatus, primitive: ResourceStatus, node: NodeStatus) {
  const {
    operation,
    lastChange = 0,
    executionTime = 0,
  } = listRecords(status, primitive, node).findLast(
    record => record.interval === 0 && record.operation !== 'notify',
  ) ?? {};
  return { operation, endedAt: lastChange * 1000 + executionTime };
}
