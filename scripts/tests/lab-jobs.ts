/** The tests on several hosts, and the share of them that CI runs. */
import { globSync } from 'node:fs';
import { basename } from 'node:path';
import { readCommitNumber } from '../../src/testing/commit-number.ts';
import type { Job } from './jobs.ts';

/** The longest come first. */
const ALWAYS =
  'upgrade safety roll exerciser remote package restore drill guide systemd node-list broken-host crashed-corosync program'.split(
    ' ',
  );

/** Each takes more than ten minutes, so they run only before a release. */
const CAMPAIGNS = [
  'matrix',
  'night',
  'database-crashes',
  'false-alarms',
  'interrupted-upgrade',
  'stalls',
  'postgresql',
];

const toJob = (file: string): Job => ({ name: file, files: [file], timeoutMinutes: 120 });

export const listAllLabJobs = (): Job[] => globSync('test/{lab,guests}/*.test.ts').sort().map(toJob);

/** The id of the commit chooses one of the other files. */
export function listLabJobsOfCommit(): Job[] {
  const others = globSync('test/lab/*.test.ts')
    .map(file => basename(file, '.test.ts'))
    .filter(name => !ALWAYS.includes(name) && !CAMPAIGNS.includes(name))
    .sort();
  return [others[readCommitNumber() % others.length], ...ALWAYS].map(name => ({
    ...toJob(`test/lab/${name}.test.ts`),
    timeoutMinutes: 30,
  }));
}
