/**
 * Fences nodes with the devices in the CIB, together with the fencers of all other nodes. Invariants:
 *
 * 1. Each fencing has one coordinator, initially the node that received the request. It queries the devices of all
 *    peers, orders one peer at a time to use one device, and multicasts one result.
 * 2. A fencing succeeds only if a fence agent succeeds, the target's watchdog has had the time to reset it
 *    (`self-fencing.ts`), or an administrator confirms it. An unknown result is a failure.
 * 3. A request for a fencing that is already pending gets the same result, unless the target has joined the cluster
 *    since: then the request is for its next incarnation.
 * 4. The target fences itself only if no other peer can do it.
 * 5. When a coordinator leaves the cluster, its fencings fail, unless another peer runs the last step: that peer then
 *    sends the result.
 * 6. Each peer announces a result once.
 */
import { unreachable } from '../../base/assert.ts';
import { earliest, type Instant } from '../../base/time.ts';
import type { FencerRequest } from '../../messages/client.ts';
import type { ExecutorReply, ExecutorResult } from '../../messages/executor.ts';
import type { FencerMessage } from '../../messages/fencer.ts';
import type { NodeName } from '../../model/names.ts';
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
import { advanceFencings, recordOffer, recordRunResult } from './coordinator.ts';
import { getTargets, parseTargetList } from './device.ts';
import { advanceDeviceQueries, recordAgentAnswer, startDeviceQuery } from './device-queries.ts';
import { failStartedRuns, finishAgentRun, startReadyRuns } from './local-runs.ts';
import {
  handleFenceRequest,
  handleLostPeers,
  handleMerge,
  handleResult,
  handleRunOrder,
  handleRunResult,
  mergeHistory,
  type Outcome,
  replyToRequester,
  setOperation,
} from './operation.ts';
import {
  clearMetadataRequests,
  handleClockStep,
  recordMetadata,
  requestMetadata,
  setPlacement,
  updatePlacement,
} from './placement.ts';
import { createTargetsElement, handleFenceOrder, handleRequest } from './requests.ts';
import { recordDeviceResult, runSelfTestIfDue } from './self-test.ts';
import { type FencerState, INITIAL_STATE } from './state.ts';
import { type FencerEffect, getDevices, multicast, type Turn, updateState, withoutKey } from './turn.ts';

export type State = FencerState;

/** Of the `executor-reply` events it gets `listed`, and the replies to its own requests. */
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
  advanceDeviceQueries(turn);
  advanceFencings(turn);
  startReadyRuns(turn);
  runSelfTestIfDue(turn);
  return [turn.state, turn.effects];
}

/** Time of the next `tick`. */
export function deadline({ deviceQueries, coordinated, localRuns, selfTestAt }: State): Instant | undefined {
  let first = selfTestAt;
  for (const { until } of deviceQueries) first = earliest(first, until);
  for (const { plan, offersUntil, currentRun, selfFencing } of coordinated.values()) {
    first = earliest(first, plan === undefined ? offersUntil : (selfFencing?.until ?? currentRun?.until));
  }
  for (const { call, isDelayOver, startAt, until } of localRuns) {
    // A run whose delay is over starts when its device is free, or ends at its timeout.
    if (call === undefined) first = earliest(first, isDelayOver ? until : startAt);
  }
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
      handleClockStep(turn);
      return;
    case 'fence':
      handleFenceOrder(turn, event);
      return;
    case 'executor-connected':
      updateState(turn, { executorConnected: true });
      requestMetadata(turn);
      return;
    case 'executor-disconnected':
      updateState(turn, { executorConnected: false });
      clearMetadataRequests(turn);
      failStartedRuns(turn);
      return;
    case 'executor-reply':
      handleExecutorReply(turn, event.reply);
      return;
    case 'device-placement-computed':
      setPlacement(turn, event.effect, event.placement);
      return;
    case 'cib-changed':
      updatePlacement(turn, event.after);
      return;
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

function handleMembership(turn: Turn, { members, peers: unsorted, quorate }: EventOf<'membership'>): void {
  const { peers: previousPeers, members: previousMembers } = turn.state;
  const peers = unsorted.toSorted();
  const names = members.map(({ name }) => name);
  updateState(turn, { peers, members: names });
  handleLostPeers(
    turn,
    previousPeers.filter(peer => !peers.includes(peer)),
  );
  const lostNode = previousPeers.find(peer => !names.includes(peer));
  if (lostNode !== undefined && quorate) startDeviceQuery(turn, lostNode, 'reboot', { kind: 'preparation' });
  for (const operation of turn.state.operations.values()) {
    const { target } = operation;
    // A host can be back before its loss is noticed. Then only its new pacemakerd shows that it restarted.
    const isNewPeer = peers.includes(target) && !previousPeers.includes(target);
    if (isNewPeer || (names.includes(target) && !previousMembers.includes(target)))
      setOperation(turn, { ...operation, targetRejoined: true });
  }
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
      recordOffer(turn, message.id, from, message.devices);
      return;
    case 'run':
      handleRunOrder(turn, from, message);
      return;
    case 'run-result':
      recordRunResult(turn, message);
      handleRunResult(turn, message);
      return;
    case 'result':
      handleResult(turn, message.entry);
      return;
    case 'history':
      mergeHistory(turn, message.entries);
      return;
    case 'clear-history': {
      const { target } = message;
      const history = target === undefined ? [] : turn.state.history.filter(entry => entry.target !== target);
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
      // Results of requests from before a restart of pacemakerd are no longer needed.
      for (const { result, action } of reply.unacknowledged) {
        if (action.asker === 'fencer' && !isPendingCall(turn, action.call)) acknowledge(turn, result);
      }
      return;
    case 'result': {
      const { result } = reply;
      acknowledge(turn, result.result);
      if (finishAgentRun(turn, result) || recordAgentAnswer(turn, result)) return;
      const ok = result.status === 0 && result.exitStatus === 0;
      const message = result.exitReason ?? `the agent failed with exit status ${result.exitStatus}`;
      const outcome = ok ? ({ ok } as const) : ({ ok, refusal: 'failed', message } as const);
      recordDeviceResult(turn, result.action.resource, outcome);
      replyToClient(turn, result, outcome);
      return;
    }
    case 'nothing-to-cancel':
    case 'forgotten':
    case 'pong':
      return;
    default:
      unreachable(reply);
  }
}

/** Answers a client's request to a single device. Target lists are converted to node names of the cluster. */
function replyToClient(turn: Turn, { action, output }: ExecutorResult, outcome: Outcome): void {
  const key = `query ${action.call}`;
  const requester = turn.state.pendingRequests.get(key)?.requester;
  const device = getDevices(turn.state).find(({ id }) => id === action.resource);
  const isList = device !== undefined && action.operation === (device.parameters.pcmk_list_action ?? 'list');
  if (!outcome.ok || !isList || requester?.kind !== 'client') {
    replyToRequester(turn, key, turn.env.node.name, outcome);
    return;
  }
  updateState(turn, { pendingRequests: withoutKey(turn.state.pendingRequests, key) });
  const names = getTargets({ ...device, targetList: parseTargetList(output ?? '', turn.env.now) });
  const reply = { ok: true, output: createTargetsElement(names) } as const;
  turn.effects.push({ kind: 'reply', client: requester.client, request: requester.request, reply });
}

const isPendingCall = ({ state }: Turn, call: number): boolean =>
  state.localRuns.some(run => run.call === call) ||
  state.deviceQueries.some(({ calls }) => [...calls.values()].includes(call));

function acknowledge({ effects }: Turn, result: number): void {
  effects.push({ kind: 'send-to-executor', request: { kind: 'acknowledge', result } });
}
