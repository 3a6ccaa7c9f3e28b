/** Chooses the tests on several hosts that a list of changes needs, within a budget. */
import { dirname } from 'node:path';
import { ALWAYS, GENERAL_TESTS, LAB_MINUTES, TESTS_BY_PATH } from './lab-subjects.ts';
import { listTestSources, readsPage } from './test-inputs.ts';

/** The sum of the selected tests. Two run at a time, beside the other parts of `.ci/run`. */
export const BUDGET_MINUTES = 24;

export interface Choice {
  readonly name: string;
  readonly minutes: number;
  /** Absent for a test that always runs. */
  readonly changedFile?: string;
}

export interface Selection {
  readonly selected: readonly Choice[];
  /** A change needs these too, but the budget is used up. */
  readonly omitted: readonly Choice[];
}

export const locateLabTest = (name: string): string => `test/lab/${name}.test.ts`;

const getMinutes = (name: string): number => LAB_MINUTES[name] ?? Number.POSITIVE_INFINITY;

const createChoice = (name: string, changedFile?: string): Choice => ({
  name,
  minutes: getMinutes(name),
  ...(changedFile !== undefined && { changedFile }),
});

export const sumMinutes = (choices: readonly Choice[]): number =>
  choices.reduce((sum, { minutes }) => sum + minutes, 0);

/** The shortest come first. */
const filterLabTests = (isAffected: (testFile: string) => boolean): readonly string[] =>
  Object.keys(LAB_MINUTES)
    .filter(name => isAffected(locateLabTest(name)))
    .sort((left, right) => getMinutes(left) - getMinutes(right));

/** Returns `undefined` for a file that belongs to no subject. */
function findTests(file: string): readonly string[] | undefined {
  if (file.endsWith('.md')) return filterLabTests(testFile => readsPage(testFile, file));

  const importers = filterLabTests(testFile => listTestSources(testFile).includes(file));
  if (importers.length > 0) return importers;
  if (file.endsWith('.test.ts')) return [];

  for (let path = file; path !== '.'; path = dirname(path))
    if (TESTS_BY_PATH.has(path)) return TESTS_BY_PATH.get(path);
  return undefined;
}

/** Returns the first test of each file, then the second of each, and so on: no subject gets two tests before each has one. */
function listInTurns(files: readonly string[]): readonly Choice[] {
  const candidates = files.flatMap(file =>
    (findTests(file) ?? []).map((name, rank) => ({ choice: createChoice(name, file), rank })),
  );
  return candidates.sort((left, right) => left.rank - right.rank).map(({ choice }) => choice);
}

/** `changes`: the files of each commit, the newest commit first. That one is served before all others. */
export function selectLabTests(changes: readonly (readonly string[])[]): Selection {
  const [newestFiles = [], ...olderChanges] = changes;
  const olderFiles = [...new Set(olderChanges.flat())];

  const unplacedFile = [...newestFiles, ...olderFiles].find(file => findTests(file) === undefined);
  const required = unplacedFile === undefined ? ALWAYS : GENERAL_TESTS;
  const selected = required.map(name => createChoice(name, ALWAYS.includes(name) ? undefined : unplacedFile));

  const omitted: Choice[] = [];
  for (const choice of [...listInTurns(newestFiles), ...listInTurns(olderFiles)]) {
    if ([...selected, ...omitted].some(({ name }) => name === choice.name)) continue;
    const fits = sumMinutes([...selected, choice]) <= BUDGET_MINUTES;
    (fits ? selected : omitted).push(choice);
  }
  return { selected, omitted };
}
