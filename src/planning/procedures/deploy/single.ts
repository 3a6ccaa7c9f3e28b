/**
 * The steps of a deployment whose service has one copy. Invariants:
 *
 * 1. The service is banned from a spare host while the command may run there.
 * 2. A service with data may run only on hosts with one and the same release: before the switchover on those with the old one, and
 *    afterwards on those with the new one. One write changes sides. Otherwise two failovers could give the old release the migrated data.
 */

import { type Failure, failWith, isExpectedFailure } from '../../../core/base/failure.ts';
import { type ScheduleInput, schedule } from '../../../core/scheduler/schedule.ts';
import type { XmlElement } from '../../../core/xml/element.ts';
import { findService } from '../copies.ts';
import { stop } from '../decision.ts';
import { findNodeOf, lookAhead } from '../outlook.ts';
import { beginSwitchover } from '../switchover.ts';
import { place, readPlacement } from './constraints.ts';
import { listUnfinished } from './progress.ts';
import { findDisturbance, isAbsent, isPartOf, type Subject } from './subject.ts';
import {
  addNode,
  beginHost,
  type Next,
  requireIdle,
  requireOthersAlone,
  restartCopy,
  save,
  type Turn,
} from './turn.ts';

/** The node on which the service will run when the cluster is idle. */
export const foreseeNode = (
  input: ScheduleInput,
  { id }: Subject,
  cib: XmlElement = input.cib,
): string | undefined => findNodeOf(lookAhead(input, cib).services, id);

/** Whether the service can run nowhere, and a deployment has banned it from a host. */
export const isHeldDown = (input: ScheduleInput, subject: Subject): boolean =>
  subject.kind === 'single' &&
  readPlacement(input.cib, subject.id).banned.length > 0 &&
  foreseeNode(input, subject) === undefined;

/** Chooses as a switchover does, among the hosts that are not `excluded`. */
function findTarget(input: ScheduleInput, { id }: Subject, excluded: readonly string[]): string | Failure {
  const open = { ...input, cib: place(input.cib, id, { banned: excluded }) };
  const beginning = beginSwitchover(open, schedule(open), { kind: 'switchover', resource: id });
  if (!('refusals' in beginning)) return beginning.request.node ?? '';

  return failWith(
    `no other host can take ${id}: ${beginning.refusals.join('; ')}. --in-place accepts a restart on its host`,
  );
}

/** Why the deployment would stop after the spare hosts. */
export function findSingleObstacle(
  input: ScheduleInput,
  subject: Subject,
  isInPlace: boolean,
): string | undefined {
  const { status } = schedule(input);
  // The deployment deletes the failures of earlier releases, so the present scores prove nothing then.
  const hasFailures = status.failures.some(({ resource }) => isPartOf(status, subject, resource));
  if (hasFailures || findService(status, subject.id)?.node === undefined) return undefined;

  const target = findTarget(input, subject, []);
  if (isExpectedFailure(target)) return isInPlace ? undefined : target.message;
  return findDisturbance(input, subject, place(input.cib, subject.id, { banned: [], preferred: target }));
}

/** The constraints with which the new release takes over. */
export function admitRelease({ input, subject, progress }: Turn, preferred?: string): XmlElement {
  const unfinished = listUnfinished(progress);
  // Without data, the old release stays a fallback. A host with half a release or a bad one does not.
  const banned = subject.hasData
    ? unfinished
    : readPlacement(input.cib, subject.id).banned.filter(node => unfinished.includes(node));
  return place(input.cib, subject.id, { banned, preferred });
}

/** Nothing when all hosts are finished. */
export function chooseSingleHost(turn: Turn): Next | undefined {
  const { input, subject, progress } = turn;
  const holder = foreseeNode(input, subject);
  const unfinished = listUnfinished(progress);

  // A service that is down, or that a failover has brought to the new release, needs no switchover.
  if (!progress.isProven && !unfinished.includes(holder ?? '')) {
    const node = holder ?? foreseeNode(input, subject, admitRelease(turn));
    if (node !== undefined && progress.finished.includes(node))
      return save(
        turn,
        { step: 'start', node },
        { cib: admitRelease(turn, node), text: `start ${subject.id} on ${node}` },
      );
  }

  const spares = unfinished.filter(node => node !== holder);
  const spare = spares.find(node => !isAbsent(turn.present.status, node)) ?? spares[0];
  if (spare !== undefined) {
    const { banned, preferred } = readPlacement(input.cib, subject.id);
    const placement = { banned: [...banned, spare], preferred: preferred === spare ? undefined : preferred };
    return beginHost(turn, spare, place(input.cib, subject.id, placement));
  }

  if (holder === undefined) return stop(`${subject.id} can run on no host`);
  return unfinished.includes(holder) ? (requireIdle(turn) ?? switchOver(turn, holder)) : undefined;
}

/** All hosts but the holder are finished. */
function switchOver(turn: Turn, holder: string): Next {
  const { input, subject, goal } = turn;
  const target = findTarget(input, subject, []);
  if (isExpectedFailure(target))
    return goal.isInPlace ? beginHost(turn, holder, input.cib) : stop(target.message);

  // An infinite stickiness, or the constraint of a move, weighs as much as the preference.
  const preferring = admitRelease(turn, target);
  const cib =
    foreseeNode(input, subject, preferring) === target
      ? preferring
      : place(input.cib, subject.id, { banned: [holder], preferred: target });
  const text = `move ${subject.id} from ${holder} to ${target}`;
  return requireOthersAlone(turn, cib) ?? save(turn, { step: 'start', node: target }, { cib, text });
}

const isOnHost = ({ present, subject, node }: Turn): boolean =>
  findService(present.status, subject.id)?.copies.some(copy => copy.node === node) === true;

/** Only a deployment in place begins a host without a ban. */
const isInPlace = ({ input, subject, progress, node }: Turn): boolean =>
  listUnfinished(progress).length === 1 && !readPlacement(input.cib, subject.id).banned.includes(node);

/** A failover can have brought the service to the host just before its ban, and a colleague can delete that ban. */
export function requireEmptyHost(turn: Turn): Next | undefined {
  const { input, subject, goal, node } = turn;
  if (goal.isInPlace && isInPlace(turn)) return undefined;
  if (!readPlacement(input.cib, subject.id).banned.includes(node)) return save(turn, { step: 'choose' });
  return isOnHost(turn) ? (requireIdle(turn) ?? stop(`${subject.id} runs on ${node}`)) : undefined;
}

export function finishSingleHost(turn: Turn): Next {
  const { input, subject, progress, node } = turn;
  const finished = addNode(progress.finished, node);
  const finishing = { ...turn, progress: { ...progress, finished } };
  if (isOnHost(turn)) return restartCopy(turn, { finished, isProven: false }, admitRelease(finishing, node));

  // Invariant 2: the new release must not get the data before the switchover.
  const staysBanned = subject.hasData && !progress.isProven;
  const { preferred } = readPlacement(input.cib, subject.id);
  const cib = staysBanned ? input.cib : admitRelease(finishing, preferred);
  return save(turn, { step: 'choose', finished }, { cib });
}
