/** The services of a cluster, as the checks of one host need them. */

import { memoize } from '../../core/base/memoize.ts';
import type { Peer } from '../../core/cib/node-checks.ts';
import { findBarredPrimitives, listByDiscovery } from '../../core/health/barred-primitives.ts';
import { listActiveIds, readIncarnation } from '../../core/health/node-checks.ts';
import { findPlainClone, runsOnAllNodes } from '../../core/health/plain-clones.ts';
import {
  getPrimitiveId,
  indexResources,
  listTies,
  reverseTie,
  traceDependents,
} from '../../core/health/ties.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import { isPending } from '../../core/operation-history/operation-record.ts';
import { isStorage } from '../../core/scheduler/explain/data-risks.ts';
import type {
  AgentName,
  ClusterStatus,
  NodeStatus,
  ResourceStatus,
} from '../../core/status/cluster-status.ts';
import { readParameters } from '../../core/status/configuration/attribute-sets.ts';

export interface HostService {
  readonly id: string;
  readonly resource: ResourceStatus;
  readonly agent: AgentName;
  /** The id of its group. */
  readonly group?: string;
  readonly parameters: ReadonlyMap<string, string>;
  readonly isActiveHere: boolean;
  readonly isPromotedHere: boolean;
  /** By a probe or a stop that has ended. */
  readonly isStoppedHere: boolean;
  /**
   * `present`: it needs no storage, or only clones that are active here. `moving`: its storage is on one node at a time, in the folders of
   * `listDiskFolders`. `unknown`: its storage can be in any folder.
   */
  readonly storage: 'present' | 'moving' | 'unknown';
  /** It runs here, or a failure can bring it here. A boot can start it on the other hosts, too. */
  readonly mayRunHere: boolean;
  /** A clone without a primary, whose instance on each node does no harm. */
  readonly runsEverywhere: boolean;
  /** The other online nodes to which it can migrate while it runs. */
  readonly migrationTargets: readonly Peer[];
  /** The agents of the resources without which it cannot start. */
  readonly listRequiredAgents: () => readonly AgentName[];
  /** The other services of this node, also those that a check leaves out. */
  readonly listNeighbours: () => readonly HostService[];
}

const traceRequired = memoize((status: ClusterStatus) => traceDependents(listTies(status).map(reverseTie)));

/** The primitives without which this one cannot start. */
export const listRequired = (status: ClusterStatus, id: string): readonly ResourceStatus[] =>
  [...traceRequired(status)([id])]
    .map(getPrimitiveId)
    .flatMap(other => (other === id ? [] : (indexResources(status).get(other) ?? [])));

/** The managed primitives that a node probes. */
export function listHostServices(status: ClusterStatus, node: NodeStatus): readonly HostService[] {
  const members = status.nodes.filter(({ kind }) => kind === 'cluster');
  const index = indexResources(status);
  const barred = findBarredPrimitives(status);
  const partlyProbed = new Set(listByDiscovery(status, /never|exclusive/));
  const active = listActiveIds(node);
  const histories = status.nodeHistories.get(node.name)?.resources ?? [];
  const settled = new Set(
    histories.flatMap(({ id, records }) =>
      records.length === 0 || records.some(isPending) ? [] : stripInstanceNumber(id),
    ),
  );
  const services: readonly HostService[] = [...index].flatMap(([id, resource]) => {
    const { agent, flags } = resource;
    const mayRunHere = active.has(id) || !barred.get(node)?.has(id);
    if (agent === undefined || !isHostService(resource, node) || (!mayRunHere && partlyProbed.has(id)))
      return [];
    const targets = flags.migratable
      ? members.filter(other => other !== node && other.online && !barred.get(other)?.has(id))
      : [];
    const required = listRequired(status, id);
    return {
      id,
      resource,
      agent,
      ...(resource.parent?.kind === 'group' && { group: resource.parent.id }),
      parameters: readParameters(status, resource, node),
      isActiveHere: active.has(id),
      isPromotedHere: isPromotedOn(resource, node),
      isStoppedHere: node.online && !active.has(id) && settled.has(id),
      storage: classifyStorage(required, active),
      mayRunHere,
      runsEverywhere: runsOnAllNodes(status, resource),
      migrationTargets: targets.map(other => ({
        name: other.name,
        incarnation: readIncarnation(status, other),
      })),
      listRequiredAgents: () => required.flatMap(other => other.agent ?? []),
      listNeighbours: () => services.filter(other => other.id !== id),
    };
  });
  return services;
}

const isPromotedOn = ({ parent }: ResourceStatus, node: NodeStatus): boolean =>
  parent?.children.some(({ role, activeOn }) => role === 'Promoted' && activeOn.includes(node)) ?? false;

/** These provide a disk or a lock, or the folder that `listDiskFolders` has. */
const KNOWN_STORAGE =
  /^(?:Filesystem|symlink|LVM.*|lvmlockd|drbd|iscsi|Raid1|mdraid|crypt|sfex|controld|exportfs|nfs.*|.*\.mount)$/;

export function classifyStorage(
  required: readonly ResourceStatus[],
  active: ReadonlySet<string>,
): HostService['storage'] {
  const moving = required
    .filter(resource => isStorage(resource) || resource.agent?.type === 'symlink')
    .filter(
      resource => findPlainClone(resource) === undefined || !active.has(stripInstanceNumber(resource.id)),
    );
  if (moving.length === 0) return 'present';
  return moving.every(({ agent }) => KNOWN_STORAGE.test(agent?.type ?? '')) ? 'moving' : 'unknown';
}

/** The paths that exist only where some resource is active. */
export const listDiskFolders = (status: ClusterStatus, node?: NodeStatus): readonly string[] =>
  listFoldersOf(status, [...indexResources(status).values()], node);

export const listFoldersOf = (
  status: ClusterStatus,
  resources: readonly ResourceStatus[],
  node?: NodeStatus,
): readonly string[] =>
  resources.flatMap(resource => {
    const type = resource.agent?.type ?? '';
    if (type.endsWith('.mount'))
      return `/${type.slice(0, -'.mount'.length)}`
        .replaceAll('-', '/')
        .replace(/\\x(\w\w)/g, (_, code) => String.fromCharCode(Number.parseInt(code, 16)));
    if (type !== 'Filesystem' && type !== 'symlink') return [];
    return readParameters(status, resource, node).get(type === 'symlink' ? 'link' : 'directory') ?? [];
  });

/** The maintenance mode ends, so its resources count. Otherwise, an unmanaged resource rightly has another starter. */
function isHostService(resource: ResourceStatus, node: NodeStatus): boolean {
  const { kind, flags, launched } = resource;
  if (node.kind !== 'cluster' && (flags.fenceDevice || launched.length > 0)) return false;
  return (
    kind === 'primitive' &&
    (flags.managed || flags.maintenance) &&
    !flags.remoteConnection &&
    !isInBundle(resource)
  );
}

const isInBundle = ({ kind, parent }: ResourceStatus): boolean =>
  kind === 'bundle' || (parent !== undefined && isInBundle(parent));
