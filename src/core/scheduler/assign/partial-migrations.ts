/**
 * From `migrate_to` until the stop on the source, any other node than the target would turn a live migration into a restart.
 * So a second pass of the scheduler completes the migration, and the next transition can migrate the resource again.
 */
import { MINUS_INFINITY } from '../../model/score.ts';
import { followsRule } from '../../status/own-rules.ts';
import type { Action } from '../model/action.ts';
import type { Cluster } from '../model/cluster.ts';
import { isOnlineAndClean, type Node } from '../model/node.ts';
import type { Resource } from '../model/resource.ts';
import { addNodeScore, setScore } from './node-scores.ts';

export interface Arrival {
  readonly resource: Resource;
  readonly target: Node;
}

/** The healthy migrations that are half done. Call it before the actions are scheduled. */
export const listArrivals = ({ status, resources }: Cluster): readonly Arrival[] =>
  followsRule(status, 'migration-completes') ? resources.flatMap(listArrivalsOf) : [];

function listArrivalsOf(resource: Resource): readonly Arrival[] {
  const { partialMigration, danglingMigrations, activeOn, flags, children, launcher } = resource;

  // After `migrate_to`, the migration is partial. After `migrate_from`, it is dangling: only the stop on the source is
  // missing.
  const { source, target } = partialMigration ?? { source: danglingMigrations[0], target: activeOn[0] };
  if (source === undefined || target === undefined) return children.flatMap(listArrivalsOf);

  // A failure, or the loss of the source, needs the ordinary recovery.
  if (flags.failed || !flags.migratable || source.unclean) return [];
  // The migration of a guest ends with that of its connection, which could not follow the machine again before.
  if (flags.remoteConnection && (!launcher?.activeOn.includes(target) || launcher.flags.failed)) return [];
  return isOnlineAndClean(target) && !target.pending && !target.status.failStandby
    ? [{ resource, target }]
    : [];
}

/** A resource without any node has to stop in any case. */
export const isDiverted = ({ resource, target }: Arrival): boolean =>
  (resource.assignedNode ?? target) !== target;

/** Whether the actions stop the resource on the source, and not on the target. */
export function isCompleted({ resource, target }: Arrival, actions: readonly Action[]): boolean {
  const stops = actions.filter(action => action.resource === resource && action.task === 'stop');
  return resource.assignedNode === target && stops.length > 0 && stops.every(({ node }) => node !== target);
}

export function keepOnTargets(cluster: Cluster, arrivals: readonly Arrival[]): void {
  if (arrivals.length === 0) return;
  for (const resource of cluster.resources) preferPresentNode(resource);
  for (const { resource, target } of arrivals) {
    keepOnTarget({ resource, target });
    if (resource.flags.remoteConnection && resource.launcher !== undefined)
      keepOnTarget({ resource: resource.launcher, target });
  }
}

/** The targets have more load only for one transition, which must not move a resource without stickiness. */
function preferPresentNode(resource: Resource): void {
  const { kind, children, stickiness, activeOn, allowedNodes } = resource;
  if (kind === 'group') for (const member of children) preferPresentNode(member);
  if (kind !== 'primitive' || stickiness !== 0) return;
  for (const node of activeOn)
    if ((allowedNodes.peek(node)?.score ?? -1) >= 0) addNodeScore(resource, node, 1, 'partial-migration');
}

/** Also postpones a ban, standby or shutdown of the target. */
function keepOnTarget({ resource, target }: Arrival): void {
  if (target.standby || target.shutdown) postponeEvacuation(target);
  for (const { node } of [...resource.allowedNodes.values()])
    if (node !== target) addNodeScore(resource, node, MINUS_INFINITY, 'partial-migration');
  const candidate = resource.allowedNodes.get(target);
  if (candidate !== undefined && candidate.score < 0) setScore(candidate, 0, 'partial-migration');
}

/** The arriving resource may depend on those of the node, so they stay, too. The node gets no others. */
function postponeEvacuation(node: Node): void {
  const isPresent = ({ activeOn, children, launcher }: Resource): boolean =>
    activeOn.includes(node) || children.some(isPresent) || launcher?.activeOn.includes(node) === true;
  node.standby = false;
  node.shutdown = false;
  for (const resource of node.cluster.resources)
    if (!isPresent(resource)) addNodeScore(resource, node, MINUS_INFINITY, 'node-unavailable');
}
