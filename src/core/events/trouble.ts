/** Which incidents an administrator must hear of, and when they are over. */
import { formatElapsed } from '../base/duration-text.ts';
import { formatList } from '../base/text.ts';
import type { RecordedAbsence } from './absences.ts';
import type { ClusterEvent } from './event.ts';
import { isCause, isScore, type RecordedIncident } from './incidents.ts';
import { describeEvent, formatPrecision, isProblem } from './sentences.ts';

/** A cluster that starts has no quorum at first. If it loses the quorum by a fault, it also loses a node. */
function isFault(event: ClusterEvent): boolean {
  if (event.kind === 'fencing') return event.action !== 'on' || isProblem(event);
  if (event.kind === 'configuration') return event.isDrop === true;
  return (event.kind === 'lost' || event.kind === 'result') && isProblem(event);
}

/** An administrator has changed the configuration, given a command, or started or stopped a node. */
function isIntended(event: ClusterEvent): boolean {
  if (event.kind === 'attribute') return /^(?:shutdown$|standby$|maintenance$|fail-count-)/.test(event.name);
  return (
    event.kind === 'left' || (/^(?:configuration|request|ticket|joined)$/.test(event.kind) && isCause(event))
  );
}

const listInterruptions = ({ absences }: RecordedIncident): readonly RecordedAbsence[] =>
  absences.filter(({ isMigration, hasUnknownBegin }) => !isMigration && !hasUnknownBegin);

/**
 * The faults of an incident. Without any, the events that have ended a service although nobody has asked for that: after the
 * loss of a gateway, for example. Empty for routine work.
 */
export function listTroubles(incident: RecordedIncident): readonly ClusterEvent[] {
  const faults = incident.events.filter(isFault);
  if (faults.length > 0 || incident.events.some(isIntended)) return faults;
  return listInterruptions(incident).map(({ cause }) => cause);
}

/** The services and nodes that an incident has taken away, and that have not returned. */
export interface Losses {
  readonly services: readonly string[];
  readonly nodes: readonly string[];
}

/** `events` is the whole record. */
export function findLosses(incident: RecordedIncident, events: readonly ClusterEvent[]): Losses {
  const hasReturned = (node: string, since: ClusterEvent): boolean =>
    events.some(event => event.kind === 'joined' && event.node === node && event.order > since.order);
  const nodes = incident.events.flatMap(event => {
    // A partition without quorum may itself be the isolated side.
    const isLoss =
      event.kind === 'lost' ? event.hasQuorum : event.kind === 'fencing' && event.action !== 'on';
    return isLoss && 'node' in event && !hasReturned(event.node, event) ? event.node : [];
  });
  return {
    services: incident.absences.flatMap(({ resource, to }) => (to === undefined ? resource : [])),
    nodes: [...new Set(nodes)],
  };
}

/** The first fault, or else the first cause. */
export function describeCause({ events }: RecordedIncident): string {
  const tests = [isFault, isCause, isScore, (event: ClusterEvent) => describeEvent(event).length > 0];
  const first = tests.map(test => events.find(test)).find(Boolean);
  const short = first?.kind === 'request' && !first.hasFailed ? { ...first, details: '' } : first;
  return (short && describeEvent(short)[0]) ?? '';
}

/** `web is down; db was away for 4.2 s`. Empty if no service was interrupted. */
export function describeCost(incident: RecordedIncident): string {
  const interruptions = listInterruptions(incident);
  const down = interruptions.filter(({ to }) => to === undefined);
  const ended = interruptions.flatMap(({ to, ...absence }) =>
    to === undefined ? [] : { ...absence, durationMs: to - absence.from },
  );
  const [longest] = ended.toSorted((left, right) => right.durationMs - left.durationMs);
  const name = (absences: readonly { readonly resource: string }[], singular: string, plural: string) => {
    const names = [...new Set(absences.map(({ resource }) => resource))];
    return `${formatList(names)} ${names.length === 1 ? singular : plural}`;
  };
  const isUncertain = down.every(absence => absence.isUncertain);
  const length = longest && `${formatElapsed(longest.durationMs)}${formatPrecision(longest.precision)}`;
  return [
    down.length > 0 && `${isUncertain ? name(down, 'may be', 'may be') : name(down, 'is', 'are')} down`,
    longest && `${name(ended, 'was away for', 'were away for up to')} ${length}`,
  ]
    .filter(Boolean)
    .join('; ');
}
