/** The form for a new group, or for the members of an existing one. */
import { type ReactNode, useState } from 'react';
import { showEdit } from '../../data/draft.ts';
import { useSnapshot } from '../../data/queries.ts';
import { Button, Choice, Field, Pending } from '../../parts/controls.tsx';
import { Dialog } from '../../parts/dialog.tsx';
import { addObjects } from './add.tsx';

export function GroupDialog({ group }: { readonly group?: string }): ReactNode {
  const { answer: shown, error } = useSnapshot();
  const objects = shown?.objects;
  const [edited, setMembers] = useState<readonly string[]>();
  const containers = objects?.filter(({ kind }) => /^(?:group|clone|ms|bundle)$/.test(kind)) ?? [];
  const members = edited ?? containers.find(({ id }) => id === group)?.references ?? [];
  const taken = new Set([
    ...members,
    ...containers.flatMap(({ id, references }) => (id === group ? [] : references)),
  ]);
  const free = objects?.filter(({ id, kind }) => kind === 'primitive' && !taken.has(id)) ?? [];
  const suggestion = `${members.at(-1) ?? 'new'}-group`;
  const submit = (name: string | undefined): Promise<void> => {
    if (members.length === 0) return Promise.reject(new Error('Add at least one member'));
    return group === undefined
      ? addObjects(`group ${name || suggestion} ${members.join(' ')}`)
      : showEdit({ members: { group, list: members } }, shown);
  };
  return (
    <Dialog
      title={group === undefined ? 'Add a group' : `Members of ${group}`}
      manual="concepts/resources.md#a-group-together-and-in-order"
      action={group === undefined ? 'Add to draft' : 'Show the plan'}
      onSubmit={({ name }) => submit(name)}
    >
      <p className="hint">
        The members run on one node. They start in this order, and stop in the reverse one.
      </p>
      {group === undefined && <Field name="name" label="Name" placeholder={suggestion} pattern="\S+" />}
      {objects === undefined && <Pending error={error} />}
      <ol className="members">
        {members.map((id, i) => (
          <li key={id}>
            <span>
              {i + 1}. {id}
            </span>
            <Button
              aria-label={`Start ${id} earlier`}
              disabled={i === 0}
              onClick={() => setMembers(members.toSpliced(i, 1).toSpliced(i - 1, 0, id))}
            >
              ↑
            </Button>
            <Button aria-label={`Remove ${id}`} onClick={() => setMembers(members.toSpliced(i, 1))}>
              ×
            </Button>
          </li>
        ))}
      </ol>
      <Choice
        label="Add a member"
        value=""
        options={[
          ['', free.length === 0 ? 'no other primitive is free' : 'choose …'],
          ...free.map(({ id }) => [id, id] as const),
        ]}
        onChange={({ target }) => setMembers([...members, target.value])}
      />
    </Dialog>
  );
}
