/** The report that a release must contain: one line for each job, with its last result. Another clone continues from these lines. */
import type { JobResult } from './results.ts';
import type { Verdict } from './verdicts.ts';

export const REPORT_PATH = '.ci/release-report.md';

const COMMIT_DIGITS = 10;

function formatLine({ job, state, result }: Verdict): string {
  if (result === undefined || state === 'open') return `| ${job.name} | ${state} | | |`;
  return `| ${job.name} | ${state} | ${result.commit.slice(0, COMMIT_DIGITS)} | ${result.seconds} |`;
}

const formatTable = (title: string, verdicts: readonly Verdict[]): string =>
  [`| ${title} | result | commit | seconds |`, '| --- | --- | --- | --- |', ...verdicts.map(formatLine)].join(
    '\n',
  );

export function formatReport(verdicts: readonly Verdict[]): string {
  const gate = verdicts.filter(({ job }) => job.isGate);
  const campaigns = verdicts.filter(({ job }) => !job.isGate);
  return `# The tests of this release\n\n${formatTable('the gate', gate)}\n\n${formatTable('campaign', campaigns)}\n`;
}

/** By job. */
export function parseReport(report: string): ReadonlyMap<string, JobResult> {
  const lines = report.matchAll(/^\| (\S+) \| (passed|failed) \| ([0-9a-f]+) \| (\d+) \|$/gm);
  return new Map(
    Array.from(lines, ([, job = '', state, commit = '', seconds]) => [
      job,
      { commit, seconds: Number(seconds), ...(state === 'failed' && { failure: `see ${REPORT_PATH}` }) },
    ]),
  );
}
