/**
 * After the end of a move, a ban or a standby, stickiness keeps the services where they are. These are the moves that bring
 * them back.
 */

import { isTrue } from '../../core/model/boolean.ts';
import { formatPreferId } from '../../core/model/command-ids.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import { findResource, getPlacements } from '../../core/scheduler/explain/plan-queries.ts';
import type { Cluster } from '../../core/scheduler/model/cluster.ts';
import { getRootResource } from '../../core/scheduler/model/tree.ts';
import { type ScheduleInput, schedule } from '../../core/scheduler/schedule.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { type ChangedObject, listChangedObjects, readMove, readSwitch } from '../base/intents.ts';
import type { Step } from '../base/steps.ts';
import { applyChange } from '../change.ts';
import type { Departure } from '../history/departures.ts';

/** Each move costs a run of the scheduler. */
const MAX_MOVES = 30;

/** Only moves that the scheduler follows. A resource that follows one of them needs no move of its own. */
export function findReturns(
  input: ScheduleInput,
  changed: XmlElement,
  departures: readonly Departure[],
): readonly Step[] {
  const changes = listChangedObjects(input.cib, changed);
  if (!changes.some(change => readEnd(change) !== undefined)) return [];
  let current = { cib: changed, cluster: schedule({ ...input, cib: changed }).cluster };
  const steps: Step[] = [];
  for (const step of listCandidates(current.cluster, changes, departures).slice(0, MAX_MOVES)) {
    if (isReached(current.cluster, step)) continue;
    const { cib } = applyChange(current.cib, { steps: [step] }, input.now);
    const { cluster } = schedule({ ...input, cib });
    if (![...steps, step].every(move => isReached(cluster, move))) continue;
    steps.push(step);
    current = { cib, cluster };
  }
  return steps;
}

/** Selects the departures that the ended standby, ban or move has caused. */
function readEnd(change: ChangedObject): { readonly node?: string; readonly resource?: string } | undefined {
  const move = change.after === undefined ? readMove(change.before) : undefined;
  if (move !== undefined)
    return { resource: move.resource, ...(move.score === '-INFINITY' && { node: move.node }) };
  const standby = readSwitch(change);
  return standby?.name === 'standby' && isTrue(standby.before) && !isTrue(standby.after)
    ? { node: standby.subject }
    : undefined;
}

function listCandidates(
  cluster: Cluster,
  changes: readonly ChangedObject[],
  departures: readonly Departure[],
): readonly Step[] {
  const findRoot = (id: string) => {
    const resource = findResource(cluster, id) ?? findResource(cluster, stripInstanceNumber(id));
    return resource && getRootResource(resource);
  };
  const steps = new Map<string, Step>();
  for (const { resource, node, isPromotion, after } of departures) {
    const root = findRoot(resource);
    // The instances of a clone return by themselves, and fence devices work from any node.
    const hasInstances = root?.kind === 'clone' || root?.kind === 'bundle';
    if (root === undefined || hasInstances !== isPromotion || root.flags.fenceDevice) continue;
    const isCaused = changes.some(change => {
      const end = readEnd(change);
      if (end === undefined || !after.includes(change.id) || (end.node ?? node) !== node) return false;
      return end.resource === undefined || findRoot(end.resource) === root;
    });
    const isMovedByDraft = changes.some(({ id, after }) => after && id === formatPreferId(root.id));
    if (isCaused && !isMovedByDraft && !steps.has(root.id))
      steps.set(root.id, { verb: 'move', subject: root.id, node, ...(isPromotion && { role: 'Promoted' }) });
  }
  // A service follows the primary of its storage, not the other way round.
  return [...steps.values()].toSorted((left, right) => Number(!left.role) - Number(!right.role));
}

function isReached(cluster: Cluster, { subject, node, role }: Step): boolean {
  const placements = getPlacements(cluster, subject);
  const host = (name: string) =>
    cluster.nodes.find(other => other.name === name)?.connection?.launcher?.assignedNode?.name;
  return placements.some(
    place =>
      [place.node, role && host(place.node)].includes(node) && (role === undefined || place.isPromoted),
  );
}
