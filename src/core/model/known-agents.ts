/** The agents and units whose nature matters to `self-heal`. Any other one may hold data. */

import { lookUp } from '../base/table.ts';

interface Agent {
  readonly standard: string;
  readonly provider?: string | undefined;
  readonly type: string;
}

/**
 * `endless`: systemd alone would restart the unit without end. `storage`: its start may attach a disk. `lingering`: its stop leaves its workers.
 * `halted`: a command outside of the cluster has stopped it. `beside-used-storage`: a process outside of the cluster uses a
 * file system of the cluster on its host. `plain`: none of these. A unit without a trait was not examined.
 * `disruptive`: a web server or an endless unit whose start would now start or stop another unit.
 * `short-lived`: it has ended so soon that Pacemaker would count its start as failed. `short-lived-beside-used-storage`: both.
 * `unanswered`: systemd has not supplied the trait in time, so a later probe must read it.
 * `run-by-hand`: the host has a copy that the probe has missed. An OCF agent has no other trait, except after an early crash.
 */
const UNIT_TRAITS = [
  'endless',
  'storage',
  'lingering',
  'halted',
  'beside-used-storage',
  'run-by-hand',
  'disruptive',
  'short-lived',
  'short-lived-beside-used-storage',
  'plain',
  'unanswered',
] as const;
export type UnitTrait = (typeof UNIT_TRAITS)[number];

export const parseUnitTrait = (text: string | undefined): UnitTrait | undefined =>
  UNIT_TRAITS.find(trait => trait === text);

export const isShortLived = (trait: UnitTrait | undefined): boolean =>
  trait === 'short-lived' || trait === 'short-lived-beside-used-storage';

export const isBesideUsedStorage = (trait: UnitTrait | undefined): boolean =>
  trait === 'beside-used-storage' || trait === 'short-lived-beside-used-storage';

/** A crash within this time after a start counts towards the move of a service that keeps dying. */
export const EARLY_CRASH_MS = 60_000;

/** Whether a service with this trait can leave its node after a crash. */
export function permitsMove({ standard }: Agent, trait: UnitTrait | undefined): boolean {
  // After a crash, systemd can skip the command that releases the disk, and the next node would mount it a second time.
  if (trait === 'storage') return false;
  // Its workers would run on both nodes.
  if (trait === 'lingering') return false;
  // A person has stopped it, and may be working on its file system.
  if (trait === 'halted') return false;
  if (trait === 'unanswered') return false;
  // Without a trait, the journal was not read, or the node has an older daemon. Many init scripts skip their stop after a crash.
  return trait !== undefined || standard === 'ocf' || standard === 'stonith';
}

type AgentKind =
  | 'address'
  /**
   * Its stop fails without its device, and changes nothing if it is inactive. So the stop can be tried before the start. That is
   * wrong for most agents: the stops of nfsserver, portblock, drbd, apache and nginx act even on an inactive resource.
   */
  | 'route'
  /** It holds no data, or guards its data itself. */
  | 'harmless'
  | 'storage';

const OCF_TYPES: Readonly<Record<string, Partial<Record<AgentKind, string>>>> = {
  heartbeat: {
    address: 'IPaddr IPaddr2 IPv6addr IPsrcaddr',
    route: 'Route',
    harmless: 'apache nginx pound Squid varnish',
    storage:
      'Filesystem LVM LVM-activate ZFS Raid1 mdraid ManageRAID ServeRAID ICP LinuxSCSI crypt vdo-vol iscsi gcp-pd-move smb-share ' +
      'sfex sg_persist mpathpersist scsi2reservation',
  },
  pacemaker: { harmless: 'ping carrier remote PostgreSQL' },
  linbit: { storage: 'drbd' },
  ceph: { storage: 'rbd' },
};

const HARMLESS_UNITS = /^(nginx|apache2|httpd|lighttpd|caddy|haproxy|pound|squid|varnish)(?:@.*|\.service)?$/;

/** The beginning of the name of its processes, for the unit of a web server or a proxy. */
export const findServerName = (unit: string): string | undefined => HARMLESS_UNITS.exec(unit)?.[1];

const KINDS: readonly AgentKind[] = ['address', 'route', 'harmless', 'storage'];

export function classifyAgent({ standard, provider = '', type }: Agent): AgentKind | undefined {
  if (standard === 'stonith') return 'harmless';
  if (standard === 'ocf')
    return KINDS.find(kind => lookUp(OCF_TYPES, provider)?.[kind]?.split(' ').includes(type));
  if (type.endsWith('.mount')) return 'storage';
  return HARMLESS_UNITS.test(type) ? 'harmless' : undefined;
}

/** The class `service` stands for a unit on a host with systemd. */
export const mayBeUnit = ({ standard }: Agent): boolean => standard === 'systemd' || standard === 'service';

/** Its start harms no repair by hand. */
export const isSafeToRetry = (agent: Agent): boolean => (classifyAgent(agent) ?? 'storage') !== 'storage';

/** The agent of a vendor or of the site can attach a disk, too. */
export const mayBeStorage = (agent: Agent): boolean =>
  classifyAgent(agent) === 'storage' ||
  (agent.standard === 'ocf' && lookUp(OCF_TYPES, agent.provider ?? '') === undefined);

/** The server writes its pid file before it loads its data, so the stop finds it. */
const isRedis = ({ provider, type }: Agent): boolean => provider === 'heartbeat' && type === 'redis';

/** Its stop ends a half-done start. That of mysql, for example, succeeds at once during a crash recovery, and leaves the server running. */
export const isSafeToCancel = (agent: Agent): boolean =>
  agent.standard === 'systemd' || isSafeToRetry(agent) || isRedis(agent);

/**
 * A Redis that was started by hand is a primary. The probe would record it as the last known one, and the replicas would leave the real
 * one. The start records nothing, and the first monitor then has that copy demoted.
 */
export const probeElectsPrimary = (agent: Agent): boolean => isRedis(agent);

/** If its last primary starts without its files, the replicas become empty, too. */
export const overwritesReplicas = (agent: Agent): boolean => isRedis(agent);

/** The state transfer to a joining server can block all writes on a healthy one, for as long as it hangs. */
export const blocksDonor = ({ standard, type }: Agent): boolean => standard === 'ocf' && type === 'galera';

/** Its promotion waits for an answer of each instance that the notification lists as active. */
export const awaitsAllInstances = ({ standard, type }: Agent): boolean =>
  standard === 'ocf' && type === 'pgsqlms';
