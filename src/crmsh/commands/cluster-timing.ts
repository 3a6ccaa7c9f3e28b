/** The part of `crm cluster health` about timeouts and failover times. */

import { availableParallelism } from 'node:os';
import { formatSpan } from '../../core/base/duration-text.ts';
import type { Section } from '../../core/corosync/document.ts';
import { readCorosyncTimes } from '../../core/corosync/times.ts';
import { checkTiming, type HostTimes } from '../../core/health/timing.ts';
import { predictFailovers } from '../../core/rehearsal/failover-times.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { inspectSbdHosts, readDiskHeader } from '../sbd/hosts.ts';
import type { Session } from '../shell/session.ts';

/** `corosync` is the content of corosync.conf, if the cluster has one. */
export async function reportTiming(
  session: Session,
  status: ClusterStatus,
  corosync: Section | undefined,
): Promise<void> {
  const times: HostTimes = {
    processors: availableParallelism(),
    corosync: corosync && readCorosyncTimes(corosync),
    sbd: corosync !== undefined && status.options.haveWatchdog ? await readSbdTimes(session) : undefined,
  };
  for (const warning of checkTiming(status, times)) session.warn(warning);
  const failovers = status.quorate && status.nodes.length > 1 ? predictFailovers(status, times) : [];
  if (failovers.length === 0) return;
  session.writeLine(
    `Failover after the loss of a node${corosync === undefined ? ', from its detection' : ''}:`,
  );
  const fencing = status.options.fencingEnabled ? ' plus the fencing' : '';
  for (const { resource, node, times } of failovers) {
    const text =
      times === undefined
        ? 'no other node would take it over at once'
        : `${formatSpan(times.expectedMs)}${fencing}; ${formatSpan(times.slowestMs)} if each step needs its whole timeout`;
    session.writeLine(`  ${resource} on ${node}: ${text}`);
  }
}

/** Those of this host. With disks, their header has the timeouts. */
async function readSbdTimes(session: Session): Promise<HostTimes['sbd']> {
  const [host] = await inspectSbdHosts(session, [{ name: 'this host' }]);
  if (host === undefined || !host.isActive) return undefined;
  const [disk] = host.settings.disks;
  if (disk === undefined) return { watchdogMs: host.settings.watchdogTimeout };
  const timeouts = (await readDiskHeader(session, host, disk))?.timeouts;
  return timeouts && { watchdogMs: timeouts.watchdog * 1000, messageWaitMs: timeouts.msgwait * 1000 };
}
