/** The steps of the set-up on real files of Redis. */
import assert from 'node:assert/strict';
import {
  appendFileSync,
  chmodSync,
  existsSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createSite, PRODUCTS } from '../../../test/redis/site.ts';

const [{ program, options }] = PRODUCTS;

/** A stopped server with keys in its dump and its append-only file. */
async function createStoppedHost(context, settings = '') {
  const [host] = (await createSite(context, { program, count: 1, settings })).hosts;
  await host.perform('stop');
  return host;
}

const deleteLog = host => rmSync(join(host.data, 'appendonlydir'), { recursive: true });

test('keys count in either file, and replace moves both aside', options, async context => {
  const host = await createStoppedHost(context);
  const dump = readFileSync(join(host.data, 'dump.rdb'));
  rmSync(join(host.data, 'dump.rdb'));
  assert.equal((await host.runJob('inspect')).hasData, true);
  writeFileSync(join(host.data, 'dump.rdb'), dump);

  await host.runJob('replace');
  assert.equal((await host.runJob('inspect')).hasData, false);
  assert.deepEqual(readFileSync(`${host.data}.replaced-1/dump.rdb`), dump);
  assert.ok(existsSync(`${host.data}.replaced-1/appendonlydir`));
});

test(
  'in a first run, a dump gets the setting appendonly only from a running server',
  options,
  async context => {
    const host = await createStoppedHost(context, 'appendonly no');
    await host.runJob('follow');
    const stopped = await host.runJob('inspect');
    assert.deepEqual(
      [stopped.hasData, stopped.isAppendOnly, stopped.ignoredDump],
      [true, false, join(host.data, 'dump.rdb')],
    );

    await host.perform('start');
    await assert.rejects(host.runJob('replace'), /something has started Redis again/);
    await host.runJob('persist');
    await host.crash();
    rmSync(join(host.data, 'dump.rdb'));
    await host.perform('start');
    assert.equal(await host.send('DBSIZE'), 100);
  },
);

test(
  'a stop saves the keys of a server without files, and spares the dump beside an empty one',
  options,
  async context => {
    const [host] = (await createSite(context, { program, count: 1, settings: 'save ""' })).hosts;
    await host.runJob('stop');
    const dump = readFileSync(join(host.data, 'dump.rdb'));
    assert.ok(dump.includes('old99'));

    deleteLog(host);
    rmSync(join(host.data, 'dump.rdb'));
    await host.perform('start');
    writeFileSync(join(host.data, 'dump.rdb'), dump);
    await host.runJob('stop');
    assert.deepEqual(readFileSync(join(host.data, 'dump.rdb')), dump);
  },
);

test(
  'a new secret replaces the line of the user, and all other bytes of the file stay',
  options,
  async context => {
    const host = await createStoppedHost(context);
    appendFileSync(host.file, Buffer.from('# f\xfcr den Laden\r\nmaxmemory 1gb', 'latin1'));
    chmodSync(host.file, 0o640);
    const before = { text: readFileSync(host.file, 'latin1'), ...statSync(host.file) };

    await host.runJob('enrol', { secret: 'cd'.repeat(32) });
    const text = readFileSync(host.file, 'latin1');
    const withoutUser = lines => lines.replace(/^user .*\n/m, '').trimEnd();
    assert.equal(withoutUser(text), withoutUser(before.text));
    assert.doesNotMatch(text, /cdcd/);
    assert.deepEqual([statSync(host.file).mode, statSync(host.file).uid], [before.mode, before.uid]);
    assert.equal((await host.runJob('inspect')).isEnrolled, true);
  },
);

test(
  'under the agent, a stopped server with a dump gets appendonly, and loses an outdated append-only file',
  options,
  async context => {
    const host = await createStoppedHost(context);
    appendFileSync(host.file, 'appendonly no\n');
    await host.runJob('enrol', { hasAgent: 'true' });
    assert.ok(existsSync(`${host.data}.replaced-1/appendonlydir`));

    await host.perform('start');
    assert.equal(await host.send('DBSIZE'), 100);
    assert.match(await host.send('INFO', 'persistence'), /aof_enabled:1/);
  },
);
