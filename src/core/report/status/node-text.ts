import { parseScore } from '../../model/score.ts';
import { STORAGE_PROBLEM } from '../../model/storage-attributes.ts';
import type { ClusterStatus, HealthOptions, NodeStatus } from '../../status/cluster-status.ts';
import { isShownOnline } from '../../status/node-state.ts';

export type Health = 'green' | 'yellow' | 'red';

/** The worst value of a node's health attributes; green if node-health-strategy=none. */
export function getNodeHealth(node: NodeStatus, { health }: ClusterStatus['options']): Health {
  let worst: Health = 'green';
  if (health.strategy === 'none') return worst;
  for (const [name, value] of node.attributes) {
    if (!name.startsWith('#health')) continue;
    const color = parseHealth(value.toLowerCase(), health);
    if (color === 'red') return color;
    if (color === 'yellow') worst = color;
  }
  return worst;
}

/** `green` counts as its score, so the node can be red if `node-health-red` is not lower. An invalid value has no effect. */
function parseHealth(value: string, { red, yellow, green }: HealthOptions): Health {
  if (value === 'red' || value === 'yellow') return value;
  const score = value === 'green' ? green : parseScore(value);
  if (score === undefined) return 'green';
  if (score <= red) return 'red';
  return score <= yellow && yellow !== green ? 'yellow' : 'green';
}

/** The kind of a node as it stands before its name: `Node`, `RemoteNode` or `GuestNode`. */
export const formatNodeKind = ({ kind }: NodeStatus): string => KINDS[kind];

const KINDS = { cluster: 'Node', remote: 'RemoteNode', guest: 'GuestNode' } as const;

/** The state of a node: `online`, `UNCLEAN (offline)`, `standby (with active resources)` … */
export function formatNodeState(node: NodeStatus, status: ClusterStatus): string {
  const health = getNodeHealth(node, status.options);
  const suffix = health === 'green' ? '' : ` (health is ${health.toUpperCase()})`;
  const storageProblem = getStorageProblem(node);
  const storage = storageProblem === undefined ? '' : ` (cannot save the CIB: ${storageProblem})`;
  return formatBasicState(node) + suffix + storage;
}

/** The state of a node for HTML pages: `online (in standby)`. */
export function formatStateInWords(node: NodeStatus, status: ClusterStatus): string {
  const { standby, failStandby, maintenance, activeResources } = node;
  const health = getNodeHealth(node, status.options);
  const standbyParts = [
    ...(failStandby ? ['in standby due to on-fail'] : standby ? ['in standby'] : []),
    ...((failStandby || standby) && activeResources.length > 0 ? ['with active resources'] : []),
  ];
  return [
    isShownOnline(node) ? 'online' : 'OFFLINE',
    ...(standbyParts.length === 0 ? [] : [`(${standbyParts.join(', ')})`]),
    ...(maintenance ? ['(in maintenance mode)'] : []),
    ...(health === 'green' ? [] : [`(health is ${health.toUpperCase()})`]),
  ].join(' ');
}

const getStorageProblem = ({ online, attributes }: NodeStatus): string | undefined =>
  online ? attributes.get(STORAGE_PROBLEM) : undefined;

function formatBasicState(node: NodeStatus): string {
  const { pending } = node;
  const online = isShownOnline(node);
  if (node.unclean) return `UNCLEAN (${online ? 'online' : pending ? 'pending' : 'offline'})`;
  if (pending) return 'pending';
  if (node.failStandby && online) return 'standby (on-fail)';
  if (node.standby) {
    if (!online) return 'OFFLINE (standby)';
    return node.activeResources.length > 0 ? 'standby (with active resources)' : 'standby';
  }
  if (node.maintenance) return online ? 'maintenance' : 'OFFLINE (maintenance)';
  return online ? 'online' : 'OFFLINE';
}

/** Whether the state of the node is more than just online or offline. */
export const hasSpecialState = (node: NodeStatus, status: ClusterStatus): boolean =>
  node.unclean ||
  node.pending ||
  (node.failStandby && node.online) ||
  node.standby ||
  node.maintenance ||
  getStorageProblem(node) !== undefined ||
  getNodeHealth(node, status.options) !== 'green';

/** The name of a node; with `detail` also the host of a guest node (`guest@host`) and an id that differs from the name. */
export function formatNodeName(node: NodeStatus, { detail }: { readonly detail: boolean }): string {
  if (!detail) return node.name;
  const host = node.connection?.launcher?.activeOn[0]?.name ?? '';
  const name = node.kind === 'guest' ? `${node.name}@${host}` : node.name;
  return node.id === node.name ? name : `${name} (${node.id})`;
}
