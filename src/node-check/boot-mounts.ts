/** Finds the lines of /etc/fstab, and the units, by which a boot mounts the disk or the folder of a `Filesystem`. */

import { listValues } from '../observation/observe.ts';
import { formatShellCall } from '../system/ssh/shell-files.ts';
import { selectServices } from './boot-files.ts';
import {
  type Check,
  normalizeFolder,
  parseDiskTag,
  type ServiceResult,
  type Subject,
  warnOf,
} from './services.ts';
import { adviseDisabling, BOOT_TARGETS } from './units.ts';

const getFolder = ({ parameters }: Subject): string => normalizeFolder(parameters.get('directory') ?? '-');

function advise(origin: string, starter: string): string {
  if (!origin.endsWith('.mount')) return 'delete that line';
  if (starter.replace(/\.automount$/, '.mount') === origin) return adviseDisabling(starter);
  return `delete that unit, which ${starter} starts`;
}

export function checkBootMounts(all: readonly Subject[]): Check | undefined {
  const services = selectServices(all, /^Filesystem$/);
  if (services.length === 0) return undefined;
  const claims = services.flatMap(service => {
    const device = service.parameters.get('device') ?? '';
    return [parseDiskTag(device)?.text ?? device, getFolder(service)];
  });
  const read = (output: string): readonly ServiceResult[] => {
    const devices = listValues(output, 'device');
    const mounts = listValues(output, 'mount').map(line => {
      const [origin = '', starter = '', device, ...words] = line.split(' ');
      return { origin, starter, device, folder: words.join(' ') };
    });
    return services.flatMap((service, i) =>
      mounts
        .filter(
          ({ device, folder }) =>
            normalizeFolder(folder) === getFolder(service) || (device !== '-' && device === devices[i]),
        )
        .map(({ origin, starter, folder }) =>
          warnOf(
            service.id,
            `${origin} mounts ${folder} at boot, so ${service.id} can be mounted on two hosts, which can destroy its data; ${advise(origin, starter)}`,
          ),
        ),
    );
  };
  const script = formatShellCall('node-check/scripts/boot-mounts.sh', BOOT_TARGETS.join(' '), ...claims);
  return { script, read };
}
