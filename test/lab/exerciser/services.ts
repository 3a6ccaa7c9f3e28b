/** The services of the exercised cluster, and their expected placement. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** The configuration in crm syntax. `folder` is shared by all hosts. */
export function formatConfiguration(folder: string): string {
  const service = (name: string, rest = ''): string =>
    `primitive ${name} ocf:lab:ExclusiveService params folder=${folder} ${rest || 'op monitor interval=6s'}`;
  return `
property stonith-enabled=true priority-fencing-delay=2s
primitive power stonith:fence_lab op monitor interval=30s
${service('storage')}
${service('web', 'op monitor interval=6s meta priority=10')}
${service('search')}
${service('backup')}
${service('log')}
${service('database', 'op monitor interval=6s role=Unpromoted op monitor interval=5s role=Promoted')}
${service('client')}
group site storage web
clone logs log
clone databases database meta promotable=true
location site-prefers-node1 site 100: node1
colocation backup-apart-from-site -inf: backup site
colocation client-with-database inf: client databases:Promoted
order database-before-client Mandatory: databases:promote client:start
`;
}

/** Locks that exactly one host holds. */
const SINGLE = ['storage', 'web', 'search', 'backup', 'client', 'database.promoted'];
/** Clones with an instance on each host. */
const CLONES = ['log', 'database'];
/** Locks that the same host holds. */
const TOGETHER = [
  ['storage', 'web'],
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
    if (locked.has(String(statSync(file).ino))) active.set(name, readFileSync(file, 'utf8').trim());
  }
  return active;
}

/** The faults in the placement of the services, as sentences. */
export function findMisplaced(active: ReadonlyMap<string, string>, hosts: readonly string[]): string[] {
  const expected = [...SINGLE, ...CLONES.flatMap(clone => hosts.map(host => `${clone}@${host}`))];
  const problems = expected.filter(name => !active.has(name)).map(name => `${name} is not active`);
  for (const [one, other] of TOGETHER) {
    if (active.get(one) !== active.get(other)) problems.push(`${one} and ${other} are on different hosts`);
  }
  if (active.get('backup') === active.get('web')) problems.push('backup and web are on the same host');
  return problems;
}
