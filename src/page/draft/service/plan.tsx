/** The last step: the plan for the new objects. */
import { type ReactNode, useMemo } from 'react';
import type { FormEdit } from '../../../planning/edits/form-edits.ts';
import { createDraft, type Draft } from '../../data/draft.ts';
import { usePlanner } from '../../data/queries.ts';
import { Pending } from '../../parts/controls.tsx';
import { Effects } from '../../parts/effects.tsx';
import { type DraftPlan, usePlan } from '../draft.tsx';
import { Checks, formatProblem } from '../forecast.tsx';
import { Risks } from '../risks.tsx';

const NO_CHANGE = createDraft({ base: '', version: '' });

/** A draft of its own, which follows the commits of other users. The page's draft stays empty, also after "Cancel". */
export function useServicePlan(
  objects: Pick<FormEdit, 'create' | 'completion'> | undefined,
): DraftPlan & { readonly draft: Draft } {
  const { answer: edit, error } = usePlanner('edit', objects);
  const [problem] = edit?.problems ?? [];
  const draft = useMemo(
    () =>
      edit === undefined || problem !== undefined ? NO_CHANGE : { ...createDraft(edit), text: edit.text },
    [edit, problem],
  );

  const planned = usePlan(draft);
  return {
    ...planned,
    draft,
    isChecked: planned.isChecked && planned.plan?.problems.length === 0,
    error: error ?? (problem && formatProblem(problem)) ?? planned.error,
  };
}

export function ServicePlan(planned: DraftPlan): ReactNode {
  const { plan, dangers, error } = planned;
  if (plan === undefined) return <Pending error={error} />;

  const isValid = plan.problems.length === 0;
  return (
    <div>
      {isValid && dangers.length + plan.interruptions.length > 0 && <Risks plan={plan} dangers={dangers} />}
      {isValid && (
        <section className="sheet" aria-label="What will happen">
          <Effects effects={plan.effects} />
        </section>
      )}
      <Checks {...planned} />
    </div>
  );
}
