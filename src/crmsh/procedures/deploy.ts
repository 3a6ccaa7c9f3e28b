/** `service deploy`: its options, its plan, and the choice between a new deployment and one that has begun. */

import { type ProcedureClient, queryDowntimes, queryEvents } from '../../client/procedure.ts';
import { DEFAULT_TIMEOUT_MS } from '../../client/procedure-runner.ts';
import { resolveNodeNameInCib } from '../../core/cib/cluster-nodes.ts';
import { formatDeployCommand } from '../../core/cib/procedure-records.ts';
import { findServiceParts } from '../../core/cib/service-parts.ts';
import { FORMAT_VERSIONS } from '../../core/model/formats.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { getPatience, writeChange } from '../../planning/procedures/aftermath.ts';
import { done } from '../../planning/procedures/decision.ts';
import { abortDeployment } from '../../planning/procedures/deploy/give-back.ts';
import { endOverlap } from '../../planning/procedures/deploy/overlap.ts';
import { listPlannedSteps } from '../../planning/procedures/deploy/planned-steps.ts';
import {
  beginAgain,
  type Deployment,
  listUnfinished,
  readDeployment,
} from '../../planning/procedures/deploy/progress.ts';
import { isHeldDown } from '../../planning/procedures/deploy/single.ts';
import { listNeededHosts, listRefusals } from '../../planning/procedures/deploy/steps.ts';
import {
  getStartTimeout,
  isPartOf,
  listPossibleHosts,
  readSubject,
  type Subject,
} from '../../planning/procedures/deploy/subject.ts';
import { type Runner, UnreadableProgress } from '../../planning/procedures/progress-set.ts';
import { ROLL_WATCH_MS } from '../../planning/procedures/watch.ts';
import {
  MOVE_OPTIONS,
  markProcedure,
  parseTimeout,
  parseWatchTime,
  reportResult,
  requireLiveCluster,
  withClient,
} from '../cib/client.ts';
import { selectHosts } from '../hosts/cluster-hosts.ts';
import type { Session } from '../session/session.ts';
import { parseOptions } from '../setup/arguments.ts';
import { abortProcedure } from './abort.ts';
import { runDeployment } from './deploy-run.ts';
import { identifyWork, RollHosts } from './roll-hosts.ts';

const OPTIONS = {
  ...MOVE_OPTIONS,
  within: { type: 'string' },
  'in-place': { type: 'boolean' },
  allow: { type: 'string' },
  continue: { type: 'boolean' },
  abort: { type: 'boolean' },
} as const;

interface Context {
  readonly session: Session;
  readonly client: ProcedureClient;
  readonly hosts: RollHosts;
}

interface Request {
  readonly name: string;
  readonly command: string;
  readonly plan?: boolean;
  readonly timeout?: string;
  readonly watch?: string;
  readonly within?: string;
  readonly 'in-place'?: boolean;
  readonly allow?: string;
  readonly continue?: boolean;
}

export async function deployService(session: Session, words: readonly string[]): Promise<boolean> {
  const parsed = session.accept(parseOptions(words, OPTIONS));
  if (parsed === undefined) return false;
  const { values, positionals } = parsed;
  const [name, command = ''] = positionals;
  if (positionals.length > 2) return session.error('a command with blanks needs quotes');
  const isValid = values.abort ? words.length === 2 : command.trim() !== '';
  if (name === undefined || !isValid) return session.error('usage: deploy SERVICE COMMAND | SERVICE --abort');
  if ((values.allow ?? 'interruption') !== 'interruption')
    return session.error(`--allow: unknown risk "${values.allow}"; valid: interruption`);

  const all = requireLiveCluster(session) ? session.accept(await selectHosts(session, [])) : undefined;
  if (all === undefined) return false;
  return withClient(session, async client => {
    const context = { session, client, hosts: new RollHosts(session, all) };
    try {
      return await (values.abort ? abort(context, name) : start(context, { ...values, name, command }));
    } catch (error) {
      if (error instanceof UnreadableProgress) return session.error(error.message);
      throw error;
    }
  });
}

const describeRunner = (service: string, { pid, node }: Runner): string =>
  `process ${pid} on ${node} deploys ${service}`;

function parseTimes(session: Session, request: Request, input: ScheduleInput, subject: Subject) {
  const timeoutMs = session.accept(parseTimeout(request.timeout));
  // The address of a stateless service leaves a failing copy by itself, so a watch is rarely needed.
  const watchMs = session.accept(
    parseWatchTime(request.watch, subject.kind === 'stateless' ? 0 : ROLL_WATCH_MS),
  );
  const withinMs =
    request.within === undefined
      ? getStartTimeout(readClusterStatus(input), subject)
      : session.accept(parseTimeout(request.within, '--within'));
  const isValid = timeoutMs !== undefined && watchMs !== undefined && withinMs !== undefined;
  return isValid ? { timeoutMs, watchMs, withinMs } : undefined;
}

async function start(context: Context, request: Request): Promise<boolean> {
  const { session, client, hosts } = context;
  const input = await client.readInput();
  const mayInterrupt = request.allow !== undefined;
  const subject = session.accept(readSubject(readClusterStatus(input), request.name, { mayInterrupt }));
  const times = subject && parseTimes(session, request, input, subject);
  if (subject === undefined || times === undefined) return false;

  const saved = readDeployment(input.cib, subject.id);
  if (saved?.runner !== undefined && (await hosts.mayRun(saved.runner, input)))
    return session.error(describeRunner(subject.id, saved.runner));

  const { command, 'in-place': isInPlace = false } = request;
  const progress = await createProgress(context, input, {
    subject,
    saved,
    command,
    continues: request.continue === true,
  });
  // A deployment that continues has constraints of its own, and can be beyond the step that a new one refuses.
  const isRevival = isHeldDown(input, subject);
  const nodes = listNeededHosts(readClusterStatus(input), { isRevival }, progress);
  const refusals =
    saved === undefined && !isRevival ? listRefusals(input, subject, { nodes, isInPlace }) : [];
  const unfinished = listUnfinished({ ...progress, nodes });
  const problems = refusals.length > 0 ? refusals : await listUnreachableHosts(context, input, unfinished);
  if (problems.length > 0) return reportResult(session, { outcome: 'refused', lines: problems });

  if (saved !== undefined) session.writeLine(describeContinuation(subject.id, progress));
  if (request.plan)
    return printPlan(session, listPlannedSteps(input, { ...times, subject, progress, command }));

  const runner = await hosts.identifyThisProcess(input);
  if (runner === undefined) return session.error('this host is not in corosync.conf');
  const goal = {
    ...times,
    service: subject.id,
    command,
    isInPlace,
    mayInterrupt,
    isRevival,
    saved,
    first: { ...progress, runner },
  };
  const result = await markProcedure(session, client, formatDeployCommand(subject.id), marked =>
    runDeployment({ client: marked, hosts, input, subject }, goal),
  );
  if (result.outcome !== 'done') return reportResult(session, result);

  const downtimes = await queryDowntimes(client, progress.firstEvent);
  const own = downtimes?.filter(
    ({ resource }) =>
      isPartOf(input, subject, resource) ||
      subject.followers.includes(findServiceParts(input.cib, resource)?.id ?? ''),
  );
  return reportResult(session, { ...result, downtimes: own });
}

interface Work {
  readonly subject: Subject;
  readonly saved: Deployment | undefined;
  readonly command: string;
  /** The finished hosts are skipped. */
  readonly continues: boolean;
}

async function createProgress(
  { client }: Context,
  input: ScheduleInput,
  { subject, saved, command, continues }: Work,
): Promise<Deployment> {
  const work = identifyWork({ command, reboots: false });
  // A host may have been added or removed since the begin.
  const nodes = listPossibleHosts(input, subject.id);
  if (continues && saved?.work === work && saved.runner !== undefined) return { ...saved, nodes };

  // The outage of a bad release is not the downtime of its repair.
  const firstEvent = (await queryEvents(client))?.at(-1)?.order ?? 0;
  if (saved !== undefined) {
    // The host of the step is not finished, so it needs the corrected command.
    const isOutdated = saved.work !== work && listUnfinished(saved).includes(saved.node ?? '');
    const continued = isOutdated ? { ...saved, step: 'choose' as const } : saved;
    return { ...(continues ? continued : beginAgain(saved)), nodes, work, firstEvent };
  }
  const format = FORMAT_VERSIONS['deployment progress'];
  return { format, nodes, touched: [], finished: [], step: 'choose', isProven: false, firstEvent, work };
}

function describeContinuation(service: string, { finished, step }: Deployment): string {
  const beginsAgain = finished.length === 0 && step === 'choose';
  return `A deployment of ${service} is unfinished, and ${beginsAgain ? 'begins again on all hosts' : 'continues'}.`;
}

async function listUnreachableHosts(
  { hosts }: Context,
  input: ScheduleInput,
  nodes: readonly string[],
): Promise<readonly string[]> {
  const members = hosts.all.map(({ name }): string => resolveNodeNameInCib(input.cib, name));
  const { nodeByName } = readClusterStatus(input);

  const problems = nodes.map(async node => {
    if (!nodeByName.get(node)?.online) return `${node} is offline`;
    if (!members.includes(node))
      return `the service may run on ${node}, and a deployment reaches only the hosts of corosync.conf`;
    return (await hosts.readBoot(node)) ? [] : `${node} does not answer over ssh`;
  });
  return (await Promise.all(problems)).flat();
}

function printPlan(session: Session, steps: readonly string[]): true {
  session.writeLine(['Steps:', ...steps.map((step, i) => `${i + 1}. ${step}`)].join('\n  '));
  session.writeLine('The cluster has not been changed.');
  return true;
}

async function abort(context: Context, name: string): Promise<boolean> {
  const { session, client } = context;
  // The service may have been removed meanwhile.
  const service = findServiceParts((await client.readInput()).cib, name)?.id ?? name;
  let warnings: readonly string[] = [];

  return abortProcedure(context, {
    command: formatDeployCommand(service),
    readProgress: cib => readDeployment(cib, service),
    describeRunner: runner => describeRunner(service, runner),
    decide: (input, past) => {
      const situation = {
        input,
        status: readClusterStatus(input),
        past,
        patienceMs: getPatience(DEFAULT_TIMEOUT_MS),
      };
      const withdrawal = endOverlap(situation, service);
      if (withdrawal !== undefined) return withdrawal;

      const ending = abortDeployment(input, service);
      warnings = ending.warnings;
      const line =
        past.attempts.length > 0
          ? `The deployment of ${service} is given up.`
          : `No deployment of ${service} is unfinished.`;
      return writeChange(input, ending.cib) ?? done(line);
    },
    reportRemains: last => {
      if (last !== undefined && last.touched.length > 0)
        session.warn(
          `the deployment has changed ${last.touched.join(', ')}. That change stays: unless it is good or repaired, a failover there can fail`,
        );
      for (const warning of warnings) session.warn(warning);
    },
  });
}
