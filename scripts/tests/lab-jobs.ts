/** The share of the tests on several hosts that CI runs. */
import type { Job } from './jobs.ts';
import { BUDGET_MINUTES, type Choice, locateLabTest, selectLabTests, sumMinutes } from './lab-selection.ts';
import { listRecentChanges } from './recent-changes.ts';

const formatChoice = ({ name, minutes, changedFile = 'always' }: Choice): string =>
  `  ${name.padEnd(24)}${minutes.toFixed(1)} min  ${changedFile}`;

/** Prints the reason for each test to stderr. The variable `CI_BASE` can name the commit after which the changes begin. */
export function listLabJobsOfCommit(): Job[] {
  const { selected, omitted } = selectLabTests(listRecentChanges(process.env.CI_BASE || undefined));

  console.error(`Selected, with ${sumMinutes(selected)} of ${BUDGET_MINUTES} minutes:`);
  console.error(selected.map(formatChoice).join('\n'));
  if (omitted.length > 0) console.error(`Beyond the budget: ${omitted.map(({ name }) => name).join(' ')}`);

  // The longest come first, so that no processor is idle at the end.
  return selected
    .toSorted((left, right) => right.minutes - left.minutes)
    .map(({ name }) => ({ name: locateLabTest(name), files: [locateLabTest(name)] }));
}
