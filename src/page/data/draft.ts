/** The draft: the one document that buttons, forms, remedies and the editor change. It survives a reload of the page. */
import type { JournalEntry } from '../../planning/history-entries.ts';
import type { Plan } from '../../planning/plan.ts';
import type { Argument } from '../../planning/planner.ts';
import {
  applyDifferences,
  compareTexts,
  type Difference,
  type DraftText,
  mergeTexts,
} from '../../planning/statements.ts';
import { formatStep, isRequest, type Step } from '../../planning/steps.ts';
import { backend, showFailure } from './live.ts';
import { select } from './selection.ts';
import { Store } from './store.ts';

export interface Draft extends DraftText {
  /** The version of `base`. */
  readonly version: string;
  /** Requests to the daemons. All other steps are part of the text. */
  readonly steps: readonly Step[];
  /** Changes of other users since the draft began. The text contains them. */
  readonly meanwhile: readonly Difference[];
  readonly conflicts: readonly Difference[];
  /** Changes that return to the draft after the commit of the others. */
  readonly postponed: readonly Difference[];
  /** Not shown in the text: the steps that have changed it, and the warnings of an undo. Absent in a draft of 0.3.0. */
  readonly origin?: { readonly steps: readonly Step[]; readonly warnings: readonly string[] };
}

export const draftStore = new Store<Draft | null>(null);

/** The last commit of this page, with the id of the last event before it. */
export const commitStore = new Store<{
  readonly plan: Plan;
  readonly lastEvent: number;
  readonly provisional?: string | undefined;
} | null>(null);

const KEY = 'draft';

/** Another node has another storage: the draft travels in the fragment of the address, which no server receives. */
export const exportDraft = (): string =>
  draftStore.get() === null ? '' : `#${new URLSearchParams({ [KEY]: JSON.stringify(draftStore.get()) })}`;

export function restoreDraft(): void {
  const text = new URLSearchParams(location.hash.slice(1)).get(KEY) ?? sessionStorage.getItem(KEY);
  history.replaceState(null, '', `${location.pathname}${location.search}`);
  draftStore.subscribe(() => sessionStorage.setItem(KEY, JSON.stringify(draftStore.get())));
  // A link could have a false base, which would hide differences. Without its version, the draft is merged again.
  const draft: Draft | null = JSON.parse(text ?? 'null');
  draftStore.set(draft && { ...draft, version: 'unknown' });
}

export const createDraft = ({ base, version }: Pick<Draft, 'base' | 'version'>): Draft => ({
  base,
  version,
  text: base,
  steps: [],
  meanwhile: [],
  conflicts: [],
  postponed: [],
});

function rebase(draft: Draft, { base, version }: Pick<Draft, 'base' | 'version'>): Draft {
  if (base === draft.base) return version === draft.version ? draft : { ...draft, version };
  const { text, conflicts } = mergeTexts(draft, base);
  const join = (...lists: readonly (readonly Difference[])[]) => [
    ...new Map(lists.flat().map(part => [part.id, part])).values(),
  ];
  return {
    ...draft,
    base,
    version,
    text,
    conflicts: join(draft.conflicts, conflicts),
    meanwhile: join(draft.meanwhile, compareTexts({ base: draft.base, text: base })),
  };
}

/** The draft, or a new one, based on the present configuration. */
async function readDraft(): Promise<Draft> {
  const present = await backend.query('edit', {});
  return rebase(draftStore.get() ?? createDraft(present), present);
}

let queue: Promise<unknown> = Promise.resolve();

/** Changes of the draft wait for the worker, and each must start from the result of the previous one. */
function enqueue(change: () => Promise<void>): Promise<void> {
  const result = queue.then(change);
  queue = result.catch(() => undefined);
  return result;
}

export const followCluster = (): Promise<void> =>
  enqueue(async () => {
    const draft = draftStore.get() && (await readDraft());
    if (draftStore.get() !== null) draftStore.set(draft);
  });

export const editDraft = (change: Argument<'edit'>): Promise<void> => enqueue(() => applyEdit(change));

async function applyEdit(change: Argument<'edit'>): Promise<void> {
  const draft = await readDraft();
  const {
    text,
    version,
    problems: [problem],
    warnings,
  } = await backend.query('edit', { text: draft.text, ...change });
  if (version !== draft.version) return applyEdit(change);
  if (problem !== undefined)
    throw new Error(
      `${problem.line === undefined ? 'Not possible' : `Line ${problem.line}`}: ${problem.message}`,
    );
  const steps = new Map(
    [...draft.steps, ...(change.steps ?? []).filter(isRequest)].map(step => [formatStep(step), step]),
  );
  const earlier = draft.text === draft.base ? undefined : draft.origin;
  const origin = {
    steps: [...(earlier?.steps ?? []), ...(change.steps ?? [])],
    warnings: [...(earlier?.warnings ?? []), ...warnings.map(({ message }) => message)],
  };
  draftStore.set({ ...draft, text, steps: [...steps.values()], origin });
}

/** Adds a change to the draft, and shows the plan. Rejects if the change is not possible. */
export const showEdit = (change: Argument<'edit'>): Promise<void> =>
  editDraft(change).then(() => select({ page: 'draft', view: '' }));

export const propose = (change: Argument<'edit'>): void => showFailure(showEdit(change));

/** Adds changes that were made to another version. */
async function addDifferences(differences: readonly Difference[]): Promise<void> {
  const draft = await readDraft();
  const base = applyDifferences('', reverse(differences));
  const { text, conflicts } = mergeTexts({ base, text: applyDifferences('', differences) }, draft.text);
  draftStore.set({ ...draft, text, conflicts: [...draft.conflicts, ...conflicts] });
}

export const reverse = (differences: readonly Difference[]): readonly Difference[] =>
  differences.map(({ id, before, after }) => ({ id, before: after, after: before }));

export const proposeDifferences = (differences: readonly Difference[]): void =>
  showFailure(enqueue(() => addDifferences(differences)).then(() => select({ page: 'draft' })));

export const commitDraft = (
  { text, steps, version, postponed }: Draft,
  plan: Plan,
  { reason = '', isForced = false } = {},
): Promise<void> =>
  enqueue(async () => {
    const events = await backend.request<readonly JournalEntry[]>('GET history').catch(() => []);
    const { provisional } = await backend.request<{ provisional?: string }>('POST changes', {
      query: { token: plan.token, reason, ...(isForced && { force: '' }) },
      body: { text, steps },
      version,
    });
    commitStore.set({ plan, lastEvent: events.at(-1)?.id ?? 0, provisional });
    draftStore.set(null);
    if (postponed.length > 0) await addDifferences(postponed);
  });
