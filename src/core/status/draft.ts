/**
 * The status while it is read. Only this room changes it; all others get it as a readonly `ClusterStatus`. These are
 * classes because there are many of them, and the engine creates object literals with so many properties slowly.
 */

import { type Duration, type Instant, instant } from '../base/time.ts';
import { idIndexOf } from '../cib/id-index.ts';
import { sectionOf } from '../cib/sections.ts';
import { isTrue } from '../model/boolean.ts';
import { type TimeZone, UTC } from '../model/calendar.ts';
import { NodeNameMap } from '../model/names.ts';
import type { Role } from '../model/role.ts';
import type { Score } from '../model/score.ts';
import type { NodeHistory } from '../operation-history/node-history.ts';
import type { OperationRecord } from '../operation-history/operation-record.ts';
import { attribute, type XmlElement } from '../xml/element.ts';
import { readSchedulerOptions } from './cluster-options.ts';
import type {
  AgentName,
  BundleStatus,
  CloneOptions,
  ClusterOptions,
  ClusterStatus,
  ClusterStatusInput,
  ConfiguredOperation,
  DigestCache,
  FailedOperation,
  Finding,
  GroupOptions,
  NodePreference,
  NodeStatus,
  ReplicaStatus,
  ResourceKind,
  ResourceStatus,
  TicketStatus,
} from './cluster-status.ts';
import type { RuleReader } from './configuration/attribute-sets.ts';
import { InstanceMetaAttributes } from './configuration/meta-attributes.ts';
import type { Migration } from './migration.ts';
import { NodeSet } from './node-set.ts';
import { Flags } from './resource-flags.ts';

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

export class NodeDraft implements NodeStatus {
  readonly id: string;
  readonly name: string;
  kind: NodeStatus['kind'];
  readonly number: number;
  online = false;
  standby = false;
  failStandby = false;
  maintenance = false;
  pending = false;
  unclean = false;
  shutdown = false;
  expectedUp = false;
  seen = false;
  remoteFenced = false;
  remoteMaintenance = false;
  remoteReset = false;
  holder: NodeDraft | undefined = undefined;
  isConnectionExpected = false;
  isHistoryRead = false;
  attributes: Map<string, string>;
  readonly utilization = new Map<string, string>();
  probesAllowed = true;
  readonly activeResources: ResourceDraft[] = [];
  readonly resourcesWithOtherAgent: string[] = [];
  defaultPreference: NodePreference;
  priority = 0;
  featureSet: string | undefined = undefined;
  nodeState: XmlElement | undefined = undefined;
  connection: ResourceDraft | undefined = undefined;

  constructor(
    id: string,
    name: string,
    { kind, number, score }: Pick<NodeStatus, 'kind' | 'number'> & { readonly score: Score },
  ) {
    this.id = id;
    this.name = name;
    this.kind = kind;
    this.number = number;
    this.attributes = new Map([['#kind', kind]]);
    this.defaultPreference = { score, discovery: 'always' };
  }
}

/** Properties of a resource that follow from the configuration alone. All instances of a clone share them. */
export interface ResourceConfiguration
  extends Pick<
    ResourceStatus,
    | 'agent'
    | 'agentKey'
    | 'operations'
    | 'utilization'
    | 'flags'
    | 'priority'
    | 'stickiness'
    | 'migrationThreshold'
    | 'multipleActive'
    | 'failureTimeout'
    | 'reconnectInterval'
  > {
  readonly meta: ReadonlyMap<string, string>;
  /** `target-role`, unless it is Started. */
  readonly targetRole: Role | undefined;
}

export type ReplicaDraft = Mutable<Omit<ReplicaStatus, 'container' | 'child' | 'ip' | 'remote' | 'node'>> & {
  container: ResourceDraft;
  child?: ResourceDraft | undefined;
  ip?: ResourceDraft | undefined;
  remote?: ResourceDraft | undefined;
  node?: NodeDraft | undefined;
};

const NO_NODES: ReadonlyMap<string, NodePreference> = new Map();

export class ResourceDraft implements ResourceStatus {
  readonly configuration: ResourceConfiguration;
  readonly id: string;
  historyId: string | undefined = undefined;
  readonly kind: ResourceKind;
  readonly xml: XmlElement;
  readonly parent: ResourceDraft | undefined;
  readonly children: ResourceDraft[] = [];
  readonly meta: InstanceMetaAttributes;
  utilization: ReadonlyMap<string, string>;
  readonly agent: AgentName | undefined;
  readonly agentKey: string;
  readonly operations: readonly ConfiguredOperation[];
  role: Role = 'Stopped';
  nextRole: Role;
  readonly activeOn: NodeDraft[] = [];
  readonly knownOn = new NodeSet();
  allowedNodes = NO_NODES;
  /** `allowedNodes` belongs to several resources. Copy it before a change. */
  sharesAllowedNodes = true;
  pendingAction: string | undefined = undefined;
  pendingNode: NodeDraft | undefined = undefined;
  readonly migrations: Migration[] = [];
  readonly flags: Flags;
  readonly priority: number;
  readonly stickiness: number;
  failureTimeout: Duration;
  readonly migrationThreshold: number;
  readonly multipleActive: ResourceStatus['multipleActive'];
  shutdownLock: { node: NodeDraft; at: Instant } | undefined = undefined;
  /** With the element to clone, and the number of instances so far. */
  clone: (Mutable<CloneOptions> & { instances: number; readonly child: XmlElement }) | undefined = undefined;
  bundle: (Omit<BundleStatus, 'replicas'> & { readonly replicas: ReplicaDraft[] }) | undefined = undefined;
  group: GroupOptions | undefined = undefined;
  launcher: ResourceDraft | undefined = undefined;
  readonly launched: ResourceDraft[] = [];
  readonly reconnectInterval: Duration;

  constructor(xml: XmlElement, parent: ResourceDraft | undefined, configuration: ResourceConfiguration) {
    const instance = attribute(xml, 'clone');
    const id = attribute(xml, 'id') ?? '';
    this.configuration = configuration;
    this.id = instance === undefined ? id : `${id}:${instance}`;
    this.kind = xml.name as ResourceKind;
    this.xml = xml;
    this.parent = parent;
    this.meta = new InstanceMetaAttributes(configuration.meta);
    if (instance !== undefined) this.meta.set('clone', instance);
    this.utilization = configuration.utilization;
    this.agent = configuration.agent;
    this.agentKey = configuration.agentKey;
    this.operations = configuration.operations;
    this.nextRole = configuration.targetRole ?? 'Unknown';
    this.flags = new Flags(configuration.flags);
    this.priority = configuration.priority;
    this.stickiness = configuration.stickiness;
    this.failureTimeout = configuration.failureTimeout;
    this.migrationThreshold = configuration.migrationThreshold;
    this.multipleActive = configuration.multipleActive;
    this.reconnectInterval = configuration.reconnectInterval;
  }
}

/** Reads a resource and its children. `sibling` is another instance of the same resource. */
export type ReadResource = (
  draft: Draft,
  xml: XmlElement,
  parent: ResourceDraft | undefined,
  sibling?: ResourceDraft,
) => ResourceDraft | undefined;

export interface ResourceOnNode {
  readonly resource: ResourceDraft;
  readonly node: NodeDraft;
}

export class Draft implements ClusterStatus {
  readonly cib: XmlElement;
  readonly now: Instant;
  readonly timeZone: TimeZone;
  readonly sanitized: boolean;
  readonly quorate: boolean;
  readonly hasOwnStatus: boolean;
  readonly lostGuests: readonly string[];
  readonly rules: RuleReader;
  readonly options: Mutable<ClusterOptions>;
  readonly resourceDefaults: XmlElement | undefined;
  readonly operationDefaults: XmlElement | undefined;
  readonly resourceSection: XmlElement | undefined;
  dc: NodeDraft | undefined = undefined;
  recheckAt: Instant | undefined = undefined;
  readonly nodes: NodeDraft[] = [];
  readonly nodeByName = new NodeNameMap<NodeDraft>();
  readonly nodeById = new Map<string, NodeDraft>();
  readonly resources: ResourceDraft[] = [];
  readonly resourceById = new Map<string, ResourceDraft>();
  readonly resourceByHistoryId = new Map<string, ResourceDraft>();
  readonly tickets: TicketStatus[] = [];
  readonly failures: FailedOperation[] = [];
  /** Operation and node of each of the `failures`. */
  readonly failureKeys = new Set<string>();
  /** Resources with a finding `stop`. */
  readonly resourcesToStop = new Set<ResourceDraft>();
  /** Containers that must stop because a resource inside has failed. */
  readonly containersToStop: ResourceDraft[] = [];
  /** The default `allowedNodes` of resources; `undefined` after a change of the nodes. */
  allNodes: ReadonlyMap<string, NodePreference> | undefined = undefined;
  readonly findings: Finding[] = [];
  readonly problems: string[] = [];
  readonly tags = new Map<string, string[]>();
  readonly templates = new Map<string, string[]>();
  readonly nodeHistories = new Map<string, NodeHistory>();
  /** By `node_state` element: a node can have two. */
  readonly historyOfState = new Map<XmlElement, NodeHistory>();
  readonly expiredRecords = new Set<OperationRecord>();
  readonly digestCache: DigestCache = new Map();

  constructor(cib: XmlElement, input: ClusterStatusInput) {
    const { now, timeZone = UTC, sanitized = false } = input;
    this.cib = cib;
    this.now = now;
    this.timeZone = timeZone;
    this.sanitized = sanitized;
    this.quorate = isTrue(attribute(cib, 'have-quorum'));
    this.hasOwnStatus = input.hasOwnStatus ?? hasIncarnations(cib);
    this.lostGuests = input.lostGuests ?? [];
    const onNextChange = (at: Instant): void => addRecheckTime(this, Math.floor(at / 1000));
    this.rules = { now, zoneOffset: timeZone(now), ids: idIndexOf(cib), onNextChange };
    this.options = readSchedulerOptions(this.rules, cib, sectionOf(cib, 'crm_config'), this.quorate);
    this.resourceDefaults = sectionOf(cib, 'rsc_defaults');
    this.operationDefaults = sectionOf(cib, 'op_defaults');
    this.resourceSection = sectionOf(cib, 'resources');
  }
}

/** Pacemaker does not write this field. */
const hasIncarnations = (cib: XmlElement): boolean =>
  sectionOf(cib, 'status')?.children.some(nodeState => attribute(nodeState, 'incarnation') !== undefined) ===
  true;

/** Finds a resource by its id, or by the id that its history has. */
export const findResource = (draft: Draft, id: string): ResourceDraft | undefined =>
  draft.resourceById.get(id) ?? draft.resourceByHistoryId.get(id);

/** The outermost resource that contains this one. A resource in a bundle counts as being at the top. */
export function getTopResource(resource: ResourceDraft): ResourceDraft {
  let top = resource;
  while (top.parent !== undefined && top.parent.kind !== 'bundle') top = top.parent;
  return top;
}

export const isAnonymousClone = ({ kind, flags }: ResourceDraft): boolean =>
  kind === 'clone' && !flags.unique;

/** The scheduler must run again at this time (in seconds since 1970), because the status will be another one. */
export function addRecheckTime(draft: Draft, seconds: number): void {
  const at = instant(seconds * 1000);
  if (draft.recheckAt === undefined || at < draft.recheckAt) draft.recheckAt = at;
}

export const getEpochSeconds = ({ now }: Draft): number => Math.floor(now / 1000);
