/** Restarts with wrong and right settings, and a standby that stays away from a small disk, while a client writes. */
import assert from 'node:assert/strict';
import { type Hosts, waitUntil } from './hosts.ts';
import { testOnHosts } from './lab-test.ts';
import { DATA, SETTINGS, SLOW_MS } from './postgresql.ts';
import { createSite, type DatabaseSite } from './postgresql-site.ts';

const RESTART = 'crm resource restart postgresql';
const callApi = (path: string) =>
  `curl -s -X POST -H "Authorization: Bearer $(pacemaker-web --show-address | sed 's/.*key=//')" http://127.0.0.1:7630/api/v1/${path}`;
const RESTART_BY_API = callApi('resources/postgresql/restart');

const setOnAll = (hosts: Hosts, line: string) => hosts.writeFile(`${SETTINGS}/conf.d/new.conf`, `${line}\n`);

const awaitWrite = ({ client }: DatabaseSite, begin = Date.now()) =>
  waitUntil('the client writes', async () => client.readWrites().at(-1)?.time > begin, SLOW_MS);

const SLOT_REFUSAL = /the logical slot feed of postgresql would stay behind.*--may-lose feed accepts that/;
const TABLE_WARNING = /empties the unlogged tables/;

/** A script can create a slot or a table just before its command, so there is no pause. */
async function expectGuardedMoves(site: DatabaseSite): Promise<void> {
  const createSlot = (node: string, name = 'feed') =>
    site.query(node, `SELECT pg_create_logical_replication_slot('${name}', 'pgoutput')`);
  const dropSlots = (node: string) =>
    site.query(
      node,
      "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE plugin > ''",
    );

  const [first, second] = await site.expectWhole();
  await site.query(first, 'CREATE UNLOGGED TABLE baskets AS SELECT 1');
  assert.match(await site.run('node1', `${RESTART} --force`, 1), /baskets.*--may-empty/);

  await createSlot(first);
  for (const command of [
    `node standby ${first}`,
    `resource ban postgresql ${first}`,
    `resource restart postgresql ${first}`,
    `cluster drill service postgresql-server -y`,
  ])
    assert.match(await site.run('node1', `crm ${command}`, 1), SLOT_REFUSAL);
  assert.match(await site.run('node2', callApi(`nodes/${first}/standby`)), SLOT_REFUSAL);
  assert.deepEqual(await site.expectWhole(), [first, second]);
  await dropSlots(first);

  for (const [move, cleanup] of [
    ['node standby SOURCE', 'node online SOURCE'],
    ['resource move postgresql TARGET', 'resource clear postgresql'],
    ['resource switchover postgresql TARGET', 'resource clear postgresql'],
  ]) {
    const [source, target] = await site.expectWhole();
    const format = (command: string) =>
      `crm -w ${command.replace('SOURCE', source).replace('TARGET', target)}`;
    await site.query(source, 'INSERT INTO baskets SELECT 1');
    await createSlot(source);
    assert.match(await site.run('node1', format(move), 1), SLOT_REFUSAL);

    assert.match(await site.run('node1', `${format(move)} --may-lose feed`), TABLE_WARNING);
    await site.run('node1', format(cleanup));
    assert.deepEqual(await site.expectWhole(), [target, source]);
    await dropSlots(source);
  }
}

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
      await site.run('node1', `${RESTART} ${standby}`);
      assert.equal(await readStart(), start);
      const [, successor] = await site.expectWhole();

      await setOnAll(hosts, 'shared_bufers = 64MB');
      assert.match(
        await site.run('node2', RESTART, 1),
        /unrecognized configuration parameter "shared_bufers"/,
      );
      await site.run('node2', 'systemctl start pacemaker-web; sleep 15');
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

      await setOnAll(hosts, "shared_preload_libraries = 'pg_stat_statements'\nwal_level = logical");
      await site.run('node1', 'crm resource cleanup postgresql');
      await site.expectWhole();
      assert.match(await site.run('node1', RESTART), /on the standby node\d first/);
      await site.expectWhole();
      for (const node of site.nodes)
        assert.equal(await site.query(node, 'SHOW shared_preload_libraries'), 'pg_stat_statements');
      if (servers === 2) await expectGuardedMoves(site);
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
      `cd ${DATA}/.. && cp -a . /tmp/data && mount -t tmpfs -o size=500m small . && cp -a /tmp/data/. ${DATA.replace(/main$/, '')}`,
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
