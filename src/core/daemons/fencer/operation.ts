/** All pending fencings of the cluster and the fencing history. Every peer keeps the same records. */

import { withEntry, withoutEntry } from '../../base/map-edits.ts';
import { updateState } from '../../base/turn.ts';
import { isMarkedAsReplaced, markAsReplaced, readIncarnation } from '../../cib/incarnations.ts';
import type { FencingAction } from '../../messages/client.ts';
import {
  CONTROLLER_CLIENT,
  type FenceRequest,
  type FenceResult,
  type FenceRun,
  type FenceRunResult,
  type FencingEntry,
} from '../../messages/fencer.ts';
import { isSameNodeName, type NodeName, nodeName } from '../../model/names.ts';
import { element, type XmlElement } from '../../xml/element.ts';
import { hostNow } from '../host-clock.ts';
import { startFencing } from './coordinator.ts';
import { startDeviceQuery } from './device-queries.ts';
import { acceptRun, refuseRun } from './local-runs.ts';
import { cancelPowerOns, updatePowerOns } from './power-on.ts';
import { updateDeviceWatches } from './silent-devices.ts';
import type { FencingOperation, Outcome } from './state.ts';
import { log, multicast, multicastEntry, type Turn } from './turn.ts';

/** Maximum number of entries in the history. */
const MAX_HISTORY = 500;

/** Each peer records the fencing, and offers its devices. The sender merges it into another one, or coordinates it. */
export function handleFenceRequest(
  turn: Turn,
  from: NodeName,
  { id, target, action, client, timeout }: FenceRequest,
): void {
  // For the DC a node that is off is as good as a rebooted one. An administrator may want it to stay off.
  const isSufficient = (other: FencingAction) =>
    other === action || (client === CONTROLLER_CLIENT && action === 'reboot' && other === 'off');
  const duplicate = [...turn.state.operations.values()].find(
    operation =>
      isSameNodeName(operation.target, target) &&
      isSufficient(operation.action) &&
      (operation.staysOff !== true || client === CONTROLLER_CLIENT) &&
      isForPresentTarget(turn, operation),
  );

  const operation: FencingOperation = {
    id,
    target,
    action,
    client,
    origin: from,
    coordinator: from,
    mergedRequests: [],
  };
  setOperation(turn, operation);
  log(turn, 'info', `${action} of ${target} was requested by ${client} on ${from}`);

  // The `off` can switch the host off although it fails, so its request counts already.
  if (action === 'off') cancelPowerOns(turn, target);

  const query = { target, action, timeout, requester: { kind: 'operation', id, coordinator: from } } as const;
  if (from !== turn.env.node.name) {
    startDeviceQuery(turn, query);
    return;
  }

  // This incarnation was fenced while the request was in flight. A second fencing would hit the rebooted host. If another incarnation has
  // joined since, that result proves nothing about it.
  const crossed = turn.state.pendingRequests.get(id)?.crossedResult;
  if (crossed?.incarnation === findIncarnation(turn, target) && isSufficient(crossed.action)) {
    multicast(turn, { kind: 'merge', id, into: crossed.id });
    replyToRequester(turn, id, target, { ok: true });
    return;
  }

  // The pending fencing ends the same incarnation, so its result is a proof for both requests.
  if (duplicate !== undefined) {
    setOperation(turn, { ...duplicate, mergedRequests: [...duplicate.mergedRequests, id] });
    multicast(turn, { kind: 'merge', id, into: duplicate.id });
    return;
  }

  startFencing(turn, operation);
  startDeviceQuery(turn, query);
}

/** The target has its own incarnation even if no DC has recorded it. */
const findIncarnation = ({ state, env }: Turn, target: NodeName): string =>
  isSameNodeName(target, env.node.name) ? env.host.incarnation : readIncarnation(state.cib, target);

/** A fencing whose agent ran before the target's last join proves nothing about the services that it runs now. */
const isForPresentTarget = (turn: Turn, { run, target, targetIncarnation }: FencingOperation): boolean =>
  run === undefined || targetIncarnation === findIncarnation(turn, target);

/** Keeps the results of running fencings from counting. */
export function outdateFencings(turn: Turn, mayHaveJoined: (operation: FencingOperation) => boolean): void {
  for (const operation of turn.state.operations.values()) {
    if (operation.targetIncarnation !== undefined && mayHaveJoined(operation))
      setOperation(turn, { ...operation, targetIncarnation: markAsReplaced(operation.targetIncarnation) });
  }
}

/** Call it before the state has the new CIB. A later one can lack the join, and would make the result count again. */
export function noteJoinedTargets(turn: Turn, cib: XmlElement): void {
  outdateFencings(
    turn,
    ({ target, targetIncarnation }) =>
      readIncarnation(turn.state.cib, target) === targetIncarnation &&
      readIncarnation(cib, target) !== targetIncarnation,
  );
}

/** Requests of this node that were merged into `id` meanwhile get the result of `into`, too. */
export function handleMerge(turn: Turn, id: string, into: string): void {
  const { operations, history } = turn.state;
  const merged = operations.get(id);
  updateState(turn, { operations: withoutEntry(operations, id) });
  log(turn, 'info', `merged fencing request ${id} into ${into}`);
  if (merged === undefined) return;

  const remaining = operations.get(into);
  if (remaining !== undefined) {
    setOperation(turn, {
      ...remaining,
      mergedRequests: [...remaining.mergedRequests, ...merged.mergedRequests],
    });
    return;
  }

  // The other fencing has ended before this message, so no further result will answer these requests.
  const outcome = toOutcome(history.find(entry => entry.id === into) ?? { ok: false });
  for (const request of merged.mergedRequests) replyToRequester(turn, request, merged.target, outcome);
}

const toOutcome = ({ ok, refusal, reason }: Pick<FencingEntry, 'ok' | 'refusal' | 'reason'>): Outcome =>
  ok ? { ok } : { ok, refusal: refusal ?? 'failed', message: reason ?? 'fencing failed' };

/** A request of the controller may be in flight when the success arrives that it needs. It must not fence the node again. */
function recordCrossedResult(turn: Turn, { id, target, action }: FencingEntry, incarnation: string): void {
  for (const [requestId, request] of turn.state.pendingRequests) {
    if (request.requester.kind !== 'controller' || !isSameNodeName(request.target, target)) continue;
    const crossed = { ...request, crossedResult: { id, action, incarnation } };
    updateState(turn, { pendingRequests: withEntry(turn.state.pendingRequests, requestId, crossed) });
  }
}

export function handleRunOrder(turn: Turn, coordinator: NodeName, order: FenceRun): void {
  const { id, target, requestedAction: action, client } = order;

  // An order can arrive after the result of its fencing. No second result would end the operation. A missing operation alone is no sign of
  // that: this node may have joined after the request.
  const { operations, history, confirmedFencings } = turn.state;
  const hasEnded =
    !operations.has(id) && (history.some(entry => entry.id === id) || confirmedFencings.includes(id));
  if (hasEnded) {
    if (order.peer === turn.env.node.name) refuseRun(turn, order, 'the fencing has already ended');
    return;
  }

  // A node that has joined late creates the operation: it has to send the result if the coordinator leaves. The result of the previous run
  // is dropped, or it would pass for that of this run.
  const { runResult: _, ...operation }: FencingOperation = turn.state.operations.get(id) ?? {
    id,
    target,
    action,
    client,
    coordinator,
    origin: coordinator,
    mergedRequests: [],
  };

  // Later runs keep the incarnation of the first. Otherwise a target that has rebooted and rejoined would count as fenced. A peer that has
  // missed the first run takes it from the order.
  const targetIncarnation =
    order.run === 1
      ? findIncarnation(turn, target)
      : (operation.targetIncarnation ?? order.targetIncarnation);
  const incarnation = targetIncarnation === undefined ? {} : { targetIncarnation };

  // A coordinator that was in another partition continues, although a peer has taken over meanwhile.
  setOperation(turn, { ...operation, ...incarnation, coordinator, run: order });
  if (order.peer === turn.env.node.name) acceptRun(turn, order);
}

export function handleRunResult(turn: Turn, { id, run, ok, reason }: FenceRunResult): void {
  const operation = turn.state.operations.get(id);
  if (operation?.run?.run !== run) return;

  const runResult = { ok, ...(reason === undefined ? {} : { reason }) };
  const updated = { ...operation, runResult };
  setOperation(turn, updated);

  // The original coordinator sends the result from its plan. A peer that has taken over has no plan, and needs only this last run.
  const isTransferred = operation.coordinator !== operation.origin;
  if (isTransferred) finishTransferredFencing(turn, updated);
}

/** Updates the pending fencings whose coordinator, or whose peer with the agent, has left the cluster. */
export function handleLostPeers(turn: Turn, lostPeers: readonly NodeName[]): void {
  for (const operation of turn.state.operations.values()) {
    const { run, runResult, coordinator } = operation;
    const isAgentPeerLost = run !== undefined && lostPeers.includes(run.peer);

    if (lostPeers.includes(coordinator)) {
      handleLostCoordinator(turn, operation, { isAgentPeerLost });
    } else if (isAgentPeerLost && runResult === undefined) {
      // If the peer returns, it has no record of the fencing, so it must not become the coordinator later.
      setOperation(turn, { ...operation, runResult: { ok: false, reason: `${run.peer} left the cluster` } });
    }
  }
}

/** The fencing fails, unless another peer runs the last step or has finished it. That peer then sends the result. */
function handleLostCoordinator(
  turn: Turn,
  operation: FencingOperation,
  { isAgentPeerLost }: { readonly isAgentPeerLost: boolean },
): void {
  const { run, runResult, id, mergedRequests, target, coordinator } = operation;

  // The agent may succeed without its coordinator. Only after the last step is that a proof: one of two power supplies is none. If the
  // agent has failed, or its peer has left, too, no success can follow.
  if (run?.last === true && !isAgentPeerLost && runResult?.ok !== false) {
    const transferred = { ...operation, coordinator: run.peer };
    setOperation(turn, transferred);
    finishTransferredFencing(turn, transferred);
    return;
  }

  log(turn, 'warning', `fencing of ${target} ended: its coordinator ${coordinator} left the cluster`);
  updateState(turn, { operations: withoutEntry(turn.state.operations, id) });
  const outcome = {
    ok: false,
    refusal: 'failed',
    message: `the coordinator ${coordinator} left the cluster`,
  } as const;
  for (const requestId of [id, ...mergedRequests]) replyToRequester(turn, requestId, target, outcome);
}

/** Sends the result of a fencing that this node has taken over, as soon as there is one. */
function finishTransferredFencing(
  turn: Turn,
  { id, target, action, origin, client, coordinator, runResult }: FencingOperation,
): void {
  if (runResult === undefined || coordinator !== turn.env.node.name) return;

  const entry: FencingEntry = {
    id,
    target,
    action,
    origin,
    client,
    ok: runResult.ok,
    delegate: coordinator,
    completedAt: hostNow(turn.env),
    ...(runResult.ok ? {} : { refusal: 'failed', reason: runResult.reason ?? 'the agent failed' }),
  };
  multicastEntry(turn, entry);
}

/**
 * Adds the result to the history, announces it to the other daemons and answers the requests of this node. After a
 * partition there can be two results: the former coordinator reports a failure, and its successor the real result.
 */
export function handleResult(turn: Turn, result: FenceResult): void {
  const { entry } = result;
  const { id, target, action, ok } = entry;
  const operation = turn.state.operations.get(id);
  const history = addToHistory(turn.state.history, [entry]);

  // Each result is announced once. A failure after a success of the same fencing is not announced at all. The history of a peer can bring
  // the entry first, so a pending operation needs its result even if the entry is known.
  const isRepeated = operation === undefined && history === turn.state.history;
  if (isRepeated) return;
  updateState(turn, { operations: withoutEntry(turn.state.operations, id), history });
  log(turn, 'info', formatResult(entry));

  // A manual confirmation has no run, at which the incarnation would have been recorded.
  const isManual = entry.delegate === MANUAL_CONFIRMATION;
  const targetIncarnation = isManual
    ? findConfirmedIncarnation(turn, target)
    : findFencedIncarnation(operation, result);
  announceResult(turn, entry, targetIncarnation);
  for (const requestId of [id, ...(operation?.mergedRequests ?? [])])
    replyToRequester(turn, requestId, target, toOutcome(entry));

  // An unfencing ends no incarnation, and neither does a confirmation for a running node, whose result names none.
  const hasEndedIncarnation = ok && action !== 'on' && targetIncarnation !== undefined;
  if (hasEndedIncarnation) recordCrossedResult(turn, entry, targetIncarnation);
  updateDeviceWatches(turn, entry);
  updatePowerOns(turn, entry, operation);
  if (ok && isManual) completeFencingsOf(turn, target);
}

/** Reports a result to the other daemons of this node, and to the clients that have subscribed. */
function announceResult(turn: Turn, entry: FencingEntry, targetIncarnation: string | undefined): void {
  const { id, target, action, ok, origin, client, delegate, completedAt, reason } = entry;
  const isManual = delegate === MANUAL_CONFIRMATION;
  const failure = { refusal: entry.refusal ?? 'failed', ...(reason === undefined ? {} : { reason }) };
  const body = {
    ...({ kind: 'fencing-ended', id, target, action, ok, origin, client, completedAt, isManual } as const),
    ...(targetIncarnation === undefined ? {} : { targetIncarnation }),
    ...(delegate === undefined ? {} : { delegate }),
    ...(ok ? {} : { failure }),
  };

  turn.effects.push({ kind: 'announce', body });
  turn.effects.push({ kind: 'publish', topic: 'fencing', body: createEventElement(entry) });
}

function findFencedIncarnation(
  operation: FencingOperation | undefined,
  result: FenceResult,
): string | undefined {
  // A peer that has joined after the first run may have no incarnation in its operation, or no operation.
  const incarnation = operation?.targetIncarnation ?? result.targetIncarnation;
  // This node can have missed a join that the sender has noted.
  return incarnation && isMarkedAsReplaced(result.targetIncarnation)
    ? markAsReplaced(incarnation)
    : incarnation;
}

/** A running node that nobody tries to fence stops its services after a confirmation, but does not count as fenced. */
function findConfirmedIncarnation(turn: Turn, target: NodeName): string | undefined {
  const { peers, operations } = turn.state;
  const isPending = [...operations.values()].some(other => other.target === target && other.action !== 'on');
  // On the target itself the result needs the incarnation: without it, the controller there would not stop the services.
  const isRunning = peers.includes(target) && !isPending && target !== turn.env.node.name;
  return isRunning ? undefined : findIncarnation(turn, target);
}

/** A manual confirmation that the node is down completes all pending fencings of it. */
function completeFencingsOf(turn: Turn, target: NodeName): void {
  for (const { id, mergedRequests, ...operation } of turn.state.operations.values()) {
    if (operation.target !== target || operation.action === 'on') continue;
    updateState(turn, {
      operations: withoutEntry(turn.state.operations, id),
      confirmedFencings: [...turn.state.confirmedFencings, id].slice(-MAX_HISTORY),
    });
    for (const requestId of [id, ...mergedRequests]) replyToRequester(turn, requestId, target, { ok: true });
  }
}

/** `delegate` of a fencing that was confirmed manually, as in Pacemaker. */
export const MANUAL_CONFIRMATION = nodeName('a human');

function replyToRequester(turn: Turn, id: string, target: NodeName, outcome: Outcome): void {
  const request = turn.state.pendingRequests.get(id);
  if (request === undefined) return;
  updateState(turn, { pendingRequests: withoutEntry(turn.state.pendingRequests, id) });

  const { requester } = request;
  if (requester.kind === 'client') {
    turn.effects.push({
      kind: 'reply',
      client: requester.client,
      request: requester.request,
      reply: outcome,
    });
    return;
  }

  const body = { kind: 'fence-outcome', request: requester.request, target, ...outcome } as const;
  turn.effects.push({ kind: 'send-to-controller', body });
}

/** Adds entries of other peers to the history. They are not announced: these fencings ended earlier. */
export function mergeHistory(turn: Turn, entries: readonly FencingEntry[]): void {
  updateState(turn, { history: addToHistory(turn.state.history, entries) });
}

/** Returns the same history if it has all entries. A success replaces a failure with the same id. */
function addToHistory(
  history: readonly FencingEntry[],
  entries: readonly FencingEntry[],
): readonly FencingEntry[] {
  const knownResults = new Map(history.map(({ id, ok }) => [id, ok]));
  const newEntries = entries.filter(
    ({ id, ok }) => (ok && knownResults.get(id) !== true) || !knownResults.has(id),
  );
  if (newEntries.length === 0) return history;

  const newIds = new Set(newEntries.map(({ id }) => id));
  return [...history.filter(({ id }) => !newIds.has(id)), ...newEntries]
    .toSorted((left, right) => left.completedAt - right.completedAt)
    .slice(-MAX_HISTORY);
}

function setOperation(turn: Turn, operation: FencingOperation): void {
  updateState(turn, { operations: withEntry(turn.state.operations, operation.id, operation) });
}

export function createEventElement(entry: FencingEntry): XmlElement {
  return element('fence_event', {
    status: entry.ok ? 'success' : 'failed',
    'exit-reason': entry.reason,
    ...selectCommonFields(entry),
    delegate: entry.delegate,
    completed: Math.floor(entry.completedAt / 1000),
  });
}

export const createPendingElement = (operation: FencingOperation): XmlElement =>
  element('fence_event', { status: 'pending', ...selectCommonFields(operation) });

const selectCommonFields = ({
  action,
  target,
  client,
  origin,
}: Pick<FencingEntry, 'action' | 'target' | 'client' | 'origin'>) => ({
  action,
  target,
  client,
  origin,
});

function formatResult({ action, target, ok, delegate, client, origin, reason }: FencingEntry): string {
  const delegateText = delegate === undefined ? '' : ` by ${delegate}`;
  const outcomeText = ok ? 'succeeded' : `failed: ${reason ?? 'no reason given'}`;
  return `${action} of ${target}${delegateText} for ${client} on ${origin} ${outcomeText}`;
}
