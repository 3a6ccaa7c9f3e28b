/** Runs `docs/operating/replicated-database.md` while a client writes. `SWITCHOVERS` and `OVERLOAD_SECONDS` shorten it. */
import assert from 'node:assert/strict';
import { testOnHosts } from './lab-test.ts';
import { AGENT, CREATE_RUN_FOLDER, DATA } from './postgresql.ts';
import { AS_POSTGRES, DatabaseSite } from './postgresql-site.ts';

const { SWITCHOVERS = 20, OVERLOAD_SECONDS = 600 } = process.env;

testOnHosts(
  'daily work on three nodes causes no failure of PostgreSQL',
  4,
  async (hosts, context) => {
    const site = new DatabaseSite(hosts);
    let [primary, standby] = ['node1', 'node2'];
    const work = async (command: string, host = 'node1', status = 0): Promise<void> => {
      await site.run(host, command, status);
      if (command.includes('drain') || status !== 0) return;
      [primary, standby] = await site.expectWhole();
      assert.doesNotMatch(await site.cluster.readStatus(), /<failure /);
    };
    await site.createCluster();
    // Lab hosts share one installation. Real ones have different system identifiers.
    await site.run('node2', 'pg_dropcluster 15 main && pg_createcluster 15 main');
    assert.match(
      await site.run('node1', 'crm script run postgresql ip=10.77.0.100 primary=node1', 1),
      /replace=node2/,
    );
    const commands = await site.follow('operating/replicated-database.md', 'crm_mon');
    await site.client.start();

    await context.test('the commands of the guide, and its recipe again', async () => {
      for (const command of commands) await work(command);
      assert.doesNotMatch(
        await site.run('node2', 'crm script run postgresql ip=10.77.0.100 primary=node1 replace=node2,node3'),
        /replace|stop/,
      );
    });
    await context.test('switchovers to both kinds of standby need no repair', async () => {
      for (let i = 0; i < Number(SWITCHOVERS); i += 1) {
        const target = i % 2 === 1 ? standby : site.nodes.find(node => node !== primary && node !== standby);
        await work(`crm resource switchover postgresql ${target}`);
        assert.equal(primary, target);
      }
      assert.doesNotMatch(await site.cluster.readStatus(), /kept-\d+-(?:wal|data)/);
    });
    await context.test('pg_basebackup, ALTER SYSTEM, and overload with all connections in use', async () => {
      await work(`${AS_POSTGRES} pg_basebackup -c fast -R -D /var/lib/postgresql/backup`, primary);
      await work(
        `${AS_POSTGRES} psql -c 'ALTER SYSTEM RESET ALL' -c "ALTER SYSTEM SET work_mem = '8MB'" -c 'SELECT pg_reload_conf()'`,
        primary,
      );
      // The client has the last connection.
      const load = `${AS_POSTGRES} sh -c 'pgbench -iq && pgbench -n -c 99 -T ${Number(OVERLOAD_SECONDS) / 2}'`;
      await work(load, primary);
      await work(load, primary);
    });
    await context.test('a roll with reboots', async () => {
      await work('crm cluster roll --reboot true', 'node2', 3);
      await work('crm cluster roll --wait');
    });
    assert.deepEqual(hosts.readFencedHosts(), []);
    await context.test('a drill', () => work(`crm cluster drill fence ${primary} -y`, standby));
  },
  [DATA],
);

testOnHosts(
  'two nodes change over from pgsqlms, are restored, and wait for a person',
  3,
  async (hosts, context) => {
    const site = new DatabaseSite(hosts);
    await hosts.executeOnAll(CREATE_RUN_FOLDER);
    await site.createCluster();
    await site.follow('operating/pgsqlms.md', 'switchover');
    await site.client.start();
    await site.run(
      'node1',
      'crm -w resource stop database && crm configure delete address database postgres',
    );
    await site.run(
      'node1',
      'crm script run postgresql ip=10.77.0.100 primary=node1 && crm cluster enable --all',
    );
    assert.deepEqual(await site.expectWhole(), ['node1', 'node2']);
    assert.doesNotMatch(await site.cluster.readStatus(), /<failure |kept-/);

    await context.test('a restore from nothing finds the newest data', async () => {
      await site.run(
        'node1',
        'crm cluster backup /root/shop.backup && crm node drain node1 && sleep 5 && crm cluster stop --all',
      );
      for (const node of site.nodes)
        await site.run(node, 'rm -r /var/lib/pacemaker/cib/* /etc/corosync/corosync.conf');
      await site.run('node1', 'crm cluster restore /root/shop.backup -y');
      assert.deepEqual(await site.expectWhole(), ['node2', 'node1']);
    });
    await context.test(
      'only a person promotes an outdated standby, and gives up the newer data',
      async () => {
        await site.run(
          'node1',
          'crm -w node standby node1 && sleep 10 && crm -F cluster stop node2 && crm node online node1',
        );
        await site.waitForStates(({ node1 }) => node1 === 'waiting: only node2 is known to have all commits');
        assert.match(await site.run('node1', 'crm cluster health', 1), /postgresql-takeover primary=node1/);
        assert.match(
          await site.run('node1', 'crm script run postgresql-takeover primary=node1', 1),
          /is lost.*nothing was changed/s,
        );
        await site.run(
          'node1',
          'crm -F script run postgresql-takeover primary=node1 && crm cluster start node2',
        );
        await site.waitForStates(
          ({ node2 }) => node2 === 'conflict: it has confirmed commits that node1 lacks',
        );
        const [lost] = await site.client.listLostWrites();
        assert.match(
          await site.run(
            'node2',
            `${AS_POSTGRES} psql shop -c "SELECT FROM orders WHERE id = '${lost?.id}'"`,
          ),
          /1 row/,
        );
        assert.match(
          await site.run('node1', 'crm script run postgresql replace=node2'),
          /node2: synchronous standby/,
        );
      },
    );
    assert.deepEqual(hosts.readFencedHosts(), []);
  },
  [AGENT, DATA],
);
