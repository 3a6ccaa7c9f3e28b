/**
 * In maintenance mode, the services of a node continue when its cluster software is stopped. After the end of the
 * maintenance the cluster would start them on other nodes, too, because a node that has left cleanly counts as stopped.
 */

import type { Instant } from '../../../base/time.ts';
import { readClusterOptions } from '../../../cib/cluster-options.ts';
import { hasLeftCleanly } from '../../../cib/node-state.ts';
import { sectionOf } from '../../../cib/sections.ts';
import { findHistoryElement } from '../../../operation-history/node-history.ts';
import { mayBeActive, readOperationRecords } from '../../../operation-history/operation-record.ts';
import { attribute, child, childrenNamed, walk, type XmlElement } from '../../../xml/element.ts';

interface CibChange {
  readonly before: XmlElement;
  readonly after: XmlElement;
  readonly now: Instant;
}

/** Why the maintenance must not end with this change, if it does. */
export function explainUnsafeMaintenanceEnd({ before, after, now }: CibChange): string | undefined {
  if (sectionOf(before, 'crm_config') === sectionOf(after, 'crm_config')) return undefined;
  const endsMaintenance = isInMaintenance(before, now) && !isInMaintenance(after, now);
  if (!endsMaintenance) return undefined;

  for (const state of childrenNamed(sectionOf(after, 'status') ?? after, 'node_state')) {
    if (!hasLeftCleanly(state) && !isLeaving(state)) continue;
    const service = findActiveService(state);
    if (service === undefined) continue;

    const node = attribute(state, 'uname') ?? '';
    const verb = isLeaving(state) ? 'is being' : 'was';
    const wayOut = `start Pacemaker there first, or, if the host is off, run: stonith_admin --confirm ${node}`;
    return `${service} may still run on ${node}, which ${verb} stopped in maintenance mode: ${wayOut}`;
  }
  return undefined;
}

const isInMaintenance = (cib: XmlElement, now: Instant): boolean =>
  readClusterOptions(cib, { now }).flag('maintenance-mode');

/** The DC may have ordered the exit of such a node already, without a stop of its services. */
function isLeaving(state: XmlElement): boolean {
  const attributes = child(state, 'transient_attributes');
  if (attributes === undefined || attribute(state, 'crmd') !== 'online') return false;
  return [...walk(attributes)].some(
    pair => attribute(pair, 'name') === 'shutdown' && Number(attribute(pair, 'value')) > 0,
  );
}

function findActiveService(state: XmlElement): string | undefined {
  const resources = findHistoryElement(state)?.children ?? [];
  const active = resources.find(
    resource => attribute(resource, 'class') !== 'stonith' && mayBeActive(readOperationRecords(resource)),
  );
  return active && attribute(active, 'id');
}
