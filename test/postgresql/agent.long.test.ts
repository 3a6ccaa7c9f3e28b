import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { awaitAs } from '../../src/agents/account.ts';
import { OCF } from '../../src/core/model/operation-status.ts';
import { writeSideFile } from '../../src/postgresql/data-folder.ts';
import { ProgramTimeout, runProgram, spawnProgram } from '../../src/postgresql/programs.ts';
import { PSQL } from '../../src/postgresql/queries.ts';
import { performSetup } from '../../src/postgresql/setup.ts';
import { waitUntil } from '../../src/system/wait-until.ts';
import {
  awaitRows,
  createSite,
  type Host,
  type Hosts,
  insert,
  listKinds,
  REQUIRES_POSTGRESQL,
  readRows,
} from './site.ts';

const assertCommitWaits = (host: Host, id: number) =>
  assert.throws(() => host.sql(`INSERT INTO t VALUES (${id})`, 2000), ProgramTimeout);
const announce = (host: Host, event: string, lists: Record<string, string>) => {
  const [type = '', operation = ''] = event.split('-');
  return host.perform('notify', { notify_type: type, notify_operation: operation, ...lists });
};

test(
  'two copies keep each confirmed commit through failovers and repairs',
  REQUIRES_POSTGRESQL,
  async context => {
    const site = await createSite(context, ['a', 'b']);
    const [a, b] = site.hosts as Hosts;

    await context.test(
      'a crashed primary returns as a standby, is rewound, and keeps its WAL and its settings',
      async () => {
        insert(a, 1);
        a.sql("ALTER SYSTEM SET work_mem = '7MB'");
        await b.losePower();
        a.sql('SET synchronous_commit = local; INSERT INTO t VALUES (99)');
        await a.crash();
        assert.deepEqual([await a.monitor(), a.score], [OCF.notRunning, '-INFINITY']);
        await a.losePower();
        await b.perform('start');
        await site.promote(b);
        insert(b, 2);
        await a.perform('start');
        assert.throws(() => insert(a, 98), /read-only|starting up|not (?:yet )?accepting/);
        await assert.rejects(a.run('promote'), /only b is known/);
        await site.settle();
        assert.deepEqual(
          [site.recorded, readRows(a), a.sql('SHOW work_mem'), listKinds(a)],
          ['b a', '1 2', '7MB', ['wal']],
        );
        const kept = a.attributes.get('db-kept') ?? '';
        assert.match(execFileSync('ls', [kept], { encoding: 'utf8' }), /^00000002[\dA-F]{16}$/m);
      },
    );

    await context.test(
      'the primary continues alone only after a confirmed write, and never in the strict mode',
      async () => {
        await a.losePower();
        site.areWritesProvisional = true;
        await b.monitor();
        assert.equal(site.recorded, 'b');
        assert.equal(await b.monitor(), OCF.runningPromoted);
        assertCommitWaits(b, 3);
        site.areWritesProvisional = false;
        site.isStrict = true;
        await site.monitorUntil(() => b.state === 'primary: commits wait for a standby');
        assertCommitWaits(b, 4);
        site.isStrict = false;
        await site.monitorUntil(() => b.state === 'primary: no synchronous standby');
        insert(b, 5);
      },
    );

    await context.test('a standby whose WAL the primary has deleted gets a new copy', async () => {
      b.sql(`${'SELECT txid_current(), pg_switch_wal();'.repeat(14)} CHECKPOINT; CHECKPOINT;`);
      await a.perform('start');
      await site.settle();
      assert.deepEqual([readRows(a), listKinds(a)], [readRows(b), ['wal', 'data']]);
      assert.equal(b.sql('SELECT count(*) FROM pg_replication_slots'), '0');
    });

    await context.test(
      'an interrupted rewind is followed by a copy, and only one old folder stays',
      async () => {
        await a.losePower();
        await awaitAs(a.instance.account, () => writeSideFile(a.instance, 'unusable'));
        rmSync(join(a.instance.data, 'base'), { recursive: true });
        await a.perform('start');
        await assert.rejects(a.run('promote'), /no server/);
        await site.settle();
        assert.deepEqual(
          [readRows(a), listKinds(a), a.sql('SHOW work_mem')],
          [readRows(b), ['wal', 'data'], '7MB'],
        );
      },
    );

    await context.test('after an old record, the newer data wait for a person', async () => {
      const oldCib = site.cib;
      await a.perform('stop');
      await site.monitorUntil(() => site.recorded === 'b');
      insert(b, 6);
      await b.monitor();
      await b.perform('stop');
      site.cib = oldCib;
      await a.perform('start');
      await site.monitorUntil(() => a.state.includes('lacks commits'));
      await assert.rejects(a.run('promote'), /a lacks commits that were confirmed on b/);
      b.attributes.clear();
      await site.promote(a);
      await b.perform('start');
      await site.monitorUntil(() => b.state === 'conflict: it has confirmed commits that a lacks');
      assert.match(readRows(b), /6$/);
      await performSetup({ ...b.parameters, givesUp: 'data' });
      await site.settle();
      assert.deepEqual([readRows(b), listKinds(b)], [readRows(a), ['replaced']]);
    });

    await context.test('another database is neither started nor changed', async () => {
      await b.perform('stop');
      rmSync(b.instance.data, { recursive: true });
      await b.install({ hasData: true });
      const list = () => execFileSync('ls', ['-lR', '--full-time', b.instance.data], { encoding: 'utf8' });
      const before = list();
      await assert.rejects(b.run('start'), /has another database/);
      await b.perform('stop');
      assert.equal(list(), before);
    });
  },
);

test('three copies bear the daily work of an administrator', REQUIRES_POSTGRESQL, async context => {
  const site = await createSite(context, ['a', 'b', 'c']);
  const [a, b, c] = site.hosts as Hosts;

  await context.test('a switchover to the asynchronous standby needs no repair', async () => {
    assert.deepEqual([site.recorded, c.score], ['a b', '10']);
    await assert.rejects(c.run('promote'), /only a or b/);
    await announce(a, 'pre-demote', { notify_promote_uname: 'c' });
    assert.equal(site.recorded, 'a c');
    insert(a, 1);
    await a.perform('demote');
    await c.perform('promote');
    await site.settle();
    assert.deepEqual([site.hosts.map(readRows), site.hosts.flatMap(listKinds)], [['1', '1', '1'], []]);
  });

  await context.test('the synchronous standby hands over that role before its stop', async () => {
    const [leaving, other] = site.recorded === 'c a' ? 'ab' : 'ba';
    await announce(c, 'pre-stop', { notify_stop_uname: leaving ?? '' });
    assert.equal(c.sql('SHOW synchronous_standby_names'), `"${other}"`);
    await announce(c, 'post-stop', {});
    await site.monitorUntil(() => site.recorded === `c ${other}`);
  });

  await context.test('ALTER SYSTEM cannot end the synchronous replication', async () => {
    c.sql("ALTER SYSTEM SET synchronous_standby_names = ''; SELECT pg_reload_conf(), pg_sleep(0.5)");
    await site.settle();
    assert.equal(c.sql('SHOW synchronous_standby_names'), `"${site.recorded.slice(2)}"`);
  });

  await context.test('the standbys follow a primary with a higher max_connections', async () => {
    c.sql('ALTER SYSTEM SET max_connections = 110');
    await c.perform('demote');
    await site.promote(c);
    await site.monitorUntil(() =>
      [a, b].every(({ instance }) =>
        readFileSync(join(instance.data, 'postmaster.opts'), 'utf8').includes('=110'),
      ),
    );
    await site.settle();
  });

  await context.test(
    'a primary without a free connection is well, and still replaces its standby',
    async () => {
      const sleep = () =>
        spawnProgram(c.instance, [...PSQL, `host=${c.folder} port=${c.port} dbname=postgres`], {
          stdio: ['pipe', 'ignore', 'ignore'],
        });
      const clients = Array.from({ length: 110 }, sleep);
      try {
        await site.monitorUntil(
          () => clients.push(sleep()) > 0 && clients.some(({ exitCode }) => exitCode !== null),
        );
        await a.losePower();
        await site.monitorUntil(() => site.recorded === 'c b' && c.state === 'primary');
      } finally {
        for (const client of clients) client.kill();
      }
    },
  );

  await context.test('a standby that a person has promoted is a failure', async () => {
    runProgram(b.instance, ['pg_ctl', 'promote', '-D', b.instance.data], { timeoutMs: 0 });
    assert.deepEqual([await b.monitor(), b.score], [OCF.failedPromoted, '-INFINITY']);
  });
});

test(
  'two copies heal from interrupted steps, and from the loss of the record',
  REQUIRES_POSTGRESQL,
  async context => {
    const site = await createSite(context, ['a', 'b']);
    const [a, b] = site.hosts as Hosts;

    await context.test(
      'a promotion whose write is not confirmed changes no server, and can be repeated',
      async () => {
        insert(a, 1);
        await b.losePower();
        a.sql('SET synchronous_commit = local; INSERT INTO t VALUES (99)');
        await a.losePower();
        await b.perform('start');
        site.areWritesProvisional = true;
        await assert.rejects(site.promote(b), /not confirmed/);
        assert.ok(existsSync(join(b.instance.data, 'standby.signal')));
        site.areWritesProvisional = false;
        // The second round follows a crash before the first checkpoint of the new timeline.
        for (const id of [2, 3]) {
          await b.losePower();
          await b.perform('start');
          await site.promote(b);
          insert(b, id);
        }
      },
    );

    await context.test('a stop kills a rewind, and then the copy that follows it', async () => {
      for (const sign of ['unusable', 'new-data']) {
        await a.perform('start');
        await site.monitorUntil(() => a.state.includes(' from b'));
        // On a busy machine, the repair can end between two looks.
        const hasEnded = () =>
          !existsSync(join(a.instance.side, 'own-files')) &&
          existsSync(join(a.instance.data, 'backup_label'));
        assert.ok(await waitUntil(() => existsSync(join(a.instance.side, sign)) || hasEnded(), 180_000));
        await a.perform('stop');
        if (!existsSync(join(a.instance.side, 'unusable'))) break;
        context.diagnostic(`interrupted at ${sign}`);
      }
      await a.perform('start');
      await site.settle();
      await awaitRows(a, '1 2 3');
    });

    await context.test(
      'without a record, the copy with the newest data is promoted when both are present',
      async () => {
        await a.losePower();
        await site.monitorUntil(() => site.recorded === 'b');
        insert(b, 4);
        await b.losePower();
        site.answer(a, { kind: 'cib', operation: 'delete', xpath: '//cluster_property_set' });
        await a.perform('start');
        await site.monitorUntil(() => /unknown|lacks/.test(a.state));
        await assert.rejects(a.run('promote'), /unknown|lacks/);
        await b.perform('start');
        await site.monitorUntil(() => Number(b.score) > 0);
        await assert.rejects(a.run('promote'), /unknown|lacks/);
        await b.perform('promote');
        await site.settle();
        await awaitRows(a, '1 2 3 4');
      },
    );
  },
);

test('the agent passes `crm ra test`', REQUIRES_POSTGRESQL, async context => {
  const [a] = (await createSite(context, ['a'])).hosts as Hosts;
  await a.perform('stop');
  // The data of a cluster are not promoted by a test.
  rmSync(a.instance.side, { recursive: true });
  const parameters = Object.entries(a.parameters).map(pair => pair.join('='));
  const { status, stdout, stderr } = spawnSync(
    join(import.meta.dirname, '../../bin/crm'),
    ['ra', 'test', 'ocf:pacemaker:PostgreSQL', ...parameters],
    {
      env: { ...process.env, HA_RSCTMP: join(a.folder, 'run'), PCMK_node_folder: a.folder },
      encoding: 'utf8',
    },
  );
  assert.equal(status, 0, stdout + stderr);
  assert.match(stdout, /probe while promoted/);
});
