/**
 * Runs the functions of `node/` for a remote node. They get a turn in which `state.local`,
 * `state.pendingWrites` and `env.node` are those of that node. Their requests to the executor get its name.
 */

import { updateState } from '../../../base/turn.ts';
import type { ExecutorRequest } from '../../../messages/executor.ts';
import { type NodeName, nodeId, nodeName } from '../../../model/names.ts';
import { element, idOf, type XmlElement } from '../../../xml/element.ts';
import { type Connection, type ControllerState, INITIAL_STATE, type ServedNode } from '../state.ts';
import type { Effect, Turn } from '../turn.ts';
import { loadSavedHistory, saveHistory } from './saved-history.ts';

export type NodeWork = (turn: Turn) => void;

const NEW_NODE: ServedNode = {
  connection: undefined,
  isHeld: false,
  local: INITIAL_STATE.local,
  pendingWrites: new Map(),
};

export const getServedNode = ({ servedNodes }: ControllerState, name: NodeName): ServedNode =>
  servedNodes.get(name) ?? NEW_NODE;

export function updateServedNode(turn: Turn, name: NodeName, change: Partial<ServedNode>): void {
  const node = { ...getServedNode(turn.state, name), ...change };
  updateState(turn, { servedNodes: new Map(turn.state.servedNodes).set(name, node) });
}

export function updateConnection(turn: Turn, name: NodeName, change: Partial<Connection>): void {
  const { connection } = getServedNode(turn.state, name);
  if (connection !== undefined) updateServedNode(turn, name, { connection: { ...connection, ...change } });
}

export function onServedNode(turn: Turn, name: NodeName, work: NodeWork): void {
  const before = getServedNode(turn.state, name);
  const inner: Turn = {
    ...turn,
    state: { ...turn.state, local: before.local, pendingWrites: before.pendingWrites },
    env: { ...turn.env, node: { id: nodeId(name), name } },
    effects: [],
    holder: turn.env.node.name,
  };
  work(inner);
  saveHistory(inner);

  // The outer turn gets its own `local` and `pendingWrites` back. The remote node keeps its two in `servedNodes`.
  const { local, pendingWrites } = inner.state;
  // The work must change other parts of the state only together with one of these two. Without such a change, nothing is copied.
  if (local !== before.local || pendingWrites !== before.pendingWrites) {
    turn.state = { ...inner.state, local: turn.state.local, pendingWrites: turn.state.pendingWrites };
    updateServedNode(turn, name, { local, pendingWrites });
  }

  for (const effect of inner.effects) passEffect(turn, name, effect);
}

/** Runs the work on this node, and on each remote node that it serves. */
export function onAllNodes(turn: Turn, work: NodeWork): void {
  work(turn);
  for (const name of turn.state.servedNodes.keys()) onServedNode(turn, name, work);
}

/** Runs the work on the node for which the write was made. */
export function onNodeOfWrite(turn: Turn, request: number, work: NodeWork): void {
  for (const [name, { pendingWrites }] of turn.state.servedNodes) {
    if (pendingWrites.has(request)) onServedNode(turn, name, work);
  }
  if (turn.state.pendingWrites.has(request)) work(turn);
}

const SAVED_PART = 'remote_history';

/** Passes an effect from the turn of a remote node to that of its holder. */
function passEffect(turn: Turn, node: NodeName, effect: Effect): void {
  if (effect.kind === 'send-to-executor') {
    turn.effects.push({ ...effect, request: addNode(effect.request, node) });
  } else if (effect.kind === 'save-status') {
    const content = effect.content && element(SAVED_PART, { id: node }, [effect.content]);
    turn.effects.push({ ...effect, name: `remote-${node}/${effect.name}`, content });
  } else if (
    effect.kind === 'send' &&
    effect.to === turn.env.node.name &&
    effect.message.to === 'controller'
  ) {
    // The holder is the DC. In the inner turn, `send` could not see that.
    turn.messagesToSelf.push(effect.message.body);
  } else {
    turn.effects.push(effect);
  }
}

function addNode(request: ExecutorRequest, node: NodeName): ExecutorRequest {
  switch (request.kind) {
    case 'execute':
      return { ...request, action: { ...request.action, node } };
    case 'cancel':
    case 'interrupt-start':
    case 'forget':
    case 'metadata':
      return { ...request, node };
    default:
      return request;
  }
}

export function loadServedHistories(turn: Turn, status: readonly XmlElement[]): void {
  const parts = status.filter(({ name }) => name === SAVED_PART);
  for (const name of new Set(parts.map(idOf))) {
    const resources = parts.filter(part => idOf(part) === name).flatMap(({ children }) => children);
    onServedNode(turn, nodeName(name ?? ''), inner => loadSavedHistory(inner, resources));
  }
}
