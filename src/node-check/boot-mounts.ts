/** Finds the lines of /etc/fstab, and the units, by which a boot mounts the disk or the folder of a `Filesystem`. */

import { listValues } from '../observation/observe.ts';
import { quoteForShell } from '../system/ssh/host-command.ts';
import { selectServices } from './boot-files.ts';
import {
  type Check,
  normalizeFolder,
  parseDiskTag,
  type Service,
  type ServiceResult,
  warnOf,
} from './services.ts';
import { adviseDisabling, BOOT_TARGETS } from './units.ts';

/** One disk has several names. This reads only links in /dev: a disk or a mount can hang. */
const RESOLVE_DEVICE = `resolve() {
  case $1 in
    UUID=* | LABEL=* | PARTUUID=* | PARTLABEL=*) readlink -m "/dev/disk/by-$(echo "\${1%%=*}" | tr A-Z a-z)/$(echo "\${1#*=}" | tr -d '"')" ;;
    /dev/*) readlink -m "$1" ;;
    *) echo - ;;
  esac
}`;

/** The options can have a password, so they stay on the host. */
const LIST_FSTAB_MOUNTS = `grep '^[[:space:]]*[^#[:space:]]' /etc/fstab | while read -r device folder _ options _; do
  case ,$options, in *,x-systemd.automount,*) ;; *,noauto,*) continue ;; esac
  printf 'mount /etc/fstab - %s %s\\n' "$(resolve "$device")" "$folder"
done`;

/** Prints the unit through which a boot starts one of these. A link also counts before systemd has loaded it. systemd quotes a name with a backslash. */
const FIND_STARTER = `find_starter() {
  seen=
  while [ $# -gt 0 ]; do
    name=$1; shift
    case $seen in *"|$name|"*) continue ;; esac; seen="$seen|$name|"
    others=$(systemctl show --value -p WantedBy,RequiredBy,BoundBy,UpheldBy,TriggeredBy -- "$name" | tr -d '"' | tr -s '\\\\' | tr '\\n' ' ')
    for target in ${BOOT_TARGETS}; do
      case " $others" in *" $target.target "*) ;; *) [ -L "/etc/systemd/system/$target.target.wants/$name" ] || continue ;; esac
      printf %s "$name"; return
    done
    set -- "$@" $others
  done
}`;

/**
 * systemd also has a unit for each mount that the cluster has made, but no file for it. A generated unit stays after its line has
 * left /etc/fstab, and a transient one ends with the host.
 */
const LIST_UNIT_MOUNTS = `systemctl list-unit-files --no-legend --full '*.mount' | while read -r unit state _; do
  case $state in generated | transient | masked*) continue ;; esac
  settings=$(systemctl show -p LoadState,What,Where -- "$unit")
  case $settings in *LoadState=loaded*) ;; *) continue ;; esac
  device=$(resolve "$(printf '%s\\n' "$settings" | sed -n 's/^What=//p')")
  folder=$(printf '%s\\n' "$settings" | sed -n 's/^Where=//p')
  case $claimed in *"|$device|"* | *"|$folder|"*) ;; *) continue ;; esac
  starter=$(find_starter "$unit" "\${unit%.mount}.automount")
  [ -z "$starter" ] || printf 'mount %s %s %s %s\\n' "$unit" "$starter" "$device" "$folder"
done`;

/** DEVICE FOLDER of a resource. Only the units of these are worth the search for a starter. */
const CLAIM = `claimed=; claim() {
  device=$(resolve "$1"); printf 'device %s\\n' "$device"
  claimed="$claimed|$2|"; [ "$device" = - ] || claimed="$claimed$device|"
}`;

const getFolder = ({ parameters }: Service): string => normalizeFolder(parameters.get('directory') ?? '-');

function advise(origin: string, starter: string): string {
  if (!origin.endsWith('.mount')) return 'delete that line';
  if (starter.replace(/\.automount$/, '.mount') === origin) return adviseDisabling(starter);
  return `delete that unit, which ${starter} starts`;
}

export function checkBootMounts(all: readonly Service[]): Check | undefined {
  const services = selectServices(all, /^Filesystem$/);
  if (services.length === 0) return undefined;
  const claims = services.map(service => {
    const device = service.parameters.get('device') ?? '';
    return `claim ${quoteForShell(parseDiskTag(device)?.text ?? device)} ${quoteForShell(getFolder(service))}`;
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
  const script = [RESOLVE_DEVICE, FIND_STARTER, CLAIM, ...claims, LIST_FSTAB_MOUNTS, LIST_UNIT_MOUNTS].join(
    '\n',
  );
  return { script, read };
}
