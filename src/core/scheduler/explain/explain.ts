import { awaitsRepeatedStop } from '../../status/fenced-failures.ts';
import type { Action } from '../model/action.ts';
import type { Cluster } from '../model/cluster.ts';
import type { Node } from '../model/node.ts';
import type { Resource } from '../model/resource.ts';
import { findCurrentNode } from '../model/tree.ts';
import type { Schedule } from '../schedule.ts';
import { explainDemand } from './demand.ts';
import type { Edit } from './edit.ts';
import { retryReasons } from './failure-reasons.ts';
import { startInquiry } from './inquiry.ts';
import { nodeStateReasons } from './node-reasons.ts';
import { explainImpossible, explainObstacles, explainStopped } from './obstacles.ts';
import { getActionRef, getOrderCauses } from './orders.ts';
import { explainAbsence, explainPlacement } from './placement.ts';
import { findResource, getNames, getPlannedActions, getPlannedNode, getPrimitives } from './plan-queries.ts';
import { explainProgress, getProgress, type Progress } from './progress.ts';
import {
  type ActionRef,
  type CommonFields,
  distinctReasons,
  flattenReasons,
  type OrderCause,
  type Reason,
} from './reason.ts';
import { hasDateRule } from './rule-end.ts';
import { getScoreTable, type NodeScore } from './score-reasons.ts';
import { isFencedGuest, isStalled } from './waits.ts';

/** A question about a plan. */
export type Question =
  /** Why a resource runs where it does, or does not run; with a node: why it runs there, or does not. */
  | { readonly about: 'resource'; readonly resource: string; readonly node?: string | undefined }
  /** Why an action is in the plan. Actions on several nodes can have the same key. */
  | { readonly about: 'action'; readonly key: string; readonly node?: string | undefined };

/** The part of the plan that an explanation is about. */
export type Decision =
  | { readonly kind: 'action'; readonly action: ActionRef; readonly isStalled?: true }
  | (Progress & {
      readonly kind: 'resource';
      readonly resource: string;
      readonly activeNodes: readonly string[];
      readonly plannedNode: string | undefined;
      /** The node of the question. */
      readonly requestedNode?: string;
      /** The resource may be active on this node, and starts elsewhere only after its fencing. */
      readonly uncleanNode?: string;
      /** `self-heal` will make a further attempt. */
      readonly isRetried?: true;
      /** An obstacle can end without an administrator. */
      readonly mayStartLater?: true;
    });

/** The answer for one primitive, or for one action. */
export interface Explanation {
  readonly subject: string;
  readonly node?: string;
  readonly decision: Decision;
  /** Whether the resource is active now (on the node of the question). */
  readonly running?: boolean;
  readonly reasons: readonly Reason[];
  /** Actions that come before the action, each with the reason for the order. */
  readonly waitsFor?: readonly { readonly action: ActionRef; readonly order: readonly OrderCause[] }[];
  readonly scores?: readonly NodeScore[];
  /** Goal of a remedy: the resource runs, it runs on the node of the question, it is not blocked, or the plan is different. */
  readonly goal: 'runs' | 'runs-on-node' | 'unblocked' | 'different-plan';
}

export type Unknown = { readonly unknown: 'resource' | 'node' | 'action'; readonly name: string };

/** Explains each primitive, or each action, that the question names. */
export function explain(
  { cluster }: Pick<Schedule, 'cluster'>,
  question: Question,
): readonly Explanation[] | Unknown {
  const node = question.node === undefined ? undefined : cluster.nodeByName.get(question.node);
  if (question.node !== undefined && node === undefined) return { unknown: 'node', name: question.node };
  if (question.about === 'action') {
    const actions = getPlannedActions(cluster).filter(
      action => action.key === question.key && (node === undefined || action.node === node),
    );
    if (actions.length === 0) return { unknown: 'action', name: question.key };
    return actions.map(action => explainAction(cluster, action));
  }
  const resource = findResource(cluster, question.resource);
  if (resource === undefined) return { unknown: 'resource', name: question.resource };
  const explanations = getPrimitives(resource).map(primitive =>
    node === undefined ? explainResource(cluster, primitive) : explainOnNode(cluster, primitive, node),
  );
  return explanations.map(explanation => dropRepeatedChoice(explanation, explanations));
}

/** The answer for a whole group has the reasons for its node once, at the first member. */
function dropRepeatedChoice(explanation: Explanation, all: readonly Explanation[]): Explanation {
  const isRepeated = (reason: Reason): boolean =>
    reason.kind === 'colocation' &&
    reason.score > 0 &&
    reason.dependent === explanation.subject &&
    all.some(({ subject }) => subject === reason.primary);
  return {
    ...explanation,
    reasons: explanation.reasons.map(reason => (isRepeated(reason) ? { ...reason, because: [] } : reason)),
  };
}

function explainAction(cluster: Cluster, action: Action): Explanation {
  return {
    subject: action.key,
    ...(action.node === undefined ? {} : { node: action.node.name }),
    decision: { kind: 'action', action: getActionRef(action), ...(isStalled(action) && { isStalled: true }) },
    reasons: [
      ...(isStalled(action) ? explainImpossible(startInquiry(cluster), action) : []),
      ...explainDemand(startInquiry(cluster), action),
    ],
    waitsFor: action.inputs
      .filter(({ inGraph }) => inGraph)
      .map(({ first, origin }) => ({ action: getActionRef(first), order: getOrderCauses(origin) })),
    goal: 'different-plan',
  };
}

function explainResource(cluster: Cluster, resource: Resource): Explanation {
  const { id, activeOn } = resource;
  const current = activeOn.length > 0 ? findCurrentNode(resource) : undefined;
  const { decision, planned, addReasons } = describeResource(resource);
  const reasons = [];
  if (planned === undefined) reasons.push(...explainStopped(startInquiry(cluster), resource));
  else {
    if (current !== undefined && current !== planned)
      reasons.push(...explainAbsence(startInquiry(cluster), resource, current));
    reasons.push(...explainPlacement(startInquiry(cluster), resource, planned));
  }
  const mayStartLater =
    planned === undefined && flattenReasons(reasons).some(reason => mayEndByItself(cluster, reason));
  return {
    subject: id,
    ...(planned === undefined ? {} : { node: planned.name }),
    decision: { ...decision, ...(mayStartLater && { mayStartLater }) },
    running: activeOn.length > 0,
    reasons: addReasons(reasons),
    scores: getScoreTable(resource),
    goal: decision.isBlocked ? 'unblocked' : planned === undefined ? 'runs' : 'different-plan',
  };
}

function mayEndByItself(cluster: Cluster, reason: Reason): boolean {
  switch (reason.kind) {
    case 'failures':
    case 'failed-operation': {
      const failed = findResource(cluster, reason.resource);
      return failed !== undefined && (retryReasons(failed).length > 0 || failed.status.failureTimeout > 0);
    }
    case 'location':
    case 'unsatisfied-rule':
      return reason.rule !== undefined && hasDateRule(cluster.status, reason.rule);
    case 'target-role':
      return hasDateRule(cluster.status, reason.owner);
    case 'connection-test':
    case 'health':
    case 'node-pending':
    case 'not-promoted':
    case 'shutdown-lock':
      return true;
    default:
      return false;
  }
}

function explainOnNode(cluster: Cluster, resource: Resource, node: Node): Explanation {
  const { decision, planned, addReasons } = describeResource(resource);
  const reasons =
    planned === undefined
      ? explainStoppedOn(cluster, resource, node)
      : planned === node
        ? explainPlacement(startInquiry(cluster), resource, node)
        : explainAbsence(startInquiry(cluster), resource, node);
  const isElsewhere =
    planned !== undefined && planned !== node && !decision.isBlocked && !decision.cannotStop;
  return {
    subject: resource.id,
    node: node.name,
    decision: { ...decision, requestedNode: node.name },
    running: resource.activeOn.includes(node),
    reasons: isElsewhere ? reasons : addReasons(reasons),
    scores: getScoreTable(resource).filter(score => score.node === node.name || score.node === planned?.name),
    goal: planned !== node ? 'runs-on-node' : decision.isBlocked ? 'unblocked' : 'different-plan',
  };
}

/** `addReasons` puts the reasons of the present state before those of the placement. */
function describeResource(resource: Resource) {
  const { id, activeOn } = resource;
  const plannedNode = getPlannedNode(resource);
  // No agent stops a service on a guest that is fenced: it ends with the machine.
  const uncleanNode = activeOn.find(
    node => node.unclean || (plannedNode === undefined && isFencedGuest(node)),
  );
  // An unmanaged resource stays where it is, but nothing runs on an unclean node for certain.
  const planned = plannedNode === uncleanNode ? undefined : plannedNode;
  const progress = getProgress(resource);
  const retries = planned === undefined || progress.isBlocked ? retryReasons(resource) : [];
  const isRetried = progress.isBlocked
    ? awaitsRepeatedStop(resource.cluster.status, resource.status)
    : retries.some(reason => reason.kind === 'self-heal' && reason.retry.state !== 'held');
  const decision = {
    kind: 'resource',
    resource: id,
    activeNodes: getNames(activeOn),
    plannedNode: planned?.name,
    ...(uncleanNode === undefined ? {} : { uncleanNode: uncleanNode.name }),
    ...(isRetried && { isRetried }),
    ...progress,
  } as const;
  const addReasons = (placement: readonly Reason[]): readonly Reason[] =>
    distinctReasons([
      ...(uncleanNode === undefined ? [] : nodeStateReasons(uncleanNode)),
      ...explainProgress(resource, progress),
      // No score decides on the node of a blocked resource.
      ...(progress.isBlocked ? [] : placement),
      ...retries,
    ]);
  return { decision, planned, addReasons };
}

/** Why a stopped resource does not run on a node: reasons that hold on all nodes, and the obstacles on this one. */
function explainStoppedOn(cluster: Cluster, resource: Resource, node: Node): readonly Reason[] {
  const obstacles = explainObstacles(startInquiry(cluster), { resource, node });
  const reasons = explainStopped(startInquiry(cluster), resource).filter(
    (reason: CommonFields) => reason.node === undefined || reason.node === node.name,
  );
  return [...distinctReasons(reasons, obstacles), ...obstacles];
}

/** Every change that the reasons name, without repetition. */
export function collectChanges(reasons: readonly Reason[]): readonly Edit[] {
  const edits = flattenReasons(reasons).flatMap(({ undo = [] }) => undo);
  return [...new Map(edits.map(edit => [JSON.stringify(edit), edit])).values()];
}
