/** Leaves a database alone with faults and planned work, and judges it and its backups from outside. docs/internals/postgresql.md lists the variables. */
import assert from 'node:assert/strict';
import { setTimeout as wait } from 'node:timers/promises';
import { Random } from '../../src/core/base/random.ts';
import {
  CONDITIONS,
  countUnrestorable,
  createArchive,
  setCondition,
  takeBackup,
} from './database-judge/archive.ts';
import { FAULTS } from './database-judge/faults.ts';
import { MANAGERS } from './database-judge/managers.ts';
import { formatVerdicts, Pool } from './database-judge/pool.ts';
import { SECOND_DISK, Servers } from './database-judge/servers.ts';
import { testOnHosts } from './lab-test.ts';
import { DATA } from './postgresql.ts';

const { MANAGER = 'agent', SERVERS = '3,2', RANDOM_FAULTS = 0, SEED = 1 } = process.env;
const manager = MANAGERS[MANAGER] ?? assert.fail(`MANAGER must be one of ${Object.keys(MANAGERS)}`);

const EVENTS = { ...FAULTS, ...manager.procedures };

const random = new Random(Number(SEED));
const faults = [
  ...(process.env.FAULTS?.split(',') ?? Object.keys(EVENTS)),
  ...Array.from({ length: Number(RANDOM_FAULTS) }, () => random.pick(Object.keys(FAULTS))),
];
for (const fault of faults) assert.ok(fault in EVENTS, `FAULTS has the unknown fault "${fault}"`);

async function setUp(servers: Servers, pool: Pool, { usesSecondDisk }): Promise<void> {
  await servers.addDisks();
  if (usesSecondDisk)
    await servers.executeOnNodes(
      () =>
        `cd ${SECOND_DISK}; install -d -o postgres space; mv ${DATA}/pg_wal wal; ln -s ${SECOND_DISK}/wal ${DATA}/pg_wal`,
    );
  await manager.start(servers, await createArchive(servers));
  const { primary } = await servers.waitForRoles();
  if (usesSecondDisk)
    await servers.query(primary, `CREATE TABLESPACE second LOCATION '${SECOND_DISK}/space'`);
  await servers.query(
    primary,
    `CREATE TABLE orders (id int) ${usesSecondDisk ? 'TABLESPACE second' : ''}; GRANT INSERT ON orders TO shop`,
  );
  await takeBackup(servers, primary);
  await servers.startWriters();
  await pool.start(primary, manager.address);
}

/** The archive has this condition from before the fault until the database has healed. Returns whether the backup is whole. */
async function judgeFault(
  servers: Servers,
  pool: Pool,
  fault: string,
  condition: (typeof CONDITIONS)[number],
): Promise<boolean> {
  const waitForService = () =>
    servers.waitForRoles(() => servers.readConfirmed().at(-1)?.time > Date.now() - 2000);
  setCondition(servers, condition);
  // The archive falls behind, and the manager chooses a synchronous standby.
  for (let i = 0; i < 2; i += 1) {
    await servers.query((await waitForService()).primary, 'SELECT pg_switch_wal()');
    await wait(5000);
  }
  await waitForService();
  await pool.waitForAll();
  const roles = await servers.waitForSuccessor();

  const fencings = servers.hosts.readFencedHosts().length;
  const begin = Date.now();
  await EVENTS[fault](servers, roles);
  const end = Date.now();
  const { primary } = await waitForService();
  const healed = Date.now();
  const times = [begin, ...servers.readConfirmed().flatMap(({ time }) => (time > begin ? time : []))];
  const gap = Math.max(...times.map((time, i) => (times[i + 1] ?? healed) - time));
  assert.equal(await servers.countMissing(primary), 0, `confirmed rows are lost after "${fault}"`);

  const verdicts = await pool.judge(begin);
  assert.equal(await pool.countMissing(primary), 0, `confirmed rows of the pool are lost after "${fault}"`);

  setCondition(servers, 'well');
  const missing = await countUnrestorable(servers, primary);
  console.log(
    `${fault}, archive ${condition}: longest gap ${(gap / 1000).toFixed(1)} s, whole after ${Math.round((healed - end) / 1000)} s, ` +
      `${servers.hosts.readFencedHosts().length - fencings} fencings, the restore lacks ${missing} of ${servers.readConfirmed().length} rows\n  ${formatVerdicts(verdicts)}`,
  );
  const isPlanned = fault in manager.procedures;
  if (isPlanned && MANAGER === 'agent')
    for (const { route, hanging } of verdicts)
      assert.equal(hanging, 0, `clients hang after a ${fault}: ${route}`);

  // One hole must not count for all later faults. Without a hole, each restore is one of the first backup.
  if (missing > 0) await takeBackup(servers, primary);
  return missing === 0;
}

for (const count of SERVERS.split(',').map(Number)) {
  const usesSecondDisk = count === 2;
  testOnHosts(
    `${count} servers${usesSecondDisk ? ' with a tablespace and the WAL on a second disk' : ''} heal, and their backup restores all rows`,
    count + 1,
    async hosts => {
      const servers = new Servers(hosts);
      const pool = new Pool(servers);
      const holes: string[] = [];
      try {
        await setUp(servers, pool, { usesSecondDisk });
        for (const [i, fault] of faults.entries())
          if (!(await judgeFault(servers, pool, fault, CONDITIONS[i % CONDITIONS.length]))) holes.push(fault);
      } finally {
        servers.removeDisks();
      }
      // Patroni only gives the figures to compare with. Its holes are printed with them.
      if (MANAGER === 'agent') assert.deepEqual(holes, [], 'these faults have left a hole in the archive');
    },
    [...manager.files, '/usr/bin/pgbackrest'],
  );
}
