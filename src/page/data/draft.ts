/** The draft: the one document that buttons, forms, remedies and the editor change. It survives a reload of the page. */

import { compareRevisions, type SecretRevision } from '../../planning/base/secret-revisions.ts';
import {
  applyDifferences,
  compareTexts,
  type Difference,
  type DraftText,
} from '../../planning/base/statements.ts';
import { formatStep, isRequest, type Step } from '../../planning/base/steps.ts';
import type { ChangeProblem } from '../../planning/change.ts';
import type { Conflict } from '../../planning/edits/draft-merge.ts';
import type { JournalEntry } from '../../planning/history/history-entries.ts';
import type { Plan } from '../../planning/plan.ts';
import type { Argument, Result } from '../../planning/planner.ts';
import { backend, showFailure } from './live.ts';
import { select } from './selection.ts';
import { Store } from './store.ts';

export interface Draft extends DraftText {
  /** The version of `base`. */
  readonly version: string;
  /** The revisions of the passwords that `base` hides. */
  readonly secrets?: readonly SecretRevision[] | undefined;
  /** Requests to the daemons. All other steps are part of the text. */
  readonly steps: readonly Step[];
  /** Changes of other users since the draft began. The text contains them. */
  readonly meanwhile: readonly Difference[];
  readonly conflicts: readonly Conflict[];
  /** Changes that return to the draft after the commit of the others. */
  readonly postponed: readonly Difference[];
  /** `secrets` at the time of the first of these. */
  readonly postponedSecrets?: Draft['secrets'];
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

let stopSaving: (() => void) | undefined;

/** Deletes the saved draft, which can have a typed password, and saves no further one. Call it before the tab leaves this server. */
export function dropSavedDraft(): void {
  stopSaving?.();
  sessionStorage.removeItem(KEY);
}

/** Another node has another storage: the draft travels in the fragment of the address, which no server receives. */
export const exportDraft = (): string =>
  draftStore.get() === null ? '' : `#${new URLSearchParams({ [KEY]: JSON.stringify(draftStore.get()) })}`;

export function restoreDraft(): void {
  const text = new URLSearchParams(location.hash.slice(1)).get(KEY) ?? sessionStorage.getItem(KEY);
  history.replaceState(null, '', `${location.pathname}${location.search}`);
  stopSaving = draftStore.subscribe(() => sessionStorage.setItem(KEY, JSON.stringify(draftStore.get())));
  // A link could have a false base, which would hide differences. Without its version, the draft is merged again.
  const draft: Draft | null = JSON.parse(text ?? 'null');
  draftStore.set(draft && { ...draft, version: 'unknown' });
}

type Basis = Pick<Draft, 'base' | 'version' | 'secrets'>;

export const createDraft = ({ base, version, secrets }: Basis): Draft => ({
  base,
  version,
  secrets,
  text: base,
  steps: [],
  meanwhile: [],
  conflicts: [],
  postponed: [],
});

/** Of two conflicts in one object, the first has the version from which both sides began. */
const joinConflicts = (conflicts: readonly Conflict[]): readonly Conflict[] =>
  [...Map.groupBy(conflicts, ({ id }) => id)].map(([id, same]) => ({
    id,
    before: same[0]?.before ?? '',
    places: [...new Set(same.flatMap(({ places }) => places))],
    secrets: same.every(({ secrets }) => secrets) ? same.flatMap(({ secrets = [] }) => secrets) : undefined,
  }));

/** The commits of others, also those that have changed only a password. */
function listCommitted(draft: Draft, { base, secrets = [] }: Basis): readonly Difference[] {
  const parts = new Map(draft.meanwhile.map(part => [part.id, part]));
  for (const part of compareTexts({ base: draft.base, text: base }))
    parts.set(part.id, { ...parts.get(part.id), ...part });

  for (const { object: id, name } of compareRevisions(draft.secrets ?? [], secrets)) {
    const part = parts.get(id) ?? { id, before: '', after: '' };
    parts.set(id, { ...part, changedSecrets: [...new Set([...(part.changedSecrets ?? []), name])] });
  }
  return [...parts.values()];
}

async function rebase(draft: Draft, present: Basis): Promise<Draft> {
  const { base, version, secrets } = present;
  if (version === draft.version && base === draft.base) return draft;

  const { text, conflicts } = await backend.query('merge', [draft, { text: base, secrets }]);
  return {
    ...draft,
    ...{ base, version, secrets },
    // The merge drops blank lines, and the user may just be typing.
    text: base === draft.base && conflicts.length === 0 ? draft.text : text,
    conflicts: joinConflicts([...draft.conflicts, ...conflicts]),
    meanwhile: listCommitted(draft, present),
  };
}

/** The draft, or a new one, based on the present configuration. */
async function readDraft(): Promise<Draft> {
  const present = await backend.query('edit', {});
  const stored = draftStore.get();
  const draft = await rebase(stored ?? createDraft(present), present);
  // The editor writes to the store at once, also while the worker merges.
  return draftStore.get() === stored ? draft : readDraft();
}

let queue: Promise<unknown> = Promise.resolve();

/** Changes of the draft wait for the worker, and each must start from the result of the previous one. */
function enqueue<Value>(change: () => Promise<Value>): Promise<Value> {
  const result = queue.then(change);
  queue = result.catch(() => undefined);
  return result;
}

export const followCluster = (): Promise<void> =>
  enqueue(async () => {
    const draft = draftStore.get() && (await readDraft());
    if (draftStore.get() !== null) draftStore.set(draft);
  });

/** A draft, with the configuration on which it is based. */
export type Snapshot = Result<'snapshot'> & { readonly draft: Draft };

async function readSnapshot(): Promise<Snapshot> {
  const draft = await readDraft();
  const snapshot = await backend.query('snapshot', { text: draft.text });
  return snapshot.version === draft.version ? { ...snapshot, draft } : readSnapshot();
}

export const takeSnapshot = (): Promise<Snapshot> => enqueue(readSnapshot);

/**
 * A dialog passes the snapshot that it has shown. Its change is made there, and then merged with the commits since, like an edit of the
 * text. Made to the present configuration, a whole list of members would delete the one that a colleague has added meanwhile.
 */
export const editDraft = (change: Argument<'edit'>, shown?: Snapshot): Promise<void> =>
  enqueue(() => applyEdit(change, shown));

/** The change is applied to the draft, which can have an error of its own. Its lines are not those of a file or a form. */
async function describeRefusal(
  draft: Draft,
  change: Argument<'edit'>,
  problem: ChangeProblem,
): Promise<string> {
  const { problems } = await backend.query('edit', { text: draft.text, configuration: change.configuration });
  const [own] = change.text === undefined ? problems : [];
  if (own === undefined)
    return `${problem.line === undefined ? 'Not possible' : `Line ${problem.line}`}: ${problem.message}`;

  const place = own.line === undefined ? '' : ` in line ${own.line}`;
  return `Your draft has an error${place}: ${own.message}. Correct or discard the draft first.`;
}

async function applyEdit(given: Argument<'edit'>, shown: Snapshot | undefined): Promise<void> {
  const draft = shown?.draft ?? (await readDraft());
  const change = { ...given, configuration: shown?.configuration };
  const {
    text,
    problems: [problem],
    warnings,
    ...present
  } = await backend.query('edit', { text: draft.text, ...change });
  if (shown === undefined && present.version !== draft.version) return applyEdit(given, shown);
  if (problem !== undefined) throw new Error(await describeRefusal(draft, change, problem));

  const steps = new Map(
    [...draft.steps, ...(change.steps ?? []).filter(isRequest)].map(step => [formatStep(step), step]),
  );
  const earlier = draft.text === draft.base ? undefined : draft.origin;
  const origin = {
    steps: [...(earlier?.steps ?? []), ...(change.steps ?? [])],
    warnings: [...(earlier?.warnings ?? []), ...warnings.map(({ message }) => message)],
  };
  draftStore.set(await rebase({ ...draft, text, steps: [...steps.values()], origin }, present));
}

/** Adds a change to the draft, and shows the plan. Rejects if the change is not possible. */
export const showEdit = (change: Argument<'edit'>, shown?: Snapshot): Promise<void> =>
  editDraft(change, shown).then(() => select({ page: 'draft', view: '' }));

export const propose = (change: Argument<'edit'>): void => showFailure(showEdit(change));

/** Adds changes that were made to another version, which had these `secrets`. */
async function addDifferences(differences: readonly Difference[], secrets: Draft['secrets']): Promise<void> {
  const draft = await readDraft();
  const earlier = {
    base: applyDifferences('', reverse(differences)),
    text: applyDifferences('', differences),
  };
  const { text, conflicts } = await backend.query('merge', [{ ...earlier, secrets }, draft]);
  draftStore.set({ ...draft, text, conflicts: joinConflicts([...draft.conflicts, ...conflicts]) });
}

export const reverse = (differences: readonly Difference[]): readonly Difference[] =>
  differences.map(({ id, before, after }) => ({ id, before: after, after: before }));

export function includePostponed(draft: Draft): void {
  draftStore.set({ ...draft, postponed: [], postponedSecrets: undefined });
  showFailure(enqueue(() => addDifferences(draft.postponed, draft.postponedSecrets)));
}

/** Ends a conflict. The values of the object that only one side has changed stay in both cases. */
export const decideConflict = (id: string, winner: 'mine' | 'theirs'): Promise<void> =>
  enqueue(async () => {
    const draft = await readDraft();
    const conflict = draft.conflicts.find(other => other.id === id);
    const text =
      conflict !== undefined && winner === 'theirs'
        ? await backend.query('keepTheirs', { base: draft.base, text: draft.text, conflict })
        : draft.text;
    draftStore.set({ ...draft, text, conflicts: draft.conflicts.filter(other => other !== conflict) });
  });

export const commitDraft = (
  { text, steps, version, postponed, postponedSecrets }: Draft,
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
    if (postponed.length > 0) await addDifferences(postponed, postponedSecrets);
  });
