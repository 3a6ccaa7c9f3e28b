/** The texts of docs/internals/node-check.md about services. A new kind of need, or a new check, does not compile without its text. */
import type { SetupCheck } from './check-services.ts';
import type { Need } from './needs.ts';

export const NEED_TEXTS: Readonly<Record<Need['kind'], string>> = {
  program: "each program of a unit and its interpreter, executable for the unit's account",
  account: 'the account',
  group: 'the groups',
  file: 'each required `EnvironmentFile`',
  folder: 'the `WorkingDirectory`, and the folder of a file for `StandardOutput` or `StandardError`',
  entry: 'the right of the account to enter its working folder',
  output: 'a writable place for that output',
  path: 'the paths of `ReadWritePaths` and `ReadOnlyPaths`, and the configuration file of an agent',
  unit: 'each unit of `Requires`, `Requisite` and `BindsTo`, of any type',
  source: 'the device, label, UUID or file server of a mount, unless another resource provides it',
  image: 'the image of the agents `podman` and `docker`, unless they have `allow_pull`',
};

/** The findings of the check. */
export const SETUP_TEXTS: Readonly<Record<SetupCheck, string>> = {
  serviceUnits: 'a unit that is missing, masked or invalid',
  starters:
    'anything else that can start the service or the server of its agent, or mount the disk or folder of a `Filesystem`: a boot, a line of `/etc/fstab`, a socket, timer, path or automount, or a unit of another service, also through a chain of dependencies',
  autostart: '`virsh autostart` for a virtual machine',
  postgresql: "`auto` in Debian's `start.conf` of PostgreSQL",
  drbd: 'a resource of DRBD with neither a fencing policy and its handler nor a quorum',
  network:
    "for an address: a link that is down, a missing interface or network, the address in the host's own settings, or no `promote_secondaries` for a network in which only resources have addresses",
  resets:
    'for an address with `reset-connections`: a missing `ss` or `nft`, or a kernel without their support (only a note)',
  nfs: 'an init script that makes the stop of an NFS server fail',
  logins: 'an `ssh` for a live migration that fails or asks a question',
  names: 'a name in `wsrep_cluster_address` of Galera that does not resolve',
  galera:
    'a server of Galera whose allowlist is empty or lacks a node, whose agent logs in as root, or that copies with the default rsync',
  mariadb: 'a host of a replicated MariaDB without the password for the replication',
  redis: 'a primary of Redis that runs without `appendonly`',
  redisPassword: "a password of Redis in quotes, with which the distribution's agent cannot log in",
  owners: 'other numbers for the account of `mysql` or `pgsql` on a shared disk',
};
