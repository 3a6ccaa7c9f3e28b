/**
 * Coordinates a fencing: collects the offers of all peers and orders one peer after another to use a device.
 * docs/internals/fencing-protocol.md describes the protocol.
 */

import { assert } from '../../base/assert.ts';
import { withEntry, withoutEntry } from '../../base/map-edits.ts';
import { addDuration, hasTimedOut, milliseconds, seconds } from '../../base/time.ts';
import { updateState } from '../../base/turn.ts';
import { findLevels } from '../../cib/fencing-levels.ts';
import { CONTROLLER_CLIENT, type FenceOffer, type FenceRunResult } from '../../messages/fencer.ts';
import { WATCHDOG_DEVICE } from '../../model/fence-parameters.ts';
import type { NodeName } from '../../model/names.ts';
import { hostNow } from '../host-clock.ts';
import { addTimeoutMargin } from './agent-calls.ts';
import * as planning from './attempts.ts';
import { OFFER_INTERVAL } from './device-queries.ts';
import { isPresent, startSelfFencing } from './self-fencing.ts';
import type { CoordinatedFencing, Failure, FencingOperation, SelfFencing } from './state.ts';
import { getDefaultTimeout, multicast, multicastEntry, type Turn } from './turn.ts';
import { getTwoNodeDelay } from './two-node-delay.ts';

/** Time for the first offer of a peer. */
const OFFER_TIMEOUT = seconds(10);

export function startFencing(turn: Turn, { id }: FencingOperation): void {
  const until = addDuration(turn.env.now, OFFER_TIMEOUT);
  const awaitedOffers = new Map(turn.state.peers.map(peer => [peer, until]));
  setFencing(turn, { id, offers: new Map(), awaitedOffers, runCount: 0 });
}

export function recordOffer(turn: Turn, from: NodeName, { id, devices, isPartial }: FenceOffer): void {
  const fencing = turn.state.coordinated.get(id);
  if (fencing === undefined) return;

  // After a partial offer, an agent of the peer is still listing its targets. The peer gets the time for its next offer.
  const nextOfferBy = addDuration(turn.env.now, milliseconds(OFFER_INTERVAL + OFFER_TIMEOUT));
  const awaitedOffers = isPartial
    ? withEntry(fencing.awaitedOffers, from, nextOfferBy)
    : withoutEntry(fencing.awaitedOffers, from);
  setFencing(turn, { ...fencing, offers: withEntry(fencing.offers, from, devices), awaitedOffers });
}

/** Ignores results that arrive after the run has timed out. */
export function recordRunResult(turn: Turn, { id, run, ok, refusal, reason }: FenceRunResult): void {
  const fencing = turn.state.coordinated.get(id);
  // The result of an earlier run would count for the present step, whose device may not have acted.
  if (fencing?.plan === undefined || fencing.currentRun === undefined || fencing.runCount !== run) return;

  const { currentRun, plan, ...rest } = fencing;
  const delegate = currentRun.peer;
  if (ok) {
    const completed = currentRun.isLast ? planning.completeAttempt(plan) : planning.completeStep(plan);
    setFencing(turn, { ...rest, delegate, plan: completed });
    return;
  }

  // After `no-device` the DC does not try again, so it must not hide a failure that may pass.
  const failure = { refusal: refusal ?? 'failed', reason: reason ?? 'the agent failed' };
  const lastFailure = refusal === 'no-device' ? (fencing.lastFailure ?? failure) : { ...failure, delegate };
  setFencing(turn, { ...rest, lastFailure, plan: planning.failStep(planning.excludePeer(plan, delegate)) });
}

/** Runs after each event. A fencing without its operation has ended otherwise, for example by a manual confirmation. */
export function advanceFencings(turn: Turn): void {
  for (const [id, coordinated] of turn.state.coordinated) {
    const operation = turn.state.operations.get(id);
    const fencing = dropOverdueOffers(turn, coordinated);
    if (operation === undefined) updateState(turn, { coordinated: withoutEntry(turn.state.coordinated, id) });
    else if (fencing.plan === undefined) planFencing(turn, fencing, operation);
    else continueFencing(turn, { ...fencing, plan: fencing.plan }, operation);
  }
}

function dropOverdueOffers(turn: Turn, fencing: CoordinatedFencing): CoordinatedFencing {
  const { peers } = turn.state;
  const awaited = [...fencing.awaitedOffers].filter(
    ([peer, until]) => !hasTimedOut(turn.env, until) && peers.includes(peer),
  );
  if (awaited.length === fencing.awaitedOffers.size) return fencing;

  const updated = { ...fencing, awaitedOffers: new Map(awaited) };
  setFencing(turn, updated);
  return updated;
}

/** Creates the plan as soon as the necessary offers have arrived. */
function planFencing(turn: Turn, fencing: CoordinatedFencing, operation: FencingOperation): void {
  const { target, action } = operation;
  const awaited = [...fencing.awaitedOffers.keys()];

  // An unfencing needs all offers: any of them can have a device that unfences automatically.
  if (action === 'on' && awaited.length > 0) return;

  // A fencing begins with partial offers, and without that of the target, which may hang.
  const lacksFirstOffer = awaited.some(peer => peer !== target && !fencing.offers.has(peer));
  if (lacksFirstOffer) return;

  const levels = findLevels(target, turn.state.cib, turn.state.registeredLevels);
  const plan = planning.createPlan(action, fencing.offers, levels);
  continueFencing(turn, { ...fencing, plan }, operation);
}

type PlannedFencing = CoordinatedFencing & { readonly plan: planning.Plan };

/** A running step ends first: its result may yet prove the fencing. Success needs all steps of one attempt, except those with `mayFail`. */
function continueFencing(turn: Turn, fencing: PlannedFencing, operation: FencingOperation): void {
  const { selfFencing, currentRun, plan } = fencing;
  const step = planning.getCurrentStep(plan);

  if (selfFencing !== undefined) continueSelfFencing(turn, { ...fencing, selfFencing }, operation);
  else if (currentRun !== undefined) checkRun(turn, { ...fencing, currentRun }, operation);
  else if (planning.isDone(plan)) multicastResult(turn, fencing, operation, undefined);
  else if (step === undefined) endRound(turn, fencing, operation);
  else takeStep(turn, fencing, operation, step);
}

function takeStep(
  turn: Turn,
  fencing: PlannedFencing,
  operation: FencingOperation,
  step: planning.Step,
): void {
  // This unfencing would give the disks back to a node that is being fenced.
  if (isOverruled(turn, operation)) {
    const reason = `${operation.target} is being fenced`;
    multicastResult(turn, fencing, operation, { refusal: 'failed', reason });
    return;
  }

  // An earlier opposite operation on the target ends first; see `listOpposites`. `advanceFencings` tries this step again after each event.
  const waitsForOpposite = listOpposites(turn, operation).earlier.length > 0;
  if (waitsForOpposite) {
    setFencing(turn, fencing);
    return;
  }

  // A level can name the target's watchdog as a device. That has no agent, so no peer offers it.
  if (step.device !== WATCHDOG_DEVICE) startStep(turn, fencing, operation, step);
  else if (!tryWatchdog(turn, fencing, { ...operation, ...step })) failStep(turn, fencing, operation);
}

function failStep(turn: Turn, fencing: PlannedFencing, operation: FencingOperation): void {
  continueFencing(turn, { ...fencing, plan: planning.failStep(fencing.plan) }, operation);
}

/** A fencing and an unfencing of one node must not overlap: the late `on` of one device could undo the `off` of another. */
function listOpposites({ state }: Turn, { id, target, action }: FencingOperation) {
  const pending = [...state.operations.values()];
  const position = pending.findIndex(other => other.id === id);
  const isOpposite = (other: FencingOperation): boolean =>
    other.target === target && (other.action === 'on') !== (action === 'on');
  return {
    earlier: pending.slice(0, position).filter(isOpposite),
    later: pending.slice(position).filter(isOpposite),
  };
}

/** Only a person can decide to connect a node right after its fencing. */
function isOverruled(turn: Turn, operation: FencingOperation): boolean {
  if (operation.action !== 'on') return false;
  const { earlier, later } = listOpposites(turn, operation);
  return later.length > 0 || (earlier.length > 0 && operation.client === CONTROLLER_CLIENT);
}

/** Without a result the device may be intact, so another peer repeats the step. */
function checkRun(
  turn: Turn,
  { currentRun: { peer, until }, ...fencing }: PlannedFencing & Required<Pick<PlannedFencing, 'currentRun'>>,
  operation: FencingOperation,
): void {
  const isPeerLost = !turn.state.peers.includes(peer);
  if (!isPeerLost && !hasTimedOut(turn.env, until)) return;

  const lastFailure: Failure = isPeerLost
    ? { refusal: 'failed', reason: `${peer} left the cluster` }
    : { refusal: 'timeout', reason: `no result from ${peer} in time` };
  const plan = planning.excludePeer(fencing.plan, peer);
  continueFencing(turn, { ...fencing, lastFailure, plan }, operation);
}

function startStep(
  turn: Turn,
  fencing: PlannedFencing,
  operation: FencingOperation,
  step: planning.Step,
): void {
  const { plan, offers, awaitedOffers } = fencing;
  const { target } = operation;
  const next = planning.selectPeer(plan, { offers, peers: turn.state.peers, target });

  // A level is not skipped, or left to the target, while a slow agent may still report the target. Without levels, no order has to be kept,
  // and the next round uses a late offer. The wait ends as soon as one peer other than the target has offered the device.
  const isOffered = [...offers].some(
    ([peer, devices]) => peer !== target && devices.some(({ device }) => device === step.device),
  );
  // The selected peer has offered the device already, so its next offer would change nothing.
  const mayBeOffered = [...awaitedOffers.keys()].some(peer => peer !== next?.peer);
  const waitsForOffer = plan.levels !== undefined && !isOffered && mayBeOffered;

  if (waitsForOffer) setFencing(turn, fencing);
  else if (next === undefined) failStep(turn, fencing, operation);
  else orderRun(turn, fencing, operation, next);
}

/** Continues with other peers; when all offers are there, with the target itself; and finally with its watchdog. */
function endRound(turn: Turn, fencing: PlannedFencing, operation: FencingOperation): void {
  const participants = { offers: fencing.offers, peers: turn.state.peers, target: operation.target };
  const byOtherPeers = planning.startNextRound(fencing.plan, participants, { isLastResort: false });
  if (byOtherPeers !== undefined) {
    continueFencing(turn, { ...fencing, plan: byOtherPeers }, operation);
    return;
  }

  // An awaited offer may have a working device. That gives a proof, where the watchdog only gives a time limit.
  if (fencing.awaitedOffers.size > 0) {
    setFencing(turn, fencing);
    return;
  }

  // The target is last, because a node that switches itself off cannot report its success.
  const byTarget = planning.startNextRound(fencing.plan, participants, { isLastResort: true });
  if (byTarget !== undefined) continueFencing(turn, { ...fencing, plan: byTarget }, operation);
  else if (!tryWatchdog(turn, fencing, operation)) reportFailure(turn, fencing, operation);
}

/** Returns whether the watchdog of the target can fence it. */
function tryWatchdog(turn: Turn, fencing: PlannedFencing, operation: FencingOperation): boolean {
  const selfFencing = startSelfFencing(turn, fencing, operation);
  if (selfFencing !== undefined)
    setFencing(turn, { ...fencing, runCount: fencing.runCount + 1, selfFencing });
  return selfFencing !== undefined;
}

/** Waits until the watchdog must have reset the target; see the invariants in `self-fencing.ts`. */
function continueSelfFencing(
  turn: Turn,
  { selfFencing, ...fencing }: PlannedFencing & { readonly selfFencing: SelfFencing },
  operation: FencingOperation,
): void {
  const { target } = operation;
  // The target is present while its `pacemakerd` is a peer, or while a remote node has its connection. `selfFencing` has the last value.
  const isTargetPeer = isPresent(turn, target);

  // `hasTimedOut` is false until the events that have arrived are read. After a pause of this process, an unread membership can have the
  // target's return, or the loss of the quorum.
  const isOver = hasTimedOut(turn.env, selfFencing.until);

  // A target that is still or again present may have fed its watchdog all the time.
  const hasReturned = isTargetPeer && !selfFencing.isTargetPeer;
  if (hasReturned || (isTargetPeer && isOver)) {
    const reason = `${target} has rejoined the cluster or was not reset by its watchdog`;
    multicastResult(turn, fencing, operation, { refusal: 'failed', reason });
    return;
  }

  // `sbd` resets only a node without quorum. Without its own quorum, this partition cannot exclude that of the target.
  if (!turn.state.quorate) {
    const reason = `this partition has lost its quorum, so ${target} may have quorum and continue`;
    multicastResult(turn, fencing, operation, { refusal: 'failed', reason });
    return;
  }

  // An absent target may only be cut off, and runs until its watchdog expires. Its absence is recorded, to notice a return.
  if (!isOver) {
    if (isTargetPeer !== selfFencing.isTargetPeer)
      setFencing(turn, { ...fencing, selfFencing: { ...selfFencing, isTargetPeer } });
    return;
  }

  // As the last resort, the watchdog ends the fencing. As a device of a level, it completes only its step.
  assert(!isTargetPeer, 'a watchdog has reset only an absent node');
  const reset = { ...fencing, delegate: target };
  if (planning.getCurrentStep(fencing.plan) === undefined) multicastResult(turn, reset, operation, undefined);
  else continueFencing(turn, { ...reset, plan: planning.completeStep(fencing.plan) }, operation);
}

function reportFailure(turn: Turn, fencing: PlannedFencing, operation: FencingOperation): void {
  const { runCount, lastFailure } = fencing;
  const { action, target } = operation;
  const missingDevice: Failure =
    runCount > 0
      ? { refusal: 'failed', reason: `no level of ${target} has all its devices` }
      : { refusal: 'no-device', reason: `no device can ${action === 'on' ? 'unfence' : 'fence'} ${target}` };
  multicastResult(turn, fencing, operation, lastFailure ?? missingDevice);
}

function orderRun(
  turn: Turn,
  fencing: PlannedFencing,
  { id, target, action, client, targetIncarnation }: FencingOperation,
  { peer, offered }: planning.Candidate,
): void {
  const { plan, runCount } = fencing;
  const step = planning.getCurrentStep(plan);
  const request = turn.state.pendingRequests.get(id);
  assert(step !== undefined, 'a run is ordered for a step of the attempt');
  assert(
    fencing.currentRun === undefined && fencing.selfFencing === undefined,
    'a fencing has one run at a time',
  );

  // The timeout of the device has precedence over that of the request.
  const timeout = offered.timeouts[step.action] || request?.timeout || getDefaultTimeout(turn);
  // The run may wait for a busy device as long as its agent may take.
  const maxWait = timeout;

  // A requested delay decides a fencing race, so only the first run has it. A negative one disables the delays of all devices.
  const requestedDelay = request?.delay || (action === 'on' ? 0 : getTwoNodeDelay(turn, target));
  const delay = runCount === 0 || requestedDelay < 0 ? requestedDelay : 0;

  // The services need not wait for the steps `on` of a level.
  const powerOns = planning.assignPowerOns(plan, { offers: fencing.offers, peers: turn.state.peers, target });
  const isLast = planning.isLastStep(plan) || powerOns !== undefined;

  // With an earlier deadline, a second peer would use the device while the agent of the first still runs.
  const maxDuration = Math.max(delay, 0) + offered.delay + maxWait + addTimeoutMargin(timeout);
  setFencing(turn, {
    ...fencing,
    runCount: runCount + 1,
    currentRun: { peer, until: addDuration(turn.env.now, milliseconds(maxDuration)), isLast },
  });

  multicast(turn, {
    kind: 'run',
    id,
    run: runCount + 1,
    peer,
    device: step.device,
    target,
    action: step.action,
    timeout,
    maxWait,
    delay,
    requestedAction: action,
    client,
    // If this node leaves during the last step, the peer that runs it sends the result.
    last: isLast,
    ...(powerOns === undefined ? {} : { powerOns }),
    // The first run determines the incarnation. Later ones repeat it for the peers that have joined since.
    ...(targetIncarnation === undefined ? {} : { targetIncarnation }),
  });
}

/** Without `failure`, the result is a success. It takes effect on all peers, this one included, when the message arrives. */
function multicastResult(
  turn: Turn,
  { delegate }: CoordinatedFencing,
  operation: FencingOperation,
  failure: Failure | undefined,
): void {
  assert(turn.state.coordinated.has(operation.id), 'a coordinator sends one result');
  assert(
    failure !== undefined || delegate !== undefined,
    'a fencing succeeds only by an agent or a watchdog',
  );
  updateState(turn, { coordinated: withoutEntry(turn.state.coordinated, operation.id) });

  const { id, target, action, origin, client } = operation;
  const entry = {
    ...{ id, target, action, origin, client, ok: failure === undefined, completedAt: hostNow(turn.env) },
    ...(delegate === undefined ? {} : { delegate }),
    ...failure,
  };
  multicastEntry(turn, entry);
}

const setFencing = (turn: Turn, fencing: CoordinatedFencing): void =>
  updateState(turn, { coordinated: withEntry(turn.state.coordinated, fencing.id, fencing) });
