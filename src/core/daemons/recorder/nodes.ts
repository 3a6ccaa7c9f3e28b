/**
 * Events for nodes: quorum, joins, leaves, losses, fencing, and the attributes and tickets that the cluster acts on.
 *
 * A node counts as gone so that its end is recorded once. The downtime of its services begins when it was last seen,
 * or earlier: at the begin of a pending stop or demotion, or of the failed monitor of a remote node's connection.
 */

import { withEntry, withoutEntry } from '../../base/map-edits.ts';
import { type Instant, instant } from '../../base/time.ts';
import { updateState } from '../../base/turn.ts';
import { findAttempt } from '../../cib/healing-notes.ts';
import { hasIncarnation, isSameBoot, readIncarnation } from '../../cib/incarnations.ts';
import { findNodeState } from '../../cib/node-state.ts';
import { sectionOf } from '../../cib/sections.ts';
import { formatVersion } from '../../cib/version.ts';
import type { ClusterEvent, EventOfKind } from '../../events/event.ts';
import { isTrue } from '../../model/boolean.ts';
import {
  isFailure,
  type OperationRecord,
  readOperationRecords,
} from '../../operation-history/operation-record.ts';
import { attribute, child, idOf, walk, type XmlElement } from '../../xml/element.ts';
import type { EventOf, FencingEnded } from '../daemon-messages.ts';
import { hostNow } from '../host-clock.ts';
import { listChangedChildren } from './changed-children.ts';
import { findHistory, isOnline, isRemote, listLostServices, listNodeStates, nameOf } from './services.ts';
import { listKnownEvents, observeFact, reportFact, type Turn, toPrintableLine } from './state.ts';

/** A key for a fact that all peers observe at this CIB. The version alone is used again after a restart of the whole cluster. */
export const identifyCib = (cib: XmlElement | undefined): string =>
  cib === undefined
    ? ''
    : `${formatVersion(cib)} ${listNodeStates(cib).map(state => attribute(state, 'incarnation'))}`;

const MINUTE_MS = 60_000;
/** The messages that have waited for a new membership arrive within this time of it. */
export const RELEASE_TIME_MS = 1000;

export function observeMembership(turn: Turn, membership: EventOf<'membership'>): void {
  const { membership: previous, cib, arrivals, lastSeen, goneNodes } = turn.state;
  const { now } = turn.env;
  const members = membership.members.map(({ name }) => name);
  const lostNodes = previous?.members.map(({ name }) => name).filter(name => !members.includes(name)) ?? [];

  // A node that is already gone, as after its fencing, keeps the time at which it was last seen.
  const newLastSeen = lostNodes
    .filter(name => !goneNodes.has(name))
    .map(name => [name, dateLoss(lastSeen.get(name), membership, now)] as const);
  updateState(turn, {
    membership,
    membershipAt: now,
    arrivals: new Map(membership.peers.map(name => [name, arrivals.get(name) ?? now])),
    lastSeen: new Map([...lastSeen, ...newLastSeen]),
  });

  // A node that has shut down cleanly is no longer expected, and its end is no loss. Neither is that of a node that has never joined.
  // Before this membership, an expected member has a time in `lastSeen` only if its fencing was requested, or it is already gone.
  for (const node of lostNodes) {
    const state = findNodeState(cib, node);
    if (state !== undefined && attribute(state, 'expected') === 'member')
      observeLoss(turn, node, 'host', { isBeingFenced: lastSeen.has(node) });
  }

  // A first membership with quorum is no event.
  const hadQuorum = previous?.quorate ?? true;
  if (membership.quorate !== hadQuorum) observeQuorum(turn, membership);
}

/** When a node that this membership lacks was last seen: one detection time ago, or at a later request for its fencing. */
function dateLoss(
  requestedAt: Instant | undefined,
  membership: EventOf<'membership'>,
  now: Instant,
): Instant {
  const detectedSince = now - (membership.detectionTime ?? 0);

  // A request that Corosync has held for this membership is no sign of life.
  const isSignOfLife = requestedAt !== undefined && now - requestedAt > RELEASE_TIME_MS;
  return instant(Math.max(detectedSince, isSignOfLife ? requestedAt : 0));
}

function observeQuorum(turn: Turn, membership: EventOf<'membership'>): void {
  const members = membership.members.map(({ name }) => name);
  const missing = membership.configuredNodes.map(({ name }) => name).filter(name => !members.includes(name));

  // The quorum can change twice without a change of the CIB, so the key also has the minute.
  const minute = Math.floor(hostNow(turn.env) / MINUTE_MS);
  const key = `${membership.quorate} ${members} ${identifyCib(turn.state.cib)} ${minute}`;
  observeFact(turn, key, { kind: 'quorum', hasQuorum: membership.quorate, members, missing });
}

/**
 * When the node was last seen, by the clock of the host.
 * Without a note, that was one detection time ago: otherwise the membership would have changed.
 */
function findLastSeen({ state, env }: Turn, node: string): Instant {
  const time = hostNow(env);
  const lastSeen = state.lastSeen.get(node) ?? env.now - (state.membership?.detectionTime ?? 0);
  return instant(time - (env.now - lastSeen));
}

/** Marks the node as gone, and returns the services that end with it. */
function markAsGone(turn: Turn, node: string, since: Instant) {
  const { cib, goneNodes, membership } = turn.state;
  updateState(turn, { goneNodes: new Set(goneNodes).add(node) });
  if (cib === undefined) return [];

  // The history of another absent node proves no running copy.
  const absent = listNodeStates(cib)
    .filter(state => !isRemote(state) && !membership?.members.some(({ name }) => name === nameOf(state)))
    .map(nameOf);

  // A remote host that is cut off closes no connection, so the monitor has waited for its timeout.
  const silence = findConnectionFailure(cib, node)?.executionTime ?? 0;
  return listLostServices(cib, {
    node,
    since: instant(since - silence),
    excluded: [...goneNodes, ...absent],
  });
}

/**
 * Records the loss of a node's host, of its `pacemakerd`, or of the connection to a remote node.
 * `isBeingFenced`: the fencing was requested first. The readers of the record then take the loss for an effect of that request,
 * and neither for a fault nor for the cause of another incident.
 */
function observeLoss(
  turn: Turn,
  node: string,
  part: EventOfKind<'lost'>['part'],
  { isBeingFenced } = { isBeingFenced: false },
): void {
  const { cib, membership, goneNodes } = turn.state;

  // The membership and the CIB both show one loss.
  if (goneNodes.has(node)) return;

  // The loss of a host is noticed only after the detection time. With the loss of another part, the node is last seen now, and
  // `findLastSeen` would return that time, too. `markAsGone` then dates a lost connection back by the duration of its failed monitor.
  if (part !== 'host') updateState(turn, { lastSeen: withEntry(turn.state.lastSeen, node, turn.env.now) });
  const since = part === 'host' ? findLastSeen(turn, node) : hostNow(turn.env);
  const servicesOfNode = markAsGone(turn, node, since);

  // Without its `pacemakerd`, the services of a node continue, so this event begins no downtime. If the node is fenced, the event
  // of that fencing has the services. It dates their downtime from this loss, since no later sign of life is noted for a gone node.
  const services = part === 'pacemakerd' ? [] : servicesOfNode;

  // Each side of a split records its own view, so the key has the observers.
  const observers = membership?.peers ?? [];
  observeFact(turn, `${node} ${observers} ${identifyCib(cib)}`, {
    kind: 'lost',
    node,
    part,
    hasQuorum: membership?.quorate === true,
    observers,
    services,
    ...(isBeingFenced && { isBeingFenced }),
  });
}

/**
 * Notes the target of a fencing as last seen now: it runs at least until the request.
 * A join deletes that note, and the next run of a fence agent then sets a new one.
 */
export function noteFencingRequest(turn: Turn, target: string): void {
  const { membership, lastSeen, cib } = turn.state;
  const state = findNodeState(cib, target);
  const isUp =
    state !== undefined && isRemote(state)
      ? isOnline(state)
      : membership?.members.some(({ name }) => name === target);

  // A lost node that is back has rebooted, or has stopped its services.
  // An earlier request that is still pending may have switched it off.
  if (isUp && !turn.state.goneNodes.has(target) && !lastSeen.has(target))
    updateState(turn, { lastSeen: withEntry(lastSeen, target, turn.env.now) });
}

/** After so many failed fencings without another event, the same failure is recorded once in the interval. */
const REPEATED_FAILURES = { count: 10, intervalMs: 3_600_000 };

/**
 * Whether the last events are all failed fencings, and a recent one equals this one.
 * The DC never stops trying, and its attempts must not push other events out of the record.
 */
function isRepeatedFailure(
  turn: Turn,
  { target, client }: FencingEnded,
  reason: string | undefined,
): boolean {
  const { count, intervalMs } = REPEATED_FAILURES;
  const failures = listKnownEvents(turn)
    .slice(-count)
    .flatMap(event => (event.kind === 'fencing' && event.failure !== undefined ? event : []));
  if (failures.length < count) return false;

  const same = failures.findLast(
    event => event.node === target && event.client === client && event.failure === reason,
  );
  return same !== undefined && Math.abs(hostNow(turn.env) - same.time) < intervalMs;
}

/** Records the result of a fencing, with the services that it has ended. */
export function observeFencing(turn: Turn, ended: FencingEnded): void {
  const { id, target: node, action, ok, origin, client, delegate, isManual, failure } = ended;

  // After a failure, a node that is not gone has outlived this fencing. So its later loss is a fault, and does not date from the request.
  if (!ok && !turn.state.goneNodes.has(node))
    updateState(turn, { lastSeen: withoutEntry(turn.state.lastSeen, node) });

  const reason = failure && toPrintableLine(failure.reason ?? failure.refusal);
  if (isRepeatedFailure(turn, ended, reason)) return;

  // A late result can name an incarnation that has been replaced since. It ends no service of the present one.
  // A manual confirmation names none if its target still runs, and then ends no service either.
  // Any other result without one counts for the present one.
  const isPresentTarget =
    ended.targetIncarnation === undefined
      ? !isManual
      : ended.targetIncarnation === readIncarnation(turn.state.cib, node);
  const hasEndedNode = ok && action !== 'on' && isPresentTarget;
  const lastSeen = hasEndedNode ? findLastSeen(turn, node) : undefined;
  const services = lastSeen === undefined ? [] : markAsGone(turn, node, lastSeen);

  observeFact(turn, `${id} ${ok}`, {
    kind: 'fencing',
    node,
    action,
    origin,
    client,
    // The delegate of a manual confirmation is a placeholder, and no node.
    ...(isManual ? { isManual } : delegate !== undefined && { delegate }),
    ...(reason !== undefined && { failure: reason }),
    services,
    // A node without an incarnation has never joined, so no time is known at which it has run.
    ...(lastSeen !== undefined && hasIncarnation(turn.state.cib, node) && { lastSeen }),
  });
}

export const hasJoined = (state: XmlElement | undefined): boolean =>
  state !== undefined && isOnline(state) && (isRemote(state) || attribute(state, 'join') === 'member');

/** Records the events for the change of a `node_state` from `old` to `state`. */
export function observeNodeState(
  turn: Turn,
  cib: XmlElement,
  old: XmlElement | undefined,
  state: XmlElement,
): void {
  // Most changes are results, which leave the XML attributes of the element alone.
  if (old?.attributes !== state.attributes) observePresence(turn, cib, old, state);

  // The node attributes that come with a join, or go with a departure, are no events.
  if (hasJoined(old) && hasJoined(state)) observeAttributes(turn, cib, old, state);
}

/** Records a join or a departure. `old` is absent for the first `node_state` of a node. */
function observePresence(turn: Turn, cib: XmlElement, old: XmlElement | undefined, state: XmlElement): void {
  const node = nameOf(state);
  const oldIncarnation = old && attribute(old, 'incarnation');
  const incarnation = attribute(state, 'incarnation');
  const isGone = turn.state.goneNodes.has(node);

  // After a quick restart, only the incarnation changes.
  const isJoin = hasJoined(state) && (!hasJoined(old) || oldIncarnation !== incarnation);
  if (isJoin) {
    // A restart is a new `pacemakerd` in the same boot, on a node that has counted as present throughout.
    // After a recorded departure, loss or fencing, the join is a start. Without an old incarnation, nothing shows a reboot.
    const isRestart =
      hasJoined(old) && !isGone && isSameBoot(oldIncarnation ?? incarnation ?? '', incarnation ?? '');
    const howOfMember = isRestart ? 'restart' : 'start';
    const how = isRemote(state) ? 'connection' : howOfMember;
    observeFact(turn, `${node} ${identifyCib(cib)}`, { kind: 'joined', node, how });
    markAsPresent(turn, [node]);
    return;
  }

  // The record already has the loss or the fencing of a node that is gone.
  const hasLeft = old !== undefined && isOnline(old) && !isOnline(state);
  if (hasLeft && !isGone) observeDeparture(turn, cib, state);
}

/** Nodes that have returned before any DC recorded their loss, so that their `node_state` has not changed. */
const listReturnedNodes = ({ state: { goneNodes, membership, cib } }: Turn): readonly string[] =>
  membership?.peers.filter(name => goneNodes.has(name) && hasJoined(findNodeState(cib, name))) ?? [];

/** Records the joins of the returned nodes. The DC calls it before it schedules, because the CIB then has the present joins. */
export function reportReturns(turn: Turn): void {
  const nodes = listReturnedNodes(turn);
  for (const node of nodes) reportFact(turn, { kind: 'joined', node, how: 'start' });
  if (nodes.length > 0) markAsPresent(turn, nodes);
}

/** Marks a returned node as present when the DC's event for its join arrives. */
export function followReturns(turn: Turn, events: readonly ClusterEvent[]): void {
  const nodes = listReturnedNodes(turn).filter(name =>
    events.some(event => event.kind === 'joined' && event.node === name),
  );
  if (nodes.length > 0) markAsPresent(turn, nodes);
}

/** These nodes no longer count as gone or as being fenced. After its join, the results of a node no longer count as late. */
export function markAsPresent(turn: Turn, nodes: readonly string[]): void {
  const { goneNodes, lastSeen, arrivals, cib } = turn.state;
  const isJoined = (name: string): boolean =>
    nodes.includes(name) &&
    (name !== turn.env.node.name || turn.state.isAgreed) &&
    hasJoined(findNodeState(cib, name));
  updateState(turn, {
    arrivals: new Map([...arrivals].map(([name, time]) => [name, isJoined(name) ? instant(0) : time])),
    goneNodes: new Set([...goneNodes].filter(name => !nodes.includes(name))),
    lastSeen: new Map([...lastSeen].filter(([name]) => !nodes.includes(name))),
  });
}

/** Records a node that the CIB no longer has as online: it has left cleanly, or it is lost. */
function observeDeparture(turn: Turn, cib: XmlElement, state: XmlElement): void {
  const node = nameOf(state);
  const key = `${node} ${identifyCib(cib)}`;

  if (isRemote(state)) {
    if (findConnectionFailure(cib, node) !== undefined) observeLoss(turn, node, 'connection');
    else observeFact(turn, key, { kind: 'left', node, isRemote: true });
    return;
  }

  const expected = attribute(state, 'expected');
  if (expected === 'down') observeFact(turn, key, { kind: 'left', node });

  // After a quick reboot, a node gets the DC's write of its own loss. The others have recorded that loss, under another key.
  if (expected === 'member' && node !== turn.env.node.name)
    observeLoss(turn, node, attribute(state, 'in_ccm') === 'false' ? 'host' : 'pacemakerd');
}

/** The monitor of a remote node's connection that has failed since its last start. */
const findConnectionFailure = (cib: XmlElement, node: string): OperationRecord | undefined =>
  listNodeStates(cib)
    .flatMap(state => {
      const history = findHistory(state, node);
      const records = history === undefined ? [] : readOperationRecords(history);
      const lastStart =
        records.find(record => record.operation === 'start' && !isFailure(record))?.call ?? -1;
      return records.filter(record => record.interval > 0 && isFailure(record) && record.call > lastStart);
    })
    .at(0);

const RECORDED_ATTRIBUTE = /^(?:standby|maintenance|shutdown|terminate|#health.*|master-.*|fail-count-.*)$/;

function readAttributes(attributes: XmlElement | undefined): ReadonlyMap<string, string | undefined> {
  const pairs = [...(attributes === undefined ? [] : walk(attributes))].map(
    pair => [attribute(pair, 'name') ?? '', attribute(pair, 'value')] as const,
  );
  return new Map(pairs.filter(([name]) => RECORDED_ATTRIBUTE.test(name)));
}

/** Records the changes of the node attributes that the cluster acts on. */
function observeAttributes(
  turn: Turn,
  cib: XmlElement,
  old: XmlElement | undefined,
  state: XmlElement,
): void {
  const oldSection = old && child(old, 'transient_attributes');
  const section = child(state, 'transient_attributes');
  if (oldSection === section) return;

  // A node that is leaving or gone loses all its attributes, which is no event of its own.
  const node = nameOf(state);
  if (attribute(state, 'expected') === 'down' || turn.state.goneNodes.has(node)) return;

  const before = readAttributes(oldSection);
  const after = readAttributes(section);
  for (const fullName of new Set([...before.keys(), ...after.keys()])) {
    const value = after.get(fullName);
    if (value === before.get(fullName)) continue;

    // Each operation has its own fail count, and a decision names the one that it is based on.
    // So only the deletion of a resource's last one is an event.
    const isFailCount = fullName.startsWith('fail-count-');
    const name = isFailCount ? fullName.replace(/#.*/, '') : fullName;
    if (isFailCount && [...after.keys()].some(other => other.split('#')[0] === name)) continue;

    // Only the request for a shutdown is an event. The value 0 and a deleted attribute are no request.
    if (fullName === 'shutdown' && (value ?? '0') === '0') continue;

    // Each attempt of `self-heal` changes these attributes, and a week of attempts must not fill the record.
    const resource = /^(?:fail-count|master)-(.*)/.exec(name)?.[1];
    if (resource !== undefined && findAttempt(cib, { resource, node }) !== undefined) continue;

    observeFact(turn, `${node} ${name} ${identifyCib(cib)}`, {
      kind: 'attribute',
      node,
      name,
      ...(value !== undefined && { value: toPrintableLine(value) }),
    });
  }
}

function readTicketState(ticket: XmlElement | undefined): EventOfKind<'ticket'>['state'] {
  if (ticket === undefined || !isTrue(attribute(ticket, 'granted'))) return 'revoked';
  return isTrue(attribute(ticket, 'standby')) ? 'standby' : 'granted';
}

export function observeTickets(turn: Turn, before: XmlElement, after: XmlElement): void {
  const findTickets = (cib: XmlElement) => child(sectionOf(cib, 'status') ?? cib, 'tickets');
  for (const [old, current] of listChangedChildren(findTickets(before), findTickets(after))) {
    const [ticket, state] = [idOf(current ?? old ?? after) ?? '', readTicketState(current)];
    if (state !== readTicketState(old))
      observeFact(turn, `${ticket} ${identifyCib(after)}`, { kind: 'ticket', ticket, state });
  }
}
