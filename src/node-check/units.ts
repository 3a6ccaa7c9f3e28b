/** The systemd units of services: each host needs them, and none may start them at boot. */

import { listValues } from '../observation/observe.ts';
import { quoteForShell } from '../system/ssh/host-command.ts';
import type { Inquiry } from './inquiry.ts';
import {
  type Check,
  hasAgent,
  type Service,
  type ServiceResult,
  warnOf,
  warnOfObstacle,
} from './services.ts';
import { listPropertyValues, readUnit, type Unit } from './unit-properties.ts';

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
  'default graphical multi-user basic sysinit sockets timers paths local-fs remote-fs network-online machines';

/** The second folder has the links for /etc/fstab, the third those for init scripts. */
const LIST_BOOT_LINKS = `for folder in /etc/systemd/system /run/systemd/generator /run/systemd/generator.late; do
  for target in ${BOOT_TARGETS}; do
    for link in $folder/$target.target.wants/* $folder/$target.target.requires/*; do [ ! -L "$link" ] || printf 'link %s\\n' "$link"; done
  done
done`;

const LIST_LINKED_UNITS = `for link in /etc/systemd/system/*; do [ ! -L "$link" ] || printf 'linked %s\\n' "\${link##*/}"; done`;

export function listUnits(service: Service): readonly string[] {
  const { agent, parameters } = service;
  if (/^(?:systemd|service|lsb)$/.test(agent.standard)) {
    // systemctl refuses all names if one is invalid, or is that of a template.
    if (!/^[\w:.\\-]+(?:@[\w:\\-][\w:.\\@-]*)?$/.test(agent.type)) return [];
    return [/\.(?:service|socket|mount|timer|path)$/.test(agent.type) ? agent.type : `${agent.type}.service`];
  }
  const { units = [], configuration } =
    PACKAGED_SERVERS.find(({ agents }) => hasAgent(service, agents)) ?? {};
  const path = configuration && parameters.get(configuration[0]);
  return path && !configuration?.[1].test(path) ? [] : units.map(unit => `${unit}.service`);
}

const listUnitNames = (services: readonly Service[]): readonly string[] => [
  ...new Set(services.flatMap(listUnits)),
];

/** systemd loads a stopped unit anew for each query, so the check of a node shares one answer. Nothing if an answer is missing. */
export async function readUnits(
  inquiry: Inquiry,
  services: readonly Service[],
): Promise<readonly Unit[] | undefined> {
  const units = await Promise.all(listUnitNames(services).map(name => readUnit(inquiry, name)));
  return units.every(unit => unit('Id').length === 1) ? units : undefined;
}

/** `known` is from `readUnits`, for the same services. */
export function checkUnits(services: readonly Service[], known?: readonly Unit[]): Check | undefined {
  const names = listUnitNames(services);
  if (names.length === 0) return undefined;
  const read = (output: string): readonly ServiceResult[] => {
    const links = new Map(listValues(output, 'link').map(path => [path.replace(/.*\//, ''), path]));
    const linked = listValues(output, 'linked');
    const [ids, states] = ['Id', 'LoadState'].map(
      key => known?.map(unit => unit(key).join()) ?? listPropertyValues(output, key),
    );
    if (ids?.length !== names.length) return [];
    const units = new Map(names.map((name, i) => [name, { unit: ids[i] ?? name, state: states?.[i] }]));
    return services.flatMap(service =>
      listUnits(service)
        .flatMap(name => units.get(name) ?? [])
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
  const query = known ? [] : [`systemctl show -p Id -p LoadState -- ${names.map(quoteForShell).join(' ')}`];
  return { script: [...query, LIST_BOOT_LINKS, LIST_LINKED_UNITS].join('\n'), read };
}

/** The name of a mount unit can have a backslash, which a shell would drop. */
export const adviseDisabling = (unit: string): string =>
  `"systemctl disable ${unit.includes('\\') ? quoteForShell(unit) : unit}" ends that`;

function describeStarters(
  { id, runsEverywhere }: Service,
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
  { state, isLinked }: { readonly state: string | undefined; readonly isLinked: boolean },
): readonly ServiceResult[] {
  if (agent.standard !== 'systemd' || !mayRunHere) return [];
  if (state === 'masked') return [warnOfObstacle(id, `${unit} is masked`)];
  if (state === 'bad-setting') return [warnOfObstacle(id, `${unit} has a bad setting`)];
  return state === 'not-found' && (storage === 'present' || !isLinked)
    ? [warnOfObstacle(id, `${unit} is not installed`)]
    : [];
}
