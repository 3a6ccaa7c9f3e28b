/** The changes of a transition with their first causes, for the record of events. */

import { memoize } from '../../base/memoize.ts';
import type { Decision } from '../../events/event.ts';
import { INFINITY } from '../../model/score.ts';
import { listFailedTests } from '../../scheduler/explain/connectivity.ts';
import { explainDemand } from '../../scheduler/explain/demand.ts';
import { explainFencing } from '../../scheduler/explain/fencing.ts';
import { fencingObstacles } from '../../scheduler/explain/fencing-obstacles.ts';
import { startInquiry } from '../../scheduler/explain/inquiry.ts';
import { explainImpossible, explainStopped } from '../../scheduler/explain/obstacles.ts';
import { explainAbsence, explainPlacement } from '../../scheduler/explain/placement.ts';
import { getPrimitives } from '../../scheduler/explain/plan-queries.ts';
import { unmanagedReason } from '../../scheduler/explain/policy-reasons.ts';
import { flattenReasons, type Reason } from '../../scheduler/explain/reason.ts';
import { is } from '../../scheduler/model/action-state.ts';
import type { Cluster } from '../../scheduler/model/cluster.ts';
import { ACTION } from '../../scheduler/model/flags.ts';
import type { Resource } from '../../scheduler/model/resource.ts';
import { getTopResource } from '../../scheduler/model/tree.ts';
import type { Change, ChangeKind } from '../../scheduler/plan.ts';
import type { Schedule } from '../../scheduler/schedule.ts';
import { awaitsRepeatedStop } from '../../status/fenced-failures.ts';
import { isFailureOld } from '../../status/history/doubts.ts';
import { getFailCount } from '../../status/history/fail-counts.ts';
import { formatReason, formatScoreValue } from '../explanation/reason-text.ts';
import { abridgeCauses } from '../explanation/relevance.ts';
import { describeFencingReason } from './fencing-reasons.ts';

/** The transition waits for its explanation. `crm_simulate --why` explains the other changes from the saved input. */
const MAX_EXPLAINED = 100;
const MAX_REASONS = 4;

const ACTIONS: { readonly [Kind in ChangeKind]?: Decision['action'] } = {
  Start: 'start',
  Stop: 'stop',
  Restart: 'restart',
  Recover: 'recover',
  Move: 'move',
  Migrate: 'migrate',
  Reload: 'reload',
  Promote: 'promote',
  'Re-promote': 'promote',
  Demote: 'demote',
};

export function describeDecisions({ cluster, changes }: Schedule): readonly Decision[] {
  const blocked = cluster.resources
    .flatMap(getPrimitives)
    .filter(({ flags, activeOn }) => flags.blocked && activeOn.length > 0);
  return mergeDecisions([
    ...changes.flatMap((change, i) =>
      change.kind === 'Fence'
        ? describeFencing(cluster, change)
        : describeChange(cluster, correctMove(cluster, correctRecovery(cluster, change)), i < MAX_EXPLAINED),
    ),
    // A stop that `self-heal` repeats needs no administrator.
    ...blocked
      .filter(resource => !awaitsRepeatedStop(cluster.status, resource.status))
      .map(
        (resource): Decision => ({
          action: 'block',
          subjects: [getName(resource)],
          reasons: listCauses(cluster, [unmanagedReason(resource)]),
        }),
      ),
  ]);
}

/** The name in the history: the instances of an anonymous clone have no number. */
const getName = ({ id, flags }: Resource): string => (flags.unique ? id : id.replace(/:\d+$/, ''));

const removeInstanceNumbers = ({ status }: Cluster, text: string): string =>
  text.replace(/([^\s(]+):\d+/g, (id, name: string) =>
    status.resourceById.get(id)?.flags.unique === false ? name : id,
  );

const formatCause = (cluster: Cluster, reason: Reason): string =>
  removeInstanceNumbers(cluster, formatReason(reason));

function mergeDecisions(decisions: readonly Decision[]): readonly Decision[] {
  const groups = Map.groupBy(decisions, ({ action, subjects, from, to, isBlocked, reasons }) =>
    [action, from, to, isBlocked, action === 'fence' && subjects, ...reasons].join('\n'),
  );
  return [...groups.values()].flatMap(group =>
    group[0] === undefined ? [] : { ...group[0], subjects: group.flatMap(({ subjects }) => subjects) },
  );
}

function describeFencing(cluster: Cluster, { subject, fencing, reason }: Change): readonly Decision[] {
  const node = cluster.nodeByName.get(subject);
  if (node === undefined) return [];
  if (fencing === 'on')
    return [{ action: 'unfence', subjects: [subject], reasons: reason === undefined ? [] : [reason] }];
  const { because = [] } = explainFencing(startInquiry(cluster), node, reason);
  const causes = because.length > 0 ? listCauses(cluster, because) : [describeFencingReason(reason)];
  const obstacles = listCauses(cluster, fencingObstacles(node));
  return [{ action: 'fence', subjects: [subject], reasons: [...causes, ...obstacles] }];
}

function correctRecovery({ status }: Cluster, change: Change): Change {
  const { kind, resource, from, to = from } = change;
  if (kind !== 'Recover' || resource === undefined || !isFailureOld(status, resource)) return change;
  return { ...change, kind: from === to ? 'Restart' : 'Move' };
}

/** Neither a live migration that continues nor a copy on a lost node counts. */
const isActiveTwice = ({ activeOn, partialMigration }: Resource): boolean =>
  partialMigration === undefined && activeOn.filter(({ unclean }) => !unclean).length > 1;

/** The plan takes any of several copies as the source, and so has a move to a node on which the resource runs. */
function correctMove(cluster: Cluster, change: Change): Change {
  const resource = change.resource && cluster.resourceByStatus.get(change.resource);
  if (change.kind !== 'Move' || resource === undefined || !isActiveTwice(resource)) return change;
  const target = resource.activeOn.find(({ name }) => name === change.to);
  if (target === undefined) return change;
  return resource.status.multipleActive === 'stop_unexpected'
    ? change
    : { ...change, kind: 'Restart', from: target.name };
}

/** The nodes on which a test of a connection reports less than its full value. */
const listCutOffNodes = memoize((cluster: Cluster): readonly string[] =>
  cluster.status.nodes.flatMap(node => (listFailedTests(cluster.status, node).length > 0 ? node.name : [])),
);

function describeChange(cluster: Cluster, change: Change, isExplained: boolean): readonly Decision[] {
  const resource = change.resource && cluster.resourceByStatus.get(change.resource);
  const action = ACTIONS[change.kind];
  if (resource === undefined || action === undefined) return [];
  const { from, to, blocked, toRole } = change;
  // The fencing ends an instance of a clone, and nothing follows from that.
  if (action === 'stop' && !resource.flags.unique && !blocked && cluster.nodeByName.get(from ?? '')?.unclean)
    return [];
  const places = { ...(from !== undefined && { from }), ...(to !== undefined && { to }) };
  const common = { subjects: [getName(resource)], ...(blocked && { isBlocked: true }) };
  const explain = (list: () => readonly string[]) => (isExplained ? list() : []);
  const isPromotion = action === 'promote' && !blocked;
  const causes = isExplained && !isPromotion ? explainChange(resource, change) : [];
  const reasons = explain(() => (isPromotion ? explainPromotion(resource) : listCauses(cluster, causes)));
  // With `stop_only` and `stop_unexpected`, only the reasons show the second copy.
  const isSecondCopy =
    endsSecondCopy(resource, change) ||
    flattenReasons(causes).some(
      cause => cause.kind === 'multiply-active' && formatCause(cluster, cause) === reasons[0],
    );
  const isPlainStart = action === 'start' && !blocked && isExplained && reasons.length === 0;
  const decision = {
    action,
    ...common,
    ...places,
    ...(listCutOffNodes(cluster).includes(from ?? '') && { isCutOff: true }),
    ...(isSecondCopy && { isSecondCopy }),
    reasons: isPlainStart ? ['configured to run, and not running'] : reasons,
  };
  if (toRole !== 'Promoted' || to === undefined || blocked || /^(?:promote|reload|migrate)$/.test(action))
    return [decision];
  return [decision, { action: 'promote', ...common, to, reasons: explain(() => explainPromotion(resource)) }];
}

const endsSecondCopy = (resource: Resource, { kind, blocked }: Change): boolean =>
  (kind === 'Move' || kind === 'Restart') && !blocked && isActiveTwice(resource);

function explainChange(resource: Resource, change: Change): readonly Reason[] {
  const { kind, from, to, blocked } = change;
  const { cluster, assignedNode } = resource;
  if (blocked || (kind === 'Stop' && assignedNode !== undefined)) return explainObstacle(resource);
  if (endsSecondCopy(resource, change)) {
    const nodes = resource.activeOn.map(({ name }) => name);
    return [{ kind: 'multiply-active', resource: resource.id, nodes, undo: [] }];
  }
  if (kind === 'Start') {
    const placement =
      assignedNode === undefined ? [] : explainPlacement(startInquiry(cluster), resource, assignedNode);
    // The preference of a resource that follows a partner is among the reasons for the partner's node.
    return flattenReasons(placement).filter(
      reason =>
        reason.kind === 'location' &&
        reason.score > 0 &&
        (placement.includes(reason) || reason.resource === resource.id),
    );
  }
  const source = from === undefined || from === to ? undefined : cluster.nodeByName.get(from);
  const absence =
    source && (to !== undefined || !resource.flags.unique)
      ? explainAbsence(startInquiry(cluster), resource, source)
      : [];
  if (absence.length > 0 && (kind !== 'Recover' || absence.some(({ kind }) => kind === 'failures')))
    return absence;
  if (kind === 'Stop') return explainStopped(startInquiry(cluster), resource);
  const [action] = (kind === 'Demote' ? ['demote'] : ['stop', 'reload-agent', 'reload', 'start']).flatMap(
    task => resource.actions.filter(action => action.task === task && !is(action, ACTION.optional)),
  );
  return action === undefined ? absence : explainDemand(startInquiry(cluster), action);
}

function explainObstacle(resource: Resource): readonly Reason[] {
  const { cluster, actions } = resource;
  const impossible = actions.find(
    action =>
      /^(?:start|stop|promote|demote)$/.test(action.task) &&
      !is(action, ACTION.runnable) &&
      !is(action, ACTION.optional),
  );
  const reasons = impossible === undefined ? [] : explainImpossible(startInquiry(cluster), impossible);
  return reasons.length > 0 ? reasons : explainStopped(startInquiry(cluster), resource);
}

function explainPromotion({ assignedNode, cluster, id }: Resource): readonly string[] {
  return assignedNode === undefined
    ? []
    : [describePreference(cluster, { id, node: assignedNode.name, loser: undefined })];
}

/** Why the instance of a clone on a node is promoted, maybe in place of that on `loser`. */
function describePreference(
  cluster: Cluster,
  { id, node, loser }: { readonly id: string; readonly node: string; readonly loser: string | undefined },
): string {
  const status = cluster.status.resourceById.get(id);
  const resource = status && cluster.resourceByStatus.get(status);
  const clone = resource && getTopResource(resource);
  // A rule does not take the role of its constraint, as in a drain. A mandatory one for a single node decides anyway.
  const location = clone?.locations.find(({ role, nodes }) =>
    role === 'Promoted'
      ? nodes.some(entry =>
          entry.node.name === node ? entry.score > 0 : entry.node.name === loser && entry.score < 0,
        )
      : nodes.length === 1 && nodes.every(entry => entry.node.name === node && entry.score === INFINITY),
  );
  const name = clone?.id ?? id;
  return location === undefined
    ? `${node} has the best promotion score for ${name}`
    : `location constraint ${location.constraint} prefers ${node} for the promoted role of ${name}`;
}

/** The ends of the chains of reasons. Resources that follow each other then have the same ones, and share a line. */
function listCauses(cluster: Cluster, reasons: readonly Reason[]): readonly string[] {
  const summarize = (reason: Reason): readonly string[] | undefined => {
    if (reason.kind === 'recovery') return [describeFailure(cluster, reason)];
    if (reason.kind === 'node-unclean' || reason.kind === 'fencing') return [`${reason.node} must be fenced`];
    if (reason.kind === 'failed-operation' && reason.operation !== undefined)
      return [
        removeInstanceNumbers(
          cluster,
          `the ${reason.operation} of ${reason.resource} on ${reason.node} has failed`,
        ),
      ];
    if (
      reason.kind === 'not-promoted' &&
      reason.obstacle.kind === 'limit' &&
      reason.obstacle.nodes.length > 0
    )
      return reason.obstacle.nodes.map(node =>
        describePreference(cluster, { id: reason.resource, node, loser: reason.node }),
      );
    return undefined;
  };
  const collect = (reason: Reason): readonly (Reason & { readonly text: string })[] => {
    // Decisions are sent in alerts, which have no output of agents.
    if (reason.kind === 'failures' && reason.errorLine !== undefined)
      return collect({ ...reason, errorLine: undefined });
    const causes =
      summarize(reason)?.map(text => ({ ...reason, text })) ?? reason.because?.flatMap(collect) ?? [];
    return causes.length > 0 ? causes : [{ ...reason, text: formatCause(cluster, reason) }];
  };
  return abridgeCauses(reasons.flatMap(collect), MAX_REASONS);
}

function describeFailure(
  cluster: Cluster,
  {
    resource: id = '',
    node: nodeName = '',
  }: { readonly resource?: string; readonly node?: string | undefined },
): string {
  const { status, now } = cluster;
  const [resource, node] = [status.resourceById.get(id), status.nodeByName.get(nodeName)];
  const failure = `${removeInstanceNumbers(cluster, id)} has failed${node === undefined ? '' : ` on ${nodeName}`}`;
  const count = resource && node ? getFailCount(resource, node, { now, effective: true }).count : 0;
  if (resource === undefined || count === 0) return failure;
  const threshold = resource.migrationThreshold;
  const limit =
    threshold === 0 || threshold >= INFINITY ? 'no migration-threshold' : `migration-threshold ${threshold}`;
  return `${failure} (fail count ${formatScoreValue(count)}, ${limit})`;
}
