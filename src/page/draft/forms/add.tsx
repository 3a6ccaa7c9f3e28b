/** New resources from the metadata of an agent. */
import { type ReactNode, useState } from 'react';
import type { Completion } from '../../../planning/agents/new-primitives.ts';
import { splitStatements } from '../../../planning/base/statements.ts';
import { draftStore, showEdit } from '../../data/draft.ts';
import { backend } from '../../data/live.ts';
import { Field, Pending, Sheet } from '../../parts/controls.tsx';
import { Dialog, dialogStore } from '../../parts/dialog.tsx';
import { AgentSearch } from './agents.tsx';
import { Parameters, useAgent } from './forms.tsx';
import { formatPrimitive, type Values } from './statements.ts';

/** Rejects if the draft or the configuration has one of these objects. */
export async function refuseExisting(create: string): Promise<void> {
  const existing = splitStatements(draftStore.get()?.text ?? (await backend.query('text', 'crm')));
  const duplicate = [...splitStatements(create).keys()].find(id => existing.has(id));
  if (duplicate !== undefined) throw new Error(`${duplicate} exists already: choose another name`);
}

/** Adds objects to the draft, and shows the plan. Rejects if one of them exists. */
export async function addObjects(create: string, completion?: Completion): Promise<void> {
  await refuseExisting(create);
  await showEdit({ create, completion });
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
  const text = formatPrimitive(id, { name, operations: [] }, values);
  const completion: Completion = { origin: 'statement', advice: agent ? { [name]: agent.advice } : {} };
  return (
    <Dialog
      title={name}
      manual="concepts/resources.md#a-primitive-one-service-on-one-node"
      action="Add to draft"
      isWaiting={agent === undefined && error === undefined}
      onSubmit={() => addObjects(text, completion)}
    >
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
      <p className="hint">The draft adds the advised monitor and timeouts, and its plan shows them.</p>
      {agent?.advice.notes.map(({ text: note }) => (
        <p key={note} className="hint">
          Note: {note}.
        </p>
      ))}
    </Dialog>
  );
}
