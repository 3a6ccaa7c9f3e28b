import { parseInteger } from '../base/integer.ts';
import { parseUnitTrait, type UnitTrait } from '../model/known-agents.ts';
import { EXECUTION, OCF } from '../model/operation-status.ts';
import { attribute, type XmlElement } from '../xml/element.ts';
import { parseExpectedExitStatus } from './transition-key.ts';

/**
 * An `lrm_rsc_op` element: the last result of an operation of a resource on a node, or an operation that is pending.
 * The constructor reads the attributes that the scheduler needs in one pass, because a cluster has many records. The
 * getters read the others on demand.
 */
export class OperationRecord {
  readonly xml: XmlElement;
  readonly id: string | undefined;
  /** The record's id if the element has no `operation_key`. */
  readonly operationKey: string;
  readonly operation: string | undefined;
  /** In milliseconds; 0 for an operation that does not recur. */
  readonly interval: number;
  /** `EXECUTION.unknown` if there is none. */
  readonly executionStatus: number;
  /** -1 if there is none. */
  readonly exitStatus: number;
  /** From the transition key; -1 if there is none. */
  readonly expectedExitStatus: number;
  /** Number of the call on its node; -1 if it has none, as for some pending operations. */
  readonly call: number;
  /** `last-rc-change`, in seconds since 1970. */
  readonly lastChange: number | undefined;

  constructor(xml: XmlElement) {
    let id: string | undefined;
    let operationKey: string | undefined;
    let operation: string | undefined;
    let interval = 0;
    let executionStatus: number = EXECUTION.unknown;
    let exitStatus = -1;
    let expectedExitStatus = -1;
    let call = -1;
    let lastChange: number | undefined;
    const { attributes } = xml;
    for (let i = 0; i < attributes.length; i += 2) {
      const value = attributes[i + 1] as string;
      switch (attributes[i]) {
        case 'id':
          id = value;
          break;
        case 'operation_key':
          operationKey = value;
          break;
        case 'operation':
          operation = value;
          break;
        case 'interval':
          interval = parseInteger(value) ?? 0;
          break;
        case 'op-status':
          executionStatus = parseInteger(value) ?? EXECUTION.unknown;
          break;
        case 'rc-code':
          exitStatus = parseInteger(value) ?? -1;
          break;
        case 'transition-key':
          expectedExitStatus = parseExpectedExitStatus(value) ?? OCF.ok;
          break;
        case 'call-id':
          call = parseInteger(value) ?? -1;
          break;
        case 'last-rc-change':
          lastChange = parseInteger(value);
          break;
      }
    }
    this.xml = xml;
    this.id = id;
    this.operationKey = operationKey ?? id ?? '';
    this.operation = operation;
    this.interval = interval;
    this.executionStatus = executionStatus;
    this.exitStatus = exitStatus;
    this.expectedExitStatus = expectedExitStatus;
    this.call = call;
    this.lastChange = lastChange;
  }

  get transitionKey(): string {
    return attribute(this.xml, 'transition-key') ?? '';
  }

  get transitionMagic(): string {
    return attribute(this.xml, 'transition-magic') ?? '';
  }

  get node(): string | undefined {
    return attribute(this.xml, 'on_node');
  }

  get exitReason(): string | undefined {
    return attribute(this.xml, 'exit-reason');
  }

  /** The last error message of an agent that has failed without an exit reason. Pacemaker's outputs lack it. */
  get errorLine(): string | undefined {
    return attribute(this.xml, 'error-line');
  }

  /** In milliseconds. */
  get executionTime(): number | undefined {
    return parseInteger(attribute(this.xml, 'exec-time'));
  }

  /** In milliseconds. */
  get queueTime(): number | undefined {
    return parseInteger(attribute(this.xml, 'queue-time'));
  }

  /** The milliseconds from the hint of an early monitor to its end. Pacemaker has no such attribute. */
  get hintAge(): number | undefined {
    return parseInteger(attribute(this.xml, 'hint-age'));
  }

  /** Whether the recurring operation of this failure no longer runs. Pacemaker has no such attribute. */
  get isCancelled(): boolean {
    return attribute(this.xml, 'cancelled') === 'true';
  }

  /** The host's observations beside the result: see `model/known-agents.ts`. Pacemaker has no such attribute. */
  get unitTrait(): UnitTrait | undefined {
    return parseUnitTrait(attribute(this.xml, 'unit-trait'));
  }

  /** `op-digest`: of all parameters. */
  get digest(): string | undefined {
    return attribute(this.xml, 'op-digest');
  }

  /** `op-restart-digest`: of the parameters whose change requires a restart. */
  get restartDigest(): string | undefined {
    return attribute(this.xml, 'op-restart-digest');
  }

  /** `op-force-restart`: names of the parameters whose change requires a restart, separated by spaces. */
  get restartParameters(): string | undefined {
    return attribute(this.xml, 'op-force-restart');
  }

  /** `op-secure-digest`: of all parameters except private ones. */
  get secureDigest(): string | undefined {
    return attribute(this.xml, 'op-secure-digest');
  }

  /** `op-secure-params`: names of the private parameters, separated by spaces. */
  get privateParameters(): string | undefined {
    return attribute(this.xml, 'op-secure-params');
  }

  get migrationSource(): string | undefined {
    return attribute(this.xml, 'migrate_source');
  }

  get migrationTarget(): string | undefined {
    return attribute(this.xml, 'migrate_target');
  }
}

/** The `lrm_rsc_op` elements of an `lrm_resource` element, in the order of the document. */
export function readOperationRecords({ children }: XmlElement): readonly OperationRecord[] {
  const records: OperationRecord[] = [];
  for (const child of children) if (child.name === 'lrm_rsc_op') records.push(new OperationRecord(child));
  return records;
}

type Operation = Pick<OperationRecord, 'operation' | 'interval'>;

export const isRecurring = ({ interval }: Pick<Operation, 'interval'>): boolean => interval > 0;

export const isProbe = ({ operation, interval }: Operation): boolean =>
  operation === 'monitor' && interval === 0;

export const isMigration = ({ operation }: Pick<Operation, 'operation'>): boolean =>
  operation === 'migrate_to' || operation === 'migrate_from';

export const concernsPrimary = ({ operation, expectedExitStatus }: OperationRecord): boolean =>
  operation === 'promote' || expectedExitStatus === OCF.runningPromoted;

export const isPending = ({ executionStatus }: OperationRecord): boolean =>
  executionStatus === EXECUTION.pending;

/** A resource's last failure is recorded under an id of its own, besides the record of its last operation. */
export const isLastFailure = ({ id }: Pick<OperationRecord, 'id'>): boolean =>
  id?.endsWith('_last_failure_0') === true;

/** A degraded resource works, so its monitor has not failed. */
const HEALTHY_STATUSES: Readonly<Record<number, number>> = {
  [OCF.degraded]: OCF.ok,
  [OCF.degradedPromoted]: OCF.runningPromoted,
};

/** Whether an operation could not be executed, or its exit status is not the expected one. */
export function isFailure({
  executionStatus,
  exitStatus,
  expectedExitStatus,
}: Pick<OperationRecord, 'executionStatus' | 'exitStatus' | 'expectedExitStatus'>): boolean {
  switch (executionStatus) {
    case EXECUTION.done:
      return (HEALTHY_STATUSES[exitStatus] ?? exitStatus) !== Math.max(expectedExitStatus, OCF.ok);
    case EXECUTION.pending:
    case EXECUTION.cancelled:
    case EXECUTION.unknown:
      return false;
    default:
      return true;
  }
}

/** Whether a resource may be active on a node, according to all its records there. */
export function mayBeActive(records: readonly OperationRecord[]): boolean {
  const last = records.find(({ id }) => id?.endsWith('_last_0') === true);
  if (last === undefined || !isInactiveAfter(last)) return true;
  return records.some(
    record =>
      isRecurring(record) ||
      (record.operation === 'migrate_from' && (isPending(record) || record.call > last.call)),
  );
}

const isInactiveAfter = ({ operation, exitStatus }: OperationRecord): boolean =>
  (operation === 'stop' && exitStatus === OCF.ok) ||
  (operation === 'monitor' && exitStatus === OCF.notRunning);

/** A probe that has found its service active is recorded like a failure, but the service is healthy. */
export const isDiscovery = (record: OperationRecord): boolean =>
  isProbe(record) &&
  record.executionStatus === EXECUTION.done &&
  (record.exitStatus === OCF.ok || record.exitStatus === OCF.runningPromoted);
