/**
 * Puts the statements of each recipe line in its place.
 *
 * A later release can give other statements for the same values, and so can a cluster that has got a third node. An hourly `apply` would
 * then restart a service that nobody has touched. So the record keeps each line with its statements, and only a new or changed line is expanded.
 */

import { type Failure, failWith, isExpectedFailure } from '../../core/base/failure.ts';
import { instant } from '../../core/base/time.ts';
import { applyToTable } from '../../core/crm-language/edit/apply-statements.ts';
import { getAttributeValue } from '../../core/crm-language/edit/attribute-values.ts';
import { ObjectTable } from '../../core/crm-language/object-table.ts';
import { getObjectKey } from '../../core/crm-language/objects.ts';
import { hasModernSchema } from '../../core/crm-language/parse/modernize.ts';
import {
  type ParsedStatement,
  parseConfiguration,
} from '../../core/crm-language/parse/parse-configuration.ts';
import type { Statement, SyntaxProblem } from '../../core/crm-language/parse/statement.ts';
import type { TargetCluster, Template } from '../../core/crm-language/recipes/definition.ts';
import { fillTemplate } from '../../core/crm-language/recipes/templates.ts';
import { TERMINAL_RECIPES } from '../../core/crm-language/recipes/terminal-recipes.ts';
import { listReferences } from '../../core/crm-language/references.ts';
import { countsMemory } from '../../core/health/capacities.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { attribute, idOf, type XmlElement } from '../../core/xml/element.ts';
import { describeTargetCluster } from '../base/recipe-cluster.ts';
import { createStatementExcess, MAX_FILE_STATEMENTS } from './file-size.ts';
import type { ReplacedObject } from './lost-values.ts';
import {
  formatRunCommand,
  identifyLine,
  parseRecipeLine,
  type RecipeLine,
  withoutSecrets,
  withSecrets,
} from './recipe-line.ts';
import { type RecipeRecord, readApplyRecord, readRecipeRecord } from './record.ts';
import { keepLongerTimeouts } from './unit-timeouts.ts';

export interface ExpandedFile {
  /** In the order of the file. */
  readonly statements: readonly ParsedStatement[];
  readonly problems: readonly SyntaxProblem[];
  readonly recipes: RecipeRecord;
  readonly replaced: readonly ReplacedObject[];
  /** The conditions and notes of the lines that are new. */
  readonly notes: readonly string[];
  /** The commands that set up the databases of the file which the hosts do not have yet. */
  readonly setUps: readonly string[];
  /** The objects of these databases, and all that refer to them. They are not among the `statements`. */
  readonly postponedIds: ReadonlySet<string>;
}

interface FileParts {
  readonly lines: readonly Statement[];
  readonly statements: readonly ParsedStatement[];
  /** Without a cluster, each database counts as set up. */
  readonly isOffline: boolean;
}

interface Expansion {
  readonly recipe: RecipeLine;
  readonly text: string;
  /** Without those that the file replaces. */
  readonly statements: readonly ParsedStatement[];
  readonly replaced: readonly XmlElement[];
  readonly notes: readonly string[];
  readonly isRecorded: boolean;
  readonly needsSetUp: boolean;
}

const NOTHING: ExpandedFile = {
  statements: [],
  problems: [],
  recipes: new Map(),
  replaced: [],
  notes: [],
  setUps: [],
  postponedIds: new Set(),
};

export function expandRecipes(cib: XmlElement, { lines, statements, isOffline }: FileParts): ExpandedFile {
  const problems: SyntaxProblem[] = [];
  const keepValid = (result: Expansion | SyntaxProblem): readonly Expansion[] => {
    if ('recipe' in result) return [result];
    problems.push(result);
    return [];
  };
  const expand = createExpander(cib, statements);

  // A gate needs the objects of its service, which a later line can give. So a first round finds the objects of all lines.
  const sketches: Expansion[] = [];
  let count = statements.length;
  for (const line of lines) {
    const recipe = parseRecipeLine(line);
    const [sketch] = keepValid('template' in recipe ? expand(recipe, undefined) : recipe);
    if (sketch !== undefined) sketches.push(sketch);

    // A line gives several statements. The next round would take hours for a file that is refused anyway.
    count += Math.max(sketch?.statements.length ?? 0, 1);
    if (count > MAX_FILE_STATEMENTS) return { ...NOTHING, problems: [createStatementExcess(line.line)] };
  }

  const needsCluster = ({ isRecorded, recipe }: Expansion): boolean =>
    !isRecorded && recipe.template.derive !== undefined;
  const cluster = sketches.some(needsCluster)
    ? describeCluster(cib, { statements: joinStatements(statements, sketches), isOffline })
    : undefined;
  const expansions = sketches.flatMap(sketch =>
    needsCluster(sketch) ? keepValid(expand(sketch.recipe, cluster)) : sketch,
  );

  const all = joinStatements(statements, expansions);
  const missing = isOffline ? [] : expansions.filter(({ needsSetUp }) => needsSetUp);
  const postponedLines = findPostponedLines(all, missing);
  const applied = expansions.filter(
    ({ recipe, isRecorded }) => isRecorded || !postponedLines.has(recipe.line),
  );
  const { postponed = [], due = [] } = Object.groupBy(all, ({ line }) =>
    postponedLines.has(line) ? 'postponed' : 'due',
  );
  return {
    statements: due,
    problems,
    recipes: new Map(applied.map(({ recipe, text }) => [identifyLine(recipe), withoutSecrets(text, recipe)])),
    replaced: applied.flatMap(({ recipe, replaced, isRecorded }) =>
      replaced.map(element => ({ recipe, element, isRecorded })),
    ),
    notes: formatNotes(applied),
    setUps: missing.map(({ recipe }) => formatRunCommand(recipe)),
    postponedIds: new Set(postponed.flatMap(({ element }) => idOf(element) ?? [])),
  };
}

/** Each text once, after the numbers of all lines that it concerns. */
function formatNotes(expansions: readonly Expansion[]): readonly string[] {
  const notes = expansions.flatMap(({ recipe, notes }) => notes.map(text => ({ text, line: recipe.line })));
  return [...Map.groupBy(notes, ({ text }) => text)].map(([text, uses]) => {
    const lines = uses.map(({ line }) => line);
    return `${lines.length === 1 ? 'line' : 'lines'} ${lines.join(', ')}: ${text}`;
  });
}

const joinStatements = (
  written: readonly ParsedStatement[],
  expansions: readonly Expansion[],
): readonly ParsedStatement[] =>
  [...written, ...expansions.flatMap(({ statements }) => statements)].toSorted(
    (left, right) => left.line - right.line,
  );

const parseText = (text: string): readonly XmlElement[] =>
  parseConfiguration(text, { nodes: [] }).statements.map(({ element }) => element);

/** The set-up of a database can give its server another agent. The statements for the old one are then outdated. */
function findRecordedText(
  recipe: RecipeLine,
  { record, table }: { readonly record: RecipeRecord; readonly table: ObjectTable },
): string | undefined {
  const text = record.get(identifyLine(recipe));
  if (text === undefined || !Object.hasOwn(TERMINAL_RECIPES, recipe.name)) return text;

  const [server] = parseText(withSecrets(text, recipe));
  const present = server && table.get(idOf(server) ?? '')?.element;
  const hasOtherAgent = server && present && attribute(present, 'type') !== attribute(server, 'type');
  return hasOtherAgent ? undefined : text;
}

function createExpander(cib: XmlElement, written: readonly ParsedStatement[]) {
  const record = readRecipeRecord(cib);
  const writtenIds = new Set(
    written.flatMap(({ element }) => (element.name === 'node' ? [] : idOf(element))),
  );
  let table: ObjectTable | undefined;

  return (recipe: RecipeLine, cluster: TargetCluster | undefined): Expansion | SyntaxProblem => {
    const { line } = recipe;
    table ??= new ObjectTable(cib);
    const recorded = findRecordedText(recipe, { record, table });
    const filled =
      recorded === undefined
        ? fillRecipe(recipe, { table, cluster })
        : { text: withSecrets(recorded, recipe), notes: [], needsSetUp: false };
    if (isExpectedFailure(filled)) return { line, message: filled.message };

    // A statement that is missing would delete its object.
    const parsed = parseConfiguration(filled.text, { nodes: [] });
    const [problem] = parsed.problems;
    if (problem !== undefined) return { ...problem, line };

    const { replaced = [], kept = [] } = Object.groupBy(
      parsed.statements.map(({ element }) => element),
      element => (writtenIds.has(idOf(element)) ? 'replaced' : 'kept'),
    );
    const statements = kept.map(element => ({ element, line }));
    return { ...filled, recipe, statements, replaced, isRecorded: recorded !== undefined };
  };
}

type Filled = Pick<Expansion, 'text' | 'notes' | 'needsSetUp'>;

interface Target {
  readonly table: ObjectTable;
  readonly cluster: TargetCluster | undefined;
}

function fillRecipe(recipe: RecipeLine, target: Target): Filled | Failure {
  const { name, template, values } = recipe;
  const filled = fillTemplate(name, template, values, target.cluster);
  if (isExpectedFailure(filled)) return filled;
  if (Object.hasOwn(TERMINAL_RECIPES, name)) return fillDatabase(recipe, filled.text, target);

  const text = keepLongerTimeouts(filled.text, target.table);
  return { text, notes: [...filled.conditions, ...filled.notes], needsSetUp: false };
}

/** The set-up of a database finds these parameters of its server on the hosts. */
const HOST_FACTS = ['pgdata', 'bindir', 'port', 'datadir', 'socket', 'log'];

/** Only `crm script run` can prepare the hosts and choose the data that count. It creates the server in its last step. */
function fillDatabase(
  { name, template, values }: RecipeLine,
  sketch: string,
  { table, cluster }: Target,
): Filled | Failure {
  if (Object.hasOwn(template.parameters, 'ip') && !values.ip?.trim())
    return failWith(`in a file, ${name} needs a value for ip`);

  const [server] = parseText(sketch);
  const present = table.get((server && idOf(server)) ?? '')?.element;
  if (
    server === undefined ||
    present === undefined ||
    attribute(present, 'type') !== attribute(server, 'type')
  )
    return { text: sketch, notes: [], needsSetUp: true };

  const facts = HOST_FACTS.flatMap(key => {
    const value = getAttributeValue(present, 'instance_attributes', key);
    return value === undefined || values[key] ? [] : [[key, value] as const];
  });
  const derive: Template['derive'] = (given, target) => {
    const derived = template.derive?.(given, target) ?? { values: {} };
    return isExpectedFailure(derived)
      ? derived
      : { values: { ...derived.values, ...Object.fromEntries(facts) } };
  };
  const filled = fillTemplate(name, { ...template, derive }, values, cluster);
  return isExpectedFailure(filled) ? filled : { text: filled.text, notes: [], needsSetUp: false };
}

/** The cluster with the objects of this file in the place of those of the last one. */
function describeCluster(
  cib: XmlElement,
  { statements, isOffline }: Omit<FileParts, 'lines'>,
): TargetCluster {
  const [table, record] = [new ObjectTable(cib), readApplyRecord(cib)];
  table.deleteAll(object => object.kind !== 'node' && record.has(getObjectKey(object)));
  // The reader of the file reports the errors of its statements.
  applyToTable(table, statements, { method: 'edit', isModern: hasModernSchema(cib) });

  // No fact for a recipe depends on the time.
  const readStatus = (document: XmlElement) => readClusterStatus({ cib: document, now: instant(0) });
  const cluster = describeTargetCluster(readStatus(table.toCib()));

  // `apply` keeps the capacities and the option that `crm cluster capacity` has set, also where the file has a `property`.
  return { ...cluster, countsMemory: isOffline || cluster.countsMemory || countsMemory(readStatus(cib)) };
}

/** The numbers of the lines that define a missing database, or refer to an object of such a line. */
function findPostponedLines(
  statements: readonly ParsedStatement[],
  missing: readonly Expansion[],
): ReadonlySet<number> {
  const lines = new Set(missing.map(({ recipe }) => recipe.line));
  // The file can replace an object of the recipe. Its server would otherwise start on hosts that nobody has prepared.
  const ids = new Set(missing.flatMap(({ text }) => parseText(text).map(idOf)));

  for (let count = 0; count < lines.size + ids.size;) {
    count = lines.size + ids.size;
    for (const { element, line } of statements) {
      const isPostponed =
        lines.has(line) || [idOf(element) ?? '', ...listReferences(element)].some(id => ids.has(id));
      if (!isPostponed) continue;
      lines.add(line);
      ids.add(idOf(element));
    }
  }
  return lines;
}
