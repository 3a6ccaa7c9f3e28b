import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load } from '../../../test/support/clusters/paper-cluster.ts';
import { define, healAfter, RUNNING, report, run } from '../../../test/support/clusters/paper-healing.ts';
import { CibDraft } from '../injection/cib-draft.ts';
import { followServices } from './follow-services.ts';

const LOOP = 'order one Mandatory: web mail; order two Mandatory: mail web';
const RED = 'property node-health-strategy=migrate-on-red; node 1: a attributes "#health-disk"=red';
const FRAIL = run(load(RUNNING, `${define('job', 'on-fail=standby')}location here job inf: a`));
const PINGING = run(
  load(RUNNING, 'primitive gateway ocf:pacemaker:ping params host_list=192.0.2.1; clone gateways gateway'),
);
function cutOff(constraints: string) {
  const draft = new CibDraft(load(PINGING, constraints));
  draft.setTransientAttribute('a', 'pingd', '0');
  return draft.toCib();
}
const MAIL_RULE = 'location online mail rule -inf: pingd lt 1';

for (const [title, cib, isPlanned] of [
  ['a requested standby', load(RUNNING, 'node 1: a attributes standby=on'), true],
  ['a restart in a loop of orders', load(RUNNING, define('web', 'params port=81') + LOOP), false],
  ['the flight from a red node', load(RUNNING, RED), false],
  ['the flight from a lost gateway', cutOff('location online web rule -inf: pingd lt 1'), false],
  ['the flight with a neighbour', cutOff(`${MAIL_RULE}; colocation near inf: web mail`), false],
  ['a move without a rule on the lost gateway', cutOff(`${MAIL_RULE}; location go web inf: b`), true],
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
