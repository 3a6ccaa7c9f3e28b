/** Events for nodes: quorum, joins, leaves, losses, fencing, and the attributes and tickets that the cluster acts on. */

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

/** A version alone is used again after a restart of the whole cluster. */
export const identifyCib = (cib: XmlElement | undefined): string =>
  cib === undefined
    ? ''
    : `${formatVersion(cib)} ${listNodeStates(cib).map(state => attribute(state, 'incarnation'))}`;

const MINUTE_MS = 60_000;
/** The messages that have waited for a new membership arrive within this time of it. */
export const RELEASE_TIME_MS = 1000;

export function observeMembership(turn: Turn, membership: EventOf<'membership'>): void {
  const { membership: previous, cib, arrivals, lastSeen } = turn.state;
  const { now } = turn.env;
  const members = membership.members.map(({ name }) => name);
  const lostNodes = previous?.members.map(({ name }) => name).filter(name => !members.includes(name)) ?? [];
  const detectedSince = now - (membership.detectionTime ?? 0);
  // A request for a fencing that Corosync has held for this membership is no sign of life.
  const findSignOfLife = (name: string, time = lastSeen.get(name) ?? 0) =>
    now - time > RELEASE_TIME_MS ? time : 0;
  updateState(turn, {
    membership,
    membershipAt: now,
    arrivals: new Map(membership.peers.map(name => [name, arrivals.get(name) ?? now])),
    lastSeen: new Map([
      ...lastSeen,
      ...lostNodes
        .filter(name => !turn.state.goneNodes.has(name))
        .map(name => [name, instant(Math.max(detectedSince, findSignOfLife(name)))] as const),
    ]),
  });
  for (const node of lostNodes) {
    const state = findNodeState(cib, node);
    if (state !== undefined && attribute(state, 'expected') === 'member')
      observeLoss(turn, node, 'host', { isBeingFenced: lastSeen.has(node) });
  }
  if (membership.quorate === (previous?.quorate ?? true)) return;
  const missing = membership.configuredNodes.map(({ name }) => name).filter(name => !members.includes(name));
  const key = `${membership.quorate} ${members} ${identifyCib(cib)} ${Math.floor(hostNow(turn.env) / MINUTE_MS)}`;
  observeFact(turn, key, { kind: 'quorum', hasQuorum: membership.quorate, members, missing });
}

/** Without a note, the node was alive one detection time ago: otherwise the membership would have changed. */
function findLastSeen({ state, env }: Turn, node: string): Instant {
  const time = hostNow(env);
  const lastSeen = state.lastSeen.get(node) ?? env.now - (state.membership?.detectionTime ?? 0);
  return instant(time - (env.now - lastSeen));
}

/** The services that end with the node. */
function markAsGone(turn: Turn, node: string, since: Instant) {
  const { cib, goneNodes, membership } = turn.state;
  updateState(turn, { goneNodes: new Set(goneNodes).add(node) });
  if (cib === undefined) return [];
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

function observeLoss(
  turn: Turn,
  node: string,
  part: EventOfKind<'lost'>['part'],
  { isBeingFenced } = { isBeingFenced: false },
): void {
  const { cib, membership, goneNodes } = turn.state;
  if (goneNodes.has(node)) return;
  if (part !== 'host') updateState(turn, { lastSeen: new Map(turn.state.lastSeen).set(node, turn.env.now) });
  const observers = membership?.peers ?? [];
  const services = markAsGone(turn, node, part === 'host' ? findLastSeen(turn, node) : hostNow(turn.env));
  const hasQuorum = membership?.quorate === true;
  // Without its `pacemakerd`, the services of a node continue until it is fenced.
  const fact = {
    kind: 'lost',
    node,
    part,
    hasQuorum,
    observers,
    services: part === 'pacemakerd' ? [] : services,
  } as const;
  observeFact(turn, `${node} ${observers} ${identifyCib(cib)}`, {
    ...fact,
    ...(isBeingFenced && { isBeingFenced }),
  });
}

/** The node runs at least until its fencing is requested. If it has joined since, until the next agent runs. */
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
    updateState(turn, { lastSeen: new Map(lastSeen).set(target, turn.env.now) });
}

/** After so many failed fencings without another event, the same failure is recorded once in the interval. */
const REPEATED_FAILURES = { count: 10, intervalMs: 3_600_000 };

/** The DC never stops trying, and its attempts must not push other events out of the record. */
function isRepeatedFailure(
  turn: Turn,
  { target, client }: FencingEnded,
  reason: string | undefined,
): boolean {
  const { count, intervalMs } = REPEATED_FAILURES;
  const failures = listKnownEvents(turn)
    .slice(-count)
    .flatMap(event => (event.kind === 'fencing' && event.failure !== undefined ? event : []));
  const same = failures.findLast(
    event => event.node === target && event.client === client && event.failure === reason,
  );
  return (
    failures.length === count && same !== undefined && Math.abs(hostNow(turn.env) - same.time) < intervalMs
  );
}

export function observeFencing(turn: Turn, ended: FencingEnded): void {
  const { id, target: node, action, ok, origin, client, delegate, isManual, failure } = ended;
  if (!ok && !turn.state.goneNodes.has(node))
    updateState(turn, { lastSeen: new Map([...turn.state.lastSeen].filter(([name]) => name !== node)) });
  const reason = failure && toPrintableLine(failure.reason ?? failure.refusal);
  if (isRepeatedFailure(turn, ended, reason)) return;
  // A late result can name an incarnation that has been replaced since.
  const isPresentTarget =
    ended.targetIncarnation === undefined
      ? !isManual
      : ended.targetIncarnation === readIncarnation(turn.state.cib, node);
  const lastSeen = ok && action !== 'on' && isPresentTarget ? findLastSeen(turn, node) : undefined;
  observeFact(turn, `${id} ${ok}`, {
    ...({ kind: 'fencing', node, action, origin, client } as const),
    ...(isManual ? { isManual } : delegate !== undefined && { delegate }),
    ...(reason !== undefined && { failure: reason }),
    services: lastSeen === undefined ? [] : markAsGone(turn, node, lastSeen),
    ...(lastSeen !== undefined && hasIncarnation(turn.state.cib, node) && { lastSeen }),
  });
}

export const hasJoined = (state: XmlElement | undefined): boolean =>
  state !== undefined && isOnline(state) && (isRemote(state) || attribute(state, 'join') === 'member');

export function observeNodeState(
  turn: Turn,
  cib: XmlElement,
  old: XmlElement | undefined,
  state: XmlElement,
): void {
  const node = nameOf(state);
  if (old?.attributes !== state.attributes) {
    const [oldIncarnation, incarnation] = [
      old && attribute(old, 'incarnation'),
      attribute(state, 'incarnation'),
    ];
    const isGone = turn.state.goneNodes.has(node);
    if (hasJoined(state) && (!hasJoined(old) || oldIncarnation !== incarnation)) {
      const isRestart =
        hasJoined(old) && !isGone && isSameBoot(oldIncarnation ?? incarnation ?? '', incarnation ?? '');
      const how = isRemote(state) ? 'connection' : isRestart ? 'restart' : 'start';
      observeFact(turn, `${node} ${identifyCib(cib)}`, { kind: 'joined', node, how });
      markAsPresent(turn, [node]);
    } else if (old !== undefined && isOnline(old) && !isOnline(state) && !isGone)
      observeDeparture(turn, cib, state);
  }
  if (hasJoined(old) && hasJoined(state)) observeAttributes(turn, cib, old, state);
}

/** Nodes that have returned before any DC recorded their loss, so that their `node_state` has not changed. */
const listReturnedNodes = ({ state: { goneNodes, membership, cib } }: Turn): readonly string[] =>
  membership?.peers.filter(name => goneNodes.has(name) && hasJoined(findNodeState(cib, name))) ?? [];

/** On the DC, before it schedules: then the CIB has the present joins. */
export function reportReturns(turn: Turn): void {
  const nodes = listReturnedNodes(turn);
  for (const node of nodes) reportFact(turn, { kind: 'joined', node, how: 'start' });
  if (nodes.length > 0) markAsPresent(turn, nodes);
}

export function followReturns(turn: Turn, events: readonly ClusterEvent[]): void {
  const nodes = listReturnedNodes(turn).filter(name =>
    events.some(event => event.kind === 'joined' && event.node === name),
  );
  if (nodes.length > 0) markAsPresent(turn, nodes);
}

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

function observeDeparture(turn: Turn, cib: XmlElement, state: XmlElement): void {
  const node = nameOf(state);
  const key = `${node} ${identifyCib(cib)}`;
  if (isRemote(state)) {
    if (findConnectionFailure(cib, node) !== undefined) observeLoss(turn, node, 'connection');
    else observeFact(turn, key, { kind: 'left', node, isRemote: true });
  } else if (attribute(state, 'expected') === 'down') observeFact(turn, key, { kind: 'left', node });
  // After a quick reboot, a node gets the DC's write of its own loss. The others have recorded that loss, under another key.
  else if (attribute(state, 'expected') === 'member' && node !== turn.env.node.name)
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

function observeAttributes(
  turn: Turn,
  cib: XmlElement,
  old: XmlElement | undefined,
  state: XmlElement,
): void {
  const [oldSection, section] = [
    old && child(old, 'transient_attributes'),
    child(state, 'transient_attributes'),
  ];
  if (
    oldSection === section ||
    attribute(state, 'expected') === 'down' ||
    turn.state.goneNodes.has(nameOf(state))
  )
    return;
  const [before, after] = [readAttributes(oldSection), readAttributes(section)];
  const node = nameOf(state);
  for (const fullName of new Set([...before.keys(), ...after.keys()])) {
    const value = after.get(fullName);
    const isFailCount = fullName.startsWith('fail-count-');
    const name = isFailCount ? fullName.replace(/#.*/, '') : fullName;
    // A decision names the fail count that it is based on.
    const isSkipped = isFailCount
      ? [...after.keys()].some(other => other.split('#')[0] === name)
      : fullName === 'shutdown' && (value ?? '0') === '0';
    if (value === before.get(fullName) || isSkipped) continue;
    const resource = /^(?:fail-count|master)-(.*)/.exec(name)?.[1];
    if (resource !== undefined && findAttempt(cib, { resource, node }) !== undefined) continue;
    observeFact(turn, `${node} ${name} ${identifyCib(cib)}`, {
      ...({ kind: 'attribute', node, name } as const),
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
