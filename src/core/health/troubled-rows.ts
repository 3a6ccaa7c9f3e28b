/** Selects the rows of the overview that need attention. The page runs this, so it imports no finder. */

import type { ResourceRow, RowService } from './rows.ts';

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
