/**
 * The decisions of a switchover and of a drain. The only traces of a procedure in the cluster are its constraints, which a
 * repetition replaces. So a procedure that was killed needs no record of its progress.
 */
import type { ClientRequest } from '../../core/messages/client.ts';
import type { Durations } from '../../core/rehearsal/timeline.ts';
import { type Schedule, type ScheduleInput, schedule } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { createWrite } from '../change.ts';
import { createFailedPlan, createPlan, type Plan } from '../plan.ts';
import { listServices, nameService } from './copies.ts';
import { beginDrain, listDamage } from './drain.ts';
import { replaceLocations } from './holds.ts';
import { describeActivity, findNodeOf, findTrouble, listFailureKeys, lookAhead } from './outlook.ts';
import { applyStage, isHoldOf, type Procedure, type ProcedureRequest } from './stage.ts';
import { beginSwitchover, type Ending, endSwitchover } from './switchover.ts';

export type Begun =
  | { readonly procedure: Procedure }
  /** `activity`: the cluster is busy, so the answer may be different soon. */
  | { readonly refusals: readonly string[]; readonly activity?: string };

export function beginProcedure(input: ScheduleInput, request: ProcedureRequest): Begun {
  const present = schedule(input);
  const activity = describeActivity(present);
  const begun = judgeRequest(input, present, request);
  if (activity === undefined || findTrouble(present.status, listFailureKeys(present.status))) return begun;
  return { refusals: [`the cluster is busy: ${activity}`], activity };
}

function judgeRequest(input: ScheduleInput, present: Schedule, request: ProcedureRequest): Begun {
  const knownFailures = listFailureKeys(present.status);
  const trouble = findTrouble(present.status, knownFailures);
  if (trouble !== undefined) return { refusals: [trouble] };
  const beginning =
    request.kind === 'drain' ? beginDrain(input, present, request) : beginSwitchover(input, present, request);
  if ('refusals' in beginning) return beginning;
  return { procedure: { ...beginning, position: 0, services: listServices(present.status), knownFailures } };
}

export type ProcedureStep =
  | { readonly kind: 'wait'; readonly activity: string }
  /** After the write, the procedure continues as `next`. */
  | {
      readonly kind: 'stage';
      readonly text: string;
      readonly write: ClientRequest | undefined;
      readonly next: Procedure;
    }
  /** `patienceMs`: a better end is possible within this time. */
  | {
      readonly kind: 'end';
      readonly lines: readonly string[];
      readonly write: ClientRequest | undefined;
      readonly patienceMs: number;
    }
  | { readonly kind: 'trouble'; readonly lines: readonly string[] };

export function findNextStep(input: ScheduleInput, procedure: Procedure): ProcedureStep {
  const present = schedule(input);
  const { status } = present;
  const trouble = findTrouble(status, procedure.knownFailures);
  if (trouble !== undefined) return { kind: 'trouble', lines: [trouble] };
  const activity = describeActivity(present);
  if (activity !== undefined) return { kind: 'wait', activity };
  const misses = listMisses(status, procedure);
  if (misses.length > 0) return { kind: 'trouble', lines: misses };
  const { stages, position, prefix } = procedure;
  const stage = stages[position];
  if (stage !== undefined) {
    const write = createWrite(input.cib, applyStage(input.cib, prefix, stage));
    return { kind: 'stage', text: stage.text, write, next: { ...procedure, position: position + 1 } };
  }
  const { cib, lines, dependsOnScores } = endProcedure(input, status, procedure);
  const patienceMs = dependsOnScores ? getScoreDelay(status, procedure) : 0;
  return { kind: 'end', lines, write: createWrite(input.cib, cib), patienceMs };
}

/** The aims of the last stage that the idle cluster has not reached. */
function listMisses(
  status: ClusterStatus,
  { stages, position, request, services }: Procedure,
): readonly string[] {
  const stage = stages[position - 1];
  if (stage?.standbyNode !== undefined && request.kind === 'drain')
    return listDamage(request, { before: services, status });
  const present = listServices(status);
  return (stage?.arrivals ?? [])
    .filter(({ id, node }) => findNodeOf(present, id) !== node)
    .map(arrival => `${nameService(arrival)} has not arrived on ${arrival.node}`);
}

function endProcedure(input: ScheduleInput, status: ClusterStatus, { request, prefix }: Procedure): Ending {
  if (request.kind === 'switchover') return endSwitchover(input, status, request.resource);
  const cib = replaceLocations(input.cib, id => request.finishedNodes === undefined && isHoldOf(prefix, id));
  return { cib, lines: [`${request.node} is in standby, and runs nothing`] };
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

/** The write that deletes the constraints of a procedure that has not ended. A standby stays: its end would move services. */
export const abandonProcedure = ({ cib }: ScheduleInput, { prefix }: Procedure): ClientRequest | undefined =>
  createWrite(
    cib,
    replaceLocations(cib, id => isHoldOf(prefix, id)),
  );

export interface ProcedurePlan {
  /** With any of them, the procedure would not begin. */
  readonly refusals: readonly string[];
  readonly steps: readonly string[];
  /** The expected result. */
  readonly notes: readonly string[];
  /** The actions of all stages. The differences are those that stay. */
  readonly plan: Plan;
}

/** Plans for the cluster as it will be when it has finished its present work. */
export function planProcedure(
  input: ScheduleInput,
  request: ProcedureRequest,
  { durations }: { readonly durations?: Durations | undefined } = {},
): ProcedurePlan & { readonly result: ScheduleInput } {
  let current = { ...input, cib: lookAhead(input, input.cib).status.cib };
  const begun = judgeRequest(current, schedule(current), request);
  if ('refusals' in begun) {
    const plan = createFailedPlan(input.cib, []);
    return { refusals: begun.refusals, steps: [], notes: [], plan, result: input };
  }
  const { procedure } = begun;
  const start = current;
  const plans = procedure.stages.map(stage => {
    const changed = applyStage(current.cib, procedure.prefix, stage);
    const plan = createPlan(current, changed, { durations });
    current = { ...current, cib: lookAhead(current, changed).status.cib };
    return plan;
  });
  const { cib, lines, dependsOnScores } = endProcedure(current, schedule(current).status, procedure);
  const plan = {
    ...plans.reduce(appendPlan, createFailedPlan(input.cib, [])),
    differences: createPlan(start, cib, { isQuick: true }).differences,
  };
  const notes = dependsOnScores
    ? [...lines, 'if the agents then change their scores in favour of the new primary, no constraint stays']
    : lines;
  const steps = procedure.stages.map(({ text }) => text);
  return { refusals: [], steps, notes, plan, result: { ...current, cib } };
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
