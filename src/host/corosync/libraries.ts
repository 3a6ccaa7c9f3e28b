/**
 * Bindings for the client libraries of Corosync 3. They are loaded when the first function is called, since a cluster on
 * the local bus does not need them.
 */
import koffi from 'koffi';

/** Results of type `cs_error_t`. */
export const CS_OK = 1;
export const CS_ERR_TRY_AGAIN = 6;
const CS_ERR_LIBRARY = 2;
const CS_ERR_ACCESS = 11;

const CAUSES: ReadonlyMap<number, string> = new Map([
  [CS_ERR_LIBRARY, ': it does not run'],
  [CS_ERR_TRY_AGAIN, ': it is forming a membership, which a firewall can prevent'],
  [CS_ERR_ACCESS, ': it refuses this account, see /etc/corosync/uidgid.d'],
]);

export const describeFailedCall = (call: string, status: number): string =>
  `cannot connect to Corosync (${call}: ${status})${CAUSES.get(status) ?? ''}`;

export interface ProcessAddress {
  readonly nodeid: number;
  readonly pid: number;
  /** Why the process has joined or left: see `CPG_REASON`. */
  readonly reason: number;
}

/** Reasons that come with a change of the ring. */
export const CPG_REASON = { nodeDown: 3, nodeUp: 4 } as const;

/** Parameters of callbacks arrive as numbers, bigints and pointers. */
export type NativeCallback = (...parameters: never[]) => void;

function loadCpg() {
  const library = koffi.load('libcpg.so.4');
  koffi.struct('cpg_name', { length: 'uint32_t', value: koffi.array('char', 128, 'String') });
  const address = koffi.struct('cpg_address', { nodeid: 'uint32_t', pid: 'uint32_t', reason: 'uint32_t' });
  koffi.struct('cpg_ring_id', { nodeid: 'uint32_t', seq: 'uint64_t' });
  koffi.struct('cpg_iovec', { iov_base: 'void *', iov_len: 'size_t' });
  const deliver = koffi.proto(
    'void cpg_deliver(uint64_t handle, const void *group, uint32_t nodeid, uint32_t pid, void *message, size_t length)',
  );
  const processes = koffi.proto(
    'void cpg_confchg(uint64_t handle, const void *group, const cpg_address *members, size_t member_count, const cpg_address *left, size_t left_count, const cpg_address *joined, size_t joined_count)',
  );
  const ring = koffi.proto(
    'void cpg_ring(uint64_t handle, cpg_ring_id ring, uint32_t member_count, const uint32_t *members)',
  );
  koffi.struct('cpg_model_v1', {
    model: 'int',
    deliver: koffi.pointer(deliver),
    processes: koffi.pointer(processes),
    ring: koffi.pointer(ring),
    flags: 'uint',
  });
  return {
    callbacks: { deliver, processes, ring },
    initialize: library.func(
      'int cpg_model_initialize(_Out_ uint64_t *handle, int model, cpg_model_v1 *data, void *context)',
    ),
    getDescriptor: library.func('int cpg_fd_get(uint64_t handle, _Out_ int *descriptor)'),
    join: library.func('int cpg_join(uint64_t handle, cpg_name *group)'),
    dispatch: library.func('int cpg_dispatch(uint64_t handle, int mode)'),
    multicast: library.func(
      'int cpg_mcast_joined(uint64_t handle, int guarantee, cpg_iovec *parts, uint32_t count)',
    ),
    finalize: library.func('int cpg_finalize(uint64_t handle)'),
    decodeAddresses: (pointer: unknown, count: number | bigint): readonly ProcessAddress[] =>
      Number(count) === 0 ? [] : koffi.decode(pointer, koffi.array(address, Number(count))),
    decodeNodeIds: (pointer: unknown, count: number): readonly number[] =>
      count === 0 ? [] : [...koffi.decode(pointer, koffi.array('uint32_t', count))],
  };
}

function loadQuorum() {
  const library = koffi.load('libquorum.so.5');
  const notify = koffi.proto(
    'void quorum_notify(uint64_t handle, uint32_t quorate, uint64_t ring, uint32_t member_count, const uint32_t *members)',
  );
  koffi.struct('quorum_callbacks', { notify: koffi.pointer(notify) });
  return {
    callbacks: { notify },
    initialize: library.func(
      'int quorum_initialize(_Out_ uint64_t *handle, quorum_callbacks *callbacks, _Out_ uint32_t *type)',
    ),
    getDescriptor: library.func('int quorum_fd_get(uint64_t handle, _Out_ int *descriptor)'),
    trackStart: library.func('int quorum_trackstart(uint64_t handle, uint32_t flags)'),
    dispatch: library.func('int quorum_dispatch(uint64_t handle, int mode)'),
    finalize: library.func('int quorum_finalize(uint64_t handle)'),
  };
}

function loadCfg() {
  const library = koffi.load('libcfg.so.7');
  const shutdown = koffi.proto('void cfg_shutdown(uint64_t handle, int flags)');
  koffi.struct('cfg_callbacks', { shutdown: koffi.pointer(shutdown) });
  return {
    callbacks: { shutdown },
    initialize: library.func('int corosync_cfg_initialize(_Out_ uint64_t *handle, cfg_callbacks *callbacks)'),
    getDescriptor: library.func('int corosync_cfg_fd_get(uint64_t handle, _Out_ int *descriptor)'),
    trackStart: library.func('int corosync_cfg_trackstart(uint64_t handle, uint8_t flags)'),
    replyToShutdown: library.func('int corosync_cfg_replyto_shutdown(uint64_t handle, int reply)'),
    tryShutdown: library.func('int corosync_cfg_try_shutdown(uint64_t handle, int flags)'),
    dispatch: library.func('int corosync_cfg_dispatch(uint64_t handle, int mode)'),
    finalize: library.func('int corosync_cfg_finalize(uint64_t handle)'),
  };
}

function loadCmap() {
  const library = koffi.load('libcmap.so.4');
  // The caller has to free the text.
  const text = koffi.disposable('cmap_text', 'char *', koffi.free);
  // Corosync passes further parameters: the key, and its old and new value.
  const changed = koffi.proto('void cmap_notify(uint64_t handle, uint64_t track, int32_t event)');
  koffi.struct('cmap_notify_value', { type: 'int', length: 'size_t', data: 'const void *' });
  const valueChanged = koffi.proto(
    'void cmap_notify_with_value(uint64_t handle, uint64_t track, int32_t event, const char *key, cmap_notify_value value)',
  );
  return {
    text,
    callbacks: { changed, valueChanged },
    getDescriptor: library.func('int cmap_fd_get(uint64_t handle, _Out_ int *descriptor)'),
    dispatch: library.func('int cmap_dispatch(uint64_t handle, int mode)'),
    track: library.func(
      'int cmap_track_add(uint64_t handle, const char *key, int32_t type, void *callback, void *context, _Out_ uint64_t *track)',
    ),
    untrack: library.func('int cmap_track_delete(uint64_t handle, uint64_t track)'),
    initialize: library.func('int cmap_initialize(_Out_ uint64_t *handle)'),
    initializeMap: library.func('int cmap_initialize_map(_Out_ uint64_t *handle, int map)'),
    finalize: library.func('int cmap_finalize(uint64_t handle)'),
    getText: library.func('int cmap_get_string(uint64_t handle, const char *key, _Out_ cmap_text *value)'),
    getNumber: library.func('int cmap_get_uint32(uint64_t handle, const char *key, _Out_ uint32_t *value)'),
    getByte: library.func('int cmap_get_uint8(uint64_t handle, const char *key, _Out_ uint8_t *value)'),
    setByte: library.func('int cmap_set_uint8(uint64_t handle, const char *key, uint8_t value)'),
    startIteration: library.func(
      'int cmap_iter_init(uint64_t handle, const char *prefix, _Out_ uint64_t *iteration)',
    ),
    getNextKey: library.func(
      'int cmap_iter_next(uint64_t handle, uint64_t iteration, _Out_ uint8_t *key, _Out_ size_t *length, _Out_ int *type)',
    ),
    endIteration: library.func('int cmap_iter_finalize(uint64_t handle, uint64_t iteration)'),
  };
}

function lazy<Library>(load: () => Library): () => Library {
  let library: Library | undefined;
  return () => {
    library ??= load();
    return library;
  };
}

export const cpg = lazy(loadCpg);
export const quorum = lazy(loadQuorum);
export const cfg = lazy(loadCfg);
export const cmap = lazy(loadCmap);
