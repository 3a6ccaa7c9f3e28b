/**
 * Writes the history of this node's resources to the CIB. The history of a resource is always replaced as a whole, so
 * that no attribute of an earlier operation is left in it.
 */

import { hasValue } from '../../../base/map-edits.ts';
import { memoize } from '../../../base/memoize.ts';
import { addDuration, type Instant, milliseconds, seconds } from '../../../base/time.ts';
import { isSameBoot, readIncarnation } from '../../../cib/incarnations.ts';
import { SAVED_HISTORY } from '../../../cib/remote-states.ts';
import type { ClientReply } from '../../../messages/client.ts';
import { findHistoryElement } from '../../../operation-history/node-history.ts';
import { isEqualTree } from '../../../xml/edit.ts';
import { attribute, child, childrenNamed, element, idOf, type XmlElement } from '../../../xml/element.ts';
import type { ControllerState, History, WritePurpose } from '../state.ts';
import {
  acknowledgeOrder,
  isJoinAccepted,
  isWriting,
  log,
  sendToExecutor,
  type Turn,
  updateLocal,
  writeCib,
} from '../turn.ts';
import { formatHistory, formatResource, nodeStateOf, xpathOfLrm, xpathOfResource } from './history.ts';

type HistoryWrite = Extract<WritePurpose, { readonly kind: 'history' }>;

const RETRY_DELAY = seconds(1);

export const HISTORY_DELETED = { kind: 'lost', reason: 'the history of the resource was deleted' } as const;

interface WriteOptions {
  /** Until then the write may wait for others. */
  readonly sendBy?: Instant | undefined;
  /** Transition key of the order that waits for the write. */
  readonly order?: string;
  /** See `WritePurpose`. */
  readonly erasedOrders?: readonly string[];
}

/** Writes the history of one resource. The given results are acknowledged to the executor when the write is durable. */
export function writeResourceHistory(
  turn: Turn,
  resource: string,
  results: readonly number[],
  { sendBy, ...orders }: WriteOptions = {},
): void {
  const { id } = turn.env.node;
  const history = turn.state.local.history?.get(resource);
  const purpose = { kind: 'history', resource, results, ...orders } as const;
  const xpath = xpathOfResource(id, resource);

  // This node has deleted the history of the resource, so the CIB loses it, too.
  if (history === undefined) {
    writeCib(turn, { operation: 'delete', xpath }, { ...purpose, isDeletion: true });
    return;
  }

  // A merge would leave deleted records and attributes in the CIB. It is used only for a new resource, which has no element to replace.
  if (isInCib(turn.state, id, resource)) {
    const input = formatResource(resource, history);
    writeCib(turn, { operation: 'replace', xpath, input }, purpose, sendBy);
    return;
  }

  // An order needs the answer to this very write: a start for its pending record, and an erased order, whose result this write
  // deletes, for its report to the DC. Other results can wait for the whole history.
  const hasWaitingOrder = orders.order !== undefined || (orders.erasedOrders?.length ?? 0) > 0;
  if (!hasWaitingOrder && awaitsWholeHistory(turn)) {
    updateLocal(turn, { unsavedResults: [...turn.state.local.unsavedResults, ...results] });
    return;
  }

  addToCib(turn, formatHistory(new Map([[resource, history]]), id), purpose, sendBy);
}

/**
 * The first `lrm` of a remote node replaces its saved history on all nodes. With only one resource in it, the other services
 * and their parameters would be lost with the holder. So a result waits for `rewriteHistory`.
 */
function awaitsWholeHistory({ state, env }: Turn): boolean {
  const nodeState = state.local.rewriteAt === undefined ? undefined : nodeStateOf(state.cib, env.node.id);
  if (nodeState === undefined) return false;
  return child(nodeState, SAVED_HISTORY) !== undefined && child(nodeState, 'lrm') === undefined;
}

/** Ends the wait of all writes for further ones. */
export function sendWaitingWrites(turn: Turn): void {
  turn.effects.push({ kind: 'send-to-cib', body: { kind: 'cib-flush' } });
}

/** Whether the CIB has a history of the resource, once all pending writes are done. */
function isInCib({ cib, pendingWrites }: ControllerState, nodeId: string, resource: string): boolean {
  const isOfResource = (purpose: WritePurpose) => purpose.kind === 'history' && purpose.resource === resource;
  const lastWrite = hasValue(pendingWrites, isOfResource)
    ? [...pendingWrites.values()].findLast(isOfResource)
    : undefined;
  if (lastWrite?.kind === 'history') return lastWrite.isDeletion !== true;

  const resources = findHistoryElement(nodeStateOf(cib, nodeId));
  return resources !== undefined && listRecordedIds(resources).has(resource);
}

/** All results of a burst are looked up in the same version of the node's histories. */
const listRecordedIds = memoize(
  (resources: XmlElement) => new Set(childrenNamed(resources, 'lrm_resource').map(idOf)),
);

/** Merges an `lrm` element into this node's `node_state`. */
function addToCib(turn: Turn, lrm: XmlElement, purpose: HistoryWrite, sendBy?: Instant): void {
  const { id, name: uname } = turn.env.node;

  // The DC would take the node of a bundle for a cluster node that has never joined, and delete its `node_state`.
  const remote_node = turn.holder === undefined ? undefined : 'true';
  const input = element('status', {}, [element('node_state', { id, uname, remote_node }, [lrm])]);
  writeCib(turn, { operation: 'modify', section: 'status', input, allowCreate: true }, purpose, sendBy);
}

export function handleHistoryWrite(turn: Turn, write: HistoryWrite, outcome: ClientReply): void {
  const { resource = 'all resources', results, erasedOrders = [] } = write;
  for (const key of erasedOrders) acknowledgeOrder(turn, key, HISTORY_DELETED);

  // The executor keeps each result until its acknowledgement, so a restart of `pacemakerd` loses none (`controller.ts`,
  // invariant 1).
  if (outcome.ok) {
    acknowledgeResults(turn, results);
    return;
  }

  log(turn, 'warning', `writing the history of ${resource} failed (${outcome.refusal}): trying again`);
  updateLocal(turn, {
    rewriteAt: addDuration(turn.env.now, RETRY_DELAY),
    unsavedResults: [...turn.state.local.unsavedResults, ...results],
  });
}

export function acknowledgeResults(turn: Turn, results: readonly number[]): void {
  for (const result of results) sendToExecutor(turn, { kind: 'acknowledge', result });
}

export const scheduleRewrite = (turn: Turn): void => updateLocal(turn, { rewriteAt: turn.env.now });

/** At `rewriteAt`, corrects the history in the CIB: for a few resources only theirs, and else the whole one. */
export function rewriteHistory(turn: Turn): void {
  const { cib, cibAgreed, local } = turn.state;
  const { history, rewriteAt, unsavedResults } = local;
  // The history is absent until the first list of the executor was compared with the CIB.
  if (rewriteAt === undefined || rewriteAt > turn.env.now || history === undefined) return;

  // The comparison needs a CIB that stays and that has all earlier writes. The scheduler takes a history in the CIB for up to
  // date, so the rewrite waits until the join of this node is accepted.
  if (!isJoinAccepted(turn.state) || !cibAgreed || isWriting(turn.state, 'history')) return;
  updateLocal(turn, { rewriteAt: undefined, unsavedResults: [] });

  const { id } = turn.env.node;
  const nodeState = nodeStateOf(cib, id);
  const newLrm = formatHistory(history, id);
  // Unsaved results are those without a successful write. The executor keeps them until this write is answered.
  const purpose = { kind: 'history', results: unsavedResults } as const;

  // A new or fenced node has no `lrm` that could be replaced.
  if (nodeState === undefined || child(nodeState, 'lrm') === undefined) {
    addToCib(turn, newLrm, purpose);
    return;
  }

  // The CIB may have everything already, even a write that counts as refused.
  const changed = findChangedResources(findHistoryElement(nodeState), history);
  if (changed?.length === 0) {
    acknowledgeResults(turn, unsavedResults);
    return;
  }

  withdrawJoinOfEarlierBoot(turn, nodeState);

  // A few resources are a smaller message. But unsaved results need one write, after which they are acknowledged.
  if (changed !== undefined && unsavedResults.length === 0 && changed.length < history.size / 4) {
    // The writes wait for 1 ms, so that they share a message.
    const sendBy = addDuration(turn.env.now, milliseconds(1));
    for (const resource of changed) writeResourceHistory(turn, resource, [], { sendBy });
    return;
  }

  writeCib(turn, { operation: 'replace', xpath: xpathOfLrm(id), input: newLrm }, purpose);
}

/**
 * A host can reboot before the cluster layer misses it, so its `node_state` still says "member" until the DC records the new join.
 * The empty history of a member would look like a cleanup, and the lost services like planned work. So the node becomes pending first.
 */
function withdrawJoinOfEarlierBoot(turn: Turn, nodeState: XmlElement): void {
  const { node, host } = turn.env;
  if (turn.holder !== undefined || attribute(nodeState, 'join') !== 'member') return;
  if (isSameBoot(readIncarnation(turn.state.cib, node.name), host.incarnation)) return;

  const input = element('status', {}, [element('node_state', { id: node.id, join: 'down' })]);
  writeCib(turn, { operation: 'modify', section: 'status', input }, { kind: 'other' });
}

/** The resources whose histories differ from the recorded ones. `undefined` if the CIB has not one element for each. */
function findChangedResources(recorded: XmlElement | undefined, history: History): string[] | undefined {
  const resources = recorded === undefined ? [] : childrenNamed(recorded, 'lrm_resource');
  const elements = new Map(resources.map(xml => [idOf(xml) ?? '', xml]));
  if (elements.size !== recorded?.children.length || elements.has('')) return undefined;

  return [...new Set([...history.keys(), ...elements.keys()])].filter(id => {
    const old = elements.get(id);
    const present = history.get(id);
    return old === undefined || present === undefined || !isEqualTree(old, formatResource(id, present));
  });
}
