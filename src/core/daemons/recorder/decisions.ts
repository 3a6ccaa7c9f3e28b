/**
 * Events of the DC: the decisions of each transition that it starts. A transition that replaces an
 * aborted one repeats most decisions, and each recheck repeats the blocked ones: only the changes are events.
 */

import { withEntry } from '../../base/map-edits.ts';
import { updateState } from '../../base/turn.ts';
import type { ClusterEvent, Decision } from '../../events/event.ts';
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

/** For one subject; a clone has some for each instance. */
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

export function noteTransition(turn: Turn, transition: number): void {
  const { computation } = turn.state;
  if (computation?.result === undefined) return;
  const { version, result } = computation;
  const { graph, problems } = result;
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

/** The decisions of a transition with probes wait until these have confirmed them, or their actions begin. `active` is the transition of the DC. */
export function reportConfirmedDecisions(turn: Turn, active: ActiveTransition | undefined): void {
  const { unreported } = turn.state;
  if (unreported === undefined) return;
  const transition = active?.graph.id === unreported.transition ? active : undefined;
  if (!unreported.awaitsProbes || (transition !== undefined && isConfirmed(transition))) {
    updateState(turn, { unreported: undefined });
    reportDecisions(turn, { ...unreported, awaitsProbes: false }, transition);
  } else if (transition === undefined) {
    updateState(turn, { unreported: undefined });
  } else {
    const running = listRunningChanges(transition);
    if (running.every(id => unreported.running.has(id))) return;
    updateState(turn, { unreported: { ...unreported, running: new Set(running) } });
    reportDecisions(turn, unreported, transition);
  }
}

export function noteInput(turn: Turn, transition: number, file: string): void {
  const { unreported, recordedTransition } = turn.state;
  if (transition === recordedTransition)
    reportFact(turn, { kind: 'input', transition, file }, { isUrgent: false });
  else if (transition === unreported?.transition)
    updateState(turn, { unreported: { ...unreported, inputFile: file } });
}

function reportDecisions(
  turn: Turn,
  { transition, version, result, awaitsProbes, inputFile }: UnreportedTransition,
  active: ActiveTransition | undefined,
): void {
  const { decided, recordedTransition } = turn.state;
  const { graph } = result;
  const planned = omitAttempts(turn.state.cib, result.decisions ?? []);
  const isProvisional = createProvisionalTest(graph, active, { awaitsProbes });
  const all = planned.map(decision => ({
    ...decision,
    subjects: decision.subjects.filter(subject => !isProvisional(decision, subject)),
  }));
  const provisional = new Set(
    planned.flatMap(decision => decision.subjects.filter(subject => isProvisional(decision, subject))),
  );
  const subjects = new Set(planned.flatMap(({ subjects }) => subjects));
  const dropped = [...decided].flatMap(([subject, open]) =>
    subjects.has(subject) ? [] : open.filter(entry => isUnused(turn, entry)),
  );
  const decisions = [
    ...[...Map.groupBy(dropped, ({ decision }) => decision)].map(([decision, entries]) => ({
      ...decision,
      ...{ subjects: entries.map(({ subject }) => subject), reasons: [], isWithdrawn: true },
    })),
    ...all.flatMap(decision => selectNews(decision, decided)),
  ];
  const open = splitBySubject(all).map(
    entry =>
      decided.get(entry.subject)?.find(({ decision }) => isRepetition(decision, entry.decision)) ?? entry,
  );
  const kept = [...provisional].flatMap(subject => decided.get(subject) ?? []);
  updateState(turn, { decided: Map.groupBy(new Set([...kept, ...open]), ({ subject }) => subject) });
  if (decisions.length > 0) {
    updateState(turn, { recordedTransition: transition });
    reportFact(turn, { kind: 'decision', transition, cibVersion: version, decisions });
    if (inputFile !== undefined && recordedTransition !== transition) noteInput(turn, transition, inputFile);
  }
  if (graph.synapses.every(({ actions }) => actions.every(({ kind }) => kind === 'pseudo_event'))) {
    updateState(turn, { isSettled: true });
    reportEnd(turn);
  }
}

function selectNews(decision: Decision, decided: Turn['state']['decided']): readonly Decision[] {
  const listEarlier = (subject: string) => decided.get(subject)?.map(entry => entry.decision) ?? [];
  const subjects = decision.subjects.filter(
    subject => !listEarlier(subject).some(earlier => isRepetition(earlier, decision)),
  );
  if (subjects.length === 0) return [];
  const formerTargets = new Set(
    subjects.map(subject =>
      listEarlier(subject)
        .filter(earlier => !earlier.isBlocked && earlier.action !== 'start')
        .map(findTarget)
        .find(Boolean),
    ),
  );
  const [formerTarget] = formerTargets;
  const isRedirected =
    decision.action === 'start' &&
    !decision.isBlocked &&
    formerTargets.size === 1 &&
    formerTarget !== undefined;
  const reasons = isRedirected ? [`in place of the start on ${formerTarget}`] : decision.reasons;
  return [{ ...decision, subjects, reasons: reasons.map(text => toPrintableLine(text)) }];
}

/** Whether the cluster has done nothing for a decision. A fencing ends the resources of its node without any result. */
function isUnused(
  { state: { cib, goneNodes } }: Turn,
  { decision, subject, hasBegun }: OpenDecision,
): boolean {
  if (
    hasBegun ||
    decision.isBlocked ||
    cib === undefined ||
    /^(?:block|fence|unfence)$/.test(decision.action)
  )
    return false;
  if (goneNodes.has(decision.from ?? '') && decision.to === undefined) return false;
  return !listNodeStates(cib).some(state => {
    const history = findHistory(state, subject);
    return (
      history !== undefined &&
      readOperationRecords(history).some(record => isPending(record) && record.interval === 0)
    );
  });
}

/** Each node follows the decisions and their results, so that a new DC repeats none. After a failure, the same decision is a new attempt. */
export function followDecisions(turn: Turn, events: readonly ClusterEvent[]): void {
  const isOfOtherDc = ({ author }: ClusterEvent): boolean => author !== turn.env.node.name;
  let decided: ReadonlyMap<string, readonly OpenDecision[]> | undefined;
  const update = (
    subject: string,
    change: (open: readonly OpenDecision[]) => readonly OpenDecision[],
  ): void => {
    const open = (decided ?? turn.state.decided).get(subject) ?? [];
    const changed = change(open);
    if (changed.length === open.length && changed.every((entry, i) => entry === open[i])) return;
    decided = withEntry(decided ?? turn.state.decided, subject, changed);
  };
  for (const event of events) {
    if (event.kind === 'settled' && isOfOtherDc(event)) decided = new Map();
    else if (event.kind === 'decision' && isOfOtherDc(event))
      for (const entry of splitBySubject(event.decisions))
        update(entry.subject, open =>
          entry.decision.isWithdrawn
            ? []
            : [...open.slice(-MAX_OPEN_DECISIONS), { ...entry, hasBegun: true }],
        );
    else if (event.kind === 'fencing' && event.failure === undefined)
      update(event.node, open => open.filter(({ decision }) => decision.action !== 'fence'));
    else if (event.kind === 'result') {
      const isOver = ({ decision: { from, to } }: OpenDecision): boolean =>
        event.outcome === 'failed' &&
        !/^(?:demote|stop)$/.test(event.operation) &&
        (to ?? from) === event.node;
      update(event.resource, open =>
        open.flatMap(entry => (isOver(entry) ? [] : entry.hasBegun ? entry : { ...entry, hasBegun: true })),
      );
    }
  }
  if (decided !== undefined) updateState(turn, { decided });
}
