/** The accident behind each rule of docs/internals/mariadb.md, with real servers. `removed-rules.long.test.ts` takes the rules away. */
import assert from 'node:assert/strict';
import { appendFileSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { STAMP_FILE } from '../../src/core/mariadb/files.ts';
import { listRelayFiles } from '../../src/databases/mariadb/agent/server-process.ts';
import { adoptData, giveUpData } from '../../src/databases/mariadb/data-folder.ts';
import { createSite, isPending, needsMariaDb } from './site.ts';

const isBegin = ({ Event_type }) => Event_type === 'Gtid';

describe('the rules of the agent for MariaDB', { skip: needsMariaDb, concurrency: 2 }, () => {
  test('rule 1: a commit waits for a silent standby until the record no longer names it', async context => {
    const site = await createSite(context, { settings: 'rpl_semi_sync_master_timeout=500\nsync_binlog=0' });
    const { primary, standby } = site;
    await primary.query(
      'SET GLOBAL innodb_flush_log_at_trx_commit = 2, rpl_semi_sync_master_wait_point = AFTER_COMMIT',
    );
    await primary.monitor();
    const values =
      "SELECT CONCAT_WS(' ', @@sync_binlog, @@innodb_flush_log_at_trx_commit, @@rpl_semi_sync_master_wait_point)";
    assert.equal(await primary.readValue(values), '1 1 AFTER_SYNC');

    const thaw = standby.freeze();
    const { outcome } = await primary.beginOrder();
    await primary.monitor();
    assert.ok(await isPending(outcome, 2000), 'the server does not end the wait');

    primary.backdate('waiting', 15);
    site.areWritesProvisional = true;
    await primary.monitor();
    assert.ok(await isPending(outcome), 'only a confirmed write of the record ends the wait');

    site.areWritesProvisional = false;
    await primary.monitor();
    assert.equal(await outcome, 'confirmed');
    assert.equal(site.record.standby, undefined);

    thaw();
    await site.assertWhole();
  });

  test('rule 2: a former standby that connects again confirms nothing', async context => {
    const site = await createSite(context, { count: 3 });
    const { primary, standby: former, third } = site;

    // Its agent does not run any more, so its server keeps the link that confirms.
    former.isStarted = false;
    await site.notify('pre-stop', { stop: former }, [primary]);
    await site.monitorUntil(() => site.standby === third, site.started, 45_000);
    await wait(2000);

    const thaw = third.freeze();
    const outcome = primary.order();
    assert.ok(await isPending(outcome, 2000), 'only the standby confirms');

    thaw();
    await outcome;
    former.isStarted = true;
    await site.assertWhole();
  });

  test('rule 2: no standby is recorded while a replica outside of the cluster confirms', async context => {
    const site = await createSite(context, { count: 3 });
    const { primary, third } = site;
    await primary.query('CREATE USER reports; GRANT REPLICATION SLAVE ON *.* TO reports');

    third.isStarted = false;
    await third.query(
      "STOP SLAVE; SET GLOBAL rpl_semi_sync_slave_enabled = ON; CHANGE MASTER TO master_user = 'reports', master_password = ''; START SLAVE",
    );
    await site.monitorUntil(() => /a replica outside of the cluster/.test(primary.state));
    assert.equal(site.record.standby, undefined);

    third.isStarted = true;
    await site.assertWhole();
  });

  test('rule 3: a standby applies its relay log before its promotion', async context => {
    const site = await createSite(context);
    const { primary, standby } = site;
    await standby.holdApplier();
    await primary.order(20);
    await primary.losePower();

    assert.equal(await site.elect(), standby);
    await primary.perform('start');
    await site.assertWhole();
  });

  test('rule 3: the relay log outlasts a power cut that has damaged its end and the files about it', async context => {
    const site = await createSite(context);
    const { primary, standby } = site;
    await standby.holdApplier();
    await primary.order(10);
    await primary.query(
      'CREATE TABLE shop.notes (id INT PRIMARY KEY); INSERT INTO shop.notes VALUES (1)',
      'shop',
    );
    await primary.order(10);
    await primary.losePower();
    await standby.losePower();

    const { data } = standby.instance;
    appendFileSync(join(data, listRelayFiles(standby.instance).at(-1)), Buffer.alloc(30, 7));
    for (const name of ['master.info', 'relay-log.info', 'pacemaker-relay.index'])
      writeFileSync(join(data, name), '');

    await standby.perform('start');
    assert.equal(await site.elect(), standby);
    assert.deepEqual(await standby.listOrders(), site.confirmed, 'lost orders');
    assert.equal(await standby.readValue('SELECT COUNT(*) FROM shop.notes'), 1);
  });

  for (const [place, findEvent] of Object.entries({
    'before the first commit that is left': events => events.findLast(isBegin),
    'in the last commit': events => events.at(-2),
  }))
    test(`rule 3: a standby whose relay log is damaged ${place} is not promoted`, async context => {
      const site = await createSite(context);
      const { primary, standby } = site;
      await standby.query('STOP SLAVE SQL_THREAD');
      await primary.order(1);
      const file = listRelayFiles(standby.instance).at(-1);
      const { Pos } = findEvent(await standby.query(`SHOW RELAYLOG EVENTS IN '${file}'`));
      await primary.losePower();
      await standby.losePower();

      const path = join(standby.instance.data, file);
      writeFileSync(path, readFileSync(path).fill(0, Pos, Pos + 19));
      await standby.perform('start');
      await site.monitorUntil(() => /cannot apply its relay log/.test(standby.state));
      assert.equal(await site.elect(), undefined);
      assert.equal(await standby.run('promote'), 1);

      await primary.perform('start');
      await site.monitorUntil(() => primary.score > 0);
      assert.equal(await site.elect(), primary);
      await site.assertWhole();
    });

  test('rule 3: the relay log outlasts a STOP SLAVE by a person', async context => {
    const site = await createSite(context);
    const { primary, standby } = site;
    await standby.query('STOP SLAVE SQL_THREAD');
    await primary.order(20);
    await primary.losePower();
    await standby.query('STOP SLAVE');

    assert.equal(await site.elect(), standby);
    assert.deepEqual(await standby.listOrders(), site.confirmed, 'lost orders');
  });

  test('rule 4: a primary without a successor keeps all commits in its recovery', async context => {
    const site = await createSite(context);
    const { primary, standby } = site;
    await site.notify('pre-stop', { stop: standby }, [primary]);
    await standby.perform('stop');

    await primary.order(20);
    await primary.crash();
    await primary.perform('start');
    assert.deepEqual(await primary.listOrders(), site.confirmed, 'lost orders');
    assert.equal(await site.elect(), primary);
  });

  test('rule 4: a crashed primary cuts its unconfirmed commit, and needs no new copy', async context => {
    const site = await createSite(context);
    const { primary, standby } = site;
    standby.freeze();
    const { outcome } = await primary.beginOrder();
    await standby.losePower();
    await primary.crash();
    assert.equal(await outcome, 'failed');

    await standby.perform('start');
    await primary.perform('start');
    assert.equal(await site.elect(), standby);
    await standby.order(3);
    await site.assertWhole();
    assert.equal(primary.copyCount, 0);
  });

  test('rule 5: each promotion begins a timeline, so a copy with an unconfirmed commit is replaced', async context => {
    const site = await createSite(context);
    const { primary, standby } = site;
    standby.freeze();
    await primary.beginOrder();
    await standby.losePower();
    await primary.losePower();

    // Without a running successor, the recovery keeps that commit.
    await primary.perform('start');
    await standby.perform('start');
    const before = { id: await standby.readValue('SELECT @@server_id'), lsn: standby.report.position.lsn };
    await site.promote(standby);
    const { timeline, lsn } = standby.report.position;
    assert.deepEqual([timeline.begin, lsn], [before.lsn, before.lsn + 1], 'a timeline of its own');
    assert.notEqual(timeline.id, before.id);

    await standby.order(3);
    await site.assertWhole();
    assert.equal(primary.copyCount, 1);
    assert.ok(existsSync(join(primary.attributes.get('db-kept'), 'shop/orders.ibd')));
  });

  test('rule 6: a primary that returns as a new installation is not promoted, and gets a copy', async context => {
    const site = await createSite(context);
    const { primary, standby } = site;
    await primary.query(
      'SET sql_log_bin = OFF; CREATE TABLE shop.older (id INT PRIMARY KEY); INSERT INTO shop.older VALUES (1)',
    );
    await standby.query(
      'SET SESSION TRANSACTION READ WRITE; SET sql_log_bin = OFF; CREATE TABLE shop.older (id INT PRIMARY KEY); INSERT INTO shop.older VALUES (1)',
    );
    await primary.crash();
    primary.reinstall();
    await primary.perform('start');

    assert.equal(await site.elect(), standby);
    await site.assertWhole();
    assert.ok(existsSync(`${primary.instance.data}.replaced-1/mysql`));
    assert.equal(primary.attributes.get('db-kept'), undefined, 'the health does not name a new installation');
    assert.equal(
      await primary.readValue('SELECT COUNT(*) FROM shop.older'),
      1,
      'it has a row from outside of the binary log',
    );
  });

  test('rule 6: tables that the agent has not written, and another database, stay until a person gives them up', async context => {
    const site = await createSite(context);
    const { primary, standby } = site;
    await standby.perform('stop');
    rmSync(join(standby.instance.data, STAMP_FILE));
    await standby.perform('start');
    await site.monitorUntil(() => site.standby === undefined);
    assert.equal(standby.state, 'conflict: it has tables that were restored or created by hand');

    adoptData(standby.instance);
    await site.monitorUntil(() => standby.report.position !== undefined);
    assert.equal(
      standby.state,
      `conflict: it has another database than ${primary.name}`,
      'the domain names the database',
    );

    giveUpData(standby.instance);
    await primary.order(3);
    await site.assertWhole();
    assert.ok(existsSync(`${standby.instance.data}.replaced-1/shop/orders.ibd`));
  });

  test('rule 7: neither root nor an event writes to a replica or a former primary', async context => {
    const site = await createSite(context, { settings: 'event_scheduler=ON' });
    const { primary, standby } = site;
    assert.equal(await primary.readValue('SELECT @@event_scheduler'), 'OFF');
    await primary.query('SET GLOBAL event_scheduler = ON');
    const lasting = await primary.connect('root');

    await site.switchTo(standby);
    await assert.rejects(lasting.query('INSERT INTO shop.orders VALUES (-1)'), { fatal: true });
    await assert.rejects(primary.query('INSERT INTO shop.orders VALUES (-1)'), {
      code: 'ER_CANT_EXECUTE_IN_READ_ONLY_TRANSACTION',
    });
    assert.equal(await primary.readValue('SELECT @@event_scheduler'), 'OFF');

    await standby.order(3);
    await site.assertWhole();
  });

  test('rule 8: a standby that cannot apply leaves the record, and gets a new copy', async context => {
    const site = await createSite(context);
    const { primary, standby } = site;
    await standby.query(
      `SET SESSION TRANSACTION READ WRITE; SET sql_log_bin = OFF; INSERT INTO shop.orders VALUES (${site.nextId})`,
    );
    await primary.order(3);

    await site.monitorUntil(() => site.standby === undefined);
    await site.assertWhole();
    assert.equal(standby.copyCount, 1);
  });

  test('rule 8: a standby that cannot apply is not promoted', async context => {
    const site = await createSite(context);
    const { primary, standby } = site;
    await standby.query('SET SESSION TRANSACTION READ WRITE; INSERT INTO shop.orders VALUES (-1)');
    await primary.order(1);
    await primary.losePower();

    assert.equal(await standby.run('promote'), 1);
    assert.equal(await site.elect(), undefined);
    await primary.perform('start');
    await site.monitorUntil(() => primary.score > 0);
    assert.equal(await site.elect(), primary);
    await site.assertWhole();
  });

  test('rule 9: a demotion confirms no waiting commit, also if those have used up the connections', async context => {
    const site = await createSite(context, { settings: 'max_connections=10' });
    const { primary, standby } = site;
    standby.freeze();
    const first = await primary.beginOrder();
    const others = Array.from({ length: 12 }, () =>
      primary.order().then(
        () => 'confirmed',
        () => 'failed',
      ),
    );
    await wait(1000);

    assert.equal(await primary.monitor(), 8);
    assert.equal(primary.state, 'primary');
    await primary.perform('demote');
    await primary.perform('stop');
    assert.deepEqual(new Set(await Promise.all([first.outcome, ...others])), new Set(['failed']));
  });

  test('rule 10: the primary names later tables of other engines, and events', async context => {
    const site = await createSite(context, { count: 2 });
    const { primary } = site;
    assert.equal(primary.attributes.get('db-unsafe-objects'), undefined);

    await primary.query(`CREATE TABLE shop.visits (id INT) ENGINE = MyISAM; CREATE TABLE shop.cache (id INT) ENGINE = MEMORY;
CREATE VIEW shop.all_orders AS SELECT * FROM shop.orders; CREATE EVENT shop.nightly ON SCHEDULE EVERY 1 DAY DO DO 1`);
    primary.runFolder.update({ cache: {} });
    await primary.monitor();
    assert.equal(
      primary.attributes.get('db-unsafe-objects'),
      'shop.cache (MEMORY), shop.nightly (event), shop.visits (MyISAM)',
    );
  });
});
