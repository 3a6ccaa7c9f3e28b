import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { withJob } from '../../../test/support/data/job-states.ts';
import { findJobState, isJobRunning } from './jobs.ts';
import { readClusterStatus } from './read-cluster-status.ts';

const now = Date.UTC(2026, 0, 1);
const { cib } = startOnPaper(
  `node 1: n1\nnode 2: n2\nproperty stonith-enabled=false\nprimitive shop systemd:shop
primitive report systemd:report.timer\ngroup site shop report\nlocation home site 1: n1`,
  now,
);

function listRunning(state: object): readonly string[] {
  const status = readClusterStatus({ cib: withJob(cib, 'report', state), now });
  return ['site', 'shop', 'report'].filter(id => isJobRunning(status, status.resourceById.get(id)));
}

test('a running job counts for its timer and for the group of that', () => {
  assert.deepEqual(listRunning({ node: 'n1', runningSince: 5000 }), ['site', 'report']);
  assert.deepEqual(listRunning({ node: 'n1', next: 5000 }), []);
});

test('a run on a node that no longer has the timer is cut off', () => {
  const state = { node: 'n2', runningSince: 5000, next: 9000 };
  assert.deepEqual(listRunning(state), []);

  const status = readClusterStatus({ cib: withJob(cib, 'report', state), now });
  const { last, next } = findJobState(status, status.resourceById.get('report'));
  assert.deepEqual([last.result, last.time, next], ['cut-off', 5000, undefined]);
});
