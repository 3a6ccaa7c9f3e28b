/** `crm script run galera` on hosts with Debian's settings, and with tables. */
import assert from 'node:assert/strict';
import {
  createPair,
  expectRefusal,
  findOther,
  followRemedies,
  installHalts,
  killAtPoint,
  listRemedies,
} from './database-set-up.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { testOnHosts } from './lab-test.ts';

const SET_UP = 'crm script run galera wsrep_cluster_address=gcomm://node1,node2';
const SETTINGS = '/etc/mysql/mariadb.conf.d';
const STATE = `ls -d /var/lib/mysql* /var/lib/mysql/*/ /var/lib/mysql/gra* 2>&1; cat ${SETTINGS}/*; systemctl show -p MainPID,UnitFileState mariadb`;
/** The disks of the hosts are memory. */
const SMALL_FILES = `printf '%s\\n' '[mariadbd]' innodb_log_file_size=4M wsrep_provider_options=gcache.size=8M > ${SETTINGS}/98-small.cnf`;
const ENABLE_GALERA = `printf '%s\\n' '[mariadbd]' wsrep_on=ON binlog_format=row wsrep_provider=/usr/lib/galera/libgalera_smm.so wsrep_cluster_address=gcomm://node1,node2 wsrep_node_address=$(uname -n) > ${SETTINGS}/99-galera.cnf`;
const COUNT = `mariadb -Ne 'SELECT count(*) FROM sales.orders'`;

const refuse = (hosts: Hosts, command: string, reason: RegExp): Promise<string> =>
  expectRefusal(hosts, command, { reason, stateCommand: STATE });

const addOrders = (hosts: Hosts, node: string, count = 1000): Promise<string> =>
  hosts.execute(
    node,
    `mariadb -e 'CREATE DATABASE sales; USE sales; CREATE TABLE orders (id INT PRIMARY KEY) SELECT seq id FROM seq_1_to_${count}'`,
  );

const deleteService = (hosts: Hosts): Promise<string> =>
  hosts.execute('node1', 'crm --force configure delete galera galera-server && crm_resource --wait');

/** Both hosts are as after the installation. */
async function reset(hosts: Hosts): Promise<void> {
  if (await hosts.succeeds('node1', 'crm_resource -r galera --query-xml')) await deleteService(hosts);
  await hosts.executeOnAll(`set -e; systemctl stop mariadb; rm -rf ${SETTINGS}/99-galera.cnf /var/lib/mysql/* /var/lib/mysql.*
    cp -a /root/mysql/. /var/lib/mysql; systemctl -q enable --now mariadb`);
}

async function expectOrders(hosts: Hosts, count = 1000): Promise<void> {
  assert.deepEqual((await hosts.executeOnAll(COUNT)).map(Number), [count, count]);
}

/** Starts a server of its own on a copy of the folder. */
async function countInFolder(hosts: Hosts, node: string, folder: string): Promise<number> {
  const socket = '--socket=/tmp/copy/socket';
  return Number(
    await hosts.execute(
      node,
      `rm -rf /tmp/copy; cp -a ${folder} /tmp/copy; chown mysql /tmp/copy
      mariadbd --user=mysql --datadir=/tmp/copy --wsrep-on=OFF --skip-networking --pid-file=/tmp/copy/pid ${socket} >/dev/null 2>&1 &
      timeout 60 sh -c 'until mariadb-admin ${socket} ping; do sleep 0.2; done' >/dev/null 2>&1
      ${COUNT} ${socket}; kill $!; wait`,
    ),
  );
}

testOnHosts(
  'the set-up of Galera serves the tables, or refuses',
  2,
  async (hosts, context) => {
    await createPair(hosts);
    await hosts.executeOnAll(
      `${SMALL_FILES}; systemctl start mariadb; systemctl stop mariadb; cp -a /var/lib/mysql /root`,
    );

    for (const source of hosts.names)
      await context.test(`stock settings, and tables on ${source}`, async () => {
        await reset(hosts);
        await addOrders(hosts, source);
        await hosts.execute(source, `mariadb -e 'ALTER TABLE sales.orders ENGINE=MyISAM'`);
        await followRemedies(
          hosts,
          await refuse(hosts, SET_UP, /would not replicate .* sales.orders/),
          'mariadb -e',
        );
        if (source === 'node2') await hosts.executeOnAll('systemctl stop mariadb');
        await followRemedies(hosts, await refuse(hosts, SET_UP, /are not one Galera yet/), 'printf');

        const output = await refuse(
          hosts,
          `${SET_UP.replace('crm', 'crm --force')} primary=${source}`,
          /has other databases/,
        );
        const command = `${SET_UP} ${listRemedies(output, 'primary=')[0]?.[1]}`;
        const before = await hosts.executeOnAll(STATE);
        await hosts.execute('node1', command.replace('run', 'verify'));
        assert.deepEqual(await hosts.executeOnAll(STATE), before);

        console.log(await hosts.execute('node1', command));
        await expectOrders(hosts);
        await hosts.execute(findOther(source), 'test -d /var/lib/mysql.replaced-1/mysql');
      });

    await context.test('the first command is harmless later, also after a deletion', async () => {
      const first = `${SET_UP} primary=node2 replace=node1`;
      assert.match(await hosts.execute('node1', first), /exists already/);

      await hosts.execute('node1', 'crm node standby node2 && crm_resource --wait');
      await hosts.execute('node1', `mariadb -e 'INSERT INTO sales.orders VALUES (0)'`);
      await deleteService(hosts);
      await hosts.execute('node1', 'crm node online node2');
      const output = await refuse(hosts, first, /node1 is in one Galera with node2/);
      await hosts.execute('node1', `${SET_UP} ${listRemedies(output, 'primary=')[0]?.[1]}`);
      await expectOrders(hosts, 1001);
    });

    await context.test('a Galera that runs from its units needs no further value', async () => {
      await deleteService(hosts);
      await hosts.execute(
        'node1',
        `sed -i '/^safe_to_bootstrap/s/0/1/' /var/lib/mysql/grastate.dat; galera_new_cluster`,
      );
      await hosts.execute('node2', 'systemctl start mariadb');

      await hosts.execute('node1', SET_UP);
      await expectOrders(hosts, 1001);
    });

    await context.test(
      'a server leaves its Galera by the named command, and root can have a password',
      async () => {
        const command = `${SET_UP} primary=node1 replace=node2`;
        await deleteService(hosts);
        const output = await refuse(hosts, command, /node2 is in one Galera with node1/);
        await hosts.execute('node1', listRemedies(output, 'rm ')[0]?.[1] ?? '');

        await hosts.execute(
          'node1',
          `sed -i s/wsrep_on=ON/wsrep_on=OFF/ ${SETTINGS}/99-galera.cnf; systemctl start mariadb
        sed -i s/wsrep_on=OFF/wsrep_on=ON/ ${SETTINGS}/99-galera.cnf; mariadb -e "ALTER USER root@localhost IDENTIFIED BY 'root'"`,
        );
        await hosts.execute('node1', command);
        assert.deepEqual((await hosts.executeOnAll(`${COUNT} -proot`)).map(Number), [1001, 1001]);
        await deleteService(hosts);
      },
    );

    await context.test(
      'a set-up that is killed at any point keeps the tables of both hosts, and can be repeated',
      async () => {
        const command = `${SET_UP} primary=node1 replace=node2`;
        await installHalts(hosts, { mysqladmin: '*ping', systemctl: 'disable*' });

        for (let point = 1, isKilled = true; isKilled; point += 1) {
          await reset(hosts);
          await hosts.execute('node1', 'crm configure property stop-all-resources=true');
          await addOrders(hosts, 'node1');
          await addOrders(hosts, 'node2', 7);
          await hosts.executeOnAll(ENABLE_GALERA);

          isKilled = await killAtPoint(hosts, command, point);
          await hosts.execute('node1', command);
          const counts = await Promise.all([
            countInFolder(hosts, 'node1', '/var/lib/mysql'),
            countInFolder(hosts, 'node2', '/var/lib/mysql.replaced-1'),
          ]);
          assert.deepEqual(counts, [1000, 7], `point ${point}`);
          assert.ok(isKilled || point > 7, `only ${point} points`);
        }

        await hosts.execute('node1', 'crm configure property stop-all-resources=false');
        await waitUntil('node2 has joined', () => hosts.succeeds('node2', COUNT), 300_000);
        await expectOrders(hosts);
      },
    );
  },
  ['/usr/lib/galera/libgalera_smm.so', '/usr/sbin/mariadbd', '/usr/bin/mariadb-backup'],
);
