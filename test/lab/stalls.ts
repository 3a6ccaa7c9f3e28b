/** Parts of a host that stop answering: its disks, its journal and its name service. */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { Hosts } from './hosts.ts';

export interface Stall {
  readonly name: string;
  /** The words of the health. */
  readonly subject: string;
  readonly begin: (host: string) => Promise<unknown>;
  readonly end: (host: string) => Promise<unknown>;
}

/** Removes the disk at the end of its input, also if the test is killed: a frozen disk would keep its writers for ever. */
const DISK_SCRIPT = `truncate -s "$1" image && mkfs.ext4 -q image && mkdir disk && mount -o loop image disk || exit
findmnt -no SOURCE "$PWD/disk"; cat
fsfreeze -u disk; umount disk && rm -r "$PWD"`;

/** Moves a folder of each host to a file system of its own. `fsfreeze` stalls its writers, like a snapshot of a virtual machine. */
export async function addDisk(
  hosts: Hosts,
  context: TestContext,
  path: string,
  size = '64M',
): Promise<Omit<Stall, 'name'>> {
  const disks = new Map<string, string>();
  for (const host of hosts.names) {
    const folder = mkdtempSync(join(tmpdir(), 'disk-'));
    const keeper = spawn('sh', ['-c', DISK_SCRIPT, 'sh', size], {
      cwd: folder,
      detached: true,
      stdio: ['pipe', 'pipe', 'ignore'],
    });
    context.after(() => void keeper.stdin.end());
    const [device] = await Promise.race([once(keeper.stdout, 'data'), once(keeper, 'exit')]);
    assert.notEqual(statSync(`${folder}/disk`).dev, statSync(folder).dev, 'the disk is mounted');
    disks.set(host, `${folder}/disk`);
    execFileSync('cp', ['-a', '--remove-destination', String(device).trim(), `${hosts.sharedFolder}/device`]);
    await hosts.execute(
      host,
      `mount ${hosts.sharedFolder}/device /mnt && cp -a ${path}/. /mnt && mount --bind /mnt ${path} && umount /mnt`,
    );
  }
  const freeze = (option: string) => async (host: string) =>
    execFileSync('fsfreeze', [option, disks.get(host) as string]);
  return { subject: `the disk of ${path}`, begin: freeze('--freeze'), end: freeze('--unfreeze') };
}

/** Freezes the file system on a device of `addSharedDisk` until the action ends, or until the test is killed. */
export async function whileFrozen(device: string, action: () => Promise<void>): Promise<void> {
  const script = `trap '' PIPE; mount ${device} /mnt && fsfreeze -f /mnt || exit; echo frozen; cat; fsfreeze -u /mnt`;
  const keeper = spawn('unshare', ['--mount', 'sh', '-c', script], {
    detached: true,
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  const exit = once(keeper, 'exit');
  try {
    assert.equal(String(await Promise.race([once(keeper.stdout, 'data'), exit])), 'frozen\n');
    await action();
  } finally {
    keeper.stdin.end();
    await exit;
  }
}

async function addJournal(hosts: Hosts): Promise<Stall> {
  await hosts.writeFile(
    '/etc/systemd/system/systemd-journald.service.d/patient.conf',
    '[Service]\nWatchdogSec=0\n',
  );
  await hosts.executeOnAll(
    'systemctl daemon-reload; systemctl restart systemd-journald; systemctl show -P MainPID systemd-journald >/run/journal.pid',
  );
  const fillQueue = 'while timeout 3 sh -c "seq 100 | logger"; do :; done';
  return {
    name: 'the journal',
    subject: 'the system log',
    begin: host => hosts.execute(host, `kill -STOP $(cat /run/journal.pid); ${fillQueue}`),
    end: host => hosts.execute(host, 'kill -CONT $(cat /run/journal.pid)'),
  };
}

const NAME_MODULE = `#include <unistd.h>
int _nss_stalled_initgroups_dyn(void) {
  while (access("/run/names-stalled", F_OK) == 0) usleep(100000);
  return 0;
}`;

async function addNameService(hosts: Hosts): Promise<Stall> {
  const module = `${hosts.sharedFolder}/libnss_stalled.so.2`;
  execFileSync('cc', ['-shared', '-fPIC', '-xc', '-o', module, '-'], { input: NAME_MODULE });
  await hosts.executeOnAll(
    `cp ${module} /usr/lib/ && sed -i 's/^group:.*/group: files stalled/' /etc/nsswitch.conf`,
  );
  return {
    name: 'the name service',
    subject: 'the name service',
    begin: host => hosts.execute(host, 'touch /run/names-stalled'),
    end: host => hosts.execute(host, 'rm /run/names-stalled'),
  };
}

/** After the installation, and before the start of the cluster. */
export const prepareStalls = async (hosts: Hosts, context: TestContext): Promise<readonly Stall[]> => [
  { name: "the CIB's disk", ...(await addDisk(hosts, context, '/var/lib/pacemaker')) },
  { name: "the log's disk", ...(await addDisk(hosts, context, '/var/log/pacemaker')) },
  await addJournal(hosts),
  await addNameService(hosts),
];
