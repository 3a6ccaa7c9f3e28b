/**
 * Turns the separate streams of Corosync into one ordered stream of memberships and messages for the daemons.
 *
 * Corosync delivers messages, changes of the process group and changes of the ring in one order, which is the same on
 * all nodes of a ring (CPG). It reports quorum separately, at any time before or after. The invariants:
 *
 * 1. After each change of the ring, and when a process joins, every process multicasts a greeting. A new membership
 *    takes effect at the last of these greetings, hence at the same place in the order on all nodes. It is computed from
 *    the greetings alone, so it is the same on all nodes. Until then the previous membership continues.
 * 2. A membership has quorum if Corosync has reported quorum to all of its processes for the current ring. A process
 *    whose quorum or node list changes without a new ring sends another greeting.
 * 3. Processes with different memberships or messages before the change of the ring see each other leave, then join.
 *    The same holds for a process that was restarted. A node that was restarted is also reported as left.
 *    If Corosync was stopped in order, its node stays a member for a while; see `absent-nodes.ts`.
 * 4. A process that has not sent anything for some seconds is excluded by a multicast, unless the ring is too slow to
 *    return the observer's own frames. When it reads that message, it reports itself as isolated and rejoins.
 * 5. Processes with incompatible protocol versions are never in one membership; see `protocol.ts`. Nor are two
 *    nodes with one name; see `node-identity.ts`.
 * 6. Each message of this node to all peers or to itself arrives here exactly once and in its order. If the connection
 *    to Corosync was lost, or this node was excluded, it may arrive here only.
 * 7. A change of the ring is reported at once, and again after its membership. Between the two, the peers of the previous
 *    membership may have received different messages. The join of a process is reported in the same way if its membership
 *    takes long: a process that hangs delays it, and the node of the new one must not be fenced for that.
 */

import { assert, unreachable } from '../base/assert.ts';
import { addDuration, earliest, type Instant, milliseconds } from '../base/time.ts';
import { updateState } from '../base/turn.ts';
import { type NodeId, type NodeName, nodeId } from '../model/names.ts';
import {
  addAbsences,
  recordDepartures,
  removeOverdueNodes,
  returnDeadline,
  updateAbsentNodes,
} from './absent-nodes.ts';
import { getMembers, reportDepartures } from './departures.ts';
import { greetAgain, greetIfDue } from './greetings.ts';
import { checkLiveness, joinSignOfLife, livenessDeadline, transmitExclusion } from './liveness.ts';
import { fillNames, identifyNodes, isNamed, selectUniqueNames } from './node-identity.ts';
import type { Greeting, Node, ProcessFrame, ProcessKey } from './process-frames.ts';
import {
  type Effect,
  type Env,
  type Event,
  log,
  NO_CONNECTION,
  NO_REPORT,
  NO_VIEW,
  type Process,
  type ProcessChange,
  type RingChange,
  type State,
  type Turn,
  transmit,
} from './process-group-state.ts';
import { logRefused, reportMembership, reportRingChange } from './process-reports.ts';
import { selectCompatible } from './protocol.ts';
import { hasMajority } from './votes.ts';

const SLOW_JOIN = milliseconds(1000);

export function step<Payload>(
  state: State<Payload>,
  event: Event<Payload>,
  env: Env,
): readonly [State<Payload>, readonly Effect<Payload>[]] {
  const turn: Turn<Payload> = { state, effects: [], env };
  handleEvent(turn, event);

  const { phase, pending, view, membership } = turn.state;
  assert(phase !== 'isolated' || pending.length === 0, 'an isolated node has received its own messages');
  assert(phase !== 'isolated' || membership?.quorate !== true, 'an isolated node has no quorum');
  assert(
    phase !== 'joined' || view.quorate || membership?.quorate === false,
    'quorum needs the reports of all processes',
  );
  return [turn.state, turn.effects];
}

export function deadline<Payload>(state: State<Payload>): Instant | undefined {
  const { isolatedAt, searchEnd, slowJoinAt, absentNodes } = state;
  return earliest(isolatedAt, searchEnd, slowJoinAt, livenessDeadline(state), returnDeadline(absentNodes));
}

function handleEvent<Payload>(turn: Turn<Payload>, event: Event<Payload>): void {
  switch (event.kind) {
    case 'connected':
      connect(turn, event.self);
      break;
    case 'disconnected':
      disconnect(turn);
      break;
    case 'reconfigured':
      greetAgain(turn);
      break;
    case 'quorum':
      updateState(turn, { quorum: { ring: event.ring, quorate: event.quorate } });
      greetIfDue(turn);
      break;
    case 'send':
      sendPayload(turn, event.payload, event.to);
      break;
    case 'tick':
      handleTick(turn);
      break;
    case 'frame':
      handleFrame(turn, event.from, event.frame);
      break;
    case 'processes':
      handleProcesses(turn, event);
      break;
    case 'ring':
      handleRing(turn, event);
      break;
    default:
      unreachable(event);
  }
}

function connect<Payload>(turn: Turn<Payload>, self: ProcessKey): void {
  const { now, reconnectTime } = turn.env;
  updateState(turn, { ...NO_CONNECTION, self, lastTickAt: now, lastAliveAt: now });

  // After an earlier membership, Corosync has been restarted and may not have found the other nodes yet: see `isSearching`.
  if (turn.state.membership !== undefined) updateState(turn, { searchEnd: addDuration(now, reconnectTime) });
  startIncarnation(turn);
}

function startIncarnation<Payload>(turn: Turn<Payload>): void {
  const incarnation = turn.env.random.next().toString(16);
  updateState(turn, { incarnation, greetingCount: 0, announced: NO_REPORT, previous: '' });
}

function disconnect<Payload>(turn: Turn<Payload>): void {
  updateState(turn, { ...NO_CONNECTION, self: undefined, searchEnd: undefined });

  // The daemons keep their membership for a while, so that a short restart of Corosync stops no service. A second loss of
  // the connection does not extend that time, because the peers wait only so long for this node.
  if (turn.state.phase !== 'joined') return;
  updateState(turn, { phase: 'reconnecting', isolatedAt: addDuration(turn.env.now, turn.env.reconnectTime) });
}

/** Reports this node as alone, and delivers its pending messages to itself. */
function isolate<Payload>(turn: Turn<Payload>, members: readonly Node[]): void {
  const { pending } = turn.state;
  const { name } = turn.env.node;
  updateState(turn, { phase: 'isolated', isolatedAt: undefined, pending: [], view: NO_VIEW });
  const { configuredNodes } = turn.env;
  reportMembership(turn, { members, peers: [name], quorate: false, configuredNodes });
  reportRingChange(turn, false);

  // Rule 6. These messages follow the new membership: a daemon must not take their arrival as a proof that the peers have
  // them.
  for (const payload of pending) turn.effects.push({ kind: 'message', from: name, payload });
}

// Sending

function sendPayload<Payload>(turn: Turn<Payload>, payload: Payload, to: NodeName | undefined): void {
  const { phase, pending } = turn.state;
  const { name } = turn.env.node;
  const isForSelf = to === undefined || to === name;
  if (phase === 'joined') transmit(turn, { kind: 'payload', payload, ...(to === undefined ? {} : { to }) });

  // Rule 6: a message stays pending until it returns, because the connection can end before that.
  if (!isForSelf) return;
  if (phase === 'isolated') turn.effects.push({ kind: 'message', from: name, payload });
  else updateState(turn, { pending: [...pending, payload] });
}

// The ordered stream

function handleRing<Payload>(turn: Turn<Payload>, change: RingChange): void {
  const { view, names } = turn.state;
  const { ring } = change;
  const members = fillNames(change.members, names);
  // A new client receives the current ring, and may receive it again.
  if (ring === turn.state.ring) return;

  // Rule 3: the next greeting says which messages this process has received up to this place in the order.
  const previous = view.id === '' ? '' : `${view.id}/${view.history}`;
  const absentNodes = updateAbsentNodes(
    turn.state.absentNodes,
    { previous: turn.state.ringMembers, next: members },
    turn.env,
  );
  updateState(turn, { ring, ringMembers: members, absentNodes, previous, isViewOutdated: true });

  // Rule 7: the old membership continues until the last greeting, although some of its peers may be gone.
  if (turn.state.phase === 'joined') reportRingChange(turn, true);
  awaitGreetings(turn);
  greetIfDue(turn);
}

function handleProcesses<Payload>(
  turn: Turn<Payload>,
  { present, joined, ringChanged }: ProcessChange,
): void {
  const { processes, absentNodes } = turn.state;

  // A process that leaves before its node can mean a restart of Corosync. One that leaves with its node means a failure.
  if (!ringChanged) {
    const departed = [...processes]
      .filter(([key, { hasSentFarewell }]) => !present.includes(key) && !hasSentFarewell)
      .map(([key]) => key);
    updateState(turn, { absentNodes: recordDepartures(absentNodes, departed.map(nodeIdOf), turn.env.now) });
  }

  // A restarted process can have its old key. It must not inherit the greeting or the exclusion of its predecessor.
  const created: Process = { isExcluded: false, hasSentFarewell: false, silentTicks: 0 };
  const continuing = new Map([...processes].filter(([key]) => !joined.includes(key)));
  updateState(turn, { processes: new Map(present.map(key => [key, continuing.get(key) ?? created])) });

  // Until the new ring is reported, no greeting counts.
  if (ringChanged) {
    updateState(turn, { ring: 0 });
    return;
  }

  // A departure needs no new greetings: the remaining processes have all received the same ones.
  if (joined.length === 0) {
    installIfComplete(turn);
    return;
  }

  // The new process has received none of the earlier greetings, and must compute the same membership.
  awaitGreetings(turn);
  const slowJoinAt = turn.state.slowJoinAt ?? addDuration(turn.env.now, SLOW_JOIN);
  if (turn.state.phase === 'joined') updateState(turn, { slowJoinAt });
  greetAgain(turn);
}

const nodeIdOf = (key: ProcessKey): NodeId => nodeId(key.slice(0, key.indexOf(':')));

/** From now on, a new greeting of every process is needed for a new membership. */
function awaitGreetings<Payload>(turn: Turn<Payload>): void {
  const processes = new Map<ProcessKey, Process>();
  for (const [key, { greeting, isExcluded, ...facts }] of turn.state.processes) {
    processes.set(key, { ...facts, isExcluded: false });
    // Processes that have just joined do not know about the exclusion.
    if (isExcluded) transmitExclusion(turn, key, greeting);
  }
  updateState(turn, { processes });
}

function handleFrame<Payload>(turn: Turn<Payload>, from: ProcessKey, frame: ProcessFrame<Payload>): void {
  const process = turn.state.processes.get(from);
  if (process === undefined) return;
  if (process.silentTicks > 0) updateProcess(turn, from, { silentTicks: 0 });

  switch (frame.kind) {
    case 'greeting':
      // The quorum in a late greeting is that of an earlier ring, which may have had more nodes.
      if (frame.ring !== turn.state.ring) break;
      updateProcess(turn, from, { greeting: frame, isExcluded: false });
      adoptAbsentNodes(turn, frame);
      installIfComplete(turn);
      break;
    case 'payload':
      handlePayload(turn, from, frame);
      break;
    case 'exclude':
      exclude(turn, frame.process, frame.incarnation);
      break;
    case 'farewell':
      updateProcess(turn, from, { hasSentFarewell: true });
      break;
    case 'alive':
      joinSignOfLife(turn);
      break;
    default:
      unreachable(frame);
  }
}

/** A node that this process has reported as lost stays lost. */
function adoptAbsentNodes<Payload>(turn: Turn<Payload>, greeting: Greeting): void {
  const { absentNodes, membership } = turn.state;
  const absences = (greeting.absentNodes ?? []).filter(
    ({ node }) => membership?.members.some(({ id }) => id === node.id) ?? true,
  );
  if (absences.length > 0) updateState(turn, { absentNodes: addAbsences(absentNodes, absences, turn.env) });
}

function updateProcess<Payload>(turn: Turn<Payload>, key: ProcessKey, change: Partial<Process>): void {
  const process = turn.state.processes.get(key);
  if (process === undefined) return;
  updateState(turn, { processes: new Map(turn.state.processes).set(key, { ...process, ...change }) });
}

type PayloadFrame<Payload> = Extract<ProcessFrame<Payload>, { readonly kind: 'payload' }>;

function handlePayload<Payload>(
  turn: Turn<Payload>,
  from: ProcessKey,
  { to, payload }: PayloadFrame<Payload>,
): void {
  const { view, pending, self } = turn.state;

  // The sender is excluded, refused, or not in a membership yet. The daemons must get messages only from their peers.
  const sender = view.processes.get(from);
  if (sender === undefined) return;

  // A message for another node counts, too. Otherwise two members of one view would have different histories.
  const history = (Math.imul(view.history, 31) + Number(sender.node.id)) | 0;
  updateState(turn, { view: { ...view, history } });

  // Corosync keeps the order of one sender, so a message of this process is its oldest pending one.
  const isReceiver = to === undefined || to === turn.env.node.name;
  if (isReceiver && from === self) updateState(turn, { pending: pending.slice(1) });
  if (isReceiver) turn.effects.push({ kind: 'message', from: sender.node.name, payload });
}

// Memberships

/** Rule 1: changes the membership when all processes have sent their greeting. */
function installIfComplete<Payload>(turn: Turn<Payload>): void {
  const { processes, self = '', ring, phase, incarnation } = turn.state;

  // An excluded process hangs, so a membership that waited for its greeting might never come.
  const greetings = new Map<ProcessKey, Greeting>();
  for (const [key, { greeting, isExcluded }] of processes) {
    if (isExcluded) continue;
    if (greeting === undefined) return;
    greetings.set(key, greeting);
  }

  // After an exclusion this process waits for its new greeting.
  if (ring === 0 || greetings.get(self)?.incarnation !== incarnation) return;

  const compatible = selectUniqueNames(selectCompatible(greetings));
  logRefused(turn, greetings, compatible);
  if (!compatible.has(self)) {
    // A DC fences members without `pacemakerd` even without quorum. These are the nodes of the working cluster.
    isolate(turn, [turn.env.node]);
    return;
  }

  // Rule 2: Corosync reports quorum to each node at another time. Only the greetings give all nodes the same result.
  const quorate = compatible.values().every(greeting => greeting.quorate);
  if (quorate && isSearching(turn)) return;

  if (phase === 'reconnecting') {
    // A restarted Corosync is alone at first. Services continue until it has had the time to find the other nodes.
    if (processes.size === 1 && !quorate && !isIsolationDue(turn)) return;

    // This node has missed the messages of its peers, so the daemons must see these leave before they join again.
    isolate(turn, turn.state.membership?.members ?? [turn.env.node]);
  }

  install(turn, compatible, quorate);
}

/**
 * Whether this node is alone because its Corosync has just been restarted. A quorum device may give it quorum before it
 * finds the other nodes: it would fence them.
 */
const isSearching = <Payload>({ state, env }: Turn<Payload>): boolean =>
  state.searchEnd !== undefined && state.ringMembers.length === 1 && env.configuredNodes.length > 1;

const isIsolationDue = <Payload>({ state, env }: Turn<Payload>): boolean =>
  state.isolatedAt !== undefined && state.isolatedAt <= env.now;

function install<Payload>(
  turn: Turn<Payload>,
  processes: ReadonlyMap<ProcessKey, Greeting>,
  quorate: boolean,
): void {
  const id = [...processes.values()]
    .map(({ incarnation, number }) => `${incarnation}.${number}`)
    .sort()
    .join();
  if (id === turn.state.view.id) return;

  const greetings = [...processes.values()];
  assert(processes.has(turn.state.self ?? ''), 'a process is in its own membership');
  assert(
    greetings.every(({ ring }) => ring === turn.state.ring),
    'a membership has the greetings of one ring',
  );

  const { members, configuredNodes } = identifyNodes(turn.state.ringMembers, greetings, turn.state.names);
  const names = new Map([...turn.state.names, ...greetings.map(({ node }) => [node.id, node.name] as const)]);
  updateState(turn, { ringMembers: members, names });
  const peers = [...new Set(greetings.map(({ node }) => node.name))].sort();

  // A member that the daemons do not see may have a newer CIB.
  const hasQuorum = quorate && (members.every(isNamed) || hasMajority(peers, configuredNodes));

  reportDepartures(turn, processes, hasQuorum);
  updateState(turn, {
    phase: 'joined',
    isViewOutdated: false,
    view: { id, processes, quorate, history: 0 },
  });
  reportMembership(turn, { members: getMembers(turn.state), peers, quorate: hasQuorum, configuredNodes });
  reportRingChange(turn, false);
}

// Silent processes

function handleTick<Payload>(turn: Turn<Payload>): void {
  if (isIsolationDue(turn)) {
    isolate(turn, [turn.env.node]);
    // A restarted Corosync that is still alone has had its time, so its membership counts now.
    installIfComplete(turn);
  }

  const { slowJoinAt } = turn.state;
  if (slowJoinAt !== undefined && slowJoinAt <= turn.env.now) reportRingChange(turn, true);
  endSearchIfDue(turn);
  removeOverdueAbsentNodes(turn);
  checkLiveness(turn);
}

function endSearchIfDue<Payload>(turn: Turn<Payload>): void {
  const { searchEnd } = turn.state;
  if (searchEnd === undefined || searchEnd > turn.env.now) return;
  updateState(turn, { searchEnd: undefined });
  installIfComplete(turn);
}

function removeOverdueAbsentNodes<Payload>(turn: Turn<Payload>): void {
  const { absentNodes, membership } = turn.state;
  const remaining = removeOverdueNodes(absentNodes, turn.env.now);
  if (remaining.nodes.size === absentNodes.nodes.size) return;
  updateState(turn, { absentNodes: remaining });

  // An absent node that has not returned in time is no member any more. The daemons then treat it as lost.
  if (membership === undefined) return;
  const members = membership.members.filter(
    ({ id }) => !absentNodes.nodes.has(id) || remaining.nodes.has(id),
  );
  reportMembership(turn, { ...membership, members });
}

function exclude<Payload>(turn: Turn<Payload>, key: ProcessKey, incarnation: string): void {
  const process = turn.state.processes.get(key);
  if (process === undefined || process.isExcluded) return;
  // The process has rejoined since.
  if (process.greeting !== undefined && process.greeting.incarnation !== incarnation) return;
  updateProcess(turn, key, { isExcluded: true });

  // The peers drop the messages of this process from this place in the order. With a new incarnation, it rejoins
  // like a restarted process, and a second exclusion of the old one cannot hit it.
  if (key === turn.state.self) {
    log(turn, 'warning', 'this process did not respond and was excluded from the cluster; it rejoins');
    startIncarnation(turn);
    if (turn.state.phase === 'joined') isolate(turn, turn.state.ringMembers);
    greetIfDue(turn);
    return;
  }

  const name = process.greeting?.node.name ?? key;
  log(turn, 'warning', `pacemakerd on ${name} does not respond and is excluded`);
  installIfComplete(turn);
}
