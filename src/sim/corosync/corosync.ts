import type { Node, ProcessFrame, ProcessKey } from '../../core/cluster/process-frames.ts';
import type { QuorumReport, StreamEvent } from '../../core/cluster/process-group-state.ts';
import type { PeerMessage } from '../../core/messages/peer.ts';

/** A `pacemakerd` that is connected to the Corosync of its node. */
export interface Client {
  readonly key: ProcessKey;
  /** Receives messages, changes of the process group and of the ring, in one order. */
  readonly handleEvent: (event: StreamEvent<PeerMessage>) => void;
  /** Receives quorum, in an order of its own. */
  readonly handleQuorum: (report: QuorumReport) => void;
  /** Corosync accepts messages again. */
  readonly handleReady: () => void;
  /** Corosync has ended. */
  readonly handleLoss: () => void;
}

/** An entry that Corosync multicasts, in one order for all members of a ring. */
export type Entry =
  | { readonly kind: 'frame'; readonly from: ProcessKey; readonly frame: ProcessFrame<PeerMessage> }
  | { readonly kind: 'join' | 'leave'; readonly key: ProcessKey };

/** The state that all members of a new ring share after their synchronization. */
export interface Synchronization {
  readonly kind: 'synchronization';
  readonly ring: number;
  readonly members: readonly Node[];
  /** All processes of the group. */
  readonly processes: readonly ProcessKey[];
  /** Ids of the members that have come from the same ring as the receiver. */
  readonly together: ReadonlySet<string>;
}

/**
 * One run of Corosync on a node. Reports the events of the process group to its client like the service `cpg`:
 *
 * 1. Processes of nodes that have not come from the same ring are reported as left, then as joined.
 * 2. The change of the ring is reported last.
 * 3. A new client receives the present processes, then the present ring.
 */
export class Corosync {
  readonly node: Node;
  readonly #processes = new Set<ProcessKey>();
  #client: Client | undefined;
  #hasClientJoined = false;
  /** The ring after the last synchronization. */
  #ring: { readonly ring: number; readonly members: readonly Node[] } = { ring: 0, members: [] };

  constructor(node: Node) {
    this.node = node;
  }

  get client(): Client | undefined {
    return this.#client;
  }

  setClient(client: Client | undefined): void {
    this.#client = client;
    this.#hasClientJoined = false;
  }

  receive(entry: Entry | Synchronization): void {
    switch (entry.kind) {
      case 'frame':
        this.#report(entry);
        break;
      case 'join':
        this.#processes.add(entry.key);
        if (entry.key === this.#client?.key) this.#hasClientJoined = true;
        this.#reportProcesses([entry.key], false);
        if (entry.key === this.#client?.key) this.#report({ kind: 'ring', ...this.#ring });
        break;
      case 'leave':
        this.#processes.delete(entry.key);
        this.#reportProcesses([], false);
        break;
      case 'synchronization':
        this.#synchronize(entry);
        break;
    }
  }

  #synchronize({ ring, members, processes, together }: Synchronization): void {
    const previousMembers = new Set(this.#ring.members.map(({ id }) => String(id)));
    this.#ring = { ring, members };
    const left = [...this.#processes].filter(key => {
      const id = nodeIdOf(key);
      return previousMembers.has(id) && !together.has(id);
    });
    for (const key of left) this.#processes.delete(key);
    if (left.length > 0) this.#reportProcesses([], true);
    const joined = processes.filter(key => !this.#processes.has(key) && nodeIdOf(key) !== this.node.id);
    for (const key of joined) this.#processes.add(key);
    if (joined.length > 0) this.#reportProcesses(joined, true);
    for (const key of this.#processes) {
      if (processes.includes(key) || nodeIdOf(key) === this.node.id) continue;
      this.#processes.delete(key);
      this.#reportProcesses([], false);
    }
    // Also to a client that has not joined the group yet.
    this.#client?.handleEvent({ kind: 'ring', ring, members });
  }

  #reportProcesses(joined: readonly ProcessKey[], ringChanged: boolean): void {
    this.#report({ kind: 'processes', present: [...this.#processes].sort(), joined, ringChanged });
  }

  #report(event: StreamEvent<PeerMessage>): void {
    if (this.#hasClientJoined) this.#client?.handleEvent(event);
  }
}

const nodeIdOf = (key: ProcessKey): string => key.slice(0, key.indexOf(':'));
