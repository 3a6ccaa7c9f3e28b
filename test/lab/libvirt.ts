/** A tiny virtual machine that can migrate between lab hosts. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Hosts } from './hosts.ts';

export const LIBVIRT_FILES = ['/usr/sbin/libvirtd', '/usr/bin/virsh', '/usr/bin/qemu-system-x86_64'];

/** The whole guest. It stores the time of its boot at 0x604, and counts the interrupts of the timer at 0x600. */
const BOOT_SECTOR = [
  '31c08ed8', // xor ax, ax; mov ds, ax
  '66a16c0466a30406', // mov eax, [0x46c]; mov [0x604], eax
  'fbf466ff060006ebf7', // again: sti; hlt; inc dword [0x600]; jmp again
].join('');

const formatDomain = (disk: string): string => `<domain type="qemu">
  <name>vm1</name>
  <uuid>5d3f0b0e-6c1a-4c58-9f51-0d6a7c1e2b34</uuid>
  <memory unit="MiB">16</memory>
  <os><type arch="x86_64" machine="pc">hvm</type></os>
  <devices>
    <disk type="file"><source file="${disk}"/><target dev="vda" bus="virtio"/><readonly/></disk>
    <controller type="usb" model="none"/><memballoon model="none"/>
  </devices>
</domain>
`;

/** The hosts share one kernel and its control groups. */
const QEMU_SETTINGS = `user = "root"
group = "root"
security_driver = "none"
dynamic_ownership = 0
remember_owner = 0
max_core = 0
namespaces = []
cgroup_controllers = []
`;

/** Writes /etc/pacemaker/vm1.xml, and lets root log in from each host to the others. */
export async function prepareMachine(hosts: Hosts): Promise<void> {
  const disk = join(hosts.sharedFolder, 'vm1.img');
  writeFileSync(disk, Buffer.from(`${BOOT_SECTOR.padEnd(1020, '0')}55aa`.padEnd(2 ** 21, '0'), 'hex'));
  await hosts.allowSsh();
  await hosts.writeFile('/root/.ssh/config', 'StrictHostKeyChecking accept-new\n');
  await hosts.writeFile('/etc/pacemaker/vm1.xml', formatDomain(disk));
  await hosts.writeFile('/etc/libvirt/qemu.conf', QEMU_SETTINGS);
  await hosts.executeOnAll(
    `echo "host_uuid = \\"$(cat /proc/sys/kernel/random/uuid)\\"" >>/etc/libvirt/libvirtd.conf`,
  );
}
