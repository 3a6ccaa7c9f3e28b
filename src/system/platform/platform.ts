import type { Platform } from './contract.ts';
import { linux } from './linux.ts';
import { posix } from './posix.ts';

/** The processors for which `host/process/linux-numbers.ts` has the numbers of the calls. */
export const LINUX_PROCESSORS: readonly string[] = ['x64', 'arm64', 'ppc64'];

export const platform: Platform =
  process.platform === 'linux' && LINUX_PROCESSORS.includes(process.arch) ? linux : posix;

/** The message for a part that cannot work without `isLinux`. */
export const describeNeedOfLinux = (subject: string): string =>
  `${subject} needs Linux on x86-64 or arm64, and this is ${process.platform} on ${process.arch}`;
