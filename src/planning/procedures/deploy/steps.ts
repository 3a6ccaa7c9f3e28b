/**
 * The next step of a deployment. As in a roll, the progress is written before each step, each step can be repeated, and only the process
 * that the progress names as the runner acts. See docs/internals/procedures.md.
 */

import { isExpectedFailure } from '../../../core/base/failure.ts';
import { stripInstanceNumber } from '../../../core/model/names.ts';
import { type ScheduleInput, schedule } from '../../../core/scheduler/schedule.ts';
import type { ClusterStatus } from '../../../core/status/cluster-status.ts';
import { formatNames } from '../../base/names.ts';
import { createWrite } from '../../change.ts';
import { writeChange } from '../aftermath.ts';
import { shouldRun } from '../census.ts';
import { act, done, type Past, stop, waitAtMost, waitFor } from '../decision.ts';
import { findMaintenance, findTrouble, identifyFailure, listFailureKeys } from '../outlook.ts';
import { formatRunner } from '../progress-set.ts';
import { readProgress } from '../roll/progress.ts';
import { requireWatch } from '../watch.ts';
import { replaceHolds } from './constraints.ts';
import {
  acceptCopy,
  chooseCopyHost,
  findCopiesObstacle,
  finishCopyHost,
  requireOtherCopy,
} from './copies.ts';
import { type Deployment, readDeployment, writeDeployment } from './progress.ts';
import {
  chooseSingleHost,
  findSingleObstacle,
  finishSingleHost,
  liftBans,
  requireEmptyHost,
} from './single.ts';
import {
  awaitAddressMove,
  chooseStatelessHost,
  findStatelessObstacle,
  finishStatelessHost,
  requireNoClients,
  restartStatelessCopy,
} from './stateless.ts';
import { isAbsent, isRestarting, readSubject, type Subject } from './subject.ts';
import {
  type DeployAction,
  type DeployGoal,
  findReleaseFault,
  listFailuresOn,
  listRunsOn,
  type Next,
  requireAnswer,
  requireIdle,
  requireStart,
  save,
  type Turn,
} from './turn.ts';

/** The decisions in which the kinds of service differ. */
interface Method {
  /** Why a new deployment would stop half-way. */
  readonly findObstacle: (input: ScheduleInput, subject: Subject, isInPlace: boolean) => string | undefined;
  readonly choose: (turn: Turn) => Next | undefined;
  readonly beforeCommand: (turn: Turn) => Next | undefined;
  readonly afterCommand: (turn: Turn) => Next;
  readonly afterAnswer: (turn: Turn) => Next;
}

const METHODS: Readonly<Record<Subject['kind'], Method>> = {
  stateless: {
    findObstacle: findStatelessObstacle,
    choose: chooseStatelessHost,
    beforeCommand: requireNoClients,
    afterCommand: restartStatelessCopy,
    afterAnswer: finishStatelessHost,
  },
  copies: {
    findObstacle: findCopiesObstacle,
    choose: chooseCopyHost,
    beforeCommand: requireOtherCopy,
    afterCommand: finishCopyHost,
    afterAnswer: acceptCopy,
  },
  single: {
    findObstacle: findSingleObstacle,
    choose: chooseSingleHost,
    beforeCommand: requireEmptyHost,
    afterCommand: finishSingleHost,
    afterAnswer: turn => save(turn, { step: 'watch', oldRuns: undefined }),
  },
};

const STEPS: Readonly<Record<Deployment['step'], (turn: Turn, method: Method) => Next>> = {
  choose: (turn, { choose }) => choose(turn) ?? decideEnd(turn),
  move: awaitAddressMove,
  command: (turn, { beforeCommand }) =>
    beforeCommand(turn) ?? act({ kind: 'command', node: turn.node }, `  run: ${turn.goal.command}`),
  installed: (turn, { afterCommand }) => requireCleanup(turn) ?? afterCommand(turn),
  start: (turn, { afterAnswer }) =>
    requireStart(turn) ?? requireAnswer(turn, [turn.node]) ?? afterAnswer(turn),
  watch: decideWatch,
};

const TAKEN_OVER = 'another process has taken the deployment over, or has given it up';
const CLEANUP_WAIT_MS = 30_000;

export const isRunner = ({ first }: DeployGoal, { runner }: Deployment): boolean =>
  formatRunner(runner) === formatRunner(first.runner);

export function decideDeployment(input: ScheduleInput, goal: DeployGoal, past: Past<DeployAction>): Next {
  const last = past.attempts.at(-1)?.action;
  if (last?.kind === 'finish') return done(`${goal.service} is deployed on ${formatNames(goal.first.nodes)}`);

  const saved = readDeployment(input.cib, goal.service);
  const isOwn =
    last === undefined
      ? JSON.stringify(saved) === JSON.stringify(goal.saved)
      : saved && isRunner(goal, saved);
  if (!isOwn) return stop(TAKEN_OVER);
  const progress = last === undefined || saved === undefined ? goal.first : saved;
  // Before any reason to stop, so that a repetition does not run a finished command again.
  if (last?.kind === 'command') return save({ input, goal, progress }, { step: 'installed' });

  const present = schedule(input);
  const subject = readSubject(present.status, goal.service, goal);
  if (isExpectedFailure(subject)) return stop(subject.message);
  // The status of a new DC is incomplete.
  if (present.status.dc === undefined) return waitFor('the election of a DC');
  const obstacles = listObstacles(present.status, subject, listNeededHosts(present.status, goal, progress));
  if (obstacles.length > 0) return stop(...obstacles);
  if (last === undefined) return save({ input, goal, progress }, { trouble: undefined });

  const turn = { input, present, goal, past, progress, subject, node: progress.node ?? '' };
  const fault = findReleaseFault(turn);
  if (fault !== undefined) return stop(fault);
  return liftBans(turn) ?? STEPS[progress.step](turn, METHODS[subject.kind]);
}

/** The hosts that must be online for the next step. */
export function listNeededHosts(
  status: ClusterStatus,
  { isRevival }: Pick<DeployGoal, 'isRevival'>,
  { nodes, node, isProven }: Deployment,
): readonly string[] {
  const present = nodes.filter(name => !isAbsent(status, name) || name === node);
  return isRevival && !isProven && present.length > 0 ? present : nodes;
}

/** The failures of other services are none: the deployment does not touch them. */
function listObstacles(
  status: ClusterStatus,
  { id, primitives }: Subject,
  nodes: readonly string[],
): readonly string[] {
  const trouble = findTrouble(status, listFailureKeys(status));
  if (trouble !== undefined) return [trouble];
  if (readProgress(status.cib) !== undefined) return ['a roll is unfinished; finish it, or give it up'];
  if (!shouldRun(status, id) && !isRestarting(status, id))
    return [`${id} is stopped, so no release can prove itself; "crm cluster run" only installs one`];

  const maintenance = nodes.flatMap(node => findMaintenance(status, node) ?? []);
  if (maintenance.length > 0) return [...new Set(maintenance)];
  if (primitives.some(({ flags }) => !flags.managed)) return [`the cluster does not manage ${id} now`];

  // It would return with the old release.
  return nodes.filter(node => isAbsent(status, node)).map(node => `${node} is offline`);
}

/** Why no new deployment should begin. */
export function listRefusals(
  input: ScheduleInput,
  subject: Subject,
  { nodes, isInPlace }: { readonly nodes: readonly string[]; readonly isInPlace: boolean },
): readonly string[] {
  const obstacles = listObstacles(schedule(input).status, subject, nodes);
  if (obstacles.length > 0) return obstacles;
  if (nodes.length === 0) return [`${subject.id} can run on no host`];

  const obstacle = METHODS[subject.kind].findObstacle(input, subject, isInPlace);
  return obstacle === undefined ? [] : [obstacle];
}

/** The failures of an earlier release would keep the new one from the host, and would count as its own. */
function requireCleanup(turn: Turn): Next | undefined {
  const { past, node } = turn;
  const failures = listFailuresOn(turn, [node]);
  if (failures.length === 0) return undefined;

  const last = past.attempts.at(-1)?.action;
  if (last?.kind !== 'cleanup') {
    const resources = [...new Set(failures.map(({ resource }) => stripInstanceNumber(resource)))];
    const cleanup = { kind: 'cleanup', node, resources, keys: failures.map(identifyFailure) } as const;
    return act(cleanup, `  clean up the earlier failures of ${formatNames(resources)}`);
  }

  const isPending = failures.some(failure => last.keys.includes(identifyFailure(failure)));
  return isPending
    ? (waitAtMost(past, 'the cleanup', CLEANUP_WAIT_MS) ?? stop(`the cleanup on ${node} has had no effect`))
    : undefined;
}

/** The new release has clients now, and the last host still has the old one. */
function decideWatch(turn: Turn): Next {
  const { progress, goal, past } = turn;
  if (past.attempts.at(-1)?.action.kind === 'connect') return save(turn, { step: 'choose', isProven: true });

  // A colleague can have moved the service back, and an empty watch would prove nothing.
  const runs = listRunsOn(turn, progress.finished);
  const isGone = turn.subject.kind !== 'stateless' && runs.length === 0;
  return (
    requireIdle(turn) ??
    (isGone ? stop(`${goal.service} has left the hosts with the new release`) : undefined) ??
    requireAnswer(turn, progress.finished) ??
    requireWatch(turn, runs, goal.watchMs) ??
    act({ kind: 'connect' })
  );
}

/** Without the constraints, a preference can move the service once more. */
function decideEnd(turn: Turn): Next {
  const { input, goal, progress } = turn;
  return (
    writeChange(input, replaceHolds(input.cib, goal.service, [])) ??
    requireIdle(turn) ??
    requireAnswer(turn, progress.nodes) ??
    act({
      kind: 'finish',
      request: createWrite(input.cib, writeDeployment(input.cib, goal.service, undefined)),
    })
  );
}
