/** State, events and effects of the machine in `process-group.ts`. */

import type { Random } from '../base/random.ts';
import type { Duration, Instant } from '../base/time.ts';
import type { Turn as MachineTurn } from '../base/turn.ts';
import type { NodeId, NodeName } from '../model/names.ts';
import { type AbsentNodes, NO_ABSENT_NODES } from './absent-nodes.ts';
import type { NamesById } from './node-identity.ts';
import type { Greeting, Node, ProcessFrame, ProcessKey, Protocol } from './process-frames.ts';
import type { ConfiguredNode } from './votes.ts';

export type Event<Payload> =
  /** Joined the process group. */
  | { readonly kind: 'connected'; readonly self: ProcessKey }
  | { readonly kind: 'disconnected' }
  /** `Env.configuredNodes` has changed. */
  | { readonly kind: 'reconfigured' }
  | StreamEvent<Payload>
  | ({ readonly kind: 'quorum' } & QuorumReport)
  /** A daemon sends a message to all peers, or to one. */
  | { readonly kind: 'send'; readonly to?: NodeName; readonly payload: Payload }
  | { readonly kind: 'tick' };

/** Events that Corosync delivers in one order. */
export type StreamEvent<Payload> =
  | { readonly kind: 'frame'; readonly from: ProcessKey; readonly frame: ProcessFrame<Payload> }
  | ProcessChange
  | RingChange;

export interface ProcessChange {
  readonly kind: 'processes';
  /** All processes of the group after the change. */
  readonly present: readonly ProcessKey[];
  readonly joined: readonly ProcessKey[];
  /** Nodes have joined or left with their processes: a `ring` event follows. */
  readonly ringChanged: boolean;
}

export interface RingChange {
  readonly kind: 'ring';
  /** Higher than the numbers of all earlier rings of its members. Separate rings may have the same number. */
  readonly ring: number;
  readonly members: readonly Node[];
}

export interface QuorumReport {
  readonly ring: number;
  readonly quorate: boolean;
}

export type Effect<Payload> =
  | { readonly kind: 'transmit'; readonly frame: ProcessFrame<Payload> }
  | { readonly kind: 'membership'; readonly membership: Membership }
  | { readonly kind: 'ring-change'; readonly isPending: boolean }
  | { readonly kind: 'message'; readonly from: NodeName; readonly payload: Payload }
  | { readonly kind: 'log'; readonly level: 'err' | 'warning' | 'notice'; readonly text: string };

export interface Membership {
  /** Nodes of the ring and absent nodes, sorted by name; without those whose name is not known. */
  readonly members: readonly Node[];
  /** Members with a running `pacemakerd`, sorted. */
  readonly peers: readonly NodeName[];
  readonly quorate: boolean;
  readonly configuredNodes: readonly ConfiguredNode[];
  /** How long a member may be without `pacemakerd`. */
  readonly restartTime: Duration;
}

export interface Env {
  readonly now: Instant;
  readonly random: Random;
  readonly node: Node;
  readonly boot: string;
  readonly protocol: Protocol;
  readonly configuredNodes: readonly ConfiguredNode[];
  /** How long a lost connection to Corosync may be restored before this node counts itself as isolated. */
  readonly reconnectTime: Duration;
}

export interface Process {
  /** The last one for the current ring, and since the last process joined. */
  readonly greeting?: Greeting;
  readonly isExcluded: boolean;
  readonly hasSentFarewell: boolean;
  /** Number of ticks since the last frame. */
  readonly silentTicks: number;
}

/** The processes whose messages the daemons receive. */
interface View {
  /** The same for all members, different for any two views. Empty: this process is in no view. */
  readonly id: string;
  readonly processes: ReadonlyMap<ProcessKey, Greeting>;
  readonly quorate: boolean;
  /** Hash of the senders of all messages in their order, to find out whether two members have received the same. */
  readonly history: number;
}

export const NO_VIEW: View = { id: '', processes: new Map(), quorate: false, history: 0 };

export interface State<Payload> {
  /**
   * `joined`: in a view. `reconnecting`: the connection was lost or restored a moment ago; messages wait.
   * `isolated`: this node is alone and receives only its own messages.
   */
  readonly phase: 'joined' | 'reconnecting' | 'isolated';
  readonly isolatedAt: Instant | undefined;
  /** Present after a restart of Corosync, until it has had the time to find the other nodes. */
  readonly searchEnd: Instant | undefined;
  /** Messages to all or to this node that were sent and have not arrived here yet. */
  readonly pending: readonly Payload[];
  /** This process in the group; absent without a connection. */
  readonly self: ProcessKey | undefined;
  readonly incarnation: string;
  readonly ring: number;
  readonly ringMembers: readonly Node[];
  readonly absentNodes: AbsentNodes;
  /** The last report. It may be for an earlier or a later ring. */
  readonly quorum: QuorumReport;
  readonly greetingCount: number;
  /** The ring and the quorum in the last greeting that was sent. */
  readonly announced: QuorumReport;
  readonly processes: ReadonlyMap<ProcessKey, Process>;
  readonly view: View;
  /** See `Greeting.previous`. */
  readonly previous: string;
  /** The view is still that of an earlier ring. */
  readonly isViewOutdated: boolean;
  /** The last effect `ring-change` had `isPending`. Unlike `isViewOutdated`, it outlasts the connection. */
  readonly isRingChangePending: boolean;
  /** A process has joined. From this time on, its missing membership is reported. */
  readonly slowJoinAt?: Instant | undefined;
  /** The names that the nodes had in their last greetings. */
  readonly names: NamesById;
  /** Refused incarnations that were logged. */
  readonly refused: ReadonlySet<string>;
  /** Boot ids of the nodes that were in a view and have not left the ring since. */
  readonly boots: ReadonlyMap<NodeId, string>;
  /** The last membership that was reported. */
  readonly membership: Membership | undefined;
  readonly lastTickAt: Instant;
  /** When this process has sent its last sign of life. */
  readonly lastAliveAt: Instant;
}

export function createInitial<Payload>(): State<Payload> {
  return {
    phase: 'isolated',
    pending: [],
    boots: new Map(),
    names: new Map(),
    refused: new Set(),
    lastTickAt: 0 as Instant,
    lastAliveAt: 0 as Instant,
    isolatedAt: undefined,
    searchEnd: undefined,
    self: undefined,
    membership: undefined,
    isRingChangePending: false,
    ...NO_CONNECTION,
  };
}

export const NO_REPORT: QuorumReport = { ring: 0, quorate: false };

/** The part of the state that starts again with each connection to Corosync. */
export const NO_CONNECTION = {
  incarnation: '',
  ring: 0,
  ringMembers: [],
  absentNodes: NO_ABSENT_NODES,
  quorum: NO_REPORT,
  greetingCount: 0,
  announced: NO_REPORT,
  processes: new Map(),
  view: NO_VIEW,
  previous: '',
  isViewOutdated: false,
} as const;

export type Turn<Payload> = MachineTurn<State<Payload>, Effect<Payload>, Env>;

export function transmit<Payload>(turn: Turn<Payload>, frame: ProcessFrame<Payload>): void {
  turn.effects.push({ kind: 'transmit', frame });
}

export function log<Payload>(turn: Turn<Payload>, level: 'err' | 'warning' | 'notice', text: string): void {
  turn.effects.push({ kind: 'log', level, text });
}
