/** The times of Corosync, the quorum device and `sbd` on a host. */

import { formatSeconds } from '../core/base/duration-text.ts';
import { NODE_TIMES, type NodeTimes } from '../core/cib/node-times.ts';
import { parseDocument } from '../core/corosync/document.ts';
import { readCorosyncTimes } from '../core/corosync/times.ts';
import { type FactsOf, probeText } from '../observation/observe.ts';
import { selectProbes } from '../observation/probes.ts';

export const TIME_PROBES = {
  ...selectProbes('configuration', 'units', 'sbd'),
  deviceStatus: probeText('timeout 10 corosync-qdevice-tool -sv 2>/dev/null'),
  loadedConsensus: probeText('timeout 10 corosync-cmapctl -g runtime.config.totem.consensus 2>/dev/null'),
};

type TimeFacts = FactsOf<typeof TIME_PROBES>;

/** Nothing for a file that is missing, or whose times Corosync would refuse. */
export function readNodeTimes({ configuration, units, sbd }: TimeFacts): NodeTimes | undefined {
  if (configuration === '') return undefined;

  const { isTwoNode: _, ...corosync } = readCorosyncTimes(parseDocument(configuration).document);
  const reliesOnWatchdog = units.activeUnits.includes('sbd') && sbd.settings.disks.length === 0;
  const times = { ...corosync, ...(reliesOnWatchdog && { watchdogMs: sbd.settings.watchdogTimeout }) };
  return NODE_TIMES.check(times) === undefined ? times : undefined;
}

/** corosync-qdevice reads its times only at its start. After a reload, it and Corosync work with different ones. */
export function findStaleDeviceTimes({ configuration, deviceStatus }: TimeFacts): readonly string[] {
  const { deviceTimeoutMs, quorumDeviceMs } = readCorosyncTimes(parseDocument(configuration).document);
  const running = /^HB interval:\s*(?<timeout>\d+)ms\nSync HB interval:\s*(?<sync>\d+)ms/m.exec(deviceStatus);
  if (running === null || quorumDeviceMs === 0) return [];

  const [timeoutMs, syncMs] = [Number(running.groups?.timeout), Number(running.groups?.sync)];
  if (timeoutMs === deviceTimeoutMs && syncMs === quorumDeviceMs) return [];
  return [
    `corosync-qdevice runs with other times than corosync.conf has (timeout ${formatSeconds(timeoutMs)}, sync_timeout ${formatSeconds(syncMs)}), so the loss of a node can cost the quorum; a reload does not change them, but "crm cluster timing" does`,
  ];
}

/** Whether the daemons that run have the times of the file. */
export function hasLoadedTimes(facts: TimeFacts): boolean {
  const { consensusMs } = readCorosyncTimes(parseDocument(facts.configuration).document);
  const loaded = /= (\d+)/.exec(facts.loadedConsensus)?.[1];

  // Corosync computes its default in floating point.
  const hasConsensus = loaded === undefined || Math.abs(Number(loaded) - consensusMs) <= 1;
  return hasConsensus && findStaleDeviceTimes(facts).length === 0;
}
