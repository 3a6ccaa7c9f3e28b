import { type Duration, type Instant, milliseconds } from '../base/time.ts';
import { type OperationParameters, operationDigests } from '../cib/operation-digests.ts';
import type { UnitTrait } from '../model/known-agents.ts';
import { formatOperationKey } from '../model/operation-key.ts';
import { EXECUTION, type ExecutionStatus, OCF } from '../model/operation-status.ts';
import { FEATURE_SET } from '../model/version.ts';
import { type AttributeValues, attribute, element, withAttributes, type XmlElement } from '../xml/element.ts';
import { isFailure, isLastFailure, isMigration, isPending, OperationRecord } from './operation-record.ts';
import { formatTransitionMagic } from './transition-key.ts';

/** An operation to be recorded, with its result or as pending. */
export interface OperationResult {
  readonly resource: string;
  readonly operation: string;
  readonly interval: Duration;
  /** Default: the key made of resource, operation and interval. */
  readonly operationKey?: string;
  readonly timeout?: Duration;
  /** Text of the transition key. */
  readonly transitionKey: string;
  readonly node: string | undefined;
  readonly call: number;
  readonly executionStatus: ExecutionStatus;
  readonly exitStatus: number;
  readonly exitReason?: string;
  readonly errorLine?: string | undefined;
  readonly unitTrait?: UnitTrait | undefined;
  /** Start of the operation; for a recurring one the time of its last change of result. */
  readonly changedAt?: Instant;
  readonly executionTime?: Duration;
  readonly queueTime?: Duration;
  /** The time from the hint of an early monitor to its end. */
  readonly hintAge?: Duration;
  /** Parameters that the agent received. Default: unknown, and no digest is recorded. */
  readonly parameters?: Readonly<Record<string, string>>;
  readonly reloadRules?: ReloadRules;
  /** The records of the resource so far, from which a reload takes the role. */
  readonly earlierRecords?: readonly OperationRecord[];
  /** Function of Pacemaker that writes such a record (`crm-debug-origin`). */
  readonly origin: string;
}

/** Parameters with special treatment, from the agent's metadata. */
export interface ReloadRules {
  /** Absent: the agent cannot reload. */
  readonly reload?: {
    readonly action: 'reload' | 'reload-agent';
    /** Parameters whose change needs a restart. */
    readonly restart: readonly string[];
  };
  readonly private: readonly string[];
}

export const lastRecordId = (resource: string): string => `${resource}_last_0`;
export const lastFailureId = (resource: string): string => `${resource}_last_failure_0`;

/** Whether such an operation is recorded as the last one of its resource, in place of the one before it. */
export const replacesLastRecord = ({
  operation,
  interval,
}: Pick<OperationResult, 'operation' | 'interval'>): boolean =>
  interval === 0 && operation !== 'notify' && !isMigration({ operation });

/**
 * The records of an operation. A failed operation that does not recur has two: as the resource's last operation and as
 * its last failure. An operation is `superseded` if a later one on the same resource has started. Its record has an id
 * of its own, so that it does not replace that of the later one.
 */
export function createRecords(
  agentResult: OperationResult,
  { superseded = false }: { readonly superseded?: boolean } = {},
): readonly OperationRecord[] {
  const result = { ...agentResult, operation: getRecordedOperation(agentResult) };
  const { resource, operation, interval } = result;
  const key = formatOperationKey(resource, operation, interval);
  const id = interval > 0 || superseded || isMigration(result) ? key : lastRecordId(resource);
  const record = new OperationRecord(formatRecord(id, result));
  if (isReload(agentResult.operation) && !isFailure(record) && wasPromoted(result))
    return [new OperationRecord(withAttributes(record.xml, { [WAS_PROMOTED]: 'true' }))];
  if (isMigration(result) || !isFailure(record)) return [record];
  const failure = new OperationRecord(formatRecord(lastFailureId(resource), result));
  return interval > 0 ? [failure] : [record, failure];
}

export const isReload = (operation: string): boolean =>
  operation === 'reload' || operation === 'reload-agent';

/**
 * A reload is recorded as a start, since the resource has the parameters of its last start. A reload that did not end is
 * recorded as a probe without a result.
 */
function getRecordedOperation({ operation, executionStatus }: OperationResult): string {
  if (!isReload(operation) || executionStatus === EXECUTION.pending) return operation;
  return executionStatus === EXECUTION.done ? 'start' : 'monitor';
}

/** In the record of a reload that is pending or has succeeded, which has replaced that of the promotion. */
export const WAS_PROMOTED = 'was-promoted';

export const isReloadOfPromoted = (record: OperationRecord): boolean =>
  attribute(record.xml, WAS_PROMOTED) === 'true';

function wasPromoted({ earlierRecords = [] }: OperationResult): boolean {
  const records = earlierRecords.filter(
    record => record.interval === 0 && record.operation !== 'notify' && !isLastFailure(record),
  );
  if (records.some(record => isPending(record) && isReloadOfPromoted(record))) return true;
  if (records.some(record => isPending(record) && !isReload(record.operation ?? ''))) return false;
  const last = records.sort((left, right) => left.call - right.call).at(-1);
  if (last === undefined) return false;
  if (last.operation === 'promote' || isReloadOfPromoted(last)) return !isFailure(last);
  return (
    last.operation === 'monitor' &&
    (last.exitStatus === OCF.runningPromoted || last.exitStatus === OCF.degradedPromoted)
  );
}

/** Whether the operation was `superseded` when its result was recorded. */
export const isSuperseded = (record: OperationRecord): boolean =>
  record.id === record.operationKey && record.interval === 0 && !isMigration(record);

/** The `lrm_rsc_op` element. The order of its attributes is Pacemaker's. */
export function formatRecord(id: string, result: OperationResult): XmlElement {
  const { resource, operation, interval, transitionKey, executionStatus, exitStatus, changedAt } = result;
  const hasTimes = changedAt !== undefined;
  return element('lrm_rsc_op', {
    id,
    operation_key: result.operationKey ?? formatOperationKey(resource, operation, interval),
    operation,
    'crm-debug-origin': result.origin,
    crm_feature_set: FEATURE_SET,
    'transition-key': transitionKey,
    'transition-magic': formatTransitionMagic(executionStatus, exitStatus, transitionKey),
    'exit-reason': result.exitReason ?? '',
    on_node: result.node,
    'call-id': result.call,
    'rc-code': exitStatus,
    'op-status': executionStatus,
    interval,
    'last-rc-change': hasTimes ? Math.floor(changedAt / 1000) : undefined,
    'exec-time': hasTimes ? (result.executionTime ?? 0) : undefined,
    'queue-time': hasTimes ? (result.queueTime ?? 0) : undefined,
    'hint-age': result.hintAge === undefined ? undefined : Math.ceil(result.hintAge),
    'error-line': result.errorLine,
    'unit-trait': result.unitTrait,
    ...migrationAttributes(result),
    ...digestAttributes(result),
  });
}

const migrationAttributes = ({ operation, parameters }: OperationResult): AttributeValues =>
  isMigration({ operation })
    ? {
        migrate_source: parameters?.CRM_meta_migrate_source,
        migrate_target: parameters?.CRM_meta_migrate_target,
      }
    : {};

function digestAttributes({
  operation,
  parameters,
  interval,
  timeout,
  reloadRules,
}: OperationResult): AttributeValues {
  if (parameters === undefined) return {};
  const digested = { parameters, interval, ...(timeout === undefined ? {} : { timeout: String(timeout) }) };
  const hasRules = reloadRules !== undefined && hasRuleDigests(operation);
  return {
    'op-digest': operationDigests(digested).all,
    ...(hasRules ? ruleAttributes(digested, reloadRules) : {}),
  };
}

const OPERATIONS_WITH_RULE_DIGESTS: ReadonlySet<string> = new Set([
  'start',
  'monitor',
  'promote',
  'demote',
  'reload',
  'reload-agent',
  'migrate_to',
  'migrate_from',
]);

/** Whether the record of an operation has the digests that follow from the agent's metadata. */
export const hasRuleDigests = (operation: string): boolean => OPERATIONS_WITH_RULE_DIGESTS.has(operation);

function ruleAttributes(operation: OperationParameters, rules: ReloadRules): AttributeValues {
  // A recurring operation is scheduled again instead of reloaded.
  const restartNames = operation.interval > 0 ? undefined : rules.reload?.restart;
  const privateNames = rules.private.length === 0 ? undefined : rules.private;
  const digests = operationDigests({
    ...operation,
    privateNames: rules.private,
    restartNames: restartNames ?? [],
  });
  return {
    'op-force-restart': restartNames && formatNames(restartNames),
    'op-restart-digest': restartNames && digests.nonreloadable,
    'op-secure-params': privateNames && formatNames(privateNames),
    'op-secure-digest': privateNames && digests.nonprivate,
  };
}

/**
 * Returns the record with the digests that follow from `rules`, or the same object if it has them. Its parameters are those
 * of the `candidates` that fit its `op-digest`. If none fits, the record can only lose its permission to reload.
 */
export function withRuleDigests(
  record: OperationRecord,
  rules: ReloadRules,
  candidates: readonly OperationParameters['parameters'][],
): OperationRecord {
  if (!hasRuleDigests(record.operation ?? '')) return record;
  const operation = candidates
    .map(parameters => ({ parameters, interval: milliseconds(record.interval) }))
    .find(candidate => operationDigests(candidate).all === record.digest);
  if (operation === undefined && rules.reload !== undefined) return record;
  const attributes: AttributeValues =
    operation === undefined
      ? { 'op-force-restart': undefined, 'op-restart-digest': undefined }
      : ruleAttributes(operation, rules);
  const isEqual = Object.entries(attributes).every(([name, value]) => attribute(record.xml, name) === value);
  return isEqual ? record : new OperationRecord(withAttributes(record.xml, attributes));
}

/** In Pacemaker's form. It searches for ` NAME `, so the list begins and ends with spaces. */
const formatNames = (names: readonly string[]): string =>
  names.length === 0 ? '' : `  ${names.toReversed().join(' ')}  `;
