/**
 * The next step of a roll. Its progress is written before each step, and each step can be repeated, so any node can continue it.
 * Only the process that the progress names as the runner acts.
 */

import { formatRepetitionAdvice, ROLL_COMMAND } from '../../../core/cib/procedure-records.ts';
import { judgeServices } from '../../../core/health/service-states.ts';
import { type Schedule, type ScheduleInput, schedule } from '../../../core/scheduler/schedule.ts';
import { readClusterStatus } from '../../../core/status/read-cluster-status.ts';
import { formatNames } from '../../base/names.ts';
import { createWrite } from '../../change.ts';
import {
  decideAftermath,
  listDownServices,
  listUnwantedOutages,
  type Write,
  writeChange,
} from '../aftermath.ts';
import { listShortages } from '../census.ts';
import {
  type ActionResult,
  act,
  type Decision,
  done,
  type Past,
  stop,
  waitAtMost,
  waitFor,
} from '../decision.ts';
import { describeActivity, findMaintenance, findTrouble } from '../outlook.ts';
import { formatRunner, type Runner } from '../progress-set.ts';
import { requireServing } from '../serving.ts';
import type { Consent, DrainRequest } from '../stage.ts';
import { listRuns, requireWatch } from '../watch.ts';
import {
  createDataBans,
  describeRollout,
  isKeptHold,
  listBannedServices,
  type Rollout,
  returnService,
} from './bad-release.ts';
import {
  describePartialChange,
  findPartlyChangedNode,
  listChangedNodes,
  type Progress,
  readProgress,
  writeProgress,
} from './progress.ts';
import { listMissingAttributes, readmitNode, releaseHolds } from './roll.ts';

export const ROLL_UNIT = 'crm-roll';

export interface RollOptions extends Consent {
  readonly command: string | undefined;
  readonly reboots: boolean;
  readonly mayStop: readonly string[];
  readonly timeoutMs: number;
  /** How long the services must run on the finished hosts before the next one is touched. */
  readonly watchMs: number;
}

export interface RollGoal extends RollOptions {
  /** The progress in the CIB at the start of this process; absent for a new roll. */
  readonly saved: Progress | undefined;
  /** The progress that this process writes first. */
  readonly first: Progress & { readonly runner: Runner };
  /** The last runner has started this one, and has drained its own node. */
  readonly isHandover: boolean;
  /** All nodes of corosync.conf. */
  readonly members: readonly string[];
  readonly knownFailures: readonly string[];
}

export interface RollFacts {
  readonly input: ScheduleInput;
  /** Identifies the boot of the host whose turn it is; absent if it does not answer. */
  readonly boot?: string | undefined;
  /** Whether the others have enough votes without that node; absent if Corosync does not have it as a member. */
  readonly keepsQuorum?: boolean | undefined;
}

export type RollAction =
  | Write
  | { readonly kind: 'finish' | 'readmit'; readonly node?: string; readonly request: Write['request'] }
  | DrainRequest
  /** `hand-over` starts a runner on the node, and `recall` ends it. */
  | { readonly kind: 'command' | 'reboot' | 'start' | 'hand-over' | 'recall'; readonly node: string };

type Next = Decision<RollAction>;

interface Turn extends RollFacts {
  readonly goal: RollGoal;
  readonly past: Past<RollAction>;
  readonly progress: Progress;
  readonly present: Schedule;
  /** Empty after the last node. */
  readonly node: string;
}

const HANDOVER_MS = 60_000;
const ATTRIBUTE_WAIT_MS = 60_000;
const TAKEN_OVER = 'another process has taken the roll over, or has given it up';

const findResult = (
  { past, node }: Pick<Turn, 'past' | 'node'>,
  kind: RollAction['kind'],
): ActionResult | undefined =>
  past.attempts.find(({ action }) => action.kind === kind && 'node' in action && action.node === node)
    ?.result;

/** `done` without a `finish` means that the host of this process is about to reboot. */
export function decideRoll(facts: RollFacts, goal: RollGoal, past: Past<RollAction>): Next {
  const { input } = facts;
  const progress = readProgress(input.cib);
  const last = past.attempts.at(-1)?.action;
  if (last === undefined)
    return JSON.stringify(progress) === JSON.stringify(goal.saved)
      ? save({ input, progress: goal.first }, { trouble: undefined }, announce(goal.first))
      : stop(TAKEN_OVER);
  if (last.kind === 'finish') return done(`The roll has ended: ${goal.first.nodes.join(', ')}`);
  if (progress === undefined || !isRunner(goal, progress))
    return last.kind === 'hand-over' && progress?.runner?.node === last.node
      ? done(
          `${last.node} continues the roll, and reboots ${goal.first.runner.node} now. Its output: journalctl -u ${ROLL_UNIT}`,
          'On any node, "crm cluster roll --wait" follows the roll and returns its exit status.',
        )
      : stop(TAKEN_OVER, ...(progress?.trouble === undefined ? [] : [progress.trouble]));
  const node = progress.nodes[progress.position] ?? '';
  const turn = { ...facts, goal, past, progress, present: schedule(input), node };
  return node === '' ? decideEnd(turn) : STEPS[progress.step](turn);
}

const isRunner = ({ first }: RollGoal, { runner }: Progress): boolean =>
  formatRunner(runner) === formatRunner(first.runner);

const announce = ({ nodes, position }: Pick<Progress, 'nodes' | 'position'>): string | undefined =>
  position < nodes.length ? `${nodes[position]} (${position + 1} of ${nodes.length})` : undefined;

/** `undefined` deletes an optional field. */
type Changes = { readonly [Key in keyof Progress]?: Progress[Key] | undefined };

function save({ input, progress }: Pick<Turn, 'input' | 'progress'>, changes: Changes, text?: string): Next {
  const cib = writeProgress(input.cib, { ...progress, ...changes } as Progress);
  return act({ kind: 'write', request: createWrite(input.cib, cib) }, text);
}

const STEPS: Readonly<Record<Progress['step'], (turn: Turn) => Next>> = {
  drain: turn =>
    findResult(turn, 'drain') ? (requireProof(turn) ?? save(turn, { step: 'command' })) : decideDrain(turn),
  command: decideCommand,
  reboot: decideReboot,
  join: decideJoin,
};

/** This function and the other `require…` return nothing if their condition holds. */
function requireCalm({ present, goal, node }: Turn): Next | undefined {
  const trouble = findTrouble(present.status, goal.knownFailures) ?? findMaintenance(present.status, node);
  if (trouble !== undefined) return stop(trouble);
  const activity = describeActivity(present);
  return activity === undefined ? undefined : waitFor(activity);
}

function requireHealth({ present, progress }: Turn): Next | undefined {
  const banned = listBannedServices(present.status.cib);
  const census = Object.fromEntries(Object.entries(progress.census).filter(([id]) => !banned.includes(id)));
  const shortages = listShortages(present.status, census);
  return shortages.length === 0 ? undefined : waitFor(formatNames(shortages));
}

/** The services on the finished hosts work: the instances of clones before a drain, and those that it has moved after it. */
function requireProof(turn: Turn): Next | undefined {
  const { present, progress, goal } = turn;
  // The last runner has watched them just before the handover.
  if (goal.watchMs === 0 || (goal.isHandover && goal.saved?.position === progress.position)) return undefined;
  // The changed hosts of a roll that has begun again can have a bad release, and this host the last good one.
  const { earlierNodes = [] } = progress;
  const finishedNodes = [
    ...progress.nodes.slice(0, progress.position),
    ...(earlierNodes.includes(turn.node) ? [] : earlierNodes),
  ];
  const runs = listRuns(present.status).filter(({ node }) => finishedNodes.includes(node));
  const states = judgeServices(present.status);
  const unstable = runs.find(({ service }) => states.get(service)?.state === 'unstable');
  return (
    requireCalm(turn) ??
    requireServing(present.status, { finishedNodes, knownFailures: goal.knownFailures }) ??
    requireWatch(turn, runs, goal.watchMs) ??
    (unstable && waitFor(`${unstable.service} to become stable`))
  );
}

/** The cluster can spare the host, and the roll can reach it. */
function requireSpareHost({ present, progress, node, keepsQuorum, boot }: Turn): Next | undefined {
  const { nodeByName, options } = present.status;
  const absent = progress.nodes.find(name => name !== node && !nodeByName.get(name)?.online);
  if (absent !== undefined) return stop(`${absent} is offline`);
  if (keepsQuorum === false && options.noQuorumPolicy !== 'ignore')
    return stop(`without ${node}, the other nodes would have no quorum`);
  return boot ? undefined : stop(`${node} does not answer over ssh`);
}

/** Whether an earlier process has stopped at this node. A roll that has begun again has another order. */
const isResumedTurn = ({ saved, first }: RollGoal, { nodes, position }: Progress): boolean =>
  position === first.position && saved !== undefined && saved.nodes[saved.position] === nodes[position];

/** If not, a standby of the node is the choice of an administrator. */
const mayBeDrained = (turn: Pick<Turn, 'goal' | 'past' | 'progress' | 'node'>): boolean =>
  turn.progress.step !== 'drain' ||
  isResumedTurn(turn.goal, turn.progress) ||
  findResult(turn, 'drain') !== undefined;

function decideDrain(turn: Turn): Next {
  const { present, progress, goal, node, keepsQuorum } = turn;
  const { mayStop, mayLose, isForced } = goal;
  const finishedNodes = progress.nodes.slice(0, progress.position);
  const { standby, online } = present.status.nodeByName.get(node) ?? {};
  if (standby && !mayBeDrained(turn) && !progress.standbyNodes.includes(node))
    return save(turn, { standbyNodes: [...progress.standbyNodes, node] });
  return (
    requireCalm(turn) ??
    requireSpareHost(turn) ??
    (online && !standby ? requireHealth(turn) : undefined) ??
    requireProof(turn) ??
    act({ kind: 'drain', node, mayStop, mayLose, isForced, keepsQuorum, finishedNodes })
  );
}

/** Checked immediately before the command and the reboot: the last step may have taken long. */
function requireEmptyHost(turn: Turn): Next | undefined {
  const { present, progress, goal, node } = turn;
  // While the roll was stopped, the node may have been in use. To repeat the command is to ask for another drain.
  if (!goal.isHandover && !findResult(turn, 'drain')) return decideDrain(turn);
  const state = present.status.nodeByName.get(node);
  if (!state?.standby) return stop(`another command has ended the standby of ${node}`);
  const [problem] = [
    ...state.activeResources.map(({ id }) => `${id} runs on ${node}`),
    ...listUnwantedOutages(present.status, { ...goal, census: progress.census }).map(({ text }) => text),
  ];
  return (
    requireCalm(turn) ??
    requireSpareHost(turn) ??
    (problem === undefined ? requireProof(turn) : stop(problem))
  );
}

function decideCommand(turn: Turn): Next {
  const { goal, node } = turn;
  if (goal.command === undefined || findResult(turn, 'command')) return save(turn, { step: 'reboot' });
  return requireEmptyHost(turn) ?? act({ kind: 'command', node }, `  run: ${goal.command}`);
}

/** An earlier process may have requested the reboot. systemd refuses a second request during the shutdown. */
const mayBeRequested = (goal: RollGoal, progress: Progress): boolean =>
  goal.saved?.boot !== undefined && isResumedTurn(goal, progress) && !goal.isHandover;

function decideReboot(turn: Turn): Next {
  const { progress, goal, node, boot } = turn;
  if (progress.boot === undefined)
    return goal.reboots ? (requireEmptyHost(turn) ?? save(turn, { boot })) : save(turn, { step: 'join' });
  if (boot && boot !== progress.boot) return save(turn, { step: 'join', boot: undefined });
  const result = findResult(turn, 'reboot');
  const isLocal = node === goal.first.runner.node;
  if (result?.kind === 'failed' && (isLocal || !mayBeRequested(goal, progress))) return stop(...result.lines);
  if (result?.kind === 'ok' && isLocal)
    return done('No other host can continue the roll: after the reboot, repeat the command with --continue.');
  // No trouble ends this wait: the host may be the only one that can run a service that has failed meanwhile.
  if (result !== undefined || !boot) return waitFor(`the boot of ${node}`);
  // The reboot can close the connection before the command has ended.
  const reboot = { ...act({ kind: 'reboot', node } as const, `  reboot ${node}`), mayFail: true };
  return requireEmptyHost(turn) ?? (isLocal ? handOver(turn) : undefined) ?? reboot;
}

/** Nothing if no host takes the roll over. A finished host need not hand it over again. */
function handOver({ progress: { nodes, position }, goal, past }: Turn): Next | undefined {
  const others = goal.members.filter(name => !nodes.includes(name));
  for (const node of [...nodes.slice(0, position), ...others, ...nodes.slice(position + 1).reverse()]) {
    const start = findResult({ past, node }, 'hand-over');
    if (start === undefined) return { ...act({ kind: 'hand-over', node }), mayFail: true };
    if (start.kind !== 'failed' && !findResult({ past, node }, 'recall'))
      return (
        waitAtMost(past, `${node} to take the roll over`, HANDOVER_MS) ?? {
          ...act({ kind: 'recall', node }),
          mayFail: true,
        }
      );
  }
  return undefined;
}

function decideJoin(turn: Turn): Next {
  const { input, present, progress, past, node } = turn;
  const state = present.status.nodeByName.get(node);
  if (state?.unclean) return requireCalm(turn) ?? stop(`${node} is lost`);
  // The start at boot may be disabled, and the command may have stopped the cluster. A second start could repeat a fencing.
  if (!findResult(turn, 'start')) return act({ kind: 'start', node });
  if (!state?.online) return waitFor(`the join of ${node}`);
  const isReturning = !progress.standbyNodes.includes(node);
  if (isReturning && !findResult(turn, 'readmit')) {
    const request = createWrite(input.cib, readmitNode(input, node));
    return requireCalm(turn) ?? act({ kind: 'readmit', node, request }, `  end the standby of ${node}`);
  }
  // An attribute that an administrator had set until the reboot never returns.
  const [name] = isReturning ? listMissingAttributes(present.status, node) : [];
  const attribute = name && waitAtMost(past, `the attribute ${name} of ${node}`, ATTRIBUTE_WAIT_MS);
  return requireCalm(turn) || attribute || requireHealth(turn) || beginNextTurn(turn);
}

/** Between two turns, each standby is the choice of an administrator. */
function beginNextTurn(turn: Turn): Next {
  const { nodes } = turn.progress;
  const position = turn.progress.position + 1;
  const standbyNodes = nodes.filter(name => turn.present.status.nodeByName.get(name)?.standby);
  return save(turn, { position, step: 'drain', standbyNodes }, announce({ nodes, position }));
}

function decideEnd(turn: Turn): Next {
  const { input } = turn;
  return (
    writeChange(input, releaseHolds(input.cib)) ??
    requireCalm(turn) ??
    requireHealth(turn) ??
    requireProof(turn) ??
    act({ kind: 'finish', request: createWrite(input.cib, writeProgress(input.cib, undefined)) })
  );
}

export const ROLL_ADVICE = formatRepetitionAdvice(ROLL_COMMAND);

/** Saves the place of the stop, so that a repetition neither runs a finished command again nor expects a reboot in vain. */
export function giveRollBack({ input }: RollFacts, goal: RollGoal, past: Past<RollAction>): Next {
  const progress = readProgress(input.cib);
  if (progress === undefined || (progress.runner !== undefined && !isRunner(goal, progress))) return done();
  const { nodes, position, census, standbyNodes } = progress;
  const node = nodes[position] ?? '';
  const [command, reboot] = [findResult({ past, node }, 'command'), findResult({ past, node }, 'reboot')];
  const step = progress.step === 'command' && command?.kind === 'ok' ? 'reboot' : progress.step;
  const mayReboot = mayBeRequested(goal, progress) || (reboot !== undefined && reboot.kind !== 'failed');
  const boot = mayReboot ? progress.boot : undefined;
  if (progress.runner !== undefined)
    return (
      writeChange(input, releaseHolds(input.cib, isKeptHold)) ??
      save({ input, progress }, { runner: undefined, step, boot, trouble: past.trouble?.join('; ') })
    );
  const isOwnStandby =
    mayBeDrained({ goal, past, progress, node }) &&
    !standbyNodes.includes(node) &&
    findResult({ past, node }, 'readmit')?.kind !== 'ok';
  const mayEndStandby = isOwnStandby && command?.kind !== 'unknown' && boot === undefined;
  // A command that has failed, also in an earlier process, may have left half a release.
  const mayHaveBegun =
    command !== undefined || (goal.saved !== undefined && findPartlyChangedNode(goal.saved) === node);
  const isPartlyChanged = step === 'command' && mayHaveBegun;
  const rollout = readRollout(input, goal, progress);
  const returnable = isPartlyChanged ? { ...rollout, oldNode: undefined } : rollout;
  const advice = [
    ...describeRollout(
      returnable,
      listDownServices(rollout.status, census).map(({ id }) => id),
    ),
    ...(isPartlyChanged ? [describePartialChange(node)] : []),
    ...(command?.kind === 'unknown' ? [`the command may still run on ${node}`] : []),
    `the roll has stopped ${node === '' ? 'after the last node' : `at the ${step} of ${node}`}. ${ROLL_ADVICE}`,
  ];
  return (
    returnService(input, returnable, { mayEndStandby }) ??
    decideAftermath(
      input,
      { ...goal, census, node, mayEndStandby, advice, bans: createDataBans(rollout) },
      past,
    )
  );
}

function readRollout(
  input: ScheduleInput,
  { command, knownFailures }: RollGoal,
  progress: Progress,
): Rollout {
  const { nodes, position, skippedNodes = [], earlierNodes = [] } = progress;
  const node = nodes[position];
  const changed = listChangedNodes(progress);
  return {
    status: readClusterStatus(input),
    // A reboot alone installs no release.
    changedNodes: command === undefined ? [...new Set([...earlierNodes, ...skippedNodes])] : changed,
    oldNode: changed.includes(node ?? '') ? undefined : node,
    knownFailures,
  };
}
