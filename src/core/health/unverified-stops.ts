/** `verify-stop` protects nothing if the executor cannot find the service. Its last result has that as its reason. */
import { holdsData, NO_PARTS_REASON, readExecutorOptions } from '../model/executor-options.ts';
import { isLastFailure } from '../operation-history/operation-record.ts';
import { getDisplayId } from '../report/status/resource-properties.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../status/cluster-status.ts';
import { listRecords } from '../status/history/doubts.ts';

/** The exit reason of the newest result of a resource on a node. */
export function findLastReason(
  status: ClusterStatus,
  resource: ResourceStatus,
  node: NodeStatus,
): string | undefined {
  const records = listRecords(status, resource, node).filter(record => !isLastFailure(record));
  return records.sort((left, right) => left.call - right.call).at(-1)?.exitReason;
}

/** The default of an address gets no note: it does not cover one in another namespace, for example. */
const isVerified = ({ meta, agent }: ResourceStatus): boolean =>
  readExecutorOptions(meta, agent && holdsData(agent) ? { agent } : {}).verifiesStop === true;

const isUnverified = (status: ClusterStatus, resource: ResourceStatus, node: NodeStatus): boolean =>
  findLastReason(status, resource, node) === NO_PARTS_REASON && isVerified(resource);

export const findUnverifiedStops = (status: ClusterStatus) =>
  status.nodes.flatMap(node =>
    node.activeResources
      .filter(resource => node.online && isUnverified(status, resource, node))
      .map(getDisplayId)
      .map(id => ({
        kind: 'unverified-stop' as const,
        severity: 'note' as const,
        subject: id,
        text: `verify-stop finds no process, address or mount of ${id} on ${node.name}`,
        details:
          'Its stop counts as the agent reports it. If it was started by hand or before the option was set, restart it. ' +
          'If its agent uses "su -", name its pid file in a parameter.',
      })),
  );
