/** A live migration that the next transition has to finish or to clean up. */
import type { NodeStatus, ResourceStatus } from './cluster-status.ts';

/**
 * - `leaving`: the holder of a connection has run `migrate_to`, and keeps it until the target has run `migrate_from`.
 * - `arriving`: only `migrate_from` and the stop on the source remain. Pacemaker calls this a partial migration.
 * - `arrived`: only the stop on the source remains.
 * - `uncertain`: `migrate_to` has no success, and its source is not stopped yet. The resource can still arrive.
 * - `ended`: the migration does not continue.
 */
export type MigrationState = 'leaving' | 'arriving' | 'arrived' | 'uncertain' | 'ended';

export interface Migration {
  readonly state: MigrationState;
  readonly source: NodeStatus;
  readonly target?: NodeStatus | undefined;
  /** Pacemaker calls this a dangling migration. */
  readonly needsStopOnSource: boolean;
}

export function findMigration(
  { migrations }: Pick<ResourceStatus, 'migrations'>,
  state: MigrationState,
): Readonly<Record<'source' | 'target', NodeStatus>> | undefined {
  const migration = migrations.find(candidate => candidate.state === state);
  return migration?.target && { source: migration.source, target: migration.target };
}
