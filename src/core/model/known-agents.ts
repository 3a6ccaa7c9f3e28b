/** The agents and units whose nature matters to `self-heal`. Any other one may hold data. */

import { lookUp } from '../base/table.ts';

interface Agent {
  readonly standard: string;
  readonly provider?: string | undefined;
  readonly type: string;
}

/**
 * The executor's observations beyond the exit status. An unknown trait in a stored record counts as none.
 *
 * - `short-lived`: the unit has ended within `SHORT_RUN_MS` of its start.
 * - `plain`: any other inactive unit. It tells a unit from an init script, which has no trait.
 * - `run-by-hand`: the host has a copy that the cluster cannot take over.
 */
const UNIT_TRAITS = ['short-lived', 'plain', 'run-by-hand'] as const;
export type UnitTrait = (typeof UNIT_TRAITS)[number];

export const parseUnitTrait = (text: string | undefined): UnitTrait | undefined =>
  UNIT_TRAITS.find(trait => trait === text);

/** Pacemaker 2.1 checks a unit this long after its start, and counts an earlier end as a failed start. */
export const SHORT_RUN_MS = 2000;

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
  pacemaker: { harmless: 'ping carrier gate remote MariaDB PostgreSQL Redis' },
  linbit: { storage: 'drbd' },
  ceph: { storage: 'rbd' },
};

const HARMLESS_UNITS =
  /^(?:nginx|apache2|httpd|lighttpd|caddy|haproxy|pound|squid|varnish)(?:@.*|\.service)?$/;

const KINDS: readonly AgentKind[] = ['address', 'route', 'harmless', 'storage'];

export function classifyAgent({ standard, provider = '', type }: Agent): AgentKind | undefined {
  if (standard === 'stonith') return 'harmless';
  if (standard === 'ocf')
    return KINDS.find(kind => lookUp(OCF_TYPES, provider)?.[kind]?.split(' ').includes(type));
  if (type.endsWith('.mount')) return 'storage';
  return HARMLESS_UNITS.test(type) ? 'harmless' : undefined;
}

/** Clients connect to it. `IPsrcaddr` changes a route instead. */
export const isServiceAddress = (agent: Agent): boolean =>
  classifyAgent(agent) === 'address' && agent.type !== 'IPsrcaddr';

/** `IPv6addr` has its own name for this parameter. */
export const getIpParameter = (parameters: ReadonlyMap<string, string>): string | undefined =>
  parameters.get('ip') ?? parameters.get('ipv6addr');

/** The class `service` stands for a unit on a host with systemd. */
export const mayBeUnit = ({ standard }: Agent): boolean => standard === 'systemd' || standard === 'service';

const toServiceName = ({ type }: Agent): string => type.replace(/\.service$/, '');

export const isSameUnit = (left: Agent, right: Agent): boolean =>
  mayBeUnit(left) && mayBeUnit(right) && toServiceName(left) === toServiceName(right);

export const isStorageAgent = (agent: Agent | undefined): boolean =>
  agent !== undefined && classifyAgent(agent) === 'storage';

/** Its start mounts a file system. */
export const isFileSystem = (agent: Agent): boolean =>
  isStorageAgent(agent) && /^(?:Filesystem|ZFS|smb-share|.*\.mount)$/.test(agent.type);

/** Its start harms no repair by hand. */
export const isSafeToRetry = (agent: Agent): boolean => (classifyAgent(agent) ?? 'storage') !== 'storage';

/** The agent of a vendor or of the site can attach a disk, too. */
export const mayBeStorage = (agent: Agent): boolean =>
  isStorageAgent(agent) ||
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
