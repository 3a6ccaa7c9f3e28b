/** The share of the tests on several hosts that CI runs. */
import { globSync } from 'node:fs';
import { basename } from 'node:path';
import { readCommitNumber } from '../../test/support/data/commit-number.ts';
import type { Job } from './jobs.ts';

/** The longest come first. */
const ALWAYS =
  'upgrade safety guide systemd package remote node-list broken-host crashed-corosync program'.split(' ');

/** Together these would take too long for each run. */
const IN_TURN = ['roll', 'exerciser', 'restore', 'drill'];
/** Each takes more than ten minutes, needs an idle machine, or downloads many packages, so they run only before a release. */
const CAMPAIGNS = [
  'matrix',
  'night',
  'database-crashes',
  'false-alarms',
  'interrupted-upgrade',
  'stalls',
  'outside-tools',
  'check-during-faults',
  'healthy-guides',
  'postgresql',
  'postgresql-judge',
  'postgresql-idle-cost',
  'postgresql-backups',
  'healing-defaults',
  'clients',
  'newer-clients',
  'company-hosts',
  'recipes',
  'repository',
  'spare-node',
];

/** The id of the commit chooses one file of `IN_TURN`, and one of the other files. */
export function listLabJobsOfCommit(): Job[] {
  const others = globSync('test/lab/*.test.ts')
    .map(file => basename(file, '.test.ts'))
    .filter(name => ![...ALWAYS, ...IN_TURN, ...CAMPAIGNS].includes(name))
    .sort();
  const drawn = [others, IN_TURN].map(names => names[readCommitNumber() % names.length]);
  return [...drawn, ...ALWAYS].map(name => ({
    name: `test/lab/${name}.test.ts`,
    files: [`test/lab/${name}.test.ts`],
  }));
}
