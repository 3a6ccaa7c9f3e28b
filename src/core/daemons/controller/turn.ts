/** Context of one `step` of the controller: its state so far, the effects it returns, and functions that change both. */

import type { Instant } from '../../base/time.ts';
import { type Turn as MachineTurn, updateState } from '../../base/turn.ts';
import type { CibRequest } from '../../messages/client.ts';
import type { ControllerMessage } from '../../messages/controller.ts';
import type { ExecutorRequest } from '../../messages/executor.ts';
import type { NodeName } from '../../model/names.ts';
import { type AlertEvent, createAlerts } from '../alerts.ts';
import type { LogLevel } from '../contract.ts';
import type { CommonEffect, DaemonEnv, EffectOf } from '../daemon-messages.ts';
import type { ControllerState, DcState, LocalState, WritePurpose } from './state.ts';

export type Effect =
  | CommonEffect
  | EffectOf<'send-to-executor' | 'kill-executor' | 'compute-transition' | 'save-status' | 'exit' | 'panic'>;

export interface Turn extends MachineTurn<ControllerState, Effect, DaemonEnv> {
  /** Messages of this node to itself, handled within the same step. */
  readonly messagesToSelf: ControllerMessage[];
  /** This node, while `env.node` is a remote node: see `remote/served-node.ts`. */
  readonly holder?: NodeName;
}

/** `on_node` in the records of operations. */
export const executingNode = ({ holder, env }: Turn): NodeName => holder ?? env.node.name;

export function updateLocal(turn: Turn, change: Partial<LocalState>): void {
  turn.state = { ...turn.state, local: { ...turn.state.local, ...change } };
}

/** No effect if this node is not the DC. */
export function updateDcState(turn: Turn, change: Partial<DcState>): void {
  const { dcState } = turn.state;
  if (dcState !== undefined) turn.state = { ...turn.state, dcState: { ...dcState, ...change } };
}

export function log(turn: Turn, level: LogLevel, text: string): void {
  turn.effects.push({ kind: 'log', level, text: `controller: ${text}` });
}

export function multicast(turn: Turn, body: ControllerMessage): void {
  turn.effects.push({ kind: 'multicast', message: { to: 'controller', body } });
}

export function send(turn: Turn, to: NodeName, body: ControllerMessage): void {
  if (to === turn.env.node.name) turn.messagesToSelf.push(body);
  else turn.effects.push({ kind: 'send', to, message: { to: 'controller', body } });
}

export function sendToExecutor(turn: Turn, request: ExecutorRequest): void {
  turn.effects.push({ kind: 'send-to-executor', request });
}

export function sendAlerts(turn: Turn, event: AlertEvent): void {
  turn.effects.push(...createAlerts(turn.state.cib, event, turn.env));
}

export function writeNodeAttribute(turn: Turn, node: NodeName, name: string, value: string): void {
  const body = { kind: 'attribute', operation: 'update', name, value, node } as const;
  turn.effects.push({ kind: 'send-to-attributes', body: { kind: 'attribute-write', body } });
}

export function deleteNodeAttribute(turn: Turn, node: NodeName, name: string): void {
  const body = { kind: 'attribute', operation: 'delete', name, node } as const;
  turn.effects.push({ kind: 'send-to-attributes', body: { kind: 'attribute-write', body } });
}

/** The controller handles no event after this one. */
export function stopController(turn: Turn, reason: string): void {
  log(turn, 'notice', `stopping: ${reason}`);
  updateState(turn, { stopped: true });
  turn.effects.push({ kind: 'exit', outcome: 'stopped', reason });
}

/** `purpose` selects the handler of the outcome, see `handleWriteOutcome`. */
export function writeCib(
  turn: Turn,
  body: Omit<CibRequest, 'kind'>,
  purpose: WritePurpose,
  sendBy?: Instant,
): void {
  const request = turn.state.nextRequest;
  const pendingWrites = new Map(turn.state.pendingWrites).set(request, purpose);
  updateState(turn, { nextRequest: request + 1, pendingWrites });
  turn.effects.push({
    kind: 'send-to-cib',
    body: { kind: 'cib-write', from: 'controller', request, body: { kind: 'cib', ...body }, sendBy },
  });
}

/** Writes a node state or a cluster property. The scheduler does not run before the write is durable. */
export const writeClusterState = (turn: Turn, body: Omit<CibRequest, 'kind'>): void =>
  writeCib(turn, body, { kind: 'cluster-state' });
