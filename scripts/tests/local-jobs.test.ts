import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { test } from 'node:test';
import { listFiles } from './jobs.ts';
import { listAllLabJobs } from './lab-jobs.ts';
import { listLongPhases, listShortPhases } from './local-jobs.ts';

test('each test file is in exactly one part, and no long one is in the short part', () => {
  const [short, long] = [listShortPhases(), listLongPhases()].map(phases => phases.flatMap(listFiles));
  const labs = listAllLabJobs().flatMap(({ files }) => files);
  assert.deepEqual(
    [...short, ...long, ...labs, ...globSync('test/tidy/*.test.ts')].sort(),
    globSync('{agents,bench,packaging,scripts,src,test}/**/*.test.ts').sort(),
  );
  assert.doesNotMatch(short.join(), /\.long\./);
});
