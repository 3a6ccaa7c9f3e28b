/** Requests to run the configured alert agents for an event. The agents run in the executor; `controller/node/alert-results.ts` gets their results. */

import type { Duration } from '../base/time.ts';
import { identifyAlert } from '../cib/alert-failures.ts';
import { type Alert, readAlerts } from '../cib/alerts.ts';
import type { AlertCall, ExecutorResult } from '../messages/executor.ts';
import type { NodeId, NodeName } from '../model/names.ts';
import { EXECUTION, OCF } from '../model/operation-status.ts';
import { formatExecutionStatus, formatExitStatus } from '../model/operation-status-text.ts';
import { PACEMAKER_VERSION } from '../model/version.ts';
import { parseExpectedExitStatus } from '../operation-history/transition-key.ts';
import type { XmlElement } from '../xml/element.ts';
import type { DaemonEnv, FencingEnded } from './daemon-messages.ts';
import { ruleTime } from './host-clock.ts';

/** The part of a result that an alert reports. A simulated failure has no more than this. */
type AlertedResult = Pick<ExecutorResult, 'status' | 'exitStatus' | 'startedAt' | 'endedAt'> & {
  readonly action: Pick<
    ExecutorResult['action'],
    'resource' | 'operation' | 'interval' | 'timeout' | 'userData'
  >;
};

export type AlertEvent =
  | {
      readonly kind: 'node';
      readonly node: NodeName;
      readonly nodeId: NodeId;
      readonly state:
        | 'member'
        | 'lost'
        | `unable to save the CIB: ${string}`
        | 'able to save the CIB again'
        | `unable to be the DC after internal errors: ${string}`;
    }
  | {
      readonly kind: 'incident';
      /** The node that sends the alert. */
      readonly node: NodeName;
      /** The same in both alerts of an incident. */
      readonly id: string;
      readonly state: 'open' | 'resolved' | 'reminder';
      readonly summary: string;
      readonly story: string;
    }
  | { readonly kind: 'fencing'; readonly fencing: FencingEnded }
  | { readonly kind: 'resource'; readonly node: NodeName; readonly result: AlertedResult }
  | {
      readonly kind: 'attribute';
      readonly node: NodeName;
      readonly nodeId: NodeId;
      readonly name: string;
      /** Absent if the attribute was deleted. */
      readonly value?: string;
    };

interface SendToExecutor {
  readonly kind: 'send-to-executor';
  readonly request: { readonly kind: 'alert'; readonly alert: AlertCall };
}

/** One effect for each alert that selects the event, in the order of the configuration. */
export function createAlerts(
  cib: XmlElement | undefined,
  event: AlertEvent,
  env: Pick<DaemonEnv, 'now' | 'host'>,
): readonly SendToExecutor[] {
  const context = ruleTime(env);

  // The alerts are configured in the CIB, so an event before the first CIB has none.
  const alerts = cib === undefined ? [] : readAlerts(cib, context).filter(alert => isSelected(alert, event));
  if (alerts.length === 0) return [];

  // A probe with the expected result has changed nothing, and each join would cause one alert for each resource.
  if (isExpectedProbeResult(event)) return [];

  const variables = { kind: event.kind, version: PACEMAKER_VERSION, ...describeEvent(event) };
  return alerts.map(configured => {
    const { id, path, timeout, timestampFormat, recipient = '', parameters } = configured;
    const environment = { ...addPrefix({ ...variables, recipient }), ...Object.fromEntries(parameters) };
    const alert = {
      id,
      key: identifyAlert(configured),
      path,
      timeout,
      time: context.now,
      timestampFormat,
      environment,
    };
    return { kind: 'send-to-executor', request: { kind: 'alert', alert } };
  });
}

const isSelected = ({ kinds, attributeNames }: Alert, event: AlertEvent): boolean =>
  kinds.has(event.kind) &&
  (event.kind !== 'attribute' || attributeNames.size === 0 || attributeNames.has(event.name));

const isExpectedProbeResult = (event: AlertEvent): boolean =>
  event.kind === 'resource' &&
  event.result.action.operation === 'monitor' &&
  event.result.action.interval === 0 &&
  event.result.exitStatus === expectedExitStatusOf(event.result);

const expectedExitStatusOf = ({ action }: AlertedResult): number =>
  parseExpectedExitStatus(action.userData ?? '') ?? OCF.ok;

type Variables = Readonly<Record<string, string | number>>;

const addPrefix = (variables: Variables): Readonly<Record<string, string>> =>
  Object.fromEntries(Object.entries(variables).map(([name, value]) => [`CRM_alert_${name}`, String(value)]));

/** The id of a remote node is its name, but agents expect a number. */
const formatNodeId = (id: NodeId): string => (/^\d+$/.test(id) ? id : '0');

function describeEvent(event: AlertEvent): Variables {
  switch (event.kind) {
    case 'node':
      return { node: event.node, nodeid: formatNodeId(event.nodeId), desc: event.state };
    case 'attribute':
      return {
        node: event.node,
        nodeid: formatNodeId(event.nodeId),
        attribute_name: event.name,
        attribute_value: event.value ?? '',
      };
    case 'incident':
      return {
        node: event.node,
        incident: event.id,
        incident_state: event.state,
        desc: event.summary,
        story: event.story,
      };
    case 'fencing':
      return describeFencing(event.fencing);
    case 'resource':
      return { node: event.node, ...describeResult(event.result) };
  }
}

function describeResult(result: AlertedResult): Variables {
  const { action, status, exitStatus } = result;
  return {
    rsc: action.resource,
    task: action.operation,
    interval: action.interval,
    target_rc: expectedExitStatusOf(result),
    status,
    rc: status === EXECUTION.cancelled ? OCF.ok : exitStatus,
    exec_time: executionTimeOf(result),
    desc: status === EXECUTION.done ? formatExitStatus(exitStatus) : formatExecutionStatus(status),
  };
}

/** An action that has timed out reports its configured timeout: the agent may have needed longer to end. */
const executionTimeOf = ({ action, status, startedAt, endedAt }: AlertedResult): Duration | number =>
  status === EXECUTION.timeout ? action.timeout : endedAt - startedAt;

/** The error codes of the C library, negated as in Pacemaker. */
const FENCING_ERRORS = { 'no-device': -19, timeout: -62, failed: -61 } as const;
const FENCING_STATUSES = {
  'no-device': EXECUTION.noFenceDevice,
  timeout: EXECUTION.timeout,
  failed: EXECUTION.error,
} as const;

function describeFencing(fencing: FencingEnded): Variables {
  const { id, target, action, origin, client, delegate = 'the cluster', failure } = fencing;
  const status = failure === undefined ? 'OK' : formatExecutionStatus(FENCING_STATUSES[failure.refusal]);
  const reason = failure?.reason === undefined ? '' : ` (${failure.reason})`;
  return {
    node: target,
    // The name of the fencer's notification. The fencing action is part of `desc`.
    task: 'st_notify_fence',
    desc: `Operation ${action} of ${target} by ${delegate} for ${client}@${origin}: ${status}${reason} (ref=${id})`,
    rc: failure === undefined ? 0 : FENCING_ERRORS[failure.refusal],
  };
}
