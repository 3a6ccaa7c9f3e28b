/** Bindings for libqb's IPC server, and for bzip2, with which Pacemaker compresses long messages. */
import koffi from 'koffi';

function load() {
  const library = koffi.load('libqb.so.100');
  const types = {
    dispatch: koffi.proto('int32_t qb_dispatch(int32_t descriptor, int32_t events, void *data)'),
    job: koffi.proto('void qb_job(void *data)'),
    addJob: koffi.proto('int32_t qb_add_job(int32_t priority, void *data, void *job)'),
    addDescriptor: koffi.proto(
      'int32_t qb_add_descriptor(int32_t priority, int32_t descriptor, int32_t events, void *data, void *dispatch)',
    ),
    removeDescriptor: koffi.proto('int32_t qb_remove_descriptor(int32_t descriptor)'),
    accept: koffi.proto('int32_t qb_accept(void *connection, uint32_t uid, uint32_t gid)'),
    message: koffi.proto('int32_t qb_message(void *connection, void *data, size_t size)'),
    closed: koffi.proto('int32_t qb_closed(void *connection)'),
  };
  koffi.struct('qb_poll_handlers', {
    addJob: koffi.pointer(types.addJob),
    addDescriptor: koffi.pointer(types.addDescriptor),
    changeDescriptor: koffi.pointer(types.addDescriptor),
    removeDescriptor: koffi.pointer(types.removeDescriptor),
  });
  koffi.struct('qb_service_handlers', {
    accept: koffi.pointer(types.accept),
    created: 'void *',
    message: koffi.pointer(types.message),
    closed: koffi.pointer(types.closed),
    destroyed: 'void *',
  });
  return {
    types,
    create: library.func(
      'void *qb_ipcs_create(const char *name, int32_t id, int type, qb_service_handlers *handlers)',
    ),
    setPollHandlers: library.func(
      'void qb_ipcs_poll_handlers_set(void *service, qb_poll_handlers *handlers)',
    ),
    setBufferSize: library.func('void qb_ipcs_enforce_buffer_size(void *service, uint32_t size)'),
    run: library.func('int32_t qb_ipcs_run(void *service)'),
    destroy: library.func('void qb_ipcs_destroy(void *service)'),
    disconnect: library.func('void qb_ipcs_disconnect(void *connection)'),
    setOwner: library.func(
      'void qb_ipcs_connection_auth_set(void *connection, uint32_t uid, uint32_t gid, uint32_t mode)',
    ),
    readStatistics: library.func(
      'int32_t qb_ipcs_connection_stats_get(void *connection, uint8_t *statistics, int32_t clear)',
    ),
    sendResponse: library.func(
      'int64_t qb_ipcs_response_send(void *connection, const uint8_t *data, size_t size)',
    ),
    sendEvent: library.func('int64_t qb_ipcs_event_send(void *connection, const uint8_t *data, size_t size)'),
  };
}

let library: ReturnType<typeof load> | undefined;

/** Loads the library on first use. */
export function libqb(): ReturnType<typeof load> {
  library ??= load();
  return library;
}
