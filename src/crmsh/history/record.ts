/** The record of events as the shell shows it: from the local `pacemakerd`, or from the files in a report. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Failure, failWith } from '../../core/base/failure.ts';
import { listAbsences } from '../../core/events/absences.ts';
import type { Period } from '../../core/events/coverage.ts';
import { type ClusterEvent, listSubjects } from '../../core/events/event.ts';
import { listRecordedIncidents } from '../../core/events/incidents.ts';
import { EMPTY_RECORD, mergeEvents } from '../../core/events/record.ts';
import { describeEvent } from '../../core/events/sentences.ts';
import { describeIncident, findNode } from '../../core/events/story.ts';
import { parseEventFile } from '../../core/messages/event-file.ts';
import { decodeEvents, decodeWaitingEvents } from '../../core/messages/recorder.ts';
import type { Session } from '../session/session.ts';
import type { Chronicle } from './story.ts';

/** With the events that wait for their message: a script reads its own change at once. */
export async function queryRecord(session: Session): Promise<readonly ClusterEvent[] | Failure> {
  const reply = await session.request({ kind: 'events', operation: 'query' });
  if (reply.ok) return [...decodeEvents(reply.output), ...decodeWaitingEvents(reply.output)];
  const remedies = {
    'not-connected': '; ask another node, or read a report with "history source FILE"',
    invalid: '; pacemakerd of this node may be from a release without a record of events',
  };
  const remedy =
    reply.refusal === 'not-connected' || reply.refusal === 'invalid' ? remedies[reply.refusal] : '';
  return failWith(`cannot read the history: ${reply.message}${remedy}`);
}

/** The events of all nodes in a report. Reports of Pacemaker and of earlier releases have none. */
export function readReportRecord(session: Session, folder: string): readonly ClusterEvent[] {
  const paths = readdirSync(folder).map(node => join(folder, node, 'events.jsonl'));
  const events = paths.filter(existsSync).flatMap(path => {
    const { events, damagedLines, refusal } = parseEventFile(readFileSync(path, 'utf8'));
    if (refusal !== undefined) session.warn(`cannot read ${path}: ${refusal}`);
    if (damagedLines.length > 0)
      session.warn(
        `skipped ${damagedLines.length} damaged lines of ${path}; the first is line ${damagedLines[0]}`,
      );
    return events;
  });
  return mergeEvents(EMPTY_RECORD, events).record.events;
}

/** An incident that reaches into the period is shown whole. */
export function describeRecord(events: readonly ClusterEvent[], { from, to }: Period): Chronicle {
  const overlaps = (begin: number, end: number): boolean => end >= from && begin <= (to ?? begin);
  const absences = new Map(listAbsences(events).map(absence => [absence.end, absence]));
  return {
    lines: events
      .filter(({ time }) => overlaps(time, time))
      .flatMap(event =>
        describeEvent(event, absences.get(event)).map(text => ({
          time: event.time,
          node: findNode(event),
          text,
          subjects: listSubjects(event),
        })),
      ),
    incidents: listRecordedIncidents(events)
      .filter(({ begin, end }) => overlaps(begin, end))
      .map(describeIncident)
      .filter(({ causes, decisions, actions }) => causes.length + decisions.length + actions.length > 0),
  };
}
