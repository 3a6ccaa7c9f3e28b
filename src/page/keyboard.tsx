/** The keys of the page, and the field for searches, questions and commands. */
import { type ReactNode, useEffect, useEffectEvent, useRef } from 'react';
import type { Overview } from '../core/health/overview.ts';
import { splitStatements } from '../planning/base/statements.ts';
import { isNodeVerb, parseStep, type Step } from '../planning/base/steps.ts';
import { draftStore } from './data/draft.ts';
import { live, notice } from './data/live.ts';
import { select, selection, useSelection } from './data/selection.ts';
import type { PageEntry } from './frame.tsx';
import { selectSubject, startStep } from './overview/actions.tsx';
import { listAliases } from './overview/matrix-rows.ts';
import { closePanel } from './overview/panel.tsx';
import { type PageProps, Table } from './parts/controls.tsx';
import { Dialog, dialogStore } from './parts/dialog.tsx';

const focus = (selector: string): void => document.querySelector<HTMLElement>(selector)?.focus();

function selectNextProblem(): void {
  const subjects = [...new Set(live.get().overview?.problems.map(({ subject }) => subject))].filter(Boolean);
  const { resource, node } = selection.get();
  selectSubject(subjects[(subjects.indexOf(resource || node) + 1) % subjects.length] ?? '');
}

function clearSelection(): void {
  closePanel();
  select({ find: '' });
}

export function useKeys(pages: readonly PageEntry[]): void {
  const previousKey = useRef('');
  const actions = new Map<string, () => void>([
    ['/', () => focus('.search input')],
    ['d', () => select({ page: 'draft' })],
    ['n', selectNextProblem],
    ['?', () => dialogStore.set(<Help pages={pages} />)],
    ['Escape', clearSelection],
    ...pages.map(({ key, name }) => [`g ${key}`, () => select({ page: name })] as const),
  ]);
  const handleKey = useEffectEvent((event: KeyboardEvent) => {
    const isTyping =
      event.target instanceof Element && event.target.closest('input, select, [contenteditable], dialog');
    if (isTyping || event.ctrlKey || event.metaKey || event.altKey) return;
    const action = actions.get(`${previousKey.current} ${event.key}`) ?? actions.get(event.key);
    previousKey.current = event.key;
    if (action !== undefined) event.preventDefault();
    action?.();
  });
  useEffect(() => {
    addEventListener('keydown', handleKey);
    return () => removeEventListener('keydown', handleKey);
  }, []);
}

const KEYS = [
  ['/', 'Find “web”, ask “why web on node2”, or type “move web node2”'],
  ['← ↑ → ↓', 'Choose a cell of the matrix'],
  ['Enter', 'Go to the reasons of the cell'],
  ['n', 'Next problem'],
  ['d', 'Draft'],
  ['Esc', 'Clear the search and the selection'],
];

const Help = ({ pages }: { readonly pages: readonly PageEntry[] }): ReactNode => (
  <Dialog title="Keys">
    <Table columns={['Key', 'Action']}>
      {[...KEYS, ...pages.map(({ key, title }) => [`g ${key}`, title])].map(([key, text]) => (
        <tr key={key}>
          <td>
            <kbd>{key}</kbd>
          </td>
          <td>{text}</td>
        </tr>
      ))}
    </Table>
  </Dialog>
);

export function SearchField({ overview }: PageProps): ReactNode {
  const { find } = useSelection();
  return (
    <label className="search">
      <input
        type="search"
        placeholder="Find, ask why, or type a command"
        aria-label="Find, ask why, or type a command"
        value={find}
        onChange={({ target }) => select({ page: '', find: target.value })}
        onKeyDown={event => {
          if (event.key !== 'Enter' && event.key !== 'Escape') return;
          event.preventDefault();
          focus('[role="treegrid"]');
          if (event.key === 'Enter') submitSearch(overview, find);
          else select({ find: '' });
        }}
      />
      <kbd className="wide">/</kbd>
    </label>
  );
}

/** A dialog must not ask about a name that does not exist. A resource can be new in the draft. */
function findUnknownSubject({ resources, nodes }: Overview, { verb, subject }: Step): string | undefined {
  if (isNodeVerb(verb))
    return nodes.some(({ name }) => name.toLowerCase() === subject.toLowerCase())
      ? undefined
      : `node ${subject}`;

  // The draft checks the other steps itself, and `delete` accepts any object.
  const isKnown =
    resources.some(({ id }) => id === subject) || splitStatements(draftStore.get()?.text ?? '').has(subject);
  return isKnown || (verb !== 'move' && verb !== 'ban') ? undefined : `resource ${subject}`;
}

function submitSearch(overview: Overview, text: string): void {
  const { resources, nodes } = overview;
  const step = parseStep(text);
  const words = text.split(/[\s?]+/);
  const byId = resources.find(({ id }) => words.includes(id));
  const byAlias = resources.find(row => listAliases(row).some(alias => words.includes(alias)));
  const resource = (byId ?? byAlias)?.id ?? '';
  const node = nodes.find(({ name }) => words.includes(name))?.name ?? '';
  const unknown = step && findUnknownSubject(overview, step);
  if (unknown !== undefined) notice.set(`There is no ${unknown}.`);
  else if (step !== undefined) startStep(step);
  else select({ resource, node, find: resource || node ? resource : text });
}
