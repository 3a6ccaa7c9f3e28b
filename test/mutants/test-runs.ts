/** Runs tests with a mutant, all in this process. Only the tests that reach its place are run, the quickest first. */
import { registerHooks } from 'node:module';
import { pathToFileURL } from 'node:url';
import { runInThisContext } from 'node:vm';
import { collected } from './collected-tests.ts';
import { insertSwitches, type Mutant } from './mutants.ts';
import { switches } from './switches.ts';

/** For an endless loop that passes no switch. */
const TIMEOUT_MS = 60_000;

export interface Test {
  readonly path: string;
  readonly title: string;
  readonly body: () => unknown;
  /** Without a mutant: the processor time, the number of passed switches, and the mutants that these belong to. */
  readonly seconds: number;
  readonly passed: number;
  readonly reached: ReadonlySet<number>;
}

export type Verdict = 'noticed' | 'survived' | 'not reached' | 'out of time';

const readSeconds = (): number => process.threadCpuUsage().user / 1e6;

/** Call it before anything imports the source. The switch of a mutant is its index. */
export function installMutants(mutants: readonly Mutant[]): void {
  const byUrl = Map.groupBy(mutants.entries(), ([, { file }]) => pathToFileURL(file).href);
  registerHooks({
    resolve: (specifier, context, nextResolve) =>
      nextResolve(
        specifier === 'node:test' ? import.meta.resolve('./collected-tests.ts') : specifier,
        context,
      ),
    load: (url, context, nextLoad) => {
      const loaded = nextLoad(url, context);
      const ofFile = byUrl.get(url);
      return ofFile === undefined
        ? loaded
        : { ...loaded, source: insertSwitches(String(loaded.source), ofFile) };
    },
  });
}

async function passes(body: () => unknown, changes: Partial<typeof switches>): Promise<boolean> {
  Object.assign(switches, { passed: 0, ...changes });
  Object.assign(globalThis, { $body: body });
  try {
    await runInThisContext('$body()', { timeout: TIMEOUT_MS });
    return true;
  } catch {
    return false;
  } finally {
    Object.assign(switches, { active: -1, reached: undefined, maxPassed: Infinity });
  }
}

export async function loadTests(path: string): Promise<readonly Test[]> {
  await import(pathToFileURL(path).href);
  const tests: Test[] = [];
  for (const { title, body } of collected.splice(0)) {
    const [before, reached] = [readSeconds(), new Set<number>()];
    if (!(await passes(body, { reached }))) throw new Error(`${path}: '${title}' fails without a mutant`);
    tests.push({ path, title, body, seconds: readSeconds() - before, passed: switches.passed, reached });
  }
  return tests;
}

/** For each test that has noticed a mutant, the file of the last one. */
const noticedFiles = new Map<Test, string>();

/** A test that stands beside the file, or has noticed one of its mutants, fails more probably than another. */
function rankTest(test: Test, file: string): number {
  const isNear = test.path === file.replace(/ts$/, 'test.ts');
  return test.seconds / (noticedFiles.get(test) === file ? 100 : isNear ? 10 : 1);
}

export async function judgeMutant(
  number: number,
  { file }: Mutant,
  tests: readonly Test[],
  maxSeconds = Infinity,
): Promise<Verdict> {
  const reaching = tests
    .filter(({ reached }) => reached.has(number))
    .sort((left, right) => rankTest(left, file) - rankTest(right, file));
  const end = readSeconds() + maxSeconds;
  for (const test of reaching) {
    if (readSeconds() > end) return 'out of time';
    if (await passes(test.body, { active: number, maxPassed: 20 * test.passed + 50_000 })) continue;
    // A test that keeps something of an earlier run would seem to notice every mutant.
    if (noticedFiles.get(test) !== file && !(await passes(test.body, {})))
      throw new Error(`${test.path}: '${test.title}' fails when it is repeated`);
    noticedFiles.set(test, file);
    return 'noticed';
  }
  return reaching.length === 0 ? 'not reached' : 'survived';
}
