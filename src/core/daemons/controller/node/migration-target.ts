/**
 * The target of live migrations. While the source runs `migrate_to`, the resource can arrive here at any moment, so no result on this
 * node proves that it is absent. A pending record of `migrate_from` shows that to the scheduler. The numbered invariants are in
 * `migration-protocol.ts`.
 */

import { withEntry, withoutEntry } from '../../../base/map-edits.ts';
import { milliseconds } from '../../../base/time.ts';
import { isRemoteNode } from '../../../cib/remote-nodes.ts';
import { isConfigured } from '../../../cib/resource-index.ts';
import { sectionOf } from '../../../cib/sections.ts';
import { nodeName } from '../../../model/names.ts';
import { EXECUTION, OCF } from '../../../model/operation-status.ts';
import { createRecords } from '../../../operation-history/format-record.ts';
import { markAsAnnouncement } from '../../../operation-history/migration.ts';
import { isPending, type OperationRecord } from '../../../operation-history/operation-record.ts';
import { hostNow } from '../../host-clock.ts';
import type { IncomingMigration } from '../state.ts';
import { areSameInputs, executingNode, isJoinAccepted, type Turn, updateLocal } from '../turn.ts';
import { addRecords, deleteRecords, listRecords } from './history.ts';
import { writeResourceHistory } from './history-writes.ts';
import {
  changeTimeAfterPeers,
  findMigrationsTo,
  isOperationRunning,
  migrateFromKey,
  type OutgoingMigration,
} from './migration-protocol.ts';
import { deleteResourceHistory } from './orders.ts';

/** Adapts this node's history to the migrations that other nodes have recorded with this node as target. */
export function trackIncomingMigrations(turn: Turn): void {
  const { cib, cibAgreed, local } = turn.state;
  if (!cibAgreed || local.executor !== 'ready' || !isJoinAccepted(turn.state)) return;

  // The inputs from before this check: changes that it makes are checked next time.
  const migrationInputs = [cib && sectionOf(cib, 'status'), local.history, local.running];
  if (areSameInputs(migrationInputs, local.migrationInputs)) return;
  updateLocal(turn, { migrationInputs });

  const migrations = findMigrationsTo(turn.env.node.name, cib);
  for (const [key, migration] of migrations) followMigration(turn, key, migration);
  for (const [key, migration] of turn.state.local.incomingMigrations) {
    if (!migrations.has(key)) handleMissingSource(turn, key, migration);
  }
}

/** Takes the next step of the target for a migration that its source has recorded. */
function followMigration(turn: Turn, key: string, migration: OutgoingMigration): void {
  const { resource, transitionKey, hasEnded, isOpen } = migration;
  const incoming = turn.state.local.incomingMigrations.get(key);
  // `incoming` is this node's note of a migration. With another key, it is that of an earlier attempt from the same source.
  const isFollowed = incoming?.transitionKey === transitionKey;

  // With `on-fail=ignore`, a `migrate_from` follows the failure. Its record must not become a pending one again.
  // That record has the key of its own order. Before the end of `migrate_to`, another key is that of an earlier migration.
  const isContinued =
    hasEnded && (migrateFromRecord(turn, resource)?.transitionKey ?? transitionKey) !== transitionKey;

  // The migration is open while `migrate_to` runs, and after its failure until the stop on the source. Until then the resource can
  // arrive, and this node has a pending record for it (invariant 1).
  if (isOpen && !isContinued) {
    // The pending record is written again only if it has been deleted or replaced since.
    if (isFollowed && hasPendingRecord(turn, resource)) return;

    // The results from `firstCall` on prove nothing. An earlier attempt keeps its call, because its results prove nothing either.
    const firstCall = incoming?.firstCall ?? turn.state.local.nextCall;
    setMigration(turn, key, { resource, transitionKey, firstCall });
    recordMigration(turn, migration);
    return;
  }

  // The source keeps the record of a migration long after this node has finished with it.
  if (!isFollowed) return;

  // Only a result from after the end of `migrate_to` shows whether the resource is here (invariant 2).
  if (incoming.firstCallAfterEnd === undefined) handleEnd(turn, key, incoming);
  else if (hasResultSince(turn, resource, incoming.firstCallAfterEnd)) removeMigration(turn, key, incoming);
}

/** Records a pending `migrate_from`, which allows the source to start. */
function recordMigration(turn: Turn, { resource, agent, source, transitionKey }: OutgoingMigration): void {
  const operation = 'migrate_from';
  const records = createRecords({
    resource,
    operation,
    interval: milliseconds(0),
    timeout: milliseconds(0),
    transitionKey,
    node: executingNode(turn),
    call: -1,
    executionStatus: EXECUTION.pending,
    exitStatus: OCF.unknown,
    changedAt: changeTimeAfterPeers(turn, { resource, operation }, hostNow(turn.env)),
    parameters: { CRM_meta_migrate_source: source, CRM_meta_migrate_target: turn.env.node.name },
    origin: 'record_pending_op',
  }).map(markAsAnnouncement);
  addRecords(turn, resource, { agent: turn.state.local.history?.get(resource)?.agent ?? agent, records });
  writeResourceHistory(turn, resource, []);
}

/** `migrate_to` has ended. Results from before do not show whether the resource has arrived. */
function handleEnd(turn: Turn, key: string, migration: IncomingMigration): void {
  const { resource, firstCall } = migration;

  // The result of `migrate_from` shows whether the resource is here. A lower call is that of an earlier migration, or the -1
  // of a pending record.
  const record = migrateFromRecord(turn, resource);
  if (record !== undefined && record.call >= firstCall) {
    removeMigration(turn, key, migration);
    return;
  }

  // A running operation may have begun before the arrival, so its result has to be judged, too.
  if (isOperationRunning(turn.state.local, resource)) return;

  // Without the pending record, or with a result from during the migration, the resource could count as stopped here.
  if (!hasPendingRecord(turn, resource) || hasResultSince(turn, resource, firstCall)) {
    discardResults(turn, key, migration);
    return;
  }

  // The pending record stays until the result of the next operation.
  setMigration(turn, key, { ...migration, firstCallAfterEnd: turn.state.local.nextCall });
}

/** The source's record of the migration is gone: nothing shows whether the resource has arrived. */
function handleMissingSource(turn: Turn, key: string, migration: IncomingMigration): void {
  const { resource, firstCallAfterEnd } = migration;
  const { local } = turn.state;
  if (isOperationRunning(local, resource)) return;

  const isResolved = firstCallAfterEnd !== undefined && hasResultSince(turn, resource, firstCallAfterEnd);
  if (isResolved || local.history?.has(resource) !== true) removeMigration(turn, key, migration);
  else discardResults(turn, key, migration);
}

/**
 * Deletes the history of the resource, so that the DC probes it. If the resource is not configured any more, the pending
 * `migrate_from` stays until the resource is stopped.
 */
function discardResults(turn: Turn, key: string, migration: IncomingMigration): void {
  const { cib, local } = turn.state;
  const { resource } = migration;
  const isMigrateFrom = ({ id }: OperationRecord) => id === migrateFromKey(resource);

  // The DC probes a configured resource, and the connection of a guest, which has no element in the configuration.
  const isProbedByDc = isConfigured(cib, resource) || isRemoteNode(cib, nodeName(resource));

  // Without a pending record, nothing could get a deleted resource stopped. Its history goes, too, and this node probes it itself
  // if the executor may have left it active (`local-probes.ts`).
  if (isProbedByDc || !hasPendingRecord(turn, resource)) {
    const others = [...local.incomingMigrations].filter(([, incoming]) => incoming.resource !== resource);
    updateLocal(turn, { incomingMigrations: new Map(others) });
    // `deleteResourceHistory` alone would keep the pending record of a migration.
    deleteRecords(turn, resource, isMigrateFrom);
    deleteResourceHistory(turn, resource);
    return;
  }

  // No probe will come, so the pending record stays and gets the resource stopped. Without a change, it is not written again.
  const hasDeleted = deleteRecords(turn, resource, record => !isMigrateFrom(record));
  if (!hasDeleted && migration.firstCallAfterEnd !== undefined) return;
  setMigration(turn, key, { ...migration, firstCallAfterEnd: local.nextCall });
  writeResourceHistory(turn, resource, []);
}

function setMigration(turn: Turn, key: string, migration: IncomingMigration): void {
  updateLocal(turn, { incomingMigrations: withEntry(turn.state.local.incomingMigrations, key, migration) });
}

/**
 * Ends a migration that will not begin, or after which a result shows whether the resource is here.
 * Deletes its pending record, too.
 */
export function removeMigration(
  turn: Turn,
  key: string,
  { resource, transitionKey }: IncomingMigration,
): void {
  updateLocal(turn, { incomingMigrations: withoutEntry(turn.state.local.incomingMigrations, key) });

  const record = migrateFromRecord(turn, resource);
  if (record === undefined || !isPending(record) || record.transitionKey !== transitionKey) return;
  deleteRecords(turn, resource, other => other === record);
  writeResourceHistory(turn, resource, []);
}

const migrateFromRecord = ({ state }: Turn, resource: string): OperationRecord | undefined =>
  state.local.history?.get(resource)?.records.get(migrateFromKey(resource));

function hasPendingRecord(turn: Turn, resource: string): boolean {
  const record = migrateFromRecord(turn, resource);
  return record !== undefined && isPending(record);
}

/** Whether this node has recorded a result of the resource with this call or a later one. */
const hasResultSince = ({ state }: Turn, resource: string, firstCall: number): boolean =>
  listRecords(state, resource).some(({ interval, call }) => interval === 0 && call >= firstCall);
