/** The states of the services in the rows of the overview. */

import { formatIsoTime } from '../report/status/operation-text.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import type { ResourceRow, RowService } from './rows.ts';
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

export interface TroubledRow {
  readonly row: ResourceRow;
  readonly service: RowService;
  /** The rows of its primitives that do not serve. */
  readonly parts: readonly ResourceRow[];
}

/** The services that are down, unstable or unknown. If some members of one still work, the others stand for it. */
export function listTroubledRows(rows: readonly ResourceRow[]): readonly TroubledRow[] {
  const byParent = Map.groupBy(rows, ({ parent }) => parent);
  const listPrimitives = (row: ResourceRow): readonly ResourceRow[] =>
    row.kind === 'primitive' ? [row] : (byParent.get(row.id) ?? []).flatMap(listPrimitives);
  return rows.flatMap(row => {
    const { service } = row;
    if (service === undefined || service.state === 'changing' || service.parts.length === 0) return [];
    const wanted = listPrimitives(row).filter(
      ({ id, state }) => state !== 'off' || service.parts.includes(id),
    );
    const parts = wanted.filter(({ id }) => service.parts.includes(id));
    const isWhole = service.lacksPrimary || row.kind === 'bundle' || parts.length === wanted.length;
    if (isWhole) return { row, service, parts };
    return parts.map(part => ({
      row: part,
      service: part.remark === 'unstable' ? { ...service, state: 'unstable' } : service,
      parts: [part],
    }));
  });
}
