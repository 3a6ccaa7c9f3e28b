/**
 * The steps of a deployment whose service has one copy. Invariants:
 *
 * 1. A service with data is banned from a spare host while the command may run there. One without data only prefers the other hosts:
 *    after the loss of its host, a ban would keep it down beside a good spare.
 * 2. A service with data may run only on hosts with one and the same release: before the switchover on those with the old one, and
 *    afterwards on those with the new one. One write changes sides. Otherwise two failovers could give the old release the migrated data.
 */

import { type Failure, failWith, isExpectedFailure } from '../../../core/base/failure.ts';
import { type ScheduleInput, schedule } from '../../../core/scheduler/schedule.ts';
import type { XmlElement } from '../../../core/xml/element.ts';
import { writeChange } from '../aftermath.ts';
import { findService } from '../copies.ts';
import { stop } from '../decision.ts';
import { findNodeOf, lookAhead } from '../outlook.ts';
import { beginSwitchover } from '../switchover.ts';
import { place, readPlacement } from './constraints.ts';
import { listDoubted, listUnfinished } from './progress.ts';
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

/**
 * For a service without data: the mildest constraints with which it runs on `target`, and avoids these hosts. A finite score moves nothing
 * after a `move`, or with an infinite stickiness. `liftBans` deletes the ban that it then needs.
 */
export function steerService(turn: Turn, avoided: readonly string[], target: string | undefined): XmlElement {
  const { input, subject, progress } = turn;
  const others = avoided.filter(node => node !== target);
  const favoured = others.length === 0 ? [] : progress.nodes.filter(node => !others.includes(node));
  const { preferred } = readPlacement(input.cib, subject.id);
  const mild = place(input.cib, subject.id, {
    banned: [],
    favoured,
    preferred: preferred === target ? target : undefined,
  });
  if (target === undefined || foreseeNode(input, subject, mild) === target) return mild;

  const firm = place(input.cib, subject.id, { banned: [], favoured, preferred: target });
  const rival = foreseeNode(input, subject, firm);
  if (rival === undefined || rival === target) return firm;
  return place(input.cib, subject.id, { banned: [rival], favoured, preferred: target });
}

/** A service without data is banned from a host only until it has left that one. */
export function liftBans({ input, present, subject }: Turn): Next | undefined {
  if (subject.kind !== 'single' || subject.hasData) return undefined;
  const placement = readPlacement(input.cib, subject.id);
  const { copies = [] } = findService(present.status, subject.id) ?? {};
  if (placement.banned.length === 0 || copies.some(({ node }) => placement.banned.includes(node)))
    return undefined;

  // Between its stop and its start, the service would return.
  const cib = place(input.cib, subject.id, { ...placement, banned: [] });
  const target = foreseeNode(input, subject);
  return target === undefined || target === foreseeNode(input, subject, cib)
    ? writeChange(input, cib)
    : undefined;
}

/** The constraints with which the new release takes over. Without data, the old release stays a fallback. */
export function admitRelease(turn: Turn, preferred?: string): XmlElement {
  const { input, subject, progress } = turn;
  if (subject.hasData) return place(input.cib, subject.id, { banned: listUnfinished(progress), preferred });

  const cib = place(input.cib, subject.id, { ...readPlacement(input.cib, subject.id), preferred });
  const target = preferred ?? foreseeNode(input, subject);
  return steerService({ ...turn, input: { ...input, cib } }, listDoubted(progress), target);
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
  if (spare !== undefined && !subject.hasData)
    return beginHost(turn, spare, steerService(turn, addNode(listDoubted(progress), spare), holder));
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
    !subject.hasData || foreseeNode(input, subject, preferring) === target
      ? preferring
      : place(input.cib, subject.id, { banned: [holder], preferred: target });
  const text = `move ${subject.id} from ${holder} to ${target}`;
  return requireOthersAlone(turn, cib) ?? save(turn, { step: 'start', node: target }, { cib, text });
}

const isOnHost = ({ present, subject, node }: Turn): boolean =>
  findService(present.status, subject.id)?.copies.some(copy => copy.node === node) === true;

/** With data, only a deployment in place begins a host without a ban. */
const isInPlace = ({ input, subject, progress, node }: Turn): boolean =>
  listUnfinished(progress).length === 1 && !readPlacement(input.cib, subject.id).banned.includes(node);

/** A failover can have brought the service to the host just before its ban, and a colleague can delete that ban. */
export function requireEmptyHost(turn: Turn): Next | undefined {
  const { input, subject, goal, node } = turn;
  if (goal.isInPlace && isInPlace(turn)) return undefined;
  if (!subject.hasData)
    return isOnHost(turn) ? (requireIdle(turn) ?? save(turn, { step: 'choose' })) : undefined;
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
