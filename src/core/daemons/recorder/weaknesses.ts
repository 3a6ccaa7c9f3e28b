/** The DC records the begin and the end of each weakness. It compares with the record, so a new DC continues without a message. */

import { addDuration, earliest, type Instant, milliseconds } from '../../base/time.ts';
import { updateState } from '../../base/turn.ts';
import { listProcedures } from '../../cib/procedure-records.ts';
import {
  type Assessment,
  formatWeaknessId,
  identifyWeakness,
  listWeaknessPeriods,
} from '../../events/weaknesses.ts';
import { hostNow } from '../host-clock.ts';
import { awaitsServing, listNotServing } from './serving.ts';
import { listKnownEvents, reportFact, type Turn, toPrintableLine } from './state.ts';

/** After a switchover, an agent sets the score of the new replica only with its next monitor. */
const PATIENCE_MS = 30_000;
/** A roll has no mark while another host takes it over. */
const PROCEDURE_PATIENCE_MS = 60_000;
const CHECK_INTERVAL = milliseconds(5000);

/** Without an assessment, the last one still counts. */
export function requestWeaknessCheck(
  turn: Turn,
  assessment: Assessment | undefined = turn.state.weaknesses?.assessment,
): void {
  const seenAt = turn.state.weaknesses?.seenAt ?? new Map();
  if (assessment !== undefined)
    updateState(turn, { weaknesses: { assessment, seenAt, checkAt: turn.env.now } });
}

/** A cleanup also deletes the note of a URL check. By this time, the cluster is busy with its probes. */
const NOTE_DELAY = milliseconds(1000);

export function requestLaterCheck(turn: Turn): void {
  const { weaknesses: watch } = turn.state;
  const checkAt = earliest(watch?.checkAt, addDuration(turn.env.now, NOTE_DELAY));
  if (watch !== undefined) updateState(turn, { weaknesses: { ...watch, checkAt } });
}

export function watchWeaknesses(turn: Turn): void {
  const { weaknesses: watch, cib, dc } = turn.state;
  const { now, node } = turn.env;
  if (watch !== undefined && (dc !== node.name || cib === undefined))
    updateState(turn, { weaknesses: undefined });
  if (watch?.checkAt === undefined || watch.checkAt > now || dc !== node.name || cib === undefined) return;
  const procedures = listProcedures(cib, hostNow(turn.env));
  const present = [
    ...watch.assessment.weaknesses.map(weakness => ({ ...weakness, patienceMs: PATIENCE_MS })),
    ...listNotServing(cib).map(weakness => ({ ...weakness, patienceMs: 0 })),
    ...procedures
      .filter(({ state }) => state !== 'running')
      .map(({ command, text }) => ({
        id: formatWeaknessId('procedure', toPrintableLine(command)),
        text: toPrintableLine(text),
        subjects: [],
        patienceMs: PROCEDURE_PATIENCE_MS,
      })),
  ];
  const recorded = listWeaknessPeriods(listKnownEvents(turn)).flatMap(({ begin, end }) =>
    end ? [] : { ...begin, id: identifyWeakness(begin) },
  );
  const awaited = recorded.filter(weakness => awaitsServing(cib, weakness));
  for (const { id, text, subjects } of recorded.filter(weakness => !awaited.includes(weakness))) {
    // A replica that is about to start has no finding either.
    const isHidden = subjects.some(
      subject => !turn.state.isSettled || watch.assessment.unjudged.includes(subject),
    );
    if (!isHidden && !present.some(weakness => weakness.id === id))
      reportFact(turn, { kind: 'weakness', weakness: id, text, subjects, isOver: true });
  }
  const seenAt = new Map<string, Instant>();
  for (const { id, text, subjects, patienceMs } of present) {
    if (recorded.some(event => event.id === id)) continue;
    // The loss of a node has an alert of its own.
    if (id === formatWeaknessId('quorum') && turn.state.goneNodes.size > 0) continue;
    const since = watch.seenAt.get(id) ?? now;
    if (now - since < patienceMs) seenAt.set(id, since);
    else reportFact(turn, { kind: 'weakness', weakness: id, text, subjects });
  }
  const isWaiting = seenAt.size + awaited.length > 0 || procedures.some(({ state }) => state === 'running');
  updateState(turn, {
    weaknesses: { ...watch, seenAt, checkAt: isWaiting ? addDuration(now, CHECK_INTERVAL) : undefined },
  });
}
