/**
 * Random faults on a replicated MariaDB, judged by its clients and servers. The first violation ends the run.
 *
 *   FAULTS    a number, or names from `mariadb-judge/faults.ts` with commas between them (default: each fault once)
 *   SEED      fixes the faults, but not their timing (default: 1)
 *   SERVERS   2 or 3 (default: 3)
 *   LAB_ROOT  a root of Debian 13, for MariaDB 11.8
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { Random } from '../../src/core/base/random.ts';
import { installBreakpoints } from './breakpoints.ts';
import type { Hosts } from './hosts.ts';
import { testOnHosts } from './lab-test.ts';
import {
  CREATE_SHOP,
  createCluster,
  DATA,
  ERROR_LOG,
  formatServerOptions,
  formatSetUp,
  NEEDED_FILES,
  SMALL_SERVER,
} from './mariadb.ts';
import { FAULTS, MISSED, NEW_INSTALLATION } from './mariadb-judge/faults.ts';
import { Judge } from './mariadb-judge/judge.ts';

const NAMES = Object.keys(FAULTS);
const { SEED = '1', SERVERS = '3', FAULTS: selection = String(NAMES.length) } = process.env;
const random = new Random(Number(SEED));

/** Each fault comes once before any comes again. */
function drawFaults(count: number): readonly string[] {
  const rounds = Array.from({ length: Math.ceil(count / NAMES.length) }, () => random.shuffle(NAMES));
  return rounds.flat().slice(0, count);
}

const faults = /^\d+$/.test(selection) ? drawFaults(Number(selection)) : selection.split(',');
for (const fault of faults) assert.ok(fault in FAULTS, `FAULTS has the unknown fault "${fault}"`);

async function setUp(servers: Hosts): Promise<void> {
  await installBreakpoints(servers, servers.names);
  // An overlay cannot rename a folder of the machine.
  const startServers = servers.executeOnAll(`set -e; ${formatServerOptions(SMALL_SERVER)}
    cp -a ${DATA} ${NEW_INSTALLATION}; rm -r ${DATA}; cp -a ${NEW_INSTALLATION} ${DATA}
    systemctl enable --now mariadb`);
  await Promise.all([startServers, createCluster(servers)]);

  await servers.execute('node1', CREATE_SHOP);
  console.log(await servers.execute('node1', `mariadbd --version; ${formatSetUp(servers.names)}`));
}

function countEvents(servers: Hosts): Readonly<Record<'copies' | 'fencings', number>> {
  const logs = servers.names.map(node => readFileSync(servers.locateFile(node, ERROR_LOG), 'utf8'));
  return {
    copies: logs.join().match(/the copy from \S+ is complete/g)?.length ?? 0,
    fencings: servers.readFencedHosts().length,
  };
}

const formatSeconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

/** Returns the steps of the fault. */
async function judgeFault(
  servers: Hosts,
  judge: Judge,
  fault: string,
  number: number,
): Promise<readonly string[]> {
  const roles = await judge.waitUntilWhole();
  const before = countEvents(servers);
  const notes: string[] = [];
  const begin = Date.now();

  let outcome = 'FAILED';
  try {
    await FAULTS[fault]({
      ...roles,
      hosts: servers,
      judge,
      random: random.fork(),
      note: text => notes.push(text),
    });
    const end = Date.now();
    const { primary } = await judge.waitUntilWhole();
    const healMs = Date.now() - end;
    const gapMs = judge.measureGap(begin);

    await judge.expectNoLoss(primary);
    await judge.expectEqualCopies();
    const { copies, fencings } = countEvents(servers);
    outcome =
      `gap ${formatSeconds(gapMs)}, whole after ${formatSeconds(healMs)}, ${copies - before.copies} new copies, ` +
      `${fencings - before.fencings} fencings, primary ${primary}, ${judge.confirmed.length} rows`;
    return notes;
  } finally {
    const time = new Date(begin).toISOString().slice(11, 19);
    console.log(
      `${time} ${number}/${faults.length} ${fault} on ${roles.primary}>${roles.replicas} (${notes.join('; ')}): ${outcome}`,
    );
  }
}

testOnHosts(
  `${SERVERS} servers of MariaDB lose no confirmed row in ${faults.length} faults of seed ${SEED}, and heal`,
  Number(SERVERS) + 1,
  async hosts => {
    const servers = hosts.selectFirst(Number(SERVERS));
    await setUp(servers);
    using judge = new Judge(servers.names, hosts.locateNetwork(hosts.names.at(-1)));
    judge.startClients();

    const misses: string[] = [];
    for (const [i, fault] of faults.entries())
      if ((await judgeFault(servers, judge, fault, i + 1)).includes(MISSED)) misses.push(fault);

    // A late effect of the last fault can divert one. More show that a breakpoint no longer fits the agent.
    assert.ok(misses.length <= faults.length / 50, `these faults have missed their step: ${misses}`);
  },
  NEEDED_FILES,
  { timeoutMs: (faults.length + 10) * 120_000 },
);
