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
import { followsRule } from '../own-rules.ts';
import { addActiveNode } from './active-nodes.ts';
import type { EvaluatedResult } from './evaluated-result.ts';
import { judgeMigration, type MigrationFacts } from './migration-state.ts';

/**
 * A live migration has two records: `migrate_to` on the source and `migrate_from` on the target. Where the resource is
 * afterwards follows from both, and from later operations on either node.
 */
interface Route {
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

const findMigrateTo = (draft: Draft, resource: string, { source, target }: Route) =>
  findOnlyRecord(
    recordsOn(draft, resource, source),
    ({ operation, migrationTarget }) => operation === 'migrate_to' && isSameNodeName(migrationTarget, target),
  );

const findMigrateFrom = (draft: Draft, resource: string, { source, target }: Route) =>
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
function routeOf({ record, node }: EvaluatedResult, end: 'source' | 'target'): Route | undefined {
  const { migrationSource: source, migrationTarget: target } = record;
  if (source === undefined || target === undefined) return undefined;
  return equalsIgnoringCase(end === 'source' ? source : target, node.name) ? { source, target } : undefined;
}

/** The target deletes its record of the migration only for a probe or a stop. With two clocks, that can have the same second. */
function wasResolvedOn({ draft, resource, record }: EvaluatedResult, target: string): boolean {
  return (
    followsRule(draft, 'target-resolves-migration') &&
    recordsOn(draft, resource.id, target).some(
      later =>
        (isProbe(later) || later.operation === 'stop') &&
        !isPending(later) &&
        compareAcrossNodes(later, record) >= 0,
    )
  );
}

type Outcome = 'succeeded' | 'failed';

/** Applies the result of a `migrate_to`, together with the history of its target. */
export function applyDeparture(result: EvaluatedResult, outcome: Outcome): void {
  const { draft, resource, node } = result;
  const route = routeOf(result, 'source');
  if (route === undefined) return;
  const verdict = judgeMigration(readFacts(result, route, outcome));
  const { role, onSource, onTarget } = verdict;
  const target = draft.nodeByName.get(route.target);
  if (role !== undefined) resource.role = role;
  if (onSource === 'restart') requireRestart(result);
  if (onTarget !== undefined && target !== undefined)
    addActiveNode(draft, resource, target, { failed: onTarget === 'failed' });
  const state =
    verdict.state === 'uncertain' && !followsRule(draft, 'source-stops-first') ? 'ended' : verdict.state;
  const needsStopOnSource = onSource === 'stop';
  if (state !== 'ended' || needsStopOnSource)
    resource.migrations.unshift({ state, source: node, target, needsStopOnSource });
}

function readFacts(result: EvaluatedResult, route: Route, outcome: Outcome): MigrationFacts {
  const { draft, resource, node, record } = result;
  const kind = readKind(result, outcome);
  const id = kind === 'instance' ? (resource.historyId ?? resource.id) : resource.id;
  const hasFailed = outcome === 'failed';
  const from = findMigrateFrom(draft, hasFailed ? resource.id : id, route);
  const arrival = readArrival(record, from);
  const records = { to: record, from: hasFailed && arrival !== 'succeeded' ? undefined : from };
  const target = draft.nodeByName.get(route.target);
  return {
    kind,
    departure: hasFailed && isOpen(result) ? 'open' : outcome,
    arrival,
    isSourceUp: readPresence(draft, draft.nodeByName.get(route.source)) !== 'down',
    isSourceHolder: findConnectedNode(draft, resource)?.holder === node,
    hasSourceChanged: hasChangedSince(draft, id, route.source, record),
    hasTargetChanged: isSupersededOn(draft, resource.id, route.target, records),
    target: readPresence(draft, target),
    isTargetOnline: target?.online === true,
    isTargetUnknown: isUnknownOn(draft, resource.id, route.target),
    isTargetResolved: wasResolvedOn(result, route.target),
  };
}

/** After a success, a connection or an instance in a status of Pacemaker counts as an ordinary resource. */
function readKind({ draft, resource }: EvaluatedResult, outcome: Outcome): MigrationFacts['kind'] {
  const hasFailed = outcome === 'failed';
  if (hasFailed ? resource.flags.remoteConnection : findConnectedNode(draft, resource) !== undefined)
    return 'connection';
  if (resource.historyId === undefined) return 'resource';
  return hasFailed || followsRule(draft, 'instance-leaves-source') ? 'instance' : 'resource';
}

function readArrival(to: OperationRecord, from: OperationRecord | undefined): MigrationFacts['arrival'] {
  if (from === undefined) return 'none';
  if (isPending(from)) return from.transitionKey === to.transitionKey ? 'awaited' : 'pending';
  return hasResult(from, OCF.ok) ? 'succeeded' : 'failed';
}

function readPresence(draft: Draft, node: NodeStatus | undefined): MigrationFacts['target'] {
  if (node === undefined || !mayRunServices(draft, node)) return 'down';
  return getConnectionState(node) === 'unheld' ? 'unheld' : 'up';
}

/**
 * For a `migrate_from` without a success: whether the source's history does not show the migration any more,
 * because it was deleted or the source has stopped the resource since. Then only the target shows that the resource may
 * be there.
 */
function sourceMovedOn(result: EvaluatedResult): boolean {
  const route = routeOf(result, 'target');
  if (route === undefined) return true;
  const { draft, resource } = result;
  const to = findMigrateTo(draft, resource.id, route);
  return to === undefined || hasChangedSince(draft, resource.id, route.source, to);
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
  const route = { source: node.name, target: to?.migrationTarget ?? '' };
  return hasSucceeded(to) && hasSucceeded(findMigrateFrom(draft, id, route));
}

/** Whether a resource with a pending `migrate_from` may be on its target. A connection arrives only by the result. */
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
  const route = record.operation === 'migrate_to' ? routeOf(result, 'source') : undefined;
  const from = route && findMigrateFrom(draft, resource.historyId ?? resource.id, route);
  if (route !== undefined && !isPending(record) && isOpen(result)) return true;
  return readArrival(record, from) === 'awaited';
}

/** A failed `migrate_from` that no stop has followed, and whose source has moved on. */
function isLoneFailure(result: EvaluatedResult): boolean {
  const { draft, resource, record } = result;
  const route = hasResult(record, OCF.ok) ? undefined : routeOf(result, 'target');
  return (
    route !== undefined &&
    sourceMovedOn(result) &&
    !hasChangedSince(draft, resource.historyId ?? resource.id, route.target, record)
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

/** After a failed `migrate_from`: the resource may still be active on the source. */
export function failedToArrive(result: EvaluatedResult): void {
  const { draft, resource, record } = result;
  const route = routeOf(result, 'target');
  if (route === undefined) return;
  resource.role = 'Started';
  const to = findMigrateTo(draft, resource.id, route);
  const records = { to: to !== undefined && hasResult(to, OCF.ok) ? to : undefined, from: record };
  if (
    !isUnknownOn(draft, resource.id, route.source) &&
    !isSupersededOn(draft, resource.id, route.source, records)
  ) {
    const source = draft.nodeByName.get(route.source);
    if (source !== undefined && mayRunServices(draft, source))
      addActiveNode(draft, resource, source, { failed: true });
  }
}
