import { CS_OK, cfg } from './libraries.ts';

/** Other clients, such as DLM, are not asked. */
const SHUTDOWN_IMMEDIATE = 2;

/** Ends Corosync on this host. Returns the problem if that fails. */
export function stopCorosync(): string | undefined {
  const library = cfg();
  const handle = [0];
  const status = library.initialize(handle, { shutdown: null });
  if (status !== CS_OK) return `cfg_initialize: ${status}`;
  const result = library.tryShutdown(handle[0], SHUTDOWN_IMMEDIATE);
  library.finalize(handle[0]);
  return result === CS_OK ? undefined : `cfg_try_shutdown: ${result}`;
}
