/**
 * The copies that a person may have started during an outage, and that the probes of an attempt have found. One example is the address of
 * an emergency page, while its proxy is down. Another is a unit whose start by hand outlasts the timeout of the probe.
 */

import { readHealingNotes } from '../../cib/healing-notes.ts';
import type { Place } from '../../cib/note-fields.ts';
import { isOpenRetry } from '../../cib/retry-note.ts';
import { readServiceNotes } from '../../cib/service-notes.ts';
import { isSafeToRetry, mayBeUnit } from '../../model/known-agents.ts';
import { EXECUTION } from '../../model/operation-status.ts';
import { findResourceHistory } from '../../operation-history/node-history.ts';
import { isDiscovery, isProbe, type OperationRecord } from '../../operation-history/operation-record.ts';
import type { ClusterStatus, ResourceStatus } from '../../status/cluster-status.ts';
import { getPlaceId, getServiceId } from '../../status/healing-settings.ts';
import { readFamilies } from '../../transition/families.ts';
import { getTopResource } from './resource-properties.ts';

export interface FoundCopy extends Place {
  readonly part: ResourceStatus;
  /** The service that is tried again. */
  readonly service: string;
  /** The probe has timed out. For a unit that is no sign of a fault: it is still starting, or systemd is slow. */
  readonly isUncertain: boolean;
}

/** A record has whole seconds, from the clock of its node. */
const TOLERANCE_MS = 2000;

const isUnit = ({ agent }: ResourceStatus): boolean => agent !== undefined && mayBeUnit(agent);

/** A web server or an address outside of a group moves instead, if a constraint forbids its node. */
function mayStay(status: ClusterStatus, part: ResourceStatus): boolean {
  const { agent, activeOn, flags, id } = part;
  const { kind } = getTopResource(part);
  if (agent === undefined || activeOn.length !== 1 || flags.failed) return false;
  if (kind === 'clone' || kind === 'bundle' || !readServiceNotes(status.cib).down.has(getServiceId(part)))
    return false;
  const hasFailedStart = status.failures.some(
    ({ resource, record }) => resource === id && record.operation === 'start',
  );
  if (isUnit(part)) return true;
  return isSafeToRetry(agent) && (kind === 'group' || !hasFailedStart || mayStartData(status, part));
}

/** To take this copy over, the DC must clear the failure of its node. That can also start a stopped relative with data. */
function mayStartData({ cib, resourceById }: ClusterStatus, { id, activeOn }: ResourceStatus): boolean {
  if (!activeOn.some(({ attributes }) => attributes.has(`fail-count-${id}#start_0`))) return false;
  const families = readFamilies(cib);
  return [...resourceById.values()].some(
    other =>
      other.agent !== undefined &&
      !isSafeToRetry(other.agent) &&
      other.activeOn.length === 0 &&
      families.of(other.id) === families.of(id),
  );
}

function findNewestRecord(
  { nodeHistories }: ClusterStatus,
  { resource, node }: Place,
): OperationRecord | undefined {
  const records = findResourceHistory(nodeHistories.get(node), resource)?.records ?? [];
  return records.toSorted((left, right) => left.call - right.call).at(-1);
}

/** Each has had no operation since that probe. */
export function listFoundCopies(status: ClusterStatus): readonly FoundCopy[] {
  const { cib, nodes } = status;
  const retries = readHealingNotes(cib).retries.filter(
    retry => isOpenRetry(retry) && retry.attempts > 0 && !retry.isRequested,
  );
  if (retries.length === 0) return [];
  const families = readFamilies(cib);
  const byFamily = Map.groupBy(retries, ({ id }) => families.of(id));
  return [...new Set(nodes.flatMap(({ activeResources }) => activeResources))].flatMap(part => {
    const resource = getPlaceId(part);
    const related = byFamily.get(families.of(resource));
    if (related === undefined || part.pendingAction !== undefined) return [];
    const copies = part.activeOn.flatMap(({ name: node, online, unclean }) => {
      const last = findNewestRecord(status, { resource, node });
      if (!online || unclean || last === undefined || !isProbe(last)) return [];
      const isUncertain = isUnit(part) && last.executionStatus === EXECUTION.timeout;
      const retry = related.find(({ since }) => (last.lastChange ?? 0) * 1000 + TOLERANCE_MS >= since);
      return retry !== undefined && (isUncertain || isDiscovery(last))
        ? { part, resource, node, service: retry.id, isUncertain }
        : [];
    });
    if (copies.length < part.activeOn.length) return [];
    return copies.some(({ isUncertain }) => isUncertain) || mayStay(status, part) ? copies : [];
  });
}

export const describeFoundCopy = ({ resource, node, service, isUncertain }: FoundCopy): string =>
  isUncertain
    ? `No attempt starts ${resource} while its probe on ${node} times out: it may be starting there.`
    : `${resource} was found running on ${node}, and no attempt interrupts it. After the repair, run "crm resource cleanup ${service}".`;
