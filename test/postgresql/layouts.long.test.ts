import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { chownSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { isRoot } from '../../src/agents/account.ts';
import { giveUpData } from '../../src/postgresql/manual-work.ts';
import { addArchive, awaitArchived, fillSegment, setArchive } from './archive.ts';
import {
  awaitRows,
  createSite,
  type Host,
  type Hosts,
  insert,
  listKinds,
  REQUIRES_POSTGRESQL,
} from './site.ts';

async function replace(host: Host, keepsOld: boolean): Promise<void> {
  await host.decide(instance => giveUpData(instance, { keepsOld }));
  await host.site.settle();
}

test('a copy with a tablespace and a linked pg_wal', REQUIRES_POSTGRESQL, async context => {
  const site = await createSite(context, ['a', 'b']);
  const [a, b] = site.hosts as Hosts;
  await b.perform('stop');
  await site.monitorUntil(() => site.recorded === 'a');
  a.shell('mkdir fast');
  a.sql(`CREATE TABLESPACE fast LOCATION '${a.folder}/fast'; ALTER TABLE t SET TABLESPACE fast`);
  insert(a, 1);
  const readLinks = (folder: string) =>
    b.shell(`realpath --relative-to=. ${folder}/pg_wal ${folder}/pg_tblspc/*`);

  await context.test('is accepted if a person makes it in the place of data that were given up', async () => {
    await b.decide(instance => giveUpData(instance, { keepsOld: true }));
    b.shell(
      `rm -r data; pg_basebackup ${a.address} -N -c fast -D data --waldir $PWD/wal -T ${a.folder}/fast=$PWD/fast`,
    );
    await b.perform('start');
    await site.settle();
    assert.deepEqual(listKinds(b), []);
  });

  await context.test('is made by the agent, and the kept data have their own parts', async () => {
    b.shell('mkdir fast/PG_9.6_1');
    await replace(b, true);
    insert(a, 2);
    await awaitRows(b, '1 2');
    assert.equal(readLinks('data'), 'wal\nfast');
    assert.match(readLinks('data.cluster/kept-*'), /replaced\/outside-pg_wal\n.*replaced\/outside-\d+$/);
    assert.match(b.shell('ls fast'), /^PG_\d+_\d+\nPG_9.6_1$/);
  });

  await context.test('keeps nothing with keep=false', async () => {
    await replace(b, false);
    await awaitRows(b, '1 2');
    assert.equal(readLinks('data'), 'wal\nfast');
    assert.deepEqual(listKinds(b), ['replaced']);
  });

  await context.test('fails without the disk of that tablespace, and starts when it is back', async () => {
    for (const host of [a, b]) host.sql('CHECKPOINT');
    b.shell('mv fast unmounted; mkdir fast');
    assert.equal(await b.monitor(), 1);
    await b.perform('stop');
    await assert.rejects(b.perform('start'), /the files of the tablespace \S+ are missing/);
    b.shell('rmdir fast; mv unmounted fast');
    await b.perform('start');
    await site.settle();
    await awaitRows(b, '1 2');
  });

  await context.test('is not rewound from a primary that has lost the disk of that tablespace', async () => {
    for (const host of [a, b]) host.sql('CHECKPOINT');
    await b.perform('stop');
    a.sql('SET synchronous_commit = local; CREATE TABLE unconfirmed (); CHECKPOINT');
    await a.losePower();
    await b.perform('start');
    await site.promote(b);
    b.sql('CHECKPOINT');
    b.shell('mv fast unmounted; mkdir fast');
    await a.perform('start');
    await site.monitorUntil(() => /b lacks the files of the tablespace/.test(a.state));
    await awaitRows(a, '1 2');
    b.shell('rmdir fast; mv unmounted fast');
    await site.settle();
    await awaitRows(a, '1 2');
    assert.deepEqual(listKinds(a), ['wal']);
  });
});

const canMount = isRoot() && spawnSync('unshare', ['-m', 'true']).status === 0;

test('data and WAL that are mount points', {
  skip: REQUIRES_POSTGRESQL.skip || (!canMount && 'mounting needs root'),
}, async context => {
  const site = await createSite(context, ['a', 'b'], addArchive);
  const [a, b] = site.hosts as Hosts;
  const { data, account } = b.instance;
  await b.perform('stop');
  b.shell('rm -r data');
  try {
    for (const folder of [data, join(data, 'pg_wal')]) {
      execFileSync('mount', [
        '--mkdir',
        '-t',
        'tmpfs',
        '-o',
        `size=300m,mode=755,uid=${account.uid}`,
        'none',
        folder,
      ]);
      b.shell(`mkdir ${folder}/lost+found`);
    }
    await b.perform('start');
    await site.settle();
    a.shell('echo of a >data/server.key');
    writeFileSync(join(data, 'server.key'), 'of b', { mode: 0o640 });
    chownSync(join(data, 'server.key'), 0, account.gid);
    const assertKey = () =>
      assert.equal(b.shell('stat -c "%u %a" data/server.key; cat data/server.key'), '0 640\nof b');

    await context.test('a copy keeps the old data on the other disk, and the key of root', async () => {
      await replace(b, true);
      assert.match(
        b.shell('ls data.cluster/kept-*/pg_wal/ data.cluster/kept-*/global'),
        /pg_control.*archive_status/s,
      );
      assertKey();
    });

    await context.test('a rewind keeps that key, and the WAL for the archive', async () => {
      await a.perform('demote');
      await site.promote(b);
      await site.settle();
      setArchive(site, 'fails');
      const segment = fillSegment(b, 1);
      insert(b, 2);
      await a.losePower();
      b.sql('SET synchronous_commit = local; INSERT INTO t VALUES (99); CHECKPOINT');
      await b.losePower();
      await a.perform('start');
      await site.promote(a);
      await b.perform('start');
      await site.settle();
      assert.deepEqual(listKinds(b), ['replaced', 'wal']);
      assertKey();
      setArchive(site, 'works');
      await awaitArchived(site, segment);
    });

    await context.test(
      'where two copies do not fit, the state names the command that replaces the old one',
      async () => {
        b.shell('fallocate -l 230M data/large');
        await b.decide(instance => giveUpData(instance, { keepsOld: true }));
        await site.monitorUntil(() => /no room .* replace=b keep=false/.test(b.state));
        await replace(b, false);
        await awaitRows(b, '1 2');
      },
    );
  } finally {
    await b.run('stop', { timeout: '1' });
    spawnSync('umount', ['--recursive', data]);
  }
});
