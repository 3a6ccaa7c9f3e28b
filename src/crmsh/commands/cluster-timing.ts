/** The part of `crm cluster health` about timeouts and failover times. */

import { availableParallelism } from 'node:os';
import { formatSpan } from '../../core/base/duration-text.ts';
import type { Section } from '../../core/corosync/document.ts';
import { findSlowLinks } from '../../core/corosync/pings.ts';
import { readCorosyncTimes } from '../../core/corosync/times.ts';
import { DRILL_KINDS, findPassedDrill } from '../../core/events/drills.ts';
import { listDurations } from '../../core/events/durations.ts';
import type { ClusterEvent } from '../../core/events/event.ts';
import { listUnsafeTimes } from '../../core/health/checked-times.ts';
import { type Pause, recommendTimeouts, recommendToken } from '../../core/health/recommendations.ts';
import { checkTiming, findWatchdogWait, type HostTimes } from '../../core/health/timing.ts';
import { findNarrowMargin } from '../../core/health/unsafe-times.ts';
import { decodeEvents } from '../../core/messages/recorder.ts';
import { isAnyOptionOn, readExecutorOptions } from '../../core/model/executor-options.ts';
import { type FailoverInput, predictFailovers, predictRestart } from '../../core/rehearsal/failover-times.ts';
import { formatBound } from '../../core/rehearsal/forecast.ts';
import type { Durations } from '../../core/rehearsal/timeline.ts';
import { getDisplayId } from '../../core/report/status/resource-properties.ts';
import { readWatchdogOption } from '../../core/scheduler/fence-coverage.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { formatLocalTime } from '../history/local-time.ts';
import type { Session } from '../session/session.ts';
import { inspectSbdHosts, readDiskHeader } from '../setup/sbd/hosts.ts';

/** `corosync` is the content of corosync.conf, if the cluster has one. Returns the ids of the primitives with a recommended timeout. */
export async function reportTiming(
  session: Session,
  status: ClusterStatus,
  { corosync, pauses }: { readonly corosync: Section | undefined; readonly pauses: readonly Pause[] },
): Promise<readonly string[]> {
  const times: HostTimes = {
    processors: availableParallelism(),
    corosync: corosync && readCorosyncTimes(corosync),
    sbd: corosync !== undefined && status.options.haveWatchdog ? await readSbdTimes(session) : undefined,
  };
  // The problems of the status have these already.
  const unsafe = listUnsafeTimes(status).map(({ message }) => message);
  for (const warning of checkTiming(status, times)) if (!unsafe.includes(warning)) session.warn(warning);
  warnOfNarrowMargin(session, status, times);
  for (const warning of corosync === undefined ? [] : findSlowLinks(corosync)) session.warn(warning);
  const reply = await session.request({ kind: 'events', operation: 'query' });
  const events = reply.ok ? decodeEvents(reply.output) : [];
  const timeouts = recommendTimeouts(status, events);
  printSection(session, 'Recommended', [
    ...timeouts.values(),
    ...(times.corosync === undefined ? [] : recommendToken(times.corosync, pauses)),
  ]);
  const durations = listDurations(events);
  reportFailovers(session, status, { ...times, durations });
  printSection(session, 'Restart after a failure of the service', describeRestarts(status, durations));
  if (reply.ok) printSection(session, 'Last proven by "crm cluster drill"', describeDrills(events));
  return [...timeouts.keys()];
}

function warnOfNarrowMargin(session: Session, status: ClusterStatus, { corosync, sbd }: HostTimes): void {
  const reliesOnWatchdog =
    status.options.fencingEnabled && sbd !== undefined && sbd.messageWaitMs === undefined;
  if (corosync === undefined || !reliesOnWatchdog) return;

  const warning = findNarrowMargin({ ...corosync, ...sbd }, readWatchdogOption(status));
  if (warning !== undefined) session.warn(warning);
}

function printSection(session: Session, title: string, lines: readonly string[]): void {
  if (lines.length > 0) session.writeLine([`${title}:`, ...lines].join('\n  '));
}

const describeDrills = (events: readonly ClusterEvent[]): readonly string[] =>
  DRILL_KINDS.map(kind => {
    const drill = findPassedDrill(events, kind);
    return `${kind}: ${drill === undefined ? 'not in the history' : `${formatLocalTime(drill.time)} (${drill.operands})`}`;
  });

/** Describes the times of a restart, only for the services with an option that changes these times. */
function describeRestarts(status: ClusterStatus, durations: Durations): readonly string[] {
  return status.nodes.flatMap(({ name, activeResources }) =>
    activeResources.flatMap(resource => {
      const hasOption =
        !resource.flags.fenceDevice &&
        !resource.flags.remoteConnection &&
        isAnyOptionOn(readExecutorOptions(resource.meta));
      const times = hasOption ? predictRestart(status, resource, durations) : undefined;
      if (times === undefined) return [];
      const expected = `${formatSpan(times.noticeMs + times.restartMs)}${times.noticeMs === 0 ? ' after a hint' : ''}`;
      const slowest = formatBound(times.slowestNoticeMs + times.slowestRestartMs);
      return `${getDisplayId(resource)} on ${name}: ${expected}; ${slowest} if each step and each repetition needs its whole timeout`;
    }),
  );
}

function reportFailovers(session: Session, status: ClusterStatus, input: FailoverInput): void {
  const failovers = status.quorate && status.nodes.length > 1 ? predictFailovers(status, input) : [];
  if (failovers.length === 0) return;
  session.writeLine(
    `Failover after the loss of a node${input.corosync === undefined ? ', from its detection' : ''}:`,
  );
  for (const { resource, node, times } of failovers) {
    const usesDevice = status.options.fencingEnabled && findWatchdogWait(status, node, input) === undefined;
    const fencing = usesDevice ? ' plus the fencing' : '';
    const text =
      times === undefined
        ? 'no other node would take it over at once'
        : `${formatSpan(times.expectedMs)}${fencing}; ${formatBound(times.slowestMs)} if each step needs its whole timeout`;
    session.writeLine(`  ${resource} on ${node}: ${text}`);
  }
}

/** The times of `sbd` on this host. With disks, their header has the timeouts. */
async function readSbdTimes(session: Session): Promise<HostTimes['sbd']> {
  const [host] = session.accept(await inspectSbdHosts(session, [{ name: 'this host' }])) ?? [];
  if (host === undefined || !host.isActive) return undefined;
  const [disk] = host.settings.disks;
  if (disk === undefined) return { watchdogMs: host.settings.watchdogTimeout };
  const timeouts = (await readDiskHeader(session, host, disk))?.timeouts;
  return timeouts && { watchdogMs: timeouts.watchdog * 1000, messageWaitMs: timeouts.msgwait * 1000 };
}
