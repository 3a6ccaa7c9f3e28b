/** While a part of a host is stalled, no host is fenced, no healthy service stops, crashed ones recover, and no change is lost. */

import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { Cluster } from './cluster.ts';
import { CIB_FOLDER, type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import { prepareStalls, type Stall } from './stalls.ts';
import { limitMemory, MEMORY_GROUPS } from './tight-memory.ts';

const LOG = '/var/log/pacemaker/pacemaker.log';
const RECOVERY_MS = 20_000;

/** Like real agents, it writes to the log, and queries the cluster under several local accounts. */
const AGENT = `#!/bin/sh
id=$OCF_RESOURCE_INSTANCE
case $1 in
  meta-data) echo '<resource-agent name="Talker"><version>1.1</version><parameters/><actions/></resource-agent>'; exit ;;
  start) touch /run/$id ;;
  stop) rm -f /run/$id; echo $id >>/run/stops ;;
esac
echo "agent: $1 of $id" >>$HA_LOGFILE
[ $1 = monitor ] || exit 0
[ -e /run/$id ] || exit 7
case $id in healthy*)
  for user in root hacluster member; do setpriv --reuid $user --regid haclient --clear-groups crm_node -q || exit 1; done
esac
`;

const readProcesses = (hosts: Hosts) =>
  hosts.executeOnAll('systemctl show -P MainPID pacemaker pacemaker-execd');

async function startCluster(hosts: Hosts, context: TestContext, { withSbd = false } = {}) {
  await hosts.executeOnAll(`dpkg -i ${buildPresentPackage(hosts)} && useradd -G haclient member`);
  const stalls = await prepareStalls(hosts, context);
  await hosts.writeFile('/usr/lib/ocf/resource.d/test/Talker', AGENT);
  await hosts.executeOnAll('chmod +x /usr/lib/ocf/resource.d/test/Talker; touch /run/stops');
  if (withSbd) {
    await hosts.writeFile(
      '/etc/default/sbd',
      'SBD_PACEMAKER=yes\nSBD_WATCHDOG_DEV=/dev/null\nSBD_WATCHDOG_TIMEOUT=10\n',
    );
    await hosts.executeOnAll('systemctl enable sbd');
  }
  const cluster = new Cluster(hosts);
  await cluster.start();
  await cluster.enableFencing();
  const services = hosts.names.flatMap(host =>
    [`healthy-${host}`, `crashing-${host}`].map(
      id =>
        `primitive ${id} ocf:test:Talker op monitor interval=2s timeout=15s\nlocation on-${id} ${id} 100: ${host}\n`,
    ),
  );
  await hosts.writeFile('/root/services', services.join(''));
  await hosts.execute('node1', 'crm --force configure load update /root/services && crm_resource --wait');
  if (withSbd) await hosts.execute('node1', 'pidof sbd && crm_attribute -n stonith-watchdog-timeout -v 30');
  const dc = /<current_dc [^>]*name="(\w+)"/.exec(await cluster.readStatus())?.[1] as string;
  return { stalls, dc, other: hosts.names.find(host => host !== dc) as string };
}

/** Returns the milliseconds until the service of each host runs again. */
async function crashServices(hosts: Hosts): Promise<number> {
  const start = Date.now();
  await Promise.all(
    hosts.names.map(async host => {
      await hosts.execute(host, `rm /run/crashing-${host}`);
      await waitUntil(
        `the service on ${host} recovers`,
        () => hosts.succeeds(host, `test -e /run/crashing-${host}`),
        RECOVERY_MS,
      );
    }),
  );
  return Date.now() - start;
}

const isOnDisk = (hosts: Hosts, host: string, change: string) =>
  hosts.succeeds(host, `grep -q ${change} ${CIB_FOLDER}/cib.xml`);

async function checkStall(
  hosts: Hosts,
  context: TestContext,
  { stalls, host, seconds }: { stalls: readonly Stall[]; host: string; seconds: number },
): Promise<void> {
  const others = hosts.names.filter(name => name !== host);
  const readHealth = () => hosts.execute(others[0] as string, 'crm_mon -1 --include=health');
  const processes = await readProcesses(hosts);
  const changes = hosts.names.map(name => `change-${Date.now()}-${name}`);
  const makeChange = async (change: string, i: number) => {
    await hosts.execute(hosts.names[i] as string, `crm_attribute -t nodes -N ${host} -n ${change} -v 1`);
    const copies = await Promise.all(others.map(name => isOnDisk(hosts, name, change)));
    assert.ok(copies.includes(true), `the confirmed ${change} is on a healthy host's disk`);
  };
  const checkServices = async () => {
    const end = wait((seconds - 10) * 1000);
    const first = await crashServices(hosts);
    await end;
    const health = await readHealth();
    for (const { subject } of stalls) assert.ok(health.includes(subject), `${subject} is in:\n${health}`);
    context.diagnostic(`recoveries took ${first} and ${await crashServices(hosts)} ms`);
  };
  try {
    for (const stall of stalls) await stall.begin(host);
    await Promise.all([...changes.map(makeChange), checkServices(), wait(seconds * 1000)]);
  } finally {
    await Promise.all(stalls.map(stall => stall.end(host)));
  }
  for (const name of hosts.names) {
    for (const change of changes)
      await waitUntil(`${name} has saved ${change}`, () => isOnDisk(hosts, name, change));
  }
  await waitUntil('the report of the stall ends', () =>
    hosts.succeeds(host, '! cibadmin -Q | grep -q "#stall"'),
  );
  assert.deepEqual(hosts.readFencedHosts(), []);
  assert.deepEqual(await readProcesses(hosts), processes);
  assert.doesNotMatch((await hosts.executeOnAll('cat /run/stops')).join(), /healthy/);
}

for (const count of [2, 3]) {
  testOnHosts(`stalls of 40 s with ${count} hosts`, count, async (hosts, context) => {
    const { stalls, dc, other } = await startCluster(hosts, context);
    for (const stall of stalls) {
      for (const host of [dc, other]) {
        await context.test(`${stall.name} of ${host === dc ? 'the DC' : 'another node'}`, inner =>
          checkStall(hosts, inner, { stalls: [stall], host, seconds: 40 }),
        );
      }
    }
  });
}

testOnHosts(
  'a cluster with sbd',
  3,
  async (hosts, context) => {
    const { stalls, dc, other } = await startCluster(hosts, context, { withSbd: true });
    await context.test('all parts of the DC stall for 3 minutes', inner =>
      checkStall(hosts, inner, { stalls, host: dc, seconds: 180 }),
    );

    await context.test('the logs have the lines of the stall, also those of the agents', async () => {
      await hosts.execute(dc, `test $(grep -c 'agent: stop of crashing' ${LOG}) = $(wc -l </run/stops)`);
      await hosts.execute(dc, 'journalctl -t pacemakerd -p warning | grep "the system log does not answer"');
    });

    await context.test('a reload waits for a stalled disk, but not for the name service', async () => {
      const [, log, , names] = stalls as [Stall, Stall, Stall, Stall];
      await names.begin(other);
      await log.begin(other);
      const reload = hosts.execute(other, 'systemctl reload pacemaker');
      await Promise.all([
        reload,
        wait(20_000)
          .then(() => crashServices(hosts))
          .finally(() => log.end(other)),
      ]);
      await names.end(other);
      await crashServices(hosts);
      assert.deepEqual(hosts.readFencedHosts(), []);
      assert.doesNotMatch(await hosts.execute(other, 'cat /run/stops'), /healthy/);
    });

    await context.test('the metrics have the pause of an executor on another host', async () => {
      await hosts.execute(dc, 'systemctl start pacemaker-web');
      await hosts.execute(
        other,
        'pid=$(systemctl show -P MainPID pacemaker-execd); kill -STOP $pid; sleep 4; kill -CONT $pid',
      );
      const sample = `pacemaker_loop_delay_seconds{node="${other}",daemon="pacemaker-execd"} [3-9]`;
      await waitUntil(sample, () =>
        hosts.succeeds(dc, `curl -s http://127.0.0.1:7630/metrics | grep '${sample}'`),
      );
    });
  },
  ['/usr/sbin/sbd'],
);

/** Its thread for the scheduler has the name that Node.js gives to each worker. */
const hasScheduler = (hosts: Hosts, host: string) =>
  hosts.succeeds(host, 'grep -q ^WorkerThread /proc/$(systemctl show -P MainPID pacemaker)/task/*/comm');

testOnHosts(
  'the DC is lost while the other host has stalled disks, no program files and tight memory',
  2,
  async (hosts, context) => {
    const { stalls, dc, other } = await startCluster(hosts, context);
    await waitUntil(
      'the other host has released its scheduler',
      async () => !(await hasScheduler(hosts, other)),
    );
    assert.ok(await hasScheduler(hosts, dc));
    const readDaemons = () => hosts.execute(other, 'systemctl show -P MainPID pacemaker pacemaker-execd');
    const daemons = await readDaemons();
    // A frozen disk still answers reads. Without the files, a read fails.
    await hosts.execute(
      other,
      'for folder in dist scripts; do mount -t tmpfs none /usr/lib/pacemaker-ts/$folder; done',
    );
    await hosts.execute(dc, 'systemctl disable corosync pacemaker');
    const disks = stalls.slice(0, 2);
    const endShortage = await limitMemory(hosts, other);
    try {
      for (const disk of disks) await disk.begin(other);
      const start = Date.now();
      await hosts.control('kill', dc);
      await waitUntil(
        'the services of the DC run on the other host',
        () => hosts.succeeds(other, `test -e /run/healthy-${dc} -a -e /run/crashing-${dc}`),
        120_000,
      );
      context.diagnostic(`the failover took ${Date.now() - start} ms`);
    } finally {
      await Promise.all([...disks.map(disk => disk.end(other)), endShortage()]);
    }
    assert.deepEqual(hosts.readFencedHosts(), [dc]);
    assert.equal(await readDaemons(), daemons);
    assert.equal(await hosts.execute(other, 'cat /run/stops'), '');
  },
  [MEMORY_GROUPS],
);
