/** The part of the controller's state that only the DC has. */

import type { Instant } from '../../../base/time.ts';
import type { FencedInstance } from '../../../cib/fenced-instances.ts';
import type { Place } from '../../../cib/note-fields.ts';
import type { LoadReport } from '../../../cluster/load.ts';
import type { NodeName } from '../../../model/names.ts';
import type { ActiveTransition } from '../../../transition/active-transition.ts';
import type { GraphAction } from '../../../transition/graph.ts';
import type { XmlElement } from '../../../xml/element.ts';
import type { EffectId } from '../../contract.ts';

export interface DcState {
  /** Identifies this term as DC; part of every transition key. */
  readonly run: string;
  readonly lastJoinId: number;
  readonly joins: ReadonlyMap<NodeName, Join>;
  /** The last report of each node that has joined. */
  readonly loads: ReadonlyMap<NodeName, LoadReport>;
  /** Nodes that may have queued orders, see `queues.ts`. */
  readonly filledQueues: ReadonlySet<NodeName>;
  /** Until when the scheduler waits for the return of their orders. */
  readonly recalls: ReadonlyMap<NodeName, Instant>;
  /** Nodes that a transition shuts down. The order is sent once the CIB has `expected="down"`. */
  readonly shutdownOrders: ReadonlyMap<NodeName, 'unsent' | 'sent'>;
  /** Why a new transition is needed. */
  readonly transitionRequest: string | undefined;
  /** Earliest time of the next scheduler run. */
  readonly notBefore: Instant;
  /** This DC has added the nodes of the node list to the CIB. */
  readonly hasAddedListedNodes: boolean;
  /** The scheduler does not run until the attributes of these nodes have changed, or until this time. */
  readonly awaitedFailCount: { readonly nodes: readonly NodeName[]; readonly until: Instant } | undefined;
  /** The scheduler waits until these fail counts, which `self-heal` has cleared, have left the CIB. */
  readonly awaitedClearings: { readonly places: readonly Place[]; readonly until: Instant } | undefined;
  /** When to retry a write that was refused. */
  readonly retryWriteAt: Instant | undefined;
  /** The end of the one wait for restarting members: see `awaitMajority`. */
  readonly majorityAwaitedUntil: Instant | undefined;
  /** Number of the last transition. */
  readonly lastTransition: number;
  /** Scheduler runs in a row that only the end of the previous transition requested. */
  readonly followUps: number;
  /** The scheduler run in progress. */
  readonly computing:
    | { readonly effect: EffectId; readonly transition: number; readonly inFlightIds?: readonly number[] }
    | undefined;
  readonly activeTransition: ActiveTransition | undefined;
  /** The `configuration` element for which the active transition was computed. */
  readonly plannedConfiguration: XmlElement | undefined;
  /** The actions that the active transition has from earlier ones, by id. */
  readonly carried: ReadonlyMap<number, CarriedAction>;
  /** The ids of the actions that the DC has adopted, by their transition keys. See `running-actions.ts`. */
  readonly adopted: ReadonlyMap<string, number>;
  /** The actions that have started last, for `long-actions.ts`. */
  readonly recentDispatches: readonly Dispatch[];
  /** When running actions count as failed, by their number in the graph. */
  readonly actionDeadlines: ReadonlyMap<number, Instant>;
  readonly fencingRequests: ReadonlyMap<number, FencingRequest>;
  /** The nodes that were switched off or rebooted at the request of this DC. */
  readonly fencedNodes: ReadonlySet<NodeName>;
  /** See `fenced-instances.ts`. */
  readonly fencedInstances: readonly FencedInstance[];
  /** The notifications before an action that have ended, see `announcements.ts`. */
  readonly announcements: readonly GraphAction[];
  /** By fenced node, see `recoveries.ts`. */
  readonly recoveries: ReadonlyMap<NodeName, Recovery>;
  /** When the scheduler runs without a change, for example at the end of a `failure-timeout`. */
  readonly recheckAt: Instant | undefined;
  /** See `deletions.ts`. By the key of the request. */
  readonly deletionDeadlines: ReadonlyMap<string, Instant> | undefined;
  /** The scheduler manages the resources again that a deletion has left unmanaged: see `deletions.ts`. */
  readonly ignoresShields: boolean;
  /** Inputs of the last attempt to start actions. While they are the same, no further action can start. */
  readonly lastInputs: readonly unknown[];
  /** When a transition without running actions is replaced. */
  readonly stallDeadline: Instant | undefined;
}

/** See `carried-actions.ts`. */
export interface CarriedAction {
  /** Number of the transition that has planned the action. */
  readonly since: number;
  /** The `configuration` element of that plan. */
  readonly configuration: XmlElement;
  /** Whether the scheduler must run after the action. */
  readonly isAwaited: boolean;
}

interface Recovery {
  /** The resources that were active on the node. */
  readonly lost: readonly FencedInstance[];
  /** When the scheduler gets the node at the latest. Absent until its join. */
  readonly idleUntil: Instant | undefined;
}

/** Actions that have started together. */
interface Dispatch {
  readonly ids: readonly number[];
  /** From when they count as long, see `long-actions.ts`. */
  readonly longAt: Instant;
}

export interface Join {
  readonly id: number;
  readonly phase: 'offered' | 'integrated' | 'accepted' | 'confirmed' | 'refused';
  /** Until when the scheduler waits for this join. Absent: it does not wait. */
  readonly awaitedUntil?: Instant | undefined;
  /** The answer to the request waits for the end of a fencing. */
  readonly isDeferred?: true;
  /** Present once the join is confirmed. */
  readonly incarnation?: string;
  /** If the `pacemakerd` of a confirmed join ends before `until`, the join limit continues. */
  readonly probation?: { readonly until: Instant; readonly limit: Instant } | undefined;
}

export interface FencingRequest {
  readonly target: NodeName;
  readonly action: 'on' | 'off' | 'reboot';
  /** Id of the fencing action. It is running until the answer, so each new transition carries it on. */
  readonly actionId: number;
  /** When the fencer counts as unresponsive. */
  readonly deadline: Instant;
}

/** The fields that end with the last running action. */
export const NO_TRANSITION = {
  activeTransition: undefined,
  carried: new Map(),
  adopted: new Map(),
  filledQueues: new Set(),
  recalls: new Map(),
  recentDispatches: [],
  actionDeadlines: new Map(),
  stallDeadline: undefined,
} satisfies Partial<DcState>;

export const createDcState = (run: string, now: Instant): DcState => ({
  ...NO_TRANSITION,
  run,
  lastJoinId: 0,
  joins: new Map(),
  loads: new Map(),
  shutdownOrders: new Map(),
  transitionRequest: 'a new DC was elected',
  notBefore: now,
  hasAddedListedNodes: false,
  lastTransition: 0,
  followUps: 0,
  plannedConfiguration: undefined,
  fencingRequests: new Map(),
  fencedNodes: new Set(),
  fencedInstances: [],
  announcements: [],
  recoveries: new Map(),
  awaitedFailCount: undefined,
  awaitedClearings: undefined,
  retryWriteAt: undefined,
  majorityAwaitedUntil: undefined,
  computing: undefined,
  recheckAt: undefined,
  deletionDeadlines: undefined,
  ignoresShields: false,
  lastInputs: [],
});
