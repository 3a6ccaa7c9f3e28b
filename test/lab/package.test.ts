import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Cluster, formatCorosyncConfiguration, formatCrash } from './cluster.ts';
import { buildPackage, findObstacle, Hosts, waitUntil } from './hosts.ts';
import { createWebService, startWebClient } from './web-service.ts';

const skip = findObstacle() ?? false;

/** The frozen process cannot finish the stop before it is killed. */
const CRASH_IN_STOP = `daemon=$(systemctl show -P MainPID pacemaker)
  kill -STOP $daemon; systemctl stop --no-block pacemaker
  until [ "$(systemctl show -P SubState pacemaker)" = stop-sigterm ]; do sleep 0.02; done
  kill -9 $daemon`;

test('the package on three servers', { skip, timeout: 600_000 }, async context => {
  const hosts = await Hosts.start(3);
  try {
    await testPackage(context, new Cluster(hosts));
  } finally {
    await hosts.stop();
  }
});

async function testPackage(context: TestContext, cluster: Cluster): Promise<void> {
  const { hosts } = cluster;
  const step = createStepRunner(context, cluster);
  const oldPackage = buildPackage(hosts.sharedFolder, '0.0.1');
  const newPackage = buildPackage(hosts.sharedFolder, '0.0.2');

  await step('it is installed with dpkg and forms a cluster', async () => {
    // The grace period grows with the token timeout. One step starts three daemons in a row, which takes over 10 s on a busy machine.
    await cluster.start(oldPackage, {
      configuration: formatCorosyncConfiguration(hosts.names, { tokenMs: 7000 }),
    });
    const accounts = await hosts.execute(
      'node1',
      'ps -o user:20= -p $(pidof pacemakerd) -p $(pidof pacemaker-execd) | sort',
    );
    assert.equal(accounts, 'hacluster\nroot\n');
  });

  await step('a systemd unit runs as a resource', async () => {
    await cluster.enableFencing();
    await createWebService(cluster);
  });

  await step('the commands of monitoring and support tools report the service', async () => {
    for (const command of [
      '/usr/sbin/crm_mon -1 -r -f',
      'crm_mon -1 -A -n -r -t',
      'crm_mon --one-shot --as-xml',
      'crm_mon -X --inactive',
      'cibadmin --query --local',
      '/usr/sbin/crm configure show',
      `crm_report --sos-mode -p "passw.*" -S -d --dest /tmp/sos --from "2020-01-01 00:00:00" && grep -r web /tmp/sos`,
      'pgrep -x pacemakerd && pgrep -f ^pacemaker-controld && /usr/sbin/crm status',
    ])
      assert.match(await hosts.execute('node1', `${command} | head -n 200`), /web/, command);
  });

  await step('the tools work in a unit without executable memory', async () => {
    const runConfined = (command: string): Promise<string> =>
      hosts.execute(
        'node1',
        `systemd-run --quiet --pipe -p MemoryDenyWriteExecute=yes ${command} 2>&1 </dev/null || true`,
      );
    // With --output-to, the command runs in a process of its own.
    assert.match(await runConfined('crm_mon -1 --output-to=-'), /Current DC/);
    assert.match(
      await runConfined(`crm_verify -V -X '<cib validate-with="pacemaker-3.9"/>'`),
      /Relax-NG validity error/,
    );
  });

  await step('an upgrade of all nodes does not interrupt a service', async () => {
    const stopClient = await startWebClient(cluster);
    for (const host of hosts.names) {
      const readProcess = () => hosts.execute(host, 'systemctl show -P MainPID pacemaker');
      const oldProcess = await readProcess();
      await hosts.execute(host, `dpkg -i ${newPackage}`);
      assert.ok(!['0\n', oldProcess].includes(await readProcess()));
      // The installation returns when the new pacemakerd serves. Checkmk looks for this socket.
      await hosts.execute(host, 'cibadmin --query --local >/dev/null && test -S /var/run/crm/cib_ro');
      await cluster.waitUntilOnline();
    }
    const { requests, failures } = await stopClient();
    assert.equal(failures, 0);
    assert.ok(requests > 20);
    context.diagnostic(`${requests} requests during the upgrade`);
  });

  await step('crashed daemons are started again', async () => {
    const node = (await cluster.findNodeOf('web')) as string;
    const startedAt = () => hosts.execute(node, 'systemctl show -P ActiveEnterTimestampMonotonic web');
    const before = await startedAt();
    await hosts.execute(node, formatCrash(['pacemaker', 'pacemaker-execd']));
    await waitUntil('both daemons run', async () => {
      const states = await hosts.execute(node, 'systemctl is-active pacemaker pacemaker-execd || true');
      return states === 'active\nactive\n';
    });
    await cluster.waitUntilOnline();
    assert.equal(await startedAt(), before, 'the service was not restarted');
  });

  for (const [moment, fault] of [
    ['its executor ends at that moment', 'kill -9 $(pidof pacemaker-execd)'],
    ['its pacemakerd is just starting after a crash', formatCrash(['pacemaker'])],
    ['both daemons are just starting after a crash', formatCrash(['pacemaker', 'pacemaker-execd'])],
    ['its pacemakerd crashes during the stop', CRASH_IN_STOP],
  ])
    await step(`a node stops its services although ${moment}`, async () => {
      await hosts.execute('node1', 'crm_resource --wait --timeout 120s');
      const node = (await cluster.findNodeOf('web')) as string;
      await hosts.execute(node, `${fault}\nsystemctl stop pacemaker`);
      assert.ok(!(await hosts.succeeds(node, 'systemctl is-active web || test -S /var/run/crm/cib_ro')));
      assert.equal(await hosts.execute(node, "pgrep -lx 'pacemakerd|service-control' || true"), '');
      await hosts.execute(node, 'systemctl start pacemaker');
      await cluster.waitUntilOnline();
    });

  await step('a restart of Corosync moves the services, and no node is fenced', async () => {
    for (const host of hosts.names) {
      await hosts.execute(host, 'systemctl restart corosync');
      await cluster.waitUntilOnline();
    }
    assert.deepEqual(hosts.readFencedHosts(), []);
  });

  await step('after a power cut, another node takes over, and the host rejoins', async () => {
    await waitUntil('the web server runs', async () => (await cluster.findNodeOf('web')) !== undefined);
    const node = (await cluster.findNodeOf('web')) as string;
    const observer = hosts.names.find(name => name !== node) as string;
    await hosts.control('kill', node);
    await waitUntil('another node runs the web server', async () => {
      const newNode = await cluster.findNodeOf('web', observer);
      return newNode !== undefined && newNode !== node;
    });
    assert.deepEqual(hosts.readFencedHosts(), [node]);
    await cluster.waitUntilOnline();
  });

  await step('stop and removal leave no process behind', async () => {
    await hosts.execute('node3', 'systemctl stop pacemaker');
    await waitUntil('the web server runs', async () => (await cluster.findNodeOf('web')) !== undefined);
    assert.notEqual(await cluster.findNodeOf('web'), 'node3');
    // Packages such as crmsh, which may be installed on this machine, depend on it.
    await hosts.execute('node3', 'dpkg -r --force-depends pacemaker-ts');
    assert.equal(await hosts.execute('node3', 'pidof pacemakerd pacemaker-execd || true'), '');
    assert.deepEqual(hosts.readFencedHosts().length, 1);
  });
}

/** Runs subtests that depend on each other: after a failure, the logs are printed and the next ones do not run. */
function createStepRunner(
  context: TestContext,
  { hosts }: Cluster,
): (name: string, run: () => Promise<void>) => Promise<void> {
  return async (name, run) => {
    let failure: unknown;
    await context.test(name, async () => {
      try {
        await run();
      } catch (error) {
        failure = error;
        throw error;
      }
    });
    if (failure === undefined) return;
    context.diagnostic(hosts.saveLogs());
    throw failure;
  };
}
