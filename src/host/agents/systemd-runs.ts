/** The length of a unit's last run. The monitor can come much later than the end, so the DC cannot compute it. */

import { findJournalSource, type JournalLine, readJournal } from './systemd-journal.ts';
import type { Unit } from './systemd-unit.ts';

/** The recovery of the service waits meanwhile. */
const JOURNAL_TIMEOUT_MS = 1000;
const END_LINE = /: (?:Deactivated successfully|Succeeded|Failed with result)/;

interface EndedRun {
  /** Since 1970. */
  readonly startedAtMs: number;
  /** The lines of the run, if the monitor has read them. */
  readonly journal: readonly JournalLine[] | undefined;
}

/** How long the inactive unit was active, at most. */
export async function measureRunMs(unit: Unit, { startedAtMs, journal }: EndedRun): Promise<number> {
  const state = await unit.readState();
  if (state !== undefined) {
    const [beganUs, endedUs] = await Promise.all([
      unit.readNumber(state, 'Unit.ActiveEnterTimestampMonotonic'),
      unit.readNumber(state, 'Unit.ActiveExitTimestampMonotonic'),
    ]);
    if (endedUs > beganUs) return (endedUs - beganUs) / 1000;
  }
  // After a clean exit, systemd unloads the unit, and both times are 0.
  const lines =
    journal ??
    (await readJournal(await findJournalSource(unit), {
      sinceMs: startedAtMs,
      timeoutMs: JOURNAL_TIMEOUT_MS,
    }));
  const end = lines?.findLast(({ isFromSystemd, text }) => isFromSystemd && END_LINE.test(text));
  return (end?.timeMs ?? Date.now()) - startedAtMs;
}
