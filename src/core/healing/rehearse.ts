/** Healing interrupts nothing: each deletion of failures is made on paper first. */

import { memoize } from '../base/memoize.ts';
import {
  assumeRepeatedStops,
  type Clearing,
  type FencedFailure,
  readHealingNotes,
  withFencedFailures,
} from '../cib/healing-notes.ts';
import { isSamePlace, type Place } from '../cib/note-fields.ts';
import { CibDraft } from '../injection/cib-draft.ts';
import { parseScore } from '../model/score.ts';
import { executeWithFailures } from '../rehearsal/paper-transition.ts';
import { type SettledCluster, settle } from '../rehearsal/settle.ts';
import { getTopResource } from '../report/status/resource-properties.ts';
import { dropFailedRecords } from '../scheduler/explain/edit.ts';
import { editNodeElements } from '../scheduler/explain/edit-parts.ts';
import { PROMOTION_SCORE_PREFIX } from '../scheduler/model/node.ts';
import type { Schedule, ScheduleInput } from '../scheduler/schedule.ts';
import type { ClusterStatus, ResourceStatus } from '../status/cluster-status.ts';
import { getPlaceId } from '../status/healing-settings.ts';
import { ENDING_OPERATIONS, getFencingAction, toPlace } from '../transition/actions.ts';
import type { GraphAction } from '../transition/graph.ts';
import { identifyAction } from '../transition/held-actions.ts';
import { idOf, type XmlElement } from '../xml/element.ts';
import { findActiveAt, findFamily, listExecutedActions, listPrimitives } from './services.ts';

export interface Rehearsal {
  /** The running resources that would be stopped, moved or demoted, and the nodes that would be fenced. */
  readonly interrupted: readonly string[];
  /** The starts and promotions that would follow. */
  readonly started: readonly Place[];
  /** The status at the end, if all actions succeed. */
  readonly end: ClusterStatus;
}

export const toInput = ({ now, timeZone, nodeHistories }: ClusterStatus, cib: XmlElement): ScheduleInput => ({
  cib,
  now,
  timeZone,
  previousHistories: nodeHistories,
});

/**
 * A clearing ends the fail count that a note on a fencing stands for.
 * Release 0.5.0 has noted a first fencing in that way. The brake still counts such a fencing.
 */
export const clearFencedCounts = (
  fenced: readonly FencedFailure[],
  clearings: readonly Clearing[],
): readonly FencedFailure[] =>
  fenced.map(failure =>
    failure.isCounted && clearings.some(place => !place.keepsCount && isSamePlace(place, failure))
      ? { ...failure, isCounted: false }
      : failure,
  );

const isFailureAttribute = (name: string, resource: string): boolean =>
  name.startsWith(`fail-count-${resource}#`) || name.startsWith(`last-failure-${resource}#`);

/** The CIB as it would be after these clearings. */
export function clearOnPaper(cib: XmlElement, clearings: readonly Clearing[]): XmlElement {
  let edited = withFencedFailures(cib, clearFencedCounts(readHealingNotes(cib).fenced, clearings));
  for (const { resource, node, keepsCount } of clearings) {
    edited = editNodeElements(edited, node, {
      keepsAttribute: name => keepsCount || !isFailureAttribute(name, resource),
      history: history => (idOf(history) === resource ? dropFailedRecords(history) : history),
    });
  }
  return edited;
}

/**
 * Gives each replica that these clearings let start the promotion score of its peers. Its agent sets the score only after the start,
 * so the rehearsal would otherwise miss a promotion, or a move of the primary.
 */
function assumePromotionScores(
  status: ClusterStatus,
  cib: XmlElement,
  clearings: readonly Clearing[],
): XmlElement {
  const draft = new CibDraft(cib);
  const promotables = status.resources.filter(
    ({ clone, bundle }) => ((clone ?? bundle)?.promotedMax ?? 0) > 0,
  );

  for (const top of promotables) {
    const instancesById = Map.groupBy(listPrimitives(top), getPlaceId);
    const clearedNodes = clearings.flatMap(({ resource, node }) => (instancesById.has(resource) ? node : []));
    // A resource without a clearing gains no replica, so not even the nodes of its containers get a score.
    if (clearedNodes.length === 0) continue;

    // In a bundle, the score can be an attribute of the container's node, too.
    const containerNodes = top.bundle?.replicas.flatMap(({ node }) => node?.name ?? []) ?? [];
    for (const [id, instances] of instancesById) {
      // The containers and addresses of a bundle have no score.
      if (!instances.some(instance => getTopResource(instance).flags.promotable)) continue;

      const name = `${PROMOTION_SCORE_PREFIX}${id}`;
      const score = guessScore(instances, name);
      for (const node of [...clearedNodes, ...containerNodes]) {
        // A real score stays. And an agent that sets none must not get one on paper.
        const hasScore = status.nodeByName.get(node)?.attributes.has(name);
        if (score > 0 && !hasScore) draft.setTransientAttribute(node, name, String(score));
      }
    }
  }
  return draft.toCib();
}

/**
 * The highest score of the unpromoted instances, or else that of the primaries, or else 1.
 * It is 0 if the primaries run without a score: their agent sets none.
 */
function guessScore(instances: readonly ResourceStatus[], name: string): number {
  const findHighest = (parts: readonly ResourceStatus[]): number => {
    const nodes = parts
      .flatMap(({ activeOn }) => activeOn)
      .flatMap(node => [node, ...(node.connection?.launcher?.activeOn ?? [])]);
    return Math.max(0, ...nodes.map(({ attributes }) => parseScore(attributes.get(name) ?? '') ?? 0));
  };
  const { primaries, others = [] } = Object.groupBy(instances, ({ role }) =>
    role === 'Promoted' ? 'primaries' : 'others',
  );
  return findHighest(others) || (primaries === undefined ? 1 : findHighest(primaries));
}

const listDueAnyway = memoize((plan: Schedule): ReadonlySet<string> => {
  const { transitions } = settle(toInput(plan.status, plan.status.cib), { begun: [plan] });
  return new Set(transitions.flatMap(listExecutedActions).map(identifyAction));
});

const listNewActions = (plan: Schedule, { transitions }: SettledCluster): readonly GraphAction[] =>
  transitions.flatMap(listExecutedActions).filter(action => !listDueAnyway(plan).has(identifyAction(action)));

function listInterrupted(
  status: ClusterStatus,
  actions: readonly GraphAction[],
  mayMove: (resource: ResourceStatus) => boolean,
): readonly string[] {
  const names = actions.flatMap(action => {
    const { resource, node } = toPlace(action);
    if (action.operation === 'stonith') return getFencingAction(action) === 'on' ? [] : node;
    if (!ENDING_OPERATIONS.includes(action.operation)) return [];
    const running = findActiveAt(status, { resource, node });
    return running === undefined || mayMove(running) ? [] : resource;
  });
  return [...new Set(names)];
}

/** The effects of a changed CIB, beyond the actions that are due anyway. The stop of a resource for which `mayMove` holds is no interruption. */
export function rehearse(
  plan: Schedule,
  cib: XmlElement,
  mayMove: (resource: ResourceStatus) => boolean,
): Rehearsal & SettledCluster {
  const settled = settle(toInput(plan.status, cib));
  const actions = listNewActions(plan, settled);
  const started = actions
    .filter(({ operation }) => operation === 'start' || operation === 'promote')
    .map(toPlace);
  return {
    ...settled,
    interrupted: listInterrupted(plan.status, actions, mayMove),
    started,
    end: settled.status,
  };
}

export const rehearseClearing = (plan: Schedule, clearings: readonly Clearing[]): Rehearsal =>
  rehearse(plan, clearOnPaper(plan.status.cib, clearings), () => false);

/** A fence device works wherever its resource runs, so its move is no reason to leave a service down. */
const isDevice = ({ flags }: ResourceStatus): boolean => flags.fenceDevice;

/** Rehearses the clearings that keep a copy which was started by hand. */
export const rehearseAdoption = (plan: Schedule, clearings: readonly Clearing[]): Rehearsal =>
  rehearse(plan, clearOnPaper(plan.status.cib, clearings), isDevice);

/** Rehearses an attempt with both outcomes: its starts succeed, or they fail again. `following` are the addresses that may move with it. */
export function rehearseRetry(
  plan: Schedule,
  clearings: readonly Clearing[],
  following: readonly ResourceStatus[] = [],
): Rehearsal {
  const { status } = plan;
  const mayMove = (resource: ResourceStatus): boolean => isDevice(resource) || following.includes(resource);
  const isRetriedStart = (action: GraphAction): boolean =>
    action.kind === 'rsc_op' &&
    action.operation === 'start' &&
    clearings.some(({ resource }) => resource === action.resource?.id);

  const cleared = assumePromotionScores(status, clearOnPaper(status.cib, clearings), clearings);
  const success = rehearse(plan, cleared, mayMove);

  // A failed start can do harm, too, such as a fencing or a standby by its `on-fail`. After it, the scheduler takes the next node, or the
  // next instance of a unique clone, whose failures were cleared. So each round lets the next starts fail, until the first harm.
  let outcome = success;
  const started = [...success.started];
  const maxRounds = Math.max(status.nodes.length, clearings.length);
  for (let i = 0; i < maxRounds && outcome.interrupted.length === 0; i += 1) {
    const starting = outcome.transitions.find(transition =>
      listExecutedActions(transition).some(isRetriedStart),
    );
    if (starting === undefined) break;

    outcome = rehearse(plan, executeWithFailures(starting, isRetriedStart), mayMove);
    // The starts after a failure need their probes and their settings, too.
    started.push(...outcome.started);
  }
  return { ...success, started, interrupted: outcome.interrupted };
}

/** A blocked resource counts as active, so a dependent can start beside it. The next repetition of the stop would end that dependent. */
export function isUndoneByRepeatedStop({ started, end }: Rehearsal): boolean {
  const blockedFamilies = readHealingNotes(end.cib).confined.flatMap(({ resource, stop }) =>
    stop?.phase === 'blocked' ? findFamily(end, resource) : [],
  );
  const relatives = started.filter(({ resource }) => blockedFamilies.includes(findFamily(end, resource)));
  if (relatives.length === 0) return false;

  const { transitions } = settle(toInput(end, assumeRepeatedStops(end.cib)));
  return transitions
    .flatMap(listExecutedActions)
    .filter(({ operation }) => ENDING_OPERATIONS.includes(operation))
    .some(action => relatives.some(place => isSamePlace(place, toPlace(action))));
}
