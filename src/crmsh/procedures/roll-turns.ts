/** Observes the facts of a roll, and performs its actions. `planning/procedures/roll/steps.ts` decides. */

import { createMoveSteps, type ProcedureClient, performWrite } from '../../client/procedure.ts';
import { type RunResult, runSteps } from '../../client/procedure-runner.ts';
import { unreachable } from '../../core/base/assert.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import { type ActionResult, OK, type Past } from '../../planning/procedures/decision.ts';
import { formatRunner } from '../../planning/procedures/progress-set.ts';
import { readProgress } from '../../planning/procedures/roll/progress.ts';
import {
  decideRoll,
  giveRollBack,
  ROLL_ADVICE,
  type RollAction,
  type RollFacts,
  type RollGoal,
  type RollOptions,
} from '../../planning/procedures/roll/steps.ts';
import type { DrainRequest } from '../../planning/procedures/stage.ts';
import { MOVE_WATCH_MS } from '../../planning/procedures/watch.ts';
import { toActionResult } from '../cib/client.ts';
import type { Session } from '../session/session.ts';
import type { RollHosts } from './roll-hosts.ts';
import { queryVotes } from './votes.ts';

export interface RollContext {
  readonly session: Session;
  readonly client: ProcedureClient;
  readonly hosts: RollHosts;
  readonly options: RollOptions;
}

const HOST_POLL_MS = 1000;

/** `end`: the cluster after the last node. A success lacks it if this host is about to reboot. */
export async function runRoll(
  context: RollContext,
  goal: RollGoal,
): Promise<RunResult & { readonly end: ScheduleInput | undefined; readonly keepsMark: boolean }> {
  const { client } = context;
  let end: ScheduleInput | undefined;
  let facts: RollFacts | undefined;
  const result = await runSteps<RollFacts, RollAction>(
    { ...client, report: text => client.report(text.replace(/^ {2}waiting/, '  $&')) },
    {
      observe: async past => {
        const { action, result } = past.attempts.at(-1) ?? {};
        // The shutdown of this host ends `pacemakerd` at any moment.
        const isLeaving =
          action?.kind === 'reboot' && context.hosts.isLocal(action.node) && result?.kind === 'ok';
        if (facts === undefined || !(isLeaving || (action?.kind === 'finish' && result?.kind === 'ok')))
          facts = await observe(context, await client.readInput(), past, facts);
        return facts;
      },
      decide: (present, past) => decideRoll(present, goal, past),
      perform: action => {
        if (action.kind === 'finish') end = facts?.input;
        return perform(context, goal, action);
      },
      giveBack: (present, past) => giveRollBack(present, goal, past),
      advice: `the roll is unfinished, and its constraints and a standby may stay. ${ROLL_ADVICE}`,
    },
    goal,
  );
  return { ...result, end, keepsMark: result.outcome === 'done' && end === undefined };
}

async function observe(
  { session, client, hosts }: RollContext,
  input: ScheduleInput,
  { waitedMs, isWatching, trouble }: Past<RollAction>,
  last: RollFacts | undefined,
): Promise<RollFacts> {
  const { nodes = [], position = 0, step, runner } = readProgress(input.cib) ?? {};
  const node = nodes[position];
  if (node === undefined || step === 'join' || trouble || !hosts.isLocal(runner?.node ?? ''))
    return { input };
  // A watch needs no login each second. It ends with an action, after which the host is read again.
  if (last?.boot && isWatching) return { ...last, input };
  // A successor reboots this host soon after it has taken over.
  if (waitedMs.size > 0 && !hosts.isLocal(node)) await client.sleep(HOST_POLL_MS);
  const boot = await hosts.readBoot(node);
  // A host can take long to answer, so the cluster is read last.
  return { boot, keepsQuorum: (await queryVotes(session))(node), input: await client.readInput() };
}

async function perform(context: RollContext, goal: RollGoal, action: RollAction): Promise<ActionResult> {
  const { client, hosts } = context;
  switch (action.kind) {
    case 'write':
    case 'readmit':
    case 'finish':
      return performWrite(client, action);
    case 'drain':
      return drain(context, goal, action);
    case 'command':
      return hosts.runCommand(action.node, goal, line => client.report(`    | ${line}`));
    case 'reboot':
      return toActionResult(await hosts.run(action.node, { kind: 'reboot' }), `reboot ${action.node}`);
    case 'start':
      return toActionResult(
        await hosts.run(action.node, { kind: 'start-cluster' }, goal.timeoutMs / 1000),
        `start the cluster on ${action.node}`,
      );
    case 'hand-over':
      return toActionResult(
        await hosts.run(action.node, {
          kind: 'hand-over',
          from: hosts.localNode ?? '',
          words: formatHandover(goal),
        }),
        'start a runner',
      );
    case 'recall':
      return toActionResult(await hosts.run(action.node, { kind: 'recall' }), 'stop a runner');
    default:
      return unreachable(action);
  }
}

/** The roll reverts the changes of its drain. */
async function drain(
  { client, options }: RollContext,
  { first, members }: RollGoal,
  request: DrainRequest,
): Promise<ActionResult> {
  // A host outside of this roll may have got the new release from an earlier one.
  const isPartial = first.nodes.length < members.length;
  const indented = { ...client, report: (text: string) => client.report(`  ${text}`) };
  const { observe, decide, perform } = createMoveSteps(indented, {
    request,
    timeoutMs: options.timeoutMs,
    watchMs: isPartial ? options.watchMs : Math.min(options.watchMs, MOVE_WATCH_MS),
  });
  const { outcome, lines } = await runSteps(indented, { observe, decide, perform }, options);
  if (outcome !== 'done') return { kind: 'failed', lines };
  const [, ...cautions] = lines;
  for (const line of cautions) indented.report(line);
  return OK;
}

const formatHandover = ({
  first,
  timeoutMs,
  watchMs,
  mayStop,
  mayLose = [],
  command,
}: RollGoal): readonly string[] => [
  `--from=${formatRunner(first.runner)}`,
  `--timeout=${timeoutMs}ms`,
  '--reboot',
  `--watch=${watchMs}ms`,
  ...mayStop.map(id => `--may-stop=${id}`),
  ...mayLose.map(slot => `--may-lose=${slot}`),
  ...(command === undefined ? [] : ['--', command]),
];
