/** The files, other than those of units and mounts, by which a boot starts a service behind the back of the cluster. */

import { listValues, splitLines } from '../observation/observe.ts';
import { quoteForShell } from '../system/ssh/host-command.ts';
import {
  type Check,
  hasAgent,
  normalizeFolder,
  type Service,
  type ServiceResult,
  warnOf,
} from './services.ts';

export const selectServices = (services: readonly Service[], agents: RegExp): readonly Service[] =>
  services.filter(service => !service.runsEverywhere && hasAgent(service, agents));

export function checkAutostart(all: readonly Service[]): Check | undefined {
  const services = selectServices(all, /^VirtualDomain$/);
  if (services.length === 0) return undefined;
  const files = services.map(({ parameters }) => quoteForShell(parameters.get('config') ?? ''));
  const script = `i=0; [ -z "$(ls /etc/libvirt/qemu/autostart)" ] || for file in ${files.join(' ')}; do
  name=$(timeout 2 sed -n 's|.*<name>\\(.*\\)</name>.*|\\1|p' -- "$file" | head -n 1)
  [ ! -e "/etc/libvirt/qemu/autostart/$name.xml" ] || echo "$i $name"; i=$((i + 1))
done`;
  const read = (output: string): readonly ServiceResult[] =>
    services.flatMap(({ id }, i) =>
      listValues(output, String(i)).map(name =>
        warnOf(
          id,
          `libvirt starts ${id} at boot, so it would run twice; "virsh autostart --disable ${name}" ends that`,
        ),
      ),
    );
  return { script, read };
}

/** Debian's unit `postgresql` starts each server that has `auto` in its file. */
const LIST_POSTGRESQL_SERVERS = `[ ! -L /etc/systemd/system/multi-user.target.wants/postgresql.service ] ||
for file in $(grep -lE '^[[:space:]]*auto' /etc/postgresql/*/*/start.conf); do
  echo "\${file%/*} $(sed -n "s/^data_directory *= *'\\([^']*\\)'.*/\\1/p" "\${file%/*}/postgresql.conf" | tail -n 1)"
done`;

export function checkPostgresqlStart(all: readonly Service[]): Check | undefined {
  const services = [
    ...selectServices(all, /^(?:PostgreSQL|pgsql|pgsqlms)$/),
    ...all.filter(({ agent, runsEverywhere }) => !runsEverywhere && agent.type.startsWith('postgresql@')),
  ];
  if (services.length === 0) return undefined;
  const read = (output: string): readonly ServiceResult[] =>
    splitLines(output).flatMap(line => {
      const [settings = '', data] = line.split(' ');
      const unit = `postgresql@${settings.split('/').slice(-2).join('-')}`;
      return services
        .filter(
          ({ agent, parameters }) =>
            agent.type.replace(/\.service$/, '') === unit ||
            [settings, data].includes(normalizeFolder(parameters.get('pgdata') ?? '-')),
        )
        .map(({ id }) =>
          warnOf(id, `a boot starts ${id} outside the cluster; write "manual" to ${settings}/start.conf`),
        );
    });
  return { script: LIST_POSTGRESQL_SERVERS, read };
}
