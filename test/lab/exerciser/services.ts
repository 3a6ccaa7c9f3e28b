/** The services of the exercised cluster, and their expected placement. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

export const AGENT_PATH = '/usr/lib/ocf/resource.d/lab/ExclusiveService';
/** The services that are systemd units. */
export const UNITS = ['queue', 'mail'];
export const UNIT_MONITOR_MS = 1000;
/** The interval and the timeout of the monitor of a connection together. */
export const CONNECTION_MONITOR_MS = 12_000;

/** Folders that all hosts share. */
export interface SharedFolders {
  /** For the locks of the services. */
  readonly services: string;
  /** For the states of the power cords: see `fence_cord`. */
  readonly cords: string;
}

/** The template `exclusive@.service`. Its process holds the same kind of lock as those of the other services. */
export const formatUnit = ({ services }: SharedFolders): string => `[Service]
Type=forking
Environment=OCF_RESOURCE_INSTANCE=%i OCF_RESKEY_folder=${services}
ExecStart=${AGENT_PATH} start
PIDFile=/run/exclusive-services/%i
`;

const ON_MEMBERS = ['site', 'mail', 'search', 'backup', 'databases', 'client'];

/** The configuration in crm syntax. */
export function formatConfiguration(
  { services: folder, cords }: SharedFolders,
  remotes: readonly string[],
): string {
  const cord = (name: string): string =>
    `primitive ${name}-cord stonith:fence_cord params cord=${name} folder=${cords} op monitor interval=30s`;
  const unit = (name: string): string =>
    `primitive ${name} systemd:exclusive@${name} op monitor interval=${UNIT_MONITOR_MS}ms`;
  const service = (name: string, rest = ''): string =>
    `primitive ${name} ocf:lab:ExclusiveService params folder=${folder} ${rest || 'op monitor interval=6s'}`;
  const remote = (name: string): string =>
    `primitive ${name} ocf:pacemaker:remote op monitor interval=2s timeout=${CONNECTION_MONITOR_MS - 2000}ms
${service(`edge-${name}`)}
location edge-prefers-${name} edge-${name} 100: ${name}`;
  const onMembers = (name: string): string =>
    `location ${name}-on-members ${name} rule -inf: #kind eq remote`;
  // The services of the remote nodes and the clone `logs` may run on every node.
  const forRemotes = [...remotes.map(remote), ...(remotes.length > 0 ? ON_MEMBERS : []).map(onMembers)];
  return `
property stonith-enabled=true priority-fencing-delay=2s
${cord('left')}
${cord('right')}
fencing_topology pattern:node.* left-cord,right-cord
${UNITS.map(unit).join('\n')}
${service('storage')}
${service('web', 'op monitor interval=6s meta priority=10')}
${service('search')}
${service('backup')}
${service('log')}
${service('database', 'op monitor interval=6s role=Unpromoted op monitor interval=5s role=Promoted')}
${service('client')}
group site storage queue web
clone logs log
clone databases database meta promotable=true
location site-prefers-node1 site 100: node1
colocation backup-apart-from-site -inf: backup site
colocation client-with-database inf: client databases:Promoted
order database-before-client Mandatory: databases:promote client:start
${forRemotes.join('\n')}
`;
}

/** Locks that exactly one host holds. */
const SINGLE = ['storage', 'web', 'search', 'backup', 'client', 'database.promoted', ...UNITS];
/** Clones with an instance on each host. */
const CLONES = ['log', 'database'];
/** Locks that the same host holds. */
const TOGETHER = [
  ['storage', 'web'],
  ['storage', 'queue'],
  ['client', 'database.promoted'],
] as const;

/** Active services by the name of their lock, with the host. Read from the locks of the kernel, not from the cluster. */
export function readActiveServices(folder: string): ReadonlyMap<string, string> {
  const locked = new Set(
    readFileSync('/proc/locks', 'utf8')
      .split('\n')
      .filter(line => line.includes(' FLOCK '))
      .map(line => / [0-9a-f]+:[0-9a-f]+:(\d+) /.exec(line)?.[1]),
  );
  const active = new Map<string, string>();
  for (const name of readdirSync(folder)) {
    const file = join(folder, name);
    // A starting service has the lock a moment before it has written the name of its host.
    const host = locked.has(String(statSync(file).ino)) && readFileSync(file, 'utf8').trim();
    if (host) active.set(name, host);
  }
  return active;
}

/** The faults in the placement of the services, as sentences. */
export function findMisplaced(
  active: ReadonlyMap<string, string>,
  hosts: readonly string[],
  remotes: readonly string[],
): string[] {
  const expected = [...SINGLE, ...CLONES.flatMap(clone => hosts.map(host => `${clone}@${host}`))];
  const problems = expected.filter(name => !active.has(name)).map(name => `${name} is not active`);
  for (const remote of remotes) {
    for (const name of [`edge-${remote}`, `log@${remote}`])
      if (active.get(name) !== remote) problems.push(`${name} is not active on ${remote}`);
  }
  for (const [one, other] of TOGETHER) {
    if (active.get(one) !== active.get(other)) problems.push(`${one} and ${other} are on different hosts`);
  }
  if (active.get('backup') === active.get('web')) problems.push('backup and web are on the same host');
  return problems;
}
