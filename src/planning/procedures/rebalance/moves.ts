/**
 * Chooses the moves of a rebalancing. `balance.ts` proposes them, and the scheduler judges them on paper: only it knows all
 * constraints and capacities. One run of the scheduler judges many moves, so a plan needs few runs, however many services there are.
 */

import { REBALANCE_PREFIX } from '../../../core/model/command-ids.ts';
import { isChanging, listPlannedActions } from '../../../core/rehearsal/timeline.ts';
import { type Schedule, type ScheduleInput, schedule } from '../../../core/scheduler/schedule.ts';
import type { XmlElement } from '../../../core/xml/element.ts';
import { element } from '../../../core/xml/element.ts';
import { formatNames } from '../../base/names.ts';
import { findService, listHostsOf } from '../copies.ts';
import { replaceLocations } from '../holds.ts';
import { isIdleJob } from '../idle-jobs.ts';
import { lookAhead } from '../outlook.ts';
import { applyStage, type Stage } from '../stage.ts';
import { identifyMove, listHostsAfter, type Move, proposeMoves } from './balance.ts';
import { findServiceId, readLayout } from './layout.ts';

export const deleteRebalanceHolds = (cib: XmlElement): XmlElement =>
  replaceLocations(cib, id => id.startsWith(REBALANCE_PREFIX));

/** No ban is among them, so they keep no service down after a kill. The other copies need them, too, or one of those would move. */
const createHolds = (service: string, hosts: readonly string[]): readonly XmlElement[] =>
  hosts.map((node, i) =>
    element('rsc_location', {
      id: `${REBALANCE_PREFIX}${service}.${i + 1}`,
      rsc: service,
      node,
      score: 'INFINITY',
    }),
  );

function describeMove({ movable: { services, hosts }, from, to }: Move): string {
  return `move ${hosts.length > 1 ? 'a copy of ' : ''}${formatNames(services)} from ${from} to ${to}`;
}

export const createStage = (moves: readonly Move[]): Stage => ({
  text: moves.map(describeMove).join(', '),
  holds: moves.flatMap(move => createHolds(move.movable.id, listHostsAfter(move))),
  returnHolds: moves.flatMap(({ movable }) => createHolds(movable.id, movable.hosts)),
  arrivals: moves.flatMap(({ movable, to }) =>
    movable.services.map(id => ({ id, kind: movable.hosts.length > 1 ? 'several' : 'single', node: to })),
  ),
});

const listChanges = (transitions: readonly Schedule[]) =>
  transitions.flatMap(transition => listPlannedActions(transition)).filter(isChanging);

/** Whether an action of one move waits for an action of another. */
function hasOrderedMoves(transition: Schedule, findMove: (resource: string) => Move | undefined): boolean {
  const actions = listPlannedActions(transition);
  const owners = actions.map(({ resource }) => findMove(resource));
  return actions.some(({ after }, i) => {
    const isOther = (position: number): boolean => ![undefined, owners[i]].includes(owners[position]);
    return owners[i] !== undefined && after.some(isOther);
  });
}

/** The cluster after the moves. Nothing if one fails, touches another service or copy, or would need a lasting constraint. */
function rehearse(input: ScheduleInput, before: Schedule, moves: readonly Move[]): Schedule | undefined {
  const { transitions, status } = lookAhead(
    input,
    applyStage(before.status.cib, REBALANCE_PREFIX, createStage(moves)),
  );
  const byService = new Map(moves.flatMap(move => move.movable.services.map(id => [id, move])));
  if (![...byService].every(([id, { to }]) => listHostsOf(status, id).includes(to))) return undefined;

  // A fence device is no service. It has no clients, and the cluster can move it to the emptier host.
  const listServiceChanges = (schedules: readonly Schedule[]) =>
    listChanges(schedules).filter(
      ({ resource }) => findService(status, resource) !== undefined && !isIdleJob(before.status, resource),
    );
  const findMove = (resource: string): Move | undefined => byService.get(findServiceId(status, resource));
  const isIntended = ({ resource, node }: { readonly resource: string; readonly node: string }): boolean => {
    const move = findMove(resource);
    return move !== undefined && (node === move.from || node === move.to);
  };
  if (!listServiceChanges(transitions).every(isIntended)) return undefined;

  // Suppose s2 is ordered after s1. If both move at once, s2 has no needless restart. But the procedure moves s1 alone.
  if (transitions.some(transition => hasOrderedMoves(transition, findMove))) return undefined;

  const after = schedule({ ...input, cib: deleteRebalanceHolds(status.cib) });
  return listServiceChanges([after]).length === 0 ? after : undefined;
}

interface Search {
  /** Only these services may move, unless the list is empty. */
  readonly named: readonly string[];
  readonly limit?: number;
}

/** The moves in their order, in batches that have been judged together. */
export function findMoves(
  input: ScheduleInput,
  { named, limit = Number.POSITIVE_INFINITY }: Search,
): readonly (readonly Move[])[] {
  let present = schedule({ ...input, cib: lookAhead(input, deleteRebalanceHolds(input.cib)).status.cib });
  let layout = readLayout(present, named);

  const batches: (readonly Move[])[] = [];
  const rejected = new Set<string>();
  let hasMovedSinceRejection = false;
  let size = limit;
  for (let left = limit; left > 0;) {
    const moves = proposeMoves(layout, { limit: Math.min(size, left), rejected });
    const [first] = moves;
    if (first === undefined) {
      if (!hasMovedSinceRejection) break;
      // The later moves can have made room for a rejected one.
      rejected.clear();
      hasMovedSinceRejection = false;
      continue;
    }

    const after = rehearse(input, present, moves);
    if (after === undefined) {
      if (moves.length === 1) rejected.add(identifyMove(first));
      size = Math.ceil(moves.length / 2);
      continue;
    }

    batches.push(moves);
    left -= moves.length;
    size *= 2;
    hasMovedSinceRejection = rejected.size > 0;
    present = after;
    layout = readLayout(present, named);
  }
  return batches;
}
