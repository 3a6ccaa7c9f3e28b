import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../base/time.ts';
import type { ClientReply, ClientRequest } from '../messages/client.ts';
import { type AttributeValues, element, type XmlElement } from '../xml/element.ts';
import { formatXml } from '../xml/format.ts';
import * as channel from './channel.ts';

const NOW_SECONDS = 1_800_000_000;
const env = { remoteNode: undefined, id: 'id', now: instant(NOW_SECONDS * 1000) };
const MEMBERS = element('controller', {}, [element('node', { id: 2, name: 'b', state: 'lost' })]);
/** Synchronous, and the target is a node id. */
const OPTIONS_OF_DLM = 0x1200;

/** Sends one message, and answers its requests. */
function exchange(service: channel.Service, body: XmlElement, reply: ClientReply = { ok: true }) {
  const requests: ClientRequest[] = [];
  const answers: string[] = [];
  const events: channel.Event[] = [{ kind: 'message', message: { id: 1, wantsResponse: true, body } }];
  let state = channel.open(service);
  for (const event of events) {
    const [next, effects] = channel.step(state, event, env);
    state = next;
    for (const effect of effects) {
      if (effect.kind === 'response' || effect.kind === 'event')
        answers.push(`${effect.kind} ${formatXml(effect.body)}`);
      if (effect.kind !== 'request') continue;
      const isLookup = effect.body.kind === 'controller';
      if (!isLookup) requests.push(effect.body);
      events.push({
        kind: 'reply',
        request: effect.request,
        reply: isLookup ? { ok: true, output: MEMBERS } : reply,
      });
    }
  }
  return { requests, text: answers.join('\n'), state };
}

const fencerCall = (operation: string, data: AttributeValues, options = OPTIONS_OF_DLM) =>
  element('stonith_command', { st_op: operation, st_callid: 2, st_callopt: options, st_timeout: 300 }, [
    element('st_calldata', {}, [element('data', data)]),
  ]);

const fencing = (target: string, options?: number) =>
  fencerCall('st_fence', { st_target: target, st_device_action: 'reboot' }, options);

test('DLM fences a node by its id, and gets the result', () => {
  const { requests, text } = exchange('stonith-ng', fencing('2'));
  assert.deepEqual(requests, [
    { kind: 'fencer', operation: 'fence', target: 'b', action: 'reboot', timeout: 300_000 },
  ]);
  assert.match(text, /^response <st-reply .*st_callid="2".*st_rc="0" rc-code="0" op-status="0"\/>$/);
  const failure = exchange('stonith-ng', fencing('2'), {
    ok: false,
    refusal: 'timeout',
    message: 'too slow',
  });
  assert.match(failure.text, /st_rc="-62" rc-code="1" op-status="2" exit-reason="too slow"/);
});

test('an unknown node id, a missing target and an unknown action fence no node', () => {
  for (const message of [
    fencing('3'),
    fencing('b'),
    fencerCall('st_fence', { st_device_action: 'off' }),
    fencerCall('st_fence', { st_target: '2', st_device_action: 'explode' }),
  ]) {
    const { requests, text } = exchange('stonith-ng', message);
    assert.deepEqual(requests, []);
    assert.match(text, /st_rc="-(19|22)" rc-code="[12]"/);
  }
});

test('the history for DLM has no unfencing, and no fencing with a date in the future', () => {
  const entry = (action: string, status: string, age: number) =>
    element('fence_event', { target: 'b', action, status, completed: NOW_SECONDS - age });
  const entries = [
    entry('off', 'success', -600),
    entry('on', 'success', 1),
    entry('off', 'failed', 2),
    entry('reboot', 'success', 3),
  ];
  const listStates = (target: string, options: number) => {
    const message = fencerCall('st_fence_history', { st_target: target }, options);
    const { text } = exchange('stonith-ng', message, {
      ok: true,
      output: element('fence_history', {}, entries),
    });
    return [...text.matchAll(/st_date="(\d+)" st_state="(\d)"/g)].map(
      ([, date, state]) => `${NOW_SECONDS - Number(date)}:${state}`,
    );
  };
  assert.deepEqual(listStates('2', OPTIONS_OF_DLM), ['2:4', '3:2']);
  assert.deepEqual(listStates('b', 0x1000), ['-600:2', '1:2', '2:4', '3:2']);
});

test('the result of an asynchronous fencing is an event, after a longer timeout for the tool', () => {
  assert.match(
    exchange('stonith-ng', fencing('b', 0)).text,
    /^event <st-\w+-timeout-value .*\nevent <st-reply /,
  );
});

test('a subscriber gets a failed fencing as a failure', () => {
  const { state } = exchange(
    'stonith-ng',
    element('m', { st_op: 'st_notify', st_notify_activate: 'st_notify_fence' }),
  );
  const body = element('fence_event', { target: 'b', action: 'off', status: 'failed' });
  const [, [event]] = channel.step(
    state,
    { kind: 'notification', notification: { topic: 'fencing', body } },
    env,
  );
  assert.ok(event?.kind === 'event');
  assert.match(
    formatXml(event.body),
    /subt="st_notify_fence".*rc-code="1".*<st_notify_fence st_target="b" st_device_action="off"/,
  );
});

test('a dry run changes nothing', () => {
  const { requests, text } = exchange('cib_rw', element('m', { cib_op: 'cib_erase', cib_callopt: 0x1200 }));
  assert.deepEqual(requests, []);
  assert.match(text, /cib_rc="-95"/);
});

test('a program with too many open messages is disconnected', () => {
  const message = { id: 1, wantsResponse: false, body: element('m', { cib_op: 'cib_bump' }) };
  let state = channel.open('cib_rw');
  for (let i = 0; i < channel.MAX_OPEN_MESSAGES; i += 1)
    [state] = channel.step(state, { kind: 'message', message }, env);
  assert.deepEqual(
    channel.step(state, { kind: 'message', message }, env)[1].map(({ kind }) => kind),
    ['close'],
  );
});
