/** The work of an administrator on real servers stops none of them. */
import assert from 'node:assert/strict';
import {
  appendFileSync,
  chmodSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { uptime } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { createHosts, createSite, PRODUCTS } from './site.ts';

async function failOver(site) {
  const [a, b] = site.hosts;
  await a.losePower();
  assert.equal(await site.elect(), b);
  await a.perform('start');
  await site.settle();
}

for (const { title, program, options } of PRODUCTS)
  describe(`daily work on ${title}`, options, () => {
    test('a new password and CONFIG REWRITE outlast a restart', async context => {
      const site = await createSite(context, { program, count: 2 });
      for (const host of site.hosts) {
        await host.send('CONFIG', 'SET', 'requirepass', 'two "words"', 'masterauth', 'two "words"');
        host.password = 'two "words"';
        await host.send('CONFIG', 'REWRITE');
        assert.equal((await host.runJob('inspect')).isEnrolled, true);
      }
      await site.settle();
      await failOver(site);

      await site.hosts[1].crash();
      await site.hosts[1].perform('start');
      await site.elect();
      await site.settle();
      assert.equal(await site.hosts[1].send('DBSIZE'), 100);
    });

    test('the user lies in the ACL file, and survives ACL LOAD', async context => {
      const site = await createHosts(context, { program, count: 1 });
      const [a] = site.hosts;
      const users = join(a.folder, 'users.acl');
      writeFileSync(users, 'user default on >secret ~* &* +@all');
      chmodSync(users, 0o666);
      writeFileSync(join(a.folder, 'part.conf'), `aclfile "${users}"\r\n`);
      writeFileSync(
        a.file,
        readFileSync(a.file, 'utf8').replace(/^user .*$/m, `include ${a.folder}/part*.conf`),
      );
      assert.equal((await a.runJob('inspect')).isEnrolled, false);

      await a.runJob('follow');
      await a.perform('start');
      await site.elect();
      await a.send('ACL', 'SAVE');
      await a.send('ACL', 'LOAD').catch(() => {});
      await site.settle();
      assert.equal((await a.runJob('inspect')).isEnrolled, true);
    });

    test('FLUSHALL keeps the mark, and FUNCTION FLUSH begins a generation', async context => {
      const site = await createSite(context, { program, count: 2 });
      const [a, b] = site.hosts;
      const { generation } = site.record;
      await a.send('FLUSHALL');
      await site.settle();
      assert.equal(site.record.generation, generation);

      await a.addKeys('new');
      await a.send('FUNCTION', 'FLUSH');
      await a.addKeys('newer');
      await b.monitor();
      assert.equal(b.state, 'replica');
      await site.settle();
      assert.equal(site.record.mark.generation, generation + 1);

      await failOver(site);
      assert.equal(await b.send('DBSIZE'), 200);
    });

    test('a full memory is a warning, and a switchover still works', async context => {
      const site = await createSite(context, { program, count: 2 });
      const [a, b] = site.hosts;
      for (const host of site.hosts) await host.send('CONFIG', 'SET', 'maxmemory', '1');
      assert.equal(await a.monitor(), 8);
      assert.match(a.state, /^primary: it has reached maxmemory/);

      await a.perform('demote');
      await site.notify();
      await b.perform('promote');
      await site.notify();
      assert.equal(await b.monitor(), 8);
      assert.deepEqual(site.record.replicas, [a.name]);
      assert.equal(await b.send('DBSIZE'), 100);
    });

    test('appendonly that returns to the file loads no outdated keys', async context => {
      const site = await createSite(context, { program, count: 1 });
      const [a] = site.hosts;
      await a.send('CONFIG', 'SET', 'appendonly', 'no');
      await a.addKeys('new');
      await site.monitorUntil(() => !existsSync(join(a.data, 'appendonlydir')));
      await a.addKeys('newer');

      for (const action of ['demote', 'stop', 'start']) await a.perform(action);
      assert.equal(await a.send('DBSIZE'), 300);
    });

    test('a power cut after an old template has overwritten redis.conf loses no key', async context => {
      const site = await createSite(context, { program, count: 1 });
      const [a] = site.hosts;
      writeFileSync(a.file, readFileSync(a.file, 'utf8').replace(/^(?:user|appendonly) .*\n/gm, ''));
      await a.losePower();

      await a.perform('start');
      assert.equal(await site.elect(), a);
      assert.equal(await a.send('DBSIZE'), 100);
    });

    test('the user may move to an included file', async context => {
      const [a] = (await createHosts(context, { program, count: 1 })).hosts;
      const [line] = /^user .*\n/m.exec(readFileSync(a.file, 'utf8'));
      writeFileSync(join(a.folder, 'users.conf'), line);
      writeFileSync(a.file, readFileSync(a.file, 'utf8').replace(line, `include ${a.folder}/users.conf\n`));

      await a.runJob('enrol');
      await a.perform('start');
      assert.equal(a.state, 'replica');
    });

    test('a primary that cannot save gives way to a replica that can', async context => {
      const site = await createSite(context, { program, count: 2 });
      const [a, b] = site.hosts;
      rmSync(join(a.data, 'dump.rdb'), { force: true });
      mkdirSync(join(a.data, 'dump.rdb'));
      await a.send('BGSAVE');
      await site.monitorUntil(() => a.state.includes('cannot save'));
      assert.ok(a.score > 0 && a.score < b.score);

      await a.perform('demote');
      assert.equal(await site.elect(), b);
      assert.equal(await b.send('DBSIZE'), 100);
    });

    test('a deleted user is no failure, unlists the replicas, and returns by the set-up', async context => {
      const site = await createSite(context, { program, count: 2 });
      const [a] = site.hosts;
      await a.send('ACL', 'DELUSER', 'pacemaker');
      assert.equal(await a.monitor(), 8);
      assert.match(a.state, /^hindered: the agent cannot log in/);
      assert.deepEqual(site.record.replicas, []);

      await a.runJob('enrol');
      await site.settle();
    });

    test('at maxclients, a monitor succeeds, and a demotion ends the writes by a signal', async context => {
      const site = await createSite(context, { program, count: 1 });
      const [a] = site.hosts;
      using client = await a.connect();
      await client.changeSettings({ maxclients: '1' });
      assert.equal(await a.monitor(), 8);
      assert.match(a.state, /^hindered: the agent cannot log in/);

      await a.perform('demote');
      assert.equal(await a.monitor(), 7);
      await a.perform('start');
      assert.equal(await site.elect(), a);
      assert.equal(await a.send('DBSIZE'), 100);
    });

    test('a looping script fails the server after a minute, and is killed', async context => {
      const site = await createSite(context, { program, count: 2, settings: 'busy-reply-threshold 10' });
      const [a, b] = site.hosts;
      const looping = a.send('EVAL', 'while true do end', '0').catch(() => {});
      await site.monitorUntil(() => a.state === 'hindered: a script keeps the server busy');
      assert.deepEqual(site.record.replicas, [b.name]);

      writeFileSync(
        join(a.folder, 'run/Redis-db/server.json'),
        JSON.stringify({ ...a.notes, silentSince: uptime() - 61 }),
      );
      assert.deepEqual(await a.monitor(), [9, 'a script keeps the server busy, for 60 s']);
      await a.perform('demote');
      await a.perform('stop');
      await looping;
      assert.equal(await site.elect(), b);
    });

    test('a mistake in redis.conf fails the start, and shows no password', async context => {
      const [a] = (await createHosts(context, { program, count: 1 })).hosts;
      appendFileSync(a.file, 'requirepass two words\n');
      await assert.rejects(
        a.run('start'),
        ({ message }) => /does not start with .*redis.conf/.test(message) && !message.includes('two words'),
      );
    });
  });
