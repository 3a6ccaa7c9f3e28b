/**
 * One alert when the cluster has dealt with an incident, and one when the incident is resolved. Every node follows the incidents in its
 * own record, and only the first one in the rank runs the agents. So a new DC continues without a message, and repeats no alert.
 * An open incident gets a further alert for a further loss, such as that of another service or node (`listLost`).
 * The record also has the alerts, so that those of another partition, or from before a restart, are resolved, too.
 */

import { addDuration, type Instant, milliseconds } from '../../base/time.ts';
import { updateState } from '../../base/turn.ts';
import { readAlerts } from '../../cib/alerts.ts';
import { findNotesElement, RETRIES } from '../../cib/healing-notes.ts';
import { SERVICE_NOTES } from '../../cib/service-notes.ts';
import type { RecordedAbsence } from '../../events/absences.ts';
import { type ClusterEvent, type EventOfKind, listSubjects } from '../../events/event.ts';
import { listRecordedIncidents, type RecordedIncident } from '../../events/incidents.ts';
import { formatSubject } from '../../events/subject.ts';
import {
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
import { QUORUM_WAIT } from '../../events/weaknesses.ts';
import { formatTimestamp } from '../../model/iso8601.ts';
import type { XmlElement } from '../../xml/element.ts';
import { createAlerts } from '../alerts.ts';
import { hostNow, ruleTime } from '../host-clock.ts';
import { formatAlertStory } from './alert-story.ts';
import { findStalledAuthor } from './own-stall.ts';
import { isInTrouble, isOnProbation } from './service-states.ts';
import { isOnline, listNodeStates, nameOf } from './services.ts';
import {
  type AlertedIncident,
  type IncidentWatch,
  listKnownEvents,
  reportFact,
  type State,
  type Turn,
} from './state.ts';
import { awaitAdvice } from './weaknesses.ts';

/** The record is read at most this often. An incident is complete after this time without an event. */
const CHECK_INTERVAL_MS = 2000;
/** A fencing that keeps failing, for example, does not delay the alert for longer. */
const MAX_DELAY_MS = 30_000;
/** An agent can end before its mail is delivered: the second alert must not overtake the first. */
const MIN_GAP_MS = 5000;

/** Ends each step: plans a check of the incidents if they can have changed. `before` is the state at the begin of the step. */
export function watchIncidents(turn: Turn, before: State): void {
  const { cib, record, incidents } = turn.state;
  if (cib === undefined) return;

  // Only the record and the notes of the DC change an incident. But the watch begins with the first CIB.
  const isUnchanged =
    record === before.record &&
    [RETRIES, SERVICE_NOTES].every(
      name => findNotesElement(cib, name) === findNotesElement(before.cib, name),
    );
  if (isUnchanged && before.cib !== undefined) return;

  // Without an alert that selects incidents, the checks would read the record for nothing.
  const hasRecipient = readAlerts(cib, ruleTime(turn.env)).some(({ kinds }) => kinds.has('incident'));
  if (!hasRecipient) {
    if (incidents !== undefined) updateState(turn, { incidents: undefined });
    return;
  }

  // A new watch begins now, so that the old incidents of the record get no alert. Their orders can be ahead of this clock.
  const watch = incidents ?? {
    since: Math.max(hostNow(turn.env) * 1000, turn.state.lastOrder),
    alerted: new Map(),
    checkAt: undefined,
  };

  // A planned check keeps its time. Otherwise a steady flow of events would postpone it for ever.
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
  /** The incident is over: its services run, and its nodes are back. */
  readonly isWell: boolean;
}

/** Checks all incidents of the record, if that is due, and sends their alerts. */
export function sendDueAlerts(turn: Turn): void {
  const { cib, record, incidents: watch } = turn.state;
  if (cib === undefined || watch?.checkAt === undefined || watch.checkAt > turn.env.now) return;

  const incidents = listRecordedIncidents(record.events);
  const alerted = new Map<string, AlertedIncident>();
  let needsNextCheck = false;

  for (const incident of incidents) {
    const troubles = listTroubles(incident);
    const last = troubles.at(-1);
    // An incident without a trouble is routine work, and gets no alert.
    if (last === undefined) continue;

    // An incident that was resolved, and has had no trouble since, needs no further look.
    const lastAlert = troubles.map(({ id }) => watch.alerted.get(id)).findLast(Boolean);
    const isOver = lastAlert?.isResolved === true && watch.alerted.has(last.id);
    const alert = isOver
      ? lastAlert
      : sendNextAlert(turn, judgeIncident(turn, cib, incident), lastAlert, watch);

    if (alert === undefined) {
      // A new trouble waits for its alert. It gets no entry, so that it still counts as new at the next check.
      needsNextCheck = true;
      for (const { id } of troubles)
        if (lastAlert !== undefined && watch.alerted.has(id)) alerted.set(id, lastAlert);
    } else {
      needsNextCheck ||= !alert.isResolved && mayEndUnseen(turn, incident, alert.time);
      for (const { id } of troubles) alerted.set(id, alert);
    }
  }

  const followed = new Set([...alerted.values()].flatMap(({ id, isResolved }) => (isResolved ? [] : id)));
  const hasWaitingOthers = resolveOtherAlerts(turn, cib, { incidents, followed });

  // Otherwise only a change can make an alert due, and `watchIncidents` plans the check then.
  const awaitsAdvice = turn.state.weaknesses?.awaitedSince !== undefined;
  const checkAt = needsNextCheck || hasWaitingOthers || awaitsAdvice ? findNextCheck(turn) : undefined;
  updateState(turn, { incidents: { ...watch, alerted, checkAt } });
}

/** Whether the passing of time alone can still make an alert due for an open incident. */
const mayEndUnseen = (turn: Turn, incident: RecordedIncident, alertedAt: Instant): boolean =>
  hostNow(turn.env) - Math.max(alertedAt, incident.end) < MAX_DELAY_MS || awaitsProbation(turn, incident);

/** A time far in the future is from a clock that was wrong, and must not hold an alert back. */
const hasPassed = (durationMs: number, since: Instant, { env }: Turn): boolean =>
  Math.abs(hostNow(env) - since) >= durationMs;

/** A program that dies some seconds after each start also looks well after its first recovery. No event marks the end of this wait. */
const awaitsProbation = ({ state: { cib }, env }: Turn, incident: RecordedIncident): boolean =>
  cib !== undefined && listAffected(incident).some(id => isOnProbation(cib, id, hostNow(env)));

/** Whether the cluster has dealt with an incident, and whether that is over. */
function judgeIncident(turn: Turn, cib: XmlElement, incident: RecordedIncident): Finding {
  const { record, membership } = turn.state;
  const troubles = listTroubles(incident);
  const last = troubles.at(-1);
  const settledOrder = record.events.findLast(({ kind }) => kind === 'settled')?.order ?? 0;

  // A trouble after the last event `settled` waits for the scheduler, but not for ever. Some faults start no transition, such as the
  // failure of a fencing that an administrator has requested. A weakness starts none either, and so does not wait.
  const awaitsScheduler = last !== undefined && last.kind !== 'weakness' && last.order > settledOrder;
  const quietMs = awaitsScheduler ? MAX_DELAY_MS : CHECK_INTERVAL_MS;

  // An incident is complete when the cluster has no action left for it. The quiet time lets its last events arrive.
  const isSettled = incident.isComplete && hasPassed(quietMs, incident.end, turn);

  // The reader of an alert takes it for the present state, and a service that has returned can be down again for a later incident.
  // The record has such a failure only with the next batch, and the notes of the DC after its next run of the scheduler.
  const judgedOrder = Math.max(settledOrder, last?.order ?? 0);
  const failedAgain = listKnownEvents(turn)
    .filter(event => event.order > judgedOrder && event.kind === 'result' && isFault(event))
    .flatMap(listPrimitives);

  // Without quorum, this node cannot judge the services.
  const isServed =
    membership?.quorate === true &&
    !listAffected(incident).some(id => isInTrouble(cib, id) || failedAgain.includes(id));

  const losses = findLosses(incident, record.events);
  const isWell =
    isSettled && isServed && !awaitsProbation(turn, incident) && isResolved(incident, record.events, losses);
  return { incident, troubles, losses: omitOnlineNodes(losses, cib), isSettled, isWell };
}

/**
 * Resolves the open alerts of the record that this node has not `followed`:
 * those of another partition, or from before a restart. Returns whether it must check again.
 */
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

    // The record may lack the events of the incident, and nothing then shows that it is over.
    const incident = incidents.find(({ events }) => events.some(event => event.id === id));
    if (incident === undefined) continue;

    const finding = judgeIncident(turn, cib, incident);
    if (finding.isWell && hasPassed(MIN_GAP_MS, time, turn) && awaitAdvice(turn))
      sendAlert(turn, finding, { id, state: 'resolved' });
    else isWaiting ||= mayEndUnseen(turn, incident, time);
  }
  return isWaiting;
}

/** A node is online a moment before the record has its join. */
function omitOnlineNodes(losses: Losses, cib: XmlElement): Losses {
  const offline = listNodeStates(cib).filter(state => !isOnline(state));
  return { ...losses, nodes: offline.map(nameOf).filter(name => losses.nodes.includes(name)) };
}

/** Whether a trouble is the view of another partition. Its events arrive when the split is over, and it has sent its own alerts. */
function isOfEndedSplit(
  { env, state }: Turn,
  trouble: ClusterEvent,
  lastAlert: AlertedIncident | undefined,
): boolean {
  // A loss can still cause the first alert of its incident, also if only another node has observed the loss.
  if (trouble.kind === 'lost') return lastAlert !== undefined && !trouble.observers.includes(env.node.name);
  return (
    trouble.kind === 'weakness' && trouble.weakness === QUORUM_WAIT && state.membership?.quorate === true
  );
}

/** The names that an incident has cost so far. A further one is worth another alert. */
function listLost({ incident, troubles, losses }: Finding): readonly string[] {
  // A crash loop is worse than its first crash. The services that depend on an unstable one come and go with it, so they do not count.
  const unstable = incident.unstable.map(id => `unstable ${id}`);
  const services = unstable.length === 0 ? losses.services : unstable;

  // A fencing can time out long after the first alert, and then needs a person.
  const unfenced = listLastFencings(incident.events).flatMap(({ node, failure }) =>
    failure === undefined ? [] : `fencing ${node}`,
  );

  // A service that fails during a long incident counts, even if it is back at once.
  const failed = troubles.flatMap(trouble => listSubjects(trouble).slice(0, 1));
  return [...new Set([...services, ...losses.nodes, ...losses.weaknesses, ...unfenced, ...failed])];
}

/** Sends the alert that is due for an incident, if any. Returns its last alert after that, or `undefined` while a new trouble waits for one. */
function sendNextAlert(
  turn: Turn,
  finding: Finding,
  lastAlert: AlertedIncident | undefined,
  { since }: IncidentWatch,
): AlertedIncident | undefined {
  const { troubles, losses, isSettled, isWell } = finding;
  const id = lastAlert?.id ?? troubles[0]?.id ?? '';
  const lost = listLost(finding);
  const order = Math.max(since, troubles.at(-1)?.order ?? 0);
  const alert = { id, time: hostNow(turn.env), order, lost };
  const newTrouble = troubles.find(
    trouble => trouble.order > (lastAlert?.order ?? since) && !isOfEndedSplit(turn, trouble, lastAlert),
  );

  // The incident is older than this watch. The node that ran the agents then has reported it, unless no alert was configured.
  // If a service or a node is still missing, the incident counts as open, so that its end gets an alert.
  if (lastAlert === undefined && newTrouble === undefined)
    return { ...alert, isResolved: Object.values(losses).flat().length === 0 };

  // An open incident gets a further alert only for a further loss, and not for each repetition of its failure.
  const isWorse =
    lastAlert === undefined || lastAlert.isResolved || lost.some(name => !lastAlert.lost.includes(name));
  if (newTrouble !== undefined && isWorse) {
    // The alert waits for the end of the recovery, so that it has the whole story. That wait has a limit.
    // A node without messages finishes no recovery.
    const isStall = findStalledAuthor(finding.incident) !== undefined;
    const isReady = isStall || isSettled;
    if (!isReady && !hasPassed(MAX_DELAY_MS, newTrouble.time, turn)) return undefined;

    // The other side of a split may fence this node in a moment. An alert that is not on the disk by then would stay open.
    // So without quorum, or with work left, it is recorded first, and sent at the next check.
    // `recordAlert` returns false at that check.
    const mayBeFenced = !isSettled || turn.state.membership?.quorate !== true;
    if (mayBeFenced && isSender(turn, finding.incident) && recordAlert(turn, id, 'open')) return undefined;

    if (!awaitAdvice(turn)) return undefined;
    sendAlert(turn, finding, { id, state: 'open' });
    return { ...alert, isResolved: false };
  }

  // Only an open alert is resolved, and not so soon that the two alerts could change places.
  const isOpen = lastAlert !== undefined && !lastAlert.isResolved;
  if (!isOpen || !isWell || !hasPassed(MIN_GAP_MS, lastAlert.time, turn)) return lastAlert;
  if (!awaitAdvice(turn)) return lastAlert;
  sendAlert(turn, finding, { id, state: 'resolved' });
  return { ...alert, isResolved: true };
}

/** Adds the event for an alert of this node, unless the record has it. Returns whether it was added. */
function recordAlert(turn: Turn, incident: string, state: 'open' | 'resolved'): boolean {
  const isNew = indexLastAlerts(turn).get(incident)?.state !== state;
  if (isNew) reportFact(turn, { kind: 'alert', incident, state });
  return isNew;
}

const indexLastAlerts = (turn: Turn): ReadonlyMap<string, EventOfKind<'alert'>> =>
  new Map(
    listKnownEvents(turn)
      .filter(event => event.kind === 'alert')
      .map(alert => [alert.incident, alert]),
  );

/** The first node in the rank sends the alerts, except those of a stall. The other nodes only follow, so that each alert is sent once. */
function isSender({ state, env }: Turn, incident: RecordedIncident): boolean {
  const stalledNode = findStalledAuthor(incident);
  return stalledNode === undefined ? state.rank === 0 : stalledNode === env.node.name;
}

/** Runs the alert agents, if this node is the sender. */
function sendAlert(
  turn: Turn,
  { incident, losses }: Finding,
  { id, state }: { readonly id: string; readonly state: 'open' | 'resolved' },
): void {
  if (!isSender(turn, incident)) return;
  recordAlert(turn, id, state);

  // An agent can print a secret, and an alert leaves the cluster.
  const publicIncident = { ...incident, events: omitAgentOutput(incident.events) };
  const story = formatAlertStory(publicIncident, turn.remedies ?? [], time =>
    formatTimestamp(time, turn.env.host.zoneOffset),
  );

  const absences = listReportedAbsences(turn, incident);
  const summary = formatSubject(publicIncident, { absences, missingNodes: losses.nodes });

  const event = {
    kind: 'incident',
    node: turn.env.node.name,
    id,
    state,
    summary,
    story,
  } as const;
  turn.effects.push(...createAlerts(turn.state.cib, event, turn.env));
}

const omitAgentOutput = (events: RecordedIncident['events']): RecordedIncident['events'] =>
  events.flatMap((event): RecordedIncident['events'] => {
    if (event.kind !== 'result') return event.kind === 'output' ? [] : [event];
    const { errorLine: _, ...result } = event;
    return [result];
  });

/** The downtimes for an alert. Without quorum they include the services of the lost nodes, and all are uncertain. */
function listReportedAbsences({ state }: Turn, incident: RecordedIncident): readonly RecordedAbsence[] {
  const { cib, record, membership } = state;
  const counted = listCountedAbsences(incident, record.events);
  if (membership?.quorate) return counted;

  const unreachable = cib === undefined ? [] : listUnreachable(incident, cib);
  return [...counted, ...unreachable].map(doubt);
}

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
