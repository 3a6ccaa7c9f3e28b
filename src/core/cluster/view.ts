/** The membership of the cluster, and the changes from one view to the next. */
import { addDuration, type Duration, type Instant } from '../base/time.ts';
import type { NodeId, NodeName } from '../model/names.ts';

/** `members` are the nodes that are up; `peers` are those of them with a running `pacemakerd`. */
export interface View {
  readonly members: ReadonlyMap<NodeName, NodeId>;
  readonly peers: ReadonlySet<NodeName>;
  /**
   * Members without a running `pacemakerd`, with the end of its grace period. It may be starting while the executor keeps
   * the node's services running. After this time the node counts as lost.
   */
  readonly graceEnds: ReadonlyMap<NodeName, Instant>;
  readonly quorate: boolean;
}

export const EMPTY_VIEW: View = {
  members: new Map(),
  peers: new Set(),
  graceEnds: new Map(),
  quorate: false,
};

export interface MembershipReport {
  readonly members: readonly { readonly id: NodeId; readonly name: NodeName }[];
  readonly peers: readonly NodeName[];
  readonly quorate: boolean;
}

/** Time for the start of a `pacemakerd` while its node is already or still a member. */
export interface GracePeriod {
  readonly now: Instant;
  readonly gracePeriod: Duration;
}

export function updateView(
  previous: View,
  report: MembershipReport,
  { now, gracePeriod }: GracePeriod,
): View {
  const members = new Map(report.members.map(({ name, id }) => [name, id]));
  const peers = new Set(report.peers);

  const graceEnds = new Map<NodeName, Instant>();
  for (const name of members.keys()) {
    if (peers.has(name)) continue;
    // If this `pacemakerd` is new itself, that of a new member may have been replaced at the same time.
    const isNew = previous.peers.has(name) || !previous.members.has(name);
    // A running grace period keeps its end. Otherwise each change of the membership would postpone the node's fencing.
    const graceEnd = isNew ? addDuration(now, gracePeriod) : previous.graceEnds.get(name);
    if (graceEnd !== undefined) graceEnds.set(name, graceEnd);
  }
  return { members, peers, graceEnds, quorate: report.quorate };
}

export const findJoinedPeers = (previous: View, next: View): readonly NodeName[] =>
  [...next.peers].filter(name => !previous.peers.has(name));

/** Includes peers within their grace period. */
export const findDepartedPeers = (previous: View, next: View): readonly NodeName[] =>
  [...previous.peers].filter(name => !next.peers.has(name));
