/**
 * Gives back memory that an idle daemon does not need: unused heap of the C library, and those pages of the program Node.js
 * that only the start or a busy time has used. They remain in the kernel's cache, which maps them again when they are used.
 */
import { readFileSync } from 'node:fs';
import { libc } from './libc.ts';
import { linuxNumbers } from './linux-numbers.ts';

const INTERVAL_MS = 30_000;
const MIN_GROWTH_BYTES = 10 * 1024 * 1024;

/** Checks regularly whether the process has grown. */
export function releaseMemoryWhenGrown(): void {
  let lastSize = 0;
  const timer = setInterval(() => {
    if (process.memoryUsage.rss() < lastSize + MIN_GROWTH_BYTES) return;
    releaseMemory();
    lastSize = process.memoryUsage.rss();
  }, INTERVAL_MS);
  timer.unref();
}

export function releaseMemory(): void {
  const { madvise, malloc_trim: trimHeap } = libc();
  trimHeap(0);
  const regions = findProgramRegions(readFileSync('/proc/self/smaps', 'utf8'), process.execPath);
  for (const { start, end } of regions) madvise(start, end - start, linuxNumbers().MADV_DONTNEED);
}

interface Region {
  readonly start: number;
  readonly end: number;
}

/** Finds the regions of memory that are exact copies of a part of the program: not writable, and without changed pages. */
export function findProgramRegions(smaps: string, program: string): readonly Region[] {
  return smaps.split(/\n(?=[\da-f]+-[\da-f]+ )/).flatMap(region => {
    const [, start = '', end = '', path] = /^([\da-f]+)-([\da-f]+) r-.p \S+ \S+ \S+ +(.*)/.exec(region) ?? [];
    const isUnchanged = /^Anonymous: +0 kB$/m.test(region);
    return path === program && isUnchanged
      ? [{ start: Number.parseInt(start, 16), end: Number.parseInt(end, 16) }]
      : [];
  });
}
