/**
 * The services that the loss of nodes would leave down, after the recovery and after the last resort of `self-heal`.
 *
 * That last resort is an attempt on a node where the service has failed before. A *casualty* is a resource or a primary that would be missing.
 */

import { memoize } from '../base/memoize.ts';
import { assumeRepeatedStops, readHealingNotes } from '../cib/healing-notes.ts';
import { findAcceptance } from '../health/acceptance.ts';
import { findSite, findSiteAttribute } from '../health/database-sites.ts';
import { listPostgresqlDatabases } from '../health/databases.ts';
import type { Finding } from '../health/problems.ts';
import { listReportingClones } from '../health/warming-up.ts';
import {
  assumeAgentAttributes,
  assumeFirstMonitors,
  assumeFirstScores,
} from '../rehearsal/agent-attributes.ts';
import { type Casualty, listCasualties, nameCasualty } from '../rehearsal/casualties.ts';
import { findFencingObstacle } from '../rehearsal/impossible-fencing.ts';
import {
  describeLosses,
  describeVotes,
  explainCasualty,
  listJudgedNodes,
  listLosableNodes,
} from '../rehearsal/loss-findings.ts';
import { groupNodes } from '../rehearsal/node-groups.ts';
import { applyAssumptions, type NodeLoss } from '../rehearsal/node-loss.ts';
import { findPinnedParts } from '../rehearsal/pins.ts';
import { type SettledCluster, settle } from '../rehearsal/settle.ts';
import { assumeFailingStarts, explainUnreadiness } from '../rehearsal/unready-nodes.ts';
import { listOutages } from '../report/status/retries.ts';
import { type Schedule, type ScheduleInput, schedule } from '../scheduler/schedule.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { getServiceId } from '../status/healing-settings.ts';
import { hasFailures } from '../status/history/fail-counts.ts';
import { readClusterStatus } from '../status/read-cluster-status.ts';
import { withAttribute, type XmlElement } from '../xml/element.ts';
import { rehearseOutage } from './attempts.ts';
import { followOutages } from './pauses.ts';
import { toInput } from './rehearse.ts';
import { countCopies } from './services.ts';

/** The findings for the health. They take a run of the scheduler for each node, so no daemon may call this in its event loop. */
export const judgeFailovers = (status: ClusterStatus): readonly Finding[] =>
  describeLosses(listJudgedNodes(status).map(node => omitAcceptedRetries(status, judgeLoss(status, [node]))));

/** A service that may stay down needs no spare either. */
function omitAcceptedRetries(status: ClusterStatus, { retried = [], ...loss }: NodeLoss): NodeLoss {
  const open = retried.filter(id => findAcceptance(status, 'no-failover', id) === undefined);
  return open.length === 0 ? loss : { ...loss, retried: open };
}

/**
 * The status after the first monitors of the clones that report an attribute, also of the instances whose start is due.
 * `null` if they would change nothing.
 */
const findWarmStatus = memoize((status: ClusterStatus): ClusterStatus | null => {
  if (listReportingClones(status).length === 0) return null;
  return assumeFirstMonitors(settle(toInput(status, status.cib)).status) ?? null;
});

function judgeLoss(status: ClusterStatus, nodes: readonly string[]): NodeLoss {
  const { loss, exposed } = rehearseLoss(status, nodes);
  if (exposed.length === 0) return loss;

  // A replica that has just started gets its promotion score only with its first monitor.
  const warmStatus = findWarmStatus(status);
  const isTemporary = warmStatus !== null && rehearseLoss(warmStatus, nodes).exposed.length === 0;
  return isTemporary ? { ...loss, isTemporary } : loss;
}

interface LostGroup {
  readonly nodes: readonly string[];
  /** The attribute and its value, such as `room=a`, if the nodes are those of one site. */
  readonly site?: string;
}

/** The online nodes of each site, by the node attributes that the databases name. */
function groupBySite(status: ClusterStatus): readonly LostGroup[] {
  const attributes = listPostgresqlDatabases(status).flatMap(
    ({ primitive }) => findSiteAttribute(status, primitive) ?? [],
  );
  return [...new Set(attributes)].flatMap(attribute => {
    const sites = Map.groupBy(listLosableNodes(status), node => findSite(status, attribute, node));
    return [...sites].flatMap(([site, nodes]) =>
      site === undefined ? [] : { nodes, site: `${attribute}=${site}` },
    );
  });
}

export type SweepScope = 'node' | 'pair' | 'node-and-site';

function listLostGroups(status: ClusterStatus, scope: SweepScope): readonly LostGroup[] {
  const groups = groupNodes(listLosableNodes(status), scope === 'pair' ? 'pair' : 'node').map(nodes => ({
    nodes,
  }));
  return scope === 'node-and-site' ? [...groups, ...groupBySite(status)] : groups;
}

/** Simulates the failure of each online cluster node and remote node, or of each pair or site of them at the same time. */
export function rehearseLosses(
  input: ScheduleInput,
  scope: SweepScope,
): readonly (RehearsedLoss & Pick<LostGroup, 'site'>)[] {
  const { cib, unscored } = assumeFirstScores(readClusterStatus(input));
  const status = readClusterStatus({ ...input, cib });
  return listLostGroups(status, scope).map(({ nodes, ...group }) => {
    const rehearsed = { ...rehearseLoss(status, nodes), ...group };
    return unscored.length === 0 ? rehearsed : { ...rehearsed, loss: { ...rehearsed.loss, unscored } };
  });
}

export function simulateNodeLosses(
  input: ScheduleInput,
  lost: 'node' | 'pair' = 'node',
): readonly NodeLoss[] {
  const status = readClusterStatus(input);
  return groupNodes(listLosableNodes(status), lost).map(group => judgeLoss(status, group));
}

interface RehearsedLoss {
  /** The summary for the page and the API. */
  readonly loss: NodeLoss;
  /** The resources that would stay down. */
  readonly casualties: readonly Casualty[];
  /** The casualties that are meant to end with these nodes. */
  readonly pinned: readonly Casualty[];
  /** The other casualties that work now, unless a person has accepted their loss. */
  readonly exposed: readonly Casualty[];
}

/** Simulates the failure of these nodes: first the ordinary recovery, and then the attempts of `self-heal`. */
export function rehearseLoss(present: ClusterStatus, nodes: readonly string[]): RehearsedLoss {
  const findCasualties = memoize((status: ClusterStatus) => listCasualties(present, status, nodes));

  // The simulation ends as soon as all resources run.
  const settled = settle(toInput(present, assumeLoss(present, nodes)), {
    isSufficient: status => findCasualties(status).length === 0,
  });
  const [firstPlan] = settled.transitions;
  const obstacles = listRecoveryObstacles(firstPlan);

  const { status: future, retried: attempted } = tryLastResorts(present, settled, findCasualties);
  const retried = [...new Set([...attempted, ...listReturnsToAvoidedNodes(present, future)])];

  // A service that the configuration pins to the lost nodes is no problem, and neither is one that is already down: it has no `workingParts`.
  // A casualty without any `parts` is a fence device.
  const casualties = findCasualties(future);
  const services = casualties.filter(({ parts }) => parts.length > 0);
  // The test for an empty list only saves the search for pins.
  const pinnedParts = services.length === 0 ? new Set() : findPinnedParts(firstPlan.cluster, nodes);
  const pinned = services.filter(({ parts }) => parts.every(part => pinnedParts.has(part)));
  const unpinned = services.filter(({ workingParts }) => workingParts.some(part => !pinnedParts.has(part)));
  const { exposed, accepted } = separateAccepted(present, unpinned);

  // A lost quorum or an impossible fencing keeps each service down, so it replaces the causes of the single services.
  const explain = (): Pick<NodeLoss, 'causes' | 'unready'> =>
    obstacles.length > 0
      ? { causes: [...obstacles, ...describeVotes(present, nodes)] }
      : explainExposed(present, settled, exposed, nodes);
  const primaries = exposed.flatMap(({ id, isPrimary }) => (isPrimary ? id : []));
  const loss = {
    nodes,
    inactive: casualties.flatMap(({ id, isPrimary }) => (isPrimary ? [] : id)),
    ...(exposed.length > 0 && { exposed: exposed.map(nameCasualty), ...explain() }),
    ...(primaries.length > 0 && { primaries }),
    ...(accepted.length > 0 && { accepted }),
    ...(obstacles.length > 0 && { obstacles }),
    ...(retried.length > 0 && { retried }),
  };
  return { loss, casualties, pinned, exposed };
}

/** The CIB right after the failure of these nodes, with what the agents and the DC would add to it. */
function assumeLoss(present: ClusterStatus, nodes: readonly string[]): XmlElement {
  let cib = applyAssumptions(present, { lostNodes: nodes });
  cib = assumeFailingStarts(present, cib);
  cib = assumeAgentAttributes(present, cib);

  // The DC sets this once it has had quorum. Otherwise `no-quorum-policy=fence` acts like `stop`.
  if (present.quorate) cib = withAttribute(cib, 'no-quorum-panic', '1');
  return assumeRepeatedStops(cib);
}

/** `unready` has the services whose spare nodes are not ready to run them. `causes` explains one service. */
function explainExposed(
  present: ClusterStatus,
  settled: SettledCluster,
  exposed: readonly Casualty[],
  nodes: readonly string[],
): Pick<NodeLoss, 'causes' | 'unready'> {
  const explained = exposed.map(casualty => ({
    casualty,
    reason: explainUnreadiness(present, casualty, nodes),
  }));
  const unready = explained.flatMap(({ casualty, reason }) =>
    reason === '' ? [] : { name: nameCasualty(casualty), reason },
  );

  // The schedule explains the first service that has no such reason. If all have one, the first reason is the cause.
  const unexplained = explained.find(({ reason }) => reason === '')?.casualty;
  const causes =
    unexplained === undefined
      ? unready.slice(0, 1).map(({ reason }) => reason)
      : explainCasualty(settled.scheduleEnd(), unexplained, nodes);
  return { causes, ...(unready.length > 0 && { unready }) };
}

function separateAccepted(status: ClusterStatus, casualties: readonly Casualty[]) {
  const findReason = ({ id }: Casualty) => findAcceptance(status, 'no-failover', id);
  return {
    exposed: casualties.filter(casualty => findReason(casualty) === undefined),
    accepted: casualties.flatMap(casualty => {
      const reason = findReason(casualty);
      return reason === undefined ? [] : { name: nameCasualty(casualty), reason };
    }),
  };
}

/** A service that has kept dying on a node returns there only as the last resort, too. */
const listReturnsToAvoidedNodes = (present: ClusterStatus, future: ClusterStatus): readonly string[] =>
  readHealingNotes(present.cib).loops.flatMap(({ resource, avoided }) => {
    const part = future.resourceById.get(resource);
    return part?.activeOn.some(({ name }) => avoided.includes(name)) ? getServiceId(part) : [];
  });

/**
 * Rehearses the attempts of `self-heal` after the recovery, and takes them to succeed. Returns the status after them, and the services
 * that have needed one.
 */
function tryLastResorts(
  present: ClusterStatus,
  settled: SettledCluster,
  findCasualties: (status: ClusterStatus) => readonly Casualty[],
): { readonly status: ClusterStatus; readonly retried: readonly string[] } {
  // An attempt needs a failed record or a fail count to clear, so this return saves a run of the scheduler. It reads `present`, because
  // no action of the recovery fails on paper. That omits only the failed monitor that simulates the loss of a remote node or a guest.
  if (present.failures.length === 0 && !present.nodes.some(hasFailures))
    return { status: settled.status, retried: [] };

  // The attempts for a service that is down now have not succeeded so far. A clone that lacks an instance has an outage, too, but it works.
  const isClone = (id: string): boolean => present.resourceById.get(id)?.kind === 'clone';
  const isWorkingClone = (id: string): boolean => isClone(id) && countCopies(present, id) > 0;
  const alreadyDown = listOutages(present).flatMap(({ id }) => (isWorkingClone(id) ? [] : id));

  let plan = settled.scheduleEnd();
  const tried: string[] = [];
  const retried: string[] = [];

  // The return of one service can make that of another possible. So the passes continue until one has no attempt.
  let hasProgress = true;
  while (hasProgress) {
    hasProgress = false;
    for (const retry of followOutages(plan, [])) {
      const { id } = retry;

      // In any other state, a hold such as a maintenance forbids the attempt.
      // A service gets at most one attempt, so that the passes end. One whose rehearsals are refused is rehearsed again in the next pass.
      if (retry.state !== 'waiting' || alreadyDown.includes(id) || tried.includes(id)) continue;
      const end = rehearseOutage(plan, retry);
      if (end === undefined) continue;

      // A clone that survives the loss does not need the instance that the attempt adds, unless that lets another service return.
      // Any other service always counts: a group that lacks only a member is no casualty under its own id.
      const casualties = findCasualties(plan.status);
      const isNeeded =
        casualties.some(casualty => casualty.id === id) || findCasualties(end).length < casualties.length;
      if (isNeeded || !isClone(id)) retried.push(id);

      tried.push(id);
      hasProgress = true;
      plan = schedule(toInput(end, end.cib));
    }
  }
  return { status: plan.status, retried };
}

/** Why the remaining nodes can recover nothing: they lack the quorum, or cannot fence a lost node. */
function listRecoveryObstacles({ status, cluster }: Schedule): readonly string[] {
  if (!status.nodes.some(({ kind, online }) => kind === 'cluster' && online)) return [];

  const { noQuorumPolicy } = status.options;
  if (!status.quorate && noQuorumPolicy !== 'ignore')
    return [`the other nodes have no quorum (no-quorum-policy=${noQuorumPolicy})`];
  return cluster.nodes.filter(({ unclean }) => unclean).flatMap(node => findFencingObstacle(node) || []);
}
