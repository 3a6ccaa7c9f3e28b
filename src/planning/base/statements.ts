/** A configuration in crm syntax as a list of statements, for differences without parsing. */

/** An object in crm syntax. The text before a new object and after a deleted one is empty. */
export interface Difference {
  readonly id: string;
  readonly before: string;
  readonly after: string;
  /** The names of the hidden values that change. A plan omits an empty list; in the record of events, an absent one is unknown. */
  readonly changedSecrets?: readonly string[] | undefined;
}

/** Comments, then a line with its continuations. */
const STATEMENT = /(?:^[ \t]*#.*\n)*^[ \t]*([^#\s](?:(?=.*\\(?:[ \t]*$|[ \t]+#)|[ \t]*#(?!\w)).*\n)*.*)\n?/gm;

interface PlacedStatement {
  readonly id: string;
  readonly whole: string;
  /** Without the comments before it. */
  readonly body: string;
  /** The first line of `body`, from 1. */
  readonly line: number;
}

const countLineEnds = (text: string): number => text.split('\n').length - 1;

export function listStatements(text: string): readonly PlacedStatement[] {
  const source = text.replaceAll('\r\n', '\n');
  let [line, counted] = [1, 0];
  return [...source.matchAll(STATEMENT)].map(({ 0: whole, 1: body = '', index }) => {
    const start = index + whole.lastIndexOf(body);
    line += countLineEnds(source.slice(counted, start));
    counted = start;
    return { id: readId(body), whole, body, line };
  });
}

/** The statements by the id of their object. Statements with the same id are joined. */
export function splitStatements(text: string): ReadonlyMap<string, string> {
  const statements = new Map<string, string>();
  for (const { id, whole } of listStatements(text))
    statements.set(id, `${statements.get(id) ?? ''}${whole.trimEnd()}\n`);
  return statements;
}

/** The name of an account can have a space or a backslash, and then has quotes. */
const USER = /^acl_target[\s\\]+(?:"(?<quoted>(?:[^"\\]|\\.)*)"|(?<plain>\S+))/;

/** The key of the object, as from `getObjectKey`: a node or a user can have the name of a resource. */
function readId(statement: string): string {
  const [keyword = '', first = '', second = ''] = statement.split(/[\s\\]+/, 3);
  if (keyword === 'xml') return readXmlId(statement, first);

  const user = USER.exec(statement)?.groups;
  if (user !== undefined) return `acl_target ${user.plain ?? user.quoted?.replace(/\\(["\\])/g, '$1')}`;
  if (keyword === 'node') return `node ${first.endsWith(':') ? second : first}`;
  return keyword === 'fencing_topology' ? keyword : first.replace(/:$/, '');
}

function readXmlId(statement: string, tag: string): string {
  const id = /\sid="([^"]*)"/.exec(statement)?.[1] ?? tag;
  if (tag === '<node') return `node ${/\suname="([^"]*)"/.exec(statement)?.[1] ?? id}`;
  return tag === '<acl_target' ? `acl_target ${id}` : id;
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
