/**
 * One alert when the cluster has dealt with an incident, and one when the incident is resolved. Every node follows the incidents in its
 * own record, and only the first one in the rank runs the agents. So a new DC continues without a message, and repeats no alert.
 */

import { formatList } from '../../base/text.ts';
import { addDuration, type Instant, milliseconds } from '../../base/time.ts';
import { updateState } from '../../base/turn.ts';
import { readAlerts } from '../../cib/alerts.ts';
import { idIndexOf } from '../../cib/id-index.ts';
import type { ClusterEvent } from '../../events/event.ts';
import { listRecordedIncidents, type RecordedIncident } from '../../events/incidents.ts';
import { describeIncident, formatIncident } from '../../events/story.ts';
import { describeCause, describeCost, findLosses, type Losses, listTroubles } from '../../events/trouble.ts';
import { formatTimestamp } from '../../model/iso8601.ts';
import { stripInstanceNumber } from '../../model/names.ts';
import type { XmlElement } from '../../xml/element.ts';
import { createAlerts } from '../alerts.ts';
import { hostNow, ruleTime } from '../host-clock.ts';
import { isOnline, listNodeStates, nameOf } from './services.ts';
import type { AlertedIncident, IncidentWatch, State, Turn } from './state.ts';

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
  const isDue = incidents?.checkAt !== undefined && incidents.checkAt <= turn.env.now;
  if (cib === undefined || (!isDue && record === before.record && before.cib !== undefined)) return;
  if (!readAlerts(cib, ruleTime(turn.env)).some(({ kinds }) => kinds.has('incident'))) {
    if (incidents !== undefined) updateState(turn, { incidents: undefined });
    return;
  }
  const watch = incidents ?? { since: hostNow(turn.env), alerted: new Map(), checkAt: undefined };
  if (isDue) checkIncidents(turn, cib, watch);
  else if (watch.checkAt === undefined)
    updateState(turn, { incidents: { ...watch, checkAt: findNextCheck(turn) } });
}

const findNextCheck = ({ env }: Turn): Instant => addDuration(env.now, milliseconds(CHECK_INTERVAL_MS));

/** An incident with trouble, as it is now. */
interface Finding {
  readonly incident: RecordedIncident;
  readonly troubles: readonly ClusterEvent[];
  readonly losses: Losses;
  /** The cluster has done what it can. */
  readonly isSettled: boolean;
}

function checkIncidents(turn: Turn, cib: XmlElement, watch: IncidentWatch): void {
  const { events } = turn.state.record;
  const now = hostNow(turn.env);
  const lastEnd = events.findLast(({ kind }) => kind === 'settled')?.order ?? 0;
  const alerted = new Map<string, AlertedIncident>();
  let isWaiting = false;
  for (const incident of listRecordedIncidents(events)) {
    const troubles = listTroubles(incident);
    const last = troubles.at(-1);
    if (last === undefined) continue;
    const known = troubles.map(({ id }) => watch.alerted.get(id)).findLast(Boolean);
    const isSettled = lastEnd > last.order && incident.isComplete && now - incident.end >= CHECK_INTERVAL_MS;
    const isOver = known?.isResolved === true && watch.alerted.has(last.id);
    const entry = isOver
      ? known
      : advance(
          turn,
          { incident, troubles, isSettled, losses: findPresentLosses(incident, events, cib) },
          known,
          watch,
        );
    isWaiting ||=
      entry === undefined || (!entry.isResolved && now - Math.max(entry.time, incident.end) < MAX_DELAY_MS);
    const remembered = entry ?? known;
    if (remembered !== undefined)
      for (const { id } of troubles)
        if (entry !== undefined || watch.alerted.has(id)) alerted.set(id, remembered);
  }
  const checkAt = isWaiting ? findNextCheck(turn) : undefined;
  updateState(turn, { incidents: { ...watch, alerted, checkAt } });
}

/** A deleted resource and a removed node never return. */
function findPresentLosses(
  incident: RecordedIncident,
  events: readonly ClusterEvent[],
  cib: XmlElement,
): Losses {
  const { services, nodes } = findLosses(incident, events);
  const offline = listNodeStates(cib).filter(state => !isOnline(state));
  return {
    services: services.filter(id => idIndexOf(cib).get(stripInstanceNumber(id)) !== undefined),
    nodes: offline.map(nameOf).filter(name => nodes.includes(name)),
  };
}

/** Sends the alert that is due. Returns `undefined` while a trouble waits for its alert. */
function advance(
  turn: Turn,
  finding: Finding,
  known: AlertedIncident | undefined,
  { since }: IncidentWatch,
): AlertedIncident | undefined {
  const { troubles, losses, isSettled } = finding;
  const now = hostNow(turn.env);
  const lost = [...losses.services, ...losses.nodes];
  const isWell = isSettled && lost.length === 0 && turn.state.membership?.quorate === true;
  const id = known?.id ?? troubles[0]?.id ?? '';
  const fresh = troubles.find(({ time }) => time > (known?.time ?? since));
  // The node that ran the agents then has reported this incident, unless no alert was configured.
  if (known === undefined && fresh === undefined)
    return { id, time: since, lost, isResolved: lost.length === 0 };
  const isWorse = known === undefined || known.isResolved || lost.some(name => !known.lost.includes(name));
  if (fresh !== undefined && isWorse) {
    if (!isSettled && now - fresh.time < MAX_DELAY_MS) return undefined;
    sendAlert(turn, finding, { id, state: 'open' });
    return { id, time: now, lost, isResolved: false };
  }
  if (known === undefined || known.isResolved || !isWell || now - known.time < MIN_GAP_MS) return known;
  sendAlert(turn, finding, { id, state: 'resolved' });
  return { id, time: now, lost, isResolved: true };
}

function sendAlert(
  turn: Turn,
  { incident, losses }: Finding,
  { id, state }: { readonly id: string; readonly state: 'open' | 'resolved' },
): void {
  const { cib, rank } = turn.state;
  if (rank > 0) return;
  // An agent can print a secret, and an alert leaves the cluster.
  const story = describeIncident({
    ...incident,
    events: incident.events.filter(({ kind }) => kind !== 'output'),
  });
  const text = formatIncident({ ...story, inputs: [] }, time =>
    formatTimestamp(time, turn.env.host.zoneOffset),
  );
  const missing = losses.nodes.length > 0 && `${formatList(losses.nodes)} not back yet`;
  const summary = [describeCause(incident), describeCost(incident), missing].filter(Boolean).join('; ');
  const event = {
    kind: 'incident',
    node: turn.env.node.name,
    id,
    state,
    summary,
    story: shorten(text),
  } as const;
  turn.effects.push(...createAlerts(cib, event, turn.env));
}

/** The end of a story has the downtimes. */
function shorten(text: string): string {
  const lines = text.split('\n');
  const half = MAX_STORY_LINES / 2;
  const gap = `           … ${lines.length - MAX_STORY_LINES} more lines; "crm history story" shows all`;
  const kept = lines.length > MAX_STORY_LINES ? [...lines.slice(0, half), gap, ...lines.slice(-half)] : lines;
  return kept.join('\n').slice(0, MAX_STORY_LENGTH);
}
