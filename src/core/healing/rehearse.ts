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
import { getFencingAction, toPlace } from '../transition/actions.ts';
import type { GraphAction } from '../transition/graph.ts';
import { identifyAction } from '../transition/held-actions.ts';
import { idOf, type XmlElement } from '../xml/element.ts';
import { findActiveAt, findFamily, listExecutedActions, listPrimitives } from './services.ts';

export interface Rehearsal {
  /** The running resources that would be stopped, moved or demoted, and the nodes that would be fenced. */
  readonly interrupted: readonly string[];
  /** The starts and promotions that would follow. */
  readonly started: readonly Place[];
  /** If all actions succeed. */
  readonly end: ClusterStatus;
}

export const toInput = ({ now, timeZone, nodeHistories }: ClusterStatus, cib: XmlElement): ScheduleInput => ({
  cib,
  now,
  timeZone,
  previousHistories: nodeHistories,
});

/** Release 0.5.0 has noted a first fencing as a fail count. The brake still counts such a fencing. */
export const clearFencedCounts = (
  fenced: readonly FencedFailure[],
  clearings: readonly Clearing[],
): readonly FencedFailure[] =>
  fenced.map(failure =>
    failure.isCounted && clearings.some(place => !place.keepsCount && isSamePlace(place, failure))
      ? { ...failure, isCounted: false }
      : failure,
  );

export const clearOnPaper = (cib: XmlElement, clearings: readonly Clearing[]): XmlElement =>
  clearings.reduce(
    (edited, { resource, node, keepsCount }) =>
      editNodeElements(edited, node, {
        keepsAttribute: name =>
          keepsCount || !['fail-count', 'last-failure'].some(kind => name.startsWith(`${kind}-${resource}#`)),
        history: history => (idOf(history) === resource ? dropFailedRecords(history) : history),
      }),
    withFencedFailures(cib, clearFencedCounts(readHealingNotes(cib).fenced, clearings)),
  );

/** An agent sets the promotion score of a replica only after its start. It is taken to get that of its peers. */
function assumePromotionScores(
  status: ClusterStatus,
  cib: XmlElement,
  clearings: readonly Clearing[],
): XmlElement {
  const draft = new CibDraft(cib);
  for (const top of status.resources.filter(
    ({ clone, bundle }) => ((clone ?? bundle)?.promotedMax ?? 0) > 0,
  )) {
    const parts = Map.groupBy(listPrimitives(top), getPlaceId);
    const nodes = clearings.flatMap(({ resource, node }) => (parts.has(resource) ? node : []));
    if (nodes.length === 0) continue;
    const containers = top.bundle?.replicas.flatMap(({ node }) => node?.name ?? []) ?? [];
    for (const [id, instances] of parts) {
      if (!instances.some(instance => getTopResource(instance).flags.promotable)) continue;
      const name = `${PROMOTION_SCORE_PREFIX}${id}`;
      const score = guessScore(instances, name);
      for (const node of [...nodes, ...containers])
        if (score > 0 && !status.nodeByName.get(node)?.attributes.has(name))
          draft.setTransientAttribute(node, name, String(score));
    }
  }
  return draft.toCib();
}

/** 0 for an agent that sets none. */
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

const INTERRUPTIONS = ['stop', 'demote', 'migrate_to'];

function listInterrupted(
  status: ClusterStatus,
  actions: readonly GraphAction[],
  mayMove: (resource: ResourceStatus) => boolean,
): readonly string[] {
  const names = actions.flatMap(action => {
    const { resource, node } = toPlace(action);
    if (action.operation === 'stonith') return getFencingAction(action) === 'on' ? [] : node;
    if (!INTERRUPTIONS.includes(action.operation)) return [];
    const running = findActiveAt(status, { resource, node });
    return running === undefined || mayMove(running) ? [] : resource;
  });
  return [...new Set(names)];
}

/** The effects of a changed CIB, beyond the actions that are due anyway. */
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

/** For a copy that was started by hand. */
export const rehearseAdoption = (plan: Schedule, clearings: readonly Clearing[]): Rehearsal =>
  rehearse(plan, clearOnPaper(plan.status.cib, clearings), isDevice);

/** Both outcomes count: the starts succeed, or they fail again. */
export function rehearseRetry(
  plan: Schedule,
  clearings: readonly Clearing[],
  following: readonly ResourceStatus[] = [],
): Rehearsal {
  const { status } = plan;
  const mayMove = (resource: ResourceStatus): boolean => isDevice(resource) || following.includes(resource);
  const success = rehearse(
    plan,
    assumePromotionScores(status, clearOnPaper(status.cib, clearings), clearings),
    mayMove,
  );
  const isRetried = (action: GraphAction): boolean =>
    action.kind === 'rsc_op' &&
    action.operation === 'start' &&
    clearings.some(({ resource }) => resource === action.resource?.id);
  let outcome = success;
  const started = [...success.started];
  // After a failed start, the scheduler takes the next node, or the next instance of a unique clone, whose failures were cleared.
  const rounds = Math.max(status.nodes.length, clearings.length);
  for (let i = 0; i < rounds && outcome.interrupted.length === 0; i += 1) {
    const starting = outcome.transitions.find(transition => listExecutedActions(transition).some(isRetried));
    if (starting === undefined) break;
    outcome = rehearse(plan, executeWithFailures(starting, isRetried), mayMove);
    started.push(...outcome.started);
  }
  return { ...success, started, interrupted: outcome.interrupted };
}

/** A blocked resource counts as active, so a dependent can start beside it. The next repetition of the stop would end that dependent. */
export function isUndoneByRepeatedStop({ started, end }: Rehearsal): boolean {
  const blocked = readHealingNotes(end.cib).confined.flatMap(({ resource, stop }) =>
    stop?.phase === 'blocked' ? findFamily(end, resource) : [],
  );
  const relatives = started.filter(({ resource }) => blocked.includes(findFamily(end, resource)));
  if (relatives.length === 0) return false;
  return settle(toInput(end, assumeRepeatedStops(end.cib)))
    .transitions.flatMap(listExecutedActions)
    .filter(({ operation }) => INTERRUPTIONS.includes(operation))
    .some(action => relatives.some(place => isSamePlace(place, toPlace(action))));
}
