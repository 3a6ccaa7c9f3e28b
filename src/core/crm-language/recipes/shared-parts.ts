/** The parameters, statements and conditions that several recipes have. */
import { optional, required } from './definition.ts';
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

export const OWN_ADDRESS = formatOwnAddress();

export const formatFileSystem = (id: string): string => `primitive ${id} ocf:heartbeat:Filesystem \\
  params device={device} directory={directory} fstype={fstype} options={options} meta verify-stop=true \\
  op start timeout=60s op stop timeout=60s op monitor interval=20s timeout=40s`;

export const ONLY_THE_CLUSTER_MOUNTS =
  'Keep the disk out of /etc/fstab. Mount it by hand only while the service is stopped, and unmount it before the start: the cluster does not see your mount on another host, and two mounts destroy the file system. Name it by /dev/disk/by-id, since /dev/sdb can be another disk after a boot.';

export const formatDisabledUnit = (unit: string): string =>
  `Only the cluster may start it: run "systemctl disable --now ${unit}" on all nodes, before the recipe.`;
