/** Messages between fencers. The node that requests a fencing coordinates it; all nodes offer and use their devices. */
import {
  BOOLEAN,
  COUNT,
  list,
  number,
  oneOf,
  optional,
  record,
  TEXT,
  type TypeOf,
  text,
  variants,
} from '../base/shape.ts';
import type { Duration, Instant } from '../base/time.ts';
import type { NodeName } from '../model/names.ts';
import { FENCING_ACTION } from './client.ts';

/** Name of the controller in its requests, as in Pacemaker. */
export const CONTROLLER_CLIENT = 'pacemaker-controld';

const NODE = text<NodeName>();
const DURATION = number<Duration>({ minimum: 0 });

const FENCING_REFUSAL = oneOf('no-device', 'timeout', 'failed');
export type FencingRefusal = TypeOf<typeof FENCING_REFUSAL>;

const OFFERED_DEVICE = record({
  device: TEXT,
  /** The device is active on the sender and its last operation succeeded. */
  verified: BOOLEAN,
  priority: number(),
  /** An unfencing needs all such devices. */
  unfencesAutomatically: BOOLEAN,
  /** In a reboot with several devices, this one is not switched on again. */
  staysOff: optional(BOOLEAN),
  /** In such a reboot, the sender can run the `on` of this device after the result: see `powerOns` of a run. */
  switchesOnLater: optional(BOOLEAN),
  /** Configured timeouts (`pcmk_off_timeout` …). Default: the timeout of the request. */
  timeouts: record({ on: optional(DURATION), off: optional(DURATION), reboot: optional(DURATION) }),
  /** Maximum delay of the device. */
  delay: DURATION,
});
export type OfferedDevice = TypeOf<typeof OFFERED_DEVICE>;

/** A completed or failed fencing. */
const FENCING_ENTRY = record({
  id: TEXT,
  target: NODE,
  action: FENCING_ACTION,
  origin: NODE,
  client: TEXT,
  ok: BOOLEAN,
  /** The node that used the last device; `a human` for a confirmation by an administrator. */
  delegate: optional(text<NodeName>()),
  refusal: optional(FENCING_REFUSAL),
  reason: optional(TEXT),
  completedAt: number<Instant>({ minimum: 0 }),
});
export type FencingEntry = TypeOf<typeof FENCING_ENTRY>;

export const FENCER_MESSAGE = variants('kind', {
  /** To all: requests the fencing of a node. The sender coordinates it. */
  request: record({
    /** Unique in the cluster, also after restarts. */
    id: TEXT,
    target: NODE,
    action: FENCING_ACTION,
    /** The client or daemon of the sender that requested the fencing. */
    client: TEXT,
    /** The time limit for the actions `list` and `status` of devices that have no timeout for them. */
    timeout: optional(DURATION),
  }),
  /** To all, from the node that requested `id`: it gets the result of the identical fencing `into`, which is pending. */
  merge: record({ id: TEXT, into: TEXT }),
  /** To the coordinator: the devices with which the sender can fence the target. */
  offer: record({
    id: TEXT,
    devices: list(OFFERED_DEVICE),
    /** Agents of further devices still run. Another offer follows, and replaces this one. */
    isPartial: optional(BOOLEAN),
  }),
  /** To all: orders one peer to use one device. */
  run: record({
    id: TEXT,
    /** Number of the run within the fencing. */
    run: COUNT,
    peer: NODE,
    device: TEXT,
    target: NODE,
    action: FENCING_ACTION,
    timeout: DURATION,
    /** The time for which the run may wait for a busy device without a loss of its `timeout`. */
    maxWait: DURATION,
    /** Delay in addition to that of the device; negative: no delay at all. */
    delay: number(),
    /** The action and the client of the request: a peer that has joined since does not have it. */
    requestedAction: FENCING_ACTION,
    client: TEXT,
    /** The fencing is complete if this run succeeds. The peer sends the result if the coordinator has left by then. */
    last: BOOLEAN,
    /** With the last `off` of a level. After the success of this run and of the fencing, each of these peers runs `on` with its device. */
    powerOns: optional(list(record({ peer: NODE, device: TEXT }))),
    /** After the first run, for a peer that has joined since: see `cib/incarnations.ts`. */
    targetIncarnation: optional(TEXT),
  }),
  /** To all, from the peer that used the device. */
  'run-result': record({
    id: TEXT,
    run: COUNT,
    ok: BOOLEAN,
    refusal: optional(FENCING_REFUSAL),
    reason: optional(TEXT),
  }),
  /** `targetIncarnation`: see `cib/incarnations.ts`. */
  result: record({ entry: FENCING_ENTRY, targetIncarnation: optional(TEXT) }),
  /** To the DC whose fencing has failed: a device for the target was silent, and answers again. */
  'device-answers': record({ target: NODE }),
  /** To all, when a peer joins. */
  history: record({ entries: list(FENCING_ENTRY) }),
  'clear-history': record({ target: optional(NODE) }),
});
export type FencerMessage = TypeOf<typeof FENCER_MESSAGE>;

type MessageOf<Kind extends FencerMessage['kind']> = Extract<FencerMessage, { readonly kind: Kind }>;
export type FenceRequest = MessageOf<'request'>;
export type FenceOffer = MessageOf<'offer'>;
export type FenceRun = MessageOf<'run'>;
export type FenceRunResult = MessageOf<'run-result'>;
export type FenceResult = MessageOf<'result'>;
