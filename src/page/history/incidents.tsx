/** The incidents, and the story of the selected one. */
import type { ReactNode } from 'react';
import { formatSpan } from '../../core/base/duration-text.ts';
import { formatPrecision } from '../../core/events/sentences.ts';
import type { IncidentSummary } from '../../planning/history/incident-summaries.ts';
import { type Selection, select } from '../data/selection.ts';
import { Empty, Sheet, State } from '../parts/controls.tsx';
import { StateSymbol } from '../parts/symbols.tsx';
import { count, Time } from '../parts/text.tsx';

const STATES = {
  open: { symbol: 'failed', text: 'Not resolved' },
  resolved: { symbol: 'running', text: 'Resolved' },
  routine: { symbol: 'changed', text: 'Routine work' },
} as const;

interface Choice {
  readonly incidents: readonly IncidentSummary[];
  readonly selected: IncidentSummary | undefined;
}

/** The incidents that match the filter. A chosen event selects its own incident, or none. Without a choice, the last fault is selected. */
export function chooseIncident(
  all: readonly IncidentSummary[],
  { filter, incident, event }: Selection,
): Choice {
  const incidents = all.filter(({ title, causes, decisions, actions }) =>
    `${title} ${causes} ${decisions} ${actions.map(({ text }) => text)}`
      .toLowerCase()
      .includes(filter.toLowerCase()),
  );
  if (event !== '')
    return { incidents, selected: all.find(({ entryIds }) => entryIds.includes(Number(event))) };

  const selected =
    incidents.find(({ id }) => id === incident) ??
    incidents.findLast(({ state }) => state !== 'routine') ??
    incidents.at(-1);
  return { incidents, selected };
}

function countStates(incidents: readonly IncidentSummary[]): string {
  const { open = [], resolved = [], routine = [] } = Object.groupBy(incidents, ({ state }) => state);
  const faults = open.length + resolved.length;
  const parts = [
    faults === 0 ? 'none' : count(faults, 'incident'),
    open.length > 0 && `${open.length} not resolved`,
    routine.length > 0 && count(routine.length, 'routine change'),
  ];
  return parts.filter(Boolean).join(', ');
}

export function Incidents({ incidents, selected }: Choice): ReactNode {
  return (
    <div className="columns">
      <Sheet title="Incidents" hint={countStates(incidents)}>
        {incidents.length === 0 && <Empty>No incident matches.</Empty>}
        <div className="events incidents">
          {incidents.toReversed().map(({ id, time, state, title, cost }) => (
            <button
              key={id}
              type="button"
              aria-current={id === selected?.id}
              onClick={() => select({ incident: id, event: '' })}
            >
              <Time value={time} />
              <StateSymbol name={STATES[state].symbol} />
              <span>
                <strong>{title}</strong>
                <small className={state === 'open' ? 'failure' : ''}>{cost}</small>
              </span>
            </button>
          ))}
        </div>
      </Sheet>
      {selected !== undefined && <Story {...selected} />}
    </div>
  );
}

function Story({ time, state, causes, decisions, actions, absences }: IncidentSummary): ReactNode {
  const away = absences.map(
    ({ resource, durationMs, precision }) =>
      `${resource}: ${durationMs === null ? 'has not returned' : `${formatSpan(durationMs)}${formatPrecision(precision)}`}`,
  );
  const toLines = (lines: readonly string[]) => [...new Set(lines)].map(line => <dd key={line}>{line}</dd>);
  const parts = {
    Cause: toLines(causes),
    Away: toLines(away),
    Decided: toLines(decisions),
    Done: actions.map(action => (
      <dd key={`${action.time} ${action.text}`} className={action.hasFailed ? 'failure' : ''}>
        <Time value={action.time} /> {action.text}
      </dd>
    )),
  };
  const { symbol, text } = STATES[state];
  return (
    <Sheet title="Story" tools={<State name={symbol}>{text}</State>} hint={<Time value={time} />}>
      <dl className="story">
        {Object.entries(parts).map(
          ([title, lines]) =>
            lines.length > 0 && (
              <div key={title}>
                <dt>{title}</dt>
                {lines}
              </div>
            ),
        )}
      </dl>
    </Sheet>
  );
}
