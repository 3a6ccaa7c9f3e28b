import type { Duration, Instant } from '../../base/time.ts';
import { type Turn as MachineTurn, updateState } from '../../base/turn.ts';
import type { PacemakerCall } from '../../ipc/to-pacemaker.ts';
import type { ClientReply, Notification } from '../../messages/client.ts';
import type { ExecutorRequest } from '../../messages/executor.ts';
import type {
  ChannelOutput,
  RemoteAction,
  RemoteAgent,
  RemoteMessage,
  RemoteResult,
} from '../../messages/remote.ts';
import type { UrlRequest } from '../../model/url-check.ts';
import type { ClientId, ExitOutcome, LogLevel } from '../contract.ts';

/** A TLS connection from a cluster node. */
export type LinkId = number;

interface Holder {
  /** The connection of the holder, until it ends. */
  readonly link: LinkId | undefined;
  /** The id stays the same when the holder resumes. */
  readonly id: string;
  /** The holder is a node of this project, and not of Pacemaker. */
  readonly keepsResults: boolean;
  readonly providesChannels: boolean;
}

export type Channel = { readonly link: LinkId } & (
  | { readonly kind: 'library' }
  /** All requests of one of our tools, to our cluster. */
  | { readonly kind: 'tool'; readonly client: ClientId }
  /** One step of a request of our tools, to Pacemaker. */
  | {
      readonly kind: 'call';
      readonly client: ClientId;
      readonly request: number;
      readonly call: PacemakerCall;
    }
);

export interface RemotedState {
  readonly startedAt: Instant | undefined;
  /** The connections that have registered, oldest first. */
  readonly links: readonly LinkId[];
  /** The connection that has registered last. */
  readonly holder: Holder | undefined;
  readonly lastCall: number;
  /** The counter for the ids of holders, results and channels. */
  readonly lastNumber: number;
  readonly resources: ReadonlyMap<string, { readonly agent: RemoteAgent; readonly dropsRecurring: boolean }>;
  readonly recurring: readonly RemoteAction[];
  /** The resource of each call without an interval that has no result yet. */
  readonly unfinished: ReadonlyMap<number, string>;
  readonly keptResults: readonly RemoteResult[];
  /** The tasks that the executor has not answered yet, by their id there. */
  readonly taskRequests: ReadonlyMap<string, RequestOrigin>;
  readonly channels: ReadonlyMap<string, Channel>;
  /** The names of our tools that are connected. */
  readonly clients: ReadonlyMap<ClientId, string | undefined>;
  readonly isShuttingDown: boolean;
}

/** The place of a reply that is sent later. */
export interface RequestOrigin {
  readonly link: LinkId;
  readonly id: number;
  readonly call: number;
}

export type RemotedEffect =
  | { readonly kind: 'send'; readonly link: LinkId; readonly message: RemoteMessage }
  /** No event of the link follows. */
  | { readonly kind: 'close-link'; readonly link: LinkId }
  | { readonly kind: 'send-to-executor'; readonly request: ExecutorRequest }
  /** The event `url-answered` follows. */
  | { readonly kind: 'request-url'; readonly request: UrlRequest; readonly origin: RequestOrigin }
  /** Sends a message to a program that uses Pacemaker's libraries. */
  | { readonly kind: 'send-to-library'; readonly message: ChannelOutput }
  | {
      readonly kind: 'reply';
      readonly client: ClientId;
      readonly request: number;
      readonly reply: ClientReply;
    }
  | { readonly kind: 'notify'; readonly client: ClientId; readonly notification: Notification }
  | { readonly kind: 'disconnect-client'; readonly client: ClientId }
  | { readonly kind: 'log'; readonly level: LogLevel; readonly text: string }
  | { readonly kind: 'exit'; readonly outcome: Exclude<ExitOutcome, 'restart'>; readonly reason: string };

export interface RemotedEnv {
  readonly now: Instant;
  /** An id that differs for each run of the daemon. */
  readonly incarnation: string;
  /** `PCMK_node_start_state` */
  readonly startState: string | undefined;
  /** Returns undefined unless `sbd` runs, and resets this host when the cluster is lost. */
  readonly readWatchdogTimeout: () => Duration | undefined;
}

export type Turn = MachineTurn<RemotedState, RemotedEffect, RemotedEnv>;

export function createNumber(turn: Turn): number {
  updateState(turn, { lastNumber: turn.state.lastNumber + 1 });
  return turn.state.lastNumber;
}

export function send(turn: Turn, link: LinkId, message: RemoteMessage): void {
  turn.effects.push({ kind: 'send', link, message });
}

export function sendToAll(turn: Turn, message: RemoteMessage): void {
  for (const link of turn.state.links) send(turn, link, message);
}

export function log(turn: Turn, level: LogLevel, text: string): void {
  turn.effects.push({ kind: 'log', level, text });
}

export function without<Key, Value>(map: ReadonlyMap<Key, Value>, key: Key): ReadonlyMap<Key, Value> {
  const result = new Map(map);
  result.delete(key);
  return result;
}

/** Linux's numbers, with the minus sign of a reply. */
export const CODES = {
  ok: 0,
  notHolder: -1,
  notRegistered: -19,
  busy: -16,
  unsupported: -95,
  inProgress: -115,
  stale: -116,
} as const;
