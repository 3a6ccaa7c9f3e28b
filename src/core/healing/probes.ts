/**
 * The probes before a retry: somebody may have started the service by hand. The failures stay meanwhile, so nothing starts, and the
 * status keeps the cause.
 *
 * An attempt notes the call id of the last operation at each of its places. The probe there is *outstanding* until that id changes.
 * A *discovery* is a probe that has found a copy.
 */

import { type Clearing, type LateProbe, listResources, readHealingNotes } from '../cib/healing-notes.ts';
import { findNodeState } from '../cib/node-state.ts';
import { formatPlace, type Place } from '../cib/note-fields.ts';
import {
  type Attempt,
  type AttemptPlace,
  getHoldKind,
  isAttempting,
  isOpenRetry,
  type Probing,
  type Retry,
} from '../cib/retry-note.ts';
import { probeElectsPrimary } from '../model/known-agents.ts';
import { EXECUTION, OCF } from '../model/operation-status.ts';
import { lastRecordId } from '../operation-history/format-record.ts';
import { findHistoryElement } from '../operation-history/node-history.ts';
import { isDiscovery, isPending, OperationRecord } from '../operation-history/operation-record.ts';
import { getTopResource } from '../report/status/resource-properties.ts';
import { editNodeElements } from '../scheduler/explain/edit-parts.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../status/cluster-status.ts';
import { followsLateProbe } from '../status/fenced-failures.ts';
import { findPlacedResource, getPlaceId } from '../status/healing-settings.ts';
import { findLastRecord } from '../status/place-records.ts';
import { isProbe, toPlace } from '../transition/actions.ts';
import { listActions } from '../transition/continuation.ts';
import type { GraphAction, GraphInput, TransitionGraph } from '../transition/graph.ts';
import { child, idOf, withAttribute, withAttributes, withChildren, type XmlElement } from '../xml/element.ts';
import { listAttemptClearings } from './choices.ts';
import { findMissingSetting } from './coverage.ts';
import { rehearseAdoption } from './rehearse.ts';
import {
  endsWithDiscovery,
  endsWithFault,
  isFault,
  isWorking,
  listExecutedActions,
  listFailedServices,
  type Service,
} from './services.ts';
import { listStandIns } from './yielding.ts';

/** The call id of a place that needs no probe. No record has it. */
const NO_CALL = -2;

/** The places of an attempt. Each resource that it would start or promote is probed on all nodes on which it does not run. */
export function listPlaces(status: ClusterStatus, started: readonly Place[]): readonly AttemptPlace[] {
  const targetsByResource = Map.groupBy(started, ({ resource }) => resource);
  return [...targetsByResource].flatMap(([resource, targets]) =>
    status.nodes.flatMap(({ name: node, activeResources }) => {
      const place = { resource, node };
      const isActive = activeResources.some(part => getPlaceId(part) === resource);
      if (!isActive && !isProbeHarmful(status, place))
        return { ...place, call: findLastRecord(status, place)?.call ?? NO_CALL };

      // A target without a probe is listed, too, so that a failure there belongs to the attempt.
      return targets.some(target => target.node === node) ? { ...place, call: NO_CALL } : [];
    }),
  );
}

/** The place that a following address leaves. No probe runs there. */
export const toLeftPlace = (place: Place): AttemptPlace => ({ ...place, call: NO_CALL, isLeft: true });

/**
 * The probe of an agent such as `redis` can record a copy as the primary. It is also needless: each node may run a replica, so none
 * can run twice. But only another probe can replace one that has failed.
 */
function isProbeHarmful(status: ClusterStatus, place: Place): boolean {
  const resource = findPlacedResource(status, place.resource);
  if (resource?.agent === undefined || !probeElectsPrimary(resource.agent)) return false;
  return getTopResource(resource).flags.promotable && !endsWithFault(status, place);
}

function readLastRecord(cib: XmlElement, { resource, node }: Place): OperationRecord | undefined {
  const histories = findHistoryElement(findNodeState(cib, node));
  const history = histories && child(histories, 'lrm_resource', resource);
  const last = history && child(history, 'lrm_rsc_op', lastRecordId(resource));
  return last && new OperationRecord(last);
}

const markForProbe = (history: XmlElement): XmlElement => withAttribute(history, 'needs-probe', 'true');

const listProbingAttempts = (cib: XmlElement): readonly Attempt[] =>
  readHealingNotes(cib)
    .retries.filter(isAttempting)
    .filter(retry => retry.state === 'probing' || retry.probes === 'repeated');

/** Makes the probe at this place outstanding again. */
export function renewPlace(status: ClusterStatus, place: AttemptPlace): AttemptPlace {
  const node = status.nodeByName.get(place.node);
  if (!node?.online || node.pending || isProbeHarmful(status, place)) return place;
  return { ...place, call: findLastRecord(status, place)?.call ?? NO_CALL };
}

export const listOutstanding = (cib: XmlElement, { places }: Attempt): readonly AttemptPlace[] =>
  places.filter(place => readLastRecord(cib, place)?.call === place.call);

/**
 * The scheduler's input, in which the outstanding probes are due. Until the last one, a copy that was found counts as not probed
 * either: a database would be stopped because its file system has not been found yet.
 */
export function requestProbes(cib: XmlElement): XmlElement {
  let input = cib;
  const editHistory = (
    { resource, node }: Place,
    change: (history: XmlElement) => XmlElement | undefined,
  ): void => {
    input = editNodeElements(input, node, {
      history: history => (idOf(history) === resource ? change(history) : history),
    });
  };
  const dropHistory = (): undefined => undefined;

  for (const retry of listProbingAttempts(cib)) {
    // After the last probe, the scheduler gets all results, also the found copies.
    const outstanding = listOutstanding(cib, retry);
    if (outstanding.length === 0) continue;

    for (const place of retry.places) {
      const last = readLastRecord(cib, place);

      // At a place without a probe of this attempt, a discovery is older. The scheduler must still see that copy.
      const hasFoundCopy = place.call !== NO_CALL && last !== undefined && isDiscovery(last);
      if (outstanding.includes(place)) editHistory(place, markForProbe);
      else if (hasFoundCopy) editHistory(place, dropHistory);
    }
  }
  return input;
}

/**
 * The scheduler probes a found copy again (`requestProbes`), and that result aborts the transition. So that probe waits for the outstanding
 * ones, which a `batch-limit` would otherwise never reach. It waits for none that has inputs itself: that could close a cycle.
 */
export function deferRepeatedProbes({ graph, status: { cib } }: Schedule): TransitionGraph {
  let { synapses } = graph;
  for (const retry of listProbingAttempts(cib)) {
    const outstanding = listOutstanding(cib, retry);
    const probed = retry.places.filter(place => place.call !== NO_CALL && !outstanding.includes(place));
    const readyProbes = synapses.flatMap(({ inputs, actions }) =>
      inputs.length > 0 ? [] : actions.filter(action => isProbeAt(outstanding, action)),
    );
    synapses = synapses.map(synapse =>
      synapse.actions.some(action => isProbeAt(probed, action))
        ? { ...synapse, inputs: [...synapse.inputs, ...readyProbes.map(toInput)] }
        : synapse,
    );
  }
  return synapses === graph.synapses ? graph : { ...graph, synapses };
}

const toInput = ({ kind, id }: GraphAction): GraphInput => ({ kind, id, attributes: {} });

const isProbeAt = (places: readonly Place[], action: GraphAction): boolean =>
  isProbe(action) &&
  places.some(({ resource, node }) => resource === action.resource?.id && node === action.node?.name);

/**
 * Ends the wait for each probe that the schedule lacks, unless its node is joining. There is no probe on a node that is offline or
 * has `resource-discovery=never`, or of the connection to a stopped container.
 */
export function dropImpossibleProbes<Own extends Attempt>(plan: Schedule, retry: Own): Own {
  const { cib, nodeByName } = plan.status;
  const planned = new Set(listExecutedActions(plan).filter(isProbe).map(toPlace).map(formatPlace));
  const isJoining = ({ node }: Place): boolean => nodeByName.get(node)?.pending === true;
  const impossible = listOutstanding(cib, retry).filter(
    place => !planned.has(formatPlace(place)) && !isJoining(place),
  );
  return {
    ...retry,
    places: retry.places.map(place => (impossible.includes(place) ? { ...place, call: NO_CALL } : place)),
  };
}

/**
 * The probes that outlast their attempt. The first failed stop ends an attempt, and must not turn that of another node into a reason
 * for a fencing. So such a probe, and the stop after it, still count as part of the attempt. `retries` are the next notes.
 */
export function followLateProbes(cib: XmlElement, retries: readonly Retry[]): readonly LateProbe[] {
  const continuing = new Set(retries.filter(isAttempting).map(({ id }) => id));
  const ofEndedAttempts = listProbingAttempts(cib)
    .filter(({ id }) => !continuing.has(id))
    .flatMap(({ places }) => {
      const attempted = listResources(places);
      return places.map(place => ({ ...place, attempted }));
    });

  // A new note replaces an earlier one of the same place.
  const { lateProbes } = readHealingNotes(cib);
  const probes = new Map([...lateProbes, ...ofEndedAttempts].map(probe => [formatPlace(probe), probe]));
  return [...probes.values()].filter(probe => isUnsettled(cib, probe));
}

/** Whether the probe is outstanding or has failed, or its stop is running or has failed. */
function isUnsettled(cib: XmlElement, probe: LateProbe): boolean {
  const last = readLastRecord(cib, probe);
  if (last === undefined || probe.call === NO_CALL) return false;
  if (isPending(last)) return last.operation === 'stop';
  return last.call === probe.call || (followsLateProbe(probe, last) && isFault(last));
}

/** Whether a probe has reported a copy that the cluster cannot take over, such as the address on another link of its host. */
export const hasMissedCopy = (status: ClusterStatus, { places }: Probing): boolean =>
  places.some(place => place.call !== NO_CALL && findLastRecord(status, place)?.unitTrait === 'run-by-hand');

/**
 * The scheduler's input, in which each stand-in counts as stopped, because the scheduler would otherwise stop it.
 * When its resource could start anywhere, the copy is visible again, or probed.
 */
export function hideStandIns(input: XmlElement, plan: Schedule): XmlElement {
  return listStandIns(plan).reduce(
    (cib, { resource, node, needsProbe }) =>
      editNodeElements(cib, node, {
        history: history => {
          if (idOf(history) !== resource) return history;
          const hidden = hideCopy(history);
          return needsProbe ? markForProbe(hidden) : hidden;
        },
      }),
    input,
  );
}

/** Leaves only the last record, as "not running". Its trait keeps the attempts from starting a second copy: see `hasMissedCopy`. */
function hideCopy(history: XmlElement): XmlElement {
  const lastRecords = history.children.filter(record => idOf(record) === lastRecordId(idOf(history) ?? ''));
  const result = { 'op-status': EXECUTION.done, 'rc-code': OCF.notRunning, 'unit-trait': 'run-by-hand' };
  return withChildren(
    history,
    lastRecords.map(record => withAttributes(record, result)),
  );
}

/**
 * Whether `plan`, which has these copies as stopped, starts one of their resources without a new probe of the copy. The schedule with the
 * visible copies can lack that start just because of them.
 */
export function startsBesideStandIn(plan: Schedule, standIns: readonly Place[]): boolean {
  if (standIns.length === 0) return false;
  const actions = listActions(plan.graph.synapses);
  return standIns.some(
    copy =>
      actions.some(({ operation, resource }) => operation === 'start' && resource?.id === copy.resource) &&
      !listExecutedActions(plan).some(action => isProbeAt([copy], action)),
  );
}

/**
 * The clearings that adopt the copies which probes have found.
 * The scheduler would stop a copy on a barred node, so the failures that bar it are cleared.
 */
export function keepFoundCopies(plan: Schedule): readonly Clearing[] {
  const { retries } = readHealingNotes(plan.status.cib);
  const clearings = listFailedServices(plan).flatMap(service => {
    // Without an outage, a probe clears no failure.
    const retry = retries.find(({ id }) => id === service.id);
    return retry === undefined ? [] : listAdoptionClearings(plan, service, retry);
  });
  if (clearings.length === 0) return [];

  // The copy does not stay at the cost of another service.
  return rehearseAdoption(plan, clearings).interrupted.length === 0 ? clearings : [];
}

function listAdoptionClearings(plan: Schedule, service: Service, retry: Retry): readonly Clearing[] {
  const isFound = (part: ResourceStatus, { name: node }: NodeStatus): boolean =>
    isWorking(part) && endsWithDiscovery(plan.status, { resource: getPlaceId(part), node });
  const barredNodesWithCopy = service.failures.flatMap(({ instances, host, isBarring, isFatal }) =>
    instances.flatMap(part =>
      part.activeOn.filter(node => (isFatal || (isBarring && node === host)) && isFound(part, node)),
    ),
  );

  const isRequested = isOpenRetry(retry) && retry.isRequested;
  const clearings = [...new Set(barredNodesWithCopy)].flatMap(({ name }) =>
    listAttemptClearings(plan, service, { kind: 'node', node: name }, { isRequested }),
  );
  if (clearings.length === 0) return [];

  // The services after the copy would start, too, and a person may be repairing their data. So they need a request or their setting.
  // A request does not count yet while the note still has the hold `no-setting`.
  if (isRequested && getHoldKind(retry) !== 'no-setting') return clearings;
  const { started } = rehearseAdoption(plan, clearings);
  return findMissingSetting(plan, started) === undefined ? clearings : [];
}
