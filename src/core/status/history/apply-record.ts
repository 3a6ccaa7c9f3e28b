import { lookUp } from '../../base/table.ts';
import { equalsIgnoringCase } from '../../base/text.ts';
import { EXECUTION, OCF } from '../../model/operation-status.ts';
import { compareRoles, type Role } from '../../model/role.ts';
import { MINUS_INFINITY } from '../../model/score.ts';
import { isReloadOfPromoted } from '../../operation-history/format-record.ts';
import { reportsInterruption } from '../../operation-history/interruption.ts';
import { isLostMigration } from '../../operation-history/migration.ts';
import { findResourceHistory } from '../../operation-history/node-history.ts';
import {
  isFailure,
  isLastFailure,
  isProbe,
  mayBeActive,
  type OperationRecord,
} from '../../operation-history/operation-record.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../cluster-status.ts';
import { addNodeScore, banAllNodes } from '../configuration/allowed-nodes.ts';
import { readParameters } from '../configuration/attribute-sets.ts';
import { findConnectedNode, getConnectionState, mayRunServices } from '../connection-state.ts';
import {
  addRecheckTime,
  type Draft,
  getEpochSeconds,
  getTopResource,
  isAnonymousClone,
  type NodeDraft,
  type ResourceDraft,
  type ResourceOnNode,
} from '../draft.ts';
import { barsAllNodes, limitReaction } from '../fenced-failures.ts';
import { addStop, markFailed } from '../fencing.ts';
import {
  findOperation,
  getRoleAfterFailure,
  isMoreSevere,
  type OnFail,
  readOperationMeta,
  resolveOnFail,
} from '../operations.ts';
import { followsRule } from '../own-rules.ts';
import { compareDigests } from './digests.ts';
import {
  addFailure,
  EvaluatedResult,
  type FailureState,
  interpretResult,
  isMaskedProbeFailure,
  isStateRecord,
  setActive,
} from './evaluated-result.ts';
import { blocksOnFailure, getFailCount, getLastFailureTime } from './fail-counts.ts';
import {
  applyDeparture,
  endsCompletedMigration,
  failedToArrive,
  hasChangedSince,
  isTargetUnresolved,
  mayHaveArrived,
} from './migrations.ts';

const isBelow = (left: Role, right: Role): boolean => compareRoles(left, right) < 0;

/** Updates the state of a resource by the record of one operation. Call it for the oldest record first. */
export function applyRecord(
  draft: Draft,
  place: ResourceOnNode,
  record: OperationRecord,
  failures: FailureState,
): void {
  if (!isStateRecord(record)) return;
  const result = new EvaluatedResult(draft, place, record, failures);
  if (isFailedHandover(result)) return void applyFailedHandover(result);
  const expired = !isTargetUnresolved(result) && hasExpired(result);
  interpretResult(result, { expired });
  if (expired && ignoreExpiredFailure(result)) return;
  if (isMaskedProbeFailure(result)) {
    applySuccess(result, record.expectedExitStatus);
    addFailure(result);
    addNodeScore(draft, resourceToBan(result), result.node, MINUS_INFINITY);
    return;
  }
  switch (result.executionStatus) {
    case EXECUTION.pending:
      applyPending(result);
      return;
    case EXECUTION.done:
      applySuccess(result, result.exitStatus);
      return;
    case EXECUTION.notInstalled: {
      const { onFail, role } = failurePolicy(result);
      if (onFail === 'ignore') failures.onFail = 'ban';
      addNodeScore(draft, resourceToBan(result), result.node, MINUS_INFINITY);
      applyFailure(result, onFail, role);
      return;
    }
    case EXECUTION.notConnected:
      if (result.node.kind !== 'cluster' && result.node.connection?.flags.managed === true) {
        markFailed(result.node.connection);
      }
      break;
    default:
      break;
  }
  handleFailure(result);
}

const isFailedHandover = ({ draft, resource, record }: EvaluatedResult): boolean =>
  record.operation === 'migrate_from' &&
  isFailure(record) &&
  draft.nodeByName.get(resource.id)?.kind === 'remote' &&
  followsRule(draft, 'failed-handover-keeps-holder');

/** The holder still has the connection. As after a failed start, this node gets it only after `reconnect_interval` or a cleanup. */
function applyFailedHandover(result: EvaluatedResult): void {
  const { draft, resource, node, record } = result;
  resource.role = 'Stopped';
  if (hasChangedSince(draft, resource.id, node.name, record)) return;
  if (resource.failureTimeout > 0) {
    const expiresAt =
      (record.lastChange ?? 0) + Math.round(((record.executionTime ?? 0) + resource.failureTimeout) / 1000);
    if (getEpochSeconds(draft) >= expiresAt) return;
    addRecheckTime(draft, expiresAt);
  }
  addFailure(result);
  addNodeScore(draft, resource, node, MINUS_INFINITY);
}

/** If an instance of an anonymous clone cannot run on a node, no other instance can. */
const resourceToBan = ({ resource }: EvaluatedResult): ResourceDraft =>
  resource.flags.unique ? resource : getTopResource(resource);

function handleFailure(result: EvaluatedResult): void {
  const { draft, resource, node, record, failures } = result;
  const { onFail, role } = failurePolicy(result);
  if (onFail === 'ignore' || (onFail === 'restart-container' && record.operation === 'stop')) {
    applySuccess(result, record.expectedExitStatus);
    resource.flags.failureIgnored = true;
    addFailure(result);
    if (onFail === 'restart-container' && !isMoreSevere(failures.onFail, 'restart')) failures.onFail = onFail;
    return;
  }
  applyFailure(result, onFail, role);
  if (result.executionStatus === EXECUTION.errorHard) {
    addNodeScore(draft, resourceToBan(result), node, MINUS_INFINITY);
  } else if (result.executionStatus === EXECUTION.errorFatal) {
    addNodeScore(
      draft,
      resourceToBan(result),
      barsAllNodes(draft, result) ? undefined : node,
      MINUS_INFINITY,
    );
  }
}

/** The reaction to the failure of the operation (`on-fail`), and the role that the resource gets then. */
function failurePolicy({ draft, resource, node, record }: EvaluatedResult): {
  readonly onFail: OnFail;
  readonly role: Role;
} {
  const configured = findOnFail(draft, resource, node, record);
  const onFail = limitReaction(draft, { resource, node, record }, configured);
  return { onFail, role: getRoleAfterFailure(resource, record.operation, onFail) };
}

export function findOnFail(
  status: ClusterStatus,
  resource: ResourceStatus,
  node: NodeStatus,
  record: OperationRecord,
): OnFail {
  const { interval, operation = '' } = record;
  // No agent has failed, so the reaction is that to the probe after any other interrupted action.
  const name = isLostMigration(record) ? 'monitor' : operation;
  return readOnFail(status, resource, node, { name, interval });
}

export function readOnFail(
  status: ClusterStatus,
  resource: ResourceStatus,
  node: NodeStatus | undefined,
  { name, interval }: { readonly name: string; readonly interval: number },
): OnFail {
  const config = findOperation(resource, name, interval, { includeDisabled: true })?.xml;
  const parameters = () => readParameters(status, resource, node);
  const meta = readOperationMeta(status, resource, { name, interval, config, parameters });
  const isRemoteNode = status.nodeByName.get(resource.id)?.kind === 'remote';
  return resolveOnFail(status, resource, { name, interval }, { text: meta.get('on-fail'), isRemoteNode });
}

function applyFailure(result: EvaluatedResult, onFail: OnFail, role: Role): void {
  const { draft, resource, node, failures, record, exitStatus } = result;
  failures.lastFailure = record;
  if (draft.options.symmetric || exitStatus !== OCF.notInstalled) addFailure(result);
  if (isMoreSevere(onFail, failures.onFail)) failures.onFail = onFail;
  switch (record.operation) {
    case 'stop':
      addNodeScore(draft, resource, node, MINUS_INFINITY);
      break;
    case 'migrate_to':
      applyDeparture(result, 'failed');
      break;
    case 'migrate_from':
      failedToArrive(result);
      break;
    case 'promote':
      resource.role = 'Promoted';
      break;
    case 'demote':
      applyFailedDemotion(result, onFail);
      break;
    default:
      break;
  }
  if (isProbe(record) && exitStatus === OCF.notInstalled) resource.role = 'Stopped';
  else if (isBelow(resource.role, 'Started')) setActive(resource);
  if (role !== 'Started' && isBelow(resource.nextRole, role)) resource.nextRole = role;
  if (role === 'Stopped') {
    const top = getTopResource(resource);
    banAllNodes(draft, resource.parent !== undefined && isAnonymousClone(top) ? top : resource);
  }
}

function applyFailedDemotion({ resource, exitStatus }: EvaluatedResult, onFail: OnFail): void {
  if (onFail === 'block') {
    resource.role = 'Promoted';
    resource.nextRole = 'Stopped';
  } else {
    resource.role = exitStatus === OCF.notRunning ? 'Stopped' : 'Unpromoted';
  }
}

/** Sets the role after an operation with an expected result. Some results cancel earlier failures. */
function applySuccess(result: EvaluatedResult, exitStatus: number): void {
  const { resource, failures, record } = result;
  const { operation } = record;
  let cancelsFailures = false;
  if (exitStatus === OCF.notInstalled || isMaskedProbeFailure(result)) {
    resource.role = 'Stopped';
  } else if (exitStatus === OCF.notRunning) {
    cancelsFailures = true;
  } else if (operation === 'monitor') {
    cancelsFailures = failures.lastFailure?.operationKey === record.operationKey;
    if (isBelow(resource.role, 'Started')) setActive(resource);
  } else if (operation === 'migrate_to') {
    applyDeparture(result, 'succeeded');
  } else if (operation === 'demote') {
    cancelsFailures = failures.onFail === 'demote';
    resource.role = 'Unpromoted';
  } else {
    const role =
      followsRule(result.draft, 'reload-keeps-role') && isReloadOfPromoted(record)
        ? 'Promoted'
        : lookUp(ROLE_AFTER, operation);
    cancelsFailures = role !== undefined;
    if (role !== undefined) resource.role = role;
    else if (isBelow(resource.role, 'Started')) setActive(resource);
  }
  if (cancelsFailures) cancelFailures(result);
}

const ROLE_AFTER: Readonly<Record<string, Role>> = {
  start: 'Started',
  stop: 'Stopped',
  promote: 'Promoted',
  migrate_from: 'Started',
};

/** Reactions that stay in force until the failure is cleaned up or expires. */
const LASTING_REACTIONS: ReadonlySet<OnFail> = new Set(['stop', 'ban', 'standby', 'fence']);

function cancelFailures({ draft, resource, record, failures }: EvaluatedResult): void {
  // `stop` is the reaction of every unmanaged connection, also to a failure from which it had recovered before.
  const hasReconnected =
    !resource.flags.managed &&
    record.operation === 'start' &&
    findConnectedNode(draft, resource) !== undefined;
  if (LASTING_REACTIONS.has(failures.onFail) && !hasReconnected) return;
  if (failures.onFail === 'reset-remote' && resource.reconnectInterval !== 0) return;
  failures.onFail = 'ignore';
  resource.nextRole = 'Unknown';
}

function applyPending(result: EvaluatedResult): void {
  const { resource, node, record } = result;
  const { operation } = record;
  if (isOlderThanLastFailure(result)) return;
  // Dependent resources wait for a start, which the executor runs after the pending operation.
  if (operation === 'start' || (operation === 'migrate_from' && mayHaveArrived(result))) {
    // Without the need for a fencing, it may run elsewhere already. That start must not be repeated.
    if (!node.unclean || resource.flags.needsFencing) resource.flags.startPending = true;
    setActive(resource);
  } else if (operation === 'promote' || isReloadOfPromoted(record)) {
    resource.role = 'Promoted';
  } else if ((operation === 'stop' || operation === 'demote') && lacksHolder(result)) {
    // No result will follow. Starts wait for the fencing of a lost cluster node, but a remote node need not be fenced.
    if (operation === 'stop' && endsCompletedMigration(result))
      resource.migrations.unshift({ state: 'arrived', source: node, needsStopOnSource: true });
    else setActive(resource);
    if (operation === 'demote') resource.role = 'Promoted';
  } else if (operation === 'migrate_to' && node.unclean) {
    applyLostSource(result);
  }
  if (resource.pendingAction !== undefined || isProbe(record)) return;
  resource.pendingAction = operation;
  resource.pendingNode = node;
}

/** The resource may have arrived on the target of a pending `migrate_to`. */
function applyLostSource({ draft, resource, node, record }: EvaluatedResult): void {
  const target = draft.nodeByName.get(record.migrationTarget ?? '');
  if (target === undefined || wasFenced(draft, target)) return;
  if (followsRule(draft, 'source-stops-first')) {
    resource.migrations.unshift({ state: 'uncertain', source: node, target, needsStopOnSource: false });
    // `addStop` would have the node fenced before its history is read, or its connection is assigned.
    if (target.kind === 'remote') return;
  }
  if (getConnectionState(target) === 'down') addStop(draft, resource, target);
}

/** A stop there would have the node fenced again. */
const wasFenced = (draft: Draft, node: NodeDraft): boolean =>
  !mayRunServices(draft, node) &&
  (node.remoteFenced || (!node.unclean && !draft.nodeHistories.has(node.name)));

function lacksHolder({ node }: EvaluatedResult): boolean {
  const state = getConnectionState(node);
  return state === 'unheld' || (state === 'held' && !node.online);
}

/** Whether the same operation has failed since this pending record was written. */
function isOlderThanLastFailure({ failures: { lastFailure }, record }: EvaluatedResult): boolean {
  if (lastFailure === undefined || lastFailure.operation !== record.operation) return false;
  if (lastFailure.interval !== record.interval) return false;
  const [failedAt, pendingSince] = [lastFailure.lastChange, record.lastChange];
  return failedAt !== undefined && pendingSince !== undefined && failedAt >= pendingSince;
}

/**
 * Whether the result is a failure that has expired (`failure-timeout`). Adds a finding if the fail count is to be
 * cleared, because the last failure has expired or the resource has other parameters now.
 */
function hasExpired(result: EvaluatedResult): boolean {
  if (result.executionStatus === EXECUTION.notInstalled || isUnrecoveredConnection(result)) return false;
  const { draft, resource, node, record } = result;
  const expiry = checkExpiry(result);
  const { expired } = expiry;
  let { reason } = expiry;
  if (!expired && isLastFailure(record) && hasChangedParameters(result)) {
    reason = 'resource parameters have changed';
  }
  if (reason !== undefined) {
    const isManaged = resource.flags.managed;
    draft.findings.push({ kind: 'clear-failures', resource, node, reason, isManaged });
    if (draft.options.fencingEnabled && resource.reconnectInterval > 0) {
      draft.findings.push({ kind: 'clear-failures-after-fencing', resource, node });
    }
  }
  const isProbeResult = isProbe(record) && PROBE_RESULTS.has(result.exitStatus);
  return expired && !isProbeResult && !needsStop(result) && !mayHideService(result);
}

/** A probe takes the place of an expired record. It cannot judge a running action, or reach a node without a holder. */
const mayHideService = (result: EvaluatedResult): boolean =>
  lacksHolder(result) ||
  (followsRule(result.draft, 'pending-never-expires') && result.executionStatus === EXECUTION.pending);

/** Another probe would fail again. If the node's clock is behind, that failure would expire at once, and so on. */
const needsStop = ({ record }: EvaluatedResult): boolean =>
  reportsInterruption(record.exitReason) && !isLastFailure(record);

/** Exit statuses by which a probe reports the state of a resource, so they are no failures. */
const PROBE_RESULTS: ReadonlySet<number> = new Set([
  OCF.ok,
  OCF.notRunning,
  OCF.runningPromoted,
  OCF.degraded,
  OCF.degradedPromoted,
]);

interface Expiry {
  readonly expired: boolean;
  /** Why the fail count is to be cleared, if it is. */
  readonly reason: string | undefined;
}

const NOT_EXPIRED: Expiry = { expired: false, reason: undefined };
const EXPIRED: Expiry = { expired: true, reason: 'it expired' };

function checkExpiry(result: EvaluatedResult): Expiry {
  const { draft, resource, node, record } = result;
  const timeout = Math.round(resource.failureTimeout / 1000);
  if (timeout === 0 || record.lastChange === undefined) return NOT_EXPIRED;
  const now = getEpochSeconds(draft);
  const total = getFailCount(resource, node, { now, effective: false });
  const recordExpiresAt =
    Math.max(record.lastChange, total.count === 0 ? dateUncounted(result) : 0) + timeout;
  const isCurrent = now < recordExpiresAt || needsFencingFirst(result);
  if (total.count > 0 && blocksOnFailure(resource, [record])) {
    resource.failureTimeout = 0 as typeof resource.failureTimeout;
  }
  const effective = getFailCount(resource, node, { now, effective: true });
  const expiresAt = effective.lastFailure + timeout + 1;
  if (effective.count > 0 && now < expiresAt) addRecheckTime(draft, expiresAt);
  const expiry = total.count === 0 ? expireUncounted(result) : effective.count === 0 ? EXPIRED : NOT_EXPIRED;
  if (expiry.reason !== undefined && now < recordExpiresAt) addRecheckTime(draft, recordExpiresAt);
  return isCurrent ? NOT_EXPIRED : expiry;
}

/** The clock of the node can be behind. By that clock alone, an ignored failure would expire at once, and its monitor run without a pause. */
const dateUncounted = ({ draft, resource, node, record }: EvaluatedResult): number =>
  record.interval > 0 && isFailure(record) && followsRule(draft, 'failures-expire-by-dc')
    ? getLastFailureTime(resource, node)
    : 0;

/** The expiry of a record without a fail count. */
function expireUncounted(result: EvaluatedResult): Expiry {
  const { resource, node, record } = result;
  if (!isLastFailure(record)) return { expired: true, reason: undefined };
  if (resource.reconnectInterval > 0) return { expired: true, reason: 'reconnect interval is set' };
  // An ignored failure has no fail count. While its record stays, each transition would schedule the monitor again.
  const isUncounted = record.interval > 0 && node.online && failurePolicy(result).onFail === 'ignore';
  return isUncounted ? EXPIRED : { expired: true, reason: undefined };
}

/** The failed monitor of a remote connection does not expire before the remote node has been fenced. */
function needsFencingFirst({ draft, resource, record }: EvaluatedResult): boolean {
  if (resource.reconnectInterval === 0 || !draft.options.fencingEnabled) return false;
  if (record.interval === 0 || record.operation !== 'monitor') return false;
  const remote = draft.nodeByName.get(resource.id);
  return remote !== undefined && !remote.remoteFenced;
}

/** Without its failure, a lost connection that was not stopped yet would count as working. */
function isUnrecoveredConnection({ draft, resource, node }: EvaluatedResult): boolean {
  const remote = findConnectedNode(draft, resource);
  if (remote === undefined || remote.holder !== undefined) return false;
  const records = findResourceHistory(draft.nodeHistories.get(node.name), resource.id)?.records ?? [];
  return mayBeActive(records.filter(record => !isLastFailure(record)));
}

/** Whether the failed operation would run with other parameters now. */
function hasChangedParameters({ draft, resource, node, record }: EvaluatedResult): boolean {
  if (record.operation !== 'start' && record.operation !== 'monitor') return false;
  const parameters = () => readParameters(draft, resource, node);
  if (resource.flags.remoteConnection && equalsIgnoringCase(parameters().get('addr'), '#uname')) {
    draft.findings.push({ kind: 'check-failure-later', resource, node, record });
    return false;
  }
  const verdict = compareDigests(draft, resource, node, { record, parameters });
  return verdict === 'mismatch' || verdict === 'restart';
}

/** Returns whether the expired result has no further effect on the resource. */
function ignoreExpiredFailure(result: EvaluatedResult): boolean {
  const { draft, resource, node, record } = result;
  if (isMaskedProbeFailure(result) && record.exitStatus !== record.expectedExitStatus) {
    if (compareRoles(resource.role, 'Stopped') <= 0) resource.role = 'Unknown';
    return true;
  }
  if (result.exitStatus === record.expectedExitStatus) return false;
  if (record.interval === 0) return true;
  if (!node.online || node.unclean) return false;
  draft.expiredRecords.add(record);
  return true;
}
