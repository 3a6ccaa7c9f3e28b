/** Context of one `step` of the controller: its state so far, the effects it returns, and functions that change both. */

import { expectDefined } from '../../base/assert.ts';
import { hasValue, withEntry } from '../../base/map-edits.ts';
import type { Instant } from '../../base/time.ts';
import { type Turn as MachineTurn, updateState } from '../../base/turn.ts';
import type { CibRequest } from '../../messages/client.ts';
import type { ControllerMessage, OrderOutcome } from '../../messages/controller.ts';
import type { ExecutorRequest } from '../../messages/executor.ts';
import type { NodeName } from '../../model/names.ts';
import type { ActiveTransition } from '../../transition/active-transition.ts';
import type { XmlElement } from '../../xml/element.ts';
import { type AlertEvent, createAlerts } from '../alerts.ts';
import type { LogLevel } from '../contract.ts';
import type { CommonEffect, DaemonEnv, EffectOf } from '../daemon-messages.ts';
import { hostNow } from '../host-clock.ts';
import type { DcState } from './dc/dc-state.ts';
import type { ControllerState, LocalState, WritePurpose } from './state.ts';

export type Effect =
  | CommonEffect
  | EffectOf<'send-to-executor' | 'kill-executor' | 'compute-transition' | 'save-status' | 'exit' | 'panic'>;

export interface Turn extends MachineTurn<ControllerState, Effect, DaemonEnv> {
  /** Messages of this node to itself, handled within the same step. */
  readonly messagesToSelf: ControllerMessage[];
  /** This node, while `env.node` is a remote node: see `node/served-node.ts`. */
  readonly holder?: NodeName;
}

/** `on_node` in the records of operations. */
export const executingNode = ({ holder, env }: Turn): NodeName => holder ?? env.node.name;

/** Only the work of the DC may call these: it has a CIB and its own state from the election to the next vote. */
export const getDcState = ({ state }: Turn): DcState => expectDefined(state.dcState, 'the state of the DC');
export const getCib = ({ state }: Turn): XmlElement => expectDefined(state.cib, 'the CIB');

export const getTransition = (turn: Turn): ActiveTransition =>
  expectDefined(getDcState(turn).activeTransition, 'the transition');

/** Compares the inputs of a computation with those of its last run, by reference. */
export const areSameInputs = (inputs: readonly unknown[], last: readonly unknown[]): boolean =>
  inputs.every((input, i) => input === last[i]);

/** From then on this node may write its whole history: the scheduler takes a history in the CIB for up to date. */
export const isJoinAccepted = ({ join }: ControllerState): boolean =>
  join?.phase === 'accepted' || join?.phase === 'joined';

export const hasJoined = ({ dcState }: ControllerState, node: NodeName): boolean =>
  dcState?.joins.get(node)?.phase === 'confirmed';

export const isWriting = (
  { pendingWrites }: Pick<ControllerState, 'pendingWrites'>,
  kind: WritePurpose['kind'],
): boolean => hasValue(pendingWrites, purpose => purpose.kind === kind);

/** The time of day as the CIB has it. */
export const epochSeconds = ({ env }: Turn): number => Math.floor(hostNow(env) / 1000);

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

export function deleteMatchingAttributes(turn: Turn, node: NodeName, which: AttributeSelection): void {
  const body = { kind: 'attribute', operation: 'delete', ...which, node } as const;
  turn.effects.push({ kind: 'send-to-attributes', body: { kind: 'attribute-write', body } });
}

type AttributeSelection = { readonly name: string } | { readonly pattern: string };

/** Deletes all transient attributes of a node that has left. */
export function deleteAttributes(turn: Turn, node: NodeName): void {
  turn.effects.push({ kind: 'send-to-attributes', body: { kind: 'clear-node', node, reason: 'departed' } });
}

/** The controller handles no event after this one. */
export function stopController(turn: Turn, reason: string): void {
  log(turn, 'notice', `stopping: ${reason}`);
  updateState(turn, { stopped: true });
  turn.effects.push({ kind: 'exit', outcome: 'stopped', reason });
}

type Write = Omit<CibRequest, 'kind'>;

/** `purpose` selects the handler of the outcome, see `handleWriteOutcome`. */
export function writeCib(turn: Turn, body: Write, purpose: WritePurpose, sendBy?: Instant): void {
  const request = turn.state.nextRequest;
  const pendingWrites = withEntry(turn.state.pendingWrites, request, purpose);
  updateState(turn, { nextRequest: request + 1, pendingWrites });
  turn.effects.push({
    kind: 'send-to-cib',
    body: { kind: 'cib-write', from: 'controller', request, body: { kind: 'cib', ...body }, sendBy },
  });
}

/** Writes a node state or a cluster property. The scheduler does not run before the write is durable. */
export const writeClusterState = (turn: Turn, body: Write): void =>
  writeCib(turn, body, { kind: 'cluster-state' });

export const deleteClusterState = (turn: Turn, xpath: string): void =>
  writeClusterState(turn, { operation: 'delete', xpath });

/** Reports to the DC the outcome of an order that leaves no record in the history. */
export function acknowledgeOrder(turn: Turn, transitionKey: string, outcome: OrderOutcome): void {
  const { dc } = turn.state;
  if (dc !== undefined) send(turn, dc, { kind: 'lrm_ack', transitionKey, outcome });
}
