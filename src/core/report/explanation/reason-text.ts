import { formatSeconds } from '../../base/duration-text.ts';
import { lookUp } from '../../base/table.ts';
import { classifyId } from '../../model/command-ids.ts';
import { formatZonedTime } from '../../model/iso8601.ts';
import { formatAgentWords } from '../../model/operation-status-text.ts';
import { formatScore, INFINITY, MINUS_INFINITY, score as toScore } from '../../model/score.ts';
import type {
  AttributeValue,
  ColocationFact,
  Fact,
  Facts,
  Reason,
  ReasonKind,
  RuleEnd,
} from '../../scheduler/explain/reason.ts';
import { formatOutcome } from '../status/operation-text.ts';
import { formatAvoidance, formatFencedFailure, formatOutlook } from '../status/retries.ts';
import { formatAction, formatOrder } from './action-text.ts';
import { formatQuorumWait } from './quorum-text.ts';

/** A reason as a sentence without its full stop: `node2 is in standby`. */
export const formatReason = (reason: Reason): string => factText(reason);

const factText = <Kind extends ReasonKind>(fact: Fact<Kind>): string => SENTENCES[fact.kind](fact);

export const formatScoreValue = (score: number): string => formatScore(toScore(score));

const uncleanText = (node: string, fencingReason = 'node is unclean'): string =>
  `${node} is unclean${fencingReason === 'node is unclean' ? '' : ` (${fencingReason})`}`;

const onNode = (node: string | undefined): string => (node === undefined ? '' : ` on ${node}`);

/** `, where pingd is 0` */
const whereText = (values: readonly AttributeValue[]): string =>
  values.length === 0
    ? ''
    : `, where ${values.map(({ name, value = 'not set' }) => `${name} is ${value || 'empty'}`).join(' and ')}`;

function endText(end: RuleEnd | undefined): string {
  if (end === undefined) return '';
  return `; the rule ends at ${formatZonedTime(end)}${end.awaitsRecheck ? ', which the cluster notices within its cluster-recheck-interval' : ''}`;
}

type Sentences<Kind extends ReasonKind = ReasonKind> = {
  readonly [K in Kind]: (fact: Facts[K]) => string;
};

const NODE_STATES = {
  'node-offline': ({ node }) => `${node} is offline`,
  'node-unclean': ({ node, fencingReason }) => uncleanText(node, fencingReason),
  'node-pending': ({ node }) => `${node} has not finished joining the cluster`,
  'node-standby': ({ node, afterFailure }) =>
    `${node} is in standby${afterFailure ? ' after a failure (on-fail=standby)' : ''}`,
  'node-maintenance': ({ node }) => `${node} is in maintenance mode`,
  'node-shutdown': ({ node }) => `${node} is shutting down`,
  'remote-connection': ({ node, resource }) =>
    resource === undefined
      ? `${node} has no connection resource`
      : resource === node
        ? `the remote connection to ${node} is not active`
        : `${node} is available only while ${resource} is running`,
} satisfies Partial<Sentences>;

const SCORE_PARTS = {
  location: ({ constraint, rule, resource, node, score, values, isForPromoted, end }) => {
    if (classifyId(constraint) === 'restart') return `a restart of ${resource} on ${node} was requested`;
    const name = `location constraint ${constraint}${rule === undefined ? '' : ` (rule ${rule})`}`;
    const subject = `${resource}${isForPromoted ? ' in role Promoted' : ''}`;
    return score === MINUS_INFINITY
      ? `${name} bans ${subject} from ${node}${whereText(values)}${endText(end)}`
      : `${name} gives ${node} a score of ${formatScoreValue(score)} for ${subject}${whereText(values)}${endText(end)}`;
  },
  'unsatisfied-rule': ({ constraint, rule, node, values }) =>
    `rule ${rule} of location constraint ${constraint} is not satisfied on ${node}${whereText(values)}`,
  'connection-test': ({ resource, node, attribute, isRunning }) =>
    isRunning
      ? `${resource} sets ${attribute}, and has not reported a full connection on ${node}`
      : `${resource} sets ${attribute}, and is not running on ${node}`,
  health: ({ node, score, strategy, attributes }) =>
    `${node} has a health score of ${formatScoreValue(score)} (${attributes.join(', ')}, node-health-strategy=${strategy})`,
  colocation: fact => colocationText(fact),
  ticket: ({ ticket, state, freezes, resource, constraint }) =>
    freezes
      ? `${resource} is frozen until ticket ${ticket} is granted (ticket constraint ${constraint})`
      : `${resource} needs ticket ${ticket}, which is ${state === 'standby' ? 'in standby' : 'not granted'} (ticket constraint ${constraint})`,
  stickiness: ({ resource, node, score }) =>
    `${resource} prefers to stay on ${node} (resource-stickiness ${formatScoreValue(score)})`,
  failures: ({ resource, node, failCount, threshold, ...words }) =>
    `${resource} has failed too often on ${node} (fail count ${formatScoreValue(failCount)}, migration-threshold ${formatScoreValue(threshold)})${formatAgentWords(words) && `; the last failure: ${formatAgentWords(words)}`}`,
  'failed-operation': ({ operation, resource, node, exitStatus = 0, executionStatus = 0, ...words }) =>
    operation === undefined
      ? `the operation history of ${resource} excludes ${node}`
      : `${operation} of ${resource} on ${node} ${formatOutcome({ exitStatus, executionStatus, ...words })}`,
  'self-heal': ({ retry, now, zoneOffset }) => `${retry.id} ${formatOutlook(retry, { now, zoneOffset })}`,
  'fenced-failure': ({ failure }) => formatFencedFailure(failure),
  'crash-loop': formatAvoidance,
  'not-opted-in': ({ resource, node }) =>
    `no location constraint allows ${resource} on ${node} (symmetric-cluster=false)`,
  'exclusive-discovery': ({ constraint, resource }) =>
    `location constraint ${constraint} limits ${resource} to certain nodes (resource-discovery=exclusive)`,
  'shutdown-lock': ({ resource, lockedTo = 'its node' }) =>
    `${resource} is locked to ${lockedTo}, which was shut down (shutdown-lock=true)`,
  'partial-migration': () => 'a live migration is completed first',
  'no-capacity': fact => capacityText(fact),
  'promotion-score': ({ resource, node, score }) =>
    `${resource} has a promotion score of ${formatScoreValue(score)} on ${node}`,
  'node-full': ({ node, clone }) => `${node} already has its maximum number of instances of ${clone}`,
  'all-instances-placed': ({ clone }) => `all instances of ${clone} are assigned to other nodes`,
  'unsupported-node': ({ resource, node, limit }) =>
    limit === 'no-remote-node'
      ? `${resource} cannot run on a remote node`
      : limit === 'own-container'
        ? `${resource} runs only in its own container`
        : `${node} cannot run ${resource}`,
  'node-score': ({ node, score }) => `${node} has a score of ${formatScoreValue(score)} for all resources`,
  'active-unmanaged': ({ resource, node, isInMaintenance }) =>
    `${resource} is active on ${node} and unmanaged${isInMaintenance ? '; that is its last known state, because no monitor runs in maintenance' : ''}`,
} satisfies Partial<Sentences>;

const NODE_COMPARISONS = {
  'lower-score': ({ resource, node, nodeScore, betterNode, betterScore }) =>
    `${resource} has a score of ${formatScoreValue(betterScore)} on ${betterNode}, but ${formatScoreValue(nodeScore)} on ${node}`,
  tie: ({ resource, node, otherNode, decidedBy, placementStrategy }) => {
    const tie = `${resource} has the same score on ${node} and ${otherNode}`;
    return decidedBy === 'current-node'
      ? `${tie}, and is already running on ${node}`
      : decidedBy === 'capacity'
        ? `${tie}, and ${node} has more free capacity (placement-strategy=${placementStrategy})`
        : `${tie}, and ${node} has fewer resources or comes first by name`;
  },
  'only-node': ({ resource, node }) => `${node} is the only node that can run ${resource}`,
} satisfies Partial<Sentences>;

const RESOURCE_STATES = {
  'target-role': ({ owner, role = 'Stopped', request }) => {
    if (request === 'restart') return `a restart of ${owner} was requested`;
    if (request === 'delete') return `${owner} is being deleted`;
    return `target-role of ${owner} is ${role}`;
  },
  held: ({ resource, action, seconds }) =>
    `${resource} waits for the ${formatAction(action)}, which can change its plan and has not finished${seconds === undefined ? '' : ` after ${seconds} s`}`,
  'pending-operation': ({ operation, resource, node, seconds }) =>
    `${formatAction({ key: '', task: operation, resource, node, interval: 0 })} has not finished${seconds === undefined ? '' : ` after ${seconds} s`}`,
  'not-promoted': fact => notPromotedText(fact),
  'not-promotable': fact => notPromotableText(fact),
  'failure-policy': ({ resource }) =>
    `${resource} stays stopped after a failure (on-fail=stop, or reconnect_interval of a remote connection)`,
  unmanaged: ({ resource }) => `${resource} is unmanaged (is-managed=false)`,
  maintenance: ({ resource }) =>
    resource === undefined
      ? 'the cluster is in maintenance mode (maintenance-mode=true)'
      : `${resource} is in maintenance mode (maintenance=true)`,
  blocked: ({ resource, cause, nodes }) =>
    cause === undefined
      ? `${resource} is blocked`
      : cause === 'failed-operation'
        ? `${resource} is blocked after a failed operation`
        : `${resource} is blocked, because it is active on ${nodes.join(', ')}`,
  removed: ({ resource, effect }) =>
    effect === 'stopped'
      ? `${resource} was removed from the configuration`
      : effect === 'left-running'
        ? `${resource} was removed from the configuration, but stop-removed-resources=false keeps it running`
        : `${resource}, or this instance of it, was removed from the configuration`,
  'no-fencing': () => 'fencing is enabled, but no fence device is configured, so no resource can start',
  'stop-all': () => 'the cluster keeps all resources stopped (stop-all-resources=true)',
  'no-quorum': ({ freezes, awaited }) =>
    `the partition has no quorum${freezes ? ' and starts no resources (no-quorum-policy=freeze)' : ''}${awaited ? `: ${formatQuorumWait(awaited)}` : ''}`,
  'no-compatible-instance': ({ resource, partner, order }) =>
    `${resource} needs an instance of ${partner} on its node, but none is available (${formatOrder(order)})`,
  'multiply-active': ({ resource, nodes }) => `${resource} is active on several nodes: ${nodes.join(', ')}`,
} satisfies Partial<Sentences>;

const ACTION_CAUSES = {
  'role-change': ({ resource, role, nextRole }) =>
    role === nextRole ? `${resource} must be ${role}` : `${resource} changes from ${role} to ${nextRole}`,
  move: ({ resource, from, to }) =>
    from === undefined
      ? `${resource} moves to ${to}`
      : `${resource} ${to === undefined ? 'leaves' : 'moves from'} ${from}${to === undefined ? '' : ` to ${to}`}`,
  recovery: ({ resource }) => `${resource} failed and must be recovered`,
  'definition-changed': ({ resource, node, change }) =>
    change === 'parameters'
      ? `the configuration of ${resource} changed after its start`
      : change === 'agent'
        ? `${resource} was started${onNode(node)} by a different agent than the configured one`
        : `parameters of ${resource} changed, and its agent can reload them`,
  migration: ({ resource }) => `a live migration of ${resource} was not completed`,
  'state-unknown': ({ resource, node }) => `the state of ${resource}${onNode(node)} is unknown`,
  operation: ({ resource, task, interval, operation, isCancelled }) => {
    const recurring = `${task} of ${resource} every ${formatSeconds(interval)}`;
    return isCancelled
      ? `the ${recurring} is no longer configured, or not for the new role`
      : `${operation === undefined ? 'the configuration' : `operation ${operation}`} requires a ${recurring}`;
  },
  ordering: ({ action, order, effect }) =>
    `${formatAction(action)} ${effect === 'blocks' ? 'is not possible' : 'requires it'} (${formatOrder(order)})`,
  'not-interleaved': ({ resource, partner }) =>
    `${resource} lacks interleave=true, so each of its instances depends on ${partner} on all nodes`,
  waiting: ({ action }) => `the cluster waits for the ${formatAction(action)}`,
  'order-loop': ({ actions, order }) =>
    `${actions.map(formatAction).join(' and ') || 'actions'} ${actions.length === 1 ? 'waits for itself' : 'wait for each other'} in a loop (${formatOrder(order)})`,
  'member-action': ({ action }) => `${formatAction(action)} is part of it`,
  notification: ({ clone }) => `instances of ${clone} receive notifications (notify=true)`,
  fencing: ({ node, fencingReason, guestOf }) =>
    guestOf === undefined
      ? uncleanText(node, fencingReason)
      : `${node} runs in ${guestOf}, which must be recovered`,
  'fencing-impossible': fact => impossibleFencingText(fact),
  'fencing-pending': ({ node }) =>
    `the fencing of ${node} has not succeeded yet; "stonith_admin --history ${node}" shows the attempts, and "crm node fence ${node}" makes another`,
  'unfencing-pending': ({ node }) =>
    `the unfencing of ${node} has not succeeded yet; "stonith_admin --history ${node}" shows the attempts`,
  unfencing: ({ node, fencingReason = 'its fence devices changed' }) =>
    `${node} must be unfenced: ${fencingReason}`,
  shutdown: ({ node }) => `a shutdown of ${node} was requested`,
  'history-cleanup': ({ resource, node, cause }) =>
    cause === 'lock-ended'
      ? `${resource} is no longer locked to ${node ?? 'its node'}`
      : `failures of ${resource}${onNode(node)} expired, or its configuration changed after them`,
  'capacity-order': ({ node }) =>
    `resources leave ${node} before others use the capacity (placement-strategy)`,
} satisfies Partial<Sentences>;

const SENTENCES: Sentences = {
  ...NODE_STATES,
  ...SCORE_PARTS,
  ...NODE_COMPARISONS,
  ...RESOURCE_STATES,
  ...ACTION_CAUSES,
};

function capacityText({ resource, node, amounts }: Facts['no-capacity']): string {
  const figures = amounts.map(
    ({ name, needed, free, total }) =>
      `${name}: ${needed === undefined ? '' : `${needed} needed, `}${free} of ${total} free`,
  );
  const others = amounts.some(({ needed }) => needed !== undefined)
    ? ''
    : ' and the resources that must run with it';
  return `${node} has too little free capacity for ${resource}${others} (${['utilization', ...figures].join('; ')})`;
}

function notPromotedText({ resource, node, clone, obstacle }: Facts['not-promoted']): string {
  const subject = `${resource} is not promoted on ${node}`;
  switch (obstacle.kind) {
    case 'no-score':
      return `${subject}: its agent has set no promotion score there`;
    case 'negative-score':
      return `${subject}: its agent has set the promotion score ${formatScoreValue(obstacle.score)} there`;
    case 'limit':
      return `${subject}: ${clone} has promoted-max=${obstacle.limit}${obstacle.limit === 0 ? '' : `, and ranks ${obstacle.nodes.join(', ')} higher`}`;
    case 'other':
      return subject;
  }
}

function notPromotableText({ resource, lacks }: Facts['not-promotable']): string {
  switch (lacks) {
    case 'promotable':
      return `${resource} lacks promotable=true; "crm resource meta ${resource} set promotable true" sets it`;
    case 'promoted-max':
      return `${resource} is not promotable without a promoted-max of 1 or more`;
    case 'clone':
      return `${resource} is not in a clone with promotable=true`;
  }
}

/** If no device helps, the administrator can still switch the node off by hand. */
function impossibleFencingText({ node, obstacle, devices }: Facts['fencing-impossible']): string {
  const manual = `if it is certainly off, run "stonith_admin --confirm ${node}"`;
  const names = devices.join(', ');
  switch (obstacle) {
    case 'disabled':
      return `${node} is not fenced, because fencing is disabled (fencing-enabled=false)`;
    case 'no-quorum':
      return `${node} is not fenced, because the partition has no quorum`;
    case 'no-device':
      return `${node} cannot be fenced, because no fence device is enabled for it; ${manual}`;
    case 'no-user':
      return `${node} cannot be fenced, because no online node may use its fence devices (${names}); ${manual}`;
    case 'no-level':
      return `${node} cannot be fenced, because each of its fencing levels has a device that no other online node can use for it (${names}); ${manual}`;
    case 'failed-devices':
      return `the fence devices of ${node} have failed (${names}); after their repair, "crm node fence ${node}" makes another attempt; ${manual}`;
  }
}

/** `web must run with db (colocation constraint web-db), but db will run on node2` */
function colocationText(fact: ColocationFact): string {
  const { dependent, primary, primaryRole, constraint, colocation, colocationScore } = fact;
  const role = primaryRole === undefined ? '' : ` in role ${primaryRole}`;
  const cause =
    constraint === undefined
      ? (lookUp(IMPLICIT, colocation) ?? colocation)
      : `colocation constraint ${constraint}`;
  const isTogether = fact.partnerNodes.includes(fact.node);
  const link = colocationScore > 0 && !isTogether ? 'but' : 'and';
  return `${dependent} ${preferenceText(colocationScore)} ${primary}${role} (${cause}), ${link} ${partnerText(fact)}`;
}

function partnerText({
  partner,
  partnerNodes,
  isOtherInstance,
  needsPromotion,
  node,
}: ColocationFact): string {
  if (partnerNodes.length === 0) return `${partner} will not ${needsPromotion ? 'be promoted' : 'run'}`;
  if (isOtherInstance) return `the matching instance of ${partner} will not run on ${node}`;
  return `${partner} will ${needsPromotion ? 'have its primary' : 'run'} on ${partnerNodes.includes(node) ? node : partnerNodes.join(', ')}`;
}

const IMPLICIT: Readonly<Record<string, string>> = {
  '#group-members': 'members of one group',
  '#resource-with-container': 'its container',
  '#ip-with-container': 'the container with this address',
  '#replica-remote-with-host-remote': 'the host of its container',
};

function preferenceText(score: number): string {
  if (score >= INFINITY) return 'must run with';
  if (score <= MINUS_INFINITY) return 'must not run with';
  return score < 0 ? 'prefers not to run with' : 'prefers to run with';
}
