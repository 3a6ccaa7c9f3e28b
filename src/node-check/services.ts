/** The services of a cluster, as the checks of one host need them. */
import { posix } from 'node:path';
import type { HostFact, HostFinding, Peer } from '../core/cib/node-checks.ts';
import { findBarredPrimitives, listByDiscovery } from '../core/health/barred-primitives.ts';
import { describeObstacle } from '../core/health/host-facts.ts';
import { listActiveIds, readIncarnation } from '../core/health/node-checks.ts';
import { findPlainClone, runsOnAllNodes } from '../core/health/plain-clones.ts';
import {
  getPrimitiveId,
  indexResources,
  listTies,
  reverseTie,
  traceDependents,
} from '../core/health/ties.ts';
import type { Candidate } from '../core/messages/inspection.ts';
import { stripInstanceNumber } from '../core/model/names.ts';
import { isPending } from '../core/operation-history/operation-record.ts';
import { isStorage } from '../core/scheduler/explain/data-risks.ts';
import type { AgentName, ClusterStatus, NodeStatus, ResourceStatus } from '../core/status/cluster-status.ts';
import { readParameters } from '../core/status/configuration/attribute-sets.ts';
import type { Probe } from '../observation/observe.ts';

export interface Service {
  readonly id: string;
  readonly resource: ResourceStatus;
  readonly agent: AgentName;
  readonly parameters: ReadonlyMap<string, string>;
  readonly isActiveHere: boolean;
  readonly isPromotedHere: boolean;
  /** By a probe or a stop that has ended. */
  readonly isStoppedHere: boolean;
  /**
   * `present`: it needs no storage, or only clones that are active here. `moving`: its storage is on one node at a time, in the folders of
   * `listStorageFolders`. `unknown`: its storage can be in any folder.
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
  readonly listNeighbours: () => readonly Service[];
}

/** The part of a service that is known before it is configured. */
export type Subject = Pick<Service, 'id' | 'agent' | 'parameters' | 'mayRunHere' | 'runsEverywhere'>;
export type NewService = Subject & Omit<Candidate, keyof Subject>;

export type ServiceResult = readonly [id: string, result: HostFinding | HostFact];
export type Check = Probe<readonly ServiceResult[]>;

export const warnOf = (id: string, text: string): ServiceResult => [id, { level: 'warning', text }];
export const warnOfObstacle = (id: string, reason: string): ServiceResult => [
  id,
  describeObstacle(id, reason),
];

/** The tables of mounts have a code for a blank. */
export const normalizeFolder = (path = ''): string =>
  posix.normalize(path.replaceAll('\\040', ' ')).replace(/\/+$/, '');

/** Parses a disk that is named by its label or UUID. `link` is its path from udev. */
export function parseDiskTag(device: string): { readonly text: string; readonly link: string } | undefined {
  const text = device
    .replace(/^-U\s*/, 'UUID=')
    .replace(/^-L\s*/, 'LABEL=')
    .replaceAll('"', '');
  const [, tag, value] = /^((?:PART)?(?:UUID|LABEL))=(.+)/.exec(text) ?? [];
  return tag === undefined ? undefined : { text, link: `/dev/disk/by-${tag.toLowerCase()}/${value}` };
}

/** The path of a disk, also of one that is named by its label or UUID. */
export const getDiskPath = (device: string): string => parseDiskTag(device)?.link ?? device;

export const hasAgent = ({ agent }: Pick<Service, 'agent'>, types: RegExp): boolean =>
  agent.standard === 'ocf' && types.test(agent.type);

/** The managed primitives that a node probes. */
export function listServices(status: ClusterStatus, node: NodeStatus): readonly Service[] {
  const members = status.nodes.filter(({ kind }) => kind === 'cluster');
  const index = indexResources(status);
  const traceRequired = traceDependents(listTies(status).map(reverseTie));
  const barred = findBarredPrimitives(status);
  const partlyProbed = new Set(listByDiscovery(status, /never|exclusive/));
  const active = listActiveIds(node);
  const histories = status.nodeHistories.get(node.name)?.resources ?? [];
  const settled = new Set(
    histories.flatMap(({ id, records }) =>
      records.length === 0 || records.some(isPending) ? [] : stripInstanceNumber(id),
    ),
  );
  const services: readonly Service[] = [...index].flatMap(([id, resource]) => {
    const { agent, flags } = resource;
    const mayRunHere = active.has(id) || !barred.get(node)?.has(id);
    if (agent === undefined || !isHostService(resource, node) || (!mayRunHere && partlyProbed.has(id)))
      return [];
    const targets = flags.migratable
      ? members.filter(other => other !== node && other.online && !barred.get(other)?.has(id))
      : [];
    const required = [...traceRequired([id])]
      .map(getPrimitiveId)
      .flatMap(other => (other === id ? [] : (index.get(other) ?? [])));
    return {
      id,
      resource,
      agent,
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

/** These provide a disk or a lock, or the folder that `listStorageFolders` has. */
const KNOWN_STORAGE =
  /^(?:Filesystem|symlink|LVM.*|lvmlockd|drbd|iscsi|Raid1|mdraid|crypt|sfex|controld|exportfs|nfs.*|.*\.mount)$/;

function classifyStorage(
  required: readonly ResourceStatus[],
  active: ReadonlySet<string>,
): Service['storage'] {
  const moving = required
    .filter(resource => isStorage(resource) || resource.agent?.type === 'symlink')
    .filter(
      resource => findPlainClone(resource) === undefined || !active.has(stripInstanceNumber(resource.id)),
    );
  if (moving.length === 0) return 'present';
  return moving.every(({ agent }) => KNOWN_STORAGE.test(agent?.type ?? '')) ? 'moving' : 'unknown';
}

/** The paths that exist only where some resource is active. */
export const listStorageFolders = (status: ClusterStatus, node: NodeStatus): readonly string[] =>
  [...indexResources(status).values()]
    .flatMap(resource => {
      const type = resource.agent?.type ?? '';
      if (type.endsWith('.mount'))
        return `/${type.slice(0, -'.mount'.length)}`
          .replaceAll('-', '/')
          .replace(/\\x(\w\w)/g, (_, code) => String.fromCharCode(Number.parseInt(code, 16)));
      if (type !== 'Filesystem' && type !== 'symlink') return [];
      return readParameters(status, resource, node).get(type === 'symlink' ? 'link' : 'directory') ?? [];
    })
    .map(normalizeFolder);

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
