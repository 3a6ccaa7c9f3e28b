/** A descriptor for a process (Linux 5.3). Unlike an id, it never comes to mean another process. */
import { closeSync } from 'node:fs';
import { constants } from 'node:os';
import { type ProcessEntry, readProcess, sendSignal } from '../../system/process-table.ts';
import { libc } from '../service/libc.ts';
import { linuxNumbers } from '../service/linux-numbers.ts';
import { watchDescriptor } from './descriptor-watch.ts';

export type ProcessIdentity = Pick<ProcessEntry, 'pid' | 'startTime'>;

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
export function signalProcess(process: ProcessIdentity, signal: 'SIGSTOP' | 'SIGKILL'): boolean {
  const descriptor = openProcess(process.pid);
  if (descriptor === undefined) return isRunning(process) && sendSignal(process.pid, signal);
  const isSent =
    isRunning(process) &&
    callKernel(linuxNumbers().SYS_pidfd_send_signal, descriptor, constants.signals[signal], 0, 0) === 0;
  closeSync(descriptor);
  return isSent;
}

/** Calls `ended` once, never during this call. Returns the function that ends the watch. */
export function watchProcess(process: ProcessIdentity, ended: () => void): () => void {
  const descriptor = openProcess(process.pid);
  if (!isRunning(process)) {
    if (descriptor !== undefined) closeSync(descriptor);
    const immediate = setImmediate(ended);
    return () => clearImmediate(immediate);
  }
  if (descriptor === undefined) return () => undefined;
  const close = watchDescriptor(descriptor, () => {
    close();
    ended();
  });
  return close;
}
