/** The terms and the steps that all kinds of deployment share. Each `require…` returns nothing if its condition holds. */

import { formatSeconds } from '../../../core/base/duration-text.ts';
import { assumeRestart } from '../../../core/cib/restart-request.ts';
import { describeNotServing, listCheckedCopies } from '../../../core/health/serving.ts';
import { listPlannedActions } from '../../../core/rehearsal/timeline.ts';
import type { Schedule, ScheduleInput } from '../../../core/scheduler/schedule.ts';
import type { FailedOperation } from '../../../core/status/cluster-status.ts';
import type { XmlElement } from '../../../core/xml/element.ts';
import { createWrite } from '../../change.ts';
import type { Write } from '../aftermath.ts';
import { act, type Decision, type Past, stop, waitAtMost, waitFor } from '../decision.ts';
import { describeActivity, describeFailedOperation, listNewFailures } from '../outlook.ts';
import type { Runner } from '../progress-set.ts';
import { findScope } from '../scope.ts';
import { isProven } from '../serving.ts';
import { listRuns, type Run } from '../watch.ts';
import { type Deployment, writeDeployment } from './progress.ts';
import { findDisturbance, isPartOf, isRestarting, type Subject } from './subject.ts';

export interface DeployGoal {
  readonly service: string;
  readonly command: string;
  /** The copy that has the clients may be restarted, if no other host can take them. */
  readonly isInPlace: boolean;
  /** The services that need this one may restart with it. */
  readonly mayInterrupt: boolean;
  /** Only the bans of an earlier deployment keep the service down. It need not wait for an offline host, which stays banned. */
  readonly isRevival: boolean;
  /** The longest wait for the first good answer of a copy. */
  readonly withinMs: number;
  readonly watchMs: number;
  readonly timeoutMs: number;
  /** The progress in the CIB at the start of this process; absent for a new deployment. */
  readonly saved: Deployment | undefined;
  /** The progress that this process writes first. */
  readonly first: Deployment & { readonly runner: Runner };
}

export type DeployAction =
  | Write
  | { readonly kind: 'finish'; readonly request: Write['request'] }
  | { readonly kind: 'command'; readonly node: string }
  /** `keys` identify the failures that it deletes. */
  | {
      readonly kind: 'cleanup';
      readonly node: string;
      readonly resources: readonly string[];
      readonly keys: readonly string[];
    }
  /** Lets other nodes connect to the addresses that have moved. */
  | { readonly kind: 'connect' };

export type Next = Decision<DeployAction>;

export interface Turn {
  readonly input: ScheduleInput;
  readonly present: Schedule;
  readonly goal: DeployGoal;
  readonly past: Past<DeployAction>;
  readonly progress: Deployment;
  readonly subject: Subject;
  /** The host of the step; empty before the first one. */
  readonly node: string;
}

/** `undefined` deletes an optional field. */
export type Changes = { readonly [Key in keyof Deployment]?: Deployment[Key] | undefined };

/** Writes the progress, together with the constraints in `cib`. */
export function save(
  { input, goal, progress }: Pick<Turn, 'input' | 'goal' | 'progress'>,
  changes: Changes,
  { cib = input.cib, text }: { readonly cib?: XmlElement; readonly text?: string | undefined } = {},
): Next {
  const changed = writeDeployment(cib, goal.service, { ...progress, ...changes } as Deployment);
  return act({ kind: 'write', request: createWrite(input.cib, changed) }, text);
}

export const addNode = (nodes: readonly string[], node: string): readonly string[] => [
  ...new Set([...nodes, node]),
];

/** The host counts as touched before its command, because a kill leaves the result unknown. */
export function beginHost(turn: Turn, node: string, cib: XmlElement): Next {
  const { nodes, finished, touched } = turn.progress;
  const text = `${node} (${finished.length + 1} of ${nodes.length})`;
  return save(turn, { step: 'command', node, touched: addNode(touched, node) }, { cib, text });
}

export function requireIdle({ present, subject }: Turn): Next | undefined {
  const activity = describeActivity(present, findScope(present.status, [subject.id]));
  return activity === undefined ? undefined : waitFor(activity);
}

export function requireOthersAlone({ input, subject }: Turn, cib: XmlElement): Next | undefined {
  const disturbance = findDisturbance(input, subject, cib);
  return disturbance === undefined ? undefined : stop(disturbance);
}

export const listRunsOn = ({ present, subject }: Turn, nodes: readonly string[]): readonly Run[] =>
  listRuns(present.status).filter(({ service, node }) => service === subject.id && nodes.includes(node));

/** The DC ends the request when the copy has stopped, so a kill cannot leave the copy down. */
export function restartCopy(turn: Turn, changes: Changes, cib: XmlElement): Next {
  const { subject, node } = turn;
  const restarting = assumeRestart(cib, { resource: subject.id, node });
  const oldRuns = listRunsOn(turn, [node]).map(({ key }) => key);
  return (
    requireOthersAlone(turn, restarting) ??
    save(
      turn,
      { ...changes, step: 'start', oldRuns },
      { cib: restarting, text: `  restart ${subject.id} on ${node}` },
    )
  );
}

export const listFailuresOn = (
  { present, subject }: Turn,
  nodes: readonly string[],
): readonly FailedOperation[] =>
  listNewFailures(present.status, []).filter(
    ({ resource, node }) => nodes.includes(node.name) && isPartOf(present.status, subject, resource),
  );

const listChecksOn = ({ present, subject }: Turn, nodes: readonly string[]) =>
  listCheckedCopies(present.status).filter(
    ({ service, node }) => service === subject.id && nodes.includes(node.name),
  );

/** The cleanup after each command has deleted the failures of earlier releases. Those on other hosts may be the reason for the deployment. */
export function findReleaseFault(turn: Turn): string | undefined {
  const { progress, node } = turn;
  const isStarting = progress.step === 'start';
  const [failure] = listFailuresOn(turn, isStarting ? addNode(progress.finished, node) : progress.finished);
  if (failure !== undefined) return describeFailedOperation(failure);

  // `--within` can allow a starting copy more time than its check does.
  const started = progress.finished.filter(name => !isStarting || name !== node);
  const broken = listChecksOn(turn, started).find(({ note }) => note?.state === 'not-serving');
  return broken && describeNotServing(broken);
}

/** The copy on the host of the step has started with the new release, and its first monitor has passed. */
export function requireStart(turn: Turn): Next | undefined {
  const { present, subject, progress, node } = turn;
  if (isRestarting(present.status, subject.id)) return waitFor(`the stop of ${subject.id} on ${node}`);

  // The other copies can keep the cluster busy for ever, if their release crashes.
  const isStarting =
    listPlannedActions(present).some(
      action => action.node === node && isPartOf(present.status, subject, action.resource),
    ) || subject.primitives.some(({ pendingNode }) => pendingNode?.name === node);
  if (isStarting) return waitFor(`the start of ${subject.id} on ${node}`);

  const runs = listRunsOn(turn, [node]);
  if (runs.length === 0) return requireIdle(turn) ?? stop(`${subject.id} has not started on ${node}`);
  // The DC also ends a request that it cannot carry out.
  const isOld = runs.some(({ key }) => progress.oldRuns?.includes(key));
  return isOld ? stop(`${subject.id} was not restarted on ${node}`) : undefined;
}

/** The copies on these hosts have given a good answer since their last request for a monitor. One without a check is judged by its monitor alone. */
export function requireAnswer(turn: Turn, nodes: readonly string[]): Next | undefined {
  const { goal, past } = turn;
  const silent = listChecksOn(turn, nodes).find(
    copy => copy.calls.length > 0 && !(copy.note?.state === 'serves' && isProven(copy)),
  );
  if (silent === undefined) return undefined;

  const { id, node, note } = silent;
  const reason = note?.reason === undefined ? '' : `: ${note.reason}`;
  return (
    waitAtMost(past, `${id} on ${node.name} to serve`, goal.withinMs) ??
    stop(`${id} has not passed its check on ${node.name} within ${formatSeconds(goal.withinMs)}${reason}`)
  );
}
