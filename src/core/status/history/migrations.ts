import { equalsIgnoringCase } from '../../base/text.ts';
import { isSameNodeName } from '../../model/names.ts';
import { EXECUTION, OCF } from '../../model/operation-status.ts';
import { compareAcrossNodes, compareCalls } from '../../operation-history/call-order.ts';
import { findOpenMigration } from '../../operation-history/migration.ts';
import { findResourceHistory } from '../../operation-history/node-history.ts';
import { isPending, isProbe, type OperationRecord } from '../../operation-history/operation-record.ts';
import { parseTransitionKey } from '../../operation-history/transition-key.ts';
import type { NodeStatus } from '../cluster-status.ts';
import { findConnectedNode, getConnectionState, mayRunServices } from '../connection-state.ts';
import type { Draft } from '../draft.ts';
import { markFailed } from '../fencing.ts';
import { addActiveNode } from './active-nodes.ts';
import type { EvaluatedResult } from './evaluated-result.ts';

/**
 * A live migration has two records: `migrate_to` on the source and `migrate_from` on the target. Where the resource is
 * afterwards follows from both, and from later operations on either node.
 */
interface Migration {
  readonly source: string;
  readonly target: string;
}

/** Records of a resource on a node, in the order of the document. */
function recordsOn(draft: Draft, resource: string, node: string): readonly OperationRecord[] {
  const history = findResourceHistory(draft.nodeHistories.get(node), resource);
  if (history === undefined) return [];
  return history.xml.children.flatMap(child => history.records.find(({ xml }) => xml === child) ?? []);
}

/**
 * Returns the only record that matches; `undefined` if several do. A failed operation has two records: the last result
 * and the last failure. So a failed `migrate_from` counts as if the target had not reported a result yet, and the
 * resource is recovered on the source. This follows Pacemaker: in a cluster with both, or after a change from one to
 * the other, the resource must not move because another node has become the DC.
 */
function findOnlyRecord(
  records: readonly OperationRecord[],
  matches: (record: OperationRecord) => boolean,
): OperationRecord | undefined {
  const found = records.filter(matches);
  return found.length === 1 ? found[0] : undefined;
}

const findMigrateTo = (draft: Draft, resource: string, { source, target }: Migration) =>
  findOnlyRecord(
    recordsOn(draft, resource, source),
    ({ operation, migrationTarget }) => operation === 'migrate_to' && isSameNodeName(migrationTarget, target),
  );

const findMigrateFrom = (draft: Draft, resource: string, { source, target }: Migration) =>
  findOnlyRecord(
    recordsOn(draft, resource, target),
    ({ operation, migrationSource }) => operation === 'migrate_from' && migrationSource === source,
  );

const hasResult = ({ executionStatus, exitStatus }: OperationRecord, expected: number): boolean =>
  executionStatus === EXECUTION.done && exitStatus === expected;

/** Whether no operation of the resource has ended on the node. */
const isUnknownOn = (draft: Draft, resource: string, node: string): boolean =>
  recordsOn(draft, resource, node).every(({ exitStatus }) => exitStatus === -1 || exitStatus === OCF.unknown);

const CHANGES_STATE: ReadonlySet<string> = new Set(['start', 'stop', 'migrate_to', 'migrate_from']);

/** Whether one of the `records` of a node is later than a record of any node. */
function isLater(
  record: OperationRecord,
  since: OperationRecord,
  records: readonly OperationRecord[],
): boolean {
  const isOfOtherNode = record.node !== undefined && !records.some(({ xml }) => xml === since.xml);
  return (isOfOtherNode ? compareAcrossNodes : compareCalls)(record, since) > 0;
}

export const hasChangedSince = (
  draft: Draft,
  resource: string,
  node: string,
  since: OperationRecord,
): boolean =>
  recordsOn(draft, resource, node).some(
    (record, _, records) => CHANGES_STATE.has(record.operation ?? '') && isLater(record, since, records),
  );

function wasFoundStoppedSince(draft: Draft, resource: string, node: string, since: OperationRecord): boolean {
  const records = recordsOn(draft, resource, node);
  const monitor = findOnlyRecord(records, ({ operation }) => operation === 'monitor');
  return monitor !== undefined && hasResult(monitor, OCF.notRunning) && isLater(monitor, since, records);
}

/** Whether the history of a node shows the state of the resource after the migration. */
function isSupersededOn(
  draft: Draft,
  resource: string,
  node: string,
  records: { readonly to: OperationRecord | undefined; readonly from: OperationRecord | undefined },
): boolean {
  const { to, from } = records;
  let last = from ?? to;
  if (last === undefined) return false;
  if (last !== to && to !== undefined && equalsIgnoringCase(last.migrationSource, node)) last = to;
  return hasChangedSince(draft, resource, node, last) || wasFoundStoppedSince(draft, resource, node, last);
}

/** The nodes of a migration; `undefined` if the record is not on the node that it names as its own. */
function migrationOf({ record, node }: EvaluatedResult, end: 'source' | 'target'): Migration | undefined {
  const { migrationSource: source, migrationTarget: target } = record;
  if (source === undefined || target === undefined) return undefined;
  return equalsIgnoringCase(end === 'source' ? source : target, node.name) ? { source, target } : undefined;
}

/** The target deletes its record of the migration only for a probe or a stop. With two clocks, that can have the same second. */
function wasResolvedOn({ draft, resource, record }: EvaluatedResult, target: string): boolean {
  return (
    draft.hasOwnStatus &&
    recordsOn(draft, resource.id, target).some(
      later =>
        (isProbe(later) || later.operation === 'stop') &&
        !isPending(later) &&
        compareAcrossNodes(later, record) >= 0,
    )
  );
}

/** After a successful `migrate_to`: the resource has left this node. The target's history shows the result. */
export function migratedAway(result: EvaluatedResult): void {
  const { draft, resource } = result;
  const migration = migrationOf(result, 'source');
  if (migration === undefined) return;
  const remote = findConnectedNode(draft, resource);
  if (remote !== undefined) connectionMigratedAway(result, remote, migration);
  else if (resource.historyId !== undefined && draft.hasOwnStatus)
    instanceMigratedAway(result, resource.historyId, migration);
  else resourceMigratedAway(result, migration);
}

function resourceMigratedAway(result: EvaluatedResult, migration: Migration): void {
  const { draft, resource, node, record } = result;
  const hasSourceChanged = hasChangedSince(draft, resource.id, migration.source, record);
  const from = findMigrateFrom(draft, resource.id, migration);
  // An earlier arrival on this node is still recorded, and the final stop may have no result yet.
  if (from !== undefined && hasResult(from, OCF.ok)) resource.role = 'Stopped';
  if (hasSourceChanged && (from !== undefined || wasResolvedOn(result, migration.target))) return;
  const exitStatus = from?.exitStatus ?? OCF.ok;
  const executionStatus = from?.executionStatus ?? EXECUTION.pending;
  const hasTargetChanged = isSupersededOn(draft, resource.id, migration.target, { to: record, from });
  if (hasSourceChanged && hasTargetChanged) return;
  if (exitStatus === OCF.ok && executionStatus === EXECUTION.done) {
    // The source has not been stopped yet.
    resource.danglingMigrations.unshift(node);
    return;
  }
  applyIncompleteMigration(result, migration, {
    hasFailed: executionStatus !== EXECUTION.pending,
    hasSourceChanged,
    hasTargetChanged,
  });
}

type Progress = Readonly<Record<'hasFailed' | 'hasSourceChanged' | 'hasTargetChanged', boolean>>;

/** `migrate_to` has succeeded, and `migrate_from` has failed or has no result. */
function applyIncompleteMigration(
  result: EvaluatedResult,
  migration: Migration,
  { hasFailed, hasSourceChanged, hasTargetChanged }: Progress,
): void {
  const { draft, resource } = result;
  resource.role = 'Started';
  const target = draft.nodeByName.get(migration.target);
  const isTargetUp = target !== undefined && mayRunServices(draft, target);
  const isOnTarget = isTargetUp && !hasTargetChanged;
  if (hasFailed) {
    if (isOnTarget) addActiveNode(draft, resource, target, { failed: true });
    else requireRestart(result);
    return;
  }
  const awaitsProbe = isTargetUp && (hasSourceChanged || getConnectionState(target) !== 'unheld');
  if (awaitsProbe && isUnknownOn(draft, resource.id, migration.target)) return;
  if (isOnTarget) {
    const source = draft.nodeByName.get(migration.source);
    addActiveNode(draft, resource, target, { failed: false });
    if (source !== undefined && mayRunServices(draft, source)) resource.partialMigration = { source, target };
  } else if (!hasSourceChanged) {
    requireRestart(result);
  }
}

/** The `migrate_to` of a connection ends only the monitors. The source keeps it until it has a successor. */
function connectionMigratedAway(result: EvaluatedResult, { holder }: NodeStatus, migration: Migration): void {
  const { draft, resource, node, record } = result;
  const from = findMigrateFrom(draft, resource.id, migration);
  const hasLeft = holder !== node || (from !== undefined && hasResult(from, OCF.ok));
  resource.role = hasLeft ? 'Stopped' : 'Started';
  if (hasChangedSince(draft, resource.id, migration.source, record)) return;
  if (hasLeft) resource.danglingMigrations.unshift(node);
  else if (from !== undefined && isPending(from))
    resource.nextHolder = draft.nodeByName.get(migration.target);
}

/**
 * An anonymous clone has another instance for the history of the target, so the migration cannot continue. The source
 * needs its stop in any case: as a healthy instance it could stay, or get a second `migrate_to`.
 */
function instanceMigratedAway(result: EvaluatedResult, id: string, migration: Migration): void {
  const { draft, resource, node, record } = result;
  const from = findMigrateFrom(draft, id, migration);
  const hasArrived = from !== undefined && hasResult(from, OCF.ok);
  const isResolved = hasChangedSince(draft, id, migration.source, record);
  resource.role = hasArrived && !isResolved ? 'Stopped' : 'Started';
  if (isResolved) return;
  if (hasArrived) resource.danglingMigrations.unshift(node);
  else requireRestart(result);
}

/**
 * For a pending `migrate_from`: whether the source's history does not show the migration any more, because it was
 * deleted or the source has stopped the resource since. Then only the target shows that the resource may be there.
 */
function sourceMovedOn(result: EvaluatedResult): boolean {
  const migration = migrationOf(result, 'target');
  if (migration === undefined) return true;
  const { draft, resource } = result;
  const to = findMigrateTo(draft, resource.id, migration);
  return to === undefined || hasChangedSince(draft, resource.id, migration.source, to);
}

/**
 * For a pending stop: whether it is the last step of a migration that has arrived, so that this node has no copy. The records of
 * an earlier transition prove nothing, because the stop has replaced that of any start since.
 */
export function endsCompletedMigration({ draft, resource, node, record }: EvaluatedResult): boolean {
  const stop = parseTransitionKey(record.transitionKey);
  const hasSucceeded = (step: OperationRecord | undefined): boolean => {
    const key = step && hasResult(step, OCF.ok) ? parseTransitionKey(step.transitionKey) : undefined;
    return key !== undefined && key.transition === stop?.transition && key.run === stop.run;
  };
  const id = resource.historyId ?? resource.id;
  const to = recordsOn(draft, id, node.name).find(({ operation }) => operation === 'migrate_to');
  const migration = { source: node.name, target: to?.migrationTarget ?? '' };
  return hasSucceeded(to) && hasSucceeded(findMigrateFrom(draft, id, migration));
}

/** For a pending `migrate_from`. A connection arrives only by the result. */
export function mayHaveArrived(result: EvaluatedResult): boolean {
  const { draft, resource, node } = result;
  // The target deletes the pending record a moment after it has recorded that start.
  const isStarted = recordsOn(draft, resource.historyId ?? resource.id, node.name).some(
    record => record.operation === 'start' && hasResult(record, OCF.ok),
  );
  return !isStarted && findConnectedNode(draft, resource) === undefined && sourceMovedOn(result);
}

/**
 * Whether this record is the only sign that the resource may be active on the target of a migration, so that it must not
 * expire: a `migrate_to` whose target still has the pending record, or that pending record when the source has moved on.
 */
export function isTargetUnresolved(result: EvaluatedResult): boolean {
  const { draft, resource, record } = result;
  if (record.operation === 'migrate_from')
    return record.executionStatus === EXECUTION.pending ? sourceMovedOn(result) : isLoneFailure(result);
  const migration = record.operation === 'migrate_to' ? migrationOf(result, 'source') : undefined;
  const from = migration && findMigrateFrom(draft, resource.historyId ?? resource.id, migration);
  if (migration !== undefined && !isPending(record) && isOpen(result)) return true;
  return from?.executionStatus === EXECUTION.pending && from.transitionKey === record.transitionKey;
}

/** A failed `migrate_from` that no stop has followed, and whose source has lost its history. */
function isLoneFailure(result: EvaluatedResult): boolean {
  const { draft, resource, record } = result;
  const migration = hasResult(record, OCF.ok) ? undefined : migrationOf(result, 'target');
  return (
    migration !== undefined &&
    findMigrateTo(draft, resource.id, migration) === undefined &&
    !hasChangedSince(draft, resource.id, migration.target, record)
  );
}

/**
 * The stop on the source ends the effect of its `migrate_to`. A source that a probe has found empty since gets no stop,
 * so the resource would restart for ever.
 */
function requireRestart({ draft, resource, node, record }: EvaluatedResult): void {
  const isEmpty = recordsOn(draft, resource.historyId ?? resource.id, node.name).some(
    later => isProbe(later) && hasResult(later, OCF.notRunning) && compareCalls(later, record) > 0,
  );
  if (isEmpty) return;
  markFailed(resource);
  resource.flags.migratable = false;
}

const isOpen = ({ draft, resource, node }: EvaluatedResult): boolean =>
  findOpenMigration(recordsOn(draft, resource.historyId ?? resource.id, node.name)) !== undefined;

/** After a failed `migrate_to`: the resource may be active on both nodes. */
export function failedToLeave(result: EvaluatedResult): void {
  const { draft, resource, node, record } = result;
  const migration = migrationOf(result, 'source');
  if (migration === undefined) return;
  resource.role = 'Started';
  const from = findMigrateFrom(draft, resource.id, migration);
  const target = draft.nodeByName.get(migration.target);
  const isTargetUp = target !== undefined && mayRunServices(draft, target);
  if (isTargetUp && isOpen(result) && draft.hasOwnStatus) resource.openMigration = { source: node, target };
  // The target keeps its pending record until it has a result from after the stop on the source.
  const isAwaited = from !== undefined && isPending(from) && from.transitionKey === record.transitionKey;
  if (isAwaited || (isOpen(result) && resource.historyId === undefined)) {
    if (isTargetUp && !resource.flags.remoteConnection)
      addActiveNode(draft, resource, target, { failed: false });
    return;
  }
  const hasSourceChanged = hasChangedSince(
    draft,
    resource.historyId ?? resource.id,
    migration.source,
    record,
  );
  const records = { to: record, from: from !== undefined && hasResult(from, OCF.ok) ? from : undefined };
  if (
    !isUnknownOn(draft, resource.id, migration.target) &&
    !isSupersededOn(draft, resource.id, migration.target, records) &&
    !(hasSourceChanged && wasResolvedOn(result, migration.target))
  ) {
    if (target?.online === true) addActiveNode(draft, resource, target, { failed: false });
  } else if (!hasSourceChanged) {
    resource.danglingMigrations.unshift(node);
  }
}

/** After a failed `migrate_from`: the resource may still be active on the source. */
export function failedToArrive(result: EvaluatedResult): void {
  const { draft, resource, record } = result;
  const migration = migrationOf(result, 'target');
  if (migration === undefined) return;
  resource.role = 'Started';
  const to = findMigrateTo(draft, resource.id, migration);
  const records = { to: to !== undefined && hasResult(to, OCF.ok) ? to : undefined, from: record };
  if (
    !isUnknownOn(draft, resource.id, migration.source) &&
    !isSupersededOn(draft, resource.id, migration.source, records)
  ) {
    const source = draft.nodeByName.get(migration.source);
    if (source !== undefined && mayRunServices(draft, source))
      addActiveNode(draft, resource, source, { failed: true });
  }
}
