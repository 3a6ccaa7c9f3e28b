import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runTool } from '../../../test/support/data/run-tool-on-cib.ts';
import { tool as crmAttribute } from '../crm-attribute.ts';
import { tool as crmResource } from '../crm-resource.ts';

test('--list-options describes the options with their values and defaults', async () => {
  const { out } = await runTool(crmAttribute, ['--list-options=cluster']);
  assert.match(out, /\n {2}\* batch-limit: .*\n {4}\* .*\n {4}\* Possible values: integer \(default: 0\)\n/);
  assert.match(out, /Possible values: "stop" \(default\), "freeze", /);
  assert.doesNotMatch(out, /startup-fencing/);
});

test('--all adds the advanced and deprecated options', async () => {
  const { out } = await runTool(crmAttribute, ['-L', 'cluster', '-a']);
  assert.match(
    out,
    /ADVANCED OPTIONS:[\s\S]* startup-fencing: [\s\S]*DEPRECATED OPTIONS:[\s\S]* cluster-ipc-limit: /,
  );
});

test('crm_resource lists meta-attributes and parameters of fence devices', async () => {
  const list = async (...args: readonly string[]) => (await runTool(crmResource, args)).out;
  assert.match(await list('--list-options=primitive'), /\* target-role: /);
  const xml = await list('--list-options=fencing', '--output-as=xml');
  assert.match(xml, /<parameter name="pcmk_host_map" advanced="0" generated="0">/);
});

test('an unknown type is refused with the known ones', async () => {
  const { exit, err } = await runTool(crmAttribute, ['--list-options=node']);
  assert.equal(exit, 'usage');
  assert.equal(err, "crm_attribute: Invalid --list-options value 'node'. Allowed values: cluster\n");
});

test('the lists have the older names and the options of guest nodes, which pcs and crmsh would refuse otherwise', async () => {
  const { out } = await runTool(crmAttribute, ['--list-options=cluster', '--output-as=xml']);
  assert.match(
    out,
    /<parameter name="stonith-enabled"[^>]*>\s*<deprecated>\s*<replaced-with name="fencing-enabled"\/>/,
  );
  assert.match((await runTool(crmResource, ['--list-options=primitive'])).out, /\* remote-node: /);
});
