/** Forms for the usual constraints, groups and clones. */
import { type ReactNode, useState } from 'react';
import { draftStore } from '../data/draft.ts';
import { usePlanner } from '../data/queries.ts';
import { Choice, Pending, Sheet } from '../parts/controls.tsx';
import { Dialog, dialogStore } from '../parts/dialog.tsx';
import { addObjects } from './add.tsx';

interface Relation {
  readonly keyword: string;
  readonly summary: string;
  /** By label: the kinds of objects to choose from, or words with their titles. */
  readonly fields: Readonly<Record<string, RegExp | readonly (readonly [word: string, title: string])[]>>;
  /** The statement after its keyword. */
  readonly format: (...values: readonly string[]) => string;
}

const RESOURCE = /^(?:primitive|group|clone|ms|bundle)$/;
const SCORES = [
  ['inf', 'always, if it can'],
  ['100', 'rather'],
  ['-100', 'rather not'],
  ['-inf', 'never'],
] as const;

const RELATIONS: readonly Relation[] = [
  {
    keyword: 'location',
    summary: 'prefer or avoid a node',
    fields: { Resource: RESOURCE, Runs: SCORES, On: /^node$/ },
    format: (id, score, node) => `${id}-on-${node} ${id} ${score}: ${node}`,
  },
  {
    keyword: 'colocation',
    summary: 'keep resources together or apart',
    fields: {
      Resource: RESOURCE,
      Runs: [['inf', 'only'], ...SCORES.slice(1)],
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
    keyword: 'group',
    summary: 'run resources together and in order',
    fields: { First: /^primitive$/, Second: /^primitive$/ },
    format: (first, second) => `${second}-group ${first} ${second}`,
  },
  {
    keyword: 'clone',
    summary: 'run a resource on all nodes',
    fields: {
      Resource: /^(?:primitive|group)$/,
      Instances: [
        ['', 'are equal'],
        [' promotable=true', 'have one primary'],
      ],
    },
    format: (id, option) => `${id}-clone ${id} meta interleave=true${option}`,
  },
];

export const Relations = (): ReactNode => (
  <Sheet title="Add a relation">
    <div className="menu">
      {RELATIONS.map(relation => (
        <button
          key={relation.keyword}
          type="button"
          onClick={() => dialogStore.set(<RelationDialog {...relation} />)}
        >
          <strong>{relation.keyword}</strong> <small>{relation.summary}</small>
        </button>
      ))}
    </div>
  </Sheet>
);

function RelationDialog({ keyword, summary, fields, format }: Relation): ReactNode {
  const { answer: objects, error } = usePlanner('objects', { text: draftStore.get()?.text });
  const [chosen, setChosen] = useState<Readonly<Record<string, string>>>({});
  const choices = Object.entries(fields).map(([label, source]) => {
    const options =
      source instanceof RegExp
        ? (objects ?? []).filter(({ kind }) => source.test(kind)).map(({ id }) => [id, id] as const)
        : source;
    return { label, options, value: chosen[label] ?? options[0]?.[0] ?? '' };
  });
  const text = `${keyword} ${format(...choices.map(({ value }) => value))}`;
  return (
    <Dialog title={`${keyword}: ${summary}`} action="Add to draft" onSubmit={() => addObjects(text)}>
      {choices.map(choice => (
        <Choice
          key={choice.label}
          {...choice}
          onChange={({ target }) => setChosen({ ...chosen, [choice.label]: target.value })}
        />
      ))}
      {objects === undefined ? <Pending error={error} /> : <pre>{text}</pre>}
    </Dialog>
  );
}
