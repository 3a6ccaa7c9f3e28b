/** Forms from the metadata of agents and from the registry of options. */
import { type ReactNode, useState } from 'react';
import type { Agent, AgentParameter } from '../../core/api/inventory.ts';
import type { ObjectSummary } from '../../planning/details.ts';
import { editDraft } from '../data/draft.ts';
import { showFailure } from '../data/live.ts';
import { type Reply, usePlanner, useRequest } from '../data/queries.ts';
import { select, useSelection } from '../data/selection.ts';
import { Choice, Empty, Field, Pending } from '../parts/controls.tsx';
import { listOptions, listParameters } from './completion.ts';

export type Values = Readonly<Record<string, string>>;

export function useAgent(name: string): Reply<Agent> {
  const { answer, error } = useRequest<Agent>(
    name === '' ? undefined : `GET agents/${encodeURIComponent(name)}`,
  );
  return { answer: answer && { ...answer, parameters: listParameters(answer) }, error };
}

interface ParametersProps {
  readonly parameters: readonly AgentParameter[];
  readonly values?: Values;
  readonly onInput?: (name: string, value: string) => void;
  /** A field with a new value has lost the focus. */
  readonly onChange?: (name: string, value: string) => void;
}

/** Required parameters and those with a value first; the others on request. */
export function Parameters({ parameters, values = {}, onInput, onChange }: ParametersProps): ReactNode {
  const [setNames] = useState(Object.keys(values));
  const byName = new Map(parameters.map(parameter => [parameter.name, parameter]));
  const first = new Set([
    ...parameters.filter(({ isRequired }) => isRequired).map(({ name }) => name),
    ...setNames,
  ]);
  const others = [...byName.keys()].filter(name => !first.has(name));
  const toField = (name: string): ReactNode => {
    const [parameter, value = ''] = [byName.get(name), values[name]];
    return (
      <Field
        key={`${name}=${value}`}
        label={name}
        hint={parameter?.summary ?? ''}
        title={parameter?.help}
        placeholder={parameter?.default}
        // The fencer sets the plug of the target.
        required={parameter?.isRequired && parameter.default === '' && name !== 'plug'}
        suggestions={parameter?.values ?? []}
        defaultValue={value}
        onChange={({ target }) => onInput?.(name, target.value)}
        onBlur={({ target }) => target.value !== value && onChange?.(name, target.value)}
        onKeyDown={({ key, currentTarget }) => key === 'Enter' && onChange && currentTarget.blur()}
      />
    );
  };
  return (
    <>
      {[...first].map(toField)}
      {others.length > 0 && (
        <details>
          <summary>{others.length} optional</summary>
          {others.map(toField)}
        </details>
      )}
    </>
  );
}

/** The form of a resource in the text of the draft. */
export function ResourceForm({ text }: { readonly text: string }): ReactNode {
  const { answer, error } = usePlanner('objects', { text });
  // The fields keep their focus while the objects of a changed text are computed.
  const [objects, setObjects] = useState(answer);
  if (answer !== undefined && answer !== objects) setObjects(answer);
  const { resource } = useSelection();
  if (objects === undefined) return <Pending error={error} />;
  const resources = objects.filter(({ kind }) => /^(?:primitive|group|clone|ms|bundle)$/.test(kind));
  const object = resources.find(({ id }) => id === resource) ?? resources.find(({ agent }) => agent !== '');
  if (object === undefined)
    return <Empty>There is no resource yet. Add one on the page Configuration.</Empty>;
  return (
    <div className="form">
      <Choice
        label="Resource"
        value={object.id}
        options={resources.map(({ id }) => [id, id])}
        onChange={({ target }) => select({ resource: target.value })}
      />
      <ResourceFields key={object.id} {...object} />
    </div>
  );
}

function ResourceFields({ id, kind, agent, parameters, meta }: ObjectSummary): ReactNode {
  const { answer } = useAgent(agent);
  const change = (set: string) => (name: string, text: string) =>
    showFailure(editDraft({ value: { kind, object: id, set, name, text } }));
  return (
    <>
      {agent !== '' && <h4>Parameters of {agent}</h4>}
      <Parameters
        parameters={answer?.parameters ?? []}
        values={parameters}
        onChange={change('instance_attributes')}
      />
      <h4>Options for the cluster</h4>
      <Parameters parameters={listOptions('resource')} values={meta} onChange={change('meta_attributes')} />
    </>
  );
}
