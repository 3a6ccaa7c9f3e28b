/** Which result of a job counts, and whether it permits a release. */
import type { Result } from '../tests/jobs.ts';
import type { ReleaseJob } from './jobs.ts';
import type { FindRelease } from './report.ts';
import { type JobResult, listFailedCommits } from './results.ts';

export const WAIVERS_PATH = '.ci/release-waivers.json';

/** The reasons, by `JOB`, or by `JOB: TITLE` of a skipped test. */
export type Waivers = Readonly<Record<string, string>>;

/** Returns the skipped tests of a job that have no waiver. */
export const listUnwaivedSkips = (
  job: string,
  tests: readonly Result[],
  waivers: Waivers,
): readonly Result[] => tests.filter(({ title, skip }) => skip && !waivers[`${job}: ${title}`]);

export interface Verdict {
  readonly job: ReleaseJob;
  readonly state: 'passed' | 'waived' | 'open' | 'failed';
  /** The last one, even if it no longer counts. */
  readonly result: JobResult | undefined;
}

export const isGood = ({ state }: Verdict): boolean => state === 'passed' || state === 'waived';

interface Results {
  /** The results of this clone, on the present commit and on its ancestors. The newest comes first. */
  readonly stored: readonly JobResult[];
  readonly reported: JobResult | undefined;
}

/** `history`: the ids of the present commit and of its ancestors, the newest first. */
export function findLastResult(
  { isGate }: ReleaseJob,
  { stored: [stored], reported }: Results,
  history: readonly string[],
): JobResult | undefined {
  const findAge = ({ commit }: JobResult): number => history.findIndex(id => id.startsWith(commit));

  // After a rebase, or from another branch, a result says nothing about this history.
  if (reported === undefined || findAge(reported) < 0) return stored;
  if (stored === undefined) return reported;

  if (findAge(stored) !== findAge(reported)) return findAge(stored) < findAge(reported) ? stored : reported;
  // Only a later commit ends the failure of a campaign.
  return !isGate && reported.failure !== undefined ? reported : stored;
}

/** Returns the commits on which a job has failed in `release`, up to its last result. */
export function listFailures(
  lastResult: JobResult | undefined,
  release: string,
  findRelease: FindRelease,
): readonly string[] {
  if (lastResult === undefined || findRelease(lastResult.commit) !== release) return [];
  return listFailedCommits(lastResult);
}

/** A pass counts in its own release, and in so many further ones. */
const MAX_LATER_RELEASES = 2;

interface Evidence {
  readonly result: JobResult | undefined;
  /** Whether the files that the job reads are still those of a commit. */
  readonly isPresentCode: (commit: string) => boolean;
  readonly countLaterReleases: (commit: string) => number;
  readonly waivers: Waivers;
}

function isCounted(job: ReleaseJob, { commit, failure }: JobResult, evidence: Evidence): boolean {
  if (job.isGate) return evidence.isPresentCode(commit);
  // A failure that expired would no longer block a release, and could be waived.
  if (failure !== undefined) return true;

  const laterReleases = evidence.countLaterReleases(commit);
  if (laterReleases > MAX_LATER_RELEASES) return false;

  // A figure is measured once in a release, or each late correction would cost hours.
  const isEarlierFigure = job.measuredPaths !== undefined && laterReleases > 0;
  return !isEarlierFigure || evidence.isPresentCode(commit);
}

export function judgeJob(job: ReleaseJob, evidence: Evidence): Verdict {
  const { result, waivers } = evidence;
  // A waiver is for a job that cannot run, and never for one that has failed.
  if (result !== undefined && isCounted(job, result, evidence))
    return { job, result, state: result.failure === undefined ? 'passed' : 'failed' };
  return { job, result, state: waivers[job.name] && !job.isGate ? 'waived' : 'open' };
}
