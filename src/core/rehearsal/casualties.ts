/** Compares the services before and after a rehearsed loss of nodes. */

import { memoize } from '../base/memoize.ts';
import { lacksPrimary } from '../health/expectations.ts';
import { listInactive } from '../health/problems.ts';
import { listRows, type ResourceRow } from '../health/rows.ts';
import { indexResources, listPrimitiveIds, type Part, toPrimary } from '../health/ties.ts';
import { listPromotables } from '../health/weaknesses.ts';
import { stripInstanceNumber } from '../model/names.ts';
import { getTopResource, isDisabled } from '../report/status/resource-properties.ts';
import { findFenceCoverage, isFencedByWatchdog } from '../scheduler/fence-coverage.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';

/** A resource that should run and does not, or a clone without a primary. */
export interface Casualty {
  readonly id: string;
  readonly isPrimary: boolean;
  /** The primitives or primaries that are missing, without fence devices. */
  readonly parts: readonly Part[];
  /** The missing parts that work before the loss. */
  readonly workingParts: readonly Part[];
}

export const nameCasualty = ({ id, isPrimary }: Pick<Casualty, 'id' | 'isPrimary'>): string =>
  isPrimary ? `the primary of ${id}` : id;

const readRows = memoize((status: ClusterStatus): readonly ResourceRow[] =>
  listRows(status, { isSimulated: true }),
);

const listWorkingParts = memoize(
  (rows: readonly ResourceRow[]): ReadonlySet<Part> =>
    new Set(
      rows.flatMap(row => {
        const [id, cells] = [stripInstanceNumber(row.id), Object.values(row.cells)];
        if (cells.includes('promoted')) return [id, toPrimary(id)];
        return cells.includes('running') || cells.includes('unpromoted') ? id : [];
      }),
    ),
);

/** A unique clone with an instance on each place is not meant to move one. */
function isBoundInstance(status: ClusterStatus, id: string): boolean {
  const resource = status.resourceById.get(id);
  const clone = resource?.flags.unique && id !== stripInstanceNumber(id) && getTopResource(resource).clone;
  return !!clone && clone.max >= clone.nodeMax * status.nodes.length;
}

/** Without quorum, these nodes end themselves. No transition on paper shows that. */
function listSelfFencing(status: ClusterStatus, lostNodes: readonly string[]): readonly string[] {
  const policy = status.options.noQuorumPolicy;
  if (status.quorate || policy === 'ignore') return [];
  const hasDevice = (name: string): boolean => findFenceCoverage(status, name).obstacle !== 'no-device';
  // The DC comes last, so it waits for ever for a survivor that nothing can fence.
  const isDcWaiting = status.nodes.some(
    ({ name, online, kind }) => kind === 'cluster' && online && !lostNodes.includes(name) && !hasDevice(name),
  );
  const isFenced = (name: string): boolean =>
    policy === 'fence' && hasDevice(name) && !(isDcWaiting && name === status.dc?.name);
  return status.nodes.flatMap(({ name }) => (isFencedByWatchdog(status, name) || isFenced(name) ? name : []));
}

export function listCasualties(
  present: ClusterStatus,
  end: ClusterStatus,
  lostNodes: readonly string[],
): readonly Casualty[] {
  const dead = listDeadNodes(end, [...lostNodes, ...listSelfFencing(end, lostNodes)]);
  const rows = readRows(end).map((row): ResourceRow => {
    const cells = Object.entries(row.cells).filter(([node]) => !dead.includes(node));
    return {
      ...row,
      cells: Object.fromEntries(cells),
      state: cells.length === 0 && row.state !== 'off' ? 'failed' : row.state,
    };
  });
  const inactive = listInactive(rows);
  const describe = (id: string, isPrimary: boolean): Casualty => {
    const parts = listPrimitiveIds(present, stripInstanceNumber(id))
      .filter(part => !indexResources(present).get(part)?.flags.fenceDevice && !isBoundInstance(present, id))
      .map(part => (isPrimary ? toPrimary(part) : part));
    return {
      id,
      isPrimary,
      parts,
      workingParts: parts.filter(part => listWorkingParts(readRows(present)).has(part)),
    };
  };
  const primaries = listPromotables(end).flatMap(clone => {
    if (inactive.includes(clone.id) || isDisabled(clone)) return [];
    const casualty = describe(clone.id, true);
    // A primary on a node that nothing can fence keeps its role.
    const isLost = casualty.workingParts.some(part => !listWorkingParts(rows).has(part));
    return isLost || lacksPrimary(end, clone) ? casualty : [];
  });
  return [...inactive.map(id => describe(id, false)), ...primaries];
}

/** With the guests that are still recorded on a lost host. */
const listDeadNodes = ({ nodes }: ClusterStatus, lostNodes: readonly string[]): readonly string[] => [
  ...lostNodes,
  ...nodes.flatMap(({ name, connection }) =>
    connection?.launcher?.activeOn.some(host => lostNodes.includes(host.name)) ? name : [],
  ),
];
