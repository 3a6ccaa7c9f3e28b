/** Which nodes the record has as lost. After a split of two nodes, each has quorum and records the loss of the other. */
import type { ClusterEvent, EventOfKind } from './event.ts';

export type NodeLoss = EventOfKind<'lost' | 'fencing'>;

/** A partition without quorum may itself be the isolated side. After a failed fencing, the node can still be a member. */
export const isNodeLoss = (event: ClusterEvent): event is NodeLoss =>
  event.kind === 'lost'
    ? event.hasQuorum
    : event.kind === 'fencing' && event.action !== 'on' && event.failure === undefined;

/** The winner of a split never joins. It fences the author of its loss, or records the join of that node. */
export function endsLoss(event: ClusterEvent, loss: NodeLoss): boolean {
  if (event.kind === 'settled') return event.closed?.includes(loss.node) === true;
  if (event.kind === 'joined' && event.node === loss.node) return true;
  const isReport = event.kind === 'joined' || (event.kind === 'fencing' && isNodeLoss(event));
  return isReport && loss.kind === 'lost' && event.author === loss.node && event.node === loss.author;
}

/** The open losses after one more event. */
export function followLosses(losses: readonly NodeLoss[], event: ClusterEvent): readonly NodeLoss[] {
  const open = losses.length === 0 ? losses : losses.filter(loss => !endsLoss(event, loss));
  return isNodeLoss(event) ? [...open, event] : open;
}
