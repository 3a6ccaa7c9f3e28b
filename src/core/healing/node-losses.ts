/** The services that the loss of nodes would leave down, after the recovery and after the last resort of `self-heal`. */

import { memoize } from '../base/memoize.ts';
import { assumeRepeatedStops, readHealingNotes } from '../cib/healing-notes.ts';
import { findAcceptance } from '../health/acceptance.ts';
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
import { withAttribute } from '../xml/element.ts';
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

/** Also for the instances whose start is due. */
const findWarmStatus = memoize((status: ClusterStatus): ClusterStatus | null => {
  if (listReportingClones(status).length === 0) return null;
  return assumeFirstMonitors(settle(toInput(status, status.cib)).status) ?? null;
});

function judgeLoss(status: ClusterStatus, nodes: readonly string[]): NodeLoss {
  const { loss, exposed } = rehearseLoss(status, nodes);
  if (exposed.length === 0) return loss;
  const warm = findWarmStatus(status);
  return warm !== null && rehearseLoss(warm, nodes).exposed.length === 0
    ? { ...loss, isTemporary: true }
    : loss;
}

/** Simulates the failure of each online cluster node and remote node, or of each pair of them at the same time. */
export function rehearseLosses(input: ScheduleInput, lost: 'node' | 'pair'): readonly RehearsedLoss[] {
  const { cib, unscored } = assumeFirstScores(readClusterStatus(input));
  const status = readClusterStatus({ ...input, cib });
  return groupNodes(listLosableNodes(status), lost).map(group => {
    const rehearsed = rehearseLoss(status, group);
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
  /** For the page and the API. */
  readonly loss: NodeLoss;
  readonly casualties: readonly Casualty[];
  /** The casualties that are meant to end with these nodes. */
  readonly pinned: readonly Casualty[];
  /** The other ones that work now, unless their loss is accepted. */
  readonly exposed: readonly Casualty[];
}

/** The simulation ends as soon as all resources run. */
export function rehearseLoss(present: ClusterStatus, nodes: readonly string[]): RehearsedLoss {
  const findCasualties = memoize((status: ClusterStatus) => listCasualties(present, status, nodes));
  const failed = assumeAgentAttributes(
    present,
    assumeFailingStarts(present, applyAssumptions(present, { lostNodes: nodes })),
  );
  // As the DC does once it has had quorum. Otherwise `no-quorum-policy=fence` acts like `stop`.
  const cib = present.quorate ? withAttribute(failed, 'no-quorum-panic', '1') : failed;
  const settled = settle(toInput(present, assumeRepeatedStops(cib)), {
    isSufficient: status => findCasualties(status).length === 0,
  });
  const [first] = settled.transitions;
  const obstacles = listObstacles(first);
  const { status, retried: attempted } = tryLastResorts(present, settled, findCasualties);
  const retried = [...new Set([...attempted, ...listReturnsToAvoidedNodes(present, status)])];
  const casualties = findCasualties(status);
  const services = casualties.filter(({ parts }) => parts.length > 0);
  const pins = services.length === 0 ? new Set() : findPinnedParts(first.cluster, nodes);
  const pinned = services.filter(({ parts }) => parts.every(part => pins.has(part)));
  const { exposed, accepted } = separateAccepted(
    present,
    services.filter(({ workingParts }) => workingParts.some(part => !pins.has(part))),
  );
  const primaries = exposed.flatMap(({ id, isPrimary }) => (isPrimary ? id : []));
  const loss = {
    nodes,
    inactive: casualties.flatMap(({ id, isPrimary }) => (isPrimary ? [] : id)),
    ...(exposed.length > 0 && {
      exposed: exposed.map(nameCasualty),
      ...(obstacles.length > 0
        ? { causes: [...obstacles, ...describeVotes(present, nodes)] }
        : explainExposed(present, settled, exposed, nodes)),
    }),
    ...(primaries.length > 0 && { primaries }),
    ...(accepted.length > 0 && { accepted }),
    ...(obstacles.length > 0 && { obstacles }),
    ...(retried.length > 0 && { retried }),
  };
  return { loss, casualties, pinned, exposed };
}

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
  const other = explained.find(({ reason }) => reason === '')?.casualty;
  return {
    causes:
      other === undefined
        ? unready.slice(0, 1).map(({ reason }) => reason)
        : explainCasualty(settled.scheduleEnd(), other, nodes),
    ...(unready.length > 0 && { unready }),
  };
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

/** The attempts are taken to succeed, but only those for services that work now. */
function tryLastResorts(
  present: ClusterStatus,
  settled: SettledCluster,
  findCasualties: (status: ClusterStatus) => readonly Casualty[],
): { readonly status: ClusterStatus; readonly retried: readonly string[] } {
  const retried: string[] = [];
  if (present.failures.length === 0 && !present.nodes.some(hasFailures))
    return { status: settled.status, retried };
  let plan = settled.scheduleEnd();
  // A clone that lacks an instance has an outage, too, but it works.
  const isWorkingClone = (id: string): boolean =>
    present.resourceById.get(id)?.kind === 'clone' && countCopies(present, id) > 0;
  const down = listOutages(present).flatMap(({ id }) => (isWorkingClone(id) ? [] : id));
  // The return of one service can make that of another possible.
  const tried: string[] = [];
  for (let count = -1; count < tried.length; ) {
    count = tried.length;
    for (const retry of followOutages(plan, [])) {
      const { id } = retry;
      if (retry.state !== 'waiting' || down.includes(id) || tried.includes(id)) continue;
      const end = rehearseOutage(plan, retry);
      if (end === undefined) continue;
      tried.push(id);
      // A clone that survives the loss does not need the instance that the attempt adds.
      const isNeeded =
        findCasualties(plan.status).some(casualty => casualty.id === id) ||
        findCasualties(end).length < findCasualties(plan.status).length;
      if (isNeeded || present.resourceById.get(id)?.kind !== 'clone') retried.push(id);
      plan = schedule(toInput(end, end.cib));
    }
  }
  return { status: plan.status, retried };
}

function listObstacles({ status, cluster }: Schedule): readonly string[] {
  if (!status.nodes.some(({ kind, online }) => kind === 'cluster' && online)) return [];
  const { noQuorumPolicy } = status.options;
  if (!status.quorate && noQuorumPolicy !== 'ignore')
    return [`the other nodes have no quorum (no-quorum-policy=${noQuorumPolicy})`];
  return cluster.nodes.filter(({ unclean }) => unclean).flatMap(node => findFencingObstacle(node) || []);
}
