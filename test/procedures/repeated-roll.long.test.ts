/** A roll is killed or interrupted at each of its lines, and the same command then gets the next release. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DeploySite } from '../support/hosts/deploy-site.ts';
import { interruptProcedures } from '../support/hosts/procedure-sweep.ts';
import { isInShare } from './share.ts';

const LINE = 'cluster roll "install shipped" --watch 1s';
const SPACING = 3;

const FAULTS = {
  'Ctrl-C': interruptProcedures,
  'a kill': () => assert.fail('killed'),
};

for (const [fault, inject] of Object.entries(FAULTS))
  test(`after ${fault} at any step, the repeated roll gives each host the present input`, async () => {
    const lines = (await new DeploySite('data').crm(LINE)).output.trim().split('\n');
    const steps = lines.slice(
      0,
      lines.findIndex(line => line.startsWith('The roll has ended')),
    );
    assert.ok(steps.length > 8);

    for (const [position, step] of steps.entries()) {
      if (!isInShare(`roll ${fault} ${position}`, SPACING)) continue;
      const site = new DeploySite('data');
      let count = 0;
      site.onLine = () => count++ === position && inject();
      await site.crm(LINE).catch(error => assert.match(error.message, /killed/));
      site.cluster.run(20_000);

      site.shipped = '3';
      const { status, errors } = await site.crm(LINE);
      assert.equal(status, 0, `${step}: ${errors}`);
      assert.deepEqual([...site.installed.values()], ['3', '3'], step);
      assert.doesNotMatch(site.readConfiguration(), /cli-|standby/, step);
      assert.deepEqual(site.unsafeActions, [], step);
    }
  });
