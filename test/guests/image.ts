/** The disk of the guests: Debian with the programs of the examples, and the package of this project. */
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { copyFileSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Debian's packages take minutes to install. They are kept for the next run. */
const CACHE = join(import.meta.dirname, '..', '..', 'node_modules/.cache/guests');

/** The release of Debian. */
const SUITE = process.env.GUEST_SUITE ?? 'bookworm';
const FENCING_LIBRARY = SUITE === 'bookworm' ? 'libstonithd26' : 'libstonithd56';

const SYSTEM = [
  'systemd systemd-sysv udev dbus kmod procps psmisc iproute2 iputils-ping iputils-arping openssh-server curl',
  'linux-image-amd64 initramfs-tools libatomic1 e2fsprogs',
  'corosync pacemaker-common resource-agents sbd drbd-utils ipvsadm ldirectord mariadb-server mariadb-backup nginx-light',
  `dlm-controld ${FENCING_LIBRARY} gfs2-utils libgnutls30 lvm2 nfs-kernel-server postgresql nftables`,
  'selinux-policy-default policycoreutils selinux-utils',
];

/** Drivers of the initial RAM disk. Unpacking all drivers would take a minute under emulation. */
const BOOT_MODULES = ['virtio_pci', 'virtio_blk', 'ext4', 'crc32c_generic'];

/** Started by the cluster, or slow and useless in a guest. */
const DISABLED_UNITS = [
  ...['corosync', 'sbd', 'drbd', 'dlm', 'ldirectord', 'mariadb', 'nginx', 'nfs-server', 'postgresql'],
  ...['e2scrub_reap', 'systemd-timesyncd', 'rpcbind.service', 'nfs-client.target'],
];

const MASKED_UNITS = [
  'getty.target timers.target logd lvm2-monitor blk-availability nfs-blkmap modprobe@drm modprobe@efi_pstore',
  'systemd-logind systemd-networkd systemd-networkd.socket systemd-networkd-wait-online systemd-network-generator',
  'systemd-binfmt systemd-random-seed systemd-sysusers systemd-update-utmp systemd-update-utmp-runlevel',
  'dev-hugepages.mount dev-mqueue.mount sys-kernel-tracing.mount',
];

/** In place of systemd-networkd and of the search for all devices, which take half of a boot. */
const DEVICES_UNIT = `[Unit]
DefaultDependencies=no
After=systemd-udevd.service
Wants=systemd-udevd.service
Before=sysinit.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=modprobe -a virtio_net virtio_rng
ExecStart=sh -ec 'name=%H; ip address add 10.77.0.$\${name#node}/24 brd + dev eth0; ip link set eth0 up'
ExecStart=udevadm trigger --action=add --subsystem-match=block
`;

/** Ends the command line of the kernel. The scripts of the initial RAM disk would start udev. */
export const MOUNT_ROOT = `net.ifnames=0 rdinit=/bin/sh -- -c "${[
  'mount -t devtmpfs dev /dev',
  // The modules of Debian 13 are compressed. `modprobe` reads in /sys that the kernel can unpack them.
  'mkdir -p /sys',
  'mount -t sysfs sys /sys',
  `modprobe -a ${BOOT_MODULES.join(' ')}`,
  'umount /sys',
  'mount -t ext4 /dev/vda /root',
  'mount -o move /dev /root/dev',
  'exec run-init /root /sbin/init',
].join('; ')}"`;

const NUMBERS = [1, 2, 3];

/** The default of ssh takes seconds under emulation. */
export const FAST_KEY_EXCHANGE = 'KexAlgorithms=curve25519-sha256';

export interface Image {
  readonly disk: string;
  readonly kernel: string;
  readonly initialDisk: string;
}

/** Changes the files of the guests before their first boot. They have the package as `PACKAGE_PATH`. */
export type Preparation = (root: string) => void;

export const PACKAGE_PATH = '/root/pacemaker-ts.deb';

export const runInRoot = (root: string, command: string): string =>
  execFileSync('chroot', [root, 'sh', '-ec', command], { stdio: 'pipe', encoding: 'utf8' });

/** With a policy of SELinux, the installation would compile that. */
export const installPackage: Preparation = root =>
  void runInRoot(
    root,
    `rm -r /var/lib/selinux; dpkg --force-unsafe-io -i ${PACKAGE_PATH}; systemctl disable pacemaker`,
  );

interface Contents {
  readonly packageFile: string;
  /** The private key with which root logs in, also from one guest to another. */
  readonly key: string;
  readonly prepare: Preparation;
}

/** Writes the disk to `folder`. */
export function buildImage(folder: string, { packageFile, key, prepare }: Contents): Image {
  const system = join(CACHE, `${SUITE}-${hash('md5', SYSTEM.join()).slice(0, 8)}`);
  if (!existsSync(system)) installSystem(system);
  const root = join(folder, 'root');
  execFileSync('cp', ['-a', system, root]);
  allowLogins(root, key);
  copyFileSync(packageFile, join(root, PACKAGE_PATH));
  runInRoot(root, `systemctl disable ${DISABLED_UNITS.join(' ')}`);
  shortenBoot(root);
  prepare(root);
  const disk = join(folder, 'system.img');
  execFileSync('mkfs.ext4', ['-q', '-F', '-d', root, disk, '3G']);
  rmSync(root, { recursive: true });
  return { disk, kernel: findBootFile(system, 'vmlinuz'), initialDisk: findBootFile(system, 'initrd') };
}

function shortenBoot(root: string): void {
  runInRoot(root, `systemctl mask ${MASKED_UNITS.join(' ')}`);
  writeFileSync(join(root, 'etc/systemd/system/systemd-udev-trigger.service'), DEVICES_UNIT);
  // Each reload of systemd runs the generators. With an init script, `systemctl enable` reloads three times.
  runInRoot(root, `find /lib/systemd/system-generators -name 'systemd-*' ! -name '*fstab*' -delete`);
  runInRoot(root, 'rm /etc/init.d/corosync /etc/init.d/sbd');
  // For each login, PAM would run scripts.
  runInRoot(root, 'sed -i /pam_motd/d /etc/pam.d/sshd');
}

function allowLogins(root: string, key: string): void {
  const folder = join(root, 'root/.ssh');
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  copyFileSync(key, join(folder, 'id_ed25519'));
  for (const name of ['id_ed25519.pub', 'authorized_keys']) copyFileSync(`${key}.pub`, join(folder, name));
  writeFileSync(join(folder, 'config'), `StrictHostKeyChecking accept-new\n${FAST_KEY_EXCHANGE}\n`);
  const names = NUMBERS.map(number => `10.77.0.${number} node${number}\n`).join('');
  writeFileSync(join(root, 'etc/hosts'), `127.0.0.1 localhost\n${names}`);
  // These are copies from the machine.
  for (const name of ['hostname', 'resolv.conf']) rmSync(join(root, 'etc', name), { force: true });
}

function installSystem(root: string): void {
  const partial = `${root}.partial`;
  rmSync(partial, { recursive: true, force: true });
  mkdirSync(CACHE, { recursive: true });
  const packages = SYSTEM.join(' ').replaceAll(' ', ',');
  execFileSync('mmdebstrap', ['--variant=minbase', `--include=${packages}`, SUITE, partial], {
    stdio: 'pipe',
  });
  writeFileSync(join(partial, 'etc/initramfs-tools/conf.d/guest'), 'MODULES=list\n');
  writeFileSync(join(partial, 'etc/initramfs-tools/modules'), BOOT_MODULES.join('\n'));
  execFileSync('chroot', [partial, 'update-initramfs', '-u'], { stdio: 'pipe' });
  execFileSync('chroot', [partial, 'systemctl', 'enable', 'ssh'], { stdio: 'pipe' });
  renameSync(partial, root);
}

function findBootFile(root: string, name: string): string {
  const file = readdirSync(join(root, 'boot')).find(entry => entry.startsWith(name));
  if (file === undefined) throw new Error(`the image has no ${name}`);
  return join(root, 'boot', file);
}
