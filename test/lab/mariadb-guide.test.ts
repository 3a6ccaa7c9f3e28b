/** Types the commands of the guide to MariaDB, and asks a client for the result of each section. */
import assert from 'node:assert/strict';
import { type Hosts, waitUntil } from './hosts.ts';
import { testOnHosts } from './lab-test.ts';
import { readParts } from './manual.ts';
import { createCluster, DATA, formatOptionFile, NEEDED_FILES, SMALL_SERVER } from './mariadb.ts';

const ADDRESS = '10.77.0.105';

/** An overlay cannot rename a folder of the machine. */
const INSTALL = `set -e; ${formatOptionFile('98-small', [...SMALL_SERVER, 'innodb-use-native-aio=0'])}
  cp -a ${DATA} ${DATA}-new; rm -r ${DATA}; mv ${DATA}-new ${DATA}; systemctl -q enable --now mariadb`;

const query = async (hosts: Hosts, sql: string): Promise<string> =>
  (await hosts.execute('node3', `mariadb -h ${ADDRESS} -u shop -psecret shop -BN -e '${sql}'`)).trim();

testOnHosts(
  'the guide to MariaDB works as written',
  3,
  async hosts => {
    await Promise.all([hosts.executeOnAll(INSTALL), createCluster(hosts)]);

    const parts = readParts('operating/mariadb.md', hosts.names);
    const typeUpTo = async (pattern: RegExp): Promise<void> => {
      const count = parts.findIndex(({ commands }) => commands.some(line => pattern.test(line))) + 1;
      for (const part of parts.splice(0, count))
        for (const command of part.commands)
          for (const host of part.hosts)
            console.log(`${host}# ${command}\n${await hosts.execute(host, `${command} </dev/null`)}`);
    };

    await typeUpTo(/CREATE DATABASE/);
    await query(hosts, 'CREATE TABLE orders (id INT PRIMARY KEY); INSERT INTO orders VALUES (1), (2)');

    await typeUpTo(/resource restart/);
    assert.equal(await query(hosts, 'SELECT COUNT(*) FROM orders'), '2');

    await typeUpTo(/--prepare/);
    await query(hosts, 'DROP TABLE orders');

    await typeUpTo(/mariadb-takeover/);
    assert.deepEqual(parts, []);
    await query(hosts, 'INSERT INTO orders VALUES (3)');
    for (const node of hosts.names) {
      const hasAllOrders = () =>
        hosts.succeeds(node, 'mariadb -BN -e "SELECT COUNT(*) FROM shop.orders" | grep -qx 3');
      await waitUntil(`${node} has the orders of the backup, and the new one`, hasAllOrders);
    }
  },
  NEEDED_FILES,
);
