/** The needs of a service between the hosts: logins, names and accounts. */

import { splitLines } from '../observation/observe.ts';
import { quoteForShell } from '../system/ssh/host-command.ts';
import { formatShellCall } from '../system/ssh/shell-files.ts';
import { type Check, hasAgent, type ServiceResult, type Setup, warnOf } from './services.ts';

/** `list` has the names that a service needs, and `test` is that of `scripts/peer-names.sh`. */
function checkNames(
  services: readonly Setup[],
  list: (service: Setup) => readonly string[],
  test: 'login' | 'resolve',
  describe: (service: Setup, name: string) => ServiceResult,
): Check | undefined {
  const names = [...new Set(services.filter(({ mayRunHere }) => mayRunHere).flatMap(list))];
  if (names.length === 0) return undefined;
  const listUsers = (name: string) => services.filter(service => list(service).includes(name));
  return {
    script: formatShellCall('node-check/scripts/peer-names.sh', test, ...names),
    read: output =>
      splitLines(output)
        .toSorted()
        .flatMap(name => listUsers(name).map(service => describe(service, name))),
  };
}

function listSshTargets(service: Setup): readonly string[] {
  const { parameters, migrationTargets } = service;
  const isPlain = !['migration_user', 'remoteuri'].some(name => parameters.has(name));
  return hasAgent(service, /^VirtualDomain$/) && parameters.get('migration_transport') === 'ssh' && isPlain
    ? migrationTargets.map(({ name }) => name)
    : [];
}

function describeFailedLogin({ id, migrationTargets }: Setup, name: string): ServiceResult {
  const text = `${id} cannot migrate to ${name}, because "ssh ${name}" fails or asks a question`;
  const peer = migrationTargets.find(target => target.name === name);
  return [id, { level: 'warning', text, ...(peer && { peer }) }];
}

export const checkMigrationLogins = (services: readonly Setup[]): Check | undefined =>
  checkNames(services, listSshTargets, 'login', describeFailedLogin);

const listGaleraPeers = (service: Setup): readonly string[] =>
  hasAgent(service, /^galera$/)
    ? (service.parameters.get('wsrep_cluster_address')?.match(/(?<=\/\/|,)[a-z][\w.-]*/gi) ?? [])
    : [];

export const checkGaleraNames = (services: readonly Setup[]): Check | undefined =>
  checkNames(services, listGaleraPeers, 'resolve', ({ id }, name) =>
    warnOf(id, `the name ${name} does not resolve, which ${id} needs`),
  );

/** The files on a disk that moves between the hosts belong to a number. */
function listOwners(service: Setup): readonly string[] {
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

export function probeOwners(all: readonly Setup[]): Check | undefined {
  const services = all.filter(({ mayRunHere }) => mayRunHere);
  const names = [...new Set(services.flatMap(listOwners))];
  if (names.length === 0) return undefined;
  const read = (output: string): readonly ServiceResult[] =>
    [...output.matchAll(/^(.+?):(.+)$/gm)].flatMap(([, name = '', value = '']) =>
      services
        .filter(service => listOwners(service).includes(name))
        .map(({ id }): ServiceResult => [id, { kind: 'owner', name, value }]),
    );
  return {
    script: `timeout 10 getent passwd -- ${names.map(quoteForShell).join(' ')} | cut -d: -f1,3,4`,
    read,
  };
}
