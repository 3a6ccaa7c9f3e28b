/**
 * The *harms*: dangers that the product can establish before a change. The shell, the API and the page refuse a change that adds one.
 * A recipe lists those that concern it, and its help shows these texts.
 */

/** The configuration alone shows these. `planning/risks/harms.ts` has a finder for each. */
const OF_CONFIGURATION = {
  'taken-address': 'a node or another resource has the address',
  'taken-unit': 'another resource has the unit',
  'taken-disk': 'another resource mounts the disk',
  'unstable-disk-name': 'the disk has a name such as /dev/sdb, which can be another disk after a boot',
  'healed-data':
    'self-heal=true is declared for a service with data, which could then start while you repair them',
  'watched-primary':
    "the watch of a cable would outweigh the scores by which a database's agent chooses the primary",
} as const;

/** Each host has to be asked for these: `node-check/harms.ts`. */
const OF_HOSTS = {
  'boot-start': 'anything but the cluster can start the service, as an enabled unit or the job of a timer',
  'boot-mount': 'anything but the cluster can mount the disk or the folder, as a line of /etc/fstab',
  'left-files':
    'the unit has a StateDirectory= on no disk that the cluster mounts for it, or is that of a database without a disk',
  'no-calendar':
    'the timer lacks OnCalendar=, or also counts from a boot or a start, which each host has at another time',
  'present-mount': 'a host has mounted the disk in another folder',
  'same-disk': 'another resource mounts the disk under another name',
  'hidden-files': 'a host has files in the mount point, which the disk would hide',
  'host-address': 'a host has the address, or adds it at boot',
  'foreign-address': 'a host outside the cluster answers for the address',
  'unfenced-mirror': 'the resource of DRBD has no fencing policy, so an outdated disk could be promoted',
  'nfs-leftover': 'an init script or a running nfsdcld would make a move of the NFS server fail',
  'other-export': 'a host has the folder in /etc/exports, which would admit further clients',
  'local-database': 'MariaDB or MySQL runs on a host, or the disk would hide its databases',
  'loopback-database': 'MariaDB or MySQL listens only on the loopback, so no client would reach its address',
  'own-databases': 'a host has databases outside of the Galera, which its first copy would delete',
  'locked-out-node': 'the allowlist of a Galera lacks the address of one of its nodes',
} as const;

/** The set-ups of the databases ask their servers for these: `crmsh/databases` and `crmsh/postgresql`. No option forces them. */
const OF_SET_UPS = {
  'unchosen-data': 'a node has data that primary= and replace= do not settle, or it does not answer',
  'other-starter': 'another enabled unit starts the server at boot',
  'refused-login': 'the agent cannot log in to the server',
  'ignored-dump': 'the keys of the primary are only in a dump, and no running server has loaded them',
  'closed-redis': 'Redis does not admit other hosts, or the nodes have different passwords or ports',
  'unreplicated-table': 'a table has the engine MyISAM or Aria, whose writes Galera does not replicate',
  'missing-galera':
    'MariaDB lacks the settings for Galera, or a host lacks mariadb-backup or the address of a node',
} as const;

export type ConfigurationHarm = keyof typeof OF_CONFIGURATION;
export type HostHarm = keyof typeof OF_HOSTS;
export type Harm = ConfigurationHarm | HostHarm | keyof typeof OF_SET_UPS;

export const isHostHarm = (cause: string): cause is HostHarm => Object.hasOwn(OF_HOSTS, cause);

/** Each text continues "It is refused if". */
export const HARMS: Readonly<Record<Harm, string>> = { ...OF_CONFIGURATION, ...OF_HOSTS, ...OF_SET_UPS };
