/**
 * The history of a remote node when its holder changes. Invariants:
 *
 * 1. After a move of the connection the history continues, with its call ids, as that of the new holder.
 * 2. After any other start no history counts as a probe, and shutdown locks stay: the scheduler alone decides what is
 *    probed. Until then a running resource counts as running: it may be deleted from the configuration first. The history of
 *    another one that may be active is deleted only if a probe is certain.
 * 3. A start, promotion or migration without a result from the daemon becomes a failed probe, so that the resource is
 *    stopped. Its agent can have outlived the daemon, and then a probe proves nothing.
 */

import { milliseconds } from '../../../base/time.ts';
import { findLastHistory, readRemoteStates } from '../../../cib/remote-states.ts';
import { isConfigured } from '../../../cib/resource-index.ts';
import type { NodeName } from '../../../model/names.ts';
import { EXECUTION, OCF } from '../../../model/operation-status.ts';
import { createRecords } from '../../../operation-history/format-record.ts';
import { INTERRUPTION_REASON, listUnresolvedInterruption } from '../../../operation-history/interruption.ts';
import { isAnnouncement } from '../../../operation-history/migration.ts';
import {
  isFailure,
  isLastFailure,
  isPending,
  mayBeActive,
  OperationRecord,
} from '../../../operation-history/operation-record.ts';
import { child, withAttribute, withChildren, type XmlElement } from '../../../xml/element.ts';
import { hostNow } from '../../host-clock.ts';
import { readResources, withOnlyLock } from '../node/history.ts';
import { acknowledgeResults } from '../node/history-writes.ts';
import { formatLocalKey } from '../node/local-probes.ts';
import { selectLostMigration } from '../node/migration-protocol.ts';
import { isWrittenAhead } from '../node/orders.ts';
import { hasFailedSince, selectRunningRecord } from '../node/running-history.ts';
import { saveHistory } from '../node/saved-history.ts';
import { onServedNode, updateServedNode } from '../node/served-node.ts';
import { findActiveParameters } from '../node/service-parameters.ts';
import { rejectOrders } from '../node/waiting-orders.ts';
import { type History, INITIAL_STATE, type Listing, type ResourceHistory } from '../state.ts';
import { acknowledgeOrder, executingNode, type Turn, updateLocal } from '../turn.ts';
import { hasMonitor, isProbeCertain } from './discovery.ts';

const EMPTY_LISTING: Listing = {
  kind: 'listed',
  running: [],
  recurring: [],
  unacknowledged: [],
  known: [],
  begun: [],
  stopped: [],
  connections: [],
};

/** `resumed`: the connection is that of the previous `pacemakerd`, which has saved the history. */
export type Takeover = 'resumed' | 'moved' | 'new';

/** Prepares the state of a remote node. `node/reconciliation.ts` then compares its history with the listing. */
export function startServing(turn: Turn, name: NodeName, takeover: Takeover): void {
  updateServedNode(turn, name, { isHeld: true });
  onServedNode(turn, name, inner => {
    const { cib, local } = inner.state;
    // Only a connection from before the last list of the executor has a listing. A later one has had no operations yet.
    updateLocal(inner, { executor: 'listing', listing: local.listing ?? EMPTY_LISTING });

    // A resumed connection continues with its own history, which the reconciliation restores.
    if (takeover === 'resumed' || cib === undefined) return;

    // The last holder has left the history in the CIB. A node that is new or fenced has none.
    const remote = readRemoteStates(cib).get(name);
    const history = remote && findLastHistory(remote);
    const resources = (history && child(history, 'lrm_resources'))?.children ?? [];
    const recorded = readResources(resources.map(resource => adoptRecords(resource, turn.env.node.name)));

    // After a move the history continues (invariant 1). After any other start, it is no proof (invariant 2).
    updateLocal(inner, {
      runningParameters: findActiveParameters(inner, recorded),
      inheritedAgents: new Map([...recorded].map(([resource, { agent }]) => [resource, agent])),
      history:
        takeover === 'moved'
          ? requestParameters(inner, cib, recorded)
          : selectKeptHistory(inner, cib, recorded),
    });
  });
}

/** The scheduler sorts the records of one `on_node` by their calls, and others by the clocks of their nodes. */
function adoptRecords(resource: XmlElement, holder: string): XmlElement {
  return withChildren(
    resource,
    resource.children.map(record => withAttribute(record, 'on_node', holder)),
  );
}

/** A service can have run since a release that shared no parameters. The new holder then gets them by a monitor, or else by a probe. */
function requestParameters({ env }: Turn, cib: XmlElement, recorded: History): History {
  const lacksParameters = (resource: string, { records }: ResourceHistory): boolean =>
    mayBeActive([...records.values()]) &&
    !hasMonitor(cib, resource) &&
    isProbeCertain(cib, resource, env.node.name);
  return new Map(
    [...recorded].map(([resource, history]) => [
      resource,
      lacksParameters(resource, history) ? { ...history, needsProbe: true } : history,
    ]),
  );
}

/** The histories that outlast a new connection. */
function selectKeptHistory(turn: Turn, cib: XmlElement, recorded: History): History {
  const kept = new Map<string, ResourceHistory>();
  for (const [resource, history] of recorded) {
    const remainder = selectRemainder(turn, cib, resource, history);
    if (remainder !== undefined) kept.set(resource, remainder);
  }
  return kept;
}

/** Only a resource that is certainly stopped, or will certainly be probed, may lose its history (invariants 2 and 3). */
function selectRemainder(
  turn: Turn,
  cib: XmlElement,
  resource: string,
  history: ResourceHistory,
): ResourceHistory | undefined {
  // The migration may continue without its agent, and bring the service to the target after a probe there.
  const lostMigration = selectLostMigration(history);
  if (lostMigration !== undefined) return lostMigration;

  // Without a probe, only the history shows the service. No result will replace a pending record in it, unless the DC repeats its probe.
  const records = [...history.records.values()];
  const needsRecord = mayBeActive(records) && !isProbeCertain(cib, resource, turn.env.node.name);
  const pending = needsRecord ? records.find(isPendingAction) : undefined;
  // The pending record shows that the DC probes this resource here. It does so again while the resource is configured.
  const isProbeRepeated = pending?.operation === 'monitor' && isConfigured(cib, resource);

  // The agent of an action without a result may still run. The failure gets the resource stopped.
  const interrupted = findInterruption(resource, history) ?? (isProbeRepeated ? undefined : pending);
  if (interrupted !== undefined)
    return { agent: history.agent, records: createFailure(turn, resource, interrupted) };

  // A shutdown lock reserves the resource for this node. Without it, the resource would start on another one.
  if (history.lock !== undefined) return withOnlyLock(history);

  // A running service must not look stopped before its probe. But its last record alone would hide a failure that no probe finds again.
  const mustKeepFailure = needsRecord && hasFailedSince(resource, history);
  const running = mustKeepFailure ? undefined : selectRunningRecord(resource, history);
  if (running !== undefined) return running;

  // Any other service that may be active would be left running unnoticed.
  return needsRecord && !isProbeRepeated ? { ...history, needsProbe: true } : undefined;
}

const isPendingAction = (record: OperationRecord): boolean => isPending(record) && record.interval === 0;

/** The operation without a result, or the failure that an earlier holder has made of it while no stop has ended since. */
function findInterruption(resource: string, { records }: ResourceHistory): OperationRecord | undefined {
  const all = [...records.values()].filter(record => !isAnnouncement(record));
  const pending = all.find(
    record =>
      (isPending(record) || record.executionStatus === EXECUTION.notConnected) &&
      !isLastFailure(record) &&
      (isWrittenAhead(record.operation ?? '') || record.operation === 'migrate_from'),
  );
  return pending ?? listUnresolvedInterruption(resource, all).find(isFailure);
}

/** A failed probe, which has no fail count. */
function createFailure(turn: Turn, resource: string, cause: OperationRecord): ResourceHistory['records'] {
  const mayBePromoted = cause.operation === 'promote' || cause.exitStatus === OCF.failedPromoted;
  const records = createRecords({
    resource,
    operation: 'monitor',
    interval: milliseconds(0),
    transitionKey: formatLocalKey('monitor', 0),
    node: executingNode(turn),
    call: 1,
    executionStatus: EXECUTION.done,
    exitStatus: mayBePromoted ? OCF.failedPromoted : OCF.unknownError,
    exitReason: INTERRUPTION_REASON,
    changedAt: hostNow(turn.env),
    origin: 'do_update_resource',
  });

  // The digest of the interrupted action selects the parameters for the stop (`node/service-parameters.ts`).
  const addDigest = (xml: XmlElement) => new OperationRecord(withAttribute(xml, 'op-digest', cause.digest));
  return new Map(records.map(({ id = '', xml }) => [id, addDigest(xml)]));
}

/** Ends the orders for the node, and drops its state. Its history stays in the CIB. */
export function stopServing(turn: Turn, name: NodeName): void {
  // The calls below would create a state for a node that has none.
  if (!turn.state.servedNodes.has(name)) return;
  const reason = `${turn.env.node.name} does not have the connection to ${name}`;

  onServedNode(turn, name, inner => {
    rejectOrders(inner, () => true, reason);

    // The DC would wait for the timeout of each order, and the executor would keep its results for ever.
    // Among the requests to change the history, only a deletion by the DC has a transition key.
    const { running, cancelling, historyRequests, listing, unsavedResults, nextCall } = inner.state.local;
    const orders = [
      ...[...running.values()].map(({ userData }) => userData),
      ...cancelling.values(),
      ...historyRequests.map(request => (request.kind === 'lrm_delete' ? request.transitionKey : undefined)),
    ];
    for (const key of orders) if (key !== undefined) acknowledgeOrder(inner, key, { kind: 'lost', reason });
    acknowledgeResults(inner, [
      ...unsavedResults,
      ...(listing?.unacknowledged.map(({ result }) => result) ?? []),
    ]);

    // The empty history deletes the saved one. The numbers of the calls continue.
    updateLocal(inner, { history: new Map() });
    saveHistory(inner);
    updateLocal(inner, { ...INITIAL_STATE.local, nextCall });
  });
  updateServedNode(turn, name, { isHeld: false });
}
