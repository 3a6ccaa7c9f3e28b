import type { Instant } from '../../base/time.ts';
import type { CibOutcome } from '../../cib/call.ts';
import { type Lineage, type Mark, UNKNOWN_LINEAGE } from '../../cib/lineage.ts';
import type { ConfiguredNode } from '../../cluster/votes.ts';
import type { CibWriteMessage, Position, Progress } from '../../messages/cib.ts';
import type { CibRequest, ClientIdentity } from '../../messages/client.ts';
import type { NodeName } from '../../model/names.ts';
import type { XmlElement } from '../../xml/element.ts';
import type { CibBackup, ClientId, EffectId } from '../contract.ts';
import type { DaemonName } from '../daemon-messages.ts';

export interface State {
  /** Absent until it has been read from disk. */
  readonly cib: XmlElement | undefined;
  readonly lineage: Lineage;
  readonly view: View;
  readonly isRingChanging: boolean;
  readonly agreement: Agreement;
  /** An administrator has chosen this node's cluster for the next agreement, see `identity.ts`. */
  readonly isChosen: boolean;
  /** A replaced CIB that is not stored as a backup yet. */
  readonly backup: CibBackup | undefined;
  /** See `dropped-changes.ts`: ids of changed objects that no majority has, and a note that the CIB does not have yet. */
  readonly unshared: readonly string[] | undefined;
  readonly droppedChanges: { readonly note: string; readonly round?: string } | undefined;
  /** Writes of this node's clients and daemons that are not answered yet, by call number. */
  readonly pending: ReadonlyMap<number, PendingWrite>;
  /** Requests that wait for an agreement, or for earlier writes of this node. */
  readonly unsent: readonly Request[];
  /** Present while the unsent writes wait only for further ones, see `batch.ts`. */
  readonly sendAt: Instant | undefined;
  /** The number of clients that were writing at the last reply, and until when their next writes are awaited. */
  readonly expectedWriters: { readonly count: number; readonly until: Instant } | undefined;
  /** Writes received without an agreement, in their order; applied after the next agreement. */
  readonly deferredWrites: readonly { readonly from: NodeName; readonly write: CibWriteMessage }[];
  readonly storing: PendingStore | undefined;
  /** Why this node's disk cannot store the CIB, see `storage/disk.ts`. */
  readonly storageProblem: { readonly reason: string; readonly retryAt: Instant } | undefined;
  /** A store has failed or takes long, and the disk has not caught up since. */
  readonly isDiskLate: boolean;
  /** The copy under `/run` that stands in for a late disk. */
  readonly savedCib: StoredCib | undefined;
  /** The content of the disk; absent while unknown. */
  readonly stored: StoredCib | undefined;
  /** The result of the last check in `saved-status.ts`, with its inputs. */
  readonly savedStatus: SavedStatus | undefined;
  readonly nextCall: number;
  readonly nextEffect: EffectId;
  readonly checkAt: Instant | undefined;
  /** All peers are asked for their progress if no write of this node has been answered until then. */
  readonly progressRequest: { readonly at: Instant; readonly repetitions: number } | undefined;
  /** Present while writes of clients wait for an absent node, see `survivors.ts`. */
  readonly termAwaitedUntil: Instant | undefined;
  /** A change that is on enough disks, and when the peers get this fact; see `confirmation.ts`. */
  readonly confirmation: { readonly change: Mark; readonly sendAt: Instant } | undefined;
}

export interface StoredCib {
  readonly cib: XmlElement;
  readonly lineage: Lineage;
}

/** The progress of a peer with which it counts for a write. */
export interface Target {
  readonly applied: number;
  readonly durable: number;
  /** The write is a client's change, or may repeat one. For all others, `/run` can stand in for a late disk. */
  readonly needsDisk: boolean;
}

export interface View {
  /** Sorted by name; empty while this node is not connected. */
  readonly peers: readonly NodeName[];
  /** The hosts that are up, with or without `pacemakerd`. */
  readonly members: readonly NodeName[];
  readonly quorate: boolean;
  readonly configuredNodes: readonly ConfiguredNode[];
  /** The partition has quorum, and its peers have a majority of the votes: any two such partitions share a peer. */
  readonly hasMajority: boolean;
}

type Agreement =
  | { readonly kind: 'none' }
  /** Waits for the positions of all peers. `round` is absent until the first peer has sent it. */
  | {
      readonly kind: 'collecting';
      readonly round: string | undefined;
      readonly positions: ReadonlyMap<NodeName, Position>;
      /** This node's writes with a lower call number are lost if they do not arrive before its position. */
      readonly firstNewCall: number;
    }
  /** Another peer's CIB won: waits until it arrives. `isForeign`: the local one is not of the winner's cluster. */
  | (RoundResult & {
      readonly kind: 'awaiting-cib';
      readonly fingerprint: string;
      readonly isForeign: boolean;
    })
  /** The peers have the CIBs of different clusters, see `identity.ts`. */
  | { readonly kind: 'refused'; readonly reason: string }
  | Agreed;

export interface RoundResult {
  readonly round: string;
  readonly lineage: Lineage;
  /** The term is that of these peers, so their writes count in it. */
  readonly hasOwnTerm: boolean;
}

/** Writes are counted from the start of the agreement; every peer counts the same ones. */
export interface Agreed extends Omit<RoundResult, 'lineage'> {
  readonly kind: 'agreed';
  /** This node has sent the round that starts the term of survivors. */
  readonly hasRequestedRound: boolean;
  /** See `term.ts`. */
  readonly isTermTentative: boolean;
  readonly applied: number;
  /** Number of the last write that must be on disk. */
  readonly lastPersistentWrite: number;
  /** Whether a client has changed the configuration. */
  readonly hasClientChange: boolean;
  /** Number of the last write that the stored CIB includes; -1: the agreed CIB itself is not stored yet. */
  readonly storedUpTo: number;
  readonly progress: ReadonlyMap<NodeName, Progress>;
  /** Progress that a node waits for from this one before it answers its writes. Without `origin`: any peer. */
  readonly awaitedReports: readonly { readonly origin?: NodeName; readonly target: Target }[];
  /** The last answer to a request for progress, and whether it has yet to arrive here. */
  readonly sharedProgress?: Progress;
  readonly isReportInFlight: boolean;
}

export type Requester =
  | { readonly kind: 'client'; readonly client: ClientId; readonly request: number }
  | { readonly kind: 'daemon'; readonly name: DaemonName; readonly request: number };

export interface Request {
  readonly requester: Requester;
  readonly body: CibRequest;
  readonly identity: ClientIdentity;
  readonly sendBy?: Instant | undefined;
}

export interface PendingWrite {
  readonly requester: Requester;
  /** Progress that enough peers must report before the reply. Absent: not applied on this node yet. */
  readonly target?: Target;
  /** The reply confirms a client's change of the configuration: this write is one, or may repeat one of this agreement. */
  readonly confirmsChange?: boolean;
  /** The CIB before and after a client's write. */
  readonly change?: readonly [XmlElement, XmlElement];
  readonly output?: XmlElement;
  /** The result of the check before the write was sent, if the CIB is the same when the write arrives. */
  readonly expected?: { readonly before: XmlElement; readonly outcome: CibOutcome };
}

interface SavedStatus extends StoredCib {
  readonly view: View;
  readonly content: XmlElement;
  readonly ranks: ReadonlyMap<string, number>;
}

interface PendingStore extends StoredCib {
  readonly effect: EffectId;
  readonly startedAt: Instant;
  readonly round: string;
  readonly count: number;
  readonly backup: CibBackup | undefined;
}

export const INITIAL_STATE: State = {
  lineage: UNKNOWN_LINEAGE,
  view: { peers: [], members: [], quorate: false, configuredNodes: [], hasMajority: false },
  agreement: { kind: 'none' },
  isRingChanging: false,
  isChosen: false,
  pending: new Map(),
  unsent: [],
  deferredWrites: [],
  nextCall: 1,
  nextEffect: 1,
  cib: undefined,
  storing: undefined,
  storageProblem: undefined,
  stored: undefined,
  savedStatus: undefined,
  sendAt: undefined,
  expectedWriters: undefined,
  checkAt: undefined,
  progressRequest: undefined,
  termAwaitedUntil: undefined,
  isDiskLate: false,
  savedCib: undefined,
  confirmation: undefined,
  backup: undefined,
  unshared: undefined,
  droppedChanges: undefined,
};
