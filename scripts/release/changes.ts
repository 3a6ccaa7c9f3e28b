/** Which change of a file makes the result of a job outdated. */
import type { Change } from './commits.ts';
import type { ReleaseJob } from './jobs.ts';

/** Each lab runs this program, although no test imports it. */
const LAB_PROGRAM = 'test/lab/program/';

const isPage = (file: string): boolean => file.endsWith('.md');

/** A test or its helper: the imports show which jobs run it. */
const isTestSource = (file: string): boolean =>
  file.endsWith('.test.ts') || (/^test\/.*\.ts$/.test(file) && !file.startsWith(LAB_PROGRAM));

function opensGateJob(job: ReleaseJob, { file, isEdit }: Change): boolean {
  // With a new or deleted page, the packages have other files.
  if (isPage(file)) return !isEdit || job.readsPage?.(file) === true;
  return isTestSource(file) ? job.runsTestSource(file) : true;
}

function changesFigure(job: ReleaseJob, measuredPaths: readonly string[], { file }: Change): boolean {
  if (isPage(file)) return false;
  if (isTestSource(file)) return job.runsTestSource(file);
  return measuredPaths.some(path => file === path || file.startsWith(`${path}/`));
}

export function affectsJob(change: Change, job: ReleaseJob): boolean {
  if (job.isGate) return opensGateJob(job, change);
  return job.measuredPaths === undefined || changesFigure(job, job.measuredPaths, change);
}
