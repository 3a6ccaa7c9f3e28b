/** Which rows of the matrix are visible. */
import type { NodeSummary } from '../../core/health/overview.ts';
import type { CellState, ResourceRow } from '../../core/health/rows.ts';

export interface MatrixRow {
  readonly resource: ResourceRow;
  readonly depth: number;
  readonly hasMembers: boolean;
  readonly isOpen: boolean;
}

const NOT_WELL: readonly ResourceRow['state'][] = ['failed', 'attention', 'unknown', 'busy'];

export const isNotWell = ({ state }: ResourceRow): boolean => NOT_WELL.includes(state);

/** Of several cells on a host, the last of these states counts. */
const CELL_ORDER: readonly CellState[] = ['running', 'unpromoted', 'promoted', 'busy', 'unknown', 'failed'];

/** The containers of a bundle have no columns: their services are shown on their hosts. */
export function showOnHosts(
  resources: readonly ResourceRow[],
  nodes: readonly NodeSummary[],
): readonly ResourceRow[] {
  const hosts = new Map(nodes.filter(({ isReplica }) => isReplica).map(({ name, host }) => [name, host]));
  return resources.map(resource => {
    if (!Object.keys(resource.cells).some(name => hosts.has(name))) return resource;
    const cells = Object.entries(resource.cells)
      .sort(([, left], [, right]) => CELL_ORDER.indexOf(left) - CELL_ORDER.indexOf(right))
      .map(([name, cell]) => [hosts.get(name) ?? name, cell]);
    return { ...resource, cells: Object.fromEntries(cells) };
  });
}

/** Each resource stays before its members. A group with a service and a fence device counts as a service. */
function putDevicesLast(resources: readonly ResourceRow[]): readonly ResourceRow[] {
  const trees: ResourceRow[][] = [];
  for (const resource of resources) {
    if (resource.parent === null) trees.push([]);
    trees.at(-1)?.push(resource);
  }

  const isDevice = (tree: readonly ResourceRow[]): boolean =>
    tree.every(({ kind, agent }) => kind !== 'primitive' || agent.startsWith('stonith:'));
  return [...trees.filter(tree => !isDevice(tree)), ...trees.filter(isDevice)].flat();
}

/** `toggled`: ids of the resources that the user has opened or closed. Groups are open, clones and bundles are closed. */
export function listVisibleRows(
  resources: readonly ResourceRow[],
  { notWell, find }: { readonly notWell: boolean; readonly find: string },
  toggled: ReadonlySet<string>,
): readonly MatrixRow[] {
  const isSearching = notWell || find !== '';
  const matching = new Set<string>();
  const parents = new Map(resources.map(({ id, parent }) => [id, parent]));
  for (const resource of resources) {
    if ((notWell && !isNotWell(resource)) || !matches(resource, find)) continue;
    // The groups and clones around a match are visible, too.
    for (let id: string | null | undefined = resource.id; id != null; id = parents.get(id)) matching.add(id);
  }
  const containers = new Set(resources.map(({ parent }) => parent));
  const visible = new Map<string, MatrixRow>();
  for (const resource of putDevicesLast(resources)) {
    const { id, parent, kind } = resource;
    const above = parent === null ? undefined : visible.get(parent);
    if (!matching.has(id) || (parent !== null && above?.isOpen !== true)) continue;
    const isOpen = isSearching || (kind === 'group') !== toggled.has(id);
    visible.set(id, { resource, depth: (above?.depth ?? -1) + 1, hasMembers: containers.has(id), isOpen });
  }
  return [...visible.values()];
}

/** The address, or the name of the unit with and without `.service`. */
export function listAliases({ agent, address }: ResourceRow): readonly string[] {
  const unit = /^(?:systemd|service):(.+?)(?:\.service)?$/.exec(agent)?.[1];
  if (unit !== undefined) return [unit, `${unit}.service`];
  return address === undefined ? [] : [address];
}

/** Words of the search, in any order, in the id, the agent, the aliases, the tags, the state or the names of its nodes. */
function matches(resource: ResourceRow, find: string): boolean {
  const { id, agent, tags = [], state, remark, cells } = resource;
  const text = [id, agent, ...listAliases(resource), ...tags, state, remark, ...Object.keys(cells)]
    .join(' ')
    .toLowerCase();
  return find
    .toLowerCase()
    .split(/\s+/)
    .every(word => text.includes(word));
}
