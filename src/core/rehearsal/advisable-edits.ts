/** A reader follows advice to the letter. So a change is a remedy only if it solves a problem, and the service still works after it. */

import { isWorkingCopy, listCopies } from '../health/copies.ts';
import { listColocatedPairs } from '../health/ties.ts';
import { isAgentConstraint } from '../model/agent-notes.ts';
import { classifyId, isMoveId } from '../model/command-ids.ts';
import { INFINITY } from '../model/score.ts';
import { findDataRisk, isRemovalOfProtection } from '../scheduler/explain/data-risks.ts';
import type { Edit } from '../scheduler/explain/edit.ts';
import type { Explanation } from '../scheduler/explain/explain.ts';
import { getPlacements } from '../scheduler/explain/plan-queries.ts';
import { flattenReasons, type Reason } from '../scheduler/explain/reason.ts';
import type { Cluster } from '../scheduler/model/cluster.ts';
import { listRecords } from '../status/history/doubts.ts';

export function isAdvisable(cluster: Cluster, explanation: Explanation, edit: Edit): boolean {
  if (isRemovalOfProtection(findDataRisk(cluster, edit))) return false;
  // Probes find a second copy of a service, and replicas learn of their primary from notifications.
  if ('name' in edit && (edit.name === 'enable-startup-probes' || edit.name === 'notify')) return false;
  if (edit.kind === 'stop-by-hand' && findServingNode(cluster, edit.resource) === edit.node) return false;
  if (!servesGoal(cluster, explanation, edit)) return false;
  return edit.kind !== 'delete-constraint' || isDispensable(cluster, explanation.reasons, edit.constraint);
}

/** Of several copies, clients use the one beside its address or storage, or else the one that the cluster has started. */
function findServingNode({ status }: Cluster, id: string): string | undefined {
  const resource = status.resourceById.get(id);
  if (resource === undefined) return undefined;
  const nodes = listCopies(status, resource).flatMap(copy => (isWorkingCopy(copy) ? copy.node : []));
  const partnerNodes = listColocatedPairs(status)
    .filter(pair => pair.includes(resource))
    .flat()
    .flatMap(({ activeOn }) => (activeOn.length === 1 ? activeOn : []));
  const serving =
    nodes.find(node => partnerNodes.includes(node)) ??
    nodes.find(node =>
      listRecords(status, resource, node).some(
        ({ operation, interval }) => operation === 'start' || interval > 0,
      ),
    );
  return serving?.name;
}

export const setsInterleave = (edit: Edit): boolean => edit.kind === 'set-meta' && edit.name === 'interleave';

/** A resource that has a node needs advice only if it is stuck, or restarts needlessly. Nobody has asked to move it. */
function servesGoal(cluster: Cluster, { goal, decision, subject }: Explanation, edit: Edit): boolean {
  if (goal !== 'different-plan' || decision.kind === 'action' || setsInterleave(edit)) return true;
  if (edit.kind === 'set-meta' && edit.name === 'resource-stickiness') return false;
  if (decision.cannotStop) return true;
  if (decision.fencing !== undefined) return 'node' in edit && decision.fencing.nodes.includes(edit.node);
  if (decision.promotion === undefined) return false;
  if (edit.kind === 'delete-constraint' && !isMoveId(edit.constraint)) return false;
  return !getPlacements(cluster, subject).some(({ isPromoted }) => isPromoted);
}

function isDispensable({ status }: Cluster, reasons: readonly Reason[], id: string): boolean {
  // The agent or the procedure deletes its constraint when that is safe.
  const isOfProcedure = ['restore', 'switchover', 'deploy'].includes(classifyId(id) ?? '');
  if (isAgentConstraint(id) || isOfProcedure) return false;
  const all = flattenReasons(reasons);
  // An order states a need of the service, but the orders of a loop cannot all be right.
  if (status.rules.ids?.get(id)?.name === 'rsc_order')
    return all.some(
      ({ kind, undo }) =>
        kind === 'order-loop' && undo?.some(edit => 'constraint' in edit && edit.constraint === id),
    );
  // Any agent can provide the address or the data of a service.
  return !all.some(
    reason =>
      reason.kind === 'colocation' &&
      reason.constraint === id &&
      Math.abs(reason.colocationScore) >= INFINITY,
  );
}
