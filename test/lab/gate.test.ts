/**
 * Planned work on PostgreSQL under pgbench, through the guide's pooler, and then without it. `ROUNDS` is the number of switchovers
 * (default: 2), and `POSTGRESQL_BINDIR` selects another release of the server.
 */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as wait } from 'node:timers/promises';
import { type Hosts, waitUntil } from './hosts.ts';
import { testOnHosts } from './lab-test.ts';
import { installPooler, isPaused, PGBOUNCER } from './pooler.ts';
import { DATA, MAIN_CLUSTER } from './postgresql.ts';
import { AS_POSTGRES, createSite, type DatabaseSite } from './postgresql-site.ts';

const { ROUNDS = '2', POSTGRESQL_BINDIR } = process.env;
const CLIENT = 'node3';
const AS_SHOP = 'env PGPASSWORD=secret PGUSER=shop';
const POOL = `${AS_SHOP} PGHOST=127.0.0.1 PGPORT=6432`;
const DIRECT = `${AS_SHOP} PGHOST=10.77.0.100`;

async function createDatabase(site: DatabaseSite): Promise<void> {
  if (POSTGRESQL_BINDIR === undefined) {
    await site.follow('operating/replicated-database.md', 'crm_mon');
    return;
  }

  const data = '/var/lib/pgsql/data';
  for (const node of site.nodes)
    await site.run(
      node,
      `pg_dropcluster ${MAIN_CLUSTER} && install -d -o postgres -g postgres /var/lib/pgsql`,
    );
  await site.run(
    'node1',
    `set -e; ${AS_POSTGRES} ${POSTGRESQL_BINDIR}/initdb --auth-local=peer --auth-host=reject -D ${data} >/dev/null
    echo "unix_socket_directories = '/run/postgresql'" >>${data}/postgresql.conf
    echo 'host all all 10.77.0.0/24 scram-sha-256' >>${data}/pg_hba.conf
    crm script run postgresql ip=10.77.0.100 primary=node1 bindir=${POSTGRESQL_BINDIR}
    ${AS_POSTGRES} psql -c "CREATE ROLE shop LOGIN PASSWORD 'secret'" -c 'CREATE DATABASE shop OWNER shop'`,
  );
}

/** Returns the primary and its standby. */
async function awaitCopies(site: DatabaseSite): Promise<readonly string[]> {
  const order = ['primary', 'synchronous standby'];
  const states = await site.waitForStates(states => Object.values(states).sort().join() === order.join());
  await site.run('node1', 'crm_resource --wait');
  return site.nodes.toSorted((left, right) => states[left].localeCompare(states[right]));
}

/** Each client of pgbench keeps its connection, and ends at its first error. Half of them have transactions of a second. */
async function startLoad(hosts: Hosts) {
  const query = (sql: string) => hosts.execute(CLIENT, `${POOL} psql -XAtq -c '${sql}'`);
  const script = `${hosts.sharedFolder}/sale.sql`;
  writeFileSync(
    script,
    'BEGIN;\nINSERT INTO sales VALUES (:client_id);\nSELECT pg_sleep(:client_id % 2);\nCOMMIT;\n\\sleep 100 ms\n',
  );
  await query('CREATE TABLE sales (client int)');
  await hosts.execute(
    CLIENT,
    `systemd-run -u load -p StandardOutput=file:${hosts.sharedFolder}/load ${POOL} pgbench -n -c 8 -T 7200 -f ${script}`,
  );

  return async function assertAllWork(): Promise<void> {
    const readErrors = () =>
      readFileSync(`${hosts.sharedFolder}/load`, 'utf8').match(/.*(?:error|abort).*/gi);
    const haveAllWritten = async () =>
      readErrors() !== null || (await query('SELECT count(DISTINCT client) FROM sales')) === '8\n';
    await query('DELETE FROM sales');
    await waitUntil('each client has committed again', haveAllWritten);
    assert.equal(readErrors(), null);
  };
}

/** Starts a client that awaits an answer. Its file gets the time of its end, in milliseconds. */
async function startWaitingClient(site: DatabaseSite, primary: string, way: string, file: string) {
  const mark = Date.now();
  const command = `psql -Xc "SELECT pg_sleep(600), ${mark}"; date +%s%3N >${file}`;
  await site.run(CLIENT, `setsid -f ${way} sh -c '${command}' </dev/null >/dev/null 2>&1`);
  const count = `SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep' AND query ~ '${mark}'`;
  await waitUntil('the query runs', async () => (await site.query(primary, count)) === '1');
}

testOnHosts(
  'planned work fails no transaction behind a gate, and leaves no client hanging without one',
  3,
  async (hosts, context) => {
    const site = await createSite(hosts);
    await createDatabase(site);
    const { addGate, switchOver, removeGate } = await installPooler(hosts);
    context.diagnostic(`PostgreSQL ${await site.query('node1', 'SHOW server_version')}`);
    await site.run('node1', addGate);
    await awaitCopies(site);
    const assertAllWork = await startLoad(hosts);
    await assertAllWork();

    await context.test(`${ROUNDS} switchovers`, async () => {
      for (let round = 0; round < Number(ROUNDS); round += 1) {
        const [, standby] = await awaitCopies(site);
        await site.run('node1', switchOver.replace('node2', standby));
        await assertAllWork();
      }
    });

    for (const command of ['crm cluster roll --watch 3s true', 'crm resource restart postgresql'])
      await context.test(command, async () => {
        await awaitCopies(site);
        await site.run('node1', command);
        await assertAllWork();
      });

    await context.test('an endless transaction loses only itself', async () => {
      const [primary, standby] = await awaitCopies(site);
      const file = `${hosts.sharedFolder}/endless`;
      await startWaitingClient(site, primary, POOL, file);
      await site.run('node1', `crm resource switchover postgresql ${standby} && test -s ${file}`);
      await assertAllWork();
    });

    await context.test('the health is quiet, and the removal pauses nothing', async () => {
      await awaitCopies(site);
      const health = await site.run('node1', 'crm cluster health && crm_mon -s');
      assert.doesNotMatch(health, /^WARNING.*\bgate\b|reset-connections/m);

      await site.run('node1', removeGate);
      assert.equal(await isPaused(hosts), false);
      await assertAllWork();
    });
    await hosts.execute(CLIENT, 'systemctl stop load');

    for (const command of [
      'crm resource restart postgresql-address',
      'crm resource switchover postgresql',
      'crm cluster roll --watch 3s true',
      'crm resource restart postgresql',
    ])
      await context.test(
        `without a gate, each client ends within 5 s of the address: ${command}`,
        async () => {
          const [primary] = await awaitCopies(site);
          const [address, direct, pooled] = ['address', 'direct', 'pooled'].map(
            name => `${hosts.sharedFolder}/${name}`,
          );
          const readSender = () => site.query(primary, 'SELECT pid FROM pg_stat_replication');
          const sender = await readSender();
          const watch = `ip monitor address | { grep -q "Deleted.*10.77.0.100"; date +%s%3N >${address}; }`;
          await site.run(
            primary,
            `rm -f ${address} ${direct} ${pooled}; setsid -f sh -c '${watch}' </dev/null >/dev/null 2>&1`,
          );
          await startWaitingClient(site, primary, DIRECT, direct);
          await startWaitingClient(site, primary, POOL, pooled);

          await site.run('node1', command);
          await wait(5000);
          const readTime = (file: string) => Number(readFileSync(file, 'utf8'));
          const delays = [direct, pooled].map(file => readTime(file) - readTime(address));
          context.diagnostic(
            `${command}: the clients have ended ${delays.join(' and ')} ms after the address`,
          );
          assert.ok(delays.every(delay => delay < 5000));
          if (command.endsWith('-address')) assert.equal(await readSender(), sender);
        },
      );

    await waitUntil(
      'no rule is left',
      async () => !(await hosts.executeOnAll('nft list ruleset')).join().includes('pacemaker'),
    );
    assert.deepEqual(hosts.readFencedHosts(), []);
  },
  [DATA, PGBOUNCER, POSTGRESQL_BINDIR ?? DATA],
);
