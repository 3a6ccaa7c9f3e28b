/** The recovery of an unstable service as a sentence. The page loads this file without the code that judges a status. */

import type { Recovery } from './recovery.ts';

/** `formatTime` is that of the reader's time zone. */
export const describeRecovery = (
  { lastFailure, run }: Recovery,
  formatTime: (time: number) => string,
): string =>
  run === undefined
    ? `It keeps failing, last at ${formatTime(lastFailure)}.`
    : `It runs again since ${formatTime(run.since)}, and counts as stable at ${formatTime(run.stableAt)} unless it fails again.`;
