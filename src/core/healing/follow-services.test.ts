import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load } from '../../../test/support/clusters/paper-cluster.ts';
import { define, healAfter, RUNNING, report, run } from '../../../test/support/clusters/paper-healing.ts';
import { followServices } from './follow-services.ts';

const LOOP = 'order one Mandatory: web mail; order two Mandatory: mail web';
const RED = 'property node-health-strategy=migrate-on-red; node 1: a attributes "#health-disk"=red';
const FRAIL = run(load(RUNNING, `${define('job', 'on-fail=standby')}location here job inf: a`));

for (const [title, cib, isPlanned] of [
  ['a requested standby', load(RUNNING, 'node 1: a attributes standby=on'), true],
  ['a restart in a loop of orders', load(RUNNING, define('web', 'params port=81') + LOOP), false],
  ['the flight from a red node', load(RUNNING, RED), false],
  ['a standby after a failure', report(FRAIL, 'job_monitor_10000@a=7'), false],
  ['the end of a second copy', report(RUNNING, 'web_start_0@b=0'), false],
] as const)
  test(`${title} is ${isPlanned ? '' : 'no '}planned work`, () => {
    const { plan } = healAfter(cib);
    assert.ok(
      plan.graph.synapses.some(({ actions }) =>
        actions.some(({ operation, resource }) => operation === 'stop' && resource?.id === 'web'),
      ),
    );
    assert.equal(followServices(plan).notes.changing.has('web'), isPlanned);
  });
