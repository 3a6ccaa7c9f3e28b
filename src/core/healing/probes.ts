/**
 * The probes before a retry: somebody may have started the service by hand. The failures stay meanwhile, so nothing starts, and the
 * status keeps the cause.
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
} from './services.ts';
import { listStandIns } from './yielding.ts';

const NO_CALL = -2;

/** Each resource that the attempt would start or promote is probed on all nodes on which it does not run. */
export function listPlaces(status: ClusterStatus, started: readonly Place[]): readonly AttemptPlace[] {
  return [...Map.groupBy(started, ({ resource }) => resource)].flatMap(([resource, targets]) =>
    status.nodes.flatMap(({ name: node, activeResources }) => {
      if (
        activeResources.some(part => getPlaceId(part) === resource) ||
        isProbeHarmful(status, { resource, node })
      )
        return targets.some(target => target.node === node) ? { resource, node, call: NO_CALL } : [];
      return { resource, node, call: findLastRecord(status, { resource, node })?.call ?? NO_CALL };
    }),
  );
}

/** No probe runs there. */
export const toLeftPlace = (place: Place): AttemptPlace => ({ ...place, call: NO_CALL, isLeft: true });

/** Each node may run a replica, so none can run twice. But only another probe can replace one that has failed. */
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
  const edit = ({ resource, node }: Place, change: (history: XmlElement) => XmlElement | undefined): void => {
    input = editNodeElements(input, node, {
      history: history => (idOf(history) === resource ? change(history) : history),
    });
  };
  for (const retry of listProbingAttempts(cib)) {
    const outstanding = listOutstanding(cib, retry);
    for (const place of outstanding.length === 0 ? [] : retry.places) {
      const last = readLastRecord(cib, place);
      if (outstanding.includes(place)) edit(place, markForProbe);
      else if (place.call !== NO_CALL && last !== undefined && isDiscovery(last))
        edit(place, () => undefined);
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
    const first = synapses.flatMap(({ inputs, actions }) =>
      inputs.length > 0 ? [] : actions.filter(action => isProbeAt(outstanding, action)),
    );
    synapses = synapses.map(synapse =>
      synapse.actions.some(action => isProbeAt(probed, action))
        ? { ...synapse, inputs: [...synapse.inputs, ...first.map(toInput)] }
        : synapse,
    );
  }
  return synapses === graph.synapses ? graph : { ...graph, synapses };
}

const toInput = ({ kind, id }: GraphAction): GraphInput => ({ kind, id, attributes: {} });

const isProbeAt = (places: readonly Place[], action: GraphAction): boolean =>
  isProbe(action) &&
  places.some(({ resource, node }) => resource === action.resource?.id && node === action.node?.name);

/** There is none on a node that is offline or has `resource-discovery=never`, or of the connection to a stopped container. */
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

/** `retries` are the next notes. The first failed stop ends an attempt, and must not turn that of another node into a reason for a fencing. */
export function followLateProbes(cib: XmlElement, retries: readonly Retry[]): readonly LateProbe[] {
  const known = readHealingNotes(cib);
  const running = new Set(retries.filter(isAttempting).map(({ id }) => id));
  const ended = listProbingAttempts(cib)
    .filter(({ id }) => !running.has(id))
    .flatMap(({ places }) => {
      const attempted = listResources(places);
      return places.map(place => ({ ...place, attempted }));
    });
  const probes = new Map([...known.lateProbes, ...ended].map(probe => [formatPlace(probe), probe]));
  return [...probes.values()].filter(probe => {
    const last = readLastRecord(cib, probe);
    if (last === undefined || probe.call === NO_CALL) return false;
    if (isPending(last)) return last.operation === 'stop';
    return last.call === probe.call || (followsLateProbe(probe, last) && isFault(last));
  });
}

/** A host has the address on another link, or runs the program outside of its unit. So the cluster cannot take that copy over. */
export const hasMissedCopy = (status: ClusterStatus, { places }: Probing): boolean =>
  places.some(place => place.call !== NO_CALL && findLastRecord(status, place)?.unitTrait === 'run-by-hand');

/** In the scheduler's input, a stand-in is such a copy, too. When its resource could start anywhere, it is visible again, or probed. */
export function hideStandIns(input: XmlElement, plan: Schedule): XmlElement {
  const hide = (history: XmlElement): XmlElement => {
    const last = history.children.filter(record => idOf(record) === lastRecordId(idOf(history) ?? ''));
    return withChildren(
      history,
      last.map(record =>
        withAttributes(record, {
          'op-status': EXECUTION.done,
          'rc-code': OCF.notRunning,
          'unit-trait': 'run-by-hand',
        }),
      ),
    );
  };
  return listStandIns(plan).reduce(
    (cib, { resource, node, needsProbe }) =>
      editNodeElements(cib, node, {
        history: history => {
          if (idOf(history) !== resource) return history;
          return needsProbe ? markForProbe(hide(history)) : hide(history);
        },
      }),
    input,
  );
}

/** `plan` has these copies as stopped. The schedule that had them can lack a start just because of them. */
export function startsBesideStandIn(plan: Schedule, standIns: readonly Place[]): boolean {
  if (standIns.length === 0) return false;
  const actions = listActions(plan.graph.synapses);
  return standIns.some(
    copy =>
      actions.some(({ operation, resource }) => operation === 'start' && resource?.id === copy.resource) &&
      !listExecutedActions(plan).some(action => isProbeAt([copy], action)),
  );
}

/** A copy that a probe has found stays, so the failures that bar its node are cleared. That must not interrupt another one. */
export function keepFoundCopies(plan: Schedule): readonly Clearing[] {
  const { status } = plan;
  const { retries } = readHealingNotes(status.cib);
  const isFound = (part: ResourceStatus, { name: node }: NodeStatus): boolean =>
    isWorking(part) && endsWithDiscovery(status, { resource: getPlaceId(part), node });
  const clearings = listFailedServices(plan).flatMap(service => {
    const retry = retries.find(({ id }) => id === service.id);
    if (retry === undefined) return [];
    const isRequested = isOpenRetry(retry) && retry.isRequested;
    const found = service.failures.flatMap(({ instances, host, isBarring, isFatal }) =>
      instances.flatMap(part =>
        part.activeOn.filter(node => (isFatal || (isBarring && node === host)) && isFound(part, node)),
      ),
    );
    const own = [...new Set(found)].flatMap(({ name }) =>
      listAttemptClearings(plan, service, { kind: 'node', node: name }, { isRequested }),
    );
    if (own.length === 0 || (isRequested && getHoldKind(retry) !== 'no-setting')) return own;
    // The services after the copy would start, too.
    return findMissingSetting(plan, rehearseAdoption(plan, own).started) === undefined ? own : [];
  });
  return clearings.length > 0 && rehearseAdoption(plan, clearings).interrupted.length === 0 ? clearings : [];
}
