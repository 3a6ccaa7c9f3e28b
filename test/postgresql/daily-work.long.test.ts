/** Changed settings, leftover slots and an absent standby, with real servers. */
import assert from 'node:assert/strict';
import fs, { appendFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { test } from 'node:test';
import { MEGABYTE } from '../../src/agents/files.ts';
import { instant } from '../../src/core/base/time.ts';
import { compareFurtherSettings, compareSettings } from '../../src/crmsh/postgresql/settings-findings.ts';
import { performSetup } from '../../src/postgresql/setup.ts';
import { startOnPaper } from '../support/clusters/paper-cluster.ts';
import {
  awaitRows,
  createSite,
  type Host,
  type Hosts,
  insert,
  listKinds,
  REQUIRES_POSTGRESQL,
} from './site.ts';

const audit = async (host: Host) => (await performSetup({ ...host.parameters, audits: true })).audit;

const append = (host: Host, file: string, line: string): void =>
  appendFileSync(join(host.folder, file), `${line}\n`);

test('the audit of running servers', REQUIRES_POSTGRESQL, async context => {
  const site = await createSite(context, ['a', 'b']);
  const [a, b] = site.hosts as Hosts;
  const compare = async (): Promise<string> => {
    const copies = [
      { name: 'a', audit: await audit(a) },
      { name: 'b', audit: await audit(b) },
    ];
    assert.doesNotMatch(JSON.stringify(copies), /hunter2/);
    const lines = [...compareSettings(copies), ...compareFurtherSettings(copies)];
    // The servers of this test share a host.
    return lines.filter(line => !line.startsWith('port ')).join('\n');
  };
  const restart = async (host: Host): Promise<void> => {
    await host.perform('stop');
    await host.perform('start');
    await site.settle();
  };

  await context.test("finds no difference in the agent's files, in local.conf or in comments", async () => {
    for (const host of site.hosts) {
      host.shell(`grep ^unix_ host.conf >local.conf; sed -i "s/^unix_.*/include 'local.conf'/" host.conf`);
      const { pendingSettings, loweredLimits, hasSlotName, logsIntoData, admitsPeers } = await audit(host);
      assert.deepEqual(
        { pendingSettings, loweredLimits, hasSlotName, logsIntoData, admitsPeers },
        {
          pendingSettings: [],
          loweredLimits: [],
          hasSlotName: false,
          logsIntoData: false,
          admitsPeers: true,
        },
      );
    }
    b.shell("sed -i '1i # a comment' data/pg_hba.conf");
    assert.equal(await compare(), '');
  });
  await context.test('compares the order of the login rules, and the maps of names', async () => {
    const rules = [
      'host all shop 192.0.2.0/24 ldap ldapserver=localhost ldapbasedn=o ldapbindpasswd=hunter2',
      'host all all 192.0.2.0/24 reject',
    ];
    append(a, 'data/pg_hba.conf', rules.join('\n'));
    append(b, 'data/pg_hba.conf', rules.toReversed().join('\n'));
    append(b, 'data/pg_ident.conf', 'staff ann shop');
    assert.match(
      await compare(),
      /^the rules of pg_hba.conf differ between a and b.*\n.*pg_ident.conf[^\n]*$/,
    );
  });
  await context.test('names the other settings that differ', async () => {
    a.sql("ALTER SYSTEM SET work_mem = '9MB'");
    append(b, 'host.conf', "Shop.key = 'hunter2'");
    assert.match(await compare(), /settings differ between a and b: work_mem, shop.key;/);
  });
  await context.test('tells a setting that awaits a restart from one that the agent overrides', async () => {
    append(
      b,
      'host.conf',
      "shared_buffers = 3MB\nmax_connections = 50\nmax_wal_senders = 11\nprimary_slot_name = 'b'",
    );
    const before = await audit(b);
    assert.deepEqual(before.pendingSettings, ['max_wal_senders', 'shared_buffers']);
    assert.deepEqual(before.loweredLimits, ['max_connections']);
    assert.equal(before.hasSlotName, true);
    await restart(b);
    const after = await audit(b);
    assert.deepEqual(after.pendingSettings, []);
    assert.deepEqual(after.loweredLimits, ['max_connections']);
  });
  await context.test('finds a collected log inside the data folder', async () => {
    append(b, 'host.conf', 'logging_collector = on');
    assert.equal((await audit(b)).logsIntoData, true);
    append(b, 'host.conf', "log_directory = '../data.logs'");
    assert.equal((await audit(b)).logsIntoData, false);
  });
  await context.test(
    'names a login rule that prevents a start, but not one that only gives a warning',
    async () => {
      append(b, 'data/pg_hba.conf', 'hostssl all all 192.0.2.0/24 reject');
      await restart(b);
      assert.deepEqual((await audit(b)).refusedRules, []);
      b.shell("sed -i '2i host shop report 192.0.2.0/24 hunter2' data/pg_hba.conf");
      assert.match((await audit(b)).refusedRules.join(), /^line 2 of \S+\/data\/pg_hba.conf$/);
      assert.doesNotMatch(JSON.stringify(await audit(b)), /hunter2/);
    },
  );
  await context.test('has no settings, but the error of the server, after a wrong name', async () => {
    append(a, 'host.conf', 'shared_bufers = 3MB');
    const { audit, problems } = await performSetup({ ...a.parameters, audits: true });
    assert.deepEqual(audit.settings, {});
    assert.match(problems.join(), /unrecognized configuration parameter "shared_bufers"/);
  });
});

const HAS_FEEDBACK = `SELECT coalesce(backend_xmin, catalog_xmin) IS NOT NULL
  FROM pg_stat_replication LEFT JOIN pg_replication_slots ON active_pid = pid`;

test('a former primary names the slot that holds back VACUUM', REQUIRES_POSTGRESQL, async context => {
  const site = await createSite(context, ['a', 'b'], site => {
    site.settings = 'wal_level = logical\nhot_standby_feedback = on\nmax_prepared_transactions = 1';
  });
  const [a, b] = site.hosts as Hosts;
  const createSlot = (host: Host) =>
    host.sql("SELECT pg_create_logical_replication_slot('feed', 'pgoutput')");
  const readSlots = () => a.attributes.get('db-wal-slots');
  createSlot(a);
  await site.monitorUntil(() => readSlots() === 'held: feed');
  // From version 16 on, the slot would become invalid if the new primary pruned the catalog before the first feedback.
  a.sql("BEGIN; PREPARE TRANSACTION 'against pruning'");
  await a.perform('demote');
  assert.equal(readSlots(), 'held: feed', 'the admission judges the promotion of another node by this list');
  await site.promote(b);
  await site.monitorUntil(() => b.sql(HAS_FEEDBACK) === 't');
  b.sql("ROLLBACK PREPARED 'against pruning'");

  createSlot(b);
  await site.monitorUntil(() =>
    /^left: its inactive slot feed holds back WAL on this disk and VACUUM/.test(readSlots() ?? ''),
  );
  a.sql(/"(SELECT .*)"/.exec(readSlots())[1]);
  await site.monitorUntil(() => readSlots() === undefined);
});

test(
  'a standby that has missed more than the usual WAL needs no copy',
  REQUIRES_POSTGRESQL,
  async context => {
    const disk = context.mock.method(fs, 'statfsSync', () => ({
      bavail: 900,
      blocks: 1000,
      bsize: MEGABYTE,
    }));
    syncBuiltinESMExports();
    context.after(() => {
      disk.mock.restore();
      syncBuiltinESMExports();
    });
    const site = await createSite(context, ['a', 'b'], site => {
      const text =
        'node 1: a\nnode 2: b\nprimitive db ocf:pacemaker:PostgreSQL\nclone shop db meta promotable=true\n';
      site.cib = startOnPaper(text, instant(0)).cib;
      site.settings = 'max_wal_size = 8MB';
    });
    const [a, b] = site.hosts as Hosts;
    const awaitKept = (size: string) => site.monitorUntil(() => a.sql('SHOW wal_keep_size') === size);
    await b.perform('stop');
    await site.monitorUntil(() => site.recorded === 'a');
    await awaitKept('8MB');
    a.shell('sed -i /^wal_keep_size/d host.conf');
    a.sql('SELECT pg_reload_conf()');
    await awaitKept('250MB');
    a.sql(`${"SELECT pg_logical_emit_message(false, '', ''), pg_switch_wal();".repeat(90)} CHECKPOINT;`);
    insert(a, 1);
    await b.perform('start');
    await site.settle();
    await awaitRows(b, '1');
    assert.deepEqual(listKinds(b), []);
    await awaitKept('64MB');
  },
);
