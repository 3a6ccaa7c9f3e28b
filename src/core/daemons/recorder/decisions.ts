/** Events of the DC: the decisions of each transition that it starts, and the end of its work. */
import type { Decision } from '../../events/event.ts';
import { type Turn, toPrintableLine } from './state.ts';

const identify = ({ action, from, to, isBlocked }: Decision, subject: string): string =>
  `${action} ${subject} ${from} ${to} ${isBlocked}`;

/** When its stop is done, a start remains of a restart or a move. */
const listKeys = (decision: Decision): readonly string[] =>
  decision.subjects.flatMap(subject => [
    identify(decision, subject),
    ...(/^(?:restart|recover|move)$/.test(decision.action)
      ? [
          identify(
            { action: 'start', subjects: [], reasons: [], to: decision.to ?? decision.from ?? '' },
            subject,
          ),
        ]
      : []),
  ]);

/** A transition that replaces an aborted one repeats most of its decisions, and each recheck repeats the blocked ones. */
export function reportDecisions(turn: Turn, transition: number): void {
  const { computation, decided } = turn.state;
  if (computation?.result === undefined) return;
  const { graph, decisions: all = [], problems } = computation.result;
  for (const problem of problems) {
    const level = turn.state.problems.includes(problem) ? 'info' : 'warning';
    turn.effects.push({ kind: 'log', level, text: problem.replace(/^warning: /, '') });
  }
  const decisions = all.flatMap(decision => {
    const subjects = decision.subjects.filter(subject => !decided.has(identify(decision, subject)));
    return subjects.length === 0
      ? []
      : { ...decision, subjects, reasons: decision.reasons.map(text => toPrintableLine(text)) };
  });
  turn.set({
    computation: undefined,
    decided: new Set(all.flatMap(listKeys)),
    problems,
  });
  if (decisions.length > 0) {
    turn.set({ recordedTransition: transition });
    turn.report({ kind: 'decision', transition, cibVersion: computation.version, decisions });
  }
  if (graph.synapses.every(({ actions }) => actions.every(({ kind }) => kind === 'pseudo_event')))
    reportEnd(turn);
}

function reportEnd(turn: Turn): void {
  const { record, outbox, membership } = turn.state;
  const last = [record.events.slice(-2), outbox?.events ?? [], turn.observed]
    .flat()
    .findLast(({ kind }) => kind !== 'input');
  if (last !== undefined && last.kind !== 'settled')
    turn.report({ kind: 'settled', hasQuorum: membership?.quorate === true }, { isUrgent: false });
}

/** After a failure, the same decision is a new attempt. */
export function clearDecisionsAfterFaults(turn: Turn): void {
  const failed = turn.observed.flatMap(event => {
    if (event.kind === 'result') return event.outcome === 'failed' ? event.resource : [];
    return event.kind === 'fencing' && event.failure === undefined ? event.node : [];
  });
  const { decided } = turn.state;
  if (failed.length > 0 && decided.size > 0)
    turn.set({ decided: new Set([...decided].filter(key => !failed.includes(key.split(' ')[1] ?? ''))) });
}
