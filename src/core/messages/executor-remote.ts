/**
 * Messages between `pacemakerd` and `pacemaker-execd` about remote nodes. Only for an executor whose reply `listed` has
 * `connections`.
 *
 * The connection resource is an action without `node`; its id is the name of the remote node. The executor performs it:
 *
 * - probe: 0 if the connection is open, else 7.
 * - `start`, `migrate_from`: connect, with an attempt each second until the timeout. The result has `daemon`.
 * - recurring monitor: a poke. It fails at once when the connection is lost.
 * - `migrate_to`: suspends the recurring operations on the node, and waits for its other actions, at most for half the
 *   timeout. It fails without an open connection.
 * - `stop`: closes, and always succeeds. After `migrate_to` it waits for the new holder, at most for half the timeout; the
 *   result has `isHandedOver` if that one has connected.
 *
 * An action with `node` runs on that node, by the rules for local actions. The executor keeps the timers of recurring
 * operations and orders each run separately, so no change of a monitor is lost with a connection. They end without a
 * result when the connection ends: the next holder has none until they are ordered again. Other unfinished
 * actions, and all actions without an open connection, fail with the status `notConnected`.
 */
import type { ChannelInput, ChannelOutput } from './remote.ts';

export const isConnectionAgent = (agent: {
  readonly standard: string;
  readonly provider?: string;
  readonly type: string;
}): boolean => agent.standard === 'ocf' && agent.provider === 'pacemaker' && agent.type === 'remote';

export type ConnectionRequest =
  /** Answers `shutdown-requested`. If it is not accepted, the daemon exits and leaves its services running. */
  | { readonly kind: 'answer-shutdown'; readonly node: string; readonly isAccepted: boolean }
  /** The node was fenced: an open connection counts as lost. An attempt to connect continues. */
  | { readonly kind: 'node-fenced'; readonly node: string }
  /** Sends the value of `stonith-watchdog-timeout`. Unless it is 0, the daemon exits for good if `sbd` does not run. */
  | { readonly kind: 'check-watchdog'; readonly node: string; readonly timeout: string }
  /** Dropped if the channel has ended. */
  | { readonly kind: 'channel'; readonly node: string; readonly message: ChannelOutput };

export interface CertificateExpiry {
  /** The remote node that has connected with the certificate. Absent for this host. */
  readonly node?: string;
  /** ISO 8601 */
  readonly expiry: string;
}

export type ConnectionReply =
  /** Sent each minute, if the host uses certificates. */
  | { readonly kind: 'certificates'; readonly expiries: readonly CertificateExpiry[] }
  | { readonly kind: 'connection'; readonly node: string; readonly change: ConnectionChange }
  /**
   * Each channel starts with `new`. It ends with `destroy` from either side, also when the connection to the remote node
   * ends, and without a message when `pacemakerd` disconnects. Channels that are opened while `pacemakerd` is not connected
   * follow the reply `listed`.
   */
  | { readonly kind: 'channel'; readonly node: string; readonly message: ChannelInput };

export type ConnectionChange =
  /** The daemon has got SIGTERM. */
  | { readonly kind: 'shutdown-requested' }
  /** An open connection has ended without a `stop`. Precedes the failures of the monitor and of the unfinished actions. */
  | { readonly kind: 'lost'; readonly reason: string };

/**
 * `connecting`: during `start` or `migrate_from`. `open`: also while a new executor connects again after an upgrade.
 * `leaving`: after `migrate_to`. `lost`: until the `stop`. `closed`: only results are left to acknowledge.
 */
export type ConnectionPhase = 'connecting' | 'open' | 'leaving' | 'lost' | 'closed';
