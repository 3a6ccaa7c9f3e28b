/** Events of the history, on a time line and as a list. */

import type { ReactNode } from 'react';
import { formatSpan } from '../../core/base/duration-text.ts';
import type { JournalEntry } from '../../planning/history/history-entries.ts';
import { getOutcomeTime, sortByOutcome } from '../../planning/history/outcome-times.ts';
import { useLive } from '../data/live.ts';
import { useHistory } from '../data/queries.ts';
import { select } from '../data/selection.ts';
import { Empty, Link, Pending, Sheet } from '../parts/controls.tsx';
import { StateSymbol, type SymbolName } from '../parts/symbols.tsx';
import { DAY_MS, Time, toPercent } from '../parts/text.tsx';
import { formatTally } from './tally.ts';

type Entries = readonly JournalEntry[];

const SYMBOLS: Readonly<Record<JournalEntry['kind'], SymbolName>> = {
  transition: 'running',
  failure: 'failed',
  configuration: 'changed',
  request: 'changed',
  node: 'unknown',
  fencing: 'attention',
};

const EventSymbol = ({ kind, isProblem }: JournalEntry): ReactNode => (
  <StateSymbol name={isProblem ? 'failed' : SYMBOLS[kind]} />
);

const POSITIONS = 150;

interface TimeLineProps {
  readonly lanes: Readonly<Record<string, Entries>>;
  readonly spanMs: number;
}

/** The time line serves the pointer only: the list has the same events. Of the events at one position, a problem is shown. */
export function TimeLine({ lanes, spanMs }: TimeLineProps): ReactNode {
  const begin = useLive().time - spanMs;
  const locate = (entry: JournalEntry): number =>
    Math.min(Math.round((POSITIONS * (Date.parse(getOutcomeTime(entry)) - begin)) / spanMs) / POSITIONS, 1);
  const toMark = ([position, entries]: [number, Entries]): ReactNode => {
    const entry = entries.findLast(({ isProblem }) => isProblem) ?? entries.at(-1);
    return (
      entry && (
        <button
          key={position}
          type="button"
          tabIndex={-1}
          title={entry.text}
          style={{ left: toPercent(position) }}
          onClick={() => select({ page: 'history', event: `${entry.id}` })}
        >
          <EventSymbol {...entry} />
        </button>
      )
    );
  };
  return (
    <div className="time-line" aria-hidden="true">
      {Object.entries(lanes).map(([title, entries]) => (
        <div key={title}>
          <small>{title}</small>
          <span className="lane">{[...Map.groupBy(entries, locate)].map(toMark)}</span>
        </div>
      ))}
      <div>
        <small />
        <small className="scale">
          {[0, 1, 2].map(third => (
            <Time key={third} value={begin + (third * spanMs) / 3 + 1} />
          ))}
          now
        </small>
      </div>
    </div>
  );
}

const PRECISION_SIGNS = { exact: '', 'upper-limit': '≤ ', 'lower-limit': '≥ ', estimate: '≈ ' } as const;

function describeCost({ absences }: JournalEntry): string {
  const [longest] = absences.toSorted((left, right) => right.durationMs - left.durationMs);
  if (longest === undefined) return '';
  return `${PRECISION_SIGNS[longest.precision]}${formatSpan(longest.durationMs)} away`;
}

/** The newest first. */
export const EventList = ({
  entries,
  selected,
}: {
  readonly entries: Entries;
  readonly selected?: number | undefined;
}): ReactNode => (
  <div className="events">
    {entries.toReversed().map(entry => (
      <Link
        key={entry.id}
        to={{ page: 'history', event: `${entry.id}` }}
        aria-current={entry.id === selected}
      >
        <Time value={getOutcomeTime(entry)} />
        <EventSymbol {...entry} />
        <span>
          <strong>{entry.text}</strong> {entry.kind === 'configuration' && entry.details}
        </span>
        {describeCost(entry)}
      </Link>
    ))}
  </div>
);

export function useEntries(spanMs: number) {
  const { answer, error } = useHistory();
  const { time } = useLive();
  const entries = answer?.filter(entry => Date.parse(getOutcomeTime(entry)) >= time - spanMs);
  return { entries: entries && sortByOutcome(entries), history: answer ?? [], error };
}

/** Says so if the history is shorter than the span that the page shows. */
export function HistoryBegin({ spanMs }: { readonly spanMs: number }): ReactNode {
  const { answer } = useHistory();
  const { time } = useLive();
  const begin = answer?.[0]?.time;
  if (answer === undefined || (begin !== undefined && Date.parse(begin) <= time - spanMs)) return null;
  return (
    <footer>
      <span>
        This history has no record of the time before <Time value={begin ?? time} />. <code>crm history</code>{' '}
        also reads the logs.
      </span>
    </footer>
  );
}

const MAX_RECENT = 4;

export function RecentEvents(): ReactNode {
  const { entries: all, error } = useEntries(DAY_MS);
  const entries = all?.filter(({ isBackground }) => !isBackground);
  const summary = <span className="hint">{formatTally(entries ?? [])}</span>;
  return (
    <Sheet title="Last 24 hours" tools={summary} hint={<Link to={{ page: 'history' }}>All events</Link>}>
      {entries === undefined && <Pending error={error} />}
      {entries?.length === 0 && <Empty>The cluster has recorded no event.</Empty>}
      {entries?.[0] && (
        <>
          <TimeLine lanes={{ '': entries }} spanMs={DAY_MS} />
          <EventList entries={entries.filter(({ kind }) => kind !== 'request').slice(-MAX_RECENT)} />
        </>
      )}
      <HistoryBegin spanMs={DAY_MS} />
    </Sheet>
  );
}
