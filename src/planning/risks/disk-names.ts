/** File systems whose disk has a name that the kernel gives in the order of detection. */

import { type Flaw, listServices } from '../../core/health/settings.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readParameters } from '../../core/status/configuration/attribute-sets.ts';

const KERNEL_NAME = /^\/dev\/(?:[sv]d[a-z]+\d*|nvme\d+n\d+(?:p\d+)?|dm-\d+)$/;

/** After a boot, or on the spare host, the agent would check and mount another disk. */
export const listUnstableDiskNames = (status: ClusterStatus): readonly Flaw[] =>
  listServices(status).flatMap(([object, service]) => {
    if (service.agent?.type !== 'Filesystem') return [];

    const device = readParameters(status, service, undefined).get('device') ?? '';
    if (!KERNEL_NAME.test(device)) return [];

    const remedy = `use its name in /dev/disk/by-id or by-uuid, which "udevadm info --root --query=symlink ${device}" prints`;
    return { object, message: `${device} can be another disk after a boot, or on another host; ${remedy}` };
  });
