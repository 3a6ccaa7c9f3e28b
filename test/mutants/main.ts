/**
 * `npm run mutants`: shows which small bugs the unit tests of a folder do not notice. All mutants run in one process. So these tests may use only
 * `test(title, body)` of `node:test`, with `after`, `mock` and `test` of the context, and must not depend on each other.
 */
import { existsSync, globSync, statSync } from 'node:fs';
import { dirname, normalize } from 'node:path';
import { parseArgs } from 'node:util';
import { Random } from '../../src/core/base/random.ts';
import { KINDS, listMutants, type Mutant } from './mutants.ts';
import { installMutants, judgeMutant, loadTests, type Test } from './test-runs.ts';

const HELP = `Changes one place of the source at a time, and runs the unit tests of its folder. No file is written.

Kinds of mutants:
  negate   negates a condition
  drop     drops a statement
  return   returns in the middle of a function
  ignore   ignores one operand of && or ||

Usage: npm run mutants -- [OPTION...] FOLDER|FILE|MUTANT...

  --count N     draw N of the mutants (default: 20)
  --seed N      the same seed draws the same mutants from the same source (default: 1)
  --kind KIND   draw this kind; can be repeated (default: negate, drop, return)
  --seconds N   give up on a mutant after N seconds of processor time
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
  if (!/^\d+(?:\.\d+)?$/.test(text)) throw new Error(`--${name}: '${text}' is not a number`);
  return Number(text);
}

function drawMutants(paths: readonly string[], kinds: readonly string[], seed: number): readonly Mutant[] {
  const unknown = kinds.find(kind => !KINDS.some(known => known === kind));
  if (unknown !== undefined) throw new Error(`--kind: '${unknown}' is none of ${KINDS.join(', ')}`);
  const all = paths.flatMap(listSources).flatMap(file => listMutants(file));
  return new Random(seed).shuffle(all.filter(({ kind }) => kinds.includes(kind)));
}

async function main(): Promise<boolean> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      count: { type: 'string', default: '20' },
      seed: { type: 'string', default: '1' },
      kind: { type: 'string', multiple: true, default: ['negate', 'drop', 'return'] },
      seconds: { type: 'string' },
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
  const maxSeconds = values.seconds === undefined ? Infinity : parseNumber('seconds', values.seconds);
  const drawn = drawMutants(paths, values.kind, parseNumber('seed', values.seed));
  const chosen = [...ids.map(findMutant), ...drawn.slice(0, parseNumber('count', values.count))];
  const mutants = chosen.sort(
    (left, right) => left.file.localeCompare(right.file) || left.start - right.start,
  );
  installMutants(mutants);
  const loaded = new Map<string, readonly Test[]>();
  let noticed = 0;
  for (const [number, mutant] of mutants.entries()) {
    const testPaths = values.test ?? globSync(`${findTestFolder(mutant.file)}/**/*.test.ts`);
    for (const path of testPaths) if (!loaded.has(path)) loaded.set(path, await loadTests(path));
    const tests = testPaths.flatMap(path => loaded.get(path) ?? []);
    const verdict = await judgeMutant(number, mutant, tests, maxSeconds);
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
