/** Runs `docs/operating/postgresql-backups.md` and `postgresql-changes.md`, and restores by hand. */
import assert from 'node:assert/strict';
import { chmodSync, existsSync } from 'node:fs';
import { setTimeout as wait } from 'node:timers/promises';
import { type Hosts, waitUntil } from './hosts.ts';
import { POSTGRESQL_VERSION } from './hosts-root.ts';
import { testOnHosts } from './lab-test.ts';
import { readParts } from './manual.ts';
import { DATA, MAIN_CLUSTER, SETTINGS, SLOW_MS } from './postgresql.ts';
import { AS_POSTGRES, createSite, type DatabaseSite } from './postgresql-site.ts';
import { addVersion } from './postgresql-version.ts';

const { POSTGRESQL_BINDIR = '/usr/lib/postgresql/17/bin' } = process.env;
const BACKREST = `${AS_POSTGRES} pgbackrest --stanza=shop`;

/** Each call of the result types the next parts of the page, up to the one with these words. */
function openPage(site: DatabaseSite, page: string) {
  const parts = readParts(page, site.nodes);
  return async (words: string, edit = (script: string) => script): Promise<string> => {
    const count = parts.findIndex(({ commands }) => commands.join().includes(words)) + 1;
    assert.ok(count > 0, `${page} has no further "${words}"`);
    let output = '';
    for (const { hosts, commands } of parts.splice(0, count)) {
      const script = edit(['set -e', ...commands].join('\n').replaceAll('crm script', 'crm --force script'));
      for (const host of hosts) output += await site.run(host, script);
    }
    return output;
  };
}

const waitForHealth = (site: DatabaseSite, pattern: RegExp): Promise<void> =>
  waitUntil(
    `the health has ${pattern}`,
    async () => pattern.test(await site.run('node1', 'crm cluster health || true')) || wait(10_000, false),
    SLOW_MS,
  );

testOnHosts(
  'a database with backups returns to a point in time',
  4,
  async (hosts, context) => {
    const site = await createSite(hosts);
    chmodSync(hosts.sharedFolder, 0o755);
    await hosts.executeOnAll(
      `install -d -o postgres ${hosts.sharedFolder}/backup; mkdir -p /mnt; ln -s ${hosts.sharedFolder}/backup /mnt`,
    );
    await site.follow('operating/replicated-database.md', 'crm_mon');
    const follow = openPage(site, 'operating/postgresql-backups.md');
    await site.query('node1', 'CREATE UNLOGGED TABLE baskets (id int)');
    // A table without rows prevents no restart.
    assert.doesNotMatch(await follow('cron.d'), /postgres.public.baskets/);
    const expectRows = async (primary: string, count: number): Promise<void> => {
      for (const node of site.nodes)
        assert.equal(await site.query(node, 'SELECT count(*) FROM sales'), `${count}`);
      await site.run(primary, `${BACKREST} check`);
      assert.equal(
        await site.query(
          primary,
          "SELECT name FROM pg_ls_archive_statusdir() WHERE name LIKE '%.history.ready'",
        ),
        '',
      );
    };

    await context.test('the restore of the guide, with a node in standby', async () => {
      await site.query('node1', 'CREATE TABLE sales AS SELECT generate_series(1, 100) id');
      await site.run('node1', 'crm resource switchover postgresql node2');
      const time = await site.query('node2', 'SELECT now()');
      await site.query('node2', 'DROP TABLE sales');
      await site.run('node1', 'sleep 25; crm -w node standby node3');
      assert.match(await follow('postgresql-restore'), /present data stay on node2/);
      assert.match(await site.run('node2', 'crm cluster health', 1), /stopped for a restore of node1/);
      assert.match(
        await site.run('node2', 'crm -F script run postgresql-restore primary=node1 step=finish', 1),
        /restore it first/,
      );
      assert.match(
        await follow('step=finish', script => script.replace(/\d{4}-[^']+/, time)),
        /confirmed are on node2.*node1 has replayed the transactions up to \d{4}-.*has reached its target/s,
      );
      await site.run('node1', 'crm node online node3 && crm script run postgresql');
      await expectRows('node1', 100);
      await site.run('node2', `ls -d ${DATA}.cluster/kept-*-replaced | sed -n 2p | grep .`);
      await site.run('node2', 'su postgres -c "$(cut -d\' \' -f7- /etc/cron.d/shop-backup)"');
    });
    await context.test('a replay of the archive keeps a row that only the WAL of the nodes has', async () => {
      await site.query('node1', 'CREATE TABLE late AS SELECT 1 id');
      await site.run('node1', 'sleep 25; crm -w node standby node2 node3');
      await site.query('node1', "ALTER SYSTEM SET archive_command = 'false'");
      await site.query('node1', 'SELECT pg_reload_conf()');
      await site.run('node2', 'crm -F cluster stop node1 && crm -w node online node2 node3');
      // The first attempt leaves the saved WAL out.
      const refusal = await follow('saved', script => `${script.replace(/^cp -a .*/m, '')} || true`);
      const [, timeline] =
        /older than the former data of node2.*target timeline (\d+)/s.exec(refusal) ?? assert.fail(refusal);
      await site.run(
        'node2',
        `set -e; ${BACKREST} --delta --target-timeline=${timeline} restore
        cp -a /var/lib/postgresql/saved.*/pg_wal/. ${DATA}/pg_wal/
        crm -F script run postgresql-restore primary=node2 step=finish`,
      );
      assert.equal(await site.query('node2', 'TABLE late'), '1');
      await site.run('node2', 'crm cluster start node1');
      await site.waitForStates(({ node1 }) => /^conflict|standby$/.test(node1));
      await site.run('node2', 'crm script run postgresql replace=node1');
      await expectRows('node2', 100);
      await site.run('node1', `crm resource switchover postgresql node1 && ${BACKREST} --type=full backup`);
    });
    await context.test('a standby from a backup needs no copy', async () => {
      await site.run(
        'node3',
        `crm -w node standby node3 && ${BACKREST} --delta --type=standby restore && crm -w node online node3`,
      );
      await site.waitForStates(({ node3 }) => /standby$/.test(node3));
      await expectRows('node1', 100);
      assert.doesNotMatch(await site.run('node3', `ls ${DATA}.cluster`), /kept-\d+-data/);
    });
    await context.test('a restore by hand waits for a decision, and can be given up', async () => {
      await site.query('node1', 'INSERT INTO sales VALUES (101)');
      await site.run(
        'node1',
        `set -e; crm -w resource stop postgresql; ${BACKREST} --delta --type=immediate --target-action=promote restore
        pg_ctlcluster ${MAIN_CLUSTER} start; while [ -e ${DATA}/recovery.signal ]; do sleep 1; done; sleep 2
        pg_ctlcluster ${MAIN_CLUSTER} stop; crm resource start postgresql`,
      );
      await waitForHealth(site, /step=finish.*replace=node1/);
      await site.run('node2', 'crm script run postgresql replace=node1');
      const states = await site.waitForStates(() => true);
      await expectRows(
        site.nodes.find(node => states[node] === 'primary'),
        101,
      );
    });
    await context.test('a standby that was promoted by hand can be kept', async () => {
      await site.run(
        'node1',
        `crm maintenance on && sleep 5 && ${AS_POSTGRES} psql -c 'SELECT pg_promote()'`,
      );
      await site.query('node1', 'INSERT INTO sales VALUES (102)');
      await site.run('node1', 'crm maintenance off');
      await site.waitForStates(({ node1 }) => /^conflict/.test(node1));
      await site.run('node2', 'crm -F script run postgresql-restore primary=node1 step=finish');
      await expectRows('node1', 102);
    });
    await context.test('a reload, a node for reports, and a broken archive', async () => {
      await openPage(site, 'operating/postgresql-changes.md')('local.conf');
      await site.waitForStates(({ node2 }) => node2 === 'synchronous standby');
      assert.equal(await site.query('node2', 'SHOW work_mem'), '16MB');
      await site.query('node1', "ALTER SYSTEM SET archive_command = 'false'");
      await site.query('node1', 'SELECT pg_reload_conf(), pg_sleep(1), txid_current()');
      await site.query('node1', 'SELECT pg_switch_wal()');
      await waitForHealth(site, /^(?=.*does not archive its WAL)(?=.*archive_command differs)/s);
    });
    assert.deepEqual(hosts.readFencedHosts(), []);
  },
  [DATA, '/usr/bin/pgbackrest'],
);

/**
 * PostgreSQL 17.12 gives each new column the option `pg_attver`, which 18.6 refuses. `POSTGRESQL_BINDIR` can be that much older than Debian's
 * package, so the table becomes like one of an earlier minor release.
 */
const DROP_COLUMN_VERSIONS = "UPDATE pg_attribute SET attoptions = NULL WHERE attrelid = 'orders'::regclass";

/** `pg_upgradecluster` of Debian 13 demands the packages of the new version. Empty ones stand for the programs of `POSTGRESQL_BINDIR`. */
async function registerPackages(hosts: Hosts, version: string): Promise<void> {
  for (const name of [`postgresql-${version}`, `postgresql-client-${version}`]) {
    await hosts.writeFile(
      `/root/${name}/DEBIAN/control`,
      `Package: ${name}\nVersion: 1\nArchitecture: all\nMaintainer: lab\nDescription: empty\n`,
    );
    await hosts.executeOnAll(
      `dpkg -s ${name} || { dpkg-deb --build /root/${name} && dpkg -i /root/${name}.deb; }`,
    );
  }
}

testOnHosts(
  'a major upgrade keeps all rows',
  4,
  async hosts => {
    const site = await createSite(hosts);
    await site.follow('operating/replicated-database.md', 'crm_mon');
    await site.client.start();
    await site.run('node1', `${AS_POSTGRES} psql shop -c "${DROP_COLUMN_VERSIONS}"`);
    await hosts.executeOnAll("echo 'StrictHostKeyChecking accept-new' >>/root/.ssh/config");
    const newVersion = await addVersion(hosts, POSTGRESQL_BINDIR);
    await registerPackages(hosts, newVersion);
    const follow = openPage(site, 'operating/postgresql-changes.md');
    await follow('work_mem');
    await follow('local.conf', () => 'true');
    await follow('old=');
    const versions = `old=${POSTGRESQL_VERSION} new=${newVersion}`;
    await follow('pgdata=', script => `${versions}\n${script}`);
    await site.expectWhole();
    assert.match(await site.client.query('SHOW server_version'), new RegExp(`^${newVersion}\\.`));
    await site.run(
      'node1',
      `grep 16MB ${SETTINGS}/conf.d/cluster.conf && crm service set postgresql work_mem=16MB`,
    );
    assert.match(await site.client.query('SHOW work_mem'), /^16MB/);
  },
  [DATA],
  { obstacle: existsSync(POSTGRESQL_BINDIR) ? undefined : `${POSTGRESQL_BINDIR} is not installed` },
);
