/** Parameters of fence devices that the cluster evaluates itself. */
import { type Duration, seconds } from '../base/time.ts';
import { parseInterval } from './interval.ts';
import { isSameNodeName } from './names.ts';
import { EXECUTION, type ExecutionStatus } from './operation-status.ts';

type Parameters = Readonly<Record<string, string>>;

/** The two characters `\n` separate names, too. */
const readHostList = ({ pcmk_host_list: list = '' }: Parameters): readonly string[] =>
  list.split(/[\s,;]+|\\n/).filter(name => name !== '');

/** Parses `node1:1;node2:2,3`: the name of each node on the device. A backslash escapes the next character. */
export function readHostMap({ pcmk_host_map: text = '' }: Parameters): ReadonlyMap<string, string> {
  const map = new Map<string, string>();
  for (const [, node = '', port = ''] of text.matchAll(/([^\s;:=]+)[:=]((?:\\.|[^\\;\s])+)/g)) {
    map.set(node, port.replaceAll(/\\(.)/g, '$1'));
  }
  return map;
}

/** The name of the node on the device. */
export const readPort = (parameters: Parameters, node: string): string =>
  [...readHostMap(parameters)].findLast(([name]) => isSameNodeName(name, node))?.[1] ?? node;

export const readConfiguredTargets = (parameters: Parameters): readonly string[] => [
  ...new Set([...readHostList(parameters), ...readHostMap(parameters).keys()]),
];

export const isConfiguredTarget = (parameters: Parameters, node: string): boolean =>
  readConfiguredTargets(parameters).some(name => isSameNodeName(name, node));

const HOST_CHECKS = ['static-list', 'dynamic-list', 'status', 'none'] as const;
export type HostCheck = (typeof HOST_CHECKS)[number];

/** How the targets of the device are found. `undefined`: it depends on the actions of its agent. */
export function readHostCheck(parameters: Parameters): HostCheck | undefined {
  const { pcmk_host_check: text, pcmk_host_list: list, pcmk_host_map: map } = parameters;
  const check = HOST_CHECKS.find(name => name === text?.toLowerCase());
  return check ?? (list === undefined && map === undefined ? undefined : 'static-list');
}

/** The actions that have the parameters `pcmk_ACTION_action`, `pcmk_ACTION_timeout` and `pcmk_ACTION_retries`. */
export type DeviceAction = 'on' | 'off' | 'reboot' | 'monitor' | 'list' | 'status';

/** The name under which the agent gets the action. */
export const readAgentAction = (parameters: Parameters, action: DeviceAction): string =>
  parameters[`pcmk_${action}_action`] || action;

/** `undefined` for a missing or invalid value, and for 0. */
export const readActionTimeout = (parameters: Parameters, action: DeviceAction): Duration | undefined =>
  parseInterval(parameters[`pcmk_${action}_timeout`] ?? '') || undefined;

/** Maximum number of attempts, including the first. */
function readMaxTries(parameters: Parameters, action: DeviceAction): number {
  const tries = Number.parseInt(parameters[`pcmk_${action}_retries`] ?? '2', 10);
  return tries > 0 ? tries : 1;
}

/** Between two attempts, so that a device with a single login can end the first session. */
export const RETRY_PAUSE = seconds(1);
/** No attempt follows after this share of the timeout: it would be interrupted. */
const RETRY_LIMIT = 0.7;

interface FailedAttempts {
  readonly tries: number;
  /** The status of the last attempt. */
  readonly status: ExecutionStatus;
  /** Milliseconds that all attempts have taken. */
  readonly elapsed: number;
  /** The time limit for all attempts together. */
  readonly timeout: Duration;
}

export function shouldRetry(
  parameters: Parameters,
  action: DeviceAction,
  { tries, status, elapsed, timeout }: FailedAttempts,
): boolean {
  if (status !== EXECUTION.done && status !== EXECUTION.error) return false;
  return tries < readMaxTries(parameters, action) && elapsed < timeout * RETRY_LIMIT;
}

/** Leaves out the parameters that are meant for the cluster, not for the agent. */
export const selectAgentParameters = (parameters: Parameters): Parameters =>
  Object.fromEntries(Object.entries(parameters).filter(([name]) => !FOR_CLUSTER.test(name)));

const FOR_CLUSTER = /^(?:pcmk_|CRM_meta_|crm_feature_set$|provides$|stonith-timeout$)/;

/** Stands for the watchdogs of the nodes in fencing levels and in messages; see `self-fencing.ts`. */
export const WATCHDOG_DEVICE = 'watchdog';

/** A device with this agent restricts fencing by watchdog to its targets. */
export const WATCHDOG_AGENT = 'fence_watchdog';

/** The client in the fencing history for the failed `on` of a reboot, which no client has requested. */
export const POWER_ON_CLIENT = 'pacemaker-fenced';
