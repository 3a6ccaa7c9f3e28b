/** The systemd units of services, which each host needs. */

import { splitLines } from '../observation/observe.ts';
import { readShellFile } from '../system/ssh/shell-files.ts';
import type { UnitProperties } from '../system/systemd/unit-properties.ts';
import { readUnit } from './host-lookups.ts';
import type { Inquiry } from './inquiry.ts';
import {
  type Check,
  hasAgent,
  type ServiceResult,
  type Setup,
  type Subject,
  warnOfObstacle,
} from './services.ts';

interface PackagedServer {
  readonly agents: RegExp;
  readonly units: readonly string[];
  /** With another value than this one, the parameter names a second server beside that of the unit. */
  readonly configuration?: readonly [parameter: string, usual: RegExp];
}

/** The units with which the distributions start the servers of OCF agents. */
const PACKAGED_SERVERS: readonly PackagedServer[] = [
  { agents: /^nginx$/, units: ['nginx'], configuration: ['configfile', /^\/etc\/nginx\/nginx.conf$/] },
  {
    agents: /^apache$/,
    units: ['apache2', 'httpd'],
    configuration: ['configfile', /^\/etc\/(?:apache2|httpd\/conf)\/(?:apache2|httpd).conf$/],
  },
  {
    agents: /^(?:mysql|mariadb|MariaDB|galera)$/,
    units: ['mariadb', 'mysql', 'mysqld'],
    configuration: ['config', /^\/etc\/(?:mysql\/)?my.cnf$/],
  },
  {
    agents: /^redis$/,
    units: ['redis-server', 'redis'],
    configuration: ['config', /^\/etc\/(?:redis\/)?redis.conf$/],
  },
  {
    agents: /^Redis$/,
    units: ['redis-server', 'redis', 'valkey-server', 'valkey'],
    configuration: ['config', /^\/etc\/(?:\w+\/)?(?:redis|valkey).conf$/],
  },
  { agents: /^nfsserver$/, units: ['nfs-server'] },
  { agents: /^drbd$/, units: ['drbd'] },
  { agents: /^VirtualDomain$/, units: ['libvirt-guests'] },
];

/** The unit for the type of an agent. No unit has an invalid name, or that of a template. */
export function findUnitName(type: string): string | undefined {
  if (!/^[\w:.\\-]+(?:@[\w:\\-][\w:.\\@-]*)?$/.test(type)) return undefined;
  return /\.(?:service|socket|mount|timer|path)$/.test(type) ? type : `${type}.service`;
}

export function listUnits(service: Subject): readonly string[] {
  const { agent, parameters } = service;
  if (/^(?:systemd|service|lsb)$/.test(agent.standard)) {
    const name = findUnitName(agent.type);
    return name === undefined ? [] : [name];
  }
  const { units = [], configuration } =
    PACKAGED_SERVERS.find(({ agents }) => hasAgent(service, agents)) ?? {};
  const path = configuration && parameters.get(configuration[0]);
  return path && !configuration?.[1].test(path) ? [] : units.map(unit => `${unit}.service`);
}

/** By their names in the configuration. A unit for which the host has not answered is left out. */
export type Units = ReadonlyMap<string, UnitProperties>;

export async function readUnits(inquiry: Inquiry, services: readonly Subject[]): Promise<Units> {
  const units = await Promise.all(
    services.flatMap(listUnits).map(async name => [name, await readUnit(inquiry, name)] as const),
  );
  return new Map(units.filter(([, unit]) => unit.has('Id')));
}

export function checkUnits(services: readonly Setup[], units: Units): Check | undefined {
  const isAbsent = (unit: UnitProperties): boolean => unit.getText('LoadState') !== 'loaded';
  if (!units.values().some(isAbsent)) return undefined;

  const read = (output: string): readonly ServiceResult[] => {
    const linked = splitLines(output);
    return services.flatMap(service =>
      listUnits(service)
        .flatMap(name => units.get(name) ?? [])
        .flatMap(properties => {
          const unit = properties.getText('Id');
          const isLinked = linked.includes(unit.replace(/@.*\./, '@.')) || linked.includes(unit);
          return describeAbsence(service, unit, { state: properties.getText('LoadState'), isLinked });
        }),
    );
  };
  return { script: readShellFile('node-check/scripts/linked-units.sh'), read };
}

/** The file of a unit can be a link to a disk that the cluster mounts first. */
function describeAbsence(
  { id, agent, mayRunHere, storage }: Setup,
  unit: string,
  { state, isLinked }: { readonly state: string; readonly isLinked: boolean },
): readonly ServiceResult[] {
  if (agent.standard !== 'systemd' || !mayRunHere) return [];
  if (state === 'masked') return [warnOfObstacle(id, `${unit} is masked`)];
  if (state === 'bad-setting') return [warnOfObstacle(id, `${unit} has a bad setting`)];
  return state === 'not-found' && (storage === 'present' || !isLinked)
    ? [warnOfObstacle(id, `${unit} is not installed`)]
    : [];
}
