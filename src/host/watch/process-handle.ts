/** A descriptor for a process (Linux 5.3). Unlike an id, it never comes to mean another process. */
import { closeSync, readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { setTimeout as wait } from 'node:timers/promises';
import type { Kill } from '../../core/daemons/executor/repetitions.ts';
import { type ProcessEntry, readProcess, sendSignal } from '../../system/process-table.ts';
import { TICKS_PER_SECOND } from '../agents/process-tree.ts';
import { libc } from '../process/libc.ts';
import { linuxNumbers } from '../process/linux-numbers.ts';
import { watchDescriptor } from './descriptor-watch.ts';
import { subscribeToExit } from './exit-reports.ts';
import { judgeEnd, type ProcessEnd } from './process-end.ts';

export type ProcessIdentity = Pick<ProcessEntry, 'pid' | 'startTime'>;

const MAX_END_MS = 5000;
const END_POLL_MS = 10;
/** The process connector reports an end a moment after the descriptor. */
const REPORT_DELAY_MS = 50;
/** From `linux/pidfd.h` of Linux 6.15, the same on all known processors. */
const PIDFD_INFO = { request: 0xc040ff0b, bytes: 64, exitFlag: 8, exitOffset: 60 };

export function describeProcess({ pid, name }: Pick<ProcessEntry, 'pid' | 'name'>): string {
  return `${pid} (${name.replace(/[\p{Cc}\u{FFFE}\u{FFFF}]/gu, '?')})`;
}

/** The uptime in the unit of `startTime`. */
export function readUptimeTicks(): number {
  return Math.round(Number.parseFloat(readFileSync('/proc/uptime', 'utf8')) * TICKS_PER_SECOND);
}

export function isRunning({ pid, startTime }: ProcessIdentity): boolean {
  const entry = readProcess(pid);
  return entry?.startTime === startTime && entry.state !== 'ended';
}

const callKernel = (number: number, ...values: readonly number[]): number =>
  Number(libc().syscall(number, ...values.flatMap(value => ['long', value])));

/** The descriptor is that of the process only if `isRunning` holds afterwards. */
function openProcess(pid: number): number | undefined {
  const descriptor = callKernel(linuxNumbers().SYS_pidfd_open, pid, 0);
  return descriptor < 0 ? undefined : descriptor;
}

/** Returns whether the process has got the signal. */
export function signalProcess(process: ProcessIdentity, signal: NodeJS.Signals): boolean {
  const descriptor = openProcess(process.pid);
  if (descriptor === undefined) return isRunning(process) && sendSignal(process.pid, signal);
  const isSent =
    isRunning(process) &&
    callKernel(linuxNumbers().SYS_pidfd_send_signal, descriptor, constants.signals[signal], 0, 0) === 0;
  closeSync(descriptor);
  return isSent;
}

export async function waitForEnd(processes: readonly ProcessIdentity[], limitMs: number): Promise<void> {
  const end = performance.now() + limitMs;
  for (const entry of processes) while (performance.now() < end && isRunning(entry)) await wait(END_POLL_MS);
}

/** SIGKILL does not end a process that waits for a disk. */
export async function waitForKilled(
  killed: readonly ProcessEntry[],
  limitMs: number = MAX_END_MS,
): Promise<Kill> {
  await waitForEnd(killed, limitMs);
  const left = killed.filter(isRunning);
  const problem = `${left.slice(0, 5).map(describeProcess).join(', ')} did not end`;
  return { processes: killed.map(describeProcess), ...(left.length > 0 && { problem }) };
}

/** `/proc` has the status until the parent has read it. After that the descriptor has it, since Linux 6.15. */
function readStatus({ pid, startTime }: ProcessIdentity, descriptor: number): number | undefined {
  const zombie = readProcess(pid);
  const info = Buffer.alloc(PIDFD_INFO.bytes);
  info.writeUInt8(PIDFD_INFO.exitFlag);
  if (
    libc().ioctl(descriptor, PIDFD_INFO.request, 'void *', info) === 0 &&
    info.readUInt8() & PIDFD_INFO.exitFlag
  )
    return info.readInt32LE(PIDFD_INFO.exitOffset);
  return zombie?.startTime === startTime ? zombie.waitStatus : undefined;
}

/** Calls `ended` once, never during this call. Returns the function that ends the watch. */
export function watchProcess(process: ProcessIdentity, ended: (end: ProcessEnd) => void): () => void {
  const descriptor = openProcess(process.pid);
  if (!isRunning(process)) {
    if (descriptor !== undefined) closeSync(descriptor);
    const immediate = setImmediate(() => ended('unknown'));
    return () => clearImmediate(immediate);
  }
  if (descriptor === undefined) return () => undefined;
  const report = subscribeToExit(process.pid);
  let timer: NodeJS.Timeout | undefined;
  const finish = (status: number | undefined): void => {
    report?.close();
    ended(judgeEnd(status));
  };
  const close = watchDescriptor(descriptor, () => {
    const status = readStatus(process, descriptor) ?? report?.readStatus();
    close();
    if (status !== undefined || report === undefined) finish(status);
    else timer = setTimeout(() => finish(report.readStatus()), REPORT_DELAY_MS).unref();
  });
  return () => {
    close();
    clearTimeout(timer);
    report?.close();
  };
}
