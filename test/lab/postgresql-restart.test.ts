/** Restarts with wrong and right settings, and a standby that stays away from a small disk, while a client writes. */
import assert from 'node:assert/strict';
import { type Hosts, waitUntil } from './hosts.ts';
import { testOnHosts } from './lab-test.ts';
import { DATA, SLOW_MS } from './postgresql.ts';
import { createSite, type DatabaseSite } from './postgresql-site.ts';

const RESTART = 'crm resource restart postgresql';
const RESTART_BY_API = `curl -s -H "Authorization: Bearer $(pacemaker-web --show-address | sed 's/.*key=//')" \\
  -d '{"steps":[{"verb":"restart","subject":"postgresql"}]}' http://127.0.0.1:7630/api/v1/changes`;

const setOnAll = (hosts: Hosts, line: string) =>
  hosts.writeFile('/etc/postgresql/15/main/conf.d/new.conf', `${line}\n`);

const awaitWrite = ({ client }: DatabaseSite, begin = Date.now()) =>
  waitUntil('the client writes', async () => client.readWrites().at(-1)?.time > begin, SLOW_MS);

for (const servers of [2, 3])
  testOnHosts(
    `a restart on ${servers} servers spares the primary if a setting is wrong`,
    servers + 1,
    async hosts => {
      const site = await createSite(hosts);
      await site.follow('operating/replicated-database.md', 'crm_mon');
      await site.client.start();
      const [primary, standby] = await site.expectWhole();
      const readStart = () => site.query(primary, 'SELECT pg_postmaster_start_time()');
      const start = await readStart();

      assert.match(await site.run('node1', `${RESTART} node9`, 1), /node9 does not exist/);
      assert.match(await site.run('node1', `${RESTART} ${primary}`, 1), /would move the primary/);
      await site.run('node1', `${RESTART} ${standby}`);
      assert.equal(await readStart(), start);
      const [, successor] = await site.expectWhole();

      await setOnAll(hosts, 'shared_bufers = 64MB');
      assert.match(
        await site.run('node2', RESTART, 1),
        /unrecognized configuration parameter "shared_bufers"/,
      );
      await site.run('node2', 'systemctl start pacemaker-web; sleep 10');
      assert.match(await site.run('node2', RESTART_BY_API), /have an error: line 1 of \S+new.conf/);

      await setOnAll(hosts, "shared_preload_libraries = 'pg_stat_statement'");
      assert.match(
        await (servers === 2
          ? site.run('node2', `sleep 5; ${RESTART_BY_API}`)
          : site.run('node2', RESTART, 1)),
        new RegExp(`on ${successor} has failed: .*could not access file .{1,2}pg_stat_statement`),
      );
      await awaitWrite(site);
      assert.equal(await readStart(), start);

      await setOnAll(hosts, "shared_preload_libraries = 'pg_stat_statements'");
      await site.run('node1', 'crm resource cleanup postgresql');
      await site.expectWhole();
      assert.match(await site.run('node1', RESTART), /on the standby node\d first/);
      await site.expectWhole();
      for (const node of site.nodes)
        assert.equal(await site.query(node, 'SHOW shared_preload_libraries'), 'pg_stat_statements');
      assert.deepEqual(hosts.readFencedHosts(), []);
    },
    [DATA],
  );

testOnHosts(
  'a primary on a small disk keeps taking writes while its standby is away, also in maintenance',
  3,
  async hosts => {
    const site = await createSite(hosts);
    await hosts.executeOnAll(
      `cd ${DATA}/.. && cp -a . /tmp/15 && mount -t tmpfs -o size=500m small . && cp -a /tmp/15/. ${DATA.replace(/main$/, '')}`,
    );
    await setOnAll(hosts, 'max_wal_size = 64MB\nmin_wal_size = 32MB');
    await site.follow('operating/replicated-database.md', 'crm_mon');
    await site.client.start();
    await site.expectWhole();
    const awaitKept = (size: string) =>
      waitUntil(size, async () => (await site.client.query('SHOW wal_keep_size')).trim() === size, SLOW_MS);
    const writeFiles = async (count: number): Promise<void> => {
      for (let i = 0; i < count; i += 1) {
        await site.query('node1', "SELECT pg_logical_emit_message(false, '', ''), pg_switch_wal()");
        if (i % 2 === 1) await site.query('node1', 'CHECKPOINT');
      }
    };

    await site.run('node1', 'crm -w node standby node2');
    await awaitKept('125MB');
    await writeFiles(6);
    await site.run('node1', 'crm -w node online node2');
    await site.expectWhole();
    assert.doesNotMatch(await site.run('node2', `ls ${DATA}.cluster`), /kept-\d+-data/);
    await awaitKept('64MB');

    await site.run('node1', 'crm -w node standby node2');
    await awaitKept('125MB');
    await site.run('node1', 'crm -w maintenance on');
    await writeFiles(40);
    await awaitWrite(site);
    await site.run('node1', 'crm -w maintenance off');
    await site.run(
      'node1',
      `fallocate -l $(($(df --output=avail ${DATA} | tail -n 1) - 50000))K ${DATA}/../dump`,
    );
    await awaitKept('64MB');
    await awaitWrite(site);
    await site.expectNoFailure();
  },
  [DATA],
);
