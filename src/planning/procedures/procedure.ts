/**
 * The decisions of a switchover, a drain and a rebalancing. The only traces of a procedure in the cluster are its constraints, which a
 * repetition replaces. So a procedure that was killed needs no record of its progress.
 */

import { listPrimitiveIds } from '../../core/health/ties.ts';
import type { Durations } from '../../core/rehearsal/timeline.ts';
import { type Schedule, type ScheduleInput, schedule } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { createWrite } from '../change.ts';
import { createEmptyPlan } from '../empty-plan.ts';
import { createPlan, judgePlan, type Plan } from '../plan.ts';
import type { Finding } from '../risks/finding.ts';
import { showFindings } from '../risks/finding.ts';
import type { PrimaryChange } from '../risks/primary-changes.ts';
import { decideAftermath, type Write, writeChange } from './aftermath.ts';
import { listOutages, takeCensus } from './census.ts';
import { describeLastReplicas, listHostsOf, listServices, nameService } from './copies.ts';
import { act, type Decision, done, type Past, stop, waitAtMost, waitFor } from './decision.ts';
import { beginDrain, checkStandby, listDamage } from './drain.ts';
import { replaceLocations } from './holds.ts';
import { isAwaitedSlot, requireAdmission, selectObstacles } from './move-findings.ts';
import { describeActivity, findNodeOf, findTrouble, listFailureKeys, lookAhead } from './outlook.ts';
import { describeUnreadyTargets } from './readiness.ts';
import {
  beginRebalance,
  endRebalance,
  findNextStage,
  findRebalanceObstacle,
  previewRebalance,
  requireServingArrival,
  returnArrival,
} from './rebalance/steps.ts';
import { findScope, type Scope, selectServices, WHOLE_CLUSTER } from './scope.ts';
import { warnAboutArrivals } from './serving.ts';
import {
  applyStage,
  type Beginning,
  isHoldOf,
  type Procedure,
  type ProcedureRequest,
  type RebalanceRequest,
  type Stage,
} from './stage.ts';
import { beginSwitchover, type Ending, endSwitchover } from './switchover.ts';
import { listArrivals, MOVE_WATCH_MS, requireWatch } from './watch.ts';

type Begun = { readonly procedure: Procedure } | { readonly refusals: readonly string[] };

function begin(input: ScheduleInput, present: Schedule, request: ProcedureRequest): Beginning {
  if (request.kind === 'rebalance') return beginRebalance(present.status, request);
  return request.kind === 'drain'
    ? beginDrain(input, present, request)
    : beginSwitchover(input, present, request);
}

export function beginProcedure(input: ScheduleInput, present: Schedule, request: ProcedureRequest): Begun {
  const knownFailures = listFailureKeys(present.status);
  const trouble = findTrouble(present.status, knownFailures);
  if (trouble !== undefined) return { refusals: [trouble] };
  const beginning = begin(input, present, request);
  if ('refusals' in beginning) return beginning;
  return { procedure: { ...beginning, position: 0, services: listServices(present.status), knownFailures } };
}

export interface MoveGoal {
  readonly request: ProcedureRequest;
  readonly timeoutMs: number;
  readonly watchMs?: number | undefined;
}

export interface MoveAction extends Write {
  /** The state after this write. */
  readonly procedure?: Procedure;
  /** Printed when the cluster has accepted the write. */
  readonly text?: string;
}

/** Plain data, so that another thread can decide. */
export interface MoveQuestion extends MoveGoal {
  readonly past: Past<MoveAction>;
}

function findMoveScope(
  status: ClusterStatus,
  request: ProcedureRequest,
  procedure: Procedure | undefined,
): Scope {
  const arrivals = (procedure?.stages ?? []).flatMap(stage => stage.arrivals.map(({ id }) => id));
  if (request.kind === 'switchover') return findScope(status, [request.resource, ...arrivals]);
  // A roll changes the host of each service, and each service counts for the balance.
  if (request.kind === 'rebalance' || request.finishedNodes !== undefined) return WHOLE_CLUSTER;

  const evicted = [...(procedure?.services ?? []), ...listServices(status)].filter(({ copies }) =>
    copies.some(({ node }) => node === request.node),
  );
  const isInScope = findScope(status, [...evicted.map(({ id }) => id), ...arrivals]);
  // A fence device is no service, and the node must be empty of it, too.
  const onNode = status.nodeByName.get(request.node)?.activeResources.map(({ id }) => id) ?? [];
  return resource => onNode.includes(resource) || isInScope(resource);
}

export function decideMove(input: ScheduleInput, question: MoveQuestion): Decision<MoveAction> {
  const { request, past } = question;
  const procedure = past.attempts.findLast(({ action }) => action.procedure)?.action.procedure;
  if (procedure !== undefined && past.trouble !== undefined) return giveMoveBack(input, procedure, question);
  const present = schedule(input);
  const scope = findMoveScope(present.status, request, procedure);
  const trouble = findTrouble(
    present.status,
    procedure?.knownFailures ?? listFailureKeys(present.status),
    scope,
  );
  if (trouble !== undefined) return stop(trouble);
  const activity = describeActivity(present, scope);
  if (activity !== undefined) return waitFor(activity);
  const begun = procedure ? { procedure } : beginProcedure(input, present, request);
  return 'refusals' in begun
    ? stop(...begun.refusals)
    : decideWhenIdle(input, present, begun.procedure, question);
}

function decideWhenIdle(
  input: ScheduleInput,
  present: Schedule,
  procedure: Procedure,
  question: MoveQuestion,
): Decision<MoveAction> {
  const { past, watchMs = MOVE_WATCH_MS } = question;
  const { status } = present;
  const { request, stages, position } = procedure;
  const scope = findMoveScope(status, request, procedure);
  const services = selectServices(procedure.services, scope);
  const misses = listMisses(status, { ...procedure, services });
  if (misses.length > 0) return stop(...misses);
  if (request.kind === 'rebalance')
    return decideRebalance(input, present, { ...procedure, request }, question);

  const stage = stages[position];
  if (stage !== undefined) {
    const problems =
      request.kind === 'drain' && position > 0 ? checkStandby(input, status, request, stage) : [];
    if (problems.length > 0) return stop(...problems);

    const takenNode = status.nodeByName.get(stage.standbyNode ?? '')?.standby ? undefined : stage.standbyNode;
    return writeStage(input, { ...procedure, takenNode }, stage, past);
  }
  // A roll watches its finished nodes itself, and for longer.
  const finishedNodes = (request.kind === 'drain' && request.finishedNodes) || [];
  const arrivals = listArrivals(status, procedure.services).filter(
    ({ node, service }) => !finishedNodes.includes(node) && listPrimitiveIds(status, service).some(scope),
  );
  return (
    requireWatch({ input, present, past }, arrivals, watchMs) ?? decideEnd(input, status, procedure, past)
  );
}

function writeStage(
  input: ScheduleInput,
  procedure: Procedure,
  stage: Stage,
  past: Past<MoveAction>,
): Decision<MoveAction> {
  const { request, prefix, position } = procedure;

  // The plan of the whole procedure can be minutes old, so each stage is judged again.
  const changed = applyStage(input.cib, prefix, stage);
  const { findings } = judgePlan(input, changed, { mayLose: request.mayLose });
  return (
    requireAdmission(findings, request, past) ??
    act({
      kind: 'write',
      request: createWrite(input.cib, changed),
      procedure: { ...procedure, position: position + 1 },
      text: stage.text,
    })
  );
}

/** Each moved service must pass its watch and its check before the next one moves. */
function decideRebalance(
  input: ScheduleInput,
  present: Schedule,
  procedure: Procedure & { readonly request: RebalanceRequest },
  { past, watchMs = MOVE_WATCH_MS }: MoveQuestion,
): Decision<MoveAction> {
  const { status } = present;
  const { request, stages, services } = procedure;
  const obstacle = findRebalanceObstacle(status);
  if (obstacle !== undefined) return stop(obstacle);

  const hold =
    requireWatch({ input, present, past }, listArrivals(status, services), watchMs) ??
    requireServingArrival(status, stages.at(-1));
  if (hold !== undefined) return hold;

  const stage = findNextStage(input, request);
  if (stage === undefined) return decideEnd(input, status, procedure, past);
  // An agent or a colleague has taken the move back, and would do so for ever.
  if (stages.some(({ text }) => text === stage.text)) return stop(`this step has not lasted: ${stage.text}`);
  return writeStage(
    input,
    { ...procedure, stages: [...stages, stage], services: listServices(status) },
    stage,
    past,
  );
}

function decideEnd(
  input: ScheduleInput,
  status: ClusterStatus,
  procedure: Procedure,
  past: Past<MoveAction>,
): Decision<MoveAction> {
  const { cib, lines, dependsOnScores } = endProcedure(input, status, procedure);
  const write = createWrite(input.cib, cib);
  const { request, services } = procedure;
  // A roll waits for the checks itself.
  const arrivals = request.kind === 'drain' && request.finishedNodes ? [] : listArrivals(status, services);
  if (write === undefined) return done(...lines, ...warnAboutArrivals(status, arrivals));
  const patienceMs = dependsOnScores && !procedure.isEnding ? getScoreDelay(status, procedure) : 0;
  return (
    waitAtMost(past, 'new promotion scores', patienceMs) ??
    act({ kind: 'write', request: write, procedure: { ...procedure, isEnding: true } })
  );
}

/** The aims of the last stage that the idle cluster has not reached. */
function listMisses(
  status: ClusterStatus,
  { stages, position, request, services }: Procedure,
): readonly string[] {
  const stage = stages[position - 1];
  if (stage?.standbyNode !== undefined && request.kind === 'drain')
    return status.nodeByName.get(request.node)?.standby
      ? listDamage(request, { before: services, status })
      : [`another command has ended the standby of ${request.node}`];
  const present = listServices(status);
  const hasArrived = ({ id, kind, node }: Stage['arrivals'][number]): boolean =>
    kind === 'several' ? listHostsOf(status, id).includes(node) : findNodeOf(present, id) === node;
  return [
    ...(stage?.arrivals ?? [])
      .filter(arrival => !hasArrived(arrival))
      .map(arrival => `${nameService(arrival)} has not arrived on ${arrival.node}`),
    ...listOutages(status, takeCensus(services)).map(({ id }) => `${id} has stopped during the move`),
  ];
}

/** The first line is the result. */
function endProcedure(
  input: ScheduleInput,
  status: ClusterStatus,
  { request, prefix, services }: Procedure,
): Ending {
  if (request.kind === 'rebalance') return endRebalance(input, request);
  if (request.kind === 'switchover') return endSwitchover(input, status, request.resource);
  const cib = replaceLocations(input.cib, id => request.finishedNodes === undefined && isHoldOf(prefix, id));
  const stopped = listOutages(status, takeCensus(services)).map(
    ({ text }) => `${text} until ${request.node} is back`,
  );
  return {
    cib,
    lines: [
      `${request.node} is in standby, and runs nothing`,
      ...stopped,
      ...describeLastReplicas(services, request.node),
    ],
  };
}

const MAX_SCORE_DELAY_MS = 60_000;
const SCORE_MARGIN_MS = 2000;

/** An agent updates its score in its monitor. */
function getScoreDelay(status: ClusterStatus, { request, services, stages }: Procedure): number {
  if (request.kind !== 'switchover' || stages.length === 0) return 0;
  const intervals = services
    .filter(({ id }) => id === request.resource)
    .flatMap(({ copies }) => copies)
    .flatMap(
      ({ resource }) => status.resourceById.get(`${resource}:0`) ?? status.resourceById.get(resource) ?? [],
    )
    .flatMap(({ operations }) => operations.map(({ interval }) => interval));
  return Math.min(Math.max(0, ...intervals) + SCORE_MARGIN_MS, MAX_SCORE_DELAY_MS);
}

/** A standby stays unless a service needs the node: its end would move services once more. */
function giveMoveBack(
  input: ScheduleInput,
  { request, prefix, stages, services, takenNode, knownFailures }: Procedure,
  { past, timeoutMs }: MoveQuestion,
): Decision<Write> {
  const aftermath = {
    census: takeCensus(services),
    knownFailures,
    timeoutMs,
    mayEndStandby: takenNode !== undefined,
  };
  return (
    returnArrival(input, { stage: stages.at(-1), past, timeoutMs }) ??
    writeChange(
      input,
      replaceLocations(input.cib, id => isHoldOf(prefix, id)),
    ) ??
    decideAftermath(input, { ...aftermath, ...(request.kind === 'drain' && request) }, past)
  );
}

export interface ProcedurePlan {
  /** With any of them, the procedure would not begin. */
  readonly refusals: readonly string[];
  readonly steps: readonly string[];
  /** The expected result. */
  readonly notes: readonly string[];
  /** About nodes that are not ready for a service that would move there. */
  readonly warnings: readonly string[];
  /** Those of all stages. */
  readonly findings: readonly Finding[];
  readonly primaries: readonly PrimaryChange[];
  /** The actions of all stages. The differences are those that stay. */
  readonly plan: Plan;
}

/** Plans for the cluster as it will be when it has finished its present work. */
export function planProcedure(
  input: ScheduleInput,
  request: ProcedureRequest,
  {
    durations,
    observed,
  }: { readonly durations?: Durations | undefined; readonly observed?: ClusterStatus } = {},
): ProcedurePlan & { readonly result: ScheduleInput } {
  let current = { ...input, cib: lookAhead(input, input.cib).status.cib };
  const present = schedule(current);
  const begun = beginProcedure(current, present, request);
  const refuse = (refusals: readonly string[]) => {
    const plan = createEmptyPlan(input.cib, []);
    return { refusals, steps: [], notes: [], warnings: [], findings: [], primaries: [], plan, result: input };
  };
  if ('refusals' in begun) return refuse(begun.refusals);
  const { procedure } = begun;
  const start = current;
  const preview =
    procedure.request.kind === 'rebalance'
      ? previewRebalance(current, procedure.request)
      : { stages: procedure.stages, steps: procedure.stages.map(({ text }) => text) };
  const stages = preview.stages.map(stage => {
    const changed = applyStage(current.cib, procedure.prefix, stage);
    const judged = judgePlan(current, changed, { durations, mayLose: request.mayLose });
    current = { ...current, cib: lookAhead(current, changed).status.cib };
    return judged;
  });

  const findings = stages.flatMap(stage => stage.findings);
  const obstacles = selectObstacles(findings, request).filter(finding => !isAwaitedSlot(finding));
  if (obstacles.length > 0) return refuse(obstacles.map(({ message }) => message));

  const { status } = schedule(current);
  const warnings = describeUnreadyTargets(observed ?? present.status, {
    before: present.status,
    after: status,
  });
  const { cib, lines, dependsOnScores } = endProcedure(current, status, procedure);
  const plan = {
    ...stages.map(showFindings).reduce(appendPlan, createEmptyPlan(input.cib, [])),
    differences: createPlan(start, cib, { isQuick: true }).differences,
  };
  const notes = dependsOnScores
    ? [...lines, 'if the agents then change their scores in favour of the new primary, no constraint stays']
    : lines;
  return {
    refusals: [],
    steps: preview.steps,
    notes: [...notes, ...findings.filter(isAwaitedSlot).map(({ message }) => message)],
    warnings,
    findings,
    primaries: stages.flatMap(({ primaries = [] }) => primaries),
    plan,
    result: { ...current, cib },
  };
}

function appendPlan(first: Plan, second: Plan): Plan {
  const endMs = Math.max(0, ...first.actions.map(({ startMs, durationMs }) => startMs + durationMs));
  const delay = <Timed extends { readonly startMs: number }>(timed: Timed): Timed => ({
    ...timed,
    startMs: timed.startMs + endMs,
  });
  const actions = second.actions.map(action => ({
    ...delay(action),
    after: action.after.map(position => position + first.actions.length),
  }));
  return {
    ...first,
    risks: [...first.risks, ...second.risks.filter(({ kind }) => kind === 'interruption')],
    effects: [...first.effects, ...second.effects],
    actions: [...first.actions, ...actions],
    interruptions: [...first.interruptions, ...second.interruptions.map(delay)],
  };
}
