/** The operations that an agent advises in its metadata, and the operations for a unit. */

import type { Advice, AdvisedOperation } from '../../core/api/inventory.ts';
import { parseIntervalOrZero } from '../../core/model/interval.ts';
import {
  getStartTimeout,
  getStopTimeout,
  type UnitLimits,
  USUAL_TIMEOUT,
} from '../../core/model/unit-limits.ts';
import { attribute, type XmlElement } from '../../core/xml/element.ts';
import { isForPromoted, listMetadata } from './metadata-checks.ts';
import { getName } from './primitives.ts';

/** The cluster runs these even if they are not configured. */
const SINGLE_OPERATIONS = ['start', 'stop', 'promote', 'demote', 'notify', 'migrate_to', 'migrate_from'];

/** For an agent that advises none. */
const USUAL_INTERVAL = '60s';
/** The monitor of a unit is one request to systemd, and starts no process. */
const UNIT_INTERVAL = '10s';

export function readAdvice(metadata: XmlElement): Advice {
  const actions = listMetadata(metadata, 'action');
  const singles = SINGLE_OPERATIONS.flatMap(name => {
    const action = actions.find(other => getName(other) === name);
    return action === undefined ? [] : { name, interval: '0', timeout: attribute(action, 'timeout') ?? '' };
  });
  return { operations: [...readMonitors(actions), ...singles], notes: [] };
}

/** A primitive may become a part of a promotable clone later. So it gets one monitor for a primary, and one for each other role. */
function readMonitors(actions: readonly XmlElement[]): readonly AdvisedOperation[] {
  const monitors = actions.filter(
    action =>
      getName(action) === 'monitor' &&
      Number(attribute(action, 'depth') ?? 0) === 0 &&
      attribute(action, 'role') !== 'Stopped',
  );
  const ordinary =
    monitors.find(action => attribute(action, 'role') === undefined) ??
    monitors.find(action => !isForPromoted(action));
  if (ordinary === undefined) return [];

  const monitor = readMonitor(ordinary);
  const promoted = monitors.find(isForPromoted);
  if (promoted === undefined) return [monitor];

  // The scheduler starts neither of two monitors with the same interval.
  const ofPrimary = { ...readMonitor(promoted), role: 'Promoted' };
  const intervalMs = parseIntervalOrZero(ofPrimary.interval);
  const collides = intervalMs === parseIntervalOrZero(monitor.interval);
  return [collides ? { ...monitor, interval: `${Math.ceil(intervalMs / 1000) + 1}s` } : monitor, ofPrimary];
}

function readMonitor(action: XmlElement): AdvisedOperation {
  const interval = attribute(action, 'interval') ?? '';
  return {
    name: 'monitor',
    interval: parseIntervalOrZero(interval) > 0 ? interval : USUAL_INTERVAL,
    timeout: attribute(action, 'timeout') ?? '',
  };
}

/** `limits` are those of the hosts that have answered. The slowest host counts. */
export function adviseForUnit(limits: readonly UnitLimits[]): Advice {
  const formatLongest = (getTimeout: (limits: UnitLimits) => number): string =>
    `${limits.length === 0 ? USUAL_TIMEOUT : Math.max(...limits.map(getTimeout))}s`;
  const [start, stop] = [formatLongest(getStartTimeout), formatLongest(getStopTimeout)];

  const notes = [];
  if (limits.some(unit => !Number.isFinite(unit.start)))
    notes.push({
      operation: 'start',
      text: `systemd does not limit the start of its unit, so the cluster allows it ${start}`,
    });
  if (limits.some(unit => !Number.isFinite(unit.stop) || !unit.killsProcesses))
    notes.push({
      operation: 'stop',
      text: `systemd does not limit the stop of its unit, so the cluster allows it ${stop}, and then fences the node`,
    });

  return {
    operations: [
      // A monitor waits while systemd starts or stops the unit.
      { name: 'monitor', interval: UNIT_INTERVAL, timeout: `${USUAL_TIMEOUT}s` },
      { name: 'start', interval: '0', timeout: start },
      { name: 'stop', interval: '0', timeout: stop },
    ],
    notes,
  };
}
