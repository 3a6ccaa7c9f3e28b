/** The difference between two overviews, so that a page receives only new and changed parts. */
import type { Overview } from './overview.ts';
import type { ResourceRow } from './rows.ts';

export interface OverviewChange extends Partial<Omit<Overview, 'resources'>> {
  readonly version: string;
  /** New and changed rows. */
  readonly rows?: readonly ResourceRow[];
  /** Ids of all rows, if their order has changed. */
  readonly order?: readonly string[];
}

const isEqual = (left: unknown, right: unknown): boolean => JSON.stringify(left) === JSON.stringify(right);

function isSameRow(row: ResourceRow, old: ResourceRow | undefined): boolean {
  if (old === undefined || row.state !== old.state || row.remark !== old.remark) return false;
  if (row.parent !== old.parent || row.kind !== old.kind || row.agent !== old.agent) return false;
  if (row.address !== old.address) return false;
  if (row.tags?.join() !== old.tags?.join() || !isEqual(row.service, old.service)) return false;
  const nodes = Object.keys(row.cells);
  return (
    nodes.length === Object.keys(old.cells).length && nodes.every(node => row.cells[node] === old.cells[node])
  );
}

export function findChange(before: Overview, after: Overview): OverviewChange {
  const oldRows = new Map(before.resources.map(row => [row.id, row]));
  const rows = after.resources.filter(row => !isSameRow(row, oldRows.get(row.id)));
  const order = after.resources.map(({ id }) => id);
  const hasSameOrder = isEqual(order, [...oldRows.keys()]);
  return {
    version: after.version,
    ...(isEqual(before.cluster, after.cluster) ? {} : { cluster: after.cluster }),
    ...(isEqual(before.nodes, after.nodes) ? {} : { nodes: after.nodes }),
    ...(isEqual(before.problems, after.problems) ? {} : { problems: after.problems }),
    ...(rows.length === 0 ? {} : { rows }),
    ...(hasSameOrder ? {} : { order }),
  };
}

export function applyChange(overview: Overview, { rows = [], order, ...parts }: OverviewChange): Overview {
  const byId = new Map([...overview.resources, ...rows].map(row => [row.id, row]));
  const ids = order ?? overview.resources.map(({ id }) => id);
  return { ...overview, ...parts, resources: ids.map(id => byId.get(id) as ResourceRow) };
}
