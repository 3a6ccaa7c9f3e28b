/**
 * The DC's part of the `node_state` of remote and guest nodes; `remote/holder.ts` has the rules for its fields. Invariant:
 *
 * 1. A fenced node is recorded as fenced, and has no history and no attributes, before the next action starts. For a guest
 *    node, the fencing is the pseudo-action that follows the stop of its container.
 */

import { memoize } from '../../../base/memoize.ts';
import { updateState } from '../../../base/turn.ts';
import { listClusterNodes } from '../../../cib/cluster-nodes.ts';
import { readIncarnation } from '../../../cib/incarnations.ts';
import { findNodeState } from '../../../cib/node-state.ts';
import { isRemoteNode, listConfiguredRemoteNodes } from '../../../cib/remote-nodes.ts';
import {
  createRemoteStateUpdate,
  DISCONNECTED,
  findLastHistory,
  type RemoteState,
  readRemoteStates,
  SAVED_HISTORY,
} from '../../../cib/remote-states.ts';
import { sectionOf } from '../../../cib/sections.ts';
import { type NodeName, nodeId, nodeName } from '../../../model/names.ts';
import {
  type ActiveTransition,
  getActionPhase,
  getRunningActions,
} from '../../../transition/active-transition.ts';
import type { GraphAction } from '../../../transition/graph.ts';
import { attribute, child, element, idOf, type XmlElement } from '../../../xml/element.ts';
import { quoteXPath } from '../../../xml/xpath/quote.ts';
import { listHistories, xpathOfNodeState } from '../node/history.ts';
import { deleteShutdownAttribute } from '../node/shutdown.ts';
import type { ControllerState } from '../state.ts';
import {
  deleteAttributes,
  deleteClusterState,
  epochSeconds,
  log,
  sendAlerts,
  type Turn,
  updateDcState,
  writeCib,
  writeClusterState,
} from '../turn.ts';
import { isOpen } from './carried-actions.ts';
import { addFencedNode } from './fenced-instances.ts';
import { completeAction } from './results.ts';
import { requestTransition } from './transition-requests.ts';

/** Records the fencings of remote nodes (invariant 1), and deletes the outdated parts of their `node_state`. */
export function writeRemoteStates(turn: Turn, cib: XmlElement): void {
  const { unrecordedFencings } = turn.state;
  const remotes = readRemoteStates(cib);
  for (const [name, { incarnation }] of unrecordedFencings) {
    if (isRemoteNode(cib, name) && remotes.get(name)?.isFenced !== true)
      recordFencing(turn, name, incarnation);
  }

  for (const remote of remotes.values()) cleanRemoteState(turn, cib, remote);
}

function cleanRemoteState(turn: Turn, cib: XmlElement, remote: RemoteState): void {
  const { name, holder, isFenced, xml } = remote;
  const xpath = xpathOfNodeState(name);

  // No other node connects while `holder` has a name. So the name of a holder that can give no orders must go.
  if (holder !== undefined && isGone(turn.state, cib, holder)) clearHolder(turn, remote);

  if (holder === undefined) {
    // The request for a shutdown ends with its connection. It would stop the next one.
    deleteShutdownAttribute(turn, { id: nodeId(name), name }, { kind: 'cluster-state' });

    if (isObsolete(cib, remote)) {
      deleteClusterState(turn, xpath);
      deleteAttributes(turn, name);
      return;
    }
  }

  // The saved history stands in for one that the CIB has lost (`keepExpectedNodes`), until the node has a new history or is fenced.
  const hasHistory = child(xml, 'lrm') !== undefined;
  if (child(xml, SAVED_HISTORY) && (isFenced || hasHistory))
    deleteClusterState(turn, `${xpath}/${SAVED_HISTORY}`);

  // A fenced node runs nothing (invariant 1). The condition in the XPath spares the history of a connection that has started meanwhile.
  if (isFenced && hasHistory)
    deleteClusterState(turn, `${xpath}[@node_fenced=${quoteXPath(attribute(xml, 'node_fenced') ?? '')}]/lrm`);
}

/** The incarnation is written, too: the fencing must not count for a connection that is recorded at the same moment. */
function recordFencing(turn: Turn, name: NodeName, incarnation: string): void {
  const node_fenced = Math.max(1, epochSeconds(turn));
  const fields = { in_ccm: 'false', node_fenced, expected_up: 'false', incarnation };
  deleteAttributes(turn, name);
  writeClusterState(turn, createRemoteStateUpdate(name, fields));
}

/**
 * Whether a node is down and no longer configured.
 * While a cluster node has a history of the connection, the scheduler would fence a node without a `node_state`.
 */
function isObsolete(cib: XmlElement, { name, isExpectedUp }: RemoteState): boolean {
  if (isExpectedUp || listConfiguredRemoteNodes(cib).includes(name)) return false;
  const histories = sectionOf(cib, 'status')?.children.flatMap(listHistories) ?? [];
  return !histories.some(history => idOf(history) === name);
}

/** Whether a holder is fenced or has left cleanly, or is lost while nodes are not fenced. */
function isGone({ view, options }: ControllerState, cib: XmlElement, holder: NodeName): boolean {
  const nodeState = findNodeState(cib, holder);
  if (nodeState !== undefined) {
    // A holder that is merely lost may still have its connection, and start services through it.
    if (attribute(nodeState, 'crmd') === 'online') return false;
    return attribute(nodeState, 'expected') === 'down' || !options.fencingEnabled;
  }

  // A node without a `node_state` is fenced first, unless it was removed or the options forbid that.
  const isConfigured = listClusterNodes(cib).some(({ name }) => name === holder);
  return !view.members.has(holder) && !(isConfigured && options.fencingEnabled && options.startupFencing);
}

function clearHolder(turn: Turn, { name, xml }: RemoteState): void {
  writeClusterState(turn, createRemoteStateUpdate(name, DISCONNECTED));
  if (child(xml, 'lrm') === undefined)
    requestTransition(turn, `the history of ${name} was lost with its holder`);
}

/** Carries out the pseudo-actions `stonith` and `maintenance_nodes` that have fired. Returns whether there were any. */
export function applyPseudoActions(turn: Turn, before: ActiveTransition, after: ActiveTransition): boolean {
  const fired = listNodeChanges(after.index).filter(
    ({ id }) => getActionPhase(before, id) !== getActionPhase(after, id),
  );
  for (const action of fired) applyPseudoAction(turn, action);
  return fired.length > 0;
}

const listNodeChanges = memoize(({ actions }: ActiveTransition['index']): readonly GraphAction[] =>
  actions.filter(
    ({ kind, downed, maintenance }) => kind === 'pseudo_event' && (downed ?? maintenance) !== undefined,
  ),
);

function applyPseudoAction(turn: Turn, { operation, downed = [], maintenance = [] }: GraphAction): void {
  const { cib } = turn.state;

  // Only a guest node is fenced by a pseudo action (invariant 1).
  for (const name of operation === 'stonith' ? downed.map(nodeName) : []) {
    if (!isRemoteNode(cib, name)) continue;
    log(turn, 'notice', `the guest node ${name} counts as fenced: its container has ended`);
    addFencedNode(turn, name);
    const fencing = { incarnation: readIncarnation(cib, name), isManual: false };
    updateState(turn, { unrecordedFencings: new Map(turn.state.unrecordedFencings).set(name, fencing) });
  }

  for (const { id, maintenance: node_in_maintenance } of maintenance) {
    // With a `node_state`, a node that was never connected would count as known to be down.
    if (readRemoteStates(cib).has(id))
      writeClusterState(turn, createRemoteStateUpdate(id, { node_in_maintenance }));
  }
}

/** Handles each change of the CIB, on every node. */
export function handleRemoteStateChanges(
  turn: Turn,
  before: XmlElement | undefined,
  after: XmlElement,
): void {
  const previousStates = readRemoteStates(before);
  keepExpectedNodes(turn, previousStates, after);

  // The first CIB of this `pacemakerd` shows states, not changes.
  if (before === undefined) return;

  for (const remote of readRemoteStates(after).values()) {
    const previous = previousStates.get(remote.name);
    if (previous !== remote) handleRemoteStateChange(turn, previous, remote);
  }
}

function handleRemoteStateChange(turn: Turn, previous: RemoteState | undefined, remote: RemoteState): void {
  const { name, isConnected, incarnation, holder, isExpectedUp } = remote;
  // A node without a previous state has never had a connection, or its `node_state` was lost.
  const wasConnected = previous?.isConnected === true;

  // The scheduler has no attributes of a node that was never connected, not even `#uname`. So the running transition is aborted:
  // it could split a group between two such nodes. On another node than the DC, this and the requests below have no effect.
  if (isConnected && !wasConnected) requestTransition(turn, `${name} is connected`);

  // The DC and the holder send the alerts. The end of a connection clears `holder`, so then the previous one counts.
  const isSender = turn.state.dcState !== undefined || (holder ?? previous?.holder) === turn.env.node.name;
  const state = isConnected ? 'member' : 'lost';
  if (isSender && isConnected !== wasConnected)
    sendAlerts(turn, { kind: 'node', node: name, nodeId: nodeId(name), state });

  // A new connection, another holder and a change of `expected_up` (services may run there) each outdate the plan for this node.
  // Its results and attributes change the same element, and are handled in `results.ts`.
  const isSameConnection = incarnation === previous?.incarnation && holder === previous?.holder;
  if (isSameConnection && isExpectedUp === previous?.isExpectedUp) return;
  endOutdatedActions(turn, remote);

  // This request adds no abort, because the running transition has usually caused the change. An earlier request keeps its reason.
  const { transitionRequest = `the connection to ${name} has changed` } = turn.state.dcState ?? {};
  updateDcState(turn, { transitionRequest });
}

/** Aborts a transition whose actions on a remote node can have no result. */
function endOutdatedActions(turn: Turn, { name, holder, isFenced }: RemoteState): void {
  const transition = turn.state.dcState?.activeTransition;
  if (transition === undefined) return;
  const isOnNode = ({ kind, node }: GraphAction): boolean => kind === 'rsc_op' && node?.name === name;

  // No result comes from a fenced node.
  for (const { id } of isFenced ? getRunningActions(transition).filter(isOnNode) : []) {
    completeAction(turn, id, { failed: true });
    requestTransition(turn, `${name} was fenced`);
  }

  // The DC follows an action by the holder for which it was planned.
  const isMisrouted = (action: GraphAction): boolean =>
    isOnNode(action) && action.routerNode !== holder && isOpen(transition, action.id);
  if (holder !== undefined && !isFenced && transition.index.actions.some(isMisrouted))
    requestTransition(turn, `${holder} has the connection to ${name}`);
}

/** A CIB whose nodes have all rebooted can prevail. Without its field and history, a node with services would count as never used. */
function keepExpectedNodes(turn: Turn, previous: ReadonlyMap<string, RemoteState>, cib: XmlElement): void {
  for (const remote of previous.values()) {
    const { name, isExpectedUp } = remote;
    const xml = readRemoteStates(cib).get(name)?.xml;
    const isForgotten = isExpectedUp && (xml === undefined || attribute(xml, 'expected_up') === undefined);
    if (!isForgotten || !listConfiguredRemoteNodes(cib).includes(name)) continue;

    const history = findLastHistory(remote);
    const saved = history === undefined ? [] : [element(SAVED_HISTORY, { id: name }, [history])];
    writeCib(turn, createRemoteStateUpdate(name, { expected_up: 'true' }, saved), { kind: 'other' });
  }
}
