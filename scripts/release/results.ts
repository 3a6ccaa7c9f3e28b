/** One result and one log for each job and commit. */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

export interface JobResult {
  /** On which the job has run. A report has only the first digits. */
  readonly commit: string;
  readonly seconds: number;
  readonly failure?: string | undefined;
  /** The commits of the failures after which the job was repeated in this release, the oldest first. */
  readonly earlierFailures?: readonly string[];
}

/** Returns the commits on which a job has failed up to this result, the oldest first. */
export const listFailedCommits = ({ commit, failure, earlierFailures = [] }: JobResult): readonly string[] =>
  failure === undefined ? earlierFailures : [...earlierFailures, commit];

export class Results {
  readonly commit: string;
  readonly #folder: string;

  constructor({ folder, commit }: { readonly folder: string; readonly commit: string }) {
    this.commit = commit;
    this.#folder = join(folder, commit);
  }

  locate(job: string, extension: 'json' | 'log' | 'tests'): string {
    return join(this.#folder, `${job}.${extension}`);
  }

  prepare(job: string): void {
    mkdirSync(dirname(this.locate(job, 'json')), { recursive: true });
  }

  read(job: string): JobResult | undefined {
    const path = this.locate(job, 'json');
    return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : undefined;
  }

  write(job: string, result: JobResult): void {
    const path = this.locate(job, 'json');
    this.prepare(job);
    writeFileSync(`${path}.new`, JSON.stringify(result), { flush: true });
    renameSync(`${path}.new`, path);
  }
}
