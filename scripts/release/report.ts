/** The report that a release must contain: one line for each job, with its last result. Another clone continues from these lines. */
import { createHash } from 'node:crypto';
import { type JobResult, listFailedCommits } from './results.ts';
import type { Verdict } from './verdicts.ts';

export const REPORT_PATH = '.ci/release-report.md';

const COMMIT_DIGITS = 10;

const INTRODUCTION = `# The last result of each job

\`npm run test:release\` writes this file, and refuses it after an edit. The gate runs on the released code. A campaign runs when its subject
has changed, so its result can be that of one of the two releases before. The last column has a commit for each failure in that release after which the job was repeated.`;

const COLUMNS = ['result', 'release', 'commit', 'seconds', 'repeated after failing on'];

const LINE =
  /^\| (?<job>\S+) \| (?<state>passed|failed) \| \S+ \| (?<commit>[0-9a-f]+) \| (?<seconds>\d+) \|(?<failures>[0-9a-f ]*)\|$/gm;

const OPEN_LINE_WITH_FAILURES = /^\| (?<job>\S+) \| open \| \S+ \| \| \| (?<failures>[0-9a-f ]+) \|$/gm;

const REPORTED_FAILURE = `see ${REPORT_PATH}`;

/** Returns the version that a commit has. */
export type FindRelease = (commit: string) => string;

const shorten = (commit: string): string => commit.slice(0, COMMIT_DIGITS);

const formatRow = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`.replaceAll('  ', ' ');

/** The last result no longer counts. The failures stay, because the next run can be in another clone. */
function formatOpenLine(job: string, lastResult: JobResult, findRelease: FindRelease): string {
  const failures = listFailedCommits(lastResult).map(shorten).join(' ');
  const release = failures === '' ? '' : findRelease(lastResult.commit);
  return formatRow([job, 'open', release, '', '', failures]);
}

function formatLine({ job, state, result }: Verdict, findRelease: FindRelease): string {
  if (result === undefined) return formatRow([job.name, state, '', '', '', '']);
  if (state === 'open') return formatOpenLine(job.name, result, findRelease);

  const { commit, seconds, earlierFailures = [] } = result;
  const failures = earlierFailures.map(shorten).join(' ');
  return formatRow([job.name, state, findRelease(commit), shorten(commit), String(seconds), failures]);
}

function formatTable(title: string, verdicts: readonly Verdict[], findRelease: FindRelease): string {
  const titles = [title, ...COLUMNS];
  const lines = verdicts.map(verdict => formatLine(verdict, findRelease));
  return [formatRow(titles), formatRow(titles.map(() => '---')), ...lines].join('\n');
}

/** The checksum reveals an edit or a merge. It is no signature. */
const addChecksum = (text: string): string =>
  `${text}Checksum: ${createHash('sha256').update(text).digest('hex').slice(0, 16)}\n`;

export const isUnedited = (report: string): boolean =>
  report === addChecksum(report.replace(/^Checksum: \w+\n$/m, ''));

export function formatReport(verdicts: readonly Verdict[], findRelease: FindRelease): string {
  const gate = verdicts.filter(({ job }) => job.isGate);
  const campaigns = verdicts.filter(({ job }) => !job.isGate);
  const tables = [
    formatTable('the gate', gate, findRelease),
    formatTable('campaign', campaigns, findRelease),
  ];
  return addChecksum(`${[INTRODUCTION, ...tables].join('\n\n')}\n\n`);
}

/** Returns the results by the names of their jobs. For an open job, that is its last failure. */
export function parseReport(report: string): ReadonlyMap<string, JobResult> {
  const results = new Map<string, JobResult>();
  for (const { groups = {} } of report.matchAll(LINE)) {
    const { job = '', state, commit = '', seconds, failures = '' } = groups;
    const earlierFailures = failures.match(/\w+/g);
    results.set(job, {
      commit,
      seconds: Number(seconds),
      ...(state === 'failed' && { failure: REPORTED_FAILURE }),
      ...(earlierFailures !== null && { earlierFailures }),
    });
  }
  for (const { groups = {} } of report.matchAll(OPEN_LINE_WITH_FAILURES)) {
    const { job = '', failures = '' } = groups;
    const earlierFailures = failures.split(' ');
    const commit = earlierFailures.pop() ?? '';
    results.set(job, { commit, seconds: 0, failure: REPORTED_FAILURE, earlierFailures });
  }
  return results;
}
