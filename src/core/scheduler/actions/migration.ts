import { getConnectionState } from '../../status/connection-state.ts';
import { findMigration } from '../../status/migration.ts';
import type { Action } from '../model/action.ts';
import { setFlag } from '../model/action-state.ts';
import { ACTION, ORDER } from '../model/flags.ts';
import type { Node } from '../model/node.ts';
import { orderTasks } from '../model/ordering.ts';
import { relate } from '../model/relation.ts';
import type { Resource } from '../model/resource.ts';
import { ensureStart, ensureStop, ensureTask } from './resource-actions.ts';

export function canMigrate(resource: Resource, current: Node | undefined): boolean {
  const { flags, assignedNode } = resource;
  if (!flags.migratable || !flags.managed || flags.failed || flags.startPending) return false;
  if (current === undefined || current.unclean || assignedNode === undefined) return false;
  if (findMigration(resource.status, 'uncertain') !== undefined) return false;
  return !assignedNode.unclean && !isEndingGuest(assignedNode);
}

/** `migrate_from` precedes the stop of the guest's machine, which would end the service that has just arrived. */
function isEndingGuest(node: Node): boolean {
  const machine = node.connection?.launcher;
  if (machine === undefined || machine.activeOn.length === 0 || getConnectionState(node.status) === 'down')
    return false;
  const stays = machine.flags.migratable || machine.activeOn.some(host => host === machine.assignedNode);
  return !stays || machine.flags.failed || node.remoteReset;
}

/**
 * Schedules a live migration: `migrate_to` on the source, `migrate_from` on the target, then a stop on the source. The
 * start becomes a pseudo-action. If `migrate_to` has already succeeded, it is left out.
 */
export function scheduleMigration(resource: Resource, current: Node): void {
  const target = resource.assignedNode;
  if (target === undefined) return;
  const isPartial =
    resource.partialMigration !== undefined ||
    findMigration(resource.status, 'leaving')?.target === target.status;
  const start = ensureStart(resource, target, 'optional');
  const stop = ensureStop(resource, current, 'optional');
  const migrateTo = isPartial ? undefined : ensureTask(resource, 'migrate_to', current, 'optional');
  const migrateFrom = ensureTask(resource, 'migrate_from', target, 'optional');
  setFlag(start, ACTION.migratable | ACTION.pseudo);
  setFlag(stop, ACTION.migratable);
  setFlag(migrateFrom, ACTION.migratable);
  const orderFlags = ORDER.ordered | ORDER.unmigratableThenBlocks;
  if (migrateTo === undefined) {
    migrateFrom.requires = start.requires;
    orderTasks(resource, 'monitor', resource, 'migrate_from', ORDER.ordered, 'migration-steps');
  } else {
    setFlag(migrateTo, ACTION.migratable);
    migrateTo.requires = start.requires;
    orderTasks(resource, 'monitor', resource, 'migrate_to', ORDER.ordered, 'migration-steps');
    orderTasks(resource, 'migrate_to', resource, 'migrate_from', orderFlags, 'migration-steps');
  }
  orderTasks(resource, 'migrate_from', resource, 'stop', orderFlags, 'migration-steps');
  orderTasks(
    resource,
    'migrate_from',
    resource,
    'start',
    orderFlags | ORDER.firstElseThen,
    'migration-steps',
  );
  if (migrateTo !== undefined) {
    setMigrationNodes(migrateTo, current, target);
    if (!resource.flags.remoteConnection) migrateTo.meta.set('record-pending', 'true');
  }
  setMigrationNodes(migrateFrom, current, target);
}

/** The resource can arrive on the target until the source is stopped or fenced. An earlier stop there would prove nothing. */
export function orderStopsOfOpenMigration(resource: Resource): void {
  const { cluster, status, flags } = resource;
  const migration = findMigration(status, 'uncertain');
  if (migration === undefined || !flags.managed) return;
  const { source, target } = migration;
  const [first, second] = [source, target].map(({ id }) => {
    const node = cluster.nodeById.get(id);
    return node && ensureStop(resource, node, 'migration-failed');
  });
  relate(first, second, ORDER.ordered | ORDER.unrunnableFirstBlocks, 'migration-steps');
}

function setMigrationNodes(action: Action, source: Node, target: Node): void {
  action.meta.set('migrate_source', source.name);
  action.meta.set('migrate_target', target.name);
}
