/** Daily work and faults with real servers, beside those of `rules.long.test.ts`. */
import assert from 'node:assert/strict';
import { appendFileSync } from 'node:fs';
import { describe, test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { FIXED_OPTIONS } from '../../src/core/mariadb/server-options.ts';
import { createSite, isPending, needsMariaDb } from './site.ts';

describe('a replicated MariaDB', { skip: needsMariaDb, concurrency: 2 }, () => {
  test('three copies follow two switchovers and a crash without a new copy', async context => {
    const site = await createSite(context, { count: 3 });
    for (const choose of [() => site.standby, () => site.third]) {
      const successor = choose();
      await site.switchTo(successor);
      assert.equal(site.primary, successor);
      await successor.order(5);
      await site.assertWhole();
    }

    const { primary, standby } = site;
    await primary.order(5);
    await primary.crash();
    await primary.perform('start');
    assert.equal(await site.elect(), standby);
    await standby.order(5);
    await site.assertWhole();
    assert.deepEqual(
      site.hosts.map(({ copyCount }) => copyCount),
      [0, 0, 0],
    );
  });

  test('a switchover waits for no long statement, and for no backup', async context => {
    const site = await createSite(context);
    for (const work of ['UPDATE shop.orders SET id = id + SLEEP(100)', 'BACKUP STAGE START; DO SLEEP(100)']) {
      const { primary, standby } = site;
      const ended = primary.query(work).catch(() => {});
      await wait(300);

      await site.switchTo(standby);
      await ended;
      await site.assertWhole();
      assert.doesNotMatch(primary.log, /the server is killed/);
    }
  });

  test('a promotion that has failed after its write of the record is taken back, and repeated', async context => {
    const site = await createSite(context);
    const { primary, standby } = site;
    await primary.losePower();

    // The commit of the promotion waits for this lock.
    const lock = await standby.connect('root');
    await lock.query('FLUSH TABLES WITH READ LOCK');
    await standby.query('STOP SLAVE; RESET SLAVE ALL');
    assert.equal(await standby.run('promote'), 1);
    assert.equal(site.primary, standby);
    assert.equal(await standby.monitor(), 9);

    await standby.perform('demote');
    assert.equal(await site.elect(), standby);
    await primary.perform('start');
    await site.assertWhole();
  });

  test('data that have run as a plain server are no copy any more, unless the file of the set-up kept them read-only', async context => {
    const site = await createSite(context);
    const { primary, standby } = site;
    for (const host of [standby, primary]) await host.perform('stop');

    // A drill stops the primary outside of the cluster, which then demotes it.
    await primary.run('demote');
    assert.deepEqual([await primary.monitor(), await primary.monitor()], [7, 7]);

    appendFileSync(
      standby.parameters.config,
      Object.entries(FIXED_OPTIONS)
        .map(([name, value]) => `${name}=${value}\n`)
        .join(''),
    );
    await standby.runByHand(() => assert.rejects(standby.query('DELETE FROM shop.orders'), /READ ONLY/));
    await primary.runByHand(() => primary.order(3));

    for (const host of [primary, standby]) await host.perform('start');
    assert.equal(await site.elect(), undefined);
    assert.equal(primary.state, 'conflict: it has tables that were restored or created by hand');
    assert.equal(standby.state, `waiting: ${primary.name} was restored or promoted by hand`);
  });

  test('a primary whose binary log is reset keeps its commits, and the replica gets a new copy', async context => {
    const site = await createSite(context);
    const { primary, standby } = site;
    await site.notify('pre-stop', { stop: standby }, [primary]);
    await standby.perform('stop');
    await primary.query('RESET MASTER');
    await primary.order(30);

    assert.equal(await primary.monitor(), 9);
    await primary.recover();
    await standby.perform('start');
    assert.equal(await site.elect(), primary);
    await site.assertWhole();
    assert.equal(standby.copyCount, 1);
  });

  test('with strict, waiting commits fail if the only replica needs a new copy', async context => {
    const site = await createSite(context, { parameters: { strict: 'true' } });
    const { primary, standby } = site;
    await standby.crash();
    standby.reinstall();
    await site.monitorUntil(() => site.standby === undefined);
    const { outcome } = await primary.beginOrder();

    await standby.perform('start');
    await site.monitorUntil(() => standby.report.copyRequest !== undefined, [standby]);
    assert.equal(await primary.monitor(), 9);
    await primary.recover();
    assert.equal(await outcome, 'failed');

    assert.equal(await site.elect(), primary);
    assert.equal(primary.state, 'primary: commits wait for a standby');
    await assert.rejects(primary.order(), /read.only/i);
    await site.settle();
    await primary.order(3);
    await site.assertWhole();
  });

  test('the agent gets its account back after a dump of another server has deleted it', async context => {
    const site = await createSite(context);
    const { primary, standby } = site;
    const deleteAccounts = "DELETE FROM mysql.global_priv WHERE User LIKE 'pacemaker%'";
    await primary.query(`${deleteAccounts}; FLUSH PRIVILEGES`);
    await primary.order(3);
    assert.equal(await primary.monitor(), 8);
    assert.match(primary.state, /^primary/);
    await site.assertWhole();

    const root = await standby.connect('root');
    await root.query(
      `SET SESSION TRANSACTION READ WRITE; SET sql_log_bin = OFF; ${deleteAccounts}; FLUSH PRIVILEGES; SET PASSWORD = PASSWORD('unknown')`,
    );
    await root.end();
    assert.equal(await standby.monitor(), 0);
    standby.backdate('silentSince', 60);
    assert.equal(await standby.monitor(), 1);
    await standby.perform('stop');
    await standby.perform('start');
    await site.monitorUntil(() => standby.state === 'synchronous standby');
  });

  test('a stale copy is not promoted, and the lone primary returns', async context => {
    const site = await createSite(context);
    const { primary, standby } = site;
    await standby.losePower();
    await site.monitorUntil(() => site.standby === undefined);
    await primary.order(5);
    await primary.monitor();
    await primary.losePower();

    await standby.perform('start');
    assert.equal(await site.elect(), undefined);
    assert.equal(standby.state, `waiting: only ${primary.name} is known to have all commits`);

    await primary.perform('start');
    assert.equal(await site.elect(), primary);
    await site.assertWhole();
  });

  test('with strict, commits wait for a standby, also for one that has received them before', async context => {
    const site = await createSite(context, { count: 3, parameters: { strict: 'true' } });
    const { primary, standby, third } = site;
    await standby.losePower();

    // The third copy receives them by the link that confirms nothing.
    const orders = Promise.all([0, 200, 400, 600].map(delay => wait(delay).then(() => primary.order())));
    await wait(1000);
    await primary.monitor();
    assert.equal(primary.state, 'primary: commits wait for a standby');
    assert.ok(await isPending(orders));

    await site.monitorUntil(() => site.standby === third);
    await orders;
    await site.assertWhole();
  });

  test('a server that hangs for a minute fails, and one that is made writable by hand fails at once', async context => {
    const site = await createSite(context);
    const { primary, standby } = site;
    await primary.query('SET GLOBAL read_only = ON');
    assert.equal(await primary.monitor(), 8);
    assert.equal(primary.state, 'hindered: read_only is set on the primary');
    await primary.query('SET GLOBAL read_only = OFF');

    await standby.query('SET GLOBAL read_only = OFF');
    assert.equal(await standby.monitor(), 1);
    await standby.perform('stop');
    await standby.perform('start');
    await site.settle();

    primary.freeze();
    assert.equal(await primary.monitor(), 8);
    assert.equal(primary.state, 'hindered: MariaDB does not answer');
    await standby.monitor();
    standby.backdate('lastReceipt', 15);
    await standby.monitor();
    assert.deepEqual(
      [standby.state, standby.score],
      [`synchronous standby: not connected to ${primary.name}`, 100],
    );

    primary.backdate('silentSince', 60);
    assert.equal(await primary.monitor(), 9);
    await primary.perform('demote');
    await primary.perform('stop');

    assert.equal(await site.elect(), standby);
    await primary.perform('start');
    await site.assertWhole();
  });

  test('a start fails with the cause if an option is wrong or would lose commits', async context => {
    const site = await createSite(context);
    const { standby } = site;
    await standby.perform('stop');

    appendFileSync(standby.parameters.config, 'no-such-option=1\n');
    assert.equal(await standby.run('start'), 1);
    assert.match(standby.log, /unknown variable 'no-such-option=1'/);

    appendFileSync(standby.parameters.config, 'replicate-ignore-db=shop\n');
    assert.equal(await standby.run('start'), 1);
    assert.equal(
      standby.exitReason,
      'delete the option replicate_ignore_db of MariaDB: a replica would lack confirmed commits',
    );
  });
});
