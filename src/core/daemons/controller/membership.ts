/** Changes of the cluster membership: their effect on the election, on joins and on the running transition. */

import { withoutEntry } from '../../base/map-edits.ts';
import { seconds } from '../../base/time.ts';
import { updateState } from '../../base/turn.ts';
import { findDepartedPeers, findJoinedPeers, updateView, type View } from '../../cluster/view.ts';
import type { NodeId, NodeName } from '../../model/names.ts';
import { element } from '../../xml/element.ts';
import type { EventOf } from '../daemon-messages.ts';
import { continueLimitsOfShortJoins, deleteJoins, offerJoin } from './dc/joins.ts';
import { completeNodeShutdowns, failActionsOn, isShutDownByTransition } from './dc/results.ts';
import { requestTransition } from './dc/transition-requests.ts';
import { announceNode, startElection, stepElection } from './dc-election.ts';
import { readNodeField } from './node/history.ts';
import { handleQuorumLoss } from './node/own-fencing.ts';
import { onAllNodes } from './node/served-node.ts';
import { rejectOrders } from './node/waiting-orders.ts';
import type { ControllerState } from './state.ts';
import { getDcState, log, sendAlerts, type Turn, updateDcState } from './turn.ts';

const DEFAULT_RESTART_TIME = seconds(10);

export function handleMembership(turn: Turn, event: EventOf<'membership'>): void {
  const previousView = turn.state.view;
  const view = updateView(previousView, event, {
    now: turn.env.now,
    // For so long, a member without `pacemakerd` does not count as lost: that may be restarting.
    gracePeriod: event.restartTime ?? DEFAULT_RESTART_TIME,
  });
  const joined = findJoinedPeers(previousView, view);
  setView(turn, view, joined);
  updateState(turn, { configuredNodes: event.configuredNodes });
  publishMembership(turn);
  sendMembershipAlerts(turn, previousView);

  if (previousView.quorate && !view.quorate) {
    // An order with a `record` is a start, promotion or migration that has a pending record and has not begun. Its confirmation
    // would now come from the minority alone. A confirmed one is rejected, too: without quorum, fewer starts are safe.
    onAllNodes(turn, node => rejectOrders(node, ({ record }) => record !== undefined, 'the quorum was lost'));
    handleQuorumLoss(turn);
  }

  const { dc } = turn.state;
  if (dc !== undefined && !view.peers.has(dc)) {
    log(turn, 'info', `lost the DC ${dc}`);
    startElection(turn);
  } else if (turn.state.election.kind !== 'none') {
    // A candidate would wait for a peer that has left, or that has missed its vote.
    stepElection(turn, { kind: 'peers' });
  } else if (turn.state.dcState !== undefined) {
    updateDcMembership(turn, previousView);
  } else if (dc === undefined && joined.length > 0) {
    // A new peer has missed the earlier announcement. It may be the DC, or wait for the announcements of all nodes.
    announceNode(turn);
  }
}

/** Stores the view, and drops the facts that it outdates. `joined` are the new peers. */
function setView(turn: Turn, view: View, joined: readonly NodeName[]): void {
  const { peersWithoutDc, unrecordedFencings, joinLimits } = turn.state;
  updateState(turn, {
    view,
    hasHadQuorum: turn.state.hasHadQuorum || view.quorate,
    hasMetMajority: turn.state.hasMetMajority && view.quorate,
    hasNewPeers: turn.state.hasNewPeers || joined.length > 0,
    quorumMembers: findQuorumMembers(turn.state, view),
    // A peer that returns may have found a DC meanwhile.
    peersWithoutDc: new Set(
      [...peersWithoutDc].filter(name => view.peers.has(name) && !joined.includes(name)),
    ),
    // A fencing of the storage leaves the incarnation alive. If that joins again, it writes its true history.
    unrecordedFencings: new Map([...unrecordedFencings].filter(([name]) => !joined.includes(name))),
    // A join limit outlasts the restarts of `pacemakerd`, and ends only with the membership of the host.
    joinLimits: new Map([...joinLimits].filter(([name]) => view.members.has(name))),
  });
}

/** Computes `quorumMembers` for the view `next`. */
function findQuorumMembers({ hasCibTerm, cib, quorumMembers }: ControllerState, next: View): Set<NodeName> {
  // Without a term of the CIB, the record of a join can be missing from the CIB that prevails. So no node is added then.
  const isKept = ([name, id]: [NodeName, NodeId]) =>
    hasCibTerm ? readNodeField(cib, id, 'expected') === 'member' : quorumMembers.has(name);
  return new Set([...next.members].filter(isKept).map(([name]) => name));
}

/** The DC's part of a change of the membership. */
function updateDcMembership(turn: Turn, previous: View): void {
  const { view } = turn.state;
  const joined = findJoinedPeers(previous, view);
  const departed = findDepartedPeers(previous, view);
  continueLimitsOfShortJoins(turn, departed);
  deleteJoins(turn, departed);

  // Here actions fail only with their host: the executor continues while `pacemakerd` restarts. If that is not back within
  // its grace period, `handleTick` fails them.
  const lostNodes = [...previous.members.keys()].filter(name => !view.members.has(name));
  failActionsOn(turn, lostNodes);
  completeNodeShutdowns(turn, departed);

  // An order to exit was for the previous `pacemakerd`. It would keep the new one recorded as down.
  updateDcState(turn, { shutdownOrders: joined.reduce(withoutEntry, getDcState(turn).shutdownOrders) });
  offerJoin(turn, joined);

  // A new member without `pacemakerd` cannot run resources yet. The scheduler only has to start its timeout.
  const hasNewMember = [...view.members.keys()].some(name => !previous.members.has(name));
  const startsTimeout = hasNewMember && turn.state.options.nodePendingTimeout > 0;
  const hasUnplannedLoss = [...departed, ...lostNodes].some(name => !isShutDownByTransition(turn, name));

  // The quorum decides what may run, a new peer can take resources, and a lost node needs a recovery. A node that the running
  // transition has shut down is part of its plan.
  if (previous.quorate !== view.quorate || joined.length > 0 || hasUnplannedLoss || startsTimeout)
    requestTransition(turn, 'the membership changed');
}

/** The nodes that were there when this node started count as new. It sends no alert about itself. */
function sendMembershipAlerts(turn: Turn, { members: previousMembers }: View): void {
  const { members } = turn.state.view;
  for (const [node, nodeId] of new Map([...previousMembers, ...members])) {
    const isMember = members.has(node);
    if (node === turn.env.node.name || isMember === previousMembers.has(node)) continue;
    sendAlerts(turn, { kind: 'node', node, nodeId, state: isMember ? 'member' : 'lost' });
  }
}

function publishMembership(turn: Turn): void {
  const { view } = turn.state;
  const nodes = [...view.members].map(([uname, id]) =>
    element('node', { id, uname, peer: view.peers.has(uname) }),
  );
  const body = element('membership', { quorate: view.quorate }, nodes);
  turn.effects.push({ kind: 'publish', topic: 'membership', body });
}
