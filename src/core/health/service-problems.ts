/** The states of the services in words: as problems, and as sentences for the status and for `--why`. */

import { memoize } from '../base/memoize.ts';
import { formatList } from '../base/text.ts';
import { instant } from '../base/time.ts';
import { isRunOn, readServiceNotes } from '../cib/service-notes.ts';
import { formatTime } from '../report/status/operation-text.ts';
import { getDisplayId } from '../report/status/resource-properties.ts';
import { hasFailureOn, listAvoidedNodes } from '../status/avoided-nodes.ts';
import type { ClusterStatus, ResourceStatus } from '../status/cluster-status.ts';
import { getServiceId } from '../status/healing-settings.ts';
import { listCutOffAddresses } from './carriers.ts';
import { listCopies, listLeaves, mayOutlastStop } from './copies.ts';
import { offerStep } from './corrections.ts';
import { listMissingMembers } from './expectations.ts';
import { listUnreachable } from './node-problems.ts';
import { hasCurrentNotes, indexUnstable, listCopiesOn } from './probations.ts';
import type { FinderContext, Finding, Problem } from './problems.ts';
import { judgeRecovery } from './recovery.ts';
import { describeRecovery } from './recovery-text.ts';
import type { RowService } from './rows.ts';
import {
  awaitsFirstReport,
  awaitsJoin,
  awaitsProbeAfterStop,
  findGap,
  findUnreportedNode,
  hasPendingChange,
  isBeforeJoin,
  isLeftBehind,
  judgeServices,
  listSupplies,
  type ServiceState,
} from './service-states.ts';
import { describeNotServing, listNotServing } from './serving.ts';
import { LAST_KNOWN, UNMANAGED } from './summary.ts';
import { indexResources } from './ties.ts';
import { listTroubledRows, type TroubledRow } from './troubled-rows.ts';

const UNSTABLE_REASON = 'It has failed again soon after a start, and has not run long enough since.';
const MAINTENANCE_REASON = 'In maintenance, the cluster does not start it.';

export function findServiceProblems(status: ClusterStatus, { rows }: FinderContext): readonly Finding[] {
  const isDevice = ({ row }: TroubledRow): boolean => row.agent.startsWith('stonith:');
  const isDown = ({ service }: TroubledRow): boolean => service.state === 'down';
  // Some readers show only the first problem.
  const troubled = listTroubledRows(rows).toSorted(
    (left, right) =>
      Number(isDevice(left)) - Number(isDevice(right)) || Number(isDown(right)) - Number(isDown(left)),
  );
  return troubled.flatMap(({ row: { id, cells, agent }, service }): Finding | readonly [] => {
    const common = {
      severity: 'failed',
      subject: id,
      resources: [id],
      since: service.since,
      noAlert: 'incident',
    } as const;
    const doubt = describeDoubt(status, id, service);
    if (doubt !== undefined)
      return { ...common, kind: 'not-running', text: `${id} may be down`, details: doubt };
    // The lost node or the missing quorum is the problem.
    if (service.state === 'unknown') return [];
    if (service.state === 'unstable')
      return {
        ...common,
        kind: 'unstable',
        text: `${id} is unstable`,
        ...adviseOnCrashLoop(status, id),
      };
    const inaction = describeInaction(indexResources(status).get(id));
    const [mark, cause] = inaction === '' ? ['', ''] : [LAST_KNOWN, UNMANAGED];
    if (!service.lacksPrimary)
      return {
        ...common,
        kind: 'not-running',
        text: `${id} is ${Object.keys(cells).length === 0 || agent.startsWith('stonith:') ? 'not running' : 'down'}${mark}`,
        cause,
        details: inaction,
      };
    const details = `No instance works in the promoted role. ${describePromotion(status, id)}`;
    return {
      ...common,
      kind: 'no-primary',
      text: `${id} has no primary${mark}`,
      cause,
      details: inaction || details,
    };
  });
}

/** A move to a node that the service avoids would do nothing. A cleanup gives each node a new turn. */
function adviseOnCrashLoop(
  status: ClusterStatus,
  id: string,
): Pick<Problem, 'details' | 'command' | 'correction'> {
  const withoutAdvice = { details: UNSTABLE_REASON, command: '' };
  const resource = indexResources(status).get(id);
  const service = resource && status.resourceById.get(getServiceId(resource));
  if (!service?.flags.managed || service.kind === 'clone' || service.kind === 'bundle') return withoutAdvice;

  const avoided = [...new Set(listLeaves(service).flatMap(leaf => listAvoidedNodes(status, leaf)))];
  if (avoided.length > 0) {
    const cleanup = offerStep({ verb: 'cleanup', subject: service.id });
    // After a turn on each node, it fails on one that it does not avoid.
    const looping = listLeaves(service).filter(leaf => listAvoidedNodes(status, leaf).length > 0);
    const broken = status.nodes
      .map(({ name }) => name)
      .filter(node => looping.some(leaf => hasFailureOn(status, leaf, node)));
    const details = `${UNSTABLE_REASON} It avoids ${formatList(avoided)}, where it has failed likewise. Repair it on ${broken.join(', ')}, then run "${cleanup.command}".`;
    return { details, ...cleanup };
  }

  const runsWhereItFailed = indexUnstable(status)
    .get(service.id)
    ?.some(probation =>
      listCopiesOn(status, probation).some(({ node }) => isRunOn(probation.run, node.name)),
    );
  if (!runsWhereItFailed || status.nodes.filter(({ online }) => online).length < 2) return withoutAdvice;
  const move = `If its host is the cause, run "crm resource move ${service.id} NODE", and "crm resource clear ${service.id}" after the repair.`;
  return { details: `${UNSTABLE_REASON} ${move}`, command: '' };
}

function describeDoubt(status: ClusterStatus, id: string, { state }: RowService): string | undefined {
  if (isBeforeJoin(status)) return 'This node has not joined a DC yet.';
  if (state !== 'unknown') return undefined;
  if (mayOutlastStop(status, id)) return 'Its stop has failed, so it may also still run.';
  const resource = indexResources(status).get(id);
  if (resource !== undefined && awaitsProbeAfterStop(status, getServiceId(resource)))
    return 'After a failed stop, no probe has shown yet whether it still runs.';
  const leaves = resource === undefined ? [] : listLeaves(resource);
  const copies = leaves.flatMap(leaf => listCopies(status, leaf));
  // `findUnwatchedServices` reports these.
  const unreported = copies.some(isLeftBehind) ? undefined : findUnreportedNode(status, leaves);
  const joining = copies.find(copy => awaitsJoin(status, copy))?.node ?? unreported;
  if (joining !== undefined) return `${joining.name} has not reported its services yet.`;
  const supply = resource && listSupplies(status).find(({ top }) => top.id === getServiceId(resource));
  return supply && !copies.some(isLeftBehind) && awaitsFirstReport(status, supply)
    ? 'Not all nodes have reported yet whether it runs.'
    : undefined;
}

function describeInaction(resource: ResourceStatus | undefined): string {
  if (resource === undefined || resource.flags.managed || resource.flags.blocked) return '';
  const refresh = `If you have started it by hand, run "crm resource refresh ${resource.id}".`;
  return resource.flags.maintenance
    ? `${MAINTENANCE_REASON} ${refresh} End the maintenance when the work is done.`
    : `It is unmanaged, so the cluster does not start it. ${refresh} Have it managed again when the work is done.`;
}

function describePromotion(status: ClusterStatus, id: string): string {
  const parts = listSupplies(status).find(({ top }) => top.id === id)?.needed ?? [];
  if (parts.some(({ pendingAction }) => pendingAction === 'promote')) return 'A promotion is running.';
  const failure = status.failures.findLast(
    ({ resource, record }) => record.operation === 'promote' && parts.some(part => part.id === resource),
  );
  return failure === undefined
    ? 'A promotion needs a score from the agent; crm_mon -A shows the scores.'
    : `A promotion has failed on ${failure.node.name}; crm_mon shows the reason.`;
}

export function findUnwatchedServices(
  status: ClusterStatus,
  { isSimulated }: FinderContext,
): readonly Finding[] {
  const unwatched = (isSimulated ? [] : listSupplies(status)).flatMap(supply => {
    const nodes = [...new Set(supply.copies.filter(isLeftBehind).map(({ node }) => node.name))];
    const needsThem = nodes.length > 0 && findGap(supply, copy => !isLeftBehind(copy)) !== undefined;
    return needsThem ? { id: supply.top.id, nodes } : [];
  });

  const subjects = unwatched.map(({ id }) => id);
  const summary = `a node has left without a stop of ${formatList(subjects)}, which may be down`;
  return unwatched.map(({ id, nodes }) => ({
    kind: 'not-running',
    severity: 'failed',
    subject: id,
    resources: [id],
    nodes,
    cause: 'left-behind',
    text: `${id} may be down`,
    details: `It was not stopped when ${formatList(nodes)} left the cluster, and is down if that host is off. Start the cluster there. An end of the maintenance before that can get the host fenced.`,
    weakness: { id: 'unwatched', text: summary, subjects },
  }));
}

/** Members of cloned groups that are missing on some nodes only. */
export function findIncompleteInstances(status: ClusterStatus, context: FinderContext): readonly Finding[] {
  if (listUnreachable(status, context).length > 0) return [];

  // The members of an instance start and stop one after the other.
  const changing = hasCurrentNotes(status) ? readServiceNotes(status.cib).changing : undefined;
  const missing = status.resources
    .filter(({ id, kind }) => kind === 'clone' && !status.options.stopAll && !changing?.has(id))
    .flatMap(clone => listMissingMembers(status, clone));
  return [...Map.groupBy(missing, ({ member }) => getDisplayId(member))]
    .filter(([id]) => context.rows.some(row => row.id === id && Object.keys(row.cells).length > 0))
    .map(([id, members]) => ({
      kind: 'not-running',
      severity: 'failed',
      subject: id,
      text: `${id} is not running on ${members.flatMap(({ nodes }) => nodes.map(({ name }) => name)).join(', ')}`,
      resources: [id],
      nodes: members.flatMap(({ nodes }) => nodes.map(({ name }) => name)),
      noAlert: 'incident',
      details: 'Other members of its group run there.',
    }));
}

/** The services that do not serve, although Pacemaker's words for them are "Started", "Starting" or "running". */
export const listHiddenTroubles = memoize(
  (status: ClusterStatus): readonly { readonly id: string; readonly text: string }[] => {
    // A status that Pacemaker has written gets Pacemaker's output.
    if (!status.hasOwnStatus) return [];
    const pending = new Set(
      listSupplies(status)
        .filter(hasPendingChange)
        .map(({ top }) => top.id),
    );
    const cutOff = new Set([...listCutOffAddresses(status)].map(getServiceId));
    const troubles = [...judgeServices(status).values()]
      .filter(
        ({ id, state, isFenceDevice }) =>
          !isFenceDevice &&
          (state === 'unstable' || (state === 'down' && (pending.has(id) || cutOff.has(id)))),
      )
      .map(service => ({
        id: service.id,
        text: cutOff.has(service.id)
          ? `${service.id} is down: its node has no carrier for its address.`
          : describeTrouble(status, service),
      }));
    const notServing = listNotServing(status).map(copy => ({
      id: copy.service,
      text: `${describeNotServing(copy)}.`,
    }));
    return [...troubles, ...notServing];
  },
);

function describeTrouble(
  status: ClusterStatus,
  { id, state, since, parts, lacksPrimary }: ServiceState,
): string {
  const formatShortTime = (time: number): string => formatTime(instant(time), status.timeZone).slice(4, 19);
  const statement = `${id} is ${state}${since === undefined ? '' : ` since ${formatShortTime(since)}`}`;
  const subject = lacksPrimary ? 'no primary' : formatList(parts);
  const sentence = `${statement}${subject === id ? '' : ` (${subject})`}.`;
  if (state !== 'unstable') return sentence;

  const recovery = judgeRecovery(status, [id]);
  return `${sentence} ${UNSTABLE_REASON}${recovery ? ` ${describeRecovery(recovery, formatShortTime)}` : ''}`;
}
