/** The effects with which the process group reports memberships and pending changes to the daemons. None is repeated. */
import { updateState } from '../base/turn.ts';
import { isSameNodeName } from '../model/names.ts';
import { computeRestartTime } from './absent-nodes.ts';
import { isNamed } from './node-identity.ts';
import type { Greeting, Node, ProcessKey } from './process-frames.ts';
import { log, type Membership, type Turn } from './process-group-state.ts';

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

  // The daemons address nodes by name. So a member without a name is left out, and so is another host with this node's name.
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

/** Logs why a process is not in the membership, once for each of its incarnations. */
export function logRefused<Payload>(
  turn: Turn<Payload>,
  greetings: ReadonlyMap<ProcessKey, Greeting>,
  compatible: ReadonlyMap<ProcessKey, Greeting>,
): void {
  const [member] = compatible.values();
  if (member === undefined || greetings.size === compatible.size) return;

  const refused = new Set(turn.state.refused);
  const outdated = greetings.values().find(({ protocol }) => protocol.version < turn.env.protocol.oldest);
  const remedy =
    outdated === undefined
      ? 'Install the same release on all nodes'
      : `The release on ${outdated.node.name} is too old: stop Pacemaker there, and install this one`;

  for (const [key, { incarnation, node, protocol }] of greetings) {
    if (compatible.has(key) || refused.has(incarnation)) continue;
    refused.add(incarnation);
    const namesake = compatible.values().find(other => isSameNodeName(other.node.name, node.name))?.node;
    const reason =
      namesake !== undefined && namesake.id !== node.id
        ? `the nodes with the ids ${node.id} and ${namesake.id} have this name. Give each node its own name in corosync.conf`
        : `it uses protocol version ${protocol.version}, ${member.node.name} uses version ${member.protocol.version}. ${remedy}`;
    log(turn, 'err', `${node.name} cannot join the cluster: ${reason}`);
  }
  updateState(turn, { refused });
}
