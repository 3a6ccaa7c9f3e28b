/**
 * Events and effects of the daemons in `pacemakerd`, including the messages that they send to each other. The
 * supervisor delivers these messages in order, within the step in which they are sent.
 */
import type { Duration, Instant } from '../base/time.ts';
import type { CibCall } from '../cib/call.ts';
import type { AttributeFailure } from '../messages/attributes.ts';
import type { AttributeRequest, CibRequest, ClientIdentity, ClientReply, Topic } from '../messages/client.ts';
import type { FencingRefusal } from '../messages/fencer.ts';
import type { PeerMessage } from '../messages/peer.ts';
import type { NodeName } from '../model/names.ts';
import type { XmlElement } from '../xml/element.ts';
import type { ClientId, SupervisorEffect, SupervisorEnv, SupervisorEvent } from './contract.ts';

export type DaemonName = 'cib' | 'attributes' | 'controller' | 'fencer';

/** Inputs for a step of a daemon. */
export type DaemonEnv = Pick<SupervisorEnv, 'now' | 'isReading' | 'node' | 'random' | 'host' | 'protocolOf'>;

/** The events of `pacemakerd` with the given kinds; likewise the effects. */
export type EventOf<Kind extends SupervisorEvent['kind']> = Extract<SupervisorEvent, { readonly kind: Kind }>;
export type EffectOf<Kind extends SupervisorEffect['kind']> = Extract<
  SupervisorEffect,
  { readonly kind: Kind }
>;

/** A message from the same daemon on another node, or a multicast of this node. */
export interface PeerEvent<To extends PeerMessage['to']> {
  readonly kind: 'message';
  readonly from: NodeName;
  readonly body: Extract<PeerMessage, { readonly to: To }>['body'];
}

/** A client's request. The daemon answers once, at any time, by the effect `reply` with the same two numbers. */
export interface ClientEvent<Body> {
  readonly kind: 'client-request';
  readonly client: ClientId;
  readonly request: number;
  readonly identity: ClientIdentity;
  readonly body: Body;
}

export interface Tick {
  readonly kind: 'tick';
}

/** The host's clock was set forward, or back if `step` is negative. Results of rules and their deadlines are outdated. */
export interface ClockStepped {
  readonly kind: 'clock-stepped';
  readonly step: Duration;
}

/** A message to another daemon of this node, or to all others. The receiver gets `body` as an event. */
type DaemonMessage =
  | { readonly kind: 'send-to-cib'; readonly body: CibWrite | CibFlush }
  | {
      readonly kind: 'send-to-attributes';
      readonly body: AttributeWrite | CheckValue | AttributeFailure | ClearNode | ClientStatusWrite;
    }
  | { readonly kind: 'send-to-fencer'; readonly body: FenceOrder | ClearNode }
  | { readonly kind: 'send-to-controller'; readonly body: FenceOutcome | DeviceAnswer }
  | { readonly kind: 'send-to-recorder'; readonly body: ConfigurationWrite }
  | {
      readonly kind: 'send-write-result';
      readonly to: Exclude<DaemonName, 'cib'>;
      readonly body: CibWriteResult;
    }
  | { readonly kind: 'announce'; readonly body: Announcement };

/** A notification to all clients that subscribed to the topic. */
interface Publish {
  readonly kind: 'publish';
  readonly topic: Topic;
  readonly body: XmlElement;
}

/** Effects that all daemons have. */
export type CommonEffect = EffectOf<'multicast' | 'send' | 'reply' | 'log'> | DaemonMessage | Publish;

/**
 * A CIB write of a daemon, without ACL restrictions. Like all writes it is applied in the cluster's total order. When
 * it is confirmed or refused, `from` gets a `cib-write-result` with the same request number. Peers without a term answer it when
 * all of them have it, so that the DC can have the absent nodes fenced; it is `provisional` while such a node may be active.
 */
export interface CibWrite {
  readonly kind: 'cib-write';
  readonly from: Exclude<DaemonName, 'cib'>;
  readonly request: number;
  readonly body: CibRequest;
  /** Until then the write may wait for others, to share their message. */
  readonly sendBy?: Instant | undefined;
}

/** The writes that wait for others are sent now. */
export interface CibFlush {
  readonly kind: 'cib-flush';
}

export interface CibWriteResult {
  readonly kind: 'cib-write-result';
  readonly request: number;
  readonly outcome: ClientReply;
}

/** A change of node attributes, like that of a client, but without a reply. */
export interface AttributeWrite {
  readonly kind: 'attribute-write';
  readonly body: AttributeRequest;
}

/** A new value of a `check-attribute`; without `value`, its deletion. */
export interface CheckValue {
  readonly kind: 'check-value';
  readonly node: NodeName;
  readonly name: string;
  readonly value: '0' | '1' | undefined;
  readonly dampeningMs: number;
}

/** A client's write has changed the status section. Sent on every node, before the `cib-changed` that includes it. */
export interface ClientStatusWrite {
  readonly kind: 'client-status-write';
  /** The node of the client. */
  readonly origin: NodeName;
  readonly request: CibCall;
  readonly before: XmlElement;
  readonly after: XmlElement;
}

/** A write has changed the configuration. Sent on every node, for each write. */
export interface ConfigurationWrite {
  readonly identity: ClientIdentity;
  readonly origin: NodeName;
  readonly isByCluster: boolean;
  readonly before: XmlElement;
  readonly after: XmlElement;
}

/** Deletes the data of a node that left the cluster (`departed`) or was removed from the configuration. */
export interface ClearNode {
  readonly kind: 'clear-node';
  readonly node: NodeName;
  readonly reason: 'departed' | 'removed';
}

/** Requests the fencing of a node. The controller gets one `fence-outcome` with the same request number. */
export interface FenceOrder {
  readonly kind: 'fence';
  readonly request: number;
  readonly target: NodeName;
  readonly action: 'on' | 'off' | 'reboot';
  readonly timeout: Duration;
  readonly delay?: Duration;
}

export type FenceOutcome = {
  readonly kind: 'fence-outcome';
  readonly request: number;
  readonly target: NodeName;
} & (
  | { readonly ok: true }
  | {
      readonly ok: false;
      /** `no-device`: no device can fence the target, so that an immediate retry would fail, too. */
      readonly refusal: 'no-device' | 'timeout' | 'failed';
      readonly message: string;
    }
);

/** A device that may fence the target was silent, and answers again. */
export interface DeviceAnswer {
  readonly kind: 'device-answers';
  readonly target: NodeName;
}

/** A message to all other daemons of the node. */
export type Announcement =
  /**
   * The node's CIB has changed. Unchanged branches are the same objects in `before` and `after`. `before` is absent
   * for the CIB that was read from disk.
   */
  | {
      readonly kind: 'cib-changed';
      readonly before?: XmlElement;
      readonly after: XmlElement;
    }
  /**
   * Whether all peers have agreed on the node's CIB. Without an agreement it must not be used for decisions. `isRefused`:
   * the peers have the CIBs of different clusters, which can last until an administrator acts. `hasTerm`: they have started a term.
   */
  | {
      readonly kind: 'cib-agreed';
      readonly agreed: boolean;
      readonly isRefused?: boolean;
      readonly hasTerm?: boolean;
    }
  /** The disk of this node cannot store the CIB, or (without `problem`) it works again. */
  | { readonly kind: 'cib-storage'; readonly problem?: string }
  | FencingEnded;

/** A fencing has ended. The fencer of every node announces it, wherever it was requested. */
export interface FencingEnded {
  readonly kind: 'fencing-ended';
  readonly id: string;
  readonly target: NodeName;
  readonly action: 'on' | 'off' | 'reboot';
  readonly ok: boolean;
  /** Present if `ok` is false. */
  readonly failure?: { readonly refusal: FencingRefusal; readonly reason?: string };
  /** The node that requested the fencing, and the client on it. */
  readonly origin: NodeName;
  readonly client: string;
  readonly delegate?: NodeName;
  readonly completedAt: Instant;
  /** The incarnation of the target that has ended, see `incarnations.ts`. Absent: it is unknown. */
  readonly targetIncarnation?: string;
  /** An administrator has confirmed that the target is off. */
  readonly isManual: boolean;
}
