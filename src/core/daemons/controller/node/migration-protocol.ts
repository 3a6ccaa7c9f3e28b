/**
 * Live migration, as far as source and target node have to agree on it. The DC orders `migrate_to` on the source, then
 * `migrate_from` on the target and `stop` on the source. Invariants:
 *
 * 1. Before the source's agent starts, both nodes have recorded the migration in their histories: first the source a
 *    pending `migrate_to`, in answer to it the target a pending `migrate_from` with the same transition key. If one of
 *    the histories is lost, the other one still shows that the resource may be active on the target. Without an
 *    answer in time, the source withdraws its record like any other (`node/write-ahead.ts`).
 * 2. Until `migrate_to` has ended, no result on the target proves that the resource is absent: it may still arrive. So
 *    when `migrate_to` has ended, or when its record is gone, the target deletes the results that it recorded during the
 *    migration. The DC then probes the resource there. It does not probe resources that are not configured any more: for
 *    such a resource the pending `migrate_from` stays, and makes the scheduler stop it.
 *    A `migrate_to` without success ends only with the stop on the source, which keeps its record until then.
 * 3. A record of a resource that migrates has no earlier time than its records on other nodes. The scheduler compares these
 *    times, and the nodes' clocks may differ. The result of a recurring operation is exempt.
 *
 * `waiting-orders.ts` implements the source, and `migration-target.ts` the target.
 */

import { memoize, memoizeFilter } from '../../../base/memoize.ts';
import { type Instant, instant, milliseconds } from '../../../base/time.ts';
import { sectionOf } from '../../../cib/sections.ts';
import type { ResourceOrder } from '../../../messages/controller.ts';
import { type NodeName, nodeName } from '../../../model/names.ts';
import { formatOperationKey } from '../../../model/operation-key.ts';
import { findOpenMigration, markAsLost } from '../../../operation-history/migration.ts';
import { findHistoryElement, readRecords } from '../../../operation-history/node-history.ts';
import {
  isMigration,
  isPending,
  OperationRecord,
  readOperationRecords,
} from '../../../operation-history/operation-record.ts';
import { attribute, child, idOf, type XmlElement } from '../../../xml/element.ts';
import type { LocalState, ResourceHistory } from '../state.ts';
import type { Turn } from '../turn.ts';
import { readAgent } from './history.ts';

/** Id of the record of `migrate_to`. */
export const migrateToKey = (resource: string): string =>
  formatOperationKey(resource, 'migrate_to', milliseconds(0));
/** Id of the record of `migrate_from`. */
export const migrateFromKey = (resource: string): string =>
  formatOperationKey(resource, 'migrate_from', milliseconds(0));

/** A migration as its source has recorded it. */
export interface OutgoingMigration {
  readonly resource: string;
  readonly agent: ResourceHistory['agent'];
  readonly source: NodeName;
  readonly transitionKey: string;
  /** Whether `migrate_to` has ended. */
  readonly hasEnded: boolean;
  /** Whether the resource can still arrive. */
  readonly isOpen: boolean;
}

const listStatus = (cib: XmlElement | undefined): readonly XmlElement[] =>
  (cib && sectionOf(cib, 'status'))?.children ?? [];

/** Finds the migrations to a node in the histories of all sources; by source and resource. */
export function findMigrationsTo(
  target: NodeName,
  cib: XmlElement | undefined,
): Map<string, OutgoingMigration> {
  const migrations = new Map<string, OutgoingMigration>();
  for (const nodeState of listStatus(cib)) {
    const resources = findHistoryElement(nodeState);
    if (resources === undefined) continue;

    for (const { resource, record } of findMigrateToRecords(resources)) {
      if (record.migrationTarget !== target) continue;
      const source = nodeName(attribute(nodeState, 'uname') ?? '');
      const id = attribute(resource, 'id') ?? '';
      migrations.set(`${source} ${id}`, {
        resource: id,
        agent: readAgent(resource),
        source,
        transitionKey: record.transitionKey,
        hasEnded: !isPending(record),
        isOpen: hasOpenMigration(resource),
      });
    }
  }
  return migrations;
}

const hasOpenMigration = memoize(
  (resource: XmlElement): boolean => findOpenMigration(readOperationRecords(resource)) !== undefined,
);

/** The records of an outdated history that must stay, because a migration may continue without its agent. */
export function selectLostMigration({ agent, records }: ResourceHistory): ResourceHistory | undefined {
  const migration = findOpenMigration([...records.values()]);
  return migration && { agent, records: new Map([[migration.id ?? '', markAsLost(migration)]]) };
}

interface MigrateToRecord {
  readonly resource: XmlElement;
  readonly record: OperationRecord;
}

/** The histories with a record of a migration, by resource. */
const findMigratedResources = memoize(
  (resources: XmlElement): ReadonlyMap<string, XmlElement> =>
    new Map(selectMigrated(resources.children).map(resource => [attribute(resource, 'id') ?? '', resource])),
);

/** Each node filters the histories of a peer after each of its writes. */
const selectMigrated = memoizeFilter((resource: XmlElement): boolean =>
  resource.children.some(entry => attribute(entry, 'migrate_target') !== undefined),
);

const findMigrateToRecords = memoize((resources: XmlElement): readonly MigrateToRecord[] =>
  [...findMigratedResources(resources)].flatMap(([id, resource]) => {
    const entry = child(resource, 'lrm_rsc_op', migrateToKey(id));
    return entry === undefined ? [] : [{ resource, record: new OperationRecord(entry) }];
  }),
);

/** Whether the target has recorded the migration of this order as pending. */
export const isRecordedByTarget = (target: XmlElement | undefined, order: ResourceOrder): boolean =>
  readRecords(target, order.resource.id).some(
    record =>
      record.id === migrateFromKey(order.resource.id) &&
      isPending(record) &&
      record.transitionKey === order.transitionKey,
  );

/** Whether an operation of the resource is running on this node, apart from recurring ones. */
export const isOperationRunning = ({ running }: LocalState, resource: string): boolean =>
  [...running.values()].some(action => action.resource === resource && action.interval === 0);

/**
 * The time to record for an operation at `time`:
 * for a resource that migrates, not before its records on other nodes (invariant 3).
 */
export function changeTimeAfterPeers(
  { state, env }: Turn,
  { resource, operation }: { readonly resource: string; readonly operation: string },
  time: Instant,
): Instant {
  const peers = listStatus(state.cib).filter(nodeState => idOf(nodeState) !== env.node.id);
  const hasMigrated = (nodeState: XmlElement) => {
    const resources = findHistoryElement(nodeState);
    return resources !== undefined && findMigratedResources(resources).has(resource);
  };
  if (!isMigration({ operation }) && !peers.some(hasMigrated)) return time;

  // Records have times in seconds. Within the same second, neither record counts as the later one.
  const records = peers.flatMap(nodeState => readRecords(nodeState, resource));
  const latest = Math.max(0, ...records.map(({ lastChange = 0 }) => lastChange));
  return Math.floor(time / 1000) < latest ? instant((latest + 1) * 1000) : time;
}

/** The nodes that any history names as the target of a migration. */
export const listMigrationTargets = memoize(
  (status: XmlElement): ReadonlySet<string | undefined> =>
    new Set(
      status.children
        .flatMap(nodeState => findHistoryElement(nodeState) ?? [])
        .flatMap(findMigrateToRecords)
        .map(({ record }) => record.migrationTarget),
    ),
);
