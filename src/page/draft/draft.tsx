/** A changed configuration, with everything that it causes, before it is committed. */

import { type ReactNode, useMemo, useState } from 'react';
import { compareTexts } from '../../planning/base/statements.ts';
import type { Change } from '../../planning/change.ts';
import { addLines } from '../../planning/edits/problem-lines.ts';
import type { Plan } from '../../planning/plan.ts';
import { commitStore, createDraft, type Draft, draftStore } from '../data/draft.ts';
import { type Reply, usePlanner, useRequest, useSeries, useSettled } from '../data/queries.ts';
import { useStore } from '../data/store.ts';
import { Empty, type PageProps, Pending, Sheet, Table, Title } from '../parts/controls.tsx';
import { LossCell, listLosableNodes } from '../parts/effects.tsx';
import { count } from '../parts/text.tsx';
import { Changes, Meanwhile } from './changes.tsx';
import { Footer } from './commit.tsx';
import { Committed } from './committed.tsx';
import { Checks, Figures, Forecast } from './forecast.tsx';
import { listDangers, Risks } from './risks.tsx';
import { Returns } from './undo.tsx';

/** The draft, or an empty one for the present configuration. */
export function useDraft(): Reply<Draft> {
  const stored = useStore(draftStore);
  const { answer, error } = usePlanner('edit', stored === null ? {} : undefined);
  return { answer: useMemo(() => stored ?? (answer && createDraft(answer)), [stored, answer]), error };
}

export const isChanged = ({ text, base, steps }: Draft): boolean => text !== base || steps.length > 0;

const locateFindings = (plan: Plan, text: string): Plan => ({
  ...plan,
  problems: addLines(text, plan.problems),
  warnings: addLines(text, plan.warnings),
});

/**
 * The worker's plan is there first, also without a cluster. The server's plan replaces it, because only the server has the
 * passwords, the schema and the past durations. Only that plan can be committed.
 */
export function usePlan(draft: Draft) {
  const [attempt, setAttempt] = useState(0);
  const settled = useSettled(draft);
  const change: Change = { text: settled.text, steps: settled.steps };
  const local = usePlanner('plan', isChanged(settled) ? { ...change, isQuick: true } : undefined);
  const isValid = local.answer?.problems.length === 0;
  const options = { query: { plan: '' }, body: change, version: settled.version };
  const checked = useRequest<{ plan: Plan }>(
    isValid ? 'POST changes' : undefined,
    `${local.answer?.token} ${attempt}`,
    options,
  );
  const answer = isChanged(draft) ? (checked.answer?.plan ?? local.answer) : undefined;
  const plan = useMemo(() => answer && locateFindings(answer, settled.text), [answer, settled.text]);
  return {
    change,
    plan,
    dangers: listDangers(draft, plan),
    isChecked: settled === draft && checked.answer !== undefined,
    error: local.error ?? checked.error,
    planAgain: () => setAttempt(attempt + 1),
  };
}

export type DraftPlan = ReturnType<typeof usePlan>;

export function DraftPage({ overview }: PageProps): ReactNode {
  const { answer: draft, error } = useDraft();
  return draft === undefined ? <Pending error={error} /> : <DraftView overview={overview} draft={draft} />;
}

function DraftView({ overview, draft }: PageProps & { readonly draft: Draft }): ReactNode {
  const planned = usePlan(draft);
  const { plan, change, dangers } = planned;
  const differences = useMemo(() => compareTexts(draft), [draft]);
  const size = differences.length + draft.steps.length;
  const isValid = plan?.problems.length === 0;
  const isRisky = isValid && dangers.length + plan.interruptions.length > 0;
  // Beside a danger, “0 interrupted” and “all run” would reassure.
  const showsFigures = isValid && dangers.length === 0;
  return (
    <>
      <div className={isRisky ? 'page risky' : 'page'}>
        <Title
          text="Draft"
          hint={size === 0 ? 'no changes' : `${count(size, 'change')}, nothing is committed yet`}
        />
        {isRisky && <Risks plan={plan} dangers={dangers} />}
        <div className="columns">
          <div>
            <Meanwhile draft={draft} />
            <Changes draft={draft} differences={differences} plan={plan} />
            {isValid && <Returns differences={differences} change={change} />}
            {showsFigures && (
              <Losses
                overview={overview}
                change={change}
                isDue={planned.isChecked || planned.error !== undefined}
              />
            )}
          </div>
          <div>
            {showsFigures && <Figures {...plan} />}
            {isValid && (showsFigures || plan.effects.length > 0) && <Forecast plan={plan} change={change} />}
            {isChanged(draft) ? <Checks {...planned} /> : <NoPlan />}
          </div>
        </div>
      </div>
      {isChanged(draft) && (
        <Footer overview={overview} draft={draft} differences={differences} {...planned} />
      )}
    </>
  );
}

function NoPlan(): ReactNode {
  const commit = useStore(commitStore);
  if (commit !== null) return <Committed {...commit} />;
  return (
    <Sheet title="What will happen">
      <Empty>The plan appears with the first change. Nothing happens before you commit it.</Empty>
    </Sheet>
  );
}

/** These simulations would take the processor from the plan that the commit waits for. */
function Losses({
  overview,
  change,
  isDue,
}: PageProps & { readonly change: Change; readonly isDue: boolean }): ReactNode {
  const nodes = listLosableNodes(overview);
  const losses = useSeries('loss', `${isDue} ${JSON.stringify(change)}`, () =>
    (isDue ? nodes : []).flatMap(node => [{ nodes: [node] }, { nodes: [node], change }]),
  );
  return (
    <Sheet title="If a node dies afterwards" hint={`${losses.length >> 1} of ${nodes.length} tried`}>
      <Table columns={['Lost', 'Before', 'With this draft']}>
        {nodes.map((node, i) => (
          <tr key={node}>
            <th scope="row">{node}</th>
            <LossCell loss={losses[2 * i]} />
            <LossCell loss={losses[2 * i + 1]} />
          </tr>
        ))}
      </Table>
    </Sheet>
  );
}
