/** What a person wants to know about a service: its state, its addresses, its checks, and the nodes that are ready for it. */

import { memoize } from '../../core/base/memoize.ts';
import { compareText } from '../../core/base/text.ts';
import { isCompanion } from '../../core/cib/service-parts.ts';
import type { Routing } from '../../core/events/failed-checks.ts';
import { isAddress, readServiceAddress } from '../../core/health/addresses.ts';
import { listLeaves } from '../../core/health/copies.ts';
import { judgeRecovery, type Recovery } from '../../core/health/recovery.ts';
import { judgeServices, listSupplies, type ServiceState } from '../../core/health/service-states.ts';
import { listCheckedCopies } from '../../core/health/serving.ts';
import { findWholeService } from '../../core/health/whole-service.ts';
import { hideEmbedded } from '../../core/model/secrets.ts';
import type { CheckNote } from '../../core/model/url-check.ts';
import { isProbe } from '../../core/operation-history/operation-record.ts';
import { findRunBegin } from '../../core/operation-history/runs.ts';
import { getDisplayId } from '../../core/report/status/resource-properties.ts';
import type { ClusterStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import { listRecords } from '../../core/status/history/doubts.ts';
import type { Places } from '../base/places.ts';
import { type JobSummary, summarizeJobs } from './jobs.ts';
import { judgeReadiness, type Readiness } from './service-readiness.ts';

export interface ServiceFacts {
  /** The id of its main resource. */
  readonly id: string;
  readonly state: ServiceState['state'];
  /** In milliseconds since 1970, like all times here. */
  readonly since: number | undefined;
  /** It runs, and `since` is only the time of a probe, as after a cleanup. */
  readonly mayBeEarlier: boolean;
  /** The primitives that do not serve, or are unstable. */
  readonly missing: readonly string[];
  readonly lacksPrimary: boolean;
  /** Only for an unstable service. */
  readonly recovery: Recovery | undefined;
  readonly isFenceDevice: boolean;
  /** The record of events has its downtime. */
  readonly hasDowntime: boolean;
  readonly addresses: readonly { readonly address: string; readonly nodes: readonly string[] }[];
  readonly checks: readonly ServiceCheck[];
  readonly jobs: readonly JobSummary[];
  readonly nodes: readonly Readiness[];
}

export interface ServiceCheck {
  readonly resource: string;
  /** The URL without its secrets. */
  readonly url: string;
  /** One for each node on which the resource works. */
  readonly results: readonly CheckResult[];
}

export interface CheckResult {
  readonly node: string;
  readonly state: CheckNote['state'] | 'unchecked';
  /** The last answer of a service that is `not-serving`, and the time of the first bad one. */
  readonly reason: string | undefined;
  readonly since: number | undefined;
}

/** Absent for an id that is not configured. */
export function describeService(status: ClusterStatus, id: string, places: Places): ServiceFacts | undefined {
  const tops = findWholeService(status, id);
  const [main] = tops;
  if (main === undefined) return undefined;

  const leaves = tops.flatMap(listLeaves);
  return {
    id: main.id,
    ...judgeState(status, tops),
    hasDowntime: listDowntimeParts(status, id).length > 0,
    addresses: listAddresses(status, leaves),
    checks: listChecks(status, leaves),
    jobs: summarizeJobs(status, leaves),
    nodes: judgeReadiness(status, tops, places),
  };
}

/** The first of these states that a resource of the service has is that of the whole. */
const STATE_ORDER: readonly ServiceState['state'][] = [
  'down',
  'unknown',
  'unstable',
  'changing',
  'off',
  'running',
];

const judgeAllServices = memoize((status: ClusterStatus) => judgeServices(status));

function judgeState(status: ClusterStatus, tops: readonly ResourceStatus[]) {
  const all = judgeAllServices(status);
  const [main, ...addresses] = tops.flatMap(({ id }) => all.get(id) ?? []);
  // The stop of a service stops its address, too. A service continues without an address that is switched off.
  const counted = main?.state === 'off' ? [] : addresses.filter(({ state }) => state !== 'off');
  const states = main === undefined ? [] : [main, ...counted];

  const state = STATE_ORDER.find(name => states.some(other => other.state === name)) ?? 'unknown';
  const times = states.flatMap(other => (other.state === state ? (other.since ?? []) : []));
  // It runs since its last part does, and has been in trouble since the first one.
  const chooseTime = state === 'running' ? Math.max : Math.min;
  return {
    state,
    since: times.length === 0 ? undefined : chooseTime(...times),
    mayBeEarlier: state === 'running' && times.length > 0 && beginsWithProbe(status, tops),
    missing: states.flatMap(({ parts }) => parts),
    lacksPrimary: main?.lacksPrimary === true,
    recovery:
      state === 'unstable'
        ? judgeRecovery(
            status,
            states.flatMap(other => (other.state === state ? other.id : [])),
          )
        : undefined,
    isFenceDevice: main?.isFenceDevice === true,
  };
}

/** Whether the latest begin of a copy is a probe, which has found it running. */
function beginsWithProbe(status: ClusterStatus, tops: readonly ResourceStatus[]): boolean {
  const begins = tops
    .flatMap(listLeaves)
    .flatMap(leaf => leaf.activeOn.flatMap(node => findRunBegin(listRecords(status, leaf, node)) ?? []));
  const latest = Math.max(...begins.map(({ lastChange = 0 }) => lastChange));
  return begins.filter(({ lastChange = 0 }) => lastChange === latest).every(isProbe);
}

function listAddresses(status: ClusterStatus, leaves: readonly ResourceStatus[]): ServiceFacts['addresses'] {
  const byAddress = Map.groupBy(leaves, leaf => readServiceAddress(status, leaf));
  return [...byAddress].flatMap(([address, instances]) =>
    address === undefined
      ? []
      : { address, nodes: instances.flatMap(({ activeOn }) => activeOn.map(({ name }) => name)) },
  );
}

function listChecks(status: ClusterStatus, leaves: readonly ResourceStatus[]): readonly ServiceCheck[] {
  const urls = new Map(leaves.map(leaf => [getDisplayId(leaf), leaf.meta.get('check-url')]));
  const listResults = (resource: string): readonly CheckResult[] =>
    listCheckedCopies(status)
      .filter(({ id }) => id === resource)
      .map(({ node, note }) => ({
        node: node.name,
        state: note?.state ?? ('unchecked' as const),
        reason: note?.reason,
        since: note?.since === undefined ? undefined : note.since * 1000,
      }))
      .sort((left, right) => compareText(left.node, right.node));

  return [...urls].flatMap(([resource, url]) =>
    url === undefined ? [] : { resource, url: hideEmbedded(url), results: listResults(resource) },
  );
}

/**
 * The primitives whose absence is downtime of the service. Empty if the record of events cannot tell: it has no absences of a fence
 * device, and has those of a unique clone, or of a bundle without a primitive, only for each instance. No client waits for a companion.
 */
export function listDowntimeParts(status: ClusterStatus, id: string): readonly string[] {
  const tops = findWholeService(status, id);
  const leaves = tops.flatMap(
    top => top.bundle?.replicas.flatMap(({ child }) => child ?? []) ?? listLeaves(top),
  );
  const hasInstances = tops.some(({ kind, flags }) => kind === 'clone' && flags.unique);
  if (hasInstances || isCompanion(status.cib, id) || leaves.some(({ flags }) => flags.fenceDevice)) return [];

  // A member that is switched off would keep the service down for ever.
  const needed = listSupplies(status).flatMap(supply => (tops.includes(supply.top) ? supply.needed : []));
  const counted = leaves.some(leaf => needed.includes(leaf))
    ? leaves.filter(leaf => needed.includes(leaf))
    : leaves;
  return [...new Set(counted.map(getDisplayId))];
}

export function findRouting(status: ClusterStatus, id: string): Routing {
  const { several = [], single = [] } = Object.groupBy(findWholeService(status, id), ({ kind }) =>
    kind === 'clone' || kind === 'bundle' ? 'several' : 'single',
  );
  return {
    cloned: [...new Set(several.flatMap(listLeaves).map(getDisplayId))],
    addresses: single
      .flatMap(listLeaves)
      .filter(isAddress)
      .map(({ id: resource, activeOn }) => ({ resource, node: activeOn[0]?.name })),
  };
}
