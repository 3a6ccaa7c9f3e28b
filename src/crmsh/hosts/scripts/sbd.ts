/** The watchdog, the disks and the unit of `sbd`. */

import type { DiskTimeouts } from '../../../planning/procedures/setup/actions.ts';
import { quoteForShell } from '../../../system/ssh/host-command.ts';
import { createTimeoutScript, SKIP_DELAY_SCRIPT } from '../start-delay.ts';
import { allowLongRun } from './nodes.ts';

/** The timeouts in the header of a disk, in seconds, with the option of `sbd create` for each. */
export const DISK_TIMEOUTS = [
  ['watchdog', '-1'],
  ['allocate', '-2'],
  ['loop', '-3'],
  ['msgwait', '-4'],
] as const;

const requireThat = (test: string, problem: string): string =>
  `${test} || { echo ${quoteForShell(problem)} >&2; exit 1; }`;

/** Checks that `sbd` can start with these devices. It does not open the watchdog, which would start it. */
function formatDeviceCheck(watchdog: string, disks: readonly string[]): string {
  const words = disks.map(quoteForShell).join(' ');
  const script = [
    requireThat('command -v sbd >/dev/null', 'the package sbd is not installed'),
    requireThat(
      `test -c ${quoteForShell(watchdog)}`,
      `there is no watchdog ${watchdog}; -w names a device or a driver, such as softdog`,
    ),
    ...disks.map(disk => requireThat(`test -b ${quoteForShell(disk)}`, `${disk} is not a block device`)),
    ...(disks.length === 0
      ? []
      : [
          requireThat('command -v fence_sbd >/dev/null', 'the agent fence_sbd is not installed'),
          requireThat(
            `test -z "$(stat -L -c %t:%T ${words} | sort | uniq -d)"`,
            'two of the paths are the same disk',
          ),
        ]),
  ];
  return script.join('\n');
}

interface DiskCheck {
  readonly disk: string;
  readonly keepsHeader: boolean;
}

/**
 * A disk counts as free only if each program has examined it. `blkid` has the status 2 for an empty disk, but also for one that it
 * cannot read. With the signatures of two file systems, it prints no type and has the status 8.
 */
function formatDiskCheck({ disk, keepsHeader }: DiskCheck): string {
  const path = quoteForShell(disk);
  const script = [
    requireThat(`head -c 1M ${path} >/dev/null`, 'it cannot be read'),
    `found=$(blkid -p ${path}); status=$?`,
    requireThat(
      `! echo "$found status $status" | grep -Eq ' (PT)?TYPE=| status 8$'`,
      `it contains other data; "wipefs -a ${disk}" deletes them`,
    ),
    requireThat('[ $status = 0 ] || [ $status = 2 ]', 'blkid has failed, so it may contain other data'),
  ];
  // `sbd dump` also fails for a slow disk that has a header.
  const header = requireThat(`! head -c 8 ${path} | grep -q SBD_SBD_`, 'it has a header of sbd');
  return [...script, ...(keepsHeader ? [header] : [])].join('\n');
}

const DRIVER_FILE = '/etc/modules-load.d/sbd-watchdog.conf';

export const SBD_SCRIPTS = {
  'check-sbd': ({ watchdog, disks }: { watchdog: string; disks: readonly string[] }) =>
    allowLongRun(formatDeviceCheck(watchdog, disks)),
  /** Reads the kernel's description, because `sbd query-watchdog` opens the watchdogs. */
  'read-driver': ({ number }: { number: number }) => ({
    script: `cat /sys/class/watchdog/watchdog${number}/identity`,
  }),
  /** Also after each boot. */
  'load-driver': ({ name }: { name: string }) =>
    allowLongRun(`modprobe ${name} && mkdir -p /etc/modules-load.d && echo ${name} >${DRIVER_FILE}`),
  'load-saved-driver': () => allowLongRun(`[ ! -e ${DRIVER_FILE} ] || modprobe -a $(cat ${DRIVER_FILE})`),
  'read-disk': ({ disk }: { disk: string }) => ({ script: `sbd -d ${quoteForShell(disk)} dump` }),
  /** Refuses a disk with a file system or a partition table; with `keepsHeader`, also one that `sbd` has initialized. */
  'check-disk': (check: DiskCheck) => allowLongRun(formatDiskCheck(check)),
  'create-disk': ({ disk, timeouts }: { disk: string; timeouts: DiskTimeouts }) => {
    const options = DISK_TIMEOUTS.map(([name, option]) => `${option} ${timeouts[name]}`).join(' ');
    return allowLongRun(`sbd -d ${quoteForShell(disk)} ${options} create`);
  },
  'set-start-timeout': ({ delaySeconds }: { delaySeconds: number }) =>
    allowLongRun(createTimeoutScript(delaySeconds)),
  'skip-start-delay': () => allowLongRun(SKIP_DELAY_SCRIPT),
  /** A restore may have written drop-ins. */
  'enable-restored-sbd': () => allowLongRun('systemctl daemon-reload && systemctl --quiet enable sbd'),
  /** Keeps a copy of the settings in `path`. */
  'disable-sbd': ({ path }: { path: string }) => {
    const file = quoteForShell(path);
    return allowLongRun(`systemctl --quiet disable sbd && { [ ! -e ${file} ] || mv ${file} ${file}.bak; }`);
  },
};
