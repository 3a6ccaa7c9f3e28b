import type { ReactNode } from 'react';
import { useHistory, usePlanner } from '../data/queries.ts';
import { UndoButton } from '../draft/undo.tsx';
import { Link } from '../parts/controls.tsx';
import { Time } from '../parts/text.tsx';

/** For a service that is down: the last change of an administrator to it, or to anything that keeps it from running. */
export function LastChange({ resource }: { readonly resource: string }): ReactNode {
  const { answer: ids = [] } = usePlanner('involved', resource);
  const change = useHistory().answer?.findLast(
    ({ kind, isBackground, subjects }) =>
      kind === 'configuration' && !isBackground && subjects.some(id => ids.includes(id)),
  );
  return (
    change !== undefined && (
      <span className="last-change">
        <span>
          <Link to={{ page: 'history', event: `${change.id}` }}>
            Last change, <Time value={change.time} />
          </Link>{' '}
          {change.details}: {change.lines.join('; ') || change.text}
        </span>
        {change.differences.length > 0 && <UndoButton differences={change.differences} />}
      </span>
    )
  );
}
