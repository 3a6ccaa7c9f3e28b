/**
 * Fences nodes with the devices in the CIB, together with the fencers of all other nodes. Invariants:
 *
 * 1. Each fencing has one coordinator, initially the node that received the request. It queries the devices of all
 *    peers, orders one peer at a time to use one device, and multicasts one result.
 * 2. A fencing succeeds only if a fence agent succeeds, the target's watchdog has had the time to reset it
 *    (`self-fencing.ts`), or an administrator confirms it. An unknown result is a failure.
 * 3. A result names the incarnation of the target from before the first agent ran (`../../cib/incarnations.ts`). A request for a
 *    fencing that is already pending gets the same result, unless another incarnation has joined since. Once another one
 *    may have joined, the result proves nothing, whichever CIB prevails later.
 * 4. The target fences itself only if no other peer has the device of its level, or after all other peers have failed.
 * 5. When a coordinator leaves the cluster, its fencings fail, unless another peer runs the last step: that peer then
 *    sends the result.
 * 6. Each peer announces a result once.
 * 7. A reboot never runs `on` with a device that unfences: only the node itself may get its storage back, after it has rejoined.
 * 8. A reboot can be reported after its `off`. The `on` then follows, and is no part of the fencing (`power-on.ts`).
 */

import { unreachable } from '../../base/assert.ts';
import { earliest, type Instant } from '../../base/time.ts';
import { updateState } from '../../base/turn.ts';
import type { FencerRequest } from '../../messages/client.ts';
import type { ExecutorReply } from '../../messages/executor.ts';
import type { FencerMessage } from '../../messages/fencer.ts';
import { isSameNodeName, type NodeName } from '../../model/names.ts';
import type {
  Announcement,
  CibWriteResult,
  ClearNode,
  ClientEvent,
  ClockStepped,
  DaemonEnv,
  EventOf,
  FenceOrder,
  PeerEvent,
  Tick,
} from '../daemon-messages.ts';
import {
  advanceAgentCalls,
  type EndedCall,
  findRunningCall,
  getCallDeadline,
  recordAgentResult,
} from './agent-calls.ts';
import { advanceFencings, recordOffer, recordRunResult } from './coordinator.ts';
import { advanceDeviceQueries, finishCheck, prepareTargetLists } from './device-queries.ts';
import { finishDeviceRequest } from './device-requests.ts';
import { finishRun } from './local-runs.ts';
import {
  handleFenceRequest,
  handleLostPeers,
  handleMerge,
  handleResult,
  handleRunOrder,
  handleRunResult,
  mergeHistory,
  noteJoinedTargets,
  outdateFencings,
} from './operation.ts';
import {
  handleClockStep,
  recordMetadata,
  requestMetadata,
  setPlacement,
  updatePlacement,
} from './placement.ts';
import { advancePowerOns, finishPowerOn, getPowerOnDeadline, interruptStrayPowerOns } from './power-on.ts';
import { finishPowerTest, interruptPowerTests } from './power-status.ts';
import { handleFenceOrder, handleRequest } from './requests.ts';
import { recordDeviceResult, runSelfTestIfDue } from './self-test.ts';
import { finishWatchTest, testWatchedDevices } from './silent-devices.ts';
import { type FencerState, INITIAL_STATE } from './state.ts';
import { type FencerEffect, multicast, type Turn } from './turn.ts';

export type State = FencerState;

/** Of the `executor-reply` events, the fencer gets `listed`, and the replies to its own requests. */
export type Event =
  | EventOf<
      | 'membership'
      | 'executor-connected'
      | 'executor-disconnected'
      | 'executor-reply'
      | 'device-placement-computed'
    >
  | PeerEvent<'fencer'>
  | ClientEvent<FencerRequest>
  | FenceOrder
  | ClearNode
  | CibWriteResult
  | Announcement
  | ClockStepped
  | Tick;

export type Effect = FencerEffect;
export type Env = DaemonEnv;

export const initial: State = INITIAL_STATE;

export function step(state: State, event: Event, env: Env): readonly [State, readonly Effect[]] {
  const turn: Turn = { state, effects: [], env };
  handleEvent(turn, event);

  runSelfTestIfDue(turn);
  testWatchedDevices(turn);
  interruptPowerTests(turn);

  // The end of a call can answer a query, or add another call.
  let ended: readonly EndedCall[] = [];
  do {
    for (const call of ended) finishCall(turn, call);
    advancePowerOns(turn);
    advanceDeviceQueries(turn);
    ended = advanceAgentCalls(turn);
  } while (ended.length > 0);

  advanceFencings(turn);
  return [turn.state, turn.effects];
}

/** Time of the next `tick`. */
export function deadline(state: State): Instant | undefined {
  const { deviceQueries, deviceWatches, coordinated, agentCalls } = state;
  let first = earliest(state.selfTestAt, getPowerOnDeadline(state));
  for (const { testAt } of deviceWatches.values()) first = earliest(first, testAt);
  for (const { nextOfferAt } of deviceQueries) first = earliest(first, nextOfferAt);
  for (const { awaitedOffers, currentRun, selfFencing } of coordinated.values()) {
    for (const until of awaitedOffers.values()) first = earliest(first, until);
    first = earliest(first, selfFencing?.until ?? currentRun?.until);
  }
  for (const call of agentCalls) first = earliest(first, getCallDeadline(call));
  return first;
}

function handleEvent(turn: Turn, event: Event): void {
  switch (event.kind) {
    case 'membership':
      handleMembership(turn, event);
      return;
    case 'message':
      handleMessage(turn, event.from, event.body);
      return;
    case 'client-request':
      handleRequest(turn, event);
      return;
    case 'clock-stepped':
      // A rule with a date can now allow other devices on this node, or give them other parameters.
      handleClockStep(turn);
      return;
    case 'fence':
      // The order of this node's controller.
      handleFenceOrder(turn, event);
      return;
    case 'executor-connected':
      // No metadata can be requested without the executor, and the agents may have been upgraded meanwhile.
      updateState(turn, { executorConnected: true });
      requestMetadata(turn, 'all');
      return;
    case 'executor-disconnected':
      // The answers to these requests are lost, and their entries would prevent new requests.
      updateState(turn, { executorConnected: false, metadataRequests: new Map() });
      return;
    case 'executor-reply':
      handleExecutorReply(turn, event.reply);
      return;
    case 'device-placement-computed':
      // The placement has the devices that this node may use. Without it, this node would offer none for a fencing.
      setPlacement(turn, event.effect, event.placement);
      return;
    case 'cib-changed':
      // Invariant 3. This is first, because it compares the new CIB with the old one, which `updatePlacement` replaces.
      noteJoinedTargets(turn, event.after);
      updatePlacement(turn, event.after);
      return;
    // These change no device and no fencing. The history of a removed node stays, and `step` handles the deadlines of a `tick`.
    case 'clear-node':
    case 'cib-agreed':
    case 'cib-storage':
    case 'cib-write-result':
    case 'fencing-ended':
    case 'tick':
      return;
    default:
      unreachable(event);
  }
}

function handleMembership(turn: Turn, event: EventOf<'membership'>): void {
  const { members, quorate } = event;
  const { peers: previousPeers } = turn.state;
  const peers = event.peers.toSorted();
  const names = members.map(({ name }) => name);

  // While this partition had no quorum, a target can have joined another one, and started services there.
  const hasRegainedQuorum = quorate && !turn.state.quorate;
  if (hasRegainedQuorum) outdateFencings(turn, () => true);
  const configuredNodes = event.configuredNodes.map(({ name }) => name);
  updateState(turn, { peers, members: names, quorate, configuredNodes });

  const lostPeers = previousPeers.filter(peer => !peers.includes(peer));
  handleLostPeers(turn, lostPeers);

  // The fencing of a host that is no longer a member follows soon, if this partition has quorum. The devices can list their targets
  // meanwhile.
  const lostNode = previousPeers.find(peer => !names.includes(peer));
  // One lost node is enough, because `list` reports all targets of a device.
  if (lostNode !== undefined && quorate) prepareTargetLists(turn, lostNode);

  // A new peer gets the fencing history from the first of the remaining peers.
  const hasNewPeer = peers.some(peer => !previousPeers.includes(peer));
  const sender = previousPeers.find(peer => peers.includes(peer));
  if (hasNewPeer && sender === turn.env.node.name && turn.state.history.length > 0) {
    multicast(turn, { kind: 'history', entries: turn.state.history });
  }
}

function handleMessage(turn: Turn, from: NodeName, message: FencerMessage): void {
  switch (message.kind) {
    case 'request':
      handleFenceRequest(turn, from, message);
      return;
    case 'merge':
      handleMerge(turn, message.id, message.into);
      return;
    case 'offer':
      recordOffer(turn, from, message);
      return;
    case 'run':
      handleRunOrder(turn, from, message);
      return;
    case 'run-result':
      // The first call is for the coordinator. By the second, each peer keeps the result in case the coordinator leaves (invariant 5).
      recordRunResult(turn, message);
      handleRunResult(turn, message);
      return;
    case 'result':
      handleResult(turn, message);
      return;
    case 'device-answers':
      // A silent device answers again, so the DC can repeat a failed fencing at once; see `silent-devices.ts`.
      turn.effects.push({ kind: 'send-to-controller', body: message });
      return;
    case 'history':
      mergeHistory(turn, message.entries);
      return;
    case 'clear-history': {
      const { target } = message;
      const history =
        target === undefined ? [] : turn.state.history.filter(entry => !isSameNodeName(entry.target, target));
      updateState(turn, { history });
      return;
    }
    default:
      unreachable(message);
  }
}

function handleExecutorReply(turn: Turn, reply: ExecutorReply): void {
  switch (reply.kind) {
    case 'metadata':
      recordMetadata(turn, reply.request, reply.xml);
      return;
    case 'listed':
      // No call waits for the results from before a restart of `pacemakerd`, and the executor would keep them for ever. The results of
      // other askers are left to the controller.
      for (const { result, action } of reply.unacknowledged) {
        if (action.asker === 'fencer' && findRunningCall(turn, action.call) === undefined)
          acknowledge(turn, result);
      }
      interruptStrayPowerOns(turn, reply.running);
      return;
    case 'result': {
      acknowledge(turn, reply.result.result);
      const ended = recordAgentResult(turn, reply.result);
      if (ended !== undefined) finishCall(turn, ended);
      return;
    }
    case 'nothing-to-cancel':
    case 'forgotten':
    case 'near-miss':
    case 'job':
    case 'task-ended':
    case 'check':
    case 'pong':
    case 'alert-ended':
    case 'connection':
    case 'certificates':
    case 'channel':
      return;
    default:
      unreachable(reply);
  }
}

function finishCall(turn: Turn, ended: EndedCall): void {
  const { purpose, device } = ended.call;
  if (purpose.kind === 'run') finishRun(turn, purpose, ended.outcome);
  else if (purpose.kind === 'power-on') finishPowerOn(turn, purpose.powerOn, ended);
  else if (purpose.kind === 'query') finishCheck(turn, ended);
  else if (purpose.kind === 'self-test') recordDeviceResult(turn, device, ended.outcome);
  else if (purpose.kind === 'watch') finishWatchTest(turn, device, ended.outcome);
  else if (purpose.kind === 'power-test') finishPowerTest(turn, purpose.requester, ended);
  else finishDeviceRequest(turn, ended);
}

function acknowledge({ effects }: Turn, result: number): void {
  effects.push({ kind: 'send-to-executor', request: { kind: 'acknowledge', result } });
}
