/** A script can create a logical slot just before it moves the primary. Only the next monitor of the primary reports that slot. */
import { listRunningDatabases } from '../../core/health/running-databases.ts';
import type { ClientRequest } from '../../core/messages/client.ts';
import { type ScheduleInput, schedule } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { createMonitorRequest } from './monitor-request.ts';
import type { ProcedureRequest } from './stage.ts';
import { listRuns } from './watch.ts';

/** The primaries that a request names, by their database or their node. Its plan can still be refused for a slot that is gone. */
export function listNamedPrimaries(status: ClusterStatus, request: ProcedureRequest) {
  if (request.kind === 'rebalance') return [];
  const ids = request.kind === 'switchover' ? [request.resource] : status.resources.map(({ id }) => id);
  return listRunningDatabases(status, ids).filter(({ primary }) =>
    request.kind === 'switchover' ? primary !== request.node : primary === request.node,
  );
}

/** The recorded results. One is absent from the renewal until its monitor has ended. */
export const listPrimaryMonitors = (status: ClusterStatus, databases: readonly string[]) =>
  listRuns(status)
    .filter(({ service, isPromoted }) => isPromoted && databases.includes(service))
    .flatMap(({ monitor }) => monitor ?? []);

export function createSlotRenewal(
  input: ScheduleInput,
  databases: readonly string[],
): ClientRequest | undefined {
  const present = schedule(input);
  const monitors = listPrimaryMonitors(present.status, databases);
  return monitors.length === 0 ? undefined : createMonitorRequest(input, present, monitors);
}
