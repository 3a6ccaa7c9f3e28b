import { lookUp } from '../../base/table.ts';
import type { XmlElement } from '../../xml/element.ts';
import { parseXml } from '../../xml/parse.ts';
import { createComment } from '../../xml/printable.ts';
import type { ProviderLookup } from '../providers.ts';
import { Cursor, StatementError } from './cursor.ts';
import { type Statement, type SyntaxProblem, splitStatements } from './statement.ts';
import { parseAclSubject, parseRole } from './statements/acl.ts';
import { parseAlert } from './statements/alert.ts';
import { parseDefaults, parseNode, parseProperties } from './statements/attributes.ts';
import { parseBundle } from './statements/bundle.ts';
import { parseColocation, parseLocation, parseOrder, parseTicket } from './statements/constraint.ts';
import { parseFencingTopology } from './statements/fencing-topology.ts';
import { parseContainer, parseMonitor, parsePrimitive } from './statements/resource.ts';
import { parseTag } from './statements/resource-sets.ts';

export interface ParseContext {
  /** Names of all nodes, for `fencing_topology` without a target. */
  readonly nodes: readonly string[];
  readonly findProvider?: ProviderLookup;
}

export interface ParsedStatement {
  /** The element that the statement defines. It has only the ids that the statement gives. */
  readonly element: XmlElement;
  readonly line: number;
}

interface ParseResult {
  readonly statements: readonly ParsedStatement[];
  readonly problems: readonly SyntaxProblem[];
}

type StatementParser = (cursor: Cursor, context: ParseContext) => XmlElement;

const createPrimitiveParser =
  (elementName: 'primitive' | 'template'): StatementParser =>
  (cursor, { findProvider = () => undefined }) =>
    parsePrimitive(cursor, elementName, findProvider);

const PARSERS: Readonly<Record<string, StatementParser>> = {
  primitive: createPrimitiveParser('primitive'),
  rsc_template: createPrimitiveParser('template'),
  group: cursor => parseContainer(cursor, 'group'),
  clone: cursor => parseContainer(cursor, 'clone'),
  ms: cursor => parseContainer(cursor, 'master'),
  master: cursor => parseContainer(cursor, 'master'),
  bundle: parseBundle,
  location: parseLocation,
  colocation: parseColocation,
  collocation: parseColocation,
  order: parseOrder,
  rsc_ticket: parseTicket,
  monitor: parseMonitor,
  node: parseNode,
  property: parseProperties,
  rsc_defaults: cursor => parseDefaults(cursor, 'rsc_defaults'),
  op_defaults: cursor => parseDefaults(cursor, 'op_defaults'),
  tag: parseTag,
  fencing_topology: (cursor, { nodes }) => parseFencingTopology(cursor, nodes),
  role: parseRole,
  user: cursor => parseAclSubject(cursor, 'acl_user'),
  acl_target: cursor => parseAclSubject(cursor, 'acl_target'),
  acl_group: cursor => parseAclSubject(cursor, 'acl_group'),
  alert: parseAlert,
  xml: parseXmlStatement,
};

export const STATEMENT_KEYWORDS: readonly string[] = Object.keys(PARSERS);

/** A text with more is most likely no configuration, but a log for example. */
const MAX_PROBLEMS = 50;

/** Parses a text in crm syntax. An invalid statement becomes a problem and does not affect the others. */
export const parseConfiguration = (text: string, context: ParseContext): ParseResult =>
  parseStatements(splitStatements(text), context);

export function parseStatements(
  split: ReturnType<typeof splitStatements>,
  context: ParseContext,
): ParseResult {
  const parsedStatements: ParsedStatement[] = [];
  const problems = [...split.problems];
  for (const statement of split.statements) {
    const result = parseStatement(statement, context);
    if ('problem' in result) problems.push(result.problem);
    else parsedStatements.push(result);
    if (problems.length - split.problems.length > MAX_PROBLEMS) break;
  }
  problems.sort((left, right) => left.line - right.line);
  const [omitted] = problems.splice(MAX_PROBLEMS);
  const message = `more than ${MAX_PROBLEMS} errors, so the rest is not checked; is this text in crm syntax?`;
  if (omitted !== undefined) problems.push({ line: omitted.line, message });
  return { statements: parsedStatements, problems };
}

function parseStatement(
  statement: Statement,
  context: ParseContext,
): ParsedStatement | { readonly problem: SyntaxProblem } {
  const { line, comments } = statement;
  const keyword = statement.words[0]?.text ?? '';
  const parse = lookUp(PARSERS, keyword.toLowerCase());
  if (parse === undefined) return { problem: { line, word: keyword, message: 'unknown statement' } };
  try {
    return { element: addComments(parse(new Cursor(statement), context), comments), line };
  } catch (error) {
    if (error instanceof StatementError) return { problem: error.problem };
    throw error;
  }
}

/** Adds the comments before the first child, for defaults within the attribute set. */
function addComments(parsedElement: XmlElement, comments: readonly string[]): XmlElement {
  if (comments.length === 0) return parsedElement;
  const commentElements = comments.map(createComment);
  const [set, ...others] = parsedElement.children;
  if (parsedElement.name.endsWith('_defaults') && set !== undefined) {
    const commentedSet = { ...set, children: [...commentElements, ...set.children] };
    return { ...parsedElement, children: [commentedSet, ...others] };
  }
  return { ...parsedElement, children: [...commentElements, ...parsedElement.children] };
}

function parseXmlStatement(cursor: Cursor): XmlElement {
  const { source, line } = cursor.statement;
  const parsed = parseXml(source.replace(/^\S+\s*/, ''));
  if (!parsed.ok) throw new StatementError({ line, message: `invalid XML: ${parsed.message}` });
  return parsed.root;
}
