import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { ClientListener, identifyClient } from './client-listener.ts';
import { parseCommand } from './command-listener.ts';

const ELEMENT = { name: 'a b', attributes: [], children: [] };

const MALFORMED: readonly (readonly [line: string, reason: RegExp])[] = [
  [
    '{"request":1,"body":{"kind":"fencer","operation":"register-device","device":"x"}}',
    /device is not an XML/,
  ],
  [`{"request":1,"body":{"kind":"cib","operation":"modify","input":${JSON.stringify(ELEMENT)}}}`, /XML text/],
  ['{"request":1,"body":{"kind":"cib","operation":"modify","input":{"<>":"<a"}}}', /line 1 of an element/],
  ['{"request":1,"body":', /JSON/],
  [`{"request":1,"body":"${'x'.repeat(20_000_000)}"}`, /20000023 characters; the limit is 8388608/],
];

test('a malformed request is answered with the reason, and no daemon gets it', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'listener-'));
  const events: object[] = [];
  const listener = new ClientListener(event => events.push(event));
  await listener.listen(join(folder, 'socket'));
  const socket = connect(join(folder, 'socket')).setEncoding('utf8');
  try {
    socket.write('{"hello":"\\u0001"}\n');
    for (const [line, reason] of MALFORMED) {
      socket.write(`${line}\n`);
      const [answer] = await once(socket, 'data');
      assert.match(answer as string, /^\{"request":1,"reply":\{"ok":false,"refusal":"invalid"/);
      assert.match(answer as string, reason);
    }
    assert.equal(events.length, 1);
    assert.match(JSON.stringify(events), /"client-connected".*"name":"unknown"/);
  } finally {
    socket.destroy();
    listener.close();
    rmSync(folder, { recursive: true });
  }
});

test('only root and hacluster can act for another user', () => {
  const greeting = JSON.stringify({ hello: 'web', for: { user: 'alice', groups: ['haclient'] } });
  const identify = (line: string, user: string) => identifyClient(line, { user, groups: [], pid: 1 });
  assert.deepEqual(identify(greeting, 'hacluster'), {
    user: 'alice',
    groups: ['haclient'],
    pid: 1,
    name: 'web',
  });
  assert.equal(identify(greeting, 'bob'), undefined);
  assert.equal(identifyClient(greeting, { user: 'bob', groups: [] }, 'bob')?.user, 'alice');
  assert.equal(identify('{"hello":"web","for":"alice"}', 'hacluster'), undefined);
  assert.equal(identify('{"hello":"web"}', 'bob')?.user, 'bob');
});

test('the requests of a client with a newer version are refused with the reason', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'listener-'));
  const events: string[] = [];
  const listener = new ClientListener(({ kind }) => events.push(kind));
  await listener.listen(join(folder, 'socket'));
  const socket = connect(join(folder, 'socket')).setEncoding('utf8');
  socket.write('{"hello":"tool","version":99}\n{"request":1,"body":{"kind":"subscribe","topics":[]}}\n');
  const [answer] = await once(socket, 'data');
  socket.destroy();
  listener.close();
  rmSync(folder, { recursive: true });
  assert.match(JSON.parse(answer).reply.message, /version 99 of the format "client socket" is from a newer/);
  assert.ok(!events.includes('client-request'));
});

test('a command of a client with a newer version is not run', () => {
  const parse = (variable: string) =>
    parseCommand(['crm_node', '0', variable].join('\0'), { user: 'root', groups: [] });
  assert.deepEqual(parse('version=1').environment, {});
  assert.throws(() => parse('version=99'), /newer release/);
});
