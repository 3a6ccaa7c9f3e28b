import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { withTemporaryFolder } from '../../system/temporary-folder.ts';
import { ClientGate, MAX_HOLD_MS } from './client-gate.ts';
import { ClientListener } from './client-listener.ts';
import { CommandListener } from './command-listener.ts';

test('held requests run in their order when the time is over, except those of a closed connection', context => {
  let now = 0;
  context.mock.timers.enable({ apis: ['setInterval'] });
  context.mock.method(performance, 'now', () => now);
  const gate = new ClientGate();
  const runs: number[] = [];
  const [kept, closed] = [{}, {}];
  gate.holdUntil(() => false);
  for (const [i, owner] of [kept, closed, kept].entries())
    gate.enter({ owner, run: () => runs.push(i), giveBack: assert.fail });
  gate.drop(closed);
  context.mock.timers.tick(100);
  assert.deepEqual(runs, []);
  now = MAX_HOLD_MS;
  context.mock.timers.tick(100);
  assert.deepEqual(runs, [0, 2]);
  gate.leave(kept);
  assert.equal(gate.isIdle, false);
  gate.leave(kept);
  assert.equal(gate.isIdle, true);
});

test('a hand-over answers the running request, and gives the next one back', () =>
  withTemporaryFolder(async folder => {
    const listener = new ClientListener(({ kind, client, request }) => {
      if (kind !== 'client-request') return;
      assert.equal(request, 1);
      listener.gate.holdUntil(
        () => listener.gate.isIdle,
        () => listener.closeForRestart(),
      );
      setTimeout(() => listener.reply(client, request, { ok: true }), 30);
    });
    await listener.listen(join(folder, 'socket'));
    const socket = connect(join(folder, 'socket'));
    const body = { kind: 'cib', operation: 'bump' };
    for (const message of [{ hello: 'test' }, { request: 1, body }, { request: 2, body }])
      socket.write(`${JSON.stringify(message)}\n`);
    const replies: unknown[] = [];
    createInterface(socket).on('line', line => replies.push(JSON.parse(line)) === 2 && socket.destroy());
    await once(socket, 'close');
    assert.partialDeepStrictEqual(replies, [
      { request: 1, reply: { ok: true } },
      { request: 2, reply: { ok: false }, isUnread: true },
    ]);
  }));

test('a command is marked as repeatable unless it has begun such a write; a closed gate runs none', () =>
  withTemporaryFolder(async folder => {
    const gate = new ClientGate();
    const listener = new CommandListener(async ({ args }, announce) => {
      announce(args[0] === '--bump' ? 'once' : 'query');
      return { output: [], exitStatus: 0 };
    }, gate);
    await listener.listen(join(folder, 'socket'));
    const run = (word: string) => text(connect(join(folder, 'socket')).end(['cibadmin', 1, word].join('\0')));
    try {
      assert.equal(await run('--query'), 'started\nrepeat 0\nexit 0\n');
      assert.equal(await run('--bump'), 'started\nonce 0\nexit 0\n');
      gate.close();
      assert.equal(await run('--bump'), '');
    } finally {
      listener.close();
    }
  }));
