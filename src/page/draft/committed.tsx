/** The result of the last commit, beside its forecast. */

import type { ReactNode } from 'react';
import { isChanging } from '../../core/rehearsal/timeline.ts';
import { formatNames } from '../../planning/base/names.ts';
import { describeCommitResult } from '../../planning/outcomes/commit-result.ts';
import type { Plan } from '../../planning/plan.ts';
import { useLive } from '../data/live.ts';
import { useHistory } from '../data/queries.ts';
import { Sheet, State } from '../parts/controls.tsx';
import { Effects } from '../parts/effects.tsx';
import { StateSymbol } from '../parts/symbols.tsx';
import { PlanWaterfall, Waterfall } from '../parts/waterfall.tsx';
import { UndoButton } from './undo.tsx';

const MAX_PROBLEMS = 5;

interface CommittedProps {
  readonly plan: Plan;
  readonly lastEvent: number;
  readonly provisional?: string | undefined;
}

export function Committed({ plan, lastEvent, provisional }: CommittedProps): ReactNode {
  const entries = (useHistory().answer ?? []).filter(({ id }) => id > lastEvent);
  const rows = useLive().overview?.resources ?? [];
  const { summary, problems, actions } = describeCommitResult(plan, entries, rows);
  return (
    <>
      <Sheet title={provisional === undefined ? 'Committed' : 'Applied provisionally'} hint={summary}>
        {provisional !== undefined && (
          <p role="alert">
            <StateSymbol name="failed" /> {provisional}.
          </p>
        )}
        {problems.length > 0 && (
          <ul className="lines" aria-label="Problems since the commit">
            {problems.slice(-MAX_PROBLEMS).map(text => (
              <li key={text}>
                <State name="failed">{text}</State>
              </li>
            ))}
          </ul>
        )}
        {actions.length > 0 ? <Waterfall actions={actions} /> : <Effects effects={plan.effects} />}
        {plan.differences.length > 0 && (
          <footer>
            Changed: {formatNames(plan.differences.map(({ id }) => id))}.
            <UndoButton differences={plan.differences.map(part => ({ changedSecrets: [], ...part }))} />
          </footer>
        )}
      </Sheet>
      {plan.actions.some(isChanging) && (
        <Sheet title="The forecast was">
          <PlanWaterfall plan={plan} />
        </Sheet>
      )}
    </>
  );
}
