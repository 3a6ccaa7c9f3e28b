/** The steps of a deployment whose service has a copy on each host. Each copy is restarted while another one has the clients. */

import { assumeRestart } from '../../../core/cib/restart-request.ts';
import type { ScheduleInput } from '../../../core/scheduler/schedule.ts';
import { readClusterStatus } from '../../../core/status/read-cluster-status.ts';
import { stop, waitAtMost } from '../decision.ts';
import { lookAhead } from '../outlook.ts';
import { avoidHosts, servesOn } from './constraints.ts';
import { listUnfinished } from './progress.ts';
import { findDisturbance, listHolders, listPossibleHosts, type Subject } from './subject.ts';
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

const describeStuckAddress = ({ id }: Subject, node: string): string =>
  `no other host can take the address of ${id} from ${node}; --in-place accepts a restart under its clients`;

/** The other hosts that may get the addresses of this one. */
function listTakers(input: ScheduleInput, subject: Subject, node: string): readonly string[] {
  const { nodeByName } = readClusterStatus(input);
  const allowed = subject.addresses.map(address => listPossibleHosts(input, address));
  return listPossibleHosts(input, subject.id).filter(
    name => name !== node && !nodeByName.get(name)?.standby && allowed.every(hosts => hosts.includes(name)),
  );
}

/** Whether the addresses can leave the node. While no other host serves, only the configuration can answer that. */
function canLeave(input: ScheduleInput, subject: Subject, node: string): boolean {
  const takers = listTakers(input, subject, node);
  const status = readClusterStatus(input);
  if (!takers.some(name => servesOn(status, subject, name))) return takers.length > 0;

  const outlook = lookAhead(input, avoidHosts(input, subject, [node]));
  return !listHolders(outlook.status, subject).includes(node);
}

/** Why the deployment would stop after its first hosts. */
export function findStatelessObstacle(
  input: ScheduleInput,
  subject: Subject,
  isInPlace: boolean,
): string | undefined {
  const holders = listHolders(readClusterStatus(input), subject);
  const stuck = holders.find(node => !canLeave(input, subject, node));
  if (stuck !== undefined && !isInPlace) return describeStuckAddress(subject, stuck);

  return listPossibleHosts(input, subject.id)
    .values()
    .map(node => findDisturbance(input, subject, assumeRestart(input.cib, { resource: subject.id, node })))
    .find(disturbance => disturbance !== undefined);
}

/** Nothing when all hosts are finished. */
export function chooseStatelessHost(turn: Turn): Next | undefined {
  const { input, present, subject, progress } = turn;
  const holders = listHolders(present.status, subject);
  const unfinished = listUnfinished(progress);
  const node = unfinished.find(name => !holders.includes(name)) ?? unfinished[0];
  if (node === undefined) return undefined;

  const cib = avoidHosts(input, subject, [node]);
  if (!holders.includes(node)) return beginHost(turn, node, cib);
  if (!canLeave(input, subject, node)) return restartInPlace(turn, node);
  const text = `move the address of ${subject.id} off ${node}`;
  return requireOthersAlone(turn, cib) ?? save(turn, { step: 'move', node }, { cib, text });
}

const restartInPlace = (turn: Turn, node: string): Next =>
  turn.goal.isInPlace
    ? beginHost(turn, node, turn.input.cib)
    : stop(describeStuckAddress(turn.subject, node));

/** The attribute of a copy follows its first good answers by some seconds. */
const ATTRIBUTE_WAIT_MS = 30_000;

export function awaitAddressMove(turn: Turn): Next {
  const { present, subject, past, node } = turn;
  const hasLeft = !listHolders(present.status, subject).includes(node);
  if (hasLeft) return requireIdle(turn) ?? save(turn, { step: 'watch' });

  return (
    requireIdle(turn) ??
    waitAtMost(past, 'another host to take the address', ATTRIBUTE_WAIT_MS) ??
    restartInPlace(turn, node)
  );
}

/** The address comes back if the other hosts fail. Their repair then goes first. */
export function requireNoClients(turn: Turn): Next | undefined {
  const { present, subject, goal, node } = turn;
  const hasClients =
    listHolders(present.status, subject).includes(node) && servesOn(present.status, subject, node);
  return hasClients && !goal.isInPlace ? save(turn, { step: 'choose' }) : undefined;
}

export function restartStatelessCopy(turn: Turn): Next {
  const { input, subject, node } = turn;
  // A host in standby has no copy, and starts the new release later.
  const service = lookAhead(input, input.cib).services.find(({ id }) => id === subject.id);
  const hasCopy = service?.copies.some(copy => copy.node === node);
  const isInStandby = turn.present.status.nodeByName.get(node)?.standby;
  if (!hasCopy && isInStandby) return finishStatelessHost(turn);
  return requireNoClients(turn) ?? restartCopy(turn, {}, input.cib);
}

export const finishStatelessHost = (turn: Turn): Next =>
  save(turn, { step: 'choose', finished: addNode(turn.progress.finished, turn.node), oldRuns: undefined });
