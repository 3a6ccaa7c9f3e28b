import type { ReactNode } from 'react';
import type { JournalEntry } from '../../planning/history/history-entries.ts';
import { useHistory, usePlanner } from '../data/queries.ts';
import { UndoButton } from '../draft/undo.tsx';
import { Link } from '../parts/controls.tsx';
import { Time } from '../parts/text.tsx';
import { findSuspect } from './suspects.ts';

export const listDown = (
  entries: readonly JournalEntry[],
  ids: readonly string[],
): NonNullable<JournalEntry['down']> =>
  entries.flatMap(({ down = [] }) => down).filter(({ resource }) => ids.includes(resource));

/** The service has run after all earlier entries. A fence device has no downtime, so its last start counts. */
const findFirstSuspect = (entries: readonly JournalEntry[], ids: readonly string[]): number =>
  listDown(entries, ids)[0]?.firstId ??
  entries.findLast(({ actions }) =>
    actions.some(
      ({ resource, operation, failure }) => resource === ids[0] && operation === 'start' && !failure,
    ),
  )?.id ??
  0;

/** The last change of an administrator to a service that is down, or to anything that keeps it from running. */
export function LastChange({ resource }: { readonly resource: string }): ReactNode {
  const { answer: ids = [] } = usePlanner('involved', resource);
  const entries = useHistory().answer ?? [];
  const change = findSuspect(entries, ids, findFirstSuspect(entries, ids));
  return (
    change !== undefined && (
      <span className="last-change">
        <span>
          <Link to={{ page: 'history', event: `${change.id}` }}>
            Last change, <Time value={change.time} />
          </Link>{' '}
          {change.details}: {change.lines.length === 1 ? change.lines[0] : change.text}
        </span>
        {change.differences.length > 0 && <UndoButton differences={change.differences} />}
      </span>
    )
  );
}
