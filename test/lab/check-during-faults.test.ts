/** The check that each node makes of itself, for an application on a shared disk: on a changed spare, while a mount hangs, and while a host is lost. */
import assert from 'node:assert/strict';
import { setTimeout as wait } from 'node:timers/promises';
import { Cluster } from './cluster.ts';
import { addHangingMount, FUSE_FILES } from './hanging-mount.ts';
import { type Hosts, SHARED_DISK, waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import { LIBVIRT_FILES, prepareMachine } from './libvirt.ts';
import { SLEEP, writeUnit } from './spare-services.ts';

const CHECK = 'crm cluster health --local 2>&1 || true';
const SLOW_MS = 240_000;
/** A whole check fits between the loss of a host and the end of its membership. */
const TOKEN_MS = 15_000;

/** `shop` has a disk of the cluster, and `reports` a folder of each host. All services begin on node1. */
async function startServices(hosts: Hosts): Promise<void> {
  await prepareMachine(hosts);
  await hosts.addSharedDisk();
  await hosts.executeOnAll(`set -e; dpkg -i ${buildPresentPackage(hosts)}; useradd -r -u 850 shop; mkdir /srv/shop /srv/reports
${writeUnit('shop', SLEEP, 'User=shop', 'WorkingDirectory=/srv/shop', 'EnvironmentFile=-/srv/shop/settings')}
${writeUnit('reports', SLEEP, 'WorkingDirectory=/srv/reports')}
systemctl mask pacemaker-check.timer; systemctl disable libvirt-guests; systemctl enable --now libvirtd; virsh capabilities`);
  await hosts.execute(
    'node1',
    'crm cluster init -y -i eth0 -N node2 && crm_attribute -n load-threshold -v 10000%',
  );
  await hosts.executeOnAll(`sed -i 's/token: .*/token: ${TOKEN_MS}/' /etc/corosync/corosync.conf`);
  await new Cluster(hosts).enableFencing();
  await hosts.execute(
    'node1',
    `set -e; corosync-cfgtool -R; mkfs.ext4 -q ${SHARED_DISK}; crm node standby node2
crm script run application id=shop unit=shop ip=10.77.0.180 device=${SHARED_DISK} directory=/srv/shop fstype=ext4
crm script run libvirt config=/etc/pacemaker/vm1.xml
crm configure primitive reports systemd:reports op monitor interval=10s
crm --wait configure rsc_defaults resource-stickiness=100; crm --wait node online node2`,
  );
  assert.deepEqual(await hosts.executeOnAll(CHECK), ['node1: no findings\n', 'node2: no findings\n']);
}

const DRIFT = `usermod -u 851 shop; mount ${SHARED_DISK} /mnt; cd /etc/systemd/system
mkdir shop.service.d; printf '[Service]\\nNice=1\\n' >shop.service.d/test.conf; systemctl daemon-reload`;

async function checkDriftedSpare(hosts: Hosts): Promise<void> {
  await hosts.execute('node2', DRIFT);
  const output = await hosts.execute('node1', 'crm cluster health 2>&1 || true');
  await hosts.execute(
    'node2',
    'usermod -u 850 shop; umount /mnt; rm -r /etc/systemd/system/shop.service.d; systemctl daemon-reload',
  );
  assert.match(output, /the account shop has different numbers \(850 on node1, 851 on node2\)/);
  assert.match(output, /node2: the mount \/mnt is active outside the cluster/);
  assert.match(output, /test.conf changes shop-unit on node2, and not on node1/);
}

async function checkBesideClusterMount(hosts: Hosts): Promise<void> {
  const mount = await addHangingMount(hosts, 'node2', '/srv/shop');
  const output = await hosts.execute('node2', CHECK);
  const isEntered = mount.hasRequest();
  await mount.remove();
  assert.match(output, /^WARNING: node2: the mount \/srv\/shop is active outside the cluster.*\n$/);
  assert.ok(!isEntered, 'a process that waits in the mount would hold up its unmount');
}

/** Returns the milliseconds until the cluster has restarted it. */
async function crashShop(hosts: Hosts): Promise<number> {
  const begin = Date.now();
  await hosts.execute(
    'node1',
    `old=$(systemctl show -P MainPID shop); [ $old != 0 ] && kill -9 $old &&
    while systemctl show -P MainPID shop | grep -qx -e 0 -e $old; do sleep 0.2; done`,
  );
  return Date.now() - begin;
}

async function recoverDuringHang(hosts: Hosts): Promise<void> {
  const mount = await addHangingMount(hosts, 'node1', '/srv/reports');
  try {
    const begin = Date.now();
    const check = hosts.execute('node1', CHECK);
    await waitUntil('the check waits for the mount', async () => mount.hasRequest(), SLOW_MS);
    const recovery = await Promise.race([crashShop(hosts), check]);
    assert.equal(typeof recovery, 'number', 'the recovery ends before the check');
    await hosts.execute('node1', 'crm --wait resource restart shop');
    assert.match(
      await check,
      /^WARNING: node1: the check is incomplete: no answer about a path in \/srv within.*\n$/,
    );
    console.log(`the recovery took ${recovery} ms, and the check ${Date.now() - begin} ms`);
  } finally {
    await mount.remove();
  }
  assert.equal(await hosts.execute('node1', CHECK), 'node1: no findings\n');
}

async function checkDuringLoss(hosts: Hosts): Promise<void> {
  const isBack = () => hosts.succeeds('node1', 'crmadmin -S node1 | grep -E "S_NOT_DC|S_IDLE"');
  await hosts.control('kill', 'node1');
  await hosts.execute('node2', 'until corosync-cfgtool -s | grep disconnected; do sleep 0.5; done');
  // node1 still counts as online. The failed login is true, but must end with its membership.
  const early = await hosts.execute('node2', CHECK);
  assert.match(early, /^(?:WARNING: node2: libvirt cannot migrate to node1.*|node2: no findings)\n$/);
  await waitUntil('node1 is fenced', async () => hosts.readFencedHosts().length > 0, SLOW_MS);
  assert.doesNotMatch(await hosts.execute('node2', 'crm_mon -s 2>&1 || true'), /checked/);
  const outputs: string[] = [];
  await waitUntil(
    'node2 has taken over, and node1 has returned',
    async () => {
      outputs.push(await hosts.execute('node2', CHECK));
      return (await hosts.succeeds('node2', 'systemctl is-active shop')) && isBack();
    },
    SLOW_MS,
  );
  console.log(early, outputs.join(''));
  assert.deepEqual([...new Set(outputs)], ['node2: no findings\n']);
  assert.equal(await hosts.execute('node1', CHECK), 'node1: no findings\n');
  const isWell = async () =>
    (await hosts.succeeds('node2', 'crm_mon -s | grep "^CLUSTER OK"')) || wait(3000, false);
  await waitUntil('the monitoring is quiet', isWell, SLOW_MS);
}

testOnHosts(
  'the check of a node',
  2,
  async (hosts, context) => {
    await startServices(hosts);
    await context.test('finds another uid, a second mount and a drop-in', () => checkDriftedSpare(hosts));
    await context.test('does not enter a hanging mount of the cluster', () => checkBesideClusterMount(hosts));
    await context.test('reports another hanging mount, and holds up no recovery', () =>
      recoverDuringHang(hosts),
    );
    await context.test('finds nothing during the loss of a host and its return', () =>
      checkDuringLoss(hosts),
    );
    assert.deepEqual(hosts.readFencedHosts(), ['node1']);
  },
  [...FUSE_FILES, ...LIBVIRT_FILES],
);
