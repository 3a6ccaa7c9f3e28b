/** Forms for the usual constraints and clones. */
import { type ReactNode, useState } from 'react';
import { splitStatements } from '../../planning/base/statements.ts';
import { showEdit } from '../data/draft.ts';
import { useSnapshot } from '../data/queries.ts';
import { GroupDialog } from '../draft/forms/group.tsx';
import { Choice, Field, MenuButton, Pending, Sheet } from '../parts/controls.tsx';
import { Dialog, dialogStore } from '../parts/dialog.tsx';

interface Relation {
  readonly keyword: string;
  readonly summary: string;
  /** Its section of the manual. */
  readonly page: string;
  /** By label: the kinds of objects to choose from, words with their titles, or a name to type. */
  readonly fields: Readonly<
    Record<string, 'name' | RegExp | readonly (readonly [word: string, title: string])[]>
  >;
  /** The statement after its keyword. */
  readonly format: (...values: readonly string[]) => string;
}

const RESOURCE = /^(?:primitive|group|clone|ms|bundle)$/;
const RATHER = ['100', 'rather'] as const;
const AVOIDANCES = [
  ['-100', 'rather not'],
  ['-inf', 'never'],
] as const;

const RELATIONS: readonly Relation[] = [
  {
    keyword: 'location',
    summary: 'prefer or avoid a node',
    page: 'concepts/placement.md#on-a-certain-node-location',
    // The first choice is the default. "Always" would outweigh the stickiness and each watch.
    fields: { Resource: RESOURCE, Runs: [RATHER, ['inf', 'always, if it can'], ...AVOIDANCES], On: /^node$/ },
    format: (id, score, node) => `${id}-on-${node} ${id} ${score}: ${node}`,
  },
  {
    keyword: 'colocation',
    summary: 'keep resources together or apart',
    page: 'concepts/placement.md#together-or-apart-colocation',
    fields: {
      Resource: RESOURCE,
      Runs: [['inf', 'only'], RATHER, ...AVOIDANCES],
      With: RESOURCE,
      'In its role': [
        ['', 'any'],
        [':Promoted', 'promoted'],
      ],
    },
    format: (id, score, other, role) => `${id}-with-${other} ${score}: ${id} ${other}${role}`,
  },
  {
    keyword: 'order',
    summary: 'start one resource after another',
    page: 'concepts/placement.md#one-after-the-other-order',
    fields: {
      First: RESOURCE,
      Is: [
        ['start', 'started'],
        ['promote', 'promoted'],
      ],
      'Then start': RESOURCE,
    },
    format: (first, action, second) =>
      `${first}-before-${second} Mandatory: ${first}:${action} ${second}:start`,
  },
  {
    keyword: 'clone',
    summary: 'run a resource on all nodes',
    page: 'concepts/resources.md#a-clone-the-same-service-on-several-nodes',
    fields: {
      Resource: /^(?:primitive|group)$/,
      Instances: [
        ['', 'are equal'],
        [' promotable=true', 'have one primary'],
      ],
    },
    format: (id, option) => `${id}-clone ${id} meta interleave=true${option}`,
  },
  {
    keyword: 'rsc_ticket',
    summary: 'run a resource at one of several sites',
    page: 'operating/two-sites.md#configure-both-clusters',
    fields: {
      Ticket: 'name',
      Resource: RESOURCE,
      'In its role': [
        ['', 'any'],
        [':Promoted', 'promoted'],
      ],
      'Without the ticket': [
        ['stop', 'stop it'],
        ['demote', 'demote it'],
        ['freeze', 'leave it as it is'],
        ['fence', 'fence its nodes'],
      ],
    },
    format: (ticket, id, role, policy) =>
      `${id}-needs-${ticket} ${ticket}: ${id}${role} loss-policy=${policy}`,
  },
];

export const Relations = (): ReactNode => (
  <Sheet title="Add a relation">
    <div className="menu">
      <MenuButton
        title="group"
        summary="run resources together and in order"
        onClick={() => dialogStore.set(<GroupDialog />)}
      />
      {RELATIONS.map(relation => (
        <MenuButton
          key={relation.keyword}
          title={relation.keyword.replace('rsc_', '')}
          summary={relation.summary}
          onClick={() => dialogStore.set(<RelationDialog {...relation} />)}
        />
      ))}
    </div>
  </Sheet>
);

function RelationDialog({ keyword, summary, page, fields, format }: Relation): ReactNode {
  const { answer: shown, error } = useSnapshot();
  const { objects, draft } = shown ?? {};
  const [chosen, setChosen] = useState<Readonly<Record<string, string>>>({});
  const choices = Object.entries(fields).map(([label, source]) => {
    if (source === 'name') return { label, value: chosen[label] ?? '' };
    const options =
      source instanceof RegExp
        ? (objects ?? []).filter(({ kind }) => source.test(kind)).map(({ id }) => [id, id] as const)
        : source;
    return { label, options, value: chosen[label] ?? options[0]?.[0] ?? '' };
  });
  const text = `${keyword} ${format(...choices.map(({ value }) => value))}`;
  // The form makes up the id, so the user cannot choose another one.
  const [id = ''] = splitStatements(text).keys();
  const existing = splitStatements(draft?.text ?? '').get(id);
  return (
    <Dialog
      title={`${keyword.replace('rsc_', '')}: ${summary}`}
      manual={page}
      action={existing === undefined ? 'Add to draft' : 'Replace in draft'}
      isWaiting={draft === undefined}
      onSubmit={() => showEdit(existing === undefined ? { create: text } : { update: text }, shown)}
    >
      {choices.map(({ options, ...field }) => {
        const onChange = ({ target }: { readonly target: { readonly value: string } }) =>
          setChosen({ ...chosen, [field.label]: target.value });
        return options === undefined ? (
          <Field key={field.label} {...field} required pattern="[\w.\-]+" onChange={onChange} />
        ) : (
          <Choice key={field.label} {...field} options={options} onChange={onChange} />
        );
      })}
      {objects === undefined ? <Pending error={error} /> : <pre>{text}</pre>}
      {existing !== undefined && (
        <>
          <p>This replaces:</p>
          <pre>{existing}</pre>
        </>
      )}
    </Dialog>
  );
}
