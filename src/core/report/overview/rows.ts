import type { ClusterStatus, NodeStatus, ResourceKind, ResourceStatus } from '../../status/cluster-status.ts';
import {
  formatAgent,
  formatState,
  getDisplayId,
  getDisplayRole,
  getParts,
  getTargetRole,
  hasPart,
  isActive,
  isImplicitConnection,
} from '../resource-properties.ts';

/** State of a resource on a node. `unknown`: the node is lost, so the resource may be active. */
export type CellState = 'running' | 'unpromoted' | 'promoted' | 'busy' | 'unknown' | 'failed';

/** `attention`: it runs, but something has failed. `off`: stopped on purpose. */
export type RowState = 'running' | 'promoted' | 'busy' | 'off' | 'attention' | 'unknown' | 'failed';

/** A resource, or all instances of an anonymous clone's resource. */
export interface ResourceRow {
  readonly id: string;
  /** Group, clone or bundle that contains the resource. */
  readonly parent: string | null;
  readonly kind: ResourceKind;
  /** `ocf:heartbeat:IPaddr2`; empty for a group, clone or bundle. */
  readonly agent: string;
  /** Tags that contain the resource or one of its parents; absent if there is none. */
  readonly tags?: readonly string[] | undefined;
  readonly state: RowState;
  /** An unusual state in words, otherwise empty. */
  readonly remark: string;
  /** Cells of the nodes on which the resource is active. */
  readonly cells: Readonly<Record<string, CellState>>;
}

/** All resources, each before its members. */
export function listRows(status: ClusterStatus): readonly ResourceRow[] {
  const failedIds = new Set(status.failures.map(({ resource }) => resource));
  const rows: ResourceRow[] = [];
  const references = [...status.tags].flatMap(([tag, ids]) => ids.map(id => ({ tag, id })));
  const referencesById = Map.groupBy(references, ({ id }) => id);
  const addRows = (
    resources: readonly ResourceStatus[],
    parent: string | null,
    parentTags: readonly string[],
  ): void => {
    for (const [id, instances] of Map.groupBy(resources, getDisplayId)) {
      const row = createRow({ id, parent, instances, status, failedIds });
      const ownTags = referencesById.get(id)?.map(({ tag }) => tag);
      const tags = ownTags === undefined ? parentTags : [...new Set([...parentTags, ...ownTags])];
      rows.push(tags.length === 0 ? row : { ...row, tags });
      addRows(instances.flatMap(getParts), id, tags);
    }
  };
  const isListed = (resource: ResourceStatus): boolean =>
    !isImplicitConnection(resource) && (!resource.flags.removed || isActive(resource, 'any'));
  addRows(status.resources.filter(isListed), null, []);
  return rows;
}

interface RowInput {
  readonly id: string;
  readonly parent: string | null;
  /** The resource with this id, or its instances. */
  readonly instances: readonly ResourceStatus[];
  readonly status: ClusterStatus;
  readonly failedIds: ReadonlySet<string>;
}

function createRow(input: RowInput): ResourceRow {
  const { id, parent, instances } = input;
  const [first] = instances as readonly [ResourceStatus];
  const cells = getCells(instances);
  const { state, remark = '' } = judgeRow(input, Object.values(cells));
  return { id, parent, kind: first.kind, agent: formatAgent(first), state, remark, cells };
}

/** If several parts of a resource are on a node, the last of these states counts. */
const CELL_ORDER: readonly CellState[] = ['running', 'unpromoted', 'promoted', 'busy', 'unknown', 'failed'];

function getCells(instances: readonly ResourceStatus[]): Record<string, CellState> {
  const cells: Record<string, CellState> = {};
  const add = (node: NodeStatus, state: CellState): void => {
    const known = cells[node.name];
    if (known === undefined || CELL_ORDER.indexOf(known) < CELL_ORDER.indexOf(state))
      cells[node.name] = state;
  };
  const visit = (resource: ResourceStatus): void => {
    for (const node of resource.activeOn) add(node, getCellState(resource, node));
    const { pendingAction, pendingNode } = resource;
    if (pendingNode !== undefined && pendingAction !== 'monitor') add(pendingNode, 'busy');
    for (const part of getParts(resource)) visit(part);
  };
  for (const instance of instances) visit(instance);
  return cells;
}

function getCellState(resource: ResourceStatus, node: NodeStatus): CellState {
  if (!node.online && node.unclean) return 'unknown';
  if (resource.flags.failed) return 'failed';
  const role = getDisplayRole(resource);
  return role === 'Promoted' ? 'promoted' : role === 'Unpromoted' ? 'unpromoted' : 'running';
}

type Judgement = Pick<ResourceRow, 'state'> & Partial<Pick<ResourceRow, 'remark'>>;

function judgeRow({ id, instances, status, failedIds }: RowInput, cells: readonly CellState[]): Judgement {
  const hasAny = (condition: (part: ResourceStatus) => boolean): boolean =>
    instances.some(instance => hasPart(instance, condition));
  if (cells.includes('failed')) return { state: 'failed', remark: 'failed' };
  if (cells.includes('unknown')) return { state: 'unknown', remark: 'on a lost node' };
  if (cells.includes('busy')) return { state: 'busy', remark: getPendingState(instances) };
  if (cells.length === 0) {
    const isOff = status.options.stopAll || instances.some(isStoppedOnPurpose);
    return isOff ? { state: 'off', remark: 'stopped' } : { state: 'failed', remark: 'not running' };
  }
  const missing = countMissingMembers(instances);
  if (missing > 0) return { state: 'failed', remark: `${missing} not running` };
  if (hasAny(({ flags }) => flags.removed)) return { state: 'attention', remark: 'not configured any more' };
  if (hasAny(({ flags }) => flags.blocked)) return { state: 'attention', remark: 'blocked' };
  if (failedIds.has(id) || hasAny(part => failedIds.has(part.historyId ?? part.id)))
    return { state: 'attention', remark: 'has failed' };
  const state = cells.includes('promoted') ? 'promoted' : 'running';
  if (hasAny(({ flags }) => flags.maintenance)) return { state, remark: 'maintenance' };
  return hasAny(({ flags }) => !flags.managed) ? { state, remark: 'unmanaged' } : { state };
}

const isStoppedOnPurpose = (resource: ResourceStatus): boolean => {
  for (let part: ResourceStatus | undefined = resource; part !== undefined; part = part.parent)
    if (getTargetRole(part) === 'Stopped') return true;
  return false;
};

function getPendingState(instances: readonly ResourceStatus[]): string {
  const find = (resource: ResourceStatus): string | undefined => {
    if (resource.pendingAction !== undefined) return formatState(resource).toLowerCase();
    for (const part of getParts(resource)) {
      const state = find(part);
      if (state !== undefined) return state;
    }
    return undefined;
  };
  return instances.map(find).find(state => state !== undefined) ?? '';
}

/** Members of active groups that should run and do not. */
const countMissingMembers = (instances: readonly ResourceStatus[]): number =>
  instances
    .filter(instance => instance.kind === 'group' && isActive(instance, 'any'))
    .flatMap(({ children }) => children)
    .filter(member => !isActive(member, 'any') && !isStoppedOnPurpose(member)).length;
