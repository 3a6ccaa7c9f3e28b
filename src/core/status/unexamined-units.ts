/** The executor of 0.5.0 has examined no unit. So after the upgrade, the probes of one attempt must do that. */

import type { Place } from '../cib/note-fields.ts';
import { isSafeToRetry } from '../model/known-agents.ts';
import { lastRecordId } from '../operation-history/format-record.ts';
import { findResourceHistory } from '../operation-history/node-history.ts';
import { isFailure } from '../operation-history/operation-record.ts';
import { attribute } from '../xml/element.ts';
import type { ClusterStatus } from './cluster-status.ts';
import { findPlacedResource } from './healing-settings.ts';

export function hasOldStop(status: ClusterStatus, { resource, node }: Place): boolean {
  const agent = findPlacedResource(status, resource)?.agent;
  if (agent?.standard !== 'systemd' || isSafeToRetry(agent)) return false;
  const records = findResourceHistory(status.nodeHistories.get(node), resource)?.records ?? [];
  const last = records.find(({ id }) => id === lastRecordId(resource));
  // A stop on paper has no trait either.
  const isReal = last !== undefined && attribute(last.xml, 'crm-debug-origin') !== 'crm_simulate';
  return isReal && last.operation === 'stop' && !isFailure(last) && last.unitTrait === undefined;
}
