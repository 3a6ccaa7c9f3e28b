/** Planned work on a replicated MariaDB with three nodes, under a client on a fourth host. No confirmed row may be lost. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { type Hosts, waitUntil } from './hosts.ts';
import { testOnHosts } from './lab-test.ts';
import {
  ADDRESS,
  CREATE_SHOP,
  createCluster,
  DATA,
  formatServerOptions,
  formatSetUp,
  NEEDED_FILES,
  SMALL_SERVER,
} from './mariadb.ts';
import { runCommand } from './shop.ts';

const NODES = ['node1', 'node2', 'node3'];
const CLIENT = 'node4';
const PATIENCE_MS = 180_000;

/** The client pauses while the file `closed` exists, and holds the lock during each insert. All hosts have that folder. */
const formatGate = (folder: string): string => `#!/bin/sh
[ "$1" = close ] || exec rm -f ${folder}/closed
touch ${folder}/closed
flock ${folder}/lock true
`;

/** Prints the id of each row, and whether its commit was confirmed. */
const formatWriter = (folder: string): string => `#!/bin/sh
exec 9>${folder}/lock
for id in $(seq 1000000); do
  flock 9
  if [ -e ${folder}/closed ]; then :
  elif timeout 90 mariadb -h ${ADDRESS} -u shop -psecret -e "INSERT INTO shop.orders (id) VALUES ($id)"; then echo "$id confirmed"
  else echo "$id failed"; fi
  flock -u 9
  sleep 0.2
done
`;

async function run(hosts: Hosts, command: string, node = 'node1'): Promise<string> {
  const { status, output, transcript } = await runCommand(hosts, node, `{ ${command}; }`);
  console.log(`${new Date().toISOString()} ${transcript}`);
  assert.equal(status, 0, transcript);
  return output;
}

const query = async (hosts: Hosts, node: string, sql: string): Promise<string> =>
  (await hosts.execute(node, `mariadb -BNe '${sql}'`)).trim();

const listRows = (hosts: Hosts, result: 'confirmed' | 'failed'): readonly string[] =>
  readFileSync(`${hosts.sharedFolder}/rows`, 'utf8').match(new RegExp(`^\\d+(?= ${result}$)`, 'gm')) ?? [];

async function listLostRows(hosts: Hosts, node: string, confirmed: readonly string[]) {
  const stored = new Set((await query(hosts, node, 'SELECT id FROM shop.orders')).split('\n'));
  return confirmed.filter(id => !stored.has(id));
}

async function setUp(hosts: Hosts): Promise<void> {
  const servers = hosts.selectFirst(NODES.length);
  await createCluster(servers);
  await servers.executeOnAll(formatServerOptions(SMALL_SERVER));
  // An overlay cannot rename a folder of the machine.
  await servers.executeOnAll(`cp -a ${DATA} ${DATA}.new && rm -r ${DATA} && mv ${DATA}.new ${DATA}`);
  await hosts.execute('node1', `systemctl enable -q --now mariadb && ${CREATE_SHOP}`);
  await run(hosts, formatSetUp(NODES));

  await servers.writeFile('/root/gate', formatGate(hosts.sharedFolder));
  await hosts.writeFile('/root/writer', formatWriter(hosts.sharedFolder));
  await hosts.execute(
    CLIENT,
    `systemd-run -u writer -p StandardOutput=file:${hosts.sharedFolder}/rows -p StandardError=journal sh /root/writer`,
  );
}

/** Waits for all copies and for a new commit, and checks the rows. Returns the primary, its synchronous standby, and the third node. */
async function expectWhole(hosts: Hosts): Promise<readonly string[]> {
  const expected = ['primary', 'synchronous standby', 'standby'];
  let nodes: readonly (string | undefined)[] = [];
  const hasAllCopies = async (): Promise<boolean> => {
    const text = await hosts.execute('node1', 'attrd_updater -QA -n mariadb-server-state');
    nodes = expected.map(state => new RegExp(`host="(\\w+)" value="${state}"`).exec(text)?.[1]);
    return !nodes.includes(undefined);
  };
  await hosts.execute('node1', 'crm_resource --wait');
  await waitUntil('each copy has its role', hasAllCopies, PATIENCE_MS);

  const count = listRows(hosts, 'confirmed').length;
  await waitUntil('the client commits', async () => listRows(hosts, 'confirmed').length > count, PATIENCE_MS);
  assert.deepEqual(await listLostRows(hosts, nodes[0], listRows(hosts, 'confirmed')), []);
  return nodes;
}

const readHealth = (hosts: Hosts): Promise<string> => run(hosts, 'crm cluster health || true');

testOnHosts(
  'planned work on a replicated MariaDB loses no confirmed row',
  4,
  async (hosts, context) => {
    await setUp(hosts);
    const listPids = () => hosts.selectFirst(NODES.length).executeOnAll('cat /run/mysqld/mysqld.pid');

    await context.test('the health is quiet, and the list and the log show the copies', async () => {
      const [primary, standby, third] = await expectWhole(hosts);
      assert.doesNotMatch(await readHealth(hosts), /^(?:WARNING|ERROR).*mariadb|PostgreSQL/m);
      assert.match(
        await run(hosts, 'crm service list'),
        new RegExp(`primary on ${primary} .*synchronous standby: ${standby}; standby: ${third}`),
      );
      assert.match(await run(hosts, `crm resource log mariadb ${primary}`), /pacemaker: promotion: /);
    });

    for (const [target, index] of [
      ['the standby', 1],
      ['the third node', 2],
    ] as const)
      await context.test(`a switchover to ${target} restarts no server`, async () => {
        const node = (await expectWhole(hosts))[index];
        const pids = await listPids();
        await run(hosts, `crm resource switchover mariadb ${node}`);

        assert.equal((await expectWhole(hosts))[0], node);
        assert.deepEqual(await listPids(), pids);
      });

    await context.test('a drill of the primary promotes its standby', async () => {
      const [, standby] = await expectWhole(hosts);
      await run(hosts, 'crm --force cluster drill service mariadb-server --stay');
      assert.equal((await expectWhole(hosts))[0], standby);
    });

    await run(
      hosts,
      'crm -w script run gate id=gate resource=mariadb close="sh /root/gate close" open="sh /root/gate open" lease=5m patience=20s',
    );
    await run(hosts, 'crm -w resource param mariadb-server set strict true');
    for (const command of [
      'crm resource switchover mariadb',
      'crm node drain PRIMARY && crm -w node online PRIMARY',
      'crm cluster roll --watch 3s true',
      'crm resource restart mariadb',
    ])
      await context.test(`behind a gate, and with strict=true, no insert fails: ${command}`, async () => {
        const [primary] = await expectWhole(hosts);
        const failed = listRows(hosts, 'failed');
        await run(hosts, command.replaceAll('PRIMARY', primary));

        await expectWhole(hosts);
        assert.deepEqual(listRows(hosts, 'failed'), failed);
      });

    await context.test('the health names a later MyISAM table, and the faults of a host', async () => {
      const [primary, , third] = await expectWhole(hosts);
      await query(hosts, primary, 'CREATE TABLE shop.visits (id INT) ENGINE=MyISAM');
      await hosts.execute(third, 'systemctl enable -q mariadb; mv /usr/bin/mariadb-backup /root');
      await waitUntil(
        'the monitoring warns',
        () => hosts.succeeds('node1', 'crm_mon -s | grep -q shop.visits'),
        PATIENCE_MS,
      );

      const health = await readHealth(hosts);
      await hosts.execute(third, 'systemctl disable -q mariadb; mv /root/mariadb-backup /usr/bin');
      await query(hosts, primary, 'DROP TABLE shop.visits');
      assert.match(health, /tables or events .*shop.visits \(MyISAM\)/);
      assert.match(health, new RegExp(`${third}.*mariadb.service is enabled`));
      assert.match(health, new RegExp(`${third}.*mariadb-backup`));
    });

    await run(hosts, 'crm -w service remove gate');
    await context.test('an undo brings a removed database back', async () => {
      await expectWhole(hosts);
      await run(hosts, 'crm -w service remove mariadb');
      for (const node of NODES) assert.equal(await hosts.succeeds(node, 'pidof mariadbd'), false, node);

      await run(hosts, 'crm -w configure undo');
      await expectWhole(hosts);
    });

    await context.test(
      'after its removal, the printed steps give a plain MariaDB with all rows',
      async () => {
        await expectWhole(hosts);
        const output = await run(hosts, 'crm -w service remove mariadb');
        const [, node] = /newest data of mariadb are on (\w+)/.exec(output);
        const [, stamp, file, folder, start] =
          /delete (\S+) and (\S+) \(on Debian in (\S+)\), and run "(.*)"/.exec(output);
        await hosts.execute(CLIENT, 'systemctl stop writer');

        await run(hosts, `rm ${stamp} ${folder}/${file} && ${start}`, node);
        assert.deepEqual(await listLostRows(hosts, node, listRows(hosts, 'confirmed')), []);
        await run(hosts, 'mariadb -u shop -psecret -e "INSERT INTO shop.orders (id) VALUES (0)"', node);
        assert.equal(await query(hosts, node, 'SHOW SLAVE STATUS'), '');
        context.diagnostic(`${listRows(hosts, 'confirmed').length} confirmed rows`);
      },
    );
  },
  NEEDED_FILES,
);
