/** A complete setup of `sbd`, and everything that follows from it: variables, timeouts of the cluster, the fence device. */

import type { Timing } from '../../../core/corosync/timing.ts';
import { getResetTime, getWatchdogWait, WATCHDOG_MARGIN_MS } from '../../../core/health/unsafe-times.ts';
import { parseDuration, parseInterval } from '../../../core/model/interval.ts';
import { attribute, walk } from '../../../core/xml/element.ts';
import type { DiskTimeouts, SbdSetup, StartDelay } from '../../../planning/procedures/setup/actions.ts';
import { type CibEdit, setProperty } from '../../../planning/procedures/setup/operations.ts';
import type { Variables } from '../../../system/systemd/environment-file.ts';
import { parseStartDelay } from '../../hosts/start-delay.ts';
import { getOptionName, listDiskDevices, type SbdCluster } from './cluster.ts';

const MAX_DISKS = 3;
export const WATCHDOG_TIMEOUTS: Readonly<Record<Timing, number>> = { default: 15, fast: 10 };
const DEFAULT_FENCING_TIMEOUT = 60;
const TWO_NODE_DELAY = 30;
const CRASHDUMP_OPTIONS = /(?<!\S)-C\s*(\d+)(?:\s+-Z)?/;

/** Without disks, the shortest timeout with which a lost node is off after twice that time. Both are seconds. */
export const getShortestWatchdog = (quorumDeviceTimeout: number): number =>
  getResetTime(0, quorumDeviceTimeout * 1000) / 1000 + 1;

export function getDefaultTimeouts(
  { quorumDeviceTimeout }: SbdCluster,
  disks: readonly string[],
  timing: Timing,
): DiskTimeouts {
  const shortest = disks.length === 0 ? getShortestWatchdog(quorumDeviceTimeout) : 0;
  const watchdog = Math.max(WATCHDOG_TIMEOUTS[timing], shortest);
  return { watchdog, allocate: 2, loop: 1, msgwait: 2 * watchdog };
}

export const readCrashdumpTimeout = (variables: Variables): number =>
  Number(CRASHDUMP_OPTIONS.exec(variables.SBD_OPTS ?? '')?.[1] ?? 0);

const hasTwoVotes = ({ hosts, quorumDeviceTimeout }: SbdCluster): boolean =>
  hosts.length === 2 && quorumDeviceTimeout === 0;

/** Returns why the setup would not work, or would not be safe. */
export function findProblem(
  cluster: SbdCluster,
  { watchdog, disks, timeouts, crashdumpTimeout }: SbdSetup,
): string | undefined {
  const badPath = [watchdog, ...disks].find(path => !/^\/[^\s"'\\$`,;]+$/.test(path));
  if (badPath !== undefined) return `"${badPath}" is not an absolute path without special characters`;
  if (disks.length > MAX_DISKS) return `sbd can use at most ${MAX_DISKS} disks`;
  const unreadable = cluster.hosts.find(({ text }) => text.includes('\ufffd'));
  if (unreadable !== undefined)
    return `${unreadable.name}: ${unreadable.path} is not valid UTF-8; save the file as UTF-8`;
  const override = cluster.hosts.find(({ variables }) =>
    /(?<!\S)-(?:[1dw]|PP)/.test(variables.SBD_OPTS ?? ''),
  );
  if (override !== undefined)
    return `${override.name}: SBD_OPTS in ${override.path} has -1, -d, -w or -PP, which would override the new settings`;
  if (timeouts.watchdog <= timeouts.loop)
    return `watchdog-timeout must be longer than ${timeouts.loop} s, the interval of the checks`;
  if (disks.length > 0) {
    const isSafe = timeouts.msgwait > timeouts.watchdog + crashdumpTimeout;
    return isSafe
      ? undefined
      : `msgwait-timeout must be longer than ${timeouts.watchdog + crashdumpTimeout} s: a node can run for that long after its message`;
  }
  if (hasTwoVotes(cluster))
    return 'without a disk, sbd resets each of two nodes when the other one is lost. Use a disk (-s), or a third vote: "crm cluster init qdevice"';
  const { quorumDeviceTimeout } = cluster;
  const shortest = getShortestWatchdog(quorumDeviceTimeout);
  if (quorumDeviceTimeout > 0 && timeouts.watchdog < shortest)
    return `watchdog-timeout must be longer than the sync_timeout of the quorum device (${quorumDeviceTimeout} s), and at least ${shortest} s: otherwise a lost node can count as fenced while it runs. "crm cluster timing fast" shortens both`;
  return undefined;
}

/** The variables to set on a host that has `present`. */
export function createVariables(
  { watchdog, disks, timeouts, crashdumpTimeout, startDelay }: SbdSetup,
  present: Variables,
): Variables {
  const otherOptions = (present.SBD_OPTS ?? '').replace(CRASHDUMP_OPTIONS, '').trim();
  // With -Z, each reset is a crash dump. With disks, the message selects it.
  const crashdumpOptions = `-C ${crashdumpTimeout}${disks.length === 0 ? ' -Z' : ''}`;
  const crashdump =
    crashdumpTimeout > 0
      ? { SBD_TIMEOUT_ACTION: 'flush,crashdump', SBD_OPTS: `${otherOptions} ${crashdumpOptions}`.trim() }
      : { SBD_TIMEOUT_ACTION: 'flush,reboot', SBD_OPTS: otherOptions };
  return {
    SBD_DEVICE: disks.join(';'),
    SBD_PACEMAKER: 'yes',
    SBD_SYNC_RESOURCE_STARTUP: 'yes',
    SBD_WATCHDOG_DEV: watchdog,
    SBD_WATCHDOG_TIMEOUT: String(timeouts.watchdog),
    ...(crashdumpTimeout > 0 || readCrashdumpTimeout(present) > 0 ? crashdump : {}),
    ...createDelayVariable(startDelay, present),
  };
}

/** Keeps another spelling of the same value. */
export const createDelayVariable = (startDelay: StartDelay, present: Variables): Variables =>
  parseStartDelay(present.SBD_DELAY_START) === startDelay
    ? {}
    : { SBD_DELAY_START: String(startDelay || 'no') };

/** The time for which the other nodes wait until a node counts as fenced. */
export function getFencingDuration(
  { quorumDeviceTimeout }: SbdCluster,
  { disks, timeouts, crashdumpTimeout }: SbdSetup,
): number {
  if (disks.length > 0) return timeouts.msgwait;

  // The usual wait of twice the timeout can end before, or just after, a short watchdog resets the lost node.
  const extension = getShortestWatchdog(quorumDeviceTimeout) + WATCHDOG_MARGIN_MS / 1000;
  return timeouts.watchdog + Math.max(timeouts.watchdog, extension) + crashdumpTimeout;
}

/** The wait for the watchdogs that the CIB has now. `undefined` if the cluster does not rely on them alone. */
function readWatchdogWait(cluster: SbdCluster, { disks, timeouts }: SbdSetup): number | undefined {
  const option = parseDuration(cluster.properties.get(getOptionName(cluster, 'watchdog-timeout')) ?? '');
  if (disks.length > 0 || !option) return undefined;
  return Math.ceil(getWatchdogWait(option, timeouts.watchdog * 1000) / 1000);
}

/** The start delay. It is at least as long as the delay that `sbd` chooses. */
export function getDelaySeconds({ startDelay, disks, timeouts, crashdumpTimeout }: SbdSetup): number {
  if (startDelay !== 'yes') return startDelay;
  return disks.length > 0 ? timeouts.msgwait : 2 * timeouts.watchdog + crashdumpTimeout;
}

/** The time from the failure of a node to the end of its fencing. A node with this delay returns only afterwards. */
export function getFullDelay(cluster: SbdCluster, setup: SbdSetup): number {
  const devices = cluster.primitives.filter(primitive => attribute(primitive, 'type') === 'fence_sbd');
  const delays = devices
    .flatMap(device => [...walk(device)])
    .filter(pair => /^pcmk_delay_(?:max|base)$/.test(attribute(pair, 'name') ?? ''))
    .map(pair => Math.ceil((parseInterval(attribute(pair, 'value') ?? '') ?? 0) / 1000));
  const deviceDelay = Math.max(devices.length === 0 && hasTwoVotes(cluster) ? TWO_NODE_DELAY : 0, ...delays);
  const fencing = getFencingDuration(cluster, setup);
  return cluster.detectionTime + (setup.disks.length > 0 ? deviceDelay : 0) + fencing;
}

/** The same for the running set-up, whose wait can be shorter than that of a new one. */
export function getPresentFullDelay(cluster: SbdCluster, present: SbdSetup): number {
  const wait = readWatchdogWait(cluster, present) ?? Number.POSITIVE_INFINITY;
  return Math.min(getFullDelay(cluster, present), cluster.detectionTime + wait);
}

export const hasShortWait = (cluster: SbdCluster, setup: SbdSetup): boolean =>
  (readWatchdogWait(cluster, setup) ?? Number.POSITIVE_INFINITY) < getFencingDuration(cluster, setup);

/** The edits that make the cluster fence with `sbd`. */
export const listCibEdits = (cluster: SbdCluster, setup: SbdSetup): readonly CibEdit[] => [
  ...(setup.disks.length > 0 ? listDeviceEdits(cluster, setup) : listDeletionEdits(cluster)),
  ...listWaitEdits(cluster, setup),
  setProperty(getOptionName(cluster, 'enabled'), 'true'),
];

/** The wait for the watchdogs, and a timeout of the fencing that outlasts the wait of sbd. */
export function listWaitEdits(cluster: SbdCluster, setup: SbdSetup): readonly CibEdit[] {
  const duration = getFencingDuration(cluster, setup);
  const timeoutName = getOptionName(cluster, 'timeout');
  const present =
    (parseInterval(cluster.properties.get(timeoutName) ?? '') ?? DEFAULT_FENCING_TIMEOUT * 1000) / 1000;
  const needed = Math.ceil(1.2 * duration) + 10;

  return [
    ...(needed > present ? [setProperty(timeoutName, `${needed}s`)] : []),
    ...(setup.disks.length > 0
      ? []
      : [setProperty(getOptionName(cluster, 'watchdog-timeout'), `${duration}s`)]),
  ];
}

const DEVICE_ID = 'stonith-sbd';

const setParameter = (id: string, name: string, value: string | undefined): CibEdit => ({
  kind: 'parameter',
  id,
  name,
  value,
});

function listDeviceEdits(cluster: SbdCluster, { disks, crashdumpTimeout }: SbdSetup): readonly CibEdit[] {
  const existing = listDiskDevices(cluster);
  const creation: readonly CibEdit[] = [
    { kind: 'create-disk-device', id: DEVICE_ID },
    // Otherwise two nodes that lose their connection would reset each other.
    ...(hasTwoVotes(cluster) ? [setParameter(DEVICE_ID, 'pcmk_delay_max', `${TWO_NODE_DELAY}s`)] : []),
  ];
  const parameters = (existing.length > 0 ? existing : [DEVICE_ID]).flatMap(id => [
    setParameter(id, 'devices', disks.join(',')),
    setParameter(id, 'crashdump', crashdumpTimeout > 0 ? '1' : undefined),
  ]);
  return [...(existing.length > 0 ? [] : creation), ...parameters];
}

/** A message on a disk that no node watches would count as a fencing. */
export const listDeletionEdits = (cluster: SbdCluster): readonly CibEdit[] =>
  listDiskDevices(cluster).map(id => ({ kind: 'delete-resource', id }));
