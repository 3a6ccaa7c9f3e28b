/** The processor time and the memory of a local process, from `/proc`. */
import { readFileSync } from 'node:fs';

/** Unit of processor times in `/proc`. */
const TICK_MS = 10;

/** User and system time, without that of its children. */
export function readProcessorMs(pid: number): number {
  const text = readFileSync(`/proc/${pid}/stat`, 'latin1');
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[11]) + Number(fields[12])) * TICK_MS;
}

/** Proportional set size, in MiB: its own memory and its share of shared memory. */
export function readMemory(pid: number): number {
  const rollup = readFileSync(`/proc/${pid}/smaps_rollup`, 'latin1');
  return Number(/^Pss:\s+(\d+)/m.exec(rollup)?.[1] ?? 0) / 1024;
}
