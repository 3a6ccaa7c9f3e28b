/** The expected times of the actions of a transition. */

import { lookUp } from '../base/table.ts';
import { getFencingLimit } from '../health/timing.ts';
import { extendUntypedStop } from '../health/untyped-stops.ts';
import { extendTimeout, readExecutorOptions } from '../model/executor-options.ts';
import { parseInterval } from '../model/interval.ts';
import { readClusterOption } from '../model/options/registry.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { getActionAttribute } from '../transition/actions.ts';
import type { GraphAction, Synapse } from '../transition/graph.ts';
import { getExecutedGraph } from './executed-graph.ts';

export interface TimedAction {
  /** `web_start_0`. In a plan, the key has the number of a clone's instance. */
  readonly key: string;
  /** Empty for an action on a node, such as fencing. */
  readonly resource: string;
  readonly operation: string;
  readonly node: string;
  /** Since the begin of the transition. */
  readonly startMs: number;
  readonly durationMs: number;
  /** Otherwise the duration is the timeout. */
  readonly isMeasured: boolean;
  /** The failure of an action that has run. It is empty after a success. */
  readonly failure?: string;
}

export interface PlannedAction extends TimedAction {
  /** Positions of the actions that must end first. */
  readonly after: readonly number[];
  /** The longest time in which the action can succeed, with its repetitions and delays. */
  readonly limitMs: number;
}

/** Past durations in milliseconds, by `RESOURCE OPERATION`, or by the kind of a notification: `db post-promote`. */
export type Durations = Readonly<Record<string, number>>;

/** End of an action. A pseudo action ends with its inputs, and stands for them. */
interface Completion {
  readonly endMs: number;
  readonly positions: readonly number[];
}

/** The actions that nodes execute, each after its inputs. The times ignore the limits of parallel actions. */
export function listPlannedActions(
  { graph, status }: Pick<Schedule, 'graph' | 'status'>,
  durations: Durations = {},
): readonly PlannedAction[] {
  const planned: PlannedAction[] = [];
  const completions = new Map<number, Completion>();
  const fire = ({ inputs, actions }: Synapse): boolean => {
    if (!inputs.every(({ id }) => completions.has(id))) return false;
    const earlier = inputs.flatMap(({ id }) => completions.get(id) ?? []);
    const startMs = earlier.reduce((latest, { endMs }) => Math.max(latest, endMs), 0);
    const after = [...new Set(earlier.flatMap(({ positions }) => positions))];
    for (const action of actions) {
      if (action.kind === 'pseudo_event') completions.set(action.id, { endMs: startMs, positions: after });
      else {
        const timed = {
          ...describeAction(action, status, durations),
          startMs,
          after,
          limitMs: getLimit(action, status),
        };
        completions.set(action.id, { endMs: getEnd(timed), positions: [planned.push(timed) - 1] });
      }
    }
    return true;
  };
  let waiting = getExecutedGraph(graph).synapses;
  for (let count = -1; waiting.length !== count; waiting = waiting.filter(synapse => !fire(synapse)))
    count = waiting.length;
  return planned;
}

/** These operations change a service. The others are short, and their timeouts would distort the forecast. */
export const isChanging = ({ operation }: Pick<TimedAction, 'operation'>): boolean =>
  /^(?:start|stop|promote|demote|migrate_to|migrate_from|reload|reload-agent|stonith)$/.test(operation);

export const getEnd = ({ startMs, durationMs }: TimedAction): number => startMs + durationMs;

/**
 * The same actions, where one without a past duration takes `unmeasuredMs`. Its timeout would dwarf the measured times:
 * a stop of one second would count as 100 s.
 */
export function toMeasuredTimes(
  actions: readonly PlannedAction[],
  unmeasuredMs = 0,
): readonly PlannedAction[] {
  const timed: PlannedAction[] = [];
  let latestEndMs = 0;
  let transition = { plannedStartMs: 0, startMs: 0 };
  for (const action of actions) {
    // An action without inputs begins with its transition, which follows all earlier actions.
    if (action.after.length === 0 && action.startMs > transition.plannedStartMs)
      transition = { plannedStartMs: action.startMs, startMs: latestEndMs };

    const inputs = action.after.flatMap(position => timed[position] ?? []);
    const startMs = inputs.reduce((latest, input) => Math.max(latest, getEnd(input)), transition.startMs);
    const durationMs = action.isMeasured || !isChanging(action) ? action.durationMs : unmeasuredMs;
    timed.push({ ...action, startMs, durationMs });
    latestEndMs = Math.max(latestEndMs, startMs + durationMs);
  }
  return timed;
}

function describeAction(
  action: GraphAction,
  status: ClusterStatus,
  durations: Durations,
): Omit<TimedAction, 'startMs'> {
  const { operation, operationKey, internalOperationKey: key = operationKey } = action;
  const resource = action.resource?.id ?? '';
  const getMeta = (name: string) => getActionAttribute(action, `CRM_meta_${name}`);
  const notification = `${getMeta('notify_type')}-${getMeta('notify_operation')}`;
  const measured =
    (operation === 'notify' ? lookUp(durations, `${resource} ${notification}`) : undefined) ??
    lookUp(durations, `${resource} ${operation}`) ??
    findDuration(status, action);
  const timeout = readActionTimeout(action, status);
  const durationMs = measured ?? (isChanging(action) ? Number(timeout ?? status.options.fencingTimeout) : 0);
  return {
    key,
    resource,
    operation,
    node: action.node?.name ?? '',
    durationMs,
    isMeasured: measured !== undefined,
  };
}

const readActionTimeout = (action: GraphAction, status: ClusterStatus): string | undefined =>
  getActionAttribute(extendUntypedStop(status, action), 'CRM_meta_timeout');

/** The timeout of an operation, for all its runs. */
export function getOperationLimit(action: GraphAction, status: ClusterStatus): number {
  const { resourceById } = status;
  const id = action.resource?.id ?? '';
  const resource = resourceById.get(id) ?? resourceById.get(`${id}:0`);
  const timeoutMs = Number(readActionTimeout(action, status) ?? 0);
  return resource === undefined
    ? timeoutMs
    : extendTimeout(action.operation, timeoutMs, readExecutorOptions(resource.meta));
}

function getLimit(action: GraphAction, status: ClusterStatus): number {
  const { fencingTimeout, values } = status.options;
  if (action.operation === 'stonith')
    return Math.max(fencingTimeout, getFencingLimit(status, action.node?.name ?? '', {}));
  // These run no agent.
  if (action.kind !== 'rsc_op' || /^(?:cancel|delete)$/.test(action.operation)) return 0;
  // An agent that sets an attribute causes a new transition.
  const delays = [
    getActionAttribute(action, 'CRM_meta_start_delay'),
    readClusterOption('transition-delay', values),
  ];
  return delays.reduce(
    (sum, text = '0') => sum + (parseInterval(text) ?? 0),
    getOperationLimit(action, status),
  );
}

/** The longest run of the operation that the CIB records for any node. */
function findDuration(
  { nodeHistories }: ClusterStatus,
  { resource, operation }: GraphAction,
): number | undefined {
  const times = [...nodeHistories.values()]
    .flatMap(({ resources, positions }) => resources[positions.get(resource?.id ?? '') ?? -1]?.records ?? [])
    .flatMap(record => (record.operation === operation ? (record.executionTime ?? []) : []));
  return times.length === 0 ? undefined : Math.max(...times);
}
