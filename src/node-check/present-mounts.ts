/** Finds the disk of a new file system in another folder. The probe sees only its own folder, so another host would mount that disk too. */

import { listValues } from '../observation/observe.ts';
import { quoteForShell } from '../system/ssh/host-command.ts';
import { formatShellCall } from '../system/ssh/shell-files.ts';
import {
  type Check,
  getDiskPath,
  type NewService,
  normalizeFolder,
  type ServiceResult,
  warnOf,
} from './services.ts';

const getPath = ({ parameters }: NewService): string => getDiskPath(parameters.get('device') ?? '');

/** If the cluster has mounted the disk, the further folders are its bind mounts, as of an NFS server. */
function describeMounts(service: NewService, folders: readonly string[]): readonly ServiceResult[] {
  const managed = service.managedMountPoints.map(point => normalizeFolder(point));
  if (folders.length === 0 || folders.some(folder => managed.includes(folder))) return [];

  const command = `umount ${folders.toReversed().map(quoteForShell).join(' ')}`;
  const text = `the disk of ${service.id} is mounted on ${folders[0]}, and two hosts with one disk destroy its data; stop its programs, and run "${command}"`;
  return [warnOf(service.id, text)];
}

export function checkPresentMounts(all: readonly NewService[]): Check | undefined {
  const services = all.filter(
    ({ mayRunHere, managedMountPoints }) => mayRunHere && managedMountPoints.length > 0,
  );
  if (services.length === 0) return undefined;

  return {
    script: formatShellCall('node-check/scripts/present-mounts.sh', ...services.map(getPath)),
    read: output => services.flatMap((service, i) => describeMounts(service, listValues(output, String(i)))),
  };
}
