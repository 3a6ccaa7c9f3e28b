/**
 * All calls of fence agents by this fencer: to fence, to find targets, and to test a device. Invariants:
 *
 * 1. A device runs at most `pcmk_action_limit` calls at a time. Of its waiting calls, those that switch a node are first.
 * 2. The timeout of a call begins when its agent starts. A failed agent is started again within that timeout, up to
 *    `pcmk_ACTION_retries` attempts in all. `shouldRetry` has the exceptions, such as a timeout, or too little time left.
 * 3. Each call ends once, also if its device is removed, or the executor is lost or does not answer.
 *
 * A call is `delayed` until its start or its next attempt, `waiting` while its device is at the limit, or `running`. With the purpose
 * `run`, it switches a node for a fencing. It fails if it still waits at `startBy`, and no attempt lasts beyond `endBy`.
 */

import { assert } from '../../base/assert.ts';
import {
  addDuration,
  type Duration,
  durationBetween,
  hasTimedOut,
  type Instant,
  milliseconds,
  seconds,
} from '../../base/time.ts';
import { updateState } from '../../base/turn.ts';
import { type ExecutorResult, formatFencerQueue } from '../../messages/executor.ts';
import { RETRY_PAUSE, shouldRetry } from '../../model/fence-parameters.ts';
import { EXECUTION } from '../../model/operation-status.ts';
import { createAgentParameters, type Device, getActionLimit, getAgentAction, remapAction } from './device.ts';
import type { AgentCall, Outcome } from './state.ts';
import { createNumber, findDevice, log, type Turn } from './turn.ts';

export interface EndedCall {
  readonly call: AgentCall;
  readonly outcome: Outcome;
  /** The output of the agent. */
  readonly output: string;
  /** The exit status of the last attempt. Absent without a result of the agent. */
  readonly exitStatus?: number;
}

/** Exit status of an agent's `status` for a node that is off. */
export const NODE_IS_OFF = 2;

/** The time after which the result of an agent with this timeout counts as lost. The factor is Pacemaker's. */
export const addTimeoutMargin = (timeout: Duration): Duration => milliseconds(timeout * 1.2 + seconds(5));

type NewCall = Omit<AgentCall, 'id' | 'phase' | 'tries' | 'elapsed'>;

/** Returns the id of the call. `advanceAgentCalls` starts it. */
export function addAgentCall(turn: Turn, call: NewCall, startAt: Instant = turn.env.now): number {
  const id = createNumber(turn);
  const phase = { kind: 'delayed', until: startAt } as const;
  updateState(turn, { agentCalls: [...turn.state.agentCalls, { ...call, id, phase, tries: 0, elapsed: 0 }] });
  return id;
}

/** Starts the calls that can start, and returns those that have ended without a result of their agent. */
export function advanceAgentCalls(turn: Turn): readonly EndedCall[] {
  const { agentCalls } = turn.state;
  if (agentCalls.length === 0) return [];

  const ended = agentCalls.flatMap(call => {
    const failure = findFailure(turn, call);
    return failure === undefined ? [] : [endCall(turn, call, failure)];
  });

  // A fencing must not wait behind the tests of its device.
  const isRun = ({ purpose }: AgentCall) => Number(purpose.kind === 'run');
  for (const call of turn.state.agentCalls.toSorted((left, right) => isRun(right) - isRun(left)))
    startIfReady(turn, call);
  return ended;
}

/** Returns the failure with which the call ends now, without a result of its agent. */
function findFailure(
  { state, env }: Turn,
  { device, phase, purpose, startBy, isAbandoned }: AgentCall,
): Outcome | undefined {
  const fail = (message: string) => ({ ok: false, refusal: 'failed', message }) as const;

  // A running agent occupies its device, and may still succeed. Its call ends only when no result can be expected.
  if (phase.kind === 'running') {
    if (!state.executorConnected) return fail('the connection to the executor was lost');
    return hasTimedOut(env, phase.until)
      ? { ...fail('no result from the executor in time'), refusal: 'timeout' }
      : undefined;
  }

  // A fencing has priority over this call; see `power-status.ts` and `power-on.ts`.
  if (isAbandoned) return fail('the result is no longer needed');

  // The device or the executor can be back at the end of a delay.
  if (phase.kind !== 'waiting' && phase.until > env.now) return undefined;
  if (findDevice(state, device) === undefined) return fail('the device was removed');
  if (!state.executorConnected) return fail('no connection to the executor');

  // After its fencing has ended, a delayed `off` or `reboot` could hit a node that has rejoined. A late `on` stops no node.
  const switchesOff = purpose.kind === 'run' && purpose.order.action !== 'on';
  if (switchesOff && !state.operations.has(purpose.order.id)) return fail('the fencing has already ended');

  // The coordinator of a run, or the client of a power test, does not wait for ever for a busy device.
  const isLate = phase.kind === 'waiting' && startBy !== undefined && startBy <= env.now;
  return isLate ? fail('the device was busy with other actions until the timeout') : undefined;
}

function startIfReady(turn: Turn, call: AgentCall): void {
  const { phase } = call;
  if (phase.kind === 'running' || (phase.kind !== 'waiting' && phase.until > turn.env.now)) return;
  const device = findDevice(turn.state, call.device);
  if (device === undefined) return;

  // A call keeps its place at the device during the pauses between its attempts.
  const started = turn.state.agentCalls.filter(other => other.device === call.device && other.tries > 0);
  if (call.tries > 0 || started.length < getActionLimit(device)) startAgent(turn, call, device);
  else if (phase.kind === 'delayed') replaceCall(turn, { ...call, phase: { kind: 'waiting' } });
}

function startAgent(turn: Turn, call: AgentCall, device: Device): void {
  const { action, target, purpose, endBy } = call;
  assert(call.phase.kind !== 'running', 'a call runs one attempt at a time');

  const { now } = turn.env;
  const timeLeft = Math.min(call.timeout - call.elapsed, (endBy ?? Number.POSITIVE_INFINITY) - now);
  // For the executor, 0 would mean its default.
  const timeout = milliseconds(Math.max(timeLeft, 1));

  const number = createNumber(turn);
  const until = addDuration(now, addTimeoutMargin(timeout));
  replaceCall(turn, {
    ...call,
    tries: call.tries + 1,
    phase: { kind: 'running', number, since: now, until },
  });

  const isSplit = purpose.kind === 'run' && purpose.isSplit;
  if (purpose.kind === 'run' || purpose.kind === 'power-on')
    log(turn, 'notice', `starting ${action} of ${target} with device ${device.id}`);
  turn.effects.push({
    kind: 'send-to-executor',
    request: {
      kind: 'execute',
      action: {
        asker: 'fencer',
        call: number,
        resource: device.id,
        agent: { standard: 'stonith', type: device.agent },
        operation: isSplit ? 'off' : getAgentAction(device, action),
        interval: milliseconds(0),
        timeout,
        // `list` and `monitor` are about the device itself, and have no target.
        parameters: target === undefined ? device.parameters : createAgentParameters(device, target),
      },
    },
  });
}

/** The call gets no further attempt. If its agent runs, the call ends with the result of the interruption. */
export function abandonCall(turn: Turn, call: AgentCall): void {
  if (call.isAbandoned) return;
  if (call.phase.kind === 'running') interruptAgent(turn, call.phase.number);
  replaceCall(turn, { ...call, isAbandoned: true });
}

export function interruptAgent({ effects }: Turn, number: number): void {
  const request = { kind: 'interrupt-start', resource: formatFencerQueue(number) } as const;
  effects.push({ kind: 'send-to-executor', request });
}

export const findRunningCall = ({ state }: Turn, number: number): AgentCall | undefined =>
  state.agentCalls.find(({ phase }) => phase.kind === 'running' && phase.number === number);

/** Returns the call if the result has ended it. */
export function recordAgentResult(turn: Turn, result: ExecutorResult): EndedCall | undefined {
  const call = findRunningCall(turn, result.action.call);
  // The call has already ended, at its timeout or with the connection to the executor.
  if (call?.phase.kind !== 'running') return undefined;

  const { now } = turn.env;
  const outcome = interpretResult(call, result);
  const device = findDevice(turn.state, call.device);
  const elapsed = call.elapsed + durationBetween(call.phase.since, now);
  const attempts = { ...call, status: result.status, elapsed };

  const runsOnce = call.purpose.kind === 'power-on' && !call.purpose.powerOn.isOfLevel;
  // A device that was removed during the attempt gets no further one. A reboot that runs as `off` has the retries of `off`.
  const isRetried =
    !outcome.ok &&
    !runsOnce &&
    device !== undefined &&
    shouldRetry(device.parameters, remapAction(device, call.action), attempts);
  if (!isRetried) return { ...endCall(turn, call, outcome, result.output), exitStatus: result.exitStatus };

  replaceCall(turn, { ...call, elapsed, phase: { kind: 'delayed', until: addDuration(now, RETRY_PAUSE) } });
  return undefined;
}

function interpretResult({ action }: AgentCall, { status, exitStatus, exitReason }: ExecutorResult): Outcome {
  const isSuccess = exitStatus === 0 || (action === 'status' && exitStatus === NODE_IS_OFF);
  if (status === EXECUTION.done && isSuccess) return { ok: true };

  const message = exitReason ?? `the agent failed with exit status ${exitStatus}`;
  if (status === EXECUTION.notInstalled) return { ok: false, refusal: 'no-device', message };
  return { ok: false, refusal: status === EXECUTION.timeout ? 'timeout' : 'failed', message };
}

function endCall(turn: Turn, call: AgentCall, outcome: Outcome, output = ''): EndedCall {
  const agentCalls = turn.state.agentCalls.filter(({ id }) => id !== call.id);
  assert(agentCalls.length === turn.state.agentCalls.length - 1, 'a call of a fence agent ends once');
  updateState(turn, { agentCalls });
  return { call, outcome, output };
}

function replaceCall(turn: Turn, call: AgentCall): void {
  updateState(turn, {
    agentCalls: turn.state.agentCalls.map(other => (other.id === call.id ? call : other)),
  });
}

export const getCallDeadline = ({ phase, startBy }: AgentCall): Instant | undefined =>
  phase.kind === 'waiting' ? startBy : phase.until;
