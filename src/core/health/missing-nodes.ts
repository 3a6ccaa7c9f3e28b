/** The nodes that have left without a fault, and have not returned. No incident reports a reboot that hangs. */

import type { ClusterStatus, NodeStatus } from '../status/cluster-status.ts';
import { listUnreachableNodes } from '../status/unreachable-nodes.ts';
import { isStoppedOnPurpose } from './expectations.ts';
import type { FinderContext, Finding } from './problems.ts';
import { hasRequestedStandby } from './requested-states.ts';
import { isPresent } from './unknown-subjects.ts';

/** These findings are only for the alerts. The status has its own words for each state, and none for a node that is just joining. */
export function findMissingNodes(status: ClusterStatus, { awaitedNodes }: FinderContext): readonly Finding[] {
  if (awaitedNodes === undefined) return [];

  // The alert about the quorum names the unreachable nodes.
  const reported = new Set([...awaitedNodes, ...listUnreachableNodes(status).map(({ name }) => name)]);
  return status.nodes
    .filter(node => isMissing(node) && !reported.has(node.name))
    .map(node => ({
      kind: 'node-offline',
      severity: 'attention',
      subject: node.name,
      text: `${node.name} ${describeState(node)}`,
      details: 'No fault has caused that. If a reboot has begun there, look at the console of the host.',
    }));
}

function isMissing(node: NodeStatus): boolean {
  // A standby declares a longer absence, and has its reminder. The fencing of an unclean node is an incident.
  if (isPresent(node) || hasRequestedStandby(node) || node.unclean) return false;

  // A connection that should run and does not is an incident, too. A guest node is judged by its resource.
  if (node.kind === 'remote') return node.connection !== undefined && isStoppedOnPurpose(node.connection);
  return node.kind === 'cluster';
}

function describeState({ online, shutdown }: NodeStatus): string {
  if (!online) return 'is offline';
  return shutdown ? 'is still shutting down' : 'runs Corosync, but has not joined';
}
