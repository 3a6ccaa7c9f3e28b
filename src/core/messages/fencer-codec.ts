/** Encodes messages of the fencers as XML, with Pacemaker's names where they exist. */
import { type Duration, instant, milliseconds } from '../base/time.ts';
import { type NodeName, nodeName } from '../model/names.ts';
import { attribute, childrenNamed, element, type XmlElement } from '../xml/element.ts';
import type { FencingAction } from './client.ts';
import type { FenceRun, FencerMessage, FencingEntry, FencingRefusal, OfferedDevice } from './fencer.ts';

const ROOT = 'stonith_command';
const REFUSALS: readonly FencingRefusal[] = ['no-device', 'timeout', 'failed'];

export function encodeFencerMessage(message: FencerMessage): XmlElement {
  switch (message.kind) {
    case 'request':
      return element(ROOT, {
        st_op: 'st_query',
        st_remote_op: message.id,
        st_target: message.target,
        st_device_action: message.action,
        st_clientname: message.client,
        st_timeout: message.timeout,
      });
    case 'merge':
      return element(ROOT, {
        st_op: 'st_op_relay',
        st_remote_op: message.id,
        st_remote_op_relay: message.into,
      });
    case 'offer':
      return element(
        ROOT,
        { st_op: 'st_query_reply', st_remote_op: message.id, st_partial: message.isPartial },
        message.devices.map(encodeOffer),
      );
    case 'run':
      return element(
        ROOT,
        {
          st_op: 'st_fence',
          st_remote_op: message.id,
          st_call_id: message.run,
          st_delegate: message.peer,
          st_device_id: message.device,
          st_target: message.target,
          st_device_action: message.action,
          st_timeout: message.timeout,
          st_max_wait: message.maxWait,
          st_delay: message.delay,
          st_requested_action: message.requestedAction,
          st_clientname: message.client,
          last: message.last,
          st_target_incarnation: message.targetIncarnation,
        },
        (message.powerOns ?? []).map(({ peer, device }) =>
          element('st_power_on', { st_delegate: peer, st_device_id: device }),
        ),
      );
    case 'run-result':
      return element(ROOT, {
        st_op: 'st_fence_reply',
        st_remote_op: message.id,
        st_call_id: message.run,
        st_ok: message.ok,
        st_refusal: message.refusal,
        st_output: message.reason,
      });
    case 'result':
      return element(ROOT, { st_op: 'st_notify_fence', st_target_incarnation: message.targetIncarnation }, [
        encodeEntry(message.entry),
      ]);
    case 'device-answers':
      return element(ROOT, { st_op: 'st_device_answers', st_target: message.target });
    case 'history':
      return element(ROOT, { st_op: 'st_fence_history' }, message.entries.map(encodeEntry));
    case 'clear-history':
      return element(ROOT, { st_op: 'st_fence_history_cleanup', st_target: message.target });
  }
}

const encodeOffer = ({
  device,
  verified,
  priority,
  unfencesAutomatically,
  staysOff,
  switchesOnLater,
  timeouts,
  delay,
}: OfferedDevice): XmlElement =>
  element('st_device_id', {
    id: device,
    st_monitor_verified: verified,
    priority,
    st_required: unfencesAutomatically,
    st_stays_off: staysOff,
    st_on_later: switchesOnLater,
    st_delay_max: delay,
    st_on_timeout: timeouts.on,
    st_off_timeout: timeouts.off,
    st_reboot_timeout: timeouts.reboot,
  });

const encodeEntry = (entry: FencingEntry): XmlElement =>
  element('st_history', {
    st_remote_op: entry.id,
    st_target: entry.target,
    st_device_action: entry.action,
    st_origin: entry.origin,
    st_clientname: entry.client,
    st_ok: entry.ok,
    st_delegate: entry.delegate,
    st_refusal: entry.refusal,
    st_output: entry.reason,
    st_date: entry.completedAt,
  });

/** `undefined` for an unknown message. */
export function decodeFencerMessage(from: XmlElement): FencerMessage | undefined {
  const id = readText(from, 'st_remote_op');
  switch (attribute(from, 'st_op')) {
    case 'st_query':
      return {
        kind: 'request',
        id,
        ...readTarget(from),
        client: readText(from, 'st_clientname'),
        ...readOptionalDuration(from, 'st_timeout', 'timeout'),
      };
    case 'st_op_relay':
      return { kind: 'merge', id, into: readText(from, 'st_remote_op_relay') };
    case 'st_query_reply':
      return {
        kind: 'offer',
        id,
        devices: childrenNamed(from, 'st_device_id').map(decodeOffer),
        ...(readBoolean(from, 'st_partial') ? { isPartial: true } : {}),
      };
    case 'st_fence':
      return decodeRun(from, id);
    case 'st_fence_reply': {
      const run = readNumber(from, 'st_call_id');
      return {
        kind: 'run-result',
        id,
        run,
        ok: readBoolean(from, 'st_ok'),
        ...readRefusal(from),
        ...readOptionalText(from, 'st_output', 'reason'),
      };
    }
    case 'st_notify_fence': {
      const [entry] = from.children.map(decodeEntry);
      const incarnation = readOptionalText(from, 'st_target_incarnation', 'targetIncarnation');
      return entry === undefined ? undefined : { kind: 'result', entry, ...incarnation };
    }
    case 'st_device_answers': {
      const target = attribute(from, 'st_target');
      return target === undefined ? undefined : { kind: 'device-answers', target: nodeName(target) };
    }
    case 'st_fence_history':
      return { kind: 'history', entries: from.children.map(decodeEntry) };
    case 'st_fence_history_cleanup': {
      const target = attribute(from, 'st_target');
      return { kind: 'clear-history', ...(target === undefined ? {} : { target: nodeName(target) }) };
    }
    default:
      return undefined;
  }
}

function decodeRun(from: XmlElement, id: string): FenceRun {
  const { target, action } = readTarget(from);
  const powerOns = childrenNamed(from, 'st_power_on').map(powerOn => ({
    peer: readNodeName(powerOn, 'st_delegate'),
    device: readText(powerOn, 'st_device_id'),
  }));
  return {
    kind: 'run',
    id,
    run: readNumber(from, 'st_call_id'),
    peer: readNodeName(from, 'st_delegate'),
    device: readText(from, 'st_device_id'),
    target,
    action,
    timeout: milliseconds(readNumber(from, 'st_timeout')),
    maxWait: milliseconds(readNumber(from, 'st_max_wait')),
    delay: readNumber(from, 'st_delay'),
    requestedAction: readText(from, 'st_requested_action') as FencingAction,
    client: readText(from, 'st_clientname'),
    last: readBoolean(from, 'last'),
    ...(powerOns.length > 0 ? { powerOns } : {}),
    ...readOptionalText(from, 'st_target_incarnation', 'targetIncarnation'),
  };
}

function decodeOffer(from: XmlElement): OfferedDevice {
  return {
    device: readText(from, 'id'),
    verified: readBoolean(from, 'st_monitor_verified'),
    priority: readNumber(from, 'priority'),
    unfencesAutomatically: readBoolean(from, 'st_required'),
    ...(readBoolean(from, 'st_stays_off') ? { staysOff: true } : {}),
    ...(readBoolean(from, 'st_on_later') ? { switchesOnLater: true } : {}),
    timeouts: {
      ...readOptionalDuration(from, 'st_on_timeout', 'on'),
      ...readOptionalDuration(from, 'st_off_timeout', 'off'),
      ...readOptionalDuration(from, 'st_reboot_timeout', 'reboot'),
    },
    delay: milliseconds(readNumber(from, 'st_delay_max')),
  };
}

function decodeEntry(from: XmlElement): FencingEntry {
  const delegate = attribute(from, 'st_delegate');
  return {
    id: readText(from, 'st_remote_op'),
    ...readTarget(from),
    origin: readNodeName(from, 'st_origin'),
    client: readText(from, 'st_clientname'),
    ok: readBoolean(from, 'st_ok'),
    ...(delegate === undefined ? {} : { delegate: nodeName(delegate) }),
    ...readRefusal(from),
    ...readOptionalText(from, 'st_output', 'reason'),
    completedAt: instant(readNumber(from, 'st_date')),
  };
}

const readTarget = (from: XmlElement): { readonly target: NodeName; readonly action: FencingAction } => ({
  target: readNodeName(from, 'st_target'),
  action: readText(from, 'st_device_action') as FencingAction,
});

const readText = (from: XmlElement, key: string): string => attribute(from, key) ?? '';
const readNodeName = (from: XmlElement, key: string): NodeName => nodeName(readText(from, key));
const readNumber = (from: XmlElement, key: string): number => Number(attribute(from, key) ?? 0);
const readBoolean = (from: XmlElement, key: string): boolean => attribute(from, key) === 'true';

function readOptionalText<K extends string>(
  from: XmlElement,
  key: string,
  as: K,
): Partial<Record<K, string>> {
  const value = attribute(from, key);
  return (value === undefined ? {} : { [as]: value }) as Partial<Record<K, string>>;
}

function readOptionalDuration<K extends string>(
  from: XmlElement,
  key: string,
  as: K,
): Partial<Record<K, Duration>> {
  const isPresent = attribute(from, key) !== undefined;
  return (isPresent ? { [as]: milliseconds(readNumber(from, key)) } : {}) as Partial<Record<K, Duration>>;
}

function readRefusal(from: XmlElement): { readonly refusal?: FencingRefusal } {
  const refusal = REFUSALS.find(name => name === attribute(from, 'st_refusal'));
  return refusal === undefined ? {} : { refusal };
}
