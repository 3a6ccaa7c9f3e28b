import assert from 'node:assert/strict';
import { test } from 'node:test';
import { now, run } from '../../../test/support/clusters/decision-fixture.ts';
import { startWithDc } from '../../../test/support/clusters/paper-cluster.ts';
import { withJob } from '../../../test/support/data/job-states.ts';
import { isExpectedFailure } from '../../core/base/failure.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { listRefusals } from './deploy/steps.ts';
import { readSubject } from './deploy/subject.ts';
import { replaceLocations } from './holds.ts';
import { planProcedure } from './procedure.ts';

const SERVICES = {
  'one copy': 'primitive shop systemd:shop meta self-heal=true',
  copies: 'primitive shop-unit systemd:shop\nclone shop shop-unit meta clone-max=2',
};

/** `shop`, its job and `web` run on a. A second copy runs on b, and c is empty. */
function createInput(service: string, { isRunning }: { readonly isRunning: boolean }): ScheduleInput {
  const begun = startWithDc(
    `node 1: a\nnode 2: b\nnode 3: c\nproperty stonith-enabled=false\nrsc_defaults resource-stickiness=1
${service}\nprimitive web systemd:web\nprimitive report systemd:report.timer meta self-heal=true
colocation report-with-shop inf: report shop influence=false\norder report-after-shop Mandatory: shop report
location begin-a /.*/ inf: a\nlocation begin-c /.*/ -inf: c`,
    now,
  );
  const cib = run(replaceLocations(begun, id => id.startsWith('begin-')));
  return { cib: withJob(cib, 'report', { node: 'a', ...(isRunning && { runningSince: now }) }), now };
}

function refuseDeployment(input: ScheduleInput): string {
  const subject = readSubject(readClusterStatus(input), 'shop');
  assert.ok(!isExpectedFailure(subject));
  return listRefusals(input, subject, { nodes: ['a', 'b', 'c'], isInPlace: false }).join();
}

for (const [kind, service] of Object.entries(SERVICES)) {
  test(`only a running job holds up the deployment of a service with ${kind}`, () => {
    assert.equal(refuseDeployment(createInput(service, { isRunning: false })), '');
    assert.match(
      refuseDeployment(createInput(service, { isRunning: true })),
      /would also interrupt report; --allow interruption/,
    );
  });

  test(`only a running job holds up the rebalancing of a service with ${kind}`, () => {
    const listSteps = (isRunning: boolean): readonly string[] =>
      planProcedure(createInput(service, { isRunning }), { kind: 'rebalance', services: [] }).steps;
    assert.match(listSteps(false).join(), /^move .*shop.* from a to [bc]$/);
    assert.deepEqual(listSteps(true), []);
  });
}
