/** State of the connection to one remote node; see `connections.ts` for its invariants. */
import type { Instant } from '../../../base/time.ts';
import type { ConnectionListing, ExecutorAction } from '../../../messages/executor.ts';
import type { ConnectionPhase } from '../../../messages/executor-remote.ts';
import type { ChannelInput, RemoteDaemon } from '../../../messages/remote.ts';
import type { EffectId } from '../../contract.ts';
import type { LinkId } from '../../remote-link.ts';

export interface ConnectionState {
  readonly node: string;
  readonly phase: ConnectionPhase;
  readonly openedBy: ExecutorAction | undefined;
  /** The run of `openedBy`. */
  readonly openingRun: EffectId | undefined;
  readonly daemon: RemoteDaemon | undefined;
  readonly clientId: string | undefined;
  readonly link: Link | undefined;
  /** The attempts to connect, until a link is registered. */
  readonly attempts: Attempts | undefined;
  /** The reason why the connection is lost, or why its last attempt has failed. */
  readonly problem: Problem | undefined;
  readonly shutdown: ConnectionListing['shutdown'];
  /** The next holder, after `migrate_to`. */
  readonly successor: 'expected' | 'connected' | undefined;
  /** The call for each run on the remote node. */
  readonly calls: ReadonlyMap<EffectId, Call>;
  /** A result is overdue: the connection is lost unless a message arrives until then. */
  readonly silenceDeadline: Instant | undefined;
  /** The timeout of a `check-watchdog` that has arrived while the link was opened again. */
  readonly unsentWatchdogTimeout: string | undefined;
  readonly channels: ReadonlySet<string>;
  /** Messages of channels that wait for `pacemakerd`. */
  readonly held: { readonly messages: readonly ChannelInput[]; readonly until: Instant } | undefined;
  /** The earliest of all times of the connection. */
  readonly deadline: Instant | undefined;
}

export interface Problem {
  readonly reason: string;
  /** No further attempt can succeed: `here` for a problem of this host, `there` for a refusal by the daemon. */
  readonly lasts?: 'here' | 'there';
}

interface Attempts {
  readonly until: Instant;
  /** The time at which the attempt with the present link is given up, or else at which the next attempt starts. */
  readonly nextAt: Instant;
  /** No second attempt follows a failed one. Only the attempt that resumes after a broken link has this. */
  readonly isSingle?: true;
}

interface Link {
  readonly id: LinkId;
  /** The time at which the daemon has answered `register`. */
  readonly registeredAt?: Instant;
  readonly nextRequest: number;
  /** The requests whose reply is needed. */
  readonly pending: ReadonlyMap<number, Purpose>;
  /** The agent key of each resource that was registered on this link. */
  readonly resources: ReadonlyMap<string, string>;
}

export type Purpose =
  | { readonly kind: 'register' }
  | { readonly kind: 'run-task'; readonly id: string }
  | { readonly kind: 'request-url'; readonly effect: EffectId; readonly resource: string }
  | { readonly kind: 'poke' | 'execute'; readonly run: EffectId };

export interface Call {
  /** The time at which the request is sent again, if it is to be repeated. */
  readonly sendAt?: Instant;
  /** The daemon's number of the call, from its reply. */
  readonly number?: number;
  /** The time at which the result is overdue. */
  readonly checkAt: Instant;
  readonly isOverdue?: true;
}

export const createClosedConnection = (node: string): ConnectionState => ({
  node,
  phase: 'closed',
  openedBy: undefined,
  openingRun: undefined,
  daemon: undefined,
  clientId: undefined,
  link: undefined,
  attempts: undefined,
  problem: undefined,
  shutdown: undefined,
  successor: undefined,
  calls: new Map(),
  silenceDeadline: undefined,
  unsentWatchdogTimeout: undefined,
  channels: new Set(),
  held: undefined,
  deadline: undefined,
});
