import { readHealingNotes } from '../../cib/healing-notes.ts';
import { isOpenRetry } from '../../cib/retry-note.ts';
import { MINUS_INFINITY } from '../../model/score.ts';
import { isMigration, isProbe } from '../../operation-history/operation-record.ts';
import { listAvoidedNodes } from '../../status/avoided-nodes.ts';
import { listBraking, listFencedFailures } from '../../status/fenced-failures.ts';
import { getServiceId } from '../../status/healing-settings.ts';
import { getFailCount } from '../../status/history/fail-counts.ts';
import type { Node } from '../model/node.ts';
import type { Resource } from '../model/resource.ts';
import { getTopResource } from '../model/tree.ts';
import type { Edit } from './edit.ts';
import { getNames, isWithin } from './plan-queries.ts';
import type { Reason, ScorePart } from './reason.ts';

export const removedReason = ({ id }: Resource): Reason => ({
  kind: 'removed',
  resource: id,
  effect: 'stopped',
});

/** Clears the history of a resource on nodes; on its planned node last. */
export const clearHistory = (resource: Resource, nodes: readonly Node[]): readonly Edit[] =>
  [...new Set(nodes)]
    .sort((left, right) => Number(left === resource.assignedNode) - Number(right === resource.assignedNode))
    .map(node => ({ kind: 'clear-history', resource: resource.id, node: node.name }));

/** Fail counts that reached the migration-threshold, of the resource or of anything in it. */
export function thresholdReasons(resource: Resource, node: Node): readonly Reason[] {
  if (resource.children.length > 0) return resource.children.flatMap(child => thresholdReasons(child, node));
  const { now } = resource.cluster;
  const { count } = getFailCount(resource.status, node, { now, effective: true, includeLaunched: true });
  const threshold = resource.status.migrationThreshold;
  if (count === 0 || threshold === 0 || threshold > count) return [];
  const failure = failedOperationReasons(resource, node).at(-1);
  const { exitReason, errorLine } = failure?.kind === 'failed-operation' ? failure : {};
  return [
    {
      kind: 'failures',
      resource: resource.id,
      node: node.name,
      score: MINUS_INFINITY,
      failCount: count,
      threshold,
      ...(exitReason ? { exitReason } : {}),
      ...(errorLine && { errorLine }),
      undo: [{ kind: 'clear-failures', resource: resource.id, node: node.name }],
    },
  ];
}

/** Why the history of a resource gives a node this score. */
export function historyReasons(resource: Resource, node: Node, part: ScorePart): readonly Reason[] {
  if (part.score > 0)
    return [{ kind: 'active-unmanaged', ...part, isInMaintenance: resource.status.flags.maintenance }];
  const failed = [
    ...avoidanceReasons(resource, node),
    ...failedOperationReasons(resource, node),
    ...brakeReasons(resource, node),
  ];
  if (failed.length > 0) return failed;
  if (resource.flags.removed) return [removedReason(resource)];
  const failedElsewhere = node.cluster.nodes.flatMap(other => failedOperationReasons(resource, other));
  if (failedElsewhere.length > 0) return failedElsewhere;
  if (resource.activeOn.length > 1) {
    return [
      {
        kind: 'multiply-active',
        resource: resource.id,
        nodes: getNames(resource.activeOn),
        undo: clearHistory(resource, resource.activeOn),
      },
    ];
  }
  return [{ kind: 'failed-operation', ...part }];
}

function avoidanceReasons({ cluster, status }: Resource, { name }: Node): readonly Reason[] {
  if (!listAvoidedNodes(cluster.status, status).includes(name)) return [];
  const place = { resource: status.id, node: name };
  return [{ kind: 'crash-loop', ...place, undo: [{ kind: 'clear-failures', ...place }] }];
}

function brakeReasons({ cluster, status }: Resource, { name }: Node): readonly Reason[] {
  const failures = listFencedFailures(cluster.status, status);
  return listBraking(failures, name).map(failure => {
    const place = { resource: failure.resource, node: failure.node };
    return { kind: 'fenced-failure', ...place, failure, undo: [{ kind: 'clear-failures', ...place }] };
  });
}

/** The attempts of `self-heal` for a resource that has no node. */
export function retryReasons({ cluster: { status }, status: resource }: Resource): readonly Reason[] {
  return readHealingNotes(status.cib)
    .retries.filter(isOpenRetry)
    .filter(({ id }) => id === getServiceId(resource))
    .map(retry => ({
      kind: 'self-heal',
      resource: retry.id,
      retry,
      now: status.now,
      zoneOffset: status.timeZone(status.now),
    }));
}

/** Operations of a resource that failed on a node. */
export function failedOperationReasons(resource: Resource, node: Node): readonly Reason[] {
  const top = getTopResource(resource);
  const { cluster } = resource;
  const concerns = (id: string): boolean => {
    const facts = cluster.status.resourceById.get(id);
    const failed = facts === undefined ? undefined : cluster.resourceByStatus.get(facts);
    return (
      failed !== undefined && (isWithin(failed, resource) || (isWithin(failed, top) && !failed.flags.unique))
    );
  };
  return cluster.status.failures
    .filter(failure => failure.node === node.status && concerns(failure.resource))
    .map(({ record, resource: id }) => {
      const { operation = 'operation', exitStatus, executionStatus, exitReason, errorLine } = record;
      const edit = isMigration(record) ? 'clear-history' : 'clear-failures';
      return {
        kind: 'failed-operation',
        resource: id,
        node: node.name,
        operation: isProbe(record) ? 'probe' : operation,
        exitStatus,
        executionStatus,
        exitReason,
        ...(errorLine && { errorLine }),
        undo: [{ kind: edit, resource: id, node: node.name }],
      };
    });
}
