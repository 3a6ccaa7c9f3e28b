/** A client of a real `pacemakerd` that restarts. `test/lab/restarts.test.ts` does the same with the commands and systemd. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { connectToCluster } from '../../src/client/open.ts';
import { pathsOf } from '../../src/core/model/node-paths.ts';
import { attribute } from '../../src/core/xml/element.ts';
import { RunningDemo } from './running-demo.ts';

test('a restart of pacemakerd', { timeout: 300_000 }, async context => {
  const demo = await RunningDemo.start({ nodes: 1 });
  context.after(() => demo.stop().then(() => demo.remove()));
  const [node] = demo.nodes;
  const paths = pathsOf(demo.nodeFolder(node));
  const findDaemon = () => demo.findDaemon(node, 'pacemakerd');
  const { connection } = await connectToCluster({
    environment: { PCMK_node_folder: demo.folder },
    name: 'test',
  });
  const readEpoch = async () =>
    Number(attribute((await connection.request({ kind: 'cib', operation: 'query' })).output, 'epoch'));

  await context.test('in a hand-over, each write succeeds and is applied once', async () => {
    const [old, epoch] = [findDaemon(), await readEpoch()];
    let writes = 0;
    for (; writes < 3 || existsSync(`/proc/${old}`); writes += 1) {
      const reply = connection.request({ kind: 'cib', operation: 'bump' });
      if (writes === 1) process.kill(old, 'SIGHUP');
      assert.deepEqual(await reply, { ok: true });
    }
    assert.equal(await readEpoch(), epoch + writes);
  });

  await context.test('after a crash, the first reply is from a node that has joined', async () => {
    process.kill(findDaemon(), 'SIGKILL');
    const { output } = await connection.request({ kind: 'cib', operation: 'query', xpath: '//node_state' });
    assert.equal(attribute(output, 'join'), 'member');
  });

  await context.test('a command inside pacemakerd is repeatable only without such a write', async () => {
    const run = (name: string, ...args: string[]) =>
      text(connect(paths.commandSocket).end([name, args.length, ...args].join('\0')));
    assert.match(await run('cibadmin', '--query'), /^started\nrepeat 0\n/);
    assert.equal(await run('crm_attribute', '-n', 'batch-limit', '-v', '9'), 'started\nwritten 0\nexit 0\n');
    assert.equal(await run('cibadmin', '--bump'), 'started\nonce 0\nexit 0\n');
  });

  await context.test('a node that has left is not awaited', async () => {
    assert.ok(existsSync(paths.restartMark));
    process.kill(findDaemon(), 'SIGTERM');
    await demo.waitUntil('the mark is deleted', () => !existsSync(paths.restartMark));
  });
});
