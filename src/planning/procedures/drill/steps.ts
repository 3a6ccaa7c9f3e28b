/** The next step of a drill: the fault, the wait for the recovery, the report, and the restoration. */

import type { ClusterEvent } from '../../../core/events/event.ts';
import { hasPerishableScore } from '../../../core/model/agent-notes.ts';
import { formatPreferId } from '../../../core/model/command-ids.ts';
import { stripInstanceNumber } from '../../../core/model/names.ts';
import { hasPart } from '../../../core/report/status/resource-properties.ts';
import { type Schedule, type ScheduleInput, schedule } from '../../../core/scheduler/schedule.ts';
import type { FailedOperation } from '../../../core/status/cluster-status.ts';
import { lacksDeviceVote } from '../../../core/status/voters.ts';
import { idOf } from '../../../core/xml/element.ts';
import { decideAftermath, getPatience, type Write } from '../aftermath.ts';
import { listOutages, takeCensus } from '../census.ts';
import { listServices } from '../copies.ts';
import { act, type Decision, done, type Past, stop, waitAtMost, waitFor } from '../decision.ts';
import { listLocations } from '../holds.ts';
import { describeActivity, findMaintenance, findNodeOf, findTrouble, listFailureKeys } from '../outlook.ts';
import { beginProcedure } from '../procedure.ts';
import { listClientNodes } from '../reachability.ts';
import { selectServices } from '../scope.ts';
import type { SwitchoverRequest } from '../stage.ts';
import { listArrivals, listRuns, MOVE_WATCH_MS, requireWatch } from '../watch.ts';
import {
  type Drill,
  type DrillContext,
  describeFault,
  findDrillScope,
  findNotice,
  listUnmovedServices,
  planDrill,
  requireRecovery,
} from './drill.ts';

export interface DrillGoal {
  /** As the administrator has confirmed it. */
  readonly drill: Drill;
  readonly staysMoved: boolean;
  readonly timeoutMs: number;
}

export interface DrillFacts {
  readonly input: ScheduleInput;
  /** The events since the confirmation. */
  readonly events: readonly ClusterEvent[];
  readonly keepsQuorum: DrillContext['keepsQuorum'];
  /** Whether Corosync counts the vote of a quorum device for the node. Read before the fault, and while `awaitsDeviceVote`. */
  readonly hasDeviceVote?: boolean;
  /** Present if the node is offline, and its host answers. */
  readonly startsAtBoot?: boolean | undefined;
}

export type DrillAction =
  | Write
  | SwitchoverRequest
  | {
      readonly kind: 'fault';
      readonly time: number;
      readonly fencingAction: 'off' | 'reboot';
      readonly hadDeviceVote: boolean;
    }
  | { readonly kind: 'report'; readonly knownFailures: readonly string[] }
  /** `connect` tests the addresses that have moved. `measure` takes the times for the report. `record` enters the drill into the history as passed. */
  | { readonly kind: 'end-fault' | 'cleanup' | 'start' | 'connect' | 'measure' | 'record' };

type Next = Decision<DrillAction>;

interface Situation extends DrillFacts, DrillGoal {
  readonly present: Schedule;
  readonly past: Past<DrillAction>;
}

/** A replica on a host that has just booted needs some time until its agent reports it as ready. */
const READY_MS = 120_000;

/** No action of a drill is attempted twice: a second start of a broken host would repeat its fencing. */
const once = (
  { past }: Situation,
  action: DrillAction,
  text?: string,
): (Next & { kind: 'act' }) | undefined =>
  past.attempts.some(attempt => attempt.action.kind === action.kind) ? undefined : act(action, text);

function allowFailure(decision: (Next & { kind: 'act' }) | undefined): Next | undefined {
  return decision && { ...decision, mayFail: true };
}

export function decideDrill(facts: DrillFacts, goal: DrillGoal, past: Past<DrillAction>): Next {
  const situation = { ...facts, ...goal, past, present: schedule(facts.input) };
  const { drill, present, events } = situation;
  if (past.attempts.length === 0) return decideFault(situation);
  const trouble = findNewTrouble(situation);
  if (trouble !== undefined) return stop('the drill has failed', trouble);
  const report = once(situation, { kind: 'report', knownFailures: listFailureKeys(present.status) });
  if (report !== undefined)
    return (
      requireRecovery(present, drill, events) ??
      endFault(situation) ??
      watchRecovery(situation) ??
      testAddresses(situation) ??
      report
    );
  const activity = describeActivity(present, findDrillScope(present.status, drill));
  return (
    requireCleanup(situation) ??
    requireNode(situation) ??
    requireDeviceVote(situation) ??
    (activity === undefined ? undefined : waitFor(activity)) ??
    testAddresses(situation) ??
    moveBack(situation) ??
    requireServices(situation) ??
    once(situation, { kind: 'record' }) ??
    done('The cluster is restored.')
  );
}

/** The node can return meanwhile, and its actions are no part of the failover. So the times are taken first. */
function watchRecovery(situation: Situation): Next | undefined {
  const { drill, present } = situation;
  const unmoved = listUnmovedServices(drill, listServices(present.status), situation.events);
  const killed = listRuns(present.status).filter(
    ({ service, resource, node }) =>
      node === drill.node &&
      (drill.kind === 'service' ? resource === drill.subject : unmoved.includes(service)),
  );
  const runs = [...listArrivals(present.status, drill.services), ...killed];
  const watch = requireWatch(situation, runs, MOVE_WATCH_MS);
  return watch && (once(situation, { kind: 'measure' }) ?? watch);
}

/** The test needs a second node. In a cluster of two, it therefore follows the return of the lost one. */
function testAddresses(situation: Situation): Next | undefined {
  const hasSecondNode = listClientNodes(situation.present.status).length > 1;
  return hasSecondNode ? once(situation, { kind: 'connect' }) : undefined;
}

/** The question may have been open for minutes. */
function decideFault({ input, drill, keepsQuorum, hasDeviceVote = false, present }: Situation): Next {
  const again = planDrill(input, drill, { durations: {}, detectionMs: undefined, keepsQuorum });
  if ('refusals' in again) return stop(...again.refusals);
  const listEffects = ({ plan }: Drill): string => `${plan.effects.map(({ text }) => text).sort()}`;
  if (listEffects(again) !== listEffects(drill))
    return stop('the cluster has changed since the plan; repeat the command to see the new one');
  const fencingAction = present.status.options.fencingAction === 'off' ? 'off' : 'reboot';
  return act(
    { kind: 'fault', time: input.now, fencingAction, hadDeviceVote: hasDeviceVote },
    describeFault(drill),
  );
}

/** The events of the node from its first join after a fencing. */
function listSinceReturn({ events, drill }: Situation): readonly ClusterEvent[] {
  const own = events.filter(event => 'node' in event && event.node === drill.node);
  const fencing = own.findIndex(({ kind }) => kind === 'fencing');
  const join = own.findIndex(({ kind }, i) => kind === 'joined' && i > fencing);
  return fencing < 0 || join < 0 ? [] : own.slice(join);
}

const isFencedAgain = (situation: Situation): boolean =>
  listSinceReturn(situation).some(({ kind }) => kind === 'fencing');

/** Until the report, failures count as effects of the drill. */
function findNewTrouble(situation: Situation): string | undefined {
  const { drill, present, past } = situation;
  if (isFencedAgain(situation)) return `${drill.node} was fenced again after its return`;
  const report = past.attempts.map(({ action }) => action).find(action => action.kind === 'report');
  return report && findTrouble(present.status, report.knownFailures, findDrillScope(present.status, drill));
}

const isLasting = ({ kind, repeats }: Drill): boolean => kind === 'cut' || repeats === true;

/** A host that is fenced does not answer, and boots without the fault. */
const endFault = (situation: Situation): Next | undefined =>
  isLasting(situation.drill) ? allowFailure(once(situation, { kind: 'end-fault' })) : undefined;

const listOwnFailures = ({ present, drill }: Situation): readonly FailedOperation[] =>
  present.status.failures.filter(
    ({ resource, node }) =>
      drill.kind === 'service' &&
      node.name === drill.node &&
      [resource, stripInstanceNumber(resource)].some(id => id === drill.subject),
  );

/** This function and the other `require…` return nothing if their condition holds. */
const requireCleanup = (situation: Situation): Next | undefined =>
  listOwnFailures(situation).length === 0
    ? undefined
    : (once(situation, { kind: 'cleanup' }) ?? waitFor(`the cleanup of ${situation.drill.subject}`));

function requireNode(situation: Situation): Next | undefined {
  const { drill, present, startsAtBoot } = situation;
  const { node: name, services } = drill;
  const node = present.status.nodeByName.get(name);
  if (node?.online && !node.pending) return undefined;
  const isOff = present.status.options.fencingAction === 'off';
  const wait = waitFor(`the return of ${name}${isOff ? ': switch it on' : ''}`);
  if (startsAtBoot === undefined || node?.unclean || listSinceReturn(situation).length > 0) return wait;
  const primary = services.find(({ copies }) => copies.some(copy => copy.isPromoted && copy.node === name));
  // An administrator disables the start so that a crashed primary gets new data before it joins.
  if (!startsAtBoot && primary?.kind === 'primary')
    return stop(
      `${name} had the primary of ${primary.id}, and its start at boot is disabled: check its data first`,
    );
  return (
    once(situation, { kind: 'start' }, startsAtBoot ? undefined : `start the cluster on ${name}`) ?? wait
  );
}

/** Whether the failover has passed, on a node that had the vote of a quorum device. Until then, Corosync is busy with the fault. */
export const awaitsDeviceVote = ({ attempts }: Past<DrillAction>): boolean =>
  attempts.some(({ action }) => action.kind === 'fault' && action.hadDeviceVote) &&
  attempts.some(({ action }) => action.kind === 'report');

/** A node can join before its client of the quorum device has connected. Until then, the loss of the other node would stop all services. */
function requireDeviceVote({ drill, present, past, hasDeviceVote }: Situation): Next | undefined {
  if (!awaitsDeviceVote(past)) return undefined;

  // The health reads an attribute of the node, which follows Corosync.
  const node = present.status.nodeByName.get(drill.node);
  if (hasDeviceVote && !(node && lacksDeviceVote(node))) return undefined;
  return (
    waitAtMost(past, `the vote of the quorum device for ${drill.node}`, READY_MS) ??
    stop(`${drill.node} has no vote from the quorum device; check corosync-qdevice there`)
  );
}

function moveBack({ input, present, drill, staysMoved, past }: Situation): Next | undefined {
  const services = listServices(present.status);
  const constraints = listLocations(input.cib).map(idOf);
  const moved = drill.services.find(
    ({ id, node }) =>
      node !== undefined &&
      (findNodeOf(services, id) ?? node) !== node &&
      // A switchover would delete the constraint with which an administrator has moved the service. In maintenance, neither moves it.
      (!constraints.includes(formatPreferId(id)) || findMaintenance(present.status, node) !== undefined) &&
      !past.attempts.some(({ action }) => action.kind === 'switchover' && action.resource === id),
  );
  if (staysMoved || moved === undefined) return undefined;
  const { isForced, mayLose } = drill;
  const request = { kind: 'switchover', resource: moved.id, node: moved.node, isForced, mayLose } as const;
  const begun = beginProcedure(input, present, request);
  if (!('refusals' in begun)) return act(request);
  return (
    waitAtMost(past, `${moved.node} to be ready for ${moved.id}`, READY_MS) ??
    stop(`cannot move ${moved.id} back to ${moved.node}`, ...begun.refusals)
  );
}

function requireServices({ present, drill, past }: Situation): Next | undefined {
  const services = selectServices(drill.services, findDrillScope(present.status, drill));
  const [outage] = listOutages(present.status, takeCensus(services));
  return outage && (waitAtMost(past, outage.id, READY_MS) ?? stop('the cluster is not restored'));
}

export function giveDrillBack(facts: DrillFacts, goal: DrillGoal, past: Past<DrillAction>): Next {
  const situation = { ...facts, ...goal, past, present: schedule(facts.input) };
  const { input, drill, present, timeoutMs } = situation;
  const census = takeCensus(drill.services);
  const isDown = listOutages(present.status, census).length > 0 && describeActivity(present) === undefined;
  const next =
    endFault(situation) ??
    awaitMonitor(situation) ??
    (isDown ? reviveNode(situation) : undefined) ??
    decideAftermath(input, { census, timeoutMs, advice: listLeftovers(situation) }, past);
  // The failover is proven, although the node is not back.
  const isProven =
    past.attempts.some(({ action }) => action.kind === 'report') &&
    !past.attempts.some(({ action, result }) => action.kind === 'connect' && result.kind !== 'ok') &&
    findNewTrouble(situation) === undefined;
  return (next.kind === 'done' && isProven && allowFailure(once(situation, { kind: 'record' }))) || next;
}

/** Until its monitor has run, a killed service looks well, and its failover can still fail. */
function awaitMonitor({ drill, events, present, past }: Situation): Next | undefined {
  const isUnnoticed =
    drill.kind === 'service' &&
    past.attempts[0]?.result.kind !== 'failed' &&
    findNotice(drill, events) === undefined &&
    findMaintenance(present.status, drill.node) === undefined;
  const patienceMs = getPatience(2 * (drill.prediction.noticing ?? 0));
  return isUnnoticed ? waitAtMost(past, `the monitor of ${drill.subject}`, patienceMs) : undefined;
}

/** No other node can run a service, so it must return to the node of the fault. */
function reviveNode(situation: Situation): Next | undefined {
  const { past, drill, timeoutMs } = situation;
  const failures = listOwnFailures(situation);
  // Any other failure is not the work of the drill.
  if (failures.length > 0 && failures.every(({ record }) => record.operation === 'monitor'))
    return (
      once(situation, { kind: 'cleanup' }, `let ${drill.subject} return to ${drill.node}`) ??
      waitAtMost(past, 'the cleanup', getPatience(0))
    );
  const next = isFencedAgain(situation) ? undefined : requireNode(situation);
  if (next?.kind === 'wait') return waitAtMost(past, `the return of ${drill.node}`, getPatience(timeoutMs));
  return next?.kind === 'act' ? allowFailure(next) : undefined;
}

function listLeftovers(situation: Situation): readonly string[] {
  const { drill, present, past, events } = situation;
  const { node, kind, subject } = drill;
  const succeeded = past.attempts.flatMap(({ action, result }) => (result.kind === 'ok' ? action.kind : []));
  const isFenced = events.some(event => event.kind === 'fencing' && event.node === node && !event.failure);
  const { online, unclean, pending } = present.status.nodeByName.get(node) ?? {};
  const outdated = present.status.resources.find(root =>
    hasPart(root, ({ agent }) => hasPerishableScore(agent?.type)),
  );
  const repair =
    outdated === undefined ? '' : `after its data of ${outdated.id} are replaced by a copy of the primary, `;
  const start = `${repair}"crm cluster start ${node}" lets it join`;
  const lines: string[] = [];
  if (kind === 'service' && !succeeded.includes('cleanup'))
    lines.push(`"crm resource cleanup ${subject} ${node}" deletes the failure of ${subject}`);
  if (isLasting(drill) && !succeeded.includes('end-fault') && !isFenced)
    lines.push(`the fault on ${node} may last until the time limit, or until its reboot`);
  if (isFencedAgain(situation))
    lines.push(`keep ${node} offline until it is repaired ("crm cluster disable ${node}"); then ${start}`);
  else if (unclean && !isFenced)
    lines.push(
      `${node} is not fenced yet, and may still run services; if it stays offline after its fencing, ${start}`,
    );
  else if (!online || unclean) lines.push(`${node} is offline; ${start}`);
  else if (pending) lines.push(`${node} has not joined yet; if it stays offline, ${start}`);
  else if (kind !== 'service' && !isFenced && !succeeded.includes('report'))
    lines.push(`${node} may still be fenced; if it stays offline, ${start}`);
  return lines;
}
