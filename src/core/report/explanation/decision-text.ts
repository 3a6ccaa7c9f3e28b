/** The first sentence of an answer: the present state of a resource, and its planned change. */
import type { Decision } from '../../scheduler/explain/explain.ts';
import { formatAction } from './action-text.ts';

type ResourceDecision = Extract<Decision, { kind: 'resource' }>;

const formatBlocked = ({ resource, activeNodes, isRetried }: ResourceDecision): string =>
  `${resource} is blocked and may still be running on ${activeNodes.join(', ')}; the cluster ${isRetried ? 'repeats its stop' : 'neither stops nor starts it'}`;

export function formatDecision(decision: Decision): string {
  if (decision.kind === 'action')
    return `${formatAction(decision.action)} is planned${decision.isStalled ? ', but cannot begin' : ''}`;
  const { resource, activeNodes, plannedNode, requestedNode = plannedNode, uncleanNode } = decision;
  if (decision.isBlocked) return formatBlocked(decision);
  if (decision.cannotStop) return `${presentText(decision)} and must stop there, but cannot`;
  if (decision.isRetried && activeNodes.length === 0)
    return `${presentText(decision)} and waits for its next attempt`;
  if (requestedNode !== plannedNode) {
    return plannedNode === undefined
      ? `${resource} will not run on ${requestedNode} or any other node${decision.isInMinority ? ' of this partition' : ''}`
      : `${resource} ${decision.fencing?.isPossible === false ? 'is assigned to' : 'will run on'} ${plannedNode}, not on ${requestedNode}`;
  }
  if (uncleanNode !== undefined && activeNodes.length === 1) {
    const next =
      plannedNode === undefined || decision.isUnmanaged
        ? ''
        : `, and ${futureText(decision, `start on ${plannedNode}`)}`;
    return `${resource} may still be running on ${uncleanNode}${next}`;
  }
  const step = findNextStep(decision);
  if (step !== undefined) return `${presentText(decision)} and ${futureText(decision, step)}`;
  return `${presentText(decision)}${activeNodes.length === 0 ? ` and ${describeStandstill(decision)}` : ''}`;
}

const describeStandstill = ({ mayStartLater, isInMinority }: ResourceDecision): string =>
  mayStartLater ? 'cannot start now' : `will not be started${isInMinority ? ' here' : ''}`;

const PENDING: Readonly<Record<string, string>> = {
  start: 'is being started',
  stop: 'is being stopped',
  promote: 'is being promoted',
  demote: 'is being demoted',
  migrate_to: 'is being migrated',
  migrate_from: 'is being migrated',
};

function presentText(decision: ResourceDecision): string {
  const { resource, activeNodes, plannedNode, pending, hasFailed, promotion } = decision;
  const busy = Object.entries(PENDING).find(([operation]) => operation === pending?.operation)?.[1];
  if (busy !== undefined) return `${resource} ${busy} on ${pending?.node}`;
  if (decision.probing !== undefined) return `${resource} is being probed on ${decision.probing.join(', ')}`;
  if (decision.unprobed !== undefined)
    return `${resource} has not been probed on ${decision.unprobed.join(', ')}`;
  if (decision.isInMinority && activeNodes.length === 0)
    return `${resource} is not running in this partition`;
  if (activeNodes.length === 0) return `${resource} is not running${plannedNode === undefined ? '' : ' yet'}`;
  if (decision.isFailureIgnored)
    return `${resource} counts as running on ${activeNodes.join(', ')} despite a failure (on-fail=ignore)`;
  if (decision.isFailureExpired)
    return `${resource} counts as running on ${activeNodes.join(', ')} because its failure has expired`;
  if (hasFailed) return `${resource} has failed on ${activeNodes.join(', ')}`;
  if (decision.isUncertain || decision.uncleanNode !== undefined)
    return `${resource} may be running on ${activeNodes.join(', ')}`;
  return `${resource} is running on ${activeNodes.join(', ')}${promotion?.isPromoted ? ' (Promoted)' : ''}`;
}

/** The words after "will"; `undefined` if nothing changes. */
function findNextStep(decision: ResourceDecision): string | undefined {
  const { activeNodes, plannedNode, restarts, pending, promotion } = decision;
  if (decision.isUnmanaged) return undefined;
  if (plannedNode === undefined)
    return activeNodes.length === 0 || pending?.operation === 'stop' ? undefined : 'be stopped';
  const promoted = promotion?.willBePromoted ? ' and promoted' : '';
  if (activeNodes.length === 0) return `be started${promoted} on ${plannedNode}`;
  if (!activeNodes.includes(plannedNode)) return `move to ${plannedNode}`;
  if (activeNodes.length > 1) return `run only on ${plannedNode}`;
  if (restarts || pending?.operation === 'stop') return `be restarted${promoted}`;
  if (promotion === undefined || promotion.isPromoted === promotion.willBePromoted) return undefined;
  return promotion.willBePromoted ? 'be promoted' : 'be demoted';
}

function futureText(decision: ResourceDecision, step: string): string {
  const { fencing, uncleanNode, joining, unfencing, isInMinority, ignoresQuorum } = decision;
  // The controller holds such a start back: see `controller/dc/active-elsewhere.ts`.
  const isConditional = isInMinority && !ignoresQuorum && step !== 'be stopped' && step !== 'be demoted';
  const nodes = fencing?.nodes ?? (uncleanNode === undefined ? [] : [uncleanNode]);
  if (nodes.length === 0 && unfencing !== undefined)
    return `cannot ${step} until ${unfencing.join(' and ')} ${unfencing.length === 1 ? 'is' : 'are'} unfenced`;
  if (nodes.length === 0)
    return joining === undefined
      ? `will ${step}${isConditional ? ', unless it may be active outside this partition' : ''}`
      : `cannot ${step} until ${joining.join(' and ')} ${joining.length === 1 ? 'has' : 'have'} joined`;
  const subject = nodes.join(' and ');
  const isImpossible = fencing === undefined ? isInMinority : !fencing.isPossible;
  return isImpossible
    ? `cannot ${step} until ${subject} ${nodes.length === 1 ? 'is' : 'are'} fenced`
    : `will ${step} after ${subject} ${nodes.length === 1 ? 'was' : 'were'} fenced`;
}
