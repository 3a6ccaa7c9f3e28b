/** A file becomes a draft. It deletes objects only if the user chooses that. */
import { type ReactNode, useState } from 'react';
import { HIDDEN_VALUE } from '../../core/model/secrets.ts';
import { formatNames } from '../../planning/base/names.ts';
import type { Mask } from '../../planning/edits/import-masks.ts';
import { showEdit } from '../data/draft.ts';
import { backend } from '../data/live.ts';
import { usePlanner, useSnapshot } from '../data/queries.ts';
import { Choice, Field } from '../parts/controls.tsx';
import { Dialog, dialogStore } from '../parts/dialog.tsx';

const METHODS = [
  ['merge', 'merge'],
  ['replace', 'replace everything'],
] as const;

export const importText = (file: string): void => dialogStore.set(<ImportDialog file={file} />);

const formatPlace = ({ name, object }: Mask): string => `${name} of ${object}`;

function ImportDialog({ file }: { readonly file: string }): ReactNode {
  const [isReplacing, setReplacing] = useState(false);
  const { answer: shown, error: snapshotError } = useSnapshot();
  const imported = { file, text: shown?.draft.text };
  const { answer: masks, error = snapshotError } = usePlanner('masks', shown && imported);
  const { missing = [], kept = [] } = Object.groupBy(masks ?? [], mask =>
    mask.isMissing ? 'missing' : 'kept',
  );

  const submit = async (fields: Partial<Record<string, string>>): Promise<void> => {
    const values = missing.map((_, i) => fields[i] ?? '');
    const text = missing.length === 0 ? file : await backend.query('fillMasks', { ...imported, values });
    await showEdit(isReplacing ? { text } : { update: text }, shown);
  };
  return (
    <Dialog
      title="Import"
      manual="operating/changes.md#plans"
      action="Show the plan"
      isWaiting={masks === undefined && error === undefined}
      onSubmit={submit}
    >
      <Choice
        label="Method"
        options={METHODS}
        onChange={({ target }) => setReplacing(target.value === 'replace')}
      />
      <p className="hint">
        {isReplacing
          ? 'Resources, constraints and options that the file lacks are deleted.'
          : 'The file’s objects are added, or replace those with the same name. Nothing else changes.'}
      </p>
      {kept.length > 0 && (
        <p>
          The file has no passwords. These stay as they are now, also if they have changed since the export:{' '}
          <strong>{formatNames([...new Set(kept.map(formatPlace))])}</strong>.
        </p>
      )}
      {missing.length > 0 && <p>Neither the file nor the cluster has these values. Enter them:</p>}
      {missing.map((mask, i) => (
        <Field
          // biome-ignore lint/suspicious/noArrayIndexKey: two masks can be equal
          key={i}
          name={`${i}`}
          label={formatPlace(mask)}
          type="password"
          autoComplete="new-password"
          required
          hint={mask.value === HIDDEN_VALUE ? '' : `The whole value. The file has ${mask.value}`}
        />
      ))}
    </Dialog>
  );
}
