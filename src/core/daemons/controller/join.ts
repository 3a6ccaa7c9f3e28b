/** This node joins the DC. `dc/joins.ts` has the DC's part, and docs/internals/controller.md the steps. */

import { updateState } from '../../base/turn.ts';
import { versionOf } from '../../cib/version.ts';
import type { ControllerMessage, ResourceOrder } from '../../messages/controller.ts';
import type { NodeName } from '../../model/names.ts';
import { FEATURE_SET } from '../../model/version.ts';
import { deleteOldErrorAttribute } from './crash-loop.ts';
import { scheduleRewrite } from './node/history-writes.ts';
import { publishDownLinks } from './node/links.ts';
import { restoreOrder } from './node/local-probes.ts';
import { onAllNodes } from './node/served-node.ts';
import { applyStartState } from './node/start-state.ts';
import { updateStorageAttributes } from './node/storage.ts';
import { publishQuorumRules } from './node/votes.ts';
import { areServedNodesWritten } from './remote/holder.ts';
import type { ControllerState } from './state.ts';
import { isWriting, log, send, stopController, type Turn, writeNodeAttribute } from './turn.ts';

/** Takes the next step of the join that the state of this node allows. */
export function continueJoin(turn: Turn): void {
  const { join, dc, cib, local } = turn.state;
  if (join === undefined || dc === undefined || cib === undefined) return;

  // Each join would renew the limit at which this crashing node is fenced.
  if (turn.state.crashLoop?.refusesJoin) return;

  if (join.phase === 'offered') {
    updateState(turn, { join: { id: join.id, phase: 'requested' } });
    send(turn, dc, { kind: 'join_request', join: join.id, featureSet: FEATURE_SET, cib: versionOf(cib) });
  } else if (join.phase === 'accepted') {
    confirmJoinIfWritten(turn, dc, join.id);
  } else if (join.phase === 'joined' && local.executor !== 'ready') {
    // The node can stop nothing now. A new join starts the join limit, at whose end it is fenced.
    log(turn, 'warning', 'lost the connection to pacemaker-execd: this node joins again when it is back');
    updateState(turn, { join: undefined });
    send(turn, dc, { kind: 'join_announce' });
  }
}

function confirmJoinIfWritten(turn: Turn, dc: NodeName, id: number): void {
  // After the confirmation, the scheduler takes the CIB for all that runs here.
  if (!isHistoryWritten(turn.state) || !areServedNodesWritten(turn.state)) return;

  // A standby at the start must be in the CIB, too. Otherwise the node would get resources first.
  applyStartState(turn);
  if (isWriting(turn.state, 'start-state')) return;

  updateState(turn, { join: { id, phase: 'joined' } });
  const { incarnation } = turn.env.host;
  send(turn, dc, { kind: 'join_confirm', join: id, incarnation, running: listRunningOrders(turn) });
}

/** The fields of an action that the DC needs. The parameters can be large or secret. */
const REPORTED = /^CRM_meta_(?:interval|timeout|start_delay|on_fail|migrate_source|migrate_target)$/;

/**
 * The running operations, and the orders that wait for their record.
 * The queue is empty: each step of a join returns its orders.
 */
function listRunningOrders(turn: Turn): readonly ResourceOrder[] {
  const orders: ResourceOrder[] = [];
  onAllNodes(turn, node => {
    const { running, waitingOrders } = node.state.local;
    for (const action of running.values()) orders.push(restoreOrder(node, action));
    for (const { order } of waitingOrders) orders.push(order);
  });

  return orders.map(order => ({
    ...order,
    attributes: Object.fromEntries(Object.entries(order.attributes).filter(([name]) => REPORTED.test(name))),
  }));
}

type JoinAnswer = Extract<ControllerMessage, { readonly kind: 'join_ack_nack' }>;

export function handleJoinAnswer(turn: Turn, from: NodeName, answer: JoinAnswer): void {
  const { join, dc } = turn.state;
  // The answer can be from a former DC, or to an offer that a later one has replaced.
  if (dc !== from || join?.id !== answer.join || join.phase !== 'requested') return;

  // The DC refuses only an incompatible feature set, so another attempt would fail, too.
  if (!answer.accepted) {
    stopController(turn, `the DC refused the join: ${answer.reason ?? 'no reason given'}`);
    return;
  }

  updateState(turn, { join: { id: answer.join, phase: 'accepted' } });
  // The CIB can have an outdated history of this node, or none after a fencing.
  onAllNodes(turn, scheduleRewrite);

  // The other nodes delete the attributes of a node that has left, so each join writes them again.
  writeNodeAttribute(turn, turn.env.node.name, '#feature-set', FEATURE_SET);
  publishQuorumRules(turn);
  publishDownLinks(turn);
  updateStorageAttributes(turn);
  deleteOldErrorAttribute(turn);
}

const isHistoryWritten = (state: ControllerState): boolean =>
  state.cibAgreed &&
  state.local.executor === 'ready' &&
  state.local.rewriteAt === undefined &&
  !isWriting(state, 'history');
