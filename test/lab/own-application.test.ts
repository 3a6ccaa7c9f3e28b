/** Runs the commands of `docs/operating/own-application.md`, and then its recipe with a file system and a cable to pull. */
import assert from 'node:assert/strict';
import { setTimeout as wait } from 'node:timers/promises';
import { Cluster } from './cluster.ts';
import { assertNoWarning, assertQuietDuring } from './health.ts';
import { type Hosts, SHARED_DISK, waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import { readParts } from './manual.ts';

async function type(hosts: Hosts, script: string, host = 'node1'): Promise<string> {
  const begin = Date.now();
  const output = await hosts.execute(host, `exec 2>&1; set -e\n${script}`);
  console.log(`${host}$ ${script}\n${output}(${Date.now() - begin} ms)`);
  return output;
}

async function listHostsWith(hosts: Hosts, check: string): Promise<string> {
  const results = await Promise.all(hosts.names.map(host => hosts.succeeds(host, check)));
  return hosts.names.filter((_, i) => results[i]).join();
}

const findActive = (hosts: Hosts): Promise<string> => listHostsWith(hosts, 'systemctl is-active portal');
const readRuns = (hosts: Hosts) => hosts.executeOnAll('systemctl show -p InvocationID portal');

/** The first commands of a section, as a function that types them. */
function readSection(hosts: Hosts, link: string) {
  const [part] = readParts(link, hosts.names);
  return async (names = part.hosts): Promise<string> =>
    (await Promise.all(names.map(host => type(hosts, part.commands.join('\n'), host)))).join('');
}

async function followGuide(hosts: Hosts): Promise<void> {
  const [install, create, addRestart, configure, deploy, remove] = [
    'operating/own-application.md#install-it-on-all-hosts',
    'operating/own-application.md#give-it-to-the-cluster',
    'operating/own-application.md#restart-a-program-that-hangs',
    'operating/own-application.md#change-its-configuration',
    'operating/own-application.md#deploy-a-release',
    'operating/own-application.md#remove-it',
  ].map(link => readSection(hosts, link));
  await install();
  assert.doesNotMatch(await create(), /WARNING|watches the carrier/);
  await addRestart();
  const runs = await readRuns(hosts);
  const active = await findActive(hosts);
  await waitUntil('the list has portal', async () =>
    (await type(hosts, 'crm service list')).startsWith(`portal   serves on ${active}   10.77.0.180`),
  );
  await hosts.execute(active, 'chown root:portal /etc/portal.conf; chmod 640 /etc/portal.conf');
  assert.match(await configure([active]), /^welcome$/m);
  for (const rights of await hosts.executeOnAll('stat -c %U:%G:%a /etc/portal.conf'))
    assert.equal(rights, 'root:portal:640\n');

  assert.deepEqual(await readRuns(hosts), runs);
  assert.match(await assertQuietDuring(hosts, deploy), /to run for 30 s.*release 2 on/s);
  const good = await findActive(hosts);
  await deployBadRelease(hosts, good);

  assert.match(await remove(), /the hosts keep the unit portal/);
  assert.equal(await findActive(hosts), '');
  assert.doesNotMatch(await type(hosts, 'crm configure show; ip address'), /portal|10\.77\.0\.180/);
}

/** Release 3 ends two seconds after each start. */
async function deployBadRelease(hosts: Hosts, good: string): Promise<void> {
  const output = await type(
    hosts,
    `printf '#!/bin/sh\\nsleep 2\\nexit 1\\n' >/root/portal-3; crm cluster copy /root/portal-3
crm service deploy portal 'install /root/portal-3 /usr/local/bin/portal' || true
curl -s --retry 5 --retry-connrefused http://10.77.0.180:8080/`,
  );
  assert.match(output, new RegExp(`give portal back to ${good}.*release 2 on ${good}`, 's'));
  await type(
    hosts,
    "crm cluster run 'install /root/portal-2 /usr/local/bin/portal'; crm resource cleanup portal; crm service deploy portal --abort",
  );
}

async function joinWithCapacity(hosts: Hosts): Promise<void> {
  assert.match(await type(hosts, 'crm cluster capacity'), /node1: [1-9]\d+ of its \d+ MiB/);
  await type(hosts, 'crm cluster join -y -i eth0 -c node1', 'node2');
  assert.match(await type(hosts, 'crm node utilization node2 show memory'), /^[1-9]\d+$/m);
}

async function scaleCopies(hosts: Hosts): Promise<void> {
  await type(hosts, 'crm --wait script run application id=portal unit=portal copies=1 memory=100M');
  const first = await findActive(hosts);
  const readRun = () => hosts.execute(first, 'systemctl show -p InvocationID portal');
  const run = await readRun();

  await type(hosts, 'crm --wait service scale portal 2');
  assert.equal(await findActive(hosts), 'node1,node2');
  assert.equal(await readRun(), run);
  await type(hosts, 'crm service remove portal');
}

/** The clients' network is a pair of interfaces in each host. */
const ADD_LINK = `ip link add public type veth peer name cable && ip link set public up && ip link set cable up &&
ip address add 10.99.0.$(hostname | tr -d a-z)/24 dev public`;
const SETTLE_MS = 20_000;

async function pullCables(hosts: Hosts): Promise<void> {
  const runs = await readRuns(hosts);
  await hosts.executeOnAll('ip link set cable down');
  await wait(SETTLE_MS);
  assert.match(await type(hosts, 'crm_mon -s || true'), /WARN.*no client reaches portal/);
  await hosts.executeOnAll('ip link set cable up');
  await wait(SETTLE_MS);
  assert.deepEqual(await readRuns(hosts), runs);

  const first = await findActive(hosts);
  const begin = Date.now();
  await hosts.execute(first, 'ip link set cable down');
  await waitUntil('portal has moved', async () => !['', first].includes(await findActive(hosts)));
  console.log(`portal has moved after ${Date.now() - begin} ms`);
  await hosts.execute(first, 'ip link set cable up');
  await assertNoWarning(hosts);
}

async function deployBadReleaseOnDisk(hosts: Hosts): Promise<void> {
  const good = await findActive(hosts);
  const output = await type(hosts, "! crm cluster roll 'install /root/portal-3 /usr/local/bin/portal'");
  assert.match(output, /portal is (?:down|not running)/);
  assert.ok(!(await hosts.succeeds(good, 'mountpoint /srv/portal')));
  await type(hosts, /can read them, run "(.*)"/.exec(output)[1]);
  assert.equal(await findActive(hosts), good);
}

async function reloadFatally(hosts: Hosts): Promise<void> {
  await hosts.executeOnAll(
    `sed -i 's|^ExecReload=.*|ExecReload=/bin/kill -HUP $MAINPID|' /etc/systemd/system/portal.service; systemctl daemon-reload`,
  );
  assert.match(await type(hosts, '! crm resource reload portal'), /cannot reload portal-unit/);
}

testOnHosts(
  'the guide for an own application',
  2,
  async (hosts, context) => {
    await hosts.allowSsh();
    await hosts.addSharedDisk();
    await hosts.executeOnAll(`dpkg -i ${buildPresentPackage(hosts)}`);
    await type(hosts, 'crm cluster init -y -i eth0; crm_attribute -n load-threshold -v 10000%');
    await context.test('a host that joins gets its capacity', () => joinWithCapacity(hosts));
    await new Cluster(hosts).enableFencing();
    await type(hosts, 'crm resource param power set pcmk_delay_max 2');
    await context.test('the commands of the guide', () => followGuide(hosts));

    await context.test('a further copy restarts no other', () => scaleCopies(hosts));

    await hosts.executeOnAll(ADD_LINK);
    await type(
      hosts,
      `mkfs.ext4 -q ${SHARED_DISK}
crm script run application id=portal unit=portal ip=10.99.0.180 device=${SHARED_DISK} directory=/srv/portal fstype=ext4; crm_resource --wait`,
    );
    await context.test('only the loss of its own cable moves the group', () => pullCables(hosts));
    await context.test('with a file system, only the printed command gives it back', () =>
      deployBadReleaseOnDisk(hosts),
    );
    await context.test('a reload that ends the program fails', () => reloadFatally(hosts));
    assert.deepEqual(hosts.readFencedHosts(), []);
  },
  ['/usr/bin/python3'],
);
