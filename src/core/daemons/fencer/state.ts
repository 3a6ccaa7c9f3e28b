/** State of the fencer; see `fencer.ts` for its invariants. */
import type { Duration, Instant } from '../../base/time.ts';
import type { FencingAction } from '../../messages/client.ts';
import type { FenceRun, FencingEntry, FencingRefusal, OfferedDevice } from '../../messages/fencer.ts';
import type { DeviceAction } from '../../model/fence-parameters.ts';
import type { NodeName } from '../../model/names.ts';
import type { XmlElement } from '../../xml/element.ts';
import type { ClientId, EffectId } from '../contract.ts';
import type { Plan } from './attempts.ts';
import type { AgentMetadata, Device, DeviceDefinition, TargetList } from './device.ts';

export interface FencerState {
  readonly peers: readonly NodeName[];
  readonly members: readonly NodeName[];
  readonly quorate: boolean;
  readonly configuredNodes: readonly NodeName[];
  readonly cib?: XmlElement;
  readonly executorConnected: boolean;
  readonly placement: Placement;
  /** Devices registered by clients, in addition to the configured ones. */
  readonly registeredDevices: ReadonlyMap<string, DeviceDefinition>;
  readonly registeredLevels: readonly XmlElement[];
  /** Metadata by agent name. */
  readonly agents: ReadonlyMap<string, AgentMetadata>;
  /** The agent of each pending request for metadata, by its number. */
  readonly metadataRequests: ReadonlyMap<number, string>;
  readonly targetLists: ReadonlyMap<string, TargetList>;
  /** All pending fencings in the cluster, by id. */
  readonly operations: ReadonlyMap<string, FencingOperation>;
  /** The fencings that this node coordinates, by id. */
  readonly coordinated: ReadonlyMap<string, CoordinatedFencing>;

  readonly deviceQueries: readonly DeviceQuery[];
  /** The oldest is first. */
  readonly agentCalls: readonly AgentCall[];
  /** The oldest is first. */
  readonly powerOns: readonly PowerOn[];
  /** Requests of this node's controller and clients that wait for a result, by fencing id. */
  readonly pendingRequests: ReadonlyMap<string, PendingRequest>;
  readonly history: readonly FencingEntry[];
  /** The ids of the last fencings that a confirmation has ended. The history has no entries of them. */
  readonly confirmedFencings: readonly string[];
  /** Results of the tests and of the successful runs on this node, by device. */
  readonly deviceResults: ReadonlyMap<string, DeviceResults>;
  /** The devices that are tested after a failed fencing, by id; see `silent-devices.ts`. */
  readonly deviceWatches: ReadonlyMap<string, DeviceWatch>;
  readonly selfTestAt: Instant | undefined;
  /** The last step of the host's clock. */
  readonly clockSteppedAt: Instant | undefined;
  readonly nextNumber: number;
}

interface DeviceResults {
  readonly workedAt: Instant | undefined;
  /** Present if the last test has failed, and no run has succeeded since. */
  readonly problem?: string;
}

export interface DeviceWatch {
  /** The nodes whose fencing has failed, each with its incarnation. */
  readonly targets: ReadonlyMap<NodeName, string>;
  readonly dc: NodeName;
  /** The last test has failed. */
  readonly isSilent: boolean;
  readonly testAt: Instant;
  readonly until: Instant;
}

interface Placement {
  /** All devices of the configuration. */
  readonly configured: readonly DeviceDefinition[];
  /** The devices that this node may use now. */
  readonly devices: readonly DeviceDefinition[];
  readonly isComputed: boolean;
  readonly pendingEffect?: EffectId;
  /** The configuration of the last computation, finished or pending. */
  readonly configuration?: XmlElement;
}

/**
 * A pending fencing. The peers receive the same messages in the same order, so they have the same record, apart from `mergedRequests`.
 * A peer that has joined after the request has no record until the next run.
 */
export interface FencingOperation {
  readonly id: string;
  readonly target: NodeName;
  readonly action: FencingAction;
  readonly client: string;
  readonly origin: NodeName;
  /** The origin; if that was lost, the peer that runs the last step. */
  readonly coordinator: NodeName;
  /** Ids of the requests of this node that were merged into this fencing, and get its result. */
  readonly mergedRequests: readonly string[];
  /** The target's incarnation at the first run. Absent before that. A peer that has joined since gets it with the next run. */
  readonly targetIncarnation?: string;
  /** The last run that was ordered. */
  readonly run?: FenceRun;
  readonly runResult?: { readonly ok: boolean; readonly reason?: string };
  /** Since the request of this reboot, the target was to be switched off, or was confirmed as off. No power-on follows. */
  readonly staysOff?: true;
}

/** The `on` that this node owes a host after the `off` of its reboot; see `power-on.ts`. */
export interface PowerOn {
  /** The id of the fencing, and the number of the run that has switched the host off. */
  readonly fencing: string;
  readonly run: number;
  readonly target: NodeName;
  readonly device: string;
  /** It fails if other fencings still keep it from running at this time. */
  readonly startBy: Instant;
  /** For a device without `pcmk_on_timeout`. */
  readonly timeout: Duration;
  /** The device is one of several in a level. Its `on` has the device's retries; that of a split reboot has none. */
  readonly isOfLevel: boolean;
}

/** The additional state of a fencing on its coordinator. */
export interface CoordinatedFencing {
  readonly id: string;
  readonly offers: ReadonlyMap<NodeName, readonly OfferedDevice[]>;
  /** The peers whose offer is missing or partial, each with the end of its time. */
  readonly awaitedOffers: ReadonlyMap<NodeName, Instant>;
  readonly plan?: Plan;
  readonly runCount: number;
  /** The run without a result. It is set when the order is sent; `run` of the operation, when the order arrives. */
  readonly currentRun?: {
    readonly peer: NodeName;
    readonly until: Instant;
    /** Its success completes the attempt. */
    readonly isLast: boolean;
  };
  readonly selfFencing?: SelfFencing;
  readonly lastFailure?: Failure;
  readonly delegate?: NodeName;
}

/** Waiting for the watchdog of the target. */
export interface SelfFencing {
  /** When the target counts as reset. */
  readonly until: Instant;
  /** The target has been present since this wait began: its `pacemakerd`, or the connection of a remote node. */
  readonly isTargetPeer: boolean;
}

export interface Failure {
  readonly refusal: FencingRefusal;
  readonly reason: string;
  /** The peer whose agent has failed. */
  readonly delegate?: NodeName;
}

export type Outcome =
  { readonly ok: true } | { readonly ok: false; readonly refusal: FencingRefusal; readonly message: string };

export interface ClientRequester {
  readonly kind: 'client';
  readonly client: ClientId;
  readonly request: number;
}

/** A query for the devices of this node that can fence a target. It waits for the devices' agents. */
export interface DeviceQuery {
  readonly target: NodeName;
  readonly action: FencingAction;
  readonly requester:
    | { readonly kind: 'operation'; readonly id: string; readonly coordinator: NodeName }
    | ClientRequester;
  /** The timeout of an agent whose device has none for the action. */
  readonly timeout: Duration;
  readonly nextOfferAt: Instant;
  /** The check of each device. Undefined while the query waits for the executor, the placement or metadata. */
  readonly checks: ReadonlyMap<string, DeviceCheck> | undefined;
}

export type TargetCheck = 'list' | 'status';

/** Whether the device can fence the target; or the id of the pending call, and the actions to try if that fails. */
export type DeviceCheck = boolean | { readonly call: number; readonly next: readonly TargetCheck[] };

/** One action of a device, with all its attempts. */
export interface AgentCall {
  readonly id: number;
  readonly purpose: /** `isSplit`: the call is a reboot in all but the action of the agent, which is `off`. */
    | { readonly kind: 'run'; readonly order: FenceRun; readonly isSplit: boolean }
    | { readonly kind: 'power-on'; readonly powerOn: PowerOn }
    | { readonly kind: 'query'; readonly definition: Device }
    | { readonly kind: 'self-test' }
    | { readonly kind: 'watch' }
    | { readonly kind: 'power-test'; readonly requester: ClientRequester }
    | { readonly kind: 'list-targets'; readonly requester: ClientRequester }
    | {
        readonly kind: 'query-device';
        readonly requester: ClientRequester;
        readonly timeout: Duration;
        /** The failure of `monitor`, while `list` is tried. */
        readonly failure?: Outcome;
      };
  readonly device: string;
  readonly action: DeviceAction;
  readonly target?: NodeName;
  /** The timeout of all attempts together. */
  readonly timeout: Duration;
  /** The call fails if its device is busy until then. */
  readonly startBy?: Instant;
  /** No attempt runs beyond this time. */
  readonly endBy?: Instant;
  /** No further attempt starts. */
  readonly isAbandoned?: true;
  /** Attempts that have started. */
  readonly tries: number;
  /** Milliseconds that the failed attempts have taken. */
  readonly elapsed: number;
  readonly phase:
    | { readonly kind: 'delayed'; readonly until: Instant }
    /** The device has reached its limit of parallel actions. */
    | { readonly kind: 'waiting' }
    /** `number` identifies the executor's result, which counts as lost at `until`. */
    | { readonly kind: 'running'; readonly number: number; readonly since: Instant; readonly until: Instant };
}

export interface PendingRequest {
  readonly requester: { readonly kind: 'controller'; readonly request: number } | ClientRequester;
  readonly target: NodeName;
  readonly timeout: Duration;
  readonly delay: number;
  /** A successful fencing of the target that has ended since this request was sent. */
  readonly crossedResult?: {
    readonly id: string;
    readonly action: FencingAction;
    readonly incarnation: string;
  };
}

export const INITIAL_STATE: FencerState = {
  peers: [],
  members: [],
  quorate: false,
  configuredNodes: [],
  executorConnected: false,
  placement: { configured: [], devices: [], isComputed: false },
  registeredDevices: new Map(),
  registeredLevels: [],
  agents: new Map(),
  metadataRequests: new Map(),
  targetLists: new Map(),
  operations: new Map(),
  coordinated: new Map(),
  deviceQueries: [],
  agentCalls: [],
  powerOns: [],
  pendingRequests: new Map(),
  history: [],
  confirmedFencings: [],
  deviceResults: new Map(),
  deviceWatches: new Map(),
  selfTestAt: undefined,
  clockSteppedAt: undefined,
  nextNumber: 1,
};
