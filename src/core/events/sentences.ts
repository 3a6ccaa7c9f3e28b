/** An event in words, for the log, the shell and the page. A line names its resource or node, and no internal identifier. */

import { unreachable } from '../base/assert.ts';
import { formatElapsed } from '../base/duration-text.ts';
import { formatList } from '../base/text.ts';
import { POWER_ON_CLIENT } from '../model/fence-parameters.ts';
import { EXECUTION } from '../model/operation-status.ts';
import { formatAgentWords, formatExecutionStatus, formatExitStatus } from '../model/operation-status-text.ts';
import type { Absence, Precision } from './absences.ts';
import type { ClusterEvent, Decision, EventOfKind, FactOfKind } from './event.ts';
import { describeJobEvent, isBadRun } from './jobs.ts';

const conjugate = (names: readonly string[], singular: string, plural: string): string =>
  `${formatList(names)} ${names.length === 1 ? singular : plural}`;

/** No line for the events that only structure the record. `absence` is the one that the event ends. */
export function describeEvent(event: ClusterEvent, absence?: Absence): readonly string[] {
  switch (event.kind) {
    case 'joined':
      return [JOINS[event.how](event.node)];
    case 'left':
      return [
        event.isRemote
          ? `the remote node ${event.node} is disconnected`
          : `${event.node} left the cluster after its shutdown`,
      ];
    case 'lost':
      return [describeLoss(event)];
    case 'quorum':
      return [describeQuorum(event)];
    case 'request':
      return [describeRequest(event)];
    case 'configuration': {
      if (event.isScore) return event.summaries;
      const more = event.subjects.length - event.summaries.length;
      const changes = [...event.summaries, ...(more > 0 ? [`and ${more} more objects`] : [])];
      return [`${event.isByCluster ? 'the cluster' : formatOrigin(event)} ${changes.join('; ')}`];
    }
    case 'attribute':
      return [describeAttribute(event)];
    case 'ticket':
      return [`ticket ${event.ticket} is ${event.state === 'standby' ? 'in standby' : event.state}`];
    case 'decision':
      return event.decisions.map(describeDecision);
    case 'result':
      return [`${describeResult(event)}${describeReturn(absence)}`];
    case 'check':
      return describeAnswer(event);
    case 'slow':
      return [describeDelay(event)];
    case 'near-miss':
      return [describeNearMiss(event)];
    case 'output':
      return event.lines.map(line => `${formatOperation(event)} printed: ${line}`);
    case 'fencing':
      return [describeFencing(event)];
    case 'self-fencing':
      return [`${event.node} is fencing itself: ${event.reason}`];
    case 'pause':
      return [
        `${event.node} stood still for ${formatElapsed(event.durationMs)}: a paused or overloaded host is the usual cause`,
      ];
    case 'settled':
      return ['the cluster has nothing more to do'];
    case 'clock':
      return [
        `the clock of ${event.author} was set ${event.stepMs < 0 ? 'back' : 'forward'} by ${formatElapsed(Math.abs(event.stepMs))}`,
      ];
    case 'weakness':
      return [event.isOver ? `no longer true: ${event.text}` : event.text];
    case 'healing':
      return [describeHealing(event)];
    case 'job':
      return describeJobEvent(event);
    case 'alert':
    case 'requested-state':
    case 'input':
      return [];
    default:
      return unreachable(event);
  }
}

export function isProblem(event: ClusterEvent): boolean {
  switch (event.kind) {
    case 'lost':
      return event.isBeingFenced !== true;
    case 'pause':
    case 'self-fencing':
    case 'slow':
    case 'near-miss':
    case 'output':
      return true;
    case 'weakness':
      return event.isOver !== true;
    case 'healing':
      return event.state !== 'recovered';
    case 'job':
      return isBadRun(event);
    case 'quorum':
      return !event.hasQuorum;
    case 'request':
      return event.hasFailed === true;
    case 'result':
      return event.outcome === 'failed';
    case 'fencing':
      return event.failure !== undefined;
    default:
      return false;
  }
}

const JOINS = {
  start: (node: string) => `${node} joined the cluster`,
  restart: (node: string) => `${node} joined again after a restart of its pacemakerd`,
  connection: (node: string) => `the remote node ${node} joined the cluster`,
} as const;

const formatOrigin = ({ user, client, node }: EventOfKind<'request' | 'configuration'>): string =>
  `${user} (${client} on ${node})`;

function describeRequest(event: EventOfKind<'request'>): string {
  if (event.hasFailed) return `the request of ${formatOrigin(event)} failed: ${event.details}`;
  return `${formatOrigin(event)} requested ${event.text}${event.details === '' ? '' : `; ${event.details}`}`;
}

export function describeLossCause({ part, hasQuorum, observers }: EventOfKind<'lost'>): string {
  if (part === 'pacemakerd') return 'its pacemakerd does not answer';
  if (part === 'connection') return 'the connection to this remote node has failed';
  return hasQuorum ? 'it does not answer' : `${formatList(observers)} cannot reach it`;
}

function describeLoss(event: EventOfKind<'lost'>): string {
  if (event.isBeingFenced) return `${event.node} left the cluster during its fencing`;
  const resources = event.services.map(({ resource }) => resource);
  const services = resources.length === 0 || !event.hasQuorum ? '' : `; it ran ${formatList(resources)}`;
  return `${event.node} was lost: ${describeLossCause(event)}${services}`;
}

function describeQuorum({ hasQuorum, members, missing }: EventOfKind<'quorum'>): string {
  const others = missing.length === 0 ? '' : `; ${conjugate(missing, 'is', 'are')} missing`;
  return `${conjugate(members, 'has', 'have')} ${hasQuorum ? 'quorum' : 'no quorum'}${others}`;
}

function describeAttribute({ node, name, value }: EventOfKind<'attribute'>): string {
  const [, resource] = /^fail-count-([^#]+)/.exec(name) ?? [];
  if (resource !== undefined) return `the fail count of ${resource} on ${node} was cleared`;
  if (name.startsWith('master-')) return describeScore({ node, name, value });
  if (name === 'shutdown') return `${node} is shutting down`;
  return value === undefined
    ? `the attribute ${name} of ${node} was deleted`
    : `the transient attribute ${name} of ${node} was set to ${value}`;
}

export const describeScore = ({
  node,
  name,
  value,
}: {
  readonly node: string;
  readonly name: string;
  readonly value: string | undefined;
}): string =>
  `the promotion score of ${name.replace(/^master-/, '')} on ${node} ${value === undefined ? 'was deleted' : `is ${value}`}`;

export function describeDecision(decision: Decision): string {
  const { action, subjects, isBlocked, reasons } = decision;
  const names = formatList(subjects);
  const because = reasons.length === 0 ? '' : `: ${reasons.join('; ')}`;
  if (action === 'block')
    return `${conjugate(subjects, 'is', 'are')} blocked until an administrator acts${because}`;
  return `${isBlocked ? 'cannot' : decision.isWithdrawn ? 'will no longer' : 'will'} ${action} ${names}${formatPlaces(decision)}${because}`;
}

function formatPlaces({ from, to }: Decision): string {
  if (from !== undefined && to !== undefined && from !== to) return ` from ${from} to ${to}`;
  return (to ?? from) === undefined ? '' : ` on ${to ?? from}`;
}

const formatOperation = ({
  operation,
  resource,
  node,
}: FactOfKind<'result' | 'slow' | 'output' | 'near-miss'>): string =>
  `${operation} of ${resource} on ${node}`;

const SUCCESSES: ReadonlyMap<string, string> = new Map([
  ['start', 'started on'],
  ['stop', 'stopped on'],
  ['promote', 'was promoted on'],
  ['demote', 'was demoted on'],
  ['reload', 'was reloaded on'],
  ['migrate_to', 'migrated away from'],
  ['migrate_from', 'migrated to'],
]);

/** `not running (exit status 7): no pid file` */
function describeFailure({
  executionStatus,
  exitStatus,
  ...words
}: FactOfKind<'result' | 'near-miss'>): string {
  const status =
    executionStatus === EXECUTION.done
      ? `${formatExitStatus(exitStatus)} (exit status ${exitStatus})`
      : formatExecutionStatus(executionStatus).toLowerCase();
  return [status, formatAgentWords(words)].filter(Boolean).join(': ');
}

function describeNearMiss(event: EventOfKind<'near-miss'>): string {
  const kill = event.operation === 'stop' ? ' after a kill of the service' : '';
  return `${formatOperation(event)} is repeated${kill}: ${describeFailure(event)}`;
}

export function describeResult(event: FactOfKind<'result'>): string {
  const { resource, operation, node, outcome, durationMs } = event;
  if (outcome === 'failed') return `${formatOperation(event)} failed: ${describeFailure(event)}`;
  if (outcome === 'active')
    return operation === 'probe'
      ? `${resource} was found running on ${node}`
      : `${resource} works again on ${node}`;
  const task = event.notification === undefined ? operation : `${event.notification} notification`;
  const verb = SUCCESSES.get(operation) ?? `completed its ${task} on`;
  const reason = event.exitReason === undefined ? '' : `: ${event.exitReason}`;
  return `${resource} ${verb} ${node} (${formatElapsed(durationMs)})${reason}`;
}

const PRECISION_NOTES: Readonly<Record<Precision, string>> = {
  exact: '',
  'upper-limit': ' (at most)',
  'lower-limit': ' (at least)',
  estimate: ' (estimated)',
};

/** Follows the length of an absence. */
export const formatPrecision = (precision: Precision = 'exact'): string => PRECISION_NOTES[precision];

function describeReturn(absence: Absence | undefined): string {
  if (absence?.to === undefined) return '';
  if (absence.hasUnknownBegin) return '; it was away since an unknown time';
  return absence.isMigration
    ? '; it was not away'
    : `; it was away for ${formatElapsed(absence.to - absence.from)}${formatPrecision(absence.precision)}`;
}

/** The event `weakness` has the sentence for a failure. */
const describeAnswer = ({ resource, node, state, awayMs = 0 }: EventOfKind<'check'>): readonly string[] =>
  state === 'serves'
    ? [`${resource} serves on ${node}, after ${formatElapsed(awayMs)} without a good answer`]
    : [];

function describeHealing({ resource, state, attempts, isRequested }: EventOfKind<'healing'>): string {
  if (state === 'down') return `failures keep ${resource}, or a part of it, from running`;
  if (state === 'braked')
    return `${resource} is not started again, because its failures have caused two fencings`;
  const way = isRequested ? 'in a requested retry' : 'by itself';
  return `after ${attempts} ${attempts === 1 ? 'attempt' : 'attempts'}, ${resource} recovered ${way}`;
}

function describeDelay(event: EventOfKind<'slow'>): string {
  const { durationMs, timeoutMs, usualMs } = event;
  const usual = usualMs === undefined ? '' : `the last one took ${formatElapsed(usualMs)}, `;
  return `${formatOperation(event)} is still running after ${formatElapsed(durationMs)} (${usual}the timeout is ${formatElapsed(timeoutMs)})`;
}

function describeFencing({
  node,
  action,
  client,
  delegate,
  isManual,
  failure,
}: EventOfKind<'fencing'>): string {
  if (client === POWER_ON_CLIENT) return `${node} may stay off after its fencing: ${failure}`;

  const prefix = action === 'on' ? 'un' : '';
  if (failure !== undefined) return `${prefix}fencing of ${node} failed: ${failure}`;
  if (isManual) return `${node} counts as fenced: an administrator has confirmed that it is off`;
  return `${node} was ${prefix}fenced${action === 'on' ? '' : ` (${action})`}${delegate === undefined ? '' : ` by ${delegate}`}`;
}
