/** New resources: from the metadata of an agent, or from a recipe. */
import { type ReactNode, useState } from 'react';
import type { Template } from '../../../core/crm-language/recipes/definition.ts';
import { TEMPLATES } from '../../../core/crm-language/recipes/templates.ts';
import { splitStatements } from '../../../planning/statements.ts';
import { draftStore, showEdit } from '../../data/draft.ts';
import { backend } from '../../data/live.ts';
import { usePlanner } from '../../data/queries.ts';
import { Field, MenuButton, Pending, Sheet } from '../../parts/controls.tsx';
import { Dialog, dialogStore } from '../../parts/dialog.tsx';
import { AgentSearch } from './agents.tsx';
import { Parameters, useAgent } from './forms.tsx';
import { formatPrimitive, listFilled, type Values } from './statements.ts';

/** Adds objects to the draft, and shows the plan. Rejects if one of them exists. */
export async function addObjects(create: string): Promise<void> {
  const existing = splitStatements(draftStore.get()?.text ?? (await backend.query('text', 'crm')));
  const duplicate = [...splitStatements(create).keys()].find(id => existing.has(id));
  if (duplicate !== undefined) throw new Error(`${duplicate} exists already: choose another name`);
  await showEdit({ create });
}

export const AddResource = (): ReactNode => (
  <Sheet title="Add a resource" hint="agents and systemd units">
    <AgentSearch kind="resource" onChoose={name => dialogStore.set(<AgentDialog name={name} />)} />
  </Sheet>
);

function AgentDialog({ name }: { readonly name: string }): ReactNode {
  const { answer: agent, error } = useAgent(name);
  const [id, setId] = useState('');
  const [values, setValues] = useState<Values>({});
  const text = formatPrimitive(id, { name, operations: agent?.operations ?? [] }, values);
  return (
    <Dialog title={name} action="Add to draft" onSubmit={() => addObjects(text)}>
      <p className="hint" title={agent?.help}>
        {agent?.summary}
      </p>
      <Field label="Name" required pattern="\S+" value={id} onChange={({ target }) => setId(target.value)} />
      {agent === undefined ? (
        <Pending error={error} />
      ) : (
        <Parameters
          parameters={agent.parameters}
          onInput={(key, value) => setValues({ ...values, [key]: value })}
        />
      )}
      <pre>{text}</pre>
    </Dialog>
  );
}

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
