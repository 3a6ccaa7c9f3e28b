/** The faults of docs/internals/redis.md on real servers, with an append-only file and with dumps only. */
import assert from 'node:assert/strict';
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { findPath, updateElementAt } from '../../src/core/xml/edit.ts';
import { element } from '../../src/core/xml/element.ts';
import { createHosts, createSite, PRODUCTS } from './site.ts';

const DUMPS_ONLY = 'appendonly no\nsave 3600 1';

async function expectKeys(site, count) {
  await site.settle();
  for (const host of site.started) assert.equal(await host.send('DBSIZE'), count, host.name);
}

async function stopAll(site, primary) {
  await primary.perform('demote');
  for (const host of site.started) await host.perform('stop');
}

for (const { title, program, options } of PRODUCTS)
  for (const [files, settings] of [
    ['an append-only file', ''],
    ['dumps only', DUMPS_ONLY],
  ])
    describe(`${title} with ${files}`, options, () => {
      test('a switchover under load loses no confirmed write', async context => {
        const site = await createSite(context, { program, count: 3, settings });
        const [a, b] = site.hosts;
        using client = await a.connect();
        let confirmed = 0;
        const writing = (async () => {
          for (;;) confirmed = await client.send('INCR', 'orders');
        })().catch(() => {});

        await a.monitor();
        await a.perform('demote');
        await writing;
        await site.notify();
        await b.perform('promote');

        assert.ok(confirmed > 0);
        assert.equal(Number(await b.send('GET', 'orders')), confirmed);
        await expectKeys(site, 101);
      });

      test('a primary that returns empty wipes no replica', async context => {
        const site = await createSite(context, { program, count: 2, settings });
        const [a, b] = site.hosts;
        await a.crash();
        a.deleteFiles();
        await a.perform('start');

        await assert.rejects(a.send('SET', 'order', 'paid'), /READONLY/);
        assert.match(String(await a.run('promote')), /newer keys are on 127.0.0.12/);
        assert.equal(await site.elect(), b);
        await expectKeys(site, 100);
      });

      test('a crashed primary loses no replicated key', async context => {
        const site = await createSite(context, { program, count: 2, settings });
        const [a, b] = site.hosts;
        await a.addKeys('new');
        await site.settle();
        await a.crash();
        await a.perform('start');

        assert.equal(await site.elect(), settings === DUMPS_ONLY ? b : a);
        await expectKeys(site, 200);
      });

      test('a stale replica waits for the primary, also after a power cut of all', async context => {
        const site = await createSite(context, { program, count: 2, settings });
        const [a, b] = site.hosts;
        const heal = await site.cut(b);
        await a.addKeys('new');
        await a.monitor();
        assert.deepEqual(site.record.replicas, []);
        await a.send('SAVE');

        await a.losePower();
        heal();
        assert.equal(await site.elect(), undefined);
        assert.equal(b.state, 'waiting: the latest keys are on 127.0.0.11');
        assert.match(String(await b.run('promote')), /not promoted/);

        await b.losePower();
        await b.perform('start');
        assert.equal(await site.elect(), undefined);
        await a.perform('start');
        assert.equal(await site.elect(), a);
        await expectKeys(site, 200);
      });

      test('the listed replica replaces a lost primary, which then follows it', async context => {
        const site = await createSite(context, { program, count: 3, settings });
        const [a, b, c] = site.hosts;
        const heal = await site.cut(b);
        await a.addKeys('new');
        await a.monitor();
        await a.losePower();
        heal();

        assert.equal(await site.elect(), c);
        await a.perform('start');
        await expectKeys(site, 200);
        assert.ok(c.score > a.score);
      });

      test('after a restore on new hosts, the host with the dump wins', async context => {
        const site = await createSite(context, { program, count: 2, settings });
        const [a, b] = site.hosts;
        await stopAll(site, a);
        site.cib = updateElementAt(
          site.cib,
          findPath(site.cib, ({ name }) => name === 'crm_config'),
          () => element('crm_config'),
        );
        a.deleteFiles();
        rmSync(join(b.data, 'appendonlydir'), { recursive: true, force: true });

        await a.perform('start');
        assert.equal(await site.elect(), undefined);
        await b.perform('start');
        assert.equal(await site.elect(), b);
        await expectKeys(site, 100);
        assert.match(
          await b.send('INFO', 'persistence'),
          settings === DUMPS_ONLY ? /aof_enabled:0/ : /aof_enabled:1/,
        );
      });
    });

for (const { title, program, options } of PRODUCTS)
  describe(`${title} overwrites no other keys`, options, () => {
    test('those of a host that joins stay until they are moved aside', async context => {
      const site = await createSite(context, { program, count: 2 });
      const [a, b] = site.hosts;
      const other = await createSite(context, { program, count: 1 });
      await other.hosts[0].send('FUNCTION', 'FLUSH');
      await other.hosts[0].perform('stop');
      await b.perform('stop');
      b.deleteFiles();
      cpSync(join(other.hosts[0].data, 'dump.rdb'), join(b.data, 'dump.rdb'));
      await a.addKeys('new');

      await b.perform('start');
      await site.monitorUntil(() => site.record.replicas.length === 0);
      assert.match(b.state, /^conflict/);
      assert.equal(await b.send('DBSIZE'), 100);

      await b.perform('stop');
      await b.runJob('replace');
      await b.perform('start');
      await expectKeys(site, 200);
    });

    test('an old dump loses against a newer copy, unless a person chooses it', async context => {
      const site = await createSite(context, { program, count: 2 });
      const [a, b] = site.hosts;
      await a.send('SAVE');
      cpSync(join(a.data, 'dump.rdb'), join(a.folder, 'old.rdb'));
      await a.addKeys('new');
      const restore = async primary => {
        await stopAll(site, primary);
        a.deleteFiles();
        cpSync(join(a.folder, 'old.rdb'), join(a.data, 'dump.rdb'));
      };

      await restore(a);
      for (const host of site.hosts) await host.perform('start');
      assert.equal(await site.elect(), b);
      await expectKeys(site, 200);

      await restore(b);
      site.choose(a, 'second');
      for (const host of site.hosts) await host.perform('start');
      assert.equal(await site.elect(), a);
      assert.equal(await a.send('DBSIZE'), 100);
      assert.match(b.state, /^conflict/);
      assert.equal(await b.send('DBSIZE'), 200);
    });

    test('if the only listed copy has lost its files, a person must choose', async context => {
      const site = await createSite(context, { program, count: 2 });
      const [a, b] = site.hosts;
      await b.perform('stop');
      await a.monitor();
      await a.crash();
      a.deleteFiles();

      for (const host of site.hosts) await host.perform('start');
      assert.equal(await site.elect(), undefined);
      assert.equal(b.state, 'waiting: the files with the latest keys are missing on 127.0.0.11');
      assert.equal(await b.send('DBSIZE'), 100);
    });

    test('a cache without files starts again by itself', async context => {
      const site = await createSite(context, { program, count: 2, settings: 'appendonly no\nsave ""' });
      for (const host of site.hosts) await host.losePower();
      for (const host of site.hosts) host.deleteFiles();

      for (const host of site.hosts) await host.perform('start');
      assert.equal(await site.elect(), site.hosts[0]);
      await expectKeys(site, 0);
    });

    test('a server that a person has promoted gets no mark and no replica', async context => {
      const site = await createSite(context, { program, count: 2 });
      const [a, b] = site.hosts;
      await a.crash();
      a.deleteFiles();
      await a.perform('start');
      await site.notify();
      await a.send('REPLICAOF', 'NO', 'ONE');

      assert.equal(await a.monitor(), 8);
      assert.match(a.state, /has not promoted it/);
      await b.monitor();
      await a.perform('demote');
      assert.equal(await site.elect(), b);
      await expectKeys(site, 100);
    });

    test('no server is promoted without a confirmed record', async context => {
      const site = await createHosts(context, { program, count: 1 });
      const [a] = site.hosts;
      await a.perform('start');
      site.areWritesProvisional = true;

      await assert.rejects(a.run('promote'), /not confirmed/);
      await assert.rejects(a.send('SET', 'order', 'paid'), /READONLY/);
    });
  });
