import {
  formatAgent,
  formatState,
  getDisplayId,
  getDisplayRole,
  getParts,
  hasPart,
  isImplicitConnection,
} from '../report/status/resource-properties.ts';
import type { ClusterStatus, NodeStatus, ResourceKind, ResourceStatus } from '../status/cluster-status.ts';
import { endsWithFailure, listUnprobedNodes } from '../status/history/doubts.ts';
import { listUnreachableNodes } from '../status/unreachable-nodes.ts';
import { readServiceAddress } from './addresses.ts';
import { describeCopies } from './databases.ts';
import {
  isIdleDevice,
  isInSpareReplica,
  isLeftover,
  isMeantToBeStopped,
  lacksPrimary,
  listMissingMembers,
} from './expectations.ts';
import type { ServiceState } from './service-states.ts';
import { findAwaitedTicket } from './tickets.ts';

/** State of a resource on a node. `unknown`: the node is lost or has not probed the resource, so it may be active. */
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
  /** The IP address that a primitive provides. */
  readonly address?: string | undefined;
  /** Tags that contain the resource or one of its parents; absent if there is none. */
  readonly tags?: readonly string[] | undefined;
  readonly state: RowState;
  /** An unusual state in words, otherwise empty. */
  readonly remark: string;
  /** Cells of the nodes on which the resource is active. */
  readonly cells: Readonly<Record<string, CellState>>;
  /** The service of a top-level resource in an overview. */
  readonly service?: RowService | undefined;
}

export interface RowService extends Pick<ServiceState, 'state' | 'parts' | 'lacksPrimary'> {
  /** The time in ISO 8601. */
  readonly since: string | null;
}

export interface Viewpoint {
  /** The status is the result of a simulation, in which no other partition exists. */
  readonly isSimulated?: boolean;
  /** The node from which the status was read, if it gets no messages. */
  readonly stalledNode?: string | undefined;
}

/** All resources, each before its members. */
export function listRows(status: ClusterStatus, { isSimulated }: Viewpoint = {}): readonly ResourceRow[] {
  const isMinority = !isSimulated && listUnreachableNodes(status).length > 0;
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
      if (instances.every(instance => instance.flags.unique && isLeftover(instance))) continue;
      const row = createRow({ id, parent, instances, status, failedIds, isMinority });
      const ownTags = referencesById.get(id)?.map(({ tag }) => tag);
      const tags = ownTags === undefined ? parentTags : [...new Set([...parentTags, ...ownTags])];
      rows.push(tags.length === 0 ? row : { ...row, tags });
      addRows(instances.flatMap(getParts), id, tags);
    }
  };
  const isListed = (resource: ResourceStatus): boolean =>
    !isImplicitConnection(resource) && !isLeftover(resource);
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
  readonly isMinority: boolean;
}

function createRow(input: RowInput): ResourceRow {
  const { id, parent, instances } = input;
  const [first] = instances as readonly [ResourceStatus];
  const cells = getCells(input);
  const { state, remark = describeCopies(instances) } = judgeRow(input, cells);
  const row = { id, parent, kind: first.kind, agent: formatAgent(first), state, remark, cells };
  const address = readServiceAddress(input.status, first);
  return address === undefined ? row : { ...row, address };
}

/** If several parts of a resource are on a node, the last of these states counts. */
const CELL_ORDER: readonly CellState[] = ['running', 'unpromoted', 'promoted', 'busy', 'unknown', 'failed'];

function getCells({ instances, status }: RowInput): Record<string, CellState> {
  const cells: Record<string, CellState> = {};
  const add = (node: NodeStatus, state: CellState): void => {
    const known = cells[node.name];
    if (known === undefined || CELL_ORDER.indexOf(known) < CELL_ORDER.indexOf(state))
      cells[node.name] = state;
  };
  const visit = (resource: ResourceStatus): void => {
    for (const node of resource.activeOn) add(node, getCellState(status, resource, node));
    for (const node of listUnprobedNodes(status, resource)) add(node, 'unknown');
    const { pendingAction, pendingNode } = resource;
    if (pendingNode !== undefined && pendingAction !== 'monitor') add(pendingNode, 'busy');
    for (const part of getParts(resource)) visit(part);
  };
  for (const instance of instances) visit(instance);
  return cells;
}

function getCellState(status: ClusterStatus, resource: ResourceStatus, node: NodeStatus): CellState {
  if (!node.online && node.unclean) return 'unknown';
  // During an action, the flag can be that of a failure from which the resource has long recovered.
  if (resource.pendingNode === node && resource.pendingAction !== 'monitor') return 'busy';
  const { failed, failureIgnored } = resource.flags;
  // After the expiry of a failure, the scheduler counts the resource as active until the next result.
  if (failed || (!failureIgnored && hasExpiredFailure(status, resource, node))) return 'failed';
  const role = getDisplayRole(resource);
  return role === 'Promoted' ? 'promoted' : role === 'Unpromoted' ? 'unpromoted' : 'running';
}

const hasExpiredFailure = (status: ClusterStatus, resource: ResourceStatus, node: NodeStatus): boolean =>
  resource.kind === 'primitive' && node.online && endsWithFailure(status, resource, node);

type Judgement = Pick<ResourceRow, 'state'> & Partial<Pick<ResourceRow, 'remark'>>;

const UNKNOWN_FROM_HERE: Judgement = { state: 'unknown', remark: 'unknown from here' };

function judgeRow(input: RowInput, cellsByNode: ResourceRow['cells']): Judgement {
  const { instances, status, isMinority } = input;
  const cells = Object.values(cellsByNode);
  if (cells.includes('unknown') && isMinority) return UNKNOWN_FROM_HERE;
  if (cells.includes('failed')) return { state: 'failed', remark: 'failed' };
  if (cells.includes('unknown')) {
    const isLost = status.nodes.some(({ name, online }) => !online && cellsByNode[name] === 'unknown');
    return { state: 'unknown', remark: isLost ? 'on a lost node' : 'not probed' };
  }
  if (cells.includes('busy')) return { state: 'busy', remark: getPendingState(instances) };
  if (cells.length === 0) return judgeInactiveRow(input);
  const missing = status.options.stopAll
    ? 0
    : instances.flatMap(instance => listMissingMembers(status, instance)).length;
  if (missing > 0)
    return isMinority ? UNKNOWN_FROM_HERE : { state: 'failed', remark: `${missing} not running` };
  if (instances.some(instance => lacksPrimary(status, instance)))
    return isMinority ? UNKNOWN_FROM_HERE : { state: 'failed', remark: 'no primary' };
  return judgeActiveRow(input, cells);
}

function judgeInactiveRow({ instances, status, isMinority }: RowInput): Judgement {
  if (status.options.stopAll || instances.every(instance => isMeantToBeStopped(status, instance)))
    return { state: 'off', remark: 'stopped' };
  if (isMinority) return UNKNOWN_FROM_HERE;
  if (instances.every(instance => isIdleDevice(status, instance)))
    return { state: 'off', remark: 'not monitored' };
  const ticket = instances[0] && findAwaitedTicket(status, instances[0]);
  if (ticket !== undefined) return { state: 'off', remark: `waits for ticket ${ticket}` };
  return instances.every(isInSpareReplica)
    ? { state: 'off', remark: 'stopped replica' }
    : { state: 'failed', remark: 'not running' };
}

function judgeActiveRow({ id, instances, failedIds }: RowInput, cells: readonly CellState[]): Judgement {
  const hasAny = (condition: (part: ResourceStatus) => boolean): boolean =>
    instances.some(instance => hasPart(instance, part => condition(part) && !isLeftover(part)));
  if (hasAny(({ flags }) => flags.removed)) {
    const isConfigured = instances.some(({ flags, parent }) => !flags.removed || parent !== undefined);
    return { state: 'attention', remark: isConfigured ? 'too many instances' : 'not configured any more' };
  }
  if (hasAny(({ flags }) => flags.blocked)) return { state: 'attention', remark: 'blocked' };
  if (failedIds.has(id) || hasAny(part => failedIds.has(part.historyId ?? part.id)))
    return { state: 'attention', remark: 'has failed' };
  const state = cells.includes('promoted') ? 'promoted' : 'running';
  if (hasAny(({ flags }) => flags.maintenance)) return { state, remark: 'maintenance' };
  return hasAny(({ flags }) => !flags.managed) ? { state, remark: 'unmanaged' } : { state };
}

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
