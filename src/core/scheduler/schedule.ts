import { describeInvalidPatterns } from '../cib/fencing-levels.ts';
import { readHealingNotes } from '../cib/healing-notes.ts';
import type { ClusterStatus, ClusterStatusInput } from '../status/cluster-status.ts';
import { getFailCount } from '../status/history/fail-counts.ts';
import { readClusterStatus } from '../status/read-cluster-status.ts';
import type { TransitionGraph } from '../transition/graph.ts';
import { clearFailures, handleConfigurationChanges, handleDeferredChecks } from './actions/config-changes.ts';
import { scheduleFencingAndShutdowns } from './actions/fencing-and-shutdowns.ts';
import { applyFindings } from './actions/findings.ts';
import { scheduleProbes } from './actions/probes.ts';
import { findLostGuests, orderRemoteActions } from './actions/remote.ts';
import { assignAll } from './assign/assign-all.ts';
import {
  type Arrival,
  isCompleted,
  isDiverted,
  keepOnTargets,
  listArrivals,
} from './assign/partial-migrations.ts';
import { applyHealth, applyNodeCriteria } from './constraints/node-criteria.ts';
import { unpackConstraints } from './constraints/unpack.ts';
import { buildGraph, selectActions } from './graph/build-graph.ts';
import { correctRoles, summarizeChanges } from './graph/changes.ts';
import { drawGraph } from './graph/drawing.ts';
import type { Action } from './model/action.ts';
import { buildCluster } from './model/build-cluster.ts';
import type { Cluster } from './model/cluster.ts';
import { ORDER } from './model/flags.ts';
import { addOrdering } from './model/ordering.ts';
import type { Resource } from './model/resource.ts';
import { recordCapacities, toScoreLines } from './model/score-records.ts';
import { applyOrderings } from './order/apply-orderings.ts';
import type { Change, Drawing, ScoreLine } from './plan.ts';
import { VARIANT_METHODS } from './variants/methods.ts';
import { orderRetriedStops } from './variants/primitive-constraints.ts';

export interface ScheduleInput extends ClusterStatusInput {
  /** Number of the transition. Default: 1. */
  readonly transition?: number;
}

/**
 * The result of a scheduler run. The graph, the summary and the drawing are computed on demand. It is a class because
 * the JavaScript engine keeps an object literal with getters in memory long after its last use.
 */
export class Schedule {
  readonly problems: readonly string[];
  /** The status of the cluster before the transition. */
  readonly status: ClusterStatus;
  /** The scheduler's working model, for explanations. */
  readonly cluster: Cluster;
  readonly #actions: readonly Action[];
  readonly #transition: number;
  #graph: TransitionGraph | undefined = undefined;
  #changes: readonly Change[] | undefined = undefined;
  #drawing: Drawing | undefined = undefined;

  constructor(cluster: Cluster, actions: readonly Action[], transition: number) {
    this.problems = cluster.problems;
    this.status = cluster.status;
    this.cluster = cluster;
    this.#actions = actions;
    this.#transition = transition;
  }

  get graph(): TransitionGraph {
    this.#graph ??= buildGraph(this.cluster, this.#actions, this.#transition);
    return this.#graph;
  }

  /** The scores in the order of their calculation. */
  get scores(): readonly ScoreLine[] {
    return toScoreLines(this.cluster.scoreRecords);
  }

  /** The transition summary: first the nodes, then the resources in the order of the configuration. */
  get changes(): readonly Change[] {
    this.#changes ??= summarizeChanges(this.cluster);
    return this.#changes;
  }

  get drawing(): Drawing {
    this.#drawing ??= drawGraph(this.cluster);
    return this.#drawing;
  }
}

/** Computes the transition for a CIB. The same CIB and time always give the same result. */
export function schedule({ transition = 1, ...input }: ScheduleInput): Schedule {
  const first = runPass(input, []);
  // Each further pass gives up the migrations that the last one could not complete.
  for (let kept = first.arrivals.some(isDiverted) ? first.arrivals.filter(hasNode) : []; kept.length > 0;) {
    const ids = kept.map(({ resource }) => resource.id);
    const { cluster, actions, arrivals } = runPass(input, ids);
    kept = arrivals.filter(arrival => ids.includes(arrival.resource.id) && isCompleted(arrival, actions));
    if (kept.length === ids.length) return new Schedule(cluster, actions, transition);
  }
  return new Schedule(first.cluster, first.actions, transition);
}

const hasNode = ({ resource }: Arrival): boolean => resource.assignedNode !== undefined;

interface Pass {
  readonly cluster: Cluster;
  readonly actions: readonly Action[];
  readonly arrivals: readonly Arrival[];
}

/** `keptIds`: the resources that stay on the targets of their migrations. */
function runPass(input: ClusterStatusInput, keptIds: readonly string[]): Pass {
  const status = readClusterStatus(input);
  const cluster = buildCluster(status, VARIANT_METHODS);
  applyFindings(cluster);
  applyHealth(cluster);
  unpackConstraints(cluster);
  for (const [, message] of describeInvalidPatterns(status.cib)) cluster.problems.push(`error: ${message}`);
  applyNodeCriteria(cluster);
  const arrivals = listArrivals(cluster);
  keepOnTargets(
    cluster,
    arrivals.filter(({ resource }) => keptIds.includes(resource.id)),
  );
  for (const resource of cluster.resources) resource.methods.createInternalConstraints(resource);
  handleConfigurationChanges(cluster);
  recordCapacities(cluster, 'original');
  assignAll(cluster);
  const homeless = new Set([...(input.homeless ?? []), ...listHomeless(cluster)]);
  if (homeless.size > (input.homeless?.length ?? 0))
    return runPass({ ...input, homeless: [...homeless] }, keptIds);
  recordCapacities(cluster, 'remaining');
  orderRetriedStops(cluster);
  scheduleResourceActions(cluster);
  orderRemoteActions(cluster);
  scheduleFencingAndShutdowns(cluster);
  applyOrderings(cluster);
  for (const resource of cluster.resources) correctRoles(resource);
  const actions = selectActions(cluster);
  const lostGuests = findLostGuests(cluster, actions);
  if (lostGuests.length === 0) return { cluster, actions, arrivals };
  // A guest can be lost only because its machine is diverted, so the arrivals stay those of this pass.
  return {
    ...runPass({ ...input, lostGuests: [...(input.lostGuests ?? []), ...lostGuests] }, keptIds),
    arrivals,
  };
}

/** The resources without a node that avoid one. A service that keeps dying is better than one that is never started. */
const listHomeless = ({ status, resourceByStatus }: Cluster): readonly string[] =>
  readHealingNotes(status.cib).loops.flatMap(({ resource: id, avoided }) => {
    const resource = status.resourceById.get(id);
    return resource && avoided.length > 0 && resourceByStatus.get(resource)?.assignedNode === undefined
      ? id
      : [];
  });

function scheduleResourceActions(cluster: Cluster): void {
  const { options } = cluster.status;
  handleDeferredChecks(cluster);
  if (options.probes) scheduleProbes(cluster);
  if (options.stopRemovedResources)
    for (const resource of cluster.resources) clearFailuresOfRemoved(resource);
  for (const resource of cluster.resources) resource.methods.createActions(resource);
}

/** Deletes the failures of a resource that was removed from the configuration. */
function clearFailuresOfRemoved(resource: Resource): void {
  if (!resource.flags.removed) return;
  const { cluster } = resource;
  for (const node of cluster.nodes) {
    if (!node.online) continue;
    if (getFailCount(resource.status, node, { now: cluster.now, effective: true }).count === 0) continue;
    const action = clearFailures(resource, node);
    addOrdering(cluster, action, { resource, task: 'stop' }, ORDER.ordered, 'history-cleared-between');
  }
}
