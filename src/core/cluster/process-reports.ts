/** The effects with which the process group reports memberships and pending changes to the daemons. None is repeated. */
import { updateState } from '../base/turn.ts';
import { isSameNodeName } from '../model/names.ts';
import { computeRestartTime } from './absent-nodes.ts';
import { isNamed } from './node-identity.ts';
import type { Node } from './process-frames.ts';
import type { Membership, Turn } from './process-group-state.ts';

export function reportRingChange<Payload>(turn: Turn<Payload>, isPending: boolean): void {
  updateState(turn, { slowJoinAt: undefined });
  if (turn.state.isRingChangePending === isPending) return;
  updateState(turn, { isRingChangePending: isPending });
  turn.effects.push({ kind: 'ring-change', isPending });
}

const sortByName = (nodes: readonly Node[]): readonly Node[] =>
  [...nodes].sort((left, right) => (left.name < right.name ? -1 : 1));

export function reportMembership<Payload>(
  turn: Turn<Payload>,
  report: Omit<Membership, 'restartTime'>,
): void {
  const restartTime = computeRestartTime(turn.env.reconnectTime);
  const self = turn.env.node;
  const members = report.members.filter(
    node => isNamed(node) && (node.id === self.id || !isSameNodeName(node.name, self.name)),
  );
  const membership = { ...report, members: sortByName(members), restartTime };
  if (areEqual(turn.state.membership, membership)) return;
  updateState(turn, { membership });
  turn.effects.push({ kind: 'membership', membership });
}

const areEqual = (left: Membership | undefined, right: Membership): boolean =>
  JSON.stringify(left) === JSON.stringify(right);
