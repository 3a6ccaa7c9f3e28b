/** The files, other than those of units and mounts, by which a boot starts a service behind the back of the cluster. */

import { listValues, splitLines } from '../observation/observe.ts';
import { formatShellCall, readShellFile } from '../system/ssh/shell-files.ts';
import {
  type Check,
  hasAgent,
  normalizeFolder,
  type ServiceResult,
  type Subject,
  warnOf,
} from './services.ts';

export const selectServices = <Item extends Subject>(
  services: readonly Item[],
  agents: RegExp,
): readonly Item[] => services.filter(service => !service.runsEverywhere && hasAgent(service, agents));

export function checkAutostart(all: readonly Subject[]): Check | undefined {
  const services = selectServices(all, /^VirtualDomain$/);
  if (services.length === 0) return undefined;
  const script = formatShellCall(
    'node-check/scripts/autostart.sh',
    ...services.map(({ parameters }) => parameters.get('config') ?? ''),
  );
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

export function checkPostgresqlStart(all: readonly Subject[]): Check | undefined {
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
  return { script: readShellFile('node-check/scripts/postgresql-servers.sh'), read };
}
