/**
 * Requests of the DC and of clients to change the history of this node. They wait until the history is known: a history
 * that is read from the CIB later would undo the change.
 */

import { milliseconds } from '../../../base/time.ts';
import { EXECUTION, OCF } from '../../../model/operation-status.ts';
import { createRecords } from '../../../operation-history/format-record.ts';
import {
  isLastFailure,
  isRecurring,
  type OperationRecord,
} from '../../../operation-history/operation-record.ts';
import { formatTransitionKey, NO_DC, OUTSIDE_TRANSITION } from '../../../operation-history/transition-key.ts';
import { hostNow } from '../../host-clock.ts';
import type { HistoryRequest } from '../state.ts';
import { acknowledgeOrder, executingNode, sendAlerts, type Turn, updateLocal } from '../turn.ts';
import { addRecords, deleteRecords, listRecords } from './history.ts';
import { writeResourceHistory } from './history-writes.ts';
import { deleteResourceHistory, SUCCESS } from './orders.ts';
import { findGuestRemainder } from './running-history.ts';

export function addHistoryRequest(turn: Turn, request: HistoryRequest): void {
  updateLocal(turn, { historyRequests: [...turn.state.local.historyRequests, request] });
  executeHistoryRequests(turn);
}

export function executeHistoryRequests(turn: Turn): void {
  const { history, historyRequests } = turn.state.local;
  if (history === undefined || historyRequests.length === 0) return;
  updateLocal(turn, { historyRequests: [] });

  for (const request of historyRequests) {
    const { kind, resource } = request;
    if (kind === 'lrm_fail') {
      recordSimulatedFailure(turn, resource);
    } else if (kind === 'clear_failcount') {
      deleteLastFailure(turn, resource);
    } else if (request.transitionKey === undefined) {
      // A refresh by a client, for which no transition waits.
      deleteResourceHistory(turn, resource, findGuestRemainder(turn.state, resource));
    } else {
      deleteResourceHistory(turn, resource);
      acknowledgeOrder(turn, request.transitionKey, SUCCESS);
    }
  }
}

/** Records a failure for `crm_resource --fail`, as if a monitor had failed. The resource itself is not touched. */
function recordSimulatedFailure(turn: Turn, resource: string): void {
  const { history, nextCall, runningParameters } = turn.state.local;
  const agent = history?.get(resource)?.agent;

  // The history was deleted since the request was accepted. A record needs the agent from it.
  if (agent === undefined) return;

  const key = { action: 0, transition: OUTSIDE_TRANSITION, expectedExitStatus: OCF.ok, run: NO_DC };
  const action = { resource, operation: 'asyncmon', interval: milliseconds(0), timeout: milliseconds(0) };
  const { now } = turn.env;
  sendAlerts(turn, {
    kind: 'resource',
    node: turn.env.node.name,
    result: { action, status: EXECUTION.done, exitStatus: OCF.unknownError, startedAt: now, endedAt: now },
  });

  const records = createRecords({
    ...action,
    transitionKey: formatTransitionKey(key),
    node: executingNode(turn),
    call: nextCall,
    executionStatus: EXECUTION.done,
    exitStatus: OCF.unknownError,
    exitReason: 'Simulated failure',
    changedAt: hostNow(turn.env),
    // A resource that has not run on this node has no parameters here.
    parameters: runningParameters.get(resource) ?? {},
    origin: 'do_update_resource',
  });

  // Only the entry of the last failure is kept, so the record of the last real operation stays.
  updateLocal(turn, { nextCall: nextCall + 1 });
  addRecords(turn, resource, { agent, records: records.filter(isLastFailure) });
  writeResourceHistory(turn, resource, []);
}

/**
 * Also deletes the record of the monitor that failed, so that the DC requests the monitor again: the executor reports an
 * outcome only when it changes, and the service may still be in the state that was reported as the failure.
 */
function deleteLastFailure(turn: Turn, resource: string): void {
  const failedKeys = listRecords(turn.state, resource)
    .filter(isLastFailure)
    .map(({ operationKey }) => operationKey);
  const isFailed = (record: OperationRecord) =>
    isLastFailure(record) || (isRecurring(record) && failedKeys.includes(record.operationKey));
  if (deleteRecords(turn, resource, isFailed)) writeResourceHistory(turn, resource, []);
}
