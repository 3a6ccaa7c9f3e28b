/**
 * A move of a connection ends with its stop, which waits for the stop of each blocked resource on the remote node. Such a move
 * never happens, and the other services of the node would be stopped for lack of a connection that can start.
 */
import { MINUS_INFINITY } from '../../model/score.ts';
import { hasOwnStatus } from '../../status/node-state.ts';
import { isOnlineAndClean } from '../model/node.ts';
import type { Resource } from '../model/resource.ts';
import { assignTo } from './assign.ts';
import { addNodeScore } from './node-scores.ts';

/** The blocked resources on the remote node of a connection. */
export function listBlockedBehind({ id, cluster }: Resource): readonly Resource[] {
  const remote = cluster.nodeByName.get(id)?.status;
  if (remote?.kind !== 'remote' || !hasOwnStatus(remote)) return [];
  return remote.activeResources
    .flatMap(status => cluster.resourceByStatus.get(status) ?? [])
    .filter(({ flags }) => flags.blocked && !flags.managed);
}

/** Assigns a working connection to its holder if it cannot move. Returns whether it has done so. */
export function holdConnection(connection: Resource): boolean {
  const { flags, activeOn, nextRole, cluster } = connection;
  if (!flags.remoteConnection || flags.failed || nextRole === 'Stopped') return false;
  const holder = activeOn.length === 1 ? activeOn[0] : undefined;
  if (holder === undefined || !isOnlineAndClean(holder) || holder.shutdown) return false;
  if (listBlockedBehind(connection).length === 0) return false;
  for (const node of cluster.nodes)
    if (node !== holder) addNodeScore(connection, node, MINUS_INFINITY, 'held-connection');
  const candidate = connection.allowedNodes.get(holder) ?? holder.defaultCandidate;
  assignTo(connection, candidate, { force: true, stopIfFail: false });
  return true;
}
