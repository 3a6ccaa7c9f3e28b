/** A proxy is down, and so is the address that depends on it. A person adds that address for an emergency page, and an attempt finds it. */

import { readHealingNotes } from '../../cib/healing-notes.ts';
import type { Place } from '../../cib/note-fields.ts';
import { isOpenRetry } from '../../cib/retry-note.ts';
import { readServiceNotes } from '../../cib/service-notes.ts';
import { isSafeToRetry } from '../../model/known-agents.ts';
import { findResourceHistory } from '../../operation-history/node-history.ts';
import { isDiscovery } from '../../operation-history/operation-record.ts';
import type { ClusterStatus, ResourceStatus } from '../../status/cluster-status.ts';
import { getServiceId } from '../../status/healing-settings.ts';
import { readFamilies } from '../../transition/families.ts';
import { getTopResource } from './resource-properties.ts';

export interface FoundFollower extends Place {
  readonly part: ResourceStatus;
  /** The service that is tried again. */
  readonly service: string;
}

/** A record has whole seconds, from the clock of its node. */
const TOLERANCE_MS = 2000;

function mayFollow(status: ClusterStatus, part: ResourceStatus): boolean {
  const { agent, activeOn, flags, id } = part;
  if (!readServiceNotes(status.cib).down.has(getServiceId(part))) return false;
  if (agent === undefined || !(isSafeToRetry(agent) || agent.standard === 'systemd')) return false;
  if (activeOn.length !== 1 || flags.failed) return false;
  const { kind } = getTopResource(part);
  const hasFailedStart = status.failures.some(
    ({ resource, record }) => resource === id && record.operation === 'start',
  );
  return (kind === 'primitive' || kind === 'group') && !hasFailedStart;
}

/** The units and the copies without data that a probe has found in the outage of a relative, and that have had no operation since. */
export function listFoundFollowers(status: ClusterStatus): readonly FoundFollower[] {
  const { cib, nodes, nodeHistories } = status;
  const retries = readHealingNotes(cib).retries.filter(
    retry => isOpenRetry(retry) && retry.attempts > 0 && !retry.isRequested,
  );
  if (retries.length === 0) return [];
  const families = readFamilies(cib);
  return nodes.flatMap(({ name: node, online, unclean, activeResources }) =>
    activeResources.flatMap(part => {
      if (!online || unclean || part.pendingAction !== undefined || !mayFollow(status, part)) return [];
      const records = findResourceHistory(nodeHistories.get(node), part.id)?.records ?? [];
      const last = records.toSorted((left, right) => left.call - right.call).at(-1);
      if (last === undefined || !isDiscovery(last)) return [];
      const foundAtMs = (last.lastChange ?? 0) * 1000 + TOLERANCE_MS;
      const retry = retries.find(
        ({ id, since }) => foundAtMs >= since && families.of(id) === families.of(part.id),
      );
      return retry === undefined ? [] : { part, resource: part.id, node, service: retry.id };
    }),
  );
}
