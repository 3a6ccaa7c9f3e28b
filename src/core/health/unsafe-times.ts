/**
 * The conditions between the times of Corosync, the quorum device and an `sbd` without disks. They are derived from the sources of
 * corosync 3.1.7, corosync-qdevice 3.0.3 and sbd 1.5.2, whose names stand in brackets.
 *
 * Suppose node2 is cut off, and continues to run. Both sides form their new membership at about the same moment, here time 0.
 *
 * | node2 | at the latest |
 * | --- | --- |
 * | Corosync keeps its old quorum while it waits for the vote of the device (`votequorum_sync_init`) | `sync_timeout` |
 * | The CIB has lost the quorum, so the watcher of `sbd` falls silent (`compute_status`) | the same |
 * | `sbd` feeds the watchdog while the last report is younger than `timeout_io + timeout_loop` (`inquisitor_child`) | 4 s later |
 * | The watchdog resets the host | its timeout later |
 *
 * node1 can have the vote at time 0, and starts the services after `fencing-watchdog-timeout`. So:
 *
 * 1. That wait must exceed `sync_timeout` + 4 s + the watchdog timeout. With the usual wait of twice the watchdog timeout, the
 *    watchdog timeout must exceed `sync_timeout` + 4 s. A Corosync that hangs silences the other watcher at once, which is earlier.
 * 2. The watchdog timeout must exceed `sync_timeout`. Otherwise `sbd` distrusts the quorum, and resets nodes that work
 *    (`sbd_cpg_membership_health_update`).
 * 3. `sync_timeout` must exceed 1.2 times `timeout`. The server gives node1 the vote only when it has dropped node2. It does so after
 *    1.5 heartbeats of silence (`qnetd_client_dpd_timer_update_interval`), and a heartbeat is 0.8 times `timeout`
 *    (`qdevice_net_instance_init_from_cmap`). If node1 stops waiting before, it loses its quorum and stops its services.
 * 4. From three nodes on, `consensus` must exceed the token timeout. A working node may need that long to notice the lost token, and
 *    the others would form a membership without it.
 */

import { formatSeconds } from '../base/duration-text.ts';
import type { NodeTimes } from '../cib/node-times.ts';
import { getVoteTime } from '../corosync/times.ts';
import { isConsensusShort } from '../corosync/timing.ts';

/** `timeout_io` and `timeout_loop` of `sbd`. */
const SBD_TOLERANCE_MS = 4000;

/** The longest time for which a node runs after it has left the membership. */
export const getResetTime = (watchdogMs: number, syncTimeoutMs: number): number =>
  syncTimeoutMs + SBD_TOLERANCE_MS + watchdogMs;

/** A real watchdog can fire late, and so can the timers of a loaded host. */
export const WATCHDOG_MARGIN_MS = 5000;

/** `watchdogOption`: as `readWatchdogOption` returns it. 0 means that no node relies on the watchdog of another. */
export const getWatchdogWait = (watchdogOption: number, watchdogMs: number): number =>
  watchdogOption < 0 ? 2 * watchdogMs : watchdogOption;

export interface BrokenCondition {
  /** The setting to change. */
  readonly object: string;
  readonly message: string;
}

export const listBrokenConditions = (times: NodeTimes, watchdogOption: number): readonly BrokenCondition[] =>
  [checkWatchdog(times, watchdogOption), checkVote(times), checkConsensus(times)].filter(
    condition => condition !== undefined,
  );

/** Conditions 1 and 2. */
export function checkWatchdog(
  { watchdogMs, quorumDeviceMs }: Pick<NodeTimes, 'watchdogMs' | 'quorumDeviceMs'>,
  watchdogOption: number,
): BrokenCondition | undefined {
  if (watchdogMs === undefined) return undefined;

  const watchdog = `the watchdog timeout of sbd (${formatSeconds(watchdogMs)})`;
  const syncTimeout = `sync_timeout of the quorum device (${formatSeconds(quorumDeviceMs)})`;
  if (quorumDeviceMs > 0 && watchdogMs <= quorumDeviceMs) {
    const message = `${watchdog} is not longer than ${syncTimeout}: a node can reset itself while it waits for the vote`;
    return { object: 'sync_timeout', message };
  }

  const waitMs = getWatchdogWait(watchdogOption, watchdogMs);
  const resetMs = getResetTime(watchdogMs, quorumDeviceMs);
  if (waitMs === 0 || waitMs > resetMs) return undefined;

  const causes = quorumDeviceMs > 0 ? `${watchdog} and ${syncTimeout}` : watchdog;
  const message = `with ${causes}, a lost node can run for ${formatSeconds(resetMs)}, but counts as fenced after ${formatSeconds(waitMs)}: its services can run twice`;
  return { object: 'fencing-watchdog-timeout', message };
}

/**
 * A wait that keeps condition 1, but lacks the margin. It is no problem of the status: it is safe while each timer is exact, and an
 * upgrade must not turn a healthy cluster into one with an alert.
 */
export function findNarrowMargin(
  { watchdogMs, quorumDeviceMs }: Readonly<Record<'watchdogMs' | 'quorumDeviceMs', number>>,
  watchdogOption: number,
): string | undefined {
  const waitMs = getWatchdogWait(watchdogOption, watchdogMs);
  const resetMs = getResetTime(watchdogMs, quorumDeviceMs);
  if (waitMs <= resetMs || waitMs >= resetMs + WATCHDOG_MARGIN_MS) return undefined;

  const remedy = `"crm sbd configure watchdog-timeout=${watchdogMs / 1000}" extends that wait without a restart`;
  return `a lost node can run for ${formatSeconds(resetMs)}, and counts as fenced after ${formatSeconds(waitMs)}, which leaves no time for a late watchdog; ${remedy}`;
}

/** Condition 3. */
function checkVote({ quorumDeviceMs, deviceTimeoutMs }: NodeTimes): BrokenCondition | undefined {
  if (deviceTimeoutMs === 0 || quorumDeviceMs > getVoteTime(deviceTimeoutMs)) return undefined;

  const message = `sync_timeout of the quorum device (${formatSeconds(quorumDeviceMs)}) is not longer than 1.2 times its timeout (${formatSeconds(deviceTimeoutMs)}): after the loss of a node, the others can lose their quorum`;
  return { object: 'sync_timeout', message };
}

/** Condition 4. */
const checkConsensus = (times: NodeTimes): BrokenCondition | undefined =>
  isConsensusShort(times) ? { object: 'consensus', message: describeShortConsensus(times) } : undefined;

export const describeShortConsensus = ({
  tokenMs,
  consensusMs,
}: Pick<NodeTimes, 'tokenMs' | 'consensusMs'>): string =>
  `totem.consensus (${formatSeconds(consensusMs)}) is less than 1.2 times the token timeout (${formatSeconds(tokenMs)}): a new membership can leave out working nodes`;
