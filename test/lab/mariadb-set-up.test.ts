/** `crm script run mariadb` and `mariadb-takeover` on hosts with Debian's settings, and with tables. Each part continues the one before. */
import assert from 'node:assert/strict';
import { createPair, expectRefusal, followRemedies, listRemedies } from './database-set-up.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { testOnHosts } from './lab-test.ts';
import { runCommand } from './shop.ts';

const SET_UP = 'crm script run mariadb primary=node1 ip=10.77.0.100';
const SETTINGS = '/etc/mysql/mariadb.conf.d';
const STATE = `ls -d /var/lib/mysql* /var/lib/mysql/pacemaker* 2>&1; cat ${SETTINGS}/*; systemctl show -p MainPID,UnitFileState mariadb`;
/** The disks of the hosts are memory, and all hosts share the kernel's limit for asynchronous IO. */
const SMALL_FILES = `printf '%s\\n' '[mariadbd]' innodb_log_file_size=8M innodb_buffer_pool_size=32M innodb_use_native_aio=0 > ${SETTINGS}/98-small.cnf`;
/** A folder of the overlay's lower layer cannot be renamed. */
const COPY_UP = 'cd /var/lib && cp -a mysql mysql-new && rm -r mysql && mv mysql-new mysql';
const CREATE_ORDERS =
  'CREATE DATABASE sales; USE sales; CREATE TABLE orders (id INT PRIMARY KEY) SELECT seq id FROM seq_1_to_1000';

const refuse = (hosts: Hosts, command: string, reason: RegExp): Promise<string> =>
  expectRefusal(hosts, command, { reason, stateCommand: STATE });

/** The account of the installation has all rights, and does not need root's password. */
const query = (hosts: Hosts, node: string, sql: string): Promise<string> =>
  hosts.execute(node, `runuser -u mysql -- mariadb -u mysql -BN <<'SQL'\n${sql}\nSQL`);

async function run(hosts: Hosts, command: string, { node = 'node1', expected = 0 } = {}): Promise<string> {
  const { status, output, transcript } = await runCommand(hosts, node, command);
  console.log(transcript);
  assert.equal(status, expected, transcript);
  return output;
}

async function expectOrders(hosts: Hosts, nodes: readonly string[], count: number): Promise<void> {
  const hasCount = async (node: string) =>
    Number(await query(hosts, node, 'SELECT count(*) FROM sales.orders')) === count;
  for (const node of nodes) await waitUntil(`${node} has ${count} orders`, () => hasCount(node));
}

const listKeptFolders = (hosts: Hosts): Promise<readonly string[]> =>
  hosts.executeOnAll('echo /var/lib/mysql.replaced-*');

async function checkRefusals(hosts: Hosts): Promise<void> {
  const output = await refuse(hosts, SET_UP, /node2 has other data.*replace=node2/);
  assert.match(output, /node1: MariaDB listens only on 127\.0\.0\.1.*50-server\.cnf/);
  await followRemedies(hosts, output, 'sed');

  const command = `${SET_UP} replace=node2`;
  await query(
    hosts,
    'node1',
    `CREATE TABLE sales.visits (id INT) ENGINE=MEMORY; CREATE EVENT sales.tidy ON SCHEDULE EVERY 1 DAY DO DO 0`,
  );
  await refuse(hosts, command, /sales\.tidy \(event\), sales\.visits \(MEMORY\)/);
  await hosts.execute('node1', 'systemctl stop mariadb');
  await refuse(hosts, command, /sales\.tidy \(event\), sales\.visits \(MEMORY\)/);
  await hosts.execute('node1', 'systemctl start mariadb');

  await query(
    hosts,
    'node1',
    `DROP TABLE sales.visits; DROP EVENT sales.tidy; CHANGE MASTER TO MASTER_HOST = 'node2'`,
  );
  await refuse(hosts, command, /node1: MariaDB is a replica of another server/);

  await hosts.execute('node1', 'install -d -o mysql /srv/far');
  await query(hosts, 'node1', `RESET SLAVE ALL; CREATE TABLE sales.far (id INT) DATA DIRECTORY = '/srv/far'`);
  await hosts.execute('node2', `printf '[mysqld]\\nbinlog-ignore-db=x\\n' > ${SETTINGS}/99-filter.cnf`);
  await refuse(
    hosts,
    command,
    /sales\/far\.isl has a DATA DIRECTORY.*node2: delete the option binlog_ignore_db/s,
  );
  await query(hosts, 'node1', 'DROP TABLE sales.far');
  await hosts.execute('node2', `rm ${SETTINGS}/99-filter.cnf`);
}

/** The last step on node2 fails, when node1 is prepared already. */
async function checkWayBack(hosts: Hosts): Promise<void> {
  await hosts.execute('node2', `printf '[mysqld]\\nread_only=OFF\\n' > ${SETTINGS}/zzz.cnf`);
  const output = await run(hosts, `${SET_UP} replace=node2`, { expected: 2 });
  assert.match(output, /node2.*does not use read_only.*mariadb is not created/s);
  await hosts.execute('node2', `rm ${SETTINGS}/zzz.cnf`);

  await hosts.execute('node1', 'systemctl start mariadb');
  await assert.rejects(query(hosts, 'node1', 'DELETE FROM sales.orders'), /READ ONLY/i);
  await hosts.execute('node1', 'systemctl stop mariadb');

  assert.equal(listRemedies(output, 'rm -f').length, 2);
  await followRemedies(hosts, output, 'rm -f');
  await query(hosts, 'node1', 'INSERT INTO sales.orders VALUES (0); DELETE FROM sales.orders WHERE id = 0');
}

async function checkFirstRun(hosts: Hosts): Promise<void> {
  const output = await run(hosts, `${SET_UP} replace=node2`);
  assert.match(
    output,
    /switch the binary log on.*log_bin_trust_function_creators.*node2 the synchronous standby/s,
  );
  await expectOrders(hosts, ['node1', 'node2'], 1000);
  await hosts.execute('node2', 'test -e /var/lib/mysql.replaced-1/other/notes.frm');
  await hosts.execute(
    'node2',
    `mariadb -h 10.77.0.100 -u shop -psecret sales -e 'CREATE TRIGGER count_up BEFORE INSERT ON orders FOR EACH ROW SET @n = 1'`,
  );

  // A playbook repeats the command after the primary has moved.
  await hosts.execute('node1', 'crm resource switchover mariadb node2');
  const kept = await listKeptFolders(hosts);
  assert.doesNotMatch(await run(hosts, `${SET_UP} replace=node2`), /replace the data/);
  await run(hosts, 'crm script run mariadb replace=node2', { expected: 1 });
  assert.deepEqual(await listKeptFolders(hosts), kept);
}

async function checkNewNode(hosts: Hosts): Promise<void> {
  await hosts.execute('node3', 'crm cluster join -y -c node1');
  await followRemedies(hosts, await run(hosts, 'crm script run mariadb', { expected: 1 }), 'sed');
  assert.doesNotMatch(await run(hosts, 'crm script run mariadb'), /has failed/);
  await expectOrders(hosts, hosts.names, 1000);
  assert.equal(await hosts.succeeds('node3', 'systemctl is-enabled mariadb'), false);

  assert.match(await run(hosts, 'crm script run mariadb replace=node3'), /repairing/);
  await hosts.execute('node3', 'test -e /var/lib/mysql.replaced-2/sales');
}

/** node2 confirms a commit alone, and does not return in time. */
async function checkTakeover(hosts: Hosts): Promise<void> {
  await hosts.execute('node1', 'crm -w --force node standby node3 && crm -w --force node standby node1');
  await query(hosts, 'node2', 'INSERT INTO sales.orders VALUES (1001)');
  await run(hosts, 'crm -y script run mariadb-takeover primary=node1', { expected: 1 });
  await hosts.execute('node1', 'crm -w --force node standby node2 && crm -w node online node1 node3');

  const takeover = 'script run mariadb-takeover primary=node1';
  assert.match(
    await run(hosts, `crm -y ${takeover}`, { expected: 1 }),
    /node2 has confirmed commits that node1 lacks/,
  );
  assert.match(
    await run(hosts, `crm ${takeover} replace=node2`, { expected: 1 }),
    /confirmed on node2, and that node1 lacks, is lost.*nothing was changed/s,
  );
  await run(hosts, `crm -y ${takeover} replace=node2`);
  await hosts.execute('node1', 'crm -w node online node2');
  await run(hosts, 'crm script run mariadb');
  await expectOrders(hosts, hosts.names, 1000);
}

async function checkBackup(hosts: Hosts): Promise<void> {
  const backup = 'runuser -u mysql -- mariadb-backup --target-dir=/var/tmp/backup';
  await hosts.execute('node3', `${backup} --backup --user=mysql 2>&1 && ${backup} --prepare 2>&1`);
  await query(hosts, 'node1', 'DELETE FROM sales.orders WHERE id > 10');

  // The server of the package has run on node3 at its join.
  await hosts.execute('node3', 'crm -w resource cleanup mariadb && crm -w --force resource stop mariadb');
  await hosts.execute(
    'node3',
    'mv /var/lib/mysql /var/lib/mysql.before && mariadb-backup --copy-back --target-dir=/var/tmp/backup 2>&1',
  );
  const takeover = 'crm -y script run mariadb-takeover primary=node3';
  const output = await run(hosts, takeover, { expected: 1 });
  assert.match(output, /add replace=node1,node2/);
  await followRemedies(hosts, output, 'chown');

  // A start between the two steps must not serve the former data.
  await hosts.execute('node1', 'crm resource start mariadb; crm_resource --wait');
  assert.doesNotMatch(await hosts.execute('node1', 'crm_resource -r mariadb --locate'), /Promoted/);

  await run(hosts, `${takeover} replace=node1,node2`);
  await expectOrders(hosts, hosts.names, 1000);
  assert.doesNotMatch(await hosts.execute('node1', 'crm_mon -1'), /outside of the cluster/);
  await query(hosts, 'node3', 'INSERT INTO sales.orders VALUES (1001)');
  assert.doesNotMatch(await run(hosts, `${takeover} replace=node1,node2`), /replace the data/);
  await expectOrders(hosts, hosts.names, 1001);
}

testOnHosts(
  'the set-up of MariaDB serves the tables, or refuses',
  3,
  async (hosts, context) => {
    await createPair(hosts);
    await hosts.executeOnAll(`${SMALL_FILES}; ${COPY_UP}; systemctl -q enable --now mariadb`);
    await query(
      hosts,
      'node1',
      `${CREATE_ORDERS}; GRANT ALL ON sales.* TO shop IDENTIFIED BY 'secret'; ALTER USER root@localhost IDENTIFIED BY 'unknown'`,
    );
    await query(hosts, 'node2', 'CREATE DATABASE other; CREATE TABLE other.notes (id INT)');

    for (const [name, check] of [
      ['a refusal changes nothing', checkRefusals],
      ['a failed set-up names the way back', checkWayBack],
      ['the first run copies the tables, and its repetition replaces nothing', checkFirstRun],
      ['a new node gets a copy, and replace= a new one', checkNewNode],
      ['a takeover states the loss, and gives up only the named copy', checkTakeover],
      ['a backup that is put back begins a new database', checkBackup],
    ] as const)
      await context.test(name, () => check(hosts));
  },
  ['/usr/sbin/mariadbd', '/usr/bin/mariadb-backup'],
);
