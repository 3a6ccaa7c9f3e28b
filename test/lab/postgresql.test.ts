/** Runs `docs/operating/replicated-database.md` while a client writes. docs/internals/postgresql.md lists the variables. */
import assert from 'node:assert/strict';
import { setTimeout as wait } from 'node:timers/promises';
import { waitUntil } from './hosts.ts';
import { buildPresentPackage, sharePackage, testOnHosts } from './lab-test.ts';
import {
  AGENT,
  BINDIR,
  CREATE_RUN_FOLDER,
  DATA,
  MAIN_CLUSTER,
  SETTINGS,
  SLOW_MS,
  setUpPgsqlms,
} from './postgresql.ts';
import { listSteps, PowerCuts } from './postgresql-power-cuts.ts';
import { AS_POSTGRES, createSite, type DatabaseSite } from './postgresql-site.ts';
import { buildReleasedPackage, PREVIOUS } from './releases.ts';

const {
  SWITCHOVERS = 20,
  OVERLOAD_SECONDS = 600,
  PGBENCH_SCALE = 70,
  POSTGRESQL_BINDIR = BINDIR,
} = process.env;

async function removePrimary(site: DatabaseSite): Promise<void> {
  const [primary, standby] = await site.expectWhole();
  await site.run(standby, `crm cluster remove -y ${primary}`);
  await site.waitForStates(states => states[standby] === 'primary', standby);
  assert.doesNotMatch(await site.run(standby, 'crm_mon -1A'), /wal-archive/);
  assert.deepEqual(await site.client.listLostWrites(), []);
}

testOnHosts(
  'daily work on three nodes causes no failure of PostgreSQL',
  4,
  async (hosts, context) => {
    const site = await createSite(hosts);
    let [primary, standby] = ['node1', 'node2'];
    const work = async (command: string, host = 'node1'): Promise<void> => {
      await site.run(host, command);
      if (command.includes('drain')) return;
      [primary, standby] = await site.expectWhole();
      await site.expectNoFailure();
    };
    // Lab hosts share one installation. Real ones have different system identifiers.
    await site.run('node2', `pg_dropcluster ${MAIN_CLUSTER} && pg_createcluster ${MAIN_CLUSTER}`);
    assert.match(
      await site.run('node1', 'crm script run postgresql ip=10.77.0.100 primary=node1', 1),
      /replace=node2/,
    );
    await hosts.writeFile(`${SETTINGS}/conf.d/archive.conf`, "archive_mode = on\narchive_command = 'true'\n");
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
      assert.doesNotMatch(await site.run('node1', 'crm_mon -1A'), /kept-\d+-(?:wal|data)/);
    });
    await context.test('pg_basebackup and ALTER SYSTEM', async () => {
      await work(`${AS_POSTGRES} pg_basebackup -c fast -R -D /var/lib/postgresql/backup`, primary);
      await work(
        `${AS_POSTGRES} psql -c 'ALTER SYSTEM RESET ALL' -c "ALTER SYSTEM SET work_mem = '8MB'" -c 'SELECT pg_reload_conf()'`,
        primary,
      );
    });
    await context.test('the removal of the primary leaves no hole in the archive', () => removePrimary(site));
    assert.deepEqual(hosts.readFencedHosts(), []);
  },
  [DATA],
);

testOnHosts(
  'overload and a roll cause no failure, and a drill passes',
  4,
  async (hosts, context) => {
    const site = await createSite(hosts);
    await site.follow('operating/replicated-database.md', 'crm_mon');
    await context.test('overload with all connections in use', async () => {
      await site.run(
        'node1',
        `${AS_POSTGRES} pgbench -iq -s 3 && systemd-run -u load --uid postgres pgbench -n -c 100 -T ${OVERLOAD_SECONDS}`,
      );
      await wait(500 * Number(OVERLOAD_SECONDS));
      assert.match(
        await site.run('node1', `cat /proc/loadavg; ${AS_POSTGRES} psql -l`, 2),
        /too many clients/,
      );
      const report = await site.run(
        'node1',
        'while systemctl -q is-active load; do sleep 5; done; journalctl -o cat -u load',
      );
      assert.match(report, /failed transactions: 0/);
      assert.doesNotMatch(report, /aborted/);
      await site.expectNoFailure();
    });
    await site.client.start();
    await context.test('a roll with reboots', async () => {
      assert.equal((await site.expectWhole())[0], 'node1');
      // node3 is the first to reboot, and continues the roll.
      await site.run('node2', 'crm cluster roll --reboot true', 3);
      await site.run('node3', 'crm cluster roll --wait');
      await site.expectNoFailure();
    });
    assert.deepEqual(hosts.readFencedHosts(), []);
    await context.test('a drill', async () => {
      const [primary, standby] = await site.expectWhole();
      await site.run(standby, `crm cluster drill fence ${primary} -y`);
      // The drill moves the primary back.
      assert.equal((await site.expectWhole())[0], primary);
    });
  },
  [DATA],
);

testOnHosts(
  'two nodes change over from pgsqlms, are restored, and wait for a person',
  3,
  async (hosts, context) => {
    const site = await createSite(hosts);
    await hosts.executeOnAll(CREATE_RUN_FOLDER);
    await setUpPgsqlms(hosts, site.nodes);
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
    assert.doesNotMatch(await site.run('node1', 'crm_mon -1Af'), /Failed|kept-/);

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

testOnHosts(
  'in the upstream layout, an old CIB and a restored disk destroy no commit',
  3,
  async (hosts, context) => {
    const site = await createSite(hosts);
    const home = '/var/lib/pgsql';
    for (const node of site.nodes)
      await site.run(node, `pg_dropcluster ${MAIN_CLUSTER} && install -d -o postgres -g postgres ${home}`);
    await site.run(
      'node1',
      `set -e; ${AS_POSTGRES} ${POSTGRESQL_BINDIR}/initdb --auth-local=peer --auth-host=reject -D ${home}/data >/dev/null
      echo "unix_socket_directories = '/tmp'" >>${home}/data/postgresql.conf
      echo 'host all all 10.77.0.0/24 scram-sha-256' >>${home}/data/pg_hba.conf
      crm script run postgresql ip=10.77.0.100 primary=node1 bindir=${POSTGRESQL_BINDIR}
      ${AS_POSTGRES} psql -h /tmp -c "CREATE ROLE shop LOGIN PASSWORD 'secret'" -c 'CREATE DATABASE shop OWNER shop' -c 'SHOW server_version'`,
    );
    await site.client.start();
    await site.expectWhole();
    const loadOldCib = 'cibadmin --replace -o crm_config -x /root/old.xml';
    await site.run('node1', 'cibadmin -Q -o crm_config >/root/old.xml');

    await context.test('a running primary replaces an old record', async () => {
      await site.run('node1', `crm resource switchover postgresql node2 && ${loadOldCib}`);
      assert.deepEqual(await site.expectWhole(), ['node2', 'node1']);
      await site.expectNoFailure();
    });
    await context.test('the outdated primary of an old record is not promoted', async () => {
      await site.run(
        'node1',
        `crm -w node standby node1 && sleep 5 && crm -w resource stop postgresql && ${loadOldCib} &&
        crm node online node1 && crm resource start postgresql`,
      );
      assert.deepEqual(await site.expectWhole(), ['node2', 'node1']);
    });
    await context.test('a primary that returns from a snapshot follows its standby', async () => {
      const whileStopped = (command: string) =>
        site.run('node2', `crm -w resource stop postgresql && ${command} && crm resource start postgresql`);
      await whileStopped(`cp -a ${home} /root/snapshot`);
      assert.deepEqual(await site.expectWhole(), ['node2', 'node1']);
      await whileStopped(`rm -r ${home} && mv /root/snapshot ${home}`);
      assert.deepEqual(await site.expectWhole(), ['node1', 'node2']);
    });
    assert.deepEqual(hosts.readFencedHosts(), []);
    await context.test('a power cut of the primary', async () => {
      await hosts.control('kill', 'node1');
      assert.deepEqual(await site.expectWhole(), ['node2', 'node1']);
    });
  },
  [DATA],
);

testOnHosts(
  'two nodes heal from a power cut in each step of a promotion, a rewind and a copy',
  3,
  async hosts => {
    const site = await createSite(hosts);
    const cuts = new PowerCuts(site, host => hosts.control('kill', host));
    await cuts.installLibrary();
    await site.follow('operating/replicated-database.md', 'crm_mon');
    await cuts.startLoad({ scale: Number(PGBENCH_SCALE), rate: 20 });
    const needsCopy = 'rewind: the files are half changed';
    await cuts.failOver({
      promotion: listSteps('promotion'),
      repair: listSteps('rewind').filter(step => step !== needsCopy),
    });
    await cuts.failOver({ repair: [needsCopy, ...listSteps('copy')] });
    await cuts.expectConsistentCopies();
  },
  [DATA],
);

testOnHosts(
  'a database of the release before is upgraded host by host, and heals from power cuts while its archive hangs',
  3,
  async hosts => {
    const site = await createSite(hosts, sharePackage(hosts, buildReleasedPackage(PREVIOUS)));
    const cuts = new PowerCuts(site, host => hosts.control('kill', host));
    const servers = hosts.selectFirst(2);
    await cuts.installLibrary();
    await servers.executeOnAll(
      `printf '%s\\n' 'archive_mode = on' "archive_command = 'while test -e /srv/hangs; do sleep 1; done'" "restore_command = 'sleep 3600'" >${SETTINGS}/conf.d/archive.conf`,
    );
    await site.follow('operating/replicated-database.md', 'crm_mon');
    await cuts.startLoad({ scale: 1, rate: 5 });
    const present = buildPresentPackage(hosts);
    const upgrade = (host: string) => site.run(host, `dpkg -i ${present} && sleep 20 && crm_resource --wait`);
    await upgrade('node2');
    // Each release follows a promotion by the other.
    await cuts.failOver({});
    await cuts.failOver({ promotion: ['promotion: the new timeline has a history'] });
    await upgrade('node1');
    await servers.executeOnAll('touch /srv/hangs');
    const [primary] = await site.expectWhole();
    await site.run(primary, `${AS_POSTGRES} psql -c 'SELECT pg_switch_wal()'`);
    await cuts.failOver({
      promotion: listSteps('promotion'),
      repair: ['rewind: the files are half changed', ...listSteps('copy')],
    });
    await cuts.expectConsistentCopies();
    assert.match(await site.run('node1', 'crm_mon -1A'), /wal-archive\s+: pending/);
    await servers.executeOnAll('rm /srv/hangs');
    await waitUntil(
      'the archive is whole',
      () => hosts.succeeds('node1', 'sleep 2; crm_mon -1A >/tmp/status && ! grep wal-archive /tmp/status'),
      SLOW_MS,
    );
  },
  [DATA],
);
