/** The requirements of each node: durable disks, one quorum, and a working `sbd`. */

import { findSections, findValue, parseDocument } from '../core/corosync/document.ts';
import { describeHiddenSbd } from '../core/model/sbd-settings.ts';
import type { ClusterStatus } from '../core/status/cluster-status.ts';
import {
  type FactsOf,
  listValues,
  type Probe,
  probeLines,
  probeTest,
  probeText,
} from '../observation/observe.ts';
import { selectProbes } from '../observation/probes.ts';
import { getWatchdog } from '../observation/settings-file.ts';
import { MEMBER_UNITS } from '../planning/procedures/setup/operations.ts';
import { readShellFile } from '../system/ssh/shell-files.ts';

export const MAX_DISK_PERCENT = 95;

const IN_MEMORY = /^(?:tmpfs|ramfs)$/;

export const CHECK_FOLDERS: Probe<readonly string[]> = {
  script: readShellFile('node-check/scripts/folders.sh'),
  read: output => {
    const [runType, used = ''] = listValues(output, 'run')[0]?.split(' ') ?? [];
    const [cibType = '', options = ''] = listValues(output, 'cib')[0]?.split(' ') ?? [];
    const unsafe = options.split(',').find(option => /^(?:nobarrier|barrier=0)$/.test(option));
    return [
      runType !== undefined &&
        !IN_MEMORY.test(runType) &&
        `/run is on ${runType}, and must be empty after a boot; mount a tmpfs there`,
      Number.parseInt(used, 10) > MAX_DISK_PERCENT &&
        `/run is ${used.replace('%', ' %')} full; the daemons keep their records there`,
      IN_MEMORY.test(cibType) && '/var/lib/pacemaker/cib is in memory, so a boot loses the configuration',
      unsafe !== undefined &&
        `/var/lib/pacemaker/cib is mounted with ${unsafe}, so a power cut can lose a confirmed change`,
    ].filter(text => text !== false);
  },
};

/** Whether an upgrade has replaced the program of a running unit. */
export const probeReplacedProgram = (unit: string): Probe<boolean> =>
  probeTest(`readlink /proc/"$(systemctl show --value -p MainPID ${unit})"/exe | grep -q " (deleted)$"`);

export const SBD_PROBES = {
  ...selectProbes('units', 'sbd'),
  /** Opening a watchdog would start it. */
  watchdogs: probeLines('for device in /dev/watchdog*; do [ ! -c "$device" ] || echo "$device"; done'),
  mounts: probeText("grep ' /proc ' /proc/mounts"),
  clusterGroups: probeText('id -G hacluster'),
};

type SbdFacts = FactsOf<typeof SBD_PROBES>;

export const findHiddenProcesses = ({ mounts, clusterGroups }: SbdFacts): readonly string[] =>
  [describeHiddenSbd(mounts, clusterGroups.split(' ')) ?? []].flat();

/** Why the `sbd` of a host cannot do its work. */
export function findSbdProblems(facts: SbdFacts): readonly string[] {
  const { units, sbd, watchdogs } = facts;
  const [isActive, isEnabled] = [units.activeUnits.includes('sbd'), units.enabledUnits.includes('sbd')];
  if (sbd.path === '' || !(isActive || isEnabled)) return [];
  const device = getWatchdog(sbd);
  // Without a device in its settings, sbd takes any.
  const hasWatchdog = sbd.variables.SBD_WATCHDOG_DEV ? watchdogs.includes(device) : watchdogs.length > 0;
  const isChosen =
    /^\/dev\/watchdog[^/]*$/.test(device) && !/(?:^|\s)-\w*w/i.test(sbd.variables.SBD_OPTS ?? '');
  return [
    isChosen &&
      !hasWatchdog &&
      `sbd cannot start, because its watchdog ${device} does not exist; load the driver, as with "modprobe softdog", or correct SBD_WATCHDOG_DEV in ${sbd.path}`,
    ...findHiddenProcesses(facts),
    isActive && !isEnabled && 'sbd does not start after a boot; "systemctl enable sbd" corrects that',
  ].filter(text => typeof text === 'string');
}

/** `expected_votes` or `corosync-quorumtool -e` can lower the quorum. Two nodes rely on fencing, and two options on rules of their own. */
export function findDoubleQuorum(configuration: string, quorum: number | undefined): readonly string[] {
  const { document } = parseDocument(configuration);
  const votes = findSections(document, 'nodelist.node').map(node =>
    Number(findValue(node, 'quorum_votes') ?? 1),
  );
  const total = votes.reduce((sum, count) => sum + count, 0);
  const hasOwnRule = ['last_man_standing', 'allow_downscale'].some(
    key => findValue(document, `quorum.${key}`) === '1',
  );
  return quorum === undefined || votes.length <= 2 || hasOwnRule || 2 * quorum > total
    ? []
    : [
        `the quorum is ${quorum} of ${total} votes, so two partitions can have it at once; "corosync-quorumtool -e ${total}" corrects that`,
      ];
}

/** A host should return by itself, except with the agent pgsqlms: see docs/operating/pgsqlms.md. */
export function judgeStartAtBoot(
  enabledUnits: readonly string[],
  status: ClusterStatus | undefined,
): readonly { readonly level: 'info' | 'warn'; readonly text: string }[] {
  const disabled = MEMBER_UNITS.filter(unit => !enabledUnits.includes(unit)).map(
    unit => `${unit} does not start after a boot`,
  );
  if (!status?.resourceById.values().some(({ agent }) => agent?.type === 'pgsqlms'))
    return disabled.map(text => ({ level: 'warn', text }));
  if (!enabledUnits.includes('pacemaker'))
    return disabled.map(text => ({ level: 'info', text: `${text}, as the agent pgsqlms requires` }));
  const text =
    'pacemaker starts after a boot, but pgsqlms cannot stop a crashed PostgreSQL, so the node can be fenced again; "systemctl disable pacemaker corosync" prevents that';
  return [{ level: 'warn', text }];
}
