/** The settings in the CIB, which any tool can write, with real servers. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { instant } from '../../src/core/base/time.ts';
import { setAttributeValue } from '../../src/core/crm-language/edit/attribute-values.ts';
import type { Report } from '../../src/core/replication/decision.ts';
import { startOnPaper } from '../support/clusters/paper-cluster.ts';
import { createSite, type Host, type Hosts, insert, REQUIRES_POSTGRESQL } from './site.ts';

const CLUSTER =
  'node 1: a\nnode 2: b\nprimitive db ocf:pacemaker:PostgreSQL\nclone shop db meta promotable=true\n';

const readEffect = (host: Host) =>
  (JSON.parse(host.attributes.get('db-report') ?? '') as Report).settings?.effect;
const readRefusal = (host: Host): string => host.attributes.get('db-refused-settings') ?? '';

test('the settings of the cluster', REQUIRES_POSTGRESQL, async context => {
  const site = await createSite(context, ['a', 'b'], site => {
    site.cib = startOnPaper(CLUSTER, instant(0)).cib;
  });
  const [a, b] = site.hosts as Hosts;
  const set = (name: string, value?: string): void => {
    site.cib = setAttributeValue(
      site.cib,
      { kind: 'primitive', object: 'db', set: 'meta_attributes', name: `setting-${name}` },
      value,
    );
  };
  const awaitValue = (name: string, value: string) =>
    site.monitorUntil(() => site.hosts.every(host => host.sql(`SHOW ${name}`) === value));

  await context.test('are refused until a line includes their folder', async () => {
    set('work_mem', '16MB');
    await site.monitorUntil(() => /include_dir = 'conf.d'/.test(readRefusal(a)));
    for (const host of site.hosts)
      host.shell(`mkdir data/conf.d; echo "include_dir = 'conf.d'" >>data/postgresql.conf`);
    await awaitValue('work_mem', '16MB');
    assert.equal(readRefusal(a), '');
  });

  await context.test(
    'are untried until a server has started with them, unless their context is "user"',
    async () => {
      const readUntried = (host: Host) => host.attributes.get('db-untried-settings');
      await site.monitorUntil(() => readEffect(a)?.untried?.length === 0);

      set('max_wal_size', '2GB');
      set('archive_command', 'true');
      await site.monitorUntil(() =>
        site.hosts.every(host => readUntried(host) === 'archive_command, max_wal_size'),
      );
      await b.perform('stop');
      await b.perform('start');
      await site.settle();
      await site.monitorUntil(() => site.hosts.every(host => readUntried(host) === undefined));

      set('max_wal_size', '16');
      set('archive_command');
      await site.monitorUntil(() => readEffect(a)?.untried?.length === 2);
      assert.deepEqual(readEffect(a)?.lastTried, { max_wal_size: '2GB' });
      set('max_wal_size', '2GB');
      set('archive_command', 'true');
      await site.monitorUntil(() => site.hosts.every(host => readUntried(host) === undefined));
    },
  );

  await context.test('are refused if only the running server finds their error', async () => {
    set('default_table_access_method', 'haep');
    await site.monitorUntil(() => /rejects the value of default_table_access_method/.test(readRefusal(a)));
    set('default_table_access_method');
    await site.monitorUntil(() => site.hosts.every(host => readRefusal(host) === ''));
  });

  for (const [name, value, reason] of [
    ['wrok_mem', '1MB', /^unrecognized configuration parameter "wrok_mem"$/],
    ['maintenance_work_mem', 'plenty', /^invalid value for parameter "maintenance_work_mem"/],
    ['temp_buffers', '16mb', /^Valid units for this parameter are .*"MB"/],
    ['application_name', "x'\nport = '1", /syntax error/],
    ['synchronous_standby_names', 'nobody', /belongs to the agent/],
    ['wal_level', 'minimal', /wal_level must be at least replica/],
    ['include', '/dev/null', /no name of a setting/],
    ['session_preload_libraries', 'auto_explian', /could not access file "auto_explian"/],
  ] as const)
    await context.test(`keep their former file for a wrong ${name}`, async () => {
      set(name, value);
      await site.monitorUntil(() => site.hosts.every(host => readRefusal(host) !== ''));
      assert.match(readRefusal(a), reason);
      assert.doesNotMatch(a.shell('cat data/conf.d/cluster.conf'), new RegExp(`^${name} `, 'm'));
      insert(a, 1);

      set(name);
      await site.monitorUntil(() => site.hosts.every(host => readRefusal(host) === ''));
    });

  await context.test(
    'reach an absent node at its start, and a library for sessions after its test',
    async () => {
      await b.perform('stop');
      set('work_mem', '24MB');
      set('session_preload_libraries', 'auto_explain');
      await b.perform('start');
      assert.match(
        b.shell('cat data/conf.d/cluster.conf'),
        /session_preload_libraries = ''\nwork_mem = '24MB'/,
      );
      await site.settle();
      await awaitValue('session_preload_libraries', 'auto_explain');
    },
  );

  await context.test('are refused with fewer slots than a node has', async () => {
    a.sql("SELECT pg_create_physical_replication_slot('backup')");
    set('max_replication_slots', '0');
    await site.monitorUntil(() => /max_replication_slots must be at least 1/.test(readRefusal(a)));
    set('max_replication_slots');
    await site.monitorUntil(() => readRefusal(a) === '');
  });

  await context.test('are reported if no start by the agent would lower a limit', async () => {
    set('max_locks_per_transaction', '10');
    await site.monitorUntil(() => readEffect(a)?.lowered?.includes('max_locks_per_transaction') === true);
    assert.deepEqual(readEffect(a)?.awaitsRestart, []);
    set('max_locks_per_transaction');
  });

  await context.test('are reported if they await a restart, or are overridden', async () => {
    a.sql("ALTER SYSTEM SET work_mem = '8MB'");
    set('shared_preload_libraries', 'pg_stat_statement');
    await site.monitorUntil(() => readEffect(a)?.awaitsRestart.includes('shared_preload_libraries') === true);
    assert.deepEqual(readEffect(a)?.overridden, { work_mem: join(a.instance.data, 'postgresql.auto.conf') });
  });

  await context.test('can be taken back on a copy that does not start with them', async () => {
    await b.perform('stop');
    await assert.rejects(b.run('start'), /could not access file "pg_stat_statement"/);
    await site.monitorUntil(() => site.recorded === 'a');
    insert(a, 2);

    set('shared_preload_libraries');
    await b.perform('stop');
    await b.perform('start');
    await site.settle();
    await site.monitorUntil(() => readEffect(a)?.awaitsRestart.length === 0);
  });

  await context.test('stay in their file after the removal of the resource', async () => {
    const { cib } = site;
    site.cib = {
      ...cib,
      children: cib.children.map(part => ({
        ...part,
        children: part.children.filter(({ name }) => name !== 'resources'),
      })),
    };
    await a.monitor();
    assert.ok(existsSync(join(a.instance.data, 'conf.d/cluster.conf')));
  });
});
