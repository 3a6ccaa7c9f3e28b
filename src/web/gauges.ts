/** The metrics that follow from the present state. */

import { listStalledDatabases } from '../core/health/database-problems.ts';
import { NODE_STATES } from '../core/health/overview.ts';
import { selectFailures, selectWarnings } from '../core/health/problems.ts';
import { listCheckedCopies } from '../core/health/serving.ts';
import { type JobState, RUN_RESULTS } from '../core/model/jobs.ts';
import { INFINITY } from '../core/model/score.ts';
import { hideEmbedded, isSecret } from '../core/model/secrets.ts';
import type { NodeLoss } from '../core/rehearsal/node-loss.ts';
import { findLocationScores } from '../core/report/simulation/location-scores.ts';
import { INTERNAL_ATTRIBUTES } from '../core/report/status/node-attributes.ts';
import { formatAgent, getDisplayId, getDisplayRole } from '../core/report/status/resource-properties.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../core/status/cluster-status.ts';
import { getFailCount, hasFailures } from '../core/status/history/fail-counts.ts';
import { listJobs, type TimerJob } from '../core/status/jobs.ts';
import { attribute } from '../core/xml/element.ts';
import type { ClusterState } from './cluster.ts';
import { METRICS, type MetricName } from './metric-definitions.ts';

type Sample = readonly [labels: Readonly<Record<string, string>>, value: number | boolean];

export interface GaugeValues {
  readonly name: string;
  readonly help: string;
  /** Default: those of the first sample. */
  readonly labels?: readonly string[];
  readonly samples: readonly Sample[];
}

const gauge = (name: string, help: string, samples: readonly Sample[]): GaugeValues => ({
  name,
  help,
  samples,
});

const ownGauge = (name: MetricName, samples: readonly Sample[]): GaugeValues => ({
  name,
  ...METRICS[name],
  samples,
});

export function listGauges(
  state: ClusterState | undefined,
  losses: readonly NodeLoss[],
): readonly GaugeValues[] {
  const up = ownGauge('pacemaker_up', [[{}, state !== undefined]]);
  if (state === undefined) return [up, ownGauge('pacemaker_healthy', [[{}, false]])];
  const { cluster, nodes, resources, problems } = state.overview;
  const primitives = resources.filter(({ kind }) => kind === 'primitive');
  const nodeStates = nodes.flatMap(node =>
    NODE_STATES.map((name): Sample => [{ node: node.name, state: name }, node.state === name]),
  );
  const active = primitives.flatMap(({ id, cells }) =>
    Object.entries(cells).map(([node, role]): Sample => [{ resource: id, node, role }, 1]),
  );
  const downIds = new Set(
    resources.flatMap(({ service }) =>
      service?.state === 'down' || service?.state === 'unstable' ? service.parts : [],
    ),
  );
  const stalled = listStalledDatabases(state.status);
  for (const { id, parent } of primitives) if (parent !== null && stalled.includes(parent)) downIds.add(id);
  // The container and the address of a bundle are no parts of its service.
  const down = primitives.map(
    ({ id, remark }): Sample => [{ resource: id }, downIds.has(id) || remark === 'not running'],
  );
  const counts = ['failed', 'attention', 'note'].map(
    (severity): Sample => [{ severity }, problems.filter(problem => problem.severity === severity).length],
  );
  const weakPoints = losses.flatMap(loss =>
    loss.inactive.map((resource): Sample => [{ resource, node: loss.nodes.join() }, 1]),
  );
  return [
    up,
    ownGauge('pacemaker_quorate', [[{}, cluster.quorate]]),
    ownGauge('pacemaker_node_state', nodeStates),
    ownGauge(
      'pacemaker_node_check_timestamp_seconds',
      nodes.flatMap(({ name, checkedAt }): readonly Sample[] =>
        checkedAt === undefined ? [] : [[{ node: name }, Date.parse(checkedAt) / 1000]],
      ),
    ),
    ownGauge('pacemaker_node_attribute', state.status.nodes.flatMap(listAttributes)),
    ownGauge('pacemaker_resource_active', active),
    ownGauge('pacemaker_resource_down', down),
    ownGauge('pacemaker_resource_serving', listServing(state.status)),
    ...listJobGauges(listJobs(state.status)),
    ownGauge(
      'pacemaker_fail_count',
      measureOnNodes(state.status, (_, count) => count),
    ),
    ownGauge('pacemaker_healthy', [[{}, selectFailures(problems).length === 0]]),
    ownGauge('pacemaker_problems', counts),
    ownGauge(
      'pacemaker_problem',
      problems.map(({ kind, severity, subject }): Sample => [{ kind, severity, subject }, 1]),
    ),
    ownGauge(
      'pacemaker_warning',
      selectWarnings(problems).map(({ kind, severity, subject }): Sample => [{ kind, severity, subject }, 1]),
    ),
    ownGauge('pacemaker_single_point_of_failure', weakPoints),
  ];
}

const listServing = (status: ClusterStatus): readonly Sample[] =>
  listCheckedCopies(status)
    .filter(({ note }) => note !== undefined && note.state !== 'starting')
    .map(({ id, node, note }) => [{ resource: id, node: node.name }, note?.state === 'serves']);

function listJobGauges(jobs: readonly TimerJob[]): readonly GaugeValues[] {
  const listTimes = (readTime: (state: JobState) => number | undefined): readonly Sample[] =>
    jobs.flatMap(({ timer, state }): readonly Sample[] => {
      const time = readTime(state);
      return time === undefined ? [] : [[{ resource: timer.id }, time / 1000]];
    });
  const running = jobs.map(
    ({ timer, state }): Sample => [{ resource: timer.id }, state.runningSince !== undefined],
  );
  const results = jobs.flatMap(({ timer, state }) =>
    RUN_RESULTS.map((result): Sample => [{ resource: timer.id, result }, state.last?.result === result]),
  );
  return [
    ownGauge('pacemaker_job_running', running),
    ownGauge(
      'pacemaker_job_last_run_timestamp_seconds',
      listTimes(({ last }) => last?.time),
    ),
    ownGauge('pacemaker_job_last_result', results),
    ownGauge(
      'pacemaker_job_next_run_timestamp_seconds',
      listTimes(({ next }) => next),
    ),
  ];
}

const COLOURS = ['green', 'yellow', 'red'];

/** The attributes with a number or a colour. */
const listAttributes = ({ name: node, attributes }: NodeStatus): readonly Sample[] =>
  [...attributes].flatMap(([name, text]): readonly Sample[] => {
    const value = COLOURS.includes(text) ? COLOURS.indexOf(text) : Number(text);
    return Number.isNaN(value) || /^(?:#(?!health)|fail-count-|last-failure-)/.test(name) || isSecret(name)
      ? []
      : [[{ node, name }, value]];
  });

const listPrimitives = ({ resourceById }: ClusterStatus): readonly ResourceStatus[] =>
  [...resourceById.values()].filter(({ kind }) => kind === 'primitive');

/** A sample for each resource on each node where it is active or has failed. */
function measureOnNodes(
  status: ClusterStatus,
  measure: (resource: ResourceStatus, failCount: number) => number,
): readonly Sample[] {
  const failedNodes = status.nodes.filter(hasFailures);
  return listPrimitives(status).flatMap(resource =>
    [...new Set([...resource.activeOn, ...failedNodes])].flatMap((node): readonly Sample[] => {
      const { count } = getFailCount(resource, node, { now: status.now, effective: true });
      return count > 0 || resource.activeOn.includes(node)
        ? [[{ node: node.name, resource: getDisplayId(resource) }, measure(resource, count)]]
        : [];
    }),
  );
}

/** The names and labels of ha_cluster_exporter, for existing dashboards. */
export function listExporterGauges(state: ClusterState | undefined): readonly GaugeValues[] {
  const up = gauge('ha_cluster_scrape_success', 'Whether pacemakerd of this host answers', [
    [{ collector: 'pacemaker' }, state !== undefined],
  ]);
  if (state === undefined) return [up];
  const { status } = state;
  const primitives = listPrimitives(status);
  const thresholds = measureOnNodes(status, ({ migrationThreshold }) => migrationThreshold);
  const failCounts = measureOnNodes(status, (_, count) => expandInfinity(count));
  return [
    up,
    gauge('ha_cluster_corosync_quorate', 'Whether the partition has quorum', [[{}, status.quorate]]),
    gauge('ha_cluster_pacemaker_stonith_enabled', 'Whether fencing is enabled', [
      [{}, status.options.fencingEnabled],
    ]),
    gauge('ha_cluster_pacemaker_maintenance_mode_enabled', 'Whether the cluster is in maintenance mode', [
      [{}, status.options.maintenanceMode],
    ]),
    gauge(
      'ha_cluster_pacemaker_nodes',
      'States of each node',
      status.nodes.flatMap(node => listNodeFlags(node, status)),
    ),
    gauge('ha_cluster_pacemaker_resources', 'States of each resource', primitives.flatMap(listResourceFlags)),
    gauge('ha_cluster_pacemaker_fail_count', 'Failures of a resource on a node', failCounts),
    gauge(
      'ha_cluster_pacemaker_migration_threshold',
      'Failures after which a resource leaves a node',
      thresholds,
    ),
    ...listConfigurationGauges(status),
  ];
}

const expandInfinity = (score: number): number =>
  Math.abs(score) >= INFINITY ? score * Number.POSITIVE_INFINITY : score;

/** The attributes that `crm_mon` shows, without secrets, and the internal ones that have a number. */
const listAttributeTexts = (node: NodeStatus): readonly Sample[] => [
  ...[...node.attributes]
    .filter(([name]) => !INTERNAL_ATTRIBUTES.test(name) && !isSecret(name))
    .map(([name, text]): Sample => [{ node: node.name, name, value: hideEmbedded(text) }, 1]),
  ...listAttributes(node)
    .filter(([{ name = '' }]) => INTERNAL_ATTRIBUTES.test(name))
    .map(([labels, value]): Sample => [{ ...labels, value: String(value) }, 1]),
];

function listConfigurationGauges(status: ClusterStatus): readonly GaugeValues[] {
  const scores = findLocationScores(status).map(
    ({ id, node, resource, promotedOnly, score }): Sample => [
      { constraint: id, node: node.name, resource, role: promotedOnly ? 'promoted' : 'started' },
      expandInfinity(score),
    ],
  );
  const changedAt = Date.parse(attribute(status.cib, 'cib-last-written') ?? '');
  return [
    gauge('ha_cluster_pacemaker_location_constraints', 'Scores of the location constraints', scores),
    gauge(
      'ha_cluster_pacemaker_node_attributes',
      'Node attributes',
      status.nodes.flatMap(listAttributeTexts),
    ),
    gauge(
      'ha_cluster_pacemaker_config_last_change',
      'Time of the last change, in seconds since 1970',
      Number.isNaN(changedAt) ? [] : [[{}, changedAt / 1000]],
    ),
  ];
}

const listFlags = (labels: Sample[0], flags: Readonly<Record<string, boolean>>): readonly Sample[] =>
  Object.entries(flags).map(([status, value]) => [{ ...labels, status }, value]);

function listNodeFlags(node: NodeStatus, { dc }: ClusterStatus): readonly Sample[] {
  const { online, standby, maintenance, pending, unclean, shutdown } = node;
  return listFlags(
    { node: node.name, type: node.kind === 'cluster' ? 'member' : 'remote' },
    {
      online,
      standby,
      maintenance,
      pending,
      unclean,
      shutdown,
      standby_onfail: node.failStandby,
      expected_up: node.expectedUp,
      dc: dc === node,
    },
  );
}

function listResourceFlags(resource: ResourceStatus): readonly Sample[] {
  const { flags, activeOn, parent } = resource;
  const findParent = (kind: string): string =>
    [parent, parent?.parent].flatMap(other => (other?.kind === kind ? getDisplayId(other) : [])).join();
  const labels = {
    node: activeOn[0]?.name ?? '',
    resource: getDisplayId(resource),
    role: getDisplayRole(resource).toLowerCase(),
    managed: String(flags.managed),
    agent: formatAgent(resource),
    group: findParent('group'),
    clone: findParent('clone'),
  };
  return listFlags(labels, {
    active: activeOn.length > 0,
    orphaned: flags.removed,
    blocked: flags.blocked,
    failed: flags.failed,
    failure_ignored: flags.failureIgnored,
  });
}
