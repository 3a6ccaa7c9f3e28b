/** The parameters, statements and conditions that several recipes have. */
import { check, type InherentCondition } from './conditions.ts';
import { optional, type RecipeParameter, required, type TargetCluster } from './definition.ts';
import * as types from './parameter-types.ts';

export const ADDRESS = {
  ip: required(types.ADDRESS, 'Address', 'IP address, such as 192.0.2.9 or 192.0.2.9/24'),
  cidr_netmask: optional(types.NETMASK, 'Network prefix', 'length of the network part, such as 24'),
};

/**
 * A ban would stop the service when all hosts have lost their carrier, so the rule is a preference. A node without a value gets it, too:
 * otherwise the start or the stop of the watch would move the service.
 */
export const formatCarrierWatch = ({
  id,
  resource,
}: {
  readonly id: string;
  readonly resource: string;
}): string =>
  `primitive ${id}-watch ocf:pacemaker:carrier params ip={ip} nic={nic} name=${id} meta self-heal=true \\
  op start timeout=20s op stop timeout=20s op monitor interval=5s timeout=20s
clone ${id} ${id}-watch
location ${id}-preferred ${resource} rule 10000: not_defined ${id} or ${id} ne 0`;

/** `self-heal` stands on primitives only. On a group, it would also cover a file system that somebody adds later. */
export const formatOwnAddress = (...options: readonly string[]): string =>
  `primitive {id}-ip ocf:heartbeat:IPaddr2 params ip={ip} cidr_netmask={cidr_netmask} nic={nic} meta ${['verify-stop=true self-heal=true', ...options].join(' ')} \\
  op monitor interval=10s timeout=20s`;

export const OWN_ADDRESS = formatOwnAddress('reset-connections=true');

export const ADDRESS_CHECKS = check('taken-address', 'host-address', 'foreign-address');

export const formatFileSystem = (id: string): string => `primitive ${id} ocf:heartbeat:Filesystem \\
  params device={device} directory={directory} fstype={fstype} options={options} meta verify-stop=true verify-writes=true \\
  op start timeout=60s op stop timeout=60s op monitor interval=20s timeout=40s`;

/** Ties a service to its storage, with the values of `deriveStorage`. */
export const ON_STORAGE = `colocation {id}-with-{base} inf: {id} {base}{base-role}
order {id}-after-{base} Mandatory: {base}{base-action} {id}{own-action}`;

/** Only the primary of a mirror such as DRBD can be mounted. A tie to the whole clone would put the service beside any instance. */
export function deriveStorage(storage: string | undefined, cluster: TargetCluster | undefined): types.Values {
  if (storage === undefined) return {};

  const mirror = cluster?.findPromotable(storage);
  if (mirror === undefined) return { base: storage, 'base-role': '', 'base-action': '', 'own-action': '' };
  return { base: mirror, 'base-role': ':Promoted', 'base-action': ':promote', 'own-action': ':start' };
}

export const DISK_CHECKS = check(
  'taken-disk',
  'same-disk',
  'boot-mount',
  'present-mount',
  'hidden-files',
  'unstable-disk-name',
);

export const ONLY_THE_CLUSTER_MOUNTS: InherentCondition = {
  text: 'Mount the disk by hand only while the service is stopped, and unmount it before the start.',
  reason: 'Two mounts destroy the file system, and a host cannot see the mount of another.',
  concerns: values => values.has('device'),
};

/** An optional disk of the service itself. */
export const DISK = {
  device: {
    ...optional(
      types.DEVICE,
      'Shared disk',
      'shared disk with its file system, by its name in /dev/disk/by-id',
    ),
    needs: ['directory', 'fstype'],
  },
  directory: {
    ...optional(types.MOUNT_POINT, 'Mount point', 'mount point of that disk'),
    needs: ['device', 'fstype'],
  },
  fstype: {
    ...optional(
      types.FILE_SYSTEM_TYPE,
      'Type of file system',
      'type of that file system, such as xfs or ext4',
    ),
    needs: ['device', 'directory'],
  },
} satisfies Readonly<Record<string, RecipeParameter>>;
