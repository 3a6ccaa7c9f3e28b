/** Whole services from a recipe. */
import { type ReactNode, useState } from 'react';
import type { Template } from '../../../core/crm-language/recipes/definition.ts';
import { TEMPLATES } from '../../../core/crm-language/recipes/templates.ts';
import { draftStore } from '../../data/draft.ts';
import { backend } from '../../data/live.ts';
import { usePlanner } from '../../data/queries.ts';
import { Field, MenuButton, Sheet } from '../../parts/controls.tsx';
import { Dialog, dialogStore } from '../../parts/dialog.tsx';
import { addObjects } from './add.tsx';
import { listFilled, type Values } from './statements.ts';

export const Recipes = (): ReactNode => (
  <Sheet title="Recipes" hint="whole services">
    <div className="menu">
      {Object.entries(TEMPLATES).map(([name, template]) => (
        <MenuButton
          key={name}
          title={name}
          summary={template.summary}
          onClick={() => dialogStore.set(<RecipeDialog name={name} template={template} />)}
        />
      ))}
    </div>
  </Sheet>
);

function RecipeDialog({ name, template }: { readonly name: string; readonly template: Template }): ReactNode {
  const [values, setValues] = useState<Values>({});
  const setValue = (key: string, value: string): void => setValues({ ...values, [key]: value });
  const question = { name, values: Object.fromEntries(listFilled(values)), text: draftStore.get()?.text };
  const { answer: filled } = usePlanner('recipe', question);

  // The answer above can be that of an earlier keystroke.
  const submit = async (): Promise<void> => {
    const result = await backend.query('recipe', question);
    if (!result.ok) throw new Error(result.message);
    await addObjects(result.text);
  };

  return (
    <Dialog title={`Add ${template.summary}`} action="Add to draft" onSubmit={submit}>
      <Field
        label="Name"
        placeholder={name}
        pattern="\S+"
        onChange={({ target }) => setValue('id', target.value)}
      />
      {Object.entries(template.parameters).map(([key, { help, isOptional, default: preset }]) => (
        <Field
          key={key}
          label={key}
          hint={help}
          placeholder={preset}
          required={!isOptional && preset === undefined}
          onChange={({ target }) => setValue(key, target.value)}
        />
      ))}
      {template.conditions?.map(condition => (
        <p key={condition}>
          <strong>Condition:</strong> {condition}
        </p>
      ))}
      <pre>{filled?.ok ? filled.text : template.text}</pre>
      {filled?.ok &&
        filled.notes.map(note => (
          <p key={note} className="hint">
            Note: {note}
          </p>
        ))}
    </Dialog>
  );
}
