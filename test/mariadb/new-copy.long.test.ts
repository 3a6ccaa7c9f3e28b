/** The faults of a new copy, with real servers. */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { listFolder } from '../../src/agents/files.ts';
import { giveUpData, NEW_FOLDER } from '../../src/databases/mariadb/data-folder.ts';
import { readSideFile, writeSideFile } from '../../src/databases/mariadb/side-files.ts';
import { createSite, needsMariaDb } from './site.ts';

describe('a new copy of MariaDB', { skip: needsMariaDb, concurrency: 2 }, () => {
  test('a node with another secret gets nothing, and keeps its data', async context => {
    const site = await createSite(context);
    const { primary, standby } = site;
    const secret = readSideFile(standby.instance, 'secret');
    await standby.perform('stop');
    writeSideFile(standby.instance, 'secret', 'another');
    giveUpData(standby.instance);
    await standby.perform('start');

    await site.monitorUntil(() => /the copy to \S+ has failed/.test(primary.log));
    assert.deepEqual(listFolder(join(standby.instance.data, NEW_FOLDER)), []);
    assert.ok(existsSync(join(standby.instance.data, 'shop/orders.ibd')));

    await standby.perform('stop');
    writeSideFile(standby.instance, 'secret', secret);
    await standby.perform('start');
    await site.assertWhole();
  });

  test('a replica gets a new copy if a person has deleted the present binary log of the primary', async context => {
    const site = await createSite(context);
    const { primary, standby } = site;
    await site.notify('pre-stop', { stop: standby }, [primary]);
    await standby.perform('stop');
    await site.notify('post-stop', { stop: standby }, [primary]);

    for (const name of listFolder(primary.instance.data).filter(name => /^pacemaker-bin\.0/.test(name)))
      rmSync(join(primary.instance.data, name));
    await primary.order(3);
    assert.equal(await primary.monitor(), 9);
    await primary.recover();
    await standby.perform('start');
    assert.equal(await site.elect(), primary);
    await site.assertWhole();
  });

  test('an exchange that a power cut has interrupted is continued', async context => {
    const site = await createSite(context);
    const { standby } = site;
    await standby.losePower();

    // Half of the new copy has moved up.
    const { data } = standby.instance;
    const names = listFolder(data).filter((_, i) => i % 2 === 0);
    mkdirSync(join(data, NEW_FOLDER));
    for (const name of names) renameSync(join(data, name), join(data, NEW_FOLDER, name));
    standby.giveFolder();
    writeSideFile(standby.instance, 'exchange', { phase: 'arriving', isOwn: true });

    await standby.perform('start');
    assert.equal(standby.report.state, 'empty');
    await site.assertWhole();
    assert.doesNotMatch(site.primary.log, /gets a new copy/);
  });

  test('a replica whose transactions the primary has deleted gets a new copy, which replaces the kept folder', async context => {
    const site = await createSite(context);
    const { primary, standby } = site;
    const earlier = `${standby.instance.data}.earlier`;
    mkdirSync(earlier);
    writeSideFile(standby.instance, 'kept', { folder: earlier, isOwn: true });
    await site.notify('pre-stop', { stop: standby }, [primary]);
    await standby.perform('stop');
    await site.notify('post-stop', { stop: standby }, [primary]);

    await primary.order(3);
    await primary.query('FLUSH NO_WRITE_TO_BINLOG BINARY LOGS');
    rmSync(join(primary.instance.data, 'pacemaker-bin.000001'));
    await standby.perform('start');
    await site.assertWhole();
    assert.equal(standby.copyCount, 1);
    assert.equal(existsSync(earlier), false);
  });
});
