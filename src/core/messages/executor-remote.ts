/**
 * Messages between `pacemakerd` and `pacemaker-execd` about remote nodes.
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
import {
  ANY_TEXT,
  BOOLEAN,
  list,
  number,
  oneOf,
  openRecord,
  optional,
  record,
  type Shape,
  TRUE,
  type TypeOf,
  type VariantsOf,
  variants,
} from '../base/shape.ts';
import { ELEMENT } from '../xml/element.ts';
import type { ChannelInput, ChannelOutput, RemoteDaemon } from './remote.ts';

export const isConnectionAgent = (agent: {
  readonly standard: string;
  readonly provider?: string;
  readonly type: string;
}): boolean => agent.standard === 'ocf' && agent.provider === 'pacemaker' && agent.type === 'remote';

export const REMOTE_DAEMON: Shape<RemoteDaemon> = openRecord({
  version: ANY_TEXT,
  uptimeSeconds: optional(number()),
  startState: optional(ANY_TEXT),
  keepsResults: optional(TRUE),
  supportsOptions: optional(TRUE),
});

const CHANNEL_OUTPUT: Shape<ChannelOutput> = variants('kind', {
  response: record({ channel: ANY_TEXT, id: number(), body: ELEMENT }),
  event: record({ channel: ANY_TEXT, body: ELEMENT }),
  destroy: record({ channel: ANY_TEXT }),
});

const CHANNEL_INPUT: Shape<ChannelInput> = variants('kind', {
  new: openRecord({ channel: ANY_TEXT, service: ANY_TEXT }),
  request: openRecord({
    channel: ANY_TEXT,
    id: number(),
    flags: number(),
    user: optional(ANY_TEXT),
    client: optional(ANY_TEXT),
    body: ELEMENT,
  }),
  destroy: openRecord({ channel: ANY_TEXT }),
});

export const CONNECTION_REQUESTS = {
  /** Answers `shutdown-requested`. If it is not accepted, the daemon exits and leaves its services running. */
  'answer-shutdown': record({ node: ANY_TEXT, isAccepted: BOOLEAN }),
  /** The node was fenced: an open connection counts as lost. An attempt to connect continues. */
  'node-fenced': record({ node: ANY_TEXT }),
  /** Sends the value of `stonith-watchdog-timeout`. Unless it is 0, the daemon exits for good if `sbd` does not run. */
  'check-watchdog': record({ node: ANY_TEXT, timeout: ANY_TEXT }),
  /** Dropped if the channel has ended. */
  channel: record({ node: ANY_TEXT, message: CHANNEL_OUTPUT }),
};
export type ConnectionRequest = VariantsOf<'kind', typeof CONNECTION_REQUESTS>;

const CERTIFICATE_EXPIRY = openRecord({
  /** The remote node that has connected with the certificate. Absent for this host. */
  node: optional(ANY_TEXT),
  /** ISO 8601 */
  expiry: ANY_TEXT,
});
export type CertificateExpiry = TypeOf<typeof CERTIFICATE_EXPIRY>;

const CONNECTION_CHANGE = variants('kind', {
  /** The daemon has got SIGTERM. */
  'shutdown-requested': openRecord({}),
  /** An open connection has ended without a `stop`. Precedes the failures of the monitor and of the unfinished actions. */
  lost: openRecord({ reason: ANY_TEXT }),
});
export type ConnectionChange = TypeOf<typeof CONNECTION_CHANGE>;

export const CONNECTION_REPLIES = {
  /** Sent each minute, if the host uses certificates. */
  certificates: openRecord({ expiries: list(CERTIFICATE_EXPIRY) }),
  connection: openRecord({ node: ANY_TEXT, change: CONNECTION_CHANGE }),
  /**
   * Each channel starts with `new`. It ends with `destroy` from either side, also when the connection to the remote node
   * ends, and without a message when `pacemakerd` disconnects. Channels that are opened while `pacemakerd` is not connected
   * follow the reply `listed`.
   */
  channel: openRecord({ node: ANY_TEXT, message: CHANNEL_INPUT }),
};
export type ConnectionReply = VariantsOf<'kind', typeof CONNECTION_REPLIES>;

/**
 * `connecting`: during `start` or `migrate_from`. `open`: also while a new executor connects again after an upgrade.
 * `leaving`: after `migrate_to`. `lost`: until the `stop`. `closed`: only results are left to acknowledge.
 */
export const CONNECTION_PHASE = oneOf('connecting', 'open', 'leaving', 'lost', 'closed');
export type ConnectionPhase = TypeOf<typeof CONNECTION_PHASE>;
