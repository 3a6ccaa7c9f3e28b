/** Runs test files with a mutant. Only the files that reach its place are run, the quickest first. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import type { Profiler } from 'node:inspector';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Mutant } from './mutants.ts';

const MAX_SECONDS = 300;

/** Processor time of the ended children. Unlike the clock, it does not make a busy machine look like an endless loop. */
function readChildSeconds(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8').replace(/.*\) /, '').split(' ');
  return (Number(fields[13]) + Number(fields[14])) / 100;
}

export interface TestFile {
  readonly path: string;
  /** Processor time without a mutant. */
  readonly seconds: number;
  /** The blocks of each loaded source file, by its URL, with the number of their executions. */
  readonly blocks: ReadonlyMap<string, readonly Profiler.CoverageRange[]>;
}

/** Stops at the first failed test. */
async function passes(
  words: readonly string[],
  variables: Record<string, string>,
  maxSeconds: number,
): Promise<boolean> {
  const { NODE_TEST_CONTEXT: _, ...environment } = process.env;
  const child = spawn(
    'sh',
    [
      '-c',
      `ulimit -c 0; ulimit -t ${Math.ceil(maxSeconds)}; exec "$@"`,
      'sh',
      process.execPath,
      '--test-reporter=tap',
      ...words,
    ],
    { env: { ...environment, ...variables }, stdio: ['ignore', 'pipe', 'ignore'] },
  );
  child.stdout.on('data', (text: Buffer) => {
    if (/^\s*not ok \d/m.test(text.toString())) child.kill('SIGKILL');
  });
  const [status] = await once(child, 'close');
  return status === 0;
}

export async function measureTestFile(path: string): Promise<TestFile> {
  const folder = mkdtempSync(join(tmpdir(), 'coverage-'));
  try {
    const before = readChildSeconds();
    if (!(await passes([path], { NODE_V8_COVERAGE: folder }, MAX_SECONDS)))
      throw new Error(`${path} fails without a mutant`);
    const scripts = readdirSync(folder).flatMap(
      (name): Profiler.ScriptCoverage[] => JSON.parse(readFileSync(join(folder, name), 'utf8')).result,
    );
    const blocks = new Map(
      scripts.map(({ url, functions }) => [url, functions.flatMap(({ ranges }) => ranges)]),
    );
    return { path, seconds: readChildSeconds() - before, blocks };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function reaches({ blocks }: TestFile, { file, start }: Mutant): boolean {
  const [innermost] = (blocks.get(pathToFileURL(file).href) ?? [])
    .filter(({ startOffset, endOffset }) => startOffset <= start && start < endOffset)
    .sort((left, right) => left.endOffset - left.startOffset - (right.endOffset - right.startOffset));
  return innermost !== undefined && innermost.count > 0;
}

export type Verdict = 'noticed' | 'survived' | 'not reached';

export async function judgeMutant(mutant: Mutant, testFiles: readonly TestFile[]): Promise<Verdict> {
  if (!readFileSync(mutant.file, 'utf8').startsWith(mutant.original, mutant.start))
    throw new Error(`${mutant.file} has changed during the run`);
  const rank = ({ path, seconds }: TestFile): number =>
    path === mutant.file.replace(/\.ts$/, '.test.ts') ? 0 : seconds;
  const reaching = testFiles
    .filter(file => reaches(file, mutant))
    .sort((left, right) => rank(left) - rank(right));
  const hook = ['--import', join(import.meta.dirname, 'apply.ts')];
  for (const { path, seconds } of reaching)
    if (!(await passes([...hook, path], { MUTANT: JSON.stringify(mutant) }, 2 * seconds + 2)))
      return 'noticed';
  return reaching.length === 0 ? 'not reached' : 'survived';
}
