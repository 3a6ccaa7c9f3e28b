/** `npm run mutants`: shows which small bugs the unit tests of a folder do not notice. */
import { existsSync, globSync, statSync } from 'node:fs';
import { dirname, normalize } from 'node:path';
import { parseArgs } from 'node:util';
import { Random } from '../../src/core/base/random.ts';
import { listMutants, type Mutant } from './mutants.ts';
import { judgeMutant, measureTestFile, type TestFile } from './test-runs.ts';

const HELP = `Changes one place of the source at a time, and runs the unit tests of its folder. No file is written.
A mutant negates a condition, drops a statement, or returns early.

Usage: npm run mutants -- [OPTION...] FOLDER|FILE|MUTANT...

  --count N     draw N of the mutants (default: 20)
  --seed N      the same seed draws the same mutants from the same source (default: 1)
  --test FILE   run this test file instead of those of the folder; can be repeated

A MUTANT is the name that an earlier run has printed, FILE:LINE:COLUMN:KIND. It is always run.`;

/** All subfolders of a daemon share its tests. */
const findTestFolder = (file: string): string =>
  /^src\/core\/daemons\/[^/]+(?=\/)/.exec(file)?.[0] ?? dirname(file);

function findMutant(id: string): Mutant {
  const file = id.split(':')[0] ?? '';
  const mutant = existsSync(file) ? listMutants(file).find(other => other.id === id) : undefined;
  if (mutant === undefined) throw new Error(`${id}: the source has no such mutant`);
  return mutant;
}

const listSources = (path: string): readonly string[] =>
  statSync(path).isDirectory()
    ? globSync(`${path}/**/*.ts`)
        .filter(file => !file.endsWith('.test.ts'))
        .sort()
    : [normalize(path)];

function parseNumber(name: string, text: string): number {
  if (!/^\d+$/.test(text)) throw new Error(`--${name}: '${text}' is not a number`);
  return Number(text);
}

async function main(): Promise<boolean> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      count: { type: 'string', default: '20' },
      seed: { type: 'string', default: '1' },
      test: { type: 'string', multiple: true },
      help: { type: 'boolean', default: false },
    },
  });
  if (values.help || positionals.length === 0) {
    console.log(HELP);
    return values.help;
  }
  const { ids = [], paths = [] } = Object.groupBy(positionals, word =>
    word.includes(':') ? 'ids' : 'paths',
  );
  const all = paths.flatMap(listSources).flatMap(file => listMutants(file));
  const drawn = new Random(parseNumber('seed', values.seed))
    .shuffle(all)
    .slice(0, parseNumber('count', values.count));
  const mutants = [...ids.map(findMutant), ...drawn];
  const measured = new Map<string, TestFile>();
  let noticed = 0;
  for (const mutant of mutants) {
    const testPaths = values.test ?? globSync(`${findTestFolder(mutant.file)}/**/*.test.ts`);
    for (const path of testPaths) if (!measured.has(path)) measured.set(path, await measureTestFile(path));
    const verdict = await judgeMutant(
      mutant,
      testPaths.flatMap(path => measured.get(path) ?? []),
    );
    if (verdict === 'noticed') noticed += 1;
    else console.log(`${verdict}: ${mutant.id}\n    ${mutant.original}`);
  }
  console.log(`the tests noticed ${noticed} of ${mutants.length} mutants`);
  return noticed === mutants.length;
}

try {
  process.exitCode = (await main()) ? 0 : 1;
} catch (error) {
  console.error(error instanceof Error ? error.message : String(error));
  process.exitCode = 2;
}
