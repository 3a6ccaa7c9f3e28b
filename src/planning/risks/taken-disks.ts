/** File systems that would mount a disk beside another resource. Two hosts that mount one disk destroy its data. */

import { type Flaw, listServices } from '../../core/health/settings.ts';
import { listCompanions } from '../../core/health/ties.ts';
import type { ClusterStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import { readParameters } from '../../core/status/configuration/attribute-sets.ts';

/** These admit several hosts, or mount no device. */
const SHARED_TYPES = /^(?:gfs2?|ocfs2|none|cifs|smbfs|smb3)$/;

/** The device that only one host may mount, if the resource has one. */
export function readDisk(status: ClusterStatus, service: ResourceStatus): string | undefined {
  if (service.agent?.type !== 'Filesystem') return undefined;

  const {
    device = '',
    fstype = '',
    options = '',
  } = Object.fromEntries(readParameters(status, service, undefined));
  const isDevice = /^(?:\/|(?:PART)?(?:UUID|LABEL)=|-[UL])/.test(device) && !/\br?bind\b/.test(options);
  return isDevice && !SHARED_TYPES.test(fstype) ? device : undefined;
}

const listDisks = (status: ClusterStatus): readonly { readonly id: string; readonly device: string }[] =>
  listServices(status).flatMap(([id, service]) => {
    const device = readDisk(status, service);
    return device === undefined ? [] : { id, device };
  });

/** The disks that other resources can mount on another host than this one. One host may mount a disk twice, as for subvolumes. */
export function listRivalDisks(status: ClusterStatus, id: string): ReturnType<typeof listDisks> {
  const disks = listDisks(status);
  if (!disks.some(disk => disk.id === id)) return [];

  const companions = listCompanions(status, id);
  return disks.filter(disk => !companions.has(disk.id));
}

/** Only the hosts know whether two different names mean one disk: `node-check/same-disks.ts`. */
export function listTakenDisks(status: ClusterStatus): readonly Flaw[] {
  const namesakes = [...Map.groupBy(listDisks(status), ({ device }) => device).values()];

  return namesakes.flatMap(([first, ...later]) =>
    later
      .filter(({ id }) => listRivalDisks(status, id).some(rival => rival.id === first?.id))
      .map(({ id, device }) => ({
        object: id,
        message: `${first?.id} mounts ${device} already, and two hosts with one disk destroy its data; choose another disk`,
      })),
  );
}
