import { CS_ERR_TRY_AGAIN, CS_OK, cfg } from './libraries.ts';

/** Other clients, such as DLM, are not asked. */
const SHUTDOWN_IMMEDIATE = 2;

/** Ten seconds in all, which is less than the watchdog of systemd allows. */
const MAX_PAUSES = 100;
const PAUSE_MS = 100;

/** The process is about to exit, and must handle no further event. */
const blockThread = (): void => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, PAUSE_MS);

/**
 * Ends Corosync on this host. Returns the problem if that fails. Corosync refuses requests while it forms a membership, which is just
 * when a node receives the news of its own fencing.
 */
export function stopCorosync(library = cfg(), pause = blockThread): string | undefined {
  let pauses = 0;
  const repeat = (call: () => number): number => {
    for (; ; pauses += 1) {
      const status = call();
      if (status !== CS_ERR_TRY_AGAIN || pauses === MAX_PAUSES) return status;
      pause();
    }
  };
  const handle = [0];
  const status = repeat(() => library.initialize(handle, { shutdown: null }));
  if (status !== CS_OK) return `cfg_initialize: ${status}`;
  const result = repeat(() => library.tryShutdown(handle[0], SHUTDOWN_IMMEDIATE));
  library.finalize(handle[0]);
  return result === CS_OK ? undefined : `cfg_try_shutdown: ${result}`;
}
