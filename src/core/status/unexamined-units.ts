/** The executor of 0.5.0 has examined no unit. So after the upgrade, the probes of one attempt must do that. */

import type { Place } from '../cib/note-fields.ts';
import { isSafeToRetry } from '../model/known-agents.ts';
import { isFailure } from '../operation-history/operation-record.ts';
import { attribute } from '../xml/element.ts';
import type { ClusterStatus } from './cluster-status.ts';
import { findPlacedResource } from './healing-settings.ts';
import { findLastRecord } from './place-records.ts';

export function hasOldStop(status: ClusterStatus, place: Place): boolean {
  const agent = findPlacedResource(status, place.resource)?.agent;
  if (agent?.standard !== 'systemd' || isSafeToRetry(agent)) return false;
  const last = findLastRecord(status, place);
  // A stop on paper has no trait either.
  const isReal = last !== undefined && attribute(last.xml, 'crm-debug-origin') !== 'crm_simulate';
  return isReal && last.operation === 'stop' && !isFailure(last) && last.unitTrait === undefined;
}
