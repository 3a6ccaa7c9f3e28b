/** A configuration in crm syntax as a list of statements, for differences and merges without parsing. */
import { applyPatch, structuredPatch } from 'diff';

/** An object in crm syntax. The text before a new object and after a deleted one is empty. */
export interface Difference {
  readonly id: string;
  readonly before: string;
  readonly after: string;
  /** In a plan: the names of the hidden values that change, if there are any. */
  readonly changedSecrets?: readonly string[] | undefined;
}

/** Comments, then a line with its continuations. */
const STATEMENT = /(?:^[ \t]*#.*\n)*^[ \t]*([^#\s](?:(?=.*\\(?:[ \t]*$|[ \t]+#)|[ \t]*#(?!\w)).*\n)*.*)\n?/gm;

/** The statements by the id of their object. Statements with the same id are joined. */
export function splitStatements(text: string): ReadonlyMap<string, string> {
  const statements = new Map<string, string>();
  for (const [whole, body = ''] of text.replaceAll('\r\n', '\n').matchAll(STATEMENT)) {
    const id = readId(body);
    statements.set(id, `${statements.get(id) ?? ''}${whole.trimEnd()}\n`);
  }
  return statements;
}

function readId(statement: string): string {
  const [keyword = '', first = '', second = ''] = statement.split(/[\s\\]+/, 3);
  if (keyword === 'xml') return /\sid="([^"]*)"/.exec(statement)?.[1] ?? first;
  if (keyword === 'node') return `node ${first.endsWith(':') ? second : first}`;
  return keyword === 'fencing_topology' ? keyword : first.replace(/:$/, '');
}

export function compareTexts({ base, text }: DraftText): readonly Difference[] {
  const [before, after] = [splitStatements(base), splitStatements(text)];
  return [...new Set([...before.keys(), ...after.keys()])]
    .map(id => ({ id, before: before.get(id) ?? '', after: after.get(id) ?? '' }))
    .filter(difference => difference.before !== difference.after);
}

/** Replaces, adds and deletes statements. */
export function applyDifferences(text: string, differences: readonly Omit<Difference, 'before'>[]): string {
  const statements = new Map(splitStatements(text));
  for (const { id, after } of differences) statements.set(id, after);
  return [...statements.values()].join('');
}

export interface DraftText {
  /** The configuration that was edited. */
  readonly base: string;
  readonly text: string;
}

export interface MergedText {
  readonly text: string;
  /** Both sides have changed the same lines. `before` is the present statement; `after`, that of the draft, is in the text. */
  readonly conflicts: readonly Difference[];
}

/** Applies the changes of a draft to a newer configuration. */
export function mergeTexts(draft: DraftText, present: string): MergedText {
  const statements = splitStatements(present);
  const conflicts: Difference[] = [];
  const merged = compareTexts(draft).map(difference => {
    const before = statements.get(difference.id) ?? '';
    const after = mergeStatement(difference, before);
    if (after === undefined) conflicts.push({ ...difference, before });
    return { ...difference, after: after ?? difference.after };
  });
  return { text: applyDifferences(present, merged), conflicts };
}

function mergeStatement({ id, before, after }: Difference, present: string): string | undefined {
  if (present === before || present === after) return after;
  if ([before, after, present].includes('')) return undefined;
  return applyPatch(present, structuredPatch(id, id, before, after, '', '', { context: 1 })) || undefined;
}
