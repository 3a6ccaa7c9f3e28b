/** Coordinates a fencing: collects the offers of all peers and orders one peer after another to use a device. */

import { addDuration, milliseconds, seconds } from '../../base/time.ts';
import type { FenceRunResult, FencingRefusal, OfferedDevice } from '../../messages/fencer.ts';
import type { NodeName } from '../../model/names.ts';
import { hostNow } from '../host-clock.ts';
import { WATCHDOG_DEVICE } from './device.ts';
import * as planning from './plan.ts';
import { startSelfFencing } from './self-fencing.ts';
import type { CoordinatedFencing, FencingOperation, SelfFencing } from './state.ts';
import { findLevels } from './topology.ts';
import { multicast, type Turn, updateState, withoutKey } from './turn.ts';

/** Time for offers. The offer of the target is needed only if no other peer has a device. */
const OFFER_TIMEOUT = seconds(10);
/** A peer may exceed the timeout of its device by this factor, as in Pacemaker. */
const TIMEOUT_FACTOR = 1.2;

export function startFencing(turn: Turn, { id }: FencingOperation): void {
  const fencing = {
    id,
    offers: new Map(),
    offersUntil: addDuration(turn.env.now, OFFER_TIMEOUT),
    runCount: 0,
  };
  updateState(turn, { coordinated: new Map(turn.state.coordinated).set(id, fencing) });
}

export function recordOffer(turn: Turn, id: string, from: NodeName, devices: readonly OfferedDevice[]): void {
  const fencing = turn.state.coordinated.get(id);
  if (fencing === undefined) return;
  setFencing(turn, { ...fencing, offers: new Map(fencing.offers).set(from, devices) });
}

/** Ignores results that arrive after the run has timed out. */
export function recordRunResult(turn: Turn, { id, run, ok, reason }: FenceRunResult): void {
  const fencing = turn.state.coordinated.get(id);
  if (fencing?.plan === undefined || fencing.currentRun === undefined || fencing.runCount !== run) return;
  const { currentRun, ...rest } = fencing;
  const plan = ok ? planning.completeStep(fencing.plan) : fencing.plan;
  setFencing(turn, {
    ...rest,
    plan,
    ...(ok ? { delegate: currentRun.peer } : {}),
    ...(ok || reason === undefined ? {} : { lastReason: reason }),
  });
}

export function advanceFencings(turn: Turn): void {
  for (const fencing of turn.state.coordinated.values()) {
    const operation = turn.state.operations.get(fencing.id);
    if (operation === undefined)
      updateState(turn, { coordinated: withoutKey(turn.state.coordinated, fencing.id) });
    else if (fencing.plan === undefined) planFencing(turn, fencing, operation);
    else continueFencing(turn, { ...fencing, plan: fencing.plan }, operation);
  }
}

function planFencing(turn: Turn, fencing: CoordinatedFencing, operation: FencingOperation): void {
  if (!hasAllOffers(turn, fencing, operation)) return;
  const { target, action } = operation;
  const levels = findLevels(target, turn.state.cib, turn.state.registeredLevels);
  const plan = planning.createPlan(action, fencing.offers, levels);
  continueFencing(turn, { ...fencing, plan }, operation);
}

function hasAllOffers(
  { state, env }: Turn,
  { offers, offersUntil }: CoordinatedFencing,
  { target }: FencingOperation,
): boolean {
  if (offersUntil <= env.now) return true;
  const missing = state.peers.filter(peer => !offers.has(peer));
  if (missing.length === 0) return true;
  const hasDevice = [...offers].some(([peer, devices]) => peer !== target && devices.length > 0);
  return hasDevice && missing.every(peer => peer === target);
}

type PlannedFencing = CoordinatedFencing & { readonly plan: planning.Plan };

function continueFencing(turn: Turn, fencing: PlannedFencing, operation: FencingOperation): void {
  const { state, env } = turn;
  const { selfFencing, currentRun } = fencing;
  if (selfFencing !== undefined) {
    continueSelfFencing(turn, { ...fencing, selfFencing }, operation);
    return;
  }
  if (currentRun !== undefined) {
    const { peer, until } = currentRun;
    const isPeerLost = !state.peers.includes(peer);
    if (!isPeerLost && until > env.now) return;
    const { currentRun: _, ...rest } = fencing;
    const reason = isPeerLost ? `${peer} left the cluster` : `no result from ${peer} in time`;
    continueFencing(turn, { ...rest, lastReason: reason }, operation);
    return;
  }
  if (planning.isDone(fencing.plan)) {
    multicastResult(turn, fencing, operation, undefined);
    return;
  }
  const step = planning.getCurrentStep(fencing.plan);
  if (step === undefined || step.device === WATCHDOG_DEVICE) {
    const selfFencing = startSelfFencing(turn, fencing, { ...operation, ...step });
    if (selfFencing !== undefined)
      setFencing(turn, { ...fencing, runCount: fencing.runCount + 1, selfFencing });
    else if (step === undefined) reportFailure(turn, fencing, operation);
    else continueFencing(turn, { ...fencing, plan: planning.failStep(fencing.plan) }, operation);
    return;
  }
  const next = planning.selectPeer(fencing.plan, {
    ...fencing,
    peers: state.peers,
    target: operation.target,
  });
  if (next === undefined)
    continueFencing(turn, { ...fencing, plan: planning.failStep(fencing.plan) }, operation);
  else orderRun(turn, fencing, operation, next);
}

function continueSelfFencing(
  turn: Turn,
  { selfFencing, ...fencing }: PlannedFencing & { readonly selfFencing: SelfFencing },
  operation: FencingOperation,
): void {
  const { target } = operation;
  const isTargetPeer = turn.state.peers.includes(target);
  const isOver = selfFencing.until <= turn.env.now;
  if (isTargetPeer && (isOver || !selfFencing.isTargetPeer)) {
    const reason = `${target} has rejoined the cluster or was not reset by its watchdog`;
    multicastResult(turn, fencing, operation, { refusal: 'failed', reason });
  } else if (!isOver) {
    if (isTargetPeer !== selfFencing.isTargetPeer)
      setFencing(turn, { ...fencing, selfFencing: { ...selfFencing, isTargetPeer } });
  } else if (planning.getCurrentStep(fencing.plan) === undefined) {
    multicastResult(turn, { ...fencing, delegate: target }, operation, undefined);
  } else {
    const plan = planning.completeStep(fencing.plan);
    continueFencing(turn, { ...fencing, delegate: target, plan }, operation);
  }
}

function reportFailure(turn: Turn, fencing: PlannedFencing, operation: FencingOperation): void {
  const { runCount, lastReason } = fencing;
  if (runCount > 0)
    multicastResult(turn, fencing, operation, {
      refusal: 'failed',
      reason: lastReason ?? 'all devices failed',
    });
  else
    multicastResult(turn, fencing, operation, {
      refusal: 'no-device',
      reason: `no device can fence ${operation.target}`,
    });
}

function orderRun(
  turn: Turn,
  fencing: PlannedFencing,
  { id, target, action, client }: FencingOperation,
  { peer, offered }: { readonly peer: NodeName; readonly offered: OfferedDevice },
): void {
  const { plan, runCount } = fencing;
  const step = planning.getCurrentStep(plan);
  const request = turn.state.pendingRequests.get(id);
  if (step === undefined) return;
  const timeout = milliseconds(offered.timeouts[step.action] ?? request?.timeout ?? seconds(60));
  const requestedDelay = request?.delay ?? 0;
  const delay = runCount === 0 || requestedDelay < 0 ? requestedDelay : 0;
  const maxDuration = Math.max(delay, 0) + offered.delay + timeout * TIMEOUT_FACTOR + seconds(5);
  setFencing(turn, {
    ...fencing,
    plan: { ...plan, triedPeers: [...plan.triedPeers, peer] },
    runCount: runCount + 1,
    currentRun: { peer, until: addDuration(turn.env.now, milliseconds(maxDuration)) },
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
    delay,
    requestedAction: action,
    client,
    last: planning.isLastStep(plan),
  });
}

interface Failure {
  readonly refusal: FencingRefusal;
  readonly reason: string;
}

/** The result takes effect on all peers, this one included, when the message arrives. */
function multicastResult(
  turn: Turn,
  { delegate }: CoordinatedFencing,
  operation: FencingOperation,
  failure: Failure | undefined,
): void {
  updateState(turn, { coordinated: withoutKey(turn.state.coordinated, operation.id) });
  const { id, target, action, origin, client } = operation;
  const entry = {
    ...{ id, target, action, origin, client, ok: failure === undefined, completedAt: hostNow(turn.env) },
    ...(delegate === undefined ? {} : { delegate }),
    ...failure,
  };
  multicast(turn, { kind: 'result', entry });
}

const setFencing = (turn: Turn, fencing: CoordinatedFencing): void =>
  updateState(turn, { coordinated: new Map(turn.state.coordinated).set(fencing.id, fencing) });
