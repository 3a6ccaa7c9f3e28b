/**
 * One alert when the cluster has dealt with an incident, and one when the incident is resolved. Every node follows the incidents in its
 * own record, and only the first one in the rank runs the agents. So a new DC continues without a message, and repeats no alert.
 * The record also has the alerts, so that those of another partition, or from before a restart, are resolved, too.
 */

import { formatList } from '../../base/text.ts';
import { addDuration, type Instant, milliseconds } from '../../base/time.ts';
import { updateState } from '../../base/turn.ts';
import { readAlerts } from '../../cib/alerts.ts';
import { findNotesElement, RETRIES } from '../../cib/healing-notes.ts';
import { SERVICE_NOTES } from '../../cib/service-notes.ts';
import type { RecordedAbsence } from '../../events/absences.ts';
import { type ClusterEvent, type EventOfKind, listSubjects } from '../../events/event.ts';
import { listRecordedIncidents, type RecordedIncident } from '../../events/incidents.ts';
import { describeIncident, formatIncident, formatSection } from '../../events/story.ts';
import {
  describeCause,
  describeCost,
  describeFencings,
  describeLaterFailure,
  findLosses,
  isFault,
  isResolved,
  type Losses,
  listAffected,
  listCountedAbsences,
  listLastFencings,
  listPrimitives,
  listTroubles,
} from '../../events/trouble.ts';
import { listOpenBegins, QUORUM_WAIT } from '../../events/weaknesses.ts';
import { formatTimestamp } from '../../model/iso8601.ts';
import type { XmlElement } from '../../xml/element.ts';
import { createAlerts } from '../alerts.ts';
import { hostNow, ruleTime } from '../host-clock.ts';
import { isInTrouble } from './service-states.ts';
import { isOnline, listNodeStates, nameOf } from './services.ts';
import {
  type AlertedIncident,
  type IncidentWatch,
  listKnownEvents,
  reportFact,
  type State,
  type Turn,
} from './state.ts';

/** The record is read at most this often. An incident is complete after this time without an event. */
const CHECK_INTERVAL_MS = 2000;
/** A fencing that keeps failing, for example, does not delay the alert for longer. */
const MAX_DELAY_MS = 30_000;
/** Agents run in parallel: the second alert must not overtake the first. */
const MIN_GAP_MS = 5000;
const MAX_STORY_LINES = 100;
/** Linux limits a variable to 128 KiB. */
const MAX_STORY_LENGTH = 20_000;

/** Ends each step. `before` is the state at its begin. */
export function watchIncidents(turn: Turn, before: State): void {
  const { cib, record, incidents } = turn.state;
  const isUnchanged =
    record === before.record &&
    [RETRIES, SERVICE_NOTES].every(
      name => findNotesElement(cib, name) === findNotesElement(before.cib, name),
    );
  if (cib === undefined || (isUnchanged && before.cib !== undefined)) return;
  if (!readAlerts(cib, ruleTime(turn.env)).some(({ kinds }) => kinds.has('incident'))) {
    if (incidents !== undefined) updateState(turn, { incidents: undefined });
    return;
  }
  const watch = incidents ?? {
    since: Math.max(hostNow(turn.env) * 1000, turn.state.lastOrder),
    alerted: new Map(),
    checkAt: undefined,
  };
  if (watch.checkAt === undefined)
    updateState(turn, { incidents: { ...watch, checkAt: findNextCheck(turn) } });
}

const findNextCheck = ({ env }: Turn): Instant => addDuration(env.now, milliseconds(CHECK_INTERVAL_MS));

/** An incident with trouble, as it is now. */
interface Finding {
  readonly incident: RecordedIncident;
  readonly troubles: readonly ClusterEvent[];
  readonly losses: Losses;
  /** The cluster has no further action to run. */
  readonly isSettled: boolean;
  readonly isWell: boolean;
}

export function sendDueAlerts(turn: Turn): void {
  const { cib, record, incidents: watch } = turn.state;
  if (cib === undefined || watch?.checkAt === undefined || watch.checkAt > turn.env.now) return;
  const now = hostNow(turn.env);
  const incidents = listRecordedIncidents(record.events);
  const alerted = new Map<string, AlertedIncident>();
  let isWaiting = false;
  for (const incident of incidents) {
    const troubles = listTroubles(incident);
    const last = troubles.at(-1);
    if (last === undefined) continue;
    const known = troubles.map(({ id }) => watch.alerted.get(id)).findLast(Boolean);
    const isOver = known?.isResolved === true && watch.alerted.has(last.id);
    const entry = isOver ? known : advance(turn, judgeIncident(turn, cib, incident), known, watch);
    isWaiting ||=
      entry === undefined || (!entry.isResolved && isRecent(Math.max(entry.time, incident.end), now));
    const remembered = entry ?? known;
    if (remembered !== undefined)
      for (const { id } of troubles)
        if (entry !== undefined || watch.alerted.has(id)) alerted.set(id, remembered);
  }
  const followed = new Set([...alerted.values()].flatMap(({ id, isResolved }) => (isResolved ? [] : id)));
  const hasOthers = resolveOtherAlerts(turn, cib, { incidents, followed });
  const checkAt = isWaiting || hasOthers ? findNextCheck(turn) : undefined;
  updateState(turn, { incidents: { ...watch, alerted, checkAt } });
}

/** Whether the passing of time alone can still make an alert due. */
const isRecent = (time: number, now: Instant): boolean => now - time < MAX_DELAY_MS;

/** A time far in the future is from a clock that was wrong, and must not hold an alert back. */
const hasPassed = (durationMs: number, since: Instant, { env }: Turn): boolean =>
  Math.abs(hostNow(env) - since) >= durationMs;

function judgeIncident(turn: Turn, cib: XmlElement, incident: RecordedIncident): Finding {
  const { record, membership } = turn.state;
  const troubles = listTroubles(incident);
  const last = troubles.at(-1);
  const lastEnd = record.events.findLast(({ kind }) => kind === 'settled')?.order ?? 0;
  // Some faults start no transition, such as the failure of a fencing that an administrator has requested.
  const awaitsScheduler = last !== undefined && last.kind !== 'weakness' && last.order > lastEnd;
  const isSettled =
    incident.isComplete && hasPassed(awaitsScheduler ? MAX_DELAY_MS : CHECK_INTERVAL_MS, incident.end, turn);
  const losses = findLosses(incident, record.events);
  // The reader of an alert takes it for the present state, and a service that has returned can be down again for a later incident.
  const failedAgain = listKnownEvents(turn)
    // The record has such a failure only with the next batch, and the notes of the DC after its next run of the scheduler.
    .filter(
      event => event.order > Math.max(lastEnd, last?.order ?? 0) && event.kind === 'result' && isFault(event),
    )
    .flatMap(listPrimitives);
  const isServed =
    membership?.quorate === true &&
    !listAffected(incident).some(id => isInTrouble(cib, id) || failedAgain.includes(id));
  const isWell = isSettled && isServed && isResolved(incident, record.events, losses);
  return { incident, troubles, losses: omitOnlineNodes(losses, cib), isSettled, isWell };
}

/** Resolves the open alerts of the record that this node has not `followed`. Returns whether it must check again. */
function resolveOtherAlerts(
  turn: Turn,
  cib: XmlElement,
  {
    incidents,
    followed,
  }: { readonly incidents: readonly RecordedIncident[]; readonly followed: ReadonlySet<string> },
): boolean {
  let isWaiting = false;
  for (const [id, { state, time }] of indexLastAlerts(turn)) {
    if (state === 'resolved' || followed.has(id)) continue;
    const incident = incidents.find(({ events }) => events.some(event => event.id === id));
    if (incident === undefined) continue;
    const finding = judgeIncident(turn, cib, incident);
    if (finding.isWell && hasPassed(MIN_GAP_MS, time, turn))
      sendAlert(turn, finding, { id, state: 'resolved' });
    else isWaiting ||= isRecent(Math.max(time, incident.end), hostNow(turn.env));
  }
  return isWaiting;
}

/** A node is online a moment before the record has its join. */
function omitOnlineNodes(losses: Losses, cib: XmlElement): Losses {
  const offline = listNodeStates(cib).filter(state => !isOnline(state));
  return { ...losses, nodes: offline.map(nameOf).filter(name => losses.nodes.includes(name)) };
}

/** The events of another partition arrive when the split is over. That partition has sent its own alerts. */
function isOfEndedSplit(
  { env, state }: Turn,
  trouble: ClusterEvent,
  known: AlertedIncident | undefined,
): boolean {
  if (trouble.kind === 'lost') return known !== undefined && !trouble.observers.includes(env.node.name);
  return (
    trouble.kind === 'weakness' && trouble.weakness === QUORUM_WAIT && state.membership?.quorate === true
  );
}

/** Sends the alert that is due. Returns `undefined` while a trouble waits for its alert. */
function advance(
  turn: Turn,
  finding: Finding,
  known: AlertedIncident | undefined,
  { since }: IncidentWatch,
): AlertedIncident | undefined {
  const { incident, troubles, losses, isSettled, isWell } = finding;
  const now = hostNow(turn.env);
  const missing = Object.values(losses).flat();
  // The services that depend on an unstable one come and go with it.
  const followers = incident.unstable.length === 0 ? [] : incident.absences.map(({ resource }) => resource);
  // A fencing can time out long after the first alert, and then needs a person.
  const unfenced = listLastFencings(incident.events).flatMap(({ node, failure }) =>
    failure === undefined ? [] : `fencing ${node}`,
  );
  // A service that fails during a long incident counts, even if it is back at once.
  const lost = [
    ...new Set([
      ...missing,
      ...followers,
      ...unfenced,
      ...troubles.flatMap(trouble => listSubjects(trouble).slice(0, 1)),
    ]),
  ];
  const id = known?.id ?? troubles[0]?.id ?? '';
  const fresh = troubles.find(
    trouble => trouble.order > (known?.order ?? since) && !isOfEndedSplit(turn, trouble, known),
  );
  const order = Math.max(since, troubles.at(-1)?.order ?? 0);
  // The node that ran the agents then has reported this incident, unless no alert was configured.
  if (known === undefined && fresh === undefined)
    return { id, time: now, order, lost, isResolved: missing.length === 0 };
  const isWorse = known === undefined || known.isResolved || lost.some(name => !known.lost.includes(name));
  if (fresh !== undefined && isWorse) {
    if (!isSettled && !hasPassed(MAX_DELAY_MS, fresh.time, turn)) return undefined;
    // The other side of a split may fence this node in a moment. An alert that is not on the disk by then would stay open.
    const mayBeFenced = !isSettled || turn.state.membership?.quorate !== true;
    if (mayBeFenced && recordAlert(turn, id, 'open')) return undefined;
    sendAlert(turn, finding, { id, state: 'open' });
    return { id, time: now, order, lost, isResolved: false };
  }
  if (known === undefined || known.isResolved || !isWell || !hasPassed(MIN_GAP_MS, known.time, turn))
    return known;
  sendAlert(turn, finding, { id, state: 'resolved' });
  return { id, time: now, order, lost, isResolved: true };
}

/** Returns whether that has added an event. */
function recordAlert(turn: Turn, incident: string, state: 'open' | 'resolved'): boolean {
  const isNew = turn.state.rank === 0 && indexLastAlerts(turn).get(incident)?.state !== state;
  if (isNew) reportFact(turn, { kind: 'alert', incident, state });
  return isNew;
}

const indexLastAlerts = (turn: Turn): ReadonlyMap<string, EventOfKind<'alert'>> =>
  new Map(
    listKnownEvents(turn)
      .filter(event => event.kind === 'alert')
      .map(alert => [alert.incident, alert]),
  );

function sendAlert(
  turn: Turn,
  { incident, losses }: Finding,
  { id, state }: { readonly id: string; readonly state: 'open' | 'resolved' },
): void {
  const { cib, rank, record, membership } = turn.state;
  if (rank > 0) return;
  recordAlert(turn, id, state);
  // An agent can print a secret, and an alert leaves the cluster.
  const events = incident.events.flatMap((event): RecordedIncident['events'] => {
    if (event.kind !== 'result') return event.kind === 'output' ? [] : [event];
    const { errorLine: _, ...result } = event;
    return [result];
  });
  const story = describeIncident({ ...incident, events });
  const text = formatIncident({ ...story, inputs: [] }, time =>
    formatTimestamp(time, turn.env.host.zoneOffset),
  );
  const missing = losses.nodes.length > 0 && `${formatList(losses.nodes)} not back yet`;
  const unreachable = cib === undefined || membership?.quorate ? [] : listUnreachable(incident, cib);
  const absences = [...listCountedAbsences(incident, record.events), ...unreachable];
  const summary = [
    describeCause({ ...incident, events }),
    describeLaterFailure(incident),
    ...describeFencings(incident),
    describeCost({ ...incident, absences: membership?.quorate ? absences : absences.map(doubt) }),
    missing,
  ]
    .filter(Boolean)
    .join('; ');
  const event = {
    kind: 'incident',
    node: turn.env.node.name,
    id,
    state,
    summary,
    story: shorten(text + formatAdvice(events)),
  } as const;
  turn.effects.push(...createAlerts(cib, event, turn.env));
}

/** Further lines of the story: the remedies for the problems that last. */
const formatAdvice = (events: readonly ClusterEvent[]): string =>
  formatSection('next', [...new Set(listOpenBegins(events).flatMap(({ advice }) => advice ?? []))]).join('');

/** The record has no absence for a loss without quorum, because the author may be the isolated side. */
function listUnreachable({ events }: RecordedIncident, cib: XmlElement): readonly RecordedAbsence[] {
  const online = listNodeStates(cib).filter(isOnline).map(nameOf);
  return events.flatMap(cause =>
    cause.kind === 'lost' && !cause.hasQuorum && !online.includes(cause.node)
      ? cause.services.map(({ resource, since }) => ({ resource, from: since, cause }))
      : [],
  );
}

/** Another partition may run the services that this one has stopped. */
const doubt = (absence: RecordedAbsence): RecordedAbsence => ({ ...absence, isUncertain: true });

/** The end of a story has the downtimes. */
function shorten(text: string): string {
  const lines = text.split('\n');
  const half = MAX_STORY_LINES / 2;
  const gap = `           … ${lines.length - MAX_STORY_LINES} more lines; "crm history story" shows all`;
  const kept = lines.length > MAX_STORY_LINES ? [...lines.slice(0, half), gap, ...lines.slice(-half)] : lines;
  return kept.join('\n').slice(0, MAX_STORY_LENGTH);
}
