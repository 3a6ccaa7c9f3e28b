/** "Add a service": one dialog leads from the kind of service to the commit. */
import { type ReactNode, useState } from 'react';
import { flushSync } from 'react-dom';
import type { Completion } from '../../../planning/agents/new-primitives.ts';
import { commitDraft, commitStore, draftStore } from '../../data/draft.ts';
import { backend, live } from '../../data/live.ts';
import { select } from '../../data/selection.ts';
import { Dialog, type DialogProps, dialogStore } from '../../parts/dialog.tsx';
import { describeCommit } from '../commit.tsx';
import { isChanged } from '../draft.tsx';
import { addObjects, refuseExisting } from '../forms/add.tsx';
import { isRefused } from '../risks.tsx';
import { Fields } from './fields.tsx';
import { type Entries, getRecipe, readForm, rewordNotes, type ServiceForm } from './form.ts';
import { Kinds } from './kinds.tsx';
import { ServicePlan, useServicePlan } from './plan.tsx';
import { requestUnitAdvice } from './unit-advice.ts';

/** The recipe with the values of the form. */
interface Filled {
  readonly text: string;
  readonly notes: readonly string[];
  readonly completion: Completion;
}

type Step =
  | { readonly name: 'kind' }
  | { readonly name: 'fields'; readonly showsMistakes?: true }
  | { readonly name: 'conditions' | 'plan'; readonly filled: Filled };

const HEADINGS: Readonly<Record<Step['name'], string>> = {
  kind: 'Which kind of service?',
  fields: 'Settings',
  conditions: 'Before you go on',
  plan: 'What will happen',
};

type StepProps = Omit<DialogProps, 'title'>;

export interface ServiceDialogProps {
  /** Called when the dialog has closed, and the overview has the new service. */
  readonly onAdded: (id: string) => void;
}

export function ServiceDialog({ onAdded }: ServiceDialogProps): ReactNode {
  const [step, setStep] = useState<Step>({ name: 'kind' });
  const [entries, setEntries] = useState<Entries>();
  const planned = useServicePlan(
    step.name === 'plan' ? { create: step.filled.text, completion: step.filled.completion } : undefined,
  );

  const showStep = (title: string, { children, ...props }: StepProps): ReactNode => (
    <Dialog title={title} {...props}>
      <div key={step.name} className={`service-step ${step.name}`}>
        <h3 ref={focus} tabIndex={-1}>
          {HEADINGS[step.name]}
        </h3>
        {children}
      </div>
    </Dialog>
  );

  if (step.name === 'kind' || entries === undefined) {
    const choose = (kind: string): void => {
      if (kind !== entries?.kind) setEntries({ kind, isAlternative: false, typed: {} });
      setStep({ name: 'fields' });
    };
    return showStep('Add a service', {
      manual: 'reference/recipes.md',
      children: <Kinds onChoose={choose} />,
    });
  }

  const form = readForm(entries);
  const title = `Add a service: ${getRecipe(entries.kind).title}`;
  const manual = form.recipe.page;
  const hasConditions = ({ notes }: Filled): boolean => form.conditions.length + notes.length > 0;

  // A commit here would also commit the earlier changes, so the page Draft shows the plan of all.
  const draft = draftStore.get();
  const joinsDraft = draft !== null && isChanged(draft);

  if (step.name === 'fields') {
    const submit = async (): Promise<void> => {
      setStep({ name: 'fields', showsMistakes: true });
      const filled = await fillRecipe(form);
      setStep({ name: hasConditions(filled) || joinsDraft ? 'conditions' : 'plan', filled });
    };
    return showStep(title, {
      manual,
      action: 'Next',
      staysOpen: true,
      onSubmit: submit,
      onBack: () => setStep({ name: 'kind' }),
      children: (
        <Fields entries={entries} onChange={setEntries} showsMistakes={step.showsMistakes === true} />
      ),
    });
  }

  const { filled } = step;
  if (step.name === 'conditions')
    return showStep(title, {
      manual,
      action: joinsDraft ? 'Add to draft' : 'Show the plan',
      staysOpen: !joinsDraft,
      onSubmit: () =>
        joinsDraft ? addObjects(filled.text, filled.completion) : setStep({ name: 'plan', filled }),
      onBack: () => setStep({ name: 'fields' }),
      children: <Conditions conditions={form.conditions} notes={filled.notes} joinsDraft={joinsDraft} />,
    });

  const { plan, dangers, isChecked, planAgain } = planned;
  const commit = async (): Promise<void> => {
    if (plan === undefined) return;
    await commitDraft(planned.draft, plan).finally(planAgain);
    flushSync(() => dialogStore.set(null));

    // Only the page Draft shows that a change without quorum can be lost.
    if (commitStore.get()?.provisional !== undefined) select({ page: 'draft' });
    else void waitForRow(form.values.id).then(() => onAdded(form.values.id));
  };
  return showStep(title, {
    manual,
    action: isRefused(plan) ? 'Commit' : describeCommit(plan, dangers),
    isWaiting: !isChecked || isRefused(plan),
    onSubmit: commit,
    onBack: () => setStep(hasConditions(filled) ? { name: 'conditions', filled } : { name: 'fields' }),
    children: <ServicePlan {...planned} />,
  });
}

/** The keyboard and a screen reader continue at the top of the new step. */
const focus = (heading: HTMLElement | null): void => heading?.focus();

/** The reply to a commit can arrive before the event with its rows. */
function waitForRow(id: string): Promise<void> {
  return new Promise(resolve => {
    const check = (): void => {
      if (!live.get().overview?.resources.some(row => row.id === id)) return;
      unsubscribe();
      resolve();
    };
    const unsubscribe = live.subscribe(check);
    check();
  });
}

/** Rejects with a sentence for the user. */
async function fillRecipe(form: ServiceForm): Promise<Filled> {
  const { name, values, fields, mistakes } = form;
  const labels = [...mistakes.keys()].map(key => fields[key]?.label);
  if (labels.length > 0) throw new Error(`Correct the marked fields: ${labels.join(', ')}`);

  const filled = await backend.query('recipe', { name, values, text: draftStore.get()?.text });
  if (!filled.ok) throw new Error(filled.message);
  await refuseExisting(filled.text);

  const advice = await requestUnitAdvice(filled.text);
  const ofUnits = Object.values(advice).flatMap(({ notes }) => notes.map(({ text }) => `${text}.`));
  return {
    text: filled.text,
    notes: [...rewordNotes(form, filled.notes), ...ofUnits],
    completion: { origin: 'recipe', advice },
  };
}

interface ConditionsProps {
  readonly conditions: readonly string[];
  readonly notes: readonly string[];
  readonly joinsDraft: boolean;
}

const Conditions = ({ conditions, notes, joinsDraft }: ConditionsProps): ReactNode => (
  <>
    {conditions.length > 0 && (
      <>
        <p className="hint">The cluster cannot check these conditions.</p>
        <ul className="conditions">
          {conditions.map(condition => (
            <li key={condition}>{markCommands(condition)}</li>
          ))}
        </ul>
      </>
    )}
    {notes.map(note => (
      <p key={note} className="hint">
        Note: {markCommands(note)}
      </p>
    ))}
    {joinsDraft && (
      <p>Your draft has other changes. The service joins them, and the page Draft shows the plan of all.</p>
    )}
  </>
);

/** Each second part stood in quotes. */
const markCommands = (text: string): ReactNode =>
  text.split('"').map((part, i) => (i % 2 === 0 ? part : <code key={part}>{part}</code>));
