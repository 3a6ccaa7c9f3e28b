/** State of the fencer; see `fencer.ts` for its invariants. */
import type { Instant } from '../../base/time.ts';
import type { FencingAction } from '../../messages/client.ts';
import type { FenceRun, FencingEntry, OfferedDevice } from '../../messages/fencer.ts';
import type { NodeName } from '../../model/names.ts';
import type { XmlElement } from '../../xml/element.ts';
import type { ClientId, EffectId } from '../contract.ts';
import type { AgentMetadata, Parameters, TargetList } from './device.ts';
import type { Plan } from './plan.ts';

export interface FencerState {
  readonly peers: readonly NodeName[];
  readonly members: readonly NodeName[];
  readonly cib?: XmlElement;
  readonly executorConnected: boolean;
  readonly placement: Placement;
  /** Devices registered by clients, in addition to the configured ones. */
  readonly registeredDevices: ReadonlyMap<
    string,
    { readonly id: string; readonly agent: string; readonly parameters: Parameters }
  >;
  readonly registeredLevels: readonly XmlElement[];
  /** Metadata by agent name. */
  readonly agents: ReadonlyMap<string, AgentMetadata | 'requested' | 'unavailable'>;
  readonly targetLists: ReadonlyMap<string, TargetList>;
  /** All pending fencings in the cluster, by id. */
  readonly operations: ReadonlyMap<string, FencingOperation>;
  /** The fencings that this node coordinates, by id. */
  readonly coordinated: ReadonlyMap<string, CoordinatedFencing>;

  readonly deviceQueries: readonly DeviceQuery[];
  /** Runs of devices on this node, in the order of the orders. */
  readonly localRuns: readonly LocalRun[];
  /** Requests of this node's controller and clients that wait for a result, by fencing id. */
  readonly pendingRequests: ReadonlyMap<string, PendingRequest>;
  readonly history: readonly FencingEntry[];
  /** Results of the runs on this node, by device. */
  readonly deviceResults: ReadonlyMap<string, DeviceResults>;
  readonly selfTestAt: Instant | undefined;
  /** The last step of the host's clock. */
  readonly clockSteppedAt: Instant | undefined;
  readonly nextNumber: number;
}

interface DeviceResults {
  readonly workedAt: Instant | undefined;
  /** Present if the last run has failed. */
  readonly problem?: string;
}

interface Placement {
  readonly devices: readonly {
    readonly id: string;
    readonly agent: string;
    readonly parameters: Parameters;
  }[];
  readonly isComputed: boolean;
  readonly pendingEffect?: EffectId;
  /** The configuration of the last computation, finished or pending. */
  readonly configuration?: XmlElement;
}

/** Name of the controller in its requests, as in Pacemaker. */
export const CONTROLLER_CLIENT = 'pacemaker-controld';

/** A pending fencing. All peers have the same record, because they receive the same messages in the same order. */
export interface FencingOperation {
  readonly id: string;
  readonly target: NodeName;
  readonly action: FencingAction;
  readonly client: string;
  readonly origin: NodeName;
  /** The origin; if that was lost, the peer that runs the last step. */
  readonly coordinator: NodeName;
  /** Ids of later identical requests, which get the same result. */
  readonly mergedRequests: readonly string[];
  /** The target joined the cluster after the request: a new request is for its next incarnation. */
  readonly targetRejoined: boolean;
  /** False on a peer that joined after the request. */
  readonly hasReceivedRequest: boolean;
  /** The last run that was ordered. */
  readonly run?: FenceRun;
  readonly runResult?: { readonly ok: boolean; readonly reason?: string };
}

/** The additional state of a fencing on its coordinator. */
export interface CoordinatedFencing {
  readonly id: string;
  readonly offers: ReadonlyMap<NodeName, readonly OfferedDevice[]>;
  /** End of the time for offers. */
  readonly offersUntil: Instant;
  readonly plan?: Plan;
  readonly runCount: number;
  /** The run without a result. It is set when the order is sent; `run` of the operation, when the order arrives. */
  readonly currentRun?: { readonly peer: NodeName; readonly until: Instant };
  readonly selfFencing?: SelfFencing;
  readonly lastReason?: string;
  readonly delegate?: NodeName;
}

/** Waiting for the watchdog of the target. */
export interface SelfFencing {
  /** When the target counts as reset. */
  readonly until: Instant;
  /** The target's `pacemakerd` has been a peer since the request. */
  readonly isTargetPeer: boolean;
}

/** A query for the devices of this node that can fence a target. It waits for the devices' agents. */
export interface DeviceQuery {
  readonly target: NodeName;
  readonly action: FencingAction;
  readonly requester:
    | { readonly kind: 'operation'; readonly id: string; readonly coordinator: NodeName }
    | { readonly kind: 'client'; readonly client: ClientId; readonly request: number }
    /** The target was lost: the lists of targets are read while the DC decides about its fencing. */
    | { readonly kind: 'preparation' };
  readonly until: Instant;
  /** By device: number of the call to its agent, and whether that can fence the target. */
  readonly calls: ReadonlyMap<string, number>;
  readonly answers: ReadonlyMap<string, boolean>;
}

/** An order to this node to use one of its devices. */
export interface LocalRun {
  readonly order: FenceRun;
  readonly startAt: Instant;
  /** If set, the run waits only for the device's limit of parallel actions. */
  readonly isDelayOver: boolean;
  readonly until: Instant;
  readonly triesLeft: number;
  /** Number of the call to the agent, while it runs. */
  readonly call?: number;
}

export interface PendingRequest {
  readonly requester:
    | { readonly kind: 'controller'; readonly request: number }
    | { readonly kind: 'client'; readonly client: ClientId; readonly request: number };
  readonly target: NodeName;
  readonly timeout: number;
  readonly delay: number;
}

export const INITIAL_STATE: FencerState = {
  peers: [],
  members: [],
  executorConnected: false,
  placement: { devices: [], isComputed: false },
  registeredDevices: new Map(),
  registeredLevels: [],
  agents: new Map(),
  targetLists: new Map(),
  operations: new Map(),
  coordinated: new Map(),
  deviceQueries: [],
  localRuns: [],
  pendingRequests: new Map(),
  history: [],
  deviceResults: new Map(),
  selfTestAt: undefined,
  clockSteppedAt: undefined,
  nextNumber: 1,
};
