/** Reads the limits of a unit's start and stop from its properties. */

import type { UnitLimits } from '../../core/model/unit-limits.ts';
import type { UnitProperties } from './unit-properties.ts';

/** systemd has the largest 64-bit number for `infinity`. No real limit is longer than a week. */
const MAX_SECONDS = 7 * 24 * 3600;

/** Nothing for a unit that the host lacks, and for a timer or a path, which runs no process. */
export function readUnitLimits(unit: UnitProperties): UnitLimits | undefined {
  // A socket and a mount have one limit for both directions.
  const [start, stop] = ['TimeoutStartUSec', 'TimeoutStopUSec'].map(
    name => unit.getText(name) || unit.getText('TimeoutUSec'),
  );
  if (unit.getText('LoadState') !== 'loaded' || !start || !stop) return undefined;

  return {
    start: parseLimit(start),
    stop: parseLimit(stop),
    stopSteps: 1 + unit.listCommands('ExecStop', 'ExecStopPost').length,
    killsProcesses: unit.getText('SendSIGKILL') !== 'false',
  };
}

function parseLimit(microseconds: string): number {
  const seconds = Math.ceil(Number(microseconds) / 1e6);
  return seconds > 0 && seconds <= MAX_SECONDS ? seconds : Number.POSITIVE_INFINITY;
}
