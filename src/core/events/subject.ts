/** An incident in one short line, for the subject of a mail. The reasons, the words of agents and the scores are left to the story. */

import { formatList, listFirst } from '../base/text.ts';
import { POWER_ON_CLIENT } from '../model/fence-parameters.ts';
import type { RecordedAbsence } from './absences.ts';
import type { ClusterEvent } from './event.ts';
import type { RecordedIncident } from './incidents.ts';
import { describeEvent } from './sentences.ts';
import {
  describeCost,
  describeFencings,
  describeLaterFailure,
  describeSecondCopy,
  findFirstFault,
  listTroubles,
} from './trouble.ts';

const MAX_NAMES = 3;
const MAX_TEXTS_LENGTH = 120;

interface Costs {
  /** The downtimes that the sender of the alert can vouch for. */
  readonly absences: readonly RecordedAbsence[];
  readonly missingNodes: readonly string[];
}

/** `node1 was lost; web was away for 9.0 s; node1 not back yet` */
export const formatSubject = (incident: RecordedIncident, { absences, missingNodes }: Costs): string =>
  [
    ...nameCauses(incident),
    describeLaterFailure(incident),
    ...listFirst(describeFencings(incident), MAX_NAMES),
    describeCost({ ...incident, absences }, MAX_NAMES),
    missingNodes.length > 0 && `${formatList(missingNodes, MAX_NAMES)} not back yet`,
  ]
    .filter(Boolean)
    .join('; ');

/** The first texts that fit into a subject, and the number of the others. */
export function summarizeTexts(texts: readonly string[]): string {
  const shortTexts = texts.map(text =>
    text.length > MAX_TEXTS_LENGTH ? `${text.slice(0, MAX_TEXTS_LENGTH).toWellFormed()}…` : text,
  );
  const fits = (count: number): boolean => texts.slice(0, count).join('; ').length <= MAX_TEXTS_LENGTH;

  let count = 1;
  while (count < MAX_NAMES && fits(count + 1)) count += 1;
  return listFirst(shortTexts, count).join('; ');
}

function nameCauses(incident: RecordedIncident): readonly string[] {
  const { events, unseenEnds } = incident;
  const weaknesses = events.flatMap(event => (event.kind === 'weakness' && !event.isOver ? event.text : []));
  if (weaknesses.length > 0) return [summarizeTexts(weaknesses)];

  const fault = findFirstFault(events);
  const ended = [...new Set(unseenEnds.map(({ resource }) => resource))];
  const causes = [
    ...(fault === undefined ? [] : [nameFault(fault)]),
    ...(ended.length === 0
      ? []
      : [`${formatList(ended, MAX_NAMES)} went down without a recorded stop, as in a power cut`]),
  ];
  return causes.length > 0 ? causes : [describeSecondCopy(events) ?? nameUnrequestedEnd(incident)];
}

function nameFault(fault: ClusterEvent): string {
  if (fault.kind === 'lost') return `${fault.node} was lost`;
  if (fault.kind === 'result') return `${fault.operation} of ${fault.resource} on ${fault.node} failed`;
  if (fault.kind !== 'fencing' || fault.failure === undefined) return summarizeTexts(describeEvent(fault));

  if (fault.client === POWER_ON_CLIENT) return `${fault.node} may stay off after its fencing`;
  return `${fault.action === 'on' ? 'unfencing' : 'fencing'} of ${fault.node} failed`;
}

/** A rule or a promotion score has ended a service. */
function nameUnrequestedEnd(incident: RecordedIncident): string {
  const [end] = listTroubles(incident);
  if (end === undefined) return '';
  if (!('operation' in end)) return summarizeTexts(describeEvent(end));
  return `${end.resource} was ${end.operation === 'demote' ? 'demoted' : 'stopped'} on ${end.node} without a request`;
}
