/** The text of an alert: the story of its incident, shortened for a mail, and what to do next. */

import { formatList, listFirst } from '../../base/text.ts';
import type { Instant } from '../../base/time.ts';
import type { RecordedIncident } from '../../events/incidents.ts';
import { describeEvent } from '../../events/sentences.ts';
import { describeIncident, formatIncident, formatSection, type Step } from '../../events/story.ts';
import { isFault, listAffected, listTroubles } from '../../events/trouble.ts';
import { listOpenBegins, type Remedy } from '../../events/weaknesses.ts';
import { stripInstanceNumber } from '../../model/names.ts';
import { toPrintableLine } from './state.ts';

const MAX_STORY_LINES = 100;
/** Linux limits a variable to 128 KiB. */
const MAX_STORY_LENGTH = 20_000;
const MAX_REMEDIES = 8;
const MAX_REMEDY_LENGTH = 800;

export function formatAlertStory(
  incident: RecordedIncident,
  remedies: readonly Remedy[],
  formatTime: (time: Instant) => string,
): string {
  const story = describeIncident(incident);

  // Only the first causes are shown, and a request just before a fault must not take its place.
  const faults = new Set(incident.events.filter(isFault).flatMap(event => describeEvent(event)));
  const causes = [...new Set(story.causes)].toSorted((a, b) => Number(faults.has(b)) - Number(faults.has(a)));

  const text = formatIncident(
    { ...story, causes, actions: mergeSteps(story.actions), inputs: [] },
    formatTime,
  );
  const advice = [...listWeaknessAdvice(incident), ...selectRemedies(incident, remedies)];
  return shorten(text + formatSection('next', listFirst(advice, MAX_REMEDIES)).join(''));
}

/** A fencing that keeps failing, for example, would fill the page with one sentence. */
function mergeSteps(steps: readonly Step[]): readonly Step[] {
  return [...Map.groupBy(steps, ({ node, text }) => `${node} ${text}`).values()].flatMap(same =>
    same
      .slice(0, 1)
      .map(step => (same.length === 1 ? step : { ...step, text: `${step.text} (${same.length} times)` })),
  );
}

/** If several problems share the alert, each line names the subjects that have its advice. */
function listWeaknessAdvice({ events }: RecordedIncident): readonly string[] {
  const begins = listOpenBegins(events);
  return [...Map.groupBy(begins, ({ advice }) => advice)].flatMap(([advice, same]) => {
    if (advice === undefined) return [];
    const subjects = [...new Set(same.flatMap(begin => begin.subjects))];
    return begins.length === 1 || subjects.length === 0 ? advice : `${formatList(subjects)}: ${advice}`;
  });
}

/** The remedies for the resources and the nodes that the incident has hit. */
function selectRemedies(incident: RecordedIncident, remedies: readonly Remedy[]): readonly string[] {
  const nodes = listTroubles(incident).flatMap(event => ('node' in event ? event.node : []));
  const subjects = new Set([...listAffected(incident).map(stripInstanceNumber), ...nodes]);
  return remedies
    .filter(remedy => remedy.subjects.some(subject => subjects.has(subject)))
    .map(({ text }) => toPrintableLine(text, MAX_REMEDY_LENGTH));
}

/** Cuts the middle out of a long story, because its end has the downtimes and the advice. */
function shorten(text: string): string {
  const lines = text.split('\n');
  const half = MAX_STORY_LINES / 2;
  const gap = `           … ${lines.length - MAX_STORY_LINES} more lines; "crm history story" shows all`;
  const kept = lines.length > MAX_STORY_LINES ? [...lines.slice(0, half), gap, ...lines.slice(-half)] : lines;
  return kept.join('\n').slice(0, MAX_STORY_LENGTH);
}
