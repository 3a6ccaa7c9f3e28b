/** The second step: the fields of the recipe, beside the configuration that they give. */
import { type ReactNode, useState } from 'react';
import type { RecipeParameter } from '../../../core/crm-language/recipes/definition.ts';
import { BOOLEAN } from '../../../core/crm-language/recipes/parameter-types.ts';
import { draftStore } from '../../data/draft.ts';
import { usePlanner } from '../../data/queries.ts';
import { Button, Field } from '../../parts/controls.tsx';
import { type Entries, getRecipe, isRequired, readForm, type ServiceForm } from './form.ts';

interface EntriesProps {
  readonly entries: Entries;
  readonly onChange: (entries: Entries) => void;
}

export function Fields({
  entries,
  onChange,
  showsMistakes,
}: EntriesProps & { readonly showsMistakes: boolean }): ReactNode {
  const form = readForm(entries);
  const toField = ([key, parameter]: readonly [string, RecipeParameter]): ReactNode => {
    const mistake = showsMistakes ? form.mistakes.get(key) : undefined;
    return (
      <Field
        key={key}
        label={parameter.label}
        // The conditions and the manual use the name of the parameter.
        hint={
          mistake ??
          (isRequired(parameter) || parameter.isUsual ? parameter.help : `${parameter.help} (${key})`)
        }
        aria-invalid={mistake !== undefined}
        required={isRequired(parameter)}
        placeholder={
          key === 'id' ? form.values.id : (parameter.default ?? (parameter.isOptional && 'optional'))
        }
        suggestions={parameter.type === BOOLEAN ? ['true', 'false'] : []}
        autoCapitalize="none"
        value={entries.typed[key] ?? ''}
        onChange={({ target }) => onChange({ ...entries, typed: { ...entries.typed, [key]: target.value } })}
      />
    );
  };

  const fields = Object.entries(form.fields);
  const needed = fields.filter(([, parameter]) => isRequired(parameter) || parameter.isUsual);
  const others = fields.filter(field => !needed.includes(field));
  return (
    <div className="beside">
      <div>
        <Question entries={entries} onChange={onChange} />
        {needed.map(toField)}
        {others.length > 0 && (
          <details open={(showsMistakes && others.some(([key]) => form.mistakes.has(key))) || undefined}>
            <summary>More settings</summary>
            {others.map(toField)}
            {form.recipe.takesVariables && <NewVariable entries={entries} onChange={onChange} />}
          </details>
        )}
      </div>
      <Preview {...form} />
    </div>
  );
}

/** Adds a field for the value. A variable whose field stays empty is left out. */
function NewVariable({ entries, onChange }: EntriesProps): ReactNode {
  const [name, setName] = useState('');
  const add = (): void => {
    const key = `env-${name.trim()}`;
    onChange({ ...entries, typed: { ...entries.typed, [key]: entries.typed[key] ?? '' } });
    setName('');
  };
  return (
    <>
      <Field
        label="New variable"
        hint="name of a variable for the unit, such as DB_PASSWORD (env-NAME)"
        autoCapitalize="none"
        value={name}
        onChange={({ target }) => setName(target.value)}
      />
      <Button disabled={name.trim() === ''} onClick={add}>
        Add the variable
      </Button>
    </>
  );
}

function Question({ entries, onChange }: EntriesProps): ReactNode {
  const { alternative } = getRecipe(entries.kind);
  if (alternative === undefined) return null;

  const answers = [
    { title: 'No', effect: alternative.ifNo, isAlternative: false },
    { title: 'Yes', effect: alternative.ifYes, isAlternative: true },
  ];
  return (
    <fieldset className="question">
      <legend>{alternative.question}</legend>
      {answers.map(({ title, effect, isAlternative }) => (
        <label key={title}>
          <input
            type="radio"
            name="answer"
            checked={entries.isAlternative === isAlternative}
            onChange={() => onChange({ ...entries, isAlternative })}
          />
          <span>
            <strong>{title}.</strong> {effect}
          </span>
        </label>
      ))}
    </fieldset>
  );
}

function Preview({ name, values }: ServiceForm): ReactNode {
  const { answer, error } = usePlanner('recipeSketch', { name, values, text: draftStore.get()?.text });

  // The text stays while that of the next keystroke is computed.
  const [text, setText] = useState(answer);
  if (answer !== undefined && answer !== text) setText(answer);

  // The width of the dialog decides where a statement wraps.
  const statements = text?.replace(/\\\n\s*/g, '').match(/.+/g) ?? [];

  return (
    <section className="preview" aria-label="Its configuration">
      <h3>Its configuration</h3>
      <pre>{error ?? statements.map(statement => <span key={statement}>{`${statement}\n`}</span>)}</pre>
    </section>
  );
}
