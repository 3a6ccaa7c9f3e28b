/** `cluster roll`: its options, its plan, and the choice between a new roll and one that has begun. */

import { queryDowntimes, queryEvents } from '../../client/procedure.ts';
import { INTERRUPTED, type RunResult, runSteps } from '../../client/procedure-runner.ts';
import { formatSeconds } from '../../core/base/duration-text.ts';
import { type Failure, failWithAny } from '../../core/base/failure.ts';
import { resolveNodeNameInCib } from '../../core/cib/cluster-nodes.ts';
import { ROLL_COMMAND } from '../../core/cib/procedure-records.ts';
import { formatRollFailures, ROLL_FAILURES } from '../../core/health/roll-failures.ts';
import { FORMAT_VERSIONS } from '../../core/model/formats.ts';
import { nodeName, stripInstanceNumber } from '../../core/model/names.ts';
import { formatForecast } from '../../core/rehearsal/forecast.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import type { FailedOperation } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { writeChange } from '../../planning/procedures/aftermath.ts';
import { takeCensus } from '../../planning/procedures/census.ts';
import {
  describeLastReplicas,
  describeUnmeasuredWrites,
  listServices,
} from '../../planning/procedures/copies.ts';
import { done, OK, stop } from '../../planning/procedures/decision.ts';
import { isAwaitedSlot, requireAdmission } from '../../planning/procedures/move-findings.ts';
import { listFailureKeys } from '../../planning/procedures/outlook.ts';
import { formatRunner, type Runner, UnreadableProgress } from '../../planning/procedures/progress-set.ts';
import {
  describePartialChange,
  findPartlyChangedNode,
  listChangedNodes,
  listPassedNodes,
  type Progress,
  readProgress,
  writeProgress,
} from '../../planning/procedures/roll/progress.ts';
import { beginRollAgain } from '../../planning/procedures/roll/restart.ts';
import {
  listObstacles,
  orderNodes,
  planRoll,
  type RollPlan,
  releaseHolds,
} from '../../planning/procedures/roll/roll.ts';
import type { RollGoal } from '../../planning/procedures/roll/steps.ts';
import { ROLL_WATCH_MS } from '../../planning/procedures/watch.ts';
import {
  MAY_STOP_OPTION,
  MOVE_OPTIONS,
  markProcedure,
  parseTimeout,
  parseWatchTime,
  reportResult,
  requireLiveCluster,
  withClient,
} from '../cib/client.ts';
import { queryDurations } from '../cib/plan.ts';
import { selectHosts } from '../hosts/cluster-hosts.ts';
import type { Session } from '../session/session.ts';
import { parseOptions } from '../setup/arguments.ts';
import { abortProcedure } from './abort.ts';
import { confirmMoves, readConsent } from './move-findings.ts';
import { identifyWork, RollHosts } from './roll-hosts.ts';
import { type RollContext, runRoll } from './roll-turns.ts';
import { queryVotes } from './votes.ts';

const OPTIONS = {
  ...MOVE_OPTIONS,
  ...MAY_STOP_OPTION,
  reboot: { type: 'boolean' },
  node: { type: 'string', short: 'N', multiple: true },
  wait: { type: 'boolean' },
  abort: { type: 'boolean' },
  continue: { type: 'boolean' },
  from: { type: 'string' },
} as const;

const EXIT_STATUS_LEFT = 3;
const FOLLOW_INTERVAL_MS = 2000;

export async function rollCluster(session: Session, words: readonly string[]): Promise<boolean> {
  const parsed = session.accept(parseOptions(words, OPTIONS));
  if (parsed === undefined) return false;
  const { values, positionals } = parsed;
  const [command] = positionals;
  if (positionals.length > 1) return session.error('a command with blanks needs quotes; -N names a node');
  const isValid = values.wait || values.abort ? words.length === 1 : command !== undefined || values.reboot;
  if (!isValid) return session.error('usage: roll [COMMAND] [--reboot] | --wait | --abort');
  const timeoutMs = session.accept(parseTimeout(values.timeout));
  const watchMs = session.accept(parseWatchTime(values.watch, ROLL_WATCH_MS));
  if (timeoutMs === undefined || watchMs === undefined || !requireLiveCluster(session)) return false;
  const all = session.accept(await selectHosts(session, []));
  if (all === undefined) return false;
  const options = {
    command,
    reboots: values.reboot === true,
    mayStop: values['may-stop'] ?? [],
    ...readConsent(session),
    timeoutMs,
    watchMs,
  };
  return withClient(session, async client => {
    const context = { session, client, hosts: new RollHosts(session, all), options };
    try {
      if (values.abort) return await abortRoll(context);
      if (values.wait) return await followRoll(context);
      return await startRoll(context, { ...values, nodes: values.node?.flatMap(word => word.split(',')) });
    } catch (error) {
      if (error instanceof UnreadableProgress) return session.error(error.message);
      throw error;
    }
  });
}

const hasRunner = async (
  { hosts }: RollContext,
  input: ScheduleInput,
  { runner }: Progress,
): Promise<boolean> => runner !== undefined && (await hosts.mayRun(runner, input));

const describeRunner = (runner: Runner | undefined): string =>
  `process ${runner?.pid} on ${runner?.node} carries out a roll`;

const describePlace = ({ nodes, position, step }: Progress): string =>
  position < nodes.length
    ? `${nodes[position]} (${position + 1} of ${nodes.length}): ${step}`
    : 'all nodes are finished';

interface Start {
  readonly nodes: readonly string[] | undefined;
  readonly plan?: boolean;
  readonly continue?: boolean;
  readonly from?: string;
}

async function startRoll(context: RollContext, start: Start): Promise<boolean> {
  const { session, client } = context;
  const input = await client.readInput();
  const saved = readProgress(input.cib);
  const names = start.nodes && [...new Set(start.nodes.map(name => resolveNodeNameInCib(input.cib, name)))];
  if (start.from !== undefined && start.from !== formatRunner(saved?.runner))
    return session.error(`${start.from} carries out no roll`);
  if (saved !== undefined && start.from === undefined && (await hasRunner(context, input, saved)))
    return session.error(`${describeRunner(saved.runner)}; "crm cluster roll --wait" follows it`);
  if (saved !== undefined && names !== undefined && `${names.toSorted()}` !== `${saved.nodes.toSorted()}`)
    return session.error(
      `a roll of ${saved.nodes.join(', ')} is unfinished; repeat it without -N, or give it up with --abort`,
    );
  const progress = saved
    ? adoptProgress(context, input, saved, start)
    : session.accept(await createProgress(context, input, names));
  if (progress === undefined) return false;
  warnOfSkippedNodes(session, progress);
  if (start.from === undefined || start.plan) {
    const plan = await createRollPlan(context, input, progress);
    // A roll that continues can be beyond the drain that its plan refuses.
    if (plan.refusals.length > 0 && (saved === undefined || start.plan))
      return reportResult(session, { outcome: 'refused', lines: plan.refusals });

    const moves = {
      primaries: plan.turns.flatMap(({ primaries }) => primaries),
      findings: listFindings(plan),
      warnings: plan.turns.flatMap(({ warnings }) => warnings),
    };
    if (!(await confirmMoves(session, { ...moves, asks: !start.plan }))) return false;
    if (start.plan) return printRollPlan(context, plan);

    const refusal = saved === undefined ? await awaitSlots(context, progress, plan) : undefined;
    if (refusal !== undefined) return reportResult(session, refusal);
  }
  return carryOut(context, input, progress, { saved, isHandover: start.from !== undefined });
}

/** The primaries move last, so a roll would otherwise stop at their slots after it has changed the other hosts. */
async function awaitSlots(
  context: RollContext,
  progress: Progress,
  first: RollPlan,
): Promise<RunResult | undefined> {
  if (!listFindings(first).some(isAwaitedSlot)) return undefined;

  const result = await runSteps(context.client, {
    observe: async () => createRollPlan(context, await context.client.readInput(), progress),
    decide: (plan, past) =>
      plan.refusals.length > 0
        ? stop(...plan.refusals)
        : (requireAdmission(listFindings(plan), context.options, past) ?? done()),
    perform: async () => OK,
  });
  return result.outcome === 'done' ? undefined : result;
}

const listFindings = ({ turns }: RollPlan) => turns.flatMap(({ findings }) => findings);

const listMembers = ({ hosts }: RollContext, { cib }: ScheduleInput): readonly string[] =>
  hosts.all.map(({ name }) => resolveNodeNameInCib(cib, name));

/** The command may be a corrected one, or that of a colleague who does not know of the roll. 0.3.0 has saved no digest. */
function adoptProgress(context: RollContext, input: ScheduleInput, saved: Progress, start: Start): Progress {
  const { session, hosts, options } = context;
  const work = identifyWork(options);
  if (start.from !== undefined || start.continue) {
    session.writeLine(`A roll is unfinished, and continues at ${describePlace(saved)}`);
    const isSameWork = start.from !== undefined || work === saved.work;
    return isSameWork ? { ...saved, work } : { ...saved, work, skippedNodes: listPassedNodes(saved) };
  }

  const status = readClusterStatus(input);
  const nodes = start.nodes ? saved.nodes : orderNodes(status, listMembers(context, input), hosts.localNode);
  const hadCommand = saved.work !== identifyWork({ command: undefined, reboots: true });
  const progress = beginRollAgain(status, saved, { nodes, hadCommand });
  session.writeLine(`A roll is unfinished, and begins again: ${progress.nodes.join(', ')}`);
  return { ...progress, work };
}

function warnOfSkippedNodes(session: Session, { skippedNodes = [] }: Progress): void {
  if (skippedNodes.length > 0)
    session.warn(
      `this command skips ${skippedNodes.join(', ')}, where the roll has run an earlier one. After the end, repeat it with -N ${skippedNodes.join()} if necessary`,
    );
}

async function carryOut(
  context: RollContext,
  input: ScheduleInput,
  progress: Progress,
  origin: Pick<RollGoal, 'saved' | 'isHandover'>,
): Promise<boolean> {
  const { session, client, hosts, options } = context;
  const runner = await hosts.identifyThisProcess(input);
  if (runner === undefined) return session.error('this host is not in corosync.conf');
  const goal = {
    ...options,
    ...origin,
    first: { ...progress, runner },
    members: listMembers(context, input),
    knownFailures: listFailureKeys(readClusterStatus(input)),
  };
  const result = await markProcedure(session, client, ROLL_COMMAND, marked =>
    runRoll({ ...context, client: marked }, goal),
  );
  if (result.outcome !== 'done') return reportResult(session, result);
  if (result.end === undefined) {
    reportResult(session, result);
    session.failureStatus = EXIT_STATUS_LEFT;
    return false;
  }
  const downtimes = await queryDowntimes(client, progress.firstEvent);
  const services = listServices(readClusterStatus(result.end));
  const hasCautions = progress.nodes.some(name => describeLastReplicas(services, name).length > 0);
  reportResult(session, hasCautions && downtimes?.length === 0 ? result : { ...result, downtimes });
  for (const line of describeUnmeasuredWrites(services)) session.writeLine(line);
  warnOfSkippedNodes(session, progress);
  return true;
}

/** Fails with the reasons why no roll can begin. */
async function createProgress(
  context: RollContext,
  input: ScheduleInput,
  names: readonly string[] | undefined,
): Promise<Progress | Failure> {
  const { client, hosts, options } = context;
  const status = readClusterStatus(input);
  const members = listMembers(context, input);
  const nodes = names ?? members;
  const problems = nodes
    .filter(name => !members.includes(name))
    .map(name => `there is no node ${name} in corosync.conf`);
  if (problems.length === 0) problems.push(...listObstacles(status, nodes));
  for (const node of problems.length === 0 ? nodes : [])
    if (!(await hosts.readBoot(node))) problems.push(`${node} does not answer over ssh`);
  const failure = failWithAny(problems);
  if (failure !== undefined) return failure;
  return {
    format: FORMAT_VERSIONS['roll progress'],
    nodes: orderNodes(status, nodes, hosts.localNode),
    standbyNodes: nodes.filter(name => status.nodeByName.get(name)?.standby),
    census: takeCensus(listServices(status)),
    firstEvent: (await queryEvents(client))?.at(-1)?.order ?? 0,
    position: 0,
    step: 'drain',
    work: identifyWork(options),
  };
}

async function createRollPlan(
  { session, options: { mayStop, mayLose, isForced } }: RollContext,
  input: ScheduleInput,
  { nodes, position, standbyNodes }: Progress,
): Promise<RollPlan> {
  const keepsQuorum = await queryVotes(session);
  const drains = nodes.map(
    (node, i) =>
      ({
        kind: 'drain',
        node,
        mayStop,
        mayLose,
        isForced,
        keepsQuorum: keepsQuorum(node),
        finishedNodes: nodes.slice(0, i),
      }) as const,
  );
  return planRoll(input, drains.slice(position), { standbyNodes, durations: await queryDurations(session) });
}

function printRollPlan(
  { session, options }: RollContext,
  { turns, returns, plans, hasCautions }: RollPlan,
): true {
  const print = (title: string, lines: readonly string[]) =>
    session.writeLine([`${title}:`, ...lines].join('\n  '));
  for (const { node, steps } of turns)
    print(node, [
      ...steps,
      ...(options.command === undefined ? [] : [`run: ${options.command}`]),
      ...(options.reboots ? [`reboot ${node}`] : []),
      `wait until ${node} has joined, and all services are as healthy as before`,
    ]);
  if (options.watchMs > 0)
    session.writeLine(
      `Each service must run for ${formatSeconds(options.watchMs)} on a finished host before the roll continues.`,
    );
  if (returns.length > 0) print('At the end, by the preferences and the present promotion scores', returns);
  const interruptions = plans.flatMap(({ actions, interruptions }) =>
    interruptions.map(forecast => ({
      resource: forecast.resource,
      text: forecast.durationMs === null ? 'until its node returns' : formatForecast(forecast, actions),
    })),
  );
  const lines = [...Map.groupBy(interruptions, ({ resource }) => resource)].map(
    ([resource, parts]) => `${resource}: ${parts.map(({ text }) => text).join(', and ')}`,
  );
  if (lines.length > 0) print('Interrupted', lines);
  session.writeLine(
    `${lines.length > 0 || hasCautions ? '' : 'No service would be interrupted. '}The cluster has not been changed.`,
  );
  return true;
}

async function followRoll(context: RollContext): Promise<boolean> {
  const { session, client } = context;
  let shown = '';
  let abandoned: string | undefined;
  for (; !client.isInterrupted(); await client.sleep(FOLLOW_INTERVAL_MS)) {
    const input = await client.readInput();
    const progress = readProgress(input.cib);
    if (progress === undefined)
      return reportResult(session, { outcome: 'done', lines: ['No roll is unfinished.'] });
    const place = describePlace(progress);
    if (place !== shown) session.writeLine(place);
    shown = place;
    // The runner may have handed the roll over or ended it since the query, so only a second look counts.
    const isFinal = progress.runner === undefined || abandoned === formatRunner(progress.runner);
    abandoned = (await hasRunner(context, input, progress)) ? undefined : formatRunner(progress.runner);
    if (abandoned === undefined || !isFinal) continue;
    const lines = [`the roll has stopped: ${progress.trouble ?? 'its process has ended'}`];
    return reportResult(session, { outcome: 'failed', lines });
  }
  return reportResult(session, INTERRUPTED);
}

const abortRoll = (context: RollContext): Promise<boolean> =>
  abortProcedure(context, {
    command: ROLL_COMMAND,
    readProgress,
    describeRunner,
    decide: (input, { attempts }, last) => {
      const node = last?.nodes[last.position];
      const isInStandby = node !== undefined && readClusterStatus(input).nodeByName.get(node)?.standby;
      const rest = isInStandby ? [`${node} stays in standby until "crm node online ${node}".`] : [];
      return (
        writeChange(input, writeProgress(releaseHolds(input.cib), undefined)) ??
        done(...(attempts.length > 0 ? ['The roll is given up.'] : []), 'No roll is unfinished.', ...rest)
      );
    },
    reportRemains: async last => {
      if (last === undefined) return;
      warnOfChangedNodes(context.session, last);
      await markFailures(context, last);
    },
  });

/** A colleague who gives the roll up has not seen its output. */
function warnOfChangedNodes(session: Session, progress: Progress): void {
  const changed = listChangedNodes(progress);
  if (changed.length > 0 && progress.trouble !== undefined)
    session.warn(
      `the roll has changed ${changed.join(', ')}, and then stopped: ${progress.trouble}. That change stays: unless it is good or repaired, a failover there can fail`,
    );
  const node = findPartlyChangedNode(progress);
  if (node !== undefined) session.warn(describePartialChange(node));
}

/** Keeps the monitoring from calling a host with a bad release well. */
async function markFailures({ session, client }: RollContext, progress: Progress): Promise<void> {
  const { failures } = readClusterStatus(await client.readInput());
  const results = (await queryEvents(client))?.filter(event => event.kind === 'result');
  const recent = results?.filter(({ order, outcome }) => outcome === 'failed' && order > progress.firstEvent);
  const isOfRoll = ({ node, resource }: FailedOperation): boolean =>
    recent?.some(
      event =>
        event.node === node.name && stripInstanceNumber(event.resource) === stripInstanceNumber(resource),
    ) ?? true;
  for (const node of listChangedNodes(progress).concat(findPartlyChangedNode(progress) ?? [])) {
    const value = formatRollFailures(
      failures.filter(failure => failure.node.name === node && isOfRoll(failure)),
    );
    if (value === '') continue;
    const reply = await client.request({
      kind: 'attribute',
      operation: 'update',
      node: nodeName(node),
      name: ROLL_FAILURES,
      value,
    });
    if (!reply.ok) session.warn(`the health will not warn of the failures on ${node}: ${reply.message}`);
  }
}
