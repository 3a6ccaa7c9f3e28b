/** A deployment has stopped, or is given up. The rules for going back are those of a roll: see `../roll/bad-release.ts`. */

import { isExpectedFailure } from '../../../core/base/failure.ts';
import { formatDeployCommand, formatRepetitionAdvice } from '../../../core/cib/procedure-records.ts';
import { type ScheduleInput, schedule } from '../../../core/scheduler/schedule.ts';
import { readClusterStatus } from '../../../core/status/read-cluster-status.ts';
import { idOf, type XmlElement } from '../../../core/xml/element.ts';
import { formatNames } from '../../base/names.ts';
import { decideAftermath, getPatience, writeChange } from '../aftermath.ts';
import type { Census } from '../census.ts';
import { done, type Past } from '../decision.ts';
import { avoidHosts, listHolds, place, readPlacement, replaceHolds } from './constraints.ts';
import { holdCopies } from './copies.ts';
import { endOverlap } from './overlap.ts';
import { hasOverlap, restoreCloneMax } from './overlap-set.ts';
import { beginAgain, readDeployment, writeDeployment } from './progress.ts';
import { admitRelease, foreseeNode, liftBans, steerService } from './single.ts';
import { isRunner } from './steps.ts';
import { readSubject } from './subject.ts';
import { type DeployAction, type DeployGoal, findReleaseFault, type Next, save, type Turn } from './turn.ts';

export const formatDeployAdvice = (service: string): string =>
  formatRepetitionAdvice(formatDeployCommand(service));

/** `census` has only the service and its addresses. */
export function giveDeploymentBack(
  input: ScheduleInput,
  goal: DeployGoal & { readonly census: Census },
  past: Past<DeployAction>,
): Next {
  const progress = readDeployment(input.cib, goal.service);
  if (progress === undefined || (progress.runner !== undefined && !isRunner(goal, progress))) return done();

  const present = schedule(input);
  const subject = readSubject(present.status, goal.service);
  if (isExpectedFailure(subject))
    return done(`the deployment has stopped. ${formatDeployAdvice(goal.service)}`);

  const turn = { input, present, goal, past, progress, subject, node: progress.node ?? '' };
  if (progress.runner !== undefined) return recordStop(turn);
  return (
    liftBans(turn) ??
    withdrawCopy(turn) ??
    reviveService(turn) ??
    decideAftermath(
      input,
      { census: goal.census, timeoutMs: goal.timeoutMs, advice: describeStop(turn) },
      past,
    )
  );
}

const findCommandResult = ({ past, node }: Turn) =>
  past.attempts.findLast(({ action }) => action.kind === 'command' && action.node === node)?.result;

function recordStop(turn: Turn): Next {
  const { input, subject, progress, past, node } = turn;
  const ending = { runner: undefined, trouble: past.trouble?.join('; ') };

  // A release that has not given its first good answer may never do so.
  if (progress.step === 'start' || findReleaseFault(turn) !== undefined)
    return save({ ...turn, progress: beginAgain(progress) }, ending, withdrawRelease(turn));

  // A repetition must not run a finished command again.
  const hasRunCommand = progress.step === 'command' && findCommandResult(turn)?.kind === 'ok';
  const step = hasRunCommand ? 'installed' : progress.step;
  if (subject.kind === 'single') return save(turn, { ...ending, step }, { cib: preferOldRelease(turn) });

  // `withdrawCopy` stops a further copy, so a continuation must start it again.
  if (subject.kind === 'copies') return save(turn, { ...ending, step: step === 'watch' ? 'choose' : step });

  // The addresses keep avoiding a host with an untried release.
  const isUntried = step === 'command' || step === 'installed';
  const cib = avoidHosts(input, subject, isUntried ? [node] : []);
  return save(turn, { ...ending, step: step === 'move' ? 'choose' : step }, { cib });
}

/** A failover has brought a service without data to a release that has passed no watch. It returns when a host with the old one is back. */
function preferOldRelease({ input, subject, progress }: Turn): XmlElement {
  if (subject.hasData || progress.isProven || progress.step === 'watch') return input.cib;

  const unchanged = progress.nodes.find(node => !progress.touched.includes(node));
  if (unchanged === undefined || !progress.touched.includes(foreseeNode(input, subject) ?? ''))
    return input.cib;
  return place(input.cib, subject.id, { ...readPlacement(input.cib, subject.id), preferred: unchanged });
}

/** Takes the clients back to the old release, unless the new one may have migrated their data. */
function withdrawRelease(turn: Turn): {
  readonly cib?: XmlElement;
  readonly text?: string | undefined;
} {
  const { input, subject, progress } = turn;
  if (subject.kind === 'stateless') return { cib: avoidHosts(input, subject, progress.touched) };
  if (subject.hasData || subject.kind === 'copies') return {};

  // A repetition has touched the last good host, too, if its command has failed there.
  const findNodeWithout = (banned: readonly string[]) =>
    foreseeNode(input, subject, place(input.cib, subject.id, { banned }));
  const node = findNodeWithout(progress.touched) ?? findNodeWithout(progress.finished);
  if (node === undefined) return {};
  return {
    cib: steerService(turn, progress.touched, node),
    text: node === foreseeNode(input, subject) ? undefined : `give ${subject.id} back to ${node}`,
  };
}

/** Ends an overlap. The copies then avoid the changed hosts. */
function withdrawCopy(turn: Turn): Next | undefined {
  const { input, present, subject, goal, past } = turn;
  if (subject.kind !== 'copies') return undefined;
  if (!hasOverlap(input.cib, subject.id)) return writeChange(input, holdCopies(turn));
  return endOverlap(
    { input, status: present.status, past, patienceMs: getPatience(goal.timeoutMs) },
    subject.id,
  );
}

/** The host of the service has failed, and the bans keep it from all others. */
function reviveService(turn: Turn): Next | undefined {
  const { input, subject } = turn;
  if (!subject.hasData || foreseeNode(input, subject) !== undefined) return undefined;

  // A service with data goes only forward, to the finished hosts.
  const cib = admitRelease(turn);
  const target = foreseeNode(input, subject, cib);
  return target === undefined
    ? undefined
    : writeChange(input, cib, `start ${subject.id} on ${target}: no other host can run it`);
}

function describeStop(turn: Turn): readonly string[] {
  const { input, subject, progress, node } = turn;
  const result = findCommandResult(turn);
  const lines: string[] = [];

  if (result?.kind === 'unknown') lines.push(`the command may still run on ${node}`);
  if (progress.touched.length > 0) lines.push(`the deployment has changed ${formatNames(progress.touched)}`);
  if (subject.hasData) lines.push(...describeDataBans(input.cib, subject.id));
  else if (listHolds(input.cib, subject.id).length > 0)
    lines.push(`its constraints place ${subject.id} until the deployment ends or is given up`);
  return [...lines, `the deployment has stopped. ${formatDeployAdvice(subject.id)}`];
}

function describeDataBans(cib: XmlElement, service: string): readonly string[] {
  const { banned } = readPlacement(cib, service);
  if (banned.length === 0) return [];

  const ids = listHolds(cib, service).map(idOf).join(' ');
  return [
    `${service} stays banned from ${formatNames(banned)}, because the hosts have different releases, and an old one must not open data that a new one has migrated. If all releases can read them, "crm configure delete ${ids}" deletes these constraints`,
  ];
}

/** The CIB after `--abort`. The hosts still differ, so a service with data keeps its bans until a later deployment. */
export function abortDeployment(
  input: ScheduleInput,
  service: string,
): { readonly cib: XmlElement; readonly warnings: readonly string[] } {
  const subject = readSubject(readClusterStatus(input), service);
  const hasData = !isExpectedFailure(subject) && subject.hasData;
  const ended = writeDeployment(restoreCloneMax(input.cib, service), service, undefined);
  const cib = hasData
    ? place(ended, service, { banned: readPlacement(ended, service).banned })
    : replaceHolds(ended, service, []);
  return { cib, warnings: describeDataBans(cib, service) };
}
