import { type ReactNode, useState } from 'react';
import type { ObjectSummary } from '../../../planning/details.ts';
import { editDraft } from '../../data/draft.ts';
import { showFailure } from '../../data/live.ts';
import { usePlanner } from '../../data/queries.ts';
import { select, useSelection } from '../../data/selection.ts';
import { Button, Choice, Empty, Pending } from '../../parts/controls.tsx';
import { dialogStore } from '../../parts/dialog.tsx';
import { ManualLink } from '../../parts/manual-link.tsx';
import { Parameters, useAgent } from './forms.tsx';
import { GroupDialog } from './group.tsx';
import { OperationsDialog } from './operations.tsx';
import { listResourceOptions } from './resource-options.ts';
import { MaintenanceDialog } from './settings.tsx';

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
      <div className="actions">
        <FormButtons {...object} />
      </div>
      <ResourceFields key={object.id} {...object} />
    </div>
  );
}

function ResourceFields({ id, kind, agent, parameters, meta }: ObjectSummary): ReactNode {
  const { answer } = useAgent(agent);
  const { own, others } = listResourceOptions({ kind, agent, meta });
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
      <Parameters
        parameters={[...own, ...others]}
        values={{ ...Object.fromEntries(own.map(({ name }) => [name, ''])), ...meta }}
        onChange={change('meta_attributes')}
      />
      <ManualLink page="reference/options.md#meta-attributes-of-resources">
        These options in the manual
      </ManualLink>
    </>
  );
}

/** Open the further forms of a resource. */
export const FormButtons = ({ id, kind }: { readonly id: string; readonly kind: string }): ReactNode => (
  <>
    {kind === 'primitive' && (
      <Button onClick={() => dialogStore.set(<OperationsDialog resource={id} />)}>Operations…</Button>
    )}
    {kind === 'group' && (
      <Button onClick={() => dialogStore.set(<GroupDialog group={id} />)}>Members…</Button>
    )}
    <Button onClick={() => dialogStore.set(<MaintenanceDialog subject={`resource ${id}`} />)}>
      Maintenance…
    </Button>
  </>
);
