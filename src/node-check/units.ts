/** The systemd units of services: each host needs them, and none may start them at boot. */

import { listValues } from '../observation/observe.ts';
import { quoteIfNeeded } from '../system/ssh/host-command.ts';
import { formatShellCall } from '../system/ssh/shell-files.ts';
import type { UnitProperties } from '../system/systemd/unit-properties.ts';
import { readUnit } from './host-lookups.ts';
import type { Inquiry } from './inquiry.ts';
import {
  type Check,
  hasAgent,
  type NewService,
  type Service,
  type ServiceResult,
  type Subject,
  warnOf,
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
    agents: /^(?:mysql|mariadb|galera)$/,
    units: ['mariadb', 'mysql', 'mysqld'],
    configuration: ['config', /^\/etc\/(?:mysql\/)?my.cnf$/],
  },
  {
    agents: /^redis$/,
    units: ['redis-server', 'redis'],
    configuration: ['config', /^\/etc\/(?:redis\/)?redis.conf$/],
  },
  { agents: /^nfsserver$/, units: ['nfs-server'] },
  { agents: /^drbd$/, units: ['drbd'] },
  { agents: /^VirtualDomain$/, units: ['libvirt-guests'] },
];

/** A unit that only another target wants does not count: the cluster may manage that target. */
export const BOOT_TARGETS =
  'default graphical multi-user basic sysinit sockets timers paths local-fs remote-fs network-online machines'.split(
    ' ',
  );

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

const formatLinksScript = (): string => formatShellCall('node-check/scripts/boot-links.sh', ...BOOT_TARGETS);

/** The paths of the links by which a boot starts units, by the names of these. */
const parseLinks = (output: string): ReadonlyMap<string, string> =>
  new Map(listValues(output, 'link').map(path => [path.replace(/.*\//, ''), path]));

export function checkEnabledUnits(services: readonly NewService[], units: Units): Check | undefined {
  if (units.size === 0) return undefined;
  const read = (output: string): readonly ServiceResult[] => {
    const links = parseLinks(output);
    return services.flatMap(service =>
      listUnits(service)
        .flatMap(name => units.get(name) ?? [])
        .filter(properties => properties.getText('LoadState') === 'loaded')
        .map(properties => properties.getText('Id'))
        .flatMap(unit => [
          ...describeStarters(service, unit, links),
          ...describeEarlyStop(service, unit, links),
        ]),
    );
  };
  return { script: formatLinksScript(), read };
}

/** A second copy does no harm here. But systemd orders the stop of a unit after that of the cluster only if the cluster has started it. */
function describeEarlyStop(
  { id, runsEverywhere, guidesAddress }: NewService,
  unit: string,
  links: ReadonlyMap<string, string>,
): readonly ServiceResult[] {
  if (!runsEverywhere || !guidesAddress || !links.has(unit)) return [];
  const remedy = `"systemctl disable --now ${unit}" ends that`;
  return [
    warnOf(id, `${unit} is enabled, so a reboot would stop ${id} before its address has left; ${remedy}`),
  ];
}

export function checkUnits(services: readonly Service[], units: Units): Check | undefined {
  if (units.size === 0) return undefined;
  const read = (output: string): readonly ServiceResult[] => {
    const links = parseLinks(output);
    const linked = listValues(output, 'linked');
    return services.flatMap(service =>
      listUnits(service)
        .flatMap(name => units.get(name) ?? [])
        .map(properties => ({ unit: properties.getText('Id'), state: properties.getText('LoadState') }))
        .flatMap(({ unit, state }) =>
          state === 'loaded'
            ? describeStarters(service, unit, links)
            : describeAbsence(service, unit, {
                state,
                isLinked: linked.includes(unit.replace(/@.*\./, '@.')) || linked.includes(unit),
              }),
        ),
    );
  };
  return { script: formatLinksScript(), read };
}

/** The name of a mount unit can have a backslash, which a shell would drop. */
export const adviseDisabling = (unit: string): string =>
  `"systemctl disable ${quoteIfNeeded(unit)}" ends that`;

function describeStarters(
  { id, runsEverywhere }: Subject,
  unit: string,
  links: ReadonlyMap<string, string>,
): readonly ServiceResult[] {
  if (runsEverywhere) return [];
  const triggers = ['.socket', '.timer', '.path'].map(suffix => unit.replace(/\.service$/, suffix));
  return [...new Set([unit, ...triggers, unit.replace(/\.mount$/, '.automount')])]
    .filter(name => links.has(name))
    .map(name => {
      const option = name.endsWith('.automount')
        ? 'delete its option x-systemd.automount'
        : 'give it the option noauto';
      const remedy =
        name.endsWith('mount') && links.get(name)?.includes('/generator/')
          ? `${option} in /etc/fstab`
          : adviseDisabling(name);
      return warnOf(
        id,
        `${name} is enabled, so a boot can start ${id} outside the cluster, and it would run twice; ${remedy}`,
      );
    });
}

/** The file of a unit can be a link to a disk that the cluster mounts first. */
function describeAbsence(
  { id, agent, mayRunHere, storage }: Service,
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
