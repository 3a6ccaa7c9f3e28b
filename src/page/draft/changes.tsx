/** Difference, text and form: three views of the draft. */

import { type ReactNode, useState } from 'react';
import { lookUp } from '../../core/base/table.ts';
import { formatNames } from '../../planning/base/names.ts';
import { applyDifferences, type Difference } from '../../planning/base/statements.ts';
import { formatStep } from '../../planning/base/steps.ts';
import type { Plan } from '../../planning/plan.ts';
import { type Draft, decideConflict, draftStore, includePostponed, reverse } from '../data/draft.ts';
import { showFailure } from '../data/live.ts';
import { usePlanner, useSeries } from '../data/queries.ts';
import { select, useSelection } from '../data/selection.ts';
import { Button, Empty, Sheet, State, Tabs } from '../parts/controls.tsx';
import { DifferenceView } from '../parts/difference.tsx';
import { Editor } from '../parts/lazy.tsx';
import { useAbility } from '../parts/permitted.tsx';
import { count } from '../parts/text.tsx';
import { ResourceForm } from './forms/resource-form.tsx';
import { listDangers } from './risks.tsx';

const VIEWS = { '': 'Difference', text: 'Text', form: 'Form' };
/** The cost of each change is a plan of its own. A larger draft, or one with a danger, shows none. */
const MAX_COSTS = 20;
const MAX_SHOWN = 40;

interface ChangesProps {
  readonly draft: Draft;
  readonly differences: readonly Difference[];
  readonly plan: Plan | undefined;
}

export function Changes(props: ChangesProps): ReactNode {
  const { draft, plan } = props;
  const mayConfigure = useAbility('configure');
  const chosen = useSelection().view;
  const view = mayConfigure ? chosen : '';
  return (
    <Sheet
      title="Changes"
      tools={mayConfigure && <Tabs options={VIEWS} value={view} onChange={view => select({ view })} />}
    >
      {view === '' && <Differences {...props} />}
      {view === 'text' && (
        <Editor text={draft.text} findings={plan} onChange={text => draftStore.set({ ...draft, text })} />
      )}
      {view === 'form' && <ResourceForm text={draft.text} />}
      {draft.postponed.length > 0 && <Postponed draft={draft} />}
    </Sheet>
  );
}

const without = (draft: Draft, differences: readonly Difference[]): Draft => ({
  ...draft,
  text: applyDifferences(draft.text, reverse(differences)),
  conflicts: draft.conflicts.filter(conflict => !differences.some(({ id }) => id === conflict.id)),
});

const postpone = (draft: Draft, differences: readonly Difference[]): Draft => ({
  ...without(draft, differences),
  postponed: [...draft.postponed, ...differences],
  postponedSecrets: draft.postponedSecrets ?? draft.secrets,
});

function Differences({ draft, differences, plan }: ChangesProps): ReactNode {
  const mayConfigure = useAbility('configure');
  const [showsAll, setShowsAll] = useState(false);
  const shown = showsAll ? differences : differences.slice(0, MAX_SHOWN);
  const hasCosts =
    plan !== undefined && differences.length <= MAX_COSTS && listDangers(draft, plan).length === 0;
  const planned = hasCosts ? differences : [];
  const costs = useSeries('plan', JSON.stringify(planned), () =>
    planned.map(part => ({ text: applyDifferences(draft.base, [part]) })),
  );
  const { answer: intents } = usePlanner('intents', { text: draft.text });
  const costly = differences.filter(
    (_, i) => costs[i] === undefined || costs[i].problems.length + costs[i].interruptions.length > 0,
  );
  // A postponed change would lose its conflict.
  const canSplit =
    draft.conflicts.length === 0 &&
    costs.length === differences.length &&
    costly.length < differences.length &&
    costs.some(cost => cost.interruptions.length > 0);
  if (differences.length + draft.steps.length === 0)
    return (
      <Empty>{mayConfigure ? 'Edit the text or the form, or use' : 'Use'} a button of the overview.</Empty>
    );
  return (
    <>
      {shown.map((part, i) => (
        <DifferenceView key={part.id} {...part} intent={intents && lookUp(intents, part.id)}>
          {costs[i] !== undefined && <Cost {...costs[i]} />}
          <DropButton name={part.id} onClick={() => draftStore.set(without(draft, [part]))} />
        </DifferenceView>
      ))}
      {draft.steps.map(step => (
        <DifferenceView key={formatStep(step)} id="" before="" after={formatStep(step)}>
          <DropButton
            name={step.subject}
            onClick={() => draftStore.set({ ...draft, steps: draft.steps.filter(other => other !== step) })}
          />
        </DifferenceView>
      ))}
      {shown.length < differences.length && (
        <footer>
          And {count(differences.length - shown.length, 'further change')}.
          <Button onClick={() => setShowsAll(true)}>Show all</Button>
        </footer>
      )}
      {canSplit && (
        <footer>
          Without an interruption: {differences.length - costly.length} of the {differences.length} changes.
          <Button onClick={() => draftStore.set(postpone(draft, costly))}>Commit these first…</Button>
        </footer>
      )}
    </>
  );
}

const DropButton = ({
  name,
  onClick,
}: {
  readonly name: string;
  readonly onClick: () => void;
}): ReactNode => (
  <button
    type="button"
    className="drop"
    title="Drop this change"
    aria-label={`Drop the change of ${name}`}
    onClick={onClick}
  >
    ×
  </button>
);

function Cost({ problems, interruptions, effects }: Plan): ReactNode {
  if (problems.length > 0) return <State name="unknown">not valid alone</State>;
  if (interruptions.length > 0) return <State name="attention">interrupts {interruptions.length}</State>;
  return (
    <State name="running">
      {effects.every(({ isDueAnyway }) => isDueAnyway) ? 'touches nothing' : 'interrupts nothing'}
    </State>
  );
}

function Postponed({ draft }: { readonly draft: Draft }): ReactNode {
  return (
    <footer>
      Kept for the next draft: {count(draft.postponed.length, 'change')}.
      <Button onClick={() => includePostponed(draft)}>Include again</Button>
    </footer>
  );
}

/** The commits of other users since the draft began. */
export function Meanwhile({ draft }: { readonly draft: Draft }): ReactNode {
  const { meanwhile, conflicts } = draft;
  if (meanwhile.length + conflicts.length === 0) return null;
  return (
    <Sheet title="Committed meanwhile" hint="the draft is now on top of this">
      {meanwhile.map(part => part.before !== part.after && <DifferenceView key={part.id} {...part} />)}
      {meanwhile.map(
        ({ id, changedSecrets }) =>
          changedSecrets && (
            <footer key={id}>
              The hidden value of {formatNames(changedSecrets)} in {id} has changed.
            </footer>
          ),
      )}
      {conflicts.map(({ id, places = [id] }) => (
        <footer key={id}>
          <State name="failed">The draft changes {formatNames(places)}, too.</State>
          <span className="actions">
            <Button onClick={() => showFailure(decideConflict(id, 'theirs'))}>Keep theirs</Button>
            <Button onClick={() => showFailure(decideConflict(id, 'mine'))}>Replace by mine</Button>
          </span>
        </footer>
      ))}
    </Sheet>
  );
}
