/**
 * Requests of the DC and of clients to change the history of this node. They wait until the history is known: a history
 * that is read from the CIB later would undo the change.
 */

import { unreachable } from '../../../base/assert.ts';
import { milliseconds } from '../../../base/time.ts';
import { EXECUTION, OCF } from '../../../model/operation-status.ts';
import { createRecords } from '../../../operation-history/format-record.ts';
import { isLastFailure, isRecurring } from '../../../operation-history/operation-record.ts';
import { formatTransitionKey, NO_DC, OUTSIDE_TRANSITION } from '../../../operation-history/transition-key.ts';
import { hostNow } from '../../host-clock.ts';
import { findGuestRemainder } from '../remote/running-history.ts';
import type { HistoryRequest } from '../state.ts';
import { executingNode, sendAlerts, type Turn, updateLocal } from '../turn.ts';
import { withoutRecords, withRecords } from './history.ts';
import { writeResourceHistory } from './history-writes.ts';
import { acknowledgeOrder, deleteResourceHistory, SUCCESS } from './orders.ts';

export function addHistoryRequest(turn: Turn, request: HistoryRequest): void {
  updateLocal(turn, { historyRequests: [...turn.state.local.historyRequests, request] });
  executeHistoryRequests(turn);
}

export function executeHistoryRequests(turn: Turn): void {
  const { history, historyRequests } = turn.state.local;
  if (history === undefined || historyRequests.length === 0) return;
  updateLocal(turn, { historyRequests: [] });
  for (const request of historyRequests) executeHistoryRequest(turn, request);
}

function executeHistoryRequest(turn: Turn, request: HistoryRequest): void {
  switch (request.kind) {
    case 'lrm_delete':
      if (request.transitionKey === undefined) {
        deleteResourceHistory(turn, request.resource, findGuestRemainder(turn.state, request.resource));
      } else {
        deleteResourceHistory(turn, request.resource);
        acknowledgeOrder(turn, request.transitionKey, SUCCESS);
      }
      return;
    case 'lrm_fail':
      recordSimulatedFailure(turn, request.resource);
      return;
    case 'clear_failcount':
      deleteLastFailure(turn, request.resource);
      return;
    default:
      unreachable(request);
  }
}

/** Records a failure for `crm_resource --fail`, as if a monitor had failed. The resource itself is not touched. */
function recordSimulatedFailure(turn: Turn, resource: string): void {
  const { history, nextCall, runningParameters } = turn.state.local;
  const resourceHistory = history?.get(resource);
  if (history === undefined || resourceHistory === undefined) return;
  const transitionKey = formatTransitionKey({
    action: 0,
    transition: OUTSIDE_TRANSITION,
    expectedExitStatus: 0,
    run: NO_DC,
  });
  const action = { resource, operation: 'asyncmon', interval: milliseconds(0), timeout: milliseconds(0) };
  const { now } = turn.env;
  sendAlerts(turn, {
    kind: 'resource',
    node: turn.env.node.name,
    result: { action, status: EXECUTION.done, exitStatus: OCF.unknownError, startedAt: now, endedAt: now },
  });
  const records = createRecords({
    ...action,
    transitionKey,
    node: executingNode(turn),
    call: nextCall,
    executionStatus: EXECUTION.done,
    exitStatus: OCF.unknownError,
    exitReason: 'Simulated failure',
    changedAt: hostNow(turn.env),
    parameters: runningParameters.get(resource) ?? {},
    origin: 'do_update_resource',
  });
  updateLocal(turn, {
    nextCall: nextCall + 1,
    history: withRecords(history, resource, resourceHistory.agent, records.filter(isLastFailure)),
  });
  writeResourceHistory(turn, resource, []);
}

/**
 * Also deletes the record of the monitor that failed, so that the DC requests the monitor again: the executor reports an
 * outcome only when it changes, and the service may still be in the state that was reported as the failure.
 */
function deleteLastFailure(turn: Turn, resource: string): void {
  const { history } = turn.state.local;
  if (history === undefined) return;
  const records = [...(history.get(resource)?.records.values() ?? [])];
  const failedKeys = new Set(records.filter(isLastFailure).map(({ operationKey }) => operationKey));
  const remaining = withoutRecords(
    history,
    resource,
    record => isLastFailure(record) || (isRecurring(record) && failedKeys.has(record.operationKey)),
  );
  if (remaining === history) return;
  updateLocal(turn, { history: remaining });
  writeResourceHistory(turn, resource, []);
}
