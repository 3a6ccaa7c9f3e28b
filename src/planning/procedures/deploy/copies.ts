/**
 * The steps of a deployment whose service has several copies that all have clients. Invariants:
 *
 * 1. Only one copy is replaced at a time, and no second one before the first has passed its watch.
 * 2. With a spare host, an old copy stops only after a further copy serves there. Its host is then the next spare.
 * 3. Constraints keep each copy on its host, so that no preference moves one to an untried release. They prevent no failover.
 */

import { assumeRestart } from '../../../core/cib/restart-request.ts';
import type { ScheduleInput } from '../../../core/scheduler/schedule.ts';
import type { ClusterStatus } from '../../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../../core/status/read-cluster-status.ts';
import type { XmlElement } from '../../../core/xml/element.ts';
import { findService, listHostsOf, listServingHosts } from '../copies.ts';
import { stop } from '../decision.ts';
import { lookAhead } from '../outlook.ts';
import { place, readPlacement } from './constraints.ts';
import { confineCopies, endOverlap, getCloneMax } from './overlap.ts';
import { hasOverlap, raiseCloneMax } from './overlap-set.ts';
import { type Deployment, listDoubted, listUnfinished } from './progress.ts';
import { findDisturbance, listHolders, type Subject } from './subject.ts';
import { addNode, beginHost, type Next, requireOthersAlone, restartCopy, save, type Turn } from './turn.ts';

const describeLastCopy = ({ id }: Subject, node: string): string =>
  `only ${node} has a copy of ${id} that serves; --in-place accepts a restart under its clients`;

function isLastCopy(status: ClusterStatus, { id }: Subject, node: string): boolean {
  const serving = listServingHosts(status, id);
  return serving.length === 1 && serving[0] === node;
}

/** Why the deployment would stop after the spare hosts. */
export function findCopiesObstacle(
  input: ScheduleInput,
  subject: Subject,
  isInPlace: boolean,
): string | undefined {
  const status = readClusterStatus(input);
  const hosts = listHostsOf(lookAhead(input, input.cib).status, subject.id);

  // The deployment deletes the failures of earlier releases, and further copies can start then.
  const hasFailures = status.failures.some(
    ({ resource }) => findService(status, resource)?.id === subject.id,
  );
  const [only = ''] = hosts;
  if (hosts.length === 1 && !hasFailures && !isInPlace && isLastCopy(status, subject, only))
    return describeLastCopy(subject, only);

  return hosts
    .values()
    .map(node => findDisturbance(input, subject, assumeRestart(input.cib, { resource: subject.id, node })))
    .find(disturbance => disturbance !== undefined);
}

/** Invariant 3. After a failure, a copy prefers the hosts with a sound release. */
export function holdCopies(
  { input, present, subject, progress }: Turn,
  changes: Partial<Deployment> = {},
  preferred?: string,
): XmlElement {
  const doubted = listDoubted({ ...progress, ...changes });
  return place(input.cib, subject.id, {
    banned: [],
    kept: listHostsOf(present.status, subject.id),
    preferred,
    favoured: doubted.length === 0 ? [] : progress.nodes.filter(node => !doubted.includes(node)),
  });
}

/** The unfinished hosts, those with the least to lose first. */
export function orderHosts(status: ClusterStatus, subject: Subject, progress: Deployment): readonly string[] {
  const hosts = listHostsOf(status, subject.id);
  const serving = listServingHosts(status, subject.id);
  const holders = listHolders(status, subject);

  const rank = (node: string): number => {
    if (!hosts.includes(node)) return 0;
    if (!serving.includes(node)) return 1;
    // A bad release that crashes now and then seems to serve.
    if (progress.touched.includes(node)) return 2;
    return holders.includes(node) ? 4 : 3;
  };
  return listUnfinished(progress).toSorted((left, right) => rank(left) - rank(right));
}

/** The host on which a further copy would start, without any cost to the present ones or to other services. */
export function findSpareHost(input: ScheduleInput, subject: Subject): string | undefined {
  const status = readClusterStatus(input);
  const hosts = listHostsOf(status, subject.id);
  if (hosts.length !== getCloneMax(status, subject.id)) return undefined;

  const held = place(input.cib, subject.id, { banned: [], kept: hosts });
  const raised = raiseCloneMax(held, subject.id, hosts.length + 1);
  const foreseen = listHostsOf(lookAhead(input, raised).status, subject.id);
  if (foreseen.length <= hosts.length || findDisturbance(input, subject, raised) !== undefined)
    return undefined;
  return foreseen.find(node => !hosts.includes(node));
}

/** Nothing when all hosts are finished. */
export function chooseCopyHost(turn: Turn): Next | undefined {
  const { input, present, subject, progress, goal } = turn;
  if (hasOverlap(input.cib, subject.id)) return stopSurplusCopy(turn);

  const [node] = orderHosts(present.status, subject, progress);
  const hosts = listHostsOf(present.status, subject.id);
  if (node === undefined)
    return listHostsOf(lookAhead(input, input.cib).status, subject.id).length === 0
      ? stop(`${subject.id} can run on no host`)
      : undefined;

  const begin = (): Next =>
    beginHost(turn, node, holdCopies(turn, { touched: addNode(progress.touched, node) }));
  if (!hosts.includes(node)) return begin();

  const spare = findSpareHost(input, subject);
  if (spare !== undefined && progress.finished.includes(spare)) {
    const cib = raiseCloneMax(holdCopies(turn, {}, spare), subject.id, hosts.length + 1);
    const text = `start a further copy of ${subject.id} on ${spare}`;
    return save(turn, { step: 'start', node: spare }, { cib, text });
  }

  if (isLastCopy(present.status, subject, node) && !goal.isInPlace)
    return stop(describeLastCopy(subject, node));
  // Before the command changes the files of a copy that could then not restart.
  return requireOthersAlone(turn, assumeRestart(input.cib, { resource: subject.id, node })) ?? begin();
}

/** If the further copy has proven itself, an old one stops. Otherwise a killed deployment has left it, and it stops itself. */
function stopSurplusCopy(turn: Turn): Next {
  const { input, present, subject, progress, goal, past } = turn;
  const { status } = present;
  const hosts = listHostsOf(status, subject.id);

  const isComplete = hosts.length === getCloneMax(status, subject.id);
  const hasBegun = readPlacement(input.cib, subject.id).banned.length > 0;
  const old = orderHosts(status, subject, progress).find(node => hosts.includes(node));
  if (progress.isProven && isComplete && !hasBegun && old !== undefined) {
    const cib = confineCopies(
      status,
      subject.id,
      hosts.filter(node => node !== old),
    );
    return requireOthersAlone(turn, cib) ?? save(turn, {}, { cib, text: `stop ${subject.id} on ${old}` });
  }

  return (
    endOverlap({ input, status, past, patienceMs: goal.timeoutMs }, subject.id) ??
    stop(`the surplus copy of ${subject.id} has not stopped`)
  );
}

/** The other copies can have failed since the choice of the host. Their repair then goes first. */
export function requireOtherCopy(turn: Turn): Next | undefined {
  const { present, subject, goal, node } = turn;
  return isLastCopy(present.status, subject, node) && !goal.isInPlace
    ? save(turn, { step: 'choose' })
    : undefined;
}

/** A host that was empty before its command can have a copy now: by a failover, or because its failures are deleted. */
export function finishCopyHost(turn: Turn): Next {
  const { input, subject, progress, node } = turn;
  if (listHostsOf(lookAhead(input, input.cib).status, subject.id).includes(node))
    return requireOtherCopy(turn) ?? restartCopy(turn, {}, holdCopies(turn, {}, node));

  const finished = addNode(progress.finished, node);
  return save(turn, { step: 'choose', finished }, { cib: holdCopies(turn, { finished }) });
}

export const acceptCopy = (turn: Turn): Next =>
  save(turn, {
    step: turn.progress.isProven ? 'choose' : 'watch',
    finished: addNode(turn.progress.finished, turn.node),
    oldRuns: undefined,
  });
