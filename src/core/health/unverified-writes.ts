/** The test of `verify-writes` has met a fault that no new mount would cure. The last result of the file system has that as its reason. */
import { readExecutorOptions, UNVERIFIED_WRITES_REASON } from '../model/executor-options.ts';
import { getDisplayId } from '../report/status/resource-properties.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../status/cluster-status.ts';
import type { Finding } from './problems.ts';
import { findLastReason } from './unverified-stops.ts';

function findWriteFault(
  status: ClusterStatus,
  resource: ResourceStatus,
  node: NodeStatus,
): readonly Finding[] {
  const { meta, agent } = resource;
  if (!readExecutorOptions(meta, { agent }).verifiesWrites) return [];

  const reason = findLastReason(status, resource, node);
  if (!reason?.startsWith(UNVERIFIED_WRITES_REASON)) return [];

  const id = getDisplayId(resource);
  return [
    {
      kind: 'unverified-writes',
      severity: 'attention',
      subject: id,
      resources: [id],
      nodes: [node.name],
      text: `${id} on ${node.name} may take no writes: its test gets ${reason.slice(UNVERIFIED_WRITES_REASON.length)}`,
      details: `The cluster restarts nothing for that. Look for a frozen or full volume, and at "journalctl -k" on ${node.name}.`,
    },
  ];
}

export const findUnverifiedWrites = (status: ClusterStatus): readonly Finding[] =>
  status.nodes
    .filter(node => node.online)
    .flatMap(node => node.activeResources.flatMap(resource => findWriteFault(status, resource, node)));
