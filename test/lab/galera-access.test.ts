/** A Galera admits only its nodes, outlasts a password for root, and overwrites no databases of a new host. */
import assert from 'node:assert/strict';
import { setTimeout as wait } from 'node:timers/promises';
import { Cluster } from './cluster.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import { runCommand } from './shop.ts';

const PAIR = 'crm script run galera wsrep_cluster_address=gcomm://node1,node2';
const TRIO = `${PAIR},node3`;
const SETTINGS = '/etc/mysql/mariadb.conf.d';
const OWN_FILES = `${SETTINGS}/zz-pacemaker.cnf /etc/default/clustercheck`;
/** The disks of the hosts are memory. The folders are not the defaults of the agent. */
const CONFIGURE = `set -e; cp -a /var/lib/mysql /var/lib/mariadb; rm -r /var/lib/mysql; install -d -o mysql -g mysql /srv/innodb; mv /var/lib/mariadb/ibdata1 /srv/innodb
  printf '%s\\n' '[mariadbd]' datadir=/var/lib/mariadb innodb_data_home_dir=/srv/innodb bind-address=0.0.0.0 binlog_format=row wsrep_on=ON \\
    wsrep_provider=/usr/lib/galera/libgalera_smm.so wsrep_cluster_address=gcomm://node1,node2 wsrep_node_address=$(uname -n) \\
    innodb_log_file_size=4M wsrep_provider_options=gcache.size=8M > ${SETTINGS}/99-galera.cnf`;
const DELETE_CLUSTER =
  'rm -rf /etc/corosync/corosync.conf /etc/corosync/authkey /var/lib/pacemaker/*/* /run/crm/*';

/** This account works also after root has got a password. */
const formatSql = (statements: string): string => `runuser -u mysql -- mariadb -u mysql -Ne "${statements}"`;
const COUNT = formatSql('SELECT count(*) FROM sales.orders');

async function expectOutput(
  hosts: Hosts,
  node: string,
  command: string,
  status: number,
  text: RegExp,
): Promise<void> {
  const result = await runCommand(hosts, node, command);
  console.log(result.transcript);
  assert.equal(result.status, status, result.transcript);
  assert.match(result.output, text);
}

async function waitForOrders(hosts: Hosts, nodes: readonly string[]): Promise<void> {
  for (const node of nodes)
    await waitUntil(
      `${node} has the orders`,
      () => hosts.succeeds(node, `[ "$(${COUNT})" = 1000 ]`),
      180_000,
    );
  await hosts.execute('node1', 'crm_resource --wait');
}

/** node3 has the settings of the nodes, and starts its MariaDB. */
async function expectClosed(hosts: Hosts): Promise<void> {
  const countRefusals = async (node: string) =>
    Number(
      await hosts.execute(node, 'grep -c "10.77.0.3 not found in allowlist" /var/log/mysql/error.log; true'),
    );
  const before = [await countRefusals('node1'), await countRefusals('node2')];

  await hosts.execute(
    'node3',
    'systemd-run -q --collect -u stranger -p KillSignal=KILL mariadbd --user=mysql',
  );
  for (const [i, node] of ['node1', 'node2'].entries())
    await waitUntil(
      `${node} refuses node3`,
      async () => (await countRefusals(node)) > (before[i] ?? 0),
      30_000,
    );
  await hosts.execute('node3', 'systemctl stop stranger; test ! -e /var/lib/mariadb/sales');
}

/** Runs statements on a MariaDB outside of each Galera. */
const changeAlone = (hosts: Hosts, node: string, statements: string): Promise<string> =>
  hosts.execute(
    node,
    `rm -f /var/lib/mariadb/grastate.dat; install -d -o mysql /run/mysqld
    mariadbd --user=mysql --wsrep-on=OFF --skip-networking >/dev/null 2>&1 &
    timeout 60 sh -c 'until mariadb-admin ping; do sleep 0.2; done' >/dev/null 2>&1
    ${formatSql(statements)}; status=$?; kill $!; wait; exit $status`,
  );

testOnHosts(
  'a Galera keeps its data to its nodes',
  3,
  async (hosts, context) => {
    const pair = hosts.selectFirst(2);
    const crm = (words: string) => hosts.execute('node1', `crm ${words} && crm_resource --wait`);
    await hosts.allowSsh();
    await hosts.executeOnAll(`dpkg --force-unsafe-io -i ${buildPresentPackage(hosts)}`);
    await hosts.executeOnAll(CONFIGURE);
    await hosts.execute('node1', 'crm cluster init -y -N node1 -N node2');
    await new Cluster(hosts, 2).enableFencing();
    await hosts.execute('node1', 'crm_attribute -n load-threshold -v 10000%');

    await context.test('the recipe copies with mariadb-backup, and refuses another host', async () => {
      await changeAlone(
        hosts,
        'node1',
        'CREATE DATABASE sales; USE sales; CREATE TABLE orders (id INT PRIMARY KEY) SELECT seq id FROM seq_1_to_1000',
      );
      await hosts.execute('node1', `${PAIR} primary=node1 replace=node2`);
      await waitForOrders(hosts, pair.names);
      await hosts.execute(
        'node2',
        'test -e /srv/innodb.replaced-1/ibdata1 && grep -q wsrep_sst_mariabackup /var/log/mysql/error.log',
      );

      await expectOutput(
        hosts,
        'node1',
        'crm resource log galera',
        0,
        /the end of \/var\/log\/mysql\/error.log:\n.*WSREP/s,
      );
      await expectClosed(hosts);
    });

    await context.test('a repetition adds all that is missing, and restarts no server', async () => {
      await pair.executeOnAll(
        `rm ${OWN_FILES}; sleep 1; ${formatSql('SET wsrep_on=OFF; DELETE FROM mysql.wsrep_allowlist; DROP USER hacluster@localhost')}`,
      );
      await expectOutput(
        hosts,
        'node1',
        'crm cluster health',
        0,
        /any MariaDB .* password for root.* accepts no write/,
      );

      const processes = await pair.executeOnAll('pidof mariadbd');
      await hosts.execute('node1', PAIR);
      await expectOutput(hosts, 'node1', 'crm_mon -s', 0, /^CLUSTER OK/);
      assert.doesNotMatch(
        await hosts.execute('node1', 'crm cluster health 2>&1'),
        /WARNING.*galera|take it over/,
      );
      await expectClosed(hosts);

      // Each server has two monitors in this time.
      await hosts.execute('node1', formatSql("ALTER USER root@localhost IDENTIFIED BY 'another'"));
      await wait(22_000);
      assert.deepEqual(await pair.executeOnAll('pidof mariadbd'), processes);
    });

    await context.test('a refused login is named, and the recipe repairs it', async () => {
      await hosts.execute(
        'node2',
        formatSql('SET wsrep_on=OFF; ALTER USER hacluster@localhost ACCOUNT LOCK'),
      );
      const isNamed = () =>
        hosts.succeeds('node1', 'crm_mon -1 | grep -q "the agent cannot log in to MariaDB: .*locked"');
      await waitUntil('the status names the login', isNamed, 60_000);

      await crm('node standby node2');
      await hosts.execute('node1', `${PAIR} && crm resource cleanup galera && crm node online node2`);
      await waitForOrders(hosts, pair.names);
    });

    await context.test('the allowlist outlasts a restart of all servers', async () => {
      await crm('resource stop galera');
      await crm('resource start galera');
      await waitForOrders(hosts, pair.names);
      await expectClosed(hosts);
    });

    await context.test(
      'a new node gets a server only through the recipe, and keeps its tables aside',
      async () => {
        await changeAlone(hosts, 'node3', 'CREATE DATABASE own; CREATE TABLE own.notes (id INT)');
        await hosts.execute('node3', 'crm cluster join -y -F -c node1');
        const byHand = 'crm resource param galera-server set wsrep_cluster_address gcomm://node1,node2,node3';
        await expectOutput(hosts, 'node1', byHand, 1, /would lock out node3/);
        await expectOutput(hosts, 'node1', TRIO, 1, /node3 has databases of its own/);

        await expectOutput(hosts, 'node1', `${TRIO} replace=node3`, 0, /galera runs on node1, node2, node3/);
        await waitForOrders(hosts, hosts.names);
        await hosts.execute('node3', 'test -e /var/lib/mariadb.replaced-1/own/notes.frm');
      },
    );

    await context.test('a host that was installed again joins only with replace=', async () => {
      await crm('cluster stop node3');
      await hosts.execute('node3', `${DELETE_CLUSTER} ${OWN_FILES}`);
      await changeAlone(hosts, 'node3', 'CREATE DATABASE again; CREATE TABLE again.notes (id INT)');

      const join = 'crm cluster join -y -F -c node1';
      await expectOutput(
        hosts,
        'node3',
        join,
        1,
        /would delete the databases \(again, sales\) .*"replace=node3"/,
      );
      await hosts.execute(
        'node3',
        `${join} replace=node3; ls ${OWN_FILES} /var/lib/mariadb.replaced-2/again/notes.frm`,
      );
      await waitForOrders(hosts, hosts.names);
    });

    await context.test('a restore serves the tables of the one host that has them', async () => {
      await hosts.execute('node1', 'crm cluster backup /root/shop.backup && crm cluster stop --all');
      await hosts.executeOnAll(`${DELETE_CLUSTER} ${OWN_FILES}`);
      await changeAlone(hosts, 'node1', 'DROP USER hacluster@localhost');
      for (const node of ['node2', 'node3']) await changeAlone(hosts, node, 'DROP DATABASE sales');

      const restore = 'crm cluster restore /root/shop.backup -y';
      await expectOutput(
        hosts,
        'node1',
        restore,
        2,
        /node1: the first copy of galera-server can delete the databases \(sales\)/,
      );
      await expectOutput(hosts, 'node1', restore, 1, /node1: the first copy/);
      await expectOutput(
        hosts,
        'node1',
        `${TRIO} primary=node1 replace=node2,node3`,
        0,
        /starts when the cluster has a fence device/,
      );
      await expectOutput(hosts, 'node1', restore, 0, /all services that ran at its time run/);
      await waitForOrders(hosts, hosts.names);
    });
  },
  ['/usr/lib/galera/libgalera_smm.so', '/usr/sbin/mariadbd', '/usr/bin/mariadb-backup'],
);
