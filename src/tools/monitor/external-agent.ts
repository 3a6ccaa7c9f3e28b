/**
 * Runs the program of `--external-agent` for each new operation result, with the result in its environment
 * (`CRM_notify_…`). Like Pacemaker, it ignores results that were recorded before `crm_mon` started, and probes that found
 * a resource inactive as expected.
 */

import { sectionOf } from '../../core/cib/sections.ts';
import { EXECUTION, OCF } from '../../core/model/operation-status.ts';
import { formatExecutionStatus, formatExitStatus } from '../../core/model/operation-status-text.ts';
import { type OperationRecord, readOperationRecords } from '../../core/operation-history/operation-record.ts';
import type { FencingEvent } from '../../core/report/status/fencing-history.ts';
import { attribute, childrenNamed, idOf, walk, type XmlElement } from '../../core/xml/element.ts';

export interface ExternalAgentOptions {
  readonly recipient: string | undefined;
  readonly watchesFencing?: boolean;
  /** Starts the program with additional environment variables. */
  readonly startProgram: (variables: Readonly<Record<string, string>>) => void;
}

export class ExternalAgent {
  readonly #options: ExternalAgentOptions;
  /** The previous result of each record in the CIB. */
  #results: ReadonlyMap<string, string> | undefined;
  #endedFencings: ReadonlySet<string> | undefined;

  constructor(options: ExternalAgentOptions) {
    this.#options = options;
  }

  handleCib(cib: XmlElement): void {
    const previousResults = this.#results;
    const results = new Map<string, string>();
    for (const { node, resource, record } of listRecords(cib)) {
      const key = `${node} ${resource} ${record.id}`;
      const result = `${record.transitionMagic} ${record.call}`;
      results.set(key, result);
      if (previousResults !== undefined && previousResults.get(key) !== result) {
        this.#reportResult(node, resource, record);
      }
    }
    this.#results = results;
  }

  handleFencing(history: readonly FencingEvent[]): void {
    if (!this.#options.watchesFencing) return;
    const getKey = ({ target, action, completed }: FencingEvent) => `${target} ${action} ${completed}`;
    const ended = history.filter(({ state }) => state !== 'pending');
    for (const event of ended)
      if (this.#endedFencings?.has(getKey(event)) === false) this.#reportFencing(event);
    this.#endedFencings = new Set(ended.map(getKey));
  }

  #reportFencing({ target, action, state }: FencingEvent): void {
    this.#startProgram({
      CRM_notify_node: target,
      CRM_notify_task: 'st_notify_fence',
      CRM_notify_desc: `${action} of ${target}: ${state}`,
      CRM_notify_rc: state === 'failed' ? '1' : '0',
      CRM_notify_target_rc: '0',
      CRM_notify_status: '0',
    });
  }

  #startProgram(variables: Readonly<Record<string, string>>): void {
    const { recipient } = this.#options;
    this.#options.startProgram(
      recipient === undefined ? variables : { CRM_notify_recipient: recipient, ...variables },
    );
  }

  #reportResult(node: string, resource: string, record: OperationRecord): void {
    const { operation = '', exitStatus, executionStatus } = record;
    const expectedExitStatus = Math.max(record.expectedExitStatus, OCF.ok);
    const isDone = executionStatus === EXECUTION.done;
    if (executionStatus < EXECUTION.done) return;
    const isExpected = isDone && exitStatus === expectedExitStatus;
    if (isExpected && exitStatus === OCF.notRunning) return;
    const outcome = isDone ? formatExitStatus(exitStatus) : formatExecutionStatus(executionStatus);
    this.#startProgram({
      CRM_notify_node: node,
      CRM_notify_rsc: resource,
      CRM_notify_task: operation,
      CRM_notify_desc: isExpected ? 'OK' : outcome,
      CRM_notify_rc: String(exitStatus),
      CRM_notify_target_rc: String(expectedExitStatus),
      CRM_notify_status: String(executionStatus),
    });
  }
}

interface PlacedRecord {
  readonly node: string;
  readonly resource: string;
  readonly record: OperationRecord;
}

function listRecords(cib: XmlElement): readonly PlacedRecord[] {
  const status = sectionOf(cib, 'status');
  const states = status === undefined ? [] : childrenNamed(status, 'node_state');
  return states.flatMap(state =>
    [...walk(state)]
      .filter(({ name }) => name === 'lrm_resource')
      .flatMap(resource =>
        readOperationRecords(resource).map(record => ({
          node: attribute(state, 'uname') ?? '',
          resource: idOf(resource) ?? '',
          record,
        })),
      ),
  );
}
