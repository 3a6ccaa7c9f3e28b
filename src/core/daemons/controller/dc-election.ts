/**
 * Which node is the DC, as seen by this node. Invariants:
 *
 * 1. A vote, or a second DC, ends the current DC's term at that place in the total order of messages. Until the
 *    election is over there is no DC, and no node starts an order of the previous one. So two DCs never act at once.
 * 2. A starting node waits for a DC's offer until `dc-deadtime` is over, or until all expected nodes have announced
 *    that they have no DC.
 * 3. A candidate accepts no offer, and votes again. The offer can be from a DC whose term has ended since, and then the
 *    nodes that have conceded would wait for this candidate until the election times out.
 * 4. A node without an executor votes as if it had just started. A DC without one that is overdue and recorded as down
 *    starts an election when another node has joined.
 * 5. A node that declines to be the DC (`crash-loop.ts`) wins only if all peers decline. Then there is no DC.
 */

import { addDuration, milliseconds } from '../../base/time.ts';
import { updateState } from '../../base/turn.ts';
import * as election from '../../cluster/election.ts';
import type { ControllerMessage } from '../../messages/controller.ts';
import type { NodeName } from '../../model/names.ts';
import { FEATURE_SET } from '../../model/version.ts';
import { element } from '../../xml/element.ts';
import { createDcState } from './dc/dc-state.ts';
import { isOverdue, offerJoin } from './dc/joins.ts';
import { readNodeField } from './node/history.ts';
import { onAllNodes } from './node/served-node.ts';
import { dropWaitingOrders } from './node/waiting-orders.ts';
import { log, multicast, send, type Turn, writeCib } from './turn.ts';

/** Announces to all peers that this node has no DC. */
export function announceNode(turn: Turn): void {
  const { startedAt, options, dc, cib, dcDeadline, view } = turn.state;
  if (dc !== undefined || cib === undefined || startedAt === undefined) return;

  // The first membership can be late, for example while the node waits for `sbd`.
  if (view.peers.size > 0)
    updateState(turn, { dcDeadline: dcDeadline ?? addDuration(turn.env.now, options.dcDeadtime) });
  multicast(turn, { kind: 'join_announce' });
}

export function recordPeerWithoutDc(turn: Turn, peer: NodeName): void {
  updateState(turn, { peersWithoutDc: new Set(turn.state.peersWithoutDc).add(peer) });
}

/** Invariant 2: a vote ends the term of a working DC, so a starting node votes only if none has answered. */
export function startElectionIfDue(turn: Turn): void {
  const { dc, dcDeadline, view, peersWithoutDc, configuredNodes } = turn.state;
  if (dc !== undefined || dcDeadline === undefined || turn.state.election.kind !== 'none') return;

  const isComplete = view.peers.size >= Math.max(1, configuredNodes.length);
  const hasNobodyDc = [...view.peers].every(name => peersWithoutDc.has(name));
  if ((isComplete && hasNobodyDc) || dcDeadline <= turn.env.now) startElection(turn);
}

/** Invariant 4. An overdue DC that is still expected to be up continues: a new DC would renew the limit that has it fenced. */
export function resignIfDown(turn: Turn): void {
  const { dcState, cib, local } = turn.state;
  const { id, name } = turn.env.node;
  if (dcState === undefined || local.executor === 'ready' || !isOverdue(turn.state, name)) return;
  if (readNodeField(cib, id, 'expected') !== 'down') return;

  // Without a joined node, no other DC could do better.
  if (![...dcState.joins.values()].some(({ phase }) => phase === 'confirmed')) return;

  log(turn, 'notice', 'pacemaker-execd does not work: starting the election of another DC');
  startElection(turn);
}

export function startElection(turn: Turn): void {
  clearDc(turn);
  if (turn.state.cib !== undefined) stepElection(turn, { kind: 'begin' });
}

/** Ends the term of the DC on this node, and with it the orders that have not started (invariant 1). */
function clearDc(turn: Turn): void {
  if (turn.state.dcState !== undefined) log(turn, 'notice', 'this node is no longer the DC');
  updateState(turn, { dc: undefined, join: undefined, dcState: undefined, dcDeadline: undefined });
  onAllNodes(turn, dropWaitingOrders);
}

type Vote = Extract<ControllerMessage, { readonly kind: 'vote' }>;

export function handleVote(turn: Turn, from: NodeName, vote: Vote): void {
  if (from === turn.env.node.name || turn.state.cib === undefined) return;
  if (turn.state.dc !== undefined) clearDc(turn);
  const { round, featureSet, uptime, declines = false } = vote;
  stepElection(turn, { kind: 'vote', from, round, credentials: { featureSet, uptime, declines } });
}

/** Passes an event to the election (`core/cluster/election.ts`), and carries out its effects. */
export function stepElection(turn: Turn, event: election.Event): void {
  const { view, options, local, crashLoop } = turn.state;

  // The longest uptime wins, so a node without an executor loses (invariant 4).
  const startedAt = local.executor === 'ready' ? turn.state.startedAt : undefined;
  const [state, effects] = election.step(turn.state.election, event, {
    now: turn.env.now,
    self: turn.env.node.name,
    credentials: {
      featureSet: FEATURE_SET,
      uptime: milliseconds(turn.env.now - (startedAt ?? turn.env.now)),
      ...(crashLoop !== undefined && { declines: true }),
    },
    peers: view.peers,
    timeout: options.electionTimeout,
  });
  updateState(turn, { election: state });

  for (const effect of effects) {
    switch (effect.kind) {
      case 'vote':
        multicast(turn, { kind: 'vote', round: effect.round, ...effect.credentials });
        break;
      case 'no-vote':
        send(turn, effect.to, { kind: 'no-vote', owner: effect.to, round: effect.round });
        break;
      case 'won':
        if (crashLoop === undefined) becomeDc(turn);
        else stayWithoutDc(turn);
        break;
    }
  }
}

function stayWithoutDc(turn: Turn): void {
  log(turn, 'crit', 'all nodes decline to be the DC: nothing is recovered or fenced');
  clearDc(turn);
  const input = element('cib', { 'dc-uuid': '0', 'have-quorum': turn.state.view.quorate ? '1' : '0' });
  writeCib(turn, { operation: 'modify', input }, { kind: 'other' });
}

/** Starts an election when this node no longer declines. A node that has not voted yet still waits for a DC's offer. */
export function renewCandidacy(turn: Turn): void {
  const { dc, dcDeadline, election } = turn.state;
  if (dc !== undefined || (dcDeadline !== undefined && election.kind === 'none')) return;

  // A running election would keep the previous credentials.
  stepElection(turn, { kind: 'settled' });
  startElection(turn);
}

function becomeDc(turn: Turn): void {
  log(turn, 'notice', 'this node is the DC');
  updateState(turn, {
    dc: turn.env.node.name,
    dcDeadline: undefined,
    join: undefined,
    dcState: createDcState(createUuid(turn), turn.env.now),
    peersWithoutDc: new Set(),
  });
  offerJoin(turn, [...turn.state.view.peers]);
}

function createUuid({ env }: Turn): string {
  const digits = Array.from({ length: 32 }, () => env.random.below(16).toString(16)).join('');
  return digits.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5');
}

/** The sender of an offer is the DC. If this node has another one, an election decides between them. */
export function handleJoinOffer(turn: Turn, from: NodeName, joinId: number): void {
  const { dc, view, cib } = turn.state;
  // A node without a CIB cannot join, and announces itself when it has one. A sender that has left cannot be the DC.
  if (cib === undefined || !view.peers.has(from)) return;

  // Two partitions have merged. Following both DCs could start a service twice (invariant 1).
  if (dc !== undefined && dc !== from) {
    log(turn, 'notice', `two DCs, ${from} and ${dc}: starting an election`);
    startElection(turn);
    return;
  }

  // The vote of this node ends the term in which the offer was sent, or the sender has missed that vote (invariant 3).
  if (turn.state.election.kind === 'voting') {
    startElection(turn);
    return;
  }

  // A node that has conceded would otherwise vote again when the election times out, and end the term of this DC.
  stepElection(turn, { kind: 'settled' });
  if (dc !== from) log(turn, 'notice', `the DC is ${from}`);
  updateState(turn, {
    dc: from,
    dcDeadline: undefined,
    join: { id: joinId, phase: 'offered' },
    // A member that has not joined at its limit is fenced. A DC that wins again keeps these limits, so that elections do not put
    // that off. Any other node drops them: they would be outdated in its next term as the DC.
    joinLimits: from === turn.env.node.name ? turn.state.joinLimits : new Map(),
    peersWithoutDc: new Set(),
  });
}
