/** The states of the services in the rows of the overview. */

import { formatIsoTime } from '../report/status/operation-text.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import type { ResourceRow } from './rows.ts';
import type { ServiceState } from './service-states.ts';
import { listNotChecked, listNotServing } from './serving.ts';

/** The cells stay as the scheduler has them. The state of a row follows that of its service. */
export function addServiceStates(
  rows: readonly ResourceRow[],
  services: ReadonlyMap<string, ServiceState>,
): readonly ResourceRow[] {
  let service: ServiceState | undefined;
  return rows.map(row => {
    if (row.parent === null) service = services.get(row.id);
    if (service === undefined) return row;
    if (row.parent !== null) return correctRow(row, service);
    const { state, since, parts, lacksPrimary } = service;
    return {
      ...correctRow(row, service),
      service: { state, since: since === undefined ? null : formatIsoTime(since), parts, lacksPrimary },
    };
  });
}

function correctRow(row: ResourceRow, { state, parts, unstableParts }: ServiceState): ResourceRow {
  if (state === 'changing' && row.state === 'failed') return { ...row, state: 'busy', remark: 'waiting' };
  if (row.parent !== null && !parts.includes(row.id)) return row;
  if (state === 'unknown' && row.remark === 'not running') return { ...row, state, remark: 'not probed' };
  return state === 'unstable' || unstableParts.includes(row.id)
    ? { ...row, state: 'failed', remark: 'unstable' }
    : row;
}

/** The cells stay as they are, so a load balancer that asks for a role gets the same answer. */
export function addCheckStates(rows: readonly ResourceRow[], status: ClusterStatus): readonly ResourceRow[] {
  const notServing = new Set(listNotServing(status).flatMap(({ id, service }) => [id, service]));
  const notChecked = new Set(listNotChecked(status).map(({ id }) => id));
  return rows.map(row => {
    if (notServing.has(row.id) && row.state !== 'failed')
      return { ...row, state: 'failed', remark: 'not serving' };
    return notChecked.has(row.id) && row.remark === '' ? { ...row, remark: 'not checked' } : row;
  });
}
