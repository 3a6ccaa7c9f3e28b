/** Compares the commands in the manual with the definitions of the programs. Tests in test/lab also run those of the guides. */
import assert from 'node:assert/strict';
import { globSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { loadDefinition } from '../../packaging/manual/documentation.ts';
import { GENERATED_MARK } from '../../packaging/manual/reference-pages.ts';
import { USAGE } from '../../src/crmsh/arguments.ts';
import { LEVELS, loadLevel, ROOT as ROOT_LEVEL } from '../../src/crmsh/shell/levels.ts';
import { parseCommandLine } from '../../src/tools/shared/command-line.ts';
import { PAGES, ROOT, readFile, readPage } from './pages.ts';

/** These pages name what Pacemaker has and this product lacks. */
const PAGES_OF_DIFFERENCES = [
  'docs/reference/commands.md',
  'docs/reference/differences.md',
  'docs/internals/differences.md',
];

/** Programs that print their own help text. */
const HELP_TEXTS = { 'pacemaker-demo': 'src/demo/main.ts', sim: 'src/sim/main.ts' };

const PROGRAMS = readdirSync(join(ROOT, 'bin'));
const { scripts } = JSON.parse(readFile('package.json'));

/** The words of each command in code spans, indented lines and `sh` blocks. */
function listCommands(page: string): readonly string[][] {
  const blocks = [...page.matchAll(/^```sh\n(.*?)^```/gms)].flatMap(([, block]) =>
    block.replaceAll('\\\n', ' ').split('\n'),
  );
  const prose = page.replace(/^```.*?^```/gms, '');
  const spans = [...prose.matchAll(/`([^`]+)`|^ {4}(\S.*)$/gm)].map(([, span, line]) => span ?? line);
  return [...blocks, ...spans]
    .flatMap(line =>
      line
        .replace(/"[^"]*"|'[^']*'/g, 'TEXT')
        .replace(/\s#.*/s, '')
        .split(/&&|[;|>]|\$\(/),
    )
    .map(command =>
      command
        .trim()
        .replace(/^(npx|sudo) /, '')
        .split(/\s+/),
    );
}

const listOptions = (words: readonly string[]) =>
  words
    .filter(word => /^--?[a-zA-Z1]/.test(word) && !word.endsWith(':'))
    .map(word => word.replace(/[=)].*/, ''));

const findUndocumented = (words: readonly string[], help: string) =>
  listOptions(words).find(option => !new RegExp(`${option}(?![\\w-])`).test(help));

async function checkTool([name, ...words]: readonly string[]): Promise<string | undefined> {
  if (listOptions(words).length === 0) return undefined;
  if (name in HELP_TEXTS) return findUndocumented(words, readFile(HELP_TEXTS[name]));
  try {
    // A text may name an option without its value.
    parseCommandLine(await loadDefinition(name), [
      ...words.map(word => (/^[A-Z]+$/.test(word) ? '1' : word)),
      '1',
    ]);
    return undefined;
  } catch (error) {
    return error.message;
  }
}

const findEntry = (entries, word: string) =>
  Object.entries(entries).find(([name, { aliases = [] }]) => name === word || aliases.includes(word));

async function checkShell(words: readonly string[]): Promise<string | undefined> {
  const [first, second] = words.filter(word => /^[a-z][\w-]*$/.test(word));
  if (first === undefined || first === 'help' || words[0] === '-f') return findUndocumented(words, USAGE);
  const [level] = findEntry(LEVELS, first) ?? [];
  const name = level === undefined ? first : second;
  if (name === undefined) return undefined;
  const [, command] = findEntry((await loadLevel(level ?? ROOT_LEVEL)).commands, name) ?? [];
  if (command === undefined) return `no command "${name}"`;
  return findUndocumented(words, [USAGE, command.usage, command.help, command.otherWords].join(' '));
}

async function check(words: readonly string[]): Promise<string | undefined> {
  const [program, verb, script] = words;
  if (program === 'npm' && verb === 'run' && script !== undefined) {
    if (!(script in scripts)) return 'no such script';
    return script in HELP_TEXTS ? checkTool(words.slice(2)) : undefined;
  }
  if (program === 'crm') return checkShell(words.slice(1));
  return PROGRAMS.includes(program) ? checkTool(words) : undefined;
}

test('each command of the manual has only options and subcommands that exist', async () => {
  const problems = [];
  for (const [path, text] of PAGES) {
    if (PAGES_OF_DIFFERENCES.includes(path) || text.startsWith(GENERATED_MARK)) continue;
    for (const words of listCommands(text)) {
      const problem = await check(words);
      if (problem !== undefined) problems.push(`${path}: ${words.join(' ')}: ${problem}`);
    }
  }
  assert.deepEqual(problems, []);
});

test('a wrong option, subcommand or script is found', async () => {
  const page =
    '`crm_mon --wrong`, `crm node wrong`, `crm node standby --wrong`\n\n    npm run wrong\n```sh\nnpm run sim -- --wrong\n```';
  const problems = await Promise.all(listCommands(page).map(check));
  assert.equal(problems.filter(Boolean).length, 5);
});

test('a test on hosts or guests runs the commands of each guide', () => {
  const tests = globSync('test/{lab,guests}/**/*.ts', { cwd: ROOT }).map(readFile).join();
  const links = tests.match(/(?<=')(?:start|operating)\/[\w-]+\.md(?:#[\w-]+)?(?=')/g) ?? [];
  const read = links.map(readPage).join();
  const unread = [...PAGES].flatMap(([path, text]) =>
    (text.match(/^```sh\n.*?^```/gms) ?? [])
      .filter(block => !read.includes(block))
      .map(block => [path, block]),
  );
  assert.deepEqual(unread, []);
});
