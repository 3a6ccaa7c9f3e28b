import { repeatFailedTests } from '../../client/reachable-ports.ts';
import { instant } from '../../core/base/time.ts';
import { readSchedulerCrash } from '../../core/cib/scheduler-crash.ts';
import { parseDocument } from '../../core/corosync/document.ts';
import { listDowntimes } from '../../core/events/last-events.ts';
import { judgeFailovers } from '../../core/healing/node-losses.ts';
import { isAccepted } from '../../core/health/acceptance.ts';
import { describeUnwatchedAddresses } from '../../core/health/carriers.ts';
import { describeSilentAddresses } from '../../core/health/gates.ts';
import { listHostNodes } from '../../core/health/node-checks.ts';
import { createOverview, type Overview } from '../../core/health/overview.ts';
import type { Problem } from '../../core/health/problems.ts';
import {
  findOutageBegin,
  formatDownServices,
  listCauses,
  listDownServices,
  qualifyOutageBegin,
} from '../../core/health/summary.ts';
import { listUnreachedAddresses } from '../../core/health/unreached-addresses.ts';
import { decodeEvents } from '../../core/messages/recorder.ts';
import { readStalledNode } from '../../core/messages/stalled-node.ts';
import { NODE_FOLDER_VARIABLE } from '../../core/model/node-paths.ts';
import { formatAgentWords } from '../../core/model/operation-status-text.ts';
import { describeStall, STALL_ADVICE } from '../../core/model/stalled-messages.ts';
import { adviseOnQuorumWait } from '../../core/report/explanation/quorum-text.ts';
import { type FencingEvent, readFencingHistory } from '../../core/report/status/fencing-history.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { queryStatus } from '../../node-check/check-node.ts';
import { hostTime } from '../../system/clock.ts';
import { describeFailure } from '../../system/ssh/host-command.ts';
import { readHostFile } from '../../system/ssh/host-files.ts';
import { withClient } from '../cib/client.ts';
import { verifyDraft } from '../cib/commit.ts';
import { formatLocalTime } from '../history/local-time.ts';
import { getCorosyncPath } from '../hosts/cluster-hosts.ts';
import type { Session } from '../session/session.ts';
import { reportTiming } from './cluster-timing.ts';
import { checkHosts } from './host-health.ts';
import { checkNodes } from './node-checks.ts';

/** Prints all problems of the hosts, the connections, the services and the configuration. */
export async function checkHealth(session: Session): Promise<boolean> {
  const cib = await session.queryCib();
  // The checks run the scheduler, and would crash or hang, too.
  const crash = cib && readSchedulerCrash(cib);
  if (crash !== undefined) return session.error(`${crash.text}. ${crash.details}`);

  const status = cib && readClusterStatus({ cib, ...hostTime() });
  const history = status && (await session.request({ kind: 'fencer', operation: 'history' }));
  const fencing = readFencingHistory(history?.ok ? history.output : undefined);
  if (status !== undefined) await reportOutage(session, createOverview(status, fencing));

  // The checks of the nodes write their results to the CIB, and would hang.
  const stalledNode = status && (await queryStalledNode(session));
  if (stalledNode !== undefined) return session.error(`${describeStall(stalledNode)}. ${STALL_ADVICE}`);

  const { areHostsHealthy, corosync, pauses } = await examineHosts(session, status);
  if (status === undefined) return false;
  const hasRetested = await retestAddresses(session, status);
  // The forecasts use the new results of the nodes.
  const checked = (corosync || hasRetested ? await queryStatus(session) : undefined) ?? status;
  const isStatusHealthy = checkStatus(session, checked, fencing);
  const measuredIds = await reportTiming(session, checked, { corosync, pauses });
  for (const line of describeUnwatchedAddresses(status)) session.writeLine(line);
  for (const line of describeSilentAddresses(status)) session.writeLine(line);
  const isValid = await verifyDraft(session, { measuredIds });
  session.draft = undefined;
  const ok = areHostsHealthy && isStatusHealthy && isValid;
  if (ok) session.writeLine('no errors found');
  return ok;
}

/** Returns whether an address has needed a test. */
async function retestAddresses(session: Session, status: ClusterStatus): Promise<boolean> {
  if (listUnreachedAddresses(status).length === 0) return false;
  return withClient(session, async client => {
    await repeatFailedTests(client, status);
    return true;
  });
}

async function queryStalledNode(session: Session): Promise<string | undefined> {
  const reply = await session.request({ kind: 'controller', operation: 'who-am-i' });
  return readStalledNode(reply.ok ? reply.output : undefined);
}

async function examineHosts(session: Session, status: ClusterStatus | undefined) {
  const unexamined = { areHostsHealthy: true, corosync: undefined, pauses: [] };
  const layer = status?.options.values.get('cluster-infrastructure');
  // The nodes of the demo are no hosts. The workstation can have the example file of its distribution.
  if (layer === undefined ? session.environment[NODE_FOLDER_VARIABLE] : layer === 'local-bus')
    return unexamined;
  const path = getCorosyncPath(session);
  const file = await readHostFile(session.io.runCommand, { path });
  if (file.status !== 0) {
    if (status === undefined || listHostNodes(status).length === 0) return unexamined;
    session.warn(
      `the hosts and the fence devices were not checked, because ${path} cannot be read: ${describeFailure(file)}`,
    );
    return { ...unexamined, areHostsHealthy: await checkNodes(session, status, []) };
  }
  const { document: corosync, problems } = parseDocument(file.output);
  for (const { line, message } of problems.slice(0, 1)) session.error(`${path}, line ${line}: ${message}`);
  const { areHostsHealthy, pauses } = await checkHosts(session, corosync, status);
  return { areHostsHealthy: areHostsHealthy && problems.length === 0, corosync, pauses };
}

/** Comes first: the checks of the hosts can take a minute. The single problems follow, because scripts match their lines. */
async function reportOutage(session: Session, overview: Overview): Promise<void> {
  const services = listDownServices(overview);
  if (services.length === 0) return;
  const reply = await session.request({ kind: 'events', operation: 'query' });
  const first = listDowntimes(reply.ok ? decodeEvents(reply.output) : []).find(({ resource }) =>
    services.some(({ parts }) => parts.includes(resource)),
  );
  const begin = findOutageBegin(services);
  const since = begin === undefined ? first?.from : instant(Date.parse(begin));
  session.writeLine(
    `${formatDownServices(services)}${since === undefined ? '' : ` since ${formatLocalTime(since)}${qualifyOutageBegin(services)}`}`,
  );
  const causes = listCauses(overview).filter(
    ({ severity, details }) => severity === 'failed' && details !== '',
  );
  if (causes.length === 0)
    session.writeLine(`  * "crm_resource --why -r ${services[0]?.id}" has the reasons.`);
  for (const { kind, text, details, outlook, commands } of causes) {
    const condition = kind === 'failed-operation' ? ' (after you have corrected that cause)' : '';
    const next = commands.length > 0 && `Next: ${commands.join('; ')}${condition}`;
    session.writeLine(
      [`  * ${text}.`, details, outlook && `${outlook.text}.`, next].filter(Boolean).join(' '),
    );
  }
}

/** Notes that need no action. */
const NORMAL_STATES: readonly Problem['kind'][] = ['node-unchecked', 'ticket-elsewhere'];

function checkStatus(session: Session, status: ClusterStatus, fencing: readonly FencingEvent[]): boolean {
  let ok = true;
  const { problems } = createOverview(status, fencing, { failovers: judgeFailovers(status) });
  // A running procedure, its standby and its side effects are intended.
  const isInProcedure = problems.some(({ kind }) => kind === 'running-procedure');
  for (const problem of problems) {
    // `checkNodes` has printed these.
    if (problem.kind === 'service-check' || problem.kind === 'node-check') continue;
    if (problem.severity === 'failed') ok = session.error(formatProblem(problem));
    else if (
      isAccepted(problem) ||
      ((isInProcedure || NORMAL_STATES.includes(problem.kind)) && problem.severity === 'note')
    )
      session.info(formatProblem(problem));
    else if (problem.kind !== 'failed-operation') session.warn(formatProblem(problem));
  }
  if (adviseOnQuorumWait(status) !== '') session.info(adviseOnQuorumWait(status));
  for (const { name, online, unclean, standby } of status.nodes) {
    if (online && !unclean && standby) session[isInProcedure ? 'info' : 'warn'](`node ${name} is in standby`);
  }
  for (const { resource, record, node } of status.failures) {
    session.warn(`operation ${record.operationKey} failed on node ${node.name}`);
    const words = formatAgentWords(record);
    if (words !== '') session.warn(`the reason for ${resource} on ${node.name}: ${words}`);
  }
  return ok;
}

/** Scripts match the fixed texts. */
function formatProblem({ kind, subject, text, details }: Problem): string {
  switch (kind) {
    case 'no-quorum':
      return 'the cluster has no quorum';
    case 'fencing-disabled':
      return 'fencing is disabled: after a failure, two nodes can run the same service and damage its data';
    case 'no-fence-device':
      return 'no fence device is configured, so no service can start';
    case 'node-lost':
      return `node ${subject} is unclean`;
    case 'node-offline':
      return `node ${subject} is offline`;
    default:
      return details === '' ? text : `${text}. ${details}`;
  }
}
