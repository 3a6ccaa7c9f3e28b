/** State of the controller. */

import type { Duration, Instant } from '../../base/time.ts';
import type { ConfiguredOptions } from '../../cib/executor-option-table.ts';
import * as election from '../../cluster/election.ts';
import type { LoadReport } from '../../cluster/load.ts';
import { EMPTY_VIEW, type View } from '../../cluster/view.ts';
import type { ConfiguredNode } from '../../cluster/votes.ts';
import type {
  ControllerMessage,
  QueuedOrder,
  ResourceOrder,
  ServiceParameters,
} from '../../messages/controller.ts';
import type { ExecutorAction, ExecutorReply } from '../../messages/executor.ts';
import type { RemoteDaemon } from '../../messages/remote.ts';
import type { DownLink } from '../../model/down-links.ts';
import { EMPTY_OPTION_TABLE, type ExecutorOptionTable } from '../../model/executor-options.ts';
import type { NodeName } from '../../model/names.ts';
import type { CheckNote, CheckVerdict } from '../../model/url-check.ts';
import type { ReloadRules } from '../../operation-history/format-record.ts';
import type { OperationRecord } from '../../operation-history/operation-record.ts';
import type { XmlElement } from '../../xml/element.ts';
import type { EffectId } from '../contract.ts';
import type { DcState } from './dc/dc-state.ts';
import { DEFAULT_OPTIONS, type Options } from './options.ts';

/** See `dc/job-states.ts`. */
interface JobStatesCopy {
  readonly wanted: XmlElement;
  /** The element of the CIB that was last found equal to `wanted`. */
  readonly written: XmlElement | undefined;
  readonly retryAt: Instant | undefined;
}

export interface ControllerState {
  readonly startedAt: Instant | undefined;
  readonly lastStepAt: Instant | undefined;
  readonly view: View;
  readonly configuredNodes: readonly ConfiguredNode[];
  readonly quorumRules: string | undefined;
  /** The last report of the cluster layer. */
  readonly downLinks: readonly DownLink[];
  /** See the event `delivery`. Only tools read it. */
  readonly areMessagesStalled: boolean;
  /** Whether this node has had quorum since the start of this controller. */
  readonly hasHadQuorum: boolean;
  /**
   * Nodes that the CIB recorded as members when this partition last had quorum, and that have not left since. If the
   * quorum is now elsewhere, that partition fences these nodes before it recovers their resources. It may treat all
   * other nodes as stopped.
   */
  readonly quorumMembers: ReadonlySet<NodeName>;
  readonly cib: XmlElement | undefined;
  readonly options: Options;
  readonly executorOptions: ConfiguredOptions & { readonly configuration: XmlElement | undefined };
  /** Whether all peers have agreed on `cib`. */
  readonly cibAgreed: boolean;
  /** Whether the peers have also started a term of the CIB. */
  readonly hasCibTerm: boolean;
  /** This process has agreed on the CIB with a majority, and has had quorum ever since. So its CIB lacks no confirmed join. */
  readonly hasMetMajority: boolean;
  /** Since the last agreement, the peers have refused one: no node can join. */
  readonly isCibRefused: boolean;
  /** The view and its quorum may be outdated, and the last writes may be lost. */
  readonly isRingChanging: boolean;
  /** Why the disk of this node cannot store the CIB. */
  readonly storageProblem: string | undefined;
  readonly crashLoop: CrashLoop | undefined;
  readonly jobStates: JobStatesCopy | undefined;
  readonly election: election.State;
  /** While no DC is known: when this node starts an election. */
  readonly dcDeadline: Instant | undefined;
  /** Peers that announced themselves without a DC. */
  readonly peersWithoutDc: ReadonlySet<NodeName>;
  readonly dc: NodeName | undefined;
  /** How far this node has joined `dc`. */
  readonly join: LocalJoin | undefined;
  /** The state of the DC; present only while this node is the DC. */
  readonly dcState: DcState | undefined;
  /** Resources of this node. */
  readonly local: LocalState;
  /** Remote and guest nodes whose connection is on this node, see `remote/holder.ts`. */
  readonly servedNodes: ReadonlyMap<NodeName, ServedNode>;
  /** The last versions for each service on a remote node, the newest last: see `node/service-parameters.ts`. */
  readonly serviceParameters: ReadonlyMap<string, readonly ServiceParameters[]>;
  /** Some peers have not got `serviceParameters` from this node yet. */
  readonly hasNewPeers: boolean;
  /** Present once this node has been asked to shut down. */
  readonly shutdown: Shutdown | undefined;
  /** Successful fencings that the CIB does not show yet, by target. Every node has them, because it may become the DC. */
  readonly unrecordedFencings: ReadonlyMap<NodeName, Fencing>;
  readonly fencingFailures: ReadonlyMap<NodeName, FencingFailures>;
  /** Until when members have to join, see `dc/joins.ts`. An election that this node wins again does not renew them. */
  readonly joinLimits: ReadonlyMap<NodeName, Instant | 'overdue'>;
  readonly hasAppliedStartState: boolean;
  readonly stopped: boolean;
  readonly nextRequest: number;
  readonly nextEffect: EffectId;
  /** Writes to the CIB without an outcome yet, by request number. */
  readonly pendingWrites: ReadonlyMap<number, WritePurpose>;
}

interface LocalJoin {
  readonly id: number;
  readonly phase: 'offered' | 'requested' | 'accepted' | 'joined';
}

interface Fencing {
  readonly incarnation: string;
  readonly isManual: boolean;
}

interface Shutdown {
  /** When the node leaves even if resources are still running (`shutdown-escalation`). */
  readonly deadline: Instant;
  /** DC that received the shutdown request. */
  readonly requestedFrom?: NodeName;
}

export type WritePurpose =
  /** Node states and cluster properties; the DC does not run the scheduler before they are written. */
  | { readonly kind: 'cluster-state' }
  /** History of one resource of this node, or of all. */
  | {
      readonly kind: 'history';
      readonly resource?: string;
      /** Results to acknowledge to the executor when the write is durable. */
      readonly results: readonly number[];
      readonly isDeletion?: true;
      /** Transition key of the order that waits for this write. */
      readonly order?: string;
      /** Transition keys of results that this write deletes before a CIB has shown them. */
      readonly erasedOrders?: readonly string[];
    }
  /** The node joins the cluster after this write. */
  | { readonly kind: 'start-state' }
  | { readonly kind: 'service-notes' }
  | { readonly kind: 'other' };

/** Resources of this node: their history, and the requests to the executor. */
export interface LocalState {
  /** `listing`: connected, and asked for its running operations. */
  readonly executor: 'disconnected' | 'listing' | 'ready';
  /** Operations that the executor listed; present until they are compared with the history in the CIB. */
  readonly listing: Listing | undefined;
  /** While connected: until when the executor must answer, or when it gets the next ping. */
  readonly executorCheck: { readonly isWaiting: boolean; readonly until: Instant } | undefined;
  /** The options that the connected executor has got. Absent if it may have those of an earlier `pacemakerd`. */
  readonly sentOptions: ExecutorOptionTable | undefined;
  /** By resource; see `node/check-attributes.ts`. */
  readonly checkVerdicts: ReadonlyMap<string, CheckVerdict>;
  /** By attribute. */
  readonly sentVerdicts: ReadonlyMap<string, SentVerdict>;
  /** The entries of `running` for which the executor has had the request `interrupt-start`. */
  readonly interruptedStarts: readonly ExecutorAction[];
  /** Absent until the first listing was compared with the CIB. */
  readonly history: History | undefined;
  /** The history as it is saved for the next `pacemakerd`; at first, that of the previous one. */
  readonly savedHistory: History;
  /** The next `call-id`. */
  readonly nextCall: number;
  /** Operations that the executor has not finished, by call. A recurring one is here only until its first result. */
  readonly running: ReadonlyMap<number, ExecutorAction>;
  /** The operations that were last started together, see `node/burst.ts`. */
  readonly burst: { readonly firstCall: number; readonly until: Instant } | undefined;
  /** Transition keys of orders to cancel a recurring operation, by operation key. */
  readonly cancelling: ReadonlyMap<string, string>;
  /** Parameters that each resource was last started with. It is stopped with the same ones. */
  readonly runningParameters: ReadonlyMap<string, Readonly<Record<string, string>>>;
  /** The agents of the services of an earlier connection, until their next result or cleanup. */
  readonly inheritedAgents: ReadonlyMap<string, ResourceHistory['agent']>;
  /** Resources that have no history although they may be active, each with an operation that has its parameters. */
  readonly unrecordedResources: ReadonlyMap<string, ExecutorAction>;
  /** Live migrations to this node, by source node and resource; see `node/migration-protocol.ts`. */
  readonly incomingMigrations: ReadonlyMap<string, IncomingMigration>;
  /** Inputs of their last check. While they are the same, there is nothing to do. */
  readonly migrationInputs: readonly unknown[];
  /** Requests to change the history, kept until the history is known. */
  readonly historyRequests: readonly HistoryRequest[];
  /** Orders that cannot start yet. */
  readonly waitingOrders: readonly WaitingOrder[];
  readonly orderQueue: OrderQueue;
  /** By agent, from its latest metadata. */
  readonly reloadRules: ReadonlyMap<string, ReloadRules>;
  /** By request number. */
  readonly metadataRequests: ReadonlyMap<number, MetadataRequest>;
  readonly lastLoadCheck: LoadCheck | undefined;
  /** Results whose write has failed, or waits for the whole history. The rewrite at `rewriteAt` covers them. */
  readonly unsavedResults: readonly number[];
  /** When to compare the history in the CIB with `history`, and to rewrite it if they differ. */
  readonly rewriteAt: Instant | undefined;
}

/** The verdict that the attribute manager has got last. */
interface SentVerdict extends CheckVerdict {
  /** The join of this node at that time. */
  readonly join: LocalJoin | undefined;
  /** When the CIB should have the value. */
  readonly dueAt: Instant;
}

interface MetadataRequest {
  readonly agent: ExecutorAction['agent'];
  /** Actions whose records lack the digests that follow from the metadata. */
  readonly actions: readonly ExecutorAction[];
}

export interface ServedNode {
  readonly connection: Connection | undefined;
  /** This node carries out the orders for the node and writes its history. */
  readonly isHeld: boolean;
  readonly local: LocalState;
  readonly pendingWrites: ControllerState['pendingWrites'];
}

export interface Connection {
  /** The `incarnation` of the remote node. */
  readonly id: string;
  /** The `start` or `migrate_from`. */
  readonly openedBy: ExecutorAction;
  readonly daemon: RemoteDaemon | undefined;
  readonly isLost: boolean;
  /** The connection is moving away: from `migrate_to` until a probe has found that no other node has connected. */
  readonly isLeaving: boolean;
  /** The daemon has requested its shutdown, and has no answer yet. */
  readonly isShutdownRequested: boolean;
  /** The configuration for which the node's watchdog was checked. */
  readonly checkedConfiguration: XmlElement | undefined;
}

/** A measurement of this node's load for the DC. */
interface LoadCheck extends LoadReport {
  /** The DC has got it since the present join. */
  readonly isReported: boolean;
  readonly nextAt: Instant;
}

export type Listing = Extract<ExecutorReply, { readonly kind: 'listed' }>;

export type HistoryRequest = Extract<
  ControllerMessage,
  { readonly kind: 'lrm_delete' | 'lrm_fail' | 'clear_failcount' }
>;

export interface WaitingOrder {
  readonly order: ResourceOrder;
  readonly deadline: Instant;
  /** It also waits until the node's limit of parallel actions allows it, see `node/order-queue.ts`. */
  readonly isQueued: boolean;
  /** A reload that has requested the metadata of its agent. */
  readonly hasRequestedMetadata?: true;
  /** Present once the history has the pending operation, see `node/write-ahead.ts`. */
  readonly record:
    | {
        readonly isConfirmed: boolean;
        readonly replaced: OperationRecord | undefined;
        readonly hadQuorum: boolean;
        /** The CIB at which the record was answered as provisional. */
        readonly heldAt?: XmlElement | undefined;
      }
    | undefined;
}

/** See `node/order-queue.ts`. */
export interface OrderQueue {
  /** By rank. The next ones have moved to `waitingOrders`. */
  readonly orders: readonly QueuedOrder[];
  /** Present while a queued order has not started. */
  readonly period: { readonly conditions: readonly unknown[]; readonly returnAt: Instant } | undefined;
  /** Since when the node has queued orders, apart from short breaks. */
  readonly busySince: Instant | undefined;
  /** When the queue last became empty. */
  readonly activeAt: Instant | undefined;
  /** The starts and promotions in that time, and when the first one began. */
  readonly activations: { readonly count: number; readonly since: Instant } | undefined;
  /** Transition keys of the started orders whose results may wait for the end of a long burst. */
  readonly unawaited: ReadonlyMap<string, true>;
  /** Transition keys that the DC has not got back yet. */
  readonly returned: readonly string[];
  /** The DC waits for the answer to its recall. */
  readonly isRecalled: boolean;
  /** Number of the last write that precedes the return. */
  readonly lastWrite: number;
}

export interface IncomingMigration {
  readonly resource: string;
  /** Transition key of `migrate_to`. */
  readonly transitionKey: string;
  /** Operations of this node from this call on ran while the resource could still arrive. */
  readonly firstCall: number;
  /** `migrate_to` had ended before this call: a result of this call or a later one shows whether the resource is here. */
  readonly firstCallAfterEnd?: number;
}

/** By resource. */
export type History = ReadonlyMap<string, ResourceHistory>;

export interface ResourceHistory {
  readonly agent: {
    readonly class: string;
    readonly provider?: string;
    readonly type: string;
    /** The resource that a guest node runs in; only the connection of a guest has it. */
    readonly container?: string;
  };
  /** `shutdown-lock`: since when the resource is reserved for this node, in seconds. */
  readonly lock?: string;
  /**
   * `needs-probe`: the records are from an earlier connection to the remote node, or from before the refresh of a guest
   * (`node/running-history.ts`). The next record ends that.
   */
  readonly needsProbe?: true;
  /** Only the executor sets it: see `node/check-notes.ts`. */
  readonly check?: CheckNote | undefined;
  /** By id. */
  readonly records: ReadonlyMap<string, OperationRecord>;
}

const INITIAL_LOCAL_STATE: LocalState = {
  executor: 'disconnected',
  nextCall: 1,
  running: new Map(),
  cancelling: new Map(),
  runningParameters: new Map(),
  inheritedAgents: new Map(),
  unrecordedResources: new Map(),
  incomingMigrations: new Map(),
  migrationInputs: [],
  historyRequests: [],
  waitingOrders: [],
  orderQueue: {
    orders: [],
    period: undefined,
    busySince: undefined,
    activeAt: undefined,
    activations: undefined,
    unawaited: new Map(),
    returned: [],
    isRecalled: false,
    lastWrite: 0,
  },
  reloadRules: new Map(),
  metadataRequests: new Map(),
  unsavedResults: [],
  burst: undefined,
  listing: undefined,
  executorCheck: undefined,
  sentOptions: undefined,
  checkVerdicts: new Map(),
  sentVerdicts: new Map(),
  interruptedStarts: [],
  history: undefined,
  savedHistory: new Map(),
  lastLoadCheck: undefined,
  rewriteAt: undefined,
};

/** The attempts to fence or unfence one incarnation of a node that have failed in a row. See `dc/fencing-retries.ts`. */
export interface FencingFailures {
  readonly incarnation: string;
  readonly count: number;
  readonly failedAt: Instant;
  /** The pause after the last failure. */
  readonly pause: Duration;
  /** The rest of a pause if a device answers again. */
  readonly shortestPause: Duration;
  /** The end of the pause; present until then. */
  readonly retryAt: Instant | undefined;
}

export const INITIAL_STATE: ControllerState = {
  view: EMPTY_VIEW,
  configuredNodes: [],
  quorumRules: undefined,
  downLinks: [],
  areMessagesStalled: false,
  hasHadQuorum: false,
  quorumMembers: new Set(),
  options: DEFAULT_OPTIONS,
  executorOptions: { table: EMPTY_OPTION_TABLE, nextChange: undefined, configuration: undefined },
  cibAgreed: false,
  hasCibTerm: false,
  hasMetMajority: false,
  isCibRefused: false,
  isRingChanging: false,
  election: election.initial,
  peersWithoutDc: new Set(),
  local: INITIAL_LOCAL_STATE,
  servedNodes: new Map(),
  serviceParameters: new Map(),
  hasNewPeers: false,
  unrecordedFencings: new Map(),
  fencingFailures: new Map(),
  joinLimits: new Map(),
  hasAppliedStartState: false,
  stopped: false,
  nextRequest: 1,
  nextEffect: 1,
  pendingWrites: new Map(),
  startedAt: undefined,
  lastStepAt: undefined,
  cib: undefined,
  storageProblem: undefined,
  crashLoop: undefined,
  jobStates: undefined,
  dcDeadline: undefined,
  dc: undefined,
  join: undefined,
  dcState: undefined,
  shutdown: undefined,
};

/** Present only while the node declines to be the DC: see `crash-loop.ts`. */
interface CrashLoop {
  readonly until: Instant;
  /** The last error, and the version of the configuration at its time. */
  readonly text: string;
  readonly epochs: string | undefined;
  readonly refusesJoin: boolean;
  readonly isReported: boolean;
}
