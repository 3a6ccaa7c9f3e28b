/** The running copies of services, as a procedure judges them. A fence device is no service. */
import { memoize } from '../../core/base/memoize.ts';
import { findAttempt } from '../../core/cib/healing-notes.ts';
import { isMeantToBeStopped } from '../../core/health/expectations.ts';
import { indexUnstable } from '../../core/health/probations.ts';
import { listCheckedCopies } from '../../core/health/serving.ts';
import { parseScore } from '../../core/model/score.ts';
import { getDisplayId, getParts, hasPart } from '../../core/report/status/resource-properties.ts';
import { PROMOTION_SCORE_PREFIX } from '../../core/scheduler/model/node.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import { getPlaceId } from '../../core/status/healing-settings.ts';

/** A primitive on a node. */
interface Copy {
  readonly resource: string;
  /** The node of the copy. For a replica of a bundle, that is the host of its container. */
  readonly node: string;
  readonly isPromoted: boolean;
  readonly isHealthy: boolean;
  /** The promotion score, if the agent has set one. */
  readonly score: number | undefined;
}

/** A top-level resource. `single` runs on one node, `primary` has one promoted instance, and `several` is any other clone. */
export interface Service {
  readonly id: string;
  readonly kind: 'single' | 'primary' | 'several';
  readonly copies: readonly Copy[];
  /** The nodes on which an instance keeps failing. */
  readonly unstableNodes: readonly string[];
  /** The nodes on which an instance runs, and has not passed its URL check. */
  readonly unservingNodes: readonly string[];
  /** Its primitives that should run, and have no healthy copy. */
  readonly missing: readonly string[];
  /** The node of a `single` service, or of the primary. */
  readonly node: string | undefined;
}

export const listServices = memoize((status: ClusterStatus): readonly Service[] =>
  status.resources
    .filter(root => !root.flags.removed && !hasPart(root, ({ flags }) => flags.fenceDevice))
    // The connection to a guest follows its virtual machine.
    .filter(root => !(root.flags.remoteConnection && root.launcher !== undefined))
    .map(root => readService(status, root)),
);

/** A procedure does not wait for an attempt of `self-heal`, and its failure is no loss. */
export const isBeingTried = ({ cib }: ClusterStatus, part: ResourceStatus, { name }: NodeStatus): boolean =>
  part.flags.startPending && findAttempt(cib, { resource: getPlaceId(part), node: name }) !== undefined;

function readService(status: ClusterStatus, root: ResourceStatus): Service {
  const copies = listPrimitives(root).flatMap(part =>
    part.activeOn.filter(node => !isBeingTried(status, part, node)).map(node => readCopy(part, node)),
  );
  const primaries = root.clone?.promotedMax ?? root.bundle?.promotedMax ?? 0;
  const instances = root.clone?.max ?? root.bundle?.replicas.length ?? 1;
  const kind = instances === 1 ? 'single' : primaries === 1 ? 'primary' : 'several';
  const provider = kind === 'several' ? undefined : copies.find(copy => kind === 'single' || copy.isPromoted);
  const healthy = new Set(copies.flatMap(({ resource, isHealthy }) => (isHealthy ? resource : [])));
  // The instances of a unique clone and the replicas of a bundle have different ids, and one of them is enough.
  const isServed =
    healthy.size > 0 && (root.bundle !== undefined || (kind !== 'single' && root.flags.unique));
  const missing = listPrimitives(root).flatMap(part =>
    isServed || healthy.has(getDisplayId(part)) || isMeantToBeStopped(status, part) ? [] : getDisplayId(part),
  );
  const unstableNodes =
    kind === 'several' ? (indexUnstable(status).get(root.id) ?? []).map(({ node }) => node) : [];
  const unservingNodes = (kind === 'several' ? listCheckedCopies(status) : [])
    .filter(({ service, note }) => service === root.id && note !== undefined && note.state !== 'serves')
    .map(({ node }) => node.name);
  return { id: root.id, kind, copies, unstableNodes, unservingNodes, missing, node: provider?.node };
}

function listPrimitives(resource: ResourceStatus): readonly ResourceStatus[] {
  if (resource.bundle !== undefined)
    return resource.bundle.replicas.map(({ child, container }) => child ?? container);
  return resource.kind === 'primitive' ? [resource] : getParts(resource).flatMap(listPrimitives);
}

export function readCopy(primitive: ResourceStatus, node: NodeStatus): Copy {
  const host = (node.connection?.flags.bundled && node.connection.launcher?.activeOn[0]) || node;
  const resource = getDisplayId(primitive);
  const name = `${PROMOTION_SCORE_PREFIX}${resource}`;
  const score = node.attributes.get(name) ?? host.attributes.get(name);
  return {
    resource,
    node: host.name,
    isPromoted: primitive.role === 'Promoted',
    isHealthy: node.online && !node.unclean && !primitive.flags.failed,
    score: score === undefined ? undefined : parseScore(score),
  };
}

/** The service that contains a resource. */
export function findService(status: ClusterStatus, id: string): Service | undefined {
  let root = status.resourceById.get(id) ?? status.resourceById.get(`${id}:0`);
  while (root?.parent !== undefined) root = root.parent;
  return listServices(status).find(service => service.id === root?.id);
}

/** The nodes with a copy of a service, also with a failed one. */
export const listHostsOf = (status: ClusterStatus, id: string): readonly string[] => [
  ...new Set(findService(status, id)?.copies.map(({ node }) => node)),
];

/** The nodes on which all parts of a service are healthy, and have passed their URL check. */
export function listServingHosts(status: ClusterStatus, id: string): readonly string[] {
  const { copies = [], unservingNodes = [] } = findService(status, id) ?? {};
  return [...Map.groupBy(copies, ({ node }) => node)].flatMap(([node, local]) =>
    local.every(({ isHealthy }) => isHealthy) && !unservingNodes.includes(node) ? node : [],
  );
}

/**
 * Why the instance on a node must not become the primary. A constraint would override the score, by which the agent reports
 * whether the replica has the data. Some agents set none at all.
 */
export function findReplicaProblem({ id, copies }: Service, node: string): string | undefined {
  const local = copies.filter(copy => copy.node === node);
  if (local.length === 0) return `${id} has no replica on ${node}`;
  if (local.some(({ isHealthy }) => !isHealthy)) return `the replica of ${id} on ${node} has failed`;
  const scores = local.flatMap(({ score }) => score ?? []);
  const isScored = copies.some(({ score }) => score !== undefined);
  return !isScored || (scores.length > 0 && scores.every(score => score > 0))
    ? undefined
    : `the replica of ${id} on ${node} is not ready to be promoted: its agent has set no positive promotion score`;
}

export interface Loss {
  readonly service: string;
  readonly resource: string;
  readonly isPrimary: boolean;
}

/** The primitives that have lost their last healthy copy, or their last primary. */
export function listLosses(before: readonly Service[], after: readonly Service[]): readonly Loss[] {
  const remaining = Map.groupBy(
    after.flatMap(({ copies }) => copies.filter(({ isHealthy }) => isHealthy)),
    ({ resource }) => resource,
  );
  return before.flatMap(({ id, copies }) =>
    [...Map.groupBy(copies, ({ resource }) => resource)].flatMap(([resource, old]) => {
      const left = remaining.get(resource) ?? [];
      const isPrimary = left.length > 0;
      const isLost = isPrimary ? hasPrimary(old) && !hasPrimary(left) : old.some(copy => copy.isHealthy);
      return isLost ? { service: id, resource, isPrimary } : [];
    }),
  );
}

const hasStableCopy = ({ copies, unstableNodes }: Service, resource: string): boolean =>
  copies.some(copy => copy.resource === resource && copy.isHealthy && !unstableNodes.includes(copy.node));

/** The clones that have lost their last stable instance. One that ends after each start is "started" most of the time. */
export const listDestabilized = (before: readonly Service[], after: readonly Service[]): readonly string[] =>
  after.flatMap(service => {
    const old = service.unstableNodes.length === 0 ? undefined : before.find(({ id }) => id === service.id);
    const isLost = ({ resource }: Copy): boolean =>
      old !== undefined && hasStableCopy(old, resource) && !hasStableCopy(service, resource);
    return service.copies.some(isLost) ? service.id : [];
  });

const hasServingCopy = ({ copies, unservingNodes }: Service): boolean =>
  copies.some(({ isHealthy, node }) => isHealthy && !unservingNodes.includes(node));

/** The clones that have lost the last instance that passes its URL check. */
export const listUnserved = (before: readonly Service[], after: readonly Service[]): readonly string[] =>
  after
    .filter(service => service.unservingNodes.length > 0 && !hasServingCopy(service))
    .filter(({ id }) => before.some(old => old.id === id && hasServingCopy(old)))
    .map(({ id }) => id);

const hasPrimary = (copies: readonly Copy[]): boolean => copies.some(({ isPromoted }) => isPromoted);

/** Why the primaries that have moved should not have. */
export const listBadPromotions = (before: readonly Service[], after: readonly Service[]): readonly string[] =>
  before.flatMap(service => {
    const node = after.find(({ id }) => id === service.id)?.node;
    const isMoved = service.kind === 'primary' && service.node !== undefined && node !== service.node;
    return (isMoved && node !== undefined && findReplicaProblem(service, node)) || [];
  });

/** `web`, `the primary of db`. */
export const nameService = ({ id, kind }: Pick<Service, 'id' | 'kind'>): string =>
  kind === 'primary' ? `the primary of ${id}` : id;

/** A warning for each primary that has no replica without the node. The cluster cannot see whether it still accepts writes. */
export const describeLastReplicas = (services: readonly Service[], node: string): readonly string[] =>
  services.flatMap(service => {
    const nodes = new Set(service.copies.map(copy => copy.node));
    if (service.kind !== 'primary' || !nodes.delete(node)) return [];
    const ready = [...nodes].filter(other => other === service.node || !findReplicaProblem(service, other));
    return ready.length === 1
      ? `without ${node}, ${nameService(service)} has no replica: if its replication is synchronous, writes wait until ${node} is back`
      : [];
  });

/** Follows the downtimes after the absence of a node. They are the times of operations, and a primary that waits has none. */
export const describeUnmeasuredWrites = (services: readonly Service[]): readonly string[] =>
  services.flatMap(({ id, kind }) =>
    kind === 'primary' ? `Not measured: whether writes to ${id} have waited for a replica.` : [],
  );
