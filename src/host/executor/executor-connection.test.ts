import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { needsLinux } from '../../../test/support/hosts/needs-linux.ts';
import { createAction } from '../../../test/support/machines/executor-fixture.ts';
import { withTemporaryFolder } from '../../system/temporary-folder.ts';
import { ExecutorConnection } from './executor-connection.ts';
import { ExecutorListener } from './executor-listener.ts';

const NO_ACTIONS = { running: [], recurring: [], unacknowledged: [], known: [], begun: [], stopped: [] };
const LISTED = { kind: 'listed', ...NO_ACTIONS, connections: [] } as const;

/** Connects to an executor that answers `list` with this line. Returns the first log message and the replies. */
const connectTo = (answer: string) =>
  withTemporaryFolder(async folder => {
    const path = join(folder, 'socket');
    const server = createServer(socket => socket.once('data', () => socket.write(`${answer}\n`))).listen(
      path,
    );
    await once(server, 'listening');
    const replies: string[] = [];
    const { promise, resolve } = Promise.withResolvers<string>();
    const connection: ExecutorConnection = new ExecutorConnection(path, {
      connected: () => connection.send({ kind: 'list' }),
      disconnected: () => undefined,
      reply: ({ kind }) => replies.push(kind),
      log: (_, text) => resolve(text),
    });
    const message = await promise;
    connection.close();
    server.close();
    return { message, replies };
  });

test('an executor with a newer version of the protocol is refused', async () => {
  const { message, replies } = await connectTo('{"version":99,"kind":"listed"}');
  assert.match(
    message,
    /^cannot use pacemaker-execd: version 99 of the format "executor socket" is from a newer/,
  );
  assert.deepEqual(replies, []);
});

test('the refusal of an executor is logged', async () => {
  const { message } = await connectTo('{"kind":"refused","problem":"too new"}');
  assert.match(message, /^cannot use pacemaker-execd: too new/);
});

test('an executor of another installation is used, and not replaced', { skip: needsLinux }, async () => {
  const { message, replies } = await connectTo(JSON.stringify(LISTED));
  assert.match(message, /it is not replaced/);
  assert.deepEqual(replies, ['listed']);
});

test('a reply of an unknown kind is logged and dropped', async () => {
  const { message, replies } = await connectTo('{"kind":"teleported"}');
  assert.equal(message, 'dropped a reply of pacemaker-execd: kind is unknown: teleported');
  assert.deepEqual(replies, []);
});

test('a result arrives with unknown fields, and with any byte in its texts', async () => {
  const text = `\u0000\u001b\ud800${'x'.repeat(2_000_000)}`;
  const action = { ...createAction(1, 'stop'), later: true };
  const times = { queuedAt: 0, startedAt: 0, endedAt: 0 };
  const result = { result: 1, action, status: 0, exitStatus: 0, ...times, unitTrait: 'later' };
  const reply = { kind: 'result', later: true, result: { ...result, exitReason: '\u0007', output: text } };

  const { replies } = await connectTo(`${JSON.stringify(reply)}\n{"kind":"last"}`);

  assert.deepEqual(replies, ['result']);
});

/** Sends one line to an executor that answers each request with `LISTED`. Returns its answer. */
const sendToExecutor = (line: string): Promise<string> =>
  withTemporaryFolder(async folder => {
    const listener = new ExecutorListener(({ kind }) => {
      if (kind === 'request') listener.reply(LISTED);
    });
    await listener.listen(join(folder, 'socket'));
    const socket = connect(join(folder, 'socket')).setEncoding('utf8');
    socket.write(`${line}\n`);
    const [answer] = await once(socket, 'data');
    socket.destroy();
    listener.close();
    return answer;
  });

for (const [title, request, problem] of [
  ['a newer version', { version: 99, kind: 'list' }, /version 99/],
  ['an unknown kind', { kind: 'teleport' }, /kind is unknown: teleport/],
  [
    'an unknown field',
    { kind: 'execute', action: { ...createAction(1, 'stop'), later: true } },
    /action.later is not a known field/,
  ],
] as const)
  test(`the executor refuses a request with ${title}`, async () => {
    const answer = JSON.parse(await sendToExecutor(JSON.stringify(request)));
    assert.equal(answer.kind, 'refused');
    assert.match(answer.problem, problem);
  });
