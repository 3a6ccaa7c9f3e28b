/** One connection to Corosync: the process group of the cluster's `pacemakerd`, and quorum. */
import koffi, { type TypeObject } from 'koffi';
import { describeError } from '../../core/base/failure.ts';
import { pollDescriptor } from '../process/poll-descriptor.ts';
import {
  CPG_REASON,
  CS_ERR_TRY_AGAIN,
  CS_OK,
  cfg,
  cmap,
  cpg,
  describeFailedCall,
  type NativeCallback,
  type ProcessAddress,
  quorum,
} from './libraries.ts';
import { LinkStatistics } from './link-statistics.ts';
import type { LinkState } from './link-watch.ts';

const GROUP = 'pacemaker-ts';
const CPG_MODEL_V1 = 1;
/** Asks for the current ring after joining. */
const DELIVER_INITIAL_RING = 1;
/** One event, or `CS_ERR_TRY_AGAIN` if there is none. */
const DISPATCH_ONE = 4;
/** After this time, clients and timers are served before further events. */
const MAX_DISPATCH_MS = 50;
const AGREED_ORDER = 2;
const TRACK_CURRENT_AND_CHANGES = 3;
/** Additions, changes and deletions of all keys with a prefix. */
const TRACK_PREFIX_CHANGES = 15;
/**
 * The keys that `readCorosyncConfiguration` depends on. No prefix may match `quorum.cancel_wait_for_all`: Corosync resets that key
 * while it notifies of its change, then sends the freed value to each further tracker, and can crash.
 */
const TRACKED_PREFIXES = [
  'nodelist.',
  'quorum.auto_tie_breaker',
  'quorum.device.',
  'quorum.last_man_standing',
  'runtime.votequorum.atb_type',
  'runtime.votequorum.ev_barrier',
  'runtime.votequorum.two_node',
  'runtime.config.totem.',
];
const STATISTICS_MAP = 1;
/** `corosync-cfgtool -H` without `--force`. */
const SHUTDOWN_REQUEST = 0;
const SHUTDOWN_REPLY = { no: 0, yes: 1 } as const;

interface ProcessGroupChange {
  readonly present: readonly ProcessAddress[];
  readonly joined: readonly ProcessAddress[];
  /** A change of the ring caused it. */
  readonly ringChanged: boolean;
}

export interface ConnectionHandlers {
  readonly message: (sender: Omit<ProcessAddress, 'reason'>, bytes: Buffer) => void;
  readonly processes: (change: ProcessGroupChange) => void;
  readonly ring: (ring: number, nodeIds: readonly number[]) => void;
  readonly quorum: (report: { readonly ring: number; readonly quorate: boolean }) => void;
  /** A link of `trackLinks` has changed. */
  readonly link: (state: LinkState) => void;
  /** The node list or a timeout has changed, as after a reload of corosync.conf. Called for each key. */
  readonly reconfigured: () => void;
  /** An administrator stops Corosync. Unless the stop is forced, it is refused. */
  readonly shutdown: (stop: { readonly isForced: boolean }) => void;
  /** This `pacemakerd` is not asked before Corosync stops. */
  readonly notTracked: (reason: string) => void;
  /** Corosync has ended the connection. */
  readonly lost: (reason: string) => void;
}

interface Pollable {
  readonly getDescriptor: (handle: unknown, descriptor: number[]) => number;
  readonly dispatch: (handle: unknown, mode: number) => number;
}

function check(call: string, status: number): void {
  if (status !== CS_OK) throw new Error(describeFailedCall(call, status));
}

export class CorosyncConnection {
  readonly #handlers: ConnectionHandlers;
  readonly #cleanups: (() => void)[] = [];
  #cpgHandle: unknown;
  #statistics: LinkStatistics | undefined;
  #isClosed = false;

  /** Joins the process group. Throws if Corosync is not ready. */
  constructor(handlers: ConnectionHandlers) {
    this.#handlers = handlers;
    try {
      this.#trackConfiguration();
      this.#openQuorum();
      this.#openGroup();
      this.#trackShutdown();
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** Returns false if Corosync cannot accept the message now: while a ring is formed, or if its queue is full. */
  multicast(bytes: Buffer): boolean {
    const parts = [{ iov_base: bytes, iov_len: bytes.length }];
    const status = cpg().multicast(this.#cpgHandle, AGREED_ORDER, parts, 1);
    if (status !== CS_ERR_TRY_AGAIN) check('cpg_mcast_joined', status);
    return status === CS_OK;
  }

  /** Returns the states of the links to these nodes, and reports their changes from now on. Throws if Corosync refuses that. */
  trackLinks(nodeIds: readonly string[]): readonly LinkState[] {
    this.#statistics ??= this.#openStatistics();
    return this.#statistics.track(nodeIds);
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    // A native callback may be running: its library must not be closed under it.
    setImmediate(() => {
      for (const cleanup of this.#cleanups.splice(0).reverse()) cleanup();
    });
  }

  #trackConfiguration(): void {
    const library = cmap();
    const handle = [0];
    const changed = this.#register(library.callbacks.changed, () => this.#handlers.reconfigured());
    check('cmap_initialize', library.initialize(handle));
    this.#cleanups.push(() => library.finalize(handle[0]));
    for (const prefix of TRACKED_PREFIXES)
      check('cmap_track_add', library.track(handle[0], prefix, TRACK_PREFIX_CHANGES, changed, null, [0]));
    this.#poll(handle[0], library);
  }

  #openStatistics(): LinkStatistics {
    const library = cmap();
    const handle = [0];
    const changed = this.#register(
      library.callbacks.valueChanged,
      (_handle: unknown, _track: unknown, _event: number, key: string, value: { readonly data: unknown }) => {
        const state = this.#statistics?.readChange(key, value.data);
        if (state !== undefined) this.#handlers.link(state);
      },
    );
    check('cmap_initialize_map', library.initializeMap(handle, STATISTICS_MAP));
    this.#cleanups.push(() => library.finalize(handle[0]));
    this.#poll(handle[0], library);
    return new LinkStatistics(handle[0], changed);
  }

  #openQuorum(): void {
    const library = quorum();
    const handle = [0];
    const notify = this.#register(
      library.callbacks.notify,
      (_handle: unknown, isQuorate: number, ring: bigint) =>
        this.#handlers.quorum({ ring: Number(ring), quorate: isQuorate !== 0 }),
    );
    check('quorum_initialize', library.initialize(handle, { notify }, [0]));
    this.#cleanups.push(() => library.finalize(handle[0]));
    check('quorum_trackstart', library.trackStart(handle[0], TRACK_CURRENT_AND_CHANGES));
    this.#poll(handle[0], library);
  }

  #openGroup(): void {
    const library = cpg();
    const { callbacks, decodeAddresses, decodeNodeIds } = library;
    const handle = [0];
    const data = {
      model: CPG_MODEL_V1,
      deliver: this.#register(
        callbacks.deliver,
        (_handle: unknown, _group: unknown, nodeid: number, pid: number, message: unknown, length: bigint) =>
          // Copied, because libcpg reuses the memory.
          this.#handlers.message(
            { nodeid, pid },
            Buffer.from(new Uint8Array(koffi.view(message, Number(length)))),
          ),
      ),
      processes: this.#register(
        callbacks.processes,
        (
          _handle: unknown,
          _group: unknown,
          members: unknown,
          memberCount: bigint,
          left: unknown,
          leftCount: bigint,
          joined: unknown,
          joinedCount: bigint,
        ) => {
          const joinedProcesses = decodeAddresses(joined, joinedCount);
          const ringChanged =
            decodeAddresses(left, leftCount).some(({ reason }) => reason === CPG_REASON.nodeDown) ||
            joinedProcesses.some(({ reason }) => reason === CPG_REASON.nodeUp);
          const present = decodeAddresses(members, memberCount);
          this.#handlers.processes({ present, joined: joinedProcesses, ringChanged });
        },
      ),
      ring: this.#register(
        callbacks.ring,
        (_handle: unknown, ring: { readonly seq: bigint }, count: number, members: unknown) =>
          this.#handlers.ring(Number(ring.seq), decodeNodeIds(members, count)),
      ),
      flags: DELIVER_INITIAL_RING,
    };
    check('cpg_model_initialize', library.initialize(handle, CPG_MODEL_V1, data, null));
    this.#cpgHandle = handle[0];
    this.#cleanups.push(() => library.finalize(handle[0]));
    check('cpg_join', library.join(handle[0], { length: Buffer.byteLength(GROUP), value: GROUP }));
    this.#poll(handle[0], library);
  }

  /** Corosync before 3.1 stops without a question. */
  #trackShutdown(): void {
    const handle = [0];
    try {
      const library = cfg();
      const shutdown = this.#register(library.callbacks.shutdown, (_handle: unknown, flags: number) => {
        const isForced = flags !== SHUTDOWN_REQUEST;
        this.#handlers.shutdown({ isForced });
        setImmediate(() => {
          if (!this.#isClosed)
            library.replyToShutdown(handle[0], isForced ? SHUTDOWN_REPLY.yes : SHUTDOWN_REPLY.no);
        });
      });
      check('cfg_initialize', library.initialize(handle, { shutdown }));
      this.#cleanups.push(() => library.finalize(handle[0]));
      check('cfg_trackstart', library.trackStart(handle[0], 0));
      this.#poll(handle[0], library);
    } catch (error) {
      this.#handlers.notTracked(describeError(error));
    }
  }

  #register(type: TypeObject, callback: NativeCallback): bigint {
    const pointer = koffi.register((...parameters: never[]) => {
      if (this.#isClosed) return;
      // An exception that leaves a native callback is lost.
      try {
        callback(...parameters);
      } catch (error) {
        setImmediate(() => {
          throw error;
        });
      }
    }, koffi.pointer(type));
    this.#cleanups.push(() => koffi.unregister(pointer));
    return pointer;
  }

  #poll(handle: unknown, library: Pollable): void {
    const descriptor = [0];
    check('fd_get', library.getDescriptor(handle, descriptor));
    const poll = pollDescriptor(descriptor[0] ?? 0, { readable: true, disconnect: true }, () => {
      if (this.#isClosed) return;
      const end = performance.now() + MAX_DISPATCH_MS;
      let status: number;
      do status = library.dispatch(handle, DISPATCH_ONE);
      while (status === CS_OK && !this.#isClosed && performance.now() < end);
      if (status === CS_OK || status === CS_ERR_TRY_AGAIN || this.#isClosed) return;
      this.close();
      setImmediate(() => this.#handlers.lost(`dispatch: ${status}`));
    });
    this.#cleanups.push(() => poll.close());
  }
}
