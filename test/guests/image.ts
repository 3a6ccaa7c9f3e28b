/** The disk of the guests: Debian with the programs of the examples, and the package of this project. */
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { copyFileSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Debian's packages take minutes to install. They are kept for the next run. */
const CACHE = join(import.meta.dirname, '..', '..', 'node_modules/.cache/guests');

const SYSTEM = [
  'systemd systemd-sysv udev dbus kmod procps psmisc iproute2 iputils-ping iputils-arping openssh-server curl',
  'linux-image-amd64 initramfs-tools',
  'corosync pacemaker-common resource-agents sbd drbd-utils ipvsadm ldirectord mariadb-server nginx-light',
  'dlm-controld libstonithd26 gfs2-utils libgnutls30',
];

/** Drivers of the initial RAM disk. Unpacking all drivers would take a minute under emulation. */
const BOOT_MODULES = ['virtio_pci', 'virtio_blk', 'ext4', 'crc32c_generic'];

/** Started by the cluster, or slow and useless in a guest. */
const DISABLED_UNITS = [
  ...['corosync', 'pacemaker', 'sbd', 'drbd', 'dlm', 'ldirectord', 'mariadb', 'nginx'],
  ...['e2scrub_reap', 'systemd-timesyncd', 'apt-daily.timer', 'apt-daily-upgrade.timer'],
];

export interface Image {
  readonly disk: string;
  readonly kernel: string;
  readonly initialDisk: string;
}

export const formatMacAddress = (number: number): string => `52:54:00:00:00:0${number}`;

/** Writes the files of the image to `folder`. `publicKey` can log in as root. */
export function buildImage(folder: string, packageFile: string, publicKey: string): Image {
  const root = join(CACHE, `root-${hash('md5', SYSTEM.join()).slice(0, 8)}`);
  if (!existsSync(root)) installSystem(root);
  const run = (...command: readonly string[]): void =>
    void execFileSync('chroot', [root, ...command], { stdio: 'pipe' });
  mkdirSync(join(root, 'root/.ssh'), { recursive: true, mode: 0o700 });
  copyFileSync(publicKey, join(root, 'root/.ssh/authorized_keys'));
  copyFileSync(packageFile, join(root, 'root/pacemaker-ts.deb'));
  run('dpkg', '-i', '/root/pacemaker-ts.deb');
  run('systemctl', 'disable', ...DISABLED_UNITS);
  const disk = join(folder, 'system.img');
  execFileSync('mkfs.ext4', ['-q', '-F', '-d', root, disk, '3G']);
  return { disk, kernel: findBootFile(root, 'vmlinuz'), initialDisk: findBootFile(root, 'initrd') };
}

function installSystem(root: string): void {
  const partial = `${root}.partial`;
  rmSync(partial, { recursive: true, force: true });
  mkdirSync(CACHE, { recursive: true });
  const packages = SYSTEM.join(' ').replaceAll(' ', ',');
  execFileSync('mmdebstrap', ['--variant=minbase', `--include=${packages}`, 'bookworm', partial], {
    stdio: 'pipe',
  });
  writeFileSync(join(partial, 'etc/initramfs-tools/conf.d/guest'), 'MODULES=list\n');
  writeFileSync(join(partial, 'etc/initramfs-tools/modules'), BOOT_MODULES.join('\n'));
  execFileSync('chroot', [partial, 'update-initramfs', '-u'], { stdio: 'pipe' });
  for (const number of [1, 2, 3]) {
    const network = `[Match]\nMACAddress=${formatMacAddress(number)}\n[Network]\nAddress=10.77.0.${number}/24\n`;
    writeFileSync(join(partial, `etc/systemd/network/10-node${number}.network`), network);
  }
  execFileSync('chroot', [partial, 'systemctl', 'enable', 'systemd-networkd', 'ssh'], { stdio: 'pipe' });
  renameSync(partial, root);
}

function findBootFile(root: string, name: string): string {
  const file = readdirSync(join(root, 'boot')).find(entry => entry.startsWith(name));
  if (file === undefined) throw new Error(`the image has no ${name}`);
  return join(root, 'boot', file);
}
