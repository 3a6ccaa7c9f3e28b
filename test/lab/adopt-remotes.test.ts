/** Debian's Pacemaker with a remote node and a bundle is replaced, and comes back, while a client uses a service. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { test } from 'node:test';
import { assertRefusal, NO_EXECUTABLE_MEMORY } from './adopt-trial.ts';
import { Cluster, formatCorosyncConfiguration } from './cluster.ts';
import { findContainerObstacle, IMAGE, installContainers } from './containers.ts';
import { downloadPackage } from './debian-packages.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import { findDaemonObstacle, installDaemon, installKey } from './remote-daemons.ts';
import { createWebService, startWebClient } from './web-service.ts';

const TITLE = 'Pacemaker with a remote node and a bundle is replaced, and comes back';
const MEMBERS = ['node1', 'node2'];
const TIMEOUT_MS = 300_000;

const RESOURCES = `<resources>
  <primitive id="node3" class="ocf" provider="pacemaker" type="remote">
    <operations><op id="node3-monitor" name="monitor" interval="10s" timeout="60s"/></operations></primitive>
  <bundle id="pods"><podman image="${IMAGE}" replicas="2" promoted-max="1" network="host"/><network control-port="3125"/>
    <primitive id="db" class="ocf" provider="pacemaker" type="Stateful"><operations>
      <op id="db-primary" name="monitor" interval="10s" timeout="60s" role="Promoted"/>
      <op id="db-replica" name="monitor" interval="11s" timeout="60s" role="Unpromoted"/></operations></primitive></bundle>
</resources>`;
const CONSTRAINTS = `<constraints>
  <rsc_location id="pods-on-members" rsc="pods" node="node3" score="-INFINITY" resource-discovery="never"/>
</constraints>`;
/** The web server stays on the remote node only while that has its temporary attribute. */
const WEB_LOCATION = `<rsc_location id="web-ready" rsc="web"><rule id="web-ready-rule" score="-INFINITY">
  <expression id="web-ready-test" attribute="ready" operation="not_defined"/></rule></rsc_location>`;

const obstacle =
  (existsSync('/usr/lib/pacemaker/pacemaker-controld')
    ? undefined
    : "Debian's package pacemaker is not installed") ??
  findContainerObstacle() ??
  findDaemonObstacle('debian');

async function startPacemaker(hosts: Hosts): Promise<Cluster> {
  const cluster = new Cluster(hosts);
  const run = (command: string) => hosts.execute('node1', command);
  const waitFor = (pattern: RegExp) =>
    waitUntil(`${pattern}`, async () => pattern.test(await run('sleep 1; crm_mon -1 || :')), TIMEOUT_MS);
  await installKey(hosts);
  await installContainers(hosts, 'debian', MEMBERS);
  await installDaemon(hosts, 'node3', 'debian');
  const configuration = formatCorosyncConfiguration(MEMBERS).replace('token: 1000', 'token: 5000');
  await hosts.writeFile('/etc/corosync/corosync.conf', configuration);
  await Promise.all(MEMBERS.map(host => hosts.execute(host, 'systemctl enable --now corosync pacemaker')));
  await waitFor(/Online: \[ node1 node2 \]/);
  await run(`crm_attribute -n load-threshold -v 1000% && crm_attribute -t op_defaults -n timeout -v 120s
    crm_attribute -t rsc_defaults -n resource-stickiness -v 100
    cibadmin -M -c -o resources -X '${RESOURCES}' && cibadmin -M -c -o constraints -X '${CONSTRAINTS}'`);
  await cluster.enableFencing();
  await waitFor(/RemoteOnline: \[ node3 \].*Stateful\):\s+Promoted/s);
  await run('crm_attribute --lifetime reboot --node node3 --name ready --update yes');
  await createWebService(cluster);
  await run(`cibadmin -C -o constraints -X '${WEB_LOCATION}' && crm_resource --wait --timeout 300`);
  assert.equal(await cluster.findNodeOf('web'), 'node3');
  return cluster;
}

/** The processes of the web server and the containers, and the role of each instance. */
const readServices = (hosts: Hosts) =>
  Promise.all([
    hosts.execute('node3', 'systemctl show -P MainPID web'),
    ...MEMBERS.map(host =>
      hosts.execute(
        host,
        `name=$(podman ps -q) && podman inspect -f '{{.State.Pid}}' $name &&
         podman exec $name sh -c 'cat /run/Stateful* /run/resource-agents/Stateful* 2>/dev/null; ls -l --full-time /run/Stateful* || :'`,
      ),
    ),
  ]);

if (obstacle !== undefined) test(TITLE, { skip: obstacle });
else
  testOnHosts(TITLE, 3, async (hosts, context) => {
    const folder = hosts.sharedFolder;
    for (const name of ['pacemaker', 'pacemaker-cli-utils']) downloadPackage(name, folder);
    const packageFile = buildPresentPackage(hosts);
    await hosts.allowSsh();
    const cluster = await startPacemaker(hosts);
    const services = await readServices(hosts);
    await hosts.execute('node1', `dpkg-deb --extract ${packageFile} /var/tmp/pacemaker-ts`);
    context.diagnostic(await assertRefusal(hosts, NO_EXECUTABLE_MEMORY));
    for (const [program, packages, controller] of [
      ['/var/tmp/pacemaker-ts/usr/bin/crm', packageFile, ''],
      ['crm', './pacemaker_*.deb ./pacemaker-cli-utils_*.deb', 'Pacemaker\n'],
    ]) {
      const stopClient = await startWebClient(cluster);
      const start = Date.now();
      await hosts.execute('node1', `cd ${folder} && ${program} cluster adopt -y ${packages}`);
      context.diagnostic(`${((Date.now() - start) / 1000).toFixed(1)} s: crm cluster adopt ${packages}`);
      assert.equal(
        await hosts.execute('node2', 'pidof pacemaker-controld >/dev/null && echo Pacemaker || :'),
        controller,
      );
      const status = await cluster.readStatus();
      assert.equal(
        status.match(/<node name=[^>]* online="true"[^>]* maintenance="false"/g)?.length,
        5,
        status,
      );
      assert.doesNotMatch(status, /<failure |managed="false"/);
      assert.deepEqual(await readServices(hosts), services);
      const { requests, failures } = await stopClient();
      context.diagnostic(`${requests} requests, ${failures} failed`);
      assert.deepEqual([failures, hosts.readFencedHosts()], [0, []]);
    }
  });
