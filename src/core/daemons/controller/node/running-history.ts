/** A running resource whose history is renewed keeps its last record until the probe, so that it never counts as stopped. */
import { EXECUTION, OCF } from '../../../model/operation-status.ts';
import { lastRecordId } from '../../../operation-history/format-record.ts';
import { isLastFailure, isMigration, isPending } from '../../../operation-history/operation-record.ts';
import type { ControllerState, ResourceHistory } from '../state.ts';

/**
 * A history with only the last operation that does not recur and is no migration.
 * `undefined` unless that has left the resource running.
 */
export function selectRunningRecord(resource: string, history: ResourceHistory): ResourceHistory | undefined {
  const last = history.records.get(lastRecordId(resource));
  if (last?.executionStatus !== EXECUTION.done || last.operation === 'stop') return undefined;
  if (last.exitStatus !== OCF.ok && last.exitStatus !== OCF.runningPromoted) return undefined;

  // After a later migration, the resource may have left this node.
  for (const record of history.records.values())
    if (isMigration(record) && (isPending(record) || record.call > last.call)) return undefined;

  return { agent: history.agent, records: new Map([[lastRecordId(resource), last]]), needsProbe: true };
}

/** Whether an operation has failed after the last one that does not recur. */
export function hasFailedSince(resource: string, { records }: ResourceHistory): boolean {
  const lastCall = records.get(lastRecordId(resource))?.call ?? 0;
  return [...records.values()].some(record => isLastFailure(record) && record.call > lastCall);
}

/**
 * The part that a refresh leaves of the history of a working guest's connection or machine. Without it, the scheduler would find
 * services on a guest that is off, and restart the machine.
 */
export function findGuestRemainder(
  { local, servedNodes }: ControllerState,
  resource: string,
): ResourceHistory | undefined {
  const history = local.history?.get(resource);
  const isOfGuest = [...servedNodes].some(([name, { connection }]) => {
    const machine =
      connection?.isLost === false ? connection.openedBy.parameters.CRM_meta_container : undefined;
    return machine !== undefined && (resource === machine || resource === name);
  });

  if (!isOfGuest || history === undefined || hasFailedSince(resource, history)) return undefined;
  return selectRunningRecord(resource, history);
}
