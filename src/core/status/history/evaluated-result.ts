import { EXECUTION, OCF } from '../../model/operation-status.ts';
import { isReloadOfPromoted } from '../../operation-history/format-record.ts';
import { isProbe, type OperationRecord } from '../../operation-history/operation-record.ts';
import {
  type Draft,
  getTopResource,
  type NodeDraft,
  type ResourceDraft,
  type ResourceOnNode,
} from '../draft.ts';
import { canFenceNode } from '../fencing.ts';
import type { OnFail } from '../operations.ts';
import { blockResource } from './active-nodes.ts';

/** The record of an operation that changes or shows the state of its resource. */
type StateRecord = OperationRecord & {
  readonly id: string;
  readonly operation: string;
};

/** A recorded result while the resource's state is derived from it. */
export class EvaluatedResult {
  readonly draft: Draft;
  readonly resource: ResourceDraft;
  readonly node: NodeDraft;
  readonly record: StateRecord;
  /** First the recorded execution status, then that set by `interpretResult`. */
  executionStatus: number;
  /** First the recorded exit status, then that set by `interpretResult`. */
  exitStatus: number;
  readonly failures: FailureState;

  constructor(draft: Draft, { resource, node }: ResourceOnNode, record: StateRecord, failures: FailureState) {
    this.draft = draft;
    this.resource = resource;
    this.node = node;
    this.record = record;
    this.executionStatus = record.executionStatus;
    this.exitStatus = record.exitStatus;
    this.failures = failures;
  }
}

/** Failures of a resource on a node in the records evaluated so far, oldest first. */
export interface FailureState {
  lastFailure: OperationRecord | undefined;
  /** The most severe reaction to the failures that still count. */
  onFail: OnFail;
}

const STATE_OPERATIONS: ReadonlySet<string> = new Set([
  'monitor',
  'start',
  'stop',
  'promote',
  'demote',
  'migrate_to',
  'migrate_from',
  'asyncmon',
]);

/** Whether a record says something about the resource's state, and is valid. */
export function isStateRecord(record: OperationRecord): record is StateRecord {
  const { id, operation, executionStatus, exitStatus } = record;
  if (id === undefined || operation === undefined) return false;
  if (!STATE_OPERATIONS.has(operation)) return isReloadOfPromoted(record);
  if (executionStatus < EXECUTION.pending || executionStatus > EXECUTION.noSecrets) return false;
  return executionStatus !== EXECUTION.cancelled && exitStatus >= 0 && exitStatus <= 255;
}

/** A probe that failed because the software is not installed or not configured: the resource counts as stopped. */
export function isMaskedProbeFailure({ record, resource }: EvaluatedResult): boolean {
  if (resource.flags.bundled || !isProbe(record)) return false;
  const { exitStatus, executionStatus } = record;
  return (
    exitStatus === OCF.notInstalled ||
    exitStatus === OCF.invalidParameter ||
    executionStatus === EXECUTION.notInstalled
  );
}

/** Sets the lowest active role that the resource can have. */
export function setActive(resource: ResourceDraft): void {
  resource.role = getTopResource(resource).flags.promotable ? 'Unpromoted' : 'Started';
}

/** Adds the operation to the list of failures, once. */
export function addFailure({ draft, resource, node, record }: EvaluatedResult): void {
  if (!node.online) return;
  const key = `${record.operationKey} ${node.name.toLowerCase()}`;
  if (draft.failureKeys.has(key)) return;
  draft.failureKeys.add(key);
  draft.failures.push({ node, resource: resource.id, record });
}

const DEGRADED: Readonly<Record<number, number>> = {
  [OCF.degraded]: OCF.ok,
  [OCF.degradedPromoted]: OCF.runningPromoted,
};

/**
 * Sets the execution status and exit status by which the resource's state is determined. The same exit status can be a
 * success or a failure, depending on the expected one.
 */
export function interpretResult(result: EvaluatedResult, { expired }: { readonly expired: boolean }): void {
  const { node, record } = result;
  const healthyStatus = DEGRADED[result.exitStatus];
  if (healthyStatus !== undefined) {
    result.exitStatus = healthyStatus;
    if (!expired && (!node.shutdown || node.online)) addFailure(result);
  }
  if (
    isMaskedProbeFailure(result) &&
    (result.executionStatus !== EXECUTION.done || result.exitStatus !== OCF.notRunning)
  ) {
    result.executionStatus = EXECUTION.done;
    result.exitStatus = OCF.notRunning;
  }
  if (result.executionStatus === EXECUTION.noFenceDevice || result.executionStatus === EXECUTION.noSecrets) {
    result.executionStatus = EXECUTION.errorHard;
    return;
  }
  if (result.executionStatus !== EXECUTION.done && result.executionStatus !== EXECUTION.error) return;
  const isExpected = record.expectedExitStatus >= 0 && result.exitStatus === record.expectedExitStatus;
  result.executionStatus = isExpected ? EXECUTION.done : EXECUTION.error;
  interpretExitStatus(result, { expired });
}

function interpretExitStatus(result: EvaluatedResult, { expired }: { readonly expired: boolean }): void {
  const { resource, failures, record, exitStatus } = result;
  const { expectedExitStatus } = record;
  switch (exitStatus) {
    case OCF.ok:
      if (isProbe(record) && expectedExitStatus === OCF.notRunning) result.executionStatus = EXECUTION.done;
      return;
    case OCF.notRunning:
      if (!isProbe(record) && expectedExitStatus !== exitStatus && resource.flags.managed) return;
      result.executionStatus = EXECUTION.done;
      resource.role = 'Stopped';
      failures.onFail = 'ignore';
      resource.nextRole = 'Unknown';
      return;
    case OCF.runningPromoted:
      if (isProbe(record) && exitStatus !== expectedExitStatus) result.executionStatus = EXECUTION.done;
      if (!expired || exitStatus === expectedExitStatus) resource.role = 'Promoted';
      return;
    case OCF.failedPromoted:
      if (!expired) resource.role = 'Promoted';
      result.executionStatus = EXECUTION.error;
      return;
    case OCF.notConfigured:
      result.executionStatus = EXECUTION.errorFatal;
      return;
    case OCF.unimplemented:
      if (record.interval > 0) {
        result.executionStatus = EXECUTION.notSupported;
        return;
      }
      break;
    case OCF.notInstalled:
    case OCF.invalidParameter:
    case OCF.insufficientPrivileges:
      break;
    default:
      if (result.executionStatus === EXECUTION.done) result.executionStatus = EXECUTION.error;
      return;
  }
  if (!expired && record.operation === 'stop' && !canFenceNode(result.draft, result.node)) {
    // The resource can neither be stopped nor recovered elsewhere.
    blockResource(resource);
  }
  result.executionStatus = EXECUTION.errorHard;
}
