/**
 * The statuses before and after a change. Many checks of one change need them, and with 16 nodes and 1,000 resources each reading takes
 * 0.1 s and 17 MiB. They are released together with their input.
 */

import { memoize } from '../../core/base/memoize.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';

export const readPresentStatus = memoize((input: ScheduleInput): ClusterStatus => readClusterStatus(input));

/** A change leaves most operation histories as they are, so a status from this input reads only the others. */
export const withPresentHistories = (input: ScheduleInput): ScheduleInput => ({
  ...input,
  previousHistories: readPresentStatus(input).nodeHistories,
});

const createChangeReader = memoize((input: ScheduleInput) =>
  memoize((cib: XmlElement): ClusterStatus => readClusterStatus({ ...withPresentHistories(input), cib })),
);

/** Before any action that the change causes. */
export const readChangedStatus = (input: ScheduleInput, changed: XmlElement): ClusterStatus =>
  createChangeReader(input)(changed);
