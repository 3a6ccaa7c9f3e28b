/** Requests of clients such as `crmadmin`, `crm_node` and `crm_resource`. */

import { unreachable } from '../../base/assert.ts';
import type { CibCall } from '../../cib/call.ts';
import { listClusterNodes, resolveNodeNameInCib } from '../../cib/cluster-nodes.ts';
import { readHealingNotes, xpathOfFencedFailure } from '../../cib/healing-notes.ts';
import { findNodeState } from '../../cib/node-state.ts';
import { isRemoteState, readRemoteState, readRemoteStates } from '../../cib/remote-states.ts';
import { createRetryRequest, isAttempting } from '../../cib/retry-note.ts';
import { sectionOf } from '../../cib/sections.ts';
import type { ClientReply, ControllerRequest, Refusal } from '../../messages/client.ts';
import type { PingReference } from '../../messages/controller.ts';
import { STALLED_NODE } from '../../messages/stalled-node.ts';
import { formatBundleKey } from '../../model/executor-options.ts';
import {
  findBundleId,
  type NodeName,
  nodeName,
  type ResourceId,
  resourceId,
  stripInstanceNumber,
} from '../../model/names.ts';
import {
  isDiscovery,
  isFailure,
  mayBeActive,
  readOperationRecords,
} from '../../operation-history/operation-record.ts';
import { attribute, child, childrenNamed, element, idOf, walk, type XmlElement } from '../../xml/element.ts';
import { quoteXPath } from '../../xml/xpath/quote.ts';
import { DENIED, isPermitted } from '../client-access.ts';
import type { ClientId } from '../contract.ts';
import type { ClientEvent } from '../daemon-messages.ts';
import { hostNow } from '../host-clock.ts';
import { clearFailCounts, createFailCountPattern } from './dc/fail-counts.ts';
import { findServingPeer } from './node/connection-conditions.ts';
import { listHistories, xpathOfNodeState, xpathOfResource } from './node/history.ts';
import { startShutdown } from './node/shutdown.ts';
import { sendHistoryRequest } from './remote/routing.ts';
import type { ControllerState } from './state.ts';
import { multicast, send, sendToExecutor, type Turn, writeCib } from './turn.ts';

export function handleClientRequest(
  turn: Turn,
  { client, request, body: givenBody, identity }: ClientEvent<ControllerRequest>,
): void {
  const { cib, startedAt, view } = turn.state;

  // A client may spell the name of a node in another way than the CIB.
  const body =
    'node' in givenBody && givenBody.node !== undefined
      ? { ...givenBody, node: resolveNodeNameInCib(cib, givenBody.node) }
      : givenBody;
  const answer = (reply: ClientReply) => turn.effects.push({ kind: 'reply', client, request, reply });

  if (!isPermitted(cib, identity, hostNow(turn.env), () => describeChanges(turn, body))) {
    answer(DENIED);
    return;
  }

  const pingedNode = body.operation === 'ping' ? body.node : undefined;
  if (pingedNode === undefined || pingedNode === turn.env.node.name) {
    answer(executeRequest(turn, body));
    return;
  }

  // Only the other node has its state. `handlePingReply` answers the client.
  // `startedAt` identifies this `pacemakerd`: after a restart, another client can have the same id.
  if (startedAt !== undefined && view.peers.has(pingedNode)) {
    const reference = { run: startedAt, client: encodeClient(client), request };
    send(turn, pingedNode, { kind: 'ping', reference });
  } else {
    answer(refuseOffline(pingedNode));
  }
}

/** A message has no negative numbers, but a tool on a remote node has a negative id. */
const encodeClient = (client: ClientId): number => (client < 0 ? -2 * client - 1 : 2 * client);
const decodeClient = (code: number): ClientId => (code % 2 === 1 ? -(code + 1) / 2 : code / 2);

/** Sends the state of another node to the client that has requested it, unless this controller has restarted since. */
export function handlePingReply(turn: Turn, node: NodeName, reference: PingReference, state: string): void {
  const { run, client, request } = reference;
  if (run !== turn.state.startedAt) return;
  const output = element('controller', { node, state });
  turn.effects.push({ kind: 'reply', client: decodeClient(client), request, reply: { ok: true, output } });
}

const createRefusal = (refusal: Refusal, message: string): ClientReply => ({ ok: false, refusal, message });
const refuseOffline = (node: NodeName) => createRefusal('no-such-object', `node ${node} is not online`);

const xpathOfState = (node: NodeName): string => `/cib/status/node_state[@uname=${quoteXPath(node)}]`;

/**
 * The changes of the CIB that a client's ACLs must permit for this request. They are only checked. A query needs none.
 * `fail` and `hint` (a report that a service may have failed) need the right to the history of their node, and `shut-down` that
 * to its `node_state`. Without a CIB there are no ACLs to check.
 */
function describeChanges(turn: Turn, body: ControllerRequest): readonly CibCall[] {
  const { cib } = turn.state;
  if (cib === undefined) return [];

  switch (body.operation) {
    case 'refresh':
      return [
        ...selectHistories(turn, cib, body).map(({ state, id }) =>
          xpathOfResource(attribute(state, 'id') ?? '', id),
        ),
        ...selectFencedFailures(cib, body),
      ].map(xpath => ({ operation: 'delete', xpath }));
    case 'fail':
      return [{ operation: 'delete', xpath: `${xpathOfState(body.node)}/lrm` }];
    case 'hint':
      return [{ operation: 'delete', xpath: `${xpathOfState(turn.env.node.name)}/lrm` }];
    case 'remove-node':
      return [
        { operation: 'delete', xpath: `/cib/configuration/nodes/node[@uname=${quoteXPath(body.node)}]` },
      ];
    case 'shut-down':
      return [{ operation: 'delete', xpath: xpathOfState(body.node ?? turn.env.node.name) }];
    default:
      return [];
  }
}

function executeRequest(turn: Turn, body: ControllerRequest): ClientReply {
  switch (body.operation) {
    case 'ping':
    case 'dc':
    case 'members':
    case 'who-am-i':
    case 'quorum':
      return { ok: true, output: describeCluster(turn) };
    case 'refresh':
      return refreshHistory(turn, body);
    case 'fail':
      return failResource(turn, body.resource, body.node);
    case 'hint':
      sendToExecutor(turn, { kind: 'hint', resource: body.resource });
      return { ok: true };
    case 'remove-node':
      return removeNode(turn, body.node);
    case 'shut-down':
      return shutDownNode(turn, body.node);
    default:
      return unreachable(body);
  }
}

/** The state of the controller as `crmadmin -S` shows it. */
export function formatState(state: ControllerState): string {
  const { dcState, join, election, stopped, dc, startedAt, shutdown } = state;
  if (stopped) return 'S_STOPPING';
  if (startedAt === undefined || state.cib === undefined) return 'S_STARTING';
  if (election.kind !== 'none') return 'S_ELECTION';

  if (dcState !== undefined) {
    const phases = [...dcState.joins.values()].map(({ phase }) => phase);
    if (phases.includes('offered')) return 'S_INTEGRATION';
    if (phases.includes('accepted')) return 'S_FINALIZE_JOIN';
    if (dcState.activeTransition !== undefined) return 'S_TRANSITION_ENGINE';
    const isScheduling = dcState.computing !== undefined || dcState.transitionRequest !== undefined;
    return isScheduling ? 'S_POLICY_ENGINE' : 'S_IDLE';
  }

  if (dc === undefined || join?.phase !== 'joined') return 'S_PENDING';
  return shutdown === undefined ? 'S_NOT_DC' : 'S_STOPPING';
}

function describeCluster({ state, env }: Turn): XmlElement {
  const { view, cib, dc } = state;
  const nodes = new Map<string, XmlElement>();

  // A member of the cluster layer has a vote, even without `pacemakerd`.
  for (const [name, id] of view.members) nodes.set(id, element('node', { id, name, state: 'member' }));
  // Any other node of the configuration is listed as `lost`, also after a clean shutdown.
  for (const { id, name } of listClusterNodes(cib)) {
    if (!nodes.has(id)) nodes.set(id, element('node', { id, name, state: 'lost' }));
  }

  return element(
    'controller',
    {
      node: env.node.name,
      id: env.node.id,
      state: formatState(state),
      dc,
      quorate: view.quorate,
      'shutting-down': state.shutdown === undefined ? undefined : 'true',
      [STALLED_NODE]: state.areMessagesStalled ? env.node.name : undefined,
    },
    [...nodes.values()],
  );
}

type Refresh = Extract<ControllerRequest, { readonly operation: 'refresh' }>;

/**
 * Deletes history, so that resources are probed again. An online node deletes its own; for other nodes this node deletes
 * it from the CIB, except that of a resource that may be active. A lost node that is not fenced keeps its whole history:
 * only that shows which resources may be active there.
 */
function refreshHistory(turn: Turn, body: Refresh): ClientReply {
  const { cib, dc } = turn.state;
  if (cib === undefined || dc === undefined) return createRefusal('no-dc', 'there is no DC');

  const histories = selectHistories(turn, cib, body);
  for (const { state, id } of histories) deleteHistory(turn, { state, id }, body);
  // These failures have outlasted their history, and would still keep the resource off its node.
  for (const xpath of selectFencedFailures(cib, body)) deleteFromCib(turn, xpath);

  // A cleanup during an attempt of `self-heal` requests another one, so that `crm_resource --wait` waits for the start.
  for (const { id } of readHealingNotes(cib).retries.filter(isAttempting))
    if (isWholeService(cib, id, body)) writeCib(turn, createRetryRequest(id), { kind: 'other' });

  const affected = histories.map(({ state, id }) =>
    element('resource', { id, node: attribute(state, 'uname') }),
  );
  return { ok: true, output: element('refreshed', {}, affected) };
}

/** Whether the request covers all primitives of the resource `id`, on all nodes and with all their failures. */
const isWholeService = (cib: XmlElement, id: string, body: Refresh): boolean =>
  body.node === undefined &&
  body.failedOperation === undefined &&
  [...primitivesOf(cib, id)].every(createSelection(cib, body));

interface ResourceHistory {
  /** The element `node_state`. */
  readonly state: XmlElement;
  /** Id of the resource. */
  readonly id: string;
}

function createSelection(cib: XmlElement, { resource }: Refresh): (id: string) => boolean {
  if (resource === undefined) return () => true;
  const resources = primitivesOf(cib, resource);
  return id => resources.has(stripInstanceNumber(id)) || resources.has(formatBundleKey(findBundleId(id)));
}

/** The XPath of each failure that `self-heal` has kept beyond a fencing. */
function selectFencedFailures(cib: XmlElement, body: Refresh): readonly string[] {
  const isSelected = createSelection(cib, body);
  return readHealingNotes(cib)
    .fenced.filter(
      ({ resource, node, operation }) =>
        isSelected(resource) &&
        (body.node ?? node) === node &&
        (body.failedOperation ?? operation) === operation,
    )
    .map(xpathOfFencedFailure);
}

/** The histories that a refresh deletes. With `failuresOnly`, it is a cleanup of the failed resources. */
function selectHistories(turn: Turn, cib: XmlElement, body: Refresh): readonly ResourceHistory[] {
  const isSelected = createSelection(cib, body);
  const histories: ResourceHistory[] = [];
  for (const state of childrenNamed(sectionOf(cib, 'status') ?? element('status'), 'node_state')) {
    const uname = attribute(state, 'uname');
    if (body.node !== undefined && body.node !== uname) continue;

    // A node is served if a peer writes its history: the node itself, or its holder. One that is not served but expected to be up
    // is lost and not fenced. Only its history shows which resources may be active there.
    const isServed = findServingPeer(turn.state, nodeName(uname ?? '')) !== undefined;
    if (!isServed && isExpectedUp(state)) continue;

    for (const resource of listHistories(state)) {
      const id = attribute(resource, 'id') ?? '';
      if (!isSelected(id)) continue;
      if (body.failuresOnly === true && !hasMatchingFailure(resource, body) && !hasFailCount(state, id, body))
        continue;

      // A node that was stopped in maintenance mode cannot probe, and its service may continue.
      if (isServed || !mayBeActive(readOperationRecords(resource))) histories.push({ state, id });
    }
  }
  return histories;
}

function deleteHistory(turn: Turn, { state, id }: ResourceHistory, body: Refresh): void {
  const node = nodeName(attribute(state, 'uname') ?? '');
  const { failedOperation, interval } = body.failuresOnly === true ? body : {};

  // Only the instances of a unique clone have their number in the name of the fail count.
  for (const resource of new Set([id, stripInstanceNumber(id)]))
    clearFailCounts(turn, { resource, node, failedOperation, interval });

  // A peer would write its history again after a deletion in the CIB, so it has to delete that itself.
  const isSent = sendHistoryRequest(turn, node, { kind: 'lrm_delete', resource: resourceId(id) });
  if (!isSent) deleteFromCib(turn, xpathOfResource(attribute(state, 'id') ?? '', id));
}

const deleteFromCib = (turn: Turn, xpath: string) =>
  writeCib(turn, { operation: 'delete', xpath }, { kind: 'other' });

const isExpectedUp = (state: XmlElement): boolean =>
  isRemoteState(state) ? readRemoteState(state).isExpectedUp : attribute(state, 'expected') === 'member';

/** Ids of a primitive, or of all primitives in a group, clone or bundle. */
function primitivesOf(cib: XmlElement, id: string): ReadonlySet<string> {
  const primitives = new Set([stripInstanceNumber(id)]);
  const resources = sectionOf(cib, 'resources');
  for (const element of resources === undefined ? [] : walk(resources)) {
    if (attribute(element, 'id') !== id) continue;
    if (element.name === 'bundle') primitives.add(formatBundleKey(id));
    for (const descendant of walk(element)) {
      if (descendant.name === 'primitive') primitives.add(attribute(descendant, 'id') ?? '');
    }
  }
  return primitives;
}

function hasMatchingFailure(resource: XmlElement, { failedOperation, interval }: Refresh): boolean {
  return readOperationRecords(resource).some(
    record =>
      (failedOperation === undefined || record.operation === failedOperation) &&
      (interval === undefined || record.interval === interval) &&
      isFailure(record) &&
      !isDiscovery(record),
  );
}

/** A fail count can outlast its failure in the history, for example if it was counted during a refresh. */
function hasFailCount(state: XmlElement, id: string, { failedOperation, interval }: Refresh): boolean {
  const attributes = child(state, 'transient_attributes');
  if (attributes === undefined) return false;
  const pattern = new RegExp(createFailCountPattern({ resource: id, failedOperation, interval }));
  return [...walk(attributes)].some(pair => pattern.test(attribute(pair, 'name') ?? ''));
}

function failResource(turn: Turn, resource: ResourceId, node: NodeName): ClientReply {
  if (findServingPeer(turn.state, node) === undefined) return refuseOffline(node);
  if (!listHistories(findNodeState(turn.state.cib, node)).some(history => idOf(history) === resource))
    return createRefusal('no-such-object', `${resource} has no history on ${node}`);
  sendHistoryRequest(turn, node, { kind: 'lrm_fail', resource });
  return { ok: true };
}

/**
 * Deletes a node that is not connected from the CIB, and from the attribute managers and fencers of all nodes. As in Pacemaker,
 * the request is the administrator's word that a cluster node is stopped: a lost one is removed without a fencing, and its
 * services start elsewhere. An unknown name is no error. The answer does not wait for the writes.
 */
function removeNode(turn: Turn, node: NodeName): ClientReply {
  const { cib, view } = turn.state;

  // A node that is still connected may run services, which only its entries in the CIB show.
  if (view.members.has(node)) return createRefusal('invalid', `node ${node} is still in the cluster`);
  const remote = readRemoteStates(cib).get(node);
  if (remote?.holder !== undefined) {
    const message = `node ${node} is still connected to ${remote.holder}: stop its connection first`;
    return createRefusal('invalid', message);
  }

  // The connection of a remote node is a resource with its name. The refresh deletes the histories of that, and the DC then
  // deletes the `node_state`. While such a history exists, the scheduler would fence a remote node without a `node_state`.
  if (remote !== undefined)
    refreshHistory(turn, { kind: 'controller', operation: 'refresh', resource: resourceId(node) });

  const entries = childrenNamed((cib && sectionOf(cib, 'nodes')) ?? element('nodes'), 'node');
  const entry = entries.find(xml => attribute(xml, 'uname') === node);
  const id = entry && idOf(entry);
  if (id !== undefined) deleteFromCib(turn, `/cib/configuration/nodes/node[@id=${quoteXPath(id)}]`);
  if (id !== undefined && remote === undefined) deleteFromCib(turn, xpathOfNodeState(id));

  multicast(turn, { kind: 'rm_node_cache', node });
  return { ok: true };
}

function shutDownNode(turn: Turn, node: NodeName | undefined): ClientReply {
  if (node === undefined || node === turn.env.node.name) startShutdown(turn);
  else if (turn.state.view.peers.has(node)) send(turn, node, { kind: 'start_shutdown' });
  else return refuseOffline(node);
  return { ok: true };
}
