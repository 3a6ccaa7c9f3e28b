/** The guide, with libvirt, an emulated guest and the stock agent. */
import assert from 'node:assert/strict';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { readGuide } from '../manual/guides.ts';
import { findMissingFile } from './hosts-root.ts';
import { LIBVIRT_FILES, prepareMachine } from './libvirt.ts';
import { readParts } from './manual.ts';
import { type RemoteCluster, testWithRemotes } from './remote-cluster.ts';

const MIGRATIONS = 20;
/** node3 is the remote node. The route has both directions between any two hosts. */
const ROUTE = ['node2', 'node3', 'node1', 'node3', 'node2', 'node1'];

/** libvirt runs this on the target. A migration waits there until the test deletes the file. */
const formatHook = (file: string): string => `#!/bin/sh
cat >/dev/null
[ "$2" = migrate ] || exit 0
touch ${file}
while [ -e ${file} ]; do sleep 0.2; done
`;

const GUIDE = 'operating/recipes.md#virtual-machines';

const findHoldFile = ({ hosts }: RemoteCluster): string => join(hosts.sharedFolder, 'migrating');

async function followGuide(cluster: RemoteCluster): Promise<void> {
  const { hosts } = cluster;
  await prepareMachine(hosts);
  await hosts.writeFile('/etc/libvirt/hooks/qemu', formatHook(findHoldFile(cluster)));
  await hosts.executeOnAll('chmod +x /etc/libvirt/hooks/qemu');
  await cluster.configure(
    'primitive node3 ocf:pacemaker:remote params reconnect_interval=20s op monitor interval=10s',
  );
  await cluster.waitForNodes('node3');
  const [prepare] = readParts(GUIDE, hosts.names);
  await hosts.executeOnAll([...prepare.commands, 'virsh capabilities'].join(' && '));

  // This guest ignores a request to shut down. With --p2p, libvirtd runs the migration in the place of the agent.
  const [recipe] = readGuide(GUIDE);
  const statement = recipe
    .replace(' params ', '$&force_stop=true migrate_options=--p2p ')
    .replace(' meta ', '$&resource-stickiness=100 ');
  await hosts.execute('node1', `crm configure load update - <<'END'\n${statement}END`);
}

/** Waits until the cluster is at rest, and requires one copy in the place that the status shows. */
async function readGuest(cluster: RemoteCluster) {
  const { hosts } = cluster;
  await cluster.settle();
  const host = (await cluster.findNodeOf('vm1')) ?? assert.fail('vm1 is not started');
  const runs = await Promise.all(hosts.names.map(name => hosts.succeeds(name, "pgrep -f 'guest=[v]m1'")));
  assert.deepEqual(
    hosts.names.filter((_, i) => runs[i]),
    [host],
  );
  let [count, bootedAt] = [0, 0];
  await cluster.waitFor('the guest counts', async () => {
    const memory = await hosts.execute(host, "virsh qemu-monitor-command vm1 --hmp 'xp /2wx 0x600'");
    [count = 0, bootedAt = 0] = (memory.match(/0x\w+/g) ?? []).map(Number);
    return count > 0;
  });
  return { host, count, bootedAt };
}

async function migrate(
  cluster: RemoteCluster,
  target: string,
  disturb: () => Promise<unknown>,
): Promise<void> {
  await cluster.run(`crm resource move vm1 ${target}`);
  await cluster.waitFor(`a migration to ${target}`, async () => existsSync(findHoldFile(cluster)));
  await disturb();
  rmSync(findHoldFile(cluster));
}

async function migrateInTurn(cluster: RemoteCluster): Promise<void> {
  let before = await readGuest(cluster);
  const start = ROUTE.indexOf(before.host) + 1;
  for (let i = 0; i < MIGRATIONS; i += 1) {
    const target = ROUTE[(start + i) % ROUTE.length] as string;
    await migrate(cluster, target, async () => {
      await cluster.run(`attrd_updater -n backup-age -U ${i}`);
      const reloaded = cluster.members[i % 5];
      if (reloaded !== undefined) await cluster.hosts.execute(reloaded, 'systemctl reload pacemaker');
    });
    await cluster.waitForNodes(...cluster.hosts.names);
    const after = await readGuest(cluster);
    assert.equal(after.host, target);
    assert.equal(after.bootedAt, before.bootedAt, `migration ${i} has rebooted the guest`);
    assert.ok(after.count > before.count);
    before = after;
  }
  assert.deepEqual(cluster.hosts.readFencedHosts(), []);
}

/** Hits node2 while the machine migrates from there to the remote node. It then prefers node1, where it would run twice. */
async function interruptMigration(cluster: RemoteCluster, hit: () => Promise<unknown>): Promise<void> {
  if ((await cluster.findNodeOf('vm1')) !== 'node2') await migrate(cluster, 'node2', async () => {});
  await cluster.settle();
  await migrate(cluster, 'node3', async () => {
    await cluster.run('crm resource move vm1 node1');
    await hit();
  });
  await cluster.waitFor('vm1 runs on node1', async () => (await cluster.findNodeOf('vm1')) === 'node1');
  assert.equal((await readGuest(cluster)).host, 'node1');
}

const layout = {
  kind: 'ours',
  members: 2,
  remotes: 1,
  obstacle: findMissingFile(LIBVIRT_FILES),
} as const;

testWithRemotes('a machine of libvirt', layout, async (cluster, context) => {
  const { hosts } = cluster;
  await followGuide(cluster);
  await cluster.check(context, `migrates ${MIGRATIONS} times without a reboot`, () => migrateInTurn(cluster));
  await cluster.check(context, 'runs once after a kill of the executor in a migration', () =>
    interruptMigration(cluster, () => hosts.execute('node2', 'kill -9 $(pgrep -ox pacemaker-execd)')),
  );
  await cluster.check(context, 'runs once after a power cut in a migration', () =>
    interruptMigration(cluster, () => hosts.control('kill', 'node2')),
  );
});
