/** `verify-writes` with the recipe `filesystem` and the distribution's agent, on a cluster node and on a remote node. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { closeSync, constants, openSync } from 'node:fs';
import { waitUntil } from './hosts.ts';
import { type RemoteCluster, testWithRemotes } from './remote-cluster.ts';

const [MEMBER, REMOTE] = ['node2', 'node3'];
const RECOVERY_LIMIT_MS = 90_000;
const lacksXfs = spawnSync('mkfs.xfs', ['-V']).status !== 0;

/** The request that ext4 and XFS both answer with a shutdown, as after an error of their journal. */
const formatShutdown = (folder: string): string =>
  `python3 -c "import fcntl, os, struct; fcntl.ioctl(os.open('${folder}', 0), 0x8004587d, struct.pack('I', 2))"`;

/** Mounts a new disk at /srv/ID, if possible on `host`. Returns its device on this machine. */
async function addVolume(
  cluster: RemoteCluster,
  id: string,
  host: string,
  { type = 'ext4', options = 'rw' } = {},
) {
  const disk = `/var/lib/${id}-disk`;
  const device = await cluster.hosts.addSharedDisk(disk, type === 'xfs' ? '310M' : '16M');
  execFileSync(`mkfs.${type}`, ['-q', device]);
  await cluster.hosts.executeOnAll(`mkdir /srv/${id}`);
  await cluster.run(`crm --force script run filesystem id=${id} device=${disk} directory=/srv/${id} fstype=${type} options=${options} &&
    crm --force configure location ${id}-home ${id} 100: ${host}`);
  return device;
}

function waitForWrite({ hosts }: RemoteCluster, id: string, host: string): Promise<void> {
  const write = `mountpoint /srv/${id} && echo order >>/srv/${id}/orders`;
  return waitUntil(`${host} writes to ${id}`, () => hosts.succeeds(host, write), RECOVERY_LIMIT_MS);
}

async function checkRecoveries(cluster: RemoteCluster, context): Promise<void> {
  const faults = [
    { id: 'aborted', host: MEMBER, command: 'mount -o remount,abort /srv/aborted' },
    { id: 'remote', host: REMOTE, command: formatShutdown('/srv/remote') },
    ...(lacksXfs ? [] : [{ id: 'xfs', host: MEMBER, type: 'xfs', command: formatShutdown('/srv/xfs') }]),
  ];
  for (const { id, host, type } of faults) await addVolume(cluster, id, host, { type });
  await cluster.settle();

  const recoveries = faults.map(async ({ id, host, command }) => {
    await cluster.hosts.execute(host, `${command} && ! touch /srv/${id}/orders`);
    const failedAt = performance.now();
    await waitForWrite(cluster, id, host);
    context.diagnostic(`${id} takes writes after ${Math.round((performance.now() - failedAt) / 1000)} s`);
  });
  await Promise.all(recoveries);
}

/** The member sees the disk through a device of its own, which refuses writes. `mount` then succeeds, with a warning. */
async function checkMove(cluster: RemoteCluster): Promise<void> {
  const { hosts } = cluster;
  const device = await addVolume(cluster, 'moved', MEMBER);
  await cluster.configure(`location moved-spare moved 50: ${REMOTE}`);
  await cluster.settle();

  const readOnly = execFileSync('losetup', ['--read-only', '-f', '--show', device], {
    encoding: 'utf8',
  }).trim();
  try {
    execFileSync('cp', ['-a', '--remove-destination', readOnly, `${hosts.sharedFolder}/device`]);
    await hosts.execute(
      MEMBER,
      `cp -a --remove-destination ${hosts.sharedFolder}/device /var/lib/moved-disk`,
    );
    await hosts.execute(MEMBER, 'mount -o remount,ro /srv/moved');
    await waitForWrite(cluster, 'moved', REMOTE);
  } finally {
    execFileSync('losetup', ['-d', readOnly]);
  }
  assert.match(
    await cluster.run('crm_mon -1'),
    /moved takes no writes \(verify-writes\): Read-only file system/,
  );
}

async function checkPatience(cluster: RemoteCluster): Promise<void> {
  const { hosts } = cluster;
  await addVolume(cluster, 'full', MEMBER);
  await addVolume(cluster, 'archive', MEMBER, { options: 'ro' });
  await addVolume(cluster, 'frozen', MEMBER);
  await addVolume(cluster, 'far-frozen', REMOTE);
  await cluster.settle();
  const readHealth = () => cluster.run('crm_mon -s || true');
  const readTimes = () => hosts.execute(MEMBER, 'stat -c "%y %z" /srv/full');

  await hosts.execute(MEMBER, '! cat /dev/zero >/srv/full/zeros && ! touch /srv/archive/file');
  const times = await readTimes();
  const freeze = (host: string, folder: string) =>
    hosts.execute(host, `fsfreeze -f ${folder} && sleep 60 && fsfreeze -u ${folder}`);
  const thawed = Promise.all([freeze(MEMBER, '/srv/frozen'), freeze(REMOTE, '/srv/far-frozen')]);
  const isReported = async () => {
    const health = await readHealth();
    return [`frozen on ${MEMBER}`, `far-frozen on ${REMOTE}`].every(place =>
      health.includes(`${place} may take no writes`),
    );
  };
  await cluster.waitFor('the health has both frozen volumes', isReported).finally(() => thawed);

  await cluster.waitFor(
    'the warning has ended',
    async () => !(await readHealth()).includes('may take no writes'),
  );
  assert.deepEqual(await cluster.readFailures(), []);
  assert.equal(await readTimes(), times, 'a backup with tar would fail');
}

/** The kernel keeps a file system that is unmounted while it is frozen, and then refuses to open its disk exclusively. */
async function checkFrozenStop(cluster: RemoteCluster): Promise<void> {
  for (const [id, host, seconds] of [
    ['snapshot', MEMBER, 0],
    ['far-snapshot', REMOTE, 0],
    // The test of a monitor then waits in the kernel, and keeps the mount busy.
    ['long-snapshot', MEMBER, 25],
  ] as const) {
    const device = await addVolume(cluster, id, host);
    await cluster.settle();
    await cluster.hosts.execute(host, `fsfreeze -f /srv/${id} && sleep ${seconds}`);
    await cluster.run(`crm --wait resource stop ${id}`);
    closeSync(openSync(device, constants.O_RDONLY | constants.O_EXCL));
  }
  assert.deepEqual(await cluster.readFailures(), []);
}

/** No signal ends a process that writes to a frozen volume. */
async function checkFrozenWriter(cluster: RemoteCluster): Promise<void> {
  for (const [id, host] of [
    ['written', MEMBER],
    ['far-written', REMOTE],
  ] as const) {
    await addVolume(cluster, id, host);
    await cluster.hosts.executeOnAll(
      `printf '[Service]\\nExecStart=/bin/sh -c "while sleep 0.1; do echo x >>/srv/${id}/log; done"\\n' >/etc/systemd/system/${id}.service; systemctl daemon-reload`,
    );
    await cluster.configure(
      `primitive ${id}-unit systemd:${id} op stop timeout=100s on-fail=block
      colocation ${id}-with-disk inf: ${id}-unit ${id}
      order ${id}-after-disk Mandatory: ${id} ${id}-unit`,
    );
    await cluster.settle();
    await cluster.hosts.execute(host, `systemctl is-active ${id} && fsfreeze -f /srv/${id} && sleep 1`);
    await cluster.run(`timeout 60 crm --wait resource stop ${id}-unit`);
    await cluster.hosts.execute(host, `! systemctl is-active ${id} && ! fsfreeze -u /srv/${id}`);
  }
  assert.deepEqual(await cluster.readFailures(), []);
}

testWithRemotes(
  'a volume that takes no writes',
  { kind: 'ours', members: 2, remotes: 1 },
  async (cluster, context) => {
    await cluster.configure(
      `primitive ${REMOTE} ocf:pacemaker:remote params server=10.77.0.3 op monitor interval=30s`,
    );
    await cluster.waitForNodes(REMOTE);

    await cluster.check(context, 'a full, frozen or intentionally read-only volume restarts nothing', () =>
      checkPatience(cluster),
    );
    await cluster.check(context, 'the stop of a frozen volume releases its disk', () =>
      checkFrozenStop(cluster),
    );
    await cluster.check(context, 'a frozen volume is thawed for the stop of its unit', () =>
      checkFrozenWriter(cluster),
    );
    await cluster.check(context, 'a volume that has failed is mounted again', () =>
      checkRecoveries(cluster, context),
    );
    if (lacksXfs) await context.test('XFS', { skip: 'mkfs.xfs is not installed' });
    await cluster.check(context, 'a volume moves if its new mount is read-only, too', () =>
      checkMove(cluster),
    );
    assert.deepEqual(cluster.hosts.readFencedHosts(), []);
  },
);
