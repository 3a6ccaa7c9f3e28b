/** Injects changes into a CIB, schedules a transition for it and executes it on paper. For `crm_simulate` and the web page. */
import { type Instant, instant } from '../base/time.ts';
import { type Execution, executeGraph } from '../injection/execute.ts';
import {
  type InjectedResult,
  type InjectionResult,
  type Injections,
  injectAll,
} from '../injection/inject.ts';
import { type TimeZone, UTC } from '../model/calendar.ts';
import { getAllIds } from '../report/status/resource-properties.ts';
import { type Schedule, schedule } from '../scheduler/schedule.ts';
import type { ClusterStatus, ResourceStatus } from '../status/cluster-status.ts';
import { readParameters } from '../status/configuration/attribute-sets.ts';
import { getOperationDefinition } from '../status/configuration/operation-definitions.ts';
import { readClusterStatus } from '../status/read-cluster-status.ts';
import { attribute, type XmlElement } from '../xml/element.ts';

export interface SimulationInput {
  readonly cib: XmlElement;
  /** Replaces the execution date in the CIB and the current time. */
  readonly requestedTime?: Instant | undefined;
  /** Default: UTC. */
  readonly timeZone?: TimeZone;
  /** Time of injected results, so that they are newer than the recorded ones. */
  readonly currentTime: Instant;
  readonly injections: Injections;
  readonly failures: readonly InjectedResult[];
  /** The last step: read the status, schedule a transition, or execute that transition. */
  readonly lastStep: 'status' | 'schedule' | 'execute';
  /** Whether private parameters have been removed from the CIB, as in a cluster report. */
  readonly sanitized: boolean;
  /** Replaces the value that follows from the CIB. */
  readonly hasOwnStatus?: boolean;
}

export interface SimulationRun {
  readonly now: Instant;
  /** Whether `now` is the execution date in the CIB. */
  readonly isRecordedTime: boolean;
  readonly before: ClusterStatus;
  readonly injection?: InjectionResult;
  /** The CIB after the injections. */
  readonly cib: XmlElement;
  readonly schedule?: Schedule;
  readonly execution?: Execution;
  readonly after?: ClusterStatus;
}

export function runSimulation(input: SimulationInput): SimulationRun {
  const { cib: originalCib, currentTime, lastStep, failures, sanitized, timeZone = UTC } = input;
  const { now, isRecordedTime } = getEffectiveTime(originalCib, input);
  const settings = { now, timeZone, sanitized, hasOwnStatus: input.hasOwnStatus };
  // Without injections, the status before the transition is the one that the scheduler reads.
  const injects = hasInjections(input.injections);
  const originalStatus =
    injects || lastStep === 'status' ? readClusterStatus({ cib: originalCib, ...settings }) : undefined;
  const injection =
    injects && originalStatus !== undefined ? injectChanges(originalStatus, input) : undefined;
  const cib = injection?.cib ?? originalCib;
  const common = { now, isRecordedTime, cib, ...(injection && { injection }) };
  if (originalStatus !== undefined && lastStep === 'status') return { ...common, before: originalStatus };
  const scheduled = schedule({ cib, ...settings });
  const before = originalStatus ?? scheduled.status;
  if (lastStep === 'schedule') return { ...common, before, schedule: scheduled };
  const resourceIds = getAllIds(scheduled.status.resources);
  const isResource = (id: string) => resourceIds.has(id);
  const execution = executeGraph({ graph: scheduled.graph, cib, now: currentTime, failures, isResource });
  return {
    ...common,
    before,
    schedule: scheduled,
    execution,
    after: readClusterStatus({ cib: execution.cib, ...settings }),
  };
}

const hasInjections = (injections: Injections): boolean =>
  Object.values(injections).some(value => (Array.isArray(value) ? value.length > 0 : value !== undefined));

/** The time for the scheduler: the requested time, else the execution date in the CIB, else the current time. */
export function getEffectiveTime(
  cib: XmlElement,
  { requestedTime, currentTime }: Pick<SimulationInput, 'requestedTime' | 'currentTime'>,
): Pick<SimulationRun, 'now' | 'isRecordedTime'> {
  const executionDate = Number(attribute(cib, 'execution-date'));
  const isRecordedTime = requestedTime === undefined && executionDate > 0;
  const now = requestedTime ?? (isRecordedTime ? instant(executionDate * 1000) : currentTime);
  return { now, isRecordedTime };
}

interface ChangeInput extends Pick<SimulationInput, 'cib' | 'injections' | 'currentTime'> {
  /**
   * The injected operations have run with the configured parameters. Otherwise, as in Pacemaker's `crm_simulate`, their
   * records have no digest.
   */
  readonly hasParameters?: boolean;
}

export const injectChanges = (
  status: ClusterStatus,
  { cib, injections, currentTime, hasParameters }: ChangeInput,
): InjectionResult =>
  injectAll({
    cib,
    injections,
    now: currentTime,
    agentOf: id => findAgent(status, id),
    parametersOf: hasParameters ? result => readInjectedParameters(status, result) : undefined,
    startFailureIsFatal: status.options.startFailureIsFatal,
  });

/** The id of an anonymous clone's primitive selects its first instance. */
function findResource({ resourceById }: ClusterStatus, id: string): ResourceStatus | undefined {
  const firstInstance = resourceById.get(`${id}:0`);
  return resourceById.get(id) ?? (firstInstance?.flags.unique === true ? undefined : firstInstance);
}

function findAgent(status: ClusterStatus, id: string) {
  const agent = findResource(status, id)?.agent;
  return agent === undefined
    ? undefined
    : { class: agent.standard, provider: agent.provider, type: agent.type };
}

function readInjectedParameters(status: ClusterStatus, result: InjectedResult): Record<string, string> {
  const [resource, node] = [findResource(status, result.resource), status.nodeByName.get(result.node)];
  if (resource === undefined || node === undefined) return {};
  const { parameters } = getOperationDefinition(status, resource, {
    name: result.operation,
    interval: result.interval,
    nodeAttributes: node.attributes,
    parameters: () => readParameters(status, resource, node),
    restartParameters: undefined,
  });
  return Object.fromEntries(parameters);
}
