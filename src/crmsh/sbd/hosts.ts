/** The state of `sbd` on hosts, and the commands that check and change it. */

import type { Failure } from '../../core/base/failure.ts';
import { quoteForShell } from '../../system/ssh/host-command.ts';
import { writeHostFile } from '../../system/ssh/host-files.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import { GLANCE, observeHosts } from '../hosts/observe.ts';
import { type SbdFile, selectProbes } from '../hosts/probes.ts';
import { findHostFailure, reportFailures, runOnHost, runOnHosts } from '../hosts/run-on-hosts.ts';
import { getWatchdog } from '../hosts/settings-file.ts';
import { createTimeoutScript, parseStartDelay, SKIP_DELAY_SCRIPT } from '../hosts/start-delay.ts';
import { findHiddenProcesses, findSbdProblems, SBD_PROBES } from '../requirements/node.ts';
import type { Session } from '../shell/session.ts';

export interface SbdHost extends ClusterHost, SbdFile {
  readonly isActive: boolean;
  readonly isEnabled: boolean;
}

/** Leaves out the hosts that cannot be reached; `failure` names them. */
export async function inspectReachableHosts(
  session: Session,
  hosts: readonly ClusterHost[],
): Promise<{ readonly reached: readonly SbdHost[]; readonly failure: Failure | undefined }> {
  const observations = await observeHosts(session, hosts, selectProbes('sbd', 'units'), {
    required: ['sbd'],
  });
  const reached = observations
    .filter(({ failure }) => failure === undefined)
    .map(({ host, facts: { sbd, units } }) => ({
      ...host,
      ...sbd,
      isActive: units.activeUnits.includes('sbd'),
      isEnabled: units.enabledUnits.includes('sbd'),
    }));
  const results = observations.map(({ result }) => result);
  return { reached, failure: findHostFailure(hosts, results, 'read the settings of sbd') };
}

export async function inspectSbdHosts(
  session: Session,
  hosts: readonly ClusterHost[],
): Promise<readonly SbdHost[] | Failure> {
  const { reached, failure } = await inspectReachableHosts(session, hosts);
  return failure ?? reached;
}

/** `isPlanned`: `sbd` is about to get new settings, so the present ones do not count. */
export async function warnOfSbdProblems(
  session: Session,
  hosts: readonly ClusterHost[],
  { isPlanned = false } = {},
): Promise<void> {
  for (const { host, facts } of await observeHosts(session, hosts, SBD_PROBES, GLANCE))
    for (const text of isPlanned ? findHiddenProcesses(facts) : findSbdProblems(facts))
      session.warn(`${host.name}: ${text}`);
}

/** Prints the failures. `purpose` completes "cannot …". */
export async function runEverywhere(
  session: Session,
  hosts: readonly ClusterHost[],
  script: string,
  purpose: string,
): Promise<boolean> {
  // Stopping the cluster on a host can take as long as its agents need.
  return reportFailures(
    session,
    hosts,
    await runOnHosts(session, hosts, { script, timeoutSeconds: 1800 }),
    purpose,
  );
}

export async function writeSettings(
  session: Session,
  hosts: readonly SbdHost[],
  getText: (host: SbdHost) => string,
): Promise<boolean> {
  const writes = hosts.map(host =>
    writeHostFile(session.io.runCommand, { host: host.host, path: host.path, content: getText(host) }),
  );
  return reportFailures(session, hosts, await Promise.all(writes), 'write the settings of sbd');
}

export const writeStartTimeout = (
  session: Session,
  hosts: readonly ClusterHost[],
  delaySeconds: number,
): Promise<boolean> =>
  runEverywhere(session, hosts, createTimeoutScript(delaySeconds), 'set the start timeout of sbd');

export const skipStartDelay = (session: Session, hosts: readonly ClusterHost[]): Promise<boolean> =>
  runEverywhere(session, hosts, SKIP_DELAY_SCRIPT, 'skip the start delay of sbd');

const requireThat = (test: string, problem: string): string =>
  `${test} || { echo ${quoteForShell(problem)} >&2; exit 1; }`;

/** Checks that `sbd` can start with these devices. It does not open the watchdog, which would start it. */
export function checkDevices(
  session: Session,
  hosts: readonly ClusterHost[],
  watchdog: string,
  disks: readonly string[],
): Promise<boolean> {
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
  return runEverywhere(session, hosts, script.join('\n'), 'use sbd');
}

/** The timeouts in the header of a disk, in seconds, with the option of `sbd create` for each. */
export const DISK_TIMEOUTS = [
  ['watchdog', '-1'],
  ['allocate', '-2'],
  ['loop', '-3'],
  ['msgwait', '-4'],
] as const;

export type DiskTimeouts = Readonly<Record<(typeof DISK_TIMEOUTS)[number][0], number>>;

interface DiskHeader {
  readonly text: string;
  readonly uuid: string;
  readonly timeouts: DiskTimeouts;
}

/** `undefined` if the host cannot read a header on the disk. */
export async function readDiskHeader(
  session: Session,
  host: ClusterHost,
  disk: string,
): Promise<DiskHeader | undefined> {
  const { status, output: text } = await runOnHost(session, host, {
    script: `sbd -d ${quoteForShell(disk)} dump`,
  });
  if (status !== 0) return undefined;
  const read = (name: string) =>
    Number(new RegExp(`^Timeout \\(${name}\\)\\s*: (\\d+)`, 'm').exec(text)?.[1]);
  const timeouts = {
    watchdog: read('watchdog'),
    allocate: read('allocate'),
    loop: read('loop'),
    msgwait: read('msgwait'),
  };
  return { text, uuid: /^UUID\s*: (\S+)/m.exec(text)?.[1] ?? '', timeouts };
}

/** A path can name another disk on each host. A message on such a disk would not reach its target. */
export async function checkSharedDisks(
  session: Session,
  hosts: readonly ClusterHost[],
  disks: readonly string[],
): Promise<boolean> {
  for (const disk of disks) {
    const headers = await Promise.all(hosts.map(host => readDiskHeader(session, host, disk)));
    const other = hosts.find((_, i) => headers[i] === undefined || headers[i].uuid !== headers[0]?.uuid);
    if (other !== undefined)
      return session.error(
        `${other.name}: ${disk} is not the disk with the header of sbd that ${hosts[0]?.name} has`,
      );
  }
  return true;
}

/** Refuses a disk with a file system or a partition table; with `keepsHeader`, also one that `sbd` has initialized. */
export function checkUnusedDisk(
  session: Session,
  host: ClusterHost,
  disk: string,
  { keepsHeader = false } = {},
): Promise<boolean> {
  const test = `! blkid -p ${quoteForShell(disk)} | grep -Eq ' (PT)?TYPE='`;
  const header = keepsHeader
    ? `\n${requireThat(`! sbd -d ${quoteForShell(disk)} dump >/dev/null 2>&1`, 'it has a header of sbd')}`
    : '';
  const script = requireThat(test, `it contains other data; "wipefs -a ${disk}" deletes them`);
  return runEverywhere(session, [host], script + header, `use ${disk}`);
}

export function createDisk(
  session: Session,
  host: ClusterHost,
  disk: string,
  timeouts: DiskTimeouts,
): Promise<boolean> {
  const options = DISK_TIMEOUTS.map(([name, option]) => `${option} ${timeouts[name]}`).join(' ');
  return runEverywhere(
    session,
    [host],
    `sbd -d ${quoteForShell(disk)} ${options} create`,
    `initialize ${disk}`,
  );
}

/** A new node gets the settings of a member that uses `sbd`. Without `sbd` it could not be fenced. */
export async function copySbdSettings(
  session: Session,
  { from, to }: { readonly from: ClusterHost; readonly to: ClusterHost },
): Promise<boolean> {
  const [member, node] = session.accept(await inspectSbdHosts(session, [from, to])) ?? [];
  if (member === undefined || node === undefined) return false;
  if (!member.isActive) return true;
  const { disks } = member.settings;
  return (
    (await checkDevices(session, [node], getWatchdog(member), disks)) &&
    (await checkSharedDisks(session, [member, node], disks)) &&
    (await writeSettings(session, [node], () => member.text)) &&
    (await writeStartTimeout(session, [node], await readDelaySeconds(session, member))) &&
    (await skipStartDelay(session, [node])) &&
    runEverywhere(session, [node], 'systemctl --quiet enable sbd', 'enable sbd')
  );
}

async function readDelaySeconds(session: Session, host: SbdHost): Promise<number> {
  const delay = parseStartDelay(host.variables.SBD_DELAY_START);
  if (delay !== 'yes') return delay;
  const [disk] = host.settings.disks;
  const header = disk === undefined ? undefined : await readDiskHeader(session, host, disk);
  return header?.timeouts.msgwait ?? (2 * host.settings.watchdogTimeout) / 1000;
}
