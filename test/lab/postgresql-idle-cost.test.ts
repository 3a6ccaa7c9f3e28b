/** The processor time of three hosts whose database gets one commit a second. Each figure has all processes of a host. */
import assert from 'node:assert/strict';
import { setTimeout as wait } from 'node:timers/promises';
import { MANAGERS } from './database-judge/managers.ts';
import { Servers } from './database-judge/servers.ts';
import { testOnHosts } from './lab-test.ts';

const SECONDS = Number(process.env.IDLE_SECONDS ?? 120);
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
async function measure(servers: Servers, manager: keyof typeof MANAGERS): Promise<number> {
  await MANAGERS[manager].start(servers, {});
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

testOnHosts(
  "with one commit a second, a host costs at most three times Patroni's processor time",
  4,
  async hosts => {
    const servers = new Servers(hosts);
    const cost = await measure(servers, 'agent');
    await hosts.execute('node1', 'crm cluster stop --all');
    const ratio = cost / (await measure(servers, 'patroni'));
    console.log(`ratio: ${ratio.toFixed(2)}`);
    // The aim is 2. Corosync and the daemons alone take more than Patroni with etcd.
    assert.ok(ratio <= 3);
  },
  MANAGERS.patroni.files,
);
