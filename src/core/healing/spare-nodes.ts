/**
 * Suppose a dying service moves to node2, fails to start there, and returns. Without `self-heal`, node2 would have no failure, and a
 * later failover would try it. So that failure is cleared when the service needs the node. Until then, it shows that the spare is broken.
 * In this file, a *spare* is a node on which none of the moved resources had failed before the move.
 */

import type { Clearing, CrashLoop } from '../cib/healing-notes.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import type { ClusterStatus, FailedOperation, NodeStatus } from '../status/cluster-status.ts';
import { isWorseConnected } from './lost-connections.ts';
import { findActiveAt, isBusy } from './services.ts';

const identifyFailure = ({ node, record }: FailedOperation): string => `${node.id}/${record.transitionMagic}`;

/** The nodes on which none of the moved resources has failed. */
export const listUntouchedNodes = (
  { nodes, failures }: ClusterStatus,
  moved: readonly string[],
): readonly string[] =>
  nodes
    .filter(node => !failures.some(failure => failure.node === node && moved.includes(failure.resource)))
    .map(({ name }) => name);

const listFailedStarts = ({ failures }: ClusterStatus, loop: CrashLoop): readonly FailedOperation[] =>
  failures.filter(failure => loop.failedStarts.includes(identifyFailure(failure)));

/** Only the first failed start on a spare belongs to the move. After any other, a person may be repairing the data. */
export function followSpares(plan: Schedule, loop: CrashLoop): CrashLoop {
  const added = plan.status.failures.filter(
    ({ resource, node, record }) =>
      record.operation === 'start' && loop.moved.includes(resource) && loop.spares.includes(node.name),
  );
  const spares = loop.spares.filter(name => !added.some(({ node }) => node.name === name));
  return {
    ...loop,
    spares: isBusy(plan, loop.resource) ? spares : [],
    failedStarts: [...listFailedStarts(plan.status, loop), ...added].map(identifyFailure),
  };
}

export const clearNeededSpares = (plan: Schedule, loop: CrashLoop): readonly Clearing[] =>
  listFailedStarts(plan.status, loop).flatMap(({ resource, node }) => {
    const place = { resource, node: node.name };
    // The stop after the failed start comes first.
    if (!node.online || node.maintenance || findActiveAt(plan.status, place) !== undefined) return [];
    return [loop.resource, resource].some(id => needsNode(plan, id, node)) ? place : [];
  });

/** Whether the resource has no node without this spare, or only one with a worse connection. */
function needsNode(plan: Schedule, id: string, spare: NodeStatus): boolean {
  const resource = plan.status.resourceById.get(id);
  if (!resource?.flags.managed) return false;
  const target = plan.cluster.resourceByStatus.get(resource)?.assignedNode;
  return target === undefined || isWorseConnected(plan, { resource: id, node: target.name }, spare.name);
}
