/**
 * Beside Patroni: the processor time of three hosts whose database gets one commit a second, and the wait of the clients in a switchover.
 * Each processor time has all processes of a host.
 */
import assert from 'node:assert/strict';
import { loadavg } from 'node:os';
import { setTimeout as wait } from 'node:timers/promises';
import { MANAGERS } from './database-judge/managers.ts';
import { formatVerdicts, Pool } from './database-judge/pool.ts';
import { Servers } from './database-judge/servers.ts';
import { testOnHosts } from './lab-test.ts';

const SECONDS = Number(process.env.IDLE_SECONDS ?? 120);
const SWITCHOVERS = Number(process.env.SWITCHOVERS ?? 5);
/** In milliseconds, with the time of the children that have ended. */
const READ_TIME = `cat /proc/[0-9]*/stat | sed 's/.*) //' | awk '{ sum += $12 + $13 + $14 + $15 } END { print 10 * sum }'`;

/** Milliseconds for each host. */
async function measureDuring({ hosts, nodes }: Servers, work: () => Promise<unknown>): Promise<number> {
  const readTotal = async (): Promise<number> =>
    (await hosts.selectFirst(nodes.length).executeOnAll(READ_TIME)).reduce(
      (sum, text) => sum + Number(text),
      0,
    );
  const before = await readTotal();
  await work();
  return ((await readTotal()) - before) / nodes.length;
}

/** Its timer would run the first check within the measured minutes, where it would count 30 times too much. */
async function measureHourlyCheck(servers: Servers): Promise<number> {
  const command = 'systemctl stop pacemaker-check.timer && systemctl start pacemaker-check';
  return (await measureDuring(servers, () => servers.executeOnNodes(() => command))) / 3600;
}

/** One session, so that no start of a client counts. */
async function startWriter(servers: Servers, primary: string): Promise<void> {
  await servers.query(primary, 'CREATE TABLE ticks (id int)');
  await servers.hosts.writeFile('/run/ticks.sql', 'INSERT INTO ticks VALUES (1) \\watch 1\n');
  await servers.hosts.execute(
    primary,
    'systemd-run -q --unit=ticks --uid=postgres psql -Xq -f /run/ticks.sql -o /dev/null',
  );
}

/** Milliseconds for each second and host. */
async function measureCost(servers: Servers, manager: keyof typeof MANAGERS): Promise<number> {
  const { primary } = await servers.waitForRoles();
  const checkCost = manager === 'agent' ? await measureHourlyCheck(servers) : 0;
  await startWriter(servers, primary);
  await wait(45_000);
  const cost = checkCost + (await measureDuring(servers, () => wait(1000 * SECONDS))) / SECONDS;
  assert.equal((await servers.waitForRoles()).primary, primary);
  await servers.hosts.execute(primary, 'systemctl stop ticks');
  const [commits] = await servers.query(primary, 'SELECT count(*) FROM ticks');
  assert.ok(Number(commits) > SECONDS, `only ${commits} commits`);
  console.log(`${manager}: ${cost.toFixed(1)} ms of processor time per second`);
  return cost;
}

/** The median time without a commit of the direct clients, in milliseconds. */
async function measureSwitchovers(servers: Servers, manager: keyof typeof MANAGERS): Promise<number> {
  const { procedures, address } = MANAGERS[manager];
  const pool = new Pool(servers);
  await pool.start((await servers.waitForRoles()).primary, address);

  const waits: number[] = [];
  for (let i = 0; i < SWITCHOVERS; i += 1) {
    const roles = await servers.waitForSuccessor();
    await pool.waitForAll();
    const begin = Date.now();
    await procedures.switchover(servers, roles);
    const verdicts = await pool.judge(begin);
    console.log(`${manager}, load ${loadavg()[0].toFixed(1)}: ${formatVerdicts(verdicts)}`);

    const { primary } = await servers.waitForRoles();
    assert.equal(primary, roles.standbys[0]);
    assert.equal(await pool.countMissing(primary), 0);
    waits.push(verdicts[0].waitMs);
  }

  await pool.stop();
  return waits.sort((left, right) => left - right)[Math.floor(SWITCHOVERS / 2)];
}

async function measure(servers: Servers, manager: keyof typeof MANAGERS) {
  await MANAGERS[manager].start(servers, {});
  return { cost: await measureCost(servers, manager), waitMs: await measureSwitchovers(servers, manager) };
}

testOnHosts(
  "a host costs at most three times Patroni's processor time, and a switchover takes at most twice as long",
  4,
  async hosts => {
    const servers = new Servers(hosts);
    const ours = await measure(servers, 'agent');
    await hosts.execute('node1', 'crm cluster stop --all');
    const patroni = await measure(servers, 'patroni');

    const [costRatio, waitRatio] = [ours.cost / patroni.cost, ours.waitMs / patroni.waitMs];
    console.log(`ratios: ${costRatio.toFixed(2)} of the processor time, ${waitRatio.toFixed(2)} of the wait`);
    // The aims are 1. Corosync and the daemons alone take about as much as Patroni with etcd.
    assert.ok(costRatio <= 3);
    assert.ok(waitRatio <= 2);
  },
  [...MANAGERS.agent.files, ...MANAGERS.patroni.files],
);
