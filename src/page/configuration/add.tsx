/** New resources: from the metadata of an agent, or from a recipe. */
import { type ReactNode, useState } from 'react';
import { fillTemplate, TEMPLATES, type Template } from '../../core/crm-language/recipes/templates.ts';
import { quoteIfNeeded } from '../../core/crm-language/words.ts';
import { splitStatements } from '../../planning/statements.ts';
import { draftStore, editDraft } from '../data/draft.ts';
import { backend } from '../data/live.ts';
import { useRequest } from '../data/queries.ts';
import { select } from '../data/selection.ts';
import { Empty, Field, Pending, Sheet } from '../parts/controls.tsx';
import { Dialog, dialogStore } from '../parts/dialog.tsx';
import { count } from '../parts/text.tsx';
import { Parameters, useAgent, type Values } from './forms.tsx';

const MAX_AGENTS = 6;

/** Adds objects to the draft, and shows the plan. Rejects if one of them exists. */
export async function addObjects(update: string): Promise<void> {
  const existing = splitStatements(draftStore.get()?.text ?? (await backend.query('text', 'crm')));
  const duplicate = [...splitStatements(update).keys()].find(id => existing.has(id));
  if (duplicate !== undefined) throw new Error(`${duplicate} exists already: choose another name`);
  await editDraft({ update });
  select({ page: 'draft' });
}

export function AgentList({ title, prefix }: { readonly title: string; readonly prefix: string }): ReactNode {
  const { answer, error } = useRequest<readonly string[]>('GET agents');
  const [word, setWord] = useState('');
  if (answer === undefined)
    return (
      <Sheet title={title}>
        <Pending error={error} />
      </Sheet>
    );
  const agents = answer.filter(
    name => name.startsWith(prefix) && name.toLowerCase().includes(word.toLowerCase()),
  );
  return (
    <Sheet title={title} hint={count(agents.length, 'agent')}>
      <div className="menu">
        <input
          type="search"
          aria-label="Find an agent"
          placeholder="Find an agent"
          value={word}
          onChange={({ target }) => setWord(target.value)}
        />
        {agents.slice(0, MAX_AGENTS).map(name => (
          <button key={name} type="button" onClick={() => dialogStore.set(<AgentDialog name={name} />)}>
            <strong>{name.split(':').at(-1)}</strong> <small>{name.replace(/:[^:]*$/, '')}</small>
          </button>
        ))}
      </div>
      {agents.length === 0 && <Empty>No such agent is installed on this node.</Empty>}
    </Sheet>
  );
}

const listFilled = (values: Values) => Object.entries(values).filter(([, value]) => value !== '');

function AgentDialog({ name }: { readonly name: string }): ReactNode {
  const { answer: agent, error } = useAgent(name);
  const [id, setId] = useState('');
  const [values, setValues] = useState<Values>({});
  const pairs = listFilled(values).map(([key, value]) => `${key}=${quoteIfNeeded(value)}`);
  const text = [
    `primitive ${id || 'NAME'} ${name}`,
    ...(pairs.length > 0 ? [`params ${pairs.join(' ')}`] : []),
    ...(agent?.operations ?? []),
  ].join(' \\\n  ');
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
        <button
          key={name}
          type="button"
          onClick={() => dialogStore.set(<RecipeDialog name={name} template={template} />)}
        >
          <strong>{name}</strong> <small>{template.summary}</small>
        </button>
      ))}
    </div>
  </Sheet>
);

function RecipeDialog({ name, template }: { readonly name: string; readonly template: Template }): ReactNode {
  const [values, setValues] = useState<Values>({});
  const setValue = (key: string, value: string): void => setValues({ ...values, [key]: value });
  const filled = fillTemplate(name, template, Object.fromEntries(listFilled(values)));
  return (
    <Dialog
      title={`Add ${template.summary}`}
      action="Add to draft"
      onSubmit={() => filled.ok && addObjects(filled.text)}
    >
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
      <pre>{filled.ok ? filled.text : template.text}</pre>
    </Dialog>
  );
}
