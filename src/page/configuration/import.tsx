/** A file becomes a draft. It deletes objects only if the user chooses that. */
import { type ReactNode, useState } from 'react';
import { showEdit } from '../data/draft.ts';
import { Choice } from '../parts/controls.tsx';
import { Dialog, dialogStore } from '../parts/dialog.tsx';

const METHODS = [
  ['merge', 'merge'],
  ['replace', 'replace everything'],
] as const;

export const importText = (text: string): void => dialogStore.set(<ImportDialog text={text} />);

function ImportDialog({ text }: { readonly text: string }): ReactNode {
  const [isReplacing, setReplacing] = useState(false);
  return (
    <Dialog
      title="Import"
      manual="operating/changes.md#plans"
      action="Show the plan"
      onSubmit={() => showEdit(isReplacing ? { text } : { update: text })}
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
    </Dialog>
  );
}
