/** The incidents with their durations and reasons: the scheduler computes each transition again. */
import { type ReactNode, useState } from 'react';
import { isChanging, type TimedAction } from '../../core/rehearsal/timeline.ts';
import type { JournalEntry } from '../../planning/history/history-entries.ts';
import type { IncidentSummary } from '../../planning/history/incident-summaries.ts';
import type { Result } from '../../planning/planner.ts';
import { useLive } from '../data/live.ts';
import { useRequest } from '../data/queries.ts';
import { select, useSelection } from '../data/selection.ts';
import { ActionTable } from '../draft/forecast.tsx';
import { UndoButton } from '../draft/undo.tsx';
import { EventLog } from '../log.tsx';
import { EventList, HistoryBegin, TimeLine, useEntries } from '../overview/events.tsx';
import { Matrix } from '../overview/matrix.tsx';
import { Empty, Pending, Sheet, State, Tabs, Title } from '../parts/controls.tsx';
import { DifferenceView } from '../parts/difference.tsx';
import { Effects } from '../parts/effects.tsx';
import { count, DAY_MS, Time } from '../parts/text.tsx';
import { Waterfall } from '../parts/waterfall.tsx';
import { chooseIncident, Incidents } from './incidents.tsx';

const SPAN_TITLES = { '': 'All', week: 'Week', day: 'Day', hour: 'Hour' };
const SPANS = new Map([
  ['week', 7 * DAY_MS],
  ['day', DAY_MS],
  ['hour', DAY_MS / 24],
]);
const MIN_SPAN_MS = 60_000;
const MAX_LISTED = 300;

/** The events stand below the incidents, and the address can name one. */
const reveal = (element: HTMLElement | null): void =>
  element?.firstElementChild?.scrollIntoView({ block: 'nearest' });

export function HistoryPage(): ReactNode {
  const selection = useSelection();
  const { view, filter, event } = selection;
  const { time, revision } = useLive();
  const { entries: all, history, error } = useEntries(SPANS.get(view) ?? Number.POSITIVE_INFINITY);
  const incidents = useRequest<readonly IncidentSummary[]>('GET incidents', revision);
  if (all === undefined || incidents.answer === undefined)
    return <Pending error={error ?? incidents.error} />;
  const entries = all.filter(({ text, details, subjects, lines, isBackground }) =>
    filter === ''
      ? !isBackground
      : `${text} ${details} ${subjects} ${lines}`.toLowerCase().includes(filter.toLowerCase()),
  );
  const choice = chooseIncident(incidents.answer, selection);
  const firstId = choice.selected?.firstId ?? Number.POSITIVE_INFINITY;
  // Without a chosen event, the details are those of the cause of the incident. A short span can lack it.
  const selected =
    all.find(({ id }) => `${id}` === event) ?? history.find(({ id }) => id >= firstId) ?? entries.at(-1);
  const ofKind = (...kinds: readonly JournalEntry['kind'][]) =>
    entries.filter(({ kind }) => kinds.includes(kind));
  const lanes = {
    Nodes: ofKind('node'),
    Resources: ofKind('transition', 'failure'),
    Configuration: ofKind('configuration', 'request'),
    Fencing: ofKind('fencing'),
  };
  return (
    <div className="page">
      <Title text="History" hint="of the whole cluster">
        <input
          type="search"
          aria-label="Filter the events"
          placeholder="Resource, node or user"
          value={filter}
          onChange={({ target }) => select({ filter: target.value })}
        />
      </Title>
      <Incidents {...choice} />
      <Sheet
        title="Time line"
        tools={<Tabs options={SPAN_TITLES} value={view} onChange={view => select({ view })} />}
      >
        <TimeLine
          lanes={lanes}
          spanMs={SPANS.get(view) ?? Math.max(time - Date.parse(all[0]?.time ?? '') || 0, MIN_SPAN_MS)}
        />
        <HistoryBegin spanMs={SPANS.get(view) ?? Number.POSITIVE_INFINITY} />
      </Sheet>
      <div className="columns">
        <Sheet
          title="Events"
          hint={entries.length > MAX_LISTED ? `the last ${MAX_LISTED}; filter to see others` : entries.length}
        >
          {entries.length === 0 ? (
            <Empty>No event matches.</Empty>
          ) : (
            <EventList entries={entries.slice(-MAX_LISTED)} selected={selected?.id} />
          )}
        </Sheet>
        {selected !== undefined && (
          <div key={selected.id} ref={event === '' ? undefined : reveal}>
            <Details {...selected} />
            <EventLog {...selected} />
            {selected.kind === 'transition' && <Replay {...selected} />}
          </div>
        )}
      </div>
    </div>
  );
}

function Details({
  time,
  end = time,
  kind,
  text,
  details,
  lines,
  differences,
  actions,
}: JournalEntry): ReactNode {
  const [view, setView] = useState('times');
  const tools = actions.length > 0 && (
    <Tabs options={{ times: 'Times', list: 'List' }} value={view} onChange={setView} />
  );
  return (
    <Sheet title="What happened" tools={tools} hint={<Time value={end} />}>
      <p className="form">
        <strong>{text}</strong>
        <span className="hint">{details}</span>
        {[...new Set(differences.length > 0 ? [] : lines)].map(line =>
          kind === 'failure' ? <code key={line}>{line}</code> : <span key={line}>{line}</span>,
        )}
      </p>
      {differences.map(part => (
        <DifferenceView key={part.id} {...part} />
      ))}
      {differences.length > 0 && (
        <footer>
          The reverse change becomes a draft.
          <UndoButton differences={differences} />
        </footer>
      )}
      {actions.length > 0 &&
        (view === 'times' ? <Waterfall actions={actions} /> : <ActionTable actions={actions} />)}
    </Sheet>
  );
}

const REPLAY_VIEWS = { saved: 'As it was', present: 'With today’s configuration' };

const identify = ({ resource, operation, node }: TimedAction): string => `${resource} ${operation} ${node}`;

function Replay({ id, actions }: JournalEntry): ReactNode {
  const [configuration, setConfiguration] = useState('saved');
  const { answer, error } = useRequest<Result<'replay'>>(`GET history/${id}/replay`, undefined, {
    query: { configuration },
  });
  const [selection, { login }] = [useSelection(), useLive()];
  const executed = new Set(actions.map(identify));
  const planned = answer?.plan.actions.filter(isChanging).map(identify) ?? [];
  const common = planned.filter(action => executed.has(action)).length;
  return (
    <>
      <Sheet
        title="Replay"
        tools={<Tabs options={REPLAY_VIEWS} value={configuration} onChange={setConfiguration} />}
      >
        {answer === undefined ? <Pending error={error} /> : <Effects effects={answer.plan.effects} />}
        {answer !== undefined && (
          <footer>
            {common === executed.size && common === planned.length ? (
              <State name="running">The scheduler plans the same {count(common, 'action')} again.</State>
            ) : (
              <State name="attention">
                The scheduler plans {count(planned.length, 'action')}; {common} of them ran in this
                transition.
              </State>
            )}
            {login !== undefined && (
              <a className="button" href={`/api/v1/history/${id}/input`} download={`event-${id}.xml`}>
                Save the input
              </a>
            )}
          </footer>
        )}
      </Sheet>
      {answer !== undefined && (
        <>
          <h3 className="caption">Before the transition</h3>
          <Matrix overview={answer.overview} selection={selection} places={undefined} />
        </>
      )}
    </>
  );
}
