import assert from 'node:assert/strict';
import { test } from 'node:test';
import { element } from '../core/xml/element.ts';
import { SocketConnection } from './socket-connection.ts';

function connect() {
  const sent: string[] = [];
  const stream = {
    isClosed: false,
    open: handlers => Object.assign(stream, handlers),
    send: (line: string) => sent.push(line),
    close: () => Object.assign(stream, { isClosed: true }).closed(),
  };
  const connection = new SocketConnection(
    stream,
    { name: 'test' },
    { notify: assert.fail, closed: () => undefined },
  );
  const write = (id: string) =>
    connection.request({ kind: 'cib', operation: 'create', input: element('primitive', { id }) }, 1000);
  return { stream, sent, write };
}

test('a write that no XML file can hold is not sent', async () => {
  const { sent, write } = connect();
  assert.partialDeepStrictEqual(await write('\u0001'), { ok: false, refusal: 'invalid' });
  assert.doesNotMatch(sent.join(), /primitive/);
});

test('after a damaged reply, a sent write may have arrived, and a later one has not', async () => {
  const { stream, write } = connect();
  const outcome = write('db');
  stream.line('{"request":1,');
  assert.equal(await outcome, 'unanswered');
  assert.equal(await write('web'), 'unread');
});
