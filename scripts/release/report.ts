/** The verdict on each job, and the report that a release must contain. */
import { type JobResult, Results } from './results.ts';

export const REPORT_PATH = '.ci/release-report.md';
export const WAIVERS_PATH = '.ci/release-waivers.json';

/** The reasons, by `JOB`, or by `JOB: TITLE` of a skipped test. */
export type Waivers = Readonly<Record<string, string>>;

const GOOD_STATES = ['passed', 'carried', 'waived'] as const;

export interface Verdict {
  readonly job: string;
  readonly state: (typeof GOOD_STATES)[number] | 'open' | 'failed';
  readonly notes: readonly string[];
}

export const isGood = ({ state }: Verdict): boolean => GOOD_STATES.some(good => good === state);

export function judgeJob(job: string, result: JobResult | undefined, waivers: Waivers): Verdict {
  if (result === undefined) {
    const reason = waivers[job];
    return reason ? { job, state: 'waived', notes: [reason] } : { job, state: 'open', notes: [] };
  }
  // A waiver is for a job that cannot run, and never for one that has failed.
  if (result.failure !== undefined) return { job, state: 'failed', notes: [result.failure] };
  const unwaived = result.skipped.filter(({ title }) => !waivers[`${job}: ${title}`]);
  if (unwaived.length > 0)
    return {
      job,
      state: 'failed',
      notes: unwaived.map(({ title, reason }) => `skipped "${title}": ${reason}`),
    };
  const notes = [
    `${result.seconds} s`,
    ...result.skipped.map(({ title }) => `waived "${title}": ${waivers[`${job}: ${title}`]}`),
  ];
  if (result.carriedBecause === undefined) return { job, state: 'passed', notes };
  return {
    job,
    state: 'carried',
    notes: [`from ${result.commit.slice(0, 8)}: ${result.carriedBecause}`, ...notes],
  };
}

/** By job. */
type ReportedResults = Readonly<Record<string, JobResult | undefined>>;

export function formatReport(commit: string, results: ReportedResults, waivers: Waivers): string {
  const rows = Object.entries(results).map(([job, result]) => {
    const { state, notes } = judgeJob(job, result, waivers);
    return `| ${job} | ${state} | ${notes.join('; ').replace(/[|\n]/g, ' ')} |`;
  });
  return [
    `# The tests of commit ${commit}`,
    '',
    '| job | result | notes |',
    '| --- | --- | --- |',
    ...rows,
    '',
    'Another clone continues with these results:',
    '',
    ...Object.entries(results).flatMap(([job, result]) =>
      result ? `    ${job} ${JSON.stringify(result)}` : [],
    ),
    '',
  ].join('\n');
}

const findCommit = (report: string): string | undefined =>
  /^# The tests of commit ([0-9a-f]{40})\n/.exec(report)?.[1];

/** Stores the results of a report under the commit that it names. A result that this clone already has stays. */
export function importReport({ report, folder }: { readonly report: string; readonly folder: string }): void {
  const commit = findCommit(report);
  if (commit === undefined) return;
  const results = new Results({ folder, commit });
  for (const [, job = '', result = ''] of report.matchAll(/^ {4}([\w/-]+) (\{.*\})$/gm))
    if (results.read(job) === undefined) results.write(job, JSON.parse(result));
}

/** A commit cannot contain its own id. So the report is for an earlier commit, which must differ in nothing else. */
export function findReportFaults(
  report: string,
  jobs: readonly string[],
  listChangedFiles: (commit: string) => readonly string[],
): readonly string[] {
  const commit = findCommit(report);
  if (commit === undefined) return [`${REPORT_PATH} is missing, or names no commit`];
  const changed = listChangedFiles(commit).filter(file => file !== REPORT_PATH);
  const lacking = jobs.filter(job => !GOOD_STATES.some(state => report.includes(`\n| ${job} | ${state} |`)));
  return [
    ...changed.map(file => `${file} has changed since the report`),
    ...lacking.map(job => `${job} has not passed`),
  ];
}
