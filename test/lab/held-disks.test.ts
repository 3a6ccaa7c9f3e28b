/** The stop of a `Filesystem` without any option, while a real container or a freeze keeps its disk in the kernel. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { closeSync, constants, openSync } from 'node:fs';
import { type RemoteCluster, testWithRemotes } from './remote-cluster.ts';

const [MEMBER, REMOTE] = ['node2', 'node3'];
const SIZES = { ext4: '16M', xfs: '310M', btrfs: '120M' };
const IDLE = 'exec sleep 900';

const missing = ['crun', 'mkfs.xfs', 'mkfs.btrfs'].find(program => spawnSync(program, ['-V']).error);

function isInUse(device: string): boolean {
  try {
    closeSync(openSync(device, constants.O_RDONLY | constants.O_EXCL));
    return false;
  } catch (error) {
    assert.equal(error.code, 'EBUSY');
    return true;
  }
}

const formatMount = (id: string, host: string, parameters: string, timeout = '40s'): string =>
  `primitive ${id} ocf:heartbeat:Filesystem params ${parameters} op stop timeout=${timeout}
location ${id}-home ${id} resource-discovery=exclusive 100: ${host}`;

/** Returns the device on this machine. The hosts have it as /dev/ID. */
async function addDisk({ hosts }: RemoteCluster, id: string, type: keyof typeof SIZES): Promise<string> {
  const device = await hosts.addSharedDisk(`/dev/${id}`, SIZES[type]);
  execFileSync(`mkfs.${type}`, ['-q', device]);
  await hosts.executeOnAll(`mkdir /srv/${id}`);
  return device;
}

/** Mounts a new disk at /srv/ID. The resource has no monitor. */
async function addVolume(cluster: RemoteCluster, id: string, host: string, options = {}): Promise<string> {
  const { type = 'ext4', directory = `/srv/${id}`, parameters = '', timeout } = options;
  const device = await addDisk(cluster, id, type);
  const all = `device=/dev/${id} directory=${directory} fstype=${type} ${parameters}`;
  await cluster.configure(formatMount(id, host, all, timeout));
  await cluster.settle();
  return device;
}

/** The unit `NAME.service` runs a container with this volume. It would begin again after a kill. */
async function defineContainer({ hosts }: RemoteCluster, name: string, volume: string): Promise<void> {
  const bind = (source: string, destination: string) => ({
    source,
    destination,
    options: ['rbind', 'rprivate'],
  });
  const configuration = {
    ociVersion: '1.0.0',
    root: { path: 'root' },
    process: { args: ['sh', '-c', IDLE], cwd: '/', env: ['PATH=/usr/bin'], user: { uid: 0, gid: 0 } },
    mounts: [
      { type: 'proc', source: 'proc', destination: '/proc' },
      { type: 'tmpfs', source: 'tmpfs', destination: '/dev' },
      bind('/usr', '/usr'),
      bind(volume, '/data'),
    ],
    linux: { namespaces: [{ type: 'mount' }, { type: 'pid' }] },
  };
  await hosts.executeOnAll(`mkdir -p /opt/${name}/root && ln -s usr/lib usr/lib64 /opt/${name}/root`);
  await hosts.writeFile(`/opt/${name}/config.json`, JSON.stringify(configuration));
  await hosts.writeFile(
    `/etc/systemd/system/${name}.service`,
    `[Service]
ExecStartPre=-crun --cgroup-manager=disabled delete --force ${name}
ExecStart=crun --cgroup-manager=disabled run --no-new-keyring --bundle /opt/${name} ${name}
ExecStartPost=sh -c 'until crun state ${name} | grep -q running; do sleep 0.1; done'
TimeoutStartSec=30
Restart=always
`,
  );
}

async function startContainer(cluster: RemoteCluster, host: string, name: string, volume: string) {
  await defineContainer(cluster, name, volume);
  await cluster.hosts.execute(host, `systemctl start ${name}`);
}

const isActive = ({ hosts }: RemoteCluster, host: string, unit: string): Promise<boolean> =>
  hosts.succeeds(host, `systemctl is-active ${unit}`);

async function stop(cluster: RemoteCluster, ...ids: readonly string[]): Promise<void> {
  for (const id of ids) await cluster.run(`crm_resource -r ${id} --meta -p target-role -v Stopped`);
  await cluster.settle();
}

async function checkContainers(cluster: RemoteCluster): Promise<void> {
  const { hosts } = cluster;
  await hosts.executeOnAll('ln -s /srv/ext /srv/link');
  const devices = [
    await addVolume(cluster, 'ext', MEMBER, { directory: '/srv/link' }),
    await addVolume(cluster, 'xfs', REMOTE, { type: 'xfs' }),
    await addVolume(cluster, 'pool', MEMBER, { type: 'btrfs' }),
  ];
  await startContainer(cluster, MEMBER, 'backup', '/srv/ext');
  await startContainer(cluster, REMOTE, 'observer', '/srv');
  await hosts.executeOnAll(
    `systemd-run -u private -p PrivateTmp=yes -p ProtectSystem=strict sh -c '${IDLE}'`,
  );

  // As a job of cron, of which one thread has left the host's namespace.
  const thread =
    'threading.Thread(target=lambda: (ctypes.CDLL(None).unshare(0x20000), os.system(command), time.sleep(900)))';
  await hosts.writeFile(
    '/opt/job.py',
    `import ctypes, os, threading, time\ncommand = 'mount --make-rprivate /; touch /run/job'\n${thread}.start()\n`,
  );
  await hosts.execute(
    MEMBER,
    `systemd-run -u jobs -p KillMode=process -p Restart=always sh -c 'python3 /opt/job.py & ${IDLE}'
    until [ -e /run/job ]; do sleep 0.1; done`,
  );

  await stop(cluster, 'ext', 'xfs', 'pool');
  assert.deepEqual(devices.filter(isInUse), []);
  assert.deepEqual(await cluster.readFailures(), []);
  assert.ok(!(await isActive(cluster, MEMBER, 'backup')), 'the backup would run on the empty folder');
  assert.ok(!(await isActive(cluster, REMOTE, 'observer')));
  assert.ok(await isActive(cluster, MEMBER, 'jobs'));
  for (const host of [MEMBER, REMOTE]) assert.ok(await isActive(cluster, host, 'private'), host);
  assert.match(await cluster.run('crm history story'), /waited for unit backup\.service/);
}

async function checkFreeze(cluster: RemoteCluster): Promise<void> {
  const devices = [
    await addVolume(cluster, 'cold-ext', MEMBER),
    await addVolume(cluster, 'cold-xfs', MEMBER, { type: 'xfs' }),
  ];
  // A user of the folder freezes it when the agent sends SIGTERM, which is after the executor's thaw.
  for (const id of ['cold-ext', 'cold-xfs'])
    await cluster.hosts.execute(
      MEMBER,
      `systemd-run -u ${id} --working-directory /srv/${id} sh -c 'trap "fsfreeze -f . && touch /run/${id}" TERM; sleep 900 & wait'`,
    );

  await stop(cluster, 'cold-ext', 'cold-xfs');
  await cluster.hosts.execute(MEMBER, 'ls /run/cold-ext /run/cold-xfs');
  assert.deepEqual(devices.filter(isInUse), []);
  assert.deepEqual(await cluster.readFailures(), []);
}

async function checkSharedDisks(cluster: RemoteCluster): Promise<void> {
  const { hosts } = cluster;
  const [pool, twice] = [await addDisk(cluster, 'parts', 'btrfs'), await addVolume(cluster, 'twice', MEMBER)];
  await hosts.execute(
    MEMBER,
    `mount /dev/parts /mnt && btrfs subvolume create /mnt/a && btrfs subvolume create /mnt/b
    umount /mnt && mkdir /srv/a /srv/b /srv/bound /srv/again
    cp -a /dev/twice /dev/alias && mount /dev/alias /srv/again`,
  );
  const formatSubvolume = (name: string) =>
    formatMount(
      name,
      MEMBER,
      `device=/dev/parts directory=/srv/${name} fstype=btrfs options="subvol=${name}"`,
    );
  await cluster.configure(`${formatSubvolume('a')}\n${formatSubvolume('b')}
${formatMount('bound', MEMBER, 'device=/srv/twice directory=/srv/bound fstype=none options=bind')}
order a-first Mandatory: a b`);
  await cluster.settle();
  await startContainer(cluster, MEMBER, 'reader', '/srv/bound');

  await stop(cluster, 'bound');
  assert.ok(await isActive(cluster, MEMBER, 'reader'), 'the disk stays on this host');

  await stop(cluster, 'a', 'twice');
  assert.deepEqual([pool, twice].filter(isInUse), []);
  assert.deepEqual(await cluster.readFailures(), []);
}

/** One write deletes the resource, and gives its disk to a new one on another host. */
async function checkRenaming(cluster: RemoteCluster): Promise<void> {
  const { hosts } = cluster;
  await addVolume(cluster, 'former', MEMBER);
  await hosts.executeOnAll('mkdir /srv/latter');
  await hosts.execute(
    MEMBER,
    `systemd-run -u saver --working-directory /srv/former sh -c 'trap "trap \\"\\" TERM; sleep 5; touch saved" TERM; sleep 900 & wait'`,
  );

  const renaming = `s|"former|"latter|g; s|/srv/former|/srv/latter|; /"latter-home/s|${MEMBER}|${REMOTE}|`;
  await cluster.run(`cibadmin -Q -o configuration | sed '${renaming}' | cibadmin -R -o configuration -p`);
  await cluster.waitFor('the disk has moved', () => hosts.succeeds(REMOTE, 'mountpoint /srv/latter'));
  await hosts.execute(REMOTE, 'ls /srv/latter/saved');
  await stop(cluster, 'latter');
  assert.deepEqual(await cluster.readFailures(), []);
}

/** With `on-fail=block`, a failed stop has no host fenced. */
async function checkRefusals(cluster: RemoteCluster): Promise<void> {
  const { hosts } = cluster;
  const timeout = '12s on-fail=block';
  await addVolume(cluster, 'gentle', MEMBER, { parameters: 'force_unmount=false', timeout });
  await startContainer(cluster, MEMBER, 'spared', '/srv/gentle');

  await addVolume(cluster, 'far', REMOTE, { timeout });
  await startContainer(cluster, REMOTE, 'repair', '/srv/far');
  await cluster.configure(`primitive repair systemd:repair meta is-managed=false
location repair-home repair resource-discovery=exclusive 100: ${REMOTE}`);
  await cluster.settle();

  await stop(cluster, 'gentle', 'far');
  assert.deepEqual((await cluster.readFailures()).toSorted(), [
    `far_stop_0 ${REMOTE}`,
    `gentle_stop_0 ${MEMBER}`,
  ]);
  assert.ok(await isActive(cluster, MEMBER, 'spared'));
  assert.ok(await isActive(cluster, REMOTE, 'repair'));
  assert.match(
    await cluster.run('crm_mon -1'),
    /the stop has left disk \/dev\/gentle in use, process \d+ \(sleep\)/,
  );

  // The agent's probe finds no mount. After that result, the disk could be mounted on another host.
  await hosts.execute(MEMBER, 'systemctl kill -s KILL --kill-whom=main pacemaker-execd');
  await cluster.waitFor('the probe has found the disk', async () => {
    await cluster.run('crm_resource --cleanup -r gentle').catch(() => undefined);
    return hosts.succeeds(
      MEMBER,
      'journalctl -u pacemaker-execd | grep -q "overlooked disk /dev/gentle in use"',
    );
  });
}

/** No signal frees a namespace that a file keeps. */
async function checkFencing(cluster: RemoteCluster): Promise<void> {
  const device = await addVolume(cluster, 'pinned', MEMBER, { timeout: '8s' });
  await cluster.hosts.execute(
    MEMBER,
    `systemd-run -u pin unshare --mount sh -c 'exec nsenter --mount=/proc/1/ns/mnt sleep 900 3</proc/self/ns/mnt'`,
  );
  const events = cluster.watch();
  await cluster.run('crm_resource -r pinned --meta -p target-role -v Stopped');
  await cluster.waitForFencing(MEMBER, events);
  await cluster.waitFor('the disk is free', async () => !isInUse(device));
}

testWithRemotes(
  'a disk that the kernel keeps after its unmount',
  { kind: 'ours', members: 2, remotes: 1, obstacle: missing && `${missing} is not installed` },
  async (cluster, context) => {
    await cluster.configure(`primitive ${REMOTE} ocf:pacemaker:remote params server=10.77.0.3
location ${REMOTE}-home ${REMOTE} inf: node1`);
    await cluster.waitForNodes(REMOTE);

    const check = (title: string, body) => cluster.check(context, title, () => body(cluster));
    await check('its containers are ended, and no other unit', checkContainers);
    await check('a freeze during the stop is thawed', checkFreeze);
    await check('subvolumes, a bind mount and a second mount stop without a failure', checkSharedDisks);
    await check('a renamed resource waits for the last write on the former host', checkRenaming);
    await check('the stop fails for a container that must get no signal', checkRefusals);
    assert.deepEqual(cluster.hosts.readFencedHosts(), []);
    await check('a namespace without a process has its host fenced', checkFencing);
  },
);
