/** The metrics of `/metrics`. `npm run reference` writes the manual's list from this one. */

interface MetricDefinition {
  readonly type: 'gauge' | 'counter' | 'histogram';
  readonly labels: readonly string[];
  readonly help: string;
}

export const METRICS = {
  pacemaker_up: { type: 'gauge', labels: [], help: 'Whether pacemakerd of this host answers' },
  pacemaker_quorate: { type: 'gauge', labels: [], help: 'Whether the partition has quorum' },
  pacemaker_healthy: {
    type: 'gauge',
    labels: [],
    help: 'Whether pacemakerd answers, and no problem has the severity failed',
  },
  pacemaker_problems: { type: 'gauge', labels: ['severity'], help: 'Problems by severity' },
  pacemaker_problem: {
    type: 'gauge',
    labels: ['kind', 'severity', 'subject'],
    help: 'Each present problem, with its resource or node',
  },
  pacemaker_warning: {
    type: 'gauge',
    labels: ['kind', 'severity', 'subject'],
    help: 'Each present problem of which crm_mon -s warns',
  },
  pacemaker_node_check_timestamp_seconds: {
    type: 'gauge',
    labels: ['node'],
    help: 'When each online node was last checked',
  },
  pacemaker_node_state: { type: 'gauge', labels: ['node', 'state'], help: 'State of each node' },
  pacemaker_node_attribute: {
    type: 'gauge',
    labels: ['node', 'name'],
    help: 'Node attributes with a number or a health colour (0 to 2)',
  },
  pacemaker_resource_active: {
    type: 'gauge',
    labels: ['resource', 'node', 'role'],
    help: 'Whether a resource is active on a node',
  },
  pacemaker_resource_down: {
    type: 'gauge',
    labels: ['resource'],
    help: 'Whether a resource that should run is down, unstable, or down for writes',
  },
  pacemaker_resource_serving: {
    type: 'gauge',
    labels: ['resource', 'node'],
    help: 'Whether the check-url of a running resource serves; absent while it starts or is not checked',
  },
  pacemaker_job_running: {
    type: 'gauge',
    labels: ['resource'],
    help: 'Whether the job of a timer is running',
  },
  pacemaker_job_last_run_timestamp_seconds: {
    type: 'gauge',
    labels: ['resource'],
    help: 'When the last run of a job that is over has begun, or was due if it was missed',
  },
  pacemaker_job_last_result: {
    type: 'gauge',
    labels: ['resource', 'result'],
    help: 'Whether that run has the result: succeeded, failed, cut-off or missed',
  },
  pacemaker_job_next_run_timestamp_seconds: {
    type: 'gauge',
    labels: ['resource'],
    help: 'The next due time of an active timer with OnCalendar=',
  },
  pacemaker_fail_count: {
    type: 'gauge',
    labels: ['node', 'resource'],
    help: 'Failures of a resource on a node',
  },
  pacemaker_single_point_of_failure: {
    type: 'gauge',
    labels: ['resource', 'node'],
    help: 'The resource stays down after the loss of the node',
  },
  pacemaker_loop_delay_seconds: {
    type: 'gauge',
    labels: ['node', 'daemon'],
    help: 'Longest delay of the event loop of a daemon in the last minute, in steps of 0.1 s',
  },
  pacemaker_operation_seconds: {
    type: 'histogram',
    labels: ['operation'],
    help: 'Duration of starts, stops and role changes',
  },
  pacemaker_transition_seconds: {
    type: 'histogram',
    labels: [],
    help: 'Duration of transitions that change resources',
  },
  pacemaker_transitions: { type: 'counter', labels: ['result'], help: 'Transitions that change resources' },
  pacemaker_fencing: { type: 'counter', labels: ['target', 'result'], help: 'Finished fencing actions' },
  pacemaker_near_misses: {
    type: 'counter',
    labels: ['resource', 'node', 'operation'],
    help: 'Failed monitors and stops that were repeated before they counted',
  },
  pacemaker_interrupted_seconds: {
    type: 'counter',
    labels: ['resource'],
    help: 'Time during which the service was away',
  },
} as const satisfies Readonly<Record<string, MetricDefinition>>;

export type MetricName = keyof typeof METRICS;
