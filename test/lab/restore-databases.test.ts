/** The loss of all servers of a PostgreSQL and a MariaDB, their restore by the manual, and the way back to plain servers. */
import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after } from 'node:test';
import { type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import { readParts } from './manual.ts';
import * as mariadb from './mariadb.ts';
import { BINDIR, CREATE_RUN_FOLDER, DATA, MAIN_CLUSTER, MAIN_UNIT, SETTINGS } from './postgresql.ts';
import { AS_POSTGRES, DatabaseSite } from './postgresql-site.ts';

const NEEDED_FILES = [...mariadb.NEEDED_FILES, `${BINDIR}/postgres`];

/** Each host gets an empty PostgreSQL of its own. An overlay cannot rename a folder of the machine. */
const INSTALL = `set -e; ${CREATE_RUN_FOLDER}; ${mariadb.formatServerOptions(mariadb.SMALL_SERVER)}
  cp -a ${mariadb.DATA} /var/lib/new; rm -r ${mariadb.DATA}; mv /var/lib/new ${mariadb.DATA}
  pg_dropcluster ${MAIN_CLUSTER}; pg_createcluster ${MAIN_CLUSTER} >/dev/null`;

const CREATE_ORDERS = 'CREATE TABLE orders (id INT PRIMARY KEY); INSERT INTO orders VALUES (1)';

const formatBackups = (folder: string): string => `set -e
  crm cluster backup ${folder}/shop.backup
  (${AS_POSTGRES} pg_basebackup -D /var/tmp/postgresql -c fast)
  mariadb-backup --backup --target-dir=/var/tmp/mariadb 2>/dev/null
  mariadb-backup --prepare --target-dir=/var/tmp/mariadb 2>/dev/null
  tar cf ${folder}/data.tar -C /var/tmp postgresql mariadb
  tar cf ${folder}/settings.tar -C / etc/postgresql etc/mysql`;

const formatDataRestore = (folder: string): string => `set -e
  tar xf ${folder}/data.tar -C /var/tmp; rm -r ${DATA} ${mariadb.DATA}
  mv /var/tmp/postgresql ${DATA}
  mariadb-backup --copy-back --target-dir=/var/tmp/mariadb 2>/dev/null; chown -R mysql: ${mariadb.DATA}
  cp ${folder}/shop.backup /root`;

const formatInsert = (id: number): string =>
  `set -e; mariadb shop -e 'INSERT INTO orders VALUES (${id})'; ${AS_POSTGRES} psql -c 'INSERT INTO orders VALUES (${id})'`;

const COUNT_ORDERS = `mariadb -BN shop -e 'SELECT COUNT(*) FROM orders'; ${AS_POSTGRES} psql -XAtc 'SELECT COUNT(*) FROM orders'`;

const saved = mkdtempSync(join(tmpdir(), 'backup-'));
after(() => rmSync(saved, { recursive: true }));

const locateBackups = (hosts: Hosts): string => join(hosts.sharedFolder, 'backups');

testOnHosts(
  'both databases are saved, and run as plain servers after their removal',
  3,
  async hosts => {
    const site = new DatabaseSite(hosts);
    await Promise.all([hosts.executeOnAll(INSTALL), mariadb.createCluster(hosts)]);
    await site.run('node1', 'crm script run postgresql ip=10.77.0.101 primary=node1 replace=node2,node3');
    await site.run('node1', mariadb.formatSetUp(hosts.names));
    await site.query('node1', CREATE_ORDERS);
    await site.run('node1', `mariadb -e 'CREATE DATABASE shop; USE shop; ${CREATE_ORDERS}'`);

    await site.run('node1', `mkdir ${locateBackups(hosts)}; ${formatBackups(locateBackups(hosts))}`);
    cpSync(locateBackups(hosts), saved, { recursive: true });

    await site.run('node1', 'crm --force --wait resource stop postgresql mariadb');
    const advice = await site.run('node1', 'crm service remove postgresql && crm service remove mariadb');
    const [, signalFile] = /delete (\S+standby.signal)/.exec(advice) ?? assert.fail(advice);
    const [, stamp, options] = /delete (\S+json) and (\S+)/.exec(advice) ?? assert.fail(advice);
    await site.run(
      'node1',
      `set -e; rm ${signalFile} ${stamp} /etc/mysql/mariadb.conf.d/${options}; echo auto >${SETTINGS}/start.conf
      systemctl start ${MAIN_UNIT} mariadb`,
    );
    await site.run('node1', formatInsert(2));
    assert.equal(await hosts.execute('node1', COUNT_ORDERS), '2\n2\n');
  },
  NEEDED_FILES,
);

testOnHosts(
  'on new servers, the commands of the manual bring back both databases with their standbys',
  3,
  async hosts => {
    const site = new DatabaseSite(hosts);
    const folder = locateBackups(hosts);
    cpSync(saved, folder, { recursive: true });
    await hosts.allowSsh();
    await hosts.executeOnAll(
      `${INSTALL}; dpkg --force-unsafe-io -i ${buildPresentPackage(hosts)}; tar xf ${folder}/settings.tar -C /`,
    );
    await site.run('node3', formatDataRestore(folder));
    await site.run('node3', 'crm cluster restore /root/shop.backup -y', 2);

    const refusal = await site.run('node1', 'crm --yes script run postgresql-takeover primary=node1', 1);
    assert.match(refusal, /node3 has the data of another database than node1/);

    const [{ commands }] = readParts('operating/drills-and-backup.md#restore-on-new-servers', hosts.names);
    for (const command of commands) {
      if (!command.includes('takeover')) await site.run('node3', command);
      else assert.match(await site.run('node3', `! ${command}`), /ERROR: .*password for the replication/);
    }

    await site.run('node3', formatInsert(2));
    for (const node of hosts.names)
      await waitUntil(
        `${node} has the orders of the backup, and the new one`,
        async () => (await hosts.execute(node, COUNT_ORDERS).catch(() => '')) === '2\n2\n',
      );
    assert.deepEqual(hosts.readFencedHosts(), []);
  },
  NEEDED_FILES,
);
