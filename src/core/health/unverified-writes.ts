/** The test of `verify-writes` has met a fault that no new mount would cure, or the mount has never taken writes. The last result of the file system has that as its reason. */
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
  const { verifiesWrites, watchesWrites } = readExecutorOptions(meta, { agent });
  if (!verifiesWrites && !watchesWrites) return [];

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
      details: `The cluster restarts nothing for that. Look for a frozen or full volume, and at "journalctl -k" on ${node.name}. If it is read-only on purpose, run "crm resource meta ${id} set verify-writes false".`,
    },
  ];
}

export const findUnverifiedWrites = (status: ClusterStatus): readonly Finding[] =>
  status.nodes
    .filter(node => node.online)
    .flatMap(node => node.activeResources.flatMap(resource => findWriteFault(status, resource, node)));
