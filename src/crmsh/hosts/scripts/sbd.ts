/** The watchdog, the disks and the unit of `sbd`. */

import type { DiskTimeouts } from '../../../planning/procedures/setup/actions.ts';
import { quoteForShell } from '../../../system/ssh/host-command.ts';
import { createTimeoutScript } from '../start-delay.ts';
import { allowLongRun } from './nodes.ts';
import { callScript, readScript } from './script-files.ts';

/** The timeouts in the header of a disk, in seconds, with the option of `sbd create` for each. */
export const DISK_TIMEOUTS = [
  ['watchdog', '-1'],
  ['allocate', '-2'],
  ['loop', '-3'],
  ['msgwait', '-4'],
] as const;

const DRIVER_FILE = '/etc/modules-load.d/sbd-watchdog.conf';

export const SBD_SCRIPTS = {
  'check-sbd': ({ watchdog, disks }: { watchdog: string; disks: readonly string[] }) =>
    allowLongRun(callScript('check-sbd', watchdog, ...disks)),
  /** Reads the kernel's description, because `sbd query-watchdog` opens the watchdogs. */
  'read-driver': ({ number }: { number: number }) => ({
    script: `cat /sys/class/watchdog/watchdog${number}/identity`,
  }),
  /** Loads the driver now, and after each boot. */
  'load-driver': ({ name }: { name: string }) =>
    allowLongRun(`modprobe ${name} && mkdir -p /etc/modules-load.d && echo ${name} >${DRIVER_FILE}`),
  'load-saved-driver': () => allowLongRun(`[ ! -e ${DRIVER_FILE} ] || modprobe -a $(cat ${DRIVER_FILE})`),
  'read-disk': ({ disk }: { disk: string }) => ({ script: `sbd -d ${quoteForShell(disk)} dump` }),
  /** Refuses a disk with a file system or a partition table; with `keepsHeader`, also one that `sbd` has initialized. */
  'check-disk': ({ disk, keepsHeader }: { disk: string; keepsHeader: boolean }) =>
    allowLongRun(callScript('check-disk', disk, keepsHeader ? 'keep-header' : '')),
  'create-disk': ({ disk, timeouts }: { disk: string; timeouts: DiskTimeouts }) => {
    const options = DISK_TIMEOUTS.map(([name, option]) => `${option} ${timeouts[name]}`).join(' ');
    return allowLongRun(`sbd -d ${quoteForShell(disk)} ${options} create`);
  },
  'set-start-timeout': ({ delaySeconds }: { delaySeconds: number }) =>
    allowLongRun(createTimeoutScript(delaySeconds)),
  'skip-start-delay': () => allowLongRun(`${readScript('skip-start-delay')}\nskip_start_delay`),
  /** A restore may have written drop-ins. */
  'enable-restored-sbd': () => allowLongRun('systemctl daemon-reload && systemctl --quiet enable sbd'),
  /** Keeps a copy of the settings in `path`. */
  'disable-sbd': ({ path }: { path: string }) => {
    const file = quoteForShell(path);
    return allowLongRun(`systemctl --quiet disable sbd && { [ ! -e ${file} ] || mv ${file} ${file}.bak; }`);
  },
};
