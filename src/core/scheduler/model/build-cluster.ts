import { parseInteger } from '../../base/integer.ts';
import { hasPlainNvpairs } from '../../cib/nvpairs.ts';
import { NodeNameMap } from '../../model/names.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../../status/cluster-status.ts';
import { findMigration } from '../../status/migration.ts';
import { Flags } from '../../status/resource-flags.ts';
import { CandidateTable } from './candidates.ts';
import type { Cluster } from './cluster.ts';
import type { VariantMethods } from './methods.ts';
import { type Candidate, NODE_NAME_ATTRIBUTE, type Node, PROMOTION_SCORE_PREFIX } from './node.ts';
import type { Addend, ScoreRule } from './origins.ts';
import type { Replica, Resource } from './resource.ts';
import { parseInstanceNumber } from './tree.ts';

/** Builds the scheduler's working model from the cluster status. */
export function buildCluster(
  status: ClusterStatus,
  methods: Readonly<Record<Resource['kind'], VariantMethods>>,
): Cluster {
  const nodeByStatus = new Map<NodeStatus, Node>();
  const nodes = status.nodes.map(buildNode);
  for (const node of nodes) nodeByStatus.set(node.status, node);
  const resourceByStatus = new Map<ResourceStatus, Resource>();
  const cluster: Cluster = {
    status,
    nodes,
    nodeByName: new NodeNameMap(nodes.map(node => [node.name, node] as const)),
    nodeById: new Map(nodes.map(node => [node.id, node])),
    dc: status.dc === undefined ? undefined : nodeByStatus.get(status.dc),
    hasDistinctNodeNames:
      new Set(nodes.map(node => node.attributes.get(NODE_NAME_ATTRIBUTE)?.toLowerCase())).size ===
      nodes.length,
    resources: [],
    resourceByStatus: resourceByStatus,
    actions: [],
    clusterActions: new Map(),
    orderings: [],
    locations: [],
    problems: [...status.problems],
    scoreRecords: [],
    now: Math.floor(status.now / 1000),
    rules: status.rules,
    hasOperationRules: hasOperationRules(status),
    nextActionId: 1,
    hasRemoteNodes: nodes.some(node => node.status.kind !== 'cluster'),
    deferredChecks: [],
    updates: { depth: 0, waiting: [], blockedDependents: [] },
    blockedTops: new Map(),
  };
  for (const node of nodes) (node as { cluster: Cluster }).cluster = cluster;
  const context: BuildContext = {
    cluster,
    methods,
    nodeByStatus,
    resourceByStatus,
    candidates: new Map(),
    linkedResources: [],
  };
  cluster.resources = status.resources.map(resourceStatus =>
    buildResource(context, resourceStatus, undefined),
  );
  for (const resource of context.linkedResources) linkResource(context, resource);
  for (const node of nodes) {
    const { connection } = node.status;
    if (connection !== undefined) node.connection = resourceByStatus.get(connection);
  }
  return cluster;
}

function hasOperationRules({ operationDefaults, resourceById }: ClusterStatus): boolean {
  if (operationDefaults !== undefined && !hasPlainNvpairs(operationDefaults, 'meta_attributes')) return true;
  for (const { operations } of resourceById.values()) {
    for (const { xml } of operations) {
      if (!hasPlainNvpairs(xml, 'meta_attributes') || !hasPlainNvpairs(xml, 'instance_attributes'))
        return true;
    }
  }
  return false;
}

interface BuildContext {
  readonly cluster: Cluster;
  readonly methods: Readonly<Record<Resource['kind'], VariantMethods>>;
  readonly nodeByStatus: ReadonlyMap<NodeStatus, Node>;
  readonly resourceByStatus: Map<ResourceStatus, Resource>;
  readonly candidates: Map<ResourceStatus['allowedNodes'], CandidateTable>;
  /** Bundles, and resources that run inside another one. They refer to resources that are built later. */
  readonly linkedResources: Resource[];
}

function buildNode(status: NodeStatus, position: number): Node {
  const defaultCandidate = {
    node: undefined as never as Node,
    score: status.defaultPreference.score,
    discovery: status.defaultPreference.discovery,
    count: 0,
    addends: createFirstAddend(status.defaultPreference.score, 'node'),
  };
  const node: Node = {
    cluster: undefined as never,
    position,
    status: status,
    id: status.id,
    name: status.name,
    kind: status.kind,
    attributes: status.attributes,
    hasPromotionScores: hasPromotionScores(status),
    online: status.online,
    standby: status.standby,
    maintenance: status.maintenance,
    pending: status.pending,
    unclean: status.unclean,
    shutdown: status.shutdown,
    seen: status.seen,
    remoteReset: status.remoteReset,
    defaultCandidate: defaultCandidate,
    resourceCount: 0,
    capacity: new Map(),
    connection: undefined,
  };
  defaultCandidate.node = node;
  for (const [name, value] of status.utilization) node.capacity.set(name, parseInteger(value) ?? 0);
  return node;
}

function hasPromotionScores({ attributes }: NodeStatus): boolean {
  for (const name of attributes.keys()) if (name.startsWith(PROMOTION_SCORE_PREFIX)) return true;
  return false;
}

const createFirstAddend = (value: number, origin: ScoreRule): Addend | undefined =>
  value === 0 ? undefined : { origin, value, previous: undefined };

function buildResource(
  context: BuildContext,
  status: ResourceStatus,
  parent: Resource | undefined,
): Resource {
  const resource: Resource = {
    cluster: context.cluster,
    status: status,
    id: status.id,
    instanceNumber: parent === undefined ? 0 : parseInstanceNumber(status.id),
    kind: status.kind,
    methods: context.methods[status.kind],
    flags: new Flags(status.flags),
    meta: status.meta,
    parent,
    children: [],
    role: status.role,
    nextRole: status.nextRole,
    activeOn: getNodes(context, status.activeOn),
    allowedNodes: createCandidates(context, status),
    scoreSum: undefined,
    assignedNode: undefined,
    displacement: undefined,
    assignedScore: 0,
    isAssigned: false,
    isAssigning: false,
    isUpdatingNodes: false,
    isRestarting: false,
    stopsUnexpected: false,
    willReload: false,
    hasNewParameters: false,
    priority: status.priority,
    stickiness: status.stickiness,
    promotionPriority: 0,
    partialMigration: readPartialMigration(context, status),
    danglingMigrations: getNodes(context, listSourcesToStop(status)),
    shutdownLock: readShutdownLock(context, status),
    launcher: undefined,
    launched: NONE,
    utilization: readUtilization(status),
    thisWithColocations: [],
    withThisColocations: [],
    locations: [],
    tickets: [],
    actions: [],
    actionsByTask: new Map(),
    actionsByKey: undefined,
    actionCounts: undefined,
    parameters: undefined,
    parametersByNode: undefined,
    clone: createCloneState(status),
    bundle: undefined,
    notifications: undefined,
  };
  context.resourceByStatus.set(status, resource);
  for (const child of status.children) resource.children.push(buildResource(context, child, resource));
  const { launcher, launched, bundle } = status;
  if (launcher !== undefined || launched.length > 0 || bundle !== undefined)
    context.linkedResources.push(resource);
  return resource;
}

const NONE: readonly never[] = [];

const getNode = (context: BuildContext, status: NodeStatus): Node => context.nodeByStatus.get(status) as Node;

const getNodes = (context: BuildContext, statuses: readonly NodeStatus[]): readonly Node[] =>
  statuses.length === 0 ? NONE : statuses.map(node => getNode(context, node));

function readUtilization({ utilization }: ResourceStatus): Resource['utilization'] {
  if (utilization.size === 0) return NONE;
  return [...utilization].map(([name, text]) => ({ name, amount: parseInteger(text) ?? 0 }));
}

function readPartialMigration(context: BuildContext, status: ResourceStatus): Resource['partialMigration'] {
  const migration = findMigration(status, 'arriving');
  return (
    migration && { source: getNode(context, migration.source), target: getNode(context, migration.target) }
  );
}

const listSourcesToStop = ({ migrations }: ResourceStatus): readonly NodeStatus[] =>
  migrations.filter(({ needsStopOnSource }) => needsStopOnSource).map(({ source }) => source);

const readShutdownLock = (
  context: BuildContext,
  { shutdownLock }: ResourceStatus,
): Resource['shutdownLock'] =>
  shutdownLock === undefined
    ? undefined
    : { node: getNode(context, shutdownLock.node), since: Math.floor(shutdownLock.at / 1000) };

/** Resources that share a table in the cluster status share the candidates built from it. */
function createCandidates(context: BuildContext, { allowedNodes }: ResourceStatus): CandidateTable {
  let shared = context.candidates.get(allowedNodes);
  if (shared === undefined) {
    shared = buildSharedCandidates(context, allowedNodes);
    context.candidates.set(allowedNodes, shared);
  }
  return shared.share();
}

function buildSharedCandidates(
  context: BuildContext,
  places: ResourceStatus['allowedNodes'],
): CandidateTable {
  const candidates: Candidate[] = [];
  places.forEach(({ score, discovery }, id) => {
    const node = context.cluster.nodeById.get(id);
    if (node === undefined) return;
    const addends =
      score === node.defaultCandidate.score
        ? node.defaultCandidate.addends
        : createFirstAddend(score, 'history');
    candidates.push({ node, score, discovery, count: 0, addends });
  });
  return CandidateTable.fromShared(candidates);
}

const createCloneState = ({ clone }: ResourceStatus): Resource['clone'] =>
  clone === undefined
    ? undefined
    : {
        max: clone.max,
        nodeMax: clone.nodeMax,
        promotedMax: clone.promotedMax,
        promotedNodeMax: clone.promotedNodeMax,
        ordered: clone.ordered,
        interleave: clone.interleave,
        promotionScoresAdded: false,
        promotionsSorted: false,
      };

/** Sets the references from a resource to other resources. */
function linkResource(context: BuildContext, resource: Resource): void {
  const { status } = resource;
  const findResource = (otherStatus: ResourceStatus | undefined): Resource | undefined =>
    otherStatus === undefined ? undefined : context.resourceByStatus.get(otherStatus);
  resource.launcher = findResource(status.launcher);
  resource.launched = status.launched.flatMap(resource => findResource(resource) ?? []);
  if (status.bundle === undefined) return;
  const replicas: Replica[] = status.bundle.replicas.map(replica => ({
    offset: replica.offset,
    address: replica.address,
    container: findResource(replica.container) as Resource,
    child: findResource(replica.child),
    ip: findResource(replica.ip),
    remote: findResource(replica.remote),
    node: replica.node === undefined ? undefined : context.nodeByStatus.get(replica.node),
  }));
  resource.bundle = { replicas, containers: replicas.map(replica => replica.container) };
}
