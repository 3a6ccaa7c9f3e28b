/** Finds the peers and nodes that have left and returned between two memberships: see rule 3 of `process-group.ts`. */
import { updateState } from '../base/turn.ts';
import { isSameNodeName, type NodeId, type NodeName } from '../model/names.ts';
import type { Greeting, Node, ProcessKey } from './process-frames.ts';
import type { Membership, State, Turn } from './process-group-state.ts';
import { reportMembership } from './process-reports.ts';
import { hasMajority } from './votes.ts';

/** An absent node may have returned with another id. */
export const getMembers = <Payload>({ ringMembers, absentNodes }: State<Payload>): readonly Node[] => [
  ...ringMembers,
  ...[...absentNodes.nodes.values()]
    .map(({ node }) => node)
    .filter(({ name }) => !ringMembers.some(member => isSameNodeName(member.name, name))),
];

/** Reports processes and nodes as left that were restarted, or have another history or id. */
export function reportDepartures<Payload>(
  turn: Turn<Payload>,
  next: ReadonlyMap<ProcessKey, Greeting>,
  quorate: boolean,
): void {
  const { view, previous, isViewOutdated, membership, self } = turn.state;
  const restartedNodes = updateBoots(turn, next);

  // Suppose node3 was cut off, has missed a write, and is back before the next membership. The list of peers is the same,
  // but its CIB is not. So a peer continues only if it is the same process and has received the same messages.
  const continuing = new Set<NodeName>([turn.env.node.name]);
  for (const [key, greeting] of next) {
    const isSameProcess = view.processes.get(key)?.incarnation === greeting.incarnation;
    const hasSameHistory = !isViewOutdated || greeting.previous === previous;
    if (isSameProcess && hasSameHistory) continuing.add(greeting.node.name);
  }
  if (membership === undefined) return;

  // The next membership shows all other departures by itself. It would hide those of nodes that are back already.
  const hasRejoined = [...next].some(
    ([key, { node }]) => key !== self && membership.peers.includes(node.name) && !continuing.has(node.name),
  );
  const hasNewId = ({ id, name }: Node) =>
    turn.state.ringMembers.some(node => node.name === name && node.id !== id);
  const members = membership.members.filter(node => !restartedNodes.has(node.id) && !hasNewId(node));
  if (!hasRejoined && members.length === membership.members.length) return;

  const peers = membership.peers.filter(name => continuing.has(name));
  const hadQuorum = hasKeptQuorum(membership, peers, { hasRingChanged: isViewOutdated });
  reportMembership(turn, { ...membership, members, peers, quorate: quorate && hadQuorum });
}

/** Whether the remaining peers had quorum while the others were gone. No greeting has reported that. */
function hasKeptQuorum(
  { quorate, peers, configuredNodes }: Membership,
  remaining: readonly NodeName[],
  { hasRingChanged }: { readonly hasRingChanged: boolean },
): boolean {
  if (!quorate) return false;
  if (remaining.length === peers.length) return true;

  // Of five nodes, node1 to node3 are peers. While node3 is cut off, it can have quorum with the other two, and start the services.
  // So two of three former peers prove nothing. They must see a loss of quorum, which rejects their waiting starts.
  if (hasRingChanged) return hasMajority(remaining, configuredNodes);

  // Only processes have been replaced, and their nodes have kept their votes in the ring.
  return 2 * remaining.length > peers.length;
}

/** Records the boot ids of the ring's nodes. Returns the nodes whose boot id has changed. */
function updateBoots<Payload>(
  turn: Turn<Payload>,
  next: ReadonlyMap<ProcessKey, Greeting>,
): ReadonlySet<NodeId> {
  const members = new Set(getMembers(turn.state).map(({ id }) => id));
  const boots = new Map([...turn.state.boots].filter(([id]) => members.has(id)));
  const restarted = new Set<NodeId>();
  for (const { node, boot } of next.values()) {
    const previous = boots.get(node.id);
    if (previous !== undefined && previous !== boot) restarted.add(node.id);
    boots.set(node.id, boot);
  }
  updateState(turn, { boots });
  return restarted;
}
