import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { formatInputProblem } from '../../core/base/encoding.ts';
import { type Failure, failWith } from '../../core/base/failure.ts';
import { Draft } from '../../core/crm-language/draft.ts';
import { applyStatements, type LoadMethod } from '../../core/crm-language/edit/apply-statements.ts';
import { removeObjects } from '../../core/crm-language/edit/remove-objects.ts';
import { PLAIN_STYLE } from '../../core/crm-language/format/style.ts';
import { getObjectKey, listObjects } from '../../core/crm-language/objects.ts';
import type { ParsedStatement } from '../../core/crm-language/parse/parse-configuration.ts';
import type { SyntaxProblem } from '../../core/crm-language/parse/statement.ts';
import { COMMENT, type XmlElement } from '../../core/xml/element.ts';
import { parseXml } from '../../core/xml/parse.ts';
import { checkTextSize } from '../../planning/apply/file-size.ts';
import { keepAccess } from '../../planning/risks/access.ts';
import { keepAgentNotes } from '../../planning/risks/keep-notes.ts';
import { type InputText, readInputFile, readInputStream } from '../../system/input-file.ts';
import { readUrl } from '../../system/read-url.ts';
import { withTemporaryFolder } from '../../system/temporary-folder.ts';
import { checkChangedAgents } from '../agents/check.ts';
import { createProviderLookup } from '../agents/installed.ts';
import type { Command } from '../session/command.ts';
import { editFile } from '../session/programs.ts';
import type { Session } from '../session/session.ts';
import { openDraft, reportProblems } from './commit.ts';
import { selectObjects } from './select.ts';
import { formatSelection } from './show.ts';

const LOAD_METHODS: readonly LoadMethod[] = ['replace', 'update', 'push'];
const LOAD_USAGE = '[xml] {replace | update | push} {FILE | URL | -}';

/** Commands of the level `configure` that apply a text, in crm syntax or XML, to the draft. */
export const LOAD_COMMANDS: Readonly<Record<string, Command>> = {
  load: {
    usage: LOAD_USAGE,
    summary: 'load a configuration from a file, a URL or standard input',
    hasPlan: true,
    disturbsProcedures: true,
    help: `replace  replace the whole configuration except the nodes
update   add new objects, replace objects with the same id, keep all others
push     like replace, but keep properties and defaults that the text does not set
If the text has an error, nothing is loaded. The present notes of agents stay, such as the name of the last primary.
So do the API tokens and the role haclient-limit.`,
    run: (session, { words }) => loadSource(session, words.slice(1)),
    complete: (_, words) =>
      words.length === 1 ? ['xml', ...LOAD_METHODS] : words.at(-1) === 'xml' ? LOAD_METHODS : [],
  },
  edit: {
    usage: '[xml] [ID | changed …]',
    summary: 'edit objects in a text editor ("options editor")',
    hasPlan: true,
    disturbsProcedures: true,
    help: 'Objects that are removed from the text are deleted.',
    run: (session, { words }) => changeText(session, words.slice(1), text => runEditor(session, text)),
  },
  filter: {
    usage: 'PROGRAM [xml] [ID | changed …]',
    summary: 'replace objects by the output of a program that reads them from standard input',
    hasPlan: true,
    disturbsProcedures: false,
    run: (session, { words }) => {
      const [, program, ...selection] = words;
      if (program === undefined) return session.error('usage: filter PROGRAM [xml] [ID …]');
      return changeText(session, selection, async text =>
        session.accept(await runFilter(session, program, text)),
      );
    },
  },
};

async function loadSource(session: Session, words: readonly string[]): Promise<boolean> {
  const isXml = words[0] === 'xml';
  const [first, second] = isXml ? words.slice(1) : words;
  const method = LOAD_METHODS.find(candidate => candidate === first);
  // `load FILE` without a method is an update.
  const source = method === undefined && second === undefined ? first : second;
  if (source === undefined) return session.error(`usage: load ${LOAD_USAGE}`);
  if (method === undefined && second !== undefined) {
    return session.error(`unknown load method "${first}"; valid: ${LOAD_METHODS.join(', ')}`);
  }
  const draft = await openDraft(session);
  const name = source === '-' ? 'standard input' : source;
  const text = draft && session.accept(requireText(name, await readSource(session, source)));
  if (draft === undefined || text === undefined) return false;
  // A failed export leaves an empty file.
  const deletesAll = text.trim() === '' && (method === 'replace' || method === 'push');
  if (deletesAll && !(await session.confirm(`${name} is empty. Delete all objects`)))
    return session.error(`${name} is empty; "configure erase" deletes the configuration`);
  const before = draft.cib;
  const problems = await loadText(session, draft, { text, isXml, method: method ?? 'update' });
  if (problems.length === 0) {
    const access = keepAccess(before, draft.cib);
    for (const warning of access.warnings) session.warn(warning);

    const { cib, kept } = keepAgentNotes(draft.original, access.cib);
    draft.cib = cib;
    if (kept.length > 0)
      session.warn(
        `these notes of agents differ from ${name}, and stay: ${kept.join(', ')}; "configure edit" changes them`,
      );
  }
  return reportProblems(session, problems, name);
}

export async function readSource(session: Session, source: string): Promise<InputText> {
  if (source === '-') return session.io.readStandardInput();
  if (!/^https?:/.test(source)) return readInputFile(source.replace(/^file:(\/\/)?/, ''));
  return readUrl(source);
}

function requireText(name: string, input: InputText): string | Failure {
  if (input.ok) return input.text;
  return failWith(formatInputProblem(name, input));
}

async function loadText(
  session: Session,
  draft: Draft,
  { text, isXml, method }: { readonly text: string; readonly isXml: boolean; readonly method: LoadMethod },
): Promise<readonly SyntaxProblem[]> {
  const isCrmText = !isXml && !text.trimStart().startsWith('<');
  const excess = isCrmText ? checkTextSize(text) : [];
  if (excess.length > 0) return excess;
  const before = draft.cib;
  session.hasLoadedText = true;
  const problems = isCrmText
    ? draft.load(text, method, createProviderLookup(session))
    : loadXml(draft, text, method);
  // A saved configuration must also load on a host whose agents are not installed yet.
  await checkChangedAgents(session, { before, after: draft.cib }, 'warning');
  return problems;
}

/** Adds statements in crm syntax to the draft. Returns their errors, or nothing if there is no configuration. */
export async function loadStatements(
  session: Session,
  text: string,
  method: LoadMethod = 'create',
): Promise<readonly SyntaxProblem[] | undefined> {
  const draft = await openDraft(session);
  return draft && loadText(session, draft, { text, isXml: false, method });
}

/** Like `loadStatements`. A unit of the recipe also gets the time that it needs on these hosts. */
export async function loadRecipe(
  session: Session,
  text: string,
  method: LoadMethod = 'create',
): Promise<readonly SyntaxProblem[] | undefined> {
  const problems = await loadStatements(session, text, method);
  if (problems?.length !== 0) return problems;

  const { completeLoadedPrimitives } = await import('../agents/new-primitives.ts');
  await completeLoadedPrimitives(session, 'recipe');
  return problems;
}

const SECTIONS_WITH_OBJECTS = ['crm_config', 'nodes', 'resources', 'constraints', 'tags', 'acls', 'alerts'];

/** Applies a complete CIB, a `configuration`, one of its sections or a single object. */
function loadXml(draft: Draft, text: string, method: LoadMethod): readonly SyntaxProblem[] {
  const parsed = parseXml(text);
  if (!parsed.ok) return [{ line: parsed.line, message: parsed.message }];
  const statements: ParsedStatement[] = [];
  const collectStatements = (element: XmlElement): void => {
    const { name, children, line = 1 } = element;
    if (name === 'cib') children.filter(child => child.name === 'configuration').forEach(collectStatements);
    else if (name === 'configuration' || SECTIONS_WITH_OBJECTS.includes(name)) {
      children.forEach(collectStatements);
    } else if (name !== COMMENT) statements.push({ element, line });
  };
  collectStatements(parsed.root);
  const result = applyStatements(draft.cib, statements, method);
  if (result.problems.length === 0) draft.cib = result.cib;
  return result.problems;
}

/** Replaces the selected objects by the text that `change` returns. Objects that it does not contain are deleted. */
async function changeText(
  session: Session,
  selectionWords: readonly string[],
  change: (text: string) => Promise<string | undefined>,
): Promise<boolean> {
  const isXml = selectionWords[0] === 'xml';
  const draft = await openDraft(session);
  const text =
    draft &&
    session.accept(
      formatSelection(session, draft, selectionWords, { style: PLAIN_STYLE, hidesSecrets: false }),
    );
  if (text === undefined || draft === undefined) return false;
  const newText = await change(text);
  if (newText === undefined) return false;
  if (newText === text) return true;
  const originalCib = draft.cib;
  const selection = selectObjects(draft, isXml ? selectionWords.slice(1) : selectionWords);
  const selectedKeys = 'missingIds' in selection ? [] : [...selection.objects].map(getObjectKey);
  const problems = await loadText(session, draft, { text: newText, isXml, method: 'edit' });
  if (problems.length > 0) return reportProblems(session, problems, 'edited text');
  const definedKeys = listDefinedKeys(originalCib, newText);
  const deletedKeys = selectedKeys.filter(key => !definedKeys.has(key));
  if (deletedKeys.length > 0) draft.cib = removeObjects(draft.cib, deletedKeys).cib;
  return true;
}

/** The keys of all objects that a text defines, and of all nodes. */
function listDefinedKeys(cib: XmlElement, text: string): ReadonlySet<string> {
  const draft = new Draft(cib);
  if (text.trimStart().startsWith('<')) loadXml(draft, text, 'replace');
  else draft.load(text, 'replace');
  return new Set(listObjects(draft.cib).map(getObjectKey));
}

function runFilter(session: Session, program: string, text: string): Promise<string | Failure> {
  return new Promise(resolve => {
    const child = spawn('/bin/sh', ['-c', program], {
      env: session.environment,
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    const output = readInputStream(child.stdout);
    // The program may exit without reading its input.
    child.stdin.on('error', () => undefined);
    child.stdin.end(text);
    child.on('error', error => resolve(failWith(`${program}: ${error.message}`)));
    child.on('close', status =>
      resolve(
        status === 0
          ? output.then(input => requireText(program, input))
          : failWith(`${program}: exit status ${status}; nothing was changed`),
      ),
    );
  });
}

async function runEditor(session: Session, text: string): Promise<string | undefined> {
  return withTemporaryFolder(async folder => {
    const file = join(folder, 'configuration.crm');
    writeFileSync(file, text);
    return editFile(session, file)
      ? session.accept(requireText('edited text', readInputFile(file)))
      : undefined;
  });
}
