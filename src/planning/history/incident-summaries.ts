/** The incidents of the record of events, for the API and the page. */
import type { Precision } from '../../core/events/absences.ts';
import type { ClusterEvent } from '../../core/events/event.ts';
import { listRecordedIncidents } from '../../core/events/incidents.ts';
import { describeIncident } from '../../core/events/story.ts';
import {
  describeCause,
  describeCost,
  isResolved,
  listCountedAbsences,
  listTroubles,
} from '../../core/events/trouble.ts';
import { indexEntryIds } from './history-entries.ts';

/** `routine`: nothing has failed. `open`: the cluster is still at work, or a service or a node has not returned. */
export const INCIDENT_STATES = ['routine', 'open', 'resolved'] as const;

/** Times are in ISO 8601. */
export interface IncidentSummary {
  readonly id: string;
  readonly time: string;
  /** Its entries in the history begin at this id. */
  readonly firstId: number;
  /** Incidents can overlap, so a range would not do. */
  readonly entryIds: readonly number[];
  readonly state: (typeof INCIDENT_STATES)[number];
  /** The first fault, or else the first cause. */
  readonly title: string;
  /** The services that were or are away, in words; empty if there are none. */
  readonly cost: string;
  readonly causes: readonly string[];
  readonly decisions: readonly string[];
  readonly actions: readonly { readonly time: string; readonly text: string; readonly hasFailed: boolean }[];
  /** `durationMs` is `null` for a service that has not returned. */
  readonly absences: readonly {
    readonly resource: string;
    readonly durationMs: number | null;
    readonly precision: Precision;
  }[];
}

const MAX_INCIDENTS = 200;

const formatTime = (time: number): string => new Date(time).toISOString();

/** The oldest first. The output of agents is left out: not every reader may see it. */
export function summarizeIncidents(events: readonly ClusterEvent[]): readonly IncidentSummary[] {
  const entryIds = indexEntryIds(events);
  return listRecordedIncidents(events.filter(({ kind }) => kind !== 'output'))
    .slice(-MAX_INCIDENTS)
    .map((incident): IncidentSummary => {
      const { causes, decisions, actions, absences } = describeIncident(incident);
      return {
        id: incident.events[0]?.id ?? '',
        time: formatTime(incident.begin),
        firstId: incident.events[0]?.order ?? 0,
        entryIds: incident.events.flatMap(event => entryIds.get(event) ?? []),
        state:
          listTroubles(incident).length === 0
            ? 'routine'
            : isResolved(incident, events)
              ? 'resolved'
              : 'open',
        title: describeCause(incident),
        cost: describeCost({ ...incident, absences: listCountedAbsences(incident, events) }),
        causes,
        decisions,
        actions: actions.map(({ time, text, ok }) => ({
          time: formatTime(time),
          text,
          hasFailed: ok === false,
        })),
        absences: absences
          .filter(({ hasUnknownBegin, isMigration }) => !hasUnknownBegin && !isMigration)
          .map(({ resource, from, to, precision = 'exact' }) => ({
            resource,
            durationMs: to === undefined ? null : to - from,
            precision,
          })),
      };
    })
    .filter(({ causes, decisions, actions }) => causes.length + decisions.length + actions.length > 0);
}
