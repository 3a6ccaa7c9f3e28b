import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type ConnectionBench,
  openConnection,
} from '../../../../../test/support/machines/connection-fixture.ts';
import { element } from '../../../xml/element.ts';

const body = element('ack');

function openChannel(bench: ConnectionBench, channel: string): void {
  bench.receive({ kind: 'channel', message: { kind: 'new', channel, service: 'attrd' } });
  bench.receive({ kind: 'channel', message: { kind: 'request', channel, id: 1, flags: 0x200, body } });
}

const listMessages = (messages: ConnectionBench['replies' | 'requests']) =>
  messages.flatMap(entry =>
    entry.kind === 'channel' ? `${entry.message.kind} ${entry.message.channel}` : [],
  );

test('messages pass in both directions until the channel ends, and destroy gets no answer', () => {
  const bench = openConnection();
  const response = {
    kind: 'channel',
    node: 'far',
    message: { kind: 'response', channel: 'a', id: 1, body },
  } as const;
  openChannel(bench, 'a');
  bench.request(response);
  for (const _ of [1, 2]) bench.receive({ kind: 'channel', message: { kind: 'destroy', channel: 'a' } });
  bench.request(response);
  assert.deepEqual(listMessages(bench.replies), ['new a', 'request a', 'destroy a']);
  assert.deepEqual(listMessages(bench.requests), ['response a']);
});

test('channels end with the connection, and an unreadable request ends only its channel', () => {
  const bench = openConnection();
  openChannel(bench, 'a');
  openChannel(bench, 'b');
  bench.receive({ kind: 'unreadable-request', channel: 'b' });
  assert.deepEqual(listMessages(bench.requests), ['destroy b']);
  bench.closeLink();
  assert.deepEqual(listMessages(bench.replies).slice(4), ['destroy b', 'destroy a']);
});

test('during a restart of pacemakerd old channels end, and new ones wait for a limited time', () => {
  const bench = openConnection();
  openChannel(bench, 'old');
  bench.feed({ kind: 'disconnected' });
  openChannel(bench, 'late');
  bench.advanceTo(10_000);
  openChannel(bench, 'new');
  bench.feed({ kind: 'connected' });
  bench.replies.length = 0;
  bench.list();
  assert.equal(bench.replies[0]?.kind, 'listed');
  assert.deepEqual(listMessages(bench.replies), ['new new', 'request new']);
  assert.deepEqual(listMessages(bench.requests), ['destroy old', 'destroy late']);
});

test('an answer is sent only on an open channel, and destroy closes it', () => {
  const bench = openConnection();
  openChannel(bench, 'a');
  for (const [kind, channel] of [
    ['event', 'a'],
    ['event', 'other'],
    ['destroy', 'a'],
    ['response', 'a'],
  ])
    bench.request({ kind: 'channel', node: 'far', message: { kind, channel, body } });
  assert.deepEqual(listMessages(bench.requests), ['event a', 'destroy a']);
});

test('a request on an unknown channel, or a channel that is opened twice, is ended', () => {
  const bench = openConnection();
  openChannel(bench, 'a');
  bench.receive({ kind: 'channel', message: { kind: 'request', channel: 'b', id: 1, flags: 0, body } });
  bench.receive({ kind: 'channel', message: { kind: 'new', channel: 'a', service: 'attrd' } });
  assert.deepEqual(listMessages(bench.requests), ['destroy b', 'destroy a']);
  assert.deepEqual(listMessages(bench.replies), ['new a', 'request a', 'destroy a']);
});

test('open channels end as soon as pacemakerd disconnects, but not at a further list', () => {
  const bench = openConnection();
  openChannel(bench, 'a');
  bench.list();
  assert.deepEqual(listMessages(bench.requests), []);
  bench.feed({ kind: 'disconnected' });
  assert.deepEqual(listMessages(bench.requests), ['destroy a']);
});

test('waiting messages are delivered once, are limited, and end with their link', () => {
  const deliver = (count: number, change = _ => {}) => {
    const bench = openConnection();
    bench.feed({ kind: 'connected' });
    for (let i = 0; i < count; i += 1) openChannel(bench, `c${i}`);
    change(bench);
    for (const _ of [1, 2]) bench.list();
    return listMessages(bench.replies).filter(line => line.endsWith(' c0')).length;
  };
  assert.equal(deliver(1), 2, 'one channel');
  assert.equal(deliver(129), 0, 'too many channels');
  assert.equal(
    deliver(1, bench => bench.closeLink()),
    0,
    'a closed link',
  );
});

test('the end of a channel is reported once, although the connection is closed after its loss', () => {
  const bench = openConnection();
  openChannel(bench, 'a');
  bench.closeLink();
  bench.orderConnection(3, 'stop');
  assert.deepEqual(listMessages(bench.replies), ['new a', 'request a', 'destroy a']);
});

test('a tool above the limit is refused at once, with a warning', () => {
  const bench = openConnection();
  for (let i = 0; i <= 1024; i += 1)
    bench.receive({ kind: 'channel', message: { kind: 'new', channel: `c${i}`, service: 'attrd' } });
  assert.deepEqual(listMessages(bench.requests), ['destroy c1024']);
  assert.match(bench.messages.at(-1), /^warning .* 1024 are connected/);
});
