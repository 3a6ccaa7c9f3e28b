/** The form for the operations of a primitive. */
import { type ReactNode, useState } from 'react';
import type { Operation } from '../../../planning/edits/form-edits.ts';
import { showEdit } from '../../data/draft.ts';
import { useSnapshot } from '../../data/queries.ts';
import { Button, Pending } from '../../parts/controls.tsx';
import { Dialog } from '../../parts/dialog.tsx';

const NAMES = ['monitor', 'start', 'stop', 'promote', 'demote', 'notify', 'migrate_to', 'migrate_from'];
const ROLES = ['', 'Promoted', 'Unpromoted', 'Started', 'Stopped'];
const FAILURE_POLICIES = ['', 'restart', 'demote', 'block', 'stop', 'standby', 'fence', 'ignore'];
const DURATION = '\\d+ *(ms|msec|us|usec|s|sec|m|min|h|hr)?|P\\w+';

export function OperationsDialog({ resource }: { readonly resource: string }): ReactNode {
  const { answer: shown, error } = useSnapshot();
  const [edited, setEdited] = useState<readonly Row[]>();
  const stored = shown?.objects.find(({ id, kind }) => id === resource && kind === 'primitive')?.operations;
  const rows = edited ?? stored?.map((operation, key) => ({ key, operation })) ?? [];
  const add = (): void => {
    const name = NAMES.find(other => !rows.some(({ operation }) => operation.name === other)) ?? 'monitor';
    const operation = { name, interval: name === 'monitor' ? '10s' : '0', timeout: '20s' };
    setEdited([...rows, { key: (rows.at(-1)?.key ?? 0) + 1, operation }]);
  };
  return (
    <Dialog
      title={`Operations of ${resource}`}
      manual="reference/options.md#options-of-operations"
      {...(stored !== undefined && { action: 'Show the plan' })}
      onSubmit={() =>
        showEdit({ operations: { resource, list: rows.map(({ operation }) => operation) } }, shown)
      }
    >
      {stored === undefined && <Pending error={error ?? (shown && `${resource} is not a primitive`)} />}
      {rows.map(row => (
        <OperationFields
          key={row.key}
          operation={row.operation}
          onChange={operation =>
            setEdited(rows.flatMap(other => (other !== row ? other : operation ? { ...row, operation } : [])))
          }
        />
      ))}
      {stored !== undefined && !rows.some(({ operation }) => operation.name === 'monitor') && (
        <p className="hint">Without a monitor, the cluster does not detect a failure of {resource}.</p>
      )}
      <p>
        <Button disabled={stored === undefined} onClick={add}>
          Add an operation
        </Button>
      </p>
    </Dialog>
  );
}

interface Row {
  readonly key: number;
  readonly operation: Operation;
}

interface FieldsProps {
  readonly operation: Operation;
  /** Without a value, the operation is deleted. */
  readonly onChange: (operation: Operation | undefined) => void;
}

function OperationFields({ operation, onChange }: FieldsProps): ReactNode {
  const bind = (name: string) => ({
    value: operation[name] ?? '',
    onChange: ({ target }: { readonly target: { readonly value: string } }) =>
      onChange({ ...operation, [name]: target.value }),
  });
  const toChoice = (label: string, name: string, values: readonly string[]) => (
    <label>
      <small>{label}</small>
      <select {...bind(name)}>
        {[...new Set([...values, operation[name] ?? ''])].map(value => (
          <option key={value} value={value}>
            {value || 'default'}
          </option>
        ))}
      </select>
    </label>
  );
  const toDuration = (label: string, name: string) => (
    <label>
      <small>{label}</small>
      <input pattern={DURATION} title="For example 30s or 5min" placeholder="default" {...bind(name)} />
    </label>
  );
  return (
    <fieldset className="operation" aria-label={operation.name}>
      {toChoice('Operation', 'name', NAMES)}
      {toDuration('Interval', 'interval')}
      {toDuration('Timeout', 'timeout')}
      {toChoice('Role', 'role', ROLES)}
      {toChoice('On failure', 'on-fail', FAILURE_POLICIES)}
      <Button kind="plain" aria-label={`Delete ${operation.name}`} onClick={() => onChange(undefined)}>
        ×
      </Button>
    </fieldset>
  );
}
