/**
 * A start can succeed although its program ends a second later. So a procedure *watches* what it has moved: it waits, and then has the
 * monitors run. Only its process remembers that, so a procedure that is continued watches again.
 */

import { formatSeconds } from '../../core/base/duration-text.ts';
import { listPrimitives } from '../../core/healing/services.ts';
import {
  isFailure,
  isRecurring,
  type OperationRecord,
} from '../../core/operation-history/operation-record.ts';
import { getDisplayId } from '../../core/report/status/resource-properties.ts';
import { isConnectionTest } from '../../core/scheduler/explain/connectivity.ts';
import type { Schedule, ScheduleInput } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { getPlaceId } from '../../core/status/healing-settings.ts';
import { findLastRecord, listRecordsAt } from '../../core/status/place-records.ts';
import { formatNames } from '../base/names.ts';
import type { Write } from './aftermath.ts';
import { isBeingTried, readCopy, type Service } from './copies.ts';
import { act, type Decision, type Past, waitAtMost } from './decision.ts';
import { createMonitorRequest } from './monitor-request.ts';

export const ROLL_WATCH_MS = 30_000;
/** How long a switchover, a drain and a drill watch the services. They only report, and a person waits for them. */
export const MOVE_WATCH_MS = 5000;
const MONITOR_MARGIN_MS = 2000;

/** A primitive on a node, since its last start or change of role. */
export interface Run {
  readonly key: string;
  readonly service: string;
  readonly resource: string;
  readonly node: string;
  readonly isPromoted: boolean;
  /** The record of its most frequent monitor. */
  readonly monitor: OperationRecord | undefined;
}

/** The running copies of the services, without the parts of the cluster itself. */
export const listRuns = (status: ClusterStatus): readonly Run[] =>
  status.resources.flatMap(top =>
    listPrimitives(top)
      .filter(({ flags }) => flags.managed && !flags.fenceDevice && !flags.remoteConnection)
      .filter(part => !isConnectionTest(part))
      .flatMap(part =>
        part.activeOn.flatMap(host => {
          const { node, isPromoted, isHealthy } = readCopy(part, host);
          if (!isHealthy || isBeingTried(status, part, host)) return [];
          const place = { resource: getPlaceId(part), node: host.name };
          const [monitor] = listRecordsAt(status, place)
            .filter(record => isRecurring(record) && !isFailure(record))
            .sort((left, right) => left.interval - right.interval);
          const key = `${place.resource} ${place.node} ${findLastRecord(status, place)?.call}`;
          return { key, service: top.id, resource: getDisplayId(part), node, isPromoted, monitor };
        }),
      ),
  );

/** The runs of the services that have had no such copy on their node before. */
export const listArrivals = (status: ClusterStatus, before: readonly Service[]): readonly Run[] =>
  listRuns(status).filter(({ service, node, isPromoted }) =>
    before
      .find(({ id }) => id === service)
      ?.copies.every(copy => copy.node !== node || (isPromoted && !copy.isPromoted)),
  );

interface WatchAction extends Write {
  /** The keys of the runs. */
  readonly watched: readonly string[];
  readonly stage: 'monitor' | 'passed';
}

const isWatchAction = (action: object): action is WatchAction => 'watched' in action;

function listKeysAt({ attempts }: Past<object>, stage: WatchAction['stage']): ReadonlySet<string> {
  const actions = attempts.map(({ action }) => action).filter(isWatchAction);
  return new Set(actions.flatMap(action => (action.stage === stage ? action.watched : [])));
}

const describeRuns = (runs: readonly Run[]): string =>
  [...Map.groupBy(runs, ({ node }) => node)]
    .map(([node, local]) => `${formatNames([...new Set(local.map(({ service }) => service))])} on ${node}`)
    .join(', ');

interface Situation {
  readonly input: ScheduleInput;
  readonly present: Schedule;
  readonly past: Past<object>;
}

/** Nothing when all runs have passed. The caller must first stop at each new failure, and wait while the cluster is busy. */
export function requireWatch(
  { input, present, past }: Situation,
  all: readonly Run[],
  watchMs: number,
): Decision<WatchAction> | undefined {
  const passed = listKeysAt(past, 'passed');
  const runs = all.filter(({ key }) => !passed.has(key));
  // A watch always ends with an action, also if a colleague has stopped its services meanwhile.
  if ((runs.length === 0 && !past.isWatching) || watchMs === 0) return undefined;
  const watched = runs.map(({ key }) => key);
  const monitors = runs.flatMap(({ monitor }) => monitor ?? []);
  const requested = listKeysAt(past, 'monitor');
  if (!watched.every(key => requested.has(key))) {
    const wait = waitAtMost(past, `${describeRuns(runs)} to run for ${formatSeconds(watchMs)}`, watchMs);
    if (wait !== undefined) return { ...wait, isWatch: true };
    const request = monitors.length === 0 ? undefined : createMonitorRequest(input, present, monitors);
    return { ...act<WatchAction>({ kind: 'write', request, watched, stage: 'monitor' }), mayFail: true };
  }
  return (
    awaitRegularMonitors(past, monitors) ??
    act({ kind: 'write', request: undefined, watched, stage: 'passed' })
  );
}

const MAX_MONITOR_WAIT_MS = 60_000;

/** If the monitors could not be requested, as under an ACL that forbids writes to the status section. */
function awaitRegularMonitors(
  past: Past<object>,
  monitors: readonly OperationRecord[],
): Decision<never> | undefined {
  const { action = {}, result } = past.attempts.findLast(({ action }) => isWatchAction(action)) ?? {};
  const isRequested = isWatchAction(action) && action.request !== undefined && result?.kind === 'ok';
  if (isRequested || monitors.length === 0) return undefined;
  const intervalMs = Math.min(Math.max(...monitors.map(({ interval }) => interval)), MAX_MONITOR_WAIT_MS);
  return waitAtMost(past, 'the next monitors', intervalMs + MONITOR_MARGIN_MS);
}
