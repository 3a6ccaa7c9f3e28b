/** What a procedure needs to know about a CIB: what the cluster is doing, and where the services will run afterwards. */

import { assumeRepeatedStops } from '../../core/cib/healing-notes.ts';
import { isAwaited } from '../../core/healing/yielding.ts';
import { listNotServing } from '../../core/health/serving.ts';
import { settle } from '../../core/rehearsal/settle.ts';
import { isChanging, listPlannedActions } from '../../core/rehearsal/timeline.ts';
import { type AnswerReason, describeAnswer } from '../../core/report/explanation/answer.ts';
import { getDisplayId } from '../../core/report/status/resource-properties.ts';
import { explain } from '../../core/scheduler/explain/explain.ts';
import type { Schedule, ScheduleInput } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus, FailedOperation } from '../../core/status/cluster-status.ts';
import { isConfined } from '../../core/status/fenced-failures.ts';
import { attribute, type XmlElement } from '../../core/xml/element.ts';
import { formatNames } from '../base/names.ts';
import { listServices, type Service } from './copies.ts';
import { type Scope, WHOLE_CLUSTER } from './scope.ts';
import { identifyNotServing } from './serving.ts';

export interface Outlook {
  readonly transitions: readonly Schedule[];
  /** The services after all transitions. */
  readonly services: readonly Service[];
  readonly status: ClusterStatus;
}

export function lookAhead(input: ScheduleInput, cib: XmlElement): Outlook {
  const { transitions, status } = settle({ ...input, cib: assumeRepeatedStops(cib) });
  return { transitions, services: listServices(status), status };
}

export const findNodeOf = (services: readonly Service[], id: string): string | undefined =>
  services.find(service => service.id === id)?.node;

/** What the cluster has yet to do, in words. Nothing if it is idle. A started service counts only after its first monitor. */
export function describeActivity(present: Schedule, isInScope: Scope = WHOLE_CLUSTER): string | undefined {
  const { status } = present;
  if (status.dc === undefined) return 'the election of a DC';
  // A host on which only Corosync runs is pending, too, and can stay so.
  const joining = status.nodes.find(
    ({ pending, nodeState }) =>
      pending && nodeState && !/^(?:offline|0)$/.test(attribute(nodeState, 'crmd') ?? '0'),
  );
  if (joining !== undefined) return `the join of ${joining.name}`;
  const running = [...status.resourceById.values()].flatMap(part =>
    part.pendingAction === undefined || !isInScope(part.id) || !isAwaited(present, part.id)
      ? []
      : { operation: part.pendingAction, resource: getDisplayId(part), node: part.pendingNode?.name },
  );
  const planned = listPlannedActions(present)
    .filter(({ resource }) => (resource === '' || isInScope(resource)) && isAwaited(present, resource))
    .toSorted((left, right) => left.startMs - right.startMs);
  const actions = [...running, ...planned];
  if (actions.length === 0) return undefined;
  // Until its probe has ended, the plan takes a running service for stopped. Only a fencing is certain.
  const isProbing = planned.some(({ key }) => key.endsWith('_monitor_0'));
  const future = planned.filter(action => isChanging(action) && (!isProbing || action.resource === ''));
  const next = future.filter(({ startMs }) => startMs === future[0]?.startMs);
  const changes = (running.some(isChanging) ? running.filter(isChanging) : next).map(
    ({ operation, resource, node }) => `${`${operation} ${resource}`.trim()} on ${node}`,
  );
  return changes.length === 0 ? 'the monitors' : formatNames([...new Set(changes)]);
}

/** Not by the id of the resource: the instances of an anonymous clone get other numbers when one of them stops. */
export const identifyFailure = ({ node, record }: FailedOperation): string =>
  `${node.name} ${record.operationKey} ${record.call}`;

export const listFailureKeys = (status: ClusterStatus): readonly string[] => [
  ...status.failures.map(identifyFailure),
  ...listNotServing(status).map(identifyNotServing),
];

/** Whether a failure belongs to an attempt of `self-heal`. Its resource was down before. */
function isOfAttempt(status: ClusterStatus, { resource: id, node, record }: FailedOperation): boolean {
  const resource = status.resourceById.get(id);
  return resource !== undefined && isConfined(status, { resource, node, record });
}

export const listNewFailures = (
  status: ClusterStatus,
  knownFailures: readonly string[],
): readonly FailedOperation[] =>
  status.failures.filter(
    entry => !knownFailures.includes(identifyFailure(entry)) && !isOfAttempt(status, entry),
  );

export function describeFailedOperation({ resource, node, record }: FailedOperation): string {
  const reason = record.exitReason ? `: ${record.exitReason}` : '';
  return `the ${record.operation} of ${resource} has failed on ${node.name}${reason}`;
}

/** A failure that is not among the known ones, or a lost node or quorum. */
export function findTrouble(
  status: ClusterStatus,
  knownFailures: readonly string[],
  isInScope: Scope = WHOLE_CLUSTER,
): string | undefined {
  const failure = listNewFailures(status, knownFailures).find(({ resource }) => isInScope(resource));
  if (failure !== undefined) return describeFailedOperation(failure);
  // The status of a new DC is incomplete.
  if (status.dc === undefined) return undefined;
  const lost = status.nodes.find(({ unclean }) => unclean);
  if (lost !== undefined) return `${lost.name} is lost`;
  return status.quorate || status.options.noQuorumPolicy === 'ignore'
    ? undefined
    : 'the cluster has no quorum';
}

export function findMaintenance({ nodeByName, options }: ClusterStatus, node: string): string | undefined {
  const subject = nodeByName.get(node)?.maintenance ? node : options.maintenanceMode && 'the cluster';
  return subject ? `${subject} is in maintenance, so no service would move` : undefined;
}

/** The scheduler's first reason why a resource runs on a node, or does not; with its causes. */
export function findReason(transition: Schedule, resource: string, node: string): string | undefined {
  const explanations = explain(transition, { about: 'resource', resource, node });
  if ('unknown' in explanations) return undefined;
  const [reason] = explanations.flatMap(explanation => describeAnswer(explanation).reasons);
  return reason && formatChain(reason);
}

const formatChain = ({ text, because: [cause] = [] }: AnswerReason): string =>
  cause === undefined ? text : `${text}, because ${formatChain(cause)}`;
