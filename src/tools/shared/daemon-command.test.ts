import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runTool } from '../../../test/support/data/run-tool-on-cib.ts';
import { tool as controller } from '../../programs/pacemaker-controld.ts';
import { tool as scheduler } from '../../programs/pacemaker-schedulerd.ts';

test('crmsh finds the version in the third word', async () => {
  const { out } = await runTool(controller, ['version']);
  assert.match(out, /^CRM Version: \d+\.\d+\.\d+ /);
});

test('the metadata has the names, types and defaults that shells know', async () => {
  const { out } = await runTool(scheduler, ['metadata']);
  assert.match(
    out,
    /<parameter name="stonith-enabled">[\s\S]*?<shortdesc lang="en">\*\*\* Advanced Use Only \*\*\* /,
  );
  assert.match(out, /<content type="boolean" default="true"\/>/);
  assert.match(out, / {2}Allowed values: reboot, off<\/longdesc>/);
  assert.match(
    out,
    /<content type="select" default="reboot">\s*<option value="reboot"\/>\s*<option value="off"\/>/,
  );
});

test('the command does not start a daemon', async () => {
  const { exit, err } = await runTool(controller, []);
  assert.equal(exit, 'usage');
  assert.match(err, /is a part of pacemakerd .* systemctl start pacemaker/);
});
