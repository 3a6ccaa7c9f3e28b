/**
 * The cluster on one page: plain data for the web page and the HTTP API. The rows of resources have a cell for each node.
 */

import { formatVersion } from '../cib/version.ts';
import type { FencingEvent } from '../report/status/fencing-history.ts';
import { formatNodeState } from '../report/status/node-text.ts';
import type { ClusterStatus, NodeStatus } from '../status/cluster-status.ts';
import { isShownOnline } from '../status/node-state.ts';
import { listUnreachableNodes } from '../status/unreachable-nodes.ts';
import { listCurrentChecks } from './node-checks.ts';
import { hasNeverJoined } from './node-problems.ts';
import { type Finding, findProblems, type Problem } from './problems.ts';
import { listRows, type ResourceRow, type Viewpoint } from './rows.ts';
import { addCheckStates, addServiceStates } from './service-rows.ts';
import { judgeServices } from './service-states.ts';

export interface Overview {
  /** Version of the CIB: `admin_epoch.epoch.num_updates`. */
  readonly version: string;
  readonly cluster: ClusterSummary;
  /** Sorted by name (`node2` before `node10`). */
  readonly nodes: readonly NodeSummary[];
  /** Each resource stands before its members. */
  readonly resources: readonly ResourceRow[];
  /** The most urgent first. */
  readonly problems: readonly Problem[];
}

interface ClusterSummary {
  readonly name: string;
  readonly dc: string | null;
  readonly quorate: boolean;
}

export const NODE_STATES = [
  'online',
  'pending',
  'leaving',
  'standby',
  'maintenance',
  'offline',
  'lost',
] as const;
export type NodeState = (typeof NODE_STATES)[number];

export interface NodeSummary {
  readonly name: string;
  readonly kind: NodeStatus['kind'];
  readonly state: NodeState;
  /** The state in the words of `crm_mon`. */
  readonly text: string;
  /** The state in the words of the problems: `lost`, not `UNCLEAN`. */
  readonly phrase: string;
  /** An administrator has put it in standby. It can be offline, too. */
  readonly isStandby: boolean;
  /** The node that runs a guest, if any. */
  readonly host?: string | undefined;
  /** The guest is a container of a bundle. */
  readonly isReplica?: boolean | undefined;
  /** When the host was last checked (ISO 8601). */
  readonly checkedAt?: string | undefined;
  /** Number of active primitives. */
  readonly active: number;
}

/** `failovers` are the findings of the rehearsed losses of nodes. They take long, so each caller decides when to compute them. */
export function createOverview(
  status: ClusterStatus,
  fencing: readonly FencingEvent[] = [],
  viewpoint: Viewpoint & { readonly failovers?: readonly Finding[] | undefined } = {},
): Overview {
  const rows = addServiceStates(listRows(status, viewpoint), judgeServices(status, viewpoint));
  const resources = viewpoint.isSimulated ? rows : addCheckStates(rows, status);
  return {
    version: formatVersion(status.cib),
    cluster: {
      name: status.options.values.get('cluster-name') ?? '',
      dc: status.dc?.name ?? null,
      quorate: status.quorate,
    },
    nodes: status.nodes.map(node => ({
      name: node.name,
      kind: node.kind,
      state: getNodeState(node),
      text: formatNodeState(node, status),
      phrase: describeNodeState(status, node, viewpoint),
      isStandby: node.standby,
      active: node.activeResources.length,
      ...describeCheck(status, node),
      ...(node.kind === 'guest' && describeGuest(node)),
    })),
    resources,
    problems: findProblems(status, { rows: resources, fencing, ...viewpoint }),
  };
}

function describeCheck(status: ClusterStatus, node: NodeStatus): Pick<NodeSummary, 'checkedAt'> {
  const check = listCurrentChecks(status).get(node);
  return check === undefined ? {} : { checkedAt: new Date(check.time).toISOString() };
}

function describeGuest({ connection }: NodeStatus): Pick<NodeSummary, 'host' | 'isReplica'> {
  const host = connection?.launcher?.activeOn[0]?.name;
  return { ...(host !== undefined && { host }), isReplica: connection?.parent?.kind === 'bundle' };
}

/** A node with a problem of its own has the word of that problem: see `node-problems.ts`. */
function describeNodeState(status: ClusterStatus, node: NodeStatus, { isSimulated }: Viewpoint): string {
  if (!isSimulated && listUnreachableNodes(status).includes(node)) return 'unknown from here';
  if (hasNeverJoined(node)) return 'not joined';
  if (node.unclean) return node.online ? 'must be fenced' : 'lost';
  if (getNodeState(node) === 'leaving') return 'leaving';
  return formatNodeState(node, status).replace('OFFLINE', 'offline');
}

function getNodeState(node: NodeStatus): NodeState {
  if (node.unclean) return 'lost';
  if (node.pending) return 'pending';
  if (!isShownOnline(node)) return 'offline';
  if (node.shutdown) return 'leaving';
  if (node.standby || node.failStandby) return 'standby';
  return node.maintenance ? 'maintenance' : 'online';
}
