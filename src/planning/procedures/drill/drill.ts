/** The decisions of a drill: whether its fault is safe, the expected recovery, and when it has passed. */

import { formatElapsed, formatSpan } from '../../../core/base/duration-text.ts';
import { type Failure, failWith, isExpectedFailure } from '../../../core/base/failure.ts';
import { nameCopyAttributes } from '../../../core/cib/copy-attributes.ts';
import type { DrillKind } from '../../../core/events/drills.ts';
import type { ClusterEvent, EventOfKind } from '../../../core/events/event.ts';
import { listLeaves } from '../../../core/health/copies.ts';
import { isCopy, listWithdrawnScores } from '../../../core/health/databases.ts';
import { findMonitorInterval } from '../../../core/health/recommendations.ts';
import { listUnfenceableNodes } from '../../../core/health/unfenceable-nodes.ts';
import { CibDraft } from '../../../core/injection/cib-draft.ts';
import { readExecutorOptions } from '../../../core/model/executor-options.ts';
import { applyAssumptions } from '../../../core/rehearsal/node-loss.ts';
import { type Durations, getEnd, isChanging } from '../../../core/rehearsal/timeline.ts';
import { findProduct } from '../../../core/replication/products.ts';
import { findRecord } from '../../../core/replication/record.ts';
import { SCORES } from '../../../core/replication/states.ts';
import { getDisplayId } from '../../../core/report/status/resource-properties.ts';
import { type Schedule, type ScheduleInput, schedule } from '../../../core/scheduler/schedule.ts';
import type { ClusterStatus, ResourceStatus } from '../../../core/status/cluster-status.ts';
import type { XmlElement } from '../../../core/xml/element.ts';
import { judgePlan, type Plan } from '../../plan.ts';
import type { Finding } from '../../risks/finding.ts';
import { showFindings } from '../../risks/finding.ts';
import type { PrimaryChange } from '../../risks/primary-changes.ts';
import { shouldRun } from '../census.ts';
import { findService, listDestabilized, listLosses, listServices, type Service } from '../copies.ts';
import { type Decision, stop, waitFor } from '../decision.ts';
import { selectObstacles } from '../move-findings.ts';
import { describeActivity, findMaintenance, findTrouble, listFailureKeys, lookAhead } from '../outlook.ts';
import { findScope, type Scope, selectServices, WHOLE_CLUSTER } from '../scope.ts';
import type { Consent } from '../stage.ts';

export const DAEMONS = ['pacemakerd', 'corosync', 'sbd'] as const;

export interface DrillRequest extends Consent {
  readonly kind: DrillKind;
  /** The resource for the kind `service`, or one of `DAEMONS` for `daemon`. */
  readonly subject?: string | undefined;
  /** For `service`, the default is the node of the resource, or of its primary. */
  readonly node?: string | undefined;
  /** The daemon is killed again and again. */
  readonly repeats?: boolean | undefined;
  readonly mayStop: readonly string[];
}

export interface DrillContext {
  readonly durations: Durations;
  /** The time that Corosync needs to notice the loss of a node. */
  readonly detectionMs: number | undefined;
  readonly keepsQuorum: (node: string) => boolean | undefined;
}

/** Milliseconds. A phase is absent if the drill has none, or no figure for it. */
export type Phases = Readonly<Partial<Record<'noticing' | 'fencing' | 'starting', number | undefined>>>;

export interface Drill extends DrillRequest {
  readonly node: string;
  readonly plan: Plan;
  readonly findings: readonly Finding[];
  readonly primaries: readonly PrimaryChange[];
  readonly prediction: Phases;
  readonly services: readonly Service[];
  readonly hasOnePeer: boolean;
  /** With `early-monitor`, the predicted time for noticing holds only if there is no hint. */
  readonly mayHaveHint?: boolean;
}

type Refusal = { readonly refusals: readonly string[] };

/** The fault of a node concerns each service. */
export const findDrillScope = (status: ClusterStatus, { kind, subject = '' }: DrillRequest): Scope =>
  kind === 'service' ? findScope(status, [subject]) : WHOLE_CLUSTER;

export function planDrill(
  input: ScheduleInput,
  request: DrillRequest,
  context: DrillContext,
): Drill | Refusal {
  const present = schedule(input);
  const { status } = present;
  const activity = describeActivity(present, findDrillScope(status, request));
  const trouble =
    findTrouble(status, listFailureKeys(status)) ?? (activity && `the cluster is busy: ${activity}`);
  if (trouble) return { refusals: [trouble] };
  if (status.options.maintenanceMode)
    return { refusals: ['the cluster is in maintenance, so nothing would recover'] };
  const unknown = request.mayStop.filter(id => findService(status, id) === undefined);
  if (unknown.length > 0) return { refusals: unknown.map(id => `there is no service ${id}`) };
  const fault =
    request.kind === 'service'
      ? assumeServiceEnd(status, request)
      : assumeNodeFault(status, request, context);
  if (isExpectedFailure(fault)) return { refusals: [fault.message] };
  const { cib, noticing, ...place } = fault;
  const services = listServices(status);
  const losses = describeLosses(
    status,
    { services, mayStop: request.mayStop },
    lookAhead(input, cib).services,
  );
  if (losses.length > 0)
    return { refusals: losses.map(loss => `${loss} afterwards; --may-stop accepts that`) };

  const durations = { ...context.durations, ' stonith': 0 };
  const judged = judgePlan(input, cib, { durations, mayLose: request.mayLose });
  const { findings } = judged;
  const plan = showFindings(judged);
  const obstacles = selectObstacles(findings, request);
  if (obstacles.length > 0) return { refusals: obstacles.map(({ message }) => message) };

  // A crash empties the unlogged tables of stock PostgreSQL, too, so the recovery of a killed primary is no restart.
  const primaries = (judged.primaries ?? []).map(change => ({ ...change, ending: 'stop' as const }));
  const starting = Math.max(0, ...plan.actions.filter(isChanging).map(getEnd));
  const hasOnePeer = status.nodes.filter(({ kind, online }) => kind === 'cluster' && online).length === 2;
  return {
    ...request,
    ...place,
    services,
    hasOnePeer,
    plan,
    findings,
    primaries,
    prediction: { noticing, starting },
  };
}

/** The CIB after the fault, or why the drill is refused. */
type Fault =
  | {
      readonly node: string;
      readonly subject?: string;
      readonly cib: XmlElement;
      readonly noticing: number | undefined;
      readonly mayHaveHint?: boolean;
    }
  | Failure;

function assumeServiceEnd(status: ClusterStatus, { subject = '', node }: DrillRequest): Fault {
  const named = [...status.resourceById.values()].filter(
    part => part.id === subject || getDisplayId(part) === subject,
  );
  if (named.length === 0) return failWith(`there is no resource ${subject}`);
  if (named.some(({ kind }) => kind !== 'primitive')) {
    const primitives = [...new Set(named.flatMap(listLeaves).map(getDisplayId))];
    return failWith(`a drill kills one primitive of ${subject}: name one of ${primitives.join(', ')}`);
  }
  if (named.some(({ flags }) => flags.fenceDevice || flags.remoteConnection))
    return failWith(`${subject} is no service of an agent: name another primitive`);
  const active = named.filter(
    ({ activeOn: [host] }) => host !== undefined && (node ?? host.name) === host.name,
  );
  const resource = active.find(({ role }) => role === 'Promoted') ?? active[0];
  const host = resource?.activeOn[0];
  if (resource === undefined || host === undefined)
    return failWith(`${subject} does not run${node ? ` on ${node}` : ''}`);
  const problem = findServiceProblem(status, resource);
  if (problem !== undefined) return failWith(`${subject} ${problem}`);
  const [id, interval = 0] = [getDisplayId(resource), findMonitorInterval(resource)];
  const failed = applyAssumptions(status, { failedResources: [`${id}@${host.name}`] });
  const isDatabasePrimary = isCopy(resource) && resource.role === 'Promoted';
  const cib = isDatabasePrimary ? assumeCrashedPrimary(failed, resource, host.name) : failed;
  const mayHaveHint = readExecutorOptions(resource.meta).monitorsEarly === true;
  return { node: host.name, subject: id, cib, noticing: interval, mayHaveHint };
}

/** The agent lowers the score of a crashed primary, so that its synchronous standby takes over. */
function assumeCrashedPrimary(cib: XmlElement, primary: ResourceStatus, node: string): XmlElement {
  const server = getDisplayId(primary);

  // MariaDB has no score until its next start, which waits for the promotion of that standby.
  const awaitsStandby =
    findProduct(primary.agent) === 'MariaDB' && findRecord({ cib }, server)?.standby !== undefined;
  const draft = new CibDraft(cib);
  draft.setTransientAttribute(
    node,
    nameCopyAttributes(server).score,
    awaitsStandby ? SCORES.never : SCORES.crashedPrimary,
  );
  return draft.toCib();
}

function findServiceProblem({ failures }: ClusterStatus, resource: ResourceStatus): string | undefined {
  if (!resource.flags.managed) return 'is not managed, so it would not be recovered';
  if (findMonitorInterval(resource) === undefined) return 'has no monitor, so its end would not be noticed';
  return failures.some(failure => [resource.id, getDisplayId(resource)].includes(failure.resource))
    ? 'has a failure, which the cleanup after the drill would delete: clean it up first'
    : undefined;
}

function assumeNodeFault(status: ClusterStatus, request: DrillRequest, context: DrillContext): Fault {
  const { kind, subject, repeats } = request;
  const node = status.nodeByName.get(request.node ?? '');
  if (node === undefined) return failWith(`there is no node ${request.node}`);
  const { name } = node;
  if (!node.online || node.maintenance)
    return failWith(`${name} is ${node.online ? 'in maintenance' : 'offline'}`);
  if (node.kind !== 'cluster' && kind !== 'fence')
    return failWith(`${name} is a remote node, which has only the drill "fence"`);
  // Its successor joins again before the others react.
  if (subject === 'pacemakerd' && !repeats) return { node: name, cib: status.cib, noticing: undefined };
  if (!status.options.fencingEnabled)
    return failWith('fencing is disabled, so a service could run on two nodes');
  const obstacle = listUnfenceableNodes(status).find(entry => entry.node === name);
  if (obstacle !== undefined) return failWith(`nothing can fence ${name}. ${obstacle.reason}`);
  const draft = new CibDraft(applyAssumptions(status, { lostNodes: [name] }));
  for (const score of listWithdrawnScores(status))
    draft.setTransientAttribute(score.node, score.name, '-INFINITY');
  const cib = draft.toCib();
  if (context.keepsQuorum(name) === false)
    return failWith(`without ${name}, the other nodes would have no quorum`);
  return { node: name, cib, noticing: kind === 'cut' ? context.detectionMs : undefined };
}

function describeLosses(
  status: ClusterStatus,
  { services, mayStop }: Pick<Drill, 'services' | 'mayStop'>,
  after: readonly Service[],
): readonly string[] {
  const accepted = mayStop.map(id => findService(status, id)?.id);
  const isNeeded = (service: string): boolean => !accepted.includes(service) && shouldRun(status, service);
  const unstable = listDestabilized(services, after).filter(isNeeded);
  return listLosses(services, after)
    .filter(({ service }) => isNeeded(service))
    .map(({ resource, isPrimary }) => `${resource} ${isPrimary ? 'has no primary' : 'does not run'}`)
    .concat(unstable.map(id => `${id} has only unstable instances`));
}

/** Nothing if the cluster has recovered. `events`: those since the fault. */
export function requireRecovery(
  present: Schedule,
  drill: Drill,
  events: readonly ClusterEvent[],
): Decision<never> | undefined {
  const { node, kind, subject } = drill;
  const { status } = present;
  const ofNode = events.filter(event => 'node' in event && event.node === node);
  const fencing = ofNode.filter(event => event.kind === 'fencing').at(-1);
  if (fencing?.failure !== undefined)
    return stop('the drill has failed', `the fencing of ${node} has failed: ${fencing.failure}`);
  const maintenance = findMaintenance(status, node);
  if (maintenance !== undefined) return stop(maintenance);
  if (kind === 'service' && findNotice(drill, events) === undefined)
    return waitFor(`the monitor of ${subject}`);
  const hasJoined = ofNode.some(event => event.kind === 'joined');
  const isGone = fencing !== undefined && status.nodeByName.get(node)?.online !== true;
  if (kind !== 'service' && !isGone && !hasJoined)
    return waitFor(kind === 'daemon' ? `the return or the fencing of ${node}` : `the fencing of ${node}`);
  const scope = findDrillScope(status, drill);
  const results = listRecoveryResults(drill, events).filter(({ resource }) => scope(resource));
  const relapse = findRelapse(results);
  if (relapse !== undefined) return stop('the drill has failed', relapse);
  const activity = describeActivity(present, scope);
  if (activity !== undefined) return waitFor(activity);
  // A host can boot so quickly that a service returns there, after it has failed on all others.
  const failedActions = results.flatMap(event =>
    event.outcome === 'failed' && ['start', 'promote', 'stop'].includes(event.operation)
      ? `the ${event.operation} of ${event.resource} has failed on ${event.node}`
      : [],
  );
  const services = selectServices(drill.services, scope);
  const losses = describeLosses(status, { ...drill, services }, listServices(status));
  const lines = [...failedActions, ...losses.map(loss => `${loss} after the failover`)];
  return lines.length > 0 ? stop('the drill has failed', ...lines) : undefined;
}

/** A host can boot so quickly after its fencing that its services start there again. That proves no failover. */
export function listUnmovedServices(
  drill: Drill,
  services: readonly Service[],
  events: readonly ClusterEvent[],
): readonly string[] {
  if (!events.some(event => event.kind === 'fencing' && event.node === drill.node)) return [];
  const startedElsewhere = events.flatMap(event =>
    event.kind === 'result' && event.isAvailable && event.node !== drill.node ? event.resource : [],
  );
  return services
    .filter(
      ({ id, node }) =>
        node === drill.node && drill.services.some(before => before.id === id && before.node === node),
    )
    .filter(({ copies }) => !copies.some(({ resource }) => startedElsewhere.includes(resource)))
    .map(({ id }) => id);
}

type ResultEvent = EventOfKind<'result'>;

/** Until a lost node has joined again, a failure on it can be an effect of the fault. */
function listRecoveryResults({ kind, node }: Drill, events: readonly ClusterEvent[]): readonly ResultEvent[] {
  const join = events.findLastIndex(event => event.kind === 'joined' && event.node === node);
  return events.flatMap((event, i) =>
    event.kind === 'result' && (kind === 'service' || event.node !== node || (join >= 0 && i > join))
      ? event
      : [],
  );
}

/** A service that has died after the recovery has started it. */
function findRelapse(results: readonly ResultEvent[]): string | undefined {
  const started = new Set<string>();
  for (const { resource, node, operation, outcome } of results) {
    const place = `${resource} ${node}`;
    if (outcome === 'ok' && ['start', 'promote'].includes(operation)) started.add(place);
    if (outcome === 'failed' && operation === 'monitor' && started.has(place))
      return `${resource} has failed on ${node} just after its start`;
  }
  return undefined;
}

export const findNotice = (
  { kind, node, subject }: Drill,
  events: readonly ClusterEvent[],
): ClusterEvent | undefined =>
  events.find(event =>
    kind === 'service'
      ? event.kind === 'result' &&
        event.outcome === 'failed' &&
        event.resource === subject &&
        event.node === node
      : event.kind === 'lost' && event.node === node && !event.isBeingFenced,
  );

/** Each phase begins at the end of the one before it. `faultAt` is in milliseconds since 1970. */
export function measurePhases(drill: Drill, events: readonly ClusterEvent[], faultAt: number): Phases {
  const noticedAt = findNotice(drill, events)?.time;
  const fencedAt = events.find(
    event => event.kind === 'fencing' && event.node === drill.node && !event.failure,
  )?.time;
  const returns = events.filter(
    event => event.kind === 'result' && event.outcome === 'ok' && event.isAvailable,
  );
  // The instances of clones that start on the returning node are no part of the failover.
  const elsewhere = returns.findLast(
    event => drill.kind === 'service' || ('node' in event && event.node !== drill.node),
  );
  // But a host can boot so quickly that its own services start there again.
  const startedAt = (
    elsewhere ?? (drill.services.some(({ node }) => node === drill.node) ? returns.at(-1) : undefined)
  )?.time;
  const measure = (begin: number, end: number | undefined) => end && Math.max(0, end - begin);
  return {
    noticing: measure(faultAt, noticedAt),
    fencing: measure(noticedAt ?? faultAt, fencedAt),
    starting: measure(fencedAt ?? noticedAt ?? faultAt, startedAt),
  };
}

/** A table of the phases that have occurred. */
export function formatPhases(measured: Phases, { kind, prediction, mayHaveHint }: Drill): readonly string[] {
  const rows = (['noticing', 'fencing', 'starting'] as const).flatMap(phase => {
    const [time, predicted] = [measured[phase], prediction[phase]];
    const monitorWait = `${mayHaveHint ? 'at once with a hint, else ' : ''}up to `;
    const prefix = phase === 'noticing' && kind === 'service' ? monitorWait : '';
    const text = predicted === undefined ? '-' : `${prefix}${formatSpan(predicted)}`;
    return time === undefined ? [] : [[phase, formatElapsed(time), text]];
  });
  if (rows.length === 0) return [];
  return [['', 'measured', 'predicted'], ...rows].map(cells =>
    cells
      .map(cell => cell.padEnd(12))
      .join('')
      .trimEnd(),
  );
}

export function describeFault({ kind, subject, node, repeats }: Drill): string {
  if (kind === 'service') return `kill ${subject} on ${node}`;
  if (kind === 'daemon') return `kill ${subject} on ${node}${repeats ? ', each second for two minutes' : ''}`;
  return kind === 'cut' ? `cut the Corosync of ${node} off from the other nodes` : `fence ${node}`;
}
