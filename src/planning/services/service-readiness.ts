/** Whether each node has a service, or could take it over. "Ready" needs a check of the host that has seen the service. */

import { isWorkingCopy, listLeaves } from '../../core/health/copies.ts';
import { isOptionalMember, isServing } from '../../core/health/expectations.ts';
import {
  digestService,
  listCurrentChecks,
  listCurrentFindings,
  listHostNodes,
  listObstaclesAfterLoss,
} from '../../core/health/node-checks.ts';
import { findGap, listSupplies } from '../../core/health/service-states.ts';
import { listPrimitiveIds } from '../../core/health/ties.ts';
import { findUnreadyReplicas } from '../../core/health/weaknesses.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import { listRecords } from '../../core/status/history/doubts.ts';
import type { Places } from '../base/places.ts';

export interface Readiness {
  readonly node: string;
  /**
   * `unavailable`: the node takes no service now. `barred`: the scheduler would not place this one there. `allowed`: it would, and the node
   * is no host with a check. `unchecked`: the host has no check that is known to cover the service.
   */
  readonly verdict:
    | 'runs'
    | 'primary'
    | 'replica'
    | 'unavailable'
    | 'barred'
    | 'unready'
    | 'allowed'
    | 'unchecked'
    | 'ready';
  /** The obstacles of a node that is `unready`, or the findings of a `ready` one, which prevent no start. */
  readonly findings: readonly string[];
  /** The time of the check of the host, in milliseconds since 1970. */
  readonly checkedAt?: number;
}

type Judgement = Omit<Readiness, 'node' | 'findings'> & Partial<Pick<Readiness, 'findings'>>;

const isContainer = ({ connection }: NodeStatus): boolean => connection?.parent?.kind === 'bundle';

/** `tops` are the top-level resources of the service, the main one first. */
export const judgeReadiness = (
  status: ClusterStatus,
  tops: readonly ResourceStatus[],
  places: Places,
): readonly Readiness[] =>
  status.nodes
    .filter(node => !isContainer(node))
    .map(node => ({
      node: node.name,
      findings: [],
      ...(judgeActiveNode(status, tops[0], node) ?? judgeSpareNode(status, { tops, places }, node)),
    }));

/** Absent unless the whole resource works on the node, apart from its optional members. */
function judgeActiveNode(
  status: ClusterStatus,
  main: ResourceStatus | undefined,
  node: NodeStatus,
): Judgement | undefined {
  const supply = listSupplies(status).find(({ top }) => top === main);
  const isHere = (place: NodeStatus): boolean =>
    place === node || (isContainer(place) && place.connection?.launcher?.activeOn.includes(node) === true);
  const copies = supply?.copies.filter(copy => isWorkingCopy(copy) && isHere(copy.node)) ?? [];
  if (supply === undefined || copies.length === 0) return undefined;

  const needed = supply.needed.filter(leaf => !isOptionalMember(leaf));
  const gap = findGap({ ...supply, needed }, copy => copies.includes(copy) && needed.includes(copy.resource));
  if (gap === undefined) return { verdict: supply.needsPrimary ? 'primary' : 'runs' };
  // The other instances of a unique clone are on other nodes.
  if (!gap.lacksPrimary) return supply.top.clone && supply.top.flags.unique ? { verdict: 'runs' } : undefined;

  const problem = findUnreadyReplicas(status).find(
    ({ subject, nodes }) => subject === supply.top.id && nodes?.includes(node.name),
  );
  return problem ? { verdict: 'unready', findings: [problem.details ?? ''] } : { verdict: 'replica' };
}

function judgeSpareNode(
  status: ClusterStatus,
  { tops, places }: { readonly tops: readonly ResourceStatus[]; readonly places: Places },
  node: NodeStatus,
): Judgement {
  if (!isServing(node) || node.unclean || node.failStandby || node.maintenance)
    return { verdict: 'unavailable' };
  if (!places[tops[0]?.id ?? '']?.includes(node.name)) return { verdict: 'barred' };
  if (!listHostNodes(status).includes(node)) return { verdict: 'allowed' };

  const check = listCurrentChecks(status).get(node);
  if (check === undefined) return { verdict: 'unchecked' };
  const checkedAt = check.time;

  const parts = tops.flatMap(({ id }) => listPrimitiveIds(status, id));
  const obstacles = listObstaclesAfterLoss(status, parts, []).filter(other => other.node === node.name);
  if (obstacles.length > 0)
    return { verdict: 'unready', findings: obstacles.map(({ text }) => text), checkedAt };
  if (!tops.flatMap(listLeaves).every(leaf => isCovered(status, leaf, node))) return { verdict: 'unchecked' };

  const findings = listCurrentFindings(status).filter(
    finding => finding.node === node && finding.level !== 'note' && parts.includes(finding.resource ?? ''),
  );
  return { verdict: 'ready', findings: findings.map(({ text }) => text), checkedAt };
}

/** A stored check leaves out a primitive about which it has no facts. An operation before the check shows that the primitive existed then. */
function isCovered(status: ClusterStatus, leaf: ResourceStatus, node: NodeStatus): boolean {
  const { services = [], time = 0 } = listCurrentChecks(status).get(node) ?? {};
  const result = services.find(({ id }) => id === stripInstanceNumber(leaf.id));
  if (result !== undefined) return result.definition === digestService(status, leaf, node);

  return listRecords(status, leaf, node).some(
    ({ lastChange }) => lastChange !== undefined && lastChange * 1000 <= time,
  );
}
