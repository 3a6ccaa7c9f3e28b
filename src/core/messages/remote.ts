/**
 * Messages of Pacemaker Remote, between the holder of a connection and the daemon `pacemaker-remoted`.
 * `remote-request-codec.ts` and `remote-message-codec.ts` have their XML form,
 * `remote-frame.ts` the frames around it.
 */

import type { Duration } from '../base/time.ts';
import type { ExecutorOptions } from '../model/executor-options.ts';
import type { UnitTrait } from '../model/known-agents.ts';
import type { UrlAnswer, UrlRequest } from '../model/url-check.ts';
import type { XmlElement } from '../xml/element.ts';
import type { RemoteTask, TaskAnswer } from './node-tasks.ts';

export const REMOTE_PORT = 3121;

/** `undefined` if the text is no number from 1 to 65535. */
export function parsePort(text: string): number | undefined {
  const port = Number(/^\s*\d+\s*$/.exec(text)?.[0]);
  return port > 0 && port < 65_536 ? port : undefined;
}

export interface RemoteAgent {
  readonly standard: string;
  readonly provider?: string;
  readonly type: string;
}

export interface RemoteOperation {
  readonly resource: string;
  readonly operation: string;
  readonly interval: Duration;
}

export interface RemoteAction extends RemoteOperation {
  readonly timeout: Duration;
  readonly startDelay: Duration;
  readonly userData?: string;
  readonly parameters: Readonly<Record<string, string>>;
  /** Not in Pacemaker. Only the options that have a `field`: the holder acts on the others itself. */
  readonly options?: ExecutorOptions;
  /** Not in Pacemaker. The probe follows a cleanup or a new connection, so the resource is no longer known to be stopped. */
  readonly isFirstProbe?: true;
  /** Not in Pacemaker. Only for the verified stop of a file system: the resources that must get no signal. */
  readonly unmanaged?: readonly string[];
  /** Not in Pacemaker. The file systems that are thawed before this action. */
  readonly volumes?: readonly string[];
}

/** A channel is the connection of one tool on the remote node to a service of the cluster. */
export type ChannelInput =
  /** `service`: cib_ro, cib_rw, attrd, crmd or stonith-ng. */
  | { readonly kind: 'new'; readonly channel: string; readonly service: string }
  /** With 0x200 in `flags`, the request needs exactly one `response` with its id. */
  | {
      readonly kind: 'request';
      readonly channel: string;
      readonly id: number;
      readonly flags: number;
      readonly user?: string;
      readonly client?: string;
      readonly body: XmlElement;
    }
  | { readonly kind: 'destroy'; readonly channel: string };

export type ChannelOutput =
  | { readonly kind: 'response'; readonly channel: string; readonly id: number; readonly body: XmlElement }
  | { readonly kind: 'event'; readonly channel: string; readonly body: XmlElement }
  | { readonly kind: 'destroy'; readonly channel: string };

/** From the holder to the daemon. Each request except `check` gets one last `reply` with its id. */
export type RemoteRequest = { readonly id: number } & RemoteCommand;

export type RemoteCommand =
  | {
      readonly kind: 'register';
      readonly clientName: string;
      readonly version: string;
      readonly providesChannels: boolean;
      /** Not in Pacemaker: the daemon is to keep each result until `acknowledge`. */
      readonly keepsResults?: true;
      /**
       * Not in Pacemaker: the `clientId` of an earlier connection. A daemon that keeps results refuses the request unless
       * that was its last holder, so a restart of the daemon and a later holder are never missed.
       */
      readonly resumes?: string;
    }
  /** This command is only for a daemon that keeps results. */
  | { readonly kind: 'acknowledge'; readonly resultId: number }
  /** `dropsRecurring`: the resource's recurring operations end with the last connection. */
  | {
      readonly kind: 'register-resource';
      readonly resource: string;
      readonly agent: RemoteAgent;
      readonly dropsRecurring: boolean;
    }
  | { readonly kind: 'unregister-resource'; readonly resource: string }
  | { readonly kind: 'resource-info'; readonly resource: string }
  /** The code of the reply is the number of the call, which the `result` has, too. */
  | { readonly kind: 'execute'; readonly action: RemoteAction; readonly reportsChangesOnly: boolean }
  | ({ readonly kind: 'cancel' } & RemoteOperation)
  | { readonly kind: 'list-recurring'; readonly resource?: string }
  | { readonly kind: 'poke' }
  /** Only for a daemon with `supportsOptions`. The reply waits for the outcome, so later requests can overtake it. Replies with `overdue` can precede it. */
  | { readonly kind: 'request-url'; readonly request: UrlRequest }
  /** Only for a daemon with `supportsOptions`. Later requests can overtake the reply. */
  | { readonly kind: 'run-task'; readonly task: RemoteTask }
  /** With a value other than 0, the daemon exits unless `sbd` runs. */
  | { readonly kind: 'check'; readonly watchdogTimeout?: string }
  | {
      readonly kind: 'alert';
      readonly alert: string;
      readonly path: string;
      readonly timeout: Duration;
      readonly environment: Readonly<Record<string, string>>;
    }
  | { readonly kind: 'channel'; readonly message: ChannelOutput }
  | { readonly kind: 'shutdown-answer'; readonly isAccepted: boolean }
  /** A request of a later release. */
  | { readonly kind: 'unknown'; readonly name: string };

/** The part of the reply to `register` that describes the daemon. Pacemaker before 2.1.6 has only `version`. */
export interface RemoteDaemon {
  /** The version of the protocol. */
  readonly version: string;
  readonly uptimeSeconds?: number;
  /** `PCMK_node_start_state` on the remote host. */
  readonly startState?: string;
  /** The results that are not acknowledged follow this reply. */
  readonly keepsResults?: true;
  /**
   * The daemon acts on the `options` of an action, and accepts `request-url` and `run-task`. A daemon of ours that is older than the release
   * before lacks this, like Pacemaker's: the image of a bundle can keep one for years.
   */
  readonly supportsOptions?: true;
}

/** Not in Pacemaker: the name of a `notification` with a hint that its resource has failed. */
export const HINT_NOTIFICATION = 'lrmd_rsc_hint';

export interface RemoteReply {
  readonly kind: 'reply';
  readonly id: number;
  /** A negative number is an errno. */
  readonly code: number;
  readonly call: number;
  /** The answer to `register`. */
  readonly daemon?: RemoteDaemon;
  readonly clientId?: string;
  /** The answer to `resource-info`. */
  readonly registered?: { readonly resource: string; readonly agent: RemoteAgent };
  /** The answer to `request-url`. */
  readonly answer?: UrlAnswer;
  /** The answer to `run-task`. */
  readonly taskAnswer?: TaskAnswer;
  /** The answer to `list-recurring`. */
  readonly recurring?: readonly (RemoteOperation & { readonly timeout: Duration })[];
}

export interface RemoteResult {
  readonly kind: 'result';
  readonly call: number;
  /** Pacemaker 2.1 changes line breaks and bytes outside ASCII in the parameters. */
  readonly action: RemoteAction;
  readonly status: number;
  readonly exitStatus: number;
  readonly exitReason?: string;
  readonly output?: string;
  readonly isResourceDeleted: boolean;
  /** Seconds since 1970 on the clock of the remote host, or 0. */
  readonly startedAtSeconds: number;
  readonly changedAtSeconds: number;
  readonly runTime: Duration;
  readonly queueTime: Duration;
  /** The id of the result, if the daemon keeps results. */
  readonly resultId?: number;
  readonly isResent?: true;
  /** Not in Pacemaker; see `ExecutorResult`. */
  readonly unitTrait?: UnitTrait;
}

/** From the daemon to the holder. Every connection gets all results. */
export type RemoteMessage =
  | RemoteReply
  | RemoteResult
  /** Another connection has finished its TLS handshake. */
  | { readonly kind: 'new-client' }
  | { readonly kind: 'channel'; readonly message: ChannelInput }
  /** A request of a tool that Pacemaker 2.1 has made unreadable: see `remote-repair.ts`. */
  | { readonly kind: 'unreadable-request'; readonly channel: string }
  | { readonly kind: 'shutdown-request' }
  /** Repeats a reply for all connections. `name` is the request's name in the protocol. */
  | {
      readonly kind: 'notification';
      readonly name: string;
      readonly code: number;
      readonly call: number;
      readonly resource?: string;
    };
