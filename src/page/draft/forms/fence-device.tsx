/** The form for the fence device of a node. */

import { type ReactNode, useState } from 'react';
import type { Agent } from '../../../core/api/inventory.ts';
import { HIDDEN_VALUE, isSecret } from '../../../core/model/secrets.ts';
import { useLive } from '../../data/live.ts';
import { Button, Choice, Field, Pending } from '../../parts/controls.tsx';
import { Dialog } from '../../parts/dialog.tsx';
import { addObjects } from './add.tsx';
import { AgentSearch } from './agents.tsx';
import { Parameters, useAgent } from './forms.tsx';
import { formatPrimitive, formatTarget, hasPlugs, listAccessParameters, type Values } from './statements.ts';

const OPERATIONS = ['op monitor interval=60s'];
/** The node and its plug decide these. */
const TARGET_NAMES = ['plug', 'pcmk_host_list', 'pcmk_host_map'];

export function FenceDeviceDialog({ node: first }: { readonly node: string }): ReactNode {
  const nodes = useLive().overview?.nodes.filter(({ kind }) => kind !== 'guest') ?? [];
  const [node, setNode] = useState(first);
  const [name, setName] = useState('');
  const [{ $id: id = '', plug = '', ...values }, setValues] = useState<Values>({});
  const { answer: agent, error } = useAgent(name);
  const setValue = (key: string, value: string): void => setValues(old => ({ ...old, [key]: value }));
  const format = (parameters: Values): string =>
    formatPrimitive(
      id || `fence-${node}`,
      { name, operations: OPERATIONS },
      { ...parameters, ...formatTarget(node, plug) },
    );
  const hidden = Object.entries(values).map(([key, value]) => [
    key,
    value && isSecret(key) ? HIDDEN_VALUE : value,
  ]);
  const choose = (chosen: string): void => {
    setName(chosen);
    setValues({});
  };
  return (
    <Dialog
      title={`Add a fence device for ${node}`}
      manual="operating/fencing.md#devices"
      {...(agent !== undefined && { action: 'Add to draft' })}
      onSubmit={() => addObjects(format(values))}
    >
      <Choice
        label="Node"
        value={node}
        options={nodes.map(other => [other.name, other.name])}
        onChange={({ target }) => setNode(target.value)}
      />
      {name === '' ? (
        <>
          <p className="hint">
            What can switch {node} off: its management board, a power switch, a hypervisor?
          </p>
          <AgentSearch kind="fence" onChoose={choose} />
        </>
      ) : (
        <div className="field">
          <span>Agent</span>
          <span className="actions spread">
            <strong title={agent?.summary}>{name.replace('stonith:', '')}</strong>
            <Button onClick={() => choose('')}>Choose another</Button>
          </span>
        </div>
      )}
      {name !== '' && agent === undefined && <Pending error={error} />}
      {agent !== undefined && (
        <>
          <DeviceFields agent={agent} node={node} onInput={setValue} />
          <pre>{format(Object.fromEntries(hidden))}</pre>
        </>
      )}
    </Dialog>
  );
}

interface DeviceFieldsProps {
  readonly agent: Agent;
  readonly node: string;
  readonly onInput: (name: string, value: string) => void;
}

function DeviceFields({ agent: { parameters }, node, onInput }: DeviceFieldsProps): ReactNode {
  const access = listAccessParameters(parameters);
  const others = parameters.filter(
    parameter =>
      !TARGET_NAMES.includes(parameter.name) && !access.some(first => first.parameter === parameter),
  );
  return (
    <>
      {access.map(({ label, parameter: { name, summary, isRequired } }) => (
        <Field
          key={name}
          label={label}
          hint={summary}
          type={label === 'Password' ? 'password' : 'text'}
          autoComplete={label === 'Password' ? 'new-password' : 'off'}
          required={isRequired || name === 'ip'}
          onChange={({ target }) => onInput(name, target.value)}
        />
      ))}
      {hasPlugs(parameters) && (
        <Field
          label="Plug"
          hint={`The outlet of ${node}, or its name on the hypervisor`}
          placeholder={node}
          pattern="[^\s;:,]+"
          onChange={({ target }) => onInput('plug', target.value)}
        />
      )}
      <Field
        label="Name"
        placeholder={`fence-${node}`}
        pattern="\S+"
        onChange={({ target }) => onInput('$id', target.value)}
      />
      <Parameters parameters={others} onInput={onInput} />
    </>
  );
}
