/** What a service needs between the hosts: logins, names and accounts. */
import { quoteForShell } from '../../system/ssh/host-command.ts';
import { type Probe, probeLines, splitLines } from '../hosts/observe.ts';
import { type Check, hasAgent, type Service } from './services.ts';

/** `list` has the names that a service needs, and `test` succeeds for a good `$name`. */
function checkNames(
  services: readonly Service[],
  list: (service: Service) => readonly string[],
  test: string,
  describe: (ids: string, name: string) => string,
): Check | undefined {
  const names = [...new Set(services.filter(({ mayRunHere }) => mayRunHere).flatMap(list))];
  if (names.length === 0) return undefined;
  const listUsers = (name: string): string =>
    services.flatMap(service => (list(service).includes(name) ? service.id : [])).join(', ');
  return {
    // A timeout proves nothing.
    script: `for name in ${names.map(quoteForShell).join(' ')}; do { timeout 10 ${test} >/dev/null || [ $? = 124 ] || echo "$name"; } & done; wait`,
    read: output =>
      splitLines(output)
        .toSorted()
        .map(name => describe(listUsers(name), name)),
  };
}

function listSshTargets(service: Service): readonly string[] {
  const { parameters, migrationTargets } = service;
  const isPlain = !['migration_user', 'remoteuri'].some(name => parameters.has(name));
  return hasAgent(service, /^VirtualDomain$/) && parameters.get('migration_transport') === 'ssh' && isPlain
    ? migrationTargets
    : [];
}

export const checkMigrationLogins = (services: readonly Service[]): Check | undefined =>
  checkNames(
    services,
    listSshTargets,
    'env -u SSH_AUTH_SOCK ssh -n -oBatchMode=yes -- "$name" true',
    (ids, name) => `${ids} cannot migrate to ${name}, because "ssh ${name}" fails or asks a question`,
  );

const listGaleraPeers = (service: Service): readonly string[] =>
  hasAgent(service, /^galera$/)
    ? (service.parameters.get('wsrep_cluster_address')?.match(/(?<=\/\/|,)[a-z][\w.-]*/gi) ?? [])
    : [];

export const checkGaleraNames = (services: readonly Service[]): Check | undefined =>
  checkNames(
    services,
    listGaleraPeers,
    'getent hosts "$name"',
    (ids, name) => `the name ${name} does not resolve, which ${ids} needs`,
  );

/** The files on a disk that moves between the hosts belong to a number. */
function listOwners(service: Service): readonly string[] {
  if (
    !hasAgent(service, /^(?:mysql|pgsql)$/) ||
    !service.listRequiredAgents().some(({ type }) => type === 'Filesystem')
  )
    return [];
  const { agent, parameters } = service;
  return [
    agent.type === 'mysql' ? (parameters.get('user') ?? 'mysql') : (parameters.get('pgdba') ?? 'postgres'),
  ];
}

/** Its lines are `ACCOUNT:UID:GID`. */
export function probeOwners(services: readonly Service[]): Probe<readonly string[]> | undefined {
  const names = [...new Set(services.filter(({ mayRunHere }) => mayRunHere).flatMap(listOwners))];
  return names.length === 0
    ? undefined
    : probeLines(`timeout 10 getent passwd -- ${names.map(quoteForShell).join(' ')} | cut -d: -f1,3,4`);
}

export function compareOwners(
  hosts: readonly { readonly name: string; readonly lines: readonly string[] }[],
): readonly string[] {
  const entries = hosts.flatMap(({ name, lines }) =>
    lines.map(line => ({ name, account: line.replace(/:.*/, ''), ids: line.replace(/.*?:/, '') })),
  );
  return [...Map.groupBy(entries, ({ account }) => account)]
    .filter(([, list]) => new Set(list.map(({ ids }) => ids)).size > 1)
    .map(
      ([account, list]) =>
        `the account ${account} has different numbers (${list.map(({ name, ids }) => `${ids} on ${name}`).join(', ')}), so it cannot read its files after a move`,
    );
}
