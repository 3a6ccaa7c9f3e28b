/** `cluster drill` and `cluster crash_test`: cause a fault, measure the recovery, and restore the cluster. */

import {
  type ProcedureClient,
  type ProcedureResult,
  queryDowntimes,
  queryEvents,
  runProcedure,
} from '../../client/procedure.ts';
import { INTERRUPTED, Waiter } from '../../client/procedure-runner.ts';
import { readNodes } from '../../core/corosync/configuration.ts';
import { parseDocument, type Section } from '../../core/corosync/document.ts';
import { readCorosyncTimes } from '../../core/corosync/times.ts';
import { formatPassedDrill } from '../../core/events/drills.ts';
import type { ClusterEvent } from '../../core/events/event.ts';
import { decodeEvents } from '../../core/messages/recorder.ts';
import { isSameNodeName, nodeName, resourceId } from '../../core/model/names.ts';
import { NODE_FOLDER_VARIABLE } from '../../core/model/node-paths.ts';
import { type ScheduleInput, schedule } from '../../core/scheduler/schedule.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { attribute } from '../../core/xml/element.ts';
import { listServices } from '../../planning/procedures/copies.ts';
import {
  DAEMONS,
  type Drill,
  type DrillRequest,
  formatPhases,
  judgeDrill,
  measurePhases,
  planDrill,
} from '../../planning/procedures/drill.ts';
import { describeActivity, findNodeOf } from '../../planning/procedures/outlook.ts';
import { describeFailure } from '../../system/ssh/host-command.ts';
import { readHostFile } from '../../system/ssh/host-files.ts';
import { type ClusterHost, findClusterHosts, getCorosyncPath } from '../hosts/cluster-hosts.ts';
import { runOnHost } from '../hosts/run-on-hosts.ts';
import { parseOptions, runWithAnswers } from '../setup/arguments.ts';
import { printPlan, queryDurations } from '../shell/plan.ts';
import type { Session } from '../shell/session.ts';
import {
  MAY_STOP_OPTION,
  readTimeout,
  reportResult,
  requireLiveCluster,
  WAIT_OPTIONS,
  withClient,
} from './client.ts';
import { describeFault, END_FAULT, formatFault } from './drill-faults.ts';
import { queryVotes } from './votes.ts';

const FLAG = { type: 'boolean' } as const;
const OPTIONS = { ...WAIT_OPTIONS, ...MAY_STOP_OPTION, stay: FLAG, yes: { ...FLAG, short: 'y' } } as const;
const CRASH_TEST_OPTIONS = {
  ...OPTIONS,
  ...{ 'kill-sbd': FLAG, 'kill-corosync': FLAG, 'kill-pacemakerd': FLAG, 'split-brain-iptables': FLAG },
  'fence-node': { type: 'string' },
  'kill-loop': { ...FLAG, short: 'l' },
  force: { ...FLAG, short: 'f' },
} as const;

interface Options {
  readonly plan?: boolean;
  readonly stay?: boolean;
  readonly yes?: boolean | undefined;
  readonly timeout?: string;
  readonly 'may-stop'?: readonly string[];
}

type Target = Omit<DrillRequest, 'mayStop'>;

export async function runDrill(session: Session, words: readonly string[]): Promise<boolean> {
  const parsed = parseOptions(session, words, OPTIONS);
  if (parsed === undefined) return false;
  const target = readTarget(parsed.positionals);
  return target === undefined
    ? session.error(
        `usage: drill service RSC [NODE] | cut NODE | fence NODE | daemon ${DAEMONS.join('|')} [NODE]`,
      )
    : carryOut(session, target, parsed.values);
}

function readTarget([kind, first, second, ...others]: readonly string[]): Target | undefined {
  if (first === undefined || others.length > 0) return undefined;
  if (kind === 'cut' || kind === 'fence') return second === undefined ? { kind, node: first } : undefined;
  const isValid = kind === 'service' || (kind === 'daemon' && DAEMONS.some(name => name === first));
  return isValid ? { kind, subject: first, node: second } : undefined;
}

/** As in crmsh, all faults but the fencing hit this host. */
export async function runCrashTest(session: Session, words: readonly string[]): Promise<boolean> {
  const parsed = parseOptions(session, words, CRASH_TEST_OPTIONS);
  if (parsed === undefined) return false;
  const { values, positionals } = parsed;
  const daemons = DAEMONS.filter(name => values[`kill-${name}`]);
  const [target, ...others]: readonly Target[] = [
    ...daemons.map(subject => ({ kind: 'daemon', subject, repeats: values['kill-loop'] }) as const),
    ...(values['fence-node'] === undefined ? [] : [{ kind: 'fence', node: values['fence-node'] } as const]),
    ...(values['split-brain-iptables'] ? [{ kind: 'cut' } as const] : []),
  ];
  if (target === undefined || others.length + positionals.length > 0)
    return session.error(
      'crash_test needs one of --kill-sbd, --kill-corosync, --kill-pacemakerd, --fence-node NODE and --split-brain-iptables',
    );
  return carryOut(session, target, { ...values, yes: values.yes ?? values.force });
}

interface Run {
  readonly session: Session;
  readonly client: ProcedureClient;
  readonly drill: Drill;
  /** Absent if the node has no host of its own. */
  readonly host: ClusterHost | undefined;
  readonly timeoutMs: number;
}

async function carryOut(session: Session, target: Target, options: Options): Promise<boolean> {
  const timeoutMs = readTimeout(session, options.timeout);
  if (timeoutMs === undefined || !requireLiveCluster(session)) return false;
  return withClient(session, async client => {
    const run = await prepare(
      { session, client, timeoutMs },
      { ...target, mayStop: options['may-stop'] ?? [] },
    );
    if ('outcome' in run) return reportResult(session, run);
    printSteps(run, options);
    if (options.plan) return true;
    const isConfirmed = await runWithAnswers(session, options.yes, () => session.confirm('Begin the drill'));
    if (!isConfirmed || client.isInterrupted())
      return session.error('not confirmed; nothing was changed (-y confirms)');
    const result = await prove(run).finally(() => endFault(run));
    if (result.outcome !== 'done') return reportResult(session, result);
    reportResult(session, result);
    return reportResult(session, await restore(run, options));
  });
}

const refuse = (...lines: readonly string[]): ProcedureResult => ({ outcome: 'refused', lines });

async function prepare(
  base: Omit<Run, 'drill' | 'host'>,
  request: DrillRequest,
): Promise<Run | ProcedureResult> {
  const { session, client } = base;
  const input = await client.readInput();
  const identity = await client.request({ kind: 'controller', operation: 'who-am-i' });
  const ownNode =
    identity.ok && identity.output !== undefined ? attribute(identity.output, 'node') : undefined;
  if ((await queryEvents(client)) === undefined)
    return refuse('a drill needs the permission to read the history');
  const corosync = await readCorosync(session, input);
  const times = corosync && readCorosyncTimes(corosync);
  const drill = planDrill(
    input,
    { ...request, node: request.node ?? (request.kind === 'service' ? undefined : ownNode) },
    {
      durations: await queryDurations(session),
      detectionMs: times && times.tokenMs + times.consensusMs,
      keepsQuorum: await queryVotes(session),
    },
  );
  if ('refusals' in drill) return refuse(...drill.refusals);
  const { kind, node: name } = drill;
  const isLocal = isSameNodeName(name, ownNode);
  if (corosync === undefined) {
    if (kind === 'fence' || (kind === 'service' && isLocal))
      return { ...base, drill, host: isLocal ? { name } : undefined };
    return refuse(
      kind === 'service' ? `run this drill on ${name}` : 'this drill needs a cluster with Corosync',
    );
  }
  const hosts = await findClusterHosts(session, readNodes(corosync));
  const host = isLocal
    ? { name }
    : (hosts.find(entry => isSameNodeName(entry.name, name)) ?? { name, host: name });
  const access =
    kind === 'fence' ? undefined : await runOnHost(session, host, { script: 'true', timeoutSeconds: 30 });
  if (access !== undefined && access.status !== 0)
    return refuse(`cannot connect to ${name} over ssh: ${describeFailure(access)}`);
  return { ...base, drill, host };
}

/** Nothing for the local bus: the systemd and the firewall of this machine are not those of its nodes. */
async function readCorosync(session: Session, input: ScheduleInput): Promise<Section | undefined> {
  const isOnLocalBus = readClusterStatus(input).options.values.get('cluster-infrastructure') === 'local-bus';
  if (isOnLocalBus || session.environment[NODE_FOLDER_VARIABLE]) return undefined;
  const file = await readHostFile(session.io.runCommand, { path: getCorosyncPath(session) });
  return file.status === 0 ? parseDocument(file.output).document : undefined;
}

function printSteps({ session, drill, host }: Run, { stay }: Options): void {
  const { kind, node, subject, repeats } = drill;
  const steps = [
    describeFault(drill),
    'wait until all services run, and print the times',
    kind === 'service' ? `clean up the failure of ${subject}` : `wait until ${node} has joined again`,
    ...(stay ? [] : ['move back each service that has moved, which interrupts it again (--stay leaves it)']),
  ];
  session.writeLine(['Steps:', ...steps.map((step, i) => `${i + 1}. ${step}`)].join('\n  '));
  printPlan(session, drill.plan);
  const mayBeFenced = kind !== 'service' && (subject !== 'pacemakerd' || repeats);
  if (mayBeFenced && host !== undefined && host.host === undefined)
    session.warn(
      'this command ends when its host is fenced, without a report or a restoration: run it on another node',
    );
  else if (kind === 'cut' && drill.hasOnePeer) session.warn('of two nodes, either can be fenced after a cut');
}

/** Returns the time of the fault, or why it has failed. */
async function causeFault({ session, client, drill, host, timeoutMs }: Run): Promise<number | string> {
  if (drill.kind === 'fence' || host === undefined) {
    const input = await client.readInput();
    const action = readClusterStatus(input).options.fencingAction === 'off' ? 'off' : 'reboot';
    // The client would repeat the request after the loss of its connection.
    const reply = await session.request({
      kind: 'fencer',
      operation: 'fence',
      target: nodeName(drill.node),
      action,
    });
    return reply.ok ? input.now : reply.message;
  }
  const result = await runOnHost(session, host, {
    script: formatFault(drill, timeoutMs),
    timeoutSeconds: 300,
  });
  return result.status === 0 ? Number(result.output.trim().split('\n').at(-1)) : describeFailure(result);
}

async function endFault({ session, drill, host }: Run): Promise<void> {
  if (host !== undefined && (drill.kind === 'cut' || drill.repeats))
    await runOnHost(session, host, { script: END_FAULT, timeoutSeconds: 10 });
}

async function prove(run: Run): Promise<ProcedureResult> {
  const { client, drill, timeoutMs } = run;
  const lastOrder = (await queryEvents(client))?.at(-1)?.order ?? 0;
  const readEvents = async (): Promise<readonly ClusterEvent[]> => {
    const reply = await client.request({ kind: 'events', operation: 'query', from: lastOrder + 1 });
    return reply.ok ? decodeEvents(reply.output) : [];
  };
  client.report(describeFault(drill));
  const faultAt = await causeFault(run);
  if (typeof faultAt === 'string')
    return { outcome: 'failed', lines: [`cannot ${describeFault(drill)}: ${faultAt}`] };
  const waiter = new Waiter(client, timeoutMs);
  for (;;) {
    // The CIB is read last, so that it has the effects of these events.
    const events = await readEvents();
    const progress = judgeDrill(await client.readInput(), drill, events);
    if (progress.kind === 'failed')
      return { outcome: 'failed', lines: ['the drill has failed', ...progress.lines] };
    if (progress.kind === 'recovered') break;
    const end = await waiter.wait(progress.activity);
    if (end !== undefined) return end;
  }
  const downtimes = await queryDowntimes(client, lastOrder);
  const table = formatPhases(measurePhases(drill, await readEvents(), faultAt), drill);
  const subjects = [drill.subject ?? [], drill.node].flat();
  const text = formatPassedDrill([drill.kind, ...subjects]);
  await client.request({ kind: 'events', operation: 'add-request', text, details: '', subjects });
  return { outcome: 'done', lines: ['The drill has passed.', ...table], downtimes };
}

async function restore(run: Run, { stay }: Options): Promise<ProcedureResult> {
  const { client, drill } = run;
  const { kind, node, subject = '' } = drill;
  if (kind === 'service') {
    const cleanup = { resource: resourceId(subject), node: nodeName(node), failuresOnly: true };
    const reply = await client.request({ kind: 'controller', operation: 'refresh', ...cleanup });
    if (!reply.ok) return { outcome: 'failed', lines: [`cannot clean up ${subject}: ${reply.message}`] };
  }
  const end = await waitForNode(run);
  if (end !== undefined) return end;
  for (const { id, node: home } of stay ? [] : drill.services) {
    const present = findNodeOf(listServices(readClusterStatus(await client.readInput())), id);
    if (home === undefined || present === home) continue;
    const result = await moveBack(run, id, home);
    if (client.isInterrupted()) return INTERRUPTED;
    if (result.outcome !== 'done')
      return { outcome: 'failed', lines: [`cannot move ${id} back to ${home}`, ...result.lines] };
    for (const line of result.lines) client.report(line);
  }
  return { outcome: 'done', lines: ['The cluster is restored.'] };
}

/** A replica on a host that has just booted needs some time until its agent reports it as ready. */
const READY_MS = 120_000;

async function moveBack(
  { client, timeoutMs }: Run,
  resource: string,
  node: string,
): Promise<ProcedureResult> {
  const waiter = new Waiter(client, Math.min(READY_MS, timeoutMs));
  for (;;) {
    const result = await runProcedure(client, { kind: 'switchover', resource, node }, { timeoutMs });
    if (result.outcome !== 'refused' || (await waiter.wait(`${node} to be ready for ${resource}`)))
      return result;
  }
}

/** Many hosts do not start the cluster at their boot. */
const START_SPACING_MS = 10_000;

/** Waits until the node is online and the cluster is idle. Returns a result if the drill must end. */
async function waitForNode({
  session,
  client,
  drill,
  host,
  timeoutMs,
}: Run): Promise<ProcedureResult | undefined> {
  const waiter = new Waiter(client, timeoutMs);
  let startAt = client.elapsedMs() + START_SPACING_MS;
  for (let activity: string | undefined = 'the cluster'; activity !== undefined; ) {
    const end = await waiter.wait(activity);
    if (end !== undefined) return end;
    const present = schedule(await client.readInput());
    const node = present.status.nodeByName.get(drill.node);
    if (node?.online && !node.pending) {
      activity = describeActivity(present);
      continue;
    }
    const isOff = present.status.options.fencingAction === 'off';
    activity = `the return of ${drill.node}${isOff ? ': switch it on' : ''}`;
    if (host?.host === undefined || node?.kind !== 'cluster' || client.elapsedMs() < startAt) continue;
    await runOnHost(session, host, { script: 'systemctl --no-block start pacemaker', timeoutSeconds: 10 });
    startAt = client.elapsedMs() + START_SPACING_MS;
  }
  return undefined;
}
