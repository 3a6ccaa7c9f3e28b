/** The service `stonith-ng`. */
import type { ClientReply, FencerRequest, Refusal } from '../messages/client.ts';
import { type AttributeValues, attribute, element, idOf, type XmlElement } from '../xml/element.ts';
import {
  type Answer,
  acknowledgement,
  answerCall,
  type Context,
  type Exchange,
  finish,
  listOutput,
  precede,
  readNumber,
  readText,
  refusal,
  request,
  resultCodeOf,
  SYNCHRONOUS,
  type Unchecked,
  unwrap,
  wrap,
} from './exchange.ts';

/** Bits of `st_callopt`. */
const OPTIONS = { confirm: 0x8, targetIsNodeId: 0x200, clearHistory: 0x80000 } as const;

/** The fencer ends each fencing, after the timeouts of all its devices. The tool must not give up before. */
const FENCING_WAIT_SECONDS = 86_400;

interface Call {
  readonly message: XmlElement;
  readonly data: XmlElement | undefined;
  readonly options: number;
  readonly context: Context;
}

export function translateFencerMessage(message: XmlElement, context: Context): Exchange {
  const options = readNumber(message, 'st_callopt') ?? 0;
  const data = unwrap(message, 'st_calldata');
  const call = { message, data, options, context };
  const operation = attribute(message, 'st_op');
  switch (operation) {
    case 'register':
      return finish({
        kind: 'response',
        body: element('reply', { st_op: operation, st_clientid: context.id }),
      });
    case 'st_notify':
      return subscribe(message);
    case 'st_fence':
      return withTarget(call, target => fence(call, target));
    case 'st_fence_history':
      return withTarget(call, target => queryHistory(call, target));
    case 'st_query':
      return withTarget(call, target => queryDevices(call, target));
    case 'st_execute':
      return runDevice(call);
    case 'st_device_register':
      return perform(call, { kind: 'fencer', operation: 'register-device', device: data });
    case 'st_device_remove':
      return perform(call, { kind: 'fencer', operation: 'remove-device', device: readText(data, 'id') });
    case 'st_level_add':
      return perform(call, { kind: 'fencer', operation: 'register-level', level: data });
    case 'st_level_remove':
      return perform(call, { kind: 'fencer', operation: 'remove-level', level: data });
    case undefined:
      return finish(acknowledgement('invalid'));
    default:
      return answer(call, refusal('unsupported', `the fencer has no operation ${operation}`));
  }
}

function subscribe(message: XmlElement): Exchange {
  const activated = attribute(message, 'st_notify_activate');
  const name = activated ?? attribute(message, 'st_notify_deactivate');
  if (name !== 'st_notify_fence' && name !== 'st_notify_history') return finish(acknowledgement('ok'));
  return request({ kind: 'subscribe', topics: ['fencing'] }, () =>
    finish({ kind: 'subscription', name, isActive: activated !== undefined }, acknowledgement('ok')),
  );
}

/** DLM has only the Corosync id of a node, which has usually left. An unknown id must not be taken for a name. */
function withTarget(call: Call, resume: (target: string | undefined) => Exchange): Exchange {
  const target = readText(call.data, 'st_target');
  if (target === undefined || !(call.options & OPTIONS.targetIsNodeId)) return resume(target);
  return request({ kind: 'controller', operation: 'members' }, reply => {
    const name = readText(
      listOutput(reply).find(node => idOf(node) === target),
      'name',
    );
    return name === undefined
      ? answer(call, refusal('no-device', `no node has the id ${target}`))
      : resume(name);
  });
}

function readSeconds(source: XmlElement | undefined, name: string): number | undefined {
  const count = readNumber(source, name);
  return count === undefined ? undefined : count * 1000;
}

function fence(call: Call, target: string | undefined): Exchange {
  const { message, data, options } = call;
  if (options & OPTIONS.confirm) return perform(call, { kind: 'fencer', operation: 'confirm', target });
  const fencing = perform(call, {
    kind: 'fencer',
    operation: 'fence',
    target,
    action: readText(data, 'st_device_action'),
    timeout: readSeconds(message, 'st_timeout'),
    delay: readSeconds(data, 'st_delay'),
    tolerance: readSeconds(data, 'st_tolerance'),
  });
  if (options & SYNCHRONOUS) return fencing;
  const header = { t: 'st-async-timeout-value', st_callid: attribute(message, 'st_callid') };
  const body = element('st-async-timeout-value', { ...header, st_timeout: FENCING_WAIT_SECONDS });
  return precede([{ kind: 'event', body }], fencing);
}

/** Values of `st_state`. */
export const FENCING_STATES = { pending: 1, success: 2, failed: 4 } as const;

function queryHistory(call: Call, target: string | undefined): Exchange {
  if (call.options & OPTIONS.clearHistory)
    return perform(call, { kind: 'fencer', operation: 'clear-history', target });
  return request({ kind: 'fencer', operation: 'history', target }, reply => {
    const events = listOutput(reply).filter(
      event => !(call.options & OPTIONS.targetIsNodeId) || canProveFencing(event, call.context),
    );
    return answer(call, reply, element('st_history', {}, events.map(formatHistoryEntry)));
  });
}

/** Less than a node needs to restart and join. */
const MAX_CLOCK_DIFFERENCE_MS = 5000;

/**
 * DLM releases the locks of a failed node after any success that is newer than the failure. So it must get neither an
 * unfencing, nor an earlier fencing that was recorded with a clock that is ahead.
 */
const canProveFencing = (event: XmlElement, { now }: Context): boolean =>
  attribute(event, 'action') !== 'on' &&
  (readSeconds(event, 'completed') ?? 0) <= now + MAX_CLOCK_DIFFERENCE_MS;

function formatHistoryEntry(event: XmlElement): XmlElement {
  const status = attribute(event, 'status');
  return element('st_execute', {
    ...describeFencing(event),
    st_date: attribute(event, 'completed') ?? 0,
    st_state: status === 'success' || status === 'failed' ? FENCING_STATES[status] : FENCING_STATES.pending,
    'exit-reason': attribute(event, 'exit-reason'),
  });
}

/** Pacemaker's names for the attributes of a `fence_event`. */
export const FENCING_FIELDS = {
  st_target: 'target',
  st_device_action: 'action',
  st_origin: 'origin',
  st_delegate: 'delegate',
  st_clientname: 'client',
} as const;

const describeFencing = (event: XmlElement): AttributeValues =>
  Object.fromEntries(
    Object.entries(FENCING_FIELDS).map(([theirs, ours]) => [theirs, attribute(event, ours)]),
  );

function queryDevices(call: Call, target: string | undefined): Exchange {
  const timeout = readSeconds(call.message, 'st_timeout');
  return request({ kind: 'fencer', operation: 'devices', target, timeout }, reply => {
    const devices = listOutput(reply).map(device =>
      element('st_device_id', { id: idOf(device), agent: attribute(device, 'agent') }),
    );
    return answer(call, reply, element('st_query', { 'st-available-devices': devices.length }, devices));
  });
}

function runDevice(call: Call): Exchange {
  const action = readText(call.data, 'st_device_action');
  if (action !== 'monitor' && action !== 'list')
    return answer(call, refusal('unsupported', `a device cannot be asked for the action ${action}`));
  return perform(call, {
    kind: 'fencer',
    operation: action === 'list' ? 'list-targets' : 'query-device',
    device: readText(call.data, 'st_device_id'),
    timeout: readSeconds(call.message, 'st_timeout'),
  });
}

const perform = (call: Call, body: Unchecked<FencerRequest>): Exchange =>
  request(body, reply => answer(call, reply));

function answer({ message, options }: Call, reply: ClientReply, data?: XmlElement): Exchange {
  const targets = listOutput(reply).filter(({ name }) => name === 'target');
  const header = {
    t: 'stonith-ng',
    st_op: attribute(message, 'st_op'),
    st_callid: attribute(message, 'st_callid'),
    st_callopt: options,
    st_output: targets.length === 0 ? undefined : targets.map(target => attribute(target, 'name')).join('\n'),
    ...formatResult(reply),
  };
  return finish(answerCall(options, element('st-reply', header, wrap('st_calldata', data))));
}

/** Exit status and execution status, from which Pacemaker's library derives its error number. */
const RESULTS: Readonly<Partial<Record<Refusal, readonly [number, number]>>> = {
  timeout: [1, 2],
  unsupported: [3, 3],
  'not-connected': [1, 8],
  invalid: [2, 9],
  denied: [4, 9],
  'no-device': [1, 10],
  'no-such-object': [1, 10],
};

function formatResult(reply: ClientReply) {
  const [exitStatus, status] = reply.ok ? [0, 0] : (RESULTS[reply.refusal] ?? [1, 4]);
  const reason = reply.ok ? undefined : reply.message;
  return { st_rc: resultCodeOf(reply), 'rc-code': exitStatus, 'op-status': status, 'exit-reason': reason };
}

/** The events for the end of a fencing. */
export function formatFencingEvents(event: XmlElement, subscriptions: readonly string[]): readonly Answer[] {
  const isFailure = attribute(event, 'status') !== 'success';
  const failure = refusal('failed', attribute(event, 'exit-reason') ?? 'the fencing has failed');
  return subscriptions.map(name => {
    const isFence = name === 'st_notify_fence';
    const result = formatResult(isFence && isFailure ? failure : { ok: true });
    const data = wrap('st_calldata', isFence ? element(name, describeFencing(event)) : undefined);
    return {
      kind: 'event',
      body: element('notify', { t: 'st_notify', subt: name, st_op: name, ...result }, data),
    };
  });
}
