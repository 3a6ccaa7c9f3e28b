/**
 * The flags that only 0.8.0 reads. This folder has all that only the release before needs, and each release begins by emptying it.
 * No daemon imports it.
 */

/** A bit in the first byte of each piece of a frame. Without it, 0.8.0 takes the sender for 0.1.0, and forms no membership. */
export const READS_COMPRESSION = 4;

/** In the reply to a trial. Without it, a shell of 0.8.0 refuses to delete a resource that a running one depends on. */
export const TRIAL_FLAGS = { shields: true } as const;

/** In the request `list`. Without it, an executor of 0.8.0 reports no URL check, and shows no error. */
export const LIST_FLAGS = { readsChecks: true } as const;

/** In the reply of a remote daemon to `register`. Without them, a holder of 0.8.0 turns the options of the executor off. */
export const REGISTRATION_FLAGS = {
  lrmd_supports_options: true,
  lrmd_verifies_stops: true,
  lrmd_checks_urls: true,
  lrmd_takes_check_settings: true,
} as const;

/** In the result of a node's check. Without it, 0.8.0 counts the node as not checked. */
export const NODE_CHECK_FIELDS = { keyId: '' } as const;
