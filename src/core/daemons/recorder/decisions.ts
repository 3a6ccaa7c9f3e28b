/**
 * Events of the DC: the decisions of each transition that it starts. A transition that replaces an
 * aborted one repeats most decisions, and each recheck repeats the blocked ones: only the changes are events.
 *
 * A *subject* is a resource or a node of a decision.
 * `decided` has the *open* decisions of each subject: those that the record has, and that still hold.
 * A decision is *provisional* while an open probe or a long action can still change it, and is not recorded until then (`provisional.ts`).
 * A *blocked* decision is one that the scheduler cannot carry out.
 */

import { withEntry } from '../../base/map-edits.ts';
import { updateState } from '../../base/turn.ts';
import type { ClusterEvent, Decision, EventOfKind } from '../../events/event.ts';
import { isPending, readOperationRecords } from '../../operation-history/operation-record.ts';
import type { ActiveTransition } from '../../transition/active-transition.ts';
import { createProvisionalTest, hasProbes, isConfirmed, listRunningChanges } from './provisional.ts';
import { omitAttempts } from './retries.ts';
import { findHistory, listNodeStates } from './services.ts';
import { reportEnd } from './settling.ts';
import {
  type OpenDecision,
  reportFact,
  type Turn,
  toPrintableLine,
  type UnreportedTransition,
} from './state.ts';

/** Limits the decisions of other DCs that are kept for one subject. A clone has some decisions for each instance. */
const MAX_OPEN_DECISIONS = 64;

const splitBySubject = (decisions: readonly Decision[]): readonly OpenDecision[] =>
  decisions.flatMap(decision => decision.subjects.map(subject => ({ decision, subject, hasBegun: false })));

const findTarget = ({ action, from, to }: Decision): string | undefined =>
  /^(?:start|restart|recover|move|migrate)$/.test(action) ? (to ?? from) : undefined;

/** When its stop is done, a start remains of a restart or a move. */
const isRepetition = (earlier: Decision, later: Decision): boolean =>
  earlier.isBlocked === later.isBlocked &&
  ((earlier.action === later.action && earlier.from === later.from && earlier.to === later.to) ||
    (later.action === 'start' && findTarget(earlier) === later.to));

/** The DC has started a transition: logs the scheduler's problems, and keeps the decisions for `reportConfirmedDecisions`. */
export function noteTransition(turn: Turn, transition: number): void {
  const { computation } = turn.state;
  if (computation?.result === undefined) return;
  const { version, result } = computation;
  const { graph, problems } = result;

  // Each transition repeats a lasting problem, so only its first line is a warning.
  for (const problem of problems) {
    const level = turn.state.problems.includes(problem) ? 'info' : 'warning';
    turn.effects.push({ kind: 'log', level, text: problem.replace(/^warning: /, '') });
  }

  const unreported = {
    transition,
    version,
    result,
    awaitsProbes: hasProbes(graph),
    running: new Set<number>(),
    inputFile: undefined,
  };
  const foundDown = new Set(result.services?.down.keys());
  updateState(turn, { computation: undefined, foundDown, unreported, problems });
}

/** Records the decisions of the started transition as far as they are certain. `active` is the present transition of the DC. */
export function reportConfirmedDecisions(turn: Turn, active: ActiveTransition | undefined): void {
  const { unreported } = turn.state;
  if (unreported === undefined) return;

  // `transition` is absent if the started one has ended, or another has replaced it.
  const transition = active?.graph.id === unreported.transition ? active : undefined;

  // No probe can change the decisions any more: the transition has none, or all have had the expected result.
  if (!unreported.awaitsProbes || (transition !== undefined && isConfirmed(transition))) {
    updateState(turn, { unreported: undefined });
    reportDecisions(turn, { ...unreported, awaitsProbes: false }, transition);
    return;
  }

  // The transition has ended before its probes have confirmed it. The next one has the decisions that still hold.
  if (transition === undefined) {
    updateState(turn, { unreported: undefined });
    return;
  }

  // While probes are open, a decision is certain when one of its actions begins. Without a new running action, nothing has changed.
  const running = listRunningChanges(transition);
  if (running.every(id => unreported.running.has(id))) return;
  updateState(turn, { unreported: { ...unreported, running: new Set(running) } });
  reportDecisions(turn, unreported, transition);
}

/** The scheduler's input was saved in `file`. That is an event only for a transition with recorded decisions, which may come later. */
export function noteInput(turn: Turn, transition: number, file: string): void {
  const { unreported, recordedTransition } = turn.state;
  if (transition === recordedTransition)
    reportFact(turn, { kind: 'input', transition, file }, { isUrgent: false });
  else if (transition === unreported?.transition)
    updateState(turn, { unreported: { ...unreported, inputFile: file } });
}

/** Records the new and the withdrawn decisions of a transition, and the end of the work if it has no action. */
function reportDecisions(
  turn: Turn,
  { transition, version, result, awaitsProbes, inputFile }: UnreportedTransition,
  active: ActiveTransition | undefined,
): void {
  const { decided, recordedTransition } = turn.state;
  const { graph } = result;
  const planned = omitAttempts(turn.state.cib, result.decisions ?? []);

  const isProvisional = createProvisionalTest(graph, active, { awaitsProbes });
  const certain = planned.map(decision => ({
    ...decision,
    subjects: decision.subjects.filter(subject => !isProvisional(decision, subject)),
  }));
  const provisionalSubjects = new Set(
    planned.flatMap(decision => decision.subjects.filter(subject => isProvisional(decision, subject))),
  );

  const decisions = [
    ...listWithdrawals(turn, planned),
    ...certain.flatMap(decision => selectNews(decision, decided)),
  ];

  // A repeated decision keeps its entry, with the note that it has begun. A subject with a provisional one keeps all its entries.
  const open = splitBySubject(certain).map(
    entry =>
      decided.get(entry.subject)?.find(({ decision }) => isRepetition(decision, entry.decision)) ?? entry,
  );
  const kept = [...provisionalSubjects].flatMap(subject => decided.get(subject) ?? []);
  updateState(turn, { decided: Map.groupBy(new Set([...kept, ...open]), ({ subject }) => subject) });

  if (decisions.length > 0) {
    updateState(turn, { recordedTransition: transition });
    reportFact(turn, { kind: 'decision', transition, cibVersion: version, decisions });
    // A transition with probes can have several such events, and only the first is followed by its input.
    // An input that is not saved yet gets its event later.
    if (inputFile !== undefined && recordedTransition !== transition) noteInput(turn, transition, inputFile);
  }

  const hasNoAction = graph.synapses.every(({ actions }) =>
    actions.every(({ kind }) => kind === 'pseudo_event'),
  );
  if (hasNoAction) {
    updateState(turn, { isSettled: true });
    reportEnd(turn);
  }
}

/** The open decisions whose subjects this transition lacks, and for which nothing was done. Otherwise they would stay in the record as planned. */
function listWithdrawals(turn: Turn, planned: readonly Decision[]): readonly Decision[] {
  const plannedSubjects = new Set(planned.flatMap(({ subjects }) => subjects));
  const dropped = [...turn.state.decided].flatMap(([subject, open]) =>
    plannedSubjects.has(subject) ? [] : open.filter(entry => isUnused(turn, entry)),
  );
  return [...Map.groupBy(dropped, ({ decision }) => decision)].map(([decision, entries]) => ({
    ...decision,
    subjects: entries.map(({ subject }) => subject),
    reasons: [],
    isWithdrawn: true,
  }));
}

/** The decision for those of its subjects for which it is new, if there are any. */
function selectNews(decision: Decision, decided: Decided): readonly Decision[] {
  const listEarlier = (subject: string) => decided.get(subject)?.map(entry => entry.decision) ?? [];
  const subjects = decision.subjects.filter(
    subject => !listEarlier(subject).some(earlier => isRepetition(earlier, decision)),
  );
  if (subjects.length === 0) return [];

  // After the stop of a move or a restart, the scheduler can choose another node. The reason of that start then names the former target.
  // An earlier start or blocked decision has stopped nothing, so it has no former target.
  const formerTargets = new Set(
    subjects.map(subject =>
      listEarlier(subject)
        .filter(earlier => !earlier.isBlocked && earlier.action !== 'start')
        .map(findTarget)
        .find(Boolean),
    ),
  );
  const [formerTarget] = formerTargets;

  // All subjects share one reason, so they must have the same former target. A blocked start keeps the reason why it cannot run.
  const isRedirected =
    decision.action === 'start' &&
    !decision.isBlocked &&
    formerTargets.size === 1 &&
    formerTarget !== undefined;
  const reasons = isRedirected ? [`in place of the start on ${formerTarget}`] : decision.reasons;

  return [{ ...decision, subjects, reasons: reasons.map(text => toPrintableLine(text)) }];
}

/** Whether the cluster has done nothing for a decision. */
function isUnused(
  { state: { cib, goneNodes } }: Turn,
  { decision, subject, hasBegun }: OpenDecision,
): boolean {
  if (hasBegun || cib === undefined) return false;

  // These decisions lead to no result of a resource, so the lack of one proves nothing.
  if (decision.isBlocked || /^(?:block|fence|unfence)$/.test(decision.action)) return false;

  // A fencing ends the resources of its node without any result. But the start on a target would have had one.
  if (goneNodes.has(decision.from ?? '') && decision.to === undefined) return false;

  // An action that is still running has no result yet, but has begun.
  const hasPendingAction = listNodeStates(cib).some(state => {
    const history = findHistory(state, subject);
    return (
      history !== undefined &&
      readOperationRecords(history).some(record => isPending(record) && record.interval === 0)
    );
  });
  return !hasPendingAction;
}

/** Updates the open decisions by these events. Each node does so, so that a new DC repeats no decision. */
export function followDecisions(turn: Turn, events: readonly ClusterEvent[]): void {
  let { decided } = turn.state;
  for (const event of events) {
    const isOfOtherDc = event.author !== turn.env.node.name;
    if (event.kind === 'settled' && isOfOtherDc) decided = new Map();
    else if (event.kind === 'decision' && isOfOtherDc) decided = followOtherDc(decided, event.decisions);
    else if (event.kind === 'fencing' && event.failure === undefined)
      decided = followFencing(decided, event.node);
    else if (event.kind === 'result') decided = followResult(decided, event);
  }
  if (decided !== turn.state.decided) updateState(turn, { decided });
}

type Decided = Turn['state']['decided'];

/** Changes the open decisions of one subject. Returns the same map if they stay as they are. */
function changeOpen(
  decided: Decided,
  subject: string,
  change: (open: readonly OpenDecision[]) => readonly OpenDecision[],
): Decided {
  const open = decided.get(subject) ?? [];
  const changed = change(open);
  const isUnchanged = changed.length === open.length && changed.every((entry, i) => entry === open[i]);
  return isUnchanged ? decided : withEntry(decided, subject, changed);
}

/** The decisions of another DC count as begun, so this node never records them as withdrawn. */
function followOtherDc(previous: Decided, decisions: readonly Decision[]): Decided {
  let decided = previous;
  for (const entry of splitBySubject(decisions)) {
    decided = changeOpen(decided, entry.subject, open =>
      entry.decision.isWithdrawn ? [] : [...open.slice(-MAX_OPEN_DECISIONS), { ...entry, hasBegun: true }],
    );
  }
  return decided;
}

/** After a successful fencing, the next decision to fence that node is a new one. */
const followFencing = (decided: Decided, node: string): Decided =>
  changeOpen(decided, node, open => open.filter(({ decision }) => decision.action !== 'fence'));

/**
 * Any result shows that the decisions for its resource have begun. After a failure on its target, the same decision is a new attempt.
 * A failed stop or demotion is the exception: it ends no decision.
 */
function followResult(decided: Decided, result: EventOfKind<'result'>): Decided {
  const endsDecision = result.outcome === 'failed' && !/^(?:demote|stop)$/.test(result.operation);
  return changeOpen(decided, result.resource, open =>
    open
      .filter(({ decision: { from, to } }) => !(endsDecision && (to ?? from) === result.node))
      .map(entry => (entry.hasBegun ? entry : { ...entry, hasBegun: true })),
  );
}
