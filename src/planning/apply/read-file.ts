/** The objects that a file for `apply` defines. */

import { lookUp } from '../../core/base/table.ts';
import { listIds } from '../../core/crm-language/assign-ids.ts';
import { applyToTable } from '../../core/crm-language/edit/apply-statements.ts';
import { createFormatContext } from '../../core/crm-language/format/format-configuration.ts';
import { ObjectTable } from '../../core/crm-language/object-table.ts';
import {
  type CrmObject,
  DEFAULT_SET_IDS,
  getObjectKey,
  isAttributeSet,
  type ObjectKind,
} from '../../core/crm-language/objects.ts';
import { hasModernSchema } from '../../core/crm-language/parse/modernize.ts';
import { type ParsedStatement, parseStatements } from '../../core/crm-language/parse/parse-configuration.ts';
import { type SyntaxProblem, splitStatements } from '../../core/crm-language/parse/statement.ts';
import { keepUsualProvider, type ProviderLookup } from '../../core/crm-language/providers.ts';
import { mapElements } from '../../core/crm-language/references.ts';
import {
  attribute,
  child,
  idOf,
  withAttribute,
  withChildren,
  type XmlElement,
} from '../../core/xml/element.ts';
import { hasNodeStates } from '../base/paper-start.ts';
import { type ChangeProblem, describeSyntaxProblem, getConfiguration, withConfiguration } from '../change.ts';
import { isTemporaryObject } from '../procedures/holds.ts';
import { type ExpandedFile, expandRecipes } from './expand-recipes.ts';
import { checkStatementCount, findSizeProblem } from './file-size.ts';
import {
  describePath,
  dropComments,
  dropParts,
  hasParts,
  isList,
  isNoteSpot,
  isStateObject,
  listParts,
  toSpot,
} from './parts.ts';
import { isRecipeLine } from './recipe-line.ts';

export interface DeclaredFile {
  readonly text: string;
  readonly findProvider?: ProviderLookup;
  /** The file is only checked, without a cluster. */
  readonly isOffline?: boolean;
}

export interface Declaration extends Omit<ExpandedFile, 'statements' | 'problems'> {
  /** With the present values for hidden ones, and without comments and notes. */
  readonly objects: readonly CrmObject[];
  /** The ids that the file itself gives. */
  readonly givenIds: ReadonlySet<string>;
  readonly referencedIds: ReadonlySet<string>;
  /** Names the state that the file has. */
  readonly ignored: readonly string[];
}

export function readDeclaration(
  cib: XmlElement,
  file: DeclaredFile,
): Declaration | { readonly problems: readonly ChangeProblem[] } {
  const excess = findSizeProblem(file.text);
  if (excess !== undefined) return { problems: [excess] };
  const table = new ObjectTable(dropRestartRequests(cib));
  const { statements: parsed, problems: syntaxProblems, ...expansion } = parseFile(cib, table, file);
  const statements = nameSets(table, parsed);
  const problems = [
    ...syntaxProblems,
    ...checkStatementCount(statements),
    ...checkSubjects(cib, table, statements),
  ];
  if (problems.length === 0)
    problems.push(...applyToTable(table, statements, { method: 'edit', isModern: hasModernSchema(cib) }));
  if (problems.length > 0) return { problems: problems.map(describeSyntaxProblem) };
  // A failed template or export leaves an empty file.
  if (statements.length + expansion.setUps.length === 0)
    return { problems: [{ message: 'the file has no statement' }] };
  // Only a CIB resolves the references to the sets and rules of other objects.
  const loaded = table.toCib();
  const resolved = new ObjectTable(loaded);
  const { referencedIds } = createFormatContext(loaded);
  const ignored: string[] = [];
  const objects: CrmObject[] = [];
  for (const key of table.listChanged().map(getObjectKey)) {
    const object = resolved.get(key);
    if (object === undefined)
      return { problems: [{ object: key, message: 'it is in a group or clone that contains itself' }] };
    if (isStateObject(object)) {
      ignored.push(object.id);
      continue;
    }
    ignored.push(
      ...listParts(toSpot(object))
        .filter(isNoteSpot)
        .map(({ path }) => describePath(object, path)),
    );
    const element = dropComments(dropParts(toSpot(object), isNoteSpot, referencedIds));
    if (hasParts(element) || !isAttributeSet(object.kind)) objects.push({ ...object, element });
  }
  return {
    ...expansion,
    objects,
    givenIds: new Set(statements.flatMap(({ element }) => listIds(element))),
    referencedIds,
    ignored,
  };
}

/** A set of the file would inherit the id of a request. */
const dropRestartRequests = (cib: XmlElement): XmlElement =>
  withConfiguration(
    cib,
    mapElements(getConfiguration(cib), part =>
      withChildren(
        part,
        part.children.filter(set => !(isList(set) && isTemporaryObject(idOf(set) ?? ''))),
      ),
    ),
  );

function parseFile(
  cib: XmlElement,
  table: ObjectTable,
  { text, findProvider, isOffline = false }: DeclaredFile,
): ExpandedFile {
  const split = splitStatements(text);
  const { lines = [], others = [] } = Object.groupBy(split.statements, statement =>
    isRecipeLine(statement) ? 'lines' : 'others',
  );
  const { statements, problems } = parseForNodes(table, { ...split, statements: others }, findProvider);
  const expanded = expandRecipes(cib, { lines, statements, isOffline });
  return { ...expanded, problems: [...problems, ...expanded.problems] };
}

/** A fencing topology without a target is for all nodes, also for those that the file adds. */
function parseForNodes(
  table: ObjectTable,
  split: ReturnType<typeof splitStatements>,
  findProvider: ProviderLookup | undefined,
): ReturnType<typeof parseStatements> {
  const nodes = table.listOfKind('node').map(({ id }) => id);
  const context = { findProvider: keepUsualProvider(id => table.get(id), findProvider) };
  const parsed = parseStatements(split, { nodes, ...context });
  const added = parsed.statements
    .flatMap(({ element }) => attribute(element, 'uname') ?? [])
    .filter(name => !nodes.includes(name));
  return added.length === 0 ? parsed : parseStatements(split, { nodes: [...nodes, ...added], ...context });
}

function checkSubjects(
  cib: XmlElement,
  table: ObjectTable,
  statements: readonly ParsedStatement[],
): readonly SyntaxProblem[] {
  return statements.flatMap(({ element, line }) => {
    const [node, resource = ''] = [attribute(element, 'uname'), attribute(element, 'rsc')];
    // The cluster would fence a node that it has never seen.
    if (
      node !== undefined &&
      hasNodeStates(cib) &&
      attribute(element, 'type') !== 'remote' &&
      !table.get(`node ${node}`)
    )
      return { line, word: node, message: 'the cluster has no such node; "crm cluster join" adds one' };
    if (
      element.name === 'op' &&
      !statements.some(other => other.line < line && idOf(other.element) === resource)
    )
      return { line, word: resource, message: 'the file must define this primitive first' };
    return [];
  });
}

/** Options without the id of a set must not go to the set of an agent, and defaults must go to the same set each time. */
function nameSets(table: ObjectTable, statements: readonly ParsedStatement[]): readonly ParsedStatement[] {
  const givenIds = new Set(statements.flatMap(({ element }) => listIds(element)));
  const nameSet = (set: XmlElement, kind: ObjectKind): XmlElement => {
    const usual = lookUp(DEFAULT_SET_IDS, kind) ?? '';
    const isFixed = kind === 'property' || table.get(usual) || child(set, 'rule');
    const other = isFixed
      ? undefined
      : table.listOfKind(kind).find(({ id, element }) => !givenIds.has(id) && !child(element, 'rule'));
    return withAttribute(set, 'id', idOf(set) ?? other?.id ?? usual);
  };
  return statements.map(({ element, line }) => {
    const { name } = element;
    if (name === 'rsc_defaults' || name === 'op_defaults')
      return {
        element: withChildren(
          element,
          element.children.map(set => nameSet(set, name)),
        ),
        line,
      };
    return { element: name === 'cluster_property_set' ? nameSet(element, 'property') : element, line };
  });
}
